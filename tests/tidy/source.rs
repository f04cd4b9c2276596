//! Finds and reads the files of the repository, and the paths in their code.

use std::fs;
use std::path::{Path, PathBuf};

pub fn root() -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR"))
}

/// Returns the files below `folder` that have one of the extensions, sorted. Skips build output, and hidden files
/// except `.ci`.
pub fn files(folder: &str, extensions: &[&str]) -> impl Iterator<Item = PathBuf> + use<> {
    let mut found = Vec::new();
    let mut pending = vec![root().join(folder)];
    while let Some(folder) = pending.pop() {
        for entry in folder.read_dir().into_iter().flatten().flatten() {
            let path = entry.path();
            let name = entry.file_name().to_string_lossy().into_owned();
            if path.is_dir() {
                if !matches!(&*name, "target" | "dist" | "node_modules") && (!name.starts_with('.') || name == ".ci") {
                    pending.push(path);
                }
            } else {
                let extension = path.extension().unwrap_or_default().to_string_lossy();
                if extensions.contains(&&*extension) && !name.starts_with('.') {
                    found.push(path);
                }
            }
        }
    }
    found.sort();
    found.into_iter()
}

/// Returns every Rust file, including tests and tools.
pub fn rust_files() -> impl Iterator<Item = PathBuf> {
    files(".", &["rs"])
}

/// Returns a path relative to the repository, with forward slashes.
pub fn relative(file: &Path) -> String {
    let parts = file.strip_prefix(root()).unwrap_or(file).iter().filter(|part| *part != ".");
    parts.map(|part| part.to_string_lossy()).collect::<Vec<_>>().join("/")
}

pub fn read(file: &Path) -> String {
    fs::read_to_string(file).unwrap_or_else(|error| panic!("{}: {error}", relative(file)))
}

/// Reads a Rust file without its comments. Line numbers are preserved.
pub fn code(file: &Path) -> String {
    let mut code = String::new();
    for line in read(file).lines() {
        let comment = line.match_indices("//").find(|(start, _)| !line[..*start].ends_with(':'));
        code.push_str(comment.map_or(line, |(start, _)| &line[..start]));
        code.push('\n');
    }
    code
}

pub fn is_identifier_char(letter: char) -> bool {
    letter.is_alphanumeric() || letter == '_'
}

/// Returns each name that follows `root::`, with its line number. `crate::{ha, sim::World}` yields `ha` and `sim`.
pub fn items_under<'a>(root: &str, code: &'a str) -> Vec<(usize, &'a str)> {
    let prefix = format!("{root}::");
    let mut items = Vec::new();
    for (start, _) in code.match_indices(&prefix).filter(|(start, _)| !code[..*start].ends_with(is_identifier_char)) {
        let start = start + prefix.len();
        let offsets = if code[start..].starts_with('{') { group_members(&code[start..]) } else { vec![0] };
        for offset in offsets {
            let (before, rest) = code.split_at(start + offset);
            let name = rest.split(|letter| !is_identifier_char(letter)).next().unwrap_or_default();
            items.push((1 + before.matches('\n').count(), name));
        }
    }
    items
}

/// Returns the offset of each member of the `{…}` group at the start of `text`.
fn group_members(text: &str) -> Vec<usize> {
    let mut offsets = Vec::new();
    let (mut depth, mut expects_member) = (0, true);
    for (offset, letter) in text.char_indices() {
        match letter {
            '{' => depth += 1,
            '}' if depth == 1 => break,
            '}' => depth -= 1,
            ',' if depth == 1 => expects_member = true,
            _ if depth == 1 && expects_member && !letter.is_whitespace() => {
                offsets.push(offset);
                expects_member = false;
            }
            _ => {}
        }
    }
    offsets
}

#[test]
fn paths_are_found_inside_groups() {
    let code = "use crate::{ha::{client, sim}, player};\nlet x = crate::lesson::read();\nuse other_crate::Limits;\n";
    assert_eq!(items_under("crate", code), [(1, "ha"), (1, "player"), (2, "lesson")]);
}
