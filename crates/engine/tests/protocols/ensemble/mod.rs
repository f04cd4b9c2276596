//! Raft and Zab ensembles that hold the data: the built-in scenarios, and random fault schedules.

mod products;
mod recovery;

use std::collections::BTreeSet;

use ha_lab_engine::scenario::{
    self, Action, Cluster, DataPath, Etcd, Manager, Router, Run, Scenario, Scheduled, Setup, Target, Ticks, Timing,
    Wire, Zookeeper,
};
use ha_lab_sim::{Domain, Event, MachineId, Micros, Rng, SimTime};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::manager::raft::{Busy, Note as RaftNote};
use ha_lab_systems::ha::note::{Note, StepDown};
use ha_lab_systems::measure::{Metrics, MetricsRecorder, ProbeOutage};
use ha_lab_test_support::sampling;
use ha_lab_test_support::sampling::sample_or;

const SECOND: Micros = 1_000_000;

/// A finished run.
struct Observed {
    replay: String,
    until: SimTime,
    recorder: MetricsRecorder,
    events: Vec<(SimTime, Event<Ha>)>,
}

fn built_in(name: &str) -> Scenario {
    let preset = scenario::preset(name).unwrap_or_else(|| panic!("there is no scenario {name}"));
    scenario::parse(preset.json).unwrap_or_else(|problems| panic!("{name}:\n{problems}"))
}

fn cluster(scenario: &mut Scenario) -> &mut Cluster {
    match &mut scenario.system {
        Setup::Cluster(cluster) => cluster,
        _ => panic!("not a cluster"),
    }
}

fn etcd(scenario: &mut Scenario) -> &mut Etcd {
    match &mut cluster(scenario).manager {
        Manager::Etcd(etcd) => etcd,
        Manager::Zookeeper(_) => panic!("not Raft"),
    }
}

fn simulate(scenario: &Scenario) -> Observed {
    let observed = simulate_unchecked(scenario);
    // In every scenario, consensus loses no write, and no two leaders can acknowledge at the same time.
    let metrics = observed.metrics();
    observed.holds(metrics.writes.lost == 0 && metrics.writes.conflicting == 0, "no acknowledged write is ever lost");
    observed.holds(metrics.split_brains == 0, "no two leaders can acknowledge");
    observed
}

fn simulate_unchecked(scenario: &Scenario) -> Observed {
    let until = SimTime::from_us(scenario.until_us);
    let mut run = Run::new(scenario, scenario.seed);
    let mut sinks = (MetricsRecorder::new(run.world().config()), Vec::new());
    run.start(&mut sinks);
    run.run_until(until, &mut sinks);
    let (recorder, events) = sinks;
    let replay = format!("seed {}; halab run of\n{}", scenario.seed, scenario.to_json());
    let observed = Observed { replay, until, recorder, events };
    for outage in observed.recorder.outages().iter().filter(|outage| !outage.open()) {
        assert_eq!(outage.phases.sum_us(), outage.outage_us(until), "the phases add up; {}", observed.replay);
    }
    observed
}

impl Observed {
    fn metrics(&self) -> Metrics {
        self.recorder.strict_metrics(self.until)
    }

    fn outage(&self) -> &ProbeOutage {
        match self.recorder.outages() {
            [outage] => outage,
            other => panic!("one outage expected, not {other:#?}\n{}", self.replay),
        }
    }

    fn notes(&self) -> impl Iterator<Item = (SimTime, MachineId, Note)> + '_ {
        self.events.iter().filter_map(|(at, event)| match event {
            Event::Note { machine, note, .. } => Some((*at, *machine, *note)),
            _ => None,
        })
    }

    fn count(&self, predicate: impl Fn(&Note) -> bool) -> usize {
        self.notes().filter(|(_, _, note)| predicate(note)).count()
    }

    /// Returns the machines that acknowledged writes in a time range, given in seconds.
    fn acknowledged(&self, from_s: u64, to_s: u64) -> Vec<MachineId> {
        let within = |at: SimTime| (from_s * SECOND..to_s * SECOND).contains(&at.us());
        let acks = self.notes().filter(|(at, _, note)| within(*at) && matches!(note, Note::Acknowledged { .. }));
        acks.map(|(_, machine, _)| machine).collect()
    }

    /// Returns the terms that had a serving leader.
    fn led_terms(&self) -> Vec<u32> {
        let epoch = |note| if let Note::BecameMaster { epoch, .. } = note { Some(epoch) } else { None };
        self.notes().filter_map(|(_, _, note)| epoch(note)).collect()
    }

    /// Returns the terms that had a candidate.
    fn candidacies(&self) -> BTreeSet<u32> {
        let epoch = |note| if let Note::Canvassing { epoch, .. } = note { Some(epoch) } else { None };
        self.notes().filter_map(|(_, _, note)| epoch(note)).collect()
    }

    #[track_caller]
    fn holds(&self, condition: bool, expectation: &str) {
        assert!(condition, "{expectation}\n{:#?}\n{:#?}\n{}", self.metrics(), self.recorder.outages(), self.replay);
    }
}

fn m(index: usize) -> MachineId {
    MachineId::from_index(index)
}

#[test]
fn a_dead_leader_is_detected_after_an_election_timeout_and_nothing_is_lost() {
    for seed in 1..=10 {
        let observed = simulate(&Scenario { seed, ..built_in("leader-crash") });
        observed.holds(observed.recorder.failovers().len() == 1, "one failover");
        let outage = observed.outage();
        // The last heartbeat came up to a second before the crash.
        observed.holds((1_800_000..=6_300_000).contains(&outage.phases.detect_us), "one election timeout to notice");
        observed.holds(
            outage.phases.fence_us == 0 && outage.phases.promote_us > 0,
            "no fencing, but promotion waits for a commit",
        );
        observed.holds(outage.promoted.is_some(), "the election ends the outage");
    }
}

#[test]
fn zookeeper_needs_more_rounds_and_notices_a_dead_process_at_once() {
    let (raft, zab) = (simulate(&built_in("leader-crash")), simulate(&built_in("leader-crash-zookeeper")));
    zab.holds(
        zab.outage().phases.decide_us > raft.outage().phases.decide_us,
        "Zab needs an election and an epoch discovery",
    );
    let mut scenario = built_in("leader-crash-zookeeper");
    scenario.faults.scheduled[0].action = Action::ProcessCrash { on: Target::Master };
    let observed = simulate(&scenario);
    observed.holds(observed.outage().phases.detect_us < 500_000, "a closed connection reveals the crash");
    zab.holds(zab.outage().phases.detect_us > 2 * SECOND, "silence takes syncLimit ticks");
    // Raft ignores closed connections.
    let mut scenario = built_in("leader-crash");
    scenario.faults.scheduled[0].action = Action::ProcessCrash { on: Target::Master };
    let observed = simulate(&scenario);
    observed.holds(observed.outage().phases.detect_us > SECOND, "Raft waits for the election timeout");
}

#[test]
fn the_textbook_cluster_elects_another_leader() {
    let observed = simulate(&built_in("cluster-article"));
    observed.holds(
        observed.recorder.failovers().len() == 1 && observed.outage().fault_at == Some(SimTime::from_us(5 * SECOND)),
        "one failover after the crash at 5 s",
    );
}

#[test]
fn a_minority_may_die_and_a_majority_may_not() {
    let observed = simulate(&built_in("majority-loss"));
    observed.holds(!observed.acknowledged(11, 16).is_empty(), "three of five keep serving");
    observed.holds(observed.acknowledged(17, 30).is_empty(), "two of five acknowledge nothing");
    observed.holds(
        observed.count(|note| matches!(note, Note::SteppedDown { why: StepDown::NoQuorum, .. })) == 1,
        "the leader steps down",
    );
    observed.holds(!observed.acknowledged(45, 60).is_empty(), "writes resume with three members");
    let outage = observed.outage();
    observed.holds(outage.started >= SimTime::from_us(15 * SECOND), "the first two crashes cause no outage");
}

#[test]
fn four_members_tolerate_no_more_failures_than_three() {
    let stops_at = |members: u8| {
        let mut scenario = built_in("four-members");
        cluster(&mut scenario).members = members;
        for scheduled in &mut scenario.faults.scheduled {
            let node = |on: &mut Target| {
                if let Target::Node(index) = on {
                    *index -= 4 - members;
                }
            };
            match &mut scheduled.action {
                Action::MachineCrash { on } | Action::Restart { on } => node(on),
                other => panic!("{other:?}"),
            }
        }
        let observed = simulate(&scenario);
        observed.holds(!observed.acknowledged(9, 16).is_empty(), "one dead server is survived");
        observed.holds(observed.acknowledged(17, 32).is_empty(), "two crashes stop the service");
        observed.outage().started.us() / SECOND
    };
    assert_eq!((stops_at(3), stops_at(4)), (16, 16), "at the second crash");
}

#[test]
fn a_leader_in_the_minority_cannot_acknowledge() {
    let mut scenario = built_in("leader-in-minority");
    scenario.until_us = 14_990_000;
    // Without check-quorum it does not even step down.
    etcd(&mut scenario).check_quorum = false;
    scenario.until_us = 25 * SECOND;
    let no_check_quorum = simulate(&scenario);
    no_check_quorum.holds(no_check_quorum.recorder.dual_master(), "two leaders at once");
    let observed = simulate(&built_in("leader-in-minority"));
    let by_old = |from, to| observed.acknowledged(from, to).into_iter().filter(|machine| *machine == m(0)).count();
    observed.holds(by_old(5, 10) > 0 && by_old(11, 30) == 0, "the minority leader acknowledges nothing");
    observed
        .holds(observed.acknowledged(20, 30).iter().any(|machine| machine.index() >= 2), "the majority keeps serving");
    let resigns = |(_, machine, note): (SimTime, MachineId, Note)| {
        machine == m(0) && matches!(note, Note::SteppedDown { epoch: 1, why: StepDown::NoQuorum })
    };
    observed.holds(observed.notes().any(resigns), "the minority leader steps down");
    let rewinds = |(_, machine, note): (SimTime, MachineId, Note)| {
        machine == m(0) && matches!(note, Note::Rewound { dropped: 1.., .. })
    };
    observed.holds(observed.notes().any(rewinds), "its uncommitted entries are discarded");
}

#[test]
fn in_a_minority_local_reads_are_stale_and_linearizable_ones_fail() {
    let local = simulate(&built_in("stale-reads"));
    local.holds(local.metrics().reads.stale > 5, "A serves stale local reads");
    let strict = simulate(&built_in("no-stale-reads"));
    strict.holds(strict.metrics().reads.stale == 0, "no read is stale");
    strict.holds(strict.metrics().reads.failed > local.metrics().reads.failed + 5, "reads fail on A's side");
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn narrow_timeouts_split_the_votes() {
    let mut rounds = (0, 0);
    for seed in 1..=24 {
        let mut scenario = Scenario { seed, ..built_in("split-votes") };
        rounds.0 += simulate(&scenario).candidacies().len();
        let Timing::Continuous(times) = &mut etcd(&mut scenario).timing else { panic!("ranges") };
        times.election_hi_us = 2 * times.election_lo_us;
        let wide = simulate(&scenario);
        wide.holds(wide.recorder.failovers().len() == 1, "a wide range finds a leader");
        rounds.1 += wide.candidacies().len();
    }
    assert!(2 * rounds.0 > 3 * rounds.1, "terms with a candidate, narrow and wide: {rounds:?}");
    let built_in_run = simulate(&built_in("split-votes"));
    let failovers = built_in_run.recorder.failovers();
    built_in_run.holds(failovers.len() == 1 && failovers[0].epoch == 6, "four rounds fail, and the fifth does not");
}

#[test]
fn a_one_way_link_deposes_leaders_without_pre_vote_or_check_quorum() {
    let unprotected = simulate(&built_in("asymmetric-link"));
    unprotected.holds(unprotected.led_terms().len() >= 3, "a healthy leader is deposed again and again");
    unprotected.holds(unprotected.recorder.outages().len() >= 2, "the elections cause outages");
    for (pre_vote, check_quorum) in [(true, false), (false, true), (true, true)] {
        let mut scenario = built_in("asymmetric-link");
        let etcd = etcd(&mut scenario);
        (etcd.pre_vote, etcd.check_quorum) = (pre_vote, check_quorum);
        let observed = simulate(&Scenario { until_us: 44 * SECOND, ..scenario.clone() });
        observed
            .holds(observed.led_terms() == [1] && observed.recorder.outages().is_empty(), "no election and no outage");
        // Without pre-vote the member's term has grown, so repairing the link costs an election (Ongaro §9.6).
        let observed = simulate(&scenario);
        observed
            .holds(observed.recorder.outages().len() == usize::from(!pre_vote), "only pre-vote keeps the term down");
    }
}

#[test]
fn a_retried_write_is_applied_twice_without_idempotence_keys() {
    let observed = simulate(&built_in("duplicate-writes"));
    observed.holds(observed.metrics().writes.repeated > 0, "a retried write is applied twice");
    let mut scenario = built_in("duplicate-writes");
    cluster(&mut scenario).idempotence = true;
    let observed = simulate(&scenario);
    observed.holds(observed.metrics().writes.repeated == 0, "applied once");
    observed.holds(
        observed.count(|note| matches!(note, Note::Repeated { twice: false, .. })) > 0,
        "the retry is recognized as a duplicate",
    );
}

#[test]
fn a_cold_start_elects_only_a_member_with_an_up_to_date_log() {
    for manager in [Manager::Etcd(Etcd::default()), Manager::Zookeeper(Zookeeper::default())] {
        let setup = Cluster {
            manager,
            cold_start: true,
            logs: vec![9, 2, 9],
            data: DataPath::ThroughTheLog,
            ..Cluster::default()
        };
        for seed in 1..=6 {
            let (system, faults) = (Setup::Cluster(setup.clone()), scenario::Faults::default());
            let until_us = 40 * SECOND;
            let observed =
                simulate(&Scenario { seed, system, faults, until_us, router: Router::Discovery, ..built_in("crash") });
            let leader = observed.notes().find(|(_, _, note)| matches!(note, Note::BecameMaster { .. }));
            let Some((_, machine, Note::BecameMaster { base, .. })) = leader else {
                panic!("no leader; {}", observed.replay)
            };
            observed.holds(machine != m(1) && base.index == 9, "B has two entries of nine");
        }
    }
}

#[test]
fn the_leadership_is_handed_over_as_planned() {
    let mut scenario = built_in("leader-crash");
    scenario.faults.scheduled = vec![Scheduled::at(10 * SECOND, Action::Switchover { to: Some(Target::Node(2)) })];
    let observed = simulate(&scenario);
    observed.holds(
        observed.count(|note| matches!(note, Note::SteppedDown { why: StepDown::Handover, .. })) == 1,
        "the leader hands over",
    );
    let failovers = observed.recorder.failovers();
    observed
        .holds(failovers.len() == 1 && failovers[0].to == m(2) && failovers[0].planned, "one planned switchover to C");
}

/// C missed the removal of D and E. Both return with empty disks and reach only C. Their votes would make C a second
/// leader, without the entries that were committed meanwhile.
#[test]
fn a_server_with_an_empty_disk_does_not_elect_an_outdated_member() {
    let (isolated, new) = (Target::Node(2), [3, 4].map(Target::Node));
    let (pair, client_groups) = ([0, 1].map(Target::Node), [0, 1].map(Target::ClientGroup));
    // With the check, etcd would add no member while C is unreachable.
    let etcd = Etcd { strict_reconfig_check: false, ..Etcd::default() };
    for manager in [Manager::Etcd(etcd), Manager::Zookeeper(Zookeeper::default())] {
        let mut scenario = built_in("change-members");
        (cluster(&mut scenario).manager, cluster(&mut scenario).spare_members) = (manager, 2);
        scenario.clients.mean_gap_us = Some(200_000);
        let partition =
            |one: &[&[Target]], other: &[&[Target]]| Action::Partition { groups: vec![one.concat(), other.concat()] };
        let each = |at: u64, action: fn(Target) -> Action| new.map(|on| (at, action(on)));
        let mut plan = vec![(9, partition(&[&pair, &new, &client_groups], &[&[isolated]]))];
        plan.extend([(3, Action::AddMember { on: new[0] }), (6, Action::AddMember { on: new[1] })]);
        plan.extend([(12, Action::RemoveMember { on: new[1] }), (15, Action::RemoveMember { on: new[0] })]);
        plan.extend(each(20, |on| Action::PowerLoss { on }));
        plan.extend(each(21, |on| Action::WipeDisk { on }));
        plan.extend(each(22, |on| Action::Restart { on }));
        plan.push((25, partition(&[&pair, &client_groups[..1]], &[&[isolated], &new, &client_groups[1..]])));
        plan.extend(each(26, |on| Action::AddMember { on }));
        scenario.faults.scheduled = plan.into_iter().map(|(at, action)| Scheduled::at(at * SECOND, action)).collect();
        let observed = simulate(&scenario);
        observed.holds(observed.led_terms().len() == 1, "A is the only leader");
        observed
            .holds(observed.acknowledged(50, 60).iter().all(|leader| *leader == m(0)), "only A acknowledges writes");
        observed.holds(!observed.acknowledged(50, 60).is_empty(), "writes succeed");
    }
}

/// The scenario `change-members`, with these actions instead of its own.
fn with_actions(changes: &[(u64, Action)]) -> Scenario {
    let mut scenario = built_in("change-members");
    scenario.faults.scheduled = changes.iter().map(|(at, change)| Scheduled::at(at * SECOND, change.clone())).collect();
    scenario
}

fn commits_members(note: &Note) -> bool {
    matches!(note, Note::Raft(RaftNote::MembersCommitted { .. }))
}

/// etcd's `--strict-reconfig-check`: with one dead voter and one new voter, another failure would destroy the majority.
#[test]
fn no_member_is_added_while_a_voter_is_down() {
    let (crash, added) = (Action::MachineCrash { on: Target::Node(2) }, Action::AddMember { on: Target::Node(3) });
    let mut scenario = with_actions(&[(10, crash.clone()), (20, added.clone())]);
    let observed = simulate(&scenario);
    let refused = |note: &Note| matches!(note, Note::Raft(RaftNote::Refused { why: Busy::Unhealthy }));
    observed.holds(observed.count(refused) == 1 && observed.count(commits_members) == 0, "refused, with the reason");
    etcd(&mut scenario).strict_reconfig_check = false;
    let observed = simulate(&scenario);
    observed
        .holds(observed.count(refused) == 0 && observed.count(commits_members) > 0, "an option switches the check off");
    let observed =
        simulate(&with_actions(&[(10, crash), (20, Action::RemoveMember { on: Target::Node(2) }), (25, added)]));
    observed.holds(
        observed.count(refused) == 0 && observed.count(commits_members) > 3,
        "the new member is added after the dead one is removed",
    );
}

#[test]
fn adding_a_voter_without_a_learner_phase_can_cost_the_quorum() {
    let mut scenario = with_actions(&[
        (5, Action::Partition { groups: vec![vec![Target::Node(0)], vec![Target::Node(3)]] }),
        (10, Action::AddMember { on: Target::Node(3) }),
        (15, Action::MachineCrash { on: Target::Node(2) }),
    ]);
    let with_learner = simulate(&scenario);
    with_learner.holds(
        !with_learner.acknowledged(20, 30).is_empty(),
        "an unreachable learner is never promoted, so two of three continue",
    );
    etcd(&mut scenario).learner_first = false;
    let without_learner = simulate(&scenario);
    without_learner
        .holds(!without_learner.acknowledged(11, 14).is_empty(), "three of four have a majority without the new one");
    without_learner.holds(without_learner.acknowledged(17, 30).is_empty(), "two out of four is not a majority");
}

#[test]
fn followers_forward_writes_and_wait_for_a_leader() {
    let mut scenario = built_in("leader-crash");
    scenario.faults.scheduled = vec![Scheduled::at(10 * SECOND, Action::Switchover { to: Some(Target::Node(2)) })];
    let by_follower = |observed: &Observed| observed.acknowledged(11, 30).iter().any(|member| *member != m(2));
    let refusing = simulate(&scenario);
    refusing.holds(!by_follower(&refusing), "clients are sent to C");
    etcd(&mut scenario).forward_writes = true;
    let forwarding = simulate(&scenario);
    forwarding.holds(by_follower(&forwarding), "followers forward writes");

    scenario.faults.scheduled = vec![Scheduled::at(10 * SECOND, Action::ProcessCrash { on: Target::Master })];
    (scenario.clients.timeout_us, scenario.clients.attempts) = (20 * SECOND, 1);
    let waits = simulate(&scenario);
    etcd(&mut scenario).forward_writes = false;
    let refusing = simulate(&scenario);
    let failed = |observed: &Observed| observed.metrics().writes.failed;
    refusing.holds(failed(&refusing) > 0, "writes fail while there is no leader");
    waits.holds(failed(&waits) == 0, "forwarded writes wait for the new leader");
    waits.holds(waits.metrics().writes.unknown > 0, "writes forwarded to the dead leader get no reply");
}

#[test]
fn a_leader_that_is_told_to_stop_hands_over_first() {
    let mut scenario = built_in("leader-crash");
    scenario.faults.scheduled = vec![Scheduled::at(10 * SECOND, Action::Stop { on: Target::Master })];
    let observed = simulate(&scenario);
    let hands_over = |note: &Note| matches!(note, Note::SteppedDown { why: StepDown::Handover, .. });
    observed.holds(observed.count(hands_over) == 1 && observed.led_terms().len() == 2, "leadership is handed over");
    let down_us: Micros = observed.recorder.outages().iter().map(|outage| outage.outage_us(observed.until)).sum();
    observed.holds(down_us < 3 * SECOND, "the handover needs no election timeout");
    observed.holds(!observed.acknowledged(12, 30).contains(&m(0)), "the stopped member acknowledges nothing");
}

#[test]
fn the_initial_tick_advance_shortens_the_first_election() {
    let first_leader_us = |seed, advance| {
        let mut scenario = Scenario { seed, until_us: 10 * SECOND, ..built_in("leader-crash") };
        scenario.faults.scheduled.clear();
        cluster(&mut scenario).cold_start = true;
        etcd(&mut scenario).timing = Timing::Ticks(Ticks::default());
        etcd(&mut scenario).initial_election_tick_advance = advance;
        let observed = simulate(&scenario);
        let leads = observed.notes().find(|(_, _, note)| matches!(note, Note::BecameMaster { .. }));
        leads.expect("a leader is elected").0.us()
    };
    let median_us = |advance| {
        let mut times: Vec<_> = (1..=21).map(|seed| first_leader_us(seed, advance)).collect();
        times.sort_unstable();
        times[10]
    };
    let (waits, advances) = (median_us(false), median_us(true));
    assert!(waits > 900_000 && advances < waits - 600_000, "{waits} µs and {advances} µs");
}

/// Random faults during the first 40 s, followed by their repair.
fn random_faults(seed: u64, members: u8) -> Vec<Scheduled> {
    let mut rng = Rng::keyed(seed, Domain::Schedule, 77, 0);
    let mut faults = Vec::new();
    let mut at = 2 * SECOND;
    loop {
        at += rng.between(100_000, 3 * SECOND);
        if at > 40 * SECOND {
            break;
        }
        let random_node = |rng: &mut Rng| Target::Node(rng.below(members.into()) as u8);
        let (on, other) = (random_node(&mut rng), random_node(&mut rng));
        let action = match rng.below(16) {
            0 => Action::ProcessCrash { on },
            1 => Action::MachineCrash { on },
            2 => Action::PowerLoss { on: Target::Master },
            3 => Action::PowerLoss { on },
            4..=6 => Action::Restart { on },
            7 => Action::Freeze { on: Target::Master },
            8 | 9 => Action::Thaw { on },
            10 if on != other => Action::Cut { from: on, to: other, both_ways: rng.below(2) == 0 },
            11 if on != other => Action::Partition {
                groups: vec![vec![Target::ClientGroup(1)], vec![on, other, Target::ClientGroup(0)]],
            },
            12 => Action::DiskFull { on, full: true },
            13 => Action::DiskFull { on, full: false },
            14 if on != other => Action::Delay { between: (on, other), latency_us: 400_000, jitter_us: 400_000 },
            _ => Action::Heal,
        };
        faults.push(Scheduled::at(at, action));
    }
    faults.push(Scheduled::at(41 * SECOND, Action::Heal));
    for index in 0..members {
        let on = Target::Node(index);
        faults.extend([
            Scheduled::at(41 * SECOND, Action::DiskFull { on, full: false }),
            Scheduled::at(41 * SECOND, Action::Thaw { on }),
            Scheduled::at(41 * SECOND, Action::Restart { on }),
        ]);
        for other in 0..index {
            let between = (on, Target::Node(other));
            faults.push(Scheduled::at(41 * SECOND, Action::Delay { between, latency_us: 0, jitter_us: 0 }));
        }
    }
    faults
}

/// Random membership changes, which the ensemble may refuse.
fn random_changes(seed: u64, servers: u8) -> impl Iterator<Item = Scheduled> {
    let mut rng = Rng::keyed(seed, Domain::Schedule, 79, 0);
    (0..rng.below(8)).map(move |_| {
        let on = Target::Node(rng.below(servers.into()) as u8);
        let on = if rng.below(4) == 0 { Target::Leader } else { on };
        let change = if rng.below(2) == 0 { Action::AddMember { on } } else { Action::RemoveMember { on } };
        Scheduled::at(rng.between(2 * SECOND, 40 * SECOND), change)
    })
}

/// No acknowledged write is lost, no two leaders can acknowledge, linearizable reads are not stale, and the ensemble
/// recovers.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn random_faults_keep_the_ensemble_safe_and_live() {
    for seed in sampling::seeds(sample_or(15, 40)) {
        survives_random_faults(seed, |_| {});
    }
}

/// Runs one random ensemble through random faults. If it uses Raft, `adjust_raft` changes the scenario first.
fn survives_random_faults(seed: u64, adjust_raft: impl Fn(&mut Scenario)) {
    let mut rng = Rng::keyed(seed, Domain::Schedule, 78, 0);
    let members = [3, 5, 4, 1, 3, 7][rng.below(6) as usize];
    let wire = if rng.below(2) == 0 { Wire::Connection } else { Wire::Datagram };
    let manager = if rng.below(2) == 0 {
        let (pre_vote, check_quorum) = (rng.below(2) == 0, rng.below(2) == 0);
        Manager::Etcd(Etcd { pre_vote, check_quorum, wire, ..Etcd::default() })
    } else {
        Manager::Zookeeper(Zookeeper::default())
    };
    let is_raft = matches!(manager, Manager::Etcd(_));
    let idempotence = rng.below(2) == 0;
    // Without pre-vote or check-quorum, a server that hasn't learned of its removal deposes every leader (Ongaro
    // §4.2.3).
    let tolerates_removed_servers = !matches!(&manager, Manager::Etcd(etcd) if !etcd.pre_vote && !etcd.check_quorum);
    let spare_members = if tolerates_removed_servers { (rng.below(3) as u8).min(7 - members) } else { 0 };
    let system = Setup::Cluster(Cluster {
        members,
        spare_members,
        manager,
        idempotence,
        data: DataPath::ThroughTheLog,
        ..Cluster::default()
    });
    let mut scenario = built_in("leader-crash");
    (scenario.seed, scenario.until_us, scenario.system) = (seed, 90 * SECOND, system);
    scenario.clients.mean_gap_us = Some(200_000);
    scenario.clients.reads_anywhere = rng.below(2) == 0;
    scenario.clients.attempts = 4;
    scenario.network.between_nodes = scenario::Latency { lo_us: 10_000, hi_us: 40_000 };
    scenario.faults.scheduled = random_faults(seed, members + spare_members);
    if spare_members > 0 {
        scenario.faults.scheduled.extend(random_changes(seed, members + spare_members));
    }
    if is_raft {
        adjust_raft(&mut scenario);
    }
    let observed = simulate(&scenario);
    observed.holds(!is_raft || observed.metrics().reads.stale == 0, "linearizable reads are not stale");
    observed.holds(!idempotence || observed.metrics().writes.repeated == 0, "nothing is applied twice");
    observed.holds(observed.acknowledged(85, 90).len() > 50, "writes succeed after the repair");
}
