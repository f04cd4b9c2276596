//! The page builder: assembles the site from the modules that Cargo has compiled.
//!
//! Usage: `ha-lab-page-maker [--whole | --quick] INDEX PROGRAMS DIST`. `INDEX` is an HTML file with Trunk's `data-trunk`
//! elements, `PROGRAMS` is the directory of the modules that it names, and `DIST` is the output directory.
//!
//! 1. [`html`] processes those elements with the same result as Trunk, so you don't have to install Trunk.
//! 2. [`split`] splits the program into the main module and its groups, and [`preload`] says which addresses need the families.
//! 3. [`opening`] adds the opening picture.
//! 4. [`plain`] adds the program as a non-module script, for pages that can load nothing else.
//! 5. [`worker`] adds a content hash to the names of the Web Worker's files.
//! 6. [`texts`] does the same for the texts that are fetched on demand, and renames `.md` to `.txt`.
//! 7. [`offline`] lists the files that the service worker caches.
//! 8. [`embed_only`] lists the files that embedded labs need.
//!
//! `--whole` is for a program without split points, and skips steps 2, 3, 4, 7 and 8. `--quick` also leaves out the
//! Web Worker's module: the workers run the main program.
//!
//! `ha-lab-page-maker --single DIST FILE` combines a built site into one file ([`single`]).
//!
//! `ha-lab-page-maker --contents PROGRAMS` lists what the main module contains ([`contents`]).

#[cfg(feature = "split")]
mod contents;
mod embed_only;
mod html;
mod offline;
mod opening;
mod order;
mod plain;
mod preload;
#[cfg(feature = "split")]
mod similar;
mod single;
#[cfg(feature = "split")]
mod split;
mod texts;
#[cfg(feature = "split")]
mod types;
mod worker;

use std::env;
use std::path::Path;

use anyhow::{Result, bail, ensure};

use crate::texts::Texts;

fn main() -> Result<()> {
    let args: Vec<String> = env::args().skip(1).collect();
    let (flag, paths) = match args.split_first() {
        Some((flag, paths)) if flag.starts_with("--") => (flag.as_str(), paths),
        _ => ("", args.as_slice()),
    };
    match (flag, paths.iter().map(Path::new).collect::<Vec<_>>().as_slice()) {
        ("--single", [dist, file]) => single::write(dist, file),
        #[cfg(feature = "split")]
        ("--contents", [programs]) => {
            let linked = programs.join("app.wasm");
            contents::print(&split::main_module(&linked)?, &std::fs::read(linked)?)
        }
        ("--whole", [index, programs, dist]) => {
            html::build(index, programs, dist, None)?;
            add_hashes(&texts::read(index)?, dist)
        }
        ("--quick", [index, programs, dist]) => {
            html::build(index, programs, dist, Some(worker::PROGRAM))?;
            worker::use_main_program(dist)?;
            add_hashes(&texts::read(index)?, dist)
        }
        ("", [index, programs, dist]) => build_split(index, programs, dist),
        _ => bail!(
            "usage: ha-lab-page-maker [--whole | --quick] INDEX PROGRAMS DIST, --single DIST FILE, or --contents PROGRAMS"
        ),
    }
}

/// Builds the page that users get.
fn build_split(index: &Path, programs: &Path, dist: &Path) -> Result<()> {
    ensure!(cfg!(feature = "split"), "this build lacks the feature 'split': use --whole or --quick");
    html::build(index, programs, dist, Some(html::APP))?;
    let (texts, linked) = (texts::read(index)?, programs.join("app.wasm"));
    #[cfg(feature = "split")]
    split::write(dist, &linked)?;
    opening::write(dist, &index.with_file_name("assets"))?;
    preload::write(dist, &index.with_file_name("assets"))?;
    worker::compact(dist)?;
    plain::write(dist, &linked, &texts)?;
    add_hashes(&texts, dist)?;
    offline::list(dist)?;
    embed_only::list(dist)
}

fn add_hashes(texts: &Texts, dist: &Path) -> Result<()> {
    worker::add_hash(dist)?;
    texts::add_hash(texts, dist)
}
