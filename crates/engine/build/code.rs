//! Extracts the functions that emit trace notes from the same source files that this build compiles.
//!
//! Relies on rustfmt's layout: a function ends at the first `}` with the same indentation as its signature.

use std::fmt::Write;
use std::fs;
use std::path::{Path, PathBuf};

/// The prefix of the header line that gives a function's file and line number. No line of code starts this way.
const HEAD: &str = "=== ";

/// Returns every function in these subdirectories of `crates` that emits a note, each preceded by a header line.
pub fn functions(crates: &Path, folders: &[&str]) -> String {
    let mut files = Vec::new();
    for folder in folders {
        println!("cargo::rerun-if-changed={}", crates.join(folder).display());
        collect(&crates.join(folder), &mut files);
    }
    files.sort();
    let mut output = String::new();
    for file in files {
        let Ok(code) = fs::read_to_string(&file) else { continue };
        let name = file.strip_prefix(crates).unwrap_or(&file).display().to_string().replace('\\', "/");
        let lines: Vec<&str> = code.lines().collect();
        let mut next = 0;
        while let Some(range) = function(&lines, next) {
            next = range.end;
            let text = &lines[range.clone()];
            if text.iter().any(|line| line.contains("note(") && !is_head(line)) {
                writeln!(output, "{HEAD}{name}:{}\n{}", range.start + 1, text.join("\n"))
                    .expect("writing to a string succeeds");
            }
        }
    }
    output
}

/// Collects the Rust files under `folder`, skipping `tests` directories.
fn collect(folder: &Path, files: &mut Vec<PathBuf>) {
    for entry in fs::read_dir(folder).into_iter().flatten().flatten() {
        let path = entry.path();
        if path.is_dir() && !path.ends_with("tests") {
            collect(&path, files);
        } else if path.extension().is_some_and(|kind| kind == "rs") {
            files.push(path);
        }
    }
}

fn is_head(line: &str) -> bool {
    let line = line.trim_start();
    let restricted = line.strip_prefix("pub(").and_then(|rest| Some(rest.split_once(") ")?.1));
    let line = restricted.or(line.strip_prefix("pub ")).unwrap_or(line);
    line.starts_with("fn ") || line.starts_with("const fn ")
}

/// Returns the line range of the next function at or after `from`, including its doc comments and attributes.
fn function(lines: &[&str], from: usize) -> Option<std::ops::Range<usize>> {
    let head = (from..lines.len()).find(|line| is_head(lines[*line]))?;
    let indent = lines[head].len() - lines[head].trim_start().len();
    let is_above = |line: &usize| {
        let line = lines[*line].trim_start();
        line.starts_with("///") || line.starts_with("#[")
    };
    let start = (from..head).rev().take_while(is_above).last().unwrap_or(head);
    let closes = |line: &usize| lines[*line].trim_end() == format!("{}}}", " ".repeat(indent));
    let is_short = lines[head].ends_with('}') || lines[head].ends_with(';');
    let end = if is_short { head } else { (head..lines.len()).find(closes)? };
    Some(start..end + 1)
}
