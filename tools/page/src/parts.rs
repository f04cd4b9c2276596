//! Cuts the built page in two, so that the first visit waits only for what it needs.
//!
//! It needs the module as the linker wrote it, with `--emit-relocs`. The page is changed in place:
//!
//! 1. [`watch`]: every place in the module where control may come or not come is given a mark; [`visit`] opens that page in a
//!    browser, as first visitors do, kills the first machine, and reads the marks.
//! 2. [`cold`](crate::cold): what a function was never seen to do becomes a function of its own.
//! 3. [`cut`]: the functions that were called stay in `app…_bg.wasm`, with the constants that they name
//!    ([`data`](crate::data)). The whole program goes to `app…_more.wasm`, which takes the first part's place in its memory and
//!    tables.
//! 4. [`glue`]: the page's JavaScript fetches the whole program as soon as the page is ready, or at once if the first part needs
//!    what it has not got.
//!
//! What was seen decides about speed only: whatever the marks say, every call finds its function. A page that was not cut is the
//! same page, only later ready.

use std::path::{Path, PathBuf};
use std::{env, fs};

use anyhow::{Context as _, Result};

use crate::cut::{self, Program};
use crate::html::{checksum, program};
use crate::{glue, order, visit, watch};

/// The files that belong to the program. Their names begin alike and end in what they are.
struct Page {
    folder: PathBuf,
    stem: String,
}

pub fn in_two(folder: &Path, linked: &Path) -> Result<()> {
    let page = Page::find(folder)?;
    let module = fs::read(page.file("_bg.wasm"))?;
    let script = fs::read_to_string(page.file(".js"))?;

    let watched = page.folder.with_extension("watched");
    copy(&page.folder, &watched)?;
    fs::write(watched.join(format!("{}_bg.wasm", page.stem)), watch::with_marks(&module)?)?;
    fs::write(watched.join("index.html"), watch::with_hook(&fs::read_to_string(page.folder.join("index.html"))?)?)?;
    let reached = visit::reached(&watched);
    fs::remove_dir_all(&watched)?;

    let program = Program { bytes: &module, reached: &reached? };
    if let Some(file) = env::var_os("HA_LAB_SPLIT_LIST") {
        fs::write(file, cut::largest(program)?)?;
    }
    let (first, more) = cut::in_two(program, &fs::read(linked)?)?;
    let page = page.renamed(&[&first, &more, script.as_bytes()])?;
    fs::write(page.file("_bg.wasm"), first)?;
    fs::write(page.file("_more.wasm"), more)?;
    fs::write(page.file(".js"), glue::with_more(&script, &format!("{}_more.wasm", page.stem))?)?;
    // The workers' program stays in one piece.
    let worker = page.folder.join("worker_bg.wasm");
    Ok(fs::write(&worker, order::by_name(&fs::read(&worker)?)?)?)
}

impl Page {
    fn find(folder: &Path) -> Result<Self> {
        let stem = program(folder)?.with_context(|| format!("there is no program in {}", folder.display()))?;
        Ok(Self { folder: folder.to_owned(), stem })
    }

    fn file(&self, end: &str) -> PathBuf {
        self.folder.join(format!("{}{end}", self.stem))
    }

    /// The same page under a name that belongs to these contents, fetched early: parts of two builds never meet in a browser's cache.
    fn renamed(self, contents: &[&[u8]]) -> Result<Self> {
        let renamed = Self { stem: format!("app-{}", checksum(contents)), folder: self.folder.clone() };
        let html = self.folder.join("index.html");
        let text = fs::read_to_string(&html)?.replace(&self.stem, &renamed.stem);
        fs::write(&html, glue::with_early_program(&text, &format!("{}_bg.wasm", renamed.stem))?)?;
        for end in ["_bg.wasm", ".js"] {
            fs::rename(self.file(end), renamed.file(end))?;
        }
        Ok(renamed)
    }
}

fn copy(from: &Path, to: &Path) -> Result<()> {
    fs::create_dir_all(to)?;
    for entry in fs::read_dir(from)? {
        let file = entry?.path();
        if file.is_file() {
            fs::copy(&file, to.join(file.file_name().context("a file")?))?;
        }
    }
    Ok(())
}
