//! Checks that `trunk build` and the page builder produce the same page.

use std::collections::BTreeSet;
use std::env;
use std::path::Path;

use anyhow::{Result, anyhow, ensure};

use crate::cmd::{Run as _, program};
use crate::files::{self, Tree};
use crate::{page, paths, tools};

/// Compares the two pages byte for byte, except for the hashes in file names and `.txt` in place of `.md`.
pub fn check() -> Result<()> {
    // Trunk looks for wasm-bindgen in PATH.
    let (mut search_path, wasm_bindgen) = (paths::search_path(), tools::wasm_bindgen()?);
    if !search_path.contains(&wasm_bindgen) {
        search_path.insert(0, wasm_bindgen);
    }
    let (theirs, ours) = (paths::output("trunk"), paths::output("whole"));
    files::remove(&theirs)?;
    program(tools::rust_program("trunk")?)
        .args(["build", "--cargo-profile", "page", "--offline", "--quiet", "--dist"])
        .arg(&theirs)
        .env("PATH", env::join_paths(search_path)?)
        // Trunk rejects NO_COLOR=1, and a backtrace buries its error message.
        .env_remove("NO_COLOR")
        .env("RUST_BACKTRACE", "0")
        .run()
        .map_err(|error| anyhow!("Trunk could not build the page: {error:#}"))?;
    page::assemble_unsplit(&ours)?;

    let (theirs, ours) = (normalized(&theirs)?, normalized(&ours)?);
    let names = theirs.keys().chain(ours.keys());
    let different: BTreeSet<_> = names.filter(|name| theirs.get(*name) != ours.get(*name)).collect();
    ensure!(
        different.is_empty(),
        "Trunk and tools/page build different pages: {different:?}\n  Compare target/trunk and target/whole."
    );
    Ok(())
}

fn normalized(site: &Path) -> Result<Tree> {
    let mut tree = Tree::new();
    for (name, contents) in files::read_tree(site)? {
        let name = String::from_utf8(without_hashes(name.as_bytes()))?;
        let name = name.strip_suffix(".txt").map_or_else(|| name.clone(), |stem| format!("{stem}.md"));
        ensure!(!tree.contains_key(&name), "{} has two versions of {name}", site.display());
        tree.insert(name, without_hashes(&contents));
    }
    Ok(tree)
}

/// Removes each hyphen that is followed by 15 or 16 hex digits, with the digits. Trunk omits a leading zero.
fn without_hashes(bytes: &[u8]) -> Vec<u8> {
    let mut parts = bytes.split(|byte| *byte == b'-');
    let mut result = parts.next().unwrap_or_default().to_vec();
    for part in parts {
        let digits = part.iter().take(16).take_while(|byte| matches!(byte, b'0'..=b'9' | b'a'..=b'f')).count();
        if digits >= 15 {
            result.extend(&part[digits..]);
        } else {
            result.push(b'-');
            result.extend(part);
        }
    }
    result
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_hashes_are_removed() {
        let text = b"app-0123456789abcdef_bg.wasm main-123456789abcdef.css icon-192.png --a-";
        assert_eq!(without_hashes(text), b"app_bg.wasm main.css icon-192.png --a-");
    }
}
