//! Type-checks a release's examples and integration tests against the libraries of the last commit.
//!
//! The generated checks allow new fields and variants. These programs show whether one breaks a struct literal or an
//! exhaustive `match` that we have published ourselves.

use std::fs;
use std::path::Path;
use std::process::Command;

use anyhow::{Context, Result};

use crate::{extract, run};

/// The release's tests replace today's, which may need newer helpers.
const TESTS: [&str; 2] = ["tests/**", "crates/*/tests/**"];
/// The release's examples only overwrite today's, because the manifests name those.
const EXAMPLES: [&str; 3] = ["examples/**", "benches/**", "crates/*/examples/**"];
/// An example that is a step of the release's own build. It compiles only with a private feature.
const BUILD_STEP: &str = "crates/ui/examples/prerender.rs";

pub fn check(repository: &Path, release: &str) -> Result<()> {
    let workspace = repository.join("target/released-api/programs");
    if workspace.exists() {
        fs::remove_dir_all(&workspace)?;
    }
    extract(repository, "HEAD", &TESTS.map(|glob| format!(":(glob,exclude){glob}")), &workspace)?;
    let mut programs: Vec<_> = TESTS.iter().chain(&EXAMPLES).map(|glob| format!(":(glob){glob}")).collect();
    programs.push(format!(":(exclude){BUILD_STEP}"));
    extract(repository, release, &programs, &workspace)?;
    // A release's fuzz target may declare a workspace of its own, which a member of today's workspace can't.
    extract(repository, "HEAD", &["tests/fuzz".to_owned()], &workspace)?;
    run(Command::new("cargo")
        .args(["check", "--keep-going", "--examples", "--test", "*", "--target-dir", "../target"])
        .current_dir(workspace))
    .with_context(|| format!("the examples and integration tests of {release} no longer compile"))
}
