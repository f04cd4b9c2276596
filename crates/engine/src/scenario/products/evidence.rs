//! How we know that the lab behaves like a product.

use std::sync::{LazyLock, OnceLock};

use ha_lab_systems::ha::shape::Decider;

use super::super::parse::parse_lenient;
use super::{Product, Setting, product, products};
use crate::scenario::{Scenario, Setup};

/// What a product's model, or one of its settings, rests on. The weakest comes first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, serde::Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Evidence {
    /// A generic protocol runs with the product's timeouts.
    TimingsOnly,
    /// It is written from the product's source or manual.
    FromSource,
    /// Recorded experiments on the real product cover it, and the lab agrees.
    Compared,
}

/// Returns the tables of a scenario's ingress, load balancers and system.
pub fn tables_of(scenario: &Scenario) -> Vec<&'static Product> {
    let ingress = scenario.ingress.as_ref().and_then(|ingress| ingress.vrrp()).map(|_| "keepalived");
    let balancer =
        scenario.service.as_ref().and_then(|service| Some(service.load_balancers.as_ref()?.product?.title()));
    let tiers = ingress.into_iter().chain(balancer).filter_map(|name| product(name)?.in_service());
    tiers.chain(scenario.product.as_deref().and_then(product).filter(|product| runs(scenario, product))).collect()
}

/// Whether a scenario fails over as the product does. Otherwise it only uses the product's words.
fn runs(scenario: &Scenario, product: &Product) -> bool {
    // The page asks for every frame.
    static KINDS: LazyLock<Vec<OnceLock<(Decider, bool)>>> = LazyLock::new(|| vec![OnceLock::new(); products().len()]);
    let kind = |scenario: &Scenario| {
        (scenario.shape().decider, matches!(&scenario.system, Setup::MasterStandby(pair) if pair.agent().is_some()))
    };
    products().iter().zip(KINDS.iter()).any(|(known, own)| {
        known.name == product.name
            && *own.get_or_init(|| kind(&parse_lenient(&product.base_document()))) == kind(scenario)
    })
}

impl Product {
    #[doc(hidden)]
    pub fn evidence(&self) -> Evidence {
        let best = self.settings.iter().map(|setting| self.evidence_for(setting)).max();
        best.filter(|_| self.complete || self.own_rules).unwrap_or(Evidence::TimingsOnly)
    }

    /// A product that has another model as a tier is compared only as that.
    #[doc(hidden)]
    pub fn evidence_for(&self, setting: &Setting) -> Evidence {
        if self.service_settings.is_empty() && self.compared.contains(&setting.name) {
            Evidence::Compared
        } else {
            Evidence::FromSource
        }
    }
}
