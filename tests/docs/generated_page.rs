//! Keeps a generated page of the manual current.

use std::fs;
use std::path::Path;

/// Checks that `docs/NAME.md` has this title and body. With `HALAB_UPDATE=1`, writes it first.
pub fn assert_current(name: &str, title: &str, source: &str, body: &str) {
    let file = Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("docs/{name}.md"));
    let module = name.trim_start_matches("contributing/").replace('-', "_");
    let command = format!("HALAB_UPDATE=1 cargo test --test docs {module}::");
    let page = format!("# {title}\n\n<!-- Generated from {source}; do not edit. {command} -->\n\n{body}");
    if ha_lab_test_support::is_updating() {
        fs::write(&file, &page).unwrap();
    }
    assert!(fs::read_to_string(file).unwrap_or_default() == page, "{command} brings docs/{name}.md up to date");
}
