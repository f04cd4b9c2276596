//! Lists of names where the format has a number: `sentinels: [S1, S2]`, `clients: [C1, C2]`, `nofailover: [n4]` and
//! `backup: [spare]`. Also the default names that such names displace.

use ha_lab_systems::ha::Part;
use ha_lab_systems::ha::inspect::short_name;
use ha_lab_typed::Path;
use ha_lab_typed::yaml::{Content, Entry};

use super::compile::Compiler;
use super::machines::{Directory, normalized};
use super::mistake::{Unsupported, summary};
use super::tier::Nodes;
use super::values::field_named;
use crate::scenario::Target;
use crate::scenario::products::{Product, Unit};

/// Returns a tier's entries, with Kafka's words for the numbers of its machines replaced by the lab's.
pub(super) fn with_lab_keys(entries: &[Entry], product: Option<&Product>) -> Vec<Entry> {
    let mut entries = entries.to_vec();
    for entry in entries.iter_mut().filter(|_| product.is_some_and(|product| product.name == "kafka")) {
        match &*normalized(&entry.key) {
            "brokers" => "nodes".clone_into(&mut entry.key),
            "controllers" => "members".clone_into(&mut entry.key),
            _ => {}
        }
    }
    entries
}

impl Compiler {
    /// Replaces each list of names among a product's entries by their number, and names the machines.
    pub(super) fn count_names(&mut self, entries: &mut [Entry], product: &Product, nodes: Option<&Nodes>) {
        for entry in entries {
            let key = product.setting(&entry.key).map_or(&*entry.key, |setting| &setting.name);
            if product.setting(key).is_some_and(|setting| setting.unit == Unit::Nodes) {
                if let Some(text) = node_set(entry, nodes, product.typical_nodes()) {
                    entry.value.content = Content::Plain(text);
                }
                continue;
            }
            let count = match key {
                "sentinels" => self.name_machines(entry, Target::Sentinel),
                "etcd_members" => self.name_machines(entry, Target::Member),
                "members" if product.name == "kafka" => self.name_machines(entry, Target::Member),

                _ => None,
            };
            if let Some(count) = count {
                entry.value.content = Content::Plain(count.to_string());
            }
        }
    }

    /// Replaces the names of a load balancer's backup servers by their number. The lab's backups are the last servers.
    pub(super) fn count_backups(&mut self, entries: &mut [Entry]) -> Option<()> {
        for entry in entries.iter_mut().filter(|entry| field_named(&entry.key, &["backup", "backups"]).is_some()) {
            let names = match Nodes::read(&entry.key, &entry.value, Target::Node) {
                Ok(listed) if listed.names.is_empty() && entry.value.text().is_some() => continue,
                Ok(listed) => listed.names.iter().map(|(_, name, _)| *name).collect(),
                Err(_) => vec![summary(&entry.value)],
            };
            let scenario = self.scenario();
            let (directory, layout) = (Directory::of(&scenario), scenario.layout());
            // A single word that names no machine is a mistyped number, which the setting reports.
            if matches!(names[..], [word] if entry.value.text().is_some() && directory.find(word).is_none()) {
                continue;
            }
            let servers = if layout.is_pool() { &layout.data } else { &layout.service.apps };
            let servers: Vec<_> = servers.iter().map(|machine| Target::of(&layout, *machine)).collect();
            let mut backups = Vec::new();
            for name in names {
                let server = self.check(entry.line, directory.one(&entry.key, name))?;
                let no_server = || Unsupported::BackupIsNoServer(directory.name(server)).into();
                backups.push(
                    self.check(entry.line, Some(server).filter(|it| servers.contains(it)).ok_or_else(no_server))?,
                );
            }
            let mut ordered = servers.clone();
            ha_lab_systems::sort::by_key(&mut ordered, |server| usize::from(backups.contains(server)));
            if ordered != servers {
                let names: Vec<_> = ordered.iter().map(|server| directory.name(*server)).collect();
                return self.check(entry.line, Err(Unsupported::BackupsNotLast(names.join(", ")).into()));
            }
            let count = servers.iter().filter(|server| backups.contains(server)).count();
            entry.value.content = Content::Plain(count.to_string());
        }
        Some(())
    }

    fn name_machines(&mut self, Entry { key, value, .. }: &Entry, machine: fn(u8) -> Target) -> Option<usize> {
        let machines = Nodes::read(key, value, machine).ok().filter(|machines| !machines.names.is_empty())?;
        self.rename(key, &machines.names);
        Some(machines.count)
    }

    /// Compiles a list of client groups.
    pub(super) fn client_groups(&mut self, Entry { line, key, value, .. }: &Entry) -> Option<()> {
        let groups = self.check(*line, Nodes::read(key, value, Target::ClientGroup))?;
        self.set_count(&Path::of("clients.sites"), &groups, 0)
    }

    /// Renames each machine whose default name the author has given to another: with a node `p1`, the proxy becomes `proxy1`.
    pub(super) fn free_default_names(&mut self) {
        let scenario = self.scenario();
        let (names, layout) = (&scenario.machines.names, scenario.layout());
        for (machine, part) in layout.parts() {
            let (on, default) = (Target::of(&layout, machine), short_name(part));
            let is_displaced = names.iter().all(|named| named.on != on)
                && names.iter().any(|named| named.name.eq_ignore_ascii_case(&default));
            let is_free = |name: &String| !names.iter().any(|named| named.name.eq_ignore_ascii_case(name));
            if is_displaced && let Some(name) = Directory::of(&scenario).long_name(on).filter(is_free) {
                self.rename("names", &[(on, &name, 1)]);
            }
        }
    }
}

/// Returns the nodes that an entry names, as a table reads them: the number of the last ones, or else their letters.
fn node_set(entry: &Entry, nodes: Option<&Nodes>, typical: usize) -> Option<String> {
    let listed = match Nodes::read(&entry.key, &entry.value, Target::Node) {
        Ok(listed) if listed.names.is_empty() => return None,
        Ok(listed) => listed.names.iter().map(|(_, name, _)| *name).collect(),
        Err(_) => vec![summary(&entry.value)],
    };
    let count = nodes.map_or(typical, |nodes| nodes.count);
    let is_listed = |index: usize| {
        let custom = nodes.and_then(|nodes| nodes.names.get(index)).map(|(_, name, _)| (*name).to_owned());
        let name = custom.unwrap_or_else(|| short_name(Part::Data(index as u8)));
        listed.iter().any(|listed| listed.eq_ignore_ascii_case(&name))
    };
    let found: Vec<usize> = (0..count).filter(|index| is_listed(*index)).collect();
    let first = found.first().filter(|_| found.len() == listed.len())?;
    let letters = || found.iter().map(|index| short_name(Part::Data(*index as u8))).collect::<Vec<_>>().join(" ");
    Some(if first + found.len() == count { found.len().to_string() } else { letters() })
}
