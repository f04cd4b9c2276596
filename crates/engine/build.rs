//! Lists what is ready to be taught: whoever puts a file into `assets/lessons/` has it on the page.
//! And packs the functions in which processes tell of themselves, for `src/explain/code.rs`.

#[path = "build/code.rs"]
mod code;

use std::path::{Path, PathBuf};
use std::{env, fs};

/// Where processes are at home.
const PROCESSES: [&str; 2] = ["consensus/src", "systems/src/ha"];
/// The best compression that there is.
const BEST: u8 = 10;

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    println!("cargo::rerun-if-changed=build");
    let crates = Path::new(&env::var("CARGO_MANIFEST_DIR").expect("cargo says it")).join("..");
    let assets = crates.join("../assets");
    let lessons = names(&assets.join("lessons"), ".json").into_iter().map(|(name, file)| {
        format!("Ready {{ name: {name:?}, json: include_str!({:?}) }},\n", file.display().to_string())
    });
    write("lessons.rs", format!("&[{}]", lessons.collect::<String>()));
    // In a package of this crate alone the others are elsewhere: then there is no code to show.
    let functions = code::functions(&crates, &PROCESSES);
    write("code", miniz_oxide::deflate::compress_to_vec(functions.as_bytes(), BEST));
}

/// The files of a folder with this ending, by the names before it.
fn names(folder: &Path, ending: &str) -> Vec<(String, PathBuf)> {
    println!("cargo::rerun-if-changed={}", folder.display());
    let files = fs::read_dir(folder).into_iter().flatten().filter_map(Result::ok);
    let mut names: Vec<_> = files
        .filter_map(|file| Some((file.file_name().to_str()?.strip_suffix(ending)?.to_owned(), file.path())))
        .collect();
    names.sort();
    names
}

fn write(name: &str, contents: impl AsRef<[u8]>) {
    let out = Path::new(&env::var("OUT_DIR").expect("cargo says it")).join(name);
    fs::write(out, contents).expect("what was listed can be written");
}
