//! The words of the field: `assets/texts/glossary.json`, which the page fetches when it first shows a word of it.

use std::cell::{OnceCell, RefCell};
use std::collections::BTreeMap;
use std::ops::Range;
use std::rc::Rc;

use ha_lab_engine::scenario::Text;
use ha_lab_systems::sort;
use ha_lab_text::Lang;
use serde::Deserialize;

use super::Index;

/// The systems that have names of their own for things, in the order in which they are shown.
pub const SYSTEMS: [&str; 5] = ["etcd", "ZooKeeper", "Redis", "PostgreSQL", "Kubernetes"];

/// How many marked texts are remembered; they are the same ones again and again.
const REMEMBERED: usize = 2_000;

/// What was found in a text, Chinese or not.
type MatchCache = BTreeMap<(bool, String), Rc<[TermMatch]>>;

/// All of them.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Glossary {
    /// The version of the format.
    #[serde(rename = "glossary")]
    pub version: u32,
    /// In an order in which one could read them.
    pub terms: Vec<Term>,
    #[serde(skip)]
    index: OnceCell<Index>,
    #[serde(skip)]
    marked: RefCell<MatchCache>,
}

/// One of them.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Term {
    /// What others call it in the file.
    pub id: String,
    /// What it is called.
    pub name: Text,
    /// How else it is written on the page.
    #[serde(default)]
    pub also: Forms,
    /// What it is, in two sentences.
    pub text: Text,
    /// A tiny picture: a line for each machine, see [`signs`].
    #[serde(default)]
    pub picture: Vec<String>,
    /// The ready scenario that shows it best.
    pub scenario: String,
    /// What real systems call it.
    #[serde(default)]
    pub called: BTreeMap<String, String>,
}

/// Other forms of a name.
#[derive(Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Forms {
    /// In English, whatever the case of the letters.
    pub en: Vec<String>,
    /// In Chinese.
    pub zh: Vec<String>,
}

/// Where a term stands in a text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TermMatch {
    /// The bytes of the text.
    pub at: Range<usize>,
    /// Its place among the terms.
    pub term: usize,
}

impl Glossary {
    /// Reads the file.
    ///
    /// # Errors
    ///
    /// What is wrong with it.
    pub fn parse(text: &str) -> Result<Self, serde_json::Error> {
        serde_json::from_str(text)
    }

    /// The place of a term.
    pub fn place(&self, id: &str) -> Option<usize> {
        self.terms.iter().position(|term| term.id == id)
    }

    /// The terms in a text, from its beginning to its end, each once. Where several begin at one place, the longest counts.
    pub fn marks(&self, lang: Lang, text: &str) -> Rc<[TermMatch]> {
        let key = (lang == Lang::Zh, text.to_owned());
        if let Some(known) = self.marked.borrow().get(&key) {
            return Rc::clone(known);
        }
        let marks: Rc<[TermMatch]> = self.look(lang, text).into();
        let mut marked = self.marked.borrow_mut();
        if marked.len() >= REMEMBERED {
            marked.clear();
        }
        marked.insert(key, Rc::clone(&marks));
        marks
    }

    fn look(&self, lang: Lang, text: &str) -> Vec<TermMatch> {
        // What is no ASCII keeps its length, so places stay the same.
        let small = text.to_ascii_lowercase();
        let mut found: Vec<TermMatch> = Vec::new();
        for (term, known) in self.terms.iter().enumerate() {
            for form in known.forms(lang) {
                let form = form.to_ascii_lowercase();
                let places = small.match_indices(&*form).map(|(start, _)| start..start + form.len());
                found.extend(places.filter(|at| is_whole(&small, at)).map(|at| TermMatch { at, term }));
            }
        }
        sort::by_key(&mut found, |mark| (mark.at.start, usize::MAX - mark.at.end, mark.term));
        let mut marks: Vec<TermMatch> = Vec::new();
        for mark in found {
            let is_free = marks.last().is_none_or(|last| last.at.end <= mark.at.start);
            if is_free && marks.iter().all(|other| other.term != mark.term) {
                marks.push(mark);
            }
        }
        marks
    }

    /// The terms that fit what was typed, in both languages and by the names of other systems; all of them if nothing was.
    pub fn find(&self, query: &str) -> Vec<usize> {
        if query.trim().is_empty() {
            return (0..self.terms.len()).collect();
        }
        self.index.get_or_init(|| self.indexed()).find(query)
    }

    fn indexed(&self) -> Index {
        let mut index = Index::default();
        for (place, term) in self.terms.iter().enumerate() {
            for form in Lang::ALL.into_iter().flat_map(|lang| term.forms(lang)) {
                index.add(place, form, 5.0);
            }
            for name in term.called.values() {
                index.add(place, name, 3.0);
            }
            index.add(place, &term.text.en, 1.0);
            index.add(place, &term.text.zh, 1.0);
        }
        index
    }
}

impl Term {
    /// Its name and its other forms.
    pub fn forms(&self, lang: Lang) -> impl Iterator<Item = &str> {
        let (name, also) = match lang {
            Lang::En => (&self.name.en, &self.also.en),
            Lang::Zh => (&self.name.zh, &self.also.zh),
        };
        std::iter::once(name).chain(also).map(String::as_str)
    }
}

/// Whether a Latin word is not only a part of a longer one: there is no log in "logic".
fn is_whole(text: &str, at: &Range<usize>) -> bool {
    let is_latin = |letter: char| letter.is_ascii_alphanumeric();
    let form = &text[at.clone()];
    let joins = |inner: Option<char>, outer: Option<char>| inner.is_some_and(is_latin) && outer.is_some_and(is_latin);
    !joins(form.chars().next(), text[..at.start].chars().next_back())
        && !joins(form.chars().next_back(), text[at.end..].chars().next())
}

/// What a cell of a tiny picture shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PictureCell {
    /// Nothing.
    Empty,
    /// It works.
    Well,
    /// It does not.
    Down,
    /// Nobody can tell.
    Unsure,
    /// A message.
    Dot,
    /// It is master, or has the entry, or is in the epoch, that is called so.
    Letter(char),
}

/// A line of a tiny picture: whose it is, and its cells. `A ==xx~~.!12` is A, which works, is down, is unsure, is not there,
/// sends something, and has 1 and 2.
pub fn signs(line: &str) -> (&str, Vec<PictureCell>) {
    let (whose, cells) = line.split_once(' ').unwrap_or(("", line));
    let sign = |cell| match cell {
        '.' => PictureCell::Empty,
        '=' => PictureCell::Well,
        'x' => PictureCell::Down,
        '~' => PictureCell::Unsure,
        '!' => PictureCell::Dot,
        letter => PictureCell::Letter(letter),
    };
    (whose, cells.chars().map(sign).collect())
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use ha_lab_engine::scenario::preset;
    use ha_lab_text::{ClusterOptions, Figures, Options, PoolOptions};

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
    fn terms_are_found_in_what_the_page_says() {
        let of = |lang, text: &str| marked(lang, text).into_iter().map(|(form, _)| form).collect::<Vec<_>>();
        assert_eq!(of(Lang::En, "In-sync set"), ["In-sync set"]);
        assert_eq!(of(Lang::En, "Missed heartbeats"), ["heartbeats"]);
        assert_eq!(of(Lang::Zh, "租约剩余"), ["租约"]);
        assert_eq!(of(Lang::Zh, "平均修复时间（MTTR）"), ["平均修复时间（MTTR）"], "the longest one counts");
        assert_eq!(of(Lang::En, "Logic and catalogues"), [""; 0], "a part of a word is no term");
        assert_eq!(marked(Lang::En, "Fencing token")[0].1, "fencing-token");
    }

    #[test]
    fn the_list_is_searched_in_both_languages_and_by_the_names_of_other_systems() {
        let glossary = glossary();
        let first = |query: &str| glossary.find(query).first().map(|place| glossary.terms[*place].id.as_str());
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

    /// Figures that say in plain words what they are.
    const PLAIN: &[&str] = &[
        "By requests",
        "Writes take",
        "Reads take",
        "By time",
        "Failed writes",
        "Served reads",
        "Failed reads",
        "Until users noticed",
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
        for (is_figure, (field, _, [en, zh])) in
            Figures::ALL.iter().map(|one| (true, one)).chain(options.iter().map(|one| (false, one)))
        {
            let terms = explained(Lang::En, en.name);
            assert!(!is_figure || !terms.is_empty() || PLAIN.contains(&en.name), "nothing explains “{}”", en.name);
            // Choices, which are not marked, and one that says more in Chinese.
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
    fn every_term_leads_to_a_scenario_and_names_known_systems() {
        let glossary = glossary();
        let ids: BTreeSet<&str> = glossary.terms.iter().map(|term| &*term.id).collect();
        assert_eq!(ids.len(), glossary.terms.len(), "each term is there once");
        for term in &glossary.terms {
            assert!(preset(&term.scenario).is_some(), "{}: no scenario {}", term.id, term.scenario);
            assert!(term.called.keys().all(|system| SYSTEMS.contains(&&**system)), "{}: {:?}", term.id, term.called);
        }
    }

    #[test]
    fn a_tiny_picture_is_a_line_of_signs() {
        let (whose, cells) = signs("A =x.M");
        assert_eq!(
            (whose, &*cells),
            ("A", &[PictureCell::Well, PictureCell::Down, PictureCell::Empty, PictureCell::Letter('M')][..])
        );
    }
}
