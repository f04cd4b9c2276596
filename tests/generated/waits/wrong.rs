//! Shows that each rule can fail: it holds for a scenario's true chains, and not for deliberately wrong ones.

use ha_lab_engine::explain::chain::{Chain, Defect, End, Progress};
use ha_lab_engine::scenario::read;
use ha_lab_sim::MachineId;
use ha_lab_systems::ha::wait::Rule;

use super::check_chains;
use super::rules::{COUNTDOWN, EXISTS, LOAD, MATTERS, NAMED, OTHERS, REAL, STUCK, TIMER_ENDS};
use crate::naive::SECOND;
use crate::search::Findings;

const A: MachineId = MachineId::from_index(0);
const C: MachineId = MachineId::from_index(2);

const FAILOVER: &str = "database: patroni\nevents: [3s: kill A]";
/// A fails every request, and C's fault changes nothing.
const BYSTANDER: &str = "database: 3\nevents: [3s: freeze C, 3s: gray A]";

#[track_caller]
fn assert_caught(rule: &str, yaml: &str, wrong: fn(Chain) -> Option<Chain>) {
    let holds = |alter| {
        let mut findings = Findings::default();
        check_chains(&read(yaml).expect("the scenario is valid"), &[SECOND], alter, &mut findings);
        findings.holds(rule)
    };
    assert_eq!(holds(wrong), Some(false), "the wrong chain: {rule}");
    assert_ne!(holds(Some), Some(false), "the true chain: {rule}");
}

fn with_time(mut chain: Chain, percent: u64) -> Chain {
    for end in &mut chain.ends {
        if let End::Timer(.., left_us) = end {
            *left_us = *left_us * percent / 100;
        }
    }
    chain
}

fn with_ends(chain: Chain, ends: &[End]) -> Chain {
    if chain.waits() { Chain { ends: ends.to_vec(), ..chain } } else { chain }
}

#[test]
fn a_missing_chain_is_caught() {
    assert_caught(EXISTS, BYSTANDER, |_| None);
}

#[test]
fn a_timer_that_is_too_short_or_too_long_is_caught() {
    assert_caught(TIMER_ENDS, FAILOVER, |chain| Some(with_time(chain, 30)));
    assert_caught(COUNTDOWN, FAILOVER, |chain| Some(with_time(chain, 160)));
}

#[test]
fn a_stuck_chain_with_the_wrong_end_is_caught() {
    assert_caught(REAL, BYSTANDER, |chain| Some(with_ends(chain, &[End::Fault(A, Defect::DiskFull)])));
    assert_caught(NAMED, BYSTANDER, |chain| Some(with_ends(chain, &[End::Fault(C, Defect::Frozen)])));
    assert_caught(OTHERS, BYSTANDER, |chain| Some(with_ends(chain, &[End::Rule(C, Rule::NotInSync)])));
}

#[test]
fn a_stuck_chain_is_caught_if_only_other_requests_fail() {
    let one_shard_fails = "database: {type: cluster}\nevents: [3s: gray A]";
    assert_caught(STUCK, one_shard_fails, |chain| Some(Chain { shard: chain.shard ^ 1, ..chain }));
}

#[test]
fn an_innocent_fault_among_the_ends_is_caught() {
    const ENDS: &[End] = &[End::Fault(A, Defect::Gray), End::Fault(C, Defect::Frozen)];
    assert_caught(MATTERS, BYSTANDER, |chain| Some(with_ends(chain, ENDS)));
}

#[test]
fn a_fault_that_is_called_overload_is_caught() {
    assert_caught(LOAD, BYSTANDER, |chain| {
        Some(Chain { progress: Progress::Served, ..with_ends(chain, &[End::Load(A)]) })
    });
}

#[test]
fn a_wrong_chain_of_the_caption_is_caught_although_the_longest_is_right() {
    // The longest chain is that of the clients that are cut off. The caption is about the others, who wait for the failover.
    let yaml = "database: 3\nclients: {sites: 2}\nevents: [3s: isolate clients1, 3s: kill A]";
    assert_caught(STUCK, yaml, |chain| {
        Some(if chain.waits() { Chain { progress: Progress::Stuck, ..chain } } else { chain })
    });
}
