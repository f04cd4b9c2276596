//! The Web Worker's program.

use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result};

use crate::html::{self, checksum};
use crate::order;

pub const PROGRAM: &str = "worker";
const MODULE: &str = "_bg.wasm";
const LOADER: &str = "_loader.js";
/// The ends of its file names.
const SUFFIXES: [&str; 3] = [".js", MODULE, LOADER];

/// Makes the workers run the main program, which has their code too. It must be in one piece.
pub fn use_main_program(folder: &Path) -> Result<()> {
    let app = html::program(folder)?.context("the page has no main program")?;
    let loader = format!("import init from './{app}.js';await init({{ module_or_path: './{app}{MODULE}' }});");
    Ok(fs::write(folder.join(format!("{PROGRAM}{LOADER}")), loader)?)
}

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
