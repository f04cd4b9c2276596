//! `notices`: generates the licence notices of the libraries in the page and in `halab`.
//!
//! cargo-about collects them. The result is committed, so building needs no tool. It is one of the page's texts, so
//! every copy of the page has it.

use std::path::Path;

use anyhow::{Result, bail, ensure};

use crate::cmd::{Run as _, cmd, program};
use crate::{files, tools};

const FILE: &str = "assets/texts/third-party-notices.txt";

/// The name of the notices in a package.
pub const IN_PACKAGE: &str = "THIRD-PARTY-NOTICES.txt";

const OWN_LICENCES: [&str; 2] = ["LICENSE-MIT", "LICENSE-APACHE"];

/// The names and manifests of what is distributed, with the targets in `.github/workflows/release.yml`.
const PROGRAMS: [(&str, &str, &[&str]); 2] = [
    ("the page", "crates/page/Cargo.toml", &["wasm32-unknown-unknown"]),
    ("halab", "Cargo.toml", &["x86_64-unknown-linux-gnu", "aarch64-apple-darwin", "x86_64-pc-windows-msvc"]),
];

const INTRODUCTION: &str = "\
HA Lab is licensed under MIT or Apache-2.0, at your option.

The page and halab are compiled from the libraries below, and from Rust's standard library (MIT or Apache-2.0). \
Each is listed with the licences that it names and the address of its source code, which HA Lab uses unchanged. \
Their licence texts follow each list, and HA Lab's own come last.
";

pub fn write() -> Result<()> {
    files::write(FILE, generate()?)
}

pub fn check() -> Result<()> {
    ensure!(files::read_text(FILE)? == generate()?, "{FILE} is outdated. Run:  ./dev notices");
    Ok(())
}

/// Copies the lab's licences and the notices into the folder of a package.
pub fn add_to(package: &Path) -> Result<()> {
    OWN_LICENCES.iter().try_for_each(|name| files::copy(name, package.join(name)))?;
    files::copy(FILE, package.join(IN_PACKAGE))
}

fn generate() -> Result<String> {
    // Offline, cargo-about reads only the crates' own files, so its result doesn't depend on their repositories.
    cmd("cargo fetch --locked --quiet").run()?;
    let mut notices = INTRODUCTION.to_owned();
    for (name, manifest, targets) in PROGRAMS {
        let libraries = program(tools::rust_program("cargo-about")?)
            .args(["generate", "xtask/about.hbs", "--config", "xtask/about.toml", "--frozen", "--fail"])
            .args(["--manifest-path", manifest])
            .args(targets.iter().flat_map(|target| ["--target", target]))
            .read()?;
        notices += &section(&format!("Libraries in {name}"), &libraries)?;
    }
    for file in OWN_LICENCES {
        notices += &section(&format!("HA Lab: {file}"), &files::read_text(file)?)?;
    }
    Ok(notices)
}

/// Returns a text under a heading, without indentation, which wraps badly on a phone.
fn section(title: &str, text: &str) -> Result<String> {
    // If cargo-about finds no licence file, it silently uses the licence's template.
    if let Some((before, _)) = text.split_once("Copyright (c) <year>") {
        let libraries = before.rsplit(&"-".repeat(32)).nth(1).unwrap_or(title).trim();
        bail!("found no copyright notice for {libraries}\n  Add a clarification to xtask/about.toml.");
    }
    let lines: Vec<_> = text.trim().lines().map(|line| line.trim().replace('\t', " ")).collect();
    Ok(format!("\n{0}\n{title}\n{0}\n\n{1}\n", "=".repeat(32), lines.join("\n")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_licence_without_a_copyright_holder_is_refused() {
        let text = |holder| format!("{0}\nMIT License: a 1.0\n{0}\n\n  Copyright (c) {holder}\r\n", "-".repeat(32));
        assert!(section("All", &text("2020 A")).unwrap().ends_with("\nCopyright (c) 2020 A\n"));
        let error = section("All", &text("<year> <copyright holders>")).unwrap_err();
        assert!(error.to_string().contains("for MIT License: a 1.0\n"), "{error}");
    }
}
