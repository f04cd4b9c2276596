//! Tests how a prediction depends on each input.

use ha_lab_engine::scenario::{
    Cluster, DataPath, Dns, Fencing, Lease, MasterStandby, Proxy, RandomFaults, RandomKind, ReplicationMode, Router,
    Setup, SilenceLimit, SingleNode,
};

use super::*;

const SECOND_US: u64 = 1_000_000;

fn predict(change: impl FnOnce(&mut Scenario, &mut MasterStandby)) -> Prediction {
    let (mut scenario, mut pair) = (Scenario::default(), MasterStandby::default());
    scenario.faults.random = vec![RandomFaults { mttf_us: 86_400 * SECOND_US, ..RandomFaults::default() }];
    change(&mut scenario, &mut pair);
    if matches!(scenario.system, Setup::MasterStandby(_)) {
        scenario.system = Setup::MasterStandby(pair);
    }
    Prediction::of(&scenario, Rates::NEVER)
}

fn seconds(prediction: &Prediction, phase: PredictedPhase) -> f64 {
    prediction.failover.iter().filter(|step| step.phase == phase).map(Step::us).sum::<f64>() / 1e6
}

#[test]
fn three_missed_heartbeats_take_two_and_a_half_intervals_and_a_trip() {
    let three = predict(|_, _| ());
    assert!((seconds(&three, PredictedPhase::Detect) - 2.65).abs() < 1e-9);
    let six = predict(|_, pair| pair.detection.limit = SilenceLimit::Missed { heartbeats: 6 });
    assert!((six.failover_us().unwrap() - three.failover_us().unwrap() - 3e6).abs() < 1.0);
    assert!(six.availability.down > three.availability.down);
}

#[test]
fn fencing_waits_only_for_the_rest_of_the_lease() {
    let leased = |length_us| {
        let lease = Some(Lease { length_us, drift_ppm: 0 });
        predict(|_, pair| pair.fencing = Fencing { lease, ..Fencing::default() })
    };
    assert!(
        seconds(&leased(3 * SECOND_US), PredictedPhase::Fence).abs() < 1e-9,
        "the lease expires before the master is suspected"
    );
    let ten = seconds(&leased(10 * SECOND_US), PredictedPhase::Fence);
    assert!((6.0..7.0).contains(&ten), "{ten}");
}

#[test]
fn both_of_two_client_groups_must_resolve_the_name_again() {
    let with_dns = |client_groups| {
        predict(|scenario, _| {
            scenario.router = Router::Dns(Dns { ttl_us: 60 * SECOND_US });
            scenario.clients.client_groups = client_groups;
        })
    };
    let difference = seconds(&with_dns(2), PredictedPhase::Redirect) - seconds(&with_dns(1), PredictedPhase::Redirect);
    assert!((difference - 10.0).abs() < 1e-6, "two thirds of a minute, not half of it: {difference}");
    let broken = |checked: &&CheckedAssumption| checked.broken == Some(Violation::Configured);
    let broken: Vec<_> = with_dns(2).premises.iter().filter(broken).map(|checked| checked.assumption).collect();
    assert_eq!(broken, [Assumption::ShortCaches]);
}

#[test]
fn boot_time_is_added_to_the_repair_time() {
    let mut scenario = Scenario::default();
    scenario.faults.random = vec![RandomFaults { mttf_us: 300 * SECOND_US, ..RandomFaults::default() }];
    let machine = Rates::of(&scenario, Class::Data).unwrap();
    // (300 + 30)·e^(3/300) − 300.
    assert!((machine.mttr_us / 1e6 - 33.316_55).abs() < 1e-4, "{machine:?}");
    scenario.faults.random[0].kind = RandomKind::Freeze;
    let frozen = Rates::of(&scenario, Class::Data).unwrap();
    assert!((frozen.mttr_us - 30e6).abs() < 1.0, "a frozen machine resumes without booting");
    assert_eq!(Rates::of(&scenario, Class::Proxies), None);
}

#[test]
fn redundancy_raises_availability_and_a_proxy_is_in_series() {
    let single = predict(|scenario, _| scenario.system = Setup::SingleNode(SingleNode::default()));
    let pair = |mode| {
        predict(|_, pair| {
            pair.standbys = 1;
            pair.replication.mode = mode;
        })
    };
    assert!(pair(ReplicationMode::Async).availability.down < single.availability.down / 2.0);
    // A master that waits for its only standby needs both nodes.
    assert!(pair(ReplicationMode::SemiSync { standbys: 1 }).availability.down > single.availability.down);
    let all_fail = predict(|scenario, _| scenario.faults.random[0].on = Class::All);
    let two = predict(|scenario, _| {
        scenario.faults.random[0].on = Class::All;
        scenario.router = Router::Proxy(Proxy { proxies: 2, ..Proxy::default() });
    });
    let perfect = predict(|_, _| ());
    let proxy_down = all_fail.availability.down - perfect.availability.down;
    assert!((proxy_down / all_fail.rates.share().down - 1.0).abs() < 0.01, "one proxy is as bad as one node");
    assert!(perfect.availability.down < two.availability.down && two.availability.down < all_fail.availability.down);
}

/// In the chain, a machine that keeps failing during boot returns after a billion hours.
#[test]
fn a_machine_that_keeps_failing_during_boot_has_a_finite_prediction() {
    let cluster = Scenario { system: Setup::Cluster(Cluster::default()), ..Scenario::default() };
    let pool = Scenario { system: Setup::Pool(ha_lab_engine::scenario::Pool::default()), ..Scenario::default() };
    for mut scenario in [Scenario::default(), cluster, pool] {
        let often = RandomFaults { on: Class::All, mttf_us: 1_000, ..RandomFaults::default() };
        scenario.faults.random = vec![often.clone(), RandomFaults { kind: RandomKind::ProcessCrash, ..often }];
        let prediction = Prediction::of(&scenario, Rates::NEVER);
        assert!(prediction.availability.up < 1e-6, "{:?}", prediction.availability);
        assert!(prediction.outages_per_year.is_finite());
    }
}

/// If both nodes must have every write, the standby is promoted quickly but writes wait for the repair.
#[test]
fn a_promotion_that_cannot_write_is_not_a_failover() {
    let pair = |standbys, mode| {
        predict(|_, pair| {
            pair.standbys = standbys;
            pair.replication.mode = mode;
        })
    };
    assert_eq!(pair(1, ReplicationMode::Sync).failover_us(), None);
    assert!(pair(2, ReplicationMode::Sync).failover_us().is_some());
    assert!(pair(1, ReplicationMode::Async).failover_us().is_some());
}

/// As in the metrics recorder, outages are counted over all shards, but their length is that of one shard.
#[test]
fn outage_length_does_not_depend_on_the_number_of_shards() {
    let with = |shards| {
        let mut cluster = Cluster::default();
        if let DataPath::Workers(workers) = &mut cluster.data {
            workers.shards = shards;
        }
        let scenario = Scenario { system: Setup::Cluster(cluster), ..Scenario::default() };
        Prediction::of(&scenario, Rates { mttf_us: 3_600e6, mttr_us: 60e6 })
    };
    let (one, four) = (with(1), with(4));
    assert!((four.outages_per_year / one.outages_per_year - 4.0).abs() < 1e-9);
    assert_eq!(four.availability, one.availability);
    assert!((four.outage_us().unwrap() - one.outage_us().unwrap()).abs() < 1.0);
}

#[test]
fn a_planned_switchover_does_not_count_as_a_failover() {
    let observed = |name| {
        let scenario = ha_lab_engine::scenario::parse(ha_lab_engine::scenario::preset(name).unwrap().json).unwrap();
        let mut run = ha_lab_engine::scenario::Run::new(&scenario, scenario.seed);
        let mut recorder = ha_lab_systems::measure::MetricsRecorder::new(run.world().config());
        run.start(&mut recorder);
        run.run_until(ha_lab_sim::SimTime::from_us(scenario.until_us), &mut recorder);
        Observed::of(&recorder, run.now())
    };
    let planned = observed("planned-switchover");
    assert_eq!((planned.outages, planned.failovers, planned.failover_us), (2, 0, None));
    assert_eq!(observed("crash").failovers, 1);
}

#[test]
fn members_that_stay_down_do_not_count() {
    let with_down = |down: &[u8]| {
        let cluster = Cluster { members: 5, data: DataPath::ThroughTheLog, ..Cluster::default() };
        let mut scenario = Scenario { system: Setup::Cluster(cluster), ..Scenario::default() };
        scenario.machines.down = down.iter().copied().map(Target::Node).collect();
        Prediction::assuming(&scenario, Rates { mttf_us: 1_000.0 * HOUR_US, mttr_us: HOUR_US }, false)
    };
    assert!(with_down(&[4]).failover_us().is_some());
    let three = with_down(&[3, 4]);
    assert_eq!(three.failover_us(), None);
    assert!((three.availability.down / 0.003 - 1.0).abs() < 0.01, "all three are needed: {:?}", three.availability);
    assert_eq!(with_down(&[2, 3, 4]).availability, Share { up: 0.0, down: 1.0 });
}

#[test]
fn each_move_of_a_virtual_ip_between_servers_is_an_outage() {
    let scenario = ha_lab_engine::scenario::read("keepalived: {on_servers: true}\napp: 2").unwrap();
    let ha_lab_engine::scenario::Theory::KOfN(servers) = scenario.system.theory() else { panic!("a pool") };
    let predicted = super::pool::pool(&scenario, servers, Rates { mttf_us: 1e12, mttr_us: 1e8 });
    // A backup waits three advertisements and its skew time, from one that is half an interval old.
    let outage_s = predicted.share.down * 1e6;
    assert!((3.0..3.3).contains(&outage_s), "{outage_s}");
}

#[test]
fn keepaliveds_takeover_follows_its_master_down_timer() {
    let takeover_s = |settings: &str| {
        let text = format!("database: 3\nload_balancers: {{keepalived: {{{settings}}}}}");
        entry_takeover_us(&ha_lab_engine::scenario::read(&text).unwrap()) / 1e6
    };
    let usual = takeover_s("advert_int: 1s");
    // In VRRP version 2, the skew doesn't grow with the interval.
    assert!((takeover_s("advert_int: 11s") - usual - 25.0).abs() < 1e-9);
    assert!((takeover_s("down_timer_adverts: 5") - usual - 2.0).abs() < 1e-9);
}

#[test]
fn a_pool_needs_more_workers_under_a_rate_limit() {
    let text = "app: {nodes: 4, rate_limit: {per_second: 4}}\nload: 10/s";
    let scenario = ha_lab_engine::scenario::read(text).unwrap();
    assert!(matches!(Prediction::of(&scenario, Rates::NEVER).model, Model::KOfN { nodes: 4, needed: 3 }));
    assert_eq!(crate::projection::shape(&scenario).needed, 3);
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_mongodb_failover_includes_its_waits_for_a_silent_primary() {
    for settings in ["w: majority", "w: 1", "arbiters: 1", "w: 1, electionTimeoutMillis: 5000"] {
        let scenario = ha_lab_engine::scenario::read(&format!("database: {{product: mongodb, {settings}}}")).unwrap();
        let runs = crate::failover::measure_all(&scenario, 1..61, 1);
        let mean_us = runs.iter().map(|run| run.outage_us.unwrap() as f64).sum::<f64>() / runs.len() as f64;
        let predicted_us = Prediction::of(&scenario, Rates::NEVER).failover_us().unwrap();
        assert!((predicted_us / mean_us - 1.0).abs() < 0.15, "{settings}: {predicted_us} and {mean_us}");
    }
}
