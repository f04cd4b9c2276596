//! Splits the program at its `#[wasm_split]` functions.
//!
//! The result is the main module `app-HASH_bg.wasm`, and one module for each set of groups that share code, such as
//! `app-HASH_embed_tools.wasm`. All files have the same hash, because modules of different builds don't fit together.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use anyhow::{Result, anyhow, ensure};
use wasm_bindgen_cli_support::Bindgen;
use wasm_split_cli_support::{Options, transform};

use crate::html::{APP, checksum, program_element, replace_in};
use crate::order::{by_name, by_similarity};

/// The name that wasm-bindgen gives the main module.
const MAIN: &str = "app_bg";

/// The scripts of wasm-bindgen and of the splitter, which import each other.
const BINDINGS: &str = "./app.js";
const LOADER: &str = "./split.js";

/// How the loader instantiates a module. This fails on hosts that don't serve it as `application/wasm`.
const INSTANTIATE: &str = "instantiateStreaming(src,";
const INSTANTIATE_ANY_TYPE: &str = "instantiateStreaming(src.then((got) => got.headers.get('content-type') === 'application/wasm' \
    ? got : new Response(got.body, { status: got.status, headers: { 'content-type': 'application/wasm' } })),";

/// Writes the parts of the program `linked` to `dist`, and names them in its page.
pub fn write(dist: &Path, linked: &Path) -> Result<()> {
    let work = dist.with_extension("split");
    let mut suffixes = split(linked, &work)?;
    suffixes.insert(MAIN.into(), "_bg".into());
    let read_module = |name| {
        let module = by_name(&fs::read(work.join(format!("{name}.wasm")))?)?;
        if name == MAIN { by_similarity(&module) } else { crate::types::prune(&module) }
    };
    let modules = suffixes.keys().map(read_module).collect::<Result<Vec<_>>>()?;
    let (bindings, loader) = (fs::read_to_string(work.join(BINDINGS))?, fs::read_to_string(work.join(LOADER))?);
    fs::remove_dir_all(&work)?;

    let mut loader = replaced(&loader, INSTANTIATE, INSTANTIATE_ANY_TYPE)?;
    let contents: Vec<_> = modules.iter().map(Vec::as_slice).chain([bindings.as_bytes(), loader.as_bytes()]).collect();
    let stem = format!("{APP}-{}", checksum(&contents));
    for ((name, suffix), module) in suffixes.iter().zip(modules) {
        loader = loader.replace(&format!("./{name}.wasm"), &format!("./{stem}{suffix}.wasm"));
        fs::write(dist.join(format!("{stem}{suffix}.wasm")), module)?;
    }
    let bindings = replaced(&bindings, &format!("from \"{LOADER}"), &format!("from \"./{stem}_split.js"))?;
    fs::write(dist.join(format!("{stem}.js")), bindings)?;
    fs::write(dist.join(format!("{stem}_split.js")), replaced(&loader, BINDINGS, &format!("./{stem}.js"))?)?;

    // These come before `assets/start.js`, so that it starts the download at once. The size is for its progress bar.
    let bytes = dist.join(format!("{stem}_bg.wasm")).metadata()?.len();
    let modules = suffixes.into_values().collect::<Vec<_>>().join(" ");
    let sizes =
        format!(r#"<meta name="ha-lab-bytes" content="{bytes}"><meta name="ha-lab-modules" content="{modules}">"#);
    let elements = program_element(&stem) + &sizes;
    replace_in(&dist.join("index.html"), "</title>", &format!("</title>{elements}"))
}

/// Returns the main module of the program `linked`, with the names of its functions.
pub fn main_module(linked: &Path) -> Result<Vec<u8>> {
    let work = linked.with_extension("split");
    split(linked, &work)?;
    let module = fs::read(work.join(MAIN).with_extension("wasm"))?;
    fs::remove_dir_all(work)?;
    Ok(module)
}

/// Runs the splitter and wasm-bindgen in the folder `work`. Returns the names of the groups' modules, each with a suffix that
/// lists the groups that need it.
fn split(linked: &Path, work: &Path) -> Result<BTreeMap<String, String>> {
    let (program, main) = (fs::read(linked)?, work.join("main.wasm"));
    let mut options = Options::new(&program);
    (options.output_dir, options.main_out_path) = (work, &main);
    (options.main_module, options.link_name) = (BINDINGS, LOADER);
    let groups = transform(options).map_err(|error| anyhow!("{error:#}"))?.prefetch_map;

    let mut bindgen = Bindgen::new();
    bindgen.input_path(main).out_name(APP).web(true)?.typescript(false).keep_lld_exports(true).demangle(false);
    bindgen.generate(work)?;

    let mut suffixes = BTreeMap::<_, String>::new();
    for (group, modules) in BTreeMap::from_iter(groups) {
        for module in modules {
            suffixes.entry(module).or_default().extend(["_", &group]);
        }
    }
    Ok(suffixes)
}

fn replaced(script: &str, from: &str, to: &str) -> Result<String> {
    ensure!(script.contains(from), "a generated script has changed: it has no {from}");
    Ok(script.replace(from, to))
}
