//! Embeds the whole program in one non-module script.
//!
//! A page that is opened from disk, or in a frame with an opaque origin (`sandbox="allow-scripts"`), can load
//! non-module scripts, but not modules or WebAssembly. The script therefore contains the program and the on-demand
//! texts, compressed and in base64. Such a page can't load the Web Worker's module either, so its workers run the main
//! program.

use std::fs;
use std::io::Write as _;
use std::path::Path;

use anyhow::{Context as _, Result};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use flate2::Compression;
use flate2::write::GzEncoder;
use walrus::{ImportKind, Module, ValType};
use wasm_bindgen_cli_support::Bindgen;

use crate::html::checksum;
use crate::order::by_name;
use crate::texts::Texts;

/// The placeholder for the script's name in `index.html`.
const NAME: &str = "plain.js";

/// Wraps wasm-bindgen's script, which defines `wasm_bindgen`, in a function whose source can be passed to workers.
const START: &str = "const program = () => {
%SCRIPT%
return wasm_bindgen;
};
const unpacked = (packed) => new Response(new Blob([Uint8Array.from(atob(packed), (letter) => letter.charCodeAt(0))])
  .stream().pipeThrough(new DecompressionStream('gzip')));
window.haLabTexts = () => unpacked('%TEXTS%').json();
(async () => {
  if ('unsupported' in document.documentElement.dataset) return;
  const worker = `onmessage = ({ data }) => (${program})()({ module_or_path: data })`;
  document.querySelector('meta[name=ha-lab-worker]').content = URL.createObjectURL(new Blob([worker], { type: 'text/javascript' }));
  await program()({ module_or_path: await unpacked('%PACKED%').arrayBuffer() });
})();
";

pub fn write(dist: &Path, linked: &Path, texts: &Texts) -> Result<()> {
    let folder = dist.with_extension("plain");
    let mut bindgen = Bindgen::new();
    bindgen.input_module("app", joined(linked)?).out_name("app").no_modules(true)?.typescript(false);
    bindgen.generate(&folder)?;
    let [script, module] = ["app.js", "app_bg.wasm"].map(|file| fs::read(folder.join(file)));
    fs::remove_dir_all(&folder)?;
    let program = compress(&by_name(&module?)?)?;
    let texts = compress(&serde_json::to_vec(texts)?)?;
    let script = START
        .replace("%TEXTS%", &texts)
        .replace("%PACKED%", &program)
        .replace("%SCRIPT%", &String::from_utf8(script?)?);

    let name = format!("plain-{}.js", checksum(&[script.as_bytes()]));
    fs::write(dist.join(&name), script)?;
    let index = dist.join("index.html");
    let text = fs::read_to_string(&index)?.replace(NAME, &name);
    Ok(fs::write(index, text)?)
}

/// Returns the program in one piece, with its split points resolved. This saves linking it a second time without them.
fn joined(linked: &Path) -> Result<Module> {
    let mut module = Module::from_file(linked)?;
    let table = module.tables.main_function_table()?.context("the program has no function table")?;
    let callback = module.types.add(&[ValType::I32; 2], &[]);
    let points: Vec<_> =
        module.imports.iter().filter(|import| import.name.starts_with("__wasm_split_")).cloned().collect();
    for point in points {
        let ImportKind::Function(import) = point.kind else { continue };
        if point.name.starts_with("__wasm_split_load_") {
            // `load(callback, data)` reports success at once.
            module.replace_imported_func(import, |(body, args)| {
                body.local_get(args[1]).i32_const(1).local_get(args[0]).call_indirect(callback, table);
            })?;
        } else {
            let export = module.exports.get_func(point.name.replace("00_import_", "00_export_"))?;
            module.replace_imported_func(import, |(body, args)| {
                args.iter().fold(body, |body, arg| body.local_get(*arg)).call(export);
            })?;
        }
    }
    Ok(module)
}

fn compress(contents: &[u8]) -> Result<String> {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::best());
    encoder.write_all(contents)?;
    Ok(STANDARD.encode(encoder.finish()?))
}
