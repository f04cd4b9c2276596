//! Builds the page: Cargo compiles the WebAssembly modules, and the page builder (`tools/page`) assembles the site.

use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::SystemTime;
use std::{fs, process, thread};

use anyhow::{Result, anyhow};

use crate::cmd::{Run as _, cmd};
use crate::paths::{self, DIST};
use crate::{commit, files, system};

/// The package of the page builder.
pub const BUILDER: &str = "ha-lab-page-maker";

/// What the page builder's output depends on, besides the compiled modules.
const BUILDER_INPUTS: [&str; 4] = ["Cargo.lock", "index.html", "assets", "tools/page"];

/// The file beside the modules from which the page builder reads the opening picture.
const OPENING_PICTURE: &str = "opening.json";

/// How the page is built.
#[derive(Clone, Copy)]
pub struct Variant {
    /// The Cargo profile of the modules.
    profile: &'static str,
    /// Whether the program is split, and the page has an opening picture and an offline copy.
    is_split: bool,
}

impl Variant {
    /// The page that users get.
    pub const RELEASE: Self = Self { profile: "page", is_split: true };
    /// The page that is fastest to build: barely optimized, and in one piece.
    pub const QUICK: Self = Self { profile: "quick", is_split: false };

    /// Compiles the modules. Linking them leaves a core idle, which renders the opening picture.
    pub fn compile(self) -> Result<()> {
        // An example of the default members gets the same features as the native tests, and so shares their libraries.
        let mut prerender = cmd("cargo run --locked --quiet --example prerender --features ha-lab-ui/prerender");
        thread::scope(|scope| {
            let picture = self.is_split.then(|| scope.spawn(|| prerender.read()));
            self.compile_command().run().map_err(|error| anyhow!("the page could not be compiled: {error:#}"))?;
            let Some(picture) = picture else { return Ok(()) };
            let json = picture.join().map_err(|_| anyhow!("the opening picture could not be rendered"))??;
            files::write(paths::wasm(self.profile).join(OPENING_PICTURE), json)
        })
    }

    /// Returns the command that compiles the modules.
    fn compile_command(self) -> Command {
        self.cargo_build("--bins")
    }

    /// Returns the command that compiles the given targets with the page's settings and features.
    pub fn cargo_build(self, targets: &str) -> Command {
        let mut build = cmd(&format!("cargo build --locked --target wasm32-unknown-unknown -p ha-lab-page {targets}"));
        build.args(["--profile", self.profile]).env("HALAB_SPLIT", if self.is_split { "1" } else { "" });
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
        command.args((!self.is_split).then_some("--whole")).arg("index.html").arg(modules).arg(&partial);
        run_builder(&mut command)?;
        fs::rename(partial, &site)?;
        Ok(site)
    }

    /// Compiles and assembles the page into `dist/`.
    pub fn build(self) -> Result<()> {
        system::require_target(system::WASM)?;
        let site = commit::stamped(|| {
            self.compile()?;
            files::read_tree(self.assemble("dev")?)
        })?;
        files::remove(DIST)?;
        files::write_tree(Path::new(DIST), &site)
    }

    /// Whether the modules are missing, or older than one of the page's sources.
    pub fn is_outdated(self) -> bool {
        files::modified(&paths::wasm(self.profile).join("app.wasm")) < last_change()
    }

    fn cache_key(self, modules: &Path) -> Result<String> {
        let mut hasher = DefaultHasher::new();
        let compiled = ["app.wasm", "worker.wasm"].into_iter().chain(self.is_split.then_some(OPENING_PICTURE));
        let modules = compiled.map(|name| modules.join(name));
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
    Variant::RELEASE.build()
}

/// Runs `work` while the modules of the page that users get are compiled, because either alone leaves a core idle for
/// minutes. If they don't compile, the next [`build`] reports why.
pub fn while_compiling(work: impl FnOnce() -> Result<()>) -> Result<()> {
    let mut compiler = Variant::RELEASE.compile_command().stderr(Stdio::null()).spawn()?;
    let result = work();
    if result.is_err() {
        compiler.kill()?;
    }
    compiler.wait()?;
    result
}

/// Assembles the page in one piece into `site`, from modules that were compiled with the profile `page`.
pub fn assemble_unsplit(site: &Path) -> Result<()> {
    run_builder(builder_with("dev").args(["--whole", "index.html"]).arg(paths::wasm("page")).arg(site))
}

/// Combines the page in `dist/` into one HTML file, and returns its path.
pub fn single_file() -> Result<PathBuf> {
    let file = paths::output("single").join(concat!("ha-lab-", env!("CARGO_PKG_VERSION"), ".html"));
    run_builder(builder_with("dev").args(["--single", DIST]).arg(&file))?;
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
