//! One search over the scenarios, the course, the levels, the glossary, the products and the calculator, in both languages.
//!
//! `assets/texts/search.json` adds synonyms, keywords, and what the lab doesn't model.

mod formula;
mod ranking;
mod sources;
#[cfg(test)]
mod tests;

use ha_lab_engine::scenario::{Scenario, Text};
use ha_lab_text::Lang;
use ha_lab_text::guide::site_search::ResultKind;

use self::ranking::Ranking;
pub use self::sources::files;
use crate::lesson::either;

/// The most results. Beyond that, a more specific query is the better way to find one.
const MAX_RESULTS: usize = 12;
/// The most results that lack an important part of the query.
const MAX_LOOSE: usize = 3;

/// The length in bytes after which an excerpt gets no further sentence.
const EXCERPT_BYTES: usize = 170;

/// What a result opens.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Destination {
    /// The built-in scenario with this index.
    Scenario(usize),
    /// The scenario with this YAML.
    Yaml(String),
    /// The lesson with this name, at the step with this index.
    Step(&'static str, usize),
    /// The level of "Write your own failover" with this number.
    Level(u8),
    /// The page with this fragment.
    Page(String),
    /// The calculator, with this architecture.
    Architecture(ha_lab_theory::explore::Architecture),
}

/// Something that can be found.
#[derive(Clone, Debug)]
pub struct Entry {
    /// What it is.
    pub kind: ResultKind,
    /// Its heading.
    pub title: Text,
    /// The title of the chapter or the scenario that it opens, unless that is its own.
    pub place: Text,
    /// What it opens.
    pub destination: Destination,
    text: Text,
    /// Other names for exactly this subject.
    names: Vec<String>,
    keywords: String,
}

/// A result.
#[derive(Clone, Debug)]
pub struct Hit<'a> {
    /// What was found.
    pub entry: &'a Entry,
    /// The part of its text that matches best.
    pub excerpt: String,
    /// Whether it lacks an important part of the query.
    pub is_loose: bool,
}

/// The entries and their index.
pub struct SiteSearch {
    entries: Vec<Entry>,
    ranking: Ranking,
    /// The products' settings that aren't modelled. They are found only by their whole names.
    unmodelled: Vec<Entry>,
}

impl SiteSearch {
    /// Builds the index from the built-in scenarios, and from those of the [`files`] that `text_of` has.
    pub fn new<'a>(scenarios: &[Scenario], text_of: &dyn Fn(&str) -> Option<&'a str>) -> Self {
        let (entries, synonyms, unmodelled) = sources::read(scenarios, text_of);
        Self { ranking: Ranking::new(&entries, &synonyms), entries, unmodelled }
    }

    /// Returns the best results first.
    pub fn find(&self, query: &str, lang: Lang) -> Vec<Hit<'_>> {
        let hit = |(index, is_loose): (usize, bool)| {
            let entry = &self.entries[index];
            let (text, is_long) =
                (either(lang, &entry.text), matches!(entry.kind, ResultKind::Step | ResultKind::Challenge));
            Hit { entry, excerpt: if is_long { self.excerpt(text, query) } else { text.to_owned() }, is_loose }
        };
        let mut loose = 0;
        let is_shown = |(_, is_loose): &(usize, bool)| {
            loose += usize::from(*is_loose);
            !is_loose || loose <= MAX_LOOSE
        };
        let mut hits: Vec<_> =
            self.ranking.rank(query).into_iter().filter(is_shown).take(MAX_RESULTS).map(hit).collect();
        for entry in self.unmodelled.iter().rev().filter(|entry| names_setting(query, &entry.names[0])) {
            // A plain word, such as `backup`, is more often meant as the subject.
            let is_plain = entry.names[0].chars().all(|letter| letter.is_ascii_lowercase());
            let position =
                if is_plain { hits.iter().take_while(|hit| !hit.is_loose).take(MAX_LOOSE).count() } else { 0 };
            hits.insert(position, Hit { entry, excerpt: either(lang, &entry.text).to_owned(), is_loose: false });
        }
        hits.truncate(MAX_RESULTS);
        hits
    }

    /// Returns the sentence that matches best, with its neighbours.
    fn excerpt(&self, text: &str, query: &str) -> String {
        let sentences: Vec<&str> = text.split_inclusive(". ").flat_map(|part| part.split_inclusive('。')).collect();
        let best =
            (0..sentences.len()).rev().max_by_key(|index| self.ranking.overlap(sentences[*index], query)).unwrap_or(0);
        let is_short = |range: std::ops::Range<usize>| sentences[range].concat().len() < EXCERPT_BYTES;
        let end = (best..sentences.len()).find(|end| !is_short(best..*end)).unwrap_or(sentences.len());
        let start = (0..=best).rfind(|start| !is_short(*start..end)).unwrap_or(0);
        sentences[start..end].concat().trim().to_owned()
    }
}

/// Whether a query is a setting's name, or has it as a word, unless that is a plain word too.
fn names_setting(query: &str, setting: &str) -> bool {
    let letters =
        |text: &str| text.chars().filter(|it| it.is_alphanumeric()).flat_map(char::to_lowercase).collect::<String>();
    let mut words = query.split(|it: char| !it.is_ascii_alphanumeric() && !"_-.".contains(it));
    letters(query) == letters(setting)
        || setting.contains(|it: char| !it.is_ascii_lowercase()) && words.any(|word| letters(word) == letters(setting))
}
