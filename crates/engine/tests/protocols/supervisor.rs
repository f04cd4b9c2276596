//! A supervisor restarts a crashed process, and backs off or gives up in a crash loop.

use ha_lab_engine::scenario::{Action, Run, Scenario, Supervisor, Target, parse, preset};
use ha_lab_sim::{Event, Fault, Origin, SimTime, Status};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::message::Command;

const APP: Target = Target::App(0);

/// Returns what the supervisors do and in which second, and the status of `APP` at the end.
fn run(supervisor: Supervisor, actions: &[(u64, Action)], seconds: u64) -> (Vec<(u64, Fault<Ha>)>, Status) {
    let mut scenario: Scenario = parse(preset("web-service").unwrap().json).unwrap();
    scenario.faults.scheduled.clear();
    (scenario.clients.mean_gap_us, scenario.clients.probe_us) = (None, None);
    (scenario.machines.supervisor, scenario.machines.start_us) = (Some(supervisor), 1_000_000);
    let (mut run, mut trace) = (Run::new(&scenario, 1), Vec::new());
    run.start(&mut trace);
    for (at, action) in actions {
        run.run_until(SimTime::from_us(at * 1_000_000), &mut trace);
        run.act(action, &mut trace).unwrap();
    }
    run.run_until(SimTime::from_us(seconds * 1_000_000), &mut trace);
    let steps = trace.into_iter().filter_map(|(at, event)| match event {
        Event::Fault { origin: Origin::Supervisor, fault } => Some((at.us() / 1_000_000, fault)),
        _ => None,
    });
    (steps.collect(), run.world().machine(run.resolve(APP).unwrap()).status())
}

fn restarts(steps: &[(u64, Fault<Ha>)]) -> Vec<u64> {
    steps.iter().filter(|(_, fault)| matches!(fault, Fault::Restart(_))).map(|(at, _)| *at).collect()
}

#[test]
fn only_a_crashed_process_is_restarted() {
    let after = |action| run(Supervisor::SYSTEMD, &[(5, action)], 10);
    let (steps, status) = after(Action::ProcessCrash { on: APP });
    assert_eq!((restarts(&steps), status), (vec![5], Status::Up));
    assert_eq!(after(Action::Stop { on: APP }), (Vec::new(), Status::Crashed));
    assert_eq!(after(Action::MachineCrash { on: APP }), (Vec::new(), Status::Down));
    assert_eq!(after(Action::Freeze { on: APP }), (Vec::new(), Status::Frozen));
    let (steps, _) = after(Action::ServiceCrash { on: Target::LoadBalancer(0) });
    assert!(matches!(steps[..], [(5, Fault::Command(_, Command::ServiceStart))]), "{steps:?}");
}

#[test]
fn systemd_gives_up_on_a_crash_loop_until_an_operator_starts_the_process() {
    let mut actions = vec![(5, Action::CrashLoop { on: APP }), (20, Action::Recover { on: APP })];
    let (steps, status) = run(Supervisor::SYSTEMD, &actions, 40);
    assert_eq!((restarts(&steps).len(), status), (5, Status::Crashed));
    assert!(matches!(steps.last(), Some((_, Fault::Command(_, Command::GiveUp)))), "{steps:?}");
    actions.push((30, Action::Restart { on: APP }));
    assert_eq!(run(Supervisor::SYSTEMD, &actions, 40).1, Status::Up);
}

#[test]
fn the_kubelet_doubles_its_delay_and_never_gives_up() {
    let actions = [(5, Action::CrashLoop { on: APP }), (60, Action::Recover { on: APP })];
    let (steps, status) = run(Supervisor::KUBERNETES, &actions, 100);
    // The delays are 0, 10, 20 and 40 s, and each start takes a second.
    assert_eq!((restarts(&steps), status), (vec![5, 16, 37, 78], Status::Up));
}

#[test]
fn a_liveness_probe_restarts_a_hung_process_after_three_failures() {
    for fault in [Action::Freeze { on: APP }, Action::Gray { on: APP, hang: true }] {
        let (steps, status) = run(Supervisor::KUBERNETES, &[(5, fault)], 80);
        assert!(matches!(steps[..], [(30, Fault::ProcessCrash(_)), (30, Fault::Restart(_))]), "{steps:?}");
        assert_eq!(status, Status::Up);
    }
}
