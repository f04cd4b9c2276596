//! Runs the layout tests with a second set of fonts, because the page uses whichever fonts the visitor has.

use anyhow::{Context as _, Result};

use crate::cmd::Run as _;
use crate::e2e::{self, Browser};
use crate::{files, paths, system};

/// The families and their Debian packages. They are narrower than Debian's defaults, and none is a math font.
const FONTS: [(&str, &str); 4] = [
    ("Liberation Sans", "fonts-liberation"),
    ("Liberation Serif", "fonts-liberation"),
    ("Liberation Mono", "fonts-liberation"),
    ("WenQuanYi Micro Hei", "fonts-wqy-microhei"),
];

/// Filters for the tests that measure text. `layout::` also matches `lesson_layout::`.
const LAYOUT_TESTS: [&str; 3] = ["layout::", "legibility::", "projector::"];

/// Tests the page in `dist/` in a browser that sees no other fonts.
pub fn check() -> Result<()> {
    let folder = paths::output("fonts");
    files::recreate(&folder)?;
    for (family, package) in FONTS {
        for file in system::require_font(family, package)? {
            files::copy(&file, folder.join(file.file_name().context("a font has a file name")?))?;
        }
    }
    let config = folder.join("fonts.conf");
    files::copy("xtask/second-fonts.conf", &config)?;
    e2e::tests(Browser::Default, &LAYOUT_TESTS)?.arg("--include-ignored").env("FONTCONFIG_FILE", config).run()
}
