//! The glossary in `assets/texts/glossary.json`, which the page fetches on first use.

use std::cell::{OnceCell, RefCell};
use std::collections::BTreeMap;
use std::ops::Range;
use std::rc::Rc;

use ha_lab_engine::scenario::{Scenario, Text};
use ha_lab_systems::ha::shape::Masters;
use ha_lab_systems::sort;
use ha_lab_text::Lang;
use serde::Deserialize;

use super::Index;

/// The real systems whose terminology the glossary lists, in display order.
pub const SYSTEMS: [&str; 5] = ["etcd", "ZooKeeper", "Redis", "PostgreSQL", "Kubernetes"];

/// Maximum number of cached texts. The page looks up the same texts repeatedly.
const MAX_CACHED: usize = 2_000;

/// The terms found in each text. The key's flag is set for Chinese.
type MatchCache = BTreeMap<(bool, TermContext, String), Rc<[TermMatch]>>;

/// The glossary.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Glossary {
    /// The version of the format.
    #[serde(rename = "glossary")]
    pub version: u32,
    /// The terms, in reading order.
    pub terms: Vec<Term>,
    #[serde(skip)]
    index: OnceCell<Index>,
    #[serde(skip)]
    marked: RefCell<MatchCache>,
}

/// A glossary entry.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Term {
    /// The identifier that other files refer to.
    pub id: String,
    /// The display name.
    pub name: Text,
    /// Other spellings that appear on the page.
    #[serde(default)]
    pub also: Forms,
    /// The definition, in two sentences.
    pub text: Text,
    /// A small illustration with one line per machine. See [`signs`].
    #[serde(default)]
    pub picture: Vec<String>,
    /// The built-in scenario that demonstrates the term best.
    pub scenario: String,
    /// The term's name in real systems.
    #[serde(default)]
    pub called: BTreeMap<String, String>,
    /// The spellings that are also everyday words. They are linked in the page's labels, but not in a lesson's text.
    #[serde(default)]
    pub everyday: Vec<String>,
    /// The phrases in which a spelling means something else.
    #[serde(default)]
    pub except: Vec<String>,
    /// The spellings that mean this term, and no other, in a scenario with keepalived as its ingress.
    #[serde(default)]
    pub with_vrrp: Vec<String>,
    /// The spellings that mean this term, and no other, in a service that has app servers and no sharded database.
    #[serde(default)]
    pub with_app_servers: Vec<String>,
}

/// What the meaning of a word depends on: the scenario on the stage, and the kind of text.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct TermContext {
    has_vrrp: bool,
    has_app_servers: bool,
    is_lesson: bool,
}

impl TermContext {
    /// Returns the context of the page's own texts.
    pub fn of(scenario: &Scenario) -> Self {
        Self {
            has_vrrp: scenario.ingress.as_ref().is_some_and(|ingress| ingress.vrrp().is_some()),
            has_app_servers: (scenario.service.is_some() || scenario.dependency().is_some())
                && scenario.shape().masters != Masters::EachShard,
            is_lesson: false,
        }
    }

    /// Returns the context of a lesson's text.
    pub fn of_lesson(scenario: &Scenario) -> Self {
        Self { is_lesson: true, ..Self::of(scenario) }
    }
}

/// Other spellings of a term.
#[derive(Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Forms {
    /// English spellings, matched case-insensitively.
    pub en: Vec<String>,
    /// Chinese spellings.
    pub zh: Vec<String>,
}

/// An occurrence of a term in a text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TermMatch {
    /// The byte range in the text.
    pub at: Range<usize>,
    /// The index of the term.
    pub term: usize,
}

impl Glossary {
    /// Parses the glossary.
    ///
    /// # Errors
    ///
    /// Returns an error if the text isn't a valid glossary.
    pub fn parse(text: &str) -> Result<Self, serde_json::Error> {
        serde_json::from_str(text)
    }

    /// Returns the index of a term.
    pub fn place(&self, id: &str) -> Option<usize> {
        self.terms.iter().position(|term| term.id == id)
    }

    /// Returns the first occurrence of each term in a text, in order. If several start at one position, the longest
    /// wins.
    pub fn marks(&self, lang: Lang, text: &str) -> Rc<[TermMatch]> {
        self.marks_in(lang, text, TermContext::default())
    }

    /// Like [`Self::marks`], with the meanings that the words have in a context.
    pub fn marks_in(&self, lang: Lang, text: &str, context: TermContext) -> Rc<[TermMatch]> {
        let key = (lang == Lang::Zh, context, text.to_owned());
        if let Some(cached) = self.marked.borrow().get(&key) {
            return Rc::clone(cached);
        }
        let marks: Rc<[TermMatch]> = self.scan(lang, text, context).into();
        let mut marked = self.marked.borrow_mut();
        if marked.len() >= MAX_CACHED {
            marked.clear();
        }
        marked.insert(key, Rc::clone(&marks));
        marks
    }

    fn scan(&self, lang: Lang, text: &str, context: TermContext) -> Vec<TermMatch> {
        // ASCII lowercasing keeps the byte offsets.
        let lowercase = text.to_ascii_lowercase();
        // Each match comes with whether it is the word's general meaning, which yields to that of the context.
        let mut found: Vec<(TermMatch, bool)> = Vec::new();
        for (term, entry) in self.terms.iter().enumerate() {
            let exceptions: Vec<_> = entry.except.iter().flat_map(|phrase| occurrences(&lowercase, phrase)).collect();
            let is_excepted = |at: &Range<usize>| exceptions.iter().any(|phrase| phrase.contains(&at.start));
            let is_everyday = |form: &str| entry.everyday.iter().any(|word| word.eq_ignore_ascii_case(form));
            let general = entry.forms(lang).filter(|form| !context.is_lesson || !is_everyday(form));
            let special = entry.forms_in(context).map(|form| (form, false));
            for (form, is_general) in general.map(|form| (form, true)).chain(special) {
                let ranges = occurrences(&lowercase, form).into_iter().filter(|at| !is_excepted(at));
                found.extend(ranges.map(|at| (TermMatch { at, term }, is_general)));
            }
        }
        sort::by_key(&mut found, |(mark, is_general)| {
            (mark.at.start, usize::MAX - mark.at.end, *is_general, mark.term)
        });
        let (mut marks, mut end) = (Vec::<TermMatch>::new(), 0);
        for (mark, _) in found {
            // A repeated term gets no link, and neither does a shorter term inside it.
            if mark.at.start >= end {
                end = mark.at.end;
                if marks.iter().all(|other| other.term != mark.term) {
                    marks.push(mark);
                }
            }
        }
        marks
    }

    /// Searches the terms in both languages, and by their names in real systems. An empty query returns all terms.
    pub fn find(&self, query: &str) -> Vec<usize> {
        if query.trim().is_empty() {
            return (0..self.terms.len()).collect();
        }
        self.index.get_or_init(|| self.build_index()).find(query)
    }

    fn build_index(&self) -> Index {
        let mut index = Index::default();
        for (position, term) in self.terms.iter().enumerate() {
            for form in Lang::ALL.into_iter().flat_map(|lang| term.forms(lang)) {
                index.add(position, form, 5.0);
            }
            for name in term.called.values() {
                index.add(position, name, 3.0);
            }
            index.add(position, &term.text.en, 1.0);
            index.add(position, &term.text.zh, 1.0);
        }
        index
    }
}

impl Term {
    /// Returns the term's name and other spellings.
    pub fn forms(&self, lang: Lang) -> impl Iterator<Item = &str> {
        let (name, also) = match lang {
            Lang::En => (&self.name.en, &self.also.en),
            Lang::Zh => (&self.name.zh, &self.also.zh),
        };
        std::iter::once(name).chain(also).map(String::as_str)
    }

    /// Returns the further spellings that the term has in a context.
    fn forms_in(&self, context: TermContext) -> impl Iterator<Item = &str> {
        let lists = [(context.has_vrrp, &self.with_vrrp), (context.has_app_servers, &self.with_app_servers)];
        lists.into_iter().filter(|(applies, _)| *applies).flat_map(|(_, forms)| forms).map(String::as_str)
    }
}

/// Returns where a form occurs as a whole word in a lowercase text.
fn occurrences(text: &str, form: &str) -> Vec<Range<usize>> {
    let form = form.to_ascii_lowercase();
    text.match_indices(&*form)
        .map(|(start, _)| start..start + form.len())
        .filter(|at| is_whole_word(text, at))
        .collect()
}

/// Whether a match lies on word boundaries, so that "log" doesn't match in "logic".
fn is_whole_word(text: &str, at: &Range<usize>) -> bool {
    let is_latin = |letter: char| letter.is_ascii_alphanumeric();
    let form = &text[at.clone()];
    let joins = |inner: Option<char>, outer: Option<char>| inner.is_some_and(is_latin) && outer.is_some_and(is_latin);
    !joins(form.chars().next(), text[..at.start].chars().next_back())
        && !joins(form.chars().next_back(), text[at.end..].chars().next())
}

/// One cell of a term's illustration.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PictureCell {
    /// Nothing.
    Empty,
    /// The machine is up.
    Well,
    /// The machine is down.
    Down,
    /// The machine's state is unknown.
    Unsure,
    /// A message.
    Dot,
    /// A letter or digit that names a role, a log entry or an epoch.
    Letter(char),
}

/// Parses one line of an illustration into its label and cells. In `A ==xx~~.!12`, machine A is up, down, unknown and
/// absent, then sends a message, and then has entries 1 and 2.
pub fn signs(line: &str) -> (&str, Vec<PictureCell>) {
    let (label, cells) = line.split_once(' ').unwrap_or(("", line));
    let sign = |cell| match cell {
        '.' => PictureCell::Empty,
        '=' => PictureCell::Well,
        'x' => PictureCell::Down,
        '~' => PictureCell::Unsure,
        '!' => PictureCell::Dot,
        letter => PictureCell::Letter(letter),
    };
    (label, cells.chars().map(sign).collect())
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use ha_lab_engine::scenario::preset;
    use ha_lab_text::{ClusterOptions, MetricLabels, Options, PoolOptions};

    use super::*;

    fn glossary() -> Glossary {
        Glossary::parse(include_str!("../../../../assets/texts/glossary.json")).expect("the glossary can be read")
    }

    fn marked(lang: Lang, text: &str) -> Vec<(String, String)> {
        let glossary = glossary();
        let marks = glossary.marks(lang, text);
        marks.iter().map(|mark| (text[mark.at.clone()].to_owned(), glossary.terms[mark.term].id.clone())).collect()
    }

    #[test]
    fn terms_are_found_in_page_text() {
        let forms_in = |lang, text: &str| marked(lang, text).into_iter().map(|(form, _)| form).collect::<Vec<_>>();
        assert_eq!(forms_in(Lang::En, "In-sync set"), ["In-sync set"]);
        assert_eq!(forms_in(Lang::En, "Missed heartbeats"), ["heartbeats"]);
        assert_eq!(forms_in(Lang::Zh, "租约剩余"), ["租约"]);
        assert_eq!(forms_in(Lang::Zh, "平均修复时间（MTTR）"), ["平均修复时间（MTTR）"], "the longest match wins");
        assert_eq!(forms_in(Lang::En, "Logic and catalogues"), [""; 0], "a part of a word does not match");
        assert_eq!(marked(Lang::En, "Fencing token")[0].1, "fencing-token");
    }

    #[test]
    fn search_covers_both_languages_and_product_names() {
        let glossary = glossary();
        let first = |query: &str| glossary.find(query).first().map(|position| glossary.terms[*position].id.as_str());
        for (query, term) in [
            ("quorum", "quorum"),
            ("多数派", "majority"),
            ("timeline", "epoch"),
            ("ＭＴＴＲ", "mttr"),
            ("zxid", "log-position"),
        ] {
            assert_eq!(first(query), Some(term), "{query}");
        }
        assert_eq!(glossary.find(" ").len(), glossary.terms.len());
    }

    /// Metrics whose names need no glossary entry.
    const PLAIN: &[&str] = &[
        "By requests",
        "Write latency",
        "Read latency",
        "By time",
        "Failed writes",
        "Successful reads",
        "Failed reads",
        "Time to impact",
        "Resume",
        "Repair",
        "Fault",
        "Planned",
        "Unknown",
    ];

    #[test]
    fn every_term_named_on_the_page_has_its_entry_in_both_languages() {
        let glossary = glossary();
        let explained = |lang, text| glossary.marks(lang, text).iter().map(|mark| mark.term).collect::<BTreeSet<_>>();
        let options = [Options::ALL, PoolOptions::ALL, ClusterOptions::ALL].concat();
        for (is_metric, (field, _, [en, zh])) in
            MetricLabels::ALL.iter().map(|label| (true, label)).chain(options.iter().map(|label| (false, label)))
        {
            let terms = explained(Lang::En, en.name);
            assert!(!is_metric || !terms.is_empty() || PLAIN.contains(&en.name), "nothing explains “{}”", en.name);
            // The exceptions are choices, which get no glossary links, and one label that says more in Chinese.
            if !["sync", "failback_none", "polls", "retry_writes"].contains(field) {
                assert_eq!(terms, explained(Lang::Zh, zh.name), "“{}” and “{}” explain the same", en.name, zh.name);
            }
        }
        for named in ["epoch", "canary", "in-sync set", "witness", "quorum", "lease", "fencing", "MTTR", "split brain"]
        {
            assert_eq!(explained(Lang::En, named).len(), 1, "{named}");
        }
    }

    #[test]
    fn every_term_refers_to_a_known_scenario_and_known_systems() {
        let glossary = glossary();
        let ids: BTreeSet<&str> = glossary.terms.iter().map(|term| &*term.id).collect();
        assert_eq!(ids.len(), glossary.terms.len(), "IDs are unique");
        for term in &glossary.terms {
            assert!(preset(&term.scenario).is_some(), "{}: no scenario {}", term.id, term.scenario);
            assert!(term.called.keys().all(|system| SYSTEMS.contains(&&**system)), "{}: {:?}", term.id, term.called);
        }
    }

    #[test]
    fn an_illustration_line_is_parsed_into_cells() {
        let (label, cells) = signs("A =x.M");
        assert_eq!(
            (label, &*cells),
            ("A", &[PictureCell::Well, PictureCell::Down, PictureCell::Empty, PictureCell::Letter('M')][..])
        );
    }
}
