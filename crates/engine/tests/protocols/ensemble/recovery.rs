//! Failures that need an operator: the permanent loss of a majority, and a manager that is over its quota.

use ha_lab_engine::scenario::{Action, Decision, Scheduled, Setup, Target};
use ha_lab_sim::{MachineId, Micros};
use ha_lab_systems::ha::message::OpKind;
use ha_lab_systems::ha::note::{Note, Outcome};

use super::{SECOND, built_in, m, simulate, simulate_unchecked, with_actions};

/// Two of three members are destroyed. Adding members doesn't help, because that needs a majority too.
#[test]
fn the_operator_recovers_from_a_lost_majority_with_a_new_cluster() {
    let [survivor, lost, also_lost] = [2, 0, 1].map(Target::Node);
    // Only the two lost members have the last writes.
    let cut = Action::Partition { groups: vec![vec![lost, also_lost, Target::ClientGroup(0)], vec![survivor]] };
    let wipes = [(20, Action::WipeDisk { on: lost }), (20, Action::WipeDisk { on: also_lost }), (21, Action::Heal)];
    let mut plan = vec![(15, cut)];
    plan.extend(wipes);
    let no_quorum = simulate_unchecked(&with_actions(&plan));
    no_quorum.holds(no_quorum.acknowledged(22, 60).is_empty(), "one out of three is not a majority");
    plan.push((25, Action::ForceNewCluster { on: survivor }));
    let forced = simulate_unchecked(&with_actions(&plan));
    forced.holds(!forced.acknowledged(35, 60).is_empty(), "the new cluster serves writes");
    forced.holds(
        forced.acknowledged(35, 60).iter().all(|leader| *leader == m(2)),
        "only the survivor acknowledges writes",
    );
    forced.holds(forced.metrics().writes.lost > 0, "writes that the survivor lacks are lost");
    // The old machines rejoin with new disks.
    plan.extend([(30, Action::Restart { on: lost }), (35, Action::AddMember { on: lost })]);
    plan.extend([(40, Action::Restart { on: also_lost }), (45, Action::AddMember { on: also_lost })]);
    plan.push((52, Action::MachineCrash { on: survivor }));
    let rebuilt = simulate_unchecked(&with_actions(&plan));
    rebuilt.holds(!rebuilt.acknowledged(58, 60).is_empty(), "the rebuilt cluster survives a crash");
}

/// If the other members kept their disks, they would elect a leader in the same term as the survivor.
#[test]
fn abandoned_members_do_not_form_a_second_ensemble() {
    for survivor in 0..3 {
        let others = (0..3).filter(|node| *node != survivor).map(Target::Node);
        let mut plan = vec![(15, Action::ForceNewCluster { on: Target::Node(survivor) })];
        plan.extend(others.map(|on| (16, Action::Restart { on })));
        let observed = simulate(&with_actions(&plan));
        let leaders = observed.acknowledged(16, 60);
        observed.holds(!leaders.is_empty(), "the survivor serves");
        observed.holds(leaders.iter().all(|leader| *leader == m(survivor.into())), "no other member serves");
    }
}

/// A leader without a majority keeps appending entries, none of which is acknowledged.
#[test]
fn a_forced_new_cluster_drops_uncommitted_entries() {
    let [leader, other, third] = [0, 1, 2].map(Target::Node);
    let log_end = |alone_s: u64| {
        let [one, another] = [other, third].map(|on| (15, Action::MachineCrash { on }));
        let observed = simulate(&with_actions(&[one, another, (alone_s, Action::ForceNewCluster { on: leader })]));
        let bases = observed.notes().filter_map(|(at, id, note)| match note {
            Note::BecameMaster { base, .. } if id == m(0) && at.us() > alone_s * SECOND => Some(base.index),
            _ => None,
        });
        bases.last().expect("the leader serves again")
    };
    assert_eq!(log_end(16), log_end(18), "uncommitted entries are dropped");
}

/// etcd's `NOSPACE` alarm: the members are healthy and have a leader, but reject writes.
#[test]
fn a_manager_over_its_quota_can_only_be_read() {
    let full = |full| Action::ManagerFull { full };
    let observed = simulate(&with_actions(&[(10, full(true)), (30, full(false))]));
    let done = |kind: OpKind| {
        let finished = observed.notes().filter(|(at, ..)| (12 * SECOND..30 * SECOND).contains(&at.us()));
        let is_done =
            |note: Note| matches!(note, Note::Finished { kind: actual, outcome: Outcome::Done, .. } if actual == kind);
        finished.filter(|(.., note)| is_done(*note)).count()
    };
    observed.holds(done(OpKind::Write) == 0 && done(OpKind::Read) > 10, "reads go on, and writes do not");
    observed.holds(observed.led_terms().len() == 1, "the leader doesn't change");
    observed.holds(!observed.acknowledged(32, 60).is_empty(), "writes succeed after the alarm is cleared");
    // A restart does not help.
    let mut restarted = vec![(10, full(true))];
    restarted.extend((0..3).map(|node| (20, Action::ProcessCrash { on: Target::Node(node) })));
    restarted.extend((0..3).map(|node| (21, Action::Restart { on: Target::Node(node) })));
    let observed = simulate(&with_actions(&restarted));
    observed.holds(observed.acknowledged(11, 60).is_empty(), "the alarm survives a restart");
}

#[test]
fn under_a_full_manager_leases_are_renewed_and_expire_unless_that_needs_a_write() {
    let plan = |poll_us: Option<Micros>, crash: bool| {
        let mut scenario = built_in("manager-lease");
        let Setup::MasterStandby(pair) = &mut scenario.system else { panic!("a pair") };
        let Decision::Manager(lease) = &mut pair.decision else { panic!("under a manager") };
        lease.lease.poll_us = poll_us;
        scenario.until_us = 60 * SECOND;
        let mut plan = vec![Scheduled::at(10 * SECOND, Action::ManagerFull { full: true })];
        if crash {
            plan.push(Scheduled::at(20 * SECOND, Action::MachineCrash { on: Target::Node(0) }));
            plan.push(Scheduled::at(45 * SECOND, Action::ManagerFull { full: false }));
        }
        scenario.faults.scheduled = plan;
        let observed = simulate(&scenario);
        let data = |id: MachineId| id.index() < 3;
        let promotions =
            observed.notes().filter(|(_, id, note)| data(*id) && matches!(note, Note::BecameMaster { .. }));
        let masters: Vec<u64> = promotions.map(|(at, ..)| at.us() / SECOND).collect();
        let writes = observed.acknowledged(30, 45).len();
        (masters, writes)
    };
    let (masters, writes) = plan(None, false);
    assert!(masters.len() == 1 && writes > 10, "leases are kept alive without writing anything: {masters:?}");
    let (masters, _) = plan(None, true);
    assert!(masters.len() == 2 && masters[1] < 45, "the waiting standby gets the lock: {masters:?}");
    // Kubernetes' leader election renews by writing.
    let (masters, writes) = plan(Some(2 * SECOND), false);
    assert!(masters.len() == 1 && writes == 0, "the master cannot renew its lease, and stops: {masters:?}");
}
