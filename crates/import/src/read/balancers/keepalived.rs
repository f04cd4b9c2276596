//! Reads `keepalived.conf`. Each file is one node, or one for each host that its `@host` conditions name.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use super::BalancerNote;
use super::record::{self, known, note};
use super::syntax::{self, Dialect, Statement};
use crate::part::{Given, Part, table};
use crate::report::{CountSource, Note};
use crate::source::Source;
use crate::{ImportError, Options, Problem, template};

const SECTIONS: [&str; 5] = ["vrrp_instance", "vrrp_script", "global_defs", "virtual_server", "vrrp_sync_group"];
const KEYWORDS: [&str; 6] =
    ["virtual_router_id", "virtual_ipaddress", "advert_int", "track_script", "router_id", "real_server"];
const UNMODELLED: [&str; 14] = [
    "virtual_server",
    "vrrp_sync_group",
    "track_interface",
    "track_process",
    "track_file",
    "track_bfd",
    "use_vmac",
    "notify",
    "notify_master",
    "notify_backup",
    "notify_fault",
    "garp_master_delay",
    "vrrp_garp_master_delay",
    "vrrp_startup_delay",
];
/// The most hosts that are read from one file, so that reading takes linear time.
const MAX_HOSTS: usize = 16;
/// The length of the longest `$NAME=` definition that is substituted.
const MAX_DEFINITION_BYTES: usize = 200;
const DEFAULT_PRIORITY: u32 = 100;
/// The priority of the machine that owns the address.
const OWNER_PRIORITY: u32 = 255;

pub(super) fn score(source: &Source) -> usize {
    let sections = syntax::keywords(source, &SECTIONS).len();
    if sections > 0 && source.text.contains('{') { sections + syntax::keywords(source, &KEYWORDS).len() } else { 0 }
}

/// The configuration of one machine.
struct Host<'a> {
    id: Option<String>,
    statements: Vec<Statement<'a>>,
}

/// A machine's VRRP instance.
struct Node<'a> {
    host: &'a Host<'a>,
    instance: &'a Statement<'a>,
}

pub(super) fn read(sources: &[&Source], options: &Options) -> Result<Vec<Part>, ImportError> {
    let mut part = Part::new("keepalived");
    let mut hosts = Vec::new();
    for source in sources {
        hosts.extend(hosts_of(&syntax::parse(source, Dialect::Keepalived, &mut part.notes)?));
    }
    let mut seen = BTreeSet::new();
    let routers: Vec<_> = hosts
        .iter()
        .flat_map(|host| host.all("vrrp_instance"))
        .filter(|instance| seen.insert(router(instance)))
        .collect();
    if routers.is_empty() {
        return Err(Problem::NothingToSimulate(part.product).into());
    }
    let mut seen = BTreeSet::new();
    let names = routers.iter().zip(1..).map(|(instance, number): (_, usize)| match instance.word(1) {
        name if seen.insert(name) => name.to_owned(),
        name => format!("{name}-{number}"),
    });
    let chosen = router(routers[part.choose(names.collect(), &options.pick, 0)]);
    let mut nodes = Vec::new();
    for host in &hosts {
        match (host.all("vrrp_instance").find(|instance| router(instance) == chosen), host.all("vrrp_instance").next())
        {
            (Some(instance), _) => nodes.push(Node { host, instance }),
            (None, Some(other)) => note(&mut part, BalancerNote::OtherRouter(other.place())),
            (None, None) => {}
        }
    }
    nodes.sort_by_key(|node| (Reverse(node.priority()), node.master_state().is_none()));
    record_nodes(&mut part, &nodes);
    record_settings(&mut part, &nodes);
    Ok(vec![part])
}

/// Returns what the instances of one virtual router have in common.
fn router<'a>(instance: &'a Statement<'_>) -> &'a str {
    instance.child("virtual_router_id").unwrap_or(instance).word(1)
}

fn hosts_of<'a>(statements: &[Statement<'a>]) -> Vec<Host<'a>> {
    fn conditions<'a>(statements: &'a [Statement<'_>], found: &mut BTreeSet<&'a str>) {
        for statement in statements {
            found.extend(condition(statement));
            conditions(&statement.block, found);
        }
    }
    let mut found = BTreeSet::new();
    conditions(statements, &mut found);
    let ids: BTreeSet<&str> = found.iter().map(|id| id.trim_start_matches('^')).collect();
    let mut ids: Vec<Option<&str>> = ids.into_iter().take(MAX_HOSTS).map(Some).collect();
    // A single named host differs from another host, which has no name.
    if ids.len() < 2 {
        ids.push(None);
    }
    let host =
        |id: Option<&str>| Host { id: id.map(str::to_owned), statements: expand(statements, id, &mut BTreeMap::new()) };
    ids.into_iter().map(host).collect()
}

/// Returns the host that a line is for, with `^` if it is for all others.
fn condition<'a>(statement: &'a Statement<'_>) -> Option<&'a str> {
    statement.name().strip_prefix('@').filter(|id| !id.contains('@'))
}

/// Returns the statements that apply to a host, with `$NAME` replaced by its definition.
fn expand<'a>(
    statements: &[Statement<'a>],
    host: Option<&str>,
    definitions: &mut BTreeMap<String, String>,
) -> Vec<Statement<'a>> {
    let mut expanded = Vec::new();
    for statement in statements {
        let condition = condition(statement);
        if condition.is_some_and(|id| id.starts_with('^') == (Some(id.trim_start_matches('^')) == host)) {
            continue;
        }
        let mut words = Vec::new();
        for word in statement.rest(usize::from(condition.is_some())) {
            match word.strip_prefix('$').and_then(|name| definitions.get(name.trim_matches(['{', '}']))) {
                Some(text) => words.extend(text.split_whitespace().map(str::to_owned)),
                None => words.push(word.clone()),
            }
        }
        let line = words.join(" ");
        if let Some((name, text)) = line.strip_prefix('$').and_then(|line| line.split_once('=')) {
            if text.len() <= MAX_DEFINITION_BYTES {
                definitions.insert(name.trim().to_owned(), text.to_owned());
            }
        } else {
            expanded.push(Statement { words, block: expand(&statement.block, host, definitions), ..*statement });
        }
    }
    expanded
}

impl<'a> Host<'a> {
    fn all(&'a self, name: &'static str) -> impl Iterator<Item = &'a Statement<'a>> {
        self.statements.iter().filter(move |statement| statement.name() == name)
    }

    fn global(&'a self, name: &str) -> Option<&'a Statement<'a>> {
        self.all("global_defs").find_map(|globals| globals.child(name))
    }
}

fn record_nodes(part: &mut Part, nodes: &[Node<'_>]) {
    let names: Vec<Option<&str>> = nodes.iter().map(Node::name).collect();
    // Many files keep the sample's router_id, which then names no machine.
    let is_name = |name: &&str| *name != "LVS_DEVEL" && names.iter().filter(|other| **other == Some(name)).count() == 1;
    part.nodes.names = names.iter().map(|name| name.filter(is_name).map(str::to_owned)).collect();
    let peers = nodes.iter().filter_map(Node::peers).max_by_key(|(count, _)| *count);
    part.nodes.counted = match peers {
        Some((count, list)) if count + 1 >= nodes.len() => {
            part.nodes.names.resize(count + 1, None);
            Some(CountSource::Listed(list.place()))
        }
        _ => (nodes.len() > 1).then_some(CountSource::Files),
    };
    let lines: Vec<_> = nodes.iter().map(|node| node.instance.child("priority")).collect();
    let Some(first) = lines.iter().flatten().next() else { return };
    let text = |(node, line): (&Node<'_>, Option<&Statement<'_>>)| {
        line.map_or_else(|| node.priority().to_string(), |line| line.word(1).to_owned())
    };
    let texts: Vec<String> = nodes.iter().zip(lines.iter().copied()).map(text).collect();
    if texts[0] == "255" {
        let texts: Vec<&str> = texts.iter().map(|text| if text == "255" { "254" } else { text }).collect();
        record::nearest(part, "priority", &texts.join(" "), first.place());
    } else {
        part.set("priority", &texts.join(" "), first.place());
    }
}

/// The settings that each node has for itself, with keepalived's defaults.
const PER_NODE: [(&str, &str); 4] =
    [("advert_int", "1"), ("nopreempt", "false"), ("preempt_delay", "0"), ("track_script", "false")];

/// Records the nodes' settings. Where the lab has one value for all, that of the node with the highest priority counts.
fn record_settings(part: &mut Part, nodes: &[Node<'_>]) {
    let each: Vec<Part> = nodes.iter().map(Node::settings).collect();
    for (name, default) in PER_NODE {
        part.set_per_node(name, &each, default);
    }
    for own in &each {
        for given in own.given.iter().filter(|given| PER_NODE.iter().all(|(name, _)| *name != given.name)) {
            // The hosts of one file share its lines.
            if part.get(given.name).is_none_or(|earlier| earlier.place.file != given.place.file) {
                part.add(given.clone());
            }
        }
        own.notes.iter().for_each(|note| part.note(note.clone()));
        for line in &own.unmodelled {
            part.leave_out(&line.setting, line.place.clone());
        }
        part.serves = part.serves.or(own.serves);
    }
    let lines = || nodes.iter().map(|node| node.instance.child("nopreempt").filter(|_| node.master_state().is_none()));
    if let Some(line) = lines().flatten().next().filter(|_| nodes[0].instance.child("nopreempt").is_none()) {
        note(part, BalancerNote::NopreemptOnBackup(line.place()));
    }
    if nodes.iter().all(Node::is_version_2) {
        record_rejections(part, nodes);
    }
}

/// Records what makes version 2 nodes drop each other's advertisements. Passwords are replaced by numbers.
fn record_rejections(part: &mut Part, nodes: &[Node<'_>]) {
    let is_list = |given: &&Given| given.value.text().is_some_and(|text| text.starts_with('['));
    if let Some(place) = part.get("advert_int").filter(is_list).map(|given| given.place.clone()) {
        note(part, BalancerNote::PeersReject("advert_int", place));
    }
    let lines: Vec<_> = nodes.iter().map(Node::password).collect();
    if lines.iter().flatten().any(|line| template::has_variable(line.word(1))) {
        return;
    }
    // Only the first eight characters are sent.
    let sent: Vec<Option<String>> =
        lines.iter().map(|line| line.map(|line| line.word(1).chars().take(8).collect())).collect();
    let groups: Vec<usize> = sent.iter().filter_map(|own| sent.iter().position(|other| other == own)).collect();
    if let Some(line) = lines.iter().flatten().last().filter(|_| groups.iter().any(|group| *group > 0)) {
        part.set("auth_group", &format!("{groups:?}"), line.place());
        note(part, BalancerNote::PeersReject("auth_pass", line.place()));
    }
}

/// Records the value that keepalived uses in place of the one on a line. The rules are those of `vrrp_complete_instance`.
fn record_adjusted(part: &mut Part, name: &'static str, line: &Statement<'_>, effective: &str) {
    record::set(part, name, effective, line.place());
    let written = value(line);
    let is_plain = written.parse::<f64>().is_ok() || is_on(written);
    if is_plain && written != effective {
        let (setting, written, effective) = (name.to_owned(), written.to_owned(), effective.to_owned());
        part.notes.push(Note::Adjusted { setting, written, effective, place: line.place() });
    }
}

/// Returns a line's value. A switch without one is on.
fn value<'a>(line: &'a Statement<'_>) -> &'a str {
    line.words.get(1).map_or("true", String::as_str)
}

fn is_on(value: &str) -> bool {
    matches!(value, "true" | "on" | "yes")
}

impl<'a> Node<'a> {
    fn name(&self) -> Option<&'a str> {
        self.host.id.as_deref().or_else(|| Some(self.host.global("router_id")?.word(1)))
    }

    fn priority(&self) -> u32 {
        match self.instance.child("priority") {
            Some(line) => record::filled(line.word(1)).parse().unwrap_or(DEFAULT_PRIORITY),
            None if self.instance.child("state").is_some_and(|state| state.word(1) == "MASTER") => OWNER_PRIORITY,
            None => DEFAULT_PRIORITY,
        }
    }

    /// Returns the line with `state MASTER`, if that is in effect. In strict mode, only the owner starts as master.
    fn master_state(&self) -> Option<&'a Statement<'a>> {
        let is_allowed = !self.is_strict() || self.priority() == OWNER_PRIORITY;
        self.instance.child("state").filter(|state| state.word(1) == "MASTER" && is_allowed)
    }

    fn is_strict(&self) -> bool {
        self.instance
            .child("strict_mode")
            .or_else(|| self.host.global("vrrp_strict"))
            .is_some_and(|line| is_on(value(line)))
    }

    /// Whether the instance speaks VRRP version 2, which is the default for IPv4 addresses.
    fn is_version_2(&self) -> bool {
        let addresses = self.instance.child("virtual_ipaddress").map_or(&[][..], |list| &list.block);
        let is_ipv6 = addresses.iter().any(|address| address.name().contains(':'));
        let version = self.instance.child("version").or_else(|| self.host.global("vrrp_version"));
        !is_ipv6 && version.is_none_or(|line| line.word(1) == "2")
    }

    /// Returns the number of other nodes in `unicast_peer`, unless a template generates the list.
    fn peers(&self) -> Option<(usize, &'a Statement<'a>)> {
        let list = self.instance.child("unicast_peer")?;
        let own = self.instance.child("unicast_src_ip").map(|line| line.word(1));
        let count = list.block.iter().filter(|peer| Some(peer.name()) != own).count();
        let is_generated =
            list.block.iter().any(|peer| peer.is_repeated || count == 1 && template::has_variable(peer.name()));
        (count > 0 && !is_generated).then_some((count, list))
    }

    /// Returns the line with `auth_pass`. Strict mode turns authentication off.
    fn password(&self) -> Option<&'a Statement<'a>> {
        self.instance.child("authentication")?.child("auth_pass").filter(|_| !self.is_strict())
    }

    fn settings(&self) -> Part {
        let mut part = Part::new("keepalived");
        self.record_preemption(&mut part);
        self.record_timers(&mut part);
        self.record_script(&mut part);
        self.record_unmodelled(&mut part);
        part
    }

    fn record_preemption(&self, part: &mut Part) {
        if let Some(nopreempt) = self.instance.child("nopreempt") {
            if let Some(state) = self.master_state() {
                note(part, BalancerNote::NopreemptIgnored { nopreempt: nopreempt.place(), state: state.place() });
            }
            part.set("nopreempt", &self.master_state().is_none().to_string(), nopreempt.place());
        }
        let Some(delay) = self.instance.child("preempt_delay") else { return };
        if self.master_state().is_some() || self.is_strict() {
            record_adjusted(part, "preempt_delay", delay, "0");
        } else {
            record::set(part, "preempt_delay", delay.word(1), delay.place());
        }
    }

    fn record_timers(&self, part: &mut Part) {
        if !self.is_version_2() {
            let line = self.instance.child("version").or_else(|| self.host.global("vrrp_version"));
            part.set("version", "3", line.unwrap_or(self.instance).place());
        }
        for name in ["advert_int", "down_timer_adverts", "garp_master_refresh"] {
            let Some(line) = self.instance.child(name).or_else(|| self.host.global(&format!("vrrp_{name}"))) else {
                continue;
            };
            match (name, line.word(1).parse::<f64>()) {
                ("advert_int", Ok(seconds)) if self.is_version_2() && seconds.fract() > 0.0 => {
                    record_adjusted(part, name, line, &seconds.round().max(1.0).to_string());
                }
                ("down_timer_adverts", _) if self.is_strict() => record_adjusted(part, name, line, "3"),
                _ => record::set(part, name, line.word(1), line.place()),
            }
        }
        let name = "vrrp_higher_prio_send_advert";
        if let Some(line) = self.instance.child("higher_prio_send_advert").or_else(|| self.host.global(name)) {
            if self.is_strict() {
                record_adjusted(part, name, line, "false");
            } else {
                part.set(name, value(line), line.place());
            }
        }
    }

    fn record_script(&self, part: &mut Part) {
        let lists = self.instance.block.iter().filter(|list| list.name() == "track_script");
        let entries: Vec<_> = lists.flat_map(|list| &list.block).collect();
        let scripts: BTreeMap<_, _> = self.host.all("vrrp_script").map(|script| (script.word(1), script)).collect();
        let tracked = entries.iter().find_map(|entry| Some((*entry, *scripts.get(entry.name())?)));
        let Some((entry, script)) = tracked else {
            if let Some(entry) = entries.first() {
                // keepalived ignores an undefined script, but an included file may define it.
                let is_elsewhere = self.host.all("include").next().is_some() || template::has_variable(entry.name());
                part.set("track_script", &is_elsewhere.to_string(), entry.place());
                note(part, BalancerNote::ScriptNotDefined(entry.place()));
            } else {
                part.set("track_script", "false", self.instance.place());
                if let Some(script) = scripts.values().next() {
                    note(part, BalancerNote::ScriptNotTracked(script.place()));
                }
            }
            return;
        };
        part.set("track_script", "true", entry.place());
        if let Some(other) = entries.iter().find(|other| other.name() != entry.name()) {
            part.leave_out("track_script", other.place());
        }
        for name in ["interval", "fall", "rise"] {
            if let Some(line) = script.child(name) {
                record::set(part, name, line.word(1), line.place());
            }
        }
        let weight =
            if entry.word(1) == "weight" { Some((entry, 2)) } else { script.child("weight").map(|line| (line, 1)) };
        if let Some((line, at)) = weight {
            part.set("weight", line.word(at), line.place());
            if line.word(at + 1) == "reverse" {
                part.leave_out("reverse", line.place());
            }
        }
        if let Some(timeout) = script.child("timeout") {
            part.leave_out("timeout", timeout.place());
        }
        let command = script.child("script").map(|line| line.rest(1).join(" ")).unwrap_or_default();
        let serves = [command.as_str(), script.word(1)]
            .into_iter()
            .find_map(|text| ["nginx", "haproxy"].into_iter().find(|product| text.to_lowercase().contains(product)));
        part.serves = part.serves.or(serves.map(table));
    }

    fn record_unmodelled(&self, part: &mut Part) {
        let globals = self.host.all("global_defs").flat_map(|globals| &globals.block);
        for statement in self.host.statements.iter().chain(globals).chain(&self.instance.block) {
            if let Some(name) = known(&UNMODELLED, statement.name()) {
                part.leave_out(name, statement.place());
            } else if statement.name().starts_with("include") {
                part.note(Note::Include(statement.place()));
            }
        }
    }
}
