//! Generates `docs/options.md` from the scenario's JSON Schema, which is generated from the types.

use std::collections::BTreeSet;
use std::fmt::{self, Write as _};

use serde_json::Value;

use crate::generated_page::assert_current;

const INTRODUCTION: &str = "\
This page lists every field of a scenario, with its default and the values that it accepts. Use it to look up a field. \
To learn how to write a scenario, start with [the scenario format](scenario-format.md).

The fields are listed under their JSON names, in which a suffix gives the unit. In YAML and with `--set`, you can \
[leave out the suffix](scenario-format.md#other-fields) and write the unit in the value:

| suffix | unit | in JSON | in YAML |
| --- | --- | --- | --- |
| `_us` | microseconds | `\"timeout_us\": 1500000` | `timeout: 1.5s` |
| `_permille` | thousandths | `\"read_permille\": 800` | `read: 80%` |
| `_ppm` | parts per million | `\"loss_ppm\": 5000` | `loss: 0.5%` |

The tables show times with units so that they are easier to read, but JSON needs a number of microseconds. In the \
column *values*, `1…20` is a range, `up to 8 × Zone` is a list of at most eight zones, and `2 × Target` is a pair. A \
default of `{}` is an object whose fields all have their own defaults. Indexes of machines, zones and shards count \
from 0, as they do in JSON.

The descriptions use a few terms of the lab:

- The *data system* is the database or cluster in `system`, and a *data node* is one of its machines that store data.
- A *manager* is a coordination service, etcd or ZooKeeper. Its servers are the *members* of an *ensemble*.
- A *worker* is a server behind a load balancer. In a `cluster`, the workers hold shards, and a shard's *owner* is \
the replica that accepts its writes.

The default timings are much slower than those of real systems, so that you can watch the messages. A scenario that \
names a [product](products.md), or uses [the YAML keys of a service](scenario-format.md#a-service), starts from other \
defaults than the ones shown here.
";

/// The units of time, longest first, in microseconds.
const UNITS: [(&str, i64); 6] =
    [("d", 86_400_000_000), ("h", 3_600_000_000), ("m", 60_000_000), ("s", 1_000_000), ("ms", 1_000), ("us", 1)];

/// The types that many fields share. Each has a top-level section at the end.
const SHARED: [&str; 2] = ["Action", "Target"];

fn entries(object: &Value) -> impl Iterator<Item = (&String, &Value)> {
    object.as_object().into_iter().flatten()
}

fn items(array: &Value) -> impl Iterator<Item = &Value> {
    array.as_array().into_iter().flatten()
}

fn description(schema: &Value) -> String {
    schema["description"].as_str().unwrap_or_default().split_whitespace().collect::<Vec<_>>().join(" ")
}

fn has_type(schema: &Value, name: &str) -> bool {
    schema["type"] == name
        || items(&schema["type"]).any(|other| other == name)
        || items(&schema["anyOf"]).any(|other| has_type(other, name))
}

/// Returns the name of the type that a field holds, also if it is optional or a list.
fn type_name(field: &Value) -> Option<&str> {
    let direct = field["$ref"].as_str().and_then(|to| to.strip_prefix("#/$defs/"));
    direct.or_else(|| ["/anyOf/0", "/items"].iter().find_map(|inner| type_name(field.pointer(inner)?)))
}

/// Formats a value of the field `name`.
fn literal(name: &str, value: &Value) -> String {
    match (value, value.as_i64()) {
        (_, Some(us)) if us != 0 && name.ends_with("_us") => {
            let (unit, length) = UNITS.iter().find(|(_, length)| us % length == 0).unwrap();
            format!("{}{unit}", us / length)
        }
        (Value::String(text), _) if !text.is_empty() => text.clone(),
        _ => value.to_string(),
    }
}

struct Page<'a> {
    types: &'a Value,
    /// The types that have a section, or will get one at the end.
    listed: BTreeSet<&'a str>,
    text: String,
}

impl<'a> Page<'a> {
    fn resolve(&self, field: &'a Value) -> &'a Value {
        type_name(field).map_or(field, |name| &self.types[name])
    }

    /// Returns the field's type, if that has fields or choices to list.
    fn section_of(&self, field: &'a Value) -> Option<&'a str> {
        type_name(field).filter(|name| ["properties", "oneOf"].iter().any(|key| self.types[name].get(key).is_some()))
    }

    /// Describes the values that a field takes.
    fn values(&self, name: &str, field: &'a Value) -> String {
        if let Some(item) = field.pointer("/prefixItems/0") {
            return format!("2 × {}", self.values(name, item));
        }
        if let Some(item) = field.get("items") {
            return format!("up to {} × {}", field["maxItems"], self.values(name, item));
        }
        if let Some(section) = self.section_of(field) {
            return format!("[{section}](#{})", section.to_lowercase());
        }
        if type_name(field).is_some() {
            return self.values(name, self.resolve(field));
        }
        match (field.get("maximum"), field.get("maxLength")) {
            (Some(most), _) => format!("{}…{}", literal(name, &field["minimum"]), literal(name, most)),
            (_, Some(most)) => format!("up to {most} characters"),
            _ if has_type(field, "boolean") && has_type(field, "integer") => "number or boolean".into(),
            _ if has_type(field, "boolean") => "boolean".into(),
            _ if has_type(field, "object") => "mapping".into(),
            _ => "text".into(),
        }
    }

    /// Formats a default. Of an object, it keeps only what differs from the defaults of the object's own fields.
    fn brief(&self, name: &str, field: &'a Value, value: &Value) -> String {
        let Value::Object(object) = value else { return literal(name, value) };
        let schema = self.resolve(field);
        let differences = object.iter().filter_map(|(name, value)| {
            let mut forms = std::iter::once(schema).chain(items(&schema["oneOf"]));
            let field = forms.find_map(|form| form["properties"].get(name)).unwrap();
            (field.get("default") != Some(value)).then(|| format!("{name}: {}", self.brief(name, field, value)))
        });
        format!("{{{}}}", differences.collect::<Vec<_>>().join(", "))
    }

    /// Returns a field's default, or `None` if the field is required.
    fn default(&self, owner: &Value, name: &str, field: &'a Value) -> Option<String> {
        if items(&owner["required"]).any(|required| required == name) {
            return None;
        }
        if let Some(value) = field.get("default") {
            return Some(format!("`{}`", self.brief(name, field, value)));
        }
        // The schema has no default for a field that is left out of the JSON while it is empty, or has its first choice.
        let empty = [("null", "null"), ("array", "[]"), ("boolean", "false"), ("integer", "0"), ("object", "{}")];
        let fits = |kind| has_type(field, kind) || has_type(self.resolve(field), kind);
        let first_choice = || self.resolve(field).pointer("/oneOf/0/const")?.as_str();
        let default = empty.iter().find(|(kind, _)| fits(kind)).map(|(_, value)| *value).or_else(first_choice);
        let default = default.or_else(|| fits("string").then_some(r#""""#));
        Some(format!("`{}`", default.expect("a default")))
    }

    fn write_fields(&mut self, schema: &'a Value) -> fmt::Result {
        writeln!(self.text, "| field | default | values | meaning |\n| --- | --- | --- | --- |")?;
        for (name, field) in entries(&schema["properties"]) {
            let default = self.default(schema, name, field).unwrap_or_else(|| "required".into());
            let values = self.values(name, field);
            writeln!(self.text, "| `{name}` | {default} | {values} | {} |", description(field))?;
        }
        Ok(())
    }

    fn write_choice(&mut self, choice: &'a Value) -> fmt::Result {
        let meaning = description(choice);
        let Some((name, content)) = entries(&choice["properties"]).next() else {
            return writeln!(self.text, "- `{}`: {meaning}", choice["const"].as_str().unwrap());
        };
        let (targets, others): (Vec<_>, Vec<_>) =
            entries(&content["properties"]).partition(|(_, field)| field["$ref"] == "#/$defs/Target");
        let mut takes: Vec<_> = targets.iter().map(|(name, _)| format!("[`{name}`](#target)")).collect();
        takes.extend(self.section_of(content).map(|_| self.values(name, content)));
        let takes = if takes.is_empty() { String::new() } else { format!(" ({})", takes.join(", ")) };
        writeln!(self.text, "- `{name}`{takes}: {meaning}")?;
        for (name, field) in others {
            let default = self.default(content, name, field).map_or_default(|it| format!(", default {it}"));
            let values = self.values(name, field);
            writeln!(self.text, "  - `{name}` ({values}{default}): {}", description(field))?;
        }
        Ok(())
    }

    /// Writes the section of a type that occurs at `path`, and those of the types in it.
    fn write_type(&mut self, name: &str, path: &str) -> fmt::Result {
        let schema = &self.types[name];
        let level = if path.contains('.') { "###" } else { "##" };
        let example = path.trim_start_matches('.');
        let place = if example.is_empty() { String::new() } else { format!(" Example path: `{example}`.") };
        writeln!(self.text, "\n{level} {name}\n\n{}{place}\n", description(schema))?;
        if schema.get("properties").is_some() {
            self.write_fields(schema)?;
        }
        items(&schema["oneOf"]).try_for_each(|choice| self.write_choice(choice))?;
        self.write_inner_types(schema, &format!("{path}."))
    }

    fn write_inner_types(&mut self, schema: &'a Value, prefix: &str) -> fmt::Result {
        let forms = std::iter::once(schema).chain(items(&schema["oneOf"]));
        for (name, field) in forms.flat_map(|form| entries(&form["properties"])) {
            // A list can have a name of its own.
            let section = self.section_of(field).or_else(|| self.section_of(self.resolve(field)));
            if let Some(section) = section.filter(|section| self.listed.insert(section)) {
                self.write_type(section, &format!("{prefix}{name}"))?;
            }
            // A choice's own fields have no named type.
            self.write_inner_types(field, &format!("{prefix}{name}."))?;
        }
        Ok(())
    }
}

#[test]
fn the_page_of_options_is_current() -> fmt::Result {
    let schema: Value = serde_json::from_str(include_str!("../../docs/scenario.schema.json")).unwrap();
    let text = format!("{INTRODUCTION}\n## Top-level fields\n\n");
    let mut page = Page { types: &schema["$defs"], listed: SHARED.into(), text };
    page.write_fields(&schema)?;
    page.write_inner_types(&schema, "")?;
    SHARED.iter().try_for_each(|name| page.write_type(name, ""))?;
    assert_current("options", "Options", "scenario.schema.json", &page.text);
    Ok(())
}
