//! Reads Patroni's `patroni.yml`, and the output of `patronictl show-config`.

mod servers;

use ha_lab_systems::sort;
use ha_lab_typed::yaml::{Content, Node};
use ha_lab_typed::{self as typed, Quantity};

use super::syntax::{self, Blocks, indent, key};
use super::{DatabaseNote, note};
use crate::document::Document;
use crate::part::{Machines, Part};
use crate::patch::Operation;
use crate::read::Context;
use crate::report::{CountSource, Note, Place};
use crate::source::Source;
use crate::template::{self, Value};
use crate::{DefectKind, Doubt, ImportError};

/// The dynamic settings that are modelled.
const SETTINGS: [&str; 10] = [
    "ttl",
    "loop_wait",
    "retry_timeout",
    "failsafe_mode",
    "primary_start_timeout",
    "maximum_lag_on_failover",
    "synchronous_mode",
    "synchronous_mode_strict",
    "synchronous_node_count",
    "pause",
];
const APPLY_DELAY: &str = "recovery_min_apply_delay";
const TIMINGS: [&str; 3] = ["ttl", "loop_wait", "retry_timeout"];
/// The dynamic settings that affect failover, unless they are off.
const UNMODELLED: [&str; 6] = [
    "primary_stop_timeout",
    "master_stop_timeout",
    "primary_race_backoff",
    "maximum_lag_on_syncnode",
    "check_timeline",
    "standby_cluster",
];
/// The sections that choose a DCS other than etcd, with its name.
const OTHER_DCS: [(&str, &str); 5] = [
    ("consul", "Consul"),
    ("zookeeper", "ZooKeeper"),
    ("exhibitor", "ZooKeeper"),
    ("kubernetes", "Kubernetes"),
    ("raft", "Raft"),
];

/// The variables of Patroni and Spilo that list etcd's endpoints.
const ETCD_VARIABLES: [&str; 10] = [
    "PATRONI_ETCD3_HOSTS",
    "PATRONI_ETCD_HOSTS",
    "PATRONI_ETCD3_HOST",
    "PATRONI_ETCD_HOST",
    "PATRONI_ETCD3_URL",
    "PATRONI_ETCD_URL",
    "ETCD3_HOSTS",
    "ETCD_HOSTS",
    "ETCD3_HOST",
    "ETCD_HOST",
];

pub(super) fn score(source: &Source) -> usize {
    let keys = || source.text.lines().filter_map(key);
    let sections = syntax::distinct(&["scope", "restapi", "bootstrap", "dcs", "postgresql"], keys());
    let own = syntax::distinct(&["restapi", "dcs", "loop_wait", "maximum_lag_on_failover", "nofailover"], keys());
    let settings = syntax::distinct(&SETTINGS, keys());
    let at_top = syntax::distinct(&SETTINGS, source.text.lines().filter(|line| indent(line) == 0).filter_map(key));
    let is_patroni =
        own > 0 && sections >= 2 || at_top >= 2 || own > 0 && settings >= 2 && keys().any(|key| key == "patroni");
    if is_patroni && !syntax::is_lab_file(source) { sections + own + settings } else { 0 }
}

pub(super) fn read(sources: &[&Source], context: &Context<'_>) -> Result<Vec<Part>, ImportError> {
    let mut files = Vec::new();
    for source in sources {
        files.push(File { source, document: Document::parse(source, &["restapi", "bootstrap", "dcs", "loop_wait"])? });
    }
    // The running configuration overrides the one that the cluster was created with.
    sort::by_key(&mut files, File::is_local);
    let mut part = Part::new("patroni");
    let others = keep_one_cluster(&mut files, &context.options.pick, &mut part);
    let is_running = files.first().is_some_and(|file| !file.is_local());
    for file in &files {
        if file.is_local() {
            file.read_local(is_running, &mut part);
        } else {
            file.read_dynamic(&file.document.root, &mut part);
        }
        if let Some(line) = file.document.generated.first() {
            note(&mut part, DatabaseNote::Generated(file.source.place(*line)));
        }
    }
    read_nodes(&files, &mut part);
    servers::read(&files, &others, &mut part);
    read_spilo_defaults(&files, &mut part);
    if let Some(pause) = part.get("pause").filter(|pause| pause.value.text().is_some_and(is_true)) {
        part.defect(DefectKind::Paused, pause.place.clone(), None);
    }
    part.is_partial = !is_running
        && files.iter().all(|file| {
            file.get(&["bootstrap"]).or_else(|| file.get(&["dcs"])).is_none() && file.source.member.is_none()
        });
    part.is_partial |= files.iter().any(|file| !file.document.generated.is_empty());
    syntax::note_conditions(&mut part, sources);
    Ok(vec![part])
}

/// Keeps the nodes of the cluster that the user picked, or else of the largest. Returns the other nodes.
fn keep_one_cluster<'a>(files: &mut Vec<File<'a>>, pick: &[String], part: &mut Part) -> Vec<File<'a>> {
    let clusters: Vec<String> = files.iter().filter_map(File::cluster).collect();
    let mut names = clusters.clone();
    sort::by(&mut names, Ord::cmp);
    names.dedup();
    let size = |at: &usize| clusters.iter().filter(|name| **name == names[*at]).count();
    let Some(largest) = (0..names.len()).rev().max_by_key(size).filter(|_| names.len() > 1) else { return Vec::new() };
    let chosen = &names[part.choose(names.clone(), pick, largest)];
    files.extract_if(.., |file| file.cluster().is_some_and(|name| name != *chosen)).collect()
}

/// Adds the one value in the template of Spilo's `configure_spilo.py` that isn't Patroni's default.
fn read_spilo_defaults(files: &[File<'_>], part: &mut Part) {
    const NAME: &str = "maximum_lag_on_failover";
    let is_spilo = |file: &File<'_>| file.source.member.as_ref().is_some_and(|member| member.image.contains("spilo"));
    if files.iter().all(is_spilo) && part.get(NAME).is_none() {
        part.set(NAME, "33554432", Place::new(&files[0].source.name, 0));
    }
}

struct File<'a> {
    source: &'a Source,
    document: Document,
}

impl File<'_> {
    fn get(&self, path: &[&str]) -> Option<&Node> {
        path.iter().try_fold(&self.document.root, |node, key| node.get(key))
    }

    /// Whether this is a node's file, and not the dynamic configuration.
    fn is_local(&self) -> bool {
        self.source.member.is_some()
            || ["bootstrap", "dcs", "restapi", "scope", "name", "etcd", "etcd3"]
                .iter()
                .any(|key| self.get(&[key]).is_some())
    }

    /// Returns the first of these variables that the node's container has. Variables override the file.
    fn variable(&self, names: &[&str]) -> Option<(&str, Place)> {
        let member = self.source.member.as_ref()?;
        let variable =
            names.iter().find_map(|name| member.variables.iter().rfind(|variable| variable.name == *name))?;
        // Patroni itself reads only the variables with its prefix.
        let is_read = variable.name.starts_with("PATRONI_") || member.image.contains("spilo");
        let place = variable.place.doubted((!is_read).then_some(Doubt::Untraced));
        Some((&variable.value, Place { source: self.source.id, ..place }))
    }

    /// Returns the name of the node's cluster, if it is known. Nodes with their own Raft group are a cluster of their own.
    fn cluster(&self) -> Option<String> {
        let by_variable = self.variable(&["PATRONI_SCOPE"]).map(|(scope, _)| scope.to_owned());
        let scope = by_variable.or_else(|| self.document.text(self.get(&["scope"])?))?;
        let addresses = ["PATRONI_RAFT_SELF_ADDR", "PATRONI_RAFT_PARTNER_ADDRS"].map(|name| self.variable(&[name]));
        let hosts = addresses
            .iter()
            .flatten()
            .flat_map(|(list, _)| list.split(','))
            .map(|address| crate::names::host(address.trim_matches([' ', '\'', '"'])));
        let name = hosts.min().map_or_else(|| scope.clone(), |first| format!("{scope}/{first}"));
        (!template::has_variable(&name)).then_some(name)
    }

    fn read_dynamic(&self, section: &Node, part: &mut Part) {
        for name in TIMINGS {
            if let Some(node) = section.get(name).filter(|node| node.text().is_some_and(has_unit)) {
                let (place, text) = (self.source.place(node.line), node.text().unwrap_or_default());
                let seconds = text.strip_suffix('s').filter(|number| number.parse::<u32>().is_ok());
                let fix = seconds
                    .map(|value| (place.clone(), Operation::Value { key: name.into(), skip: 0, value: value.into() }));
                return part.defect(DefectKind::TimingUnit(name), place, fix);
            }
        }
        if let Some(first) = section.entries().and_then(<[_]>::first) {
            part.anchor(&first.key, self.source.place(first.line));
        }
        for name in SETTINGS {
            let old_name = || section.get("master_start_timeout").filter(|_| name == "primary_start_timeout");
            let Some(node) = section.get(name).or_else(old_name) else { continue };
            let Some(text) = self.document.text(node) else { continue };
            if has_unit(&text) {
                part.stated.push((name, self.source.place(node.line)));
                part.defect(DefectKind::Unit(name), self.source.place(node.line), None);
            } else {
                part.set(name, &text, self.source.place(node.line));
            }
        }
        for entry in section.entries().unwrap_or_default() {
            if let Some(name) = UNMODELLED.iter().find(|name| **name == entry.key && is_on(&entry.value)) {
                part.leave_out(name, self.source.place(entry.line));
            }
        }

        self.read_postgresql(section, part);
        if let Some(postgresql) = section.get("postgresql") {
            self.read_wal_retention(postgresql, part);
        }
    }

    fn read_postgresql(&self, section: &Node, part: &mut Part) {
        let Some(postgresql) = section.get("postgresql") else { return };
        if let Some(node) = postgresql.get("use_pg_rewind").filter(|node| is_on(node)) {
            part.leave_out("use_pg_rewind", self.source.place(node.line));
        }
        let parameter = |name| postgresql.get("parameters").and_then(|parameters| parameters.get(name));
        self.set("synchronous_commit", parameter("synchronous_commit"), part);
        for name in ["synchronous_standby_names", "max_slot_wal_keep_size"] {
            if let Some(node) = parameter(name).filter(|node| is_on(node) && node.text() != Some("")) {
                part.leave_out(name, self.source.place(node.line));
            }
        }
    }

    /// Reads how much WAL the primary keeps, which only the dynamic configuration decides.
    fn read_wal_retention(&self, postgresql: &Node, part: &mut Part) {
        let Some(use_slots) = postgresql.get("use_slots").filter(|node| !is_on(node)) else { return };
        self.set("use_slots", Some(use_slots), part);
        let parameter = |name| postgresql.get("parameters").and_then(|parameters| parameters.get(name));
        // Before PostgreSQL 13, the size was a number of segments of 16 MB.
        if let Some(node) = parameter("wal_keep_segments")
            && let Some(segments) = node.text().and_then(|text| text.parse::<u32>().ok())
        {
            part.set("wal_keep_size", &format!("{}MB", u64::from(segments) * 16), self.source.place(node.line));
        }
        self.set("wal_keep_size", parameter("wal_keep_size"), part);
    }

    fn set(&self, name: &'static str, node: Option<&Node>, part: &mut Part) {
        if let Some(node) = node
            && let Some(text) = self.document.text(node)
        {
            part.set(name, &text, self.source.place(node.line));
        }
    }

    /// Returns the node's delay, from its own section or else from the dynamic configuration.
    fn apply_delay(&self) -> Option<&Node> {
        let sections: [&[&str]; 2] = [&["postgresql"], &["bootstrap", "dcs", "postgresql"]];
        sections.iter().find_map(|path| self.get(path)?.get("recovery_conf")?.get(APPLY_DELAY))
    }

    fn read_local(&self, is_running: bool, part: &mut Part) {
        // A fragment may start at `dcs`.
        let is_fragment = ["restapi", "scope", "bootstrap"].iter().all(|key| self.get(&[key]).is_none());
        let dcs = self.get(&["bootstrap", "dcs"]).or_else(|| self.get(&["dcs"]).filter(|_| is_fragment));
        if let Some(dcs) = dcs.filter(|_| !is_running) {
            self.read_dynamic(dcs, part);
        }
        let is_noted = part.notes.iter().any(|note| matches!(note, Note::Database(DatabaseNote::BootstrapOnly(_))));
        let has_operator =
            self.source.member.as_ref().is_some_and(|member| member.platform == crate::containers::Platform::Operator);
        if let Some(dcs) = dcs.filter(|_| !is_noted && !has_operator) {
            note(part, DatabaseNote::BootstrapOnly(self.source.place(dcs.line)));
        }
        let wrong_places: [&[&str]; 9] = [
            &[],
            &["dcs"],
            &["bootstrap"],
            &["etcd"],
            &["etcd3"],
            &["postgresql"],
            &["postgresql", "parameters"],
            &["bootstrap", "dcs", "postgresql"],
            &["bootstrap", "dcs", "postgresql", "parameters"],
        ];
        for section in wrong_places.iter().filter_map(|path| self.get(path)).filter(|section| Some(*section) != dcs) {
            for name in SETTINGS.into_iter().chain(["master_start_timeout"]) {
                let Some(node) = section.get(name) else { continue };
                let right = dcs.and_then(|dcs| dcs.get(name)).and_then(Node::text).map(str::to_owned);
                let default = || Some(part.product.setting(name)?.default_text().trim_end_matches('s').to_owned());
                if right.or_else(default).as_deref() != node.text() {
                    part.conflict(DefectKind::Misplaced(name), self.source.place(node.line), None);
                }
            }
        }
        self.read_postgresql(&self.document.root, part);
        for path in [["watchdog", "mode"], ["tags", "failover_priority"], ["tags", "replicatefrom"]] {
            if let Some(node) = self.get(&path).filter(|node| is_on(node)) {
                part.leave_out(if path[0] == "tags" { path[1] } else { path[0] }, self.source.place(node.line));
            }
        }
        self.read_dcs(part);
    }

    fn read_dcs(&self, part: &mut Part) {
        if let Some((hosts, place)) = self.variable(&ETCD_VARIABLES) {
            return match hosts.split(',').filter(|host| !host.trim().is_empty()).count() {
                0 | 1 => note_one_endpoint(part, place),
                count => part.set("etcd_members", &count.to_string(), place),
            };
        }
        let Some(etcd) = self.get(&["etcd3"]).or_else(|| self.get(&["etcd"])) else {
            let variables = self.source.member.iter().flat_map(|member| member.variables.iter());
            let other = OTHER_DCS.iter().find_map(|(key, title)| {
                let variable = variables.clone().find(|variable| variable.name.contains(&key.to_uppercase()));
                let in_file = self.get(&[key]).map(|node| self.source.place(node.line));
                Some((title, in_file.or_else(|| Some(variable?.place.clone()))?))
            });
            let is_noted = part.notes.iter().any(|note| matches!(note, Note::Database(DatabaseNote::OtherDcs(..))));
            if let Some((title, place)) = other.filter(|_| !is_noted) {
                note(part, DatabaseNote::OtherDcs(title, place));
            }
            return;
        };
        let Some(node) = ["hosts", "host", "url", "proxy"].iter().find_map(|key| etcd.get(key)) else { return };
        let items =
            if let Content::List(items) = &node.content { items.as_slice() } else { std::slice::from_ref(node) };
        let hosts = items.iter().filter_map(Node::text).flat_map(|text| text.split(','));
        let count = hosts.filter(|host| !host.trim().is_empty()).count();
        let blocks = Blocks::of(self.source);
        let place = self.source.place(node.line);
        let text = items.first().and_then(|item| self.document.text(item)).unwrap_or_default();
        if count > 1 && !items.iter().any(|item| blocks.contains(item.line) && !blocks.contains(etcd.line)) {
            part.set("etcd_members", &count.to_string(), place);
        } else if template::evaluate(&text).text().is_none() {
            part.set("etcd_members", &text, place);
        } else if count == 1 {
            note_one_endpoint(part, place);
        }
    }

    fn nosync(&self) -> Option<Place> {
        let tag = self.get(&["tags", "nosync"])?;
        let value = template::evaluate(&self.document.text(tag)?).text()?.to_lowercase();
        is_true(&value).then(|| self.source.place(tag.line))
    }

    /// Returns the tag that keeps the node from being promoted. `nofailover` overrides `failover_priority`.
    fn nofailover(&self) -> Option<&Node> {
        let value = |node: &Node| Some(template::evaluate(&self.document.text(node)?).text()?.to_lowercase());
        match self.get(&["tags", "nofailover"]) {
            Some(tag) => is_true(&value(tag)?).then_some(tag),
            None => self.get(&["tags", "failover_priority"]).filter(|tag| {
                value(tag).and_then(|text| text.parse::<i64>().ok()).is_some_and(|priority| priority <= 0)
            }),
        }
    }
}

fn note_one_endpoint(part: &mut Part, place: Place) {
    if !part.notes.iter().any(|note| matches!(note, Note::Database(DatabaseNote::OneEndpoint(_)))) {
        note(part, DatabaseNote::OneEndpoint(place));
    }
}

fn has_unit(text: &str) -> bool {
    text.starts_with(|ch: char| ch.is_ascii_digit()) && text.ends_with(char::is_alphabetic)
}

fn is_true(text: &str) -> bool {
    matches!(text.to_lowercase().as_str(), "true" | "yes" | "on" | "1")
}

fn is_on(node: &Node) -> bool {
    node.flag() != Some(false)
        && !node.is_null()
        && node.content != Content::Empty
        && !matches!(node.text(), Some("0" | "-1"))
}

fn read_nodes(files: &[File], part: &mut Part) {
    let mut nodes: Vec<(Option<String>, &File)> = Vec::new();
    for file in files.iter().filter(|file| file.is_local()) {
        let container = file.source.member.as_ref().map(|member| member.name.clone());
        let name = container.or_else(|| file.document.text(file.get(&["name"])?));
        let is_same = |(known, other): &(Option<String>, &File)| {
            *known == name
                && (name.as_deref().is_some_and(|name| !template::has_variable(name))
                    || other.source.text == file.source.text)
        };
        if !nodes.iter().any(is_same) {
            nodes.push((name, file));
        }
    }
    sort::by_key(&mut nodes, |(_, file)| file.nofailover().is_some());
    let tagged: Vec<_> =
        nodes.iter().filter_map(|(_, file)| Some(file.source.place(file.nofailover()?.line))).collect();
    let variable = nodes.iter().find_map(|(_, file)| {
        let tag = file.get(&["tags", "nofailover"])?;
        let text = file.document.text(tag).filter(|text| template::evaluate(text).text().is_none())?;
        Some((text, file.source.place(tag.line)))
    });
    let untagged = || {
        let line = |file: &File<'_>| Some(file.source.place(file.get(&["tags", "nofailover"])?.line));
        Some(("0".to_owned(), nodes.iter().find_map(|(_, file)| line(file))?))
    };
    let counted = tagged.first().map(|place| (tagged.len().to_string(), place.clone()));
    if let Some((text, place)) = counted.or(variable).or_else(untagged) {
        part.set("nofailover", &text, place);
    }
    let nosync: Vec<_> =
        ('A'..='Z').zip(&nodes).filter_map(|(letter, (_, file))| Some((letter.to_string(), file.nosync()?))).collect();
    if let Some((_, place)) = nosync.first() {
        let letters: Vec<&str> = nosync.iter().map(|(letter, _)| letter.as_str()).collect();
        part.set("nosync", &if nodes.len() > 1 { letters.join(" ") } else { "1".into() }, place.clone());
    }
    let mut delays = vec![Part::new("patroni"); nodes.len()];
    for (own, (_, file)) in delays.iter_mut().zip(&nodes) {
        file.set(APPLY_DELAY, file.apply_delay(), own);
    }
    part.set_per_node(APPLY_DELAY, &delays, "0");
    if nodes.len() > 1 && tagged.len() == nodes.len() {
        part.defect(DefectKind::NoCandidate("nofailover"), tagged[0].clone(), None);
    }
    if let Some(containers) = Machines::of_containers(nodes.iter().map(|(_, file)| file.source)) {
        part.nodes = containers;
        return;
    }
    let addresses = nodes.iter().map(|(_, file)| {
        let node = file.get(&["postgresql", "connect_address"])?;
        Some((file.document.text(node)?, file.source.place(node.line)))
    });
    if let Some(addresses) = addresses.collect::<Option<Vec<_>>>().filter(|all| all.len() > 1 && all[0].0 != all[1].0) {
        let hosts: Vec<String> = addresses.iter().map(|(address, _)| crate::names::host(address).to_owned()).collect();
        part.check_hosts(&hosts, 1, addresses[0].1.clone());
    }
    part.nodes.counted = (nodes.len() > 1).then_some(CountSource::Files);
    // A lone file's name would go to the first node, whereas its tag applies to the last.
    if nodes.len() > 1 || tagged.is_empty() && nosync.is_empty() {
        part.nodes.names = nodes.into_iter().map(|(name, _)| name).collect();
    }
}

/// Applies the minimums, and then the rule `loop_wait + 2 × retry_timeout ≤ ttl`, as `patroni/config.py` does.
pub(super) fn adjust(part: &mut Part) {
    let written = TIMINGS.map(|name| {
        let given = part.get(name).and_then(|given| seconds(given.value.text()?));
        given.or_else(|| seconds(&part.product.setting(name)?.default_text())).unwrap_or_default()
    });
    let ttl = written[0].max(20);
    let retry_timeout = written[2].clamp(3, (ttl - 1) / 2);
    let loop_wait = if retry_timeout < written[2] { 1 } else { written[1].clamp(1, ttl - 2 * retry_timeout) };
    // A setting that no file states is attributed to the line that forced the change.
    let Some(cause) = TIMINGS.iter().find_map(|name| part.get(name)).map(|given| given.place.clone()) else { return };
    for ((name, written), effective) in TIMINGS.into_iter().zip(written).zip([ttl, loop_wait, retry_timeout]) {
        if written == effective {
            continue;
        }
        let place = part.get(name).map_or(&cause, |given| &given.place).clone();
        let written = match part.get(name).map(|given| &given.value) {
            Some(Value::Missing(variable)) => variable.clone(),
            _ => format!("{written}s"),
        };
        let effective = format!("{effective}s");
        match part.given.iter_mut().find(|given| given.name == name) {
            Some(given) => given.value = Value::Literal(effective.clone()),
            None => part.set(name, &effective, place.clone()),
        }
        part.notes.push(Note::Adjusted { setting: name.to_owned(), written, effective, place });
    }
}

fn seconds(text: &str) -> Option<i64> {
    let with_unit =
        || i64::try_from(typed::read(text, Quantity::Time { unit_us: 1_000_000 }).ok()?.whole()? / 1_000_000).ok();
    text.parse().ok().or_else(with_unit)
}

#[cfg(test)]
mod tests {
    use super::super::testing::{names, part, remarks, settings};
    use super::*;

    #[test]
    fn timings_are_adjusted_as_patroni_does() {
        for ([ttl, loop_wait, retry], expected) in [
            ([30, 10, 10], "ttl=30@1 loop_wait=10@2 retry_timeout=10@3"),
            ([10, 0, 1], "ttl=20s@1 loop_wait=1s@2 retry_timeout=3s@3"),
            ([25, 10, 10], "ttl=25@1 loop_wait=5s@2 retry_timeout=10@3"),
            ([20, 10, 10], "ttl=20@1 loop_wait=1s@2 retry_timeout=9s@3"),
        ] {
            let mut part = part(&[&format!("ttl: {ttl}\nloop_wait: {loop_wait}\nretry_timeout: {retry}\n")]);
            adjust(&mut part);
            assert_eq!(settings(&part), expected);
            assert_eq!(part.notes.len(), expected.matches("s@").count());
        }
    }

    #[test]
    fn a_template_with_duplicate_keys_is_read_inside_a_config_map() {
        let part = part(&["kind: ConfigMap\ndata:\n  patroni.yml: |\n    scope: {{ scope }}\n\
            \x20   ttl: 99\n    bootstrap:\n      dcs:\n\
            \x20       ttl: 40\n        ttl: 50\n        loop_wait: {{ wait }}\n\
            {% if fast %}\n        master_start_timeout: 0\n{% endif %}\n"]);
        assert_eq!(settings(&part), "ttl=50@9 loop_wait=?@10 primary_start_timeout=0@12");
        assert!(matches!(remarks(&part)[1..], [DatabaseNote::Conditional(..)]));
        assert_eq!(part.defects[0].kind, DefectKind::Misplaced("ttl"));
    }

    #[test]
    fn node_files_give_the_names_and_the_running_configuration_wins() {
        let node = |name, tag| {
            format!(
                "name: {name}\netcd3:\n  hosts: a:1,b:1\nbootstrap:\n  dcs:\n    ttl: 60\ntags:\n  nofailover: {tag}\n"
            )
        };
        let part = part(&[&node("far", true), &node("near", false), &node("near", false), "ttl: 40\nloop_wait: 5\n"]);
        assert_eq!(settings(&part), "ttl=40@1 loop_wait=5@2 etcd_members=2@3 nofailover=1@8");
        assert_eq!((names(&part), part.nodes.counted), ("near far".into(), Some(CountSource::Files)));
    }

    #[test]
    fn a_tag_that_is_false_on_every_node_is_in_the_files() {
        let part = part(&[
            "name: near\netcd3:\n  hosts: a:1,b:1\nbootstrap:\n  dcs:\n    ttl: 60\ntags:\n  nofailover: false\n",
        ]);
        assert_eq!(settings(&part), "ttl=60@6 etcd_members=2@3 nofailover=0@8");
    }

    #[test]
    fn a_scenario_is_not_a_configuration() {
        assert!(crate::recognize("database:\n  product: patroni\n  ttl: 30\n  loop_wait: 5\n").is_none());
    }
}
