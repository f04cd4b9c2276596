//! Compares simulated years with theory. For every reference model that both can express, the confidence intervals
//! cover the exact value at their nominal rate.

use ha_lab_study::years::{
    Cause, Dependency, DependencyKind, Distribution, Estimate, EventKind, Failback, FailoverConfig, ModelError,
    NodeDistributions, Serving, SimulatedOutage, Study, SystemModel, Tally, YEAR_US, poisson_bounds,
};
use ha_lab_test_support::sampling;
use ha_lab_theory::{Request, Value};
use serde_json::{Value as Json, json};

const HOUR_US: f64 = 3.6e9;

/// Seeds per model.
const SEEDS: u64 = 1_000;

fn exponential(mean_us: f64) -> Distribution {
    Distribution::Exponential { mean_us: mean_us.round() as u64 }
}

/// Converts a reference model to a system model, if it can be expressed.
fn system_model(params: &Json) -> Option<SystemModel> {
    let number = |name: &str| params[name].as_f64();
    let hours = |name: &str| number(name).map(|hours| exponential(hours * HOUR_US));
    let seconds_us = |name: &str| number(name).map(|seconds| (seconds * 1e6).round() as u64);
    let seconds = |name: &str| seconds_us(name).map(|mean_us| Distribution::Exponential { mean_us });
    let count = |name: &str, otherwise: u8| params[name].as_u64().map_or(otherwise, |count| count as u8);
    let failover = match params["model"].as_str()? {
        "single" | "pair-hot" | "pair-hot-unequal" | "series" | "k-of-n" | "load-shared" => None,
        // An instant failover.
        "pair-cold" | "pair-warm" => Some(FailoverConfig {
            cold: params["model"] == "pair-cold",
            dormancy_factor: number("dormancy_factor").filter(|factor| *factor > 0.0).unwrap_or(1.0),
            ..FailoverConfig::lasting(Distribution::Constant { us: 0 })
        }),
        "pair-failover" => Some(FailoverConfig {
            repair_waits: params["repair_during_failover"] == "norepair",
            restart: seconds("restart_mean_seconds"),
            cold: number("dormancy_factor") == Some(0.0),
            dormancy_factor: number("dormancy_factor").filter(|factor| *factor > 0.0).unwrap_or(1.0),
            ..FailoverConfig::lasting(seconds("failover_mean_seconds")?)
        }),
        "pair-coverage" => Some(FailoverConfig {
            covered_ppm: (number("coverage")? * 1e6).round() as u32,
            by_hand: seconds("manual_failover_mean_seconds")?,
            ..FailoverConfig::lasting(seconds("failover_mean_seconds")?)
        }),
        "pair-failover-constant" => {
            Some(FailoverConfig::lasting(Distribution::Constant { us: seconds_us("failover_seconds_constant")? }))
        }
        "pair-failover-heartbeat" => {
            let hi_us = seconds_us("timeout_seconds")? + seconds_us("promote_seconds")?;
            let lo_us = hi_us - seconds_us("heartbeat_seconds")?;
            Some(FailoverConfig::lasting(Distribution::Uniform { lo_us, hi_us }))
        }
        "pair-latent-standby" => Some(FailoverConfig {
            unseen_until: hours("standby_test_mean_hours"),
            ..FailoverConfig::lasting(seconds("failover_mean_seconds")?)
        }),
        "pair-failback" => Some(FailoverConfig {
            failback: Some(Failback {
                wait: hours("failback_wait_mean_hours")?,
                takes: seconds("failback_mean_seconds")?,
            }),
            ..FailoverConfig::lasting(seconds("failover_mean_seconds")?)
        }),
        "quorum-leader" => Some(FailoverConfig {
            restart: seconds("election_mean_seconds"),
            repaired_serves: false,
            ..FailoverConfig::lasting(seconds("election_mean_seconds")?)
        }),
        "managed-cluster" => Some(FailoverConfig {
            restart: seconds("promotion_mean_seconds"),
            repaired_serves: false,
            ..FailoverConfig::lasting(exponential(
                1e6 * (number("lease_mean_seconds")? + number("promotion_mean_seconds")?),
            ))
        }),
        _ => return None,
    };
    let each = node_distributions(params);
    let is_single = params["model"] == "single";
    let nodes = count("n", count("copies", if is_single { 1 } else { 2.max(each.len() as u8) }));
    let manager = || {
        let members = params["members"].as_u64()? as u8;
        Some(Dependency {
            what: DependencyKind::Manager,
            nodes: members,
            needed: members / 2 + 1,
            up: hours("mttf_hours")?,
            repair: hours("mttr_hours")?,
            takeover: seconds("election_mean_seconds")?,
            common_cause: None,
            goes_on: seconds("lease_mean_seconds"),
            zones: Vec::new(),
        })
    };
    let common = |times: Option<Distribution>, of_first: fn(&NodeDistributions) -> Option<Distribution>| {
        times.or_else(|| of_first(each.first()?))
    };
    let needed = if params["model"] == "series" { nodes } else { count("k", 1) };
    Some(SystemModel {
        crews: count("crews", nodes),
        stress: number("gamma").unwrap_or(0.0),
        rest_while_down: params["failures_while_down"] == false || params["others_while_down"] == "frozen",
        ..SystemModel::of(
            nodes,
            needed,
            common(hours("mttf_hours").or(hours("mttf_hours_at_full_strength")), |node| node.up.clone())?,
            common(hours("mttr_hours"), |node| node.repair.clone())?,
            failover.map_or(Serving::Everybody, Serving::Leader),
        )
    })
    .map(|model| SystemModel { each, supports: manager().into_iter().collect(), ..model })
}

/// Returns the distributions of each node, if the nodes of a reference model differ.
fn node_distributions(params: &Json) -> Vec<NodeDistributions> {
    let node = |part: &Json| NodeDistributions {
        up: part["mttf_hours"].as_f64().map(|hours| exponential(hours * HOUR_US)),
        repair: part["mttr_hours"].as_f64().map(|hours| exponential(hours * HOUR_US)),
    };
    match (&params["components"], &params["node_availability"]) {
        (Json::Array(parts), _) => parts.iter().map(node).collect(),
        // Repairs take ten hours, and the time to failure follows from the availability.
        (_, Json::Array(shares)) => {
            let up = |up: &Json| up.as_f64().map(|up| exponential(10.0 * HOUR_US * up / (1.0 - up)));
            let ten_hours = Some(exponential(10.0 * HOUR_US));
            shares.iter().map(|share| NodeDistributions { up: up(share), repair: ten_hours.clone() }).collect()
        }
        _ if params["model"] == "pair-hot-unequal" => [&params["master"], &params["slave"]].map(node).to_vec(),
        _ => Vec::new(),
    }
}

/// More cases for the models whose outages are rare in the reference. Their nodes fail every four days.
fn more_cases() -> Vec<Json> {
    let case = |family: &str, model: &str, params: Json| {
        let mut case = json!({"id": format!("{model}, often"), "family": family, "params": params});
        for (name, value) in [("model", json!(model)), ("mttf_hours", json!(100)), ("mttr_hours", json!(10))] {
            case["params"][name] = value;
        }
        case
    };
    vec![
        case(
            "failback",
            "pair-failback",
            json!({"failover_mean_seconds": 600, "failback_wait_mean_hours": 1, "failback_mean_seconds": 300, "crews": 2}),
        ),
        case(
            "latent_standby",
            "pair-latent-standby",
            json!({"failover_mean_seconds": 600, "standby_test_mean_hours": 24, "crews": 1}),
        ),
        case(
            "coverage",
            "pair-coverage",
            json!({"failover_mean_seconds": 30, "coverage": 0.9, "manual_failover_mean_seconds": 3600, "crews": 1}),
        ),
        case(
            "failover",
            "pair-failover",
            json!({"failover_mean_seconds": 600, "restart_mean_seconds": 1800, "crews": 2}),
        ),
        case("failover", "pair-failover", json!({"failover_mean_seconds": 600, "crews": 2})),
        case("failover", "pair-failover", json!({"failover_mean_seconds": 600, "crews": 1, "dormancy_factor": 0})),
        case(
            "failover",
            "pair-failover",
            json!({"failover_mean_seconds": 3600, "repair_during_failover": "norepair", "crews": 1}),
        ),
        case(
            "failover_nonexp",
            "pair-failover-heartbeat",
            json!({"heartbeat_seconds": 600, "timeout_seconds": 900, "promote_seconds": 60, "crews": 2}),
        ),
        case("failover", "pair-failover", json!({"failover_mean_seconds": 600, "crews": 1, "dormancy_factor": 0.3})),
        case("warm_standby", "pair-warm", json!({"crews": 2, "dormancy_factor": 0.5})),
        case("quorum_leader", "quorum-leader", json!({"n": 3, "k": 2, "election_mean_seconds": 600, "crews": 1})),
        case(
            "managed_cluster",
            "managed-cluster",
            json!({"copies": 2, "members": 3, "lease_mean_seconds": 3600, "promotion_mean_seconds": 600,
                "election_mean_seconds": 1200}),
        ),
    ]
}

/// The plausible number of successes with this probability: the mean ± 5 standard deviations.
fn plausible(chance: f64) -> std::ops::RangeInclusive<u64> {
    let (mean, deviation) = (SEEDS as f64 * chance, (SEEDS as f64 * chance * (1.0 - chance)).sqrt());
    (mean - 5.0 * deviation).max(0.0) as u64..=(mean + 5.0 * deviation).ceil() as u64
}

/// A seven-node ensemble loses its majority once in 350,000 years, and is then down for hours. That is 4% of its
/// downtime, but no feasible simulation sees it.
const TOO_RARE: &str = "quorum-leader-5";

/// Its failbacks last a microsecond on average, so four in ten round to zero and don't count as outages.
const TOO_SHORT: &str = "failback-3";

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn intervals_cover_the_exact_value_at_their_nominal_rate() {
    let mut cases: Vec<Json> =
        serde_json::from_str(include_str!("../../../../tests/oracles/availability.json")).expect("JSON");
    cases.extend(more_cases());
    let models = std::thread::scope(|scope| {
        let cases: Vec<_> = sampling::sample_every(4, &cases).map(|case| scope.spawn(|| agrees(case))).collect();
        // A failed thread has printed its message.
        cases.into_iter().map(|case| usize::from(case.join().expect("agreement"))).sum::<usize>()
    });
    assert!(models >= sampling::sample_or(4, 28), "only {models} models were compared");
}

/// The most node failures that one seed may simulate. `HALAB_TIMES` raises it, which includes rarer models.
fn max_failures() -> u64 {
    sampling::times(60_000).min(500_000)
}

/// Compares a reference model with its simulation. Returns false if it can't be expressed or its outages are too rare.
fn agrees(case: &Json) -> bool {
    let id = case["id"].as_str().unwrap();
    let comparable = id != TOO_RARE && case["family"] != "transient";
    let Some(model) = system_model(&case["params"]).filter(|_| comparable) else { return false };
    let outputs = Request::read(case).and_then(|request| request.answer());
    let outputs = outputs.unwrap_or_else(|problems| panic!("{id}: {problems:?}"));
    let exact_of = |name: &str| match outputs.get(name) {
        Some(Value::Number(number)) => Some(*number),
        Some(Value::Share(share)) => Some(share.down),
        _ => None,
    };
    let exact = exact_of("availability").unwrap();
    let run = |seed, years| {
        Study { system_model: &model, seed, years }.run(1).unwrap_or_else(|error| panic!("{id}: {error}"))
    };
    // Simulate enough years for a fixed number of effective outages. A mix of many short and a few long outages is
    // skewed, and needs more.
    let pilot = run(SEEDS, 2_000);
    let outages_per_year = Estimate::of(&model, &pilot).unwrap().effective_outages / 2_000.0;
    let wanted = if model.serving == Serving::Everybody { 400.0 } else { 1_200.0 };
    let years = (wanted / outages_per_year).ceil() as u64;
    if years.saturating_mul(pilot.failures / 2_000) > max_failures() {
        return false;
    }
    let exact_outages = exact_of("outages_per_year_365d").filter(|_| id != TOO_SHORT);
    let (mut within_95, mut within_999, mut all) = (0, 0, Tally::default());
    let (mut outages_95, mut outages_999) = (0, 0);
    for seed in 0..SEEDS {
        let tally = run(seed, years);
        let estimate = Estimate::of(&model, &tally).unwrap();
        let covers = |errors| estimate.interval(errors).is_some_and(|(low, high)| low <= exact && exact <= high);
        within_95 += u64::from(covers(1.96));
        within_999 += u64::from(covers(3.2905));
        let covers = |errors| {
            let (low, high) = estimate.outages_interval(errors)?;
            exact_outages.map(|exact| low <= exact && exact <= high)
        };
        outages_95 += u64::from(covers(1.96) == Some(true));
        outages_999 += u64::from(covers(3.2905) == Some(true));
        all.add(&tally);
    }
    let all = Estimate::of(&model, &all).unwrap();
    println!("{id}: {years} years, {within_95} and {within_999}, pooled ratio {:.5}", all.unavailability / exact);
    assert!(plausible(0.95).contains(&within_95), "{id}: {within_95} of {SEEDS} intervals of 95 % cover {exact}");
    assert!(plausible(0.999).contains(&within_999), "{id}: {within_999} of {SEEDS} of 99.9 % cover {exact}");
    if let Some(outages) = exact_outages {
        println!("{id}: outages per year, {outages_95} and {outages_999}");
        assert!(plausible(0.95).contains(&outages_95), "{id}: {outages_95} of {SEEDS} intervals of 95 % for outages");
        assert!(plausible(0.999).contains(&outages_999), "{id}: {outages_999} of {SEEDS} of 99.9 % for outages");
        let ratio = all.outages_per_year / outages;
        assert!((ratio - 1.0).abs() < 0.01, "{id}: {} outages a year", all.outages_per_year);
    }
    true
}

fn pair(failover_mean_us: u64) -> SystemModel {
    let failover = FailoverConfig::lasting(Distribution::Exponential { mean_us: failover_mean_us });
    SystemModel::of(2, 1, exponential(1_000.0 * HOUR_US), exponential(10.0 * HOUR_US), Serving::Leader(failover))
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn any_sharding_gives_the_same_bytes() {
    let model = pair(30_000_000);
    let study = Study { system_model: &model, seed: 5, years: 65_432 };
    let whole = study.run(1).unwrap();
    assert_eq!((study.chunks(), whole.years), (7, 65_432));
    for threads in [2, 3, 16] {
        assert_eq!(study.run(threads).unwrap(), whole, "on {threads} threads");
    }
    let mut sum = Tally::default();
    for number in [6, 2, 0, 5, 1, 4, 3] {
        sum.add(&study.chunk(number).unwrap());
    }
    assert_eq!(sum, whole);
    assert_ne!(Study { seed: 6, ..study }.run(2).unwrap(), whole);
}

/// The longest outage of all chunks is reported, and the first one in a tie.
#[test]
fn the_longest_outage_is_replayed_with_its_causes() {
    let model = pair(30_000_000);
    let study = Study { system_model: &model, seed: 9, years: 25_000 };
    let tallies: Vec<Tally> = (0..study.chunks()).map(|number| study.chunk(number).unwrap()).collect();
    let longest = study.report(&tallies).unwrap().tally.longest.unwrap();
    assert_eq!(longest, study.report(tallies.iter().rev()).unwrap().tally.longest.unwrap(), "in any order");
    assert_eq!(longest.length_us, tallies.iter().map(Tally::longest_us).max().unwrap());
    assert_eq!(tallies[longest.chunk as usize].longest, Some(longest));

    let history = study.history(longest).unwrap();
    let end_us = longest.from_us + longest.length_us;
    println!("seed 9: {history:?}");
    assert_eq!(history.outage, longest);
    assert!(history.events.is_sorted_by_key(|event| event.at_us) && history.events.len() <= 16, "{history:?}");
    // Two failures began it. A repair ended it, and the repaired node leads.
    let mut down = history.down_before.clone();
    for event in &history.events {
        match event.what {
            EventKind::Failed => down.push(event.node),
            EventKind::Repaired => down.retain(|node| *node != event.node),
            _ => {}
        }
        assert!(down.len() == 2 || event.at_us < longest.from_us || event.at_us == end_us, "{history:?}");
    }
    let last = history.events.last().unwrap();
    assert_eq!((last.at_us, last.what, history.left_out), (end_us, EventKind::Leads, 0));
    assert!(history.events.iter().any(|event| event.at_us == longest.from_us && event.what == EventKind::Failed));

    // A node that is always up for 100 hours and down for 100: all outages tie, so the first is reported.
    let hundred_hours_us = 360_000_000_000;
    let times = Distribution::Constant { us: hundred_hours_us };
    let periodic =
        SystemModel { nodes: 1, crews: 1, up: times.clone(), repair: times, serving: Serving::Everybody, ..pair(1) };
    let study = Study { system_model: &periodic, seed: 1, years: 10_001 };
    let first = SimulatedOutage { length_us: hundred_hours_us, chunk: 0, from_us: hundred_hours_us };
    for threads in [1, 2] {
        assert_eq!(study.run(threads).unwrap().longest, Some(first));
    }
}

/// A worker sends only integers, and a study may be shorter than a chunk.
#[test]
fn a_tally_survives_a_json_round_trip() {
    let model = pair(30_000_000);
    let study = Study { system_model: &model, seed: 2, years: 1_000 };
    assert_eq!((study.chunks(), study.years_of(0), study.years_of(1)), (1, 1_000, 0));
    let tally = study.chunk(0).unwrap();
    assert_eq!(tally.years, 1_000);
    let text = tally.to_json();
    assert!(text.len() < 4_000 && !text.contains('.'), "{text}");
    assert_eq!(Tally::read(&text).unwrap(), tally);
    let refused = |from: &str, to: &str| Tally::read(&text.replacen(from, to, 1)).unwrap_err().to_string();
    assert!(refused("\"years\":1000", "\"years\":999").contains("years: found 999; expected sums that are"));
    assert!(refused("\"outages\"", "\"outrages\"").contains("outrages: found"));
    assert_eq!(study.report([]), None, "no tallies give no report");
    assert!(study.report([&tally]).unwrap().interval().is_some());
}

/// Every microsecond of downtime belongs to exactly one cause, year and outage.
#[test]
fn nothing_is_counted_twice() {
    let mut model = pair(3_600_000_000);
    if let Serving::Leader(failover) = &mut model.serving {
        failover.covered_ppm = 700_000;
        failover.restart = Some(exponential(HOUR_US));
        failover.failback = Some(Failback { wait: exponential(HOUR_US), takes: exponential(HOUR_US) });
        failover.unseen_until = Some(exponential(100.0 * HOUR_US));
    }
    model.common_cause = Some(exponential(5_000.0 * HOUR_US));
    for seed in 0..20 {
        let tally = Study { system_model: &model, seed, years: 50 }.run(1).unwrap();
        let down_us = |cause: Cause| tally.down_us[cause as usize];
        let by_cause = [Cause::Automatic, Cause::ByHand, Cause::InVain, Cause::Restart, Cause::TooFew, Cause::Failback]
            .map(down_us);
        assert!(by_cause.iter().all(|down_us| *down_us > 0), "seed {seed}: every cause: {:?}", tally.down_us);
        assert_eq!(by_cause.iter().sum::<u128>(), tally.down_in_all_us(), "seed {seed}: no other cause has downtime");
        // Cycles omit only the time after the last complete one.
        let (total, in_cycles) = (tally.down_in_all_us(), tally.cycles.down_us);
        assert!(in_cycles <= total && total - in_cycles < u128::from(YEAR_US), "seed {seed}: {in_cycles} of {total}");
        let longest_year = tally.year_quantile_us(1_000).unwrap();
        assert!(u128::from(longest_year) * 50 >= total, "seed {seed}: the worst year is no better than the mean");
        assert!(u128::from(tally.longest_us()) <= total && tally.takeovers <= tally.failures, "seed {seed}");
    }
}

/// The system is almost never up, and its outages span several years.
#[test]
fn outages_that_last_for_years_are_spread_over_them() {
    let model = SystemModel::of(
        1,
        1,
        exponential(HOUR_US),
        Distribution::Constant { us: 2 * YEAR_US + YEAR_US / 2 },
        Serving::Everybody,
    );
    let tally = Study { system_model: &model, seed: 1, years: 10 }.run(1).unwrap();
    let up_us = u128::from(10 * YEAR_US) - tally.down_in_all_us();
    assert_eq!(tally.years, 10);
    assert_eq!(tally.outages, 4, "the fourth is cut off");
    assert!(up_us < (20.0 * HOUR_US) as u128, "up for a few hours only: {up_us} us");
    assert!(tally.year_quantile_us(100).unwrap() > YEAR_US / 100 * 99, "the best year is almost all down");
}

#[test]
fn a_common_cause_defeats_redundancy() {
    let without = pair(30_000_000);
    let with = SystemModel { common_cause: Some(exponential(10_000.0 * HOUR_US)), ..without.clone() };
    let down = |model: &SystemModel| {
        let tally = Study { system_model: model, seed: 1, years: 20_000 }.run(2).unwrap();
        Estimate::of(model, &tally).unwrap().unavailability
    };
    // Both nodes fail every 10,000 hours, and the first is repaired after 5.
    let more = down(&with) - down(&without);
    assert!((more / (5.0 / 10_000.0) - 1.0).abs() < 0.05, "{more}");
}

/// With non-exponential times, the interval comes from the variation between years.
#[test]
fn the_availability_of_an_ageing_node_depends_only_on_its_means() {
    let model = SystemModel::of(
        1,
        1,
        Distribution::Weibull { shape: 2.0, scale_us: 3_600_000_000_000 },
        Distribution::Lognormal { median_us: 14_400_000_000, sigma: 0.8 },
        Serving::Everybody,
    );
    assert!(!model.has_no_memory());
    let tally = Study { system_model: &model, seed: 3, years: 20_000 }.run(2).unwrap();
    let estimate = Estimate::of(&model, &tally).unwrap();
    let (low, high) = estimate.interval(3.2905).unwrap();
    let exact = model.repair.mean_us() / (model.repair.mean_us() + model.up.mean_us());
    assert!(low < exact && exact < high, "seed 3: {exact} is not in {low}..{high}");
    assert!((high - low) / exact < 0.03);
}

#[test]
fn too_few_outages_give_no_interval() {
    let model = pair(30_000_000);
    let tally = Study { system_model: &model, seed: 1, years: 2 }.run(1).unwrap();
    assert!(tally.outages > 5 && tally.outages < 30);
    assert_eq!(Estimate::of(&model, &tally).unwrap().interval(1.96), None);
    let (low, high) = poisson_bounds(tally.outages, 0.025);
    assert!(low < 2.0 * 8.76 && 2.0 * 8.76 < high, "seed 1: {} outages in two years", tally.outages);
}

#[test]
fn invalid_models_are_refused() {
    let good = pair(30_000_000);
    let refused = |model: SystemModel| Study { system_model: &model, seed: 1, years: 1 }.run(1).unwrap_err();
    assert_eq!(refused(SystemModel { nodes: 17, ..good.clone() }), ModelError::Nodes);
    assert_eq!(refused(SystemModel { needed: 3, ..good.clone() }), ModelError::Needed);
    assert_eq!(refused(SystemModel { crews: 0, ..good.clone() }), ModelError::Crews);
    for up in [
        Distribution::Exponential { mean_us: 0 },
        Distribution::Constant { us: 1 },
        Distribution::Empirical(Vec::new()),
    ] {
        assert_eq!(refused(SystemModel { up, ..good.clone() }), ModelError::Times);
    }
    let repair = Distribution::Weibull { shape: f64::NAN, scale_us: 1 };
    assert_eq!(refused(SystemModel { repair, ..good.clone() }), ModelError::Times);
    let with = |failover| SystemModel { serving: Serving::Leader(failover), ..good.clone() };
    let failover = FailoverConfig::lasting(Distribution::Constant { us: 1 });
    assert_eq!(refused(with(FailoverConfig { covered_ppm: 1_000_001, ..failover.clone() })), ModelError::Coverage);
    let cold = with(FailoverConfig { cold: true, ..failover });
    assert_eq!(refused(SystemModel { nodes: 3, needed: 2, ..cold }), ModelError::OneServes);
}
