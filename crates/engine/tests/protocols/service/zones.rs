//! Zones and regions: latencies, DNS and the global balancer, nearby replicas, home shards, and the built-in designs.

use ha_lab_engine::scenario::{Action, ActionError, Scenario, Target, parse, preset, read};
use ha_lab_sim::MachineId;
use ha_lab_systems::measure::{Degradation, Level};
use ha_lab_test_support::sampling::sample_or;
use serde_json::{Value, json};

use super::{Lab, merge};

fn built_in(name: &str) -> Scenario {
    parse(preset(name).unwrap().json).unwrap()
}

/// Starts a built-in scenario without its faults, and with the fields of `changes` merged in.
fn quiet(name: &str, changes: &Value) -> Lab {
    let mut document: Value = serde_json::from_str(preset(name).unwrap().json).unwrap();
    merge(&mut document, &json!({"faults": {"scheduled": []}}));
    merge(&mut document, changes);
    Lab::start(&parse(&document.to_string()).unwrap_or_else(|problems| panic!("{problems}")), 1)
}

/// Runs for two seconds, and returns the zones in which any of the machines has served a call.
fn busy_zones(lab: &mut Lab, machines: &[MachineId]) -> Vec<u8> {
    let (before, after) = (lab.total(), lab.wait(2).total());
    let has_served = |id: &&MachineId| after.calls_to(&[**id]).served > before.calls_to(&[**id]).served;
    let placement = lab.run.world().config().placement.as_ref().unwrap();
    let mut zones: Vec<u8> = machines.iter().filter(has_served).filter_map(|id| placement.zone(*id)).collect();
    zones.dedup();
    zones
}

fn serving_zones(lab: &mut Lab) -> Vec<u8> {
    let apps = lab.run.layout().service.apps.clone();
    busy_zones(lab, &apps)
}

fn write_latency_us(lab: &mut Lab) -> u64 {
    lab.wait(5).metrics().write_response.unwrap().median_us
}

#[test]
fn losing_the_majority_stops_two_zones_and_not_three() {
    let (two, three, runs) = (built_in("two-zones"), built_in("three-zones"), sample_or(3, 100));
    let shows_effect = |seed: &u64| {
        let (mut two, mut three) = (Lab::start(&two, *seed), Lab::start(&three, *seed));
        let stays_down = two.wait(39).level() == Level::Down && two.metrics().failovers == 0;
        let recovers = three.wait(20).level() == Level::Up && three.metrics().failovers == 1;
        let both_end_well =
            [two.wait(21), three.wait(40)].iter().all(|lab| (lab.level(), lab.metrics().writes.lost) == (Level::Up, 0));
        stays_down && recovers && both_end_well
    };
    let shown = (0..runs).filter(shows_effect).count() as u64;
    println!("{shown} of {runs} seeds");
    assert!(100 * shown >= 95 * runs, "{shown} of {runs} seeds");
}

#[test]
fn a_witness_in_a_third_zone_lets_two_zones_fail_over() {
    for (witness_zone, level) in [(0, Level::Down), (2, Level::Up)] {
        let mut zones = json!([[{"node": 0}], [{"node": 1}], []]);
        zones[witness_zone].as_array_mut().unwrap().push(json!("witness"));
        let system = json!({"master_standby": {"standbys": 1, "replication": {"mode": "async"}}});
        let mut lab = quiet("two-zones", &json!({"system": system, "network": {"zones": zones}}));
        assert_eq!(lab.wait(2).act(&Action::ZoneDown { zone: 0 }).wait(10).level(), level);
    }
}

#[test]
fn two_cities_survive_a_zone_by_themselves_and_a_city_with_an_operator() {
    let mut lab = quiet("two-cities", &json!({}));
    assert_eq!(lab.wait(5).act(&Action::ZoneDown { zone: 0 }).wait(15).level(), Level::Up);
    assert_eq!((serving_zones(&mut lab), lab.metrics().writes.lost), (vec![1], 0));

    let mut lab = Lab::start(&built_in("two-cities"), 1);
    assert_eq!((lab.wait(29).level(), lab.metrics().failovers), (Level::Down, 0));
    assert_eq!((lab.wait(10).level(), serving_zones(&mut lab)), (Level::Up, vec![2]));
    assert!(lab.metrics().writes.lost > 0 && lab.run.skipped().is_empty());
}

#[test]
fn the_loss_of_an_active_region_affects_only_its_own_users() {
    let mut lab = Lab::start(&built_in("active-active"), 1);
    let now = lab.wait(13).now();
    assert_eq!(lab.recorder.status(now).unwrap().degradation, Some(Degradation::ClientGroups(0b01)));
    assert_eq!((lab.wait(15).level(), serving_zones(&mut lab)), (Level::Up, vec![1]));
    assert!(lab.recorder.outages().iter().all(|outage| outage.shard == 0));
    assert!(lab.metrics().probes.outages > 0 && lab.metrics().writes.lost > 0);
}

#[test]
fn home_shards_keep_requests_in_their_region() {
    let slowest_write_us = |changes| quiet("active-active", &changes).wait(5).metrics().write_response.unwrap().p99_us;
    let round_trip_us = 30_000;
    assert!(slowest_write_us(json!({})) < round_trip_us);
    assert!(slowest_write_us(json!({"service": {"cache": {}}})) < round_trip_us);
    assert!(slowest_write_us(json!({"clients": {"home_shards": false}})) > round_trip_us);
}

#[test]
fn every_shard_has_a_client_group_and_every_group_a_shard() {
    let users = |changes: Value| {
        let config = quiet("active-active", &changes).run.world().config().clone();
        let users = |shard| {
            (0..config.clients.client_groups).filter(|client_group| config.uses_shard(*client_group, shard)).collect()
        };
        (0..config.shards()).map(users).collect::<Vec<Vec<u8>>>()
    };
    let placed = |zones: Value| json!({"network": {"zones": zones}});
    assert_eq!(users(json!({})), [[0], [1]]);
    assert_eq!(users(placed(json!([[{"site": 1}, {"node": 0}], [{"site": 0}, {"node": 1}], []]))), [[1], [0]]);
    assert_eq!(users(placed(json!([[{"site": 0}, {"site": 1}, {"node": 0}], [{"node": 1}], []]))), [[0, 1], [0, 1]]);
    assert_eq!(users(json!({"network": {"geography": null}})), [[0, 1], [0, 1]]);
}

#[test]
fn a_synchronous_write_pays_the_round_trip_to_the_nearest_standby() {
    let far = json!({"network": {"geography": {"links": [{"between": [0, 1], "latency_us": 30_000}]}}});
    let mut all_far = far.clone();
    merge(&mut all_far, &json!({"network": {"geography": {"between_zones_us": 20_000}}}));
    let [near, far, all_far] = [json!({}), far, all_far].map(|mut changes| {
        merge(&mut changes, &json!({"ingress": {"global_balancer": {"steering": "failover"}}}));
        write_latency_us(&mut quiet("three-zones", &changes))
    });
    assert!(far.abs_diff(near) < 1_000, "{near} and {far}");
    assert!((all_far - near).abs_diff(2 * 19_000) < 2_000, "{near} and {all_far}");
}

#[test]
fn a_request_through_a_global_balancer_pays_the_round_trip_to_its_region() {
    let latency_us = |ingress: &str, east: &str, west: &str| {
        let yaml = format!(
            "{ingress}: true\nload_balancers: 1\napp: 1\nlatency: {{between_regions: 100ms}}\n\
             zones: {{east: {{region: e, machines: [{east}]}}, west: {{region: w, machines: [{west}]}}}}"
        );
        write_latency_us(&mut Lab::start(&read(&yaml).unwrap(), 1))
    };
    let near = latency_us("global_balancer", "", "clients, lb-1, app-1");
    assert!(near < 50_000, "{near}");
    for (ingress, east) in [("global_balancer", "clients"), ("global_balancer", "clients, gslb"), ("dns", "clients")] {
        let far = latency_us(ingress, east, "lb-1, app-1");
        assert!(far.abs_diff(near + 200_000) < 20_000, "{ingress} with {east}: {near} and {far}");
    }
}

#[test]
fn health_checks_move_the_traffic_away_from_a_zone_and_back() {
    for (steering, before, after) in [("nearest", vec![0, 1, 2], vec![1, 2]), ("failover", vec![0], vec![1])] {
        let mut lab = quiet("three-zones", &json!({"ingress": {"global_balancer": {"steering": steering}}}));
        assert_eq!(serving_zones(&mut lab), before);
        assert_eq!(serving_zones(lab.act(&Action::ZoneDown { zone: 0 }).wait(10)), after);
        assert_eq!(lab.level(), Level::Up);
        assert_eq!(serving_zones(lab.act(&Action::ZoneUp { zone: 0 }).wait(10)), before);
    }
}

#[test]
fn without_health_checks_only_the_operator_moves_the_traffic() {
    let mut lab = quiet("three-zones", &json!({"ingress": {"global_balancer": {"check": null}}}));
    assert_eq!(lab.wait(1).act(&Action::ZoneDown { zone: 2 }).wait(10).level(), Level::Degraded);
    let to_second = Action::MoveTraffic { zone: Some(1) };
    assert_eq!((lab.act(&to_second).wait(5).level(), serving_zones(&mut lab)), (Level::Up, vec![1]));
    assert_eq!(lab.run.can(&to_second), Err(ActionError::SoAlready));
    lab.act(&Action::ZoneUp { zone: 2 }).wait(5).act(&Action::MoveTraffic { zone: None });
    assert_eq!(serving_zones(&mut lab), [0, 1, 2]);
}

#[test]
fn clients_follow_dns_when_their_answer_expires() {
    let mut lab = quiet("two-cities", &json!({"ingress": {"dns": {"steering": "failover", "ttl_us": 20_000_000}}}));
    lab.wait(1).act(&Action::MoveTraffic { zone: Some(2) }).wait(1);
    assert_ne!(serving_zones(&mut lab), [2]);
    assert_eq!(serving_zones(lab.wait(17)), [2]);
    // Without DNS, clients keep their last answer.
    assert_eq!(lab.act(&Action::MachineCrash { on: Target::Ingress }).wait(25).failed(), 0);
}

#[test]
fn dns_answers_with_the_region_of_the_lowest_latency() {
    let zones = json!([[{"app": 0}], [{"app": 1}], [{"site": 0}, {"site": 1}]]);
    let regions = json!([{"region": "far"}, {"region": "near"}, {"region": "users"}]);
    let geography = json!({"zones": regions, "links": [{"between": [2, 1], "latency_us": 10_000}]});
    let changes = json!({
        "ingress": {"dns": {"ttl_us": 100_000}},
        "service": {"load_balancers": null, "app": {"nodes": 2}},
        "network": {"zones": zones, "geography": geography},
    });
    assert_eq!(serving_zones(&mut quiet("two-zones", &changes)), [1]);
}

#[test]
fn an_app_server_uses_the_nearest_proxy_or_replica_that_works() {
    let zones = json!([[{"node": 0}, {"node": 2}, {"proxy": 0}], [{"app": 0}, {"node": 1}, {"proxy": 1}]]);
    for (router, nearest) in
        [(json!("discovery"), Target::Node(1)), (json!({"proxy": {"proxies": 2}}), Target::Proxy(1))]
    {
        let mut changes = json!({
            "system": {"master_standby": {"standby": {"serves_reads": true}}},
            "router": router,
            "service": {"load_balancers": null, "app": {"nodes": 1}},
            "clients": {"read_permille": 1000, "reads_anywhere": true},
            "network": {"zones": zones, "geography": {"between_zones_us": 20_000}},
        });
        if nearest == Target::Node(1) {
            changes["network"]["zones"][0].as_array_mut().unwrap().pop();
            changes["network"]["zones"][1].as_array_mut().unwrap().pop();
        }
        let mut lab = quiet("two-zones", &changes);
        let layout = lab.run.layout();
        let called = if layout.proxies.is_empty() { layout.data.clone() } else { layout.proxies.clone() };
        assert_eq!(busy_zones(&mut lab, &called), [1]);
        assert!(lab.metrics().read_response.unwrap().p99_us < 40_000, "no read crosses the link");
        assert_eq!(busy_zones(lab.act(&Action::MachineCrash { on: nearest }).wait(5), &called), [0]);
        assert_eq!(busy_zones(lab.act(&Action::Restart { on: nearest }).wait(10), &called), [1]);
    }
}

#[test]
fn an_added_node_joins_the_zone_with_the_fewest_and_shares_its_faults() {
    let mut lab = quiet("two-zones", &json!({}));
    lab.wait(1).act(&Action::CutZones { between: (0, 1) }).act(&Action::AddNode).wait(1);
    let [master, added] = [0, 3].map(|index| lab.run.resolve(Target::Node(index)).unwrap());
    assert_eq!(lab.run.world().config().placement.as_ref().unwrap().zone(added), Some(1));
    assert!(!lab.run.world().network().passes(master, added));
    assert!(lab.act(&Action::MendZones { between: (0, 1) }).run.world().network().passes(master, added));
    assert!(!lab.wait(1).act(&Action::ZoneDown { zone: 1 }).run.world().machine(added).status().has_process());
}

#[test]
fn a_bad_canary_fails_its_share_of_the_requests_until_it_is_rolled_back() {
    let balancers = json!({"strategy": "weighted", "weights": [9, 9, 2], "retries": null});
    let mut lab = quiet("one-zone", &json!({"service": {"load_balancers": balancers}, "clients": {"attempts": 1}}));
    let on = Target::App(2);
    let requests = lab.act(&Action::BadCanary { on }).wait(10).metrics().availability.requests.unwrap();
    assert_eq!((100 * requests.good + requests.all / 2) / requests.all, 90, "{requests:?}");
    assert_eq!(lab.act(&Action::ProcessCrash { on }).act(&Action::Restart { on }).wait(10).level(), Level::Degraded);
    assert_eq!(lab.act(&Action::RollBack).wait(3).level(), Level::Up);
}
