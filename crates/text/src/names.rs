//! The display names of machines, and the words of a scenario.

use std::borrow::Cow;
use std::sync::Arc;

use ha_lab_engine::scenario::{Scenario, Setup, Target, Term};
use ha_lab_sim::MachineId;
use ha_lab_systems::ha::ingress::Ingress;
use ha_lab_systems::ha::limits::SEATS;
use ha_lab_systems::ha::manager::Protocol;
use ha_lab_systems::ha::product::ProductKind;
use ha_lab_systems::ha::service::Placement;
use ha_lab_systems::ha::shape::Decider;
use ha_lab_systems::ha::{Config, DefaultName, Layout, MACHINE_KINDS, Part};
use ha_lab_systems::sort;

use crate::data::Variable;
use crate::forms::action::target;
use crate::stage::tiers;
use crate::vocabulary::{LITERAL, Vocabulary};
use crate::{Lang, Terminology};

/// The names of a system's machines, and the properties of the system that affect wording.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Names {
    parts: Vec<Part>,
    /// The index of the next data node, if one is added later in the run.
    next_node: Option<u8>,
    /// The custom names from the scenario.
    own: Vec<CustomName>,
    placement: Option<Placement>,
    /// The zones' names, which may be empty or missing.
    zones: Vec<String>,
    /// The words of the scenario's product and author, if it has any.
    vocabulary: Option<Arc<Vocabulary>>,
    /// The name of the user's own value, and the labels of its values.
    pub(super) variable: Variable,
    /// Whether "lease" is reworded to the name of the master's lock, such as Patroni's leader lock. In the simulation, every node
    /// has a lease with the manager and the master owns a shard, so the log has to tell the lock apart from those.
    pub(super) has_lock: bool,
    /// Whether the nodes race for a free lease, so that the manager doesn't choose the master.
    pub(super) races_for_lease: bool,
    /// Whether client groups are called by their [identifiers](Self::identifier).
    uses_identifiers: bool,
    /// What the ingress is called.
    ingress: IngressName,
    /// The number of voters in a promotion.
    pub voters: usize,
    /// Whether all data nodes share one storage.
    pub shared_storage: bool,
    /// Whether a master that loses its standbys first records that none of them may be promoted, and acknowledges only
    /// writes that are on its disk.
    pub(crate) alone_is_recorded: bool,
    /// Whether the master of a pair acknowledges a write once a majority of the nodes has it.
    pub(crate) writes_need_majority: bool,
    /// Whether a standby promotes itself without a vote or an order.
    pub(crate) decides_alone: bool,
    /// The system's terms for its roles and epochs.
    pub terminology: Terminology,
    /// Whether the system stores no data, so that any node can serve any request.
    pub(crate) stateless: bool,
    /// Whether workers hold sessions, as in ZooKeeper, instead of leases.
    pub sessions: bool,
    /// The number of shards.
    pub shards: u8,
    /// Whether the data nodes are workers that own shards, and not a master with standbys.
    pub has_owners: bool,
    /// Whether the user's program chooses the master.
    pub(super) is_scripted: bool,
    /// Whether the logs also have the probes' writes, so that a number of entries would mislead.
    pub(super) has_probes: bool,
    /// The manager's terms and number of members, if it is a separate tier that clients don't talk to.
    pub manager: Option<(Terminology, usize)>,
}

/// The name of a service's ingress. JSON output uses the generic one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum IngressName {
    Generic,
    Dns,
    GlobalBalancer,
}

/// A machine's custom name.
#[derive(Clone, Debug, PartialEq, Eq)]
struct CustomName {
    machine: MachineId,
    target: Target,
    name: String,
    /// Whether the name is spelled like a term that the vocabulary replaces.
    is_term: bool,
}

impl CustomName {
    /// Returns the name for use in a text that will be reworded.
    fn in_text(&self) -> String {
        let mut name = self.name.clone();
        name.extend(self.is_term.then_some(LITERAL));
        name
    }
}

impl Names {
    /// No custom names: every machine has its default name.
    pub const PLAIN: Self = Self {
        parts: Vec::new(),
        next_node: None,
        own: Vec::new(),
        placement: None,
        zones: Vec::new(),
        vocabulary: None,
        variable: Variable::PLAIN,
        has_lock: false,
        races_for_lease: false,
        uses_identifiers: false,
        ingress: IngressName::Generic,
        voters: 0,
        shared_storage: false,
        alone_is_recorded: false,
        writes_need_majority: false,
        decides_alone: false,
        terminology: Terminology::Pair,
        stateless: false,
        sessions: false,
        shards: 1,
        has_owners: false,
        is_scripted: false,
        has_probes: false,
        manager: None,
    };

    /// Returns the names of a scenario's machines, including its custom names, and its words.
    pub fn in_scenario(scenario: &Scenario, config: &Config) -> Self {
        let names = Self::of(config);
        let has_words = scenario.product.is_some() || !scenario.words.is_empty();
        let vocabulary = if has_words { Vocabulary::of(scenario).map(Arc::new) } else { None };
        let target = |machine| (machine, Target::of(&config.layout, machine));
        let chosen = scenario.machines.names.iter().map(|named| (named.on, named.name.clone()));
        let own = chosen.chain(names.etcd_members(scenario)).filter_map(|(on, name)| {
            let (machine, target) = names.possible_machines().map(target).find(|(_, target)| *target == on)?;
            let is_term = vocabulary.as_ref().is_some_and(|vocabulary| vocabulary.is_term(&name));
            Some(CustomName { machine, target, name, is_term })
        });
        let own = own.collect();
        let has_lock = matches!(scenario.system, Setup::MasterStandby(_))
            && vocabulary.as_ref().is_some_and(|vocabulary| vocabulary.replaces(Term::Lease));
        let zones = scenario.network.geography.iter().flat_map(|geography| &geography.zones);
        let zones = zones.map(|zone| zone.name.clone()).collect();
        let ingress = if matches!(config.ingress, Some(Ingress::Dns(_))) {
            IngressName::Dns
        } else {
            IngressName::GlobalBalancer
        };
        let variable = Variable::of(scenario);
        Self { own, zones, placement: config.placement.clone(), vocabulary, variable, has_lock, ingress, ..names }
    }

    /// Returns etcd1, etcd2 and so on for a product's manager, or controller1 for Kafka's, unless the author has other names or words for it.
    fn etcd_members(&self, scenario: &Scenario) -> Vec<(Target, String)> {
        let (Some(_), Some((Terminology::Raft, count))) = (&scenario.product, self.manager) else { return Vec::new() };
        let is_renamed = scenario.words.iter().any(|(term, _)| term == Term::Manager);
        let is_free = |(on, name): &(Target, String)| {
            !is_renamed && scenario.machines.names.iter().all(|named| named.on != *on && named.name != *name)
        };
        let prefix = if scenario.product.as_deref() == Some("kafka") { "controller" } else { "etcd" };
        (0..count as u8)
            .map(|index| (Target::Member(index), format!("{prefix}{}", index + 1)))
            .filter(is_free)
            .collect()
    }

    /// Whether the scenario's product or author replaces any of the lab's terms.
    pub fn has_words(&self) -> bool {
        self.vocabulary.is_some()
    }

    /// Returns a text as it is shown, in the words of the scenario's product and author. Call it last.
    pub fn reword<'a>(&self, lang: Lang, text: &'a str) -> Cow<'a, str> {
        let text = self.reword_early(lang, text);
        if self.has_words() && text.contains(LITERAL) { Cow::Owned(text.replace(LITERAL, "")) } else { text }
    }

    /// Like [`reword`](Self::reword), for a text that is measured, wrapped or searched first, and reworded again when it is shown.
    pub fn reword_early<'a>(&self, lang: Lang, text: &'a str) -> Cow<'a, str> {
        self.vocabulary.as_ref().map_or(Cow::Borrowed(text), |vocabulary| vocabulary.apply(lang, text))
    }

    /// Keeps the last word of a text from being reworded, such as an app server's "workers".
    pub fn literal(&self, lang: Lang, mut text: String) -> String {
        let is_term = self.reword_early(lang, &text) != text;
        text.extend(is_term.then_some(LITERAL));
        text
    }

    /// Keeps every word of a user's text from being reworded.
    pub fn verbatim(&self, text: &str) -> String {
        self.vocabulary.as_ref().map_or_else(|| text.to_owned(), |vocabulary| vocabulary.protect(text))
    }

    /// Returns the default names of a layout's machines.
    pub fn new(layout: &Layout) -> Self {
        Self {
            parts: layout.parts().into_iter().map(|(_, part)| part).collect(),
            next_node: None,
            own: Vec::new(),
            placement: None,
            zones: Vec::new(),
            vocabulary: None,
            variable: Variable::PLAIN,
            has_lock: false,
            races_for_lease: false,
            uses_identifiers: false,
            ingress: IngressName::Generic,
            voters: layout.voters().count(),
            shared_storage: layout.storage.is_some(),
            alone_is_recorded: false,
            writes_need_majority: false,
            decides_alone: false,
            terminology: Terminology::Pair,
            stateless: layout.is_stateless(),
            sessions: false,
            shards: 1,
            has_owners: false,
            is_scripted: false,
            has_probes: false,
            manager: None,
        }
    }

    /// Returns the default names and the terms of a configured system.
    pub fn of(config: &Config) -> Self {
        let terminology = |protocol: &Protocol| match protocol {
            Protocol::Raft(_) => Terminology::Raft,
            Protocol::Zab(_) => Terminology::Zab,
        };
        let shape = config.shape();
        let ensemble = config.ensemble().map(|ensemble| terminology(&ensemble.protocol));
        let usual = if shape.decider == Decider::Members { Terminology::Raft } else { Terminology::Pair };
        let terminology = ensemble.filter(|_| !shape.is_managed()).unwrap_or(usual);
        let manager =
            ensemble.filter(|_| shape.is_managed()).map(|terminology| (terminology, config.layout.members.len()));
        let sessions = manager.is_some_and(|(terminology, _)| terminology == Terminology::Zab);
        let decides_alone = shape.decider == Decider::Standby;
        let alone_is_recorded = config.keeps_degraded_writes();
        let shards = config.shards();
        let next_node = (config.max_nodes() > 1).then_some(config.layout.data.len() as u8);
        Self {
            next_node,
            alone_is_recorded,
            writes_need_majority: config.runs(ProductKind::GroupReplication),
            decides_alone,
            terminology,
            sessions,
            shards,
            has_owners: crate::families::cluster::manager::has_owners(config),
            is_scripted: config.is_scripted(),
            has_probes: config.clients.probe_us.is_some(),
            races_for_lease: config.agent().is_some() || config.poll_us().is_some(),
            manager,
            ..Self::new(&config.layout)
        }
    }

    /// Returns the names with the terms of `machine`'s tier. A member of the manager uses those of its protocol.
    pub fn spoken_by(&self, machine: MachineId) -> Cow<'_, Self> {
        match (self.manager, self.part(machine)) {
            (Some((terminology, voters)), Some(Part::Member(_))) => {
                Cow::Owned(Self { voters, terminology, ..self.clone() })
            }
            _ => Cow::Borrowed(self),
        }
    }

    /// Returns the number of the shard that a message from `from` to `to`, or a note of `from`, is about. Returns
    /// `None` if there is no need to name one.
    pub fn shard(&self, lane: u8, from: MachineId, to: MachineId) -> Option<u32> {
        let holds = |machine| matches!(self.part(machine), Some(Part::Data(_)));
        (self.shards > 1 && holds(from) && holds(to)).then_some(u32::from(lane) + 1)
    }

    /// Returns all machines.
    pub fn machines(&self) -> impl Iterator<Item = MachineId> {
        (0..self.parts.len()).map(MachineId::from_index)
    }

    /// Returns the machines without the pods, which share the network of their nodes.
    pub fn hosts(&self) -> impl Iterator<Item = MachineId> {
        let has_pods = self.parts.contains(&Part::ControlPlane);
        self.machines().filter(move |machine| !(has_pods && matches!(self.part(*machine), Some(Part::App(_)))))
    }

    /// Appends the next data node to the [machines](Self::machines).
    pub fn add_node(&mut self) {
        if let Some(index) = &mut self.next_node {
            self.parts.push(Part::Data(*index));
            *index += 1;
        }
    }

    /// Appends the next app server to the [machines](Self::machines).
    pub fn add_app(&mut self) {
        self.parts.push(Part::App(self.parts.iter().filter(|part| matches!(part, Part::App(_))).count() as u8));
    }

    /// Whether a machine is a data node that was added during the run. Those come after the clients.
    pub(super) fn was_added(&self, machine: MachineId) -> bool {
        matches!(self.part(machine), Some(Part::Data(_)))
            && self.parts.iter().take(machine.index()).any(|part| matches!(part, Part::Client(_)))
    }

    /// Returns a machine's function in the system.
    pub fn part(&self, machine: MachineId) -> Option<Part> {
        let Some(later) = machine.index().checked_sub(self.parts.len()) else {
            return Some(self.parts[machine.index()]);
        };
        Some(usize::from(self.next_node?) + later).filter(|index| *index < SEATS).map(|index| Part::Data(index as u8))
    }

    /// Returns all machines, followed by the data nodes that may be added later.
    fn possible_machines(&self) -> impl Iterator<Item = MachineId> {
        (0..ha_lab_sim::limits::MACHINES).map(MachineId::from_index).take_while(|machine| self.part(*machine).is_some())
    }

    /// Returns a machine's custom name, if it has one.
    pub fn own(&self, machine: MachineId) -> Option<&str> {
        self.own.iter().find(|own| own.machine == machine).map(|own| own.name.as_str())
    }

    /// Returns a target's name for use within a sentence.
    pub fn target(&self, lang: Lang, wanted: Target) -> String {
        let own = self.own.iter().find(|own| own.target == wanted);
        match (own, wanted) {
            (Some(own), _) => own.in_text(),
            (None, Target::ClientGroup(index)) => self.clients(lang, index),
            (None, Target::Ingress) => self.part_name(lang, Part::Ingress),
            (None, Target::Master) if self.terminology != Terminology::Pair => say!(lang, "the leader", "领导者"),
            (None, _) => target(lang, wanted),
        }
    }

    /// Whether zones are places, with names and latencies.
    pub(super) fn has_geography(&self) -> bool {
        self.placement.is_some()
    }

    /// Returns a zone's name: its own, or "zone 2".
    pub fn zone(&self, lang: Lang, zone: u8) -> String {
        let number = u32::from(zone) + 1;
        self.own_zone(zone.into()).map_or_else(|| say!(lang, "zone {number}", "可用区 {number}"), str::to_owned)
    }

    /// Returns the name that the scenario gives a zone.
    pub fn own_zone(&self, zone: usize) -> Option<&str> {
        self.zones.get(zone).map(String::as_str).filter(|name| !name.is_empty())
    }

    /// Whether app servers stand between the clients and the data system.
    pub(super) fn has_apps(&self) -> bool {
        self.parts.contains(&Part::App(0))
    }

    /// Returns the zones whose machines are exactly those in a bit set, if it has several. Client groups don't count.
    pub fn whole_zones(&self, set: u32) -> Option<Vec<u8>> {
        let placement = self.placement.as_ref().filter(|_| set.count_ones() > 1)?;
        let servers = || self.machines().filter(|machine| !matches!(self.part(*machine), Some(Part::Client(_))));
        let is_in_set = |machine: &MachineId| set >> machine.index() & 1 == 1;
        let zones = sort::distinct(servers().filter(is_in_set).filter_map(|machine| placement.zone(machine)));
        let is_in_zones = |machine| placement.zone(machine).is_some_and(|zone| zones.contains(&zone));
        (!zones.is_empty() && servers().all(|machine| is_in_set(&machine) == is_in_zones(machine))).then_some(zones)
    }

    /// Lists zones for a sentence: "zone 1 and zone 2".
    pub(super) fn zones(&self, lang: Lang, zones: &[u8]) -> String {
        zones.iter().map(|zone| self.zone(lang, *zone)).collect::<Vec<_>>().join(words!(lang, " and ", "、"))
    }

    /// Returns the name of the zone that a bit set of machines is in, or else their names.
    pub(super) fn zone_of_set(&self, lang: Lang, set: u32) -> String {
        let machines = || self.possible_machines().filter(move |machine| set >> machine.index() & 1 == 1);
        let zone = machines().find_map(|machine| self.placement.as_ref()?.zone(machine));
        zone.map_or_else(|| self.list(lang, machines()), |zone| self.zone(lang, zone))
    }

    /// Returns the default name of a client group: "Clients 2", or "Clients" if it is the only one.
    pub(super) fn clients(&self, lang: Lang, index: u8) -> String {
        if self.uses_identifiers {
            format!("site {}", u32::from(index) + 1)
        } else if index == 0 && self.parts.iter().filter(|part| matches!(part, Part::Client(_))).count() == 1 {
            words!(lang, "Clients", "客户端").into()
        } else {
            tiers::machine(lang, Part::Client(index))
        }
    }

    /// Returns these names with every machine called by its [identifier](Self::identifier), and with the lab's terms.
    pub(super) fn identifiers(&self) -> Self {
        Self {
            uses_identifiers: true,
            vocabulary: None,
            variable: Variable::PLAIN,
            has_lock: false,
            ingress: IngressName::Generic,
            ..self.clone()
        }
    }

    /// Returns a machine's name in JSON output. It is the English name, except that a client group is "site 1".
    pub fn identifier(&self, machine: MachineId) -> String {
        match self.part(machine) {
            Some(part @ (Part::ControlPlane | Part::KubernetesService)) if self.own(machine).is_none() => {
                ha_lab_systems::ha::inspect::short_name(part)
            }
            Some(Part::Client(_) | Part::Ingress) => self.identifiers().name(Lang::En, machine),
            _ => self.name(Lang::En, machine).replace(LITERAL, ""),
        }
    }

    /// Returns the name of the data node with this index.
    pub fn node(&self, index: u8) -> String {
        let own = self.own.iter().find(|own| own.target == Target::Node(index));
        own.map_or_else(|| Self::data(index).into(), CustomName::in_text)
    }

    /// Like [`finish`], but doesn't capitalize a custom name at the start, gives "Clients" a plural verb, and uses the scenario's words.
    pub(super) fn finish(&self, lang: Lang, text: String) -> String {
        let text = if self.uses_identifiers { text } else { with_plural_clients(text) };
        let starts_with_name = lang == Lang::En && self.starts_with_name(&text);
        let text = if starts_with_name { text } else { finish(lang, text) };
        if self.has_words() { self.reword_early(lang, &text).into_owned() } else { text }
    }

    /// Whether a text starts with a name that keeps its spelling: a custom one, or one such as "app-1".
    fn starts_with_name(&self, text: &str) -> bool {
        let custom = self.own.iter().map(|own| own.name.as_str()).chain(self.zones.iter().map(String::as_str));
        let hosts = MACHINE_KINDS.iter().filter_map(|kind| match kind.name {
            DefaultName::Host(prefix) => Some(prefix),
            _ => None,
        });
        custom.chain(hosts).any(|name| !name.is_empty() && text.starts_with(name))
    }

    /// Returns a machine's name for use within a sentence: "B", "Clients 1", "the operator".
    pub fn name(&self, lang: Lang, machine: MachineId) -> String {
        if let Some(own) = self.own.iter().find(|own| own.machine == machine) {
            own.in_text()
        } else if let Some(part) = self.part(machine) {
            self.part_name(lang, part)
        } else {
            let number = machine.number();
            say!(lang, "machine {number}", "机器 {number}")
        }
    }

    /// Returns a machine's name for use as a heading: "B", "Clients 1", "Operator".
    pub fn heading(&self, lang: Lang, machine: MachineId) -> String {
        let name = self.name(lang, machine);
        let is_host_name =
            self.part(machine).is_some_and(|part| matches!(part.descriptor().name, DefaultName::Host(_)));
        if self.own(machine).is_some() || is_host_name {
            return name;
        }
        if self.ingress == IngressName::GlobalBalancer && self.part(machine) == Some(Part::Ingress) {
            // Its column's heading has the full name.
            return words!(lang, "Global LB", "全局负载均衡").into();
        }
        finish(lang, name.strip_prefix("the ").unwrap_or(&name).to_owned())
    }

    /// Returns the default name of the data node or member with this index: A, B, C and so on.
    pub fn data(index: u8) -> char {
        char::from(b'A' + index)
    }

    /// Lists the names of several machines.
    pub fn list(&self, lang: Lang, machines: impl Iterator<Item = MachineId>) -> String {
        let names: Vec<String> = machines.map(|machine| self.name(lang, machine)).collect();
        names.join(words!(lang, ", ", "、"))
    }

    /// Lists the data nodes in a bit set, such as an in-sync set.
    pub fn members(&self, lang: Lang, bits: u8) -> String {
        let is_member = |machine: &MachineId| matches!(self.part(*machine), Some(Part::Data(i)) if bits >> i & 1 == 1);
        self.list(lang, self.possible_machines().filter(is_member))
    }

    fn part_name(&self, lang: Lang, part: Part) -> String {
        match (part, self.ingress) {
            (Part::Client(index), _) => self.clients(lang, index),
            (Part::Ingress, IngressName::Dns) => "DNS".into(),
            (Part::Ingress, IngressName::GlobalBalancer) => {
                words!(lang, "the global load balancer", "全局负载均衡").into()
            }
            _ => tiers::machine(lang, part),
        }
    }
}

/// Makes the verb after "Clients" plural, because sentences are written for a singular subject such as "Clients 1".
fn with_plural_clients(text: String) -> String {
    const SUBJECT: &str = "Clients ";
    const REGULAR: [&str; 9] =
        ["sends", "receives", "issues", "stops", "resumes", "loses", "freezes", "believes", "rejects"];
    let Some(start) = text.find(SUBJECT).filter(|start| !text[..*start].ends_with(" from ")) else { return text };
    let rest = &text[start + SUBJECT.len()..];
    let rest = rest.strip_prefix("now ").or_else(|| rest.strip_prefix("still ")).unwrap_or(rest);
    let (at, verb) = (text.len() - rest.len(), rest.split(' ').next().unwrap_or_default());
    let plural = match verb {
        "is" => "are",
        "has" => "have",
        "tries" => "try",
        "crashes" => "crash",
        _ if REGULAR.contains(&verb) => &verb[..verb.len() - 1],
        _ => return text,
    };
    format!("{}{plural}{}", &text[..at], &text[at + verb.len()..])
}

/// Tidies a sentence after names have been inserted. In English, it capitalizes the first letter. In Chinese, it
/// removes spaces between Han characters: "收到 客户端 1 的" becomes "收到客户端 1 的".
pub fn finish(lang: Lang, mut text: String) -> String {
    match lang {
        Lang::En => {
            if let Some(first) = text.get_mut(..1) {
                first.make_ascii_uppercase();
            }
            text
        }
        Lang::Zh => {
            let is_wide = |c: &char| *c >= '\u{3000}';
            let mut tidy = String::with_capacity(text.len());
            let mut chars = text.chars().peekable();
            while let Some(c) = chars.next() {
                let between =
                    tidy.chars().next_back().is_some_and(|c| is_wide(&c)) && chars.peek().is_some_and(is_wide);
                if c != ' ' || !between {
                    tidy.push(c);
                }
            }
            tidy
        }
    }
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::scenario::{Action, parse};
    use ha_lab_sim::Event;
    use ha_lab_systems::ha::note::Note;

    use super::*;
    use crate::{action_among, event};

    #[test]
    fn client_groups_are_numbered_only_if_there_are_several() {
        let first_group = |groups| {
            let layout = Layout::new(3, false, 0, false, false, false, groups);
            let (names, machine) = (Names::new(&layout), layout.clients[0]);
            [names.heading(Lang::En, machine), names.name(Lang::Zh, machine), names.identifier(machine)]
        };
        assert_eq!(first_group(1), ["Clients", "客户端", "site 1"]);
        assert_eq!(first_group(2), ["Clients 1", "客户端 1", "site 1"]);
    }

    #[test]
    fn a_single_client_group_takes_a_plural_verb() {
        let routed = |groups| {
            let layout = Layout::new(3, false, 0, false, false, false, groups);
            let note = Note::Routed { to: layout.data[1], epoch: 0 };
            event(Lang::En, &Event::Note { machine: layout.clients[0], lane: 0, note }, &Names::new(&layout))
        };
        assert_eq!([1, 2].map(routed), ["Clients now send writes to B.", "Clients 1 now sends writes to B."]);
    }

    #[test]
    fn custom_names_replace_default_names() {
        let text = r#"{"version": 1, "machines": {"names": [{"on": {"node": 1}, "name": "db-2"}]}}"#;
        let scenario = parse(text).unwrap();
        let names = Names::in_scenario(&scenario, &scenario.config(1));
        let [a, b] = [0, 1].map(MachineId::from_index);
        let suspicion = |actor, master| {
            let note = Note::Suspected { master, silent_us: 3_000_000 };
            event(Lang::En, &Event::Note { machine: actor, lane: 0, note }, &names)
        };
        assert_eq!(suspicion(b, a), "db-2 suspects A: no heartbeat for 3.00 s.");
        assert_eq!(suspicion(a, b), "A suspects db-2: no heartbeat for 3.00 s.");
        assert_eq!((names.heading(Lang::En, b), names.members(Lang::Zh, 0b11)), ("db-2".into(), "A、db-2".into()));
        let freeze = Action::Freeze { on: Target::Node(1) };
        assert!(action_among(Lang::En, &freeze, &names).ends_with(": db-2"));
    }
}
