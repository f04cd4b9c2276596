//! Collects the entries of the search.

use ha_lab_engine::lesson::markdown_parts::{MarkdownPart, markdown_steps};
use ha_lab_engine::lesson::markup::is_table_rule;
use ha_lab_engine::lesson::{Importance, Lesson, built_in_lessons};
use ha_lab_engine::scenario::products::{Product, products};
use ha_lab_engine::scenario::{Scenario, Text, is_yaml, presets};
use ha_lab_text::guide::site_search::{ResultKind, product_summary, unmodelled_setting};
use ha_lab_text::{Lang, calculator};
use ha_lab_theory::explore::Architecture;
use serde::Deserialize;

use super::{Destination, Entry, formula};
use crate::guide::{Glossary, Term, questions};
use crate::lesson::{Chapter, Line, Markup, Span, blocks, chapters, either, topics};

const GLOSSARY: &str = "glossary.json";
const EXTRAS: &str = "search.json";

/// The content of [`EXTRAS`]. An address is a scenario's name or YAML, `CHAPTER/STEP`, or a fragment.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Extras {
    synonyms: Vec<Vec<String>>,
    /// Addresses of steps, each with further names for its subject.
    pub names: Vec<(String, Vec<String>)>,
    /// The products that aren't a database, each with the address of a scenario.
    products: Vec<(String, String)>,
    pub pages: Vec<Extra>,
    pub levels: Levels,
    pub not_modelled: Vec<Extra>,
}

/// "Write your own failover". Its own files are part of the editor, which the search doesn't load.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Levels {
    pub title: Text,
    keywords: String,
    /// The heading and the goal of each level.
    pub list: Vec<(Text, Text)>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Extra {
    title: Text,
    names: Vec<String>,
    text: Text,
    pub opens: String,
}

/// Returns the names of the texts that the search covers.
pub fn files() -> impl Iterator<Item = &'static str> {
    [EXTRAS, GLOSSARY].into_iter().chain(chapters().iter().flat_map(|chapter| [chapter.en, chapter.zh]))
}

/// Returns the entries, the lists of synonyms, and the entries of the settings that aren't modelled.
pub(super) fn read<'a>(
    scenarios: &[Scenario],
    text_of: &dyn Fn(&str) -> Option<&'a str>,
) -> (Vec<Entry>, Vec<Vec<String>>, Vec<Entry>) {
    let extras: Extras = text_of(EXTRAS).and_then(|text| serde_json::from_str(text).ok()).unwrap_or_default();
    let terms = text_of(GLOSSARY).and_then(|text| Glossary::parse(text).ok()).map(|glossary| glossary.terms);
    let mut entries = of_scenarios(scenarios);
    entries.extend(terms.iter().flatten().filter_map(of_term));
    for chapter in chapters() {
        entries.extend(of_chapter(chapter, [chapter.en, chapter.zh].map(|file| text_of(file).unwrap_or_default())));
    }
    entries.extend(built_in_lessons().iter().flat_map(|lesson| of_lesson(lesson.name, lesson.json)));
    let of_topics = topics()
        .iter()
        .map(|(names, chapter, step)| (Some(Destination::Step(chapter, *step)), names.map(str::to_owned).to_vec()));
    for (step, names) in
        extras.names.iter().map(|(address, names)| (destination(address), names.clone())).chain(of_topics)
    {
        if let Some(entry) = entries.iter_mut().find(|entry| Some(&entry.destination) == step.as_ref()) {
            entry.names.extend(names);
        }
    }
    entries.extend(products().iter().filter_map(|product| of_product(product, &extras)));
    let unmodelled = products().iter().flat_map(|product| of_unmodelled_settings(product, &extras)).collect();
    entries.extend(of_levels(extras.levels));
    entries.extend(Architecture::ALL.map(of_architecture));
    for (kind, list) in [(ResultKind::Page, extras.pages), (ResultKind::NotModelled, extras.not_modelled)] {
        let extra = |Extra { title, names, text, opens }| {
            Some(Entry { names, ..Entry::new(kind, title, text, destination(&opens)?) })
        };
        entries.extend(list.into_iter().filter_map(extra));
    }
    for entry in entries.iter_mut().filter(|entry| entry.kind != ResultKind::Scenario) {
        match entry.destination {
            Destination::Scenario(index) => entry.place = scenarios[index].title.clone(),
            Destination::Step(name, _)
                if let Some(chapter) = chapters().iter().find(|chapter| chapter.name == name) =>
            {
                entry.place = both(|lang| chapter.title[lang as usize].to_owned());
            }
            _ => {}
        }
    }
    (entries, extras.synonyms, unmodelled)
}

pub(super) fn destination(address: &str) -> Option<Destination> {
    Some(match address.split_once('/') {
        _ if address.starts_with('#') => Destination::Page(address.to_owned()),
        _ if is_yaml(address) => Destination::Yaml(address.to_owned()),
        Some((name, number)) => {
            let chapter = chapters().iter().find(|chapter| chapter.name == name)?;
            Destination::Step(
                chapter.name,
                number.parse::<usize>().ok()?.checked_sub(1).filter(|step| *step < chapter.steps)?,
            )
        }
        None => Destination::Scenario(presets().iter().position(|preset| preset.name == address)?),
    })
}

impl Entry {
    fn new(kind: ResultKind, title: Text, text: Text, destination: Destination) -> Self {
        Self { kind, title, place: Text::default(), destination, text, names: Vec::new(), keywords: String::new() }
    }
}

fn both(text: impl Fn(Lang) -> String) -> Text {
    Text { en: text(Lang::En), zh: text(Lang::Zh) }
}

fn of_scenarios(scenarios: &[Scenario]) -> Vec<Entry> {
    let mut entries = Vec::new();
    for question in questions() {
        for listed in &question.scenarios {
            let Some(Destination::Scenario(index)) = destination(&listed.name) else { continue };
            let Scenario { title, story, .. } = &scenarios[index];
            let keywords = format!("{} {} {}", listed.words, question.ask.en, question.ask.zh);
            entries.push(Entry {
                names: vec![listed.name.clone()],
                keywords,
                ..Entry::new(ResultKind::Scenario, title.clone(), story.clone(), Destination::Scenario(index))
            });
        }
    }
    entries
}

fn of_term(term: &Term) -> Option<Entry> {
    Some(Entry {
        names: [&term.also.en[..], &term.also.zh].concat(),
        keywords: term.called.values().cloned().collect::<Vec<_>>().join(" "),
        ..Entry::new(ResultKind::Term, term.name.clone(), term.text.clone(), destination(&term.scenario)?)
    })
}

/// Returns a chapter's steps. It doesn't parse the chapter, because that would compile all of its scenarios.
fn of_chapter(chapter: &'static Chapter, files: [&str; 2]) -> Vec<Entry> {
    let sections = files.map(markdown_steps);
    let step = |heading @ (index, title): &(usize, [&'static str; 2])| {
        let kind = if chapter.challenges.contains(heading) { ResultKind::Challenge } else { ResultKind::Step };
        let text = both(|lang| plain(&true_statements(sections[lang as usize].get(*index).map_or(&[], Vec::as_slice))));
        let entry = Entry::new(
            kind,
            both(|lang| title[lang as usize].to_owned()),
            text,
            Destination::Step(chapter.name, *index),
        );
        Entry {
            names: chapter.title.iter().filter(|_| *index == 0).map(|title| (*title).to_owned()).collect(),
            ..entry
        }
    };
    chapter.headings.iter().map(step).collect()
}

/// Returns a step's Markdown without its heading, blocks, notes and wrong answers, and without a challenge's hints.
fn true_statements(section: &[MarkdownPart]) -> String {
    let parts = section.iter().take_while(|part| !matches!(part, MarkdownPart::Heading(3, _)));
    let text = parts.filter_map(|part| if let MarkdownPart::Line(line) = part { Some(*line) } else { None });
    let (mut lines, mut is_wrong) = (Vec::new(), false);
    for line in text.filter(|line| !line.starts_with('>') && !is_table_rule(line)) {
        is_wrong = line.starts_with("- [ ]") || is_wrong && line.starts_with(' ');
        let right = line.strip_prefix("- [x]").map(|answer| format!("{answer}:"));
        lines.extend((!is_wrong).then(|| right.unwrap_or_else(|| line.trim_start_matches("- [?]").to_owned())));
    }
    lines.join("\n")
}

/// Returns the words of a text, without its markup.
fn plain(text: &str) -> String {
    let word = |span: &Span<'_>| match *span {
        Span::Plain(text) | Span::Strong(text) | Span::Emphasis(text) | Span::Code(text) | Span::Link(text, _) => {
            text.to_owned()
        }
        Span::Formula(tex) => formula::plain(tex),
        Span::Picture(picture) => picture.description.to_owned(),
    };
    let words = |spans: &Vec<Span>| spans.iter().map(word).collect::<String>();
    let block = |block| match block {
        Line::Words(spans) => vec![words(&spans)],
        Line::List(items) => items.iter().map(|item| words(&item.spans)).collect(),
        Line::Table(rows) => {
            rows.iter().map(|row| row.iter().map(words).collect::<Vec<_>>().join(" · ") + ".").collect()
        }
        Line::Formula(tex) => vec![formula::plain(&tex) + "."],
        Line::Heading(_) | Line::Code(_) => Vec::new(),
    };
    blocks(text, Markup::Full).into_iter().flat_map(block).collect::<Vec<_>>().join(" ")
}

fn of_lesson(name: &'static str, json: &str) -> Vec<Entry> {
    let (lesson, mut entries) = (Lesson::parse(json).unwrap_or_default(), Vec::new());
    for (index, step) in lesson.steps.iter().enumerate().filter(|(_, step)| step.importance != Importance::Unlisted) {
        let heading = |lang| either(lang, &step.text).lines().next().and_then(|line| line.strip_prefix("## "));
        let title = both(|lang| heading(lang).unwrap_or(either(lang, &lesson.title)).to_owned());
        let entry = Entry::new(
            ResultKind::Step,
            title,
            both(|lang| plain(either(lang, &step.text))),
            Destination::Step(name, index),
        );
        entries.push(Entry { place: lesson.title.clone(), ..entry });
    }
    entries
}

fn of_levels(Levels { title, keywords, list }: Levels) -> impl Iterator<Item = Entry> {
    (1..).zip(list).map(move |(number, (heading, goal))| Entry {
        place: title.clone(),
        names: if number == 1 { vec![title.en.clone(), title.zh.clone()] } else { Vec::new() },
        keywords: format!("{keywords} {} {}", title.en, title.zh),
        ..Entry::new(ResultKind::Challenge, heading, goal, Destination::Level(number))
    })
}

fn address_of(product: &Product, extras: &Extras) -> String {
    let own = extras.products.iter().find(|(name, _)| *name == product.name).map(|(_, address)| address.clone());
    own.unwrap_or_else(|| format!("title: {}\ndatabase: {}", product.title, product.name))
}

/// Returns an entry for each setting of a product that the lab doesn't model. Its only name is the setting's.
fn of_unmodelled_settings(product: &Product, extras: &Extras) -> Vec<Entry> {
    let Some(destination) = destination(&address_of(product, extras)) else { return Vec::new() };
    let entry = |setting: &String| {
        let text = both(|lang| unmodelled_setting(lang, &product.title, setting));
        Entry {
            names: vec![setting.clone()],
            ..Entry::new(ResultKind::NotModelled, both(|_| setting.clone()), text, destination.clone())
        }
    };
    // `postgresql` is a section of Patroni's file, but people who search for it mean the product.
    product.not_modelled.iter().filter(|setting| !product.aliases.contains(setting)).map(entry).collect()
}

fn of_product(product: &Product, extras: &Extras) -> Option<Entry> {
    let address = address_of(product, extras);
    let text = both(|lang| product_summary(lang, &product.title, product.complete, either(lang, &product.leaves_out)));
    Some(Entry {
        names: product.aliases.iter().chain([&product.name]).cloned().collect(),
        keywords: product.settings.iter().map(|setting| setting.name.as_str()).collect::<Vec<_>>().join(" "),
        ..Entry::new(ResultKind::Product, both(|_| product.title.clone()), text, destination(&address)?)
    })
}

fn of_architecture(architecture: Architecture) -> Entry {
    let label = |lang| calculator::architecture(lang, architecture);
    let (title, text) = (both(|lang| label(lang).name.to_owned()), both(|lang| label(lang).explain.to_owned()));
    Entry::new(ResultKind::Calculator, title, text, Destination::Architecture(architecture))
}
