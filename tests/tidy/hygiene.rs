//! Checks of individual files: headers, whitespace, module declarations and documented dependencies.

use std::path::Path;

use crate::assert_none;
use crate::source::{code, files, read, relative, root, rust_files};

const MAX_LINE_LENGTH: usize = 140;

#[test]
fn every_source_file_has_a_header() {
    let violations: Vec<_> = rust_files()
        .filter(|file| !read(file).starts_with("//! "))
        .map(|file| format!("{}:1: start with a `//!` comment that gives the file's purpose", relative(&file)))
        .collect();
    assert_none(&violations);
}

#[test]
fn text_files_are_clean() {
    let mut violations = Vec::new();
    for file in files(".", &["rs", "toml", "css", "html", "json", "md", "txt", "js", "svg", "yml", ""]) {
        let (name, content) = (relative(&file), read(&file));
        // Markdown has one line for each paragraph, and the files of texts one for each text with its translation.
        let has_length_limit = file.extension().is_some_and(|kind| kind == "rs" || kind == "toml")
            && !["crates/text/src/", "crates/view/src/text/", "crates/drill/src/text/"]
                .iter()
                .any(|folder| name.starts_with(folder));
        let mut report = |line: usize, message: &str| violations.push(format!("{name}:{line}: {message}"));
        for (number, line) in (1..).zip(content.lines()) {
            if line.contains('\t') {
                report(number, "a tab: use spaces");
            }
            if line.ends_with([' ', '\r']) {
                report(number, "trailing whitespace: remove it");
            }
            if has_length_limit && line.chars().count() > MAX_LINE_LENGTH {
                report(number, "longer than 140 characters: break it");
            }
            // The patterns are assembled so that this file doesn't match them.
            let has_marker = |marker| line.contains(&format!("{marker}:")) || line.contains(&format!("{marker}("));
            if ["TODO", "FIXME", "XXX"].into_iter().any(has_marker) {
                report(number, "a to-do note: do it, or file an issue");
            }
        }
        if !content.is_empty() && (!content.ends_with('\n') || content.ends_with("\n\n")) {
            report(content.lines().count(), "end the file with one line break");
        }
    }
    assert_none(&violations);
}

#[test]
fn chinese_has_one_word_for_a_shards_owner() {
    let has_other_word = |file: &Path| ["所有者", "属主", "拥有者"].iter().any(|word| read(file).contains(word));
    let violations: Vec<_> = files("crates/text/src", &["rs"])
        .chain(files("crates/view/src/text", &["rs"]))
        .filter(|file| has_other_word(file))
        .map(|file| format!("{}:1: call a shard's owner 归属节点", relative(&file)))
        .collect();
    assert_none(&violations);
}

/// A file without a `mod` declaration isn't compiled, so its tests never run.
#[test]
fn every_module_is_declared() {
    let mut violations = Vec::new();
    for file in rust_files() {
        let folder = file.parent().expect("a folder");
        let name = if file.ends_with("mod.rs") { folder.file_name() } else { file.file_stem() };
        let name = name.expect("a name").to_string_lossy();
        let folder = if file.ends_with("mod.rs") { folder.parent().expect("a folder") } else { folder };
        if matches!(&*name, "lib" | "main") || holds_crate_roots(folder) {
            continue;
        }
        let parents = ["mod.rs", "lib.rs", "main.rs"].map(|parent| folder.join(parent));
        let mut parents = parents.into_iter().chain([folder.with_extension("rs")]).filter(|parent| parent.exists());
        if !parents.any(|parent| read(&parent).contains(&format!("mod {name};"))) {
            violations.push(format!("{}: add `mod {name};` to its parent module", relative(&file)));
        }
    }
    assert_none(&violations);
}

/// Whether Cargo compiles the files in this folder as crates.
fn holds_crate_roots(folder: &Path) -> bool {
    let is_package = |folder: &Path| folder.join("Cargo.toml").exists();
    let is_for_targets = ["tests", "examples", "benches"].iter().any(|name| folder.ends_with(name));
    is_package(folder) || folder.ends_with("src/bin") || is_for_targets && folder.parent().is_some_and(is_package)
}

#[test]
fn no_module_has_a_path_attribute() {
    let mut violations = Vec::new();
    for file in rust_files() {
        for (number, line) in (1..).zip(code(&file).lines()) {
            if line.trim_start().starts_with("#[path") {
                let fix = "move the file to its module's default path, or shared test code to tests/support";
                violations.push(format!("{}:{number}: {fix}", relative(&file)));
            }
        }
    }
    assert_none(&violations);
}

#[test]
fn every_dependency_is_justified() {
    let manifest = read(&root().join("Cargo.toml"));
    let mut violations = Vec::new();
    let (mut in_dependencies, mut previous) = (false, "");
    for (number, line) in (1..).zip(manifest.lines()) {
        if line.starts_with('[') {
            in_dependencies = line.trim_end_matches(']').ends_with("dependencies");
        } else if let Some((name, _)) = line.split_once(" = ").filter(|_| in_dependencies)
            && !(name.starts_with("ha-lab") || name.ends_with(".workspace") || previous.starts_with('#'))
        {
            violations.push(format!("Cargo.toml:{number}: say in a comment why `{name}` is needed"));
        }
        previous = line;
    }
    assert_none(&violations);
}

#[test]
fn the_systems_use_no_debug_assertions() {
    let files = crate::source::files("crates/systems/src", &["rs"]).filter(|file| read(file).contains("debug_assert"));
    let fix = |file: std::path::PathBuf| format!("{}: the tests wouldn't run it: use cfg(checked)", relative(&file));
    assert_none(&files.map(fix).collect::<Vec<_>>());
}
