//! Writes what is in front of the data: keepalived, the load balancers and their backends.

use ha_lab_engine::scenario::products::Product;
use serde_json::{Value as Json, json};

use super::counts::{count, range_of};
use super::roles::Roles;
use super::settings::Table;
use super::{Writer, block};
use crate::ImportError;
use crate::part::Part;
use crate::report::{CountSource, NodeCount, Note};
use crate::template::Value;

/// How much lower the priority of a node without a file is assumed to be.
const PRIORITY_STEP: u64 = 10;

impl Writer {
    /// Returns the number of backends, or of keepalived's nodes if it is the whole system.
    pub(super) fn front(&mut self, roles: &Roles, by_user: Option<usize>) -> Result<Option<NodeCount>, ImportError> {
        let Some(balancer) = &roles.balancer else {
            let alone = roles.keepalived.as_ref().filter(|_| roles.database.is_none());
            return alone.map(|keepalived| self.keepalived_alone(keepalived, by_user)).transpose();
        };
        let product = balancer.product;
        let range = if roles.database.is_some() { range_of("service.app.nodes") } else { product.node_range() };
        let backends = count(product, range, &balancer.others, by_user, &mut self.lists.notes)?;
        if roles.database.is_some() && backends.source == CountSource::Assumed {
            self.lists.notes.push(Note::BackendsAssumed(backends.count));
        }
        let nodes = self.nodes(&balancer.others.names, backends.count, "app");
        if roles.database.is_none() && roles.keepalived.is_none() {
            let accepted = self.lists.apply(balancer, &Table::of_system(product, backends.count), |_| true);
            self.keys.insert("pool".into(), block(product, nodes, accepted.written));
            return Ok(Some(backends));
        }
        self.keys.insert("app".into(), json!({ "nodes": nodes }));
        let machines = match &roles.keepalived {
            Some(keepalived) => {
                let count = self.ingress(keepalived, *range_of("service.load_balancers.balancers").end())?;
                self.nodes(&keepalived.nodes.names, count, "lb")
            }
            None => 1.into(),
        };
        let accepted = self.lists.apply(balancer, &Table::of_tier(product, backends.count), |_| true);
        self.keys.insert("load_balancers".into(), block(product, machines, accepted.written));
        Ok(Some(backends))
    }

    /// Writes keepalived as the ingress, and returns the number of machines that run it.
    pub(super) fn ingress(&mut self, keepalived: &Part, most: usize) -> Result<usize, ImportError> {
        let nodes = count(keepalived.product, 2..=most, &keepalived.nodes, None, &mut self.lists.notes)?;
        if nodes.source == CountSource::Assumed {
            self.lists.notes.push(Note::CountAssumed(keepalived.product, nodes.count));
        }
        let part = self.with_priorities(keepalived, nodes.count, 0..nodes.count);
        let accepted = self.lists.apply(&part, &Table::of_tier(part.product, 1), |_| true);
        let settings = accepted.written.into_iter().map(|(name, value)| (name, Json::from(value)));
        self.keys.insert("keepalived".into(), Json::Object(settings.collect()));
        Ok(nodes.count)
    }

    fn keepalived_alone(&mut self, keepalived: &Part, by_user: Option<usize>) -> Result<NodeCount, ImportError> {
        let product = keepalived.product;
        let count = count(product, product.node_range(), &keepalived.nodes, by_user, &mut self.lists.notes)?;
        // This table has one priority: that of the backup that takes over.
        let mut part = self.with_priorities(keepalived, count.count, 1..2);
        part.given.retain(|given| given.name != "track_script");
        // It also has one value of each other setting: that of the first master.
        for given in &mut part.given {
            if let Some(first) = given.value.text().and_then(|text| text.strip_prefix('[')?.split(',').next()) {
                given.value = Value::Literal(first.to_owned());
            }
        }
        let accepted = self.lists.apply(&part, &Table::of_system(product, count.count), |_| true);
        let nodes = self.nodes(&part.nodes.names, count.count, "node");
        self.keys.insert("database".into(), block(product, nodes, accepted.written));
        Ok(count)
    }

    /// Returns the part with the priorities of the nodes in `wanted`. Nodes without a file get lower ones.
    fn with_priorities(&mut self, keepalived: &Part, count: usize, wanted: std::ops::Range<usize>) -> Part {
        let mut part = keepalived.clone();
        let given = part.given.iter_mut().find(|given| given.name == "priority").map(|given| &mut given.value);
        if let Some(Value::Literal(text) | Value::Default { text, .. }) = given
            && let Ok(mut priorities) = text.split_whitespace().map(str::parse).collect::<Result<Vec<u64>, _>>()
        {
            while let Some(last) = priorities.last().filter(|_| priorities.len() < count) {
                let assumed = last.saturating_sub(PRIORITY_STEP).max(1);
                self.lists.notes.push(Note::PriorityAssumed(assumed));
                priorities.push(assumed);
            }
            let wanted = priorities.get(wanted).unwrap_or_default();
            *text = wanted.iter().map(u64::to_string).collect::<Vec<_>>().join(" ");
        }
        part
    }
}

impl Table {
    /// Returns the table of a product that is the scenario's system.
    pub(super) fn of_system(product: &'static Product, nodes: usize) -> Self {
        let document = product.deployment(nodes).expect("the number of nodes is in the product's range");
        Self { product, document, implied: Vec::new() }
    }

    /// Returns the table of a product that is a tier of a service.
    fn of_tier(product: &'static Product, apps: usize) -> Self {
        let product = product.in_service().expect("the product is a load balancer or keepalived");
        let document = product.install(&json!({ "version": 1, "service": { "app": { "nodes": apps } } }));
        Self { product, document, implied: Vec::new() }
    }
}
