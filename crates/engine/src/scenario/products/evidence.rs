//! How we know that the lab behaves like a product.

use serde::{Deserialize, Serialize};

use super::{Overview, Product, Setting, overviews_of, product};
use crate::scenario::Scenario;

/// What a product's model, or one of its settings, rests on. The weakest comes first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Evidence {
    /// A generic protocol runs with the product's timeouts.
    TimingsOnly,
    /// It is written from the product's source or manual.
    FromSource,
    /// Recorded experiments on the real product cover it, and the lab agrees.
    Compared,
}

/// How much of a product's table was checked.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct Coverage {
    /// What the model as a whole rests on.
    pub evidence: Evidence,
    /// The number of modelled settings.
    pub settings: usize,
    /// How many of them were compared with the real program.
    pub compared: usize,
}

/// Returns the tables of a scenario's ingress, load balancers and system.
pub fn tables_of(scenario: &Scenario) -> Vec<&'static Product> {
    let table = |overview: &Overview| {
        let product = product(&overview.name)?;
        if overview.is_tier() { product.in_service() } else { Some(product) }
    };
    overviews_of(scenario).into_iter().filter_map(table).collect()
}

impl Product {
    /// Returns how many of the settings have been compared with the real program.
    pub fn coverage(&self) -> Coverage {
        let compared = self.settings.iter().filter(|setting| self.evidence_for(setting) == Evidence::Compared).count();
        Coverage { evidence: self.evidence(), settings: self.settings.len(), compared }
    }

    /// Returns how far the model has been checked against the real program.
    pub fn evidence(&self) -> Evidence {
        let best = self.settings.iter().map(|setting| self.evidence_for(setting)).max();
        best.filter(|_| self.complete || self.own_rules).unwrap_or(Evidence::TimingsOnly)
    }

    /// A product that has another model as a tier is compared only as that.
    pub fn evidence_for(&self, setting: &Setting) -> Evidence {
        if self.service_settings.is_empty() && self.compared.contains(&setting.name) {
            Evidence::Compared
        } else {
            Evidence::FromSource
        }
    }
}
