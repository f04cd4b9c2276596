//! The SCORM 1.2 package of the challenges, for learning platforms such as Moodle.
//!
//! It holds the page as one HTML file, so it doesn't depend on the media types that a platform sends for other files.

use std::path::Path;

use anyhow::Result;

use crate::cmd::{Run as _, cmd};
use crate::files::{self, TempDir};
use crate::{notices, system};

/// Packs the single-file `page` with its manifest and the licences. `archive` is an absolute path.
pub fn package(page: &Path, archive: &Path) -> Result<()> {
    system::require("zip", "zip")?;
    let temp = TempDir::new("scorm")?;
    files::copy(page, temp.0.join("index.html"))?;
    files::copy("xtask/assets/imsmanifest.xml", temp.0.join("imsmanifest.xml"))?;
    notices::add_to(&temp.0)?;
    cmd("zip --quiet -X").arg(archive).args(files::names(&temp.0)?).current_dir(&temp.0).run()
}
