//! Catches outdated licence notices without the tool that generates them. `./dev prove notices` is the exact check.

use std::collections::BTreeSet;

use crate::assert_none;
use crate::source::{files, read, root};

#[test]
fn the_notices_have_every_direct_dependency_and_only_locked_versions() {
    let [notices, lock] = ["assets/texts/third-party-notices.txt", "Cargo.lock"].map(|file| read(&root().join(file)));
    let list = notices
        .split("\nLibraries in ")
        .flat_map(|part| part.lines().take_while(|line| !line.starts_with("--")))
        .filter_map(|line| line.strip_prefix("- "));
    let listed: Vec<_> = list.filter_map(|line| line.split_once(" (")?.0.split_once(' ')).collect();
    let mut violations = BTreeSet::new();
    for (name, version) in &listed {
        if !lock.contains(&format!("name = \"{name}\"\nversion = \"{version}\"")) {
            violations.insert(format!("{name} {version} is no longer in Cargo.lock: run ./dev notices"));
        }
    }
    for manifest in files("crates", &["toml"]).chain([root().join("Cargo.toml")]) {
        for name in dependencies(&read(&manifest)) {
            if !name.starts_with("ha-lab") && !listed.iter().any(|(listed, _)| *listed == name) {
                violations.insert(format!("{name} has no licence notice: run ./dev notices"));
            }
        }
    }
    assert_none(&Vec::from_iter(violations));
}

/// Returns the dependencies that are compiled into a package by default.
fn dependencies(manifest: &str) -> impl Iterator<Item = &str> {
    let tables = manifest.split("\n[").filter_map(|table| table.split_once("]\n"));
    tables
        .filter(|(title, _)| *title == "dependencies" || title.ends_with("'.dependencies"))
        .flat_map(|(_, entries)| entries.lines())
        .filter(|line| line.starts_with(char::is_alphabetic) && !line.contains("optional = true"))
        .filter_map(|line| line.split([' ', '.']).next())
}

#[test]
fn only_dependencies_that_ship_need_a_notice() {
    let manifest = "[package]\n\n[dependencies]\na.workspace = true\n# b\nc = { optional = true }\n\n[dev-dependencies]\n\
        d = \"1\"\n\n[workspace.dependencies]\ne = \"1\"\n\n[target.'cfg(unix)'.dependencies]\nf = \"1\"\n";
    assert_eq!(dependencies(manifest).collect::<Vec<_>>(), ["a", "f"]);
}
