//! What `halab figure` and `halab clip` share: the theme, and the output file.

use std::path::{Path, PathBuf};
use std::{fs, io, process};

use ha_lab_view::export::figure::Palette;

use crate::error::Error;
use crate::language::{pick, tr};

/// The page's style sheet, which defines the colours.
const STYLES: &str = include_str!("../../../assets/styles/main.css");

/// A colour theme.
#[derive(Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
pub enum Theme {
    Light,
    Dark,
}

impl Theme {
    pub fn palette(self) -> Palette {
        Palette::of(STYLES, self == Self::Dark)
    }
}

/// A file that is written completely or not at all.
pub struct OutputFile {
    path: PathBuf,
    /// The extension, in lower case.
    pub extension: &'static str,
}

impl OutputFile {
    /// Checks that the path has one of these extensions and can be written, so that a mistake is reported before the work.
    pub fn new(path: &Path, extensions: &[&'static str]) -> Result<Self, Error> {
        let found = path.extension().unwrap_or_default();
        let Some(extension) = extensions.iter().find(|extension| found.eq_ignore_ascii_case(extension)) else {
            let (path, expected) = (path.display(), extensions.join(pick(" or .", " 或 .")));
            return Err(Error::Usage(tr!(
                "--output: found '{path}'; expected a file name that ends in .{expected}.",
                "--output：实际为 {path}；文件名应以 .{expected} 结尾。"
            )));
        };
        let file = Self { path: path.to_owned(), extension };
        if path.is_dir() {
            return Err(file.error(io::ErrorKind::IsADirectory.into()));
        }
        let draft = file.draft();
        fs::write(&draft, "").and_then(|()| fs::remove_file(&draft)).map_err(|error| file.error(error))?;
        Ok(file)
    }

    /// Writes the file. If that fails, an existing file stays as it was.
    pub fn write(&self, content: &[u8]) -> Result<(), Error> {
        let draft = self.draft();
        fs::write(&draft, content).and_then(|()| fs::rename(&draft, &self.path)).map_err(|error| {
            let _ = fs::remove_file(&draft);
            self.error(error)
        })
    }

    /// Returns the path of a temporary file in the same folder, from which renaming is atomic.
    fn draft(&self) -> PathBuf {
        self.path.with_file_name(format!(".halab-{}.tmp", process::id()))
    }

    fn error(&self, error: io::Error) -> Error {
        Error::File(self.path.display().to_string(), error)
    }
}
