//! Checks that no test is in a target whose tests `cargo test` skips.

use std::path::{Path, PathBuf};

use crate::assert_none;
use crate::source::{code, files, read, relative};

#[test]
fn no_test_is_in_a_target_without_tests() {
    let mut violations = Vec::new();
    for manifest in files(".", &["toml"]).filter(|file| file.ends_with("Cargo.toml")) {
        for target in targets_without_tests(&read(&manifest)) {
            let target = manifest.with_file_name(target);
            for file in module_files(&target, target.parent().expect("a folder")) {
                if let Some(index) = code(&file).lines().position(|line| line.trim() == "#[test]") {
                    let place = format!("{}:{}", relative(&file), index + 1);
                    let manifest = relative(&manifest);
                    violations.push(format!("{place}: never runs, because {manifest} has test = false: move the test"));
                }
            }
        }
    }
    assert_none(&violations);
}

/// Returns the root file of each target in a manifest that has `test = false`.
fn targets_without_tests(manifest: &str) -> Vec<&str> {
    let tables = manifest.split("\n[").filter(|table| table.lines().any(|line| line.starts_with("test = false")));
    let roots = tables.map(|table| {
        let path = table.lines().find_map(|line| line.strip_prefix("path = \"")?.split('"').next());
        path.unwrap_or(if table.starts_with("lib]") { "src/lib.rs" } else { "src/main.rs" })
    });
    roots.collect()
}

/// Returns a module's file and those of all modules below it. Its own submodules are in `folder`.
fn module_files(file: &Path, folder: &Path) -> Vec<PathBuf> {
    let mut found = vec![file.to_owned()];
    for name in code(file).lines().filter_map(|line| Some(line.strip_suffix(';')?.split_once("mod ")?.1)) {
        let folder = folder.join(name);
        for file in [folder.with_extension("rs"), folder.join("mod.rs")].iter().filter(|file| file.exists()) {
            found.extend(module_files(file, &folder));
        }
    }
    found
}

#[test]
fn targets_without_tests_are_found_in_a_manifest() {
    let manifest = "[package]\n[lib]\ntest = false\n[[bin]]\npath = \"a.rs\"\ndoctest = false\n\
                    [[bin]]\npath = \"b.rs\"\ntest = false\n";
    assert_eq!(targets_without_tests(manifest), ["src/lib.rs", "b.rs"]);
}
