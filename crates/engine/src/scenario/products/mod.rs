//! Product tables: the settings of real systems under their own names, and how each maps to the fields of a scenario.
//!
//! Each product is one file in `assets/products`. The timing presets, the YAML form, `--set`, the settings dialog and
//! `docs/products.md` all read these tables.
//!
//! Invariant: a setting either takes effect or is rejected with a [`SettingError`].
//!
//! ```
//! use ha_lab_engine::scenario::{parse, products::product};
//!
//! let patroni = product("Patroni").unwrap();
//! let document = patroni.deployment(3).unwrap();
//! let applied = patroni.apply(&document, &[("ttl", "1min"), ("failsafe_mode", "true")]).unwrap();
//! assert!(parse(&applied.document.to_string()).is_ok());
//! assert_eq!(patroni.changed_settings(&applied.document), [("ttl", "60s".into()), ("failsafe_mode", "true".into())]);
//! ```
//!
//! # In a service
//!
//! A table from [`product`] describes the scenario's `system`. nginx, HAProxy and keepalived have a second table,
//! [`Product::in_service`], for `service.load_balancers` or `ingress.keepalived`. [`Product::install`] makes that tier the
//! product, and `apply`, `read` and `changed_settings` work as above. The load balancers store their product in their field
//! `product`, and [`service_products`] returns the tables of a document's tiers.
//!
//! ```
//! use ha_lab_engine::scenario::products::{product, service_products};
//!
//! let nginx = product("nginx").unwrap().in_service().unwrap();
//! let document = nginx.install(&serde_json::json!({"version": 1, "service": {}}));
//! let document = nginx.apply(&document, &[("max_fails", "3")]).unwrap().document;
//! assert_eq!(document["service"]["load_balancers"]["product"], "nginx");
//! assert_eq!(service_products(&document), [nginx]);
//! assert_eq!(nginx.changed_settings(&document), [("max_fails", "3".into())]);
//! ```

mod apply;
mod balancers;
mod combined;
mod evidence;
mod fields;
mod overview;
mod patroni;
mod preset;
mod redis;
mod service;
mod setting;
#[cfg(test)]
mod tests;
mod values;
mod vrrp_state;

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::sync::{LazyLock, OnceLock};

pub use apply::{Applied, Reading, SettingError, SettingProblem};
pub use evidence::{Coverage, Evidence, tables_of};
pub(super) use overview::overviews;
pub use overview::{Overview, overview, overviews_of};
use serde::Deserialize;
use serde_json::Value;
pub use service::service_products;
pub use setting::{Setting, Unit};

use super::document::{Class, Text};
use super::parse::read_back;
use super::timings::Sourced;
use super::words::Words;

macro_rules! tables {
    ($($name:literal),*) => { [$(include_str!(concat!("../../../../../assets/products/", $name, ".json"))),*] };
}

/// The tables, in the order in which they are listed.
const TABLES: &[&str] = &tables![
    "etcd",
    "zookeeper",
    "patroni",
    "redis-sentinel",
    "keepalived",
    "haproxy",
    "nginx",
    "kubernetes",
    "hashicorp-raft",
    "mongodb",
    "mha",
    "orchestrator",
    "mysql-group-replication",
    "pacemaker-corosync",
    "kafka"
];

/// The table of one real system.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Product {
    /// The name in scenarios and on the command line, such as `redis-sentinel`.
    pub name: String,
    /// The name for people, such as "Redis Sentinel".
    pub title: String,
    /// Other accepted names, such as `redis`.
    #[serde(default)]
    pub aliases: Vec<String>,
    /// Whether the lab models the product's whole failover, rather than only some timings.
    pub complete: bool,
    /// Whether a scenario with this product follows its own rules, although its preset has only its timings.
    #[serde(default)]
    own_rules: bool,
    /// The settings that recorded experiments cover. A test derives the list from them.
    #[serde(default)]
    compared: Vec<String>,
    /// The product's words for the lab's terms.
    pub words: Words,
    /// The settings that the lab models.
    pub settings: Vec<Setting>,
    /// Settings that are defined in an earlier table, by that table's name. They are appended to `settings`.
    #[serde(default)]
    settings_of: BTreeMap<String, Vec<String>>,
    /// Inequalities between settings, such as `quorum ≤ sentinels`. `nodes` is the number of nodes.
    #[serde(default)]
    pub rules: Vec<String>,
    /// Behaviour and figures that have no setting, with their sources.
    #[serde(default)]
    pub facts: Vec<Sourced>,
    /// Real settings that the lab doesn't model.
    pub not_modelled: Vec<String>,
    /// The value that the lab always simulates, for some of those settings. A scenario may state it.
    #[serde(default)]
    fixed: BTreeMap<String, String>,
    /// What the model leaves out, in prose.
    pub leaves_out: Text,
    /// What to write instead, or what the lab does instead, for the settings that are often refused. A key may list several
    /// names, separated by commas.
    #[serde(default)]
    hints: BTreeMap<String, Text>,
    /// Names for groups of machines, such as `dcs`.
    #[serde(default)]
    groups: BTreeMap<String, Class>,
    /// The product whose defaults the manager ensemble has.
    #[serde(default)]
    ensemble: Option<String>,
    /// The scenario fields that model the product and don't depend on a setting.
    model: Value,
    /// Fields that the settings determine, but that the timing preset leaves as they are, and the settings that have no field.
    #[serde(default)]
    preset_keeps: Vec<String>,
    deployment: Deployment,
    /// The settings that [`Self::in_service`] adds or replaces.
    #[serde(default)]
    pub service_settings: Vec<Setting>,
    /// What the model leaves out in a service, if that differs.
    #[serde(default)]
    service_leaves_out: Option<Text>,
    /// The path of the tier that this table describes; `None`: the scenario's system.
    #[serde(skip)]
    tier: Option<&'static str>,
    /// The result of [`Self::base_document`], which reading a scenario needs many times.
    #[serde(skip)]
    base_document: OnceLock<Value>,
}

/// A typical deployment.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
struct Deployment {
    nodes: usize,
    min_nodes: usize,
    /// A lower limit than the simulator's own.
    #[serde(default)]
    max_nodes: Option<usize>,
    /// Scenario fields beyond the preset's, such as the duration.
    fields: Value,
}

/// Returns all products, parsing their tables on first use.
pub fn products() -> &'static [Product] {
    static ALL: LazyLock<Vec<Product>> = LazyLock::new(|| {
        let mut all: Vec<Product> = Vec::new();
        for table in TABLES {
            let mut product: Product = read_back(table).expect("the tables in assets/products are valid");
            for (owner, names) in &product.settings_of {
                let shared = all.iter().filter(|other| other.name == *owner).flat_map(|other| &other.settings);
                product.settings.extend(shared.filter(|setting| names.contains(&setting.name)).cloned());
            }
            all.push(product);
        }
        all
    });
    &ALL
}

/// Returns the product with this name or alias. Case, spaces and punctuation don't matter.
pub fn product(name: &str) -> Option<&'static Product> {
    products().iter().find(|product| is_named(name, &product.name, &product.aliases))
}

impl Product {
    /// Returns the setting with this name or alias. Case, spaces and punctuation don't matter.
    pub fn setting(&self, name: &str) -> Option<&Setting> {
        self.settings.iter().find(|setting| is_named(name, &setting.name, &setting.aliases))
    }

    /// Whether the name is a setting of the real product, modelled or not.
    pub fn has_setting(&self, name: &str) -> bool {
        self.setting(name).is_some()
            || vrrp_state::is_state(self, name)
            || self.not_modelled.iter().any(|known| is_same_name(name, known))
    }

    /// Returns the names that address a group of machines, such as `etcd` and `dcs`.
    pub fn groups(&self) -> impl Iterator<Item = (&str, Class)> {
        self.groups.iter().map(|(name, class)| (name.as_str(), *class))
    }

    /// Returns the group of machines with this name.
    pub fn group(&self, name: &str) -> Option<Class> {
        self.groups().find(|(known, _)| is_same_name(name, known)).map(|(_, class)| class)
    }

    /// Returns the number of nodes of a typical deployment.
    pub fn typical_nodes(&self) -> usize {
        self.deployment.nodes
    }

    /// Returns the numbers of nodes that a deployment can have.
    pub fn node_range(&self) -> RangeInclusive<usize> {
        let limit = || fields::node_field(self.base_document()).map_or(0, fields::NodeField::max_nodes);
        self.deployment.min_nodes..=self.deployment.max_nodes.unwrap_or_else(limit)
    }
}

fn is_named(typed: &str, name: &str, aliases: &[String]) -> bool {
    is_same_name(typed, name) || aliases.iter().any(|alias| is_same_name(typed, alias))
}

fn is_same_name(first: &str, second: &str) -> bool {
    letters(first).eq(letters(second))
}

/// Returns the letters and digits of a name, in lower case.
fn letters(name: &str) -> impl Iterator<Item = char> {
    name.chars().filter(|ch| ch.is_alphanumeric()).map(|ch| ch.to_ascii_lowercase())
}

/// Whether a name means Redis Cluster, which must not be taken for a misspelling of Redis Sentinel.
pub fn is_redis_cluster(name: &str) -> bool {
    ["redis-cluster", "valkey-cluster", "redis集群"].iter().any(|known| is_same_name(name, known))
}
