//! Type-checks a release's examples and integration tests against the libraries of the last commit.
//!
//! The generated checks allow new fields and variants. These programs show whether one breaks a struct literal or an
//! exhaustive `match` that we have published ourselves.

use std::fs;
use std::path::Path;
use std::process::Command;

use anyhow::{Context, Result};

use crate::{extract, run};

/// The files that come from the release. All others come from the last commit.
const PROGRAMS: [&str; 5] = ["examples/**", "benches/**", "tests/**", "crates/*/examples/**", "crates/*/tests/**"];

pub fn check(repository: &Path, release: &str) -> Result<()> {
    let workspace = repository.join("target/released-api/programs");
    if workspace.exists() {
        fs::remove_dir_all(&workspace)?;
    }
    extract(repository, "HEAD", &PROGRAMS.map(|glob| format!(":(glob,exclude){glob}")), &workspace)?;
    extract(repository, release, &PROGRAMS.map(|glob| format!(":(glob){glob}")), &workspace)?;
    run(Command::new("cargo")
        .args(["check", "--keep-going", "--examples", "--test", "*", "--target-dir", "../target"])
        .current_dir(workspace))
    .with_context(|| format!("the examples and integration tests of {release} no longer compile"))
}
