//! Reads the pictures of a Markdown lesson from its folder.

use std::fs::File;
use std::io::Read as _;
use std::path::Path;

use ha_lab_engine::lesson::{Lesson, limits};
use ha_lab_text::lesson::pictures as i18n;
use ha_lab_view::lesson::picture_files;

use crate::document::warn;
use crate::language::lang;

/// Adds the files that the lesson at `location` names, and warns of those that can't go into it. Its check reports missing ones.
pub fn add(lesson: &mut Lesson, location: &Path, name: &str) {
    let Ok(folder) = location.with_file_name(".").canonicalize() else { return };
    for (picture, path) in picture_files::wanted(lesson) {
        let Some(path) = folder.join(path).canonicalize().ok().filter(|path| path.is_file()) else { continue };
        // A lesson from somebody else must not put your other pictures into a link.
        if !path.starts_with(&folder) {
            warn(name, &i18n::outside_folder(lang(), &picture));
            continue;
        }
        let mut bytes = Vec::new();
        let read =
            File::open(&path).and_then(|file| file.take(limits::PICTURE_BYTES as u64 + 1).read_to_end(&mut bytes));
        if let Ok(metadata) = read.and_then(|_| path.metadata())
            && let Err(error) = lesson.pictures.insert(&picture, &bytes)
        {
            warn(name, &i18n::refused(lang(), &picture, metadata.len() as usize, error));
        }
    }
}
