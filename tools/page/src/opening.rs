//! Puts the opening picture into the page, where `assets/opening.js` finds it.

use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result};

use crate::html::replace_in;

/// The start tag of the element that holds the picture.
const ELEMENT: &str = r#"<script type="application/json" id="opening">"#;

pub fn write(dist: &Path, picture: &Path) -> Result<()> {
    let json = fs::read_to_string(picture).with_context(|| picture.display().to_string())?;
    // No end tag in the picture may end the script element.
    replace_in(&dist.join("index.html"), ELEMENT, &format!("{ELEMENT}{}", json.trim().replace("</", r"<\/")))
}
