//! Enforces the module dependencies in `ARCHITECTURE.md`. Cargo enforces those between crates.

use std::collections::BTreeSet;
use std::path::Path;

use crate::assert_none;
use crate::source::{code, files, items_under, relative};

/// Each top-level module of a crate, and the modules that it may use. The permission is transitive.
type Dependencies = &'static [(&'static str, &'static [&'static str])];

const SYSTEMS: Dependencies = &[
    ("measure", &["event_loop"]),
    ("event_loop", &["ha"]),
    ("ha", &["sort", "on_demand"]),
    ("sort", &[]),
    ("on_demand", &[]),
];

/// Includes the modules of `ha-lab-systems`, which the engine uses.
const ENGINE: Dependencies = &[
    ("lesson", &["snapshot"]),
    ("compare", &["player"]),
    ("snapshot", &["player"]),
    ("causes", &["explain"]),
    ("event_chain", &["sequence"]),
    ("sequence", &["explain"]),
    ("explain", &["player"]),
    ("player", &["scenario", "measure"]),
    ("scenario", &["event_loop", "sort"]),
    ("measure", &["ha"]),
    ("event_loop", &["ha"]),
    ("ha", &[]),
    ("sort", &[]),
];

#[test]
fn modules_use_only_the_modules_below_them() {
    let mut violations = Vec::new();
    for (folder, dependencies) in [("crates/systems/src", SYSTEMS), ("crates/engine/src", ENGINE)] {
        for file in files(folder, &["rs"]) {
            // A family has a part in each of the modules.
            let Some(module) = top_level_module(&file).filter(|module| module != "families") else { continue };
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

/// Returns the modules that `module` may use, directly or indirectly, or `None` if it isn't listed.
fn reachable(dependencies: Dependencies, module: &str) -> Option<BTreeSet<&'static str>> {
    let (_, direct) = dependencies.iter().find(|(name, _)| *name == module)?;
    let mut found: BTreeSet<_> = direct.iter().copied().collect();
    for dependency in *direct {
        found.append(&mut reachable(dependencies, dependency).expect("every dependency is listed"));
    }
    Some(found)
}

/// Returns the top-level module that a file belongs to, or `None` for a crate root.
fn top_level_module(file: &Path) -> Option<String> {
    let path = relative(file);
    let first = path.split("/src/").nth(1)?.split('/').next()?;
    (!matches!(first, "lib.rs" | "bin")).then(|| first.trim_end_matches(".rs").to_owned())
}

#[test]
fn permissions_are_transitive_and_point_down() {
    assert!(reachable(ENGINE, "lesson").is_some_and(|modules| modules.contains("ha")));
    assert!(reachable(ENGINE, "measure").is_some_and(|modules| !modules.contains("scenario")));
}
