//! The programs beside the main one: the Web Worker's and the embedded lab's.

use std::fs;
use std::path::Path;

use anyhow::Result;

use crate::html::checksum;
use crate::order;

pub const EMBED: &str = "embed";
const PROGRAMS: [&str; 2] = ["worker", EMBED];
const MODULE: &str = "_bg.wasm";
/// The ends of a program's file names. Only the Web Worker has a loader.
const SUFFIXES: [&str; 3] = [".js", MODULE, "_loader.js"];

/// Makes the modules smaller, by sorting their functions and removing the names.
pub fn compact(folder: &Path) -> Result<()> {
    for module in PROGRAMS.map(|program| folder.join(format!("{program}{MODULE}"))) {
        fs::write(&module, order::by_name(&fs::read(&module)?)?)?;
    }
    Ok(())
}

/// Adds a content hash to the names of each program's files, so that a browser never runs a cached one with a newer page.
pub fn add_hashes(folder: &Path) -> Result<()> {
    PROGRAMS.iter().try_for_each(|program| add_hash(folder, program))
}

fn add_hash(folder: &Path, program: &str) -> Result<()> {
    let old = |suffix: &str| folder.join(format!("{program}{suffix}"));
    let suffixes: Vec<_> = SUFFIXES.into_iter().filter(|suffix| old(suffix).exists()).collect();
    let contents = suffixes.iter().map(|suffix| fs::read(old(suffix))).collect::<Result<Vec<_>, _>>()?;
    let name = format!("{program}-{}", checksum(&contents.iter().map(Vec::as_slice).collect::<Vec<_>>()));
    let scripts = suffixes.iter().filter(|suffix| **suffix != MODULE).map(|suffix| old(suffix));
    for file in scripts.chain([folder.join("index.html")]) {
        let mut text = fs::read_to_string(&file)?;
        for suffix in &suffixes {
            text = text.replace(&format!("{program}{suffix}"), &format!("{name}{suffix}"));
        }
        fs::write(file, text)?;
    }
    for suffix in suffixes {
        fs::rename(old(suffix), folder.join(format!("{name}{suffix}")))?;
    }
    Ok(())
}
