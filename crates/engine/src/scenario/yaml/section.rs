//! The top-level keys of a service's tiers, ingress and supervisor, and the JSON fields that their own keys stand for.

use ha_lab_systems::ha::Function;
use ha_lab_typed::Path;
use serde_json::{Value, json};

use super::schema::names_in;
use super::units::short_key;
use super::values::{ALIASES, field_named};
use crate::scenario::Target;

/// The keys of the tiers in front of the database, in the order in which they are compiled.
pub(super) const SERVICE_TIERS: [&str; 5] = ["kubernetes", "app", "load_balancers", "cache", "dependency"];
/// The keys of the ingress. A scenario has at most one.
pub(super) const INGRESSES: [&str; 3] = ["keepalived", "dns", "global_balancer"];

/// A top-level key that describes one object of the JSON format.
pub(super) struct Section {
    pub(super) key: &'static str,
    pub(super) path: Path,
    /// The field that `nodes` sets.
    pub(super) count: Option<&'static str>,
    /// The inner objects whose fields are keys of the section too. If two have the same field, the first one counts.
    pub(super) parts: &'static [&'static str],
    /// Returns a machine by its index.
    pub(super) machine: fn(u8) -> Target,
    /// For a side tier: the words for one of its machines in an event, the preferred word first.
    pub(super) singulars: &'static [&'static str],
    /// For a side tier with several machines: the words for all of them.
    pub(super) plurals: &'static [&'static str],
}

impl Section {
    /// Returns the section of a key in [`SERVICE_TIERS`] or [`INGRESSES`], or of `supervisor`. Without a database, the tiers are a pool's.
    pub(super) fn of(key: &'static str, is_pool: bool) -> Self {
        let section = |path: &str, count, parts: &'static [&str], machine: fn(u8) -> Target| Self {
            key,
            path: Path::of(path),
            count,
            parts,
            machine,
            singulars: &[],
            plurals: &[],
        };
        match (key, is_pool) {
            ("app", true) => section("system.pool", Some("nodes"), &["worker"], Target::Node),
            ("app", false) => section("service.app", Some("nodes"), &["worker"], Target::App),
            ("load_balancers", true) => section("system.pool.balancer", Some("balancers"), &[], Target::Balancer),
            ("load_balancers", false) => {
                section("service.load_balancers", Some("balancers"), &[], Target::LoadBalancer)
            }
            ("cache", _) => Self {
                singulars: &["cache", "缓存"],
                plurals: &["cache", "caches", "缓存"],
                ..section("service.cache", Some("nodes"), &["call"], Target::Cache)
            },
            ("dependency", _) => Self {
                singulars: &["dependency", "依赖", "非核心依赖"],
                ..section(
                    if is_pool { "system.pool.dependency" } else { "service.dependency" },
                    None,
                    &["worker", "call"],
                    |_| Target::Dependency,
                )
            },
            ("kubernetes", _) => section("service.kubernetes", Some("nodes"), &[], Target::KubernetesNode),
            ("supervisor", _) => section("machines.supervisor", None, &[], Target::Node),
            _ => section(&format!("ingress.{key}"), None, &[], |_| Target::Ingress),
        }
    }

    /// Returns the sections of the tiers that the app servers call besides the database.
    pub(super) fn side_tiers() -> impl Iterator<Item = Self> {
        SERVICE_TIERS.into_iter().map(|key| Self::of(key, false)).filter(Self::is_side_tier)
    }

    pub(super) fn is_side_tier(&self) -> bool {
        (self.machine)(0).part().is_some_and(|part| part.descriptor().function == Function::SideServer)
    }

    /// Returns the options that a tier starts with. Those of the JSON format suit a network that is slowed down so you can watch.
    pub(super) fn initial_options(&self, is_pool: bool) -> Value {
        let worker = |servers: u8| json!({ "service_us": 20_000, "servers": servers, "queue": 50 });
        match self.key {
            "app" if is_pool => json!({ "worker": worker(8) }),
            "app" => json!({ "worker": worker(8), "database": { "timeout_us": 1_000_000 } }),
            "cache" => json!({ "call": { "timeout_us": 100_000 } }),
            "dependency" => json!({ "worker": worker(32), "call": { "timeout_us": 1_000_000 } }),
            _ => json!({}),
        }
    }

    /// Returns the keys that are not fields.
    pub(super) fn own_keys(&self) -> &'static [&'static str] {
        match self.key {
            "load_balancers" => &["product", "nodes", "keepalived"],
            _ if self.count.is_some() => &["nodes"],
            "keepalived" => &[],
            "supervisor" => &["product"],
            _ => &["name"],
        }
    }

    /// Returns the field that a key sets.
    pub(super) fn field(&self, key: &str) -> Option<Path> {
        let mut objects = [self.path.clone()].into_iter().chain(self.parts.iter().map(|part| self.path.key(part)));
        objects.find_map(|object| Some(object.key(field_named(key, names_in(&object))?)))
    }

    /// Returns the section's options with their keys, in the order of the format.
    pub(super) fn options(&self) -> Vec<(&'static str, Path)> {
        let mut options = Vec::new();
        // A pool's balancer and dependency have sections of their own.
        let others = [self.count.unwrap_or_default(), "product", "balancer", "dependency", "deployment"];
        for field in names_in(&self.path).iter().filter(|field| !others.contains(field)) {
            let (object, fields) = if self.parts.contains(field) {
                (self.path.key(field), names_in(&self.path.key(field)))
            } else {
                (self.path.clone(), std::slice::from_ref(field))
            };
            for field in fields {
                let alias = ALIASES.iter().find(|(_, known)| known == field);
                let name = alias
                    .map(|(alias, _)| *alias)
                    .or_else(|| crate::families::kubernetes::yaml::name_of(&object, field));
                options.push((name.unwrap_or_else(|| short_key(field, fields)), object.key(field)));
            }
        }
        options.retain(|(key, path)| self.field(key).as_ref() == Some(path));
        options
    }
}

/// Returns the places in a service where a key is valid, such as `app.database` for `circuit_breaker`.
pub(super) fn places_of(key: &str) -> Vec<String> {
    let inner = ["database", "fallbacks"].into_iter();
    let inner = inner.filter(|part| field_named(key, names_in(&Path::of("service.app").key(part))).is_some());
    let sections =
        SERVICE_TIERS.into_iter().chain(INGRESSES).filter(|name| Section::of(name, false).field(key).is_some());
    let zones = field_named(key, &["region", "regions"]).map(|_| "zones");
    sections.chain(zones).map(str::to_owned).chain(inner.map(|part| format!("app.{part}"))).collect()
}

#[cfg(test)]
mod tests {
    use ha_lab_systems::ha::service::Tier;

    use super::Section;

    #[test]
    fn every_side_tier_has_a_section() {
        for id in Tier::sides().map(|tier| tier.descriptor().id) {
            assert!(Section::side_tiers().any(|section| section.key == id && !section.singulars.is_empty()), "{id}");
        }
    }
}
