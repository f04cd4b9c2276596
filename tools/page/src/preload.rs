//! Tells `assets/start.js` which addresses need the group `families`, so that it fetches that beside the main module.
//!
//! This only saves time. The program decides what it needs, and fetches whatever is missing.

use std::fs;
use std::path::Path;

use anyhow::Result;

use crate::html::replace_in;

/// Names the built-in scenarios of other families than master-standby, and the JSON keys that mark such a scenario.
pub fn write(dist: &Path, assets: &Path) -> Result<()> {
    let keys = fs::read_to_string(assets.join("family-keys.txt"))?;
    let mut names = Vec::new();
    for entry in fs::read_dir(assets.join("scenarios"))? {
        let file = entry?.path();
        let json = fs::read_to_string(&file)?;
        if keys.lines().any(|key| json.contains(&format!("\"{key}\":"))) {
            names.extend(file.file_stem().map(|name| name.to_string_lossy().into_owned()));
        }
    }
    names.sort();
    let content = [keys.lines().collect::<Vec<_>>().join(" "), names.join(" ")].join(",");
    replace_in(
        &dist.join("index.html"),
        "</title>",
        &format!(r#"</title><meta name="ha-lab-families" content="{content}">"#),
    )
}
