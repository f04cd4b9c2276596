//! The JavaScript that loads the program: the first part as early as possible, and the full program once the page is
//! ready.

use anyhow::{Result, ensure};

use crate::html::program_element;

/// The line of wasm-bindgen's script that defines the imports. It is stable because the version is pinned.
const IMPORTS: &str = "\"./app_bg.js\": import0,";

const MORE: &str = "
// Loads the full program. The first part calls needWhole() if it needs it before it has arrived.
const moreUrl = new URL('./NAME', import.meta.url);
document.documentElement.dataset.part = 'first';
// A link or an embedded lab needs the full program. Fetch it before starting, so that the page doesn't freeze later.
const isLink = /[?&](scenario=|embed)/.test(location.search) || location.hash.startsWith('#m=');
let early = isLink && await fetch(moreUrl).then((response) => response.ok && response.arrayBuffer()).catch(() => false);
function becomeWhole() {
    wasm.isWhole.value = 1;
    delete document.documentElement.dataset.part;
    dispatchEvent(new Event('ha-lab-whole'));
}
function fetchNow() {
    const request = new XMLHttpRequest();
    request.open('GET', moreUrl, false);
    request.overrideMimeType('text/plain; charset=x-user-defined');
    request.send();
    if (request.status !== 200) throw new Error(`${moreUrl}: ${request.status}`);
    return Uint8Array.from(request.responseText, (letter) => letter.charCodeAt(0));
}
const modulesOf = (file) => [file.slice(0, CODE_START), file.slice(CODE_START)];
let isLoaded = false;
function needWhole() {
    try {
        const modules = modulesOf(early || fetchNow()).map((bytes) => new WebAssembly.Module(bytes));
        isLoaded = true;
        early = null;
        for (const module of modules) new WebAssembly.Instance(module, { ...__wbg_get_imports(), first: wasm });
        setTimeout(becomeWhole); // The program is still running.
    } catch (error) {
        dispatchEvent(new CustomEvent('ha-lab-missing', { detail: error }));
        throw error;
    }
}
new MutationObserver(async (_, watch) => {
    if (!document.documentElement.dataset.ready) return;
    watch.disconnect();
    if (isLoaded) return;
    const response = await fetch(moreUrl).catch(() => ({}));
    if (!response.ok || isLoaded) return; // needWhole() tries again.
    for (const bytes of modulesOf(await response.arrayBuffer())) {
        if (isLoaded) return;
        await WebAssembly.instantiate(bytes, { ...__wbg_get_imports(), first: wasm });
    }
    becomeWhole();
}).observe(document.documentElement, { attributeFilter: ['data-ready'] });
";

/// Adds the loader of the file `name`, whose second module starts at the offset `code_start`.
pub fn with_more(script: &str, name: &str, code_start: usize) -> Result<String> {
    ensure!(script.matches(IMPORTS).count() == 1, "the script is not what wasm-bindgen writes: no {IMPORTS}");
    let loader = MORE.replace("NAME", name).replace("CODE_START", &code_start.to_string());
    Ok(script.replace(IMPORTS, &format!("{IMPORTS}\n        more: {{ needWhole }},")) + &loader)
}

/// Moves the element that names the program to the top of the page, where the first script finds it and starts the download.
pub fn with_early_program(html: &str, stem: &str) -> Result<String> {
    let element = program_element(stem);
    for line in [element.as_str(), "<head>"] {
        ensure!(html.matches(line).count() == 1, "index.html is not what Trunk writes: no {line}");
    }
    Ok(html.replace(&element, "").replace("<head>", &format!("<head>\n{element}")))
}
