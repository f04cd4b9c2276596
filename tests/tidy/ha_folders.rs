//! Enforces which modules of `ha` may use which. `ARCHITECTURE.md` explains the rules.

use std::collections::BTreeMap;

use crate::assert_none;
use crate::source::{code, files, items_under, relative};

const HA: &str = "crates/systems/src/ha/";
const FOLDERS: [&str; 5] = ["vocabulary", "parts", "architectures", "tiers", "products"];

/// The modules that the files below a path may use, beyond those that `is_always_allowed` names.
const ALLOWED: &[(&str, &[&str])] = &[
    // Its enums hold the messages, notes and options of these modules.
    ("vocabulary/", &["log", "own_value", "protection", "script", "voter"]),
    ("vocabulary/", &["manager", "paper_raft", "pool", "ingress", "kubernetes", "service", "patroni", "sentinel"]),
    ("vocabulary/", &["group_replication"]),
    // A disk holds the durable state of any process.
    ("parts/durable", &["manager", "paper_raft", "kubernetes", "sentinel"]),
    ("parts/early_timer", &["manager"]),
    ("parts/fencing", &["hooks"]),
    ("parts/script", &["master_standby"]),
    ("parts/voter", &["hooks"]),
    ("parts/caller", &["service"]),
    ("parts/protection", &["pool", "service"]),
    ("parts/route", &["pool", "ingress", "service", "mongodb", "zookeeper"]),
    ("architectures/master_standby", &["hooks"]),
    ("architectures/manager/member", &["mongodb", "zookeeper"]),
    ("architectures/manager/registry", &["kafka", "patroni"]),
    ("architectures/shards", &["kafka", "patroni"]),
    // A pool's balancer and workers are also a service's load balancers and side servers.
    ("architectures/pool", &["ingress", "kubernetes", "service", "haproxy"]),
    ("tiers/", &["pool"]),
    ("tiers/router", &["haproxy", "orchestrator"]),
    (
        "products/hooks",
        &[
            "master_standby",
            "group_replication",
            "kafka",
            "mha",
            "mysql",
            "orchestrator",
            "pacemaker",
            "patroni",
            "redis",
        ],
    ),
    ("products/product", &["patroni"]),
    ("products/group_replication", &["master_standby"]),
    ("products/haproxy", &["pool", "service"]),
    ("products/kafka", &["master_standby", "manager"]),
    ("products/mha", &["master_standby"]),
    ("products/mongodb", &["manager"]),
    ("products/mysql", &["master_standby"]),
    ("products/orchestrator", &["master_standby", "mysql"]),
    ("products/pacemaker", &["master_standby"]),
    ("products/patroni", &["master_standby", "manager", "shards"]),
    ("products/redis", &["master_standby", "sentinel"]),
    ("products/zookeeper", &["manager"]),
];

/// Returns the folder and the module of a path below `ha`.
fn module_of(path: &str) -> Option<(&str, &str)> {
    let mut segments = path.trim_end_matches(".rs").split('/');
    Some((segments.next().filter(|folder| FOLDERS.contains(folder))?, segments.next().filter(|name| *name != "mod")?))
}

fn is_always_allowed((folder, module): (&str, &str), (used_folder, used): (&str, &str)) -> bool {
    match used_folder {
        "vocabulary" => true,
        "parts" => folder != "vocabulary",
        "products" => used == "product" || used == module,
        _ => used_folder == folder,
    }
}

/// Returns the path below `ha` and the code of each file.
fn sources() -> Vec<(String, String)> {
    files(HA, &["rs"]).map(|file| (relative(&file)[HA.len()..].to_owned(), code(&file))).collect()
}

/// Returns each use of a module that needs an entry in `ALLOWED`: the file, the line and the module.
fn restricted_uses(sources: &[(String, String)]) -> Vec<(&str, usize, &str)> {
    let folders: BTreeMap<_, _> =
        sources.iter().filter_map(|(path, _)| module_of(path)).map(|(folder, module)| (module, folder)).collect();
    let mut uses = Vec::new();
    for (path, code) in sources {
        let Some(user) = module_of(path) else { continue };
        // Only a product can reach a restricted module through `super`.
        let siblings = items_under("super", code)
            .into_iter()
            .filter(|(_, name)| user.0 == "products" && folders.get(name) == Some(&user.0));
        for (line, name) in FOLDERS.into_iter().chain(["ha"]).flat_map(|root| items_under(root, code)).chain(siblings) {
            if folders.get(name).is_some_and(|folder| !is_always_allowed(user, (folder, name))) {
                uses.push((path.as_str(), line, name));
            }
        }
    }
    uses
}

fn violations(sources: &[(String, String)]) -> Vec<String> {
    let is_listed =
        |path: &str, used| ALLOWED.iter().any(|(prefix, names)| path.starts_with(prefix) && names.contains(&used));
    let unlisted = restricted_uses(sources).into_iter().filter(|(path, _, used)| !is_listed(path, *used));
    unlisted.map(|(path, line, used)| format!("{HA}{path}:{line}: must not use {used}")).collect()
}

#[test]
fn the_modules_of_ha_use_only_what_they_may() {
    assert_none(&violations(&sources()));
}

#[test]
fn every_permission_is_needed() {
    let sources = sources();
    let uses = restricted_uses(&sources);
    let permissions = ALLOWED.iter().flat_map(|(prefix, names)| names.iter().map(move |name| (prefix, name)));
    let unused = permissions
        .filter(|(prefix, name)| !uses.iter().any(|(path, _, used)| path.starts_with(**prefix) && used == *name));
    assert_none(
        &unused.map(|(prefix, name)| format!("{prefix} doesn't use {name}: remove the permission")).collect::<Vec<_>>(),
    );
}

#[test]
fn only_the_products_ask_which_product_runs() {
    let mut found = Vec::new();
    for (path, code) in sources().iter().filter(|(path, _)| !path.starts_with("products/")) {
        for (line, product) in items_under("ProductKind", code) {
            found.push(format!("{HA}{path}:{line}: move this rule of {product} to its module in products"));
        }
    }
    assert_none(&found);
}

#[test]
fn a_product_that_uses_another_and_a_node_that_bypasses_the_hooks_are_found() {
    let sources = [
        ("products/redis/mod.rs", "use super::kafka::Replica;\nuse crate::ha::master_standby::DataNode;"),
        ("products/kafka/mod.rs", ""),
        ("products/hooks/mod.rs", "use super::{kafka, redis};"),
        ("architectures/master_standby/master.rs", "\nuse crate::ha::products::{hooks, kafka};"),
    ];
    let expected =
        ["products/redis/mod.rs:1: must not use kafka", "architectures/master_standby/master.rs:2: must not use kafka"];
    let sources = sources.map(|(path, code)| (path.to_owned(), code.to_owned()));
    assert_eq!(violations(&sources), expected.map(|violation| format!("{HA}{violation}")));
}
