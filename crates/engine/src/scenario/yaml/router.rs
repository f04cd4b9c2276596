//! HAProxy in front of a database (`router: haproxy`), and the database's `read_replicas`.

use ha_lab_typed::Path;
use ha_lab_typed::json::shorten;
use ha_lab_typed::yaml::{Content, Entry, Node};

use super::compile::Compiler;
use super::mistake::{MistakeKind, Unsupported, Wanted, summary};
use super::schema::names_in;
use super::tier::Nodes;
use super::values::field_named;
use crate::scenario::products::product;
use crate::scenario::{Router, Target, to_value};

pub(super) const HAPROXY: &str = "haproxy";
pub(super) const READ_REPLICAS: &str = "read_replicas";

/// Returns the entries of a `router` that is HAProxy.
pub(super) fn haproxy_entries(router: &Node) -> Option<&[Entry]> {
    match router.entries() {
        Some([Entry { key, value, .. }]) if key.eq_ignore_ascii_case(HAPROXY) => {
            value.entries().or((value.content == Content::Empty || value.flag() == Some(true)).then_some(&[]))
        }
        _ => router.text().filter(|name| name.eq_ignore_ascii_case(HAPROXY)).map(|_| &[][..]),
    }
}

impl Compiler {
    /// Compiles HAProxy as the router, with its `nodes`, its own settings and the options of a proxy.
    pub(super) fn haproxy(&mut self, Entry { line, key, .. }: &Entry, entries: &[Entry]) -> Option<()> {
        let (path, table) = (Path::of("router.proxy"), product(HAPROXY)?);
        // Patroni's sample configuration has settings of its own.
        if !self.scenario().config(0).has_haproxy_router() {
            self.document["router"] = to_value(&Router::haproxy(1));
        }
        self.record(&path.parent(), *line, key, HAPROXY);
        let (mut settings, mut options) = (Vec::new(), Vec::new());
        for entry in entries {
            if field_named(&entry.key, &["nodes"]).is_some() {
                let nodes = self.check(entry.line, Nodes::read("nodes", &entry.value, Target::Proxy))?;
                self.set_count(&path.key("proxies"), &nodes, 0)?;
            } else if field_named(&entry.key, names_in(&path)).is_none() && table.has_setting(&entry.key) {
                settings.push(entry);
            } else {
                options.push(entry);
            }
        }
        if !settings.is_empty() {
            self.apply(table, &settings);
        }
        let options = self.fields(options, &path);
        self.set(&path, options);
        Some(())
    }

    /// Lets the standbys serve reads. Two HAProxy machines come with them, because their checks keep reads from a dead replica.
    pub(super) fn read_replicas(&mut self, Entry { line, key, value, .. }: &Entry) -> Option<()> {
        let is_on = value.flag().or(Nodes::is_meant(value).then_some(true));
        let is_on = self.check(*line, is_on.ok_or_else(|| MistakeKind::node(key, value, Wanted::Flag)))?;
        let mut scenario = self.scenario();
        scenario.set_read_replicas(is_on);
        if is_on && scenario.system.name() == "cluster" {
            return self.check(*line, Err(Unsupported::ClusterReadReplicas.into()));
        }
        if scenario.has_read_replicas() != is_on {
            return self.check(*line, Err(MistakeKind::Needs(shorten(key), "database: {type: master_standby}")));
        }
        if scenario.system.name() != "master_standby" {
            return Some(());
        }
        for field in ["system.master_standby.standby.serves_reads", "clients.reads_anywhere"].map(Path::of) {
            self.set(&field, is_on.into());
            self.record(&field, *line, key, summary(value));
        }
        if is_on && (scenario.router == Router::default() || !matches!(scenario.router, Router::Proxy(_))) {
            self.document["router"] = to_value(&Router::haproxy(2));
        }
        Some(())
    }
}
