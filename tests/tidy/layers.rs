//! Enforces the module dependencies in `ARCHITECTURE.md`. Cargo enforces those between crates.

use std::collections::BTreeSet;
use std::path::Path;

use crate::assert_none;
use crate::source::{code, files, items_under, relative, rust_files};

/// Each top-level module of a crate, and the modules that it may use. The permission is transitive.
type Dependencies = &'static [(&'static str, &'static [&'static str])];

const SYSTEMS: Dependencies =
    &[("measure", &["event_loop"]), ("event_loop", &["ha"]), ("ha", &["sort"]), ("sort", &[])];

/// Includes the modules of `ha-lab-systems`, which the engine uses.
const ENGINE: Dependencies = &[
    ("lesson", &["snapshot"]),
    ("compare", &["player"]),
    ("snapshot", &["player"]),
    ("causes", &["explain"]),
    ("sequence", &["event_chain"]),
    ("event_chain", &["player"]),
    ("explain", &["player"]),
    ("player", &["scenario", "measure"]),
    ("scenario", &["event_loop", "sort"]),
    ("measure", &["ha"]),
    ("event_loop", &["ha"]),
    ("ha", &[]),
    ("sort", &[]),
];

/// The layers that a crate re-exports only to keep released paths compiling.
const REEXPORTS: [(&str, &[&str]); 2] =
    [("systems", &["sim"]), ("engine", &["sim", "ha", "measure", "sort", "theory", "typed"])];

/// The files that provide the released paths, or check them.
const COMPATIBILITY: [&str; 2] = ["crates/page/src/lib.rs", "tools/released-api/"];

#[test]
fn modules_use_only_the_modules_below_them() {
    let mut violations = Vec::new();
    for (folder, dependencies) in [("crates/systems/src", SYSTEMS), ("crates/engine/src", ENGINE)] {
        for file in files(folder, &["rs"]) {
            let Some(module) = top_level_module(&file) else { continue };
            let name = relative(&file);
            let Some(allowed) = reachable(dependencies, &module) else {
                violations.push(format!("{name}: add the module '{module}' to this test and to ARCHITECTURE.md"));
                continue;
            };
            let code = code(&file);
            for (line, used) in ["crate", "ha_lab_systems"].into_iter().flat_map(|root| items_under(root, &code)) {
                let is_module = dependencies.iter().any(|(known, _)| *known == used);
                if is_module && used != module && !allowed.contains(used) {
                    violations.push(format!(
                        "{name}:{line}: {module} must not use {used} (it may use {allowed:?}): move the code, or pass the value in"
                    ));
                }
            }
        }
    }
    assert_none(&violations);
}

#[test]
fn no_layer_is_reached_through_a_compatibility_reexport() {
    let mut violations = Vec::new();
    for file in rust_files() {
        let name = relative(&file);
        if name == file!().replace('\\', "/") || COMPATIBILITY.iter().any(|prefix| name.starts_with(prefix)) {
            continue;
        }
        for (line, path) in reexports_used(&name, &code(&file)) {
            violations.push(format!("{name}:{line}: {path} is a re-export: name the crate or module that defines it"));
        }
    }
    assert_none(&violations);
}

/// Returns the paths in a file that go through a compatibility re-export, with their line numbers.
fn reexports_used(file: &str, code: &str) -> Vec<(usize, String)> {
    let mut used = Vec::new();
    let mut find = |root: &str, is_reexport: &dyn Fn(&str) -> bool| {
        let items = items_under(root, code).into_iter().filter(|(_, item)| is_reexport(item));
        used.extend(items.map(|(line, item)| (line, format!("{root}::{item}"))));
    };
    find("ha_lab_page", &|_| true);
    find("ha", &|item| item == "cluster");
    for (layer, reexports) in REEXPORTS {
        find(&format!("ha_lab_{layer}"), &|item| reexports.contains(&item));
        if file.starts_with(&format!("crates/{layer}/src/")) {
            find("crate", &|item| reexports.contains(&item));
        }
    }
    used
}

/// Returns the modules that `module` may use, directly or indirectly, or `None` if it isn't listed.
fn reachable(dependencies: Dependencies, module: &str) -> Option<BTreeSet<&'static str>> {
    let (_, direct) = dependencies.iter().find(|(name, _)| *name == module)?;
    let mut found: BTreeSet<_> = direct.iter().copied().collect();
    for dependency in *direct {
        found.append(&mut reachable(dependencies, dependency).expect("every dependency is listed"));
    }
    Some(found)
}

/// Returns the top-level module that a file belongs to, or `None` for a crate root or its released names.
fn top_level_module(file: &Path) -> Option<String> {
    let path = relative(file);
    let first = path.split("/src/").nth(1)?.split('/').next()?;
    (!matches!(first, "lib.rs" | "compat.rs" | "bin")).then(|| first.trim_end_matches(".rs").to_owned())
}

#[test]
fn permissions_are_transitive_and_point_down() {
    assert!(reachable(ENGINE, "lesson").is_some_and(|modules| modules.contains("ha")));
    assert!(reachable(ENGINE, "measure").is_some_and(|modules| !modules.contains("scenario")));
}

#[test]
fn reexports_are_told_from_a_crates_own_modules() {
    let code = "use crate::{ha, sim};\nuse ha_lab_engine::{player, theory};\nuse ha_lab_page::view;\n";
    let paths = |file| reexports_used(file, code).into_iter().map(|(_, path)| path).collect::<Vec<_>>();
    assert_eq!(paths("crates/systems/src/sort.rs"), ["ha_lab_page::view", "crate::sim", "ha_lab_engine::theory"]);
    assert_eq!(paths("crates/view/src/lib.rs"), ["ha_lab_page::view", "ha_lab_engine::theory"]);
}

#[test]
fn the_reexport_of_the_manager_and_the_shards_is_found() {
    let code = "use crate::ha::{manager, cluster::raft};\nuse crate::ha::kubernetes::cluster;\n";
    assert_eq!(reexports_used("crates/systems/src/measure/mod.rs", code), [(1, "ha::cluster".to_owned())]);
}
