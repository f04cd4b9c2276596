//! Embeds every lesson in `assets/lessons/`, and compresses the source of the functions that emit trace notes, for
//! `src/explain/code.rs`.

mod code;

use std::path::{Path, PathBuf};
use std::{env, fs};

/// The directories that contain process implementations.
const PROCESSES: [&str; 2] = ["consensus/src", "systems/src/ha"];
/// The highest compression level.
const COMPRESSION_LEVEL: u8 = 10;

fn main() {
    println!("cargo::rerun-if-changed=build");
    let crates = Path::new(&env::var("CARGO_MANIFEST_DIR").expect("Cargo sets it")).join("..");
    let assets = crates.join("../assets");
    let lessons = names(&assets.join("lessons"), ".json").into_iter().map(|(name, file)| {
        format!("BuiltInLesson {{ name: {name:?}, json: include_str!({:?}) }},\n", file.display().to_string())
    });
    write("lessons.rs", format!("&[{}]", lessons.collect::<String>()));
    // When this crate is packaged alone, the other crates' sources are missing, so there is no code to show.
    let functions = code::functions(&crates, &PROCESSES);
    write("code", miniz_oxide::deflate::compress_to_vec(functions.as_bytes(), COMPRESSION_LEVEL));
}

/// Returns the files in `folder` that end in `suffix`, with their stems, sorted by name.
fn names(folder: &Path, suffix: &str) -> Vec<(String, PathBuf)> {
    println!("cargo::rerun-if-changed={}", folder.display());
    let files = fs::read_dir(folder).into_iter().flatten().filter_map(Result::ok);
    let mut names: Vec<_> = files
        .filter_map(|file| Some((file.file_name().to_str()?.strip_suffix(suffix)?.to_owned(), file.path())))
        .collect();
    names.sort();
    names
}

fn write(name: &str, contents: impl AsRef<[u8]>) {
    let out = Path::new(&env::var("OUT_DIR").expect("Cargo sets it")).join(name);
    fs::write(out, contents).expect("OUT_DIR is writable");
}
