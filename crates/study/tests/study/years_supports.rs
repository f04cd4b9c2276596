//! Compares simulated years with a Markov chain written for these tests, for systems that depend on a manager or a
//! router.

use std::collections::BTreeMap;

use ha_lab_study::years::{
    Cause, Dependency, DependencyKind, Distribution, Estimate, FailoverConfig, ModelError, Report, Serving, Shard,
    Study, SystemModel, merge, read_system_model,
};
use ha_lab_theory::{Chain, SteadyState};

const HOUR_US: f64 = 3.6e9;
const SEED: u64 = 11;

fn hours(mean: f64) -> Distribution {
    Distribution::Exponential { mean_us: (mean * HOUR_US).round() as u64 }
}

/// Rates per hour.
const FAILS: f64 = 0.01;
const REPAIRED: f64 = 0.1;
const TAKEOVER: f64 = 2.0;
const RESTART: f64 = 1.0;
const ELECTION: f64 = 4.0;
const LEASE_EXPIRY: f64 = 0.5;

fn dependency(kind: DependencyKind, nodes: u8, needed: u8) -> Dependency {
    Dependency {
        what: kind,
        nodes,
        needed,
        up: hours(1.0 / FAILS),
        repair: hours(1.0 / REPAIRED),
        takeover: Distribution::Constant { us: 0 },
        common_cause: None,
        goes_on: None,
        zones: Vec::new(),
    }
}

fn manager() -> Dependency {
    Dependency {
        takeover: hours(1.0 / ELECTION),
        goes_on: Some(hours(1.0 / LEASE_EXPIRY)),
        ..dependency(DependencyKind::Manager, 3, 2)
    }
}

/// A pair whose failovers and restarts need these dependencies.
fn pair(dependencies: Vec<Dependency>) -> SystemModel {
    let failover = FailoverConfig {
        restart: Some(hours(1.0 / RESTART)),
        repaired_serves: false,
        ..FailoverConfig::lasting(hours(1.0 / TAKEOVER))
    };
    let model = SystemModel::of(2, 1, hours(1.0 / FAILS), hours(1.0 / REPAIRED), Serving::Leader(failover));
    SystemModel { supports: dependencies, ..model }
}

/// The state of the service.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum ServiceState {
    Leads,
    TakesOver,
    Restarts,
    /// A failover or restart is finished, except for the manager's approval.
    WaitsToTakeOver,
    WaitsToRestart,
    TooFew,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct State {
    up: u32,
    service: ServiceState,
    members: u32,
    has_manager: bool,
}

/// The transitions of a manager that needs two of three members: failures, repairs and elections.
fn manager_transitions(state: State) -> Vec<(State, f64)> {
    let State { members, has_manager, .. } = state;
    let mut transitions = Vec::new();
    let mut to = |members: u32, has_manager: bool, rate: f64| {
        let manager_returned = has_manager && !state.has_manager;
        let service = match state.service {
            ServiceState::WaitsToTakeOver if manager_returned => ServiceState::TakesOver,
            ServiceState::WaitsToRestart if manager_returned => ServiceState::Restarts,
            service => service,
        };
        transitions.push((State { service, members, has_manager, ..state }, rate));
    };
    if members > 0 {
        let others = if has_manager { members - 1 } else { members };
        to(members - 1, has_manager && members > 2, f64::from(others) * FAILS);
        if has_manager {
            to(members - 1, false, FAILS);
        }
    }
    to(members + u32::from(members < 3), has_manager, f64::from(3 - members) * REPAIRED);
    if !has_manager && members >= 2 {
        to(members, true, ELECTION);
    }
    transitions
}

fn transitions(state: State) -> Vec<(State, f64)> {
    use ServiceState::{Leads, Restarts, TakesOver, TooFew, WaitsToRestart, WaitsToTakeOver};
    let mut transitions = manager_transitions(state);
    let mut to = |up: u32, service: ServiceState, rate: f64| {
        let service = if up == 0 { TooFew } else { service };
        transitions.push((State { up, service, ..state }, rate));
    };
    let (up, service) = (state.up, state.service);
    if service == Leads {
        to(up - 1, TakesOver, FAILS);
        to(up - 1, Leads, f64::from(up - 1) * FAILS);
        if !state.has_manager {
            to(up, WaitsToRestart, LEASE_EXPIRY);
        }
    } else if up > 0 {
        to(up - 1, service, f64::from(up) * FAILS);
    }
    let by_manager = |if_up: ServiceState, if_down: ServiceState| if state.has_manager { if_up } else { if_down };
    match service {
        TakesOver => to(up, by_manager(Leads, WaitsToTakeOver), TAKEOVER),
        Restarts => to(up, by_manager(Leads, WaitsToRestart), RESTART),
        _ => {}
    }
    if up < 2 {
        let service = if service == TooFew { by_manager(Restarts, WaitsToRestart) } else { service };
        to(up + 1, service, f64::from(2 - up) * REPAIRED);
    }
    transitions
}

/// Returns the exact unavailability and outages per year.
fn solve() -> (f64, f64) {
    let first = State { up: 2, service: ServiceState::Leads, members: 3, has_manager: true };
    let mut chain = Chain::new();
    let mut known = BTreeMap::new();
    let mut open = vec![first];
    known.insert(first, chain.state("first".into(), true));
    let mut arcs = Vec::new();
    while let Some(state) = open.pop() {
        for (next, rate) in transitions(state).into_iter().filter(|(next, rate)| *next != state && *rate > 0.0) {
            let from = known[&state];
            let to = *known.entry(next).or_insert_with(|| {
                open.push(next);
                chain.state(format!("{next:?}").into(), next.service == ServiceState::Leads)
            });
            arcs.push((from, to, rate));
        }
    }
    for (from, to, rate) in arcs {
        chain.arc(from, to, rate);
    }
    let steady = SteadyState::of(&chain);
    (steady.availability().down, steady.outages_per_hour() * 8_760.0)
}

fn report(model: &SystemModel) -> Report<'_> {
    let study = Study { system_model: model, seed: SEED, years: 20_000 };
    Report::of(study, study.run(2).unwrap()).unwrap()
}

/// Asserts that the simulation is within 4.5 standard errors, and that the standard error is small.
#[track_caller]
fn assert_agrees(model: &SystemModel, unavailability: f64, outages_per_year: f64) {
    let Estimate { unavailability: observed, standard_error, outages_per_year: outages, outages_error, .. } =
        report(model).estimate;
    let z_score = (observed - unavailability) / standard_error.unwrap();
    println!(
        "seed {SEED}: {observed} observed, {unavailability} exact, {z_score:.2} standard errors off; {outages} outages a year"
    );
    assert!(z_score.abs() < 4.5, "seed {SEED}: {observed} is {z_score:.1} standard errors off {unavailability}");
    assert!(
        standard_error.unwrap() < 0.02 * observed,
        "seed {SEED}: the standard error is too large: {standard_error:?}"
    );
    let z_score = (outages - outages_per_year) / outages_error.unwrap();
    assert!(
        z_score.abs() < 4.5,
        "seed {SEED}: {outages} outages are {z_score:.1} standard errors off {outages_per_year}"
    );
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn without_its_manager_a_service_continues_but_cannot_fail_over() {
    let (down, outages) = solve();
    assert_agrees(&pair(vec![manager()]), down, outages);
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_router_is_in_series() {
    let (down, outages) = solve();
    let router = REPAIRED / (FAILS + REPAIRED);
    let all_up = (1.0 - down) * router;
    let both = outages * router + (1.0 - down) * router * FAILS * 8_760.0;
    assert_agrees(&pair(vec![manager(), dependency(DependencyKind::Router, 1, 1)]), 1.0 - all_up, both);
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn each_cause_is_reported() {
    let model =
        pair(vec![manager(), dependency(DependencyKind::Router, 1, 1), dependency(DependencyKind::Storage, 1, 1)]);
    let report = report(&model);
    let causes: Vec<_> = report.causes().into_iter().map(|(cause, _)| cause).collect();
    for cause in [Cause::Automatic, Cause::TooFew, Cause::Router, Cause::Storage, Cause::Manager] {
        assert!(causes.contains(&cause), "{cause:?} is missing in {causes:?}");
    }
    assert!(report.theory.is_none(), "no analytical model has all these dependencies");
}

/// If the lease never expires, losing the manager only matters during a failover.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_longer_lease_makes_manager_outages_cheaper() {
    let long_lease = Dependency { goes_on: Some(Distribution::Constant { us: 1_000_000_000_000_000 }), ..manager() };
    let short_lease = Dependency { goes_on: Some(Distribution::Constant { us: 0 }), ..manager() };
    let [none, long_lease, some, short_lease] = [vec![], vec![long_lease], vec![manager()], vec![short_lease]]
        .map(|dependencies| report(&pair(dependencies)).estimate.unavailability);
    assert!(none < long_lease && long_lease < some && some < short_lease, "{none} {long_lease} {some} {short_lease}");
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_common_cause_among_the_members_lowers_the_availability() {
    let shared = Dependency { common_cause: Some(hours(1_000.0)), ..manager() };
    let [alone, shared] =
        [vec![manager()], vec![shared]].map(|dependencies| report(&pair(dependencies)).estimate.unavailability);
    assert!(shared > 1.02 * alone, "{shared} {alone}");
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn any_sharding_gives_the_same_bytes() {
    use ha_lab_study::years::ShardResult;
    let model = pair(vec![manager(), dependency(DependencyKind::Router, 2, 1)]);
    let study = Study { system_model: &model, seed: SEED, years: 21_000 };
    let whole = study.run(1).unwrap();
    assert_eq!(whole, study.run(2).unwrap());
    let parts: Vec<_> =
        (1..=3).map(|number| ShardResult::run(&study, Shard::new(number, 3).unwrap(), 1, false).unwrap()).collect();
    let read: Vec<_> = parts.iter().rev().map(|part| ShardResult::read(&part.to_json()).unwrap()).collect();
    assert_eq!(merge(&read).unwrap().0, whole);
    assert_eq!(read[0].study().system_model, &model);
}

#[test]
fn the_longest_outage_names_the_failed_dependency() {
    let rare = Dependency { repair: hours(500.0), ..dependency(DependencyKind::Router, 1, 1) };
    let model = pair(vec![rare]);
    let study = Study { system_model: &model, seed: SEED, years: 100 };
    let longest = study.run(1).unwrap().longest.unwrap();
    let history = serde_json::to_value(study.history(longest).unwrap()).unwrap();
    assert!(history.to_string().contains("support_away"), "{history}");
}

#[test]
fn invalid_dependencies_are_refused() {
    let model = pair(vec![dependency(DependencyKind::Manager, 3, 4)]);
    assert_eq!(model.check(), Err(ModelError::Supports));
    let leaderless = SystemModel { serving: Serving::Everybody, ..pair(vec![manager()]) };
    assert_eq!(leaderless.check(), Err(ModelError::Supports));
    let seven = pair(vec![dependency(DependencyKind::Router, 1, 1); 7]);
    assert_eq!(seven.check(), Err(ModelError::Supports));
    let in_no_such_zone = pair(vec![Dependency { zones: vec![Some(0)], ..manager() }]);
    assert_eq!(in_no_such_zone.check(), Err(ModelError::Supports));
    assert!(!pair(vec![manager()]).is_markovian());
    // The same holds for a JSON document.
    let text = serde_json::to_string(&pair(vec![manager()])).unwrap();
    assert_eq!(read_system_model(&text).unwrap(), pair(vec![manager()]));
    let invalid = text.replace(r#""needed":2"#, r#""needed":4"#);
    let message = read_system_model(&invalid).unwrap_err().to_string();
    assert!(message.contains("supports"), "{message}");
}

#[test]
fn a_zone_without_nodes_is_read_if_a_dependency_is_in_it() {
    let read = |zone: &str| {
        let times = r#""up": {"exponential": {"mean_us": 3.6e12}}, "repair": {"constant": {"us": 3.6e9}}"#;
        read_system_model(&format!(
            r#"{{"nodes": 1, "needed": 1, "crews": 1, "serving": "everybody", {times},
                "zones": [{{"nodes": [], {times}}}],
                "supports": [{{"what": "cache", "nodes": 1, "needed": 1, "zones": [{zone}], {times}}}]}}"#
        ))
    };
    assert_eq!(read("0").unwrap().zones.len(), 1);
    assert!(read("null").unwrap_err().to_string().contains("zones[0].nodes"));
}
