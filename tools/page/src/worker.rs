//! The Web Worker's program.

use std::fs;
use std::path::Path;

use anyhow::Result;

use crate::html::checksum;
use crate::order;

const PROGRAM: &str = "worker";
const MODULE: &str = "_bg.wasm";
/// The ends of its file names.
const SUFFIXES: [&str; 3] = [".js", MODULE, "_loader.js"];

/// Makes the module smaller, by sorting its functions and removing the names.
pub fn compact(folder: &Path) -> Result<()> {
    let module = folder.join(format!("{PROGRAM}{MODULE}"));
    Ok(fs::write(&module, order::by_name(&fs::read(&module)?)?)?)
}

/// Adds a content hash to the names of its files, so that a browser never runs a cached one with a newer page.
pub fn add_hash(folder: &Path) -> Result<()> {
    let old = |suffix: &str| folder.join(format!("{PROGRAM}{suffix}"));
    let suffixes: Vec<_> = SUFFIXES.into_iter().filter(|suffix| old(suffix).exists()).collect();
    let contents = suffixes.iter().map(|suffix| fs::read(old(suffix))).collect::<Result<Vec<_>, _>>()?;
    let name = format!("{PROGRAM}-{}", checksum(&contents.iter().map(Vec::as_slice).collect::<Vec<_>>()));
    let scripts = suffixes.iter().filter(|suffix| **suffix != MODULE).map(|suffix| old(suffix));
    for file in scripts.chain([folder.join("index.html")]) {
        let mut text = fs::read_to_string(&file)?;
        for suffix in &suffixes {
            text = text.replace(&format!("{PROGRAM}{suffix}"), &format!("{name}{suffix}"));
        }
        fs::write(file, text)?;
    }
    for suffix in suffixes {
        fs::rename(old(suffix), folder.join(format!("{name}{suffix}")))?;
    }
    Ok(())
}
