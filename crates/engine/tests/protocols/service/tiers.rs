//! Each tier is optional, and the service recovers from the loss of a machine in any of them.

use ha_lab_engine::scenario::{Action, Target};
use ha_lab_systems::measure::Level;
use serde_json::json;

use super::{Lab, web_service};

#[test]
fn a_failover_of_any_data_system_reaches_the_clients_and_ends() {
    let systems = [
        json!({}),
        json!({"router": {"proxy": {}}}),
        json!({"router": "vip"}),
        json!({"router": {"dns": {}}}),
        json!({"system": {"cluster": {"data": "through_the_log"}}}),
        json!({"system": {"master_standby": {"decision": {"manager": {}}}}, "router": {"proxy": {}}}),
        json!({"system": {"master_standby": {"decision": {"sentinels": {"down_after_us": 3_000_000}}}}}),
        json!({"system": {"cluster": {"data": {"workers": {}}}}, "router": {"proxy": {}}}),
    ];
    for system in systems {
        let mut lab = Lab::start(&web_service(&system), 1);
        assert_eq!((lab.wait(10).failed(), lab.level()), (0, Level::Up), "{system}");
        lab.act(&Action::MachineCrash { on: Target::Node(0) }).wait(40);
        let failed = lab.failed();
        assert!(failed > 0, "{system}");
        assert_eq!((lab.wait(10).failed(), lab.level()), (failed, Level::Up), "{system}");
    }
}

#[test]
fn every_ingress_moves_the_clients_away_from_a_dead_machine() {
    let fronts = [
        (json!({}), Target::LoadBalancer(0)),
        (json!({"load_balancers": null}), Target::App(0)),
        (json!(null), Target::Proxy(0)),
    ];
    for ingress in ["keepalived", "dns", "global_balancer"] {
        for (service, on) in fronts.clone() {
            let changes = json!({"ingress": {ingress: {}}, "service": service, "router": {"proxy": {"proxies": 2}}});
            let mut lab = Lab::start(&web_service(&changes), 1);
            assert_eq!(lab.wait(5).failed(), 0, "{changes}");
            let failed = lab.act(&Action::MachineCrash { on }).wait(25).failed();
            assert_eq!((lab.wait(15).failed(), lab.level()), (failed, Level::Up), "{changes}");
            assert!(lab.metrics().probes.downtime_us < 17_000_000, "{changes}");
        }
    }
}

#[test]
fn the_cache_answers_most_reads_without_making_them_stale() {
    let mut lab = Lab::start(&web_service(&json!({"clients": {"read_permille": 950}})), 1);
    let cache = lab.wait(60).total().calls_to(&lab.run.layout().service.caches);
    assert!(cache.served > 4 * cache.misses && cache.misses > 0, "{cache:?}");
    assert_eq!(lab.metrics().reads.stale, 0);
}

#[test]
fn a_zone_link_can_be_cut_and_mended() {
    let zones = json!([[{"node": 0}], [{"node": 1}, {"node": 2}]]);
    let network = json!({"zones": zones, "geography": {"between_zones_us": 20_000}});
    let changes = json!({"service": null, "ingress": null, "system": {"cluster": {"data": "through_the_log"}}, "network": network});
    let mut lab = Lab::start(&web_service(&changes), 1);
    assert!(
        lab.wait(10).recorder.responses()[0].percentiles().unwrap().median_us > 50_000,
        "a write crosses the link twice"
    );
    lab.act(&Action::CutZones { between: (1, 0) }).wait(20);
    assert_ne!(lab.run.resolve(Target::Leader), lab.run.resolve(Target::Node(0)));
    assert_eq!(lab.act(&Action::MendZones { between: (0, 1) }).wait(10).level(), Level::Up);
}
