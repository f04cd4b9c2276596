//! Adds a content hash to the names of the Web Worker's module and its two scripts, so that a browser never runs a
//! cached worker with a newer page.

use std::fs;
use std::path::Path;

use anyhow::Result;

use crate::html::checksum;

const SUFFIXES: [&str; 3] = [".js", "_bg.wasm", "_loader.js"];

pub fn add_hash(folder: &Path) -> Result<()> {
    let old = |suffix| folder.join(format!("worker{suffix}"));
    if !old(".js").exists() {
        return Ok(());
    }
    let contents = SUFFIXES.map(|suffix| fs::read(old(suffix))).into_iter().collect::<Result<Vec<_>, _>>()?;
    let name = format!("worker-{}", checksum(&contents.iter().map(Vec::as_slice).collect::<Vec<_>>()));
    for file in [old(".js"), old("_loader.js"), folder.join("index.html")] {
        let mut text = fs::read_to_string(&file)?;
        for suffix in SUFFIXES {
            text = text.replace(&format!("worker{suffix}"), &format!("{name}{suffix}"));
        }
        fs::write(file, text)?;
    }
    for suffix in SUFFIXES {
        fs::rename(old(suffix), folder.join(format!("{name}{suffix}")))?;
    }
    Ok(())
}
