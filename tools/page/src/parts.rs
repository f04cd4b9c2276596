//! Splits the built page's program, so that a first visit waits only for the code that it needs.
//!
//! This needs the linker's output with `--emit-relocs`, and changes the page in place:
//!
//! 1. [`coverage`] instruments the module. [`visit`] opens that page in a browser as a new visitor would, kills the
//!    first machine, and reads which code ran.
//! 2. [`cold`](crate::cold) outlines the code that never ran into separate functions.
//! 3. [`split`] keeps the functions that ran in `app…_bg.wasm`, with the data that they refer to
//!    ([`data`](crate::data)). The full program goes into `app…_more.wasm`, which takes over the first part's memory
//!    and tables. That file holds two modules: the remaining data, and then the code.
//! 4. [`glue`] fetches the full program once the page is ready, or immediately if the first part calls a missing
//!    function.
//!
//! Coverage affects only speed: every call reaches its function, whatever was recorded.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result};

use crate::html::{checksum, program};
use crate::split::{self, Program, Split};
use crate::{coverage, glue, visit};

/// The program's files, whose names share a stem.
struct Page {
    folder: PathBuf,
    stem: String,
}

pub fn split_page(folder: &Path, linked: &Path) -> Result<()> {
    let page = Page::find(folder)?;
    let module = fs::read(page.file("_bg.wasm"))?;
    let script = fs::read_to_string(page.file(".js"))?;

    let instrumented = page.folder.with_extension("instrumented");
    copy(&page.folder, &instrumented)?;
    fs::write(instrumented.join(format!("{}_bg.wasm", page.stem)), coverage::instrument(&module)?)?;
    fs::write(
        instrumented.join("index.html"),
        coverage::with_hook(&fs::read_to_string(page.folder.join("index.html"))?)?,
    )?;
    let reached = visit::reached(&instrumented);
    fs::remove_dir_all(&instrumented)?;

    let program = Program { bytes: &module, reached: &reached? };
    if let Some(file) = ha_lab_browser::variable("HALAB_SPLIT_LIST") {
        fs::write(file, split::largest(program)?)?;
    }
    let Split { first, data, code } = split::in_two(program, &fs::read(linked)?)?;
    let code_start = data.len();
    let more = [data, code].concat();
    let page = page.renamed(&[&first, &more, script.as_bytes()])?;
    fs::write(page.file("_bg.wasm"), first)?;
    fs::write(page.file("_more.wasm"), more)?;
    Ok(fs::write(page.file(".js"), glue::with_more(&script, &format!("{}_more.wasm", page.stem), code_start)?)?)
}

impl Page {
    fn find(folder: &Path) -> Result<Self> {
        let stem = program(folder)?.with_context(|| format!("there is no program in {}", folder.display()))?;
        Ok(Self { folder: folder.to_owned(), stem })
    }

    fn file(&self, end: &str) -> PathBuf {
        self.folder.join(format!("{}{end}", self.stem))
    }

    /// Renames the files with a hash of `contents`, and moves the element that names them to the top of the page.
    fn renamed(self, contents: &[&[u8]]) -> Result<Self> {
        let renamed = Self { stem: format!("app-{}", checksum(contents)), folder: self.folder.clone() };
        let html = self.folder.join("index.html");
        let text = fs::read_to_string(&html)?.replace(&self.stem, &renamed.stem);
        fs::write(&html, glue::with_early_program(&text, &renamed.stem)?)?;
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
