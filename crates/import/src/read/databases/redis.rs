//! Reads `sentinel.conf` and `redis.conf`. Directives ignore case, whereas the names of masters don't.

pub(crate) mod files;
mod servers;

use std::collections::BTreeSet;

use ha_lab_systems::sort;

use super::syntax::{self, Blocks};
use super::{DatabaseNote, note};
use crate::DefectKind;
use crate::part::{Machines, Part};
use crate::patch::Operation;
use crate::read::Context;
use crate::report::{CountSource, Note, ScopeNote};
use crate::source::Source;
use crate::template::{self, Value};

/// The directives that identify a file, with `replica` for `slave`.
const KEYWORDS: [&str; 15] = [
    "replicaof",
    "masterauth",
    "requirepass",
    "appendonly",
    "appendfsync",
    "dbfilename",
    "protected-mode",
    "maxmemory-policy",
    "cluster-enabled",
    "replica-priority",
    "replica-read-only",
    "repl-backlog-size",
    "repl-timeout",
    "min-replicas-to-write",
    "min-replicas-max-lag",
];
const NODE_SETTINGS: [&str; 5] =
    ["min-replicas-to-write", "min-replicas-max-lag", "repl-timeout", "repl-diskless-sync-delay", "repl-backlog-size"];
const BUFFER_LIMIT: &str = "client-output-buffer-limit";
const SENTINEL_SETTINGS: [&str; 3] = ["down-after-milliseconds", "failover-timeout", "parallel-syncs"];
/// The directives that affect failover, each with the value at which the lab behaves the same.
const UNMODELLED: [(&str, &str); 5] = [
    ("repl-ping-replica-period", "10"),
    ("repl-diskless-sync", "yes"),
    ("replica-serve-stale-data", "yes"),
    ("client-reconfig-script", ""),
    ("master-reboot-down-after-period", "0"),
];
/// The `sentinel` directives that name no master.
const GLOBALS: [&str; 6] =
    ["myid", "announce-ip", "announce-port", "resolve-hostnames", "sentinel-user", "sentinel-pass"];
/// The maximum number of masters to choose from.
const MAX_MASTERS: usize = 256;

struct Directive {
    line: usize,
    /// The master that a `sentinel` directive is about.
    master: Option<String>,
    /// The name in lower case, without `sentinel`, and with `replica` for `slave`.
    name: String,
    arguments: Vec<String>,
}

fn directives(source: &Source) -> impl Iterator<Item = Directive> {
    source.lines().filter_map(|(line, text)| {
        let mut words = syntax::words(text).into_iter();
        let first = words.next()?;
        let is_sentinel = first.eq_ignore_ascii_case("sentinel");
        let name = if is_sentinel { words.next()? } else { first }.to_lowercase().replace("slave", "replica");
        let master = if is_sentinel && !GLOBALS.contains(&name.as_str()) { Some(words.next()?) } else { None };
        let mut arguments: Vec<String> = words.collect();
        // `save ""` has an empty argument, which isn't a word.
        if name == "save" && arguments.is_empty() {
            arguments.push(String::new());
        }
        (arguments.first()? != "=").then_some(Directive { line, master, name, arguments })
    })
}

pub(super) fn score(source: &Source) -> usize {
    let is_known = |name: &str| name == "monitor" || SENTINEL_SETTINGS.contains(&name);
    let has_sentinel = directives(source).any(|directive| directive.master.is_some() && is_known(&directive.name));
    let keywords = syntax::distinct(&KEYWORDS, directives(source).map(|directive| directive.name));
    // A node's own file may have only its port, and include the rest.
    let is_port = |line: Directive| line.name == "port" && line.arguments[0].parse::<u16>().is_ok();
    let is_stub =
        source.text.lines().filter_map(files::included_path).any(|path| crate::paths::extension(path) == "conf")
            && directives(source).any(is_port);
    if syntax::is_lab_file(source) { 0 } else { keywords.max(is_stub.into()) + 2 * usize::from(has_sentinel) }
}

pub(super) fn read(sources: &[&Source], context: &Context<'_>) -> Part {
    let options = context.options;
    let mut part = Part::new("redis-sentinel");
    let files = sources.iter().map(|source| (*source, directives(source).collect::<Vec<_>>()));
    let (sentinels, mut nodes): (Vec<_>, Vec<_>) = files.partition(|(source, lines)| {
        source
            .member
            .as_ref()
            .map_or_else(|| lines.iter().any(|line| line.master.is_some()), |member| member.is_sentinel)
    });
    leave_out_cluster(&mut nodes, !sentinels.is_empty(), &mut part);
    for (source, lines) in sentinels.iter().chain(&nodes) {
        check_file(source, lines, &mut part);
    }
    let mut masters: Vec<String> = Vec::new();
    for directive in sentinels.iter().flat_map(|(_, lines)| lines) {
        let is_named = directive.name == "monitor" || SENTINEL_SETTINGS.contains(&directive.name.as_str());
        let master = directive
            .master
            .clone()
            .filter(|master| is_named && masters.len() < MAX_MASTERS && !masters.contains(master));
        masters.extend(master);
    }
    let chosen = if masters.is_empty() { 0 } else { part.choose(masters.clone(), &options.pick, 0) };
    let (mut monitoring, mut local) = (0, Vec::new());
    for (source, lines) in &sentinels {
        let own: Vec<_> =
            lines.iter().filter(|line| line.master.is_some() && line.master.as_ref() == masters.get(chosen)).collect();
        monitoring += usize::from(own.iter().any(|line| line.name == "monitor"));
        let monitor = own.iter().find(|line| line.name == "monitor" && crate::names::is_loopback(&line.arguments[0]));
        // In an image's file, the address is usually a placeholder.
        local.extend(monitor.filter(|_| source.member.is_none()).map(|line| source.place(line.line)));
        read_sentinel(source, &own, &mut part);
    }
    let is_reported = part.defects.iter().any(|defect| matches!(defect.kind, DefectKind::SharedHost(..)));
    if monitoring > 1 && local.len() == monitoring && !is_reported {
        part.defect(DefectKind::LocalMaster, local.swap_remove(0), None);
    }
    if let Some(containers) = Machines::of_containers(sentinels.iter().map(|(source, _)| *source)) {
        part.others = containers;
    } else if monitoring == 0 {
        note(&mut part, DatabaseNote::NoSentinel);
    } else if monitoring > part.others.names.len() {
        part.others = Machines::new(vec![None; monitoring], (monitoring > 1).then_some(CountSource::Files));
    }
    // The master's file goes first, so that its values count.
    let is_replica = |lines: &[Directive]| {
        lines.iter().any(|line| line.name == "replicaof" && !line.arguments[0].eq_ignore_ascii_case("no"))
    };
    sort::by_key(&mut nodes, |(_, lines)| is_replica(lines));
    let replicas = nodes.iter().filter(|(_, lines)| is_replica(lines)).count();
    if let Some(containers) = Machines::of_containers(nodes.iter().map(|(source, _)| *source)) {
        part.nodes = containers;
    } else if part.nodes.counted.is_none() && nodes.len() > 1 && replicas > 0 {
        let mut names =
            crate::paths::distinguishing(&nodes.iter().map(|(source, _)| source.name.as_str()).collect::<Vec<_>>());
        if names.len() != replicas + 1 {
            names = vec![None; replicas + 1];
        }
        part.nodes = Machines::new(names, Some(CountSource::Files));
    }
    part.is_partial = nodes.is_empty();
    for (source, lines) in &nodes {
        let Some((line, text)) = lines.first().and_then(|first| source.lines().nth(first.line - 1)) else { continue };
        part.anchor(text.split_whitespace().next().unwrap_or_default(), source.place(line));
    }
    if options.sentinels.is_none() {
        check_quorum(&mut part);
    }
    for (source, lines) in nodes.iter().chain(&sentinels) {
        read_node(source, lines, &mut part);
    }
    read_persistence(&nodes, &mut part);
    check_addresses(&nodes, &mut part);
    servers::read(&nodes, &sentinels, masters.get(chosen), context, &mut part);
    check_min_replicas(&nodes, options.nodes, &mut part);
    read_priorities(&nodes, nodes.len() == replicas && nodes.len() != part.nodes.names.len(), &mut part);
    syntax::note_conditions(&mut part, sources);
    part
}

/// Records the defect of nodes that all bind the same address.
fn check_addresses(nodes: &[(&Source, Vec<Directive>)], part: &mut Part) {
    let plain = nodes.iter().filter(|(source, _)| source.member.is_none());
    let all = plain.filter_map(|(source, lines)| files::own_address(lines).map(|(own, at)| (own, source.place(at))));
    let (addresses, places): (Vec<_>, Vec<_>) = all.filter(|(_, place)| place.doubt.is_none()).unzip();
    if let Some(place) = places.first().filter(|_| places.len() == part.nodes.names.len()) {
        part.check_hosts(&addresses, 1, place.clone());
    }
}

/// Leaves out the nodes of a Redis Cluster, unless there is nothing else.
fn leave_out_cluster(nodes: &mut Vec<(&Source, Vec<Directive>)>, has_sentinels: bool, part: &mut Part) {
    let is_cluster = |lines: &[Directive]| {
        let last = lines.iter().rfind(|line| line.name == "cluster-enabled");
        last.is_some_and(|line| line.arguments[0].eq_ignore_ascii_case("yes"))
    };
    if has_sentinels || !nodes.iter().all(|(_, lines)| is_cluster(lines)) {
        let name = |source: &Source| source.member.as_ref().map_or(&source.name, |member| &member.name).clone();
        let left: Vec<String> =
            nodes.extract_if(.., |(_, lines)| is_cluster(lines)).map(|(source, _)| name(source)).collect();
        part.notes.extend((!left.is_empty()).then_some(Note::Scope(ScopeNote::ClusterFiles(left))));
    }
}

/// Reads each node's `replica-priority`. The master's file comes first, unless it is missing.
fn read_priorities(nodes: &[(&Source, Vec<Directive>)], lacks_master: bool, part: &mut Part) {
    const NAME: &str = "replica-priority";
    let mut each = vec![Part::new("redis-sentinel"); nodes.len() + usize::from(lacks_master)];
    for (own, (source, lines)) in each.iter_mut().skip(lacks_master.into()).zip(nodes) {
        if let Some(line) = lines.iter().rfind(|line| line.name == NAME) {
            own.set(NAME, &line.arguments[0], source.place(line.line));
        }
    }
    part.set_per_node(NAME, &each, "100");
    let replicas = each.get(1..).unwrap_or_default();
    if each.len() == part.nodes.names.len()
        && replicas.iter().all(|replica| replica.number(NAME) == Some(0))
        && let Some(given) = replicas.first().and_then(|replica| replica.get(NAME))
    {
        let fix = Operation::Value { key: NAME.into(), skip: 0, value: "100".into() };
        part.defect(DefectKind::NoCandidate(NAME), given.place.clone(), [(given.place.clone(), fix)]);
    }
}

/// Returns the value of a persistence setting in one file, and its last line. Redis adds up the `save` lines after the last
/// `save ""`.
fn persistence_of(lines: &[Directive], name: &str) -> Option<(String, usize)> {
    let stated: Vec<&Directive> = lines.iter().filter(|line| line.name == name).collect();
    let last = stated.last()?;
    if name != "save" {
        return Some((last.arguments[0].to_lowercase(), last.line));
    }
    let is_reset = |line: &&Directive| line.arguments[0].is_empty();
    let points: Vec<String> = stated.rsplit(is_reset).next()?.iter().map(|line| line.arguments.join(" ")).collect();
    Some((if points.is_empty() { "\"\"".into() } else { points.join(" ") }, last.line))
}

/// Reads the first node's persistence, and notes a node that has another. A missing line counts too, because a master
/// without `appendonly` is at risk whatever its replicas have.
fn read_persistence(nodes: &[(&Source, Vec<Directive>)], part: &mut Part) {
    let Some((first, first_lines)) = nodes.first() else { return };
    for (name, default) in [("appendonly", "no"), ("appendfsync", "everysec"), ("save", "3600 1 300 100 60 10000")] {
        if name == "appendfsync" && persistence_of(first_lines, "appendonly").is_none_or(|(value, _)| value == "no") {
            continue;
        }
        let in_effect = |lines| persistence_of(lines, name).unwrap_or((default.into(), 0));
        let (value, line) = in_effect(first_lines);
        if line > 0 {
            part.set(name, &value, first.place(line));
        }
        for (source, lines) in &nodes[1..] {
            part.stated.extend(persistence_of(lines, name).map(|(_, line)| (name, source.place(line))));
        }
        if let Some((source, lines)) = nodes.iter().find(|(_, lines)| in_effect(lines).0 != value) {
            let (kept, ignored) = (first.place(line), source.place(in_effect(lines).1));
            part.note(Note::Conflict { setting: name.into(), kept, ignored });
        }
    }
}

/// Compares `min-replicas-to-write` with the number of replicas, and notes a node that doesn't set it.
fn check_min_replicas(nodes: &[(&Source, Vec<Directive>)], by_user: Option<usize>, part: &mut Part) {
    const NAME: &str = "min-replicas-to-write";
    let needed = part.number(NAME).filter(|needed| *needed > 0 && part.number("min-replicas-max-lag") != Some(0));
    let Some((needed, place)) = needed.zip(part.get(NAME).map(|given| given.place.clone())) else { return };
    let count = by_user.or(part.nodes.counted.as_ref().map(|_| part.nodes.names.len()));
    if let Some(count) = count.filter(|count| needed >= *count) {
        part.defect(DefectKind::TooFewReplicas, place.clone(), None);
        part.simplify(NAME, &count.saturating_sub(2).to_string(), place);
    } else if let Some((source, _)) = nodes.iter().find(|(_, lines)| lines.iter().all(|line| line.name != NAME)) {
        part.note(Note::Conflict { setting: NAME.into(), kept: place, ignored: source.place(0) });
    }
}

/// Records what makes Redis refuse a file.
fn check_file(source: &Source, lines: &[Directive], part: &mut Part) {
    let texts: Vec<&str> = source.text.lines().collect();
    let monitored: BTreeSet<&str> =
        sort::into_tree(lines.iter().filter(|line| line.name == "monitor").filter_map(|line| line.master.as_deref()));
    let is_literal = !monitored.is_empty() && !monitored.iter().any(|name| template::has_variable(name));
    let mut seen = BTreeSet::new();
    for Directive { line, master, name, .. } in lines {
        // A container's script may write one of several lines, depending on a condition.
        let is_file = source.member.is_none() && !source.text.contains("{%") && !source.text.starts_with("#!");
        if name == "monitor" && !seen.insert(master) && is_file {
            part.defect(DefectKind::DuplicateMaster, source.place(*line), None);
        }
        let is_setting = SENTINEL_SETTINGS.contains(&name.as_str());
        let is_known = is_setting || ["monitor", "port"].iter().chain(&KEYWORDS).any(|known| known == name);
        let has_comment = texts[line - 1].split_whitespace().skip(2).any(|word| word.starts_with('#'))
            && !texts[line - 1].contains(['"', '\'']);
        if is_known && has_comment {
            part.defect(
                DefectKind::TrailingComment,
                source.place(*line),
                [(source.place(*line), Operation::MoveComment)],
            );
        }
        if is_setting
            && is_literal
            && master.as_deref().is_some_and(|master| !monitored.contains(master) && !template::has_variable(master))
        {
            part.defect(DefectKind::UnknownMaster, source.place(*line), None);
        }
    }
}

/// Compares the quorum with the number of Sentinels. Too few files only show that there must be more.
fn check_quorum(part: &mut Part) {
    let sentinels = part.others.names.len();
    let Some(quorum) = part.get("quorum").filter(|_| part.number("quorum") > Some(sentinels)) else { return };
    match part.others.counted {
        Some(CountSource::Listed(_)) => {
            let place = quorum.place.clone();
            part.defect(DefectKind::UnreachableQuorum, place.clone(), None);
            part.simplify("quorum", &sentinels.to_string(), place);
        }
        _ => part.others.counted = None,
    }
}

fn read_sentinel(source: &Source, lines: &[&Directive], part: &mut Part) {
    for directive in lines {
        if let Some(name) = SENTINEL_SETTINGS.iter().find(|name| **name == directive.name) {
            part.set(name, &directive.arguments[0], source.place(directive.line));
        } else if let ("monitor", [_, .., quorum]) = (directive.name.as_str(), directive.arguments.as_slice()) {
            if source.place(directive.line).variable.is_none() && source.place(directive.line).line > 0 {
                part.anchor("sentinel monitor", source.place(directive.line));
            }
            // With two arguments, the last is the port, unless a variable stands for both host and port.
            if directive.arguments.len() > 2 || crate::template::has_variable(&directive.arguments[0]) {
                part.set("quorum", quorum, source.place(directive.line));
            }
        }
        leave_out(source, directive, part);
    }
    // Sentinel appends the machines that it has discovered, except for the master and itself.
    let blocks = Blocks::of(source);
    for (name, machines) in [("known-replica", &mut part.nodes), ("known-sentinel", &mut part.others)] {
        let known = || lines.iter().filter(|directive| directive.name == name && !blocks.contains(directive.line));
        let addresses: BTreeSet<_> =
            sort::into_tree(known().map(|directive| (directive.arguments.first(), directive.arguments.get(1))));
        if let Some(first) = known().next().filter(|_| addresses.len() >= machines.names.len()) {
            let counted = Some(CountSource::Listed(source.place(first.line)));
            *machines = Machines::new(vec![None; addresses.len() + 1], counted);
        }
    }
    let servers = || lines.iter().filter(|line| matches!(line.name.as_str(), "monitor" | "known-replica"));
    let addresses: BTreeSet<_> = sort::into_tree(servers().map(|line| (&line.arguments[0], line.arguments.get(1))));
    if let Some(first) = servers().next() {
        part.check_hosts(
            &addresses.iter().map(|(host, _)| (*host).clone()).collect::<Vec<_>>(),
            1,
            source.place(first.line),
        );
    }
}

fn read_node(source: &Source, lines: &[Directive], part: &mut Part) {
    for directive in lines.iter().filter(|directive| directive.master.is_none()) {
        let (value, place) = (&directive.arguments[0], source.place(directive.line));
        if let Some(name) = NODE_SETTINGS.iter().find(|name| **name == directive.name) {
            part.set(name, value, place);
        } else if directive.name == BUFFER_LIMIT {
            let is_of_replicas = |limit: &&[String]| matches!(limit[0].to_lowercase().as_str(), "replica" | "slave");
            if let Some(limit) = directive.arguments.chunks(4).rfind(is_of_replicas) {
                part.set(BUFFER_LIMIT, &limit[1..].join(" "), place);
            }
        } else if directive.name == "cluster-enabled" && value.eq_ignore_ascii_case("yes") {
            note(part, DatabaseNote::RedisCluster(place));
        }
        leave_out(source, directive, part);
    }
    part.notes
        .extend(lines.iter().find(|line| line.name == "include").map(|line| Note::Include(source.place(line.line))));
}

fn leave_out(source: &Source, directive: &Directive, part: &mut Part) {
    let differs =
        |(name, same): &&(&str, &str)| *name == directive.name && !directive.arguments[0].eq_ignore_ascii_case(same);
    if let Some((name, _)) = UNMODELLED.iter().find(differs) {
        part.leave_out(name, source.place(directive.line));
    }
}

/// Turns off `min-replicas-to-write` if `min-replicas-max-lag` is 0, as Redis does.
pub(super) fn adjust(part: &mut Part) {
    if part.get("min-replicas-max-lag").and_then(|lag| lag.value.text()) != Some("0") {
        return;
    }
    part.given.retain(|given| given.name != "min-replicas-max-lag");
    let Some(given) = part.given.iter_mut().find(|given| given.name == "min-replicas-to-write") else { return };
    if let Some(count) = given.value.text().and_then(|text| text.parse::<u32>().ok()).filter(|count| *count > 0) {
        given.value = Value::Literal("0".into());
        let (setting, place) = (given.name.to_owned(), given.place.clone());
        part.notes.push(Note::Adjusted { setting, written: count.to_string(), effective: "0".into(), place });
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::{part, remarks, settings};
    use super::*;

    #[test]
    fn a_rewritten_file_counts_the_machines_of_the_picked_master() {
        let text = "sentinel monitor a h 1 2\nSENTINEL monitor b h 2 1\nsentinel down-after-milliseconds a 5000\n\
            sentinel known-slave b h 3\nsentinel known-sentinel b h 4 x\nsentinel known-sentinel b h 5 y\n";
        assert_eq!(settings(&part(&[text])), "quorum=2@1 down-after-milliseconds=5000@3");
        let options = crate::Options { pick: vec!["b".into()], ..crate::Options::default() };
        let context = Context { options: &options, inventory: &crate::inventory::Inventory::default(), earlier: &[] };
        let picked = read(&[&Source::new("f", text)], &context);
        assert_eq!(
            (settings(&picked), picked.nodes.names.len(), picked.others.names.len()),
            ("quorum=1@2".into(), 2, 3)
        );
    }

    #[test]
    fn save_lines_add_up_until_an_empty_one() {
        assert_eq!(
            settings(&part(&["appendonly no\nsave 900 1\nsave 300 10\n"])),
            "appendonly=no@1 save=900 1 300 10@3"
        );
        assert_eq!(settings(&part(&["appendonly YES\nsave 900 1\nsave \"\"\n"])), "appendonly=yes@1 save=\"\"@3");
    }

    #[test]
    fn a_master_does_not_get_the_append_only_file_of_its_replica() {
        let part = part(&["replicaof h 1\nappendonly yes\n", "requirepass x\nprotected-mode no\n"]);
        assert_eq!(part.get("appendonly"), None);
        assert!(matches!(&part.notes[..], [.., Note::Conflict { setting, .. }] if setting == "appendonly"));
    }

    #[test]
    fn node_files_are_read_without_a_sentinel() {
        let mut part = part(&["slaveof h 1\nslave-priority 0\n", "min-slaves-to-write 1\nmin-slaves-max-lag 0\n"]);
        assert_eq!(part.nodes.names.len(), 2);
        assert_eq!(remarks(&part), [DatabaseNote::NoSentinel]);
        adjust(&mut part);
        assert_eq!(settings(&part), "min-replicas-to-write=0@1 replica-priority=[100, 0]@2");
    }
}
