//! `notices`: generates the licence notices of the libraries in the page and in `halab`.
//!
//! cargo-deny lists the crates and their licences, and the texts are the files that each crate ships. The result is
//! committed, so building needs no tool. It is one of the page's texts, so every copy of the page has it.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::path::Path;

use anyhow::{Context as _, Result, ensure};

use crate::cmd::{Run as _, cmd, program};
use crate::{files, paths, tools};

const FILE: &str = "assets/texts/third-party-notices.txt";

/// The name of the notices in a package.
pub const IN_PACKAGE: &str = "THIRD-PARTY-NOTICES.txt";

const OWN_LICENCES: [&str; 2] = ["LICENSE-MIT", "LICENSE-APACHE"];

/// The manifests of what is distributed, with the targets in `.github/workflows/release.yml`.
const PROGRAMS: [(&str, &[&str]); 2] = [
    ("Cargo.toml", &["x86_64-unknown-linux-gnu", "aarch64-apple-darwin", "x86_64-pc-windows-msvc"]),
    ("crates/page/Cargo.toml", &["wasm32-unknown-unknown"]),
];

/// The lowercase prefixes of the files and folders that hold notices.
const NAMES: [&str; 6] = ["licen", ".licen", "unlicen", "copying", "copyright", "notice"];

const INTRODUCTION: &str = "\
HA Lab is licensed under MIT or Apache-2.0, at your option.

The page and halab are compiled from the libraries below, and from Rust's standard library (MIT or Apache-2.0). \
Each is listed with the licences that it names and the address of its source code, which HA Lab uses unchanged. \
Their licence texts follow the list.
";

pub fn write() -> Result<()> {
    files::write(FILE, generate()?)
}

pub fn check() -> Result<()> {
    ensure!(files::read_text(FILE)? == generate()?, "{FILE} is outdated. Run:  ./dev notices");
    Ok(())
}

/// Copies the lab's licences and the notices into the folder of a package.
pub fn add_to(package: &Path) -> Result<()> {
    OWN_LICENCES.iter().try_for_each(|name| files::copy(name, package.join(name)))?;
    files::copy(FILE, package.join(IN_PACKAGE))
}

fn generate() -> Result<String> {
    let metadata = cmd("cargo metadata --locked --format-version 1").read()?;
    let (mut list, mut texts) = (String::new(), Texts::default());
    for file in OWN_LICENCES {
        texts.add("HA Lab", &files::read_text(file)?);
    }
    for (id, licences) in crates()? {
        let manifest = manifest_path(&metadata, &id).with_context(|| format!("Cargo has no sources of {id}"))?;
        let (name, fields) = (id.replacen('@', " ", 1), files::read_text(manifest)?);
        let field = |key: &str| fields.lines().find_map(|line| line.strip_prefix(key)?.strip_prefix(" = "));
        let address = field("repository").or(field("homepage")).unwrap_or_default().trim_matches('"');
        writeln!(list, "{}", format!("- {name} ({licences}) {address}").trim_end())?;
        let folder = manifest.parent().context("a manifest is in a folder")?;
        for text in texts_of(folder, &licences).with_context(|| format!("found no licence text for {name}"))? {
            texts.add(&name, &text);
        }
    }
    let mut notices = format!("{INTRODUCTION}\n{list}");
    for (text, users) in texts.0 {
        write!(notices, "\n{0}\n{1}\n{0}\n\n{text}\n", "=".repeat(32), Vec::from_iter(users).join(", "))?;
    }
    Ok(notices)
}

/// Returns the licences of each third-party crate, by `NAME@VERSION`.
fn crates() -> Result<BTreeMap<String, String>> {
    let mut crates = BTreeMap::new();
    for (manifest, targets) in PROGRAMS {
        let listing = program(tools::rust_program("cargo-deny")?)
            .args(["--locked", "--exclude-dev", "--color", "never", "--manifest-path", manifest])
            .args(targets.iter().flat_map(|target| ["--target", target]))
            .args(["list", "--layout", "crate"])
            .read()?;
        for line in listing.lines().filter(|line| !line.starts_with("ha-lab")) {
            // For example, "ahash@0.8.12 (2): MIT, Apache-2.0".
            let parts = line.split_once(' ').and_then(|(id, rest)| Some((id, rest.split_once(": ")?.1)));
            let (id, licences) = parts.with_context(|| format!("cargo-deny printed '{line}'"))?;
            crates.insert(id.to_owned(), licences.to_owned());
        }
    }
    Ok(crates)
}

/// Finds a crate's manifest in the JSON of `cargo metadata`.
fn manifest_path<'a>(metadata: &'a str, id: &str) -> Option<&'a Path> {
    let end = Path::new(&id.replacen('@', "-", 1)).join("Cargo.toml");
    let values = metadata.split(r#""manifest_path":""#).skip(1).filter_map(|rest| rest.split('"').next());
    values.map(Path::new).find(|path| path.ends_with(&end))
}

/// Returns the notices that a crate ships, in files or else in its opening comment. Without any, the crate must be
/// available under Apache-2.0, whose text names no copyright holder.
fn texts_of(folder: &Path, licences: &str) -> Result<Vec<String>> {
    let mut texts = Vec::new();
    for name in files::names(folder)? {
        if NAMES.iter().any(|prefix| name.to_lowercase().starts_with(prefix)) {
            let path = folder.join(name);
            if path.is_dir() {
                texts.extend(files::read_tree(path)?.into_values());
            } else {
                texts.push(files::read(path)?);
            }
        }
    }
    if !texts.is_empty() {
        return Ok(texts.iter().map(|bytes| String::from_utf8_lossy(bytes).into_owned()).collect());
    }
    let code = files::read_text(folder.join("src/lib.rs"))?;
    let comment = code.strip_prefix("/*").and_then(|rest| rest.split("*/").next());
    if let Some(comment) = comment.filter(|comment| comment.contains("Copyright")) {
        return Ok(vec![comment.replace("\n * ", "\n")]);
    }
    ensure!(licences.split(", ").any(|licence| licence == "Apache-2.0"), "it ships none for {licences}");
    Ok(vec![files::read_text(paths::root().join("LICENSE-APACHE"))?])
}

/// Each distinct text, with the libraries that have it.
#[derive(Default)]
struct Texts(Vec<(String, BTreeSet<String>)>);

impl Texts {
    fn add(&mut self, library: &str, text: &str) {
        if let Some((_, users)) = self.0.iter_mut().find(|(old, _)| old.split_whitespace().eq(text.split_whitespace()))
        {
            users.insert(library.to_owned());
        } else {
            let lines: Vec<_> = text.trim().lines().map(|line| line.trim().replace('\t', " ")).collect();
            self.0.push((lines.join("\n"), BTreeSet::from([library.to_owned()])));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::files::TempDir;

    #[test]
    fn texts_are_merged_only_if_they_have_the_same_words() {
        let mut texts = Texts::default();
        for (library, text) in [("a", "Copyright A\r\n"), ("b", "  Copyright\nA"), ("c", "Copyright C")] {
            texts.add(library, text);
        }
        let users: Vec<_> = texts.0.iter().map(|(text, users)| (text.as_str(), users.len())).collect();
        assert_eq!(users, [("Copyright A", 2), ("Copyright C", 1)]);
    }

    #[test]
    fn a_crate_needs_a_notice_of_its_own_unless_it_allows_apache() -> Result<()> {
        let temp = TempDir::new("notices")?;
        let add = |name: &str, text: &str| files::write_tree(&temp.0, &[(name.into(), text.into())].into());
        add("src/lib.rs", "")?;
        assert!(texts_of(&temp.0, "MIT").is_err());
        assert!(texts_of(&temp.0, "MIT, Apache-2.0")?[0].contains("Apache License"));
        add("src/lib.rs", "/*\n * Copyright A\n */ fn a() {}")?;
        assert_eq!(texts_of(&temp.0, "MIT")?[0].trim(), "Copyright A");
        add("NOTICE.md", "B")?;
        add(".licenses/MIT", "C")?;
        assert_eq!(texts_of(&temp.0, "MIT")?, ["C", "B"]);
        Ok(())
    }
}
