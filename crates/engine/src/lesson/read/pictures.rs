//! Parses a lesson's `pictures`.

use super::{Node, Reader};
use crate::lesson::{PictureFiles, limits};
use crate::scenario::Advice;

impl Reader {
    pub(super) fn pictures(&mut self, lesson: &Node) -> PictureFiles {
        let mut pictures = PictureFiles::default();
        self.field_since(9, lesson, "pictures");
        for (name, url) in self.entries(lesson, "pictures", limits::PICTURES) {
            if let Err(error) = pictures.insert_url(&name, url.value.as_str().unwrap_or_default()) {
                self.advise(&url, Advice::from(error));
            }
        }
        pictures
    }
}
