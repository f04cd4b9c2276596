//! Writes a scenario as short YAML.
//!
//! The short forms come first: the product, its settings and the names. The reader then says what they amount to, and whatever
//! still differs is written field by field. So a short form may be approximate, and the text is exact nevertheless.

mod assignments;
mod events;
mod service;
mod text;
mod zones;

use ha_lab_typed::{Path, json, yaml};
use serde_json::{Map, Value};

pub use self::assignments::assignments;
use self::service::Sections;
pub(crate) use self::text::Item;
use super::compile::Compiler;
use super::machines::Directory;
use super::replication::omitted_replication_field;
use super::router::{HAPROXY, READ_REPLICAS};
use super::schedule::implied_until_us;
use super::schema::{Type, is_optional, names_in, type_of};
use super::tier::options_path;
use super::units::{Unit, field_of, short_key};
use super::values::main_field;
use crate::families::kubernetes::yaml as kubernetes;
use crate::scenario::defaults::prune;
use crate::scenario::products::{Product, product};
use crate::scenario::timings::merge;
use crate::scenario::{DataPath, MAX_BYTES, NameOf, Router, Scenario, Setup, Target, Text, to_value};

/// Returns the line that [`read_event`](super::read_event) reads as exactly these actions, if there is one.
pub(crate) fn write_event(actions: &[crate::scenario::Action], scenario: &Scenario) -> Option<String> {
    events::line(actions, None, &Directory::of(scenario))
}

pub(crate) type Entries = Vec<(String, Item)>;

/// Returns a valid scenario as YAML that has only what differs from the defaults, or from its product's defaults.
///
/// ```
/// use ha_lab_engine::scenario::{read, to_yaml};
///
/// let text = "database:\n  product: patroni\n  nodes: [pg1, pg2]\n  ttl: 40s\nevents:\n  - 15s: kill etcd for 30s\n";
/// assert_eq!(to_yaml(&read(text).unwrap()), text);
/// ```
pub fn to_yaml(scenario: &Scenario) -> String {
    let writer = Writer { directory: Directory::of(scenario), document: to_value(scenario) };
    let product = scenario.product.as_deref().and_then(product);
    let mut names = &scenario.machines.names[..];
    let (mut settings, mut sections) = (Entries::new(), Sections::default());
    if service::is_pool_of_tiers(scenario)
        || matches!(scenario.system, Setup::Stateless(_))
        || system(scenario, product, &mut names, &mut settings)
    {
        sections = Sections::of(scenario, &mut names);
    }
    let tier = if scenario.shape().stores_data { "database" } else { "pool" };
    let is_haproxy = matches!(scenario.router, Router::Proxy(proxy) if proxy.haproxy);
    let mut router = is_haproxy.then(|| ("router".to_owned(), Item::Word(HAPROXY.to_owned())));
    let head = |sections: &Sections, settings: &Entries, router: Option<(String, Item)>| {
        let system = (!settings.is_empty()).then(|| (tier.to_owned(), Item::Block(settings.clone())));
        sections.entries().into_iter().chain(router).chain(system).collect::<Entries>()
    };
    let mut compiled = compile(&head(&sections, &settings, router.clone()));
    let names = other_names(scenario, names, &mut compiled);
    let zones = zones::write(scenario, &writer, &mut compiled);
    let base = compiled.scenario();

    let mut wanted =
        Scenario { title: Text::default(), story: Text::default(), until_us: base.until_us, ..scenario.clone() };
    wanted.faults.scheduled.clear();
    wanted.captions.clear();
    let mut rest = difference(&compiled.document, &wanted);
    if scenario.until_us != implied_until_us(base.until_us, &scenario.faults.scheduled, &scenario.captions) {
        rest["until_us"] = scenario.until_us.into();
    }
    sections.take_options(&mut rest, &writer);
    if let Some(((_, item), options)) = router.as_mut().zip(rest["router"]["proxy"].as_object()) {
        let mut options = writer.fields(options, &Path::of("router.proxy"));
        options.iter_mut().filter(|(key, _)| key == "proxies").for_each(|(key, _)| "nodes".clone_into(key));
        *item = Item::Block(vec![(HAPROXY.to_owned(), Item::Map(options))]);
        Path::of("router").remove(&mut rest);
    }
    let load = service::take_load(scenario, &mut rest);
    let kind = base.system.name();
    if let Some(Value::Object(options)) = options_path(kind).get(&rest).filter(|_| !settings.is_empty()) {
        let entries = writer.fields(options, &options_path(kind));
        let is_taken = |key: &str| {
            settings.iter().any(|(other, _)| other == key)
                || product.is_some_and(|product| product.setting(key).is_some())
        };
        let has_own_key = scenario.conventions().own_keys.iter().any(|key| options.contains_key(*key));
        if !entries.iter().any(|(key, _)| is_taken(key)) && !has_own_key {
            settings.extend(entries);
            Path::of("system").remove(&mut rest);
        }
    }
    // A service without a database has no section for its product, and a top-level `product` is only read beside `system`.
    if rest.get("product").is_some() && rest.get("system").is_none() {
        rest["system"] = writer.document["system"].clone();
    }

    let mut entries: Entries = translated("title", &scenario.title).into_iter().collect();
    entries.extend(head(&sections, &settings, router).into_iter().chain(names).chain(zones).chain(load));
    let rest = rest.as_object().map_or_default(|rest| writer.fields(rest, &Path::default()));
    entries.extend(rest.into_iter().map(|(key, item)| (key, item.into_block())));
    if !scenario.faults.scheduled.is_empty() || !scenario.captions.is_empty() {
        entries.push(("events".to_owned(), Item::Lines(events::write(scenario, &writer))));
    }
    // The story is long, and would push everything else out of sight.
    entries.extend(translated("story", &scenario.story));
    text::render(&entries)
}

fn compile(entries: &[(String, Item)]) -> Compiler {
    let root = yaml::parse(&text::render(entries), MAX_BYTES).expect("the writer produces valid YAML");
    Compiler::of(&root).expect("the short forms of a valid scenario compile")
}

fn translated(key: &str, text: &Text) -> Option<(String, Item)> {
    let languages = [("en", &text.en), ("zh", &text.zh)].into_iter().filter(|(_, text)| !text.is_empty());
    let languages: Entries = languages.map(|(lang, text)| (lang.to_owned(), Item::Text(text.clone()))).collect();
    let first = languages.first()?.1.clone();
    Some((key.to_owned(), if text.en == text.zh { first } else { Item::Block(languages) }))
}

/// Adds the entries of `database` or `pool`, and removes the names of its nodes from `names`. Returns false if they describe
/// another system, which a scenario can have with a product's words. They then have no nodes, and `names` is emptied.
fn system(scenario: &Scenario, product: Option<&Product>, names: &mut &[NameOf], entries: &mut Entries) -> bool {
    let document = to_value(scenario);
    let count = scenario.system.options().node_option().map_or(1, |option| option.count + option.others);
    let mut add = |key: &str, item| entries.push((key.to_owned(), item));
    match (product, &scenario.system) {
        (Some(product), _) => add("product", Item::Word(product.name.clone())),
        (None, _) if let Some(own) = crate::families::database_entries(scenario, names) => {
            entries.extend(own);
            return true;
        }
        (None, Setup::Cluster(cluster)) => {
            add("type", Item::Word(scenario.system.name().to_owned()));
            if cluster.data == DataPath::ThroughTheLog {
                add("data", Item::Word("through_the_log".to_owned()));
            }
        }
        _ => {}
    }
    if product.is_some_and(|product| !product.describes(&document) || !product.node_range().contains(&count.into())) {
        *names = &[];
        return false;
    }
    add("nodes", take_nodes(names, count, Target::Node));
    if let Some(source) = scenario.script().filter(|_| product.is_none()) {
        add("script", Item::Code(source.to_owned()));
    }
    if scenario.has_read_replicas() && scenario.service.is_some() {
        add(READ_REPLICAS, Item::Word("true".to_owned()));
    }
    for (name, value) in product.iter().flat_map(|product| product.changed_settings(&document)) {
        add(name, Item::Word(value));
    }
    true
}

/// Returns the value of `nodes`: their names if `names` starts with them, which are then removed, or else their number.
pub(crate) fn take_nodes(names: &mut &[NameOf], count: u8, machine: fn(u8) -> Target) -> Item {
    match names.split_at_checked(count.into()) {
        Some((nodes, others)) if nodes.iter().zip(0..).all(|(named, index)| named.on == machine(index)) => {
            *names = others;
            Item::List(nodes.iter().map(|named| Item::Text(named.name.clone())).collect())
        }
        _ => Item::Word(count.to_string()),
    }
}

/// Returns the entry `names`, and changes `compiled` as reading it would.
fn other_names(scenario: &Scenario, names: &[NameOf], compiled: &mut Compiler) -> Option<(String, Item)> {
    compiled.rename("names", &names.iter().map(|named| (named.on, named.name.as_str(), 1)).collect::<Vec<_>>());
    let defaults = Directory::of(scenario).without_custom_names();
    let entries = names.iter().map(|named| (defaults.name(named.on), Item::Text(named.name.clone())));
    (!names.is_empty()).then(|| ("names".to_owned(), Item::Map(entries.collect())))
}

/// Returns the fewest fields that turn the document `base` into the scenario.
fn difference(base: &Value, scenario: &Scenario) -> Value {
    let mut patch = to_value(scenario);
    let is_enough = |_: &Path, patch: &Value| {
        let mut document = base.clone();
        merge(patch, &mut document, &Path::default());
        // The reader would give an omitted field the workers' default, unlike `deserialize`.
        omitted_replication_field(&document).is_none()
            && json::deserialize::<Scenario>(&document).is_ok_and(|merged| merged == *scenario)
    };
    prune(&mut patch, &Path::default(), &is_enough);
    patch
}

/// Writes JSON values with units and names.
struct Writer {
    directory: Directory,
    /// The whole scenario.
    document: Value,
}

impl Writer {
    /// Writes an object's fields, in the order of the format.
    fn fields(&self, object: &Map<String, Value>, path: &Path) -> Entries {
        let fields = names_in(path);
        let entry = |field: &&'static str| {
            let key = kubernetes::name_of(path, field).unwrap_or_else(|| short_key(field, fields));
            Some((key.to_owned(), self.value(object.get(*field)?, &path.key(field))))
        };
        fields.iter().filter_map(entry).collect()
    }

    fn value(&self, value: &Value, path: &Path) -> Item {
        let kind = type_of(path);
        // A name can't be used before it is defined.
        if let Some(word) = self.short_form(value, kind).filter(|_| !path.overlaps(&Path::of("machines.names"))) {
            return Item::Text(word);
        }
        match (value, kind) {
            (Value::Null, Type::Machine) => Item::Word("null".to_owned()),
            (Value::Null, _) => Item::Word("off".to_owned()),
            (Value::Number(number), _)
                if kubernetes::name_of(path, field_of(path)).is_some_and(kubernetes::is_in_seconds)
                    && let Some(us) = number.as_u64().filter(|us| us.is_multiple_of(1_000_000)) =>
            {
                Item::Word((us / 1_000_000).to_string())
            }
            (Value::String(variant), _) if let Some(name) = kubernetes::name_of(path, variant) => {
                Item::Word(name.to_owned())
            }
            (Value::Object(count), Type::Choice(kubernetes::POD_COUNT))
                if let Some((variant, number)) = count.iter().next() =>
            {
                self.value(number, &path.key(variant))
            }
            (Value::Number(number), _) => {
                Item::Word(Unit::of(field_of(path)).write(number.as_i64().unwrap_or_default()))
            }
            (Value::Bool(flag), _) => Item::Word(flag.to_string()),
            // In a mapping, a role can't be taken for a custom name.
            (Value::String(role), Type::Machine) => Item::Map(vec![(role.clone(), Item::Word("null".to_owned()))]),
            (Value::String(text), _) => Item::Text(text.clone()),
            (Value::Array(items), _) => {
                Item::List(items.iter().enumerate().map(|(index, item)| self.value(item, &path.index(index))).collect())
            }
            (Value::Object(fields), _) if let Some(main) = self.main_value(fields, path) => main,
            (Value::Object(fields), _) => match fields.iter().next() {
                None if is_optional(path) => Item::Word("on".to_owned()),
                Some((name, Value::Object(options))) if matches!(kind, Type::Choice(_)) && options.is_empty() => {
                    Item::Word(name.clone())
                }
                _ => Item::Map(self.fields(fields, path)),
            },
        }
    }

    /// Returns the one value that stands for an option such as `rate_limit`, unless other fields of it are set.
    fn main_value(&self, fields: &Map<String, Value>, path: &Path) -> Option<Item> {
        let main = main_field(path).filter(|main| fields.keys().all(|field| field == main))?;
        Some(self.value(path.key(main).get(&self.document)?, &path.key(main)))
    }

    /// Returns a machine's name or an action's line, if it is read back as the same.
    fn short_form(&self, value: &Value, kind: Type) -> Option<String> {
        match kind {
            Type::Machine => {
                let target = json::deserialize(value).ok()?;
                Some(self.directory.name(target)).filter(|name| self.directory.find(name) == Some(vec![target]))
            }
            Type::Action => events::line(&[json::deserialize(value).ok()?], None, &self.directory),
            _ => None,
        }
    }
}
