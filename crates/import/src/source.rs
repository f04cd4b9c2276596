//! The text of one configuration, as the readers get it. It may be a whole file, a part of one, or made from a container.

use ha_lab_engine::scenario::products::Product;

use crate::Doubt;
use crate::containers::Member;
use crate::report::Place;

/// A text with `\n` as its only line break, and without a byte order mark or the odd spaces of text from web pages.
#[derive(Clone, Default)]
pub(crate) struct Source {
    pub name: String,
    pub text: String,
    /// A number that tells the sources of one import apart.
    pub id: u32,
    /// The product, once it has been recognized.
    pub product: Option<&'static Product>,
    /// The container that runs with this configuration.
    pub member: Option<Member>,
    /// Whether the user has given the file's folder, and not the file itself.
    pub is_in_folder: bool,
    /// Where each line is in the user's files. It is empty for a whole file.
    origins: Vec<Place>,
}

impl Source {
    pub fn new(name: &str, text: &str) -> Self {
        let text = text.replace("\r\n", "\n").replace('\r', "\n");
        let text = text.replace(['\u{feff}', '\u{200b}'], "").replace(['\u{a0}', '\u{3000}'], " ");
        Self { name: name.to_owned(), text, ..Self::default() }
    }

    /// Creates a source to which lines are added.
    pub fn empty(name: &str) -> Self {
        Self::new(name, "")
    }

    pub fn of(file: &crate::File) -> Self {
        Self { is_in_folder: file.is_in_folder, ..Self::new(&file.name, &file.text) }
    }

    /// Returns the source with every line marked as secret.
    pub(crate) fn into_secret(mut self) -> Self {
        self.origins.iter_mut().for_each(|origin| origin.is_secret = true);
        self
    }

    /// Returns the source with a doubt on every line.
    pub(crate) fn doubted(&self, doubt: Option<Doubt>) -> Self {
        self.doubted_where(|_| doubt)
    }

    /// Returns the source with the doubt that each line's text gives.
    pub(crate) fn doubted_where(&self, mut doubt: impl FnMut(&str) -> Option<Doubt>) -> Self {
        Self {
            origins: self.lines().map(|(line, text)| self.place(line).doubted(doubt(text))).collect(),
            ..self.clone()
        }
    }

    /// Whether the process certainly doesn't get the text.
    pub fn is_ignored(&self) -> bool {
        self.place(1).is_ignored()
    }

    /// Returns the lines that the process may get, and those that it certainly doesn't.
    pub(crate) fn split_ignored(&self) -> [Self; 2] {
        let mut halves = [(); 2].map(|()| Self { text: String::new(), origins: Vec::new(), ..self.clone() });
        for (line, text) in self.lines() {
            let place = self.place(line);
            halves[usize::from(place.is_ignored())].push(text, place);
        }
        halves
    }

    /// Returns roughly the bytes of memory that it takes.
    pub fn size(&self) -> usize {
        self.text.len() + self.origins.len() * (size_of::<Place>() + self.name.len())
    }

    pub fn push(&mut self, line: &str, origin: Place) {
        self.text.extend([&line.replace('\n', " "), "\n"]);
        self.origins.push(origin);
    }

    pub fn append(&mut self, other: &Self) {
        for (line, text) in other.lines() {
            self.push(text, other.place(line));
        }
    }

    /// Returns the source with each line changed.
    pub fn map(&self, mut change: impl FnMut(&str) -> String) -> Self {
        Self { text: self.text.lines().map(|line| change(line).replace('\n', " ") + "\n").collect(), ..self.clone() }
    }

    /// Returns each line with its number, from 1.
    pub fn lines(&self) -> impl Iterator<Item = (usize, &str)> {
        (1..).zip(self.text.lines())
    }

    /// Returns where a line is in the user's files. Line 0 stands for a default.
    pub fn place(&self, line: usize) -> Place {
        let origin = self.origins.get(line.min(self.origins.len()).wrapping_sub(1)).cloned();
        Place { source: self.id, ..origin.unwrap_or_else(|| Place::new(&self.name, line)) }
    }

    /// Returns the line that is at a place, if this source has it.
    pub(crate) fn line_at(&self, place: &Place) -> Option<usize> {
        let position = self.origins.iter().position(|origin| origin.line == place.line && origin.file == place.file);
        (place.source == self.id).then(|| position.map_or(place.line, |index| index + 1))
    }

    pub fn is_for(&self, product: &str) -> bool {
        self.product.is_some_and(|own| own.name == product)
    }
}
