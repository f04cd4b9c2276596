//! Writes the database, with its proxy, its DCS or its Sentinels.

use ha_lab_engine::scenario::Target;
use ha_lab_engine::scenario::products::{Product, Setting};
use serde_json::{Value as Json, json};

use super::counts::{count, range_of};
use super::roles::Roles;
use super::settings::{Settings, Table};
use super::{Writer, block};
use crate::limits::MAX_CONFIGURATIONS;
use crate::names::is_usable;
use crate::part::{Machines, Part, table};
use crate::report::{CountSource, NodeCount, Note};
use crate::{DatabaseNote, Defect, DefectKind, ImportError, Options, Problem};

/// The settings of HAProxy that a database's proxy has: each with its name in Patroni's table, and its option of `router.proxy`.
const PROXY_SETTINGS: [(&str, &str, &str); 5] = [
    ("inter", "haproxy_inter", "check"),
    ("fall", "haproxy_fall", "fall"),
    ("rise", "haproxy_rise", "rise"),
    ("timeout check", "haproxy_timeout_check", "check_timeout"),
    ("on-marked-down", "haproxy_on_marked_down", "shutdown_sessions"),
];
/// The settings of HAProxy that don't matter while only the master passes the health check.
const IRRELEVANT_TO_A_PROXY: [&str; 4] = ["option httpchk", "balance", "weight", "maxconn"];
const PROXIES: &str = "router.proxy.proxies";
const SENTINELS: &str = "system.master_standby.decision.sentinels.count";
const DCS_MEMBERS: &str = "system.master_standby.decision.manager.members";

impl Writer {
    pub(super) fn database(&mut self, part: &Part, roles: &Roles, options: &Options) -> Result<NodeCount, ImportError> {
        let (product, mut part) = (part.product, part.clone());
        let mut machines = merge(&part.nodes, roles.proxy.as_ref().map(|proxy| &proxy.others));
        if let Some(proxy) = roles.proxy.as_ref().filter(|proxy| leaves_out_nodes(proxy, &part)) {
            machines = proxy.others.clone();
            self.lists.notes.push(Note::OnlyRoutedNodes);
        }
        let count = count(product, product.node_range(), &machines, options.nodes, &mut self.lists.notes)?;
        self.assume(&count, &machines, Target::Node);
        if let (CountSource::Assumed, Some(CountSource::Listed(place)), 1) =
            (&count.source, &machines.counted, machines.names.len())
        {
            self.defects.push(Defect::new(DefectKind::OneNode, product, place.clone()));
        }
        // The table's `nofailover` refers to the last nodes.
        machines.names.resize(count.count, None);
        for name in part.nodes.names.iter().rev().take(part.number("nofailover").unwrap_or(0)).rev() {
            if let Some(at) = machines.names.iter().position(|other| other == name) {
                machines.names[at..].rotate_left(1);
            }
        }
        follow_nosync(&mut part, &machines.names);
        let nodes = self.nodes(&machines.names, count.count, stem(product));

        let mut table = Table::of_system(product, count.count);
        if let Some(proxy) = &roles.proxy {
            table.implied = self.proxy(proxy, product);
        }
        let proxy_name = roles.proxy.as_ref().map_or("haproxy", |proxy| &proxy.product.name);
        if let Some(keepalived) = roles.keepalived.as_ref().filter(|_| roles.balancer.is_none()) {
            let proxies = self.ingress(keepalived, *range_of(PROXIES).end(), None, Target::Proxy)?.count;
            self.key("router")["proxy"]["proxies"] = proxies.into();
            self.name_others(&keepalived.nodes, proxies, Target::Proxy, proxy_name);
        } else if let Some(proxy) = &roles.proxy {
            let proxies = self.copies(proxy, *range_of(PROXIES).end());
            if proxies > 1 {
                self.key("router")["proxy"]["proxies"] = proxies.into();
            }
            self.name_others(&proxy.nodes, proxies, Target::Proxy, proxy_name);
        } else if product.name == "patroni" {
            self.names.push((Target::Proxy(0), "haproxy".into()));
            self.assumed.push(Target::Proxy(0));
        }
        let mut ensemble = None;
        if product.name == "patroni" {
            ensemble = self.dcs(roles.dcs.as_ref(), &mut part, options.dcs_members)?;
        }
        if product.setting("sentinels").is_some() {
            let sentinels = self.sentinels(&part, options.sentinels)?;
            table.implied.push(("sentinels".into(), sentinels.count.to_string()));
            self.assumed.extend(
                (part.others.names.is_empty() && sentinels.source == CountSource::Assumed)
                    .then_some(Target::Sentinel(0))
                    .filter(|_| sentinels.count > 1),
            );
            self.assume(&sentinels, &part.others, Target::Sentinel);
            if part.others.names.iter().any(Option::is_some) {
                // A Sentinel in the pod of a Redis server has the same name.
                let distinct = |name: &Option<String>| name.clone().filter(|_| !part.nodes.names.contains(name));
                self.name_others(
                    &Machines::new(part.others.names.iter().map(distinct).collect(), None),
                    sentinels.count,
                    Target::Sentinel,
                    "sentinel",
                );
            }
            self.sentinels = Some(sentinels);
        }
        // The number of Sentinels is reported beside the number of nodes.
        let is_listed = |name: &str| {
            name != "sentinels"
                && (name != "etcd_members" || options.dcs_members.is_none())
                && (roles.proxy.is_none() || !name.starts_with("haproxy_"))
        };
        let mut block = block(product, nodes, self.lists.apply(&part, &table, is_listed).written);
        // The lab's own Redis has neither limit.
        for (name, default) in [("repl-backlog-size", "1mb"), ("client-output-buffer-limit", "256mb 64mb 60")] {
            if product.setting(name).is_some() && block[name].is_null() {
                block[name] = default.into();
            }
        }
        if let Some(ensemble) = ensemble {
            block["decision"]["manager"]["ensemble"] = ensemble;
        }
        self.keys.insert("database".into(), block);
        Ok(count)
    }

    /// Writes the proxy. Returns its settings instead if the database's table has them.
    fn proxy(&mut self, proxy: &Part, database: &Product) -> Settings {
        let is_modelled = |name: &str| PROXY_SETTINGS.iter().any(|(known, ..)| *known == name);
        let mut part = proxy.clone();
        for given in proxy.given.iter().filter(|given| !is_modelled(given.name)) {
            if !IRRELEVANT_TO_A_PROXY.contains(&given.name) {
                part.leave_out(given.name, given.place.clone());
            }
        }
        part.given.retain(|given| is_modelled(given.name));
        part.notes.retain(
            |note| !matches!(note, Note::Balancer(crate::BalancerNote::Nearest(name, ..)) if !is_modelled(name)),
        );
        if part.product.name == "nginx" {
            self.lists.unmodelled.append(&mut part.unmodelled);
            self.lists.notes.push(Note::NginxAsProxy);
            self.key("router")["proxy"]["deep"] = true.into();
            return Vec::new();
        }
        let table = proxy_table(part.product);
        let mut settings = Vec::new();
        for (name, value) in self.lists.apply(&part, &table, is_modelled).effective {
            let Some((_, in_table, option)) = PROXY_SETTINGS.iter().find(|(known, ..)| *known == name) else {
                continue;
            };
            if database.setting(in_table).is_some() {
                settings.push(((*in_table).to_owned(), value));
            } else {
                let options = &mut self.key("router")["proxy"];
                options["deep"] = true.into();
                options[option] = match *option {
                    "shutdown_sessions" => (value != "none").into(),
                    _ => value.parse::<u64>().map_or(value.into(), Json::from),
                };
            }
        }
        settings
    }

    /// Gives Patroni the DCS's members, and returns the options of the ensemble if it is etcd.
    fn dcs(
        &mut self,
        dcs: Option<&Part>,
        patroni: &mut Part,
        by_user: Option<usize>,
    ) -> Result<Option<Json>, ImportError> {
        let is_one_endpoint = |note: &Note| matches!(note, Note::Database(DatabaseNote::OneEndpoint(_)));
        let (given, number) = (patroni.get("etcd_members"), patroni.number("etcd_members"));
        let by_user = number.filter(|_| given.is_some_and(|given| given.is_changed)).or(by_user);
        let endpoints = Machines::new(
            vec![None; number.unwrap_or_default().min(MAX_CONFIGURATIONS)],
            given.map(|given| CountSource::Listed(given.place.clone())),
        );
        // Patroni's list of hosts may be incomplete, so etcd's own list counts.
        let machines = dcs.map(|dcs| &dcs.nodes).filter(|own| own.counted.is_some()).unwrap_or(&endpoints);
        let product = dcs.map_or(table("etcd"), |dcs| dcs.product);
        let members = count(product, range_of(DCS_MEMBERS), machines, by_user, &mut self.lists.notes)?;
        match &members.source {
            CountSource::Assumed => {}
            CountSource::Listed(place) => {
                patroni.given.retain(|given| given.name != "etcd_members");
                patroni.set("etcd_members", &members.count.to_string(), place.clone());
            }
            CountSource::Files => {
                patroni.given.retain(|given| given.name != "etcd_members");
                patroni.set("etcd_members", &members.count.to_string(), crate::Place::new(&product.title, 0));
            }
            CountSource::User => patroni.replace("etcd_members", &members.count.to_string()),
        }
        patroni.notes.retain(|note| members.source == CountSource::Assumed || !is_one_endpoint(note));
        let has_etcd = dcs.is_some() || patroni.notes.iter().any(is_one_endpoint);
        self.assumed.extend((members.source == CountSource::Assumed && !has_etcd).then_some(Target::Member(0)));
        self.assume(&members, machines, Target::Member);
        if machines.names.iter().any(Option::is_some) {
            self.name_others(machines, members.count, Target::Member, stem(product));
        }
        self.dcs_members = Some(members.clone());
        let Some(dcs) = dcs else { return Ok(None) };
        if dcs.product != table("etcd") {
            let mut other = dcs.clone();
            dcs.given.iter().for_each(|given| other.leave_out(given.name, given.place.clone()));
            self.lists.unmodelled.extend(other.unmodelled);
            return Ok(None);
        }
        let accepted = self.lists.apply(dcs, &Table::of_system(dcs.product, members.count), |_| true);
        Ok(accepted.document.pointer("/system/cluster/manager").cloned())
    }

    /// Returns the user's number of Sentinels, or else the one in the files, or else a typical one that reaches the quorum.
    fn sentinels(&mut self, redis: &Part, by_user: Option<usize>) -> Result<NodeCount, ImportError> {
        let (product, listed, most) = (redis.product, redis.others.names.len(), *range_of(SENTINELS).end());
        let default = |name| product.setting(name).and_then(|setting| setting.default_text().parse::<usize>().ok());
        let quorum = redis.number("quorum").or(default("quorum")).unwrap_or(1).clamp(1, most);
        let is_listed = redis.others.counted.is_some() && listed > 0;
        let range = if is_listed { quorum.min(listed) } else { quorum }..=most;
        let (count, source) = match (by_user, &redis.others.counted) {
            (Some(count), _) if !range.contains(&count) => return Err(Problem::SentinelCount(count, range).into()),
            (Some(count), _) => (count, CountSource::User),
            (None, Some(source)) if is_listed => {
                self.lists.notes.extend((listed > most).then_some(Note::CountReduced(product, listed, most)));
                (listed, source.clone())
            }
            (None, _) => (default("sentinels").unwrap_or(0).max(quorum).max(listed), CountSource::Assumed),
        };
        Ok(NodeCount { product, count: count.min(most), range, source })
    }

    fn key(&mut self, name: &str) -> &mut Json {
        self.keys.entry(name).or_insert_with(|| json!({}))
    }
}

/// Returns HAProxy's table for a database's proxy, with HAProxy's own defaults.
fn proxy_table(product: &'static Product) -> Table {
    let default = |name: &str| product.setting(name).map(Setting::default_text);
    // A default may be the name of another setting.
    let defaults = PROXY_SETTINGS.map(|(name, ..)| default(name).map(|text| default(&text).unwrap_or(text)));
    let given = PROXY_SETTINGS.iter().zip(&defaults).filter_map(|((name, ..), text)| Some((*name, text.as_deref()?)));
    let applied = product.apply(&json!({ "version": 1 }), &given.collect::<Vec<_>>());
    Table { product, document: applied.expect("the default scenario has a proxy").document, implied: Vec::new() }
}

/// Makes the letters of `nosync` refer to the same nodes in their final order.
fn follow_nosync(part: &mut Part, order: &[Option<String>]) {
    let given = part.given.iter_mut().find(|given| given.name == "nosync").map(|given| &mut given.value);
    let Some(crate::template::Value::Literal(letters)) = given else { return };
    let moved = |letter: char| {
        let (_, name) = ('A'..='Z').zip(&part.nodes.names).find(|(own, name)| *own == letter && name.is_some())?;
        ('A'..='Z').zip(order).find(|(_, other)| *other == name).map(|(letter, _)| letter)
    };
    *letters = letters.chars().map(|letter| moved(letter).unwrap_or(letter)).collect();
}

/// Returns the start of the names of a product's nodes, for those that the files don't name.
fn stem(product: &Product) -> &str {
    match product.name.as_str() {
        "patroni" => "pg",
        "redis-sentinel" => "redis",
        "zookeeper" => "zk",
        name => name,
    }
}

/// Whether the scenario can do without the nodes that a proxy has no route to. Members of an ensemble still vote, and a
/// setting for single nodes would apply to the wrong one.
fn leaves_out_nodes(proxy: &Part, database: &Part) -> bool {
    let is_for_single_nodes = |given: &crate::part::Given| {
        ["nofailover", "nosync", "replica-priority"].contains(&given.name)
            && !matches!(given.value.text(), Some("0" | "100"))
    };
    proxy.defects.iter().any(|defect| defect.kind == DefectKind::NoRoute && !defect.is_fatal)
        && ["patroni", "redis-sentinel"].contains(&database.product.name.as_str())
        && !database.given.iter().any(is_for_single_nodes)
}

/// Returns the database's nodes, from its own files and from its proxy's list of servers.
fn merge(own: &Machines, servers: Option<&Machines>) -> Machines {
    let Some(servers) =
        servers.filter(|servers| servers.counted.is_some() && servers.names.len() >= own.names.len().max(2))
    else {
        return own.clone();
    };
    let usable = |machines: &Machines| machines.names.iter().flatten().filter(|name| is_usable(name)).count();
    if usable(servers) > usable(own) || usable(own) == 0 {
        return servers.clone();
    }
    if own.counted.is_some() && own.names.len() == servers.names.len() {
        return own.clone();
    }
    let mut names = own.names.clone();
    names.resize(servers.names.len(), None);
    Machines::new(names, servers.counted.clone())
}
