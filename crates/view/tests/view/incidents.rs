//! A caption describes one incident, and "Why?" gives the same numbers.

use ha_lab_engine::causes::{Harm, HarmKind};
use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Action, Scenario, Target, parse, preset, presets_with_clients, read, read_event};
use ha_lab_sim::SimTime;
use ha_lab_text::playback::caption::Situation;
use ha_lab_text::{Lang, Names, duration};
use ha_lab_view::analysis::why::AnswerSearch;
use ha_lab_view::playback::narration::Narration;

use crate::why::why;

fn at(ms: u64) -> SimTime {
    SimTime::from_us(ms * 1_000)
}

fn written(text: &str) -> Player {
    Player::new(read(text).unwrap_or_else(|error| panic!("{error:?}")))
}

fn names(player: &Player) -> Names {
    Names::in_scenario(player.scenario(), player.world().config())
}

fn caption_at(player: &mut Player, ms: u64) -> String {
    player.seek(at(ms));
    Narration::of(player).caption.text(Lang::En, &names(player))
}

/// Returns how long requests failed in each incident.
fn lengths(player: &Player) -> Vec<String> {
    let incidents = player.metrics_recorder().service_incidents(player.now());
    incidents.iter().map(|incident| duration(Lang::En, incident.down_us + incident.degraded_us)).collect()
}

#[test]
fn the_virtual_ip_is_not_given_the_duration_of_a_later_incident() {
    let mut player = written(
        "
load_balancers: {product: haproxy, nodes: 2, keepalived: on}
app: {nodes: 3}
database: {nodes: 3}
events:
  - 5s: kill lb-1
  - 11s: kill app-3",
    );
    let first = caption_at(&mut player, 10_900);
    assert!(first.starts_with("The virtual IP has moved to lb-2.") && first.contains(&lengths(&player)[0]), "{first}");
    let second = caption_at(&mut player, 30_000);
    assert!(second.starts_with("app-3 is out of rotation.") && second.contains(&lengths(&player)[1]), "{second}");
    assert!(why(&player).contains("app-3") && why(&player).contains(&lengths(&player)[1]), "{}", why(&player));
}

#[test]
fn a_partition_around_the_recovery_ends_the_redirect_step() {
    let mut crashed = Player::new(Scenario::default());
    crashed.seek(at(3_000));
    crashed.act(Action::MachineCrash { on: Target::Master }).expect("the master runs");
    let mut ended = crashed.clone();
    ended.seek(at(15_000));
    let promoted_ms = ended.metrics_recorder().failovers()[0].at.us() / 1_000;
    for after_ms in (100..4_000).step_by(300) {
        for alone in ["B", "C"] {
            let mut player = crashed.clone();
            player.seek(at(promoted_ms + after_ms));
            for action in read_event(&format!("isolate {alone}"), player.scenario()).expect("an event") {
                player.act(action).expect("it applies");
            }
            let caption = caption_at(&mut player, promoted_ms + after_ms + 10_000);
            let step = Narration::of(&player).progress.and_then(|progress| progress.current);
            assert!(caption.contains("no side has a majority"), "{alone} after {after_ms} ms: {caption}");
            assert_eq!(step, None);
        }
    }
}

const THREE_BOXES: &str = "
database:
  product: redis-sentinel
  nodes: [M1, R2, R3]
  sentinels: 3
  quorum: 2
  down-after-milliseconds: 5000
  failover-timeout: 60000
clients: {sites: 2}
names: {sentinel1: S1, sentinel2: S2, sentinel3: S3, clients1: C1, clients2: C2}
zones:
  box 1: [M1, S1, C1]
  box 2: [R2, S2, C2]
  box 3: [R3, S3]
events:
  - 10s: partition M1 S1 C1 | R2 S2 R3 S3 C2
  - 40s: heal";

#[test]
fn a_blip_after_a_partition_heals_does_not_replace_its_outage() {
    let mut player = written(THREE_BOXES);
    let during = caption_at(&mut player, 25_000);
    assert!(during.to_lowercase().contains("box 1 is cut off from the other zones"), "{during}");
    let (last, outage) = (caption_at(&mut player, 70_000), lengths(&player).remove(0));
    assert!(last.contains(&format!("took over. Requests failed for {outage}.")), "{last}: {:?}", lengths(&player));
    assert!(why(&player).contains("At 10 s") && why(&player).contains(&outage), "{}", why(&player));
}

#[test]
fn a_node_that_reaches_no_other_is_not_described_by_one_link() {
    let mut player = written("scenario: crash\nevents:\n  - 2s: isolate C");
    let caption = caption_at(&mut player, 3_000);
    assert!(caption.contains("C is cut off"), "{caption}");
    let mut player = written("scenario: crash\nevents:\n  - 2s: cut B C");
    assert!(caption_at(&mut player, 3_000).starts_with("The network between B and C is cut."));
}

#[test]
fn writes_that_an_earlier_failover_lost_are_not_blamed_on_the_last() {
    let mut player = Player::new(parse(preset("async-loss").expect("it is built in").json).expect("it is valid"));
    assert!(!caption_at(&mut player, 29_000).contains("whole run"));
    player.seek(at(60_000));
    player.act(Action::MachineCrash { on: Target::Master }).expect("the master runs");
    let caption = caption_at(&mut player, 75_000);
    assert!(caption.contains("took over") && caption.contains("In the whole run"), "{caption}");
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn why_gives_the_captions_duration_in_every_built_in_scenario() {
    let mut compared = 0;
    for preset in presets_with_clients() {
        let scenario = parse(preset.json).expect("it is valid");
        let until_ms = (scenario.until_us / 1_000).min(70_000);
        let mut player = Player::new(scenario);
        for ms in (0..=until_ms).step_by(7_000) {
            let caption = caption_at(&mut player, ms);
            if let Situation::Recovered(us, _) = Narration::of(&player).caption.situation {
                let search = AnswerSearch::new(&player, Harm::last(&player, HarmKind::Outage).unwrap(), None, Lang::En);
                let (time, why) = (duration(Lang::En, us), search.answer().duration.clone().unwrap());
                assert!(caption.contains(&time) && why.contains(&time), "{} at {ms} ms: {caption} {why}", preset.name);
                compared += 1;
            }
        }
    }
    assert!(compared > 50, "{compared}");
}
