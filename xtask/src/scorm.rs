//! The SCORM 1.2 package of the challenges, for learning platforms such as Moodle.
//!
//! It holds the page as one HTML file, so it doesn't depend on the media types that a platform sends for other files.

use std::path::Path;

use anyhow::Result;

use crate::cmd::{Run as _, cmd};
use crate::files::{self, TempDir};
use crate::system;

/// Packs the single-file `page` with its manifest. `archive` is an absolute path.
pub fn package(page: &Path, archive: &Path) -> Result<()> {
    system::require("zip", "zip")?;
    let temp = TempDir::new("scorm")?;
    files::copy(page, temp.0.join("index.html"))?;
    files::copy("xtask/assets/imsmanifest.xml", temp.0.join("imsmanifest.xml"))?;
    cmd("zip --quiet -X").arg(archive).args(["imsmanifest.xml", "index.html"]).current_dir(&temp.0).run()
}
