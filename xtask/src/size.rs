//! Measures the page in `dist/`, and enforces the size limit of the first load.
//!
//! The limit is defined by `gzip -9`. Compression libraries give slightly different sizes, so this runs the program.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, ensure};

use crate::cmd::{Run as _, cmd};
use crate::paths::{self, DIST};
use crate::{files, page, system, tools};

/// The limit for the first load, which is everything that a failover needs, in compressed bytes.
const LIMIT: usize = 1_263_000;

/// The split points in `crates/page/src/bin/app.rs`.
const GROUPS: [&str; 8] = ["menus", "families", "embed", "lessons", "tools", "pages", "code", "sequence"];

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

/// Builds the page, and checks its first load against the limit.
pub fn check() -> Result<()> {
    system::require("gzip", "gzip")?;
    page::build()?;
    check_limit(Path::new(DIST))?;
    check_for_local_paths()
}

/// Like [`check`], and lists the main module's contents, also if the first load exceeds the limit.
pub fn check_and_list() -> Result<()> {
    system::require("gzip", "gzip")?;
    page::build()?;
    let verdict = check_limit(Path::new(DIST));
    page::print_contents()?;
    verdict.and_then(|()| check_for_local_paths())
}

/// Checks that the first load of the page in `dist/` also meets the limit after wasm-opt.
pub fn check_with_wasm_opt() -> Result<()> {
    system::require("gzip", "gzip")?;
    check_limit(&first_load_with_wasm_opt()?)
}

fn check_limit(site: &Path) -> Result<()> {
    let size = print_sizes(site)?;
    ensure!(size <= LIMIT, "the first load is {size} bytes, and the limit is {LIMIT}.\n  See the table above.");
    Ok(())
}

/// Prints a table of the files in `site`, and returns the compressed size of the first load.
fn print_sizes(site: &Path) -> Result<usize> {
    let (mut first_load, mut groups) = (0, GROUPS.map(|group| (group, 0)));
    println!("{:>10} {:>10}", "bytes", "gzip -9");
    for name in files::names(site)? {
        let file = site.join(&name);
        if !file.is_file() {
            continue;
        }
        let (size, compressed) = (file.metadata()?.len(), cmd("gzip -9 -c").arg(&file).read_bytes()?.len());
        for (_, sum) in groups.iter_mut().filter(|(group, _)| is_in_group(&name, group)) {
            *sum += compressed;
        }
        if is_loaded_later(&name) {
            println!("{size:>10} {compressed:>10}  {name} (later)");
        } else {
            println!("{size:>10} {compressed:>10}  {name}");
            first_load += compressed;
        }
    }
    println!("{:>10} {first_load:>10}  for a whole failover; the limit is {LIMIT}", "");
    for (group, sum) in groups.into_iter().filter(|(_, sum)| *sum > 0) {
        println!("{:>10} {:>10}  with the group {group}", "", first_load + sum);
    }
    Ok(first_load)
}

/// Whether a group needs a file. A module's name lists its groups; see `tools/page/src/split.rs`.
fn is_in_group(name: &str, group: &str) -> bool {
    name.split(['_', '.']).any(|word| word == group) || (name, group) == ("ha-lab.js", "embed")
}

fn is_loaded_later(name: &str) -> bool {
    ["worker-", "plain-", "ha-lab.", "offline.js", "icon", "vote."].iter().any(|prefix| name.starts_with(prefix))
        || [".json", ".txt"].iter().any(|suffix| name.ends_with(suffix))
        || GROUPS.iter().any(|group| is_in_group(name, group))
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
/// The page ships without wasm-opt; `docs/contributing/performance.md` says why.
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
        for name in [
            "app-1f_tools.wasm",
            "worker-1f_bg.wasm",
            "app-1f_embed_pages.wasm",
            "app-1f_sequence.wasm",
            "plain-1f.js",
            "5-code-1f.en.txt",
            "vote.css",
        ] {
            assert!(is_loaded_later(name), "{name}");
        }
    }
}
