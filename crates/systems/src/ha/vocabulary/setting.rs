//! The options that can change while a system runs: timeouts, retries, health checks, overload protection and fallbacks.

use std::fmt;
use std::sync::LazyLock;

use ha_lab_sim::StableHash;
use serde::de::{self, Unexpected, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::ha::config::ClientConfig;
use crate::ha::options::{Field, FieldType, HasOptions};
use crate::ha::pool::{BalancerConfig, PoolConfig, WorkerConfig};
use crate::ha::protection::CallPolicy;
use crate::ha::service::{AppConfig, CacheConfig, Fallbacks, Tier};

type Names = &'static [&'static str];

const CALL: Names = &[
    "attempts",
    "timeout_us",
    "deadline_us",
    "backoff_us",
    "full_jitter",
    "retry_budget",
    "circuit_breaker",
    "bulkhead",
    "rate_limit",
];
const BALANCER: Names = &[
    "timeout_us",
    "connect_timeout_us",
    "deadline_us",
    "retries",
    "check",
    "panic_permille",
    "slow_start_us",
    "max_connections",
    "circuit_breaker",
    "bulkhead",
    "rate_limit",
];
const WORKER: Names = &["servers", "queue", "rate_limit", "shed_after_us"];

/// Objects of the scenario format, each with the tier that applies it, its options, and those of them that can change.
const OBJECTS: &[(&str, Tier, &[Field], Names)] = &[
    ("clients", Tier::Clients, ClientConfig::OPTIONS, CALL),
    ("system.pool.balancer", Tier::LoadBalancers, BalancerConfig::OPTIONS, BALANCER),
    ("system.pool.worker", Tier::Apps, WorkerConfig::OPTIONS, WORKER),
    ("service.load_balancers", Tier::LoadBalancers, BalancerConfig::OPTIONS, BALANCER),
    ("service.app.worker", Tier::Apps, WorkerConfig::OPTIONS, WORKER),
    ("service.app", Tier::Apps, AppConfig::OPTIONS, &["connections"]),
    ("service.app.database", Tier::Apps, CallPolicy::OPTIONS, CALL),
    ("service.app.fallbacks", Tier::Apps, Fallbacks::OPTIONS, &["stale_cache", "read_only_us", "skip_dependency"]),
    ("service.dependency.call", Tier::Apps, CallPolicy::OPTIONS, CALL),
    ("service.dependency.worker", Tier::Dependency, WorkerConfig::OPTIONS, WORKER),
    ("service.cache.call", Tier::Apps, CallPolicy::OPTIONS, CALL),
    ("service.cache", Tier::Apps, CacheConfig::OPTIONS, &["coalesce"]),
    ("service.cache", Tier::Cache, CacheConfig::OPTIONS, &["ttl_jitter_permille", "rate_limit"]),
    ("system.pool", Tier::Apps, PoolConfig::OPTIONS, &["skip_dependency"]),
    ("system.pool.dependency.call", Tier::Apps, CallPolicy::OPTIONS, CALL),
    ("system.pool.dependency.worker", Tier::Dependency, WorkerConfig::OPTIONS, WORKER),
];

struct Entry {
    path: String,
    object: &'static str,
    tier: Tier,
    field: Field,
}

static ENTRIES: LazyLock<Vec<Entry>> = LazyLock::new(|| {
    let mut entries = Vec::new();
    for &(object, tier, options, names) in OBJECTS {
        for name in names {
            let field = *options.iter().find(|field| field.name == *name).expect("the object has this option");
            add_with_children(Entry { path: format!("{object}.{name}"), object, tier, field }, &mut entries);
        }
    }
    entries
});

static PATHS: LazyLock<Vec<&str>> = LazyLock::new(|| Setting::all().map(Setting::path).collect());

fn add_with_children(entry: Entry, entries: &mut Vec<Entry>) {
    entries.push(Entry { path: entry.path.clone(), ..entry });
    let Entry { path, object, tier, field: Field { holds: FieldType::Part(children), .. } } = entry else { return };
    for &field in children {
        add_with_children(Entry { path: format!("{path}.{}", field.name), object, tier, field }, entries);
    }
}

/// An option that can change while the system runs. In JSON it is the option's path, such as `clients.attempts`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Setting(u16);

impl Setting {
    /// `clients.attempts`, which every system has.
    pub const ATTEMPTS: Self = Self(0);

    /// Returns every setting. An optional feature comes before its own options.
    pub fn all() -> impl Iterator<Item = Self> {
        (0..ENTRIES.len() as u16).map(Self)
    }

    /// Returns the setting at a path of the scenario format.
    pub fn at(path: &str) -> Option<Self> {
        Self::all().find(|setting| setting.path() == path)
    }

    fn entry(self) -> &'static Entry {
        &ENTRIES[usize::from(self.0)]
    }

    /// Returns its path in the scenario format.
    pub fn path(self) -> &'static str {
        &self.entry().path
    }

    /// Returns the path of the object that a scenario needs in order to have this setting.
    pub fn object(self) -> &'static str {
        self.entry().object
    }

    /// Returns the optional feature whose option this is.
    pub fn parent(self) -> Option<Self> {
        Self::at(self.path().rsplit_once('.')?.0)
    }

    /// Returns the tier whose machines apply it.
    pub fn tier(self) -> Tier {
        self.entry().tier
    }

    /// Returns its type, range and unit.
    pub fn field(self) -> Field {
        self.entry().field
    }
}

impl fmt::Debug for Setting {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.path())
    }
}

/// Hashes the path, so that a new setting leaves the traces of the others unchanged.
impl StableHash for Setting {
    fn words(&self, sink: &mut impl FnMut(u64)) {
        self.path().bytes().map(u64::from).for_each(sink);
    }
}

impl Serialize for Setting {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.path())
    }
}

impl<'de> Deserialize<'de> for Setting {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let path = String::deserialize(deserializer)?;
        Self::at(&path).ok_or_else(|| de::Error::unknown_variant(&path, &PATHS))
    }
}

#[cfg(feature = "schema")]
impl schemars::JsonSchema for Setting {
    fn schema_name() -> std::borrow::Cow<'static, str> {
        "Setting".into()
    }

    fn json_schema(_: &mut schemars::SchemaGenerator) -> schemars::Schema {
        schemars::json_schema!({ "enum": *PATHS })
    }
}

/// The value of a setting.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(untagged)]
pub enum SettingValue {
    /// Whether a flag or an optional feature is on. A feature that is switched on has its default options.
    Switch(bool),
    /// A number, in the option's unit and range.
    Number(#[cfg_attr(feature = "schema", schemars(range(max = u32::MAX)))] u32),
}

impl<'de> Deserialize<'de> for SettingValue {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(ValueVisitor)
    }
}

struct ValueVisitor;

impl Visitor<'_> for ValueVisitor {
    type Value = SettingValue;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("u32")
    }

    /// Reads `null`, which switches a feature off everywhere else in a scenario.
    fn visit_unit<E>(self) -> Result<SettingValue, E> {
        Ok(SettingValue::Switch(false))
    }

    fn visit_bool<E>(self, is_on: bool) -> Result<SettingValue, E> {
        Ok(SettingValue::Switch(is_on))
    }

    fn visit_u64<E: de::Error>(self, number: u64) -> Result<SettingValue, E> {
        number.try_into().map(SettingValue::Number).map_err(|_| E::invalid_value(Unexpected::Unsigned(number), &self))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_range_fits_into_a_value() {
        assert_eq!(Setting::ATTEMPTS.path(), "clients.attempts");
        for setting in Setting::all() {
            if let FieldType::Number { min, max, .. } = setting.field().holds {
                assert!(min >= 0 && max <= u32::MAX.into(), "{setting:?}");
            }
        }
    }
}
