//! The words for machines: custom names, default names, roles, groups and zones, in that order of precedence.

use std::cell::RefCell;

use ha_lab_sim::limits::MACHINES;
use ha_lab_systems::ha::ingress::Ingress;
use ha_lab_systems::ha::inspect::short_name;
use ha_lab_systems::ha::limits::SEATS;
use ha_lab_systems::ha::pool::BalancerProduct;
use ha_lab_systems::ha::service::Tier;
use ha_lab_systems::ha::shape::Decider;
use ha_lab_systems::ha::{Layout, Part};

use super::event::Daemons;
use super::mistake::{MistakeKind, Noun, Unsupported, Wanted};
use super::partitions::partition_end;
use super::rate::Workload;
use super::section::Section;
use super::warning::WarningKind;
use super::zone_names::ZoneNames;
use crate::scenario::products::product;
use crate::scenario::{Action, Class, Manager, ReplicationMode, Router, Scenario, Setup, Target, Term, Words, wiring};

/// The words for a standby that confirms writes.
const SYNC_STANDBYS: [&str; 5] =
    ["sync standby", "sync replica", "synchronous standby", "synchronous replica", "同步备库"];
/// The words for the machine that has the virtual IP.
const VIP_HOLDERS: [&str; 6] = ["vip", "vip holder", "virtual ip", "keepalived master", "vrrp master", "虚拟 IP"];
/// The numbered names that messages list, besides the default names.
const NUMBERED: [&str; 4] = ["lb-", "app-", "broker", "controller"];

/// The names of one scenario's machines.
pub(crate) struct Directory {
    /// The custom names.
    custom: Vec<(String, Target)>,
    /// The default names, those of nodes that may be added later last.
    defaults: Vec<(String, Target)>,
    /// The number of machines at the start.
    initial: usize,
    /// Roles and other words for single machines, the preferred word first.
    words: Vec<(String, Target)>,
    groups: Vec<Group>,
    pub(super) zones: ZoneNames,
    /// The clients' usual requests, which an event's rate is relative to.
    pub(super) workload: Workload,
    /// The usual time of a disk sync, which an event's time is relative to.
    pub(super) sync_us: u64,
    pub(super) daemons: Daemons,
    /// The author's names for `x`.
    pub(super) variable: Vec<String>,
    /// Whether the first data node is the master until the first scheduled event.
    pub(super) has_known_master: bool,
    first_vip_holder: Option<Target>,
    /// Whether the app servers are the workers of a pool.
    pub(super) is_pool: bool,
    is_kafka: bool,
    pub(super) is_on_kubernetes: bool,
    pub(super) has_exercise_words: bool,
    /// The action that ends a partition with `for`.
    pub(super) partition_end: Action,
    /// The second meanings of the names and events that were read since [`Self::take_warnings`].
    warnings: RefCell<Vec<WarningKind>>,
}

/// The machines of one kind.
struct Group {
    /// The words for all of them, the preferred word first.
    plurals: Vec<&'static str>,
    /// The words for one of them. They need a number, unless there is only one.
    singulars: Vec<&'static str>,
    machines: Vec<Target>,
}

/// Ignores case and separators, so that `old_master` is "Old master".
pub(crate) fn normalized(name: &str) -> String {
    name.chars().filter(|ch| !ch.is_whitespace() && !"_-".contains(*ch)).flat_map(char::to_lowercase).collect()
}

impl Directory {
    pub(crate) fn of(scenario: &Scenario) -> Self {
        let layout = scenario.layout();
        let parts = layout.parts().into_iter().map(|(machine, part)| (short_name(part), Target::of(&layout, machine)));
        let mut defaults: Vec<_> = parts.collect();
        let initial = defaults.len();
        let later = layout.data.len() as u8..SEATS as u8;
        defaults.extend(later.map(|index| (short_name(Part::Data(index)), Target::Node(index))));
        let later_apps = (layout.service.apps.len() as u8..ha_lab_systems::ha::limits::APPS as u8)
            .filter(|_| scenario.service.is_some());
        defaults.extend(later_apps.map(|index| (short_name(Part::App(index)), Target::App(index))));
        let custom = scenario.machines.names.iter().map(|named| (named.name.clone(), named.on)).collect();
        let mut words = roles(scenario);
        let singles = [
            (Target::Witness, &["witness", "arbiter"][..]),
            (Target::Fencer, &["fencer", "fencing device"]),
            (Target::Operator, &["operator"]),
            (Target::ControlPlane, &["control-plane", "控制平面"]),
            (Target::Storage, &["storage", "shared storage"]),
            (Target::Dns, &["DNS", "name server"]),
        ];
        let sides = Section::side_tiers().filter(|section| section.count.is_none());
        let singles = (singles.into_iter())
            .chain(sides.map(|section| ((section.machine)(0), section.singulars)))
            .chain([(Target::Ingress, ingress_words(scenario, &layout))]);
        for (target, names) in singles.filter(|(target, _)| layout.machine(*target).is_some()) {
            words.extend(names.iter().map(|name| ((*name).to_owned(), target)));
        }
        let variable = scenario.words.iter().find(|(term, _)| *term == crate::scenario::Term::X);
        Self {
            custom,
            defaults,
            initial,
            words,
            groups: groups(scenario, &layout),
            zones: ZoneNames::of(scenario),
            workload: Workload::of(scenario),
            sync_us: scenario.machines.sync_us,
            daemons: Daemons::of(scenario, &layout),
            variable: variable.map_or_else(Vec::new, |(_, word)| vec![word.en.clone(), word.zh.clone()]),
            has_known_master: has_known_master(scenario),
            first_vip_holder: scenario.first_vip_holder(),
            is_pool: layout.is_pool(),
            is_on_kubernetes: layout.is_on_kubernetes(),
            has_exercise_words: scenario.conventions().has_exercise_words,
            is_kafka: is_kafka(scenario),
            partition_end: partition_end(scenario),
            warnings: RefCell::default(),
        }
    }

    /// Returns the machines that a name stands for.
    pub(super) fn find(&self, name: &str) -> Option<Vec<Target>> {
        if !self.means_machines(name) {
            return self.zones.machines(name);
        }
        let machines = self.machines(name)?;
        if let Some(warning) = self.second_meaning(name, machines[0]) {
            self.warn(warning);
        }
        Some(machines)
    }

    /// Returns what else a name that was read as `target` could mean.
    fn second_meaning(&self, name: &str, target: Target) -> Option<WarningKind> {
        let word = normalized(name);
        match target {
            _ if self.custom_named(name).is_some() => None,
            Target::Master if self.is_kafka && word == "leader" => Some(WarningKind::PartitionLeader),
            Target::ClientGroup(index) if word == short_s(index) => Some(WarningKind::Clients(index + 1)),
            Target::Sentinel(index) if word == short_s(index) && self.has(Target::ClientGroup(index)) => {
                Some(WarningKind::Sentinel(index + 1))
            }
            _ => None,
        }
    }

    pub(super) fn warn(&self, warning: WarningKind) {
        let mut warnings = self.warnings.borrow_mut();
        if !warnings.contains(&warning) {
            warnings.push(warning);
        }
    }

    pub(super) fn take_warnings(&self) -> Vec<WarningKind> {
        self.warnings.take()
    }

    fn has(&self, machine: Target) -> bool {
        self.defaults.iter().any(|(_, known)| *known == machine)
    }

    fn custom_named(&self, name: &str) -> Option<Target> {
        let name = name.trim();
        let exact = self.custom.iter().find(|(known, _)| known == name);
        let custom =
            exact.or_else(|| self.custom.iter().find(|(known, _)| known.to_lowercase() == name.to_lowercase()));
        custom.map(|(_, target)| *target)
    }

    /// Whether a name stands for machines rather than a zone. If it fits both, as `a` does in a zone of that name, the spelling decides.
    pub(super) fn means_machines(&self, name: &str) -> bool {
        self.machines(name).is_some_and(|machines| !self.zones.has(name) || self.name(machines[0]) == name)
    }

    fn machines(&self, name: &str) -> Option<Vec<Target>> {
        let word = normalized(name);
        // Redis's manual calls the Sentinels S1, S2 and so on, which are also the default names of the client groups.
        let sentinel = || {
            let mut machines = self.defaults.iter().map(|(_, target)| *target);
            machines.find(|target| matches!(target, Target::Sentinel(index) if word == short_s(*index)))
        };
        let default = || self.defaults.iter().chain(&self.words).find(|(known, _)| normalized(known) == word);
        if let Some(target) = self.custom_named(name).or_else(sentinel).or_else(|| Some(default()?.1)) {
            return Some(vec![target]);
        }
        let (stem, number) = word.split_at(word.trim_end_matches(|ch: char| ch.is_ascii_digit()).len());
        self.groups.iter().find_map(|Group { plurals, singulars, machines }| {
            let has = |words: &[&str], word: &str| words.iter().any(|known| normalized(known) == word);
            if has(plurals, &word) || machines.len() == 1 && has(singulars, &word) {
                return Some(machines.clone());
            }
            let index = number.parse::<usize>().ok()?.checked_sub(1).filter(|_| has(singulars, stem))?;
            Some(vec![*machines.get(index)?])
        })
    }

    /// Returns the one machine that the value of `key` names.
    pub(crate) fn one(&self, key: &str, name: &str) -> Result<Target, MistakeKind> {
        match self.find(name).ok_or_else(|| self.unknown(name))?[..] {
            [target] => Ok(target),
            _ => Err(MistakeKind::value(key, name, Wanted::OneMachine)),
        }
    }

    /// Returns the directory without custom names, which may hide default names.
    pub(super) fn without_custom_names(self) -> Self {
        Self { custom: Vec::new(), ..self }
    }

    /// Returns the directory with the groups of another scenario. All other words keep their meaning.
    pub(super) fn with_groups_of(self, other: &Scenario) -> Self {
        Self { groups: groups(other, &other.layout()), ..self }
    }

    pub(super) fn without_zones(self) -> Self {
        Self { zones: ZoneNames::default(), ..self }
    }

    /// Returns the preferred word for a machine or role.
    pub(super) fn name(&self, target: Target) -> String {
        let first =
            |names: &[(String, Target)]| names.iter().find(|(_, known)| *known == target).map(|(name, _)| name.clone());
        // "S1" would suggest a Sentinel or a server.
        let clients =
            || if let Target::ClientGroup(index) = target { Some(format!("clients{}", index + 1)) } else { None };
        let sentinel =
            || if let Target::Sentinel(index) = target { Some(format!("sentinel{}", index + 1)) } else { None };
        let word = first(&self.custom).or_else(|| first(&self.words)).or_else(clients).or_else(sentinel);
        word.or_else(|| first(&self.defaults)).unwrap_or_default()
    }

    /// Returns a word for a machine other than its default name, such as `proxy1` for P1. Data nodes have none.
    pub(super) fn long_name(&self, target: Target) -> Option<String> {
        let numbered = self.groups.iter().find_map(|group| {
            let index = group.machines.iter().position(|machine| *machine == target)?;
            Some(format!("{}{}", group.singulars.first()?, index + 1))
        });
        let word = || self.words.iter().find(|(_, known)| *known == target).map(|(word, _)| word.clone());
        numbered.or_else(word).filter(|_| !matches!(target, Target::Node(_)))
    }

    /// Returns the machine that has a role at the start, or the target itself if it is a machine.
    pub(super) fn first_holder(&self, target: Target) -> Target {
        match target {
            Target::Leader if self.has(Target::Member(0)) => Target::Member(0),
            Target::Master | Target::OldMaster | Target::Leader => Target::Node(0),
            Target::Standby => Target::Node(1),
            Target::VipHolder => self.first_vip_holder.unwrap_or(target),
            machine => machine,
        }
    }

    /// Returns the preferred word for a group of exactly these machines.
    pub(super) fn group_name(&self, machines: &[Target]) -> Option<&'static str> {
        self.groups.iter().find(|group| group.machines == machines && machines.len() > 1).map(|group| group.plurals[0])
    }

    /// Returns a machine other than these, and one that holds no role if possible.
    pub(super) fn bystander(&self, others: &[Target]) -> Option<Target> {
        let candidates =
            self.defaults[..self.initial].iter().map(|(_, target)| *target).filter(|target| !others.contains(target));
        candidates.min_by_key(|target| matches!(target, Target::Node(_) | Target::Member(_)))
    }

    pub(crate) fn unknown(&self, found: &str) -> MistakeKind {
        let word = normalized(found);
        let stem = word.trim_end_matches(|ch: char| ch.is_ascii_digit());
        if self.is_kafka && matches!(stem, "zookeeper" | "zk") {
            return Unsupported::KafkaWithZookeeper.into();
        }
        // Without quotes, a name ends at the first word that is unknown.
        if matches!(stem, "sync" | "synchronous") || SYNC_STANDBYS.iter().any(|known| normalized(known) == word) {
            let has = |name: &str| self.words.iter().any(|(known, _)| known == name);
            if has("standby") && !has(SYNC_STANDBYS[0]) {
                return Unsupported::SyncStandby.into();
            }
        }
        let mut listed: Vec<String> =
            self.defaults[..self.initial].iter().map(|(_, target)| self.name(*target)).collect();
        let groups = self.groups.iter().filter_map(|group| self.group_name(&group.machines)).map(str::to_owned);
        let zones = self.zones.names().into_iter().map(str::to_owned);
        let is_initial =
            move |machine: &Target| self.defaults[..self.initial].iter().any(|(_, known)| known == machine);
        let numbered = NUMBERED.iter().flat_map(|prefix| {
            (1..=MACHINES)
                .map(move |number| format!("{prefix}{number}"))
                .take_while(|name| self.machines(name).is_some_and(|all| all.iter().all(is_initial)))
        });
        for name in self.words.iter().map(|(_, target)| self.name(*target)).chain(numbered).chain(groups).chain(zones) {
            listed.extend(Some(name).filter(|name| !listed.contains(name)));
        }
        let listed: Vec<&str> = listed.iter().map(String::as_str).collect();
        let others = self
            .words
            .iter()
            .map(|(word, _)| word.as_str())
            .chain(self.groups.iter().flat_map(|group| group.plurals.clone()));
        let known: Vec<&str> = listed.iter().copied().chain(others).collect();
        let is_group =
            |name: &str| self.machines(name).or_else(|| self.zones.machines(name)).is_some_and(|all| all.len() > 1);
        MistakeKind::unknown_among(Noun::Machine, found, &known, &listed)
            .without_numbered_suggestion()
            .without_larger_suggestion(is_group)
    }
}

/// Returns the normalized name `S1` for the index 0.
fn short_s(index: u8) -> String {
    format!("s{}", index + 1)
}

fn has_known_master(scenario: &Scenario) -> bool {
    let starts_as_master = scenario.system.options().starts_with_first_master();
    let faults = &scenario.faults;
    starts_as_master && scenario.machines.down.is_empty() && faults.random.is_empty() && faults.recurring.is_empty()
}

/// Whether the scenario's brokers and controllers are Kafka's.
fn is_kafka(scenario: &Scenario) -> bool {
    let is_named = scenario.product.as_deref().and_then(product).is_some_and(|product| product.name == "kafka");
    is_named && matches!(scenario.system, Setup::Cluster(_)) && scenario.shape().is_managed()
}

/// Returns the words for the roles that a scenario has: the product's, the lab's, and the author's.
fn roles(scenario: &Scenario) -> Vec<(String, Target)> {
    let product = scenario.product.as_deref().and_then(product).map(|product| &product.words);
    let words_for = |wanted: Term, common: &[&str]| {
        let of = |words: Option<&Words>| {
            let word = words.into_iter().flat_map(Words::iter).filter(|(term, _)| *term == wanted);
            word.flat_map(|(_, word)| [word.en.clone(), word.zh.clone()]).filter(|word| !word.is_empty()).collect()
        };
        [of(product), common.iter().map(|word| (*word).to_owned()).collect::<Vec<_>>(), of(Some(&scenario.words))]
            .concat()
    };
    let mut roles = Vec::new();
    // A cluster's leader is its ensemble's. Elsewhere, as in Kafka and Patroni, the leader is the master.
    if is_kafka(scenario) {
        let words = [
            ("partition leader", Target::Master),
            ("old partition leader", Target::OldMaster),
            ("active controller", Target::Leader),
            ("controller", Target::Leader),
        ];
        roles.extend(words.map(|(word, target)| (word.to_owned(), target)));
    } else if matches!(scenario.system, Setup::Cluster(_)) || scenario.shape().decider == Decider::Members {
        roles.push(("leader".to_owned(), Target::Leader));
    }
    roles.extend(ensemble_words(scenario).iter().map(|ensemble| (format!("{ensemble} leader"), Target::Leader)));
    if scenario.shape().has_roles() {
        for word in words_for(Term::Master, &["master", "primary", "leader", "owner", "主节点", "主库"]) {
            let old = format!("{}{word}", if word.is_ascii() { "old " } else { "旧" });
            roles.extend((!roles.iter().any(|(known, _)| *known == word)).then_some((word, Target::Master)));
            roles.push((old, Target::OldMaster));
        }
        let standbys = ["standby", "replica", "follower", "secondary", "slave", "备节点", "备库", "从库"];
        roles.extend(words_for(Term::Standby, &standbys).into_iter().map(|word| (word, Target::Standby)));
    }
    if scenario.first_vip_holder().is_some() {
        // keepalived's master gets the plain word only if no database has a master.
        let masters = ["master", "主节点"].into_iter().filter(|_| !scenario.shape().has_roles());
        roles.extend(VIP_HOLDERS.into_iter().chain(masters).map(|word| (word.to_owned(), Target::VipHolder)));
    } else if scenario.router == Router::Vip && scenario.shape().has_roles() {
        roles.extend(VIP_HOLDERS.map(|word| (word.to_owned(), Target::Master)));
    }
    // The most advanced standby is one that has confirmed the last write.
    if let Setup::MasterStandby(options) = &scenario.system
        && matches!(options.replication.mode, ReplicationMode::Sync | ReplicationMode::SemiSync { .. })
    {
        roles.extend(SYNC_STANDBYS.map(|word| (word.to_owned(), Target::Standby)));
    }
    roles
}

/// Returns the words for a scenario's ensemble, if it has one.
pub(super) fn ensemble_words(scenario: &Scenario) -> Vec<&'static str> {
    let manager = match &scenario.system {
        Setup::Cluster(cluster) => Some(&cluster.manager),
        other => other.manager().map(|(manager, ..)| manager),
    };
    match manager {
        Some(Manager::Etcd(_)) => vec!["etcd", "manager", "ensemble", "dcs"],
        Some(Manager::Zookeeper(_)) => vec!["zookeeper", "zk", "manager", "ensemble", "dcs"],
        None => Vec::new(),
    }
}

/// Returns the words for a service's DNS or global balancer. `DNS` is the database's, if that has one too.
fn ingress_words(scenario: &Scenario, layout: &Layout) -> &'static [&'static str] {
    match scenario.ingress {
        Some(Ingress::Dns(_)) if layout.dns.is_none() => &["DNS", "流量入口"],
        Some(Ingress::GlobalBalancer(_)) => &["global_balancer", "gslb", "全局负载均衡器", "流量入口"],
        _ => &[],
    }
}

fn groups(scenario: &Scenario, layout: &Layout) -> Vec<Group> {
    let all = |class| wiring::members(layout, class).into_iter().map(|machine| Target::of(layout, machine)).collect();
    let group = |plurals: &[&'static str], singulars: &[&'static str], machines| Group {
        plurals: plurals.to_vec(),
        singulars: singulars.to_vec(),
        machines,
    };
    let ensemble = ensemble_words(scenario);
    let members = if scenario.shape().decider == Decider::Members { Class::Data } else { Class::Members };
    let tier = |tier| layout.machines_of(tier).into_iter().map(|machine| Target::of(layout, machine)).collect();
    let software = match &scenario.system {
        Setup::Pool(pool) => pool.balancer.product,
        _ => scenario.service.as_ref().and_then(|service| service.load_balancers.as_ref()?.product),
    };
    let software: Vec<&str> = software.map(BalancerProduct::title).into_iter().collect();
    let (lbs, apps) = (["load balancer", "lb", "负载均衡器"], ["app", "app server", "应用", "应用服务器"]);
    let mut groups = vec![
        // These come first, because a sharded database has balancers too.
        group(&["load_balancers"], &lbs, all(Class::LoadBalancers)),
        // "node 1" is left out: it is the second node in JSON, and the first to most people.
        group(&["nodes", "workers", "database", "db", "数据库", "pool"], &[], all(Class::Data)),
        group(&[&ensemble[..], &["members"]].concat(), &[&ensemble[..], &["member"]].concat(), all(members)),
        group(&["sentinels"], &["sentinel", "哨兵"], all(Class::Sentinels)),
        group(&["proxies"], &["proxy", "代理"], all(Class::Proxies)),
        group(&["balancers", "load balancers"], &["balancer", "load balancer", "lb"], all(Class::Balancers)),
        group(
            &[&["balancers", "lbs"], &lbs[2..], &software].concat(),
            &[&["balancer"], &lbs[..], &software].concat(),
            tier(Tier::LoadBalancers),
        ),
        group(&[&["apps", "app servers"], &apps[..]].concat(), &apps, tier(Tier::Apps)),
    ];
    for section in Section::side_tiers().filter(|section| section.count.is_some()) {
        let machines = (0..=u8::MAX).map(section.machine).take_while(|target| layout.machine(*target).is_some());
        groups.push(group(section.plurals, section.singulars, machines.collect()));
    }
    if matches!(scenario.router, Router::Proxy(proxy) if proxy.haproxy) {
        groups.push(group(&["haproxy"], &["haproxy"], all(Class::Proxies)));
    }
    let clients = (0..layout.clients.len() as u8).map(Target::ClientGroup).collect();
    groups.push(group(&["clients", "客户端"], &["clients", "client", "site", "客户端"], clients));
    if is_kafka(scenario) {
        let own = [
            group(&["brokers"], &["broker"], all(Class::Data)),
            group(&["controllers"], &["controller"], all(members)),
        ];
        groups.splice(..0, own);
    }
    if layout.is_on_kubernetes() {
        groups.splice(
            ..0,
            [
                group(&["nodes"], &["node", "节点"], all(Class::KubernetesNodes)),
                group(&["pods"], &["pod"], all(Class::Apps)),
            ],
        );
    }
    let product = scenario.product.as_deref().and_then(product);
    groups.extend(
        product.iter().flat_map(|product| product.groups()).map(|(name, class)| group(&[name], &[name], all(class))),
    );
    // The output calls the manager by the product's word, such as "control plane".
    let words = product.iter().flat_map(|product| product.words.iter()).filter(|(term, _)| *term == Term::Manager);
    for (_, word) in words {
        let names: Vec<&str> =
            [&word.en, &word.zh].map(String::as_str).into_iter().filter(|it| !it.is_empty()).collect();
        groups.push(group(&names, &names, all(members)));
    }
    groups.retain(|group| !group.machines.is_empty());
    groups
}
