//! Measures the page in `dist/`, and enforces the size budget of the first load.
//!
//! The budget is defined by `gzip -9`. Compression libraries give slightly different sizes, so this runs the program.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, ensure};

use crate::cmd::{Run as _, cmd};
use crate::paths::{self, DIST};
use crate::{files, page, system, tools};

/// The limit for everything that a first visit fetches before the page is ready, in compressed bytes.
const BUDGET: usize = 204_800;

/// The goal for everything that an embedded lab fetches, in compressed bytes. Missing it doesn't fail the build.
const EMBED_GOAL: usize = 1_230_000;

/// The WebAssembly features that rustc uses. With all features on, wasm-opt would emit code that browsers reject.
const WASM_FEATURES: [&str; 6] =
    ["bulk-memory", "multivalue", "mutable-globals", "nontrapping-float-to-int", "reference-types", "sign-ext"];

/// Prints the sizes of the files, if gzip is installed.
pub fn report() -> Result<()> {
    if paths::which("gzip").is_none() {
        eprintln!("dev: the page is in {DIST}/. Install gzip to see its compressed sizes.");
        return Ok(());
    }
    print_sizes(Path::new(DIST)).map(drop)
}

/// Builds the page, and checks its first load against the budget.
pub fn check() -> Result<()> {
    system::require("gzip", "gzip")?;
    page::build()?;
    check_budget(Path::new(DIST))?;
    check_for_local_paths()
}

/// Checks that the first load of the page in `dist/` also meets the budget after wasm-opt.
pub fn check_with_wasm_opt() -> Result<()> {
    system::require("gzip", "gzip")?;
    check_budget(&first_load_with_wasm_opt()?)
}

fn check_budget(site: &Path) -> Result<()> {
    let size = print_sizes(site)?;
    ensure!(size <= BUDGET, "the first load is {size} bytes, and the budget is {BUDGET}.\n  See the table above.");
    Ok(())
}

/// Prints a table of the files in `site`, and returns the compressed size of the first load.
fn print_sizes(site: &Path) -> Result<usize> {
    let (mut first_load, mut embed) = (0, 0);
    println!("{:>10} {:>10}", "bytes", "gzip -9");
    for name in files::names(site)? {
        let file = site.join(&name);
        if !file.is_file() {
            continue;
        }
        let (size, compressed) = (file.metadata()?.len(), cmd("gzip -9 -c").arg(&file).read_bytes()?.len());
        embed += if is_fetched_by_embed(&name) { compressed } else { 0 };
        if is_loaded_later(&name) {
            println!("{size:>10} {compressed:>10}  {name} (later)");
        } else {
            println!("{size:>10} {compressed:>10}  {name}");
            first_load += compressed;
        }
    }
    println!("{:>10} {first_load:>10}  of {BUDGET} before the first machine can be killed", "");
    if files::names(site)?.iter().any(|name| name.starts_with("embed-")) {
        println!("{:>10} {embed:>10}  for an embedded lab, with a goal of {EMBED_GOAL}", "");
    }
    Ok(first_load)
}

fn is_fetched_by_embed(name: &str) -> bool {
    ["ha-lab.js", "index.html", "start-", "main-", "embed-"].iter().any(|prefix| name.starts_with(prefix))
}

fn is_loaded_later(name: &str) -> bool {
    ["worker-", "embed-", "plain-", "ha-lab.", "offline.js", "icon", "vote."]
        .iter()
        .any(|prefix| name.starts_with(prefix))
        || ["_more.wasm", ".json", ".txt"].iter().any(|suffix| name.ends_with(suffix))
}

/// Checks that the modules don't reveal where this machine keeps the sources of dependencies.
fn check_for_local_paths() -> Result<()> {
    // RUSTFLAGS replaces the flag that removes the prefix.
    let Some(prefix) = paths::registry_prefix().filter(|_| paths::var("RUSTFLAGS").is_none()) else { return Ok(()) };
    for (name, bytes) in files::read_tree(DIST)? {
        let is_module = bytes.starts_with(b"\0asm");
        ensure!(!(is_module && String::from_utf8_lossy(&bytes).contains(&prefix)), "{name} contains the path {prefix}");
    }
    Ok(())
}

/// Returns a directory with the files of the first load, in which the module is optimized with wasm-opt.
///
/// The page ships without wasm-opt; `docs/performance.md` says why.
fn first_load_with_wasm_opt() -> Result<PathBuf> {
    let (dist, site) = (Path::new(DIST), paths::target().join("wasm-opt"));
    let (modules, others): (Vec<_>, Vec<_>) = files::names(dist)?
        .into_iter()
        .filter(|name| !is_loaded_later(name))
        .partition(|name| name.ends_with("_bg.wasm"));
    let module = modules.first().context("dist/ has no module")?;
    // The name contains a hash of the module, so an earlier result with the same name is still valid.
    if !site.join(module).exists() {
        files::recreate(&site)?;
        let partial = site.join("partial");
        cmd("node")
            .arg(tools::npm_package("binaryen")?.join("bin/wasm-opt"))
            .arg("-Oz")
            .args(WASM_FEATURES.map(|feature| format!("--enable-{feature}")))
            .arg(dist.join(module))
            .arg("-o")
            .arg(&partial)
            .run()?;
        fs::rename(partial, site.join(module))?;
    }
    for stale in files::names(&site)?.iter().filter(|name| *name != module) {
        fs::remove_file(site.join(stale))?;
    }
    others.iter().try_for_each(|name| files::copy(dist.join(name), site.join(name)))?;
    Ok(site)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_counts_towards_the_first_load_unless_it_is_known_to_load_later() {
        for name in ["index.html", "app-1f_bg.wasm", "app-1f.js", "start-1f.js", "main-1f.css", "new.woff2"] {
            assert!(!is_loaded_later(name), "{name}");
        }
        for name in
            ["app-1f_more.wasm", "worker-1f_bg.wasm", "embed-1f.js", "plain-1f.js", "5-code-1f.en.txt", "vote.css"]
        {
            assert!(is_loaded_later(name), "{name}");
        }
    }
}
