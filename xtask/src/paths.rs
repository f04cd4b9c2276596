//! The directories that the tasks use, and the environment variables that move them.

use std::env;
use std::ffi::OsString;
use std::path::{Path, PathBuf};

/// The built page, relative to the root.
pub const DIST: &str = "dist";

/// Returns an environment variable, unless it is unset or empty.
pub fn var(name: &str) -> Option<OsString> {
    env::var_os(name).filter(|value| !value.is_empty())
}

/// Returns the root of the repository.
pub fn root() -> PathBuf {
    // The value at run time comes first, because several checkouts may share a target directory.
    let xtask = PathBuf::from(var("CARGO_MANIFEST_DIR").unwrap_or_else(|| env!("CARGO_MANIFEST_DIR").into()));
    xtask.parent().expect("xtask is in the repository").to_owned()
}

/// Returns the cache that all checkouts share.
pub fn cache() -> PathBuf {
    var("XDG_CACHE_HOME").map_or_else(|| home().join(".cache"), PathBuf::from).join("ha-lab")
}

/// Returns Cargo's target directory.
pub fn target() -> PathBuf {
    root().join(var("CARGO_TARGET_DIR").unwrap_or_else(|| "target".into()))
}

/// Returns the directory of the WebAssembly modules of a profile.
pub fn wasm(profile: &str) -> PathBuf {
    target().join("wasm32-unknown-unknown").join(profile)
}

/// Returns a directory for results that users look for. It is in `target/`, even if Cargo builds elsewhere.
pub fn output(name: &str) -> PathBuf {
    root().join("target").join(name)
}

/// Returns the path prefix of the dependencies' sources, which is removed from the page's panic messages.
///
/// Returns `None` if it contains whitespace, because Cargo splits compiler flags there.
pub fn registry_prefix() -> Option<String> {
    let cargo_home = var("CARGO_HOME").map_or_else(|| home().join(".cargo"), PathBuf::from);
    let prefix = cargo_home.join("registry").join("src").join("");
    prefix.to_str().filter(|prefix| !prefix.contains(char::is_whitespace)).map(str::to_owned)
}

/// Returns the directories in `PATH`.
pub fn search_path() -> Vec<PathBuf> {
    env::split_paths(&var("PATH").unwrap_or_default()).collect()
}

/// Returns the path of a program in `directory`, with `.exe` on Windows.
pub fn program(directory: &Path, name: &str) -> PathBuf {
    directory.join(format!("{name}{}", env::consts::EXE_SUFFIX))
}

/// Finds a program in `PATH`.
pub fn which(name: &str) -> Option<PathBuf> {
    search_path().iter().map(|directory| program(directory, name)).find(|path| path.is_file())
}

fn home() -> PathBuf {
    env::home_dir().unwrap_or_else(env::temp_dir)
}
