//! Puts the opening picture and its styles into the page, where `assets/opening.js` finds them.

use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result};
use serde_json::Value;

use crate::html::replace_in;

/// The start tag of the element that holds the picture.
const ELEMENT: &str = r#"<script type="application/json" id="opening">"#;

/// The style sheets that the first screen mounts, in their order.
const STYLES: [&str; 6] = ["guide", "edit", "partition", "builder", "timeline", "status"];

pub fn write(dist: &Path, assets: &Path) -> Result<()> {
    let read = |name: &str| fs::read_to_string(assets.join(name)).with_context(|| format!("cannot read {name}"));
    let mut picture: Value = serde_json::from_str(&read("opening.json")?)?;
    picture["css"] = STYLES.iter().map(|name| read(&format!("styles/{name}.css"))).collect::<Result<String>>()?.into();
    // No end tag in the picture may end the script element.
    let json = picture.to_string().replace("</", r"<\/");
    replace_in(&dist.join("index.html"), ELEMENT, &format!("{ELEMENT}{json}"))
}
