//! The report of an import as lists and sentences, for the page, the terminal and Markdown.

use crate::text::import as i18n;
use crate::text::import::{ImportTexts, evidence};
use ha_lab_engine::scenario::{Scenario, Text};
use ha_lab_import::{Connection, Import, Note, Reason, ScopeNote, Status};
use ha_lab_text::Lang;

/// A titled table.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct List {
    /// The title.
    pub title: &'static str,
    /// The column headings.
    pub headings: Vec<&'static str>,
    /// The rows, each with one cell for each heading.
    pub rows: Vec<Vec<String>>,
}

/// Returns the settings that were used, assumed and not modelled. Values that a file tried to set lead the assumed ones.
pub fn lists(lang: Lang, import: &Import) -> [List; 3] {
    let t = ImportTexts::of(lang);
    let used = import.used.iter();
    let used =
        used.map(|row| vec![row.product.title.clone(), row.setting.clone(), row.value.clone(), row.place.to_string()]);
    let (unset, missing): (Vec<_>, Vec<_>) = import.assumed.iter().partition(|row| row.reason == Reason::NotSet);
    let assumed = missing.into_iter().chain(unset).map(|row| {
        vec![row.product.title.clone(), row.setting.clone(), row.value.clone(), i18n::reason(lang, &row.reason)]
    });
    let unmodelled = import.unmodelled.iter();
    let unmodelled = unmodelled.map(|row| vec![row.product.title.clone(), row.setting.clone(), row.place.to_string()]);
    [
        List { title: t.used, headings: vec![t.product, t.setting, t.value, t.place], rows: used.collect() },
        List { title: t.assumed, headings: vec![t.product, t.setting, t.value, t.reason], rows: assumed.collect() },
        List { title: t.unmodelled, headings: vec![t.product, t.setting, t.place], rows: unmodelled.collect() },
    ]
}

/// Returns the [`lists`], with that of the unconfirmed settings after the used ones if there are any.
pub fn all_lists(lang: Lang, import: &Import) -> Vec<List> {
    let (t, own) = (ImportTexts::of(lang), evidence::fixed(lang));
    let rows = import.unconfirmed.iter().map(|row| {
        let value = row.value.as_deref().unwrap_or(if row.is_simulated { own.simulated } else { own.left_out });
        vec![row.product.title.clone(), row.setting.clone(), value.to_owned(), evidence::reason(lang, row)]
    });
    let mut all = Vec::from(lists(lang, import));
    if !import.unconfirmed.is_empty() {
        let headings = vec![t.product, t.setting, t.value, t.reason];
        all.insert(1, List { title: own.unconfirmed, headings, rows: rows.collect() });
    }
    all
}

/// Returns a sentence for each kind of connection that the files leave open.
pub fn open_connections(lang: Lang, import: &Import) -> Vec<String> {
    connections(lang, import, |status| matches!(status, Status::Open(_)))
}

/// Returns a line for each kind of connection that the files confirm.
pub fn confirmed_connections(lang: Lang, import: &Import) -> Vec<String> {
    connections(lang, import, |status| status == Status::Confirmed)
}

fn connections(lang: Lang, import: &Import, is_wanted: fn(Status) -> bool) -> Vec<String> {
    let key = |each: &&Connection| (&each.product.name, each.purpose, each.status);
    let mut all: Vec<&Connection> = import.connections.iter().filter(|each| is_wanted(each.status)).collect();
    ha_lab_systems::sort::by_key(&mut all, key);
    let describe = |alike: &[&Connection]| {
        i18n::connections::describe(lang, alike[0], &alike.iter().map(|each| &each.place).collect::<Vec<_>>())
    };
    all.chunk_by(|first, second| key(first) == key(second)).map(describe).collect()
}

/// Returns what the user must not overlook: what is broken, values that are missing or unusable, the notes, and skipped files.
pub fn notes(lang: Lang, import: &Import) -> Vec<String> {
    [problems(lang, import), open_connections(lang, import), other_notes(lang, import)].concat()
}

/// Returns a sentence for each thing that is broken without any fault, worst first.
pub fn problems(lang: Lang, import: &Import) -> Vec<String> {
    let defect = |defect| {
        let (title, text) = (i18n::defects::title(lang, defect), i18n::defects::explanation(lang, defect));
        crate::text::review::labelled(lang, &title, &text)
    };
    import.defects.iter().map(defect).collect()
}

/// Returns the [`notes`] without what is broken or open, for a review, which shows those first.
pub fn other_notes(lang: Lang, import: &Import) -> Vec<String> {
    let has_note = |file: &String| {
        import.notes.iter().any(|note| matches!(note, Note::Scope(ScopeNote::Unused(files)) if files.contains(file)))
    };
    let skipped = import.files.iter().filter(|(file, product)| product.is_none() && !has_note(file));
    let skipped: Vec<&str> = skipped.map(|(file, _)| file.as_str()).collect();
    let skipped = (!skipped.is_empty()).then(|| i18n::all_skipped(lang, &skipped));
    let replaced =
        import.assumed.iter().filter(|row| !row.reason.is_unset() && !matches!(row.reason, Reason::Simplified(_)));
    let replaced = replaced.map(|row| i18n::replaced(lang, &row.setting, &row.value, &row.reason));
    let program = import.scenario.layout().is_direct_pool.then(|| lang.import_dialog().unknown_program.to_owned());
    let mut notes = Vec::from_iter((!import.unconfirmed.is_empty()).then(|| evidence::note(lang, &import.unconfirmed)));
    // Containers that share a file repeat its notes.
    for note in replaced.chain(import.notes.iter().map(|note| i18n::note(lang, note))).chain(program).chain(skipped) {
        if !notes.contains(&note) {
            notes.push(note);
        }
    }
    notes
}

/// Returns the sentences on what the user can choose: the numbers of machines, and which sections were imported.
pub fn choices(lang: Lang, import: &Import) -> Vec<String> {
    let sections = import.choices.iter().map(|choice| i18n::choice(lang, choice));
    let sentinels = import.sentinels.as_ref().map(|sentinels| i18n::sentinel_count(lang, sentinels));
    std::iter::once(i18n::node_count(lang, &import.nodes))
        .chain(import.startup().map(|startup| i18n::deployment::startup(lang, startup)))
        .chain(sentinels)
        .chain(import.dcs_members.as_ref().map(|members| i18n::member_count(lang, members)))
        .chain(sections)
        .collect()
}

/// Returns the scenario for the page. Its description names the problems that it lacks, so that its links do too.
pub fn scenario(import: &Import) -> Scenario {
    let [en, zh] = Lang::ALL.map(|lang| i18n::defects::as_if_fixed(lang, import));
    Scenario {
        story: en.zip(zh).map_or_else(|| import.scenario.story.clone(), |(en, zh)| Text { en, zh }),
        ..import.scenario.clone()
    }
}
