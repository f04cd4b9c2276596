//! The pictures that a lesson carries, so that its file or link needs nothing beside it.

use std::sync::Arc;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use imagesize::ImageType;

use super::markup::pictures_in;
use super::{Lesson, limits};
use crate::scenario::Advice;

/// The files of a lesson's pictures: the name that its texts use for each, and its data URL. A clone shares the data.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PictureFiles(Arc<Vec<(String, String)>>);

/// Why a file can't go into a lesson.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PictureError {
    /// It is not a PNG, JPEG, GIF, WebP or SVG file.
    Format,
    /// With it, the pictures would exceed [`limits::PICTURE_BYTES`] or [`limits::PICTURES`], or its name is too long.
    TooLarge,
}

impl From<PictureError> for Advice {
    fn from(error: PictureError) -> Self {
        match error {
            PictureError::Format => Self::Picture,
            PictureError::TooLarge => Self::SmallerPictures { bytes: limits::PICTURE_BYTES },
        }
    }
}

impl PictureFiles {
    /// Returns a picture's data URL.
    pub fn url(&self, name: &str) -> Option<&str> {
        self.iter().find_map(|(own, url)| (own == name).then_some(url))
    }

    /// Returns the names with their data URLs, in the order of the names.
    pub fn iter(&self) -> impl Iterator<Item = (&str, &str)> {
        self.0.iter().map(|(name, url)| (name.as_str(), url.as_str()))
    }

    /// Whether there is no picture.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the size of all files in bytes.
    pub fn bytes(&self) -> usize {
        self.iter().map(|(_, url)| size(url)).sum()
    }

    /// Adds a file, or replaces the one with this name.
    ///
    /// # Errors
    ///
    /// Fails if the file is no picture, or doesn't fit.
    pub fn insert(&mut self, name: &str, file: &[u8]) -> Result<(), PictureError> {
        let media_type = media_type(file).ok_or(PictureError::Format)?;
        let others = || self.iter().filter(|(own, _)| *own != name);
        let bytes = others().map(|(_, url)| size(url)).sum::<usize>() + file.len();
        if bytes > limits::PICTURE_BYTES || others().count() >= limits::PICTURES || name.chars().count() > limits::TITLE
        {
            return Err(PictureError::TooLarge);
        }
        self.retain(|own| own != name);
        let files = Arc::make_mut(&mut self.0);
        let index = files.partition_point(|(own, _)| own.as_str() < name);
        files.insert(index, (name.to_owned(), format!("data:{media_type};base64,{}", STANDARD.encode(file))));
        Ok(())
    }

    /// Like [`Self::insert`], for a file in a data URL.
    ///
    /// # Errors
    ///
    /// Fails if the URL holds no picture in Base64, or that doesn't fit.
    pub fn insert_url(&mut self, name: &str, url: &str) -> Result<(), PictureError> {
        let (_, data) = url.split_once(";base64,").filter(|_| url.starts_with("data:")).ok_or(PictureError::Format)?;
        self.insert(name, &STANDARD.decode(data).map_err(|_| PictureError::Format)?)
    }

    fn retain(&mut self, is_kept: impl Fn(&str) -> bool) {
        if !self.iter().all(|(name, _)| is_kept(name)) {
            Arc::make_mut(&mut self.0).retain(|(name, _)| is_kept(name));
        }
    }
}

/// Returns the size of the file in a data URL.
fn size(url: &str) -> usize {
    url.split_once(',').map_or(0, |(_, data)| data.trim_end_matches('=').len() * 3 / 4)
}

fn media_type(file: &[u8]) -> Option<&'static str> {
    match imagesize::image_type(file) {
        Ok(ImageType::Png) => Some("image/png"),
        Ok(ImageType::Jpeg) => Some("image/jpeg"),
        Ok(ImageType::Gif) => Some("image/gif"),
        Ok(ImageType::Webp) => Some("image/webp"),
        _ => {
            let text = String::from_utf8_lossy(file);
            let is_xml = text.trim_start_matches('\u{feff}').trim_start().starts_with('<');
            (is_xml && text.contains("<svg") && !text.contains("<html")).then_some("image/svg+xml")
        }
    }
}

impl Lesson {
    /// Returns the name or the address of each picture in the texts, once.
    pub fn picture_names(&self) -> Vec<&str> {
        let mut names = Vec::new();
        for name in self.marked_up_texts().flat_map(|text| pictures_in(&text.en).chain(pictures_in(&text.zh))) {
            if !names.contains(&name) {
                names.push(name);
            }
        }
        names
    }

    /// Removes the files that no text shows.
    pub fn drop_unused_pictures(&mut self) {
        let (mut pictures, used) = (self.pictures.clone(), self.picture_names());
        pictures.retain(|name| used.contains(&name));
        self.pictures = pictures;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::lesson::Edition;

    const SVG: &[u8] = br#"<svg xmlns="http://www.w3.org/2000/svg"/>"#;

    fn png(bytes: usize) -> Vec<u8> {
        let mut file = b"\x89PNG\r\n\x1a\n".to_vec();
        file.resize(bytes, 0);
        file
    }

    #[test]
    fn a_files_content_decides_its_format_and_the_limit_is_exact() {
        let mut files = PictureFiles::default();
        files.insert("really-svg.png", SVG).unwrap();
        assert!(files.url("really-svg.png").unwrap().starts_with("data:image/svg+xml;base64,"));
        for other in [&b"%PDF-1.7 and so on"[..], b"<html><svg/></html>", b""] {
            assert_eq!(files.insert("a.png", other), Err(PictureError::Format));
        }
        let room = limits::PICTURE_BYTES - SVG.len();
        assert_eq!(files.insert("a.png", &png(room + 1)), Err(PictureError::TooLarge));
        for _ in 0..2 {
            assert_eq!(files.insert("a.png", &png(room)), Ok(()), "a replaced file doesn't count");
        }
        assert_eq!(files.bytes(), limits::PICTURE_BYTES);
    }

    #[test]
    fn an_edition_has_only_the_pictures_of_its_texts() {
        let mut lesson = Lesson::parse(
            r#"{"lesson": 9, "steps": [{"moment": {"scenario": "crash"}, "text": {"en": "![](data.png)"}, "notes": {"zh": "![](n.png)"},
                "challenge": {"goal": {"outages": 0}, "free": [], "solution": {"en": "![](a.png)"}}}]}"#,
        )
        .unwrap();
        for name in ["a.png", "data.png", "n.png", "unused.png"] {
            lesson.pictures.insert(name, &png(20)).unwrap();
        }
        for (edition, expected) in [
            (Edition::Teacher, &["a.png", "data.png", "n.png"][..]),
            (Edition::WithSolutions, &["a.png", "data.png"]),
            (Edition::Students, &["data.png"]),
        ] {
            let sent = Lesson::from_link(&lesson.edition(edition).to_link()).unwrap();
            assert_eq!(sent.pictures.iter().map(|(name, _)| name).collect::<Vec<_>>(), expected);
            assert_eq!(sent.fingerprint(), lesson.fingerprint());
        }
    }
}
