//! Installs the tools that `tools.txt` pins, each into `tools/NAME-VERSION` in the cache.

use std::fmt::Write as _;
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};
use std::{io, thread};

use anyhow::{Context as _, Result, ensure};

use crate::cmd::{Run as _, cmd, program};
use crate::{files, paths, system};

/// An empty file in the directory of a tool, which marks that its installation has finished.
const INSTALLED: &str = "whole";

/// Returns the path of a program written in Rust whose package has the same name.
pub fn rust_program(name: &str) -> Result<PathBuf> {
    Ok(paths::program(&rust_package(name, &[name])?, name))
}

/// Returns the directory of `wasm-bindgen` and `wasm-bindgen-test-runner`.
pub fn wasm_bindgen() -> Result<PathBuf> {
    rust_package("wasm-bindgen-cli", &["wasm-bindgen", "wasm-bindgen-test-runner"])
}

/// Returns a directory that has the pinned version of all `programs`: one in `PATH`, or else the one in the cache.
fn rust_package(name: &str, programs: &[&str]) -> Result<PathBuf> {
    let pin = Pin::of(name)?;
    let is_pinned = |directory: &PathBuf| {
        programs.iter().all(|name| {
            let output = program(paths::program(directory, name)).arg("--version").probe().unwrap_or_default();
            output.split_whitespace().any(|word| word.trim_start_matches('v') == pin.version)
        })
    };
    if let Some(directory) = paths::search_path().into_iter().find(is_pinned) {
        return Ok(directory);
    }
    let bin = pin.directory().join("bin");
    pin.install_unless(|| is_pinned(&bin), |directory| install_rust_package(&pin, directory))?;
    Ok(bin)
}

/// Installs a binary from conda-forge or with cargo-binstall if possible, and otherwise compiles the package.
fn install_rust_package(pin: &Pin, directory: &Path) -> Result<()> {
    let Pin { name, version, .. } = pin;
    if pin.source == "conda-forge" && paths::which("micromamba").is_some() {
        if install_from_conda(pin, directory).is_ok() {
            return Ok(());
        }
        files::remove(directory)?;
        eprintln!("dev: conda-forge has no {name} for this machine");
    }
    let package = format!("{name}@{version}");
    if cmd("cargo binstall -V").probe().is_some() {
        let mut binstall = cmd("cargo binstall --no-confirm --disable-strategies compile --root");
        if succeeds_within(binstall.arg(directory).arg(&package), Duration::from_mins(1))? {
            return Ok(());
        }
        eprintln!("dev: no binary of {name} is available, compiling it");
    }
    // A debug build takes minutes less, and is fast enough to use.
    let build = paths::cache().join("tools/build");
    cmd("cargo install --debug --quiet --root")
        .arg(directory)
        .arg(package)
        // The lock file of wasm-bindgen-cli names a version of a crate that is missing from the registry.
        .args((name != "wasm-bindgen-cli").then_some("--locked"))
        .args((name == "cargo-about").then_some("--features=cli"))
        .env("CARGO_PROFILE_DEV_DEBUG", "false")
        .env("CARGO_TARGET_DIR", &build)
        .run_to_stderr()?;
    files::remove(build)
}

/// Returns the path of a program that Cargo can't compile: the one in `PATH`, or else the pinned one from conda-forge.
pub fn conda_program(name: &str) -> Result<PathBuf> {
    if let Some(found) = paths::which(name) {
        return Ok(found);
    }
    let pin = Pin::of(name)?;
    let directory = pin.install_once(|directory| {
        ensure!(paths::which("micromamba").is_some(), "put {name} into PATH, or micromamba, which can fetch it");
        install_from_conda(&pin, directory)
    })?;
    Ok(paths::program(&directory.join("bin"), name))
}

fn install_from_conda(Pin { name, version, .. }: &Pin, directory: &Path) -> Result<()> {
    // micromamba creates the directory itself.
    files::remove(directory)?;
    cmd("micromamba create --yes --quiet --override-channels --channel conda-forge --prefix")
        .arg(directory)
        .arg(format!("{name}={version}"))
        .env("MAMBA_ROOT_PREFIX", paths::cache().join("micromamba"))
        .run_to_stderr()
}

fn succeeds_within(command: &mut Command, timeout: Duration) -> Result<bool> {
    let mut child = command.stdin(Stdio::null()).stdout(io::stderr()).spawn()?;
    let start = Instant::now();
    while child.try_wait()?.is_none() {
        if start.elapsed() > timeout {
            child.kill()?;
        }
        thread::sleep(Duration::from_millis(100));
    }
    Ok(child.wait()?.success())
}

/// Returns the directory of an npm package, without its dependencies. The tarball's checksum is verified.
pub fn npm_package(name: &str) -> Result<PathBuf> {
    system::require_node()?;
    let pin = Pin::of(name)?;
    let package = pin.directory().join("package");
    let install = |directory: &Path| {
        cmd("npm pack --silent").arg(format!("{name}@{}", pin.version)).current_dir(directory).read()?;
        let tarball = pin.verified_download(directory)?;
        cmd("tar -xzf").arg(&tarball).current_dir(directory).run()?;
        Ok(fs::remove_file(tarball)?)
    };
    pin.install_unless(|| package.is_dir(), install)?;
    Ok(package)
}

/// Returns the path of a program from npm. It is installed with its dependencies, such as the binary for this platform.
pub fn npm_program(name: &str) -> Result<PathBuf> {
    Ok(npm_project(&[name])?.join("node_modules/.bin").join(name))
}

/// Returns an npm project whose `node_modules` has these packages and their dependencies.
pub fn npm_project(names: &[&str]) -> Result<PathBuf> {
    system::require_node()?;
    Pin::of_all(names)?.install_once(|directory| npm_install(directory).args(requirements(names, "@")?).run_to_stderr())
}

/// Returns the command that installs npm packages in the project `directory`.
pub fn npm_install(directory: &Path) -> Command {
    let mut install = cmd("npm install --loglevel error --no-audit --no-fund --ignore-scripts --save-exact --prefix");
    install.arg(directory);
    install
}

/// Returns the `PYTHONPATH` for a package from PyPI, without its dependencies. The wheel's checksum is verified.
pub fn python_package(name: &str) -> Result<PathBuf> {
    let pin = Pin::of(name)?;
    pin.install_once(|directory| {
        system::require_pip()?;
        cmd("python3 -m pip download --quiet --no-deps --only-binary :all:")
            .arg(format!("{name}=={}", pin.version))
            .current_dir(directory)
            .run_to_stderr()?;
        let wheel = pin.verified_download(directory)?;
        cmd("python3 -m zipfile -e").arg(&wheel).arg(directory).run()?;
        Ok(fs::remove_file(wheel)?)
    })
}

/// Returns the `PYTHONPATH` for packages from PyPI, with their dependencies.
pub fn python_packages(names: &[&str]) -> Result<PathBuf> {
    Pin::of_all(names)?.install_once(|directory| {
        system::require_pip()?;
        cmd("python3 -m pip install --quiet --target").arg(directory).args(requirements(names, "==")?).run_to_stderr()
    })
}

/// Returns each name with `separator` and its pinned version.
fn requirements(names: &[&str], separator: &str) -> Result<Vec<String>> {
    names.iter().map(|name| Ok(format!("{name}{separator}{}", Pin::of(name)?.version))).collect()
}

/// A line of `tools.txt`.
struct Pin {
    name: String,
    version: String,
    source: String,
    /// Empty if the tool has no checksum, which no download matches.
    sha512: String,
}

impl Pin {
    fn of(name: &str) -> Result<Self> {
        let pins = files::read_text(paths::root().join("tools.txt"))?;
        let line = pins.lines().find(|line| line.split_whitespace().next() == Some(name));
        let mut fields = line.with_context(|| format!("tools.txt does not pin {name}"))?.split_whitespace();
        let [name, mut version, source, sha512] = [(); 4].map(|()| fields.next().unwrap_or_default().to_owned());
        if version == "Cargo.lock" {
            version = locked_version(name.trim_end_matches("-cli"))?;
        }
        Ok(Self { name, version, source, sha512 })
    }

    /// Returns the pin of packages that are installed together: the first, with the versions of all.
    fn of_all(names: &[&str]) -> Result<Self> {
        let versions = names.iter().map(|name| Ok(Self::of(name)?.version)).collect::<Result<Vec<_>>>()?;
        Ok(Self { version: versions.join("+"), ..Self::of(names[0])? })
    }

    fn directory(&self) -> PathBuf {
        paths::cache().join("tools").join(format!("{}-{}", self.name, self.version))
    }

    /// Runs `install` on the emptied directory of the tool, unless it is installed. Only one installation runs at a time.
    fn install_unless(&self, is_installed: impl Fn() -> bool, install: impl Fn(&Path) -> Result<()>) -> Result<()> {
        if is_installed() {
            return Ok(());
        }
        let Self { name, version, .. } = self;
        eprintln!("dev: fetching {name} {version} (once, for all checkouts)");
        let tools = paths::cache().join("tools");
        fs::create_dir_all(&tools)?;
        let lock = File::create(tools.join("lock"))?;
        lock.lock()?;
        if !is_installed() {
            files::recreate(&self.directory())?;
            install(&self.directory()).with_context(|| format!("cannot install {name} {version}"))?;
            ensure!(is_installed(), "{name} {version} was installed, but is incomplete or reports another version.");
        }
        Ok(())
    }

    /// Runs `install` unless it has succeeded before, and returns the directory of the tool.
    fn install_once(&self, install: impl Fn(&Path) -> Result<()>) -> Result<PathBuf> {
        let marker = self.directory().join(INSTALLED);
        self.install_unless(|| marker.exists(), |path| install(path).and_then(|()| files::write(&marker, "")))?;
        Ok(self.directory())
    }

    /// Returns the only file in `directory`, if it has the pinned checksum.
    fn verified_download(&self, directory: &Path) -> Result<PathBuf> {
        let names = files::names(directory)?;
        ensure!(names.len() == 1, "expected one download in {}, found {names:?}", directory.display());
        let file = directory.join(&names[0]);
        let mut actual = String::new();
        for byte in hmac_sha512::Hash::hash(files::read(&file)?) {
            write!(actual, "{byte:02x}")?;
        }
        ensure!(actual == self.sha512, "the download does not match tools.txt.\n  Its sha512 is {actual}");
        Ok(file)
    }
}

fn locked_version(package: &str) -> Result<String> {
    let lock = files::read_text(paths::root().join("Cargo.lock"))?;
    let name = format!("name = \"{package}\"");
    let version = lock.lines().skip_while(|line| *line != name).nth(1).and_then(|line| line.split('"').nth(1));
    Ok(version.with_context(|| format!("Cargo.lock has no {package}"))?.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::files::TempDir;

    #[test]
    fn the_version_of_wasm_bindgen_cli_is_the_one_that_the_workspace_pins() -> Result<()> {
        let version = Pin::of("wasm-bindgen-cli")?.version;
        let manifest = files::read_text(paths::root().join("Cargo.toml"))?;
        assert!(manifest.contains(&format!("wasm-bindgen = \"={version}\"")), "{version}");
        Ok(())
    }

    #[test]
    fn a_download_is_accepted_only_with_the_pinned_checksum() -> Result<()> {
        // The first example of FIPS 180.
        let sha512 = "ddaf35a193617abacc417349ae20413112e6fa4e89a97ea20a9eeee64b55d39a\
                      2192992a274fc1a836ba3c23a3feebbd454d4423643ce80e2a9ac94fa54ca49f";
        let pin = Pin { sha512: sha512.into(), ..Pin::of("axe-core")? };
        let temp = TempDir::new("download")?;
        let file = temp.0.join("package.tgz");
        files::write(&file, "abc")?;
        assert_eq!(pin.verified_download(&temp.0)?, file);
        assert!(Pin::of("oxlint")?.verified_download(&temp.0).is_err(), "a pin without a checksum matches nothing");
        files::write(&file, "abd")?;
        assert!(pin.verified_download(&temp.0).is_err());
        Ok(())
    }
}
