//! Enforces which modules of `ha` may use which. `ARCHITECTURE.md` explains the rules.

use std::collections::BTreeMap;

use crate::assert_none;
use crate::source::{code, files, items_under, relative};

const HA: &str = "crates/systems/src/ha/";
const FOLDERS: [&str; 4] = ["vocabulary", "parts", "families", "products"];

/// The modules that `ha` re-exports from inside a family, each with that family.
const INNER: [(&str, &str); 4] =
    [("manager", "cluster"), ("shards", "cluster"), ("pool", "service"), ("ingress", "service")];

/// The modules that the files below a path may use, beyond those that `is_always_allowed` names.
const ALLOWED: &[(&str, &[&str])] = &[
    // Its enums hold the messages, notes and options of these modules.
    ("vocabulary/", &["log", "own_value", "protection", "script", "voter", "patroni", "sentinel", "group_replication"]),
    ("vocabulary/", &["cluster", "service", "kubernetes"]),
    ("vocabulary/message", &["paper_raft", "multi_writer"]),
    ("vocabulary/note", &["multi_writer"]),
    // A disk holds the durable state of any process.
    ("parts/durable", &["cluster", "paper_raft", "multi_writer", "kubernetes", "sentinel"]),
    ("parts/fencing", &["hooks"]),
    ("parts/voter", &["hooks"]),
    ("parts/write_quorum", &["hooks"]),
    ("parts/script", &["master_standby"]),
    ("parts/caller", &["service"]),
    ("parts/client", &["service"]),
    ("parts/protection", &["service"]),
    ("parts/route", &["service", "mongodb", "zookeeper"]),
    ("parts/router", &["haproxy", "orchestrator"]),
    // A cluster's workers hold data nodes, which get their roles from its manager.
    ("families/master_standby", &["cluster", "hooks", "sentinel"]),
    ("families/cluster", &["master_standby", "service", "kafka", "mongodb", "patroni", "zookeeper"]),
    // The pods are a service's app servers.
    ("families/service", &["kubernetes", "haproxy"]),
    ("families/kubernetes", &["service"]),
    // The nodes can be a service's entry points.
    ("families/multi_writer", &["service"]),
    ("families/paper_raft", &["cluster"]),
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
    ("products/group_replication", &["master_standby"]),
    ("products/haproxy", &["service"]),
    ("products/kafka", &["master_standby", "cluster"]),
    ("products/mha", &["master_standby"]),
    ("products/mongodb", &["cluster"]),
    ("products/mysql", &["master_standby"]),
    ("products/orchestrator", &["master_standby", "mysql"]),
    ("products/pacemaker", &["master_standby"]),
    ("products/patroni", &["master_standby", "cluster"]),
    ("products/redis", &["master_standby", "sentinel"]),
    ("products/zookeeper", &["cluster"]),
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
        _ => used == module,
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
            let name = INNER.iter().find(|(inner, _)| *inner == name).map_or(name, |(_, family)| family);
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
fn generic_code_does_not_ask_for_sentinels_agents_or_monitors() {
    let mut found = Vec::new();
    let is_generic = |path: &str| path.starts_with("families/master_standby/") || path.starts_with("parts/");
    for (path, code) in sources().iter().filter(|(path, _)| is_generic(path)) {
        let asks =
            |line: &str| ["has_sentinels", ".agent()", "monitor()"].iter().any(|question| line.contains(question));
        let lines = (1..).zip(code.lines()).filter(|(_, line)| asks(line));
        found.extend(lines.map(|(line, _)| format!("{HA}{path}:{line}: ask a hook in products/hooks for the rule")));
    }
    assert_none(&found);
}

#[test]
fn a_product_that_uses_another_and_a_node_that_bypasses_the_hooks_are_found() {
    let sources = [
        ("products/redis/mod.rs", "use super::kafka::Replica;\nuse crate::ha::master_standby::DataNode;"),
        ("products/kafka/mod.rs", ""),
        ("products/hooks/mod.rs", "use super::{kafka, redis};"),
        ("families/master_standby/master.rs", "\nuse crate::ha::products::{hooks, kafka};"),
    ];
    let expected =
        ["products/redis/mod.rs:1: must not use kafka", "families/master_standby/master.rs:2: must not use kafka"];
    let sources = sources.map(|(path, code)| (path.to_owned(), code.to_owned()));
    assert_eq!(violations(&sources), expected.map(|violation| format!("{HA}{violation}")));
}
