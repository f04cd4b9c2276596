//! Gathers the sources of the manual for mdBook, which can't reach outside its folder.
//!
//! Pages link to each other and to source files by their paths in the repository. In the book, `docs/` is the root, and
//! every other linked file or folder is copied to `source/`, so the site needs no address of the repository.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::path::Path;

use anyhow::{Context as _, Result, ensure};

use crate::cmd::{Run as _, cmd};
use crate::files::{self, Tree};

const SUMMARY: &str = "docs/SUMMARY.md";

/// The extensions of files that keep their names. Others get `.txt`, so that browsers show them as text.
const DATA: [&str; 12] = ["cfg", "conf", "csv", "gif", "json", "png", "svg", "txt", "xlsx", "yaml", "yml", "zip"];

/// Returns the book's source folder: the chapters in `SUMMARY.md`, and everything that they link to.
pub fn gather() -> Result<Tree> {
    let mut chapters = BTreeSet::from([SUMMARY.to_owned()]);
    map_links(&files::read_text(SUMMARY)?, |link| {
        chapters.insert(resolve(SUMMARY, link)?);
        Ok(String::new())
    })?;
    for name in files::read_tree("docs")?.keys().filter(|name| extension(name) == "md") {
        ensure!(chapters.contains(&format!("docs/{name}")), "add {name} to {SUMMARY}");
    }
    let mut book = Tree::new();
    for chapter in &chapters {
        let place = book_path(chapter);
        let text = map_links(&files::read_text(chapter)?, |link| {
            let target = resolve(chapter, link)?;
            let target = if chapters.contains(&target) {
                book_path(&target)
            } else if Path::new(&target).is_dir() {
                add_folder(&mut book, &target)?
            } else {
                add_file(&mut book, &target)?
            };
            Ok(to_root(&place) + &target)
        });
        book.insert(place, text.with_context(|| format!("{chapter} has a dead link"))?.into());
    }
    Ok(book)
}

/// Copies a file into the book, and returns its path there.
fn add_file(book: &mut Tree, file: &str) -> Result<String> {
    let place = book_path(file) + if DATA.contains(&extension(file)) { "" } else { ".txt" };
    book.insert(place.clone(), files::read(file)?);
    Ok(place)
}

/// Adds a list of a folder's tracked files, and returns its path. Rust files are only named, to keep the site small.
fn add_folder(book: &mut Tree, folder: &str) -> Result<String> {
    let place = book_path(&format!("{folder}/index.html"));
    let mut page = format!(
        "<!doctype html><html lang=en><meta charset=utf-8><meta name=viewport content=\"width=device-width\">\
         <meta name=color-scheme content=\"light dark\"><title>{folder}</title>\
         <body style=\"font: 1rem/1.7 system-ui\"><h1>{folder}</h1>\
         <p>This folder of HA Lab's repository has these files:<ul>"
    );
    for name in cmd("git ls-files -z").current_dir(folder).read()?.split_terminator('\0') {
        if extension(name) == "rs" {
            write!(page, "<li>{name}")?;
        } else {
            let file = add_file(book, &format!("{folder}/{name}"))?;
            write!(page, "<li><a href=\"{}{file}\">{name}</a>", to_root(&place))?;
        }
    }
    book.insert(place.clone(), (page + "</ul>").into());
    Ok(place)
}

/// Returns where a file of the repository is in the book. Hidden files are renamed, because hosts don't serve them.
fn book_path(file: &str) -> String {
    file.strip_prefix("docs/").map_or_else(|| format!("source/{file}"), str::to_owned).replace("/.", "/dot-")
}

fn to_root(file: &str) -> String {
    "../".repeat(file.matches('/').count())
}

fn extension(file: &str) -> &str {
    file.rsplit_once('.').map_or("", |(_, extension)| extension)
}

/// Returns the path in the repository that `link` means in `file`.
fn resolve(file: &str, link: &str) -> Result<String> {
    let mut parts: Vec<&str> = file.split('/').collect();
    parts.pop();
    for part in link.split('/') {
        match part {
            "" | "." => {}
            ".." => ensure!(parts.pop().is_some(), "{link} leads out of the repository"),
            name => parts.push(name),
        }
    }
    Ok(parts.join("/"))
}

/// Replaces the path of every relative inline link outside code. A Markdown parser would slow down xtask's first build.
fn map_links(markdown: &str, mut replace: impl FnMut(&str) -> Result<String>) -> Result<String> {
    let (mut result, mut rest) = (String::new(), markdown);
    while let Some(start) = rest.find(['`', ']']) {
        result.push_str(&rest[..start]);
        rest = &rest[start..];
        let after_ticks = rest.trim_start_matches('`');
        let ticks = &rest[..rest.len() - after_ticks.len()];
        let path = rest.strip_prefix("](").and_then(|link| link.split([')', '#', ' ']).next());
        if let Some(path) = path.filter(|path| !path.is_empty() && !path.contains(':')) {
            write!(result, "]({}", replace(path)?)?;
            rest = &rest["](".len() + path.len()..];
        } else {
            // Code, inline or fenced, ends with the backticks that it starts with.
            let end = after_ticks.find(ticks).map_or(0, |length| length + 2 * ticks.len()).max(1);
            result.push_str(&rest[..end]);
            rest = &rest[end..];
        }
    }
    Ok(result + rest)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_relative_links_outside_code_are_replaced() -> Result<()> {
        let kept = "[1] [a](#b) [a](https://example.org) `[a](b)`\n````md\n```\n[a](b)\n```\n````\n";
        let replaced = map_links(&format!("{kept}[`中`](a.md#b) ![](../c.png)"), |link| resolve("docs/x.md", link))?;
        assert_eq!(replaced, format!("{kept}[`中`](docs/a.md#b) ![](c.png)"));
        assert!(resolve("docs/x.md", "../../y").is_err());
        Ok(())
    }

    #[test]
    fn files_outside_docs_go_below_source() {
        assert_eq!(book_path("docs/guide/teach.md"), "guide/teach.md");
        assert_eq!(book_path(".github/workflows/test.yml"), "source/dot-github/workflows/test.yml");
    }
}
