//! HAProxy in front of a database, read replicas and a dependency without a database, from their YAML to their runs.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Router, Scenario, read, to_yaml};
use ha_lab_sim::SimTime;
use ha_lab_study::predict::{Series, tiers};
use ha_lab_systems::measure::Level;

/// Reads a scenario, and checks that it is written in a form that reads back the same.
fn scenario(yaml: &str) -> Scenario {
    let scenario = read(yaml).unwrap_or_else(|error| panic!("{error:?}"));
    let written = to_yaml(&scenario);
    assert_eq!(read(&written).ok().as_ref(), Some(&scenario), "{written}");
    scenario
}

fn is_up_at(player: &mut Player, seconds: u64) -> bool {
    player.seek(SimTime::from_us(seconds * 1_000_000));
    player.metrics_recorder().status(player.now()).is_some_and(|status| status.level == Level::Up)
}

#[test]
fn haproxy_finds_the_new_master_and_is_a_single_point_of_failure() {
    let yaml = "app: 2\nrouter: haproxy\ndatabase: 3\nevents:\n  - 5s: kill master\n  - 40s: kill haproxy\n";
    assert!(to_yaml(&scenario(yaml)).contains("router: haproxy\n"));
    let mut player = Player::new(scenario(yaml));
    assert_eq!([4, 8, 39, 50].map(|seconds| is_up_at(&mut player, seconds)), [true, false, true, false]);
}

#[test]
fn haproxy_takes_its_own_settings() {
    let scenario = scenario("app: 2\ndatabase: 3\nrouter:\n  haproxy: {nodes: [ha1, ha2], inter: 500ms, fall: 2}\n");
    let Router::Proxy(proxy) = scenario.router else { panic!("{:?}", scenario.router) };
    assert_eq!((proxy.proxies, proxy.check_us, proxy.fall, proxy.rise, proxy.deep), (2, 500_000, 2, 2, true));
    assert!(read("database: 3\nrouter: {haproxy: {balance: leastconn}}\n").is_err());
    assert_eq!(read("database: patroni\nrouter: haproxy\n").ok(), read("database: patroni\n").ok());
}

#[test]
fn read_replicas_carry_a_load_that_the_master_cannot_and_a_dead_one_is_left_out() {
    let yaml = |nodes| {
        format!("app: 4\nload: 300/s\ndatabase: {{{nodes}, read: 4ms, write: 5ms}}\nevents:\n  - 15s: kill C\n")
    };
    assert!(!is_up_at(&mut Player::new(scenario(&yaml("nodes: 3"))), 14));
    let replicated = scenario(&yaml("read_replicas: 2"));
    assert_eq!(replicated, scenario(&yaml("nodes: 3, read_replicas: true")));
    let mut player = Player::new(replicated);
    assert_eq!([14, 40].map(|seconds| is_up_at(&mut player, seconds)), [true, true]);
}

#[test]
fn read_replicas_need_a_master_with_standbys() {
    for database in ["{product: patroni, read_replicas: true}", "{product: redis-sentinel, read_replicas: [r1, r2]}"] {
        assert!(scenario(&format!("app: 2\ndatabase: {database}\n")).has_read_replicas(), "{database}");
    }
    for database in [
        "nodes: 1, read_replicas: true",
        "product: etcd, read_replicas: true",
        "nodes: 3, read_replicas: 2",
        "read_replicas: 0",
        "read_replicas: some",
    ] {
        assert!(read(&format!("database: {{{database}}}\n")).is_err(), "{database}");
    }
}

#[test]
fn a_slow_dependency_overloads_a_pool_until_a_bulkhead_and_a_fallback_are_set() {
    let scenario = scenario(
        "load_balancers: nginx\napp: 2\nload: 100/s\ndependency: {name: ads, share: 30%}\nevents:\n  - 5s: slow ads 100x\n  \
         - 20s: set dependency.bulkhead=2\n  - 20s: set app.fallbacks.skip_dependency=on\n",
    );
    assert!(to_yaml(&scenario).contains("set dependency.bulkhead"));
    assert!(!scenario.shape().stores_data && tiers(&scenario).iter().any(|tier| tier.part == Series::Dependency));
    let mut player = Player::new(scenario);
    assert_eq!([4, 19].map(|seconds| is_up_at(&mut player, seconds)), [true, false]);
    let settings = crate::advice::settings(&player);
    assert!(settings[0].pointer.contains("dependency"), "{settings:?}");
    assert!(is_up_at(&mut player, 35));
    assert!(read("app: {fallbacks: {skip_dependency: true}}\ndependency: true\n").unwrap().skips_dependency());
    assert!(read("app: {fallbacks: {stale_cache: true}}\n").is_err() && read("app: 2\ncache: true\n").is_err());
}
