//! What the page shows about a product without its table: its title, its words and its evidence.
//!
//! The tables, with their help and sources, and the code that applies them would add 60 KB to the page's first load. A test
//! derives `overviews.json` from them.

use std::sync::LazyLock;

use ha_lab_systems::ha::shape::Decider;
use serde::{Deserialize, Serialize};

use super::super::document::Text;
use super::super::parse::read_back;
use super::super::words::Words;
use super::evidence::Coverage;
use super::is_named;
use crate::scenario::{Scenario, Setup};

/// An excerpt of a product's table.
#[derive(Debug, Serialize, Deserialize)]
pub struct Overview {
    /// The name in scenarios.
    pub name: String,
    /// The name for people.
    pub title: String,
    aliases: Vec<String>,
    /// The product's words for the lab's terms.
    pub words: Words,
    /// The help for Kafka's `acks`, which is a quick setting.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub acks_help: Option<Text>,
    /// The evidence for the table.
    pub coverage: Coverage,
    /// How a typical deployment fails over. `None`: this is the table for a tier of a service.
    failover: Option<Failover>,
}

/// How a system fails over.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
struct Failover {
    #[serde(with = "DeciderName")]
    decider: Decider,
    has_agent: bool,
}

#[derive(Serialize, Deserialize)]
#[serde(remote = "Decider")]
enum DeciderName {
    Nobody,
    Standby,
    Majority,
    Operator,
    Sentinels,
    Manager,
    Members,
    Script,
}

impl Failover {
    fn of(scenario: &Scenario) -> Self {
        let has_agent = matches!(&scenario.system, Setup::MasterStandby(pair) if pair.agent().is_some());
        Self { decider: scenario.shape().decider, has_agent }
    }
}

impl Overview {
    /// Whether this is the overview of a [table for a tier](super::Product::in_service).
    pub(super) fn is_tier(&self) -> bool {
        self.failover.is_none()
    }
}

fn all() -> &'static [Overview] {
    static ALL: LazyLock<Vec<Overview>> =
        LazyLock::new(|| read_back(include_str!("overviews.json")).expect("a test generates the overviews"));
    &ALL
}

/// Returns the overview of each of the [`products`](super::products).
pub(in crate::scenario) fn overviews() -> impl Iterator<Item = &'static Overview> {
    all().iter().filter(|overview| !overview.is_tier())
}

/// Returns the overview of the [`product`](super::product) with this name or alias.
pub fn overview(name: &str) -> Option<&'static Overview> {
    overviews().find(|overview| is_named(name, &overview.name, &overview.aliases))
}

/// Returns the overviews of a scenario's ingress, load balancers and system.
pub fn overviews_of(scenario: &Scenario) -> Vec<&'static Overview> {
    let ingress = scenario.ingress.as_ref().and_then(|ingress| ingress.vrrp()).map(|_| "keepalived");
    let of_pool = match &scenario.system {
        Setup::Pool(pool) if scenario.product.is_none() => Some(&pool.balancer),
        _ => None,
    };
    let balancer = scenario.service.as_ref().and_then(|service| service.load_balancers.as_ref()).or(of_pool);
    let balancer = balancer.and_then(|balancer| Some(balancer.product?.title()));
    let tier = |name| all().iter().find(|tier| tier.is_tier() && is_named(name, &tier.name, &tier.aliases));
    // A system that doesn't fail over as its product does only uses the product's words.
    let system = scenario.product.as_deref().and_then(overview);
    let system = system.filter(|product| product.failover == Some(Failover::of(scenario)));
    ingress.into_iter().chain(balancer).filter_map(tier).chain(system).collect()
}

#[cfg(test)]
mod tests {
    use super::super::super::parse::parse_lenient;
    use super::super::{Product, products};
    use super::*;

    const FILE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/src/scenario/products/overviews.json");

    fn line(table: &Product) -> String {
        let overview = Overview {
            name: table.name.clone(),
            title: table.title.clone(),
            aliases: table.aliases.clone(),
            words: table.words.clone(),
            acks_help: table.setting("acks").map(|acks| acks.help.clone()),
            coverage: table.coverage(),
            failover: table.tier.is_none().then(|| Failover::of(&parse_lenient(table.base_document()))),
        };
        serde_json::to_string(&overview).unwrap()
    }

    #[test]
    fn the_overviews_match_the_tables() {
        let tables = products().iter().chain(products().iter().filter_map(Product::in_service));
        let generated = format!("[\n{}\n]\n", tables.map(line).collect::<Vec<_>>().join(",\n"));
        if ha_lab_test_support::is_updating() {
            std::fs::write(FILE, &generated).unwrap();
        }
        assert!(
            std::fs::read_to_string(FILE).unwrap() == generated,
            "overviews.json is out of date; regenerate it with HALAB_UPDATE=1 cargo test --lib overviews"
        );
    }

    #[test]
    fn every_name_of_a_product_leads_to_its_words() {
        for table in products() {
            for name in table.aliases.iter().chain([&table.name]) {
                assert_eq!(overview(&name.to_uppercase()).unwrap().words, table.words);
            }
        }
    }
}
