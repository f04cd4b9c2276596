//! Checks the calculator's block diagram of a service against the message-level simulation, the prediction and simulated years.

use ha_lab_engine::scenario::{Run, Scenario, parse, preset};
use ha_lab_sim::SimTime;
use ha_lab_study::failover::measure_all;
use ha_lab_study::predict::{Observed, Prediction, Series};
use ha_lab_study::projection::{ReliabilityAssumptions, replay, system_model_of};
use ha_lab_study::years::{Cause, Study, YEAR_US};
use ha_lab_systems::measure::MetricsRecorder;
use ha_lab_test_support::sampling::sample_or;
use ha_lab_text::Lang;
use ha_lab_view::calculator::blocks::of_scenario;
use serde_json::{Value, json};

const HOUR_US: u64 = 3_600_000_000;

/// Returns two load balancers with keepalived, app servers and one database, on a LAN, with these changes.
fn service(change: impl FnOnce(&mut Value)) -> Scenario {
    let lan = json!({ "lo_us": 200, "hi_us": 500 });
    let mut document = json!({
        "version": 1,
        "system": { "single_node": {} },
        "router": "discovery",
        "ingress": { "keepalived": {} },
        "service": { "load_balancers": { "balancers": 2 }, "app": { "nodes": 2, "worker": { "service_us": 1_000 } } },
        "clients": { "sites": 1, "mean_gap_us": null },
        "network": { "between_nodes": lan, "to_clients": lan },
    });
    change(&mut document);
    parse(&document.to_string()).expect("a valid scenario")
}

/// Returns a service with a master and two standbys, in which zone 1 has this many of the data nodes.
fn in_zones(nodes_in_first: u8) -> Scenario {
    service(|document| {
        let mut zones = [0, 1, 2]
            .map(|zone| if zone < 2 { vec![json!({ "load_balancer": zone }), json!({ "app": zone })] } else { vec![] });
        for node in 0..3_u8 {
            zones[usize::from((node + 1).saturating_sub(nodes_in_first))].push(json!({ "node": node }));
        }
        document["system"] = json!({ "master_standby": {} });
        document["network"]["zones"] = json!(zones);
        document["network"]["geography"] = json!({});
    })
}

fn calculated(scenario: &Scenario) -> f64 {
    of_scenario(scenario, Lang::En).answer().expect("a valid diagram").availability.down
}

/// Returns each block of the series as "name needed/all".
fn structure(scenario: &Scenario) -> Vec<String> {
    let root = of_scenario(scenario, Lang::En);
    root.blocks()
        .iter()
        .map(|block| format!("{} {}/{}", block.name, block.needed(), block.blocks().len().max(1)))
        .collect()
}

#[test]
fn the_diagram_has_the_tiers_that_requests_need() {
    let plain = ["Load balancers 1/2", "VIP takeover 1/1", "App servers 1/2", "A 1/1"];
    assert_eq!(structure(&service(|_| {})), plain);
    let optional = |skip: bool| {
        service(|document| {
            document["service"]["cache"] = json!({});
            document["service"]["dependency"] = json!({ "share_permille": 500 });
            document["service"]["app"]["fallbacks"] = json!({ "skip_dependency": skip });
        })
    };
    assert_eq!(structure(&optional(true)), plain, "the cache and a skipped dependency are not needed");
    let added = calculated(&optional(false)) - calculated(&optional(true));
    assert!(
        (0.0048..0.005).contains(&added),
        "half of the requests need a machine that is down 1 % of the time: {added}"
    );

    let loaded = |client_groups: u8, has_deep_checks: bool| {
        service(|document| {
            document["system"]["single_node"] = json!({ "read_us": 0 });
            document["clients"] = json!({ "sites": client_groups, "mean_gap_us": 1_000, "read_permille": 1_000 });
            document["service"]["load_balancers"]["check"] = json!({ "deep": has_deep_checks });
        })
    };
    assert_eq!(structure(&loaded(1, true))[2], "App servers 1/2");
    assert_eq!(structure(&loaded(2, true))[2], "App servers 2/2", "three busy workers need both servers");
    assert_eq!(structure(&loaded(2, false))[2..4], ["App servers 1/2", "Too few app servers 1/1"]);
    let (diagram, predicted) = (calculated(&loaded(2, false)), Prediction::usual(&loaded(2, false)).availability.down);
    assert!((diagram / predicted - 1.0).abs() < 0.02, "{diagram} and {predicted}");
    let manual = service(|document| document["ingress"] = json!({ "dns": { "check": null } }));
    assert_eq!(structure(&manual)[0], "Load balancers 1/1", "nothing moves the traffic");
}

#[test]
fn the_page_predicts_what_its_calculator_shows() {
    for name in ["crash", "two-proxies", "split-brain-prevented", "web-service"] {
        let scenario = parse(preset(name).expect("built in").json).expect("valid");
        let (diagram, predicted) = (calculated(&scenario), Prediction::usual(&scenario).availability.down);
        assert!((diagram / predicted - 1.0).abs() < 0.1, "{name}: {diagram} and {predicted}");
    }
}

#[test]
fn the_zone_with_the_majority_is_in_series() {
    assert_eq!(structure(&in_zones(2))[5..], ["Zone 1 1/1", "Zone 2 1/2"]);
    assert_eq!(structure(&in_zones(1))[5..], ["Zone 1 1/2", "Zone 2 1/2", "Zone 3 1/2"]);
    assert!(calculated(&in_zones(2)) > 2.0 * calculated(&in_zones(1)));
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn the_diagram_the_prediction_and_simulated_years_agree() {
    for (scenario, has_single_zone) in [(in_zones(2), true), (in_zones(1), false)] {
        let (assumed, expected) = (ReliabilityAssumptions::usual(&scenario), calculated(&scenario));
        let prediction = Prediction::of(&scenario, assumed.rates());
        let parts: Vec<_> = prediction.series.iter().map(|part| part.part).collect();
        assert_eq!(parts, [Series::Nodes, Series::LoadBalancers, Series::Apps, Series::Zones]);
        assert!((prediction.availability.down / expected - 1.0).abs() < 0.02, "{prediction:?} and {expected}");

        let measured = measure_all(&scenario, 1..3, 2);
        let model = system_model_of(&scenario, &measured, assumed);
        let study = Study { system_model: &model, seed: 1, years: 10_000 };
        let tally = study.run(1).expect("a valid model");
        let share = |us: u128| us as f64 / (10_000.0 * YEAR_US as f64);
        let simulated = share(tally.down_us.iter().sum());
        assert!((simulated / expected - 1.0).abs() < 0.05, "{simulated} in 10,000 years, and {expected}");
        assert_eq!(share(tally.down_us[Cause::Zone as usize]) > simulated / 2.0, has_single_zone);

        let history = study.history(tally.longest.expect("an outage")).expect("a valid model");
        let replayed = replay(&scenario, &measured, &history);
        assert_eq!(replayed.scenario.validate(), Ok(()));
        assert!(replayed.place_among_outages().is_some(), "the longest outage can be watched: {history:?}");
    }
}

/// Machines are down a third of the time, so that each tier has a large share in the result, and timers are slow, so that hundreds of
/// hours are quick to simulate.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_simulated_service_with_random_faults_is_as_available_as_its_diagram() {
    let scenario = service(|document| {
        let slow_us = 5_000_000;
        document["ingress"]["keepalived"] = json!({ "advert_us": slow_us, "track_script": null });
        document["service"]["load_balancers"]["check"] = json!({ "interval_us": slow_us, "fall": 1, "rise": 1 });
        document["clients"]["canary_us"] = json!(2 * slow_us);
        document["faults"] = json!({ "random": [{ "on": "all", "mttf_us": HOUR_US, "mttr_us": HOUR_US / 2 }] });
    });
    let until = SimTime::from_us(sample_or(300, 3_000) * HOUR_US);
    let mut run = Run::new(&scenario, 1);
    let mut recorder = MetricsRecorder::new(run.world().config());
    run.start(&mut recorder);
    run.run_until(until, &mut recorder);
    let (observed, expected) = (Observed::of(&recorder, until), calculated(&scenario));
    let tolerance = 3.0 * observed.standard_error.expect("many outages");
    println!("calculated {expected:.4}, simulated {:.4} ± {tolerance:.4}", observed.unavailability);
    assert!((observed.unavailability - expected).abs() < tolerance, "calculated {expected}, {observed:?}");
    assert!(observed.unavailability - tolerance > 1.0 / 3.0, "the tolerance rules out the database's own figure");
}
