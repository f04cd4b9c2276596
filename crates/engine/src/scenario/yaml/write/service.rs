//! Writes a service's tiers and ingress with their own top-level keys.

use ha_lab_typed::Path;
use serde_json::Value;

use super::super::rate::Workload;
use super::super::section::{INGRESSES, SERVICE_TIERS, Section};
use super::super::service::LAN;
use super::text::Item;
use super::{Entries, Writer, take_nodes};
use crate::families::kubernetes::yaml::DEPLOYMENT;
use crate::scenario::products::Product;
use crate::scenario::{NameOf, Scenario, Setup, to_value};

/// The sections up to the app servers, in the order in which requests pass them.
const FRONT: [&str; 6] = ["dns", "global_balancer", "keepalived", "load_balancers", "kubernetes", "app"];

/// Whether a pool is written as `load_balancers` and `app`.
pub(super) fn is_pool_of_tiers(scenario: &Scenario) -> bool {
    matches!(scenario.system, Setup::Pool(_))
        && scenario.product.is_none()
        && (scenario.is_service() || scenario.network.between_nodes == LAN)
}

struct Block {
    section: Section,
    product: Option<&'static Product>,
    entries: Entries,
}

/// The sections that a scenario has.
#[derive(Default)]
pub(super) struct Sections(Vec<Block>);

impl Sections {
    /// Returns the sections with their products, settings and nodes. The names of those nodes are removed from `names`.
    pub(super) fn of(scenario: &Scenario, names: &mut &[NameOf]) -> Self {
        let (document, is_pool) = (to_value(scenario), is_pool_of_tiers(scenario));
        let mut blocks = Vec::new();
        for section in
            SERVICE_TIERS.into_iter().chain(INGRESSES).chain(["supervisor"]).map(|key| Section::of(key, is_pool))
        {
            let Some(object) = section.path.get(&document).filter(|object| !object.is_null()) else { continue };
            if section.key == "load_balancers" && scenario.layout().is_direct_pool {
                continue;
            }
            let product = section.product(&document);
            let mut entries = Entries::new();
            let name = match section.key {
                "load_balancers" => product.map(|product| product.name.as_str()),
                // A growing delay is what sets Kubernetes apart.
                "supervisor" => Some(if object["max_restart_delay_us"].is_null() { "systemd" } else { "kubernetes" }),
                _ => None,
            };
            entries.extend(name.map(|name| ("product".to_owned(), Item::Word(name.to_owned()))));
            if let Some(count) = section.count.and_then(|field| object[field].as_u64()) {
                let key = if section.key == "app" && scenario.kubernetes().is_some() { "replicas" } else { "nodes" };
                entries.push((key.to_owned(), take_nodes(names, count as u8, section.machine)));
            } else if let [first, others @ ..] = *names
                && first.on == (section.machine)(0)
                && section.own_keys().contains(&"name")
            {
                entries.push(("name".to_owned(), Item::Text(first.name.clone())));
                *names = others;
            }
            let settings = product.iter().flat_map(|product| product.changed_settings(&section.in_service(&document)));
            entries.extend(settings.map(|(name, value)| (name.to_owned(), Item::Word(value))));
            blocks.push(Block { section, product, entries });
        }
        Self(blocks)
    }

    /// Moves the fields that have a key in a section from `rest` to that section.
    pub(super) fn take_options(&mut self, rest: &mut Value, writer: &Writer) {
        for Block { section, product, entries } in &mut self.0 {
            let deployment = Path::of(DEPLOYMENT);
            if let Some(Value::Object(fields)) = deployment.get(rest).filter(|_| section.key == "app") {
                entries.extend(writer.fields(fields, &deployment));
                remove(deployment, rest);
            }
            let parts = section.parts.iter().map(|part| (*part, section.path.key(part)));
            for (key, path) in section.options().into_iter().chain(parts) {
                let is_setting = product.is_some_and(|product| product.setting(key).is_some());
                let is_free = |item: &Item| {
                    !is_setting || matches!(item, Item::Map(_)) && entries.iter().all(|(other, _)| other != key)
                };
                if let Some(item) = path.get(rest).map(|value| writer.value(value, &path)).filter(is_free) {
                    entries.push((key.to_owned(), item));
                    remove(path, rest);
                }
            }
        }
    }

    pub(super) fn entries(&self) -> Entries {
        let find = |key: &str| self.0.iter().find(|block| block.section.key == key).map(|block| block.entries.clone());
        let item = |entries: Entries| if entries.is_empty() { Item::Word("on".to_owned()) } else { Item::Map(entries) };
        let has_balancers = find("load_balancers").is_some();
        let order = FRONT.into_iter().chain(Section::side_tiers().map(|section| section.key)).chain(["supervisor"]);
        let sections = order.filter(|key| *key != "keepalived" || !has_balancers).filter_map(|key| {
            let mut entries = find(key)?;
            let keepalived = find("keepalived").filter(|_| key == "load_balancers");
            entries.extend(keepalived.map(|keepalived| ("keepalived".to_owned(), item(keepalived))));
            Some(match &entries[..] {
                [(only, value)] if only == "product" => (key.to_owned(), value.clone()),
                _ => (key.to_owned(), item(entries).into_block()),
            })
        });
        sections.collect()
    }
}

/// Moves a service's interval between requests out of `rest`, and returns it as a rate.
pub(super) fn take_load(scenario: &Scenario, rest: &mut Value) -> Option<(String, Item)> {
    let path = Path::of("clients.mean_gap_us");
    path.get(rest).filter(|_| scenario.is_service() || is_pool_of_tiers(scenario))?;
    let rate = Workload::of(scenario).rate()?;
    remove(path, rest);
    Some(("load".to_owned(), Item::Word(rate.to_string())))
}

/// Removes a field, and the objects around it that have no other.
fn remove(mut path: Path, document: &mut Value) {
    while !path.0.is_empty() && path.remove(document) {
        path = path.parent();
        if path.get(document).and_then(Value::as_object).is_none_or(|object| !object.is_empty()) {
            return;
        }
    }
}
