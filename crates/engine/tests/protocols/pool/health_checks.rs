//! Health checks, passive ejection, draining and panic mode.

use ha_lab_engine::scenario::{Action, Ejection, Retries, Target};
use ha_lab_systems::ha::message::OpKind;
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::measure::Cause;

use super::{MS, Observed, S, builder, crash, node, restart};

fn marked_down_at(observed: &Observed) -> Option<u64> {
    observed.first(|note| matches!(note, Note::Health { up: false, .. }))
}

#[test]
fn a_crash_costs_a_third_of_the_requests_until_three_checks_have_failed() {
    let observed = builder().at(2_000, crash(0)).run(6_000);
    let noticed = marked_down_at(&observed).expect("the checks fail");
    // Each check times out after 100 ms, and the next one starts 200 ms later.
    assert!((2_690 * MS..2_920 * MS).contains(&noticed), "{noticed}");
    assert_eq!(observed.ended(0, 2_000).1, 0);
    let (done, failed) = observed.ended(2_000, noticed / MS + 500);
    assert!(failed > 0 && failed < done, "{done} done, {failed} failed");
    assert_eq!(observed.ended(noticed / MS + 500, 6_000).1, 0, "nothing is sent there any more");
}

#[test]
fn a_node_that_is_back_has_to_pass_two_checks() {
    let observed = builder().at(2_000, crash(0)).at(4_000, restart(0)).run(8_000);
    let back =
        observed.first(|note| matches!(note, Note::Health { up: true, .. })).expect("the node passes its checks again");
    let up_at = 4_600 * MS;
    assert!((up_at + 200 * MS..up_at + 600 * MS).contains(&back), "{back}");
    assert_eq!(observed.shares(4_600, back / MS)[0], 0);
    assert!(observed.shares(back / MS, 8_000)[0] > 20);
}

#[test]
fn reads_are_retried_and_possibly_applied_writes_only_if_enabled() {
    let builder = |writes| {
        let retries = Retries { most: 1, writes, budget: None, ..Retries::default() };
        builder().with(|pool| pool.balancer.retries = Some(retries)).at(2_000, crash(0)).run(6_000)
    };
    let reads_only = builder(false);
    assert_eq!(reads_only.failed(OpKind::Read), 0);
    assert!(reads_only.failed(OpKind::Write) > 0, "a write that got no answer may have been done");
    let with_writes = builder(true);
    assert_eq!(with_writes.failed(OpKind::Read) + with_writes.failed(OpKind::Write), 0);
}

#[test]
fn a_shallow_check_does_not_see_a_gray_node_and_a_deep_one_does() {
    for hang in [false, true] {
        let gray = |deep| {
            let builder = builder().with(|pool| pool.balancer.check.as_mut().unwrap().deep = deep);
            builder.at(2_000, Action::Gray { on: node(0), hang }).run(6_000)
        };
        let shallow = gray(false);
        assert_eq!(marked_down_at(&shallow), None, "hang {hang}");
        assert!(shallow.ended(5_000, 6_000).1 > 10, "hang {hang}: a third fails for as long as it lasts");
        let deep = gray(true);
        assert!(marked_down_at(&deep).is_some_and(|at| at < 3_000 * MS), "hang {hang}: {:?}", marked_down_at(&deep));
        assert_eq!(deep.ended(4_000, 6_000).1, 0, "hang {hang}");
    }
}

#[test]
fn failed_requests_eject_a_gray_node_each_time_for_longer() {
    let ejection = Ejection { failures: 5, base_us: S, share_permille: 500 };
    let builder = builder().with(|pool| pool.balancer.ejection = Some(ejection));
    let observed = builder.at(2_000, Action::Gray { on: node(0), hang: false }).run(12_500);
    let times: Vec<u64> = observed
        .notes
        .iter()
        .filter_map(|(_, _, note)| match note {
            Note::Ejected { failures: 5, for_us, .. } => Some(*for_us),
            _ => None,
        })
        .collect();
    assert_eq!(times, [S, 2 * S, 3 * S, 4 * S]);
    let failed = observed.ended(0, 12_500).1;
    assert!((20..=24).contains(&failed), "five failures per ejection: {failed}");
    assert_eq!(marked_down_at(&observed), None, "no health check fails");
}

#[test]
fn no_more_than_the_share_is_ejected_even_if_all_fail() {
    for (share_permille, max_ejected) in [(0, 1), (340, 1), (700, 2), (1_000, 3)] {
        let ejection = Ejection { failures: 3, base_us: 60 * S, share_permille };
        let builder = builder().with(|pool| pool.balancer.ejection = Some(ejection));
        let observed = builder.at(2_000, Action::BadRelease).run(6_000);
        assert_eq!(observed.count(|note| matches!(note, Note::Ejected { .. })), max_ejected, "{share_permille}");
    }
}

#[test]
fn a_drained_node_can_be_stopped_without_a_failed_request() {
    let stop = |drain: bool| {
        let mut builder = builder().with(|pool| {
            pool.worker.service_us = 200 * MS;
            pool.balancer.timeout_us = 2 * S;
        });
        builder.0.clients.timeout_us = 2 * S;
        builder.0.clients.mean_gap_us = Some(200 * MS);
        for (index, at) in [(0_u8, 2_000), (1, 5_000), (2, 8_000)] {
            if drain {
                builder = builder.at(at, Action::Drain { on: node(index) });
                builder = builder.at(at + 2_000, Action::Ready { on: node(index) });
            }
            builder = builder.at(at + 600, Action::ProcessCrash { on: node(index) }).at(at + 700, restart(index));
        }
        builder.run(12_000)
    };
    let observed = stop(true);
    let (done, failed) = observed.ended(0, 12_000);
    assert!(done > 80 && failed == 0, "{done} done, {failed} failed");
    assert!(observed.recorder.outages().is_empty(), "no outage: {:?}", observed.recorder.outages());
    assert_eq!(observed.count(|note| matches!(note, Note::Drained { .. })), 3);
    assert_eq!(observed.shares(2_000, 4_000)[0], 0, "a node that drains gets nothing new");
    assert!(observed.shares(4_000, 5_000)[0] > 0, "the node gets requests again when it is ready");
    assert!(stop(false).ended(0, 12_000).1 > 0, "without draining, requests in flight fail");
}

#[test]
fn draining_the_last_node_is_a_planned_outage() {
    let lone = builder().with(|pool| pool.nodes = 1).at(2_000, Action::Drain { on: node(0) });
    let observed = lone.at(3_000, Action::Ready { on: node(0) }).run(5_000);
    let outages = observed.recorder.outages();
    assert_eq!(outages.len(), 1, "{outages:?}");
    assert_eq!(outages[0].cause, Cause::Planned);
    assert!(observed.first(|note| matches!(note, Note::NobodyIn)).is_some());
}

#[test]
fn with_two_balancers_clients_go_to_the_other_one() {
    let killed = |balancers| {
        let builder = builder().with(|pool| pool.balancer.balancers = balancers);
        builder.at(2_000, Action::MachineCrash { on: Target::Balancer(0) }).run(8_000)
    };
    let (done, failed) = killed(2).ended(4_000, 8_000);
    assert!(done > 100 && failed == 0, "{done} done, {failed} failed");
    assert_eq!(killed(1).ended(4_000, 8_000).0, 0, "a lone balancer is a single point of failure");
}

#[test]
fn a_total_outage_breaks_down_into_detection_and_repair() {
    let mut builder = builder();
    for index in 0..3 {
        builder = builder.at(2_000, crash(index)).at(4_000, restart(index));
    }
    let observed = builder.run(8_000);
    let outage = &observed.recorder.outages()[0];
    assert_eq!((outage.cause, outage.promoted), (Cause::Fault, None));
    let noticed = marked_down_at(&observed).expect("the checks fail");
    assert_eq!(outage.noticed, Some(ha_lab_sim::SimTime::from_us(noticed)));
    let phases = outage.phases;
    assert_eq!(phases.detect_us, noticed - outage.started.us());
    assert_eq!(
        phases.detect_us + phases.repair_us,
        outage.outage_us(observed.run.now()),
        "detection and repair make up the whole outage"
    );
    assert!(observed.recorder.failovers().is_empty() && observed.recorder.split_brains().is_empty());
    let metrics = observed.recorder.strict_metrics(observed.run.now());
    assert_eq!((metrics.writes.lost, metrics.writes.conflicting, metrics.reads.stale), (0, 0, 0));
}

#[test]
fn in_panic_mode_the_balancer_uses_nodes_that_fail_their_checks() {
    // Every link gets 60 ms slower, which is too slow for the checks but fast enough for requests.
    let slow = |panic_permille| {
        let mut builder = builder().with(|pool| pool.balancer.panic_permille = panic_permille);
        for index in 0..3 {
            let between = (Target::Balancer(0), node(index));
            builder = builder.at(2_000, Action::Delay { between, latency_us: 60_000, jitter_us: 0 });
        }
        builder.run(8_000)
    };
    let (strict, panics) = (slow(0), slow(500));
    assert_eq!(strict.ended(4_000, 8_000).0, 0, "without panic mode every node is excluded");
    let (done, failed) = panics.ended(4_000, 8_000);
    assert!(done > 100 && failed == 0, "{done} done, {failed} failed");
    assert_eq!(strict.count(|note| matches!(note, Note::Panics { .. })), 0);
}

#[test]
fn a_balancer_panics_below_its_share_of_healthy_nodes() {
    let one_left = |panic_permille| {
        let builder = builder().with(|pool| {
            pool.balancer.panic_permille = panic_permille;
            pool.balancer.check.as_mut().unwrap().deep = true;
        });
        let gray = |index| Action::Gray { on: node(index), hang: false };
        builder.at(2_000, gray(0)).at(2_000, gray(1)).at(6_000, Action::Recover { on: node(1) }).run(9_000)
    };
    let (panics, no_panic) = (one_left(500), one_left(300));
    assert!(panics.shares(4_000, 6_000)[0] > 10, "below 50% healthy, unhealthy nodes get requests too");
    assert_eq!(no_panic.shares(4_000, 6_000)[0], 0, "above 30% healthy, unhealthy nodes get no requests");
    assert_eq!(panics.shares(8_000, 9_000)[0], 0, "two of three are enough");
}
