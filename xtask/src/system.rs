//! Prerequisites that come from rustup or the operating system.
//!
//! Debian packages are installed only when running as root. Otherwise the error says what to install.

use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use anyhow::{Result, anyhow, bail, ensure};

use crate::cmd::{Run as _, cmd};
use crate::files;
use crate::paths::{self, var, which};

pub const WASM: &str = "wasm32-unknown-unknown";

/// Installs the standard library for a target.
pub fn require_target(target: &str) -> Result<()> {
    let sysroot = PathBuf::from(cmd("rustc --print sysroot").read()?);
    if sysroot.join("lib/rustlib").join(target).join("lib").is_dir() { Ok(()) } else { rustup_add("target", target) }
}

/// Installs the WebAssembly target, rustfmt and clippy, and downloads all dependencies.
pub fn require_rust() -> Result<()> {
    require_target(WASM)?;
    for (subcommand, component) in [("fmt", "rustfmt"), ("clippy", "clippy")] {
        if cmd("cargo").args([subcommand, "--version"]).probe().is_none() {
            rustup_add("component", component)?;
        }
    }
    cmd("cargo fetch --locked --quiet").run()
}

fn rustup_add(kind: &str, name: &str) -> Result<()> {
    ensure!(
        which("rustup").is_some(),
        "Rust's {kind} '{name}' is missing.\n  Add it to your Rust installation, or install Rust from https://rustup.rs"
    );
    cmd("rustup").args([kind, "add", name]).run_to_stderr()
}

/// Returns the path of a program. If it is missing, installs the Debian `packages` (separated by spaces).
pub fn require(program: &str, packages: &str) -> Result<PathBuf> {
    if let Some(path) = which(program) {
        return Ok(path);
    }
    if can_install() {
        install(packages);
        return which(program).ok_or_else(|| {
            anyhow!("'{program}' is missing, and apt-get could not install {packages}.\n  Install it and try again.")
        });
    }
    if which("apt-get").is_some() {
        bail!("'{program}' is missing.\n  Install it with:  sudo apt-get install {packages}");
    }
    bail!("'{program}' is missing.\n  Install your system's equivalent of the Debian packages {packages}.")
}

/// Checks for everything that `./dev ci` can't install by itself. The error names all that is missing.
pub fn require_for_ci() -> Result<()> {
    let programs = ["git", "gzip", "jq", "tar"].map(|name| require(name, name).map(drop));
    let others = [require_node(), require_pip(), require_chromium().map(drop), require_chinese_font(), require_rust()];
    let missing: Vec<_> =
        programs.into_iter().chain(others).filter_map(Result::err).map(|it| format!("{it:#}")).collect();
    ensure!(missing.is_empty(), "the tests can't run yet.\n\n{}", missing.join("\n"));
    Ok(())
}

/// Installs what the ignored native tests need: they run the course's programs and the guide's commands, apply diffs and draw text.
pub fn require_for_ignored_tests() -> Result<()> {
    require_node()?;
    require_python()?;
    require("git", "git")?;
    require("jq", "jq")?;
    require_chinese_font()
}

/// Checks for Node.js and npm. Debian's packages are too old.
pub fn require_node() -> Result<()> {
    const MAJOR: u32 = 26;
    let major = cmd("node --version").probe().and_then(|text| text.strip_prefix('v')?.split('.').next()?.parse().ok());
    ensure!(
        major >= Some(MAJOR) && which("npm").is_some(),
        "Node.js {MAJOR} or newer, with npm, is missing.\n  Install it from https://nodejs.org"
    );
    Ok(())
}

pub fn require_python() -> Result<()> {
    require("python3", "python3").map(drop)
}

pub fn require_pip() -> Result<()> {
    require("python3", "python3 python3-pip")?;
    if cmd("python3 -m pip --version").probe().is_none() {
        require("pip3", "python3-pip")?;
    }
    Ok(())
}

/// Returns the path of chromedriver, if it is installed.
pub fn chromedriver() -> Option<PathBuf> {
    var("CHROMEDRIVER").map(PathBuf::from).or_else(|| which("chromedriver"))
}

/// Installs Chromium, and returns the path of chromedriver.
pub fn require_chromium() -> Result<PathBuf> {
    chromedriver().map_or_else(|| require("chromedriver", "chromium chromium-driver"), Ok)
}

/// Returns the browser for end-to-end tests: `CHROME`, or Chromium's headless shell if it is available, which opens a
/// page in two thirds of the time. `None` leaves the choice to chromedriver.
pub fn fastest_chromium() -> Option<PathBuf> {
    const SHELL: &str = "chromium-headless-shell";
    var("CHROME").map(PathBuf::from).or_else(|| {
        if which(SHELL).is_none() && can_install() {
            install("chromium-headless-shell chromium-driver");
        }
        which(SHELL)
    })
}

pub fn require_firefox() -> Result<()> {
    if var("FIREFOX").is_some() { Ok(()) } else { require("firefox", "firefox-esr").map(drop) }
}

/// Installs a Chinese font, without which pictures can't be drawn and layouts are measured with placeholders.
pub fn require_chinese_font() -> Result<()> {
    // macOS and Windows come with one, but without fontconfig.
    if cfg!(target_os = "linux") { require_font(":lang=zh", "fonts-noto-cjk").map(drop) } else { Ok(()) }
}

/// Installs a Chinese font if possible, and warns otherwise.
pub fn prefer_chinese_font() {
    if let Err(error) = require_chinese_font() {
        eprintln!("dev: screenshots will show boxes instead of Chinese, because {error:#}");
    }
}

/// Returns the files of the fonts that match a fontconfig pattern. If there are none, installs the Debian `package`.
pub fn require_font(pattern: &str, package: &str) -> Result<Vec<PathBuf>> {
    require("fc-list", "fontconfig")?;
    let list = || cmd("fc-list --format").args(["%{file}\n", pattern]).read();
    if list()?.is_empty() && can_install() {
        install(package);
    }
    let files: Vec<_> = list()?.lines().map(PathBuf::from).collect();
    ensure!(!files.is_empty(), "no font matches '{pattern}'.\n  Install one (Debian: sudo apt-get install {package}).");
    Ok(files)
}

fn can_install() -> bool {
    which("apt-get").is_some() && cmd("id -u").probe().is_some_and(|id| id.trim() == "0")
}

/// Installs Debian packages, and returns whether that succeeded.
fn install(packages: &str) -> bool {
    eprintln!("dev: installing {packages}");
    let lists = Path::new("/var/lib/apt/lists");
    let is_recent = |name: &String| name.contains("Packages") && !files::is_older_than_a_week(&lists.join(name));
    let has_index = files::names(lists).is_ok_and(|names| names.iter().any(is_recent));
    let update = if has_index { Ok(()) } else { apt(cmd("apt-get update")) };
    let result = update.and_then(|()| apt(cmd(&format!("apt-get install --yes --no-install-recommends {packages}"))));
    result.inspect_err(|error| eprintln!("{error:#}")).is_ok()
}

/// Runs apt-get with its output in a log. The error has the last lines of the log.
fn apt(mut command: Command) -> Result<()> {
    fs::create_dir_all(paths::cache())?;
    let path = paths::cache().join("apt.log");
    let log = File::create(&path)?;
    command.env("DEBIAN_FRONTEND", "noninteractive").stdin(Stdio::null()).stdout(log.try_clone()?).stderr(log);
    if command.status()?.success() {
        return Ok(());
    }
    let log = files::read_text(&path)?;
    let lines: Vec<&str> = log.lines().collect();
    bail!("{}", lines[lines.len().saturating_sub(5)..].join("\n"))
}
