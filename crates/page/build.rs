//! Lists the chapters of the course: here and not in the engine, so that editing one compiles little.
//! And has the page linked with `--emit-relocs`: `tools/page` needs to know which function uses which constant.

use std::path::Path;
use std::{env, fs};

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    println!("cargo::rerun-if-env-changed=HA_LAB_SPLIT");
    let is_page = env::var("CARGO_CFG_TARGET_ARCH").is_ok_and(|target| target == "wasm32");
    if is_page && env::var("HA_LAB_SPLIT").is_ok_and(|split| !split.is_empty()) {
        println!("cargo::rustc-link-arg-bin=app=--emit-relocs");
    }

    let course = Path::new("../../assets/course");
    println!("cargo::rerun-if-changed={}", course.display());
    let files = fs::read_dir(course).into_iter().flatten().flatten();
    let mut names: Vec<String> =
        files.filter_map(|file| Some(file.file_name().to_str()?.strip_suffix(".en.md")?.to_owned())).collect();
    names.sort();
    let chapters: String = names.iter().map(|name| chapter(course, name)).collect();
    let list = Path::new(&env::var("OUT_DIR").expect("cargo says it")).join("chapters.rs");
    fs::write(list, format!("&[{chapters}]")).expect("the list can be written");
}

/// As `view/lesson/course.rs` has it.
fn chapter(course: &Path, name: &str) -> String {
    let [en, zh] = ["en", "zh"].map(|lang| format!("{name}.{lang}.md"));
    let texts = [&en, &zh].map(|file| fs::read_to_string(course.join(file)).unwrap_or_default());
    let title = texts.each_ref().map(|text| text.lines().find_map(|line| line.strip_prefix("# ")).unwrap_or_default());
    let steps = texts[0].lines().filter(|line| line.starts_with("## ")).count();
    format!("Chapter {{ name: {name:?}, en: {en:?}, zh: {zh:?}, title: {title:?}, steps: {steps} }},\n")
}
