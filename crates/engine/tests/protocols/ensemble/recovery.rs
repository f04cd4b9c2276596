//! When an operator has to help: a majority that is lost for good, and a manager whose database is full.

use ha_lab_engine::scenario::{Action, Decision, Scheduled, Setup, Target};
use ha_lab_sim::{MachineId, Micros};
use ha_lab_systems::ha::message::OpKind;
use ha_lab_systems::ha::note::{Note, Outcome};

use super::{SECOND, changing, m, play, ready, see};

/// Two of three machines burn down. Nothing can be written any more, whoever is added: that takes a majority, too.
#[test]
fn a_majority_that_is_lost_for_good_is_given_up_by_the_operator() {
    let [survivor, lost, also_lost] = [2, 0, 1].map(Target::Node);
    // What the last moments brought only the two have.
    let cut = Action::Partition { groups: vec![vec![lost, also_lost, Target::Site(0)], vec![survivor]] };
    let burn = [(20, Action::WipeDisk { on: lost }), (20, Action::WipeDisk { on: also_lost }), (21, Action::Heal)];
    let mut plan = vec![(15, cut)];
    plan.extend(burn);
    let waits = play(&changing(&plan));
    waits.holds(waits.acknowledged(22, 60).is_empty(), "one of three decides nothing");
    plan.push((25, Action::ForceNewCluster { on: survivor }));
    let alone = play(&changing(&plan));
    alone.holds(!alone.acknowledged(35, 60).is_empty(), "one of one does");
    alone.holds(alone.acknowledged(35, 60).iter().all(|leader| *leader == m(2)), "and it is the survivor");
    alone.holds(alone.figures().writes.lost > 0, "what only the others had is lost, and the ledger says so");
    // Then it gets company again: the old machines, with new disks.
    plan.extend([(30, Action::Restart { on: lost }), (35, Action::AddMember { on: lost })]);
    plan.extend([(40, Action::Restart { on: also_lost }), (45, Action::AddMember { on: also_lost })]);
    plan.push((52, Action::MachineCrash { on: survivor }));
    let three = play(&changing(&plan));
    three.holds(!three.acknowledged(58, 60).is_empty(), "three again, and two go on without the third");
}

/// Left with their disks, the others would elect a leader in the very term in which the survivor elects itself.
#[test]
fn those_who_are_given_up_while_they_live_do_not_go_on_as_a_second_ensemble() {
    for survivor in 0..3 {
        let others = (0..3).filter(|node| *node != survivor).map(Target::Node);
        let mut plan = vec![(15, Action::ForceNewCluster { on: Target::Node(survivor) })];
        plan.extend(others.map(|on| (16, Action::Restart { on })));
        let seen = see(&changing(&plan));
        let leaders = seen.acknowledged(16, 60);
        seen.holds(!leaders.is_empty(), "the survivor serves");
        seen.holds(leaders.iter().all(|leader| *leader == m(survivor.into())), "and nobody else does");
    }
}

/// A leader without its majority goes on writing into its log, and none of that was ever acknowledged.
#[test]
fn who_goes_on_alone_drops_what_was_never_committed() {
    let [leader, other, third] = [0, 1, 2].map(Target::Node);
    let log_end = |alone_s: u64| {
        let [one, another] = [other, third].map(|on| (15, Action::MachineCrash { on }));
        let seen = see(&changing(&[one, another, (alone_s, Action::ForceNewCluster { on: leader })]));
        let bases = seen.notes().filter_map(|(at, id, note)| match note {
            Note::BecameMaster { base, .. } if id == m(0) && at.us() > alone_s * SECOND => Some(base.index),
            _ => None,
        });
        bases.last().expect("it serves again")
    };
    assert_eq!(log_end(16), log_end(18), "two seconds more of writes that nobody else has");
}

/// The alarm `NOSPACE` of etcd: all members are well and have a leader, and still nothing can be written.
#[test]
fn a_manager_over_its_quota_can_only_be_read() {
    let full = |full| Action::ManagerFull { full };
    let seen = see(&changing(&[(10, full(true)), (30, full(false))]));
    let done = |kind: OpKind| {
        let finished = seen.notes().filter(|(at, ..)| (12 * SECOND..30 * SECOND).contains(&at.us()));
        let is_it = |note: Note| matches!(note, Note::Finished { kind: of, outcome: Outcome::Done, .. } if of == kind);
        finished.filter(|(.., note)| is_it(*note)).count()
    };
    seen.holds(done(OpKind::Write) == 0 && done(OpKind::Read) > 10, "reads go on, and writes do not");
    seen.holds(seen.reigns().len() == 1, "the leader is not to blame, and stays");
    seen.holds(!seen.acknowledged(32, 60).is_empty(), "after compaction and disarming all is as before");
    // A restart does not help.
    let mut restarted = vec![(10, full(true))];
    restarted.extend((0..3).map(|node| (20, Action::ProcessCrash { on: Target::Node(node) })));
    restarted.extend((0..3).map(|node| (21, Action::Restart { on: Target::Node(node) })));
    let seen = see(&changing(&restarted));
    seen.holds(seen.acknowledged(11, 60).is_empty(), "the alarm is on their disks");
}

#[test]
fn under_a_full_manager_masters_go_on_but_nobody_takes_over() {
    let plan = |poll_us: Option<Micros>, crash: bool| {
        let mut scenario = ready("manager-lease");
        let Setup::MasterStandby(pair) = &mut scenario.system else { panic!("a pair") };
        let Decision::Manager(lease) = &mut pair.decision else { panic!("under a manager") };
        lease.claim.poll_us = poll_us;
        scenario.until_us = 60 * SECOND;
        let mut plan = vec![Scheduled::at(10 * SECOND, Action::ManagerFull { full: true })];
        if crash {
            plan.push(Scheduled::at(20 * SECOND, Action::MachineCrash { on: Target::Node(0) }));
            plan.push(Scheduled::at(45 * SECOND, Action::ManagerFull { full: false }));
        }
        scenario.faults.scheduled = plan;
        let seen = see(&scenario);
        let data = |id: MachineId| id.index() < 3;
        let opened = seen.notes().filter(|(_, id, note)| data(*id) && matches!(note, Note::BecameMaster { .. }));
        let masters: Vec<u64> = opened.map(|(at, ..)| at.us() / SECOND).collect();
        let writes = seen.acknowledged(30, 45).len();
        (masters, writes)
    };
    let (masters, writes) = plan(None, false);
    assert!(masters.len() == 1 && writes > 10, "leases are kept alive without writing anything: {masters:?}");
    let (masters, _) = plan(None, true);
    assert!(masters.len() == 2 && masters[1] >= 45, "nobody can register what is written nowhere: {masters:?}");
    // Kubernetes' leader election renews by writing.
    let (masters, writes) = plan(Some(2 * SECOND), false);
    assert!(masters.len() == 1 && writes == 0, "the master cannot renew its claim, and stops: {masters:?}");
}
