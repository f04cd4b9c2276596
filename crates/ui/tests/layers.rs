//! Checks the imports between the UI's modules, which the compiler doesn't restrict inside a crate.
#![cfg(not(target_arch = "wasm32"))]

use std::fs;
use std::path::{Path, PathBuf};

/// The top-level modules, from the lowest to the highest.
const LAYERS: [&str; 5] = ["browser", "core", "widgets", "features", "app"];

/// The parts of `features::lessons`, and the other parts that each may use.
const LESSON_PARTS: [(&str, &[&str]); 4] =
    [("player", &[]), ("editor", &["player"]), ("presenter", &["player"]), ("homework", &["player"])];

#[test]
fn no_module_uses_a_higher_layer_or_another_feature() {
    let src = Path::new(env!("CARGO_MANIFEST_DIR")).join("src");
    let mut violations = Vec::new();
    for layer in LAYERS {
        for file in rust_files(&src.join(layer)) {
            let relative = file.strip_prefix(&src).unwrap().with_extension("");
            let module: Vec<_> =
                relative.iter().map(|name| name.to_str().unwrap()).filter(|name| *name != "mod").collect();
            for import in forbidden_imports(&module, &fs::read_to_string(&file).unwrap()) {
                violations.push(format!("{} uses {import}", module.join("::")));
            }
        }
    }
    let fix = "use a slot, an event or an effect instead, or connect the parts of `lessons` in its `mod.rs`";
    assert!(violations.is_empty(), "{fix}:\n{}", violations.join("\n"));
}

#[test]
fn the_check_finds_every_way_to_write_an_import() {
    let stage = ["features", "stage", "picture"];
    assert_eq!(forbidden_imports(&["core", "lab"], "use crate::features::stage::Stage;"), ["features::stage::Stage"]);
    assert_eq!(forbidden_imports(&["core"], "use crate::{browser, widgets};"), ["widgets"]);
    assert_eq!(forbidden_imports(&stage, "let x = super::super::lessons::title();"), ["features::lessons::title"]);
    assert_eq!(
        forbidden_imports(&["features", "stage"], "use super::{help, why};"),
        ["features::help", "features::why"]
    );
    assert!(forbidden_imports(&stage, "use super::alarms; use crate::{core::Lab, widgets};").is_empty());
}

#[test]
fn a_part_of_lessons_may_use_only_itself_and_the_player() {
    let (card, form) = (["features", "lessons", "player", "card"], ["features", "lessons", "editor", "form"]);
    assert_eq!(forbidden_imports(&card, "use super::super::editor::Editor;"), ["features::lessons::editor::Editor"]);
    assert_eq!(
        forbidden_imports(&form, "use crate::features::lessons::{Msg, homework, player};"),
        ["features::lessons::Msg", "features::lessons::homework"]
    );
    assert!(forbidden_imports(&form, "use super::Msg; use crate::features::lessons::player::STYLE;").is_empty());
    assert!(forbidden_imports(&["features", "lessons", "toolbar"], "use super::{Msg, editor, presenter};").is_empty());
}

#[test]
fn every_folder_of_lessons_is_a_listed_part() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("src/features/lessons");
    for path in fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()).filter(|path| path.is_dir()) {
        assert!(LESSON_PARTS.iter().any(|(part, _)| path.ends_with(part)), "add {} to LESSON_PARTS", path.display());
    }
}

/// Returns the paths in a module's code that lead to a higher layer, to another feature, or to a forbidden part of `lessons`.
fn forbidden_imports(module: &[&str], code: &str) -> Vec<String> {
    let rank = |name: &str| LAYERS.iter().position(|layer| *layer == name);
    let is_forbidden = |path: &Vec<&str>| {
        let is_other_feature =
            module[0] == "features" && module.len() > 1 && path[0] == "features" && path.get(1) != module.get(1);
        rank(path[0]) > rank(module[0]) || is_other_feature || is_forbidden_in_lessons(module, path)
    };
    // Inside an inline test module, `super` means the file itself.
    let code = code.split("#[cfg(test)]\nmod tests {").next().unwrap();
    let lines: Vec<_> = code.lines().filter(|line| !line.trim_start().starts_with("//")).collect();
    paths(module, &lines.join("\n")).into_iter().filter(is_forbidden).map(|path| path.join("::")).collect()
}

/// Whether `module` is in a part of `lessons`, and `path` leads to the feature's root or to a part that it may not use.
fn is_forbidden_in_lessons(module: &[&str], path: &[&str]) -> bool {
    let (["features", "lessons", part, ..], ["features", "lessons", rest @ ..]) = (module, path) else { return false };
    let Some((_, allowed)) = LESSON_PARTS.iter().find(|(name, _)| name == part) else { return false };
    rest.first().is_none_or(|used| used != part && !allowed.iter().any(|name| name == used))
}

/// Returns the paths that start with `crate` or `super`, from the crate's root. A group in braces gives one for each member.
fn paths<'a>(module: &[&'a str], code: &'a str) -> Vec<Vec<&'a str>> {
    let is_path_char = |letter: char| letter.is_alphanumeric() || matches!(letter, '_' | ':');
    let path_at = |text: &'a str| text.split(|letter| !is_path_char(letter)).next().unwrap();
    let starts = code.match_indices("crate::").chain(code.match_indices("super::"));
    let mut found = Vec::new();
    for (start, _) in starts.filter(|(start, _)| !code[..*start].ends_with(is_path_char)) {
        let prefix = path_at(&code[start..]);
        let group = code[start + prefix.len()..].strip_prefix('{').map_or("", |rest| rest.split(';').next().unwrap());
        for member in group.split(',').map(|member| path_at(member.trim_start())) {
            let mut path = module.to_vec();
            for name in prefix.split("::").chain(member.split("::")).filter(|name| !name.is_empty()) {
                match name {
                    "crate" => path.clear(),
                    "super" => _ = path.pop(),
                    _ => path.push(name),
                }
            }
            found.extend((!path.is_empty()).then_some(path));
        }
    }
    found
}

fn rust_files(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    entries.flat_map(|path| if path.is_dir() { rust_files(&path) } else { vec![path] }).collect()
}
