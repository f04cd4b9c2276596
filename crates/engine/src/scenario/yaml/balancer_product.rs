//! nginx, HAProxy and keepalived in a service's sections.
//!
//! The tables of load balancers describe a service's tier, so a pool's balancer is handled as the tier of a stand-in service.

use ha_lab_typed::yaml::Entry;
use serde_json::{Value, json};

use super::compile::Compiler;
use super::mistake::{MistakeKind, Noun};
use super::section::Section;
use crate::scenario::VERSION;
use crate::scenario::products::{Product, product, products, service_products};

/// Returns the tables of the products that can be load balancers.
pub(super) fn load_balancers() -> impl Iterator<Item = &'static Product> {
    products().iter().filter(|product| product.is_load_balancer()).filter_map(Product::in_service)
}

pub(super) fn load_balancer_named(name: &str) -> Result<&'static Product, MistakeKind> {
    product(name).filter(|product| product.is_load_balancer()).ok_or_else(|| {
        let names: Vec<&str> = load_balancers().map(|product| product.name.as_str()).collect();
        MistakeKind::unknown(Noun::LoadBalancer, name, &names)
    })
}

impl Section {
    /// Returns the table of the section's product, if it has one.
    pub(super) fn product(&self, document: &Value) -> Option<&'static Product> {
        let is_own = |product: &&Product| {
            if product.is_load_balancer() { self.key == "load_balancers" } else { self.key == "keepalived" }
        };
        service_products(&self.in_service(document)).into_iter().find(is_own)
    }

    /// Returns a document that has the section's object where its product's table expects it.
    pub(super) fn in_service(&self, document: &Value) -> Value {
        match document.pointer("/system/pool").filter(|_| self.key == "load_balancers") {
            Some(pool) => {
                let app = pool.get("nodes").map_or_else(|| json!({}), |nodes| json!({ "nodes": nodes }));
                json!({ "version": VERSION, "service": { "load_balancers": pool["balancer"], "app": app } })
            }
            None => document.clone(),
        }
    }
}

impl Compiler {
    /// Makes the load balancers a product with its defaults.
    pub(super) fn install(&mut self, section: &Section, product: &Product) {
        self.change_in_service(section, |compiler| compiler.document = product.install(&compiler.document));
    }

    pub(super) fn apply_in_service(&mut self, section: &Section, product: &Product, settings: &[&Entry]) {
        self.change_in_service(section, |compiler| compiler.apply(product, settings));
    }

    fn change_in_service(&mut self, section: &Section, change: impl FnOnce(&mut Self)) {
        let stand_in = section.in_service(&self.document);
        let original = std::mem::replace(&mut self.document, stand_in);
        change(self);
        let changed = std::mem::replace(&mut self.document, original);
        let options = Section::of(section.key, false).path.get(&changed);
        if let Some((target, options)) = section.path.get_mut(&mut self.document).zip(options) {
            target.clone_from(options);
        }
    }
}
