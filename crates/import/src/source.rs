//! The text of a file, as the readers get it.

use crate::report::Place;

/// A file with `\n` as its only line break, and without a byte order mark or the odd spaces of text from web pages.
pub(crate) struct Source {
    pub name: String,
    pub text: String,
}

impl Source {
    pub fn new(name: &str, text: &str) -> Self {
        let text = text.replace("\r\n", "\n").replace('\r', "\n");
        let text = text.replace(['\u{feff}', '\u{200b}'], "").replace(['\u{a0}', '\u{3000}'], " ");
        Self { name: name.to_owned(), text }
    }

    /// Returns each line with its number, from 1.
    pub fn lines(&self) -> impl Iterator<Item = (usize, &str)> {
        (1..).zip(self.text.lines())
    }

    pub fn place(&self, line: usize) -> Place {
        Place { file: self.name.clone(), line }
    }
}
