//! The typical deployments of the product tables, with settings under the products' own names.

use ha_lab_engine::scenario::products::{product, products};
use ha_lab_systems::ha::note::{Note, StepDown};

use super::{Outcome, Setup, node};

fn deployment(name: &str, settings: &[(&str, &str)]) -> Setup {
    let product = product(name).expect("a product");
    let typical = product.deployment(product.typical_nodes()).expect("the typical size is valid");
    Setup { document: product.apply(&typical, settings).expect("valid settings").document, faults: Vec::new() }
}

fn demotions(run: &Outcome) -> Vec<(f64, StepDown)> {
    let demotion = |(at, machine, note): &(f64, usize, Note)| match note {
        Note::SteppedDown { why, .. } if *machine == 0 => Some((*at, *why)),
        _ => None,
    };
    run.notes.iter().filter_map(demotion).collect()
}

#[test]
fn every_deployment_recovers_from_a_crash_within_its_duration() {
    for product in products() {
        let setup = deployment(&product.name, &[]);
        let seconds = setup.document["until_us"].as_u64().expect("a duration") / 1_000_000;
        let run = setup.at(10.0, "machine_crash", node(0)).run(seconds, 1);
        let outages = run.recorder.outages();
        let recovered = 10.0 + run.downtime();
        assert!(!outages.is_empty() && recovered < 0.7 * seconds as f64, "{}: {:?}", product.name, run.outages());
        assert_eq!(run.metrics().writes.lost, 0, "{}", product.name);
    }
}

/// Patroni's `docs/dcs_failsafe_mode.rst`: the primary continues while all members answer. It is demoted in the next loop after
/// one of them stops, and doesn't recover until the DCS does.
#[test]
fn failsafe_mode_keeps_the_primary_until_a_replica_dies_too() {
    let setup = deployment("patroni", &[("ttl", "30s"), ("failsafe_mode", "true")]).etcd(15.0, "machine_crash");
    assert!(setup.runs(120).all(|run| run.outages().is_empty() && demotions(&run).is_empty()));
    let setup = setup.at(75.0, "machine_crash", node(2));
    for run in setup.runs(120) {
        let demotions = demotions(&run);
        assert!(
            matches!(demotions[..], [(at, StepDown::StandbyUnreachable)] if (75.0..88.1).contains(&at)),
            "{demotions:?}"
        );
        assert!(run.promotions().is_empty() && run.downtime() > 119.0 - demotions[0].0);
    }
    let run = setup.etcd(110.0, "restart").run(200, 1);
    assert!(matches!(run.promotions()[..], [(at, _)] if at > 110.0), "{:?}", run.promotions());
    assert_eq!(run.metrics().writes.lost, 0);
}

#[test]
fn without_failsafe_mode_the_primary_is_demoted_before_its_lock_expires() {
    let setup = deployment("patroni", &[("ttl", "30s")]).etcd(15.0, "machine_crash");
    for run in setup.at(75.0, "machine_crash", node(2)).runs(120) {
        let demotions = demotions(&run);
        assert!(matches!(demotions[..], [(at, _)] if (25.0..35.1).contains(&at)), "{demotions:?}");
        assert!(run.promotions().is_empty() && run.downtime() > 84.0);
    }
}

#[test]
fn synchronous_mode_loses_no_write_and_strict_mode_blocks_without_replicas() {
    let lost = |mode| {
        let cut = |to| serde_json::json!({ "cut": { "from": node(0), "to": node(to) } });
        let setup = deployment("patroni", &[("synchronous_mode", mode)]).act(20.0, &cut(1)).act(20.0, &cut(2));
        setup.at(22.0, "machine_crash", node(0)).run(90, 1).metrics().writes.lost
    };
    assert!(lost("off") > 0 && lost("on") == 0 && lost("quorum") == 0);
    for mode in ["on", "quorum"] {
        let downtime = |strict| {
            let setup = deployment("patroni", &[("synchronous_mode", mode), ("synchronous_mode_strict", strict)]);
            setup.at(20.0, "machine_crash", node(1)).at(20.0, "machine_crash", node(2)).run(90, 1).downtime()
        };
        assert!(downtime("false") < 41.0 && downtime("true") > 65.0, "{mode}");
    }
}
