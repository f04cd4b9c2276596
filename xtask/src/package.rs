//! `package`: builds a release for users without a checkout, in `target/package`.
//!
//! A release is the sources with the built page inside, as an archive and as the git branch `release`, and the page
//! alone, as one file, as a SCORM package, and with the adapters as an npm package and a wheel. The archive, the branch, the npm
//! package and the wheel are test-installed. The site, which is the page with the manual, is a zip archive, and so are the
//! files that embedded labs need.

use std::io::{BufRead as _, BufReader};
use std::path::Path;
use std::process::{Command, Stdio};

use anyhow::{Context as _, Result, ensure};

use crate::cmd::{Run as _, cmd, program};
use crate::files::{self, TempDir, Tree};
use crate::paths::{self, DIST};
use crate::{adapters, commit, docs, e2e, hosts, notices, page, scorm, system};

const VERSION: &str = env!("CARGO_PKG_VERSION");
const NAME: &str = concat!("ha-lab-", env!("CARGO_PKG_VERSION"));

/// Builds the page and the release. Moves this repository's branch `release` only if all test installations work.
pub fn release() -> Result<()> {
    page::build()?;
    build_and_test()?;
    let out = paths::output("package");
    cmd("git fetch --quiet").arg(out.join("git")).arg("+release:release").run()?;
    let mut names = files::names(out)?;
    names.retain(|name| name.replace('_', "-").starts_with(NAME));
    eprintln!("\ndev: in target/package: {}, and the branch 'release' of this repository", names.join(" "));
    Ok(())
}

/// Packages the page in `dist/`, and test-installs the result.
pub fn build_and_test() -> Result<()> {
    system::require_node()?;
    system::require("curl", "curl")?;
    let out = paths::output("package");
    files::recreate(&out)?;
    let commit = commit::current().context("git can't name the commit of this checkout")?;
    package_sources(&out, &commit)?;
    let single_file = page::single_file()?;
    files::copy(&single_file, out.join(format!("{NAME}.html")))?;
    scorm::package(&single_file, &out.join(format!("{NAME}-scorm.zip")))?;
    package_site(&out)?;
    package_embed_only(&out)?;
    adapters::npm_package(&out)?;
    test_installations(&out, &adapters::wheel(&out)?, &commit)
}

fn package_site(out: &Path) -> Result<()> {
    system::require_python()?;
    let temp = TempDir::new("site")?;
    let site = temp.0.join(format!("{NAME}-site"));
    docs::assemble(Path::new(DIST), &e2e::halab()?, &site)?;
    notices::add_to(&site)?;
    cmd("python3 -m zipfile -c").arg(out.join(format!("{NAME}-site.zip"))).arg(site).run()
}

fn package_embed_only(out: &Path) -> Result<()> {
    let temp = TempDir::new("embed-only")?;
    let folder = temp.0.join("ha-lab");
    files::write_tree(&folder, &embed_only(&files::read_tree(DIST)?)?)?;
    cmd("python3 -m zipfile -c").arg(out.join(format!("{NAME}-embed-only.zip"))).arg(folder).run()
}

/// Returns the files of `page` that embedded labs need, which include the licence notices. The page names no full lab.
fn embed_only(page: &Tree) -> Result<Tree> {
    let read = |name: &str| page.get(name).with_context(|| format!("the page has no {name}"));
    let mut tree = Tree::new();
    for name in str::from_utf8(read("embed-only.txt")?)?.lines() {
        tree.insert(name.to_owned(), read(name)?.clone());
    }
    let index = str::from_utf8(read("index.html")?)?.replacen("<html", r#"<html data-embed-only="""#, 1);
    tree.insert("index.html".to_owned(), index.into_bytes());
    Ok(tree)
}

fn package_sources(out: &Path, commit: &str) -> Result<()> {
    let repository = out.join("git");
    for file in cmd("git ls-files -z").read()?.split_terminator('\0') {
        files::copy(file, repository.join(file))?;
    }
    for name in files::names(DIST)? {
        let compressed = cmd("gzip -9 -n -c").arg(Path::new(DIST).join(&name)).read_bytes()?;
        files::write(repository.join(format!("crates/serve/site/{name}.gz")), compressed)?;
    }
    // For tools/commit. The archive has no repository, and the branch has commits of its own.
    files::write(repository.join("crates/serve/site/commit.txt"), format!("{commit}\n"))?;
    notices::add_to(&repository)?;
    commit_release(&repository)?;
    git(&repository, &format!("archive --prefix {NAME}/ --output"))
        .arg(out.join(format!("{NAME}.tar.gz")))
        .arg("release")
        .run()
}

/// Makes `repository` a git repository, with its files as one more commit on the branch `release`.
///
/// The author and date are those of the commit that is being packaged, so the result is reproducible.
fn commit_release(repository: &Path) -> Result<()> {
    git(repository, "init --quiet --initial-branch release").run()?;
    if cmd("git rev-parse --quiet --verify release").probe().is_some() {
        git(repository, "fetch --quiet").arg(paths::root()).arg("release").run()?;
        git(repository, "reset --quiet --soft FETCH_HEAD").run()?;
    }
    git(repository, "add --all --force").run()?;
    let is_unchanged = git(repository, "diff --cached --quiet").probe().is_some();
    if is_unchanged {
        return Ok(());
    }
    let mut commit = git(repository, "-c commit.gpgsign=false commit --quiet --no-verify --message");
    for (field, placeholder) in [("DATE", "%aI"), ("EMAIL", "%ae"), ("NAME", "%an")] {
        let value = cmd(&format!("git log -1 --format={placeholder}")).read()?;
        commit.env(format!("GIT_AUTHOR_{field}"), &value).env(format!("GIT_COMMITTER_{field}"), &value);
    }
    commit.arg(format!("HA Lab {VERSION} with its page built")).run()
}

fn git(repository: &Path, args: &str) -> Command {
    let mut command = cmd(&format!("git {args}"));
    command.current_dir(repository);
    command
}

/// Installs each package in an empty directory, and checks that it provides the files of `dist/` and the notices.
fn test_installations(out: &Path, wheel: &Path, commit: &str) -> Result<()> {
    let page = files::read_tree(DIST)?;
    let temp = TempDir::new("package")?;
    let directory = temp.0.as_path();

    cmd("tar -xzf").arg(out.join(format!("{NAME}.tar.gz"))).current_dir(directory).run()?;
    let url = format!("file://{}", out.join("git").display());
    let sources: [(&str, &[&str]); 2] =
        [("from-archive", &["--path", NAME]), ("from-git", &["--git", &url, "--branch", "release", "ha-lab"])];
    for (root, source) in sources {
        cargo_install(directory, root, source)?;
        let halab = paths::program(&directory.join(root).join("bin"), "halab");
        let version = program(&halab).arg("--version").read()?;
        ensure!(version == format!("halab {VERSION} ({commit})"), "'{version}' does not name the commit {commit}");
        check_server(&halab, &page)?;
        let in_book = files::read_tree(hosts::build_book_with(&halab, &directory.join(root).join("book"))?)?;
        ensure!(in_book == page, "the installed halab does not add the files of {DIST}/ to an mdBook");
    }

    cmd("npm install --silent --no-audit --no-fund")
        .arg(out.join(format!("{NAME}.tgz")))
        .current_dir(directory)
        .run_to_stderr()?;
    let installed = files::read_tree(directory.join("node_modules/ha-lab/dist"))?;
    ensure!(installed == page, "the npm package does not contain the files of {DIST}/");

    cmd("python3 -m pip install --quiet --target site-packages").arg(wheel).current_dir(directory).run_to_stderr()?;
    let installed = files::read_tree(directory.join("site-packages/ha_lab/static/ha-lab"))?;
    ensure!(installed == page, "the wheel does not contain the files of {DIST}/");

    check_embed_only(directory, &embed_only(&page)?)?;

    for folder in [NAME, "node_modules/ha-lab", &format!("site-packages/ha_lab-{VERSION}.dist-info/licenses")] {
        ensure!(directory.join(folder).join(notices::IN_PACKAGE).is_file(), "{folder} has no licence notices");
    }
    Ok(())
}

/// Checks that the adapters that are installed in `directory` choose the same files for embedded labs as the zip archive.
fn check_embed_only(directory: &Path, expected: &Tree) -> Result<()> {
    let javascript = "import { copyLab, labFolder } from 'ha-lab/src/site.js';
        await copyLab('from-npm', labFolder({ embedOnly: true }))";
    cmd("node --input-type=module --eval").arg(javascript).current_dir(directory).run()?;
    let python = "from pathlib import Path; from ha_lab.embed_only import read_files; Path('from-wheel').mkdir()\n\
        for name, content in read_files(True).items(): Path('from-wheel', name).write_bytes(content)";
    cmd("python3 -c").arg(python).env("PYTHONPATH", "site-packages").current_dir(directory).run()?;
    for folder in ["from-npm/ha-lab-app", "from-wheel"] {
        ensure!(files::read_tree(directory.join(folder))? == *expected, "{folder} differs from the embed-only archive");
    }
    Ok(())
}

/// Installs a barely optimized `halab` into `root`. The dependencies are compiled once, for all test installations.
fn cargo_install(directory: &Path, root: &str, source: &[&str]) -> Result<()> {
    let target = paths::target().join("try");
    // Cargo would mistake the sources of an earlier installation for these.
    let fingerprints = target.join("quick/.fingerprint");
    for name in files::names(&fingerprints).unwrap_or_default().iter().filter(|name| name.starts_with("ha-lab")) {
        files::remove(fingerprints.join(name))?;
    }
    cmd("cargo install --locked --profile quick --root")
        .arg(root)
        .args(source)
        .current_dir(directory)
        .env("CARGO_TARGET_DIR", target)
        .env("CARGO_INCREMENTAL", "0")
        .env_remove("HALAB_SPLIT")
        .run()
}

/// Checks that `halab serve` serves every file of `page`.
fn check_server(halab: &Path, page: &Tree) -> Result<()> {
    let mut server = program(halab).args(["serve", "--port", "0", "--no-open"]).stdout(Stdio::piped()).spawn()?;
    let mut output = BufReader::new(server.stdout.take().expect("stdout is piped")).lines();
    let result = check_downloads(&output.next().and_then(Result::ok).unwrap_or_default(), page);
    server.kill()?;
    server.wait()?;
    result
}

/// Downloads every file, with and without compression, from the address in the server's first line of output.
fn check_downloads(first_line: &str, page: &Tree) -> Result<()> {
    let address = first_line.split_whitespace().find(|word| word.starts_with("http://"));
    let address = address.with_context(|| format!("'halab serve' printed no address: '{first_line}'"))?;
    for (name, expected) in page {
        for curl in ["curl --silent --fail --compressed", "curl --silent --fail"] {
            let actual = cmd(curl).arg(format!("{address}{name}")).read_bytes()?;
            ensure!(actual == *expected, "the installed halab serves a different {name} to '{curl}'");
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn tree(files: &[(&str, &str)]) -> Tree {
        files.iter().map(|(name, text)| ((*name).to_owned(), text.as_bytes().to_vec())).collect()
    }

    #[test]
    fn the_embed_only_archive_has_the_listed_files_and_a_marked_page() -> Result<()> {
        let mut page =
            tree(&[("embed-only.txt", "a.js\nindex.html\n"), ("a.js", "a"), ("b.js", "b"), ("index.html", "<html>")]);
        assert_eq!(embed_only(&page)?, tree(&[("a.js", "a"), ("index.html", r#"<html data-embed-only="">"#)]));
        page.remove("a.js");
        assert_eq!(embed_only(&page).unwrap_err().to_string(), "the page has no a.js");
        Ok(())
    }
}
