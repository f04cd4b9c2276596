//! Checks the generator's tables against the lab's own lists, so that a new family, system or product has to be added to them.

use std::collections::BTreeSet;
use std::mem::discriminant;

use ha_lab_engine::families::PRODUCTS;
use ha_lab_engine::scenario::products::products;
use ha_lab_engine::scenario::{Scenario, Setup, read};
use ha_lab_systems::ha::Family;
use ha_lab_test_support::sampling::is_one_seed;

use crate::description::Description;
use crate::generator::{TURNS, generate_healthy, seeds_of_every_system};
use crate::kubernetes;
use crate::options::{
    APP_CALLS, APPS, CACHE, CHANGES, DATABASES, DEPENDENCY, ENVIRONMENT, EVENTS, INGRESSES, LAG_EVENTS,
    LAGGING_DATABASES, LAN, LOAD_BALANCERS, MULTI_WRITER_EVENTS, MULTI_WRITERS, RANDOM_FAULTS, ROUTERS,
};

#[test]
fn the_smallest_sample_of_generated_scenarios_has_every_family_and_system() {
    let sample: Vec<Scenario> = seeds_of_every_system(TURNS as u64)
        .into_iter()
        .map(|seed| generate_healthy(seed).scenario().unwrap())
        .collect();
    if is_one_seed() {
        return;
    }
    // The rules are about requests. `paper_raft.rs` generates the steps of the one family without clients.
    let paper_raft = read("database: {product: raft}").unwrap();
    assert!(!paper_raft.shape().has_clients);
    for family in Family::ALL {
        let has_family = |scenario: &Scenario| scenario.config(0).families().any(|own| own == family);
        assert!(sample.iter().chain([&paper_raft]).any(has_family), "add {family:?} to options.rs");
    }
    for system in Setup::all() {
        let has_system = |scenario: &Scenario| discriminant(&scenario.system) == discriminant(&system);
        assert!(sample.iter().any(has_system), "add {system:?} to options.rs");
    }
}

/// The generator leaves out what is invalid, so a misspelt option would otherwise go unnoticed.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn every_product_option_and_event_can_be_generated() {
    let service = [("load_balancers/nodes", "2"), ("app/nodes", "3"), ("database/standby/serves_reads", "true")];
    let tables = [ROUTERS, APPS, APP_CALLS, CACHE, DEPENDENCY, ENVIRONMENT, LAN, RANDOM_FAULTS, kubernetes::CLUSTER];
    let tables = (tables.iter().chain(INGRESSES).map(|table| ("", *table, &service[..])))
        .chain(
            DATABASES.iter().chain(LAGGING_DATABASES).chain(MULTI_WRITERS).map(|table| ("database/", *table, &[][..])),
        )
        .chain([("", kubernetes::ROLLOUTS_AND_TAINTS, &[("kubernetes/nodes", "3")][..])])
        .chain(LOAD_BALANCERS.iter().map(|table| ("load_balancers/", *table, &[][..])));
    let mut unlisted: BTreeSet<&str> = products().iter().map(|product| product.name.as_str()).chain(PRODUCTS).collect();
    let mut mistakes = Vec::new();
    for (prefix, table, context) in tables {
        for (path, value) in
            table.iter().flat_map(|(_, path, values)| values.split(" | ").map(move |value| (path, value)))
        {
            let mut description = Description::default();
            description.set(&format!("{prefix}{path}"), value);
            for (_, path, values) in table.iter().filter(|(percent, ..)| *percent == 100) {
                description.set(&format!("{prefix}{path}"), values.rsplit(" | ").next().unwrap_or(values));
            }
            for (path, value) in context {
                description.set(path, value);
            }
            mistakes.extend(description.scenario().err().map(|error| format!("{description}{error:?}")));
            unlisted.retain(|name| *path != "product" || *name != value);
        }
    }
    let systems = [
        "load_balancers: {product: nginx, keepalived: true}\ndatabase: {backup: on}\ncache: on\ndependency: on\n",
        "dns: true\napp: 2\ndatabase: patroni\nzones: [east, west]\n",
        "database: mysql-dual-master\nkeepalived: on\n",
        "kubernetes: 3\napp: 2\nzones: [east, west]\n",
    ];
    for template in EVENTS.iter().chain(CHANGES).chain(LAG_EVENTS).chain(MULTI_WRITER_EVENTS).chain(kubernetes::EVENTS)
    {
        let fill = |server| {
            let names = [("SERVER", server), ("SERVER", "B"), ("NODE", "A"), ("MACHINE", "C"), ("MACHINE", "B")];
            let others = [("ZONE", "east"), ("ZONE", "west"), ("FOR", "for 1s")];
            names
                .iter()
                .chain(&others)
                .chain(&[("HOST", "node-1"), ("HOST", "node-2"), ("POD", "app-1")])
                .fold((*template).to_owned(), |event, (word, name)| event.replacen(word, name, 1))
        };
        let is_valid =
            |event: String| systems.iter().any(|system| read(&format!("{system}events:\n- 5s: {event}")).is_ok());
        if !["A", "lb-1"].map(fill).into_iter().any(is_valid) {
            mistakes.push((*template).to_owned());
        }
    }
    assert!(mistakes.is_empty(), "{}", mistakes.join("\n\n"));
    assert!(unlisted.is_empty(), "add these products to options.rs: {unlisted:?}");
}
