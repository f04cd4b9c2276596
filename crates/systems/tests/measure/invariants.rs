//! The invariant checker, on scripted events.

use ha_lab_sim::Origin;

use super::trace_builder::cluster;
use ha_lab_sim::{Event, Fault, MachineId, SimTime};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::message::{Command, Pos};
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::measure::{Assumption, Invariant, InvariantChecker, MetricsRecorder, Violation};

const MS: u64 = 1_000;

fn member(index: usize) -> MachineId {
    cluster(1, 2).layout.members[index]
}

/// Checks these events in a cluster, one millisecond apart.
fn check(events: &[Event<Ha>]) -> Option<Violation> {
    let config = cluster(1, 2);
    let (mut checker, recorder) = (InvariantChecker::new(&config), MetricsRecorder::new(&config));
    for (at, event) in (1..).zip(events) {
        checker.event(SimTime::from_us(at * MS), event, &recorder);
    }
    checker.violation()
}

fn became_master(machine: MachineId, lane: u8, epoch: u32) -> Event<Ha> {
    Event::Note { machine, lane, note: Note::BecameMaster { epoch, base: Pos::default(), logs_read: 2 } }
}

#[test]
fn two_leaders_in_one_term_violate_election_safety() {
    let leads = |leader: usize, term: u32| became_master(member(leader), 0, term);
    assert_eq!(
        check(&[leads(0, 1), leads(1, 2), leads(0, 3), leads(0, 3)]),
        None,
        "a leader may announce itself twice"
    );
    let invariant = Invariant::OneLeader { epoch: 1, first: member(0), second: member(2) };
    let violation = Violation { at: SimTime::from_us(3 * MS), invariant, because: None };
    assert_eq!(check(&[leads(0, 1), leads(1, 2), leads(2, 1)]), Some(violation));
}

#[test]
fn a_token_belongs_to_one_worker_and_one_shard() {
    let (a, b) = (MachineId::from_index(0), MachineId::from_index(1));
    assert_eq!(check(&[became_master(a, 0, 4), became_master(b, 1, 4)]), None, "tokens are per shard");
    let invariant = Invariant::OneOwner { shard: 1, token: 4, first: a, second: b };
    assert_eq!(
        check(&[became_master(a, 1, 4), became_master(b, 1, 4)]).map(|violation| violation.invariant),
        Some(invariant)
    );
}

#[test]
fn a_violation_names_an_assumption_broken_earlier() {
    let two = [became_master(member(0), 0, 1), became_master(member(2), 0, 1)];
    let fault = Event::Fault { origin: Origin::Hand, fault: Fault::WipeDisk(member(1)) };
    let violation = check(&[fault, two[0], two[1]]).expect("two leaders");
    assert_eq!(violation.because, Some(Assumption::DiskKeeps(member(1))));
    let fire = Fault::Command(member(1), Command::FireTimer(ha_lab_systems::ha::message::Timer::LeaseWait));
    let violation = check(&[Event::Fault { origin: Origin::Hand, fault: fire }, two[0], two[1]]).expect("two leaders");
    assert_eq!(violation.because, Some(Assumption::TimerRuns(member(1))));
    let late = check(&[two[0], two[1], fault]).expect("two leaders");
    assert_eq!(late.because, None, "a later fault is not the cause");
}
