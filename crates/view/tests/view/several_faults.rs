//! With several faults, the caption, the phases, the cards and the inspector say only what is true.

use ha_lab_engine::explain::{Incident, WaitSamples};
use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::read;
use ha_lab_sim::SimTime;
use ha_lab_text::playback::explain::wait_of_candidate;
use ha_lab_text::{Lang, Names};
use ha_lab_view::playback::narration::Narration;
use ha_lab_view::results::breakdown::Breakdown;
use ha_lab_view::stage::View;
use ha_lab_view::stage::layout::scaling::{Zoom, fit_stage};
use ha_lab_view::stage::layout::{RouterKind, StageOptions};

/// A system and its events.
type Case<'a> = (&'a str, &'a str);

const GRAY_APP: Case = ("scenario: web-service", "8.7s: gray app-2, 12.4s: kill A, 18.1s: kill B");
const SLOW_DISK: Case = ("database: 3", "8s: slow_disk B 200x, 12s: stop C, 16s: load 4x, 24s: freeze A, 30s: thaw A");
const FULL_DISK: Case = ("scenario: expired-lease", "3.1s: freeze A, 8.9s: kill B, 14.4s: disk_full C");

fn run((system, events): Case, until_ms: u64) -> Player {
    let mut player = Player::new(read(&format!("{system}\nevents: [{events}]")).unwrap());
    player.seek(SimTime::from_us(until_ms * 1_000));
    player
}

fn names(player: &Player) -> Names {
    Names::in_scenario(player.scenario(), player.world().config())
}

fn caption(player: &Player) -> String {
    Narration::of(player).caption.text(Lang::En, &names(player))
}

#[test]
fn a_caption_starts_with_the_furthest_hop_and_adds_the_other_faults() {
    let two_nodes = ("scenario: kubernetes", "5.2s: kill control-plane, 11.7s: kill node-1, 21.7s: kill node-2");
    for (case, until_ms, first, other) in [
        (GRAY_APP, 13_000, "A is down", "app-2 has a gray failure"),
        (GRAY_APP, 30_000, "With 1 of 3 voters up", "app-2 has a gray failure"),
        (FULL_DISK, 36_000, "No worker can take over a shard: A is frozen", "C has a full disk"),
        (SLOW_DISK, 22_000, "B has a slow disk", "fail"),
        (
            ("database: mha\ncache: 1\nclients: {sites: 2}", "6s: partition B | app-2 clients2"),
            9_000,
            "A is the master, but",
            "Also, ",
        ),
        (two_nodes, 25_000, "node-1 has failed", "node-2 is down"),
    ] {
        let caption = caption(&run(case, until_ms));
        assert!(caption.starts_with(first) && caption.contains(other), "{case:?}: {caption}");
    }
}

#[test]
fn a_caption_predicts_no_time_while_a_lease_can_still_be_renewed() {
    let mut player = run(("scenario: worker-crash", "3.12566s: kill M1, 8.542025s: freeze M2"), 8_600);
    let mut predicted = Vec::new();
    while player.world().machines().filter_map(|(_, it)| it.process()?.holder()).any(|it| it.owns().count() > 0) {
        let caption = caption(&player);
        predicted
            .extend(caption.split("will stop by ").nth(1).and_then(|rest| rest.split(' ').next()?.parse::<u64>().ok()));
        player.seek(player.now().after(200_000));
        assert!(player.now().us() < 60_000_000, "{caption}");
    }
    predicted.dedup();
    assert_eq!(predicted, [player.now().us().div_ceil(1_000_000)]);
}

#[test]
fn overdue_requests_are_not_said_to_fail() {
    let events = "3.493366s: kill cache-1, 7.226426s: load 2x, 11.459352s: kill app-1";
    let caption = caption(&run(("scenario: web-service", events), 12_600));
    assert!(caption.ends_with("Some requests are waiting."), "{caption}");
}

#[test]
fn without_a_failover_the_phases_are_named_after_their_waits() {
    for (case, until_ms, expected) in [
        (SLOW_DISK, 22_000, &["Waiting for a replica"][..]),
        (SLOW_DISK, 60_000, &["Waiting for a replica", "Waiting for a majority", "Waiting for health checks"]),
        (GRAY_APP, 12_000, &["Waiting for health checks"]),
    ] {
        let player = run(case, until_ms);
        let incident = Incident::at_playhead(&player, None).unwrap();
        let phases = Breakdown::of(&player, &incident, &mut WaitSamples::default(), Lang::En).phases;
        assert_eq!(phases.iter().map(|phase| &phase.name).collect::<Vec<_>>(), expected);
    }
}

#[test]
fn a_later_event_does_not_rename_a_phase() {
    for case in [SLOW_DISK, ("database: 3", "5s: gray A, 25s: promote B")] {
        let [early, late] = [22_000, 28_000].map(|until_ms| {
            let player = run(case, until_ms);
            let periods = Incident::at_playhead(&player, None).unwrap().periods(&player, &mut WaitSamples::default());
            periods.iter().rfind(|period| period.from.us() <= 20_000_000).unwrap().wait
        });
        assert_eq!(early, late, "{case:?}");
    }
}

#[test]
fn every_fault_of_a_running_machine_is_on_its_card() {
    for (system, name) in [("database: 3", "B"), (FULL_DISK.0, "C"), (FULL_DISK.0, "M2"), (GRAY_APP.0, "B")] {
        for (events, labels) in [
            ("1s: disk_full X", &["disk full"][..]),
            ("1s: slow_disk X 5x", &["slow disk"]),
            ("1s: slow X 2x", &["slowe"]),
            ("1s: slow X 2x, 1s: slow_disk X 5x, 1s: disk_full X", &["disk full", "slow disk", "slowe"]),
        ] {
            let player = run((system, &events.replace('X', name)), 1_100);
            let (config, names) = (player.world().config(), names(&player));
            let options = StageOptions::of(&player, &names);
            let (stage, _) =
                fit_stage(&config.layout, RouterKind::from(&config.router), (1_300.0, 560.0), &options, Zoom::ENLARGE);
            let cards = View::new(&player, &stage, &names, Lang::En).picture().cards;
            let card = cards.iter().find(|card| names.name(Lang::En, card.machine) == name).unwrap();
            let text = card.texts(&names, Lang::En).join(", ");
            assert!(labels.iter().all(|label| text.matches(label).count() == 1), "{system}, {events}: {text}");
        }
    }
}

#[test]
fn a_standby_says_why_it_is_not_master() {
    for (events, until_ms, expected) in [
        ("", 2_000, "A is the master."),
        ("3s: kill A", 4_000, "A is down. B waits for its failure timeout."),
        ("3s: kill A C", 12_000, "B can't get enough votes. A and C are down."),
    ] {
        let player = run(("database: 3", events), until_ms);
        let why = wait_of_candidate(Lang::En, player.run(), player.run().layout().data[1], &names(&player));
        assert_eq!(why.as_deref(), Some(expected));
    }
}

#[test]
fn reads_are_not_said_to_work_right_after_another_fault() {
    let case = ("database: 3", "3.4s: cut A B, 6.2s: disk_full C, 11.5s: freeze A");
    let says_reads_work = |until_ms| caption(&run(case, until_ms)).contains("Reads work");
    assert!(says_reads_work(11_400) && !says_reads_work(11_900));
}
