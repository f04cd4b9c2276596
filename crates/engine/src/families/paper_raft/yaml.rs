//! `product: raft` in the key `database`: the servers, their logs, and the other options.

use ha_lab_typed::Path;
use ha_lab_typed::yaml::{Content, Entry, Node};
use serde_json::{Value, json};

use super::{PaperRaft, read_log};
use crate::scenario::yaml::compile::Compiler;
use crate::scenario::yaml::machines::Directory;
use crate::scenario::yaml::mistake::{MistakeKind, summary};
use crate::scenario::yaml::tier::{Nodes, options_path};
use crate::scenario::yaml::values::field_named;
use crate::scenario::yaml::write::{Entries, Item, take_nodes};
use crate::scenario::{NameOf, Scenario, Target};

/// The name of the product, and of the system in JSON.
const RAFT: &str = "raft";
const OWN_KEYS: [&str; 6] = ["product", "type", "nodes", "servers", "logs", "without"];
const DEFAULT_NAMES: [&str; 7] = ["S1", "S2", "S3", "S4", "S5", "S6", "S7"];

fn own<'a>(entries: &'a [Entry], names: &[&str]) -> Option<&'a Entry> {
    entries.iter().find(|entry| field_named(&entry.key, &OWN_KEYS).is_some_and(|name| names.contains(&name)))
}

impl Compiler {
    /// Whether the value of `database` chooses the paper's Raft, or changes the one that the document has.
    pub(in crate::families) fn means_paper_raft(&self, value: &Node) -> bool {
        let short = (value.text().is_some() && !Nodes::is_meant(value)).then_some(value);
        let named = own(value.entries().unwrap_or_default(), &["product", "type"]).map(|entry| &entry.value);
        match named.or(short) {
            Some(name) => summary(name).eq_ignore_ascii_case(RAFT),
            None => self.scenario().paper_raft().is_some(),
        }
    }

    pub(in crate::families) fn paper_raft(&mut self, Entry { line, key, value, .. }: &Entry) -> Option<()> {
        let (path, entries) = (options_path(RAFT), value.entries().unwrap_or_default());
        let is_new = self.scenario().paper_raft().is_none();
        self.set(&path, json!({}));
        let short = Nodes::is_meant(value).then_some((key.as_str(), value));
        let mut nodes = match own(entries, &["nodes", "servers"]).map(|it| (it.key.as_str(), &it.value)).or(short) {
            Some((key, nodes)) => Some(self.check(nodes.line, Nodes::read(key, nodes, Target::Node))?),
            None => None,
        };
        let logs = own(entries, &["logs"]);
        if let Some(Entry { line, key, value, .. }) = logs.filter(|_| nodes.is_none()) {
            nodes = Some(self.check(*line, Nodes::of_keys(key, value).ok_or_else(|| logs_usage(value)))?);
        }
        if let Some(nodes) = &nodes {
            self.set_count(&path.key("servers"), nodes, 0)?;
        }
        self.name_servers(key, *line, is_new);
        if let Some(logs) = logs {
            self.logs(logs, &path.key("logs"))?;
        }
        if let Some(Entry { key, value, .. }) = own(entries, &["without"]) {
            let rules =
                if let Content::List(items) = &value.content { &items[..] } else { std::slice::from_ref(value) };
            let path = path.key("without");
            let given = rules.iter().filter(|rule| !rule.is_null()).enumerate();
            let rules: Value = given.filter_map(|(index, rule)| self.value(key, rule, &path.index(index))).collect();
            self.set(&path, rules);
        }
        let options = self.fields(entries.iter().filter(|entry| field_named(&entry.key, &OWN_KEYS).is_none()), &path);
        self.set(&path, options);
        Some(())
    }

    /// Gives the paper's names to the servers that have none, and drops the names of those that are gone.
    fn name_servers(&mut self, key: &str, line: usize, is_new: bool) {
        let scenario = self.scenario();
        let (servers, mut names) = (scenario.layout().data.len() as u8, scenario.machines.names);
        names.retain(|named| matches!(named.on, Target::Node(index) if index < servers));
        self.set(&Path::of("machines.names"), crate::scenario::to_value(&names));
        let unnamed = (0..servers).filter(|index| names.iter().all(|named| named.on != Target::Node(*index)));
        let added: Vec<_> =
            unnamed.map(|index| (Target::Node(index), DEFAULT_NAMES[usize::from(index)], line)).collect();
        if is_new || !names.is_empty() {
            self.rename(key, &added);
        }
        self.directory = Directory::of(&self.scenario());
    }

    /// Reads a mapping from the servers' names to their entries' terms.
    fn logs(&mut self, Entry { line, value, .. }: &Entry, path: &Path) -> Option<()> {
        let mut logs = vec![Vec::new(); self.scenario().layout().data.len()];
        for Entry { line, key, value, .. } in self.check(*line, value.entries().ok_or_else(|| logs_usage(value)))? {
            let server = self.directory.one("logs", key).and_then(|target| match target {
                Target::Node(index) if usize::from(index) < logs.len() => Ok(usize::from(index)),
                _ => Err(self.directory.unknown(key)),
            });
            let server = self.check(*line, server)?;
            let text = match &value.content {
                Content::List(terms) => terms.iter().map(summary).collect::<Vec<_>>().join(" "),
                _ if value.is_null() => String::new(),
                _ => summary(value).to_owned(),
            };
            let usage = |_| MistakeKind::Usage { found: format!("{key}: {text}"), example: format!("{key}: 1 1 2") };
            logs[server] = self.check(*line, read_log(&text).map_err(usage))?;
            self.record(&path.index(server), *line, key, &text);
        }
        self.set(path, json!(logs));
        Some(())
    }
}

fn logs_usage(value: &Node) -> MistakeKind {
    MistakeKind::Usage { found: format!("logs: {}", summary(value)), example: "logs: {S1: 1 1 2, S2: 1 1}".to_owned() }
}

/// Writes the product, and the servers with their logs.
pub(in crate::families) fn entries(scenario: &Scenario, raft: &PaperRaft, names: &mut &[NameOf]) -> Entries {
    let terms = |log: &Vec<u32>| match log.iter().map(u32::to_string).collect::<Vec<_>>().join(" ") {
        terms if terms.is_empty() => Item::List(Vec::new()),
        terms => Item::Word(terms),
    };
    let (key, servers) = match take_nodes(names, raft.servers, Target::Node) {
        Item::List(_) if raft.logs.len() == usize::from(raft.servers) => {
            let logs = scenario.machines.names.iter().zip(&raft.logs);
            ("logs", Item::Block(logs.map(|(named, log)| (named.name.clone(), terms(log))).collect()))
        }
        nodes => ("nodes", nodes),
    };
    vec![("product".to_owned(), Item::Word(RAFT.to_owned())), (key.to_owned(), servers)]
}
