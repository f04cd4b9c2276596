//! The page builder: assembles the site from the modules that Cargo has compiled.
//!
//! Usage: `ha-lab-page-maker [--whole|--quick] INDEX PROGRAMS DIST`. `INDEX` is an HTML file with Trunk's `data-trunk`
//! elements, `PROGRAMS` is the directory of the modules that it names, and `DIST` is the output directory.
//!
//! 1. [`html`] processes those elements with the same result as Trunk, so you don't have to install Trunk.
//! 2. [`parts`] splits the program into a small first part and the full program. This needs Chromium.
//! 3. [`plain`] adds the program as a non-module script, for pages that can load nothing else.
//! 4. [`secondary`] adds a content hash to the names of the files of the Web Worker and the embedded lab.
//! 5. [`texts`] does the same for the texts that are fetched on demand, and renames `.md` to `.txt`.
//! 6. [`offline`] lists the files that the service worker caches.
//!
//! `--whole` skips steps 2, 3 and 6. `--quick` also leaves out the embedded lab's program, so embeds run the main one.
//!
//! `ha-lab-page-maker --single DIST FILE` combines a built site into one file ([`single`]).

mod cold;
mod coverage;
mod data;
mod glue;
mod html;
mod offline;
mod order;
mod parts;
mod plain;
mod secondary;
mod single;
mod split;
mod texts;
mod visit;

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
    let is_quick = args.first().is_some_and(|first| first == "--quick");
    let is_whole = is_quick || args.first().is_some_and(|first| first == "--whole");
    args.drain(..usize::from(is_whole));
    let [index, programs, dist] = args.as_slice() else {
        bail!("usage: ha-lab-page-maker [--whole|--quick] INDEX PROGRAMS DIST")
    };
    let (programs, dist) = (Path::new(programs), Path::new(dist));
    if dist.exists() {
        fs::remove_dir_all(dist)?;
    }
    fs::create_dir_all(dist)?;
    html::build(Path::new(index), programs, dist, is_quick.then_some(secondary::EMBED))
        .with_context(|| format!("in {index}"))?;
    let texts = texts::read(Path::new(index))?;
    if !is_whole {
        let linked = programs.join("app.wasm");
        parts::split_page(dist, &linked)?;
        secondary::compact(dist)?;
        plain::write(dist, &linked, &texts)?;
    }
    secondary::add_hashes(dist)?;
    texts::add_hash(&texts, dist)?;
    if is_whole { Ok(()) } else { offline::list(dist) }
}
