//! How proxies detect failed nodes and find the master.

use ha_lab_engine::scenario::{Action, Proxy, Router, Scenario, Target, parse, timings, to_text, to_value};
use ha_lab_systems::ha::note::{Note, Outcome};

use super::fixture::{A, Builder, Observed, builder, crash};
use super::schedules::{MS, S};

fn proxy() -> Proxy {
    Proxy { proxies: 1, check_us: 100 * MS, check_timeout_us: 100 * MS, fall: 3, rise: 1, ..Proxy::default() }
}

fn marked_down_at(observed: &Observed) -> Option<u64> {
    observed.first(|_, note| matches!(note, Note::Health { node: A, up: false }))
}

#[test]
fn a_silent_node_is_marked_down_even_if_the_check_timeout_exceeds_the_interval() {
    for timeout in [80 * MS, 100 * MS, 250 * MS] {
        let proxy = Proxy { check_timeout_us: timeout, ..proxy() };
        let frozen = Action::Freeze { on: Target::Node(0) };
        let observed = builder().router(Router::Proxy(proxy)).at(2_000, frozen).run(5_000);
        // Three checks time out, each starting one interval after the previous one ended.
        let earliest = 2 * S + 3 * timeout + 2 * 100 * MS;
        assert!(
            marked_down_at(&observed).is_some_and(|at| (earliest - 10 * MS..earliest + 120 * MS).contains(&at)),
            "{timeout}: {:?}",
            marked_down_at(&observed)
        );
    }
}

#[test]
fn a_process_that_is_gone_refuses_its_checks_at_once() {
    let proxy = Proxy { check_timeout_us: S, ..proxy() };
    let with =
        |fault| marked_down_at(&builder().router(Router::Proxy(proxy)).at(2_000, fault).run(8_000)).expect("noticed");
    assert!(
        with(Action::ProcessCrash { on: Target::Node(0) }) < 2 * S + 350 * MS,
        "the operating system refuses the checks"
    );
    assert!(with(crash(Target::Node(0))) > 5 * S, "checks of a dead machine time out");
}

#[test]
fn requests_in_flight_wait_for_a_down_node_unless_sessions_are_shut_down() {
    let first_given_up = |shutdown_sessions| {
        let mut builder = builder().router(Router::Proxy(Proxy { shutdown_sessions, ..proxy() }));
        (builder.0.clients.timeout_us, builder.0.clients.attempts) = (3 * S, 1);
        let observed = builder.at(2_000, Action::Freeze { on: Target::Node(0) }).run(8_000);
        let unknown = |note: &Note| matches!(note, Note::Finished { outcome: Outcome::Unknown, .. });
        observed.first(|_, note| unknown(note)).expect("a write was under way") - 2 * S
    };
    assert!(first_given_up(true) < S);
    assert!(first_given_up(false) > 2_900 * MS, "each waits as long as its client does");
}

#[test]
fn a_new_master_also_needs_consecutive_good_checks() {
    let found_after = |rise| {
        let observed =
            builder().router(Router::Proxy(Proxy { rise, ..proxy() })).at(2_000, crash(Target::Node(0))).run(6_000);
        let proxy = observed.run.layout().proxies[0];
        let promoted_at = observed.promotions()[1].0;
        let routed = |m, note: &Note| m == proxy && matches!(note, Note::Routed { epoch: 2.., .. });
        observed.first(routed).expect("the proxy finds the new master") - promoted_at
    };
    assert!(found_after(1) < 120 * MS);
    assert!((400 * MS..550 * MS).contains(&found_after(5)), "{}", found_after(5));
}

/// Runs the default scenario with a preset. The master crashes after a minute.
fn run_with_preset(system: &str) -> Observed {
    let timing = timings::timings().iter().find(|timing| timing.name == system).expect("a known preset");
    let scenario: Scenario = parse(&to_text(&timing.over(&to_value(&Scenario::default())))).expect("a valid scenario");
    let mut builder = Builder(scenario);
    builder.0.faults.scheduled.clear();
    builder.at(60_000, crash(Target::Node(0))).run_unchecked(140_000)
}

#[test]
fn kubernetes_sends_requests_to_a_dead_node_until_its_grace_period_is_over() {
    let observed = run_with_preset("kubernetes");
    let marked_down_at = marked_down_at(&observed).expect("the node controller notices");
    assert!((100 * S..=112 * S).contains(&marked_down_at), "50 s after its last heartbeat: {marked_down_at}");
    // The Lease expires 15 s after its last renewal. The successor sees the renewal in one poll, and the expiry in a
    // later one.
    let next = observed.promotions().iter().find(|(at, _)| *at > 60 * S).expect("a new leader").0;
    assert!((74 * S..=86 * S).contains(&next), "{next}");
    let failed = |note: &Note| matches!(note, Note::Finished { outcome: Outcome::Unknown | Outcome::Failed, .. });
    let failed =
        |from, to| observed.notes.iter().filter(|(at, _, note)| (from..to).contains(at) && failed(note)).count();
    assert!(failed(next + 15 * S, marked_down_at) > 100, "half of the requests still go to the dead node");
    assert_eq!(failed(marked_down_at + 5 * S, 140 * S), 0);
}

#[test]
fn haproxy_and_patroni_notice_a_silent_node() {
    for (system, limit) in [("haproxy", 73), ("patroni", 85)] {
        let marked_down_at = marked_down_at(&run_with_preset(system));
        assert!(marked_down_at.is_some_and(|at| at < limit * S), "{system}: {marked_down_at:?}");
    }
}
