//! Builds the sites of `tests/hosts` into `target/hosts`, for the end-to-end tests.
//!
//! The sites in `tests/hosts/blocks` are built outside the checkout, with the adapters installed from their packages. Each is
//! built twice: with `halab` in `PATH`, which must fail at the mistake in one page, and without it.

use std::env;
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Result, ensure};

use crate::adapters::{self, PYTHON_GENERATORS};
use crate::cmd::{Run as _, cmd, program};
use crate::files::{self, TempDir};
use crate::paths::{self, DIST};
use crate::{docs, system, tools};

/// The tests of the sites that have a copy of the lab's folder instead of an adapter. They are marked `#[ignore]`.
const COPIED_FOLDER_TESTS: [&str; 3] =
    ["hosts::in_a_book_of_mdbook", "hosts::in_a_manual_of_sphinx", "hosts::in_a_talk_with_reveal_js"];

/// The tests of our own site.
const MANUAL_TESTS: [&str; 3] = [
    "manual::the_lab_and_the_manual_link_to_each_other",
    "manual::the_search_finds_english_and_chinese",
    "manual::the_guide_runs_its_labs_on_a_phone",
];

/// Where `tests/hosts/blocks/pages/mistake.md` has its mistake.
const MISTAKE: &str = "mistake.md:17: ";

/// A site in `tests/hosts/blocks`.
struct Site {
    name: &'static str,
    generator: Generator,
    /// The folders of the pages and of the built site.
    pages: &'static str,
    output: &'static str,
}

enum Generator {
    /// The packages to install. Their program has the name of the site.
    Npm(&'static [&'static str]),
    /// The module and its arguments.
    Python(&'static str),
    MdBook,
}

const SITES: [Site; 6] = [
    Site { name: "mdbook", generator: Generator::MdBook, pages: "src", output: "book" },
    Site { name: "mkdocs", generator: Generator::Python("mkdocs build --quiet"), pages: "docs", output: "site" },
    Site {
        name: "sphinx",
        generator: Generator::Python("sphinx --quiet --fresh-env --fail-on-warning source build"),
        pages: "source",
        output: "build",
    },
    Site { name: "vitepress", generator: Generator::Npm(&["vitepress"]), pages: ".", output: ".vitepress/dist" },
    Site {
        name: "vuepress",
        generator: Generator::Npm(&["vuepress", "@vuepress/bundler-vite", "@vuepress/theme-default", "sass-embedded"]),
        pages: ".",
        output: ".vuepress/dist",
    },
    Site {
        name: "docusaurus",
        generator: Generator::Npm(&["@docusaurus/core", "@docusaurus/preset-classic", "react", "react-dom"]),
        pages: "docs",
        output: "build",
    },
];

/// Builds the sites whose tests may run with these arguments for libtest, and returns their directory.
pub fn build(args: &[&str], halab: &Path) -> Result<PathBuf> {
    let out = paths::output("hosts");
    files::recreate(&out)?;
    if runs_ignored(args) && COPIED_FOLDER_TESTS.iter().any(|test| may_run(test, args)) {
        build_with_copied_folders(&out)?;
    }
    if MANUAL_TESTS.iter().any(|test| may_run(test, args)) {
        docs::assemble(Path::new(DIST), halab, &out.join("published/ha-lab"))?;
    }
    let sites: Vec<_> = SITES.iter().filter(|site| site.is_needed(args)).collect();
    if !sites.is_empty() {
        let temp = TempDir::new("hosts")?;
        let packages = Packages { npm: adapters::npm_package(&out)?, wheel: adapters::wheel(&out)?, halab };
        for site in sites {
            let directory = temp.0.join(site.name);
            site.build(&directory, &packages)?;
            // The sites are configured for the base path /manual/.
            files::copy(directory.join(site.output), out.join("blocks").join(site.name).join("manual"))?;
        }
    }
    Ok(out)
}

/// Checks that an installed `halab` adds its embedded page to a book, and returns the page's folder in the built book.
pub fn build_book_with(halab: &Path, directory: &Path) -> Result<PathBuf> {
    SITES[0].copy_to(directory)?;
    files::write(directory.join("src/mistake.md"), "")?;
    program(tools::rust_program("mdbook")?).arg("build").arg(directory).env("PATH", search_path(Some(halab))?).run()?;
    Ok(directory.join("book/ha-lab-app"))
}

fn runs_ignored(args: &[&str]) -> bool {
    args.iter().any(|arg| arg.ends_with("-ignored"))
}

fn may_run(test: &str, args: &[&str]) -> bool {
    let starts_with_filter = args.first().is_some_and(|arg| !arg.starts_with('-'));
    !starts_with_filter || args.iter().any(|filter| test.contains(filter))
}

fn build_with_copied_folders(out: &Path) -> Result<()> {
    for (site, public) in [("mdbook", "src"), ("sphinx", "_static"), ("reveal", ".")] {
        files::copy(Path::new("tests/hosts").join(site), out.join(site))?;
        files::copy(DIST, out.join(site).join(public).join("ha-lab"))?;
    }
    files::copy(tools::npm_package("reveal.js")?.join("dist"), out.join("reveal/reveal"))?;
    program(tools::rust_program("mdbook")?).arg("build").arg(out.join("mdbook")).run()?;
    cmd("python3 -m sphinx -q")
        .args([out.join("sphinx"), out.join("sphinx/book")])
        .env("PYTHONPATH", tools::python_packages(&PYTHON_GENERATORS)?)
        .run()
}

/// What the sites install.
struct Packages<'a> {
    npm: PathBuf,
    wheel: PathBuf,
    halab: &'a Path,
}

impl Site {
    fn test(&self) -> String {
        format!("site_generators::blocks_in_{}", self.name)
    }

    /// Whether its test may run. All tests but that of mdBook are marked `#[ignore]`.
    fn is_needed(&self, args: &[&str]) -> bool {
        may_run(&self.test(), args) && (matches!(self.generator, Generator::MdBook) || runs_ignored(args))
    }

    fn copy_to(&self, directory: &Path) -> Result<()> {
        files::copy(Path::new("tests/hosts/blocks").join(self.name), directory)?;
        files::copy("tests/hosts/blocks/pages", directory.join(self.pages))
    }

    fn build(&self, directory: &Path, packages: &Packages) -> Result<()> {
        eprintln!("dev: building a site with {}", self.name);
        self.copy_to(directory)?;
        let mut build = self.install(directory, packages)?;
        build.current_dir(directory).env("PATH", search_path(Some(packages.halab))?);

        let result = build.output()?;
        let log = String::from_utf8_lossy(&[result.stdout, result.stderr].concat()).into_owned();
        ensure!(!result.status.success() && log.contains(MISTAKE), "{} did not fail at {MISTAKE}\n{log}", self.name);

        if matches!(self.generator, Generator::MdBook) {
            files::write(directory.join("src/mistake.md"), "")?;
        } else {
            build.env("PATH", search_path(None)?);
        }
        build.run_to_stderr()
    }

    /// Installs the generator and the adapter, and returns the command that builds the site.
    fn install(&self, directory: &Path, packages: &Packages) -> Result<Command> {
        let mut build;
        match self.generator {
            Generator::Npm(names) => {
                cmd("cp -a").arg(tools::npm_project(names)?.join(".")).arg(directory).run()?;
                tools::npm_install(directory).arg("--prefer-offline").arg(&packages.npm).run_to_stderr()?;
                build = program(directory.join("node_modules/.bin").join(self.name));
                build.arg("build");
            }
            Generator::Python(module) => {
                system::require_pip()?;
                let installed = directory.join("site-packages");
                cmd("python3 -m pip install --quiet --target").args([&installed, &packages.wheel]).run_to_stderr()?;
                build = cmd(&format!("python3 -m {module}"));
                build.env("PYTHONPATH", env::join_paths([installed, tools::python_packages(&PYTHON_GENERATORS)?])?);
            }
            Generator::MdBook => {
                // The halab of a checkout has no embedded page. The step `package` tests one that has.
                files::copy(DIST, directory.join(DIST))?;
                let config = files::read_text(directory.join("book.toml"))?;
                files::write(directory.join("book.toml"), config.replace("halab mdbook", "halab mdbook --page dist"))?;
                build = program(tools::rust_program("mdbook")?);
                build.arg("build");
            }
        }
        Ok(build)
    }
}

/// Returns a `PATH` that has this `halab`, or none.
pub fn search_path(halab: Option<&Path>) -> Result<OsString> {
    let others = paths::search_path().into_iter().filter(|directory| !paths::program(directory, "halab").exists());
    Ok(env::join_paths(halab.and_then(Path::parent).map(Path::to_owned).into_iter().chain(others))?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_tests_of_the_sites_exist() -> Result<()> {
        for test in
            SITES.iter().map(Site::test).chain(COPIED_FOLDER_TESTS.into_iter().chain(MANUAL_TESTS).map(str::to_owned))
        {
            let (module, name) = test.split_once("::").expect("a module");
            let source = files::read_text(paths::root().join(format!("tests/e2e/tests/page/{module}.rs")))?;
            assert!(source.contains(&format!("fn {name}(")), "{test}");
        }
        Ok(())
    }

    #[test]
    fn a_site_is_built_only_if_its_test_may_run() {
        let needed =
            |args: &[&str]| SITES.iter().filter(|site| site.is_needed(args)).map(|site| site.name).collect::<Vec<_>>();
        assert_eq!(needed(&[]), ["mdbook"]);
        assert_eq!(needed(&["--include-ignored"]).len(), SITES.len());
        assert_eq!(needed(&["touch::", "sphinx", "--include-ignored"]), ["sphinx"]);
        assert_eq!(needed(&["docusaurus", "--ignored"]), ["docusaurus"]);
        assert!(needed(&["a_long_run", "--nocapture", "--include-ignored"]).is_empty());
    }
}
