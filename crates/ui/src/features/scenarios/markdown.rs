//! Finds a lesson in Markdown among the files that the user has chosen or dropped.

use std::rc::Rc;

use ha_lab_engine::lesson::limits;
use ha_lab_text::Lang;
use ha_lab_typed::NoText;
use ha_lab_view::lesson::markdown_file::{MarkdownName, has_lab_block};
use ha_lab_view::lesson::picture_files::is_picture;

use super::files::FileError;
use super::opener::Msg;
use crate::browser;
use crate::core::{Effect, Event, Link, OpenedMarkdown};
use crate::widgets::file_text;

/// The number of Markdown files that are read. More are a folder of several lessons, or of something else.
const MAX_FILES: usize = 8;

/// Several files, and the texts of the Markdown files among them that have been read.
#[derive(Clone)]
pub struct Reading {
    files: Rc<[web_sys::File]>,
    texts: Vec<(MarkdownName, Result<String, NoText>)>,
}

impl Reading {
    pub fn new(files: Rc<[web_sys::File]>) -> Self {
        Self { files, texts: Vec::new() }
    }

    /// Reads the next Markdown file, and sends itself back. After the last one, returns the effects that open the files.
    pub fn advance(mut self, link: &Link<Msg>) -> Result<Vec<Effect>, FileError> {
        let markdown = self.files.iter().filter_map(|file| Some((file.clone(), MarkdownName::of(&file.name())?)));
        let Some((file, name)) = markdown.take(MAX_FILES).nth(self.texts.len()) else { return self.finish() };
        let (link, path) = (link.clone(), file.name());
        browser::read_text(&file, limits::DOCUMENT_BYTES, move |read| {
            file_text::send(&link, path, read, |text| {
                self.texts.push((name, text));
                Msg::ReadSeveral(self)
            });
        });
        Ok(Vec::new())
    }

    fn finish(self) -> Result<Vec<Effect>, FileError> {
        // A folder of configuration files often has a README.
        let has_others = self
            .files
            .iter()
            .map(web_sys::File::name)
            .any(|name| MarkdownName::of(&name).is_none() && !is_picture(&name));
        let stems_of = |is_lesson: &dyn Fn(&str) -> bool| -> Vec<&str> {
            let lessons = self.texts.iter().filter(|(_, text)| is_lesson(text.as_deref().unwrap_or_default()));
            lessons.map(|(name, _)| name.stem.as_str()).collect()
        };
        let stems = Some(stems_of(&has_lab_block))
            .filter(|stems| !stems.is_empty())
            .unwrap_or_else(|| stems_of(&|_| !has_others));
        let Some(stem) = stems.first() else {
            return Ok(vec![Effect::Publish(Event::ConfigurationOpened(self.files))]);
        };
        let own: Vec<_> = self.texts.iter().filter(|(name, _)| name.stem == *stem).collect();
        let has_copies = Lang::ALL.into_iter().any(|lang| own.iter().filter(|(name, _)| name.lang == lang).count() > 1);
        if has_copies || stems.iter().any(|other| other != stem) {
            return Err(FileError::SeveralLessons);
        }
        let texts = own.into_iter().map(|(name, text)| Ok((name.clone(), text.clone().map_err(FileError::NoText)?)));
        Ok(open(texts.collect::<Result<_, FileError>>()?, self.files.to_vec()))
    }
}

/// Returns the effects that open the languages of one lesson in the editor.
pub fn open(texts: Vec<(MarkdownName, String)>, beside: Vec<web_sys::File>) -> Vec<Effect> {
    let mut opened = OpenedMarkdown { beside, ..OpenedMarkdown::default() };
    for (name, text) in texts {
        name.stem.rsplit('/').next().unwrap_or_default().clone_into(&mut opened.stem);
        *if name.lang == Lang::En { &mut opened.en } else { &mut opened.zh } = text;
    }
    vec![Effect::Publish(Event::MarkdownOpened(Rc::new(opened)))]
}

/// Like [`open`], for a lesson that was pasted or has no Markdown file's name.
pub fn open_text(text: &str) -> Vec<Effect> {
    open(vec![(MarkdownName { stem: "lesson".into(), lang: Lang::En }, text.into())], Vec::new())
}
