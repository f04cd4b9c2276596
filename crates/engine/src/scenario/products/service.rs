//! The products that can be a tier of a service: nginx and HAProxy as its load balancers, and keepalived as its ingress.

use std::sync::{LazyLock, OnceLock};

use ha_lab_typed::Path;
use serde_json::{Value, json};

use super::super::timings::set;
use super::fields::{self, POOL_BALANCER};
use super::values::Values;
use super::{Product, products};

/// The options of load balancers that belong to the service rather than to a product, and survive a change of product.
const KEPT: [&str; 5] = ["balancers", "prefer_local", "deadline_us", "circuit_breaker", "bulkhead"];

/// The paths of the tiers that a product can be.
const LOAD_BALANCERS: &str = "service.load_balancers";
const INGRESS: &str = "ingress.keepalived";

/// Returns the path of the tier that a product can be.
fn tier_of(product: &Product) -> Option<&'static str> {
    match product.name.as_str() {
        "nginx" | "haproxy" => Some(LOAD_BALANCERS),
        "keepalived" => Some(INGRESS),
        _ => None,
    }
}

/// Returns a table's path as it applies to a tier, or `None` if it leads to another part of the scenario.
fn relocate(path: &str, tier: &str) -> Option<String> {
    let rest = path.strip_prefix(POOL_BALANCER).or_else(|| path.strip_prefix(tier))?;
    Some(format!("{tier}{rest}"))
}

fn tables() -> &'static [Product] {
    static ALL: LazyLock<Vec<Product>> =
        LazyLock::new(|| products().iter().filter_map(|product| Some(product.for_tier(tier_of(product)?))).collect());
    &ALL
}

/// Returns the [service tables](Product::in_service) of a document's ingress and load balancers, in this order.
pub fn service_products(document: &Value) -> Vec<&'static Product> {
    let is_installed = |table: &&Product| {
        table.tier_in(document).is_some_and(|options| table.is_ingress() || options["product"] == table.name.as_str())
    };
    tables().iter().filter(is_installed).collect()
}

impl Product {
    /// Returns the product's table for a service's load balancers or ingress, or `None` if it can be neither.
    pub fn in_service(&self) -> Option<&'static Self> {
        tables().iter().find(|table| table.name == self.name)
    }

    /// Whether the product can be a service's load balancers.
    pub fn is_load_balancer(&self) -> bool {
        tier_of(self) == Some(LOAD_BALANCERS)
    }

    fn is_ingress(&self) -> bool {
        tier_of(self) == Some(INGRESS)
    }

    /// Returns the options of the tier that the product can be, if the document has that tier.
    pub(in crate::scenario) fn tier_in<'a>(&self, document: &'a Value) -> Option<&'a Value> {
        Path::of(tier_of(self)?).get(document).filter(|options| options.is_object())
    }

    /// Returns the document with this product, at its defaults, as the service's load balancers or ingress. The tier is added if
    /// it is missing, and keeps its number of machines otherwise. Other products leave the document as it is.
    #[must_use]
    pub fn install(&self, document: &Value) -> Value {
        let (Some(tier), Some(table)) = (tier_of(self), self.in_service()) else { return document.clone() };
        let mut options = json!({});
        if tier == LOAD_BALANCERS {
            options = Path::of(POOL_BALANCER).get(&self.model).cloned().unwrap_or(options);
            options["product"] = self.name.as_str().into();
            let before = self.tier_in(document).and_then(Value::as_object).into_iter().flatten();
            for (name, value) in before.filter(|(name, _)| KEPT.contains(&name.as_str())) {
                options[name] = value.clone();
            }
        }
        // Options are merged into an object, but replace `null`.
        let changed = set(&set(document, tier, Value::Null), tier, options);
        fields::write(&changed, Values::defaults(table).fields())
    }

    fn for_tier(&self, tier: &'static str) -> Self {
        let mut table = Self { tier: Some(tier), base_document: OnceLock::new(), ..self.clone() };
        for setting in std::mem::take(&mut table.service_settings) {
            table.not_modelled.retain(|name| *name != setting.name && !setting.aliases.contains(name));
            match table.settings.iter_mut().find(|own| own.name == setting.name) {
                Some(own) => *own = setting,
                None => table.settings.push(setting),
            }
        }
        for setting in &mut table.settings {
            setting.per_node =
                tier == INGRESS && super::balancers::PER_INSTANCE.iter().any(|(name, _)| *name == setting.name);
            setting.fields = setting.fields.iter().filter_map(|path| relocate(path, tier)).collect();
        }
        table.leaves_out = table.service_leaves_out.take().unwrap_or(table.leaves_out);
        table
    }
}
