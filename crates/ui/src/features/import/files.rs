//! The files of an import. They are kept only in memory.

use std::collections::BTreeSet;

use ha_lab_import::limits::{MAX_FILE_BYTES, MAX_FILES, MAX_FOLDER_BYTES, MAX_FOLDER_FILES};
use ha_lab_import::{File, ImportError, Problem, folder, recognize};
use ha_lab_text::forms::import_dialog;
use ha_lab_text::{Lang, no_text};
use ha_lab_typed::{Found, NoText};
use ha_lab_view::text::import;
use yew::Callback;

use crate::browser;

/// A file's name, and its text.
pub type Read = (String, Result<String, NoText>);
/// A file's name, and its text with the encoding that was guessed.
pub type Decoded = (String, Result<Found, NoText>);

/// The files that the user can try without having any.
pub const EXAMPLE: [(&str, &str); 2] = [
    ("patroni.yml", include_str!("../../../../../examples/import/patroni.yml")),
    ("haproxy.cfg", include_str!("../../../../../examples/import/haproxy.cfg")),
];

/// Why a file was not added.
pub enum Refusal {
    Limit(ImportError),
    NoText(String, NoText),
}

impl Refusal {
    pub fn text(&self, lang: Lang) -> String {
        match self {
            Self::Limit(error) => import::error(lang, error),
            Self::NoText(name, why) => import_dialog::labelled(lang, name, &no_text(lang, *why)),
        }
    }
}

#[derive(Default)]
pub struct Files {
    pub list: Vec<File>,
    /// The title of each file's product. An import that fails doesn't report them.
    pub products: Vec<Option<&'static str>>,
    /// The files of the last addition that were left out.
    pub refused: Vec<Refusal>,
    /// The earlier versions of the files that the last addition replaced.
    pub replaced: Vec<File>,
    /// The names of the unrelated files in folders.
    pub skipped: Vec<String>,
    /// The names of the files whose encoding was guessed, each with that encoding.
    pub guessed: Vec<(String, &'static str)>,
}

impl Files {
    /// Reads the files that are within the limits, and passes them all to the callback at once.
    pub fn read(&mut self, files: &[web_sys::File], done: Callback<Vec<Decoded>>) {
        if files.iter().any(|file| path(file).contains('/')) {
            return self.read_folder(files, done);
        }
        if self.list.len() + files.len() > MAX_FILES {
            self.refuse(Problem::TooManyFiles);
            return done.emit(Vec::new());
        }
        let (large, small): (Vec<_>, Vec<_>) =
            files.iter().cloned().partition(|file| file.size() > MAX_FILE_BYTES as f64);
        for file in large {
            self.refuse(Problem::TooLarge(file.name()));
        }
        read_each(small.into_iter(), Vec::new(), done);
    }

    fn read_folder(&mut self, files: &[web_sys::File], done: Callback<Vec<Decoded>>) {
        let files = files.iter().filter(|file| !path(file).split('/').any(folder::is_ignored)).cloned();
        let (large, mut small): (Vec<_>, Vec<_>) = files.partition(|file| file.size() > MAX_FILE_BYTES as f64);
        if large.len() + small.len() > MAX_FOLDER_FILES
            || small.iter().map(|file| file.size()).sum::<f64>() > MAX_FOLDER_BYTES as f64
        {
            self.refuse(Problem::FolderTooLarge);
            return done.emit(Vec::new());
        }
        self.skipped.extend(large.iter().map(path));
        ha_lab_systems::sort::by_key(&mut small, path);
        read_each(small.into_iter(), Vec::new(), done);
    }

    /// Remembers the guessed encodings, and returns the texts.
    pub fn note_encodings(&mut self, files: Vec<Decoded>) -> Vec<Read> {
        self.guessed.extend(files.iter().filter_map(|(name, read)| Some((name.clone(), read.as_ref().ok()?.guessed?))));
        files.into_iter().map(|(name, read)| (name, read.map(|found| found.text))).collect()
    }

    /// Adds files. Of a folder, only those that matter are added. A file replaces an earlier one with its path.
    pub fn add_all(&mut self, mut files: Vec<Read>) {
        self.replace(&mut files);
        let mut in_folder = Vec::new();
        for (name, text) in files {
            match text {
                _ if !name.contains('/') => self.add((name, text)),
                Ok(text) => in_folder.push(File::new(name, text)),
                Err(_) => self.skipped.push(name),
            }
        }
        let (selected, unrelated) = folder::select(in_folder);
        if self.list.len() + selected.len() > MAX_FILES {
            return self.refuse(Problem::TooManyFiles);
        }
        if selected.is_empty() && !unrelated.is_empty() && !self.list.iter().any(|file| file.is_in_folder) {
            return self.refuse(Problem::NotRecognized(unrelated));
        }
        self.skipped.extend(unrelated);
        self.skipped = ha_lab_systems::sort::distinct(std::mem::take(&mut self.skipped));
        for file in selected {
            let count = self.list.len();
            self.add((file.name, Ok(file.text)));
            self.list[count..].iter_mut().for_each(|added| added.is_in_folder = true);
        }
    }

    /// Takes out the files that are new versions of earlier ones, and puts their texts in place.
    fn replace(&mut self, files: &mut Vec<Read>) {
        let base = |name: &str| name.rsplit('/').next().map(str::to_owned);
        let mut free: Vec<usize> = (0..self.list.len()).collect();
        files.retain(|(name, text)| {
            let Ok(text) = text else { return true };
            // A file that is dropped on its own has lost its folder. It is a new version of the namesake that is most like it.
            let lines: BTreeSet<&str> = ha_lab_systems::sort::into_tree(text.lines());
            let changed = |at: &usize| {
                let lost = || self.list[*at].text.lines().filter(|line| !lines.contains(line));
                // A line with an address of its own is what tells the machines apart.
                (lost().filter(|line| line.contains("bind") || line.contains("listen")).count(), lost().count())
            };
            let namesakes = free.iter().copied().filter(|at| base(&self.list[*at].name).as_ref() == Some(name));
            let same = free.iter().copied().find(|at| self.list[*at].name == *name);
            let Some(at) = same.or_else(|| namesakes.min_by_key(changed)) else { return true };
            free.retain(|other| *other != at);
            // The same text under a bare name may be another machine's file, as Sentinels often have.
            if self.list[at].text != *text || !name.contains('/') {
                self.replaced.push(self.list[at].clone());
            }
            self.list[at].text.clone_from(text);
            false
        });
    }

    /// Puts the replaced files back, and adds their new versions as files of their own.
    pub fn keep_both(&mut self) {
        for earlier in std::mem::take(&mut self.replaced) {
            let Some(file) = self.list.iter_mut().find(|file| file.name == earlier.name) else { continue };
            let newer = std::mem::replace(file, earlier);
            self.add((newer.name, Ok(newer.text)));
        }
    }

    /// Adds a file. Each machine may have one with the same name and even the same text, so those are numbered.
    pub fn add(&mut self, (name, text): Read) {
        match text {
            Err(why) => self.refused.push(Refusal::NoText(name, why)),
            Ok(text) if text.len() > MAX_FILE_BYTES => self.refuse(Problem::TooLarge(name)),
            Ok(_) if self.list.len() == MAX_FILES => self.refuse(Problem::TooManyFiles),
            Ok(text) => {
                let numbered = (2..=MAX_FILES).map(|number| format!("{name} ({number})"));
                let is_free = |name: &String| self.list.iter().all(|file| file.name != *name);
                let free = std::iter::once(name.clone()).chain(numbered).find(is_free).unwrap_or_default();
                self.products.push(recognize(&text).map(|product| product.title.as_str()));
                self.list.push(File::new(free, text));
            }
        }
    }

    pub fn remove(&mut self, index: usize) {
        self.refused.clear();
        self.replaced.clear();
        if index < self.list.len() {
            self.list.remove(index);
            self.products.remove(index);
        }
    }

    pub fn is_example(&self) -> bool {
        self.list.iter().map(|file| (file.name.as_str(), file.text.as_str())).eq(EXAMPLE)
    }

    fn refuse(&mut self, problem: Problem) {
        self.refused.push(Refusal::Limit(problem.into()));
    }
}

/// Returns a file's name, with its folders if it was chosen with them.
fn path(file: &web_sys::File) -> String {
    let path = js_sys::Reflect::get(file, &"webkitRelativePath".into()).ok().and_then(|path| path.as_string());
    path.filter(|path| !path.is_empty()).unwrap_or_else(|| file.name())
}

/// Reads one file after another, which keeps their order.
fn read_each(mut files: std::vec::IntoIter<web_sys::File>, mut texts: Vec<Decoded>, done: Callback<Vec<Decoded>>) {
    let Some(file) = files.next() else { return done.emit(texts) };
    let name = path(&file);
    browser::read_text(&file, MAX_FILE_BYTES, move |text| {
        texts.push((name, text));
        read_each(files, texts, done);
    });
}

#[cfg(test)]
mod tests {
    use super::*;

    fn names(files: &Files) -> Vec<&str> {
        files.list.iter().map(|file| file.name.as_str()).collect()
    }

    #[test]
    fn files_of_the_same_name_are_numbered() {
        let mut files = Files::default();
        for text in ["one", "two", "one"] {
            files.add(("keepalived.conf".into(), Ok(text.into())));
        }
        assert_eq!(names(&files), ["keepalived.conf", "keepalived.conf (2)", "keepalived.conf (3)"]);
    }

    #[test]
    fn a_file_replaces_the_one_with_its_path_until_both_are_kept() {
        let monitor = |quorum: u8| format!("sentinel monitor m r1 6379 {quorum}\n");
        let drop = |files: &mut Files, all: &[(&str, u8)]| {
            files.add_all(all.iter().map(|(name, quorum)| ((*name).into(), Ok(monitor(*quorum)))).collect());
        };
        let texts = |files: &Files| files.list.iter().map(|file| file.text.clone()).collect::<Vec<_>>();
        let mut files = Files::default();
        drop(&mut files, &[("app/a.conf", 4), ("app/b.conf", 4)]);
        drop(&mut files, &[("app/a.conf", 2), ("app/b.conf", 4)]);
        assert_eq!((texts(&files), files.replaced.len()), ([2, 4].map(monitor).into(), 1));
        files.replaced.clear();
        drop(&mut files, &[("b.conf", 3)]);
        assert_eq!((names(&files), texts(&files)), (vec!["app/a.conf", "app/b.conf"], [2, 3].map(monitor).into()));
        files.keep_both();
        assert_eq!(texts(&files), [2, 4, 3].map(monitor));
    }

    #[test]
    fn a_single_file_replaces_the_most_similar_one_of_its_name() {
        let text = |host: u8, port: u16| format!("bind 192.0.2.{host}\nsentinel monitor m r1 {port} 2\n");
        let mut files = Files::default();
        files.add_all(
            [(1, 6379), (2, 6380), (3, 6380)].map(|(n, port)| (format!("h{n}/s.conf"), Ok(text(n, port)))).into(),
        );
        files.add_all(vec![("s.conf".into(), Ok(text(3, 6379)))]);
        assert_eq!((files.list.len(), &*files.replaced[0].name), (3, "h3/s.conf"));
    }

    #[test]
    fn identical_files_count_as_one_sentinel_each() {
        let mut files = Files::default();
        for _ in 0..2 {
            files.add(("sentinel.conf".into(), Ok("sentinel monitor m r1 6379 2\n".into())));
        }
        let sentinels =
            ha_lab_import::import(&files.list, &ha_lab_import::Options::default()).unwrap().sentinels.unwrap();
        assert!(sentinels.count == 2 && sentinels.source != ha_lab_import::CountSource::Assumed, "{sentinels:?}");
    }

    #[test]
    fn a_file_that_names_its_machines_adds_none_when_it_is_dropped_again() {
        let mut files = Files::default();
        let scenarios = [(); 2].map(|()| {
            for (name, text) in EXAMPLE {
                files.add((name.into(), Ok(text.into())));
            }
            ha_lab_import::import(&files.list, &ha_lab_import::Options::default()).unwrap().scenario
        });
        assert_eq!(scenarios[0], scenarios[1]);
    }

    #[test]
    fn a_refused_file_is_named_and_the_others_stay() {
        let mut files = Files::default();
        files.add(("a.conf".into(), Ok("one".into())));
        files.add(("photo.png".into(), Err(NoText::Picture)));
        files.add(("dump.sql".into(), Ok("x".repeat(MAX_FILE_BYTES + 1))));
        assert_eq!(names(&files), ["a.conf"]);
        let texts: Vec<_> = files.refused.iter().map(|refusal| refusal.text(Lang::En)).collect();
        assert!(texts[0].contains("photo.png") && texts[1].contains("dump.sql"), "{texts:?}");
    }
}
