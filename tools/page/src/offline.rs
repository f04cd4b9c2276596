//! Writes the build's ID into the page, and its list of files into the service worker, `assets/offline.js`.

use std::fs;
use std::path::Path;

use anyhow::Result;

use crate::html::{checksum, replace_in};

/// The placeholders in the page and in the service worker.
const PAGE_PLACEHOLDER: &str = r#"<meta name="ha-lab-build" content="">"#;
const SCRIPT_PLACEHOLDER: &str = "const BUILD = '', FILES = [];";

pub fn list(dist: &Path) -> Result<()> {
    let mut files = Vec::new();
    for entry in fs::read_dir(dist)? {
        files.push(entry?.file_name().to_string_lossy().into_owned());
    }
    files.sort();
    let contents = files.iter().map(|file| fs::read(dist.join(file))).collect::<Result<Vec<_>, _>>()?;
    let build = checksum(&contents.iter().map(Vec::as_slice).collect::<Vec<_>>());
    // The page is cached under its directory's URL. Pages that use the non-module script can't cache, and the last
    // prefix is for embedding and link previews.
    let uncached = ["index.html", "offline.js", "plain-", "ha-lab."];
    files.retain(|file| !uncached.iter().any(|other| file.starts_with(other)));
    replace_in(&dist.join("index.html"), PAGE_PLACEHOLDER, &PAGE_PLACEHOLDER.replace("\"\"", &format!("\"{build}\"")))?;
    let names: Vec<_> = files.iter().map(|file| format!("'{file}'")).collect();
    replace_in(
        &dist.join("offline.js"),
        SCRIPT_PLACEHOLDER,
        &format!("const BUILD = '{build}', FILES = [{}];", names.join(", ")),
    )
}
