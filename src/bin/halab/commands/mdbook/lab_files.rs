//! Keeps a copy of the built page among a book's sources.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::fs;
use std::io::{self, Read};
use std::path::Path;

use flate2::read::GzDecoder;
use ha_lab_serve::SITE;

use crate::error::Error;

/// The lab's folder in a book. It isn't `ha-lab`, which may be a folder of chapters.
pub const FOLDER: &str = "ha-lab-app";

const SCRIPT: &str = "ha-lab.js";

/// The list of the files that embedded labs need, which `tools/page` writes.
const EMBED_ONLY_LIST: &str = "embed-only.txt";

/// The contents of files by name.
type Files = BTreeMap<OsString, Vec<u8>>;

/// Makes `folder` a copy of `page`, or of the embedded page.
///
/// With `embed_only`, which is empty or the URL of a full lab, it gets only the files that embedded labs need.
pub fn update(folder: &Path, page: Option<&Path>, embed_only: Option<&str>) -> Result<(), Error> {
    let name = |path: &Path| path.display().to_string();
    let mut wanted = match page {
        Some(page) => without_manual(page).map_err(|error| Error::File(name(page), error))?,
        None => embedded().map_err(|error| Error::File("the embedded page".to_owned(), error))?,
    };
    if !wanted.contains_key(&OsString::from(SCRIPT)) {
        return Err(Error::Book(match page {
            Some(page) => format!("{} is not a built page: it has no {SCRIPT}.", name(page)),
            None => "this halab has no embedded page, because it was compiled from a checkout. \
                Run './dev build' there, and add '--page CHECKOUT/dist' to the command in book.toml. \
                The folder of a published lab works too."
                .to_owned(),
        }));
    }
    if let Some(full_lab) = embed_only {
        keep_embed_files(&mut wanted, full_lab)?;
    }
    replace(folder, &wanted).map_err(|error| Error::File(name(folder), error))
}

/// Removes the files that embedded labs don't need, and marks the page for `assets/start.js`.
fn keep_embed_files(files: &mut Files, full_lab: &str) -> Result<(), Error> {
    let is_special = |letter: char| letter.is_whitespace() || "\"<>&?#".contains(letter);
    let rest = full_lab.strip_prefix("https://").or_else(|| full_lab.strip_prefix("http://"));
    let is_url = rest.is_some_and(|rest| !rest.is_empty() && !rest.contains(is_special));
    if !is_url && !full_lab.is_empty() {
        return Err(Error::Book(format!(
            "--embed-only: \"{full_lab}\" is not the URL of a full lab, such as https://example.org/ha-lab/."
        )));
    }
    let Some(list) = files.remove(&OsString::from(EMBED_ONLY_LIST)) else {
        return Err(Error::Book(format!(
            "--embed-only needs a page with {EMBED_ONLY_LIST}, such as the one that './dev build' makes."
        )));
    };
    let list = String::from_utf8_lossy(&list);
    files.retain(|name, _| list.lines().any(|line| name.to_str() == Some(line)));
    if let Some(index) = files.get_mut(&OsString::from("index.html")) {
        let marked = format!("<html data-embed-only=\"{full_lab}\"");
        *index = String::from_utf8_lossy(index).replacen("<html", &marked, 1).into_bytes();
    }
    Ok(())
}

fn embedded() -> io::Result<Files> {
    let mut files = Files::new();
    for (name, compressed) in SITE {
        GzDecoder::new(*compressed).read_to_end(files.entry(name.into()).or_default())?;
    }
    Ok(files)
}

/// Reads the files of a folder, without its subfolders.
fn read(folder: &Path) -> io::Result<Files> {
    let files = folder.read_dir()?.filter(|entry| !entry.as_ref().is_ok_and(|entry| entry.path().is_dir()));
    files.map(|entry| entry.and_then(|entry| Ok((entry.file_name(), fs::read(entry.path())?)))).collect()
}

/// Reads a built page. A published site's manual isn't copied, so the page must not link to it.
fn without_manual(page: &Path) -> io::Result<Files> {
    let mut files = read(page)?;
    if let Some(index) = files.get_mut(&OsString::from("index.html")) {
        *index = String::from_utf8_lossy(index).replacen("<html data-manual", "<html", 1).into_bytes();
    }
    Ok(files)
}

/// Writes only what differs, because `mdbook serve` builds again whenever a source file changes.
fn replace(folder: &Path, wanted: &Files) -> io::Result<()> {
    fs::create_dir_all(folder)?;
    let present = read(folder)?;
    if !present.contains_key(&OsString::from(SCRIPT)) && present.keys().any(|name| !wanted.contains_key(name)) {
        return Err(io::Error::other("this folder is needed for the lab, but has other files. Move them elsewhere"));
    }
    for name in present.keys().filter(|name| !wanted.contains_key(*name)) {
        fs::remove_file(folder.join(name))?;
    }
    for (name, bytes) in wanted.iter().filter(|(name, bytes)| present.get(*name) != Some(bytes)) {
        fs::write(folder.join(name), bytes)?;
    }
    Ok(())
}
