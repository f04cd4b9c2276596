//! Lists the files that embedded labs need, for `./dev package`, the adapters and `halab mdbook`.
//!
//! They copy those files, and add the attribute `data-embed-only` to the page, which `assets/start.js` reads.

use std::fs;
use std::path::Path;

use anyhow::Result;

use crate::html::APP;

/// The list, with one file name on each line.
const LIST: &str = "embed-only.txt";

/// The words in the names of the program's files: the main module, the loader of the groups, and the groups that a small frame fetches.
const PROGRAM_PARTS: [&str; 6] = ["bg", "split", "families", "embed", "code", "sequence"];

pub fn list(dist: &Path) -> Result<()> {
    let page = fs::read_to_string(dist.join("index.html"))?;
    let mut files = Vec::new();
    for entry in fs::read_dir(dist)? {
        files.push(entry?.file_name().to_string_lossy().into_owned());
    }
    files.retain(|name| is_needed(name, &page));
    files.sort();
    Ok(fs::write(dist.join(LIST), files.join("\n") + "\n")?)
}

fn is_needed(name: &str, page: &str) -> bool {
    let is_loaded_by_page = page.contains(&format!("\"./{name}\""));
    is_loaded_by_page
        || name.starts_with(APP) && name.split(['_', '.']).any(|word| PROGRAM_PARTS.contains(&word))
        || ["index.html", "ha-lab.js", "ha-lab.svg"].contains(&name)
        || name.starts_with("third-party-notices")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_list_has_the_notices_and_nothing_that_only_the_full_lab_needs() {
        let page = r#"<script src="./start-1.js"></script><meta name="ha-lab-plain" content="plain-1.js">"#;
        for name in [
            "start-1.js",
            "app-1_bg.wasm",
            "app-1_code_tools.wasm",
            "app-1_sequence_tools.wasm",
            "third-party-notices-1.txt",
        ] {
            assert!(is_needed(name, page), "{name}");
        }
        for name in ["plain-1.js", "worker-1_bg.wasm", "app-1_pages_tools.wasm", "5-code-1.en.txt", "offline.js"] {
            assert!(!is_needed(name, page), "{name}");
        }
    }
}
