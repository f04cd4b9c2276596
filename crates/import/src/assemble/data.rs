//! Writes the database, with its proxy, its DCS or its Sentinels.

use ha_lab_engine::scenario::products::{Product, Setting};
use serde_json::{Value as Json, json};

use super::counts::{count, range_of};
use super::roles::Roles;
use super::settings::{Settings, Table};
use super::{Writer, block};
use crate::names::is_usable;
use crate::part::{Machines, Part, table};
use crate::report::{CountSource, NodeCount, Note};
use crate::{DatabaseNote, ImportError, Options, Problem};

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
const SENTINELS: &str = "system.master_standby.decision.sentinels.count";
const DCS_MEMBERS: &str = "system.master_standby.decision.manager.members";

impl Writer {
    pub(super) fn database(&mut self, part: &Part, roles: &Roles, options: &Options) -> Result<NodeCount, ImportError> {
        let (product, mut part) = (part.product, part.clone());
        let mut machines = merge(&part.nodes, roles.proxy.as_ref().map(|proxy| &proxy.others));
        let count = count(product, product.node_range(), &machines, options.nodes, &mut self.lists.notes)?;
        // The table's `nofailover` refers to the last nodes.
        machines.names.resize(count.count, None);
        for name in part.nodes.names.iter().rev().take(number(&part, "nofailover").unwrap_or(0)).rev() {
            if let Some(at) = machines.names.iter().position(|other| other == name) {
                machines.names[at..].rotate_left(1);
            }
        }
        follow_nosync(&mut part, &machines.names);
        let nodes = self.nodes(&machines.names, count.count, "node");

        let mut table = Table::of_system(product, count.count);
        if let Some(proxy) = &roles.proxy {
            table.implied = self.proxy(proxy, product);
        }
        if let Some(keepalived) = roles.keepalived.as_ref().filter(|_| roles.balancer.is_none()) {
            let proxies = self.ingress(keepalived, *range_of("router.proxy.proxies").end())?;
            self.key("router")["proxy"]["proxies"] = proxies.into();
            self.name_others(&keepalived.nodes, proxies, "P", "haproxy");
        }
        let mut ensemble = None;
        if let Some(dcs) = &roles.dcs {
            ensemble = self.dcs(dcs, &mut part)?;
        }
        if product.setting("sentinels").is_some() {
            let sentinels = self.sentinels(&part, options.sentinels)?;
            table.implied.push(("sentinels".into(), sentinels.count.to_string()));
            self.sentinels = Some(sentinels);
        }
        // The number of Sentinels is reported beside the number of nodes.
        let is_listed = |name: &str| name != "sentinels" && (roles.proxy.is_none() || !name.starts_with("haproxy_"));
        let mut block = block(product, nodes, self.lists.apply(&part, &table, is_listed).written);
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
    fn dcs(&mut self, dcs: &Part, patroni: &mut Part) -> Result<Option<Json>, ImportError> {
        let members = count(dcs.product, range_of(DCS_MEMBERS), &dcs.nodes, None, &mut self.lists.notes)?;
        // Patroni's list of hosts may be incomplete, so etcd's own list counts.
        if let CountSource::Listed(place) = &members.source {
            if patroni.get("etcd_members").is_none_or(|given| !given.is_changed) {
                patroni.given.retain(|given| given.name != "etcd_members");
                patroni.set("etcd_members", &members.count.to_string(), place.clone());
            }
            patroni.notes.retain(|note| !matches!(note, Note::Database(DatabaseNote::OneEndpoint(_))));
            self.name_others(&dcs.nodes, number(patroni, "etcd_members").unwrap_or(0).min(members.count), "M", "etcd");
        }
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
        let quorum = number(redis, "quorum").or(default("quorum")).unwrap_or(1).clamp(1, most);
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

    /// Names the machines whose default names are `prefix` and a number.
    fn name_others(&mut self, machines: &Machines, count: usize, prefix: &str, stem: &str) {
        for (number, name) in (1..).zip(self.namer.names(&machines.names, count, stem).unwrap_or_default()) {
            self.key("names")[format!("{prefix}{number}")] = name.into();
        }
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

fn number(part: &Part, setting: &str) -> Option<usize> {
    part.get(setting)?.value.text()?.parse().ok()
}

/// Returns the database's nodes, from its own files and from its proxy's list of servers.
fn merge(own: &Machines, servers: Option<&Machines>) -> Machines {
    let Some(servers) = servers.filter(|servers| servers.counted.is_some() && servers.names.len() >= own.names.len())
    else {
        return own.clone();
    };
    let usable = |machines: &Machines| machines.names.iter().flatten().filter(|name| is_usable(name)).count();
    if usable(servers) > usable(own) || usable(own) == 0 {
        return servers.clone();
    }
    let mut names = own.names.clone();
    names.resize(servers.names.len(), None);
    Machines { names, counted: servers.counted.clone() }
}
