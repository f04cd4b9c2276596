//! Fuzzes the import of configuration files with cargo-fuzz, starting from the project's own test files.

use anyhow::Result;

use crate::cmd::{Run as _, program};
use crate::{paths, tools};

/// Runs the fuzzer for `HALAB_FUZZ_SECONDS`, or else `seconds`. An input that takes more than ten seconds is a failure.
pub fn run(seconds: u32) -> Result<()> {
    let seconds = paths::var("HALAB_FUZZ_SECONDS").unwrap_or_else(|| seconds.to_string().into());
    let corpus = paths::target().join("fuzz-corpus");
    std::fs::create_dir_all(&corpus)?;
    // The code is safe Rust, so it needs no sanitizer, and therefore no nightly compiler.
    program(tools::rust_program("cargo-fuzz")?)
        .args(["fuzz", "run", "--sanitizer", "none", "--codegen-units", "16", "--features", "libfuzzer"])
        // cargo-fuzz always uses the profile `release`, which is made for size.
        .envs([("CARGO_PROFILE_RELEASE_LTO", "false"), ("CARGO_PROFILE_RELEASE_OPT_LEVEL", "3")])
        .args(["--fuzz-dir", "tests/fuzz", "--target-dir"])
        .arg(paths::target().join("fuzz"))
        .arg("import")
        .args([corpus, paths::root().join("crates/import/tests/files")])
        .args(["--", "-timeout=10", &format!("-max_total_time={}", seconds.display())])
        .run()
}
