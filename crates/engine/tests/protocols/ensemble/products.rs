//! Where the Raft of a real product differs from the paper's: etcd's disk stalls, and hashicorp/raft's timers.

use std::collections::BTreeSet;

use ha_lab_engine::scenario::timings::timings;
use ha_lab_engine::scenario::{self, Action, Hashicorp, Scenario, Scheduled, Target, Ticks, Timing};
use ha_lab_sim::Micros;
use ha_lab_systems::ha::note::{Note, StepDown};
use ha_lab_test_support::sampling;
use ha_lab_test_support::sampling::sample_or;

use super::{Observed, SECOND, built_in, cluster, etcd, m, simulate, survives_random_faults};

/// `leader-crash` with a preset, and with these faults instead of its own.
fn with_preset(name: &str, seed: u64, faults: Vec<Scheduled>) -> Scenario {
    let preset = timings().iter().find(|timing| timing.name == name).expect("a preset");
    let document = preset.over(&scenario::to_value(&built_in("leader-crash")));
    let mut scenario = scenario::parse(&scenario::to_text(&document)).expect("a valid scenario");
    scenario.faults.scheduled = faults;
    Scenario { seed, until_us: 30 * SECOND, ..scenario }
}

/// From 10 s on, each disk sync of a member takes this many times its usual 5 ms.
fn slow_disk(member: u8, times: u32) -> Scheduled {
    Scheduled::at(10 * SECOND, Action::SlowDisk { on: Target::Node(member), permille: times * 1_000 })
}

fn first_us(observed: &Observed, after_us: Micros, predicate: impl Fn(&Note) -> bool) -> Micros {
    let found = observed.notes().find(|(at, _, note)| at.us() >= after_us && predicate(note));
    found.unwrap_or_else(|| panic!("no matching note\n{}", observed.replay)).0.us()
}

#[test]
fn an_etcd_leader_whose_disk_stalls_is_replaced_after_an_election_timeout() {
    for seed in 1..=10 {
        let observed = simulate(&with_preset("etcd", seed, vec![slow_disk(0, 1_000)]));
        // The stall begins with the next write, and the probe writes twice a second.
        let suspected_us = first_us(&observed, 0, |note| matches!(note, Note::Suspected { .. }));
        observed.holds((10_900_000..12_600_000).contains(&suspected_us), "the followers time out after 1 to 2 s");
        observed.holds(observed.led_terms().len() == 2, "one new leader, which the slow member doesn't disturb");
        let acknowledged = observed.acknowledged(20, 30);
        observed.holds(
            !acknowledged.is_empty() && acknowledged.iter().any(|leader| *leader != m(0)),
            "writes succeed again",
        );
    }
}

#[test]
fn a_leader_that_sends_heartbeats_during_a_sync_survives_a_stalled_disk() {
    let mut unblocked = with_preset("etcd", 1, vec![slow_disk(0, 1_000)]);
    etcd(&mut unblocked).blocks_on_disk = false;
    for scenario in [unblocked, with_preset("hashicorp-raft", 1, vec![slow_disk(0, 1_000)])] {
        let observed = simulate(&scenario);
        observed.holds(observed.candidacies().is_empty(), "no election");
    }
}

#[test]
fn etcd_keeps_its_leader_if_syncs_are_shorter_than_the_election_timeout_or_only_a_follower_stalls() {
    for seed in 1..=5 {
        for fault in [slow_disk(0, 100), slow_disk(1, 1_000)] {
            let observed = simulate(&with_preset("etcd", seed, vec![fault]));
            observed.holds(observed.candidacies().is_empty(), "no election");
            observed.holds(!observed.acknowledged(20, 30).is_empty(), "writes succeed");
        }
    }
}

#[test]
fn blocking_on_the_disk_changes_nothing_while_disks_are_fast() {
    let crash = Scheduled::at(10 * SECOND, Action::MachineCrash { on: Target::Leader });
    let mut scenario = with_preset("etcd", 1, vec![crash]);
    let blocking = simulate(&scenario).events;
    etcd(&mut scenario).blocks_on_disk = false;
    assert_eq!(blocking, simulate(&scenario).events);
}

#[test]
fn every_preset_with_etcd_inside_blocks_on_the_disk() {
    for name in ["etcd", "patroni", "kubernetes"] {
        let preset = timings().iter().find(|timing| timing.name == name).expect("a preset");
        assert!(preset.settings.to_string().contains(r#""blocks_on_disk":true"#), "{name}");
    }
}

#[test]
fn in_hashicorp_raft_a_majority_times_out_before_a_leader_is_elected() {
    for (members, pre_vote) in [(3, true), (3, false), (5, true), (5, false)] {
        for seed in 1..=10 {
            let crash = Scheduled::at(10 * SECOND, Action::ProcessCrash { on: Target::Leader });
            let mut scenario = with_preset("hashicorp-raft", seed, vec![crash]);
            cluster(&mut scenario).members = members;
            etcd(&mut scenario).pre_vote = pre_vote;
            let observed = simulate(&scenario);
            let elected_us = first_us(&observed, 10 * SECOND, |note| matches!(note, Note::BecameMaster { .. }));
            let before = observed.notes().filter(|(at, ..)| at.us() < elected_us);
            let timed_out: BTreeSet<_> = before
                .filter(|(.., note)| matches!(note, Note::Suspected { .. }))
                .map(|(_, member, _)| member)
                .collect();
            observed.holds(timed_out.len() > usize::from(members / 2), "a majority has timed out");
        }
    }
}

#[test]
fn a_hashicorp_raft_leader_without_a_majority_steps_down_within_two_lease_timeouts() {
    let crash = |member| Scheduled::at(10 * SECOND, Action::MachineCrash { on: Target::Node(member) });
    let observed = simulate(&with_preset("hashicorp-raft", 1, vec![crash(1), crash(2)]));
    let at_us = first_us(&observed, 0, |note| matches!(note, Note::SteppedDown { why: StepDown::NoQuorum, .. }));
    observed.holds((10_300_000..=11_010_000).contains(&at_us), "after 0.5 to 1 s without replies");
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn both_survive_random_faults_and_a_stalled_disk() {
    for seed in sampling::seeds(sample_or(6, 24)) {
        for timing in [Timing::Ticks(Ticks::default()), Timing::Hashicorp(Hashicorp::default())] {
            survives_random_faults(seed, |scenario| {
                etcd(scenario).blocks_on_disk = matches!(timing, Timing::Ticks(_));
                etcd(scenario).timing = timing.clone();
                let recovers = Action::SlowDisk { on: Target::Node(0), permille: 1_000 };
                scenario.faults.scheduled.extend([slow_disk(0, 1_000), Scheduled::at(41 * SECOND, recovers)]);
            });
        }
    }
}
