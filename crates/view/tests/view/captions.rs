//! The caption, the status and the metrics must not contradict each other, in any built-in scenario.

use ha_lab_engine::explain::Quorum;
use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Scenario, parse, preset, presets_with_clients, to_value};
use ha_lab_sim::{MachineId, SimTime, Status};
use ha_lab_systems::ha::Node;
use ha_lab_systems::measure::{Level, ServiceIncident};
use ha_lab_test_support::sampling::sample_every;
use ha_lab_text::playback::caption::{Situation, Step};
use ha_lab_text::{Lang, Names};
use ha_lab_view::playback::narration::Narration;

/// The time between two checks. It doesn't divide the usual intervals, so it meets every part of their cycles.
const STEP_US: usize = 530_000;
const LONGEST_US: u64 = 70_000_000;

fn built_in(name: &str) -> Scenario {
    parse(preset(name).expect("a built-in scenario").json).expect("it is valid")
}

fn text(player: &Player, lang: Lang) -> String {
    Narration::of(player).caption.text(lang, &Names::of(player.world().config()))
}

/// Checks what the caption says about clients against the status.
fn check_status(player: &Player, caption: &str, context: &str) {
    let level = player.metrics_recorder().status(player.now()).map(|status| status.level);
    let says = |phrases: &[&str]| phrases.iter().any(|phrase| caption.contains(phrase));
    assert_eq!(says(&["No request succeeds", "not up yet"]), level == Some(Level::Down), "{context}");
    assert_eq!(
        says(&["Some requests fail", "writes fail", "requests are waiting", "writes are waiting"]),
        level == Some(Level::Degraded),
        "{context}"
    );
    assert!(!says(&["service is up", "took over"]) || level == Some(Level::Up), "{context}");
}

/// Checks the status against the availability and the incidents.
fn check_metrics(player: &Player, context: &str) {
    let (recorder, now) = (player.metrics_recorder(), player.now());
    let Some(status) = recorder.status(now) else { return };
    let availability = recorder.run_availability(now).map_or(1.0, ha_lab_systems::measure::Share::fraction);
    let incident = recorder.latest_incident(now);
    assert_eq!(status.level != Level::Up, incident.is_some_and(|incident| incident.ended.is_none()), "{context}");
    assert!(status.level == Level::Up || availability < 1.0, "{context}: {availability}");
    if incident.is_none() {
        assert!(availability >= 0.99, "{context}: {availability}");
    }
}

/// Whether the status is the one that the last second's share of successes gives.
fn follows_share(player: &Player) -> bool {
    player.metrics_recorder().status(player.now()).is_none_or(|status| match status.level {
        Level::Up => status.share.fraction() >= 0.99,
        Level::Degraded => status.share.good < status.share.all,
        Level::Down => status.share.good == 0,
    })
}

/// Checks what the caption says about machines and data against the simulator and the metrics.
fn check_situation(player: &Player, caption: &str, context: &str) {
    let (world, recorder, metrics) = (player.world(), player.metrics_recorder(), player.metrics());
    let is_up = |id: &MachineId| world.machine(*id).status() == Status::Up;
    let Narration { caption: facts, progress, .. } = Narration::of(player);
    assert_eq!(caption.contains("Split brain"), recorder.split_brain_now().is_some(), "{context}");
    assert!(!caption.contains("No acknowledged write") || metrics.writes.lost == 0, "{context}");
    match &facts.situation {
        Situation::Healthy(master, standbys) => {
            assert!(world.machine(*master).process().and_then(Node::masters).is_some(), "{context}");
            assert!(is_up(master) && standbys.iter().all(is_up) && progress.is_none(), "{context}");
        }
        Situation::Recovered(us, successor) => {
            let incidents = recorder.service_incidents(player.now());
            let lengths: Vec<_> = incidents.iter().map(ServiceIncident::length_us).collect();
            let last_us = *lengths.last().expect("an incident");
            // A late blip doesn't replace the outage of its fault.
            assert!(last_us == *us || 2 * last_us < *us && lengths.contains(us), "{context}");
            assert!(successor.is_none() || metrics.failovers + metrics.switchovers > 0, "{context}");
            assert_eq!(
                caption.contains("acknowledged write") && !caption.contains("No ack"),
                metrics.writes.lost > 0,
                "{context}"
            );
        }
        Situation::NoMajority { .. } => assert!(Quorum::of(world).is_some_and(Quorum::is_lost), "{context}"),
        Situation::Campaign(nodes) => assert!(nodes.iter().all(is_up), "{context}"),
        Situation::Promoting(node) | Situation::PromotingByHand(node) | Situation::Fencing(node) => {
            assert!(is_up(node), "{context}");
        }
        _ => {}
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn no_built_in_scenario_contradicts_itself() {
    for preset in sample_every(2, presets_with_clients()) {
        let scenario = built_in(preset.name);
        let until_us = scenario.until_us.min(LONGEST_US);
        let mut player = Player::new(scenario);
        let mut lagging = 0;
        for at_us in (0..=until_us).step_by(STEP_US) {
            player.seek(SimTime::from_us(at_us));
            let caption = text(&player, Lang::En);
            let context = format!("{} at {at_us} µs: {caption}", preset.name);
            assert!(caption.ends_with('.') && caption.chars().count() < 190, "{context}");
            assert!(text(&player, Lang::Zh).ends_with('。'), "{context}");
            check_status(&player, &caption, &context);
            check_metrics(&player, &context);
            lagging = if follows_share(&player) { 0 } else { lagging + 1 };
            assert!(lagging <= 2, "{context}: a change of status may wait for a second at most");
            check_situation(&player, &caption, &context);
        }
    }
}

#[test]
fn a_failover_goes_through_its_steps_in_order() {
    for name in ["crash", "leader-crash", "leader-crash-zookeeper", "worker-crash", "redis-sentinel", "manager-lease"] {
        let mut player = Player::new(built_in(name));
        let mut steps = Vec::new();
        for at_us in (9_000_000..34_000_000).step_by(50_000) {
            player.seek(SimTime::from_us(at_us));
            steps.extend(Narration::of(&player).progress.map(|progress| progress.current));
        }
        steps.dedup();
        let (last, in_progress) = steps.split_last().expect("a failover");
        assert!(last.is_none() && in_progress.is_sorted() && in_progress[0] == Some(Step::Detect), "{name}: {steps:?}");
    }
}

#[test]
fn a_planned_switchover_has_no_failure_to_detect() {
    let mut player = Player::new(built_in("planned-switchover"));
    for at_us in [10_500_000, 11_600_000, 20_000_000] {
        player.seek(SimTime::from_us(at_us));
        let steps = Narration::of(&player).progress.expect("a change of master").steps;
        assert_eq!(steps, [Step::Handover, Step::Elect, Step::Promote, Step::Redirect, Step::Resume]);
    }
}

#[test]
fn the_caption_follows_the_settings_and_not_the_description() {
    let outcome = |scenario| {
        let mut player = Player::new(scenario);
        player.seek(SimTime::from_us(29_000_000));
        text(&player, Lang::En)
    };
    assert!(outcome(built_in("async-loss")).ends_with("acknowledged writes were lost."));
    let mut document = to_value(&built_in("async-loss"));
    document["system"]["master_standby"]["replication"]["mode"] = "sync".into();
    assert!(outcome(parse(&document.to_string()).expect("it is valid")).ends_with("No acknowledged write was lost."));
}

#[test]
fn the_redirection_is_not_done_while_the_proxy_points_at_the_old_master() {
    let scenario = "database: 3\nevents: [3s: partition A P1 clients1 clients2 | B C]";
    let mut player = Player::new(ha_lab_engine::scenario::read(scenario).unwrap());
    player.seek(SimTime::from_secs(12));
    let current = Narration::of(&player).progress.and_then(|progress| progress.current);
    assert_eq!(current, Some(ha_lab_text::playback::caption::Step::Redirect));
}
