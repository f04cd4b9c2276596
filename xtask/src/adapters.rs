//! Checks and packages `adapters/`: the npm package and the Python wheel, each with the page from `dist/`.

use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::Result;

use crate::cmd::{Run as _, cmd, program};
use crate::paths::{self, DIST};
use crate::{fidelity, files, notices, tools};

const VERSION: &str = env!("CARGO_PKG_VERSION");

/// The Python programs that the wheel plugs into.
pub const PYTHON_GENERATORS: [&str; 3] = ["sphinx", "myst-parser", "mkdocs"];

/// TypeScript, and the packages whose types the JavaScript uses.
const TYPESCRIPT: [&str; 5] = ["typescript", "@types/node", "@types/mdast", "sirv", "vitepress"];

/// Builds the npm package in `out`, and returns its path.
pub fn npm_package(out: &Path) -> Result<PathBuf> {
    let package = out.join("npm");
    compile_javascript(&package)?;
    add_shared_files(&package, "package.json", DIST, "options.txt")?;
    let name = cmd("npm pack --silent ./npm").current_dir(out).read()?;
    Ok(out.join(name))
}

/// Builds the wheel in `out`, and returns its path.
pub fn wheel(out: &Path) -> Result<PathBuf> {
    let package = out.join("python");
    files::remove(&package)?;
    files::copy("adapters/python", &package)?;
    add_shared_files(&package, "pyproject.toml", "ha_lab/static/ha-lab", "ha_lab/options.txt")?;
    python("hatchling build --target wheel --directory", &["hatchling"])?
        .arg(out)
        .current_dir(package)
        .run_to_stderr()?;
    Ok(out.join(format!("ha_lab-{VERSION}-py3-none-any.whl")))
}

/// Sets the version in a package's manifest, and adds the licences, the page and the list of options at the given paths.
fn add_shared_files(package: &Path, manifest: &str, page: &str, options: &str) -> Result<()> {
    notices::add_to(package)?;
    files::copy(DIST, package.join(page))?;
    files::copy("adapters/options.txt", package.join(options))?;
    let manifest = package.join(manifest);
    files::write(&manifest, files::read_text(&manifest)?.replace("\"0.0.0\"", &format!("\"{VERSION}\"")))
}

/// Checks the types of the element's script, the opening picture, the manual's scripts and the adapters.
pub fn check_javascript_types() -> Result<()> {
    program(tools::npm_project(&TYPESCRIPT)?.join("node_modules/.bin/tsc"))
        .args(["--allowJs", "--checkJs", "--noEmit", "--strict", "--target", "es2023", "assets/embed/ha-lab.js"])
        .args(["assets/opening.js", "docs/theme/manual.js", "docs/theme/lab/ha-lab.js"])
        .run()?;
    compile_javascript(&paths::output("types"))
}

/// Copies the JavaScript to `package`, checks its types, and writes the declarations for TypeScript users.
fn compile_javascript(package: &Path) -> Result<()> {
    let modules = tools::npm_project(&TYPESCRIPT)?.join("node_modules");
    files::remove(package)?;
    files::copy("adapters/npm", package)?;
    cmd("ln -s").arg(&modules).arg(package).run()?;
    program(modules.join(".bin/tsc")).current_dir(package).run_to_stderr()
}

/// Runs ruff and mypy, on the wheel and on `tools/fidelity`, each with the settings in its `pyproject.toml`.
pub fn check_python() -> Result<()> {
    let packages =
        [&PYTHON_GENERATORS[..], &["ruff", "mypy", "types-docutils", "types-Markdown", "pymongo", "types-PyMySQL"]]
            .concat();
    for (folder, mypy) in [("adapters/python", "mypy ha_lab"), (fidelity::FOLDER, "mypy .")] {
        for check in ["ruff check --no-cache", "ruff format --check --no-cache", mypy] {
            python(check, &packages)?.current_dir(folder).env("MYPY_CACHE_DIR", paths::target().join("mypy")).run()?;
        }
    }
    Ok(())
}

/// Returns the command that runs a Python module of the pinned `packages`.
fn python(module_and_args: &str, packages: &[&str]) -> Result<Command> {
    let mut command = cmd(&format!("python3 -m {module_and_args}"));
    command.env("PYTHONPATH", tools::python_packages(packages)?);
    Ok(command)
}
