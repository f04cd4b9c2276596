//! The whole program as one plain script.
//!
//! A page that was opened from a disk, and one in a frame that is locked out of its own origin (`sandbox="allow-scripts"`), may
//! load neither modules nor WebAssembly, from any host. Plain scripts they may. So the program is packed into one, as text. Such
//! a page may not load the program of its workers either: they are given the page's own. And the texts that other pages fetch when
//! somebody wants to read them are in there, too.

use std::fs;
use std::io::Write as _;
use std::path::Path;

use anyhow::Result;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use flate2::Compression;
use flate2::write::GzEncoder;
use wasm_bindgen_cli_support::Bindgen;

use crate::html::checksum;
use crate::order::by_name;
use crate::texts::Texts;

/// What `index.html` calls it.
const NAME: &str = "plain.js";

/// Around the script that wasm-bindgen writes, which defines `wasm_bindgen`: as a function, its text is at hand for workers.
const START: &str = "const program = () => {
%SCRIPT%
return wasm_bindgen;
};
const unpacked = (packed) => new Response(new Blob([Uint8Array.from(atob(packed), (letter) => letter.charCodeAt(0))])
  .stream().pipeThrough(new DecompressionStream('gzip')));
window.haLabTexts = () => unpacked('%TEXTS%').json();
(async () => {
  const worker = `onmessage = ({ data }) => (${program})()({ module_or_path: data })`;
  document.querySelector('meta[name=ha-lab-worker]').content = URL.createObjectURL(new Blob([worker], { type: 'text/javascript' }));
  await program()({ module_or_path: await unpacked('%PACKED%').arrayBuffer() });
})();
";

pub fn write(dist: &Path, linked: &Path, texts: &Texts) -> Result<()> {
    let folder = dist.with_extension("plain");
    let mut bindgen = Bindgen::new();
    bindgen.input_path(linked).out_name("app").no_modules(true)?.typescript(false);
    bindgen.generate(&folder)?;
    let [script, module] = ["app.js", "app_bg.wasm"].map(|file| fs::read(folder.join(file)));
    fs::remove_dir_all(&folder)?;
    let program = packed(&by_name(&module?)?)?;
    let texts = packed(&serde_json::to_vec(texts)?)?;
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

fn packed(contents: &[u8]) -> Result<String> {
    let mut packer = GzEncoder::new(Vec::new(), Compression::best());
    packer.write_all(contents)?;
    Ok(STANDARD.encode(packer.finish()?))
}
