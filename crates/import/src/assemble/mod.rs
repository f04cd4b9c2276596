//! Joins the parts into one system, by writing its YAML form.

mod counts;
mod data;
mod front;
mod roles;
mod settings;

use ha_lab_engine::scenario::products::Product;
use ha_lab_engine::scenario::{self, Scenario};
use serde_json::{Map, Value as Json, json};

use self::roles::Roles;
use self::settings::{Lists, Settings};
use crate::names::Namer;
use crate::part::Part;
use crate::report::{NodeCount, Note};
use crate::{Import, ImportError, Options, Problem};

/// A scenario that is being written.
#[derive(Default)]
struct Writer {
    /// The top-level keys of the YAML form.
    keys: Map<String, Json>,
    lists: Lists,
    namer: Namer,
    sentinels: Option<NodeCount>,
}

pub(crate) fn assemble(
    parts: Vec<Part>,
    files: Vec<(String, Option<&'static Product>)>,
    options: &Options,
) -> Result<Import, ImportError> {
    // The import keeps the parts as written, so that `Import::with` adjusts them again.
    let mut adjusted = parts.clone();
    adjusted.iter_mut().for_each(crate::read::adjust);
    let attempt = |without_names: bool| {
        let mut writer = Writer::default();
        writer.namer.is_off = without_names;
        let nodes = writer.system(&adjusted, options)?;
        Ok::<_, ImportError>((writer.scenario()?, nodes, writer))
    };
    // A name may clash with one that the lab gives to another machine.
    let (scenario, nodes, Writer { lists, namer, sentinels, .. }) = attempt(false).or_else(|_| attempt(true))?;
    let Lists { used, assumed, unmodelled, mut notes } = lists;
    notes.extend((namer.replaced > 0).then_some(Note::Renamed(namer.replaced)));
    let choices = parts.iter().filter_map(|part| part.choice.clone()).filter(|choice| choice.names.len() > 1).collect();
    Ok(Import {
        scenario,
        files,
        nodes,
        sentinels,
        choices,
        used,
        assumed,
        unmodelled,
        notes,
        parts,
        options: options.clone(),
    })
}

impl Writer {
    /// Writes all tiers, and returns the number of nodes of the last one.
    fn system(&mut self, parts: &[Part], options: &Options) -> Result<NodeCount, ImportError> {
        let roles = Roles::of(parts, &mut self.lists.notes)?;
        self.keys.insert("title".into(), roles.title().into());
        let front = self.front(&roles, options.nodes.filter(|_| roles.database.is_none()))?;
        let data = roles.database.as_ref().map(|database| self.database(database, &roles, options)).transpose()?;
        if options.sentinels.is_some() && self.sentinels.is_none() {
            return Err(Problem::NoSentinels.into());
        }
        Ok(data.or(front).expect("a system has a database, backends or keepalived nodes"))
    }

    fn scenario(&self) -> Result<Scenario, ImportError> {
        // JSON values are valid YAML, and their quotes keep every name a text.
        let lines: Vec<String> = self.keys.iter().map(|(key, value)| format!("{key}: {value}")).collect();
        scenario::read(&lines.join("\n")).map_err(|error| Problem::Scenario(error).into())
    }

    /// Returns the value of a `nodes` key: the names, or else the number.
    fn nodes(&mut self, written: &[Option<String>], count: usize, stem: &str) -> Json {
        self.namer.names(written, count, stem).map_or(count.into(), Json::from)
    }
}

/// Returns the block of a product, with its nodes and settings.
fn block(product: &Product, nodes: Json, settings: Settings) -> Json {
    let mut block = json!({ "product": product.name });
    block["nodes"] = nodes;
    for (name, value) in settings {
        block[name] = value.into();
    }
    block
}
