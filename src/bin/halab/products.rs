//! Parses product names in any case, with or without separators, and by their usual short names.

use std::ffi::OsStr;

use clap::builder::{PossibleValue, TypedValueParser};
use clap::{Arg, Command};

use crate::values::keywords;

/// Names for the same product, in lower case and without separators. A database is in one group with its failover manager
/// only where the lab has a single one for it.
const SYNONYMS: [&[&str]; 9] = [
    &["postgresql", "postgres", "pgsql", "pg", "patroni"],
    &["redis", "redissentinel", "sentinel"],
    &["mongodb", "mongo"],
    &["zookeeper", "apachezookeeper", "zk"],
    &["kubernetes", "k8s"],
    &["keepalived", "vrrp"],
    &["pacemakercorosync", "pacemakerandcorosync", "corosyncpacemaker", "pacemaker", "corosync"],
    &["mysqlgroupreplication", "groupreplication", "mgr"],
    &["mha", "mysqlmha", "mhaformysql"],
];

/// A value parser that maps product names to values.
#[derive(Clone)]
pub struct ProductParser<T>(pub Vec<(&'static str, T)>);

impl<T> ProductParser<T> {
    /// Returns the listed name that the text refers to. An exact match takes precedence over a synonym.
    fn canonical_name(&self, text: &str) -> Option<&'static str> {
        let find = |wanted: &str| self.0.iter().map(|(name, _)| *name).find(|name| normalize(name) == wanted);
        let wanted = normalize(text);
        let synonyms = SYNONYMS.into_iter().find(|group| group.contains(&wanted.as_str())).unwrap_or_default();
        find(&wanted).or_else(|| synonyms.iter().copied().find_map(find))
    }
}

impl<T: Copy + Send + Sync + 'static> TypedValueParser for ProductParser<T> {
    type Value = T;

    fn parse_ref(&self, command: &Command, arg: Option<&Arg>, value: &OsStr) -> Result<T, clap::Error> {
        let name = value.to_str().and_then(|text| self.canonical_name(text)).map_or(value, OsStr::new);
        keywords(self.0.clone()).parse_ref(command, arg, name)
    }

    fn possible_values(&self) -> Option<Box<dyn Iterator<Item = PossibleValue> + '_>> {
        Some(Box::new(self.0.iter().map(|(name, _)| PossibleValue::new(*name))))
    }
}

fn normalize(name: &str) -> String {
    name.chars().filter(|c| c.is_alphanumeric()).flat_map(char::to_lowercase).collect()
}
