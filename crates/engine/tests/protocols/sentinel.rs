//! Redis Sentinel: quorums, failover, and the writes that it loses.

use ha_lab_engine::scenario::{Action, Run, Scenario, Scheduled, Target, parse};
use ha_lab_sim::{Event, MachineId, SimTime, Sink};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::inspect::Role;
use ha_lab_systems::ha::note::{Note, StepDown};
use ha_lab_systems::ha::sentinel::{Abort, Note as SentinelNote};
use ha_lab_systems::measure::{MetricsRecorder, Remedy};

const S: u64 = 1_000_000;

/// A master, two replicas, three Sentinels with a timeout of one second, and 20 writes per second. `overrides` maps JSON
/// pointers to other values.
fn redis(overrides: &str) -> Scenario {
    let text = r#"{
            "version": 1, "until_us": 600000000,
            "system": { "master_standby": {
                "replication": { "mode": "async", "durability": "received" }, "recovery_us": 0,
                "decision": { "sentinels": { "down_after_us": 1000000, "failover_timeout_us": 20000000 } }
            } },
            "router": "discovery",
            "clients": { "sites": 1, "mean_gap_us": 50000, "read_permille": 0, "timeout_us": 200000 },
            "network": { "between_nodes": { "lo_us": 200, "hi_us": 800 }, "to_clients": { "lo_us": 200, "hi_us": 800 } }
        }"#;
    let mut document: serde_json::Value = serde_json::from_str(text).unwrap();
    let changes: serde_json::Value = serde_json::from_str(overrides).unwrap();
    for (pointer, value) in changes.as_object().unwrap() {
        let (parent, field) = pointer.rsplit_once('/').unwrap();
        document.pointer_mut(parent).unwrap()[field] = value.clone();
    }
    parse(&document.to_string()).unwrap_or_else(|problems| panic!("{problems}"))
}

/// A finished run.
struct Observed {
    run: Run,
    recorder: MetricsRecorder,
    notes: Vec<(u64, MachineId, Note)>,
}

impl Sink<Ha> for Observed {
    fn event(&mut self, at: SimTime, order: u64, event: &Event<Ha>) {
        self.recorder.event(at, order, event);
        if let Event::Note { machine, note, .. } = *event {
            self.notes.push((at.us(), machine, note));
        }
    }
}

/// Runs the scenario with these actions, whose times are in seconds.
fn run(mut scenario: Scenario, until_s: u64, actions: &[(u64, Action)]) -> Observed {
    let scheduled = actions.iter().map(|(at_s, action)| Scheduled::at(at_s * S, action.clone()));
    scenario.faults.scheduled.extend(scheduled);
    let mut run = Run::new(&scenario, scenario.seed);
    let mut observed =
        Observed { recorder: MetricsRecorder::new(run.world().config()), run: run.clone(), notes: Vec::new() };
    run.start(&mut observed);
    run.run_until(SimTime::from_us(until_s * S), &mut observed);
    observed.run = run;
    observed
}

impl Observed {
    /// Returns the times of the matching Sentinel notes, in seconds.
    fn note_times(&self, predicate: impl Fn(&SentinelNote) -> bool) -> Vec<f64> {
        let is_match = |note: &Note| matches!(note, Note::Sentinel(note) if predicate(note));
        self.notes.iter().filter(|(.., note)| is_match(note)).map(|(at, ..)| *at as f64 / 1e6).collect()
    }

    fn promotions(&self) -> Vec<(u64, MachineId)> {
        let is_promotion = |note: &Note| matches!(note, Note::BecameMaster { .. });
        self.notes.iter().filter(|(.., note)| is_promotion(note)).map(|(at, machine, _)| (at / S, *machine)).collect()
    }

    fn role(&self, node: usize) -> Option<Role> {
        let machine = self.run.world().machine(self.run.layout().data[node]);
        machine.process().map(ha_lab_systems::ha::Node::role)
    }
}

fn crash(on: Target) -> Action {
    Action::ProcessCrash { on }
}

/// Partitions these machines from all others.
fn isolate(side: &[Target]) -> Action {
    Action::Partition { groups: vec![vec![Target::Node(2)], side.to_vec()] }
}

#[test]
fn three_sentinels_replace_a_master_that_died() {
    let observed = run(redis("{}"), 30, &[(10, crash(Target::Master))]);
    let down = observed.note_times(|note| matches!(note, SentinelNote::ObjectivelyDown { .. }));
    assert!((11.0..11.4).contains(&down[0]), "the master is marked down after 1 s without a reply: {down:?}");
    let [(0, old), (11..=12, new)] = observed.promotions()[..] else { panic!("{:?}", observed.promotions()) };
    assert_ne!(old, new);
    let switched = observed.note_times(|note| matches!(note, SentinelNote::Switched { to, epoch: 1 } if *to == new));
    assert_eq!(switched.len(), 3, "all Sentinels switch to the same master");
    assert_eq!(observed.recorder.outages().len(), 1, "clients ask the Sentinels, and find it");
}

/// A replica reports how long its master has been down, by its own clock.
#[test]
fn replicas_whose_clocks_are_set_back_can_still_take_over() {
    let [one, other] = [1, 2].map(|node| (11, Action::ClockJump { on: Target::Node(node), by_us: -5_000_000 }));
    let observed = run(redis("{}"), 30, &[(10, crash(Target::Master)), one, other]);
    assert_eq!(observed.promotions().len(), 2, "{:?}", observed.promotions());
}

#[test]
fn a_quorum_finds_the_master_down_and_a_majority_replaces_it() {
    // One Sentinel is a quorum here, but a failover needs the votes of two.
    let lone = redis(r#"{ "/system/master_standby/decision/sentinels/quorum": 1 }"#);
    let others = [(5, crash(Target::Sentinel(1))), (5, crash(Target::Sentinel(2))), (10, crash(Target::Master))];
    let observed = run(lone, 60, &others);
    assert_eq!(
        observed.note_times(|note| matches!(note, SentinelNote::ObjectivelyDown { agree: 1, quorum: 1, .. })).len(),
        1
    );
    assert!(observed.note_times(|note| matches!(note, SentinelNote::Elected { .. })).is_empty());
    assert_eq!(observed.promotions().len(), 1, "no failover");
    // With a quorum of two it does not even try.
    let observed = run(redis("{}"), 60, &others);
    assert!(
        observed
            .note_times(|note| matches!(
                note,
                SentinelNote::ObjectivelyDown { .. } | SentinelNote::TriesFailover { .. }
            ))
            .is_empty()
    );
}

#[test]
fn after_a_failed_failover_sentinels_wait_twice_the_failover_timeout() {
    let lone = || redis(r#"{ "/system/master_standby/decision/sentinels/quorum": 1 }"#);
    let mut actions =
        vec![(5, crash(Target::Sentinel(1))), (5, crash(Target::Sentinel(2))), (10, crash(Target::Master))];
    let tries = |observed: &Observed| observed.note_times(|note| matches!(note, SentinelNote::TriesFailover { .. }));
    let observed = run(lone(), 90, &actions);
    let aborted = observed.note_times(|note| *note == SentinelNote::Aborted { why: Abort::NotElected });
    assert!((21.0..22.5).contains(&aborted[0]), "an election has ten seconds: {aborted:?}");
    let pause = tries(&observed)[1] - tries(&observed)[0];
    assert!((39.9..41.2).contains(&pause), "{pause}");
    assert!(
        !observed.note_times(|note| matches!(note, SentinelNote::Waits { .. })).is_empty(),
        "the Sentinel reports that it is waiting"
    );
    // A Sentinel that was down during the attempt doesn't have to wait.
    actions.extend([1, 2].map(|sentinel| (25, Action::Restart { on: Target::Sentinel(sentinel) })));
    let observed = run(lone(), 90, &actions);
    assert!((26.0..32.0).contains(&tries(&observed)[1]), "{:?}", tries(&observed));
    assert_eq!(observed.promotions().len(), 2);
}

/// The master and the clients are partitioned from all other machines for 30 s.
fn cut_off(scenario: Scenario) -> Observed {
    let side = [Target::Node(0), Target::ClientGroup(0)];
    run(scenario, 90, &[(10, isolate(&side)), (40, Action::Heal)])
}

#[test]
fn the_old_master_becomes_a_replica_and_its_writes_are_lost() {
    let observed = cut_off(redis("{}"));
    assert_eq!(observed.role(0), Some(Role::Standby), "the old master becomes a replica");
    let replaced = |note: &Note| matches!(note, Note::SteppedDown { why: StepDown::Replaced, .. });
    let at = observed.notes.iter().find(|(.., note)| replaced(note)).expect("a Sentinel demotes the old master").0;
    assert!((48 * S..65 * S).contains(&at), "the demotion comes at least 8 s after the repair: {at}");
    let data = observed.recorder.strict_metrics(SimTime::from_us(90 * S)).writes;
    assert!(data.lost > 500, "the isolated master loses the writes it accepted: {data:?}");
}

#[test]
fn min_replicas_to_write_bounds_the_lost_writes() {
    let bounded = redis(
        r#"{ "/system/master_standby/decision/sentinels/min_replicas": { "to_write": 1, "max_lag_us": 5000000 } }"#,
    );
    let observed = cut_off(bounded);
    let data = observed.recorder.strict_metrics(SimTime::from_us(90 * S)).writes;
    let lost = data.lost;
    assert!((60..160).contains(&lost), "five to seven seconds of twenty writes each: {lost}");
    assert!(observed.notes.iter().any(|(.., note)| matches!(note, Note::ShortOfStandbys { on: true })));
}

#[test]
fn a_sentinel_that_was_frozen_enters_tilt_mode() {
    let frozen = Target::Sentinel(0);
    let observed = run(redis("{}"), 60, &[(10, Action::Freeze { on: frozen }), (15, Action::Thaw { on: frozen })]);
    let tilt = |on| observed.note_times(|note| *note == SentinelNote::Tilt { on });
    assert!((14.9..15.2).contains(&tilt(true)[0]) && (44.9..45.3).contains(&tilt(false)[0]));
    assert_eq!(observed.promotions().len(), 1, "no failover in TILT mode");
}

#[test]
fn a_manual_failover_needs_no_votes() {
    let observed = run(redis("{}"), 60, &[(10, Action::Switchover { to: None })]);
    assert_eq!(observed.note_times(|note| matches!(note, SentinelNote::Elected { needed: 0, .. })).len(), 1);
    assert_eq!((observed.promotions().len(), observed.role(0)), (2, Some(Role::Standby)));
}

#[test]
fn restarted_nodes_keep_their_roles() {
    // The master restarts before the Sentinels mark it down.
    let observed = run(
        redis(r#"{ "/system/master_standby/decision/sentinels/down_after_us": 30000000 }"#),
        40,
        &[
            (5, crash(Target::Node(1))),
            (8, Action::Restart { on: Target::Node(1) }),
            (10, crash(Target::Node(0))),
            (12, Action::Restart { on: Target::Node(0) }),
        ],
    );
    assert_eq!(
        [0, 1, 2].map(|node| observed.role(node)),
        [Some(Role::Master), Some(Role::Standby), Some(Role::Standby)]
    );
}

/// Acknowledged writes, not counting probes, that this data node confirmed.
fn acknowledged_by(observed: &Observed, node: usize) -> u64 {
    let machine = observed.run.layout().data[node];
    let is_write = |note: &Note| matches!(note, Note::Acknowledged { id, .. } if !id.is_probe);
    observed.notes.iter().filter(|(_, by, note)| *by == machine && is_write(note)).count() as u64
}

fn restart(node: u8) -> Action {
    Action::Restart { on: Target::Node(node) }
}

#[test]
fn an_old_master_that_restarts_is_a_second_master_but_no_failover() {
    let once = vec![(10, crash(Target::Node(0))), (20, restart(0))];
    // Each restart takes a new epoch, so the second one overtakes that of the real master.
    let twice = [once.clone(), vec![(24, crash(Target::Node(0))), (25, restart(0))]].concat();
    for actions in [once, twice] {
        let observed = run(redis("{}"), 60, &actions);
        let metrics = observed.recorder.strict_metrics(SimTime::from_us(60 * S));
        assert_eq!(metrics.failovers, 1, "{:?}", observed.recorder.failovers());
        assert_eq!(metrics.writes.lost, observed.recorder.failovers()[0].lost);
        assert!(metrics.split_brains > 0);
        assert_eq!(observed.role(0), Some(Role::Standby));
    }
}

#[test]
fn promoting_a_stale_old_master_is_a_failover_that_loses_the_writes_of_its_successor() {
    let pair = redis(r#"{ "/system/master_standby/standbys": 1, "/clients/read_permille": 500 }"#);
    let observed = run(pair, 100, &[(10, crash(Target::Node(0))), (30, crash(Target::Node(1))), (40, restart(0))]);
    let [first, second] = observed.recorder.failovers() else { panic!("{:?}", observed.recorder.failovers()) };
    assert_eq!((second.from, second.to), (Some(first.to), observed.run.layout().data[0]));
    // The attempt at 31 s finds no replica, and the next one comes twice the failover timeout later.
    assert!((70 * S..74 * S).contains(&second.at.us()) && second.epoch > first.epoch, "{second:?}");
    let metrics = observed.recorder.strict_metrics(SimTime::from_us(100 * S));
    assert!(second.lost > 100);
    assert_eq!([second.lost, metrics.writes.lost - first.lost], [acknowledged_by(&observed, 1); 2]);
    let outage = &observed.recorder.outages()[second.outage.expect("clients noticed")];
    assert_eq!(outage.remedy, Some(Remedy::Failover));
    assert!(outage.phases.detect_us < 2 * S && outage.phases.decide_us > 39 * S, "{:?}", outage.phases);
}

#[test]
fn a_failover_that_the_other_sentinels_undo_does_not_lose_the_later_writes() {
    let ordered = [(10, Action::Switchover { to: None })];
    let is_promotion = |note: &Note| matches!(note, Note::BecameMaster { epoch: 2.., .. });
    let promoted_us = run(redis("{}"), 12, &ordered).notes.iter().find(|(.., note)| is_promotion(note)).unwrap().0;
    // The Sentinel that leads the failover dies before it learns that the promotion worked.
    let mut scenario = redis("{}");
    scenario.faults.scheduled.push(Scheduled::at(promoted_us, crash(Target::Sentinel(0))));
    let observed = run(scenario, 60, &ordered);
    assert_eq!(
        [0, 1, 2].map(|node| observed.role(node)),
        [Some(Role::Master), Some(Role::Standby), Some(Role::Standby)]
    );
    assert_eq!(observed.recorder.failovers().last().map(|failover| failover.to), Some(observed.run.layout().data[0]));
    assert_eq!(observed.recorder.lost(), 0);
}
