//! `e2e` and `shots`: run the programs of `tests/e2e` against the page in `dist/`.

use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Result, ensure};

use crate::cmd::{Run as _, cmd, program};
use crate::paths::{self, DIST, var};
use crate::{files, page, system, tools};

/// The tests that need the sites of `tests/hosts`, which are built only if one of these tests may run.
const HOST_TESTS: [&str; 3] =
    ["hosts::in_a_book_of_mdbook", "hosts::in_a_manual_of_sphinx", "hosts::in_a_talk_with_reveal_js"];

/// The main tests, which also run in WebKit. Many others need what its driver lacks, such as touch input or media emulation.
pub const WEBKIT_TESTS: [&str; 9] = [
    "simple_view::",
    "first_visit::",
    "time_travel::",
    "course::",
    "settings::",
    "compare::",
    "cluster::",
    "pool::",
    "calculator::",
];

#[derive(Clone, Copy)]
pub enum Browser {
    /// The browser that `HA_LAB_BROWSER` names, or else Chromium.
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
    cmd("cargo run --locked --quiet --profile checked -p ha-lab-e2e --bin shots --").args(args).run()
}

/// Prepares everything that the end-to-end tests need, and returns the command that runs them. `args` go to libtest.
pub fn tests(browser: Browser, args: &[&str]) -> Result<Command> {
    ensure!(Path::new(DIST).join("index.html").exists(), "there is no page to test.\n  Build it with:  ./dev build");
    let mut tests = cmd("cargo test --locked --profile checked -p ha-lab-e2e -- --test-threads 3");
    tests.args(args);
    if matches!(browser, Browser::Firefox) || var("HA_LAB_BROWSER").is_some_and(|name| name == "firefox") {
        system::require_firefox()?;
        tests.env("HA_LAB_BROWSER", "firefox");
    } else if matches!(browser, Browser::WebKit) {
        system::require("WebKitWebDriver", "webkit2gtk-driver")?;
        system::require("Xvfb", "xvfb")?;
        tests.env("HA_LAB_BROWSER", "webkit");
    } else {
        system::require_chromium()?;
        tests.envs(system::fastest_chromium().map(|path| ("CHROME", path)));
    }
    tests.env("HA_LAB_AXE", tools::npm_package("axe-core")?.join("axe.min.js"));
    if may_run_host_tests(args) {
        tests.env("HA_LAB_HOSTS", build_hosts()?);
    }
    // Naming a test enables the features of the dev-dependencies, so Cargo reuses what it compiled for the native tests.
    cmd("cargo build --locked --profile checked --bin halab --test tidy").run()?;
    tests.env("HALAB", paths::program(&paths::target().join("checked"), "halab"));
    tests.env("HA_LAB_SINGLE", page::single_file()?);
    // See tools/browser/src/pace.rs.
    tests.env("HA_LAB_FRAME_MS", var("HA_LAB_FRAME_MS").unwrap_or_else(|| "70".into()));
    Ok(tests)
}

fn may_run_host_tests(args: &[&str]) -> bool {
    let starts_with_filter = args.first().is_some_and(|arg| !arg.starts_with('-'));
    !starts_with_filter || args.iter().any(|filter| HOST_TESTS.iter().any(|name| name.contains(filter)))
}

/// Builds sites that embed the page, with mdBook, Sphinx and reveal.js, and returns their directory.
fn build_hosts() -> Result<PathBuf> {
    let out = paths::output("hosts");
    files::remove(&out)?;
    files::copy("tests/hosts", &out)?;
    for site in ["mdbook/src", "sphinx/_static", "reveal"] {
        files::copy(DIST, out.join(site).join("ha-lab"))?;
    }
    files::copy(tools::npm_package("reveal.js")?.join("dist"), out.join("reveal/reveal"))?;
    program(tools::rust_program("mdbook")?).arg("build").arg(out.join("mdbook")).run()?;
    cmd("python3 -m sphinx -q")
        .args([out.join("sphinx"), out.join("sphinx/book")])
        .env("PYTHONPATH", tools::python_program("sphinx")?)
        .run()?;
    Ok(out)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_host_tests_exist() -> Result<()> {
        let source = files::read_text(paths::root().join("tests/e2e/tests/page/hosts.rs"))?;
        for name in HOST_TESTS {
            assert!(source.contains(&name.replace("hosts::", "fn ")), "{name}");
        }
        Ok(())
    }

    #[test]
    fn the_hosts_are_built_unless_a_filter_excludes_their_tests() {
        for args in [&[][..], &["--include-ignored"], &["hosts"], &["touch::", "sphinx"]] {
            assert!(may_run_host_tests(args), "{args:?}");
        }
        assert!(!may_run_host_tests(&["a_long_run", "--nocapture"]));
    }
}
