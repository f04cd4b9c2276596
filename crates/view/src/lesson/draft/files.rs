//! A draft's Markdown files, and the files of its pictures.

use ha_lab_engine::lesson::{Lesson, PictureError, PictureFiles, limits};
use ha_lab_engine::scenario::Problems;
use ha_lab_engine::snapshot::file_name_of;
use ha_lab_text::Lang;
use serde::{Deserialize, Serialize};

use super::{Draft, in_language};
use crate::lesson::markdown_file::{MarkdownFiles, MarkdownName};

/// The number of the hash's format. The first has none.
const HASH_PREFIX: &str = "2-";

/// The Markdown files that hold a draft.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct SavedFile {
    /// Their name, without the language and the extension.
    stem: String,
    /// The [`content_hash`] of the lesson in them.
    hash: String,
}

/// Returns a hash of all that an author can edit in a lesson.
fn content_hash(lesson: &Lesson) -> String {
    format!("{HASH_PREFIX}{:016x}", without_pictures(lesson).hash())
}

fn without_pictures(lesson: &Lesson) -> Lesson {
    Lesson { pictures: PictureFiles::default(), ..lesson.clone() }
}

impl SavedFile {
    /// Replaces an earlier release's hash, if it is that of this lesson.
    pub(super) fn upgrade(&mut self, lesson: &Lesson) {
        let is_stored = |hash: &u64| self.hash == format!("{hash:016x}");
        if !self.hash.starts_with(HASH_PREFIX) && without_pictures(lesson).earlier_hashes().iter().any(is_stored) {
            self.hash = content_hash(lesson);
        }
    }
}

impl Draft {
    /// Whether the draft has been opened from Markdown, or saved as that.
    pub fn is_markdown(&self) -> bool {
        self.file.is_some()
    }

    /// Whether replacing the draft would lose something that no file has.
    pub fn has_unsaved_work(&self) -> bool {
        !self.lesson.steps.is_empty() && self.file.as_ref().is_none_or(|file| file.hash != content_hash(&self.lesson))
    }

    /// Returns the name and the text of a Markdown file for each language, and notes that they hold the draft.
    pub fn save_markdown(&mut self) -> Vec<(String, String)> {
        let mut saved = Self::of(self.finished());
        let title = Some(file_name_of(&saved.lesson.title)).filter(|name| !name.is_empty());
        let stem = self.file.take().map(|file| file.stem).or(title).unwrap_or_else(|| "lesson".into());
        self.file = Some(SavedFile { stem: stem.clone(), hash: content_hash(&saved.lesson) });
        let languages = Some(saved.used_languages()).filter(|used| !used.is_empty()).unwrap_or_else(|| vec![Lang::En]);
        let files = MarkdownFiles::of(&saved.lesson);
        languages
            .into_iter()
            .map(|lang| (MarkdownName { stem: stem.clone(), lang }.file_name(), files.file(lang)))
            .collect()
    }

    /// Returns the draft of the Markdown files with this stem. Either may be empty.
    ///
    /// If they are this draft's files, its open step stays, and so do a language and the pictures that they lack.
    ///
    /// # Errors
    ///
    /// Returns the errors of [`Lesson::from_prose`].
    pub fn with_markdown(&self, stem: &str, en: &str, zh: &str) -> Result<Self, Problems> {
        let is_same = self.file.as_ref().is_some_and(|file| file.stem == stem);
        let used = if is_same { self.clone().used_languages() } else { Vec::new() };
        let text = |lang: Lang, file: &str| {
            if file.is_empty() && used.len() > 1 {
                MarkdownFiles::of(&self.lesson).translation(lang)
            } else {
                file.to_owned()
            }
        };
        let mut draft = Self::of(Lesson::from_prose(&text(Lang::En, en), &text(Lang::Zh, zh))?);
        draft.open =
            draft.lesson.steps.len().checked_sub(1).map(|last| self.open.filter(|_| is_same).unwrap_or(0).min(last));
        draft.file = Some(SavedFile { stem: stem.to_owned(), hash: content_hash(&draft.lesson) });
        for (name, url) in self.lesson.pictures.iter().filter(|_| is_same) {
            if draft.lesson.pictures.url(name).is_none() && draft.lesson.picture_names().contains(&name) {
                // One that no longer fits is reported as missing.
                _ = draft.lesson.pictures.insert_url(name, url);
            }
        }
        Ok(draft)
    }

    /// Gives the picture with this name its file.
    ///
    /// # Errors
    ///
    /// Fails if the file is no picture, or doesn't fit beside those that are in use.
    pub fn set_picture(&mut self, name: &str, file: &[u8]) -> Result<(), PictureError> {
        // Unused pictures stay while there is room, because a deleted step or line can be restored.
        self.lesson.pictures.insert(name, file).or_else(|error| {
            if error == PictureError::TooLarge {
                self.lesson.drop_unused_pictures();
            }
            self.lesson.pictures.insert(name, file)
        })
    }

    /// Adds a picture to the end of a step's text: in each language that has one, or else in `lang`.
    ///
    /// # Errors
    ///
    /// Fails like [`Self::set_picture`], and if the text has no room for another line.
    pub fn add_picture(&mut self, step: usize, lang: Lang, path: &str, file: &[u8]) -> Result<(), PictureError> {
        let plain = path
            .rsplit('/')
            .next()
            .unwrap_or_default()
            .replace(|sign: char| !sign.is_alphanumeric() && sign != '.', "-");
        let (stem, extension) = plain.rsplit_once('.').unwrap_or((&plain, "png"));
        let stem: String = stem.trim_matches('-').chars().take(limits::NAME).collect();
        let numbered = (1..=limits::PICTURES + 1)
            .map(|number| if number == 1 { stem.clone() } else { format!("{stem}-{number}") });
        let name =
            numbered.map(|stem| format!("{stem}.{extension}")).find(|name| self.lesson.pictures.url(name).is_none());
        let (Some(name), Some(mut text)) = (name, self.lesson.steps.get(step).map(|step| step.text.clone())) else {
            return Err(PictureError::TooLarge);
        };
        let is_empty = text.en.is_empty() && text.zh.is_empty();
        for each in Lang::ALL {
            let own = in_language(&mut text, each);
            if !own.is_empty() || is_empty && each == lang {
                let separator = if own.is_empty() || own.ends_with('\n') { "" } else { "\n" };
                own.extend([separator, "![", &stem.replace('-', " "), "](", &name, ")"]);
            }
            if own.chars().count() > limits::TEXT {
                return Err(PictureError::TooLarge);
            }
        }
        self.set_picture(&name, file)?;
        self.lesson.steps[step].text = text;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::lesson::{Edit, Field};

    const EN: &str =
        "## One\n```lab\n{\"moment\": {\"scenario\": \"crash\"}}\n```\n![Zones](z.svg)\n## Two\nFirst draft.";
    const ZH: &str = "## 一\n![区域](z.svg)\n## 二\n初稿。";

    #[test]
    fn the_same_file_again_keeps_the_step_the_pictures_and_the_translation() {
        let mut draft = Draft::default().with_markdown("week1", EN, ZH).unwrap();
        draft.set_picture("z.svg", b"<svg/>").unwrap();
        draft.edit(Edit::Open(1));
        let mut stored = Draft::from_text(&draft.to_text()).unwrap();
        stored.open = draft.open;
        assert!(!stored.has_unsaved_work());
        let edited = EN.replace("First", "Second").replace("crash", "split-brain");
        let again = stored.with_markdown("week1", &edited, "").unwrap();
        assert_eq!(
            again.lesson,
            Lesson { pictures: draft.lesson.pictures.clone(), ..Lesson::from_prose(&edited, ZH).unwrap() }
        );
        assert_eq!(again.open, Some(1));
        let other = stored.with_markdown("week2", EN, "").unwrap();
        assert_eq!((other.open, other.lesson.pictures.is_empty(), other.language), (Some(0), true, Some(Lang::En)));
    }

    #[test]
    fn an_edit_is_unsaved_work_until_it_is_in_a_file() {
        let mut draft = Draft::default().with_markdown("week1", EN, ZH).unwrap();
        draft.edit(Edit::Type(Field::Notes(1), Lang::Zh, "备注".into()));
        assert!(draft.has_unsaved_work());
        let [(en_name, en), (zh_name, zh)] = &draft.save_markdown()[..] else { panic!("it has two languages") };
        assert_eq!((&**en_name, &**zh_name, draft.has_unsaved_work()), ("week1.en.md", "week1.zh.md", false));
        assert_eq!(Lesson::from_prose(en, zh).as_ref(), Ok(&draft.lesson));
        draft.edit(Edit::Language(Some(Lang::En)));
        assert_eq!(
            (draft.save_markdown().len(), draft.has_unsaved_work()),
            (1, true),
            "the file lacks the Chinese texts"
        );
    }

    #[test]
    fn added_pictures_get_distinct_names_and_a_refused_one_changes_nothing() {
        let mut draft = Draft::default().with_markdown("week1", EN, "").unwrap();
        for _ in 0..2 {
            draft.add_picture(1, Lang::En, "a/Two zones (1).svg", b"<svg/>").unwrap();
        }
        assert_eq!(draft.lesson.picture_names(), ["z.svg", "Two-zones--1.svg", "Two-zones--1-2.svg"]);
        let before = draft.clone();
        assert_eq!(draft.add_picture(1, Lang::En, "a.png", b"text"), Err(PictureError::Format));
        assert_eq!(draft, before);
        draft.edit(Edit::Drop(1));
        assert!(draft.finished().pictures.is_empty());
        draft.edit(Edit::PutBack);
        assert_eq!(draft.finished().pictures, before.lesson.pictures);
    }
}
