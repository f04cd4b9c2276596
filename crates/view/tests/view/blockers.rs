//! The caption, "What is going on?" and "Why?" name the same blocker.

use ha_lab_engine::explain::{Belief, Condition, ConditionKind, Explanation, Incident, Outlook, Reason, Shortage};
use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{parse, presets_with_clients, read};
use ha_lab_sim::{Micros, SimTime};
use ha_lab_text::analysis::why::WaitPhase;
use ha_lab_text::playback::caption::Situation;
use ha_lab_text::playback::explain::explanation;
use ha_lab_text::{Lang, Names};
use ha_lab_view::playback::narration::Narration;

/// The period over which the caption is compared with the wait that grows.
const PERIOD_US: Micros = 400_000;

/// The machines that fail together in the `crash` scenario, the caption's sentence, and a part of the answer of "Why?".
const DOUBLE_FAULTS: [(&[&str], &str, &str); 3] = [
    (
        &["A", "C"],
        "With 1 of 3 voters up, no majority can elect a master.",
        "With 1 of 3 voters up, no majority can elect a master. At 2 s",
    ),
    (&["A", "B", "C"], "A, B and C are down.", "No node is left to serve requests: A and B are down."),
    (&["A", "P1"], "to P1, but P1 is down.", "P1 is down. At 2 s"),
];

#[test]
fn a_fault_that_no_failover_helps_with_is_named_everywhere() {
    for (machines, sentence, reason) in DOUBLE_FAULTS {
        let events: Vec<_> = machines.iter().map(|machine| format!("  - 2s: kill {machine}")).collect();
        let mut player =
            Player::new(read(&format!("scenario: crash\nevents:\n{}", events.join("\n"))).expect("it is valid"));
        player.seek(SimTime::from_us(4_000_000));
        let names = Names::in_scenario(player.scenario(), player.world().config());
        let caption = Narration::of(&player).caption.text(Lang::En, &names);
        let going_on = explanation(Lang::En, &Explanation::with(&player, &Outlook::begin(&player)), false, &names);
        let why = crate::why::why(&player);
        assert!(caption.contains(sentence), "{machines:?}: {caption}");
        assert!(going_on[1].contains(sentence), "{machines:?}: {going_on:?}");
        assert!(why.contains(reason), "{machines:?}: {why:?}");
    }
}

#[test]
fn a_refused_connection_is_blamed_on_the_database_although_the_app_server_took_longer() {
    let text = "seed: 395
database: {type: cluster, data: through_the_log}
router: {dns: {ttl: 6s}}
cache: {coalesce: true}
clients: {retry_budget: 10%}
events: [11514ms: crash_loop A]";
    let mut player = Player::new(read(text).expect("it is valid"));
    player.seek(SimTime::from_us(14_700_000));
    let caption = Narration::of(&player).caption.text(Lang::En, &Names::of(player.world().config()));
    assert!(!caption.contains("app-") && caption.contains(" A "), "{caption}");
}

/// Whether a situation is one in which the service has this wait.
fn agrees(situation: &Situation, wait: WaitPhase) -> bool {
    match (situation, wait) {
        (Situation::NoMajority { .. } | Situation::NoSideHasMajority, _) => {
            matches!(wait, WaitPhase::NoMajority | WaitPhase::ZoneMajority)
        }
        (Situation::NoStandby(_), _) => wait == WaitPhase::NoNode,
        (Situation::Tiers(Condition::RetryStorm) | Situation::RetryStormAfterFailover, _) => {
            wait == WaitPhase::RetryStorm
        }
        (Situation::Tiers(Condition::Stampede), _) => wait == WaitPhase::Stampede,
        (Situation::Tiers(Condition::SlowDependency), _) => wait == WaitPhase::SlowDependency,
        (Situation::Tiers(Condition::DnsCached(_)), _) => wait == WaitPhase::DnsTtl,
        (Situation::Tiers(condition), WaitPhase::ZoneMajority | WaitPhase::Zone) => {
            condition.kind() <= ConditionKind::Blocked
        }
        (_, WaitPhase::NoMajority | WaitPhase::ZoneMajority) => matches!(
            situation,
            Situation::Failsafe(..)
                | Situation::FailsafeEnded(_)
                | Situation::Mistaken(Belief::Rule { .. } | Belief::Lease { manager: None, .. })
        ),
        (_, WaitPhase::NoNode | WaitPhase::NoStorage) => {
            matches!(
                situation,
                Situation::Faulty(..)
                    | Situation::Tiers(Condition::Starting(_))
                    | Situation::Failing(Reason::Blocked(Shortage::Nodes | Shortage::Successor, _))
            )
        }
        _ => {
            !matches!(wait, WaitPhase::RetryStorm | WaitPhase::Stampede | WaitPhase::SlowDependency | WaitPhase::DnsTtl)
        }
    }
}

/// Plays for one period. Returns the caption's situation and the wait of "Why?", if an outage had the same throughout.
fn situation_and_wait(player: &mut Player) -> Option<(Situation, WaitPhase)> {
    let observe = |player: &Player| {
        let outage = Incident::at_playhead(player, None).filter(|outage| outage.is_ongoing)?;
        Some((Narration::of(player).caption.situation, outage.waits(player)))
    };
    let (first, before) = observe(player)?;
    player.seek(player.now().after(PERIOD_US));
    let (situation, after) = observe(player)?;
    let earlier_us = |wait: WaitPhase| before.iter().find(|(other, _)| *other == wait).map_or(0, |(_, us)| *us);
    let (wait, _) = after.into_iter().find(|(wait, us)| *us == earlier_us(*wait) + PERIOD_US)?;
    (std::mem::discriminant(&first) == std::mem::discriminant(&situation)).then_some((situation, wait))
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn the_caption_names_what_why_is_waiting_for_in_every_built_in_scenario() {
    let (mut compared, mut wrong) = (0, Vec::new());
    for preset in presets_with_clients() {
        let mut player = Player::new(parse(preset.json).expect("it is valid"));
        for at_us in [13_000_000, 17_000_000] {
            player.seek(SimTime::from_us(at_us));
            let Some((situation, wait)) = situation_and_wait(&mut player) else { continue };
            compared += 1;
            if !agrees(&situation, wait) {
                wrong.push(format!("{} at {at_us} µs: {situation:?}, but {wait:?}", preset.name));
            }
        }
    }
    assert!(wrong.is_empty() && compared > 40, "{compared} compared: {wrong:#?}");
}
