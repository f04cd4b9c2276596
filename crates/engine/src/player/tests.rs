//! Tests of the player's time travel invariants.
//!
//! Randomized tests are seeded. `LAB_SEED=7 cargo test --lib player -- --include-ignored` replays seed 7.

mod by_hand;
mod schedule;
mod session;

use ha_lab_sim::{Domain, Event, Fault, Origin, Retention, Rng, Sink, TraceHash};
use ha_lab_systems::measure::Metrics;
use ha_lab_test_support::sampling::sample_every;

use super::*;
use crate::scenario::{ActionError, Class, RandomFaults, Scheduled, Target, presets};

fn at(ms: u64) -> SimTime {
    SimTime::from_us(ms * 1_000)
}

fn crash() -> Action {
    Action::MachineCrash { on: Target::Node(0) }
}

fn restart() -> Action {
    Action::Restart { on: Target::Node(0) }
}

/// A scenario with little traffic, so that hours simulate quickly.
fn low_traffic() -> Scenario {
    let mut scenario = Scenario::default();
    scenario.clients.probe_us = Some(1_000_000);
    scenario.clients.mean_gap_us = Some(5_000_000);
    scenario
}

/// A scenario with scheduled and random faults.
fn with_faults() -> Scenario {
    let mut scenario = Scenario::default();
    scenario.clients.probe_us = Some(200_000);
    scenario.faults.scheduled = vec![
        Scheduled::at(12_000_000, Action::Freeze { on: Target::Master }),
        Scheduled::at(20_000_000, Action::Thaw { on: Target::OldMaster }),
    ];
    scenario.faults.random =
        vec![RandomFaults { on: Class::Data, mttf_us: 40_000_000, mttr_us: 8_000_000, ..RandomFaults::default() }];
    scenario
}

/// Returns the state that must be equal however the playhead got to its position.
fn state(player: &Player) -> (SimTime, u64, u64, Metrics, Vec<Flight>, Vec<RecordedEvent>) {
    (
        player.now(),
        player.hash(),
        player.world().events(),
        player.metrics_recorder().metrics(player.now()),
        player.flights().copied().collect(),
        player.key_events().to_vec(),
    )
}

/// Replays the session from the start to the playhead, without seeking back.
fn replayed(player: &Player) -> Player {
    let (mut fresh, _) = player.session().resume();
    fresh.seek(player.now());
    fresh
}

fn assert_matches_replay(player: &Player, label: &str) {
    let replay = replayed(player);
    assert!(state(player) == state(&replay), "{label}: the state at {} µs differs from a replay", player.now().us());
}

#[test]
fn seeking_equals_running_from_the_start() {
    let mut player = Player::new(with_faults());
    player.seek(at(100_000));
    let end = state(&player);
    for to in [95_000, 31_000, 30_000, 29_999, 0, 61_234, 100_000] {
        player.seek(at(to));
        assert_matches_replay(&player, "seek");
        assert_eq!(player.explored(), at(100_000), "seeking back keeps the furthest time");
    }
    assert_eq!(state(&player), end);
}

#[test]
fn checkpoints_do_not_change_a_run() {
    let scenario = with_faults();
    let mut player = Player::with_seed(scenario.clone(), 9);
    player.play(at(200_000), || false);

    let mut run = Run::new(&scenario, 9);
    let mut recorder = (TraceHash::new(9), MetricsRecorder::new(run.world().config()));
    run.start(&mut recorder);
    run.run_until(at(200_000), &mut recorder);
    assert_eq!(player.hash(), recorder.0.value());
    assert_eq!(player.metrics_recorder().metrics(player.now()), recorder.1.metrics(run.now()));
}

#[test]
fn undo_keeps_the_playhead_and_redo_restores_the_state() {
    let mut player = Player::new(Scenario::default());
    player.seek(at(8_000));
    player.act(crash()).unwrap();
    player.seek(at(20_000));
    let crashed = state(&player);
    assert!(player.undo());
    assert_eq!(player.now(), at(20_000));
    let mut without_action = Player::new(Scenario::default());
    without_action.seek(at(20_000));
    assert!(state(&player) == state(&without_action), "the same as a run without the action");
    assert!(player.can_redo() && !player.can_undo() && !player.undo());
    assert!(player.redo());
    assert_eq!(state(&player), crashed);
}

#[test]
fn acting_in_the_past_moves_later_actions_into_the_redo_branch() {
    let mut player = Player::new(Scenario::default());
    for (ms, action) in [(8_000, crash()), (30_000, restart()), (45_000, Action::PoisonWrite)] {
        player.seek(at(ms));
        player.act(action).unwrap();
    }
    player.seek(at(60_000));
    let branch = player.branch();

    player.seek(at(15_000));
    let acted = player.act(Action::Freeze { on: Target::Node(1) }).unwrap();
    assert_eq!(acted, ActionOutcome { moved_to_redo: 2 });
    assert_eq!(player.actions().len(), 2);
    assert_ne!(player.branch(), branch);
    assert_eq!(player.explored(), at(15_000), "the new branch ends at the playhead");
    assert_matches_replay(&player, "fork");

    // Redo restores the actions one by one, each at its original time.
    assert!(player.redo());
    assert_eq!(player.actions()[2], (at(30_000), restart()));
    assert_eq!((player.now(), player.actions_done()), (at(15_000), 2));
    player.seek(at(50_000));
    assert_eq!(player.actions_done(), 3);
    assert!(player.redo());
    assert_eq!(
        (player.now(), player.actions_done()),
        (at(50_000), 4),
        "an action before the playhead is applied at once"
    );
    assert_matches_replay(&player, "redo");
    assert!(!player.can_redo());
}

#[test]
fn a_new_branch_keeps_the_random_faults() {
    // Scheduled and random faults occur at the same times on every branch.
    let faults = |player: &Player| -> Vec<(SimTime, Fault<ha_lab_systems::ha::Ha>)> {
        let record = player.key_events().iter();
        record
            .filter_map(|record| match record.event {
                Event::Fault { origin: Origin::Random, fault } => Some((record.at, fault)),
                _ => None,
            })
            .collect()
    };
    let mut player = Player::new(with_faults());
    player.seek(at(120_000));
    let before = faults(&player);
    assert!(before.len() > 2, "{before:?}");
    player.seek(at(5_000));
    player.act(Action::PowerLoss { on: Target::Node(2) }).unwrap();
    player.seek(at(120_000));
    assert_eq!(faults(&player), before);
}

#[test]
fn actions_of_one_microsecond_keep_their_order() {
    let mut player = Player::new(Scenario::default());
    player.seek(at(10_000));
    player.act(Action::Freeze { on: Target::Node(0) }).unwrap();
    player.act(Action::Thaw { on: Target::Node(0) }).unwrap();
    player.act(crash()).unwrap();
    assert_matches_replay(&player, "three at once");
    player.seek(at(25_000));
    assert_matches_replay(&player, "three at once, later");
    player.undo();
    assert_matches_replay(&player, "two at once");
    player.seek(at(10_000));
    assert_eq!(player.actions_done(), 2, "seeking to their time applies them");
    assert!(player.redo());
    assert_eq!(player.actions_done(), 3);
    assert_matches_replay(&player, "three again");
}

#[test]
fn an_action_runs_after_all_events_of_its_microsecond() {
    let mut player = Player::new(Scenario::default());
    player.seek(at(5_000));
    for _ in 0..40 {
        player.step_forward(StepBy::Event);
    }
    player.act(crash()).unwrap();
    player.seek(at(20_000));
    assert_matches_replay(&player, "acted after steps");
}

#[test]
fn a_rejected_action_changes_nothing() {
    let mut player = Player::new(Scenario::default());
    player.seek(at(8_000));
    player.act(crash()).unwrap();
    player.seek(at(30_000));
    player.seek(at(5_000));
    let before = state(&player);
    assert!(player.act(Action::MachineCrash { on: Target::Dns }).is_err(), "there is no DNS server");
    assert_eq!(state(&player), before);
    assert_eq!((player.actions().len(), player.explored()), (1, at(30_000)));
}

#[test]
fn stepping_back_reverses_stepping_forward() {
    for by in [StepBy::Event, StepBy::KeyEvent] {
        let mut player = Player::new(with_faults());
        player.seek(at(29_500)); // a checkpoint lies on the way
        let mut stops = vec![];
        for _ in 0..60 {
            assert!(player.step_forward(by), "{by:?}");
            stops.push((player.hash(), player.now()));
        }
        assert!(stops.windows(2).all(|pair| pair[0].0 != pair[1].0), "{by:?}: every step advances the trace");
        stops.pop();
        while let Some(stop) = stops.pop() {
            assert!(player.step_back(by));
            assert_eq!((player.hash(), player.now()), stop, "{by:?}: {} steps before", stops.len());
        }
    }
}

#[test]
fn steps_back_end_at_the_start() {
    let mut player = Player::new(low_traffic());
    player.seek(at(70_000));
    let mut steps = 0;
    while player.step_back(StepBy::KeyEvent) {
        steps += 1;
        assert!(steps < 1_000, "stepping back never reaches the start");
    }
    assert_eq!(player.now(), SimTime::ZERO);
    assert!(!player.step_back(StepBy::Event));
    assert_eq!(player.explored(), at(70_000));
}

#[test]
fn a_step_back_into_a_quiet_time_finds_the_event_before_it() {
    let mut scenario = low_traffic();
    scenario.clients.probe_us = None;
    scenario.clients.mean_gap_us = None;
    let mut player = Player::new(scenario);
    player.seek(at(10_000));
    player.act(crash()).unwrap();
    player.seek(at(300_000));
    assert!(player.step_back(StepBy::KeyEvent));
    assert!(player.now() > at(10_000) && player.now() < at(40_000), "the end of the failover, not {:?}", player.now());
}

#[test]
fn recorded_messages_in_flight_match_the_world() {
    let mut player = Player::new(with_faults());
    let mut held = 0;
    for sample in 1..200 {
        player.seek(at(sample * 501));
        let mut expected: Vec<_> =
            player.world().in_flight().map(|message| (message.id, message.from, message.to, message.arrives)).collect();
        expected.sort_unstable();
        let flying = |flight: &&Flight| !flight.held;
        let flights: Vec<_> = player
            .flights()
            .filter(flying)
            .map(|message| (message.id, message.from, message.to, message.arrives))
            .collect();
        assert_eq!(flights, expected, "at {} µs", player.now().us());
        assert!(
            player
                .flights()
                .filter(flying)
                .all(|message| message.sent <= player.now() && player.now() <= message.arrives)
        );
        held += player.flights().filter(|flight| flight.held).count();
    }
    assert!(held > 0, "crashes make messages wait");
    assert!(player.losses().count() > 0);
}

#[test]
fn recorded_events_are_split_at_the_playhead() {
    let mut player = Player::new(with_faults());
    player.seek(at(90_000));
    let whole = player.key_events().to_vec();
    player.seek(at(45_000));
    let (past, ahead) = (player.key_events(), player.key_events_ahead());
    assert!(past.iter().all(|record| record.at <= at(45_000)) && ahead.iter().all(|record| record.at > at(45_000)));
    assert_eq!([past, ahead].concat(), whole);
    let wire: Vec<u64> = player.recent_events().map(|record| record.order).collect();
    assert_eq!(wire.last().map(|last| last + 1), Some(player.world().events()));
    assert!(wire.windows(2).all(|pair| pair[0] + 1 == pair[1]), "no gaps");
    assert!(player.recent_events().next().unwrap().at <= at(40_000), "the look-back window is available");
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn memory_is_bounded_in_a_long_session() {
    let mut scenario = low_traffic();
    scenario.faults.random = with_faults().faults.random;
    let mut player = Player::new(scenario);
    player.seek(at(18 * 3_600_000));
    let (checkpoints, every_us) = player.checkpoints.size();
    assert!(checkpoints <= limits::CHECKPOINTS, "{checkpoints} checkpoints");
    assert_eq!(every_us, 4 * limits::CHECKPOINT_US, "thinned twice in eighteen hours");
    assert!(
        player.recent_events().len() == limits::RING
            && player.key_events().len() <= ha_lab_systems::measure::limits::KEY_EVENTS
    );
    assert!(
        player.flights().len() <= ha_lab_systems::measure::limits::FLIGHTS && player.losses().count() <= limits::LOSSES
    );
}

/// Many logs make checkpoints large, so fewer are kept and their total size stays within the limit.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn checkpoints_stay_within_their_size_limit() {
    let mut scenario =
        crate::scenario::parse(presets().iter().find(|preset| preset.name == "worker-crash").unwrap().json).unwrap();
    scenario.clients.probe_us = Some(1_000_000);
    scenario.faults.random = with_faults().faults.random;
    let mut player = Player::new(scenario);
    let mut max_bytes = 0;
    for hour in 1..=4 {
        player.seek(at(hour * 3_600_000));
        max_bytes = max_bytes.max(player.checkpoints.bytes());
    }
    assert!(max_bytes <= limits::CHECKPOINT_BYTES, "{max_bytes} bytes");
    assert!(player.checkpoints.bytes() > limits::CHECKPOINT_BYTES / 4, "the limit was approached");
    let list = player.metrics_recorder().outages().to_vec();
    player.seek(at(3_600_000));
    let count = player.metrics_recorder().outages().len();
    assert!(
        count > 0 && list[..count].iter().zip(player.metrics_recorder().outages()).all(|(a, b)| a.started == b.started)
    );
}

/// A run of 100 hours has 750 checkpoints. If those were thinned for their size, seeking would take twice as long.
#[test]
fn a_long_run_of_a_small_system_keeps_all_its_checkpoints() {
    let mut player = Player::new(crate::scenario::parse(crate::scenario::preset("crash").unwrap().json).unwrap());
    player.seek(at(450_000));
    let before = player.checkpoints.bytes();
    player.seek(at(480_000));
    let each = player.checkpoints.bytes() - before;
    assert!(750 * each < limits::CHECKPOINT_BYTES, "{each} bytes each");
}

/// An overloaded pool has no logs and few machines, yet a thousand of its checkpoints take 200 MiB.
#[test]
fn checkpoint_sizes_include_queued_requests() {
    let overloaded = crate::scenario::preset("overload-cascade").unwrap();
    let mut player = Player::new(crate::scenario::parse(overloaded.json).unwrap());
    player.seek(at(300_000));
    let each = player.checkpoints.bytes() / player.checkpoints.size().0;
    assert!(each * limits::CHECKPOINTS > limits::CHECKPOINT_BYTES, "{each} bytes each: they are thinned too late");
}

/// Measured with a counting allocator, each checkpoint of this service takes about 240 KiB.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn checkpoint_sizes_include_a_services_traffic_counts() {
    let mut player = Player::new(crate::scenario::parse(include_str!("../../../../benches/five-tiers.json")).unwrap());
    player.seek(at(300_000));
    let before = player.checkpoints.bytes();
    player.seek(at(330_000));
    let kib = (player.checkpoints.bytes() - before) >> 10;
    assert!((218..299).contains(&kib), "{kib} KiB");
}

#[test]
fn seeking_anywhere_in_an_hour_runs_no_more_than_one_interval() {
    let mut player = Player::new(low_traffic());
    player.seek(at(3_600_000));
    for minute in (0..60).rev().chain([59, 1, 30]) {
        let to = at(minute * 60_000 + 29_999);
        let start = player.start_for(to, usize::MAX).map_or(player.now(), Checkpoint::at);
        assert!(to.since(start) <= limits::CHECKPOINT_US + limits::LOOK_BACK_US, "{} µs", to.since(start));
        player.seek(to);
    }
    assert_matches_replay(&player, "after all this");
    player.seek(player.explored());
    assert_eq!(player.now(), at(3_600_000));
}

#[test]
fn playing_stops_when_the_frame_budget_is_spent() {
    let mut player = Player::new(Scenario::default());
    let mut calls = 0;
    let reached = player.play(at(3_600_000), || {
        calls += 1;
        calls == 20
    });
    let events = player.world().events();
    assert!(reached < at(3_600_000));
    assert!(events < 20 * 4 * limits::SLICE_EVENTS, "{events} events in 20 slices");
    player.play(at(20_000), || false);
    assert_eq!(player.now().max(at(20_000)), player.now());
    assert_matches_replay(&player, "slices");
}

#[test]
fn playing_to_trouble_stops_at_the_first_fault() {
    let mut player = Player::new(with_faults());
    assert!(player.play_to_trouble(at(60_000), || false));
    let first = player.key_events().iter().find(|record| matches!(record.event, Event::Fault { .. })).unwrap().at;
    assert!(player.now().since(first) < 1_000_000, "{first:?}, stopped at {:?}", player.now());
    let mut quiet = Player::new(low_traffic());
    quiet.seek(at(3_000));
    assert!(!quiet.play_to_trouble(at(10_000), || false));
    assert_eq!(quiet.now(), at(10_000));
}

#[test]
fn restarting_keeps_the_actions_for_redo() {
    let mut player = Player::new(Scenario::default());
    player.seek(at(8_000));
    player.act(crash()).unwrap();
    player.seek(at(20_000));
    let first = state(&player);
    assert_eq!(player.restart(None), 1);
    assert_eq!((player.now(), player.actions().len()), (SimTime::ZERO, 0));
    player.redo();
    player.seek(at(20_000));
    assert_eq!(state(&player), first);
    player.restart(Some(77));
    assert_eq!(player.seed(), 77);
}

#[test]
fn a_saved_scenario_includes_user_actions() {
    let mut player = Player::with_seed(Scenario::default(), 5);
    player.seek(at(8_000));
    player.act(crash()).unwrap();
    let saved = player.as_scenario();
    assert_eq!((saved.seed, saved.faults.scheduled.len()), (5, 1));
    saved.validate().unwrap();
    // The action's origin differs in the trace, but the metrics are the same.
    player.seek(at(20_000));
    let mut again = Player::new(saved);
    again.seek(at(20_000));
    assert_eq!(again.metrics_recorder().metrics(at(20_000)), player.metrics_recorder().metrics(at(20_000)));
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn seeking_is_deterministic_in_every_built_in_scenario() {
    for preset in sample_every(2, presets()) {
        let mut player = Player::new(crate::scenario::parse(preset.json).unwrap());
        player.seek(at(40_000));
        let end = state(&player);
        player.seek(at(17_000));
        assert_matches_replay(&player, preset.name);
        player.seek(at(40_000));
        assert!(state(&player) == end, "{}: seeking back and forward changed the state", preset.name);
        // Every message in flight eventually arrives or is lost.
        let oldest = player.flights().next().map_or(player.now(), |flight| flight.sent);
        assert!(
            player.scenario().is_by_hand() || player.now().since(oldest) < 20_000_000,
            "{}: a message is stuck in flight",
            preset.name
        );
    }
}

/// Returns the seeds of the randomized tests: the one in `LAB_SEED`, or a default set.
fn seeds() -> Vec<u64> {
    match std::env::var("LAB_SEED").map(|seed| seed.parse()) {
        Ok(Ok(seed)) => vec![seed],
        _ => (1..=12).collect(),
    }
}

#[test]
fn any_sequence_of_operations_equals_a_replay() {
    for seed in seeds() {
        let mut rng = Rng::keyed(seed, Domain::Schedule, 0, 0);
        let mut player = Player::with_seed(with_faults(), seed);
        let mut history = Vec::new();
        for _ in 0..25 {
            let to = at(rng.below(90_000));
            let node = Target::Node(rng.below(3) as u8);
            let step = match rng.below(9) {
                0 | 1 => {
                    player.seek(to);
                    format!("seek {}", to.us())
                }
                2 => {
                    let mut calls = 0;
                    let _ = player.play(player.now().after(to.us() / 4), || {
                        calls += 1;
                        calls > 50
                    });
                    "play".to_owned()
                }
                3 => format!("undo {}", player.undo()),
                4 => format!("redo {}", player.redo()),
                5 => format!("step {}", player.step_forward(StepBy::Event)),
                6 => format!("step back {}", player.step_back(StepBy::Event)),
                7 => format!("story back {}", player.step_back(StepBy::KeyEvent)),
                _ => {
                    let action = match rng.below(4) {
                        0 => Action::PowerLoss { on: node },
                        1 => Action::Restart { on: node },
                        2 => Action::Freeze { on: Target::Master },
                        _ => Action::Thaw { on: node },
                    };
                    format!("{action:?} {:?}", player.act(action.clone()).map(|acted| acted.moved_to_redo))
                }
            };
            history.push(format!("  {step} → {} µs, event {}", player.now().us(), player.world().events()));
        }
        player.seek(player.now());
        let replay = replayed(&player);
        assert!(
            state(&player) == state(&replay),
            "seed {seed}: the state differs from a replay; reproduce with \
             LAB_SEED={seed} cargo test --lib player -- --include-ignored\n{}",
            history.join("\n")
        );
        let record: Vec<_> = player.recent_events().collect();
        let direct: Vec<_> = replay.recent_events().collect();
        let common = record.len().min(direct.len());
        assert_eq!(record[record.len() - common..], direct[direct.len() - common..], "seed {seed}: the newest events");
    }
}

#[test]
fn the_ring_holds_all_events_and_the_story_only_key_events() {
    let mut player = Player::new(with_faults());
    player.seek(at(30_000));
    assert!(player.key_events().iter().all(|record| record.event.tier() == Retention::KeyEvent));
    assert!(player.recent_events().any(|record| record.event.tier() == Retention::Wire));
    let mut hash = TraceHash::new(player.seed());
    for record in player.recent_events() {
        hash.event(record.at, record.order, &record.event);
    }
    assert_eq!(hash.value(), player.hash(), "while the ring is not full, it is the whole trace");
}

#[test]
fn user_actions_are_limited_and_undo_frees_one() {
    let mut player = Player::new(Scenario::default());
    let clock_jump = Action::ClockJump { on: Target::ClientGroup(0), by_us: 1 };
    for _ in 0..limits::ACTIONS {
        player.act(clock_jump.clone()).expect("below the limit");
    }
    assert_eq!(player.act(clock_jump.clone()), Err(ActionError::TooMany(limits::ACTIONS)));
    assert!(player.undo());
    assert!(player.act(clock_jump).is_ok());
}
