//! The pictures of the lesson that is playing, as attributes that a render doesn't have to copy.

use ha_lab_engine::lesson::PictureFiles;
use yew::AttrValue;

use super::Lab;

#[derive(Default)]
pub(super) struct LessonPictures {
    files: PictureFiles,
    /// The data URL of each.
    urls: Vec<AttrValue>,
}

impl Lab {
    pub fn set_lesson_pictures(&mut self, files: &PictureFiles) {
        if self.lesson_pictures.files != *files {
            let urls = files.iter().map(|(_, url)| url.to_owned().into()).collect();
            self.lesson_pictures = LessonPictures { files: files.clone(), urls };
        }
    }

    /// Returns the index and the data URL of the lesson's picture with this name.
    pub fn lesson_picture(&self, name: &str) -> Option<(usize, AttrValue)> {
        let index = self.lesson_pictures.files.iter().position(|(own, _)| own == name)?;
        Some((index, self.lesson_pictures.urls[index].clone()))
    }
}
