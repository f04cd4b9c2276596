//! Writes a scenario as short YAML.
//!
//! The short forms come first: the product, its settings and the names. The reader then says what they amount to, and whatever
//! still differs is written field by field. So a short form may be approximate, and the text is exact nevertheless.

mod events;
mod text;

use ha_lab_typed::{Path, json, yaml};
use serde_json::{Map, Value};

use self::text::Item;
use super::compile::Compiler;
use super::machines::Directory;
use super::schedule::implied_until_us;
use super::schema::{Type, is_optional, names_in, type_of};
use super::tier::{kind_of, node_field, options_path};
use super::units::{Unit, field_of, short_key};
use crate::scenario::products::{Product, product};
use crate::scenario::timings::merge;
use crate::scenario::{DataPath, MAX_BYTES, Scenario, Setup, Target, Text, add_omitted_options, to_value};

type Entries = Vec<(String, Item)>;

/// Returns a valid scenario as YAML that has only what differs from the defaults, or from its product's defaults.
///
/// ```
/// use ha_lab_engine::scenario::{read, to_yaml};
///
/// let text = "database:\n  product: patroni\n  nodes: [pg1, pg2]\n  ttl: 40s\nevents:\n  - 15s: kill etcd for 30s\n";
/// assert_eq!(to_yaml(&read(text).unwrap()), text);
/// ```
pub fn to_yaml(scenario: &Scenario) -> String {
    let writer = Writer { directory: Directory::of(scenario) };
    let product = scenario.product.as_deref().and_then(product);
    let (tier, mut settings, names) = system(scenario, product);
    let head = |settings: &Entries| {
        let names = (!names.is_empty()).then(|| ("names".to_owned(), Item::Map(names.clone())));
        [(tier.to_owned(), Item::Block(settings.clone()))].into_iter().chain(names).collect::<Entries>()
    };
    let compiled = compile(&head(&settings));
    let base = compiled.scenario();

    let mut wanted =
        Scenario { title: Text::default(), story: Text::default(), until_us: base.until_us, ..scenario.clone() };
    wanted.faults.scheduled.clear();
    let mut rest = difference(&compiled.document, &wanted);
    if scenario.until_us != implied_until_us(base.until_us, &scenario.faults.scheduled) {
        rest["until_us"] = scenario.until_us.into();
    }
    let kind = kind_of(&base.system);
    if let Some(Value::Object(options)) = options_path(kind).get(&rest) {
        let entries = writer.fields(options, &options_path(kind));
        let is_taken = |key: &str| {
            settings.iter().any(|(other, _)| other == key)
                || product.is_some_and(|product| product.setting(key).is_some())
        };
        if !entries.iter().any(|(key, _)| is_taken(key)) {
            settings.extend(entries);
            Path::of("system").remove(&mut rest);
        }
    }

    let mut entries: Entries = translated("title", &scenario.title).into_iter().collect();
    entries.extend(head(&settings));
    let rest = rest.as_object().map(|rest| writer.fields(rest, &Path::default())).unwrap_or_default();
    entries.extend(rest.into_iter().map(|(key, item)| (key, item.into_block())));
    if !scenario.faults.scheduled.is_empty() {
        entries.push(("events".to_owned(), Item::Lines(events::write(&scenario.faults.scheduled, &writer))));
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

/// Returns the tier's key, its entries, and the entries of `names`.
fn system(scenario: &Scenario, product: Option<&Product>) -> (&'static str, Entries, Entries) {
    let (document, kind) = (to_value(scenario), kind_of(&scenario.system));
    let count = node_field(&scenario.system).map_or(1, |(_, count, others)| count + others);
    let mut entries = Entries::new();
    let mut add = |key: &str, item| entries.push((key.to_owned(), item));
    // A scenario may have a product's words without its kind of system.
    let is_deployment =
        |product: &Product| product.describes(&document) && product.node_range().contains(&count.into());
    let has_nodes = product.is_none_or(is_deployment);
    match (product, &scenario.system) {
        (Some(product), _) => add("product", Item::Word(product.name.clone())),
        (None, Setup::Cluster(cluster)) => {
            add("type", Item::Word(kind.to_owned()));
            if cluster.data == DataPath::ThroughTheLog {
                add("data", Item::Word("through_the_log".to_owned()));
            }
        }
        _ => {}
    }
    let mut names = &scenario.machines.names[..];
    match names.split_at_checked(count.into()) {
        _ if !has_nodes => names = &[],
        Some((nodes, others)) if nodes.iter().zip(0..).all(|(named, index)| named.on == Target::Node(index)) => {
            add("nodes", Item::List(nodes.iter().map(|named| Item::Text(named.name.clone())).collect()));
            names = others;
        }
        _ => add("nodes", Item::Word(count.to_string())),
    }
    if let Some(product) = product.filter(|_| has_nodes) {
        for (name, value) in product.changed_settings(&document) {
            add(name, Item::Word(value));
        }
    }
    // The tier alone may not have every machine that is named.
    let tier = if kind == "pool" { "pool" } else { "database" };
    let known = compile(&[(tier.to_owned(), Item::Block(entries.clone()))]).directory.without_custom_names();
    let defaults = Directory::of(scenario).without_custom_names();
    let names = names.iter().map(|named| (defaults.name(named.on), named));
    let names = names.filter(|(key, named)| known.find(key) == Some(vec![named.on]));
    (tier, entries, names.map(|(key, named)| (key, Item::Text(named.name.clone()))).collect())
}

/// Returns the fewest fields that turn the document `base` into the scenario.
fn difference(base: &Value, scenario: &Scenario) -> Value {
    let mut patch = to_value(scenario);
    add_omitted_options(&mut patch);
    let is_enough = |patch: &Value| {
        let mut document = base.clone();
        merge(patch, &mut document, &Path::default());
        json::deserialize::<Scenario>(&document).is_ok_and(|merged| merged == *scenario)
    };
    prune(&mut patch, &Path::default(), &is_enough);
    patch
}

/// Removes every field below `path` without which the patch is still enough.
fn prune(patch: &mut Value, path: &Path, is_enough: &dyn Fn(&Value) -> bool) {
    let children: Vec<Path> = match path.get(patch) {
        Some(Value::Object(fields)) => fields.keys().map(|key| path.key(key)).collect(),
        Some(Value::Array(items)) => {
            return (0..items.len()).for_each(|index| prune(patch, &path.index(index), is_enough));
        }
        _ => return,
    };
    for child in children {
        let mut smaller = patch.clone();
        child.remove(&mut smaller);
        if is_enough(&smaller) {
            *patch = smaller;
        } else {
            prune(patch, &child, is_enough);
        }
    }
}

/// Writes JSON values with units and names.
struct Writer {
    directory: Directory,
}

impl Writer {
    /// Writes an object's fields, in the order of the format.
    fn fields(&self, object: &Map<String, Value>, path: &Path) -> Entries {
        let fields = names_in(path);
        let entry = |field: &&'static str| {
            Some((short_key(field, fields).to_owned(), self.value(object.get(*field)?, &path.key(field))))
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
            (Value::Object(fields), _) => match fields.iter().next() {
                None if is_optional(path) => Item::Word("on".to_owned()),
                Some((name, Value::Object(options))) if matches!(kind, Type::Choice(_)) && options.is_empty() => {
                    Item::Word(name.clone())
                }
                _ => Item::Map(self.fields(fields, path)),
            },
        }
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
