//! The page builder: assembles the site from the modules that Cargo has compiled.
//!
//! Usage: `ha-lab-page-maker [--whole] INDEX PROGRAMS DIST`. `INDEX` is an HTML file with Trunk's `data-trunk` elements,
//! `PROGRAMS` is the directory of the modules that it names and of `opening.json`, and `DIST` is the output directory.
//!
//! 1. [`html`] processes those elements with the same result as Trunk, so you don't have to install Trunk.
//! 2. [`split`] splits the program into the main module and its groups.
//! 3. [`opening`] adds the opening picture.
//! 4. [`plain`] adds the program as a non-module script, for pages that can load nothing else.
//! 5. [`worker`] adds a content hash to the names of the Web Worker's files.
//! 6. [`texts`] does the same for the texts that are fetched on demand, and renames `.md` to `.txt`.
//! 7. [`offline`] lists the files that the service worker caches.
//!
//! `--whole` is for a program without split points, and skips steps 2, 3, 4 and 7.
//!
//! `ha-lab-page-maker --single DIST FILE` combines a built site into one file ([`single`]).

mod html;
mod offline;
mod opening;
mod order;
mod plain;
mod single;
mod split;
mod texts;
mod worker;

use std::path::Path;
use std::{env, fs};

use anyhow::{Context as _, Result, bail};

fn main() -> Result<()> {
    let mut args: Vec<String> = env::args().skip(1).collect();
    if let [flag, dist, file] = args.as_slice()
        && flag == "--single"
    {
        return single::write(Path::new(dist), Path::new(file));
    }
    let is_whole = args.first().is_some_and(|first| first == "--whole");
    args.drain(..usize::from(is_whole));
    let [index, programs, dist] = args.as_slice() else {
        bail!("usage: ha-lab-page-maker [--whole] INDEX PROGRAMS DIST")
    };
    let (programs, dist) = (Path::new(programs), Path::new(dist));
    if dist.exists() {
        fs::remove_dir_all(dist)?;
    }
    fs::create_dir_all(dist)?;
    html::build(Path::new(index), programs, dist, (!is_whole).then_some(html::APP))
        .with_context(|| format!("in {index}"))?;
    let texts = texts::read(Path::new(index))?;
    if !is_whole {
        let linked = programs.join("app.wasm");
        split::write(dist, &linked)?;
        opening::write(dist, &programs.join("opening.json"))?;
        worker::compact(dist)?;
        plain::write(dist, &linked, &texts)?;
    }
    worker::add_hash(dist)?;
    texts::add_hash(&texts, dist)?;
    if is_whole { Ok(()) } else { offline::list(dist) }
}
