//! Tests of when the service counts as down, and of each outage's cause and phases.

use ha_lab_sim::{Fault, SimTime, Status};

use super::trace_builder::{A, B, C, TraceBuilder, config, ms, pos};
use ha_lab_systems::ha::message::{Command, OpKind};
use ha_lab_systems::ha::note::{FencedBy, Note, Outcome};
use ha_lab_systems::measure::{Budget, Cause, Health, Phases, Share, State};

fn trace() -> TraceBuilder {
    TraceBuilder::new(config(1))
}

#[test]
fn one_failed_probe_is_not_an_outage() {
    let mut trace = trace();
    trace.served_except(1000, &[(200, 250), (300, 350)]);
    let recorder = trace.recorder();
    assert!(recorder.outages().is_empty());
    let time = recorder.strict_metrics(ms(1000)).probes.availability.unwrap();
    assert_eq!(time.good, time.all);
    assert_eq!(time.nines(), None, "a run without downtime has no number of nines");
}

#[test]
fn an_outage_runs_from_the_first_failed_issue_to_the_first_good_completion() {
    let mut trace = trace();
    trace.served_except(1000, &[(200, 400)]);
    let recorder = trace.recorder();
    let [outage] = recorder.outages() else { panic!("one outage") };
    assert_eq!((outage.started, outage.ended), (ms(200), Some(ms(402))));
    let metrics = recorder.strict_metrics(ms(1000));
    assert_eq!(metrics.probes.downtime_us, 202_000);
    assert_eq!(metrics.probes.downtime_reads_us, 202_000);
    assert_eq!(metrics.probes.mttr_us, Some(202_000));
    assert_eq!(metrics.probes.mttf_us, Some(798_000));
    assert_eq!(metrics.probes.longest_outage_us, Some(202_000));
    assert_eq!(metrics.probes.mttd_us, None, "no node suspected the master");
}

#[test]
fn one_good_probe_does_not_end_an_outage() {
    let mut trace = trace();
    trace.served_except(1000, &[(200, 400), (450, 500)]);
    let recorder = trace.recorder();
    let [outage] = recorder.outages() else { panic!("one outage") };
    assert_eq!(outage.ended, Some(ms(502)));
}

#[test]
fn the_service_is_unanswered_while_probes_are_overdue() {
    let mut trace = trace();
    trace.probes(0, 0, 1_000, Outcome::Done); // answered after 2 ms
    trace.probes(0, 1_000, 3_000, Outcome::Unknown); // hang for 1 s
    let health_at = |at| trace.recorder_at(at).service(ms(at)).writes;
    assert_eq!(health_at(1_000), Health::Up, "a recent probe is not overdue");
    for at in [1_010, 1_900] {
        assert_eq!(health_at(at), Health::Unanswered { since: ms(1_000) });
    }
    assert_eq!(health_at(2_010), Health::Failing, "the first has timed out");
    assert_eq!(health_at(2_200), Health::Down);
}

#[test]
fn after_a_fault_the_state_is_unknown_until_a_later_probe_returns() {
    let mut trace = trace();
    trace.probes(0, 0, 1_000, Outcome::Done); // answered after 2 ms
    trace.probes(0, 1_000, 3_000, Outcome::Unknown); // hang for 1 s
    trace.kill(400, B);
    trace.kill(1_001, A);
    let unsure = |at| trace.recorder_at(at).is_unsure();
    assert_eq!([399, 401, 460].map(unsure), [false, true, false], "losing a standby doesn't affect the service");
    assert_eq!([1_002, 1_900, 2_300].map(unsure), [true, true, false], "the state is known once probes fail");
}

#[test]
fn a_hanging_probe_is_evaluated_in_issue_order() {
    let mut trace = trace();
    trace.probes(0, 0, 200, Outcome::Done);
    trace.probes(0, 200, 300, Outcome::Unknown); // hang for 1 s
    trace.probes(0, 300, 2000, Outcome::Done); // answered at once
    // The successful probes return long before the two hanging ones time out, whose results are still unknown.
    assert_eq!(trace.recorder_at(1100).service(ms(1100)).writes, Health::Unanswered { since: ms(200) });
    assert_eq!(trace.recorder_at(1200).service(ms(1200)).writes, Health::Failing);
    let recorder = trace.recorder();
    let [outage] = recorder.outages() else { panic!("one outage") };
    assert_eq!((outage.started, outage.ended), (ms(200), Some(ms(302))));
}

#[test]
fn an_outage_does_not_begin_before_its_cause() {
    let mut trace = trace();
    trace.probes(0, 0, 200, Outcome::Done);
    trace.probes(0, 200, 1000, Outcome::Unknown);
    trace.kill(201, A);
    trace.kill(205, C); // comes too late to be the cause
    let recorder = trace.recorder();
    let [outage] = recorder.outages() else { panic!("one outage") };
    assert_eq!(outage.started, ms(201));
    assert_eq!(outage.fault_at, Some(ms(201)));
    assert_eq!(outage.notice_us(), Some(0));
    assert_eq!(outage.cause, Cause::Fault);
    assert_eq!(outage.faults.iter().map(|fault| fault.at).collect::<Vec<_>>(), [ms(201), ms(205)]);
    assert_eq!(recorder.strict_metrics(ms(2000)).probes.downtime_us, 1_799_000);
}

#[test]
fn a_failover_can_finish_before_the_first_probe_times_out() {
    let mut trace = trace();
    trace.probes(0, 0, 1000, Outcome::Done);
    trace.probes(0, 1000, 1300, Outcome::Unknown);
    trace.probes(0, 1300, 4000, Outcome::Done);
    trace.kill(1001, A); // while the first probe was in flight
    trace.promoted(1200, B, 2, pos(1, 0));
    assert!(trace.recorder_at(1900).outages().is_empty());
    let recorder = trace.recorder();
    let [outage] = recorder.outages() else { panic!("one outage") };
    assert_eq!((outage.cause, outage.started, outage.ended), (Cause::Fault, ms(1001), Some(ms(1302))));
    assert_eq!(outage.promoted, Some((B, 2)));
    assert_eq!(recorder.failovers()[0].outage, Some(0));
}

#[test]
fn the_later_of_two_faults_between_probes_is_the_cause() {
    let mut trace = trace();
    trace.served_except(2000, &[(1000, 1500)]);
    trace.fault(960, Fault::Delay(A, B, 1000, 0)); // a possible cause
    trace.kill(980, A); // the cause
    trace.kill(990, C); // cannot be the cause
    assert_eq!(trace.recorder().outages()[0].fault_at, Some(ms(980)));
}

#[test]
fn an_ongoing_outage_counts_up_to_now() {
    let mut trace = trace();
    trace.served_except(600, &[(200, 600)]);
    let recorder = trace.recorder();
    assert!(recorder.outages()[0].open());
    let metrics = recorder.strict_metrics(ms(600));
    assert_eq!(metrics.probes.downtime_us, 400_000);
    assert_eq!(metrics.probes.outages, 1);
    assert_eq!(metrics.probes.mttr_us, None, "an ongoing outage has no duration yet");
    assert_eq!(recorder.service(ms(600)).writes, Health::Down);
    assert_eq!(recorder.strict_metrics(ms(700)).probes.downtime_us, 500_000);
}

#[test]
fn losing_half_of_the_client_groups_is_an_outage_and_fewer_is_partial() {
    let mut trace = TraceBuilder::new(config(3));
    trace.served_except(1000, &[(200, 600)]);
    for (client_group, from, to) in [(1, 400, 500), (2, 0, 0)] {
        trace.probes(client_group, 0, from, Outcome::Done);
        trace.probes(client_group, from, to, Outcome::Failed);
        trace.probes(client_group, to, 1000, Outcome::Done);
    }
    let recorder = trace.recorder();
    let [outage] = recorder.outages() else { panic!("one outage") };
    assert_eq!((outage.started, outage.ended), (ms(400), Some(ms(502))));
    let metrics = recorder.strict_metrics(ms(1000));
    assert_eq!(metrics.probes.downtime_us, 102_000);
    assert_eq!(metrics.probes.partial_us, 200_000 + 100_000);
    let states: Vec<_> = recorder.timeline().iter().map(|change| change.state).collect();
    assert_eq!(states, [State::Up, State::PartlyDown, State::Down, State::PartlyDown, State::Up]);
}

#[test]
fn a_client_groups_late_result_is_backdated() {
    // Group 1 is cut off before group 0, but its probes hang, so it finds out later.
    let mut trace = TraceBuilder::new(config(2));
    trace.served_except(3000, &[(300, 500)]);
    trace.probes(1, 0, 200, Outcome::Done);
    trace.probes(1, 200, 600, Outcome::Unknown);
    trace.probes(1, 600, 3000, Outcome::Done);
    assert!(trace.recorder_at(900).outages().is_empty(), "the start of the outage is not known yet");
    let recorder = trace.recorder();
    let [outage] = recorder.outages() else { panic!("one outage") };
    assert_eq!((outage.started, outage.ended), (ms(200), Some(ms(602))));
}

#[test]
fn a_client_group_whose_machine_is_down_reports_nothing() {
    let mut trace = trace();
    let client = trace.client(0);
    trace.probes(0, 0, 200, Outcome::Done);
    // One probe fails. Then the client freezes, and its pending probes time out only when it resumes.
    trace.probe(0, 200, 3, Outcome::Failed);
    trace.probe(0, 250, 4750, Outcome::Unknown);
    trace.fault(260, Fault::Freeze(client));
    trace.status(260, client, Status::Frozen);
    trace.fault(5000, Fault::Thaw(client));
    trace.status(5000, client, Status::Up);
    trace.probes(0, 5000, 6000, Outcome::Done);
    assert!(trace.recorder().outages().is_empty());
}

#[test]
fn reads_can_be_up_while_writes_are_down() {
    let mut trace = trace();
    for n in 0..20 {
        let refused = (4..8).contains(&n);
        let outcome = if refused { Outcome::Failed } else { Outcome::Done };
        trace.probe_of(0, OpKind::Write, n * 50, 2, outcome);
        trace.probe_of(0, OpKind::Read, n * 50, 2, Outcome::Done);
    }
    let recorder = trace.recorder();
    let states: Vec<_> = recorder.timeline().iter().map(|change| (change.from, change.state)).collect();
    assert_eq!(states, [(ms(0), State::Up), (ms(200), State::ReadsOnly), (ms(402), State::Up)]);
    assert_eq!(recorder.strict_metrics(ms(1000)).probes.downtime_reads_us, 0);
}

#[test]
fn a_read_only_workload_is_measured_by_its_reads() {
    let mut config = config(1);
    config.clients.read_permille = 1000;
    let mut trace = TraceBuilder::new(config);
    for n in 0..20 {
        let outcome = if (4..8).contains(&n) { Outcome::Failed } else { Outcome::Done };
        trace.probe_of(0, OpKind::Write, n * 50, 2, Outcome::Done);
        trace.probe_of(0, OpKind::Read, n * 50, 2, outcome);
    }
    let recorder = trace.recorder();
    assert_eq!(recorder.outages().len(), 1);
    assert_eq!(recorder.strict_metrics(ms(1000)).probes.downtime_us, 202_000);
}

/// The master dies at 1000 ms and B takes over.
fn failover() -> TraceBuilder {
    let mut trace = trace();
    trace.served_except(3000, &[(1050, 2100)]);
    trace.kill(1020, A);
    trace.suspects(1400, B, A);
    trace.note(1500, B, Note::CanvassFailed { epoch: 2, votes: 1, needed: 2 });
    trace.decided(1700, B, 3);
    trace.fenced(1750, B, 3, FencedBy::Lease);
    trace.promoted(1900, B, 3, pos(1, 0));
    trace.follows(1910, C, B, 3);
    trace.routed(2000, 0, B, 3);
    trace
}

#[test]
fn the_phases_of_a_failover_add_up_to_its_outage() {
    let mut trace = failover();
    trace.restart(2500, A);
    let recorder = trace.recorder();
    let [outage] = recorder.outages() else { panic!("one outage") };
    let expected = Phases {
        detect_us: 350_000,
        decide_us: 300_000, // including the failed election
        fence_us: 50_000,
        replay_us: 0,
        promote_us: 150_000,
        redirect_us: 100_000,
        resume_us: 102_000,
        repair_us: 0,
    };
    assert_eq!(outage.phases, expected);
    assert_eq!(outage.phases.sum_us(), outage.outage_us(ms(9999)));
    assert_eq!(outage.promoted, Some((B, 3)));
    assert_eq!(outage.notice_us(), Some(30_000));
    let [failover] = recorder.failovers() else { panic!("one failover") };
    assert_eq!((failover.from, failover.to, failover.epoch), (Some(A), B, 3));
    assert_eq!((failover.planned, failover.outage), (false, Some(0)));
    let metrics = recorder.strict_metrics(ms(3000));
    assert_eq!(metrics.probes.mttd_us, Some(350_000));
    assert_eq!(metrics.per_node[0].down_us, 1_480_000);
    assert_eq!(metrics.per_node[0].mttr_us, Some(1_480_000));
    assert_eq!(metrics.per_node[0].mttf_us, Some(1_520_000));
}

#[test]
fn a_phase_whose_milestone_is_out_of_order_takes_no_time() {
    let mut trace = trace();
    trace.served_except(3000, &[(1050, 2100)]);
    trace.kill(1020, A);
    trace.suspects(1040, B, A); // noticed before any client did
    trace.fenced(1600, B, 2, FencedBy::Operator); // fenced first,
    trace.decided(1700, B, 2); // then decided
    trace.promoted(1900, B, 2, pos(1, 0));
    let outage = trace.recorder().outages()[0].clone();
    let Phases { detect_us, decide_us, fence_us, promote_us, redirect_us, resume_us, repair_us, .. } = outage.phases;
    assert_eq!((detect_us, decide_us, fence_us, promote_us), (0, 650_000, 0, 200_000));
    assert_eq!((redirect_us, resume_us, repair_us), (0, 202_000, 0));
}

#[test]
fn each_promotion_has_its_own_milestones() {
    let mut trace = trace();
    trace.served_except(9000, &[(1050, 2000), (5050, 6000)]);
    trace.kill(1020, A);
    trace.suspects(1400, B, A);
    trace.decided(1500, B, 2);
    trace.promoted(1600, B, 2, pos(1, 0));
    trace.restart(3000, A);
    trace.kill(5020, B);
    trace.promoted(5500, A, 4, pos(2, 0)); // manual, without detection or decision
    trace.restart(5600, B);
    trace.promoted(5700, B, 5, pos(4, 0)); // and back
    let phases: Vec<_> = trace.recorder().outages().iter().map(|outage| outage.phases).collect();
    assert_eq!((phases[0].detect_us, phases[0].decide_us), (350_000, 100_000));
    assert_eq!((phases[1].detect_us, phases[1].decide_us), (0, 0));
}

#[test]
fn a_promotion_in_an_earlier_outage_does_not_end_a_later_one() {
    let mut trace = trace();
    trace.served_except(9000, &[(1050, 2000), (5000, 6000)]);
    trace.kill(1020, A); // permanently
    trace.promoted(1600, B, 2, pos(1, 0));
    let recorder = trace.recorder();
    let [first, second] = recorder.outages() else { panic!("two outages") };
    assert_eq!((first.promoted, second.promoted), (Some((B, 2)), None));
    assert_eq!((second.cause, second.phases.repair_us), (Cause::Fault, 1_002_000));
    assert_eq!(recorder.failovers()[0].outage, Some(0));
}

#[test]
fn redirection_ends_when_half_of_the_client_groups_have_switched() {
    let mut trace = TraceBuilder::new(config(4));
    for client_group in 0..4 {
        trace.probes(client_group, 0, 1000, Outcome::Done);
        trace.probes(client_group, 1000, 2000, Outcome::Failed);
        trace.probes(client_group, 2000, 3000, Outcome::Done);
    }
    trace.kill(1000, A);
    trace.promoted(1500, B, 2, pos(1, 0));
    for (client_group, at) in [(3, 1600), (0, 1700), (1, 1800), (2, 1900)] {
        trace.routed(at, client_group, B, 2);
    }
    assert_eq!(trace.recorder().outages()[0].phases.redirect_us, 200_000);
}

#[test]
fn clients_that_found_the_node_before_it_was_master_need_no_redirection() {
    let mut trace = trace();
    trace.served_except(3000, &[(1000, 2000)]);
    trace.kill(1000, A);
    trace.routed(1400, 0, B, 1); // they try one node after the other
    trace.promoted(1500, B, 2, pos(1, 0));
    trace.routed(1600, 0, C, 1);
    trace.routed(1700, 0, B, 2);
    let Phases { promote_us, redirect_us, .. } = trace.recorder().outages()[0].phases;
    assert_eq!((promote_us, redirect_us), (500_000, 0));
}

#[test]
fn an_outage_that_ends_without_a_promotion_is_a_repair() {
    let mut trace = trace();
    trace.served_except(4000, &[(1000, 3000)]);
    trace.fault(990, Fault::partition(4, |machine| u8::from(machine == A)));
    trace.suspects(1300, B, A);
    trace.note(1500, B, Note::CanvassFailed { epoch: 2, votes: 1, needed: 2 });
    trace.fault(2990, Fault::Heal);
    trace.note(2995, B, Note::Trusted { master: A });
    let outage = trace.recorder().outages()[0].clone();
    assert_eq!(outage.promoted, None);
    assert_eq!(outage.phases, Phases { detect_us: 300_000, repair_us: 1_702_000, ..Phases::default() });
}

#[test]
fn a_restarted_master_counts_as_a_repair() {
    let mut trace = trace();
    trace.served_except(9000, &[(1000, 5000)]);
    trace.kill(1000, A);
    trace.restart(4000, A);
    trace.promoted(4500, A, 2, pos(1, 0));
    let recorder = trace.recorder();
    let expected = Phases { repair_us: 3_000_000, promote_us: 500_000, resume_us: 502_000, ..Phases::default() };
    assert_eq!(recorder.outages()[0].phases, expected);
    assert!(recorder.failovers().is_empty(), "there was no failover");
}

#[test]
fn a_master_that_lost_its_lease_and_is_chosen_again_was_not_repaired() {
    let mut trace = trace();
    trace.served_except(9000, &[(1000, 2000)]);
    trace.note(1000, A, Note::SteppedDown { epoch: 1, why: ha_lab_systems::ha::note::StepDown::LeaseLost });
    trace.decided(1500, A, 2);
    trace.promoted(1600, A, 2, pos(1, 0));
    let expected = Phases { decide_us: 500_000, promote_us: 100_000, resume_us: 402_000, ..Phases::default() };
    assert_eq!(trace.recorder().outages()[0].phases, expected);
}

#[test]
fn slow_successes_among_fast_failures_do_not_split_an_outage() {
    let mut trace = trace();
    trace.probes(0, 0, 200, Outcome::Done);
    trace.probes(0, 200, 300, Outcome::Failed);
    trace.probe(0, 300, 200, Outcome::Done); // two good ones, but slow:
    trace.probe(0, 350, 150, Outcome::Done);
    trace.probes(0, 400, 600, Outcome::Failed); // refused before they are back
    trace.probes(0, 600, 1000, Outcome::Done);
    let recorder = trace.recorder();
    let [outage] = recorder.outages() else { panic!("one outage: {:?}", recorder.outages()) };
    assert_eq!((outage.started, outage.ended), (ms(200), Some(ms(602))));
}

#[test]
fn an_outage_caused_by_an_operator_command_is_planned() {
    let mut trace = trace();
    trace.served_except(3000, &[(1050, 1200)]);
    trace.fault(1000, Fault::Command(A, Command::Switchover(Some(B))));
    trace.note(1010, A, Note::SwitchoverBegan { to: B });
    trace.fenced(1100, B, 2, FencedBy::Handover);
    trace.promoted(1110, B, 2, pos(1, 0));
    let recorder = trace.recorder();
    let outage = &recorder.outages()[0];
    assert_eq!((outage.cause, outage.fault_at), (Cause::Planned, None));
    assert_eq!(outage.phases.detect_us, 0);
    assert!(recorder.failovers()[0].planned);
}

#[test]
fn a_fault_during_a_switchover_is_a_fault() {
    let mut trace = trace();
    trace.served_except(3000, &[(1050, 1200)]);
    trace.note(1010, A, Note::SwitchoverBegan { to: B });
    trace.kill(1020, A);
    assert_eq!(trace.recorder().outages()[0].cause, Cause::Fault);
}

#[test]
fn an_old_fault_elsewhere_does_not_make_a_switchover_a_fault() {
    let mut trace = trace();
    trace.served_except(90_000, &[(80_050, 80_200)]);
    trace.kill(1000, C);
    trace.note(80_010, A, Note::SwitchoverBegan { to: B });
    let recorder = trace.recorder();
    assert_eq!(recorder.outages()[0].cause, Cause::Planned);
    assert_eq!(recorder.outages()[0].faults.len(), 1, "the old fault is still listed");
}

#[test]
fn too_much_load_is_not_a_fault() {
    let mut trace = trace();
    trace.served_except(9000, &[(5000, 6000)]);
    let client = trace.client(0);
    trace.fault(1000, Fault::Command(client, Command::Load(9000)));
    let outage = trace.recorder().outages()[0].clone();
    assert_eq!((outage.cause, outage.fault_at), (Cause::Overload, Some(ms(1000))));
}

#[test]
fn replacing_a_healthy_master_is_a_false_alarm() {
    let mut trace = trace();
    trace.served_except(9000, &[(5000, 6000)]);
    trace.suspects(4800, B, A);
    trace.promoted(4990, B, 2, pos(1, 0));
    assert_eq!(trace.recorder().outages()[0].cause, Cause::FalseAlarm);

    // If the link between the two was faulty, the link is the cause.
    trace.fault(4000, Fault::Loss(A, B, 900_000));
    assert_eq!(trace.recorder().outages()[0].cause, Cause::Fault);
}

#[test]
fn a_fault_that_has_ended_can_cause_a_later_outage() {
    let mut trace = trace();
    trace.served_except(9000, &[(5000, 6000)]);
    trace.fault(2000, Fault::partition(4, |machine| u8::from(machine == A)));
    let ongoing = trace.recorder().outages()[0].clone();
    assert_eq!((ongoing.cause, ongoing.notice_us()), (Cause::Fault, Some(3_000_000)));
    trace.fault(4000, Fault::Heal);
    assert_eq!(trace.recorder().outages()[0].cause, Cause::Fault);
}

#[test]
fn an_outage_without_a_cause_in_the_trace_is_unknown() {
    let mut trace = trace();
    trace.served_except(90_000, &[(80_000, 81_000)]);
    trace.kill(1000, C);
    trace.restart(2000, C); // repaired long ago
    let outage = trace.recorder().outages()[0].clone();
    assert_eq!((outage.cause, outage.faults.len()), (Cause::Unknown, 0));
}

#[test]
fn fencing_is_not_a_fault() {
    let mut trace = trace();
    trace.served_except(9000, &[(5000, 6000)]);
    trace.event(4990, ha_lab_sim::Event::Fault { origin: ha_lab_sim::Origin::Process, fault: Fault::PowerLoss(A) });
    assert_eq!(trace.recorder().outages()[0].cause, Cause::Unknown);
}

#[test]
fn a_frozen_machine_counts_as_down() {
    let mut trace = trace();
    trace.status(1000, B, Status::Frozen);
    trace.status(3000, B, Status::Up);
    let node = trace.recorder().strict_metrics(ms(10_000)).per_node[1];
    assert_eq!((node.failures, node.down_us, node.up_us), (1, 2_000_000, 8_000_000));
}

#[test]
fn time_availability_is_unknown_without_probes() {
    let mut config = config(1);
    config.clients.probe_us = None;
    let metrics = TraceBuilder::new(config).recorder().strict_metrics(ms(1000));
    assert_eq!(metrics.probes.availability, None);
    assert_eq!(metrics.probes.availability.and_then(Share::nines), None);
}

#[test]
fn an_error_budget_counts_only_downtime_in_its_window() {
    let mut trace = trace();
    trace.served_except(10_000, &[(1000, 2000), (5000, 6000), (9500, 10_000)]);
    let recorder = trace.recorder();
    // 90 % over 4.5 s: 450 ms allowed; of the second outage 502 ms and of the third, still open, 500 ms.
    let budget = recorder.budget(ms(10_000), 900_000, 4_500_000);
    assert_eq!((budget.allowed_us, budget.used_us, budget.left_us()), (450_000, 1_002_000, -552_000));
    assert!((budget.burn_rate().unwrap() - 1002.0 / 450.0).abs() < 1e-9);
    assert_eq!(recorder.budget(ms(10_000), 1_000_000, 4_500_000).burn_rate(), None);
    let at_start: Budget = recorder.budget(SimTime::ZERO, 900_000, 4_500_000);
    assert_eq!((at_start.passed_us, at_start.burn_rate()), (0, None));
}

#[test]
fn nines_are_logarithmic() {
    let mut trace = trace();
    trace.served_except(10_000, &[(1000, 1050), (1050, 1100)]);
    let nines = trace.recorder().strict_metrics(ms(102_000)).probes.availability.and_then(Share::nines).unwrap();
    assert!((nines - 3.0).abs() < 1e-9, "102 ms of 102 s: {nines}");
}

#[test]
fn a_clone_continues_like_the_original() {
    let trace = failover();
    let events = trace.events();
    for cut in (0..events.len()).step_by(7) {
        let mut original = ha_lab_systems::measure::MetricsRecorder::new(&trace.config);
        let mut resumed = None;
        for (order, (at, event)) in events.iter().enumerate() {
            if order == cut {
                resumed = Some(original.clone());
            }
            ha_lab_sim::Sink::event(&mut original, *at, order as u64, event);
        }
        let mut resumed = resumed.unwrap();
        for (order, (at, event)) in events.iter().enumerate().skip(cut) {
            ha_lab_sim::Sink::event(&mut resumed, *at, order as u64, event);
        }
        assert_eq!(original, resumed);
    }
}

#[test]
fn a_long_run_keeps_exact_totals_and_the_newest_list_entries() {
    use ha_lab_systems::measure::limits::{FAILOVERS, INCIDENTS};
    let mut trace = trace();
    let cycles = INCIDENTS as u64 + 10;
    for cycle in 0..cycles {
        let from = cycle * 400;
        trace.probes(0, from, from + 200, Outcome::Done);
        trace.probes(0, from + 200, from + 400, Outcome::Failed);
        trace.promoted(from + 300, if cycle % 2 == 0 { B } else { A }, cycle as u32 + 2, pos(1, 0));
    }
    let recorder = trace.recorder();
    let metrics = recorder.strict_metrics(ms(cycles * 400));
    assert_eq!((metrics.probes.outages, u64::from(metrics.failovers)), (cycles, cycles));
    assert!(recorder.outages().len() <= INCIDENTS && recorder.failovers().len() <= FAILOVERS);
    assert_eq!(metrics.probes.mttr_us, Some(202_000));
    for failover in recorder.failovers() {
        let outage = &recorder.outages()[failover.outage.expect("every failover belongs to an outage")];
        assert!(outage.started <= failover.at && outage.ended.is_none_or(|ended| failover.at <= ended));
        assert!(outage.promoted.is_none_or(|by| by == (failover.to, failover.epoch)));
    }
}

#[test]
fn the_service_is_up_again_while_older_probes_still_hang() {
    let mut trace = trace();
    trace.probes(0, 0, 200, Outcome::Done);
    trace.probes(0, 200, 900, Outcome::Unknown); // hang for 1 s each
    trace.probes(0, 900, 3000, Outcome::Done); // answered after 2 ms
    assert!(trace.recorder_at(1_190).outages().is_empty(), "no probe has timed out yet");
    let recorder = trace.recorder_at(1_400);
    let [outage] = recorder.outages() else { panic!("one outage") };
    assert_eq!((outage.started, outage.ended), (ms(200), Some(ms(902))), "the hanging probes don't change the result");
    assert_eq!(recorder.strict_metrics(ms(1_400)).probes.downtime_us, 702_000);
}

#[test]
fn a_planned_outage_does_not_begin_before_its_command() {
    let mut trace = trace();
    trace.probes(0, 0, 1_000, Outcome::Done);
    trace.probes(0, 1_000, 1_200, Outcome::Unknown); // hang for 1 s
    trace.probes(0, 1_200, 4_000, Outcome::Done);
    trace.fault(1_030, Fault::Command(A, Command::Switchover(Some(B))));
    let recorder = trace.recorder();
    let [outage] = recorder.outages() else { panic!("one outage") };
    assert_eq!((outage.cause, outage.started), (Cause::Planned, ms(1_030)));
}
