//! Builds the page: Cargo compiles the WebAssembly modules, and the page builder (`tools/page`) assembles the site.

use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::SystemTime;
use std::{fs, process};

use anyhow::{Result, anyhow};

use crate::cmd::{Run as _, cmd};
use crate::paths::{self, DIST};
use crate::{files, system};

/// The package of the page builder.
pub const BUILDER: &str = "ha-lab-page-maker";

/// What the page builder's output depends on, besides the compiled modules.
const BUILDER_INPUTS: [&str; 5] = ["Cargo.lock", "index.html", "assets", "tools/page", "tools/browser"];

/// How the page is built.
#[derive(Clone, Copy)]
pub struct Variant {
    /// The Cargo profile of the modules.
    profile: &'static str,
    /// The binaries of `crates/page` that it needs.
    programs: &'static [&'static str],
    /// The page builder's option. Without one, it splits the program into two parts, which needs Chromium.
    option: Option<&'static str>,
}

impl Variant {
    /// The page that users get.
    pub const RELEASE: Self = Self { profile: "page", programs: &["app", "embed", "worker"], option: None };
    /// The optimized page in one piece, for machines without Chromium.
    pub const UNSPLIT: Self = Self { option: Some("--whole"), ..Self::RELEASE };
    /// The page that is fastest to build: barely optimized, in one piece, and without a program for embedded labs.
    pub const QUICK: Self = Self { profile: "quick", programs: &["app", "worker"], option: Some("--quick") };

    /// Compiles the modules.
    pub fn compile(self) -> Result<()> {
        self.compile_command().run().map_err(|error| anyhow!("the page could not be compiled: {error:#}"))
    }

    /// Returns the command that compiles the modules.
    pub fn compile_command(self) -> Command {
        let mut build = cmd("cargo build --locked --target wasm32-unknown-unknown -p ha-lab-page");
        build.args(self.programs.iter().flat_map(|program| ["--bin", program]));
        build.args(["--profile", self.profile]).env("HALAB_SPLIT", if self.option.is_none() { "1" } else { "" });
        build
    }

    /// Assembles the site from the compiled modules, and returns its directory.
    ///
    /// The result is cached under a hash of its inputs. `builder_profile` affects only how long a cache miss takes.
    pub fn assemble(self, builder_profile: &str) -> Result<PathBuf> {
        let (modules, cache) = (paths::wasm(self.profile), paths::target().join("made"));
        let site = cache.join(self.cache_key(&modules)?);
        if site.is_dir() {
            return Ok(site);
        }
        fs::create_dir_all(&cache)?;
        for entry in files::names(&cache)?.into_iter().map(|name| cache.join(name)) {
            if files::is_older_than_a_week(&entry) {
                files::remove(entry)?;
            }
        }
        let partial = cache.join(format!("partial-{}", process::id()));
        let mut command = builder_with(builder_profile);
        command.args(self.option).arg("index.html").arg(modules).arg(&partial);
        run_builder(&mut command)?;
        fs::rename(partial, &site)?;
        Ok(site)
    }

    /// Compiles and assembles the page into `dist/`.
    pub fn build(self) -> Result<()> {
        system::require_target(system::WASM)?;
        self.compile()?;
        let site = self.assemble("quick")?;
        files::remove(DIST)?;
        files::copy(site, DIST)
    }

    /// Whether the modules are missing, or older than one of the page's sources.
    pub fn is_outdated(self) -> bool {
        files::modified(&paths::wasm(self.profile).join("app.wasm")) < last_change()
    }

    fn cache_key(self, modules: &Path) -> Result<String> {
        let mut hasher = DefaultHasher::new();
        self.option.hash(&mut hasher);
        let modules = self.programs.iter().map(|program| modules.join(format!("{program}.wasm")));
        for input in modules.chain(BUILDER_INPUTS.map(PathBuf::from)) {
            if input.is_dir() {
                files::read_tree(input)?.hash(&mut hasher);
            } else {
                files::read(input)?.hash(&mut hasher);
            }
        }
        Ok(format!("{:016x}", hasher.finish()))
    }
}

/// Builds the page that users get into `dist/`.
pub fn build() -> Result<()> {
    system::require_chromium()?;
    Variant::RELEASE.build()
}

/// Assembles the page of `index` in one piece into `site`, from modules that were compiled with the profile `page`.
pub fn assemble_unsplit(index: &str, site: &Path) -> Result<()> {
    run_builder(builder_with("quick").args(["--whole", index]).arg(paths::wasm("page")).arg(site))
}

/// Combines the page in `dist/` into one HTML file, and returns its path.
pub fn single_file() -> Result<PathBuf> {
    let file = paths::output("single").join(concat!("ha-lab-", env!("CARGO_PKG_VERSION"), ".html"));
    run_builder(builder_with("quick").args(["--single", DIST]).arg(&file))?;
    Ok(file)
}

/// Returns when one of the page's sources was last modified.
pub fn last_change() -> Option<SystemTime> {
    BUILDER_INPUTS.iter().chain(&["Cargo.toml", "crates"]).filter_map(|path| files::last_change(Path::new(path))).max()
}

fn builder_with(profile: &str) -> Command {
    cmd(&format!("cargo run --locked --quiet --profile {profile} -p {BUILDER} --"))
}

fn run_builder(command: &mut Command) -> Result<()> {
    command.run().map_err(|error| anyhow!("the page could not be assembled: {error:#}"))
}
