//! Processes the `data-trunk` elements of `index.html`. The output equals that of `trunk build` except for the hashes
//! in file names, which `./dev prove trunk` checks.

use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::path::Path;
use std::{fs, thread};

use anyhow::{Context as _, Result, anyhow, bail, ensure};
use wasm_bindgen_cli_support::Bindgen;

/// The opening and closing text of Trunk's elements.
const LINKS: [(&str, &str); 2] = [("<link data-trunk ", ">"), ("<script data-trunk ", "</script>")];

/// The name of the lab's main binary.
pub const APP: &str = "app";

/// Replaces `dist` with the page of `index` and its files, except for the program `omitted`.
pub fn build(index: &Path, programs: &Path, dist: &Path, omitted: Option<&str>) -> Result<()> {
    if dist.exists() {
        fs::remove_dir_all(dist)?;
    }
    fs::create_dir_all(dist)?;
    let source = fs::read_to_string(index).with_context(|| format!("cannot read {}", index.display()))?;
    let unwanted = links(&source).filter(|link| omitted.is_some() && Link(link).get("data-bin") == omitted);
    let text = unwanted.fold(source.clone(), |text, link| text.replacen(link, "", 1));
    let folder = index.parent().context("the file has no parent directory")?;
    // wasm-bindgen takes seconds for each module, so the elements are processed in parallel.
    let pieces: Vec<String> = thread::scope(|scope| {
        let links: Vec<_> = links(&text)
            .map(|link| {
                scope.spawn(move || process(&Link(link), folder, programs, dist).with_context(|| link.to_owned()))
            })
            .collect();
        links.into_iter().map(|link| link.join().map_err(|_| anyhow!("a link failed"))?).collect::<Result<_>>()
    })?;
    let mut page = text.clone();
    for (link, piece) in links(&text).zip(&pieces) {
        page = page.replacen(link, piece, 1);
    }
    if let Some(name) = program(dist)? {
        page = page.replace("</head>", &format!("{}</head>", program_element(&name)));
    }
    Ok(fs::write(dist.join("index.html"), page)?)
}

/// Returns the element that tells `assets/start.js` the name of the main program, as `pattern_preload` in Trunk.toml does.
pub fn program_element(stem: &str) -> String {
    format!(r#"<meta name="ha-lab-app" content="./{stem}.js">"#)
}

/// Returns the source text of each of Trunk's elements.
fn links(text: &str) -> impl Iterator<Item = &str> {
    LINKS.into_iter().flat_map(move |(begin, end)| {
        text.match_indices(begin).filter_map(move |(start, _)| {
            let length = text[start..].find(end)? + end.len();
            Some(&text[start..start + length])
        })
    })
}

/// Returns the common prefix of the main program's file names, such as `app-HASH`.
pub fn program(dist: &Path) -> Result<Option<String>> {
    for entry in fs::read_dir(dist)? {
        let name = entry?.file_name().to_string_lossy().into_owned();
        // Skip the other programs.
        if let Some(stem) = name.strip_suffix("_bg.wasm").filter(|stem| stem.starts_with(APP)) {
            return Ok(Some(stem.to_owned()));
        }
    }
    Ok(None)
}

struct Link<'a>(&'a str);

impl Link<'_> {
    fn get(&self, name: &str) -> Option<&str> {
        self.0.split_once(&format!(" {name}=\""))?.1.split('"').next()
    }
}

/// Writes the files for one element, and returns the HTML that replaces it.
fn process(link: &Link, folder: &Path, programs: &Path, dist: &Path) -> Result<String> {
    // Copies a file to a name with a content hash, and returns that name.
    let copy = |source: &str| -> Result<String> {
        let source = folder.join(source);
        let contents = fs::read(&source)?;
        let [stem, end] =
            [source.file_stem(), source.extension()].map(|part| part.unwrap_or_default().to_string_lossy());
        let name = format!("{stem}-{}.{end}", checksum(&[&contents]));
        fs::write(dist.join(&name), contents)?;
        Ok(name)
    };
    match (link.get("rel"), link.get("data-type")) {
        (None, None) => {
            let name = copy(link.get("src").context("no src")?)?;
            Ok(format!("<script src=\"./{name}\"></script>"))
        }
        (Some("css"), None) => {
            let name = copy(link.get("href").context("no href")?)?;
            Ok(format!("<link rel=\"stylesheet\" href=\"./{name}\"/>"))
        }
        (Some("copy-file"), None) => {
            let source = folder.join(link.get("href").context("no href")?);
            fs::copy(&source, dist.join(source.file_name().context("no name")?))?;
            Ok(String::new())
        }
        (Some("rust"), None) => {
            let bin = link.get("data-bin").context("no data-bin")?;
            let (script, module) = bind(bin, programs, dist)?;
            let name = format!("{bin}-{}", checksum(&[&script, &module]));
            for end in [".js", "_bg.wasm"] {
                fs::rename(dist.join(format!("{bin}{end}")), dist.join(format!("{name}{end}")))?;
            }
            // assets/start.js starts the lab; Trunk.toml configures the same for Trunk.
            Ok(String::new())
        }
        (Some("rust"), Some("worker")) => {
            let bin = link.get("data-bin").context("no data-bin")?;
            bind(bin, programs, dist)?;
            if link.0.contains(" data-loader-shim") {
                let shim = format!("import init from './{bin}.js';await init();");
                fs::write(dist.join(format!("{bin}_loader.js")), shim)?;
            }
            Ok(String::new())
        }
        _ => bail!("tools/page does not support this kind of element"),
    }
}

/// Runs wasm-bindgen with Trunk's options. Returns the script and the module, which it also writes to `dist`.
fn bind(bin: &str, programs: &Path, dist: &Path) -> Result<(Vec<u8>, Vec<u8>)> {
    let module = programs.join(format!("{bin}.wasm"));
    let mut bindgen = Bindgen::new();
    bindgen.input_path(module).out_name(bin).web(true)?.typescript(false).omit_default_module_path(false);
    bindgen.generate(dist)?;
    Ok((fs::read(dist.join(format!("{bin}.js")))?, fs::read(dist.join(format!("{bin}_bg.wasm")))?))
}

/// Replaces a text that must occur exactly once in a file.
pub fn replace_in(file: &Path, from: &str, to: &str) -> Result<()> {
    let text = fs::read_to_string(file)?;
    ensure!(text.matches(from).count() == 1, "{} must contain this once: {from}", file.display());
    Ok(fs::write(file, text.replace(from, to))?)
}

/// Returns a content hash for file names, so that a browser's cache never mixes files of different builds.
pub fn checksum(contents: &[&[u8]]) -> String {
    let mut hasher = DefaultHasher::new();
    contents.hash(&mut hasher);
    format!("{:016x}", hasher.finish())
}
