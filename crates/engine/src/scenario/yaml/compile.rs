//! Compiles the top-level keys of a YAML scenario to a JSON document, and records the line that each field came from.

use ha_lab_typed::Path;
use ha_lab_typed::json::shorten;
use ha_lab_typed::yaml::{Content, Entry, Node};
use serde_json::{Value, json};

use super::machines::Directory;
use super::mistake::{Mistake, MistakeKind, Noun, ReadError, Wanted, summary};
use super::schedule::Time;
use super::schema::{Names, names_in, nested};
use super::section::{INGRESSES, SERVICE_TIERS, places_of};
use super::validation::Source;
use super::values::{field_named, is_off, keys_of};
use super::warning::{Warning, WarningKind};
use super::{config_file, router, tier};
use crate::scenario::timings::merge;
use crate::scenario::{NameOf, Scenario, Target, Text, VERSION, parse, parse_lenient, preset, presets, to_value};

/// The maximum number of mistakes, or of warnings, reported at once.
const MAX_MISTAKES: usize = 20;

/// The keys that choose the system. They are compiled first, in this order.
const SYSTEM: [&str; 3] = ["scenario", "database", "pool"];
/// The keys that follow a service's tiers, because they too determine which machines there are and what they are called.
const MACHINES: [&str; 9] =
    ["system", "service", "router", "keepalived", "dns", "global_balancer", "ingress", "clients", "names"];
/// The keys that follow those, because others refer to the names in them or override them.
const PLACES: [&str; 4] = ["machines", "zones", "latency", "network"];
/// The keys that only the YAML form has.
const OWN_KEYS: [&str; 5] = ["scenario", "database", "pool", "names", "events"];
/// Those that it has for a service, besides the tiers and the ingress.
const SERVICE_KEYS: [&str; 4] = ["zones", "latency", "load", "supervisor"];
/// Other spellings of keys.
const SYNONYMS: [(&str, &[&str]); 5] = [
    ("kubernetes", &["k8s"]),
    ("story", &["description"]),
    ("load_balancers", &["load_balancer", "lb"]),
    ("app", &["apps", "app_servers"]),
    ("latency", &["latencies"]),
];
/// Top-level keys that may also be written below another key: that key, the spellings there, and the top-level key.
const NESTED: [(&str, &[&str], &str); 2] =
    [("load_balancers", &["keepalived"], "keepalived"), ("clients", &["load", "rate"], "load")];

/// A text's top-level entries, by the names of their keys.
pub(super) struct Keys<'a>(Vec<(&'static str, &'a Entry)>);

impl<'a> Keys<'a> {
    pub(super) fn get(&self, name: &str) -> Option<&'a Entry> {
        self.0.iter().find(|(other, _)| *other == name).map(|(_, entry)| *entry)
    }
}

/// A document that is being built.
pub(crate) struct Compiler {
    pub(super) document: Value,
    /// The names of the machines that the document has so far.
    pub(crate) directory: Directory,
    pub(super) sources: Vec<Source>,
    mistakes: Vec<Mistake>,
    pub(super) warnings: Vec<Warning>,
    /// The built-in scenario that the document starts from.
    pub(super) base: Option<Scenario>,
    /// The events that were written as lines of text.
    pub(super) written: Vec<(Time, String)>,
}

impl Compiler {
    /// Compiles a text. The result hasn't been validated.
    pub(super) fn of(root: &Node) -> Result<Self, ReadError> {
        if let Some(mistake) = config_file::recognize(root) {
            return Err(mistake.into());
        }
        let mut compiler = Self::new(json!({ "version": VERSION }), None);
        let keys = compiler.keys(root)?;
        compiler.compile(&keys);
        compiler.forget_outdated_story(keys.get("title").is_some(), keys.get("story").is_some());
        compiler.without_mistakes()
    }

    /// Compiles a text that changes a document.
    pub(super) fn over(document: &Value, root: &Node) -> Result<Self, ReadError> {
        let base = parse_lenient(document);
        let mut compiler = Self::new(document.clone(), Some(base));
        let keys = compiler.keys(root)?;
        compiler.compile(&keys);
        compiler.free_default_names();
        compiler.without_mistakes()
    }

    pub(super) fn new(document: Value, base: Option<Scenario>) -> Self {
        let directory = Directory::of(&parse_lenient(&document));
        Self {
            document,
            directory,
            sources: Vec::new(),
            mistakes: Vec::new(),
            warnings: Vec::new(),
            base,
            written: Vec::new(),
        }
    }

    pub(super) fn without_mistakes(self) -> Result<Self, ReadError> {
        if self.mistakes.is_empty() {
            return Ok(self);
        }
        // The machines that don't fit are missing, so their names would be reported as unknown.
        Err(ReadError::of(self.too_many_machines().map_or(self.mistakes, |mistake| vec![mistake])))
    }

    fn keys<'a>(&mut self, root: &'a Node) -> Result<Keys<'a>, MistakeKind> {
        let mut keys = Keys(Vec::new());
        for entry in root.entries().ok_or(MistakeKind::NotAScenario)? {
            if self.is_full() {
                break;
            }
            let Some(name) = top_level_name(&entry.key) else {
                self.report(entry.line, || unknown_key(&entry.key));
                continue;
            };
            let inner = entry.value.entries().unwrap_or_default().iter();
            for new in
                [(name, entry)].into_iter().chain(inner.filter_map(|inner| Some((nested_name(name, inner)?, inner))))
            {
                match keys.0.iter().find(|other| exclude_each_other(**other, new)) {
                    Some((_, first)) => {
                        self.report(new.1.line, || MistakeKind::Conflict(first.key.clone(), new.1.key.clone()));
                    }
                    None => keys.0.push(new),
                }
            }
        }
        Ok(keys)
    }

    /// Compiles the keys. It stops at a mistake that leaves the machines unknown.
    fn compile(&mut self, keys: &Keys) -> Option<()> {
        SYSTEM.into_iter().try_for_each(|name| self.key(name, keys))?;
        if keys.get("database").is_some() && keys.get("router").is_none() {
            self.make_manager();
        }
        self.start_service(keys);
        SERVICE_TIERS.into_iter().chain(MACHINES).try_for_each(|name| self.key(name, keys))?;
        // A button may use the author's name for `x`.
        self.key("words", keys);
        let ordered = [&SYSTEM[..], &SERVICE_TIERS, &MACHINES, &PLACES, &["words", "events"]].concat();
        for name in
            PLACES.into_iter().chain(keys.0.iter().map(|(name, _)| *name).filter(|name| !ordered.contains(name)))
        {
            if self.key(name, keys).is_none() && name == "zones" {
                return None;
            }
        }
        if let Some(entry) = keys.get("events") {
            let keeps_schedule = keys.get("faults").is_some_and(|faults| faults.value.get("scheduled").is_some());
            if keys.get("captions").is_none() {
                Path::of("captions").remove(&mut self.document);
            }
            self.events(entry, keeps_schedule, keys.get("until_us").is_some());
        }
        Some(())
    }

    /// Compiles a key, if the text has it. Returns `None` if its whole value is invalid.
    fn key(&mut self, name: &'static str, keys: &Keys) -> Option<()> {
        let Some(entry) = keys.get(name) else { return Some(()) };
        let result = match name {
            "scenario" => self.start_from(entry),
            "database" if let Some(compile) = crate::families::database_compiler(self, entry) => compile(self, entry),
            "database" | "pool" => self.tier(name, entry),
            _ if SERVICE_TIERS.contains(&name) || INGRESSES.contains(&name) => self.section(name, entry),
            "supervisor" => self.section(name, entry),
            "router" if let Some(entries) = router::haproxy_entries(&entry.value) => self.haproxy(entry, entries),
            "names" => self.names(entry),
            "zones" => self.zones(entry),
            "latency" => self.latency(entry),
            "load" => self.load(entry),
            "clients" if matches!(entry.value.content, Content::List(_)) => self.client_groups(entry),
            // In JSON it only selects the product's words, so here it would silently not select the product.
            "product" if keys.get("system").is_none() => {
                let unknown = entry.value.text().and_then(|name| super::tier::product_named(name).err());
                self.check(entry.line, Err(unknown.unwrap_or_else(|| MistakeKind::Misplaced(entry.key.clone()))))
            }
            _ => self.field(name, entry),
        };
        self.directory = Directory::of(&self.scenario());
        result
    }

    /// Returns the scenario so far, with defaults for what is invalid.
    pub(crate) fn scenario(&self) -> Scenario {
        parse_lenient(&self.document)
    }

    /// Merges a value into the document.
    pub(crate) fn set(&mut self, path: &Path, value: Value) {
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
        let is_compiled =
            |entry: &Entry| name == "machines" && entry.key == "names" || nested_name(name, entry).is_some();
        let converted = match value.entries().filter(|entries| entries.iter().any(is_compiled)) {
            Some(entries) => self.fields(entries.iter().filter(|entry| !is_compiled(entry)), &path),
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

    /// Sets the field at `path` to the value of a key.
    pub(super) fn field_at(&mut self, path: &Path, key: &str, value: &Node) -> Option<()> {
        let converted = self.value(key, value, path)?;
        self.set(path, converted);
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
        self.directory = Directory::of(&self.scenario()).without_custom_names();
        let mut names = Vec::new();
        for Entry { line, key, value, .. } in entries {
            if self.is_full() {
                break;
            }
            let name = value.text().ok_or_else(|| MistakeKind::node(key, value, Wanted::Text));
            let named = self.directory.one("names", key).and_then(|on| Ok((on, name?, *line)));
            self.warn_of_names(*line);
            names.extend(self.check(*line, named));
        }
        self.rename(key, &names);
        Some(())
    }

    /// Names machines. Each name comes with its line.
    pub(crate) fn rename(&mut self, key: &str, names: &[(Target, &str, usize)]) {
        if names.is_empty() {
            return;
        }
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
    pub(crate) fn record(&mut self, path: &Path, line: usize, key: &str, found: &str) {
        self.sources.push(Source { path: path.clone(), line, key: shorten(key), found: shorten(found) });
    }

    /// Returns what last set the field at `path`.
    pub(super) fn source_at(&self, path: &Path) -> Option<&Source> {
        self.sources.iter().rfind(|source| source.path == *path)
    }

    /// Returns the key that last set the field at `path`.
    pub(super) fn key_at(&self, path: &Path) -> String {
        self.source_at(path).map_or_default(|source| source.key.clone())
    }

    pub(super) fn report(&mut self, line: usize, kind: impl FnOnce() -> MistakeKind) {
        if !self.is_full() {
            self.mistakes.push(Mistake { line, kind: kind() });
        }
    }

    pub(super) fn warn(&mut self, line: usize, kind: WarningKind) {
        let warning = Warning { line, kind };
        if self.warnings.len() < MAX_MISTAKES && !self.warnings.contains(&warning) {
            self.warnings.insert(self.warnings.partition_point(|other| other.line <= line), warning);
        }
    }

    /// Warns of the names with a second meaning that were just looked up for this line.
    pub(super) fn warn_of_names(&mut self, line: usize) {
        for kind in self.directory.take_warnings() {
            self.warn(line, kind);
        }
    }

    /// Whether no more mistakes are reported. A loop over names should stop then, because the suggestion for an unknown one is slow.
    pub(super) fn is_full(&self) -> bool {
        self.mistakes.len() >= MAX_MISTAKES
    }

    /// Returns a result's value, or reports its mistake.
    pub(crate) fn check<T>(&mut self, line: usize, result: Result<T, MistakeKind>) -> Option<T> {
        result.map_err(|kind| self.report(line, || kind)).ok()
    }
}

/// Returns the JSON field or the key of the YAML form that a top-level key names.
pub(super) fn top_level_name(key: &str) -> Option<&'static str> {
    let synonym = || SYNONYMS.iter().find(|(_, others)| field_named(key, others).is_some()).map(|(name, _)| *name);
    let lists = [&OWN_KEYS[..], &SERVICE_TIERS, &INGRESSES, &SERVICE_KEYS, names_in(&Path::default())];
    lists.into_iter().find_map(|names| field_named(key, names)).or_else(synonym)
}

/// Returns the top-level key that an entry below the key `outer` stands for.
fn nested_name(outer: &str, inner: &Entry) -> Option<&'static str> {
    let is_match =
        |(key, spellings, _): &&(&str, Names, &str)| *key == outer && field_named(&inner.key, spellings).is_some();
    NESTED.iter().find(is_match).map(|(.., name)| *name)
}

/// Whether a path such as `app.workers` starts with one of a service's keys.
pub(super) fn is_service_path(path: &str) -> bool {
    let name = path.split('.').next().and_then(top_level_name);
    let is_service_key = |name| [&SERVICE_TIERS[..], &INGRESSES, &SERVICE_KEYS].concat().contains(&name);
    name.is_some_and(is_service_key) || ["clients.load", "clients.rate"].contains(&path)
}

/// Whether two keys describe the same thing.
fn exclude_each_other(first: (&str, &Entry), second: (&str, &Entry)) -> bool {
    let is_pair = |(one, entry): (&str, &Entry), (other, other_entry): (&str, &Entry)| match one {
        "pool" => ["database", "app", "load_balancers", "kubernetes"].contains(&other),
        "zones" => other == "network" && other_entry.value.get("zones").is_some(),
        _ if is_off(&entry.value) || is_off(&other_entry.value) => false,
        _ => INGRESSES.contains(&one) && (INGRESSES.contains(&other) || other == "ingress"),
    };
    first.0 == second.0 || is_pair(first, second) || is_pair(second, first)
}

fn unknown_key(key: &str) -> MistakeKind {
    if tier::has_key(key) {
        return MistakeKind::Misplaced(shorten(key));
    }
    let places = places_of(key);
    if !places.is_empty() {
        return MistakeKind::Elsewhere(shorten(key), places);
    }
    let fields = keys_of(names_in(&Path::default()));
    let all = [&OWN_KEYS[..], &SERVICE_TIERS, &INGRESSES, &SERVICE_KEYS, &fields, &["description"]].concat();
    let unlisted = ["description", "version", "product", "service", "ingress", "captions"];
    let listed: Vec<&str> = all.iter().copied().filter(|key| !unlisted.contains(key)).collect();
    MistakeKind::unknown_among(Noun::Key, key, &all, &listed)
}
