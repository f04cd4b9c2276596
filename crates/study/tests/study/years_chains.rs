//! Compares simulated years with Markov chains written for these tests, for features without a theory model: zones,
//! maintenance, unequal nodes and several failure causes. Also tests importance sampling.

use std::collections::BTreeMap;

use ha_lab_study::years::{
    Distribution, Estimate, FailoverConfig, Failure, Maintenance, ModelError, NodeDistributions, RareTally, Report,
    Serving, Study, SystemModel, Zone, model_of, system_model_of,
};
use ha_lab_test_support::sampling::sample_every;
use ha_lab_theory::models::Succession;
use ha_lab_theory::{Chain, Request, SteadyState, Value};
use serde_json::json;

const HOUR_US: f64 = 3.6e9;

fn hours(mean: f64) -> Distribution {
    Distribution::Exponential { mean_us: (mean * HOUR_US).round() as u64 }
}

fn nodes(count: u8, needed: u8, serving: Serving) -> SystemModel {
    SystemModel::of(count, needed, hours(100.0), hours(10.0), serving)
}

/// A failover that takes half an hour.
fn failover() -> FailoverConfig {
    FailoverConfig::lasting(hours(0.5))
}

/// Asserts that the simulation is within 4.5 standard errors of the exact unavailability and, if given, outages per
/// year.
#[track_caller]
fn assert_agrees(model: &SystemModel, unavailability: f64, outages_per_year: Option<f64>) {
    const SEED: u64 = 4;
    let study = Study { system_model: model, seed: SEED, years: 20_000 };
    let report = Report::of(study, study.run(2).unwrap()).unwrap();
    let Estimate { unavailability: observed, standard_error, outages_per_year: outages, outages_error, .. } =
        report.estimate;
    let z_score = (observed - unavailability) / standard_error.unwrap();
    println!(
        "seed {SEED}: {observed} observed, {unavailability} exact, {z_score:.2} standard errors off; {outages} outages a year"
    );
    assert!(z_score.abs() < 4.5, "seed {SEED}: {observed} is {z_score:.1} standard errors off {unavailability}");
    assert!(
        standard_error.unwrap() < 0.02 * observed,
        "seed {SEED}: the standard error is too large: {standard_error:?}"
    );
    if let Some(exact) = outages_per_year {
        let z_score = (outages - exact) / outages_error.unwrap();
        assert!(z_score.abs() < 4.5, "seed {SEED}: {outages} outages are {z_score:.1} standard errors off {exact}");
    }
}

/// When all up-to-date copies are down, the repaired stale copies wait for one of them.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn stale_copies_wait_for_an_up_to_date_one() {
    for count in [2, 3, 4] {
        let config = FailoverConfig { restart: Some(hours(0.5)), repaired_serves: false, in_sync: true, ..failover() };
        let model = nodes(count, 1, Serving::Leader(config.clone()));
        let chain = Succession {
            nodes: count.into(),
            choose: 1,
            write: 1,
            in_sync: true,
            steps_down: false,
            revives: false,
            mttf_hours: 100.0,
            mttr_hours: 10.0,
            takeover_seconds: 1_800.0,
            again_seconds: 1_800.0,
            rejoin_seconds: 0.0,
            stall: None,
        };
        let unavailability = |chain: &Succession| SteadyState::of(&chain.chain()).availability().down;
        assert_agrees(&model, unavailability(&chain), None);
        assert!(
            unavailability(&chain) > 1.02 * unavailability(&Succession { in_sync: false, ..chain }),
            "{count}: waiting for an in-sync copy adds downtime"
        );
        assert_eq!(model_of(&model), None);
        let unseen = FailoverConfig { unseen_until: Some(hours(1.0)), ..config };
        assert_eq!(nodes(count, 1, Serving::Leader(unseen)).check(), Err(ModelError::InSync));
    }
}

/// The state of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum NodeState {
    Up,
    Down,
    Maintained,
}

/// The progress of rolling maintenance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum MaintenanceState {
    Idle,
    Waiting(usize),
    HandingOver(usize),
    Running(usize),
}

/// A state of the chain.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct State {
    nodes: Vec<NodeState>,
    zone_down: Vec<bool>,
    leader: Option<usize>,
    maintenance: MaintenanceState,
}

/// The transition rates, per hour.
struct Rules {
    fails: Vec<f64>,
    repaired: Vec<f64>,
    /// The failure rate of a standby, relative to the leader's.
    dormancy: f64,
    /// Each zone's nodes, failure rate and repair rate.
    zones: Vec<(Vec<usize>, f64, f64)>,
    /// The rates at which a maintenance window starts, a node's maintenance ends, and a switchover ends.
    maintenance: Option<(f64, f64, f64)>,
    failover_rate: f64,
}

impl Rules {
    fn new(count: usize) -> Self {
        let (fails, repaired) = (vec![0.01; count], vec![0.1; count]);
        Self { fails, repaired, dormancy: 1.0, zones: Vec::new(), maintenance: None, failover_rate: 2.0 }
    }

    fn serves(&self, state: &State, node: usize) -> bool {
        let zone_down =
            self.zones.iter().zip(&state.zone_down).any(|((nodes, ..), zone_down)| *zone_down && nodes.contains(&node));
        state.nodes[node] == NodeState::Up && !zone_down
    }

    fn up(&self, state: &State) -> Vec<usize> {
        (0..state.nodes.len()).filter(|node| self.serves(state, *node)).collect()
    }

    /// Applies the immediate consequences of a change, to the leader and to maintenance.
    fn settled(&self, before: &State, mut state: State) -> State {
        let (up_before, up) = (self.up(before), self.up(&state));
        let handing_over = matches!(state.maintenance, MaintenanceState::HandingOver(_));
        if state.leader.is_some_and(|leader| !up.contains(&leader)) {
            state.leader = None;
        }
        // A node that returns while there is no leader takes over, unless other nodes can finish a running switchover.
        let returned = up.iter().find(|node| !up_before.contains(node));
        if state.leader.is_none()
            && let Some(returned) = returned
            && (!handing_over || up_before.is_empty())
        {
            state.leader = Some(*returned);
        }
        if let MaintenanceState::HandingOver(node) = state.maintenance
            && (state.leader.is_some() || up.is_empty())
        {
            state.maintenance = MaintenanceState::Waiting(node);
        }
        if let MaintenanceState::Waiting(node) = state.maintenance
            && up.len() == state.nodes.len()
            && let Some(leader) = state.leader
        {
            if leader == node {
                state.leader = None;
                state.maintenance = MaintenanceState::HandingOver(node);
            } else {
                state.nodes[node] = NodeState::Maintained;
                state.maintenance = MaintenanceState::Running(node);
            }
        }
        state
    }

    fn transitions(&self, state: &State) -> Vec<(State, f64)> {
        let mut transitions = Vec::new();
        let mut change = |rate: f64, act: &dyn Fn(&mut State)| {
            let mut next = state.clone();
            act(&mut next);
            transitions.push((self.settled(state, next), rate));
        };
        for node in 0..state.nodes.len() {
            let handing_over = state.maintenance == MaintenanceState::HandingOver(node) && state.leader.is_none();
            let rate_factor = if state.leader == Some(node) || handing_over { 1.0 } else { self.dormancy };
            match state.nodes[node] {
                NodeState::Up => change(self.fails[node] * rate_factor, &|next| next.nodes[node] = NodeState::Down),
                NodeState::Down => change(self.repaired[node], &|next| next.nodes[node] = NodeState::Up),
                NodeState::Maintained => {}
            }
        }
        for (zone, (_, fails, repair_rate)) in self.zones.iter().enumerate() {
            change(if state.zone_down[zone] { *repair_rate } else { *fails }, &|next| {
                next.zone_down[zone] = !next.zone_down[zone];
            });
        }
        let up = self.up(state);
        if let Some((every, takes, switchover)) = self.maintenance {
            match state.maintenance {
                MaintenanceState::Idle => change(every, &|next| next.maintenance = MaintenanceState::Waiting(0)),
                MaintenanceState::Running(node) => change(takes, &|next| {
                    next.nodes[node] = NodeState::Up;
                    let last = node + 1 == next.nodes.len();
                    next.maintenance = if last { MaintenanceState::Idle } else { MaintenanceState::Waiting(node + 1) };
                }),
                MaintenanceState::HandingOver(node) => {
                    change(switchover, &|next| {
                        next.leader = up.iter().copied().find(|other| *other != node).or(Some(node));
                    });
                }
                MaintenanceState::Waiting(_) => {}
            }
        }
        if state.leader.is_none() && !up.is_empty() && !matches!(state.maintenance, MaintenanceState::HandingOver(_)) {
            change(self.failover_rate, &|next| next.leader = up.first().copied());
        }
        transitions
    }

    /// Returns the exact unavailability and outages per year.
    fn exact(&self) -> (f64, f64) {
        let count = self.fails.len();
        let zones = vec![false; self.zones.len()];
        let first = State {
            nodes: vec![NodeState::Up; count],
            zone_down: zones,
            leader: Some(0),
            maintenance: MaintenanceState::Idle,
        };
        let (mut known, mut states) = (BTreeMap::from([(first.clone(), 0)]), vec![first]);
        let mut arcs = Vec::new();
        let mut at = 0;
        while at < states.len() {
            for (next, rate) in self.transitions(&states[at].clone()) {
                let to = *known.entry(next.clone()).or_insert_with(|| {
                    states.push(next);
                    states.len() - 1
                });
                arcs.push((at, to, rate));
            }
            at += 1;
        }
        let mut chain = Chain::new();
        for state in &states {
            chain.state(format!("{state:?}").into(), state.leader.is_some());
        }
        for (from, to, rate) in arcs.into_iter().filter(|(from, to, _)| from != to) {
            chain.arc(from, to, rate);
        }
        let steady = SteadyState::of(&chain);
        (steady.availability().down, steady.outages_per_hour() * 8_760.0)
    }
}

/// A zone and its nodes fail independently, so their availabilities multiply.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_zone_takes_its_nodes_with_it() {
    let zone = |nodes: &[u8]| Zone { nodes: nodes.to_vec(), up: hours(1_000.0), repair: hours(5.0) };
    let (node, zone_up) = (100.0 / 110.0, 1_000.0 / 1_005.0);
    let both = SystemModel { zones: vec![zone(&[0, 1])], ..nodes(2, 1, Serving::Everybody) };
    assert_agrees(&both, 1.0 - zone_up * (1.0 - (1.0 - node) * (1.0 - node)), None);
    let apart = SystemModel { zones: vec![zone(&[0]), zone(&[1])], ..both.clone() };
    assert_agrees(&apart, (1.0 - node * zone_up) * (1.0 - node * zone_up), None);
    // A rack in a zone: two of three are needed, and one zone has two.
    let uneven = SystemModel { zones: vec![zone(&[0, 1]), zone(&[2]), zone(&[0])], ..nodes(3, 2, Serving::Everybody) };
    let (with, without) = (node, node * zone_up);
    let two_of = |a: f64, b: f64, c: f64| a * b + a * c + b * c - 2.0 * a * b * c;
    // Without the zone of nodes 0 and 1, there are never two nodes.
    assert_agrees(&uneven, 1.0 - zone_up * two_of(node * zone_up, with, without), None);
    let causes = Study { system_model: &uneven, seed: 1, years: 100 }.run(1).unwrap();
    assert!(causes.down_us.iter().filter(|us| **us > 0).count() == 2, "zones and too few: {:?}", causes.down_us);
}

/// Three nodes in two zones. Losing the leader's zone causes a failover, like losing only the leader.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_leader_is_lost_with_its_zone() {
    let zone = |nodes: &[u8]| Zone { nodes: nodes.to_vec(), up: hours(500.0), repair: hours(4.0) };
    let model = nodes(3, 1, Serving::Leader(failover()));
    let model = SystemModel { zones: vec![zone(&[0, 1]), zone(&[2])], ..model };
    let zones = vec![(vec![0, 1], 0.002, 0.25), (vec![2], 0.002, 0.25)];
    let (down, outages) = Rules { zones, ..Rules::new(3) }.exact();
    assert_agrees(&model, down, Some(outages));
}

/// Each node has its own zone.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_warm_standby_fails_less_often_until_it_leads() {
    let zone = |node: u8| Zone { nodes: vec![node], up: hours(300.0), repair: hours(6.0) };
    let warm = FailoverConfig { dormancy_factor: 0.25, ..failover() };
    let model = SystemModel { zones: vec![zone(0), zone(1)], ..nodes(2, 1, Serving::Leader(warm)) };
    let zones = vec![(vec![0], 1.0 / 300.0, 1.0 / 6.0), (vec![1], 1.0 / 300.0, 1.0 / 6.0)];
    let (down, outages) = Rules { zones, dormancy: 0.25, ..Rules::new(2) }.exact();
    assert_agrees(&model, down, Some(outages));
}

/// One reliable node and one unreliable one. The leader depends on which failed last.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn nodes_may_differ() {
    let poor = NodeDistributions { up: Some(hours(20.0)), repair: Some(hours(2.0)) };
    let model =
        SystemModel { each: vec![NodeDistributions::default(), poor], ..nodes(2, 1, Serving::Leader(failover())) };
    let rules = Rules { fails: vec![0.01, 0.05], repaired: vec![0.1, 0.5], ..Rules::new(2) };
    let (down, outages) = rules.exact();
    assert_agrees(&model, down, Some(outages));
}

/// Nodes are maintained one at a time, while all are up. The leader hands over first, and that downtime has its own
/// cause.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn rolling_maintenance_costs_switchovers() {
    let maintenance = Maintenance { every: hours(50.0), takes: hours(2.0), at_once: false, switchover: hours(0.25) };
    for count in [2, 3] {
        for dormancy_factor in [1.0, 0.5] {
            let warm = FailoverConfig { dormancy_factor, ..failover() };
            let model = nodes(count, 1, Serving::Leader(warm));
            let model = SystemModel { maintenance: Some(maintenance.clone()), ..model };
            let rules = Rules::new(count.into());
            let rules = Rules { maintenance: Some((0.02, 0.5, 4.0)), dormancy: dormancy_factor, ..rules };
            let (down, outages) = rules.exact();
            assert_agrees(&model, down, Some(outages));
        }
    }
    // All nodes are needed, so each node's maintenance is a planned outage.
    let reliable = SystemModel { up: hours(1e6), maintenance: Some(maintenance), ..nodes(2, 2, Serving::Everybody) };
    let study = Study { system_model: &reliable, seed: 1, years: 1_000 };
    let causes = Report::of(study, study.run(1).unwrap()).unwrap().causes();
    assert!(causes.iter().any(|(cause, share)| cause.name() == "maintenance" && *share > 0.99), "{causes:?}");
    // 50 hours, then two hours for each of two nodes.
    assert_agrees(&SystemModel { up: hours(8e7), ..reliable }, 4.0 / 54.0, None);
}

/// Maintenance starts regardless of failures. Repairs continue meanwhile, and a repaired node waits for the window to
/// end.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn maintenance_of_all_at_once_is_an_outage() {
    let maintenance = Maintenance { every: hours(40.0), takes: hours(3.0), at_once: true, switchover: hours(1.0) };
    let model = SystemModel { maintenance: Some(maintenance), ..nodes(1, 1, Serving::Everybody) };
    let mut chain = Chain::new();
    let [up, repair] = [chain.up("up"), chain.down("repair")];
    let [window, both] = [chain.down("window"), chain.down("repair in a window")];
    for (from, to, rate) in [(up, repair, 0.01), (repair, up, 0.1), (both, window, 0.1)] {
        chain.arc(from, to, rate);
    }
    for (before, during) in [(up, window), (repair, both)] {
        chain.arc(before, during, 1.0 / 40.0);
        chain.arc(during, before, 1.0 / 3.0);
    }
    let steady = SteadyState::of(&chain);
    assert_agrees(&model, steady.availability().down, Some(steady.outages_per_hour() * 8_760.0));
    // A leader changes nothing: the service returns with its only node.
    let with_leader = SystemModel { serving: Serving::Leader(failover()), ..model };
    assert_agrees(&with_leader, steady.availability().down, Some(steady.outages_per_hour() * 8_760.0));
}

/// A disk fails often and is replaced quickly. A board fails rarely and is replaced slowly.
#[test]
fn a_node_fails_from_the_earliest_cause() {
    let board = Failure { up: hours(400.0), repair: hours(50.0) };
    let model = SystemModel { other_causes: vec![board], ..nodes(1, 1, Serving::Everybody) };
    let (fails, down) = (0.01 + 0.0025, 0.01 * 10.0 + 0.0025 * 50.0);
    assert_agrees(&model, down / (1.0 + down), Some(8_760.0 * fails / (1.0 + down)));
}

/// Returns a request's system model, with its exact unavailability and outages per year.
fn solve(params: &serde_json::Value, family: &str) -> (SystemModel, f64, f64) {
    let request = Request::read(&json!({"family": family, "params": params})).expect("a valid request");
    let outputs = request.answer().expect("an answer");
    let number = |name| match outputs.get(name) {
        Some(Value::Number(number)) => *number,
        _ => panic!("{params}: no {name}"),
    };
    let model = system_model_of(&request.model).expect("a system model");
    (model, number("unavailability"), number("outages_per_year_365d"))
}

/// From seven to thirteen nines, plain sampling sees no relevant outage. The intervals of importance sampling must
/// still cover the exact value at their nominal rate.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn importance_sampling_estimates_rare_outages() {
    const SEEDS: u64 = 1_000;
    let node = |n: u32, k: u32, mttf: f64| {
        let params = json!({"model": "k-of-n", "n": n, "k": k, "mttf_hours": mttf, "mttr_hours": 24, "crews": n});
        solve(&params, "k_of_n")
    };
    let pair = json!({"model": "pair-coverage", "mttf_hours": 87_600, "mttr_hours": 10, "failover_mean_seconds": 0.01,
        "coverage": 0.999_999, "manual_failover_mean_seconds": 3600, "crews": 1});
    let unseen = json!({"model": "pair-latent-standby", "mttf_hours": 87_600, "mttr_hours": 10,
        "failover_mean_seconds": 0.1, "standby_test_mean_hours": 24, "crews": 2});
    let cases = [
        ("two of two", node(2, 1, 87_600.0)),
        ("five, three needed", node(5, 3, 87_600.0)),
        ("seven, four needed", node(7, 4, 8_760.0)),
        ("seven, four needed, reliable nodes", node(7, 4, 87_600.0)),
        ("a pair, almost always covered", solve(&pair, "coverage")),
        ("a pair with latent standby failures", solve(&unseen, "latent_standby")),
    ];
    for (name, (model, unavailability, outages)) in sample_every(2, &cases) {
        assert!(model_of(model).is_some());
        let (mut covered, mut outages_covered, mut all) = ([0_u64; 2], [0_u64; 2], RareTally::default());
        for seed in 0..SEEDS {
            let tally = Study { system_model: model, seed, years: 2_000 }.rare_chunk(0).unwrap();
            let estimate = tally.estimate().unwrap_or_else(|| panic!("{name}, seed {seed}: too few"));
            for (index, errors) in [1.96, 3.2905].into_iter().enumerate() {
                let within =
                    |observed: f64, error: f64, exact: f64| u64::from((observed - exact).abs() <= errors * error);
                covered[index] += within(estimate.unavailability, estimate.standard_error, *unavailability);
                outages_covered[index] += within(estimate.outages_per_year, estimate.outages_error, *outages);
            }
            all.add(&tally);
        }
        let pooled_ratio = all.estimate().unwrap().unavailability / unavailability;
        println!("{name}: {unavailability:.3e}; {covered:?} and {outages_covered:?}, pooled ratio {pooled_ratio:.5}");
        for [at_95, at_999] in [covered, outages_covered] {
            // Five standard deviations of a binomial.
            assert!((915..=985).contains(&at_95), "{name}: {at_95} of {SEEDS} intervals of 95 % cover the exact value");
            assert!(at_999 >= 993, "{name}: {at_999} of {SEEDS} intervals of 99.9 % cover the exact value");
        }
        assert!((pooled_ratio - 1.0).abs() < 0.01, "{name}: {pooled_ratio}");
    }
}

/// Zones, maintenance and failover together.
#[test]
fn importance_sampling_matches_the_chain_with_zones_and_maintenance() {
    let zone = |node: u8| Zone { nodes: vec![node], up: hours(5_000.0), repair: hours(4.0) };
    let maintenance = Maintenance { every: hours(700.0), takes: hours(2.0), at_once: false, switchover: hours(0.001) };
    let warm = FailoverConfig { dormancy_factor: 0.5, ..FailoverConfig::lasting(hours(0.01)) };
    let model = SystemModel {
        up: hours(10_000.0),
        zones: vec![zone(0), zone(1), zone(2)],
        maintenance: Some(maintenance),
        ..nodes(3, 1, Serving::Leader(warm))
    };
    let zones = (0..3).map(|node| (vec![node], 0.0002, 0.25)).collect();
    let maintenance = Some((1.0 / 700.0, 0.5, 1_000.0));
    let fails = vec![1e-4; 3];
    let rules = Rules { fails, zones, maintenance, dormancy: 0.5, failover_rate: 100.0, ..Rules::new(3) };
    let (down, outages) = rules.exact();
    let study = Study { system_model: &model, seed: 2, years: 20_000 };
    let estimate = study.run_rare_shard(ha_lab_study::years::Shard::WHOLE, 2).unwrap().estimate().unwrap();
    let z_score = (estimate.unavailability - down) / estimate.standard_error;
    println!("{down:.4e} exactly, {estimate:?}: {z_score:.2} standard errors off");
    assert!(
        z_score.abs() < 4.0 && estimate.standard_error < 0.05 * down,
        "seed 2: {z_score} standard errors off {down}: {estimate:?}"
    );
    let z_score = (estimate.outages_per_year - outages) / estimate.outages_error;
    assert!(z_score.abs() < 4.0, "seed 2: {z_score} standard errors off {outages} outages: {estimate:?}");
}

/// Weights are floats, but their sums are exact, so the order of the chunks doesn't matter.
#[test]
fn rare_chunks_have_the_same_sum_in_any_order() {
    let (model, ..) = solve(
        &json!({"model": "k-of-n", "n": 3, "k": 2, "mttf_hours": 87_600, "mttr_hours": 24, "crews": 3}),
        "k_of_n",
    );
    let study = Study { system_model: &model, seed: 8, years: 45_000 };
    let sum = |numbers: &[u64]| {
        let mut sum = RareTally::default();
        for number in numbers {
            sum.add(&study.rare_chunk(*number).unwrap());
        }
        sum
    };
    let whole = sum(&[0, 1, 2, 3, 4]);
    assert_eq!(whole.cycles, 45_000);
    assert_eq!(whole, sum(&[4, 2, 0, 3, 1]));
    let mut halves = sum(&[3, 1]);
    halves.add(&sum(&[0, 4, 2]));
    assert_eq!(serde_json::to_string(&whole).unwrap(), serde_json::to_string(&halves).unwrap());
    let text = serde_json::to_string(&whole).unwrap();
    assert_eq!(serde_json::from_str::<RareTally>(&text).unwrap(), whole);
}

/// Importance sampling needs exponential times, and a system that regularly has all nodes up.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn importance_sampling_reports_unsupported_models() {
    let constant = SystemModel { repair: Distribution::Constant { us: 1 }, ..nodes(2, 1, Serving::Everybody) };
    let study = Study { system_model: &constant, seed: 1, years: 10_000 };
    assert_eq!((study.rare_chunk(0), study.is_rare()), (Err(ModelError::Memory), Ok(false)));
    let often = nodes(2, 1, Serving::Everybody);
    assert_eq!(Study { system_model: &often, ..study }.is_rare(), Ok(false), "plain sampling sees enough");
    let seldom = SystemModel { up: hours(1e6), ..often };
    assert_eq!(Study { system_model: &seldom, ..study }.is_rare(), Ok(true));
    // Sixteen nodes with very long repairs are practically never all up again.
    let never = SystemModel { up: hours(10.0), repair: hours(1e4), ..nodes(16, 1, Serving::Everybody) };
    let tally = Study { system_model: &never, seed: 1, years: 1 }.rare_chunk(0).unwrap();
    assert_eq!((tally.unfinished, tally.estimate()), (1, None));
}
