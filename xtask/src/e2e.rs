//! `e2e` and `shots`: run the programs of `tests/e2e` against the page in `dist/`.

use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Result, ensure};

use crate::cmd::{Run as _, cmd};
use crate::paths::{self, DIST, var};
use crate::test_times::cargo_test;
use crate::{hosts, page, system, tools};

/// The main tests, which also run in WebKit. Many others need what its driver lacks, such as touch input or media emulation.
pub const WEBKIT_TESTS: [&str; 9] = [
    "first_screen::",
    "first_visit::",
    "time_travel::",
    "course::",
    "settings::",
    "compare::",
    "cluster::",
    "pool::",
    "calculator::",
];

/// The tests of what differs most between browsers: files, keyboard and focus, tabs, and touch.
pub const FIREFOX_TESTS: [&str; 4] = ["typed::", "touch::", "session::each_tab", "access::space"];

#[derive(Clone, Copy)]
pub enum Browser {
    /// The browser that `HALAB_BROWSER` names, or else Chromium.
    Default,
    Firefox,
    WebKit,
}

pub fn run(args: &[&str]) -> Result<()> {
    system::require_rust()?;
    match args {
        ["--firefox", args @ ..] => tests(Browser::Firefox, args)?.run(),
        ["--webkit"] => tests(Browser::WebKit, &WEBKIT_TESTS)?.run(),
        ["--webkit", args @ ..] => tests(Browser::WebKit, args)?.run(),
        _ => tests(Browser::Default, args)?.run(),
    }
}

pub fn screenshots(args: &[&str]) -> Result<()> {
    system::require_rust()?;
    system::require_chromium()?;
    system::prefer_chinese_font();
    cmd("cargo run --locked --quiet -p ha-lab-e2e --bin shots --").args(args).run()
}

/// Prepares everything that the end-to-end tests need, and returns the command that runs them. `args` go to libtest.
pub fn tests(browser: Browser, args: &[&str]) -> Result<Command> {
    ensure!(Path::new(DIST).join("index.html").exists(), "there is no page to test.\n  Build it with:  ./dev build");
    let mut tests = cargo_test("-p ha-lab-e2e --tests -- --test-threads 3");
    tests.args(args);
    if matches!(browser, Browser::Firefox) || var("HALAB_BROWSER").is_some_and(|name| name == "firefox") {
        system::require_firefox()?;
        tests.env("HALAB_BROWSER", "firefox").env("GECKODRIVER", tools::rust_program("geckodriver")?);
    } else if matches!(browser, Browser::WebKit) {
        system::require("WebKitWebDriver", "webkit2gtk-driver")?;
        system::require("Xvfb", "xvfb")?;
        tests.env("HALAB_BROWSER", "webkit");
    } else {
        system::require_chromium()?;
        tests.envs(system::fastest_chromium().map(|path| ("CHROME", path)));
    }
    tests.env("HALAB_AXE", tools::npm_package("axe-core")?.join("axe.min.js"));
    let halab = halab()?;
    tests.env("HALAB_HOSTS", hosts::build(args, &halab)?).env("HALAB", halab);
    tests.env("HALAB_SINGLE", page::single_file()?);
    // See tools/browser/src/pace.rs.
    tests.env("HALAB_FRAME_MS", var("HALAB_FRAME_MS").unwrap_or_else(|| "70".into()));
    Ok(tests)
}

/// Returns the program that `HALAB` names, or else builds `halab` as the native tests do.
pub fn halab() -> Result<PathBuf> {
    if let Some(halab) = var("HALAB") {
        return Ok(paths::root().join(halab));
    }
    // Naming a test enables the features of the dev-dependencies, so Cargo reuses what it compiled for the native tests.
    cmd("cargo build --locked --bin halab --test tidy").run()?;
    Ok(paths::program(&paths::target().join("debug"), "halab"))
}
