//! Compiles the top-level keys of a YAML scenario to a JSON document, and records the line that each field came from.

use ha_lab_typed::Path;
use ha_lab_typed::json::shorten;
use ha_lab_typed::yaml::{Entry, Node};
use serde_json::{Value, json};

use super::config_file;
use super::machines::Directory;
use super::mistake::{Mistake, MistakeKind, Noun, ReadError, Wanted, summary};
use super::schema::{names_in, nested};
use super::tier::{self, TIERS};
use super::validation::Source;
use super::values::{field_named, keys_of};
use crate::scenario::timings::merge;
use crate::scenario::{NameOf, Scenario, Target, Text, VERSION, parse, parse_lenient, preset, presets, to_value};

/// The maximum number of mistakes reported at once.
const MAX_MISTAKES: usize = 20;

/// The keys that are compiled first, in this order, because they determine which machines there are and what they are called.
const FIRST: [&str; 7] = ["scenario", "database", "pool", "system", "router", "clients", "names"];
/// The keys that only the YAML form has.
const OWN_KEYS: [&str; 6] = ["scenario", "database", "pool", "names", "events", "description"];

/// A document that is being built.
pub(super) struct Compiler {
    pub(super) document: Value,
    /// The names of the machines that the document has so far.
    pub(super) directory: Directory,
    pub(super) sources: Vec<Source>,
    mistakes: Vec<Mistake>,
    /// The built-in scenario that the document starts from.
    pub(super) base: Option<Scenario>,
}

impl Compiler {
    /// Compiles a text. The result hasn't been validated.
    pub(super) fn of(root: &Node) -> Result<Self, ReadError> {
        let entries = root.entries().ok_or(MistakeKind::NotAScenario)?;
        if let Some(mistake) = config_file::recognize(root) {
            return Err(mistake.into());
        }
        let document = json!({ "version": VERSION });
        let directory = Directory::of(&Scenario::default());
        let mut compiler = Self { document, directory, sources: Vec::new(), mistakes: Vec::new(), base: None };
        compiler.compile(entries);
        if compiler.mistakes.is_empty() { Ok(compiler) } else { Err(ReadError::of(compiler.mistakes)) }
    }

    fn compile(&mut self, entries: &[Entry]) {
        let mut known: Vec<(&str, &Entry)> = Vec::new();
        for entry in entries {
            let Some(name) = top_level_name(&entry.key) else {
                self.report(entry.line, || unknown_key(&entry.key));
                continue;
            };
            match known.iter().find(|(other, _)| *other == name || TIERS.contains(other) && TIERS.contains(&name)) {
                Some((_, first)) => {
                    self.report(entry.line, || MistakeKind::Conflict(first.key.clone(), entry.key.clone()));
                }
                None => known.push((name, entry)),
            }
        }
        let find = |name: &str| known.iter().find(|(other, _)| *other == name).map(|(_, entry)| *entry);
        let rest = known
            .iter()
            .map(|(name, _)| *name)
            .filter(|name| !FIRST.contains(name) && !["machines", "events"].contains(name));
        for name in FIRST.into_iter().chain(["machines"]).chain(rest) {
            let Some(entry) = find(name) else { continue };
            let has_machines = match name {
                "scenario" => self.start_from(entry),
                "database" | "pool" => self.tier(name, entry),
                "names" => self.names(entry),
                // In JSON it only selects the product's words, so here it would silently not select the product.
                "product" if find("system").is_none() => {
                    self.check(entry.line, Err(MistakeKind::Misplaced(entry.key.clone())))
                }
                _ => self.field(name, entry),
            };
            if has_machines.is_none() && FIRST.contains(&name) {
                return;
            }
            self.directory = Directory::of(&self.scenario());
        }
        if let Some(entry) = find("events") {
            let keeps_schedule = find("faults").is_some_and(|faults| faults.value.get("scheduled").is_some());
            self.events(entry, keeps_schedule, find("until_us").is_some());
        }
        self.forget_outdated_story(find("title").is_some(), find("story").is_some());
    }

    /// Returns the scenario so far, with defaults for what is invalid.
    pub(super) fn scenario(&self) -> Scenario {
        parse_lenient(&self.document)
    }

    /// Merges a value into the document.
    pub(super) fn set(&mut self, path: &Path, value: Value) {
        merge(&nested(path, value), &mut self.document, &Path::default());
    }

    fn field(&mut self, name: &str, Entry { line, key, value, .. }: &Entry) -> Option<()> {
        let path = Path::default().key(name);
        // The other fields of `machines` may use these names.
        if let Some(names) = value.get("names").filter(|_| name == "machines") {
            let names = self.value("names", names, &path.key("names"))?;
            self.set(&path.key("names"), names);
            self.directory = Directory::of(&self.scenario());
        }
        let converted = match value.entries().filter(|_| name == "machines") {
            Some(entries) => self.fields(entries.iter().filter(|entry| entry.key != "names"), &path),
            None => self.value(key, value, &path)?,
        };
        self.record(&path, *line, key, summary(value));
        if matches!(name, "title" | "story") {
            // A text in one language must not keep the other language of the built-in scenario.
            self.document[name] = Value::Null;
        }
        self.set(&path, converted);
        Some(())
    }

    fn start_from(&mut self, Entry { line, value, .. }: &Entry) -> Option<()> {
        let name = summary(value);
        let built_in = preset(&name.to_lowercase().replace(['_', ' '], "-")).and_then(|preset| parse(preset.json).ok());
        let unknown = || {
            let all: Vec<&str> = presets().iter().map(|preset| preset.name).collect();
            MistakeKind::unknown_among(
                Noun::Scenario,
                name,
                &all,
                &["crash", "split-brain", "leader-crash", "pool-crash"],
            )
        };
        let base = self.check(*line, built_in.ok_or_else(unknown))?;
        self.document = to_value(&base);
        self.record(&Path::default(), *line, "scenario", name);
        self.base = Some(base);
        Some(())
    }

    /// Reads a mapping from default names to custom names.
    fn names(&mut self, Entry { line, key, value, .. }: &Entry) -> Option<()> {
        let entries =
            self.check(*line, value.entries().ok_or_else(|| MistakeKind::node(key, value, Wanted::Keys("P1".into()))))?;
        let directory = Directory::of(&self.scenario()).without_custom_names();
        let mut names = Vec::new();
        for Entry { line, key, value, .. } in entries {
            let name = value.text().ok_or_else(|| MistakeKind::node(key, value, Wanted::Text));
            let named = directory.one("names", key).and_then(|on| Ok((on, name?, *line)));
            names.extend(self.check(*line, named));
        }
        self.rename(key, &names);
        Some(())
    }

    /// Names machines. Each name comes with its line.
    pub(super) fn rename(&mut self, key: &str, names: &[(Target, &str, usize)]) {
        let scenario = self.scenario();
        let nodes = scenario.layout().data.len();
        let mut all = scenario.machines.names;
        for &(on, name, line) in names {
            let added = matches!(on, Target::Node(index) if usize::from(index) >= nodes);
            let index = all.iter().position(|named| named.on == on).unwrap_or(all.len());
            all.splice(index..all.len().min(index + 1), [NameOf { on, name: name.to_owned(), added }]);
            self.record(&Path::of("machines.names").index(index), line, key, name);
        }
        self.set(&Path::of("machines.names"), to_value(&all));
    }

    /// Drops the built-in scenario's title and story if they describe another run, as an edit on the page does.
    fn forget_outdated_story(&mut self, has_title: bool, has_story: bool) {
        let Some(base) = &self.base else { return };
        let mut changed = Scenario { title: base.title.clone(), story: base.story.clone(), ..self.scenario() };
        if changed.validate().is_ok() {
            changed.forget_story_of(base);
        }
        for (field, is_written) in [("title", has_title), ("story", has_story)] {
            if !is_written && changed.story == Text::default() {
                self.document[field] = to_value(&Text::default());
            }
        }
    }

    /// Records that the field at `path` comes from this line, key and value.
    pub(super) fn record(&mut self, path: &Path, line: usize, key: &str, found: &str) {
        self.sources.push(Source { path: path.clone(), line, key: shorten(key), found: shorten(found) });
    }

    /// Returns the key that last set the field at `path`.
    pub(super) fn key_at(&self, path: &Path) -> String {
        self.sources.iter().rfind(|source| source.path == *path).map(|source| source.key.clone()).unwrap_or_default()
    }

    pub(super) fn report(&mut self, line: usize, kind: impl FnOnce() -> MistakeKind) {
        if !self.is_full() {
            self.mistakes.push(Mistake { line, kind: kind() });
        }
    }

    /// Whether no more mistakes are reported.
    pub(super) fn is_full(&self) -> bool {
        self.mistakes.len() >= MAX_MISTAKES
    }

    /// Returns a result's value, or reports its mistake.
    pub(super) fn check<T>(&mut self, line: usize, result: Result<T, MistakeKind>) -> Option<T> {
        result.map_err(|kind| self.report(line, || kind)).ok()
    }
}

/// Returns the JSON field or the key of the YAML form that a top-level key names.
pub(super) fn top_level_name(key: &str) -> Option<&'static str> {
    match field_named(key, &OWN_KEYS) {
        Some("description") => Some("story"),
        own => own.or_else(|| field_named(key, names_in(&Path::default()))),
    }
}

fn unknown_key(key: &str) -> MistakeKind {
    if tier::has_key(key) {
        return MistakeKind::Misplaced(shorten(key));
    }
    let all = [&OWN_KEYS[..], &keys_of(names_in(&Path::default()))].concat();
    let listed: Vec<&str> =
        all.iter().copied().filter(|key| !["description", "version", "product"].contains(key)).collect();
    MistakeKind::unknown_among(Noun::Key, key, &all, &listed)
}
