//! How an author rewords or hides the links of a picture.

use ha_lab_sim::limits::MACHINES;
use ha_lab_systems::ha::options::{Field, HasOptions, is_off, length, part};
use serde::{Deserialize, Serialize};

use super::{Target, Text};

/// The most rules in a scenario.
pub(super) const MAX_LINK_RULES: usize = 32;

/// What a link carries.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum LinkTraffic {
    /// Requests of any kind.
    Requests,
    /// Writes, with or without reads.
    Writes,
    /// Reads, and no writes.
    Reads,
    /// Replication of any kind.
    Replication,
    /// Replication that the master waits for: synchronous or semi-synchronous.
    SyncReplication,
    /// Replication that the master doesn't wait for.
    AsyncReplication,
    /// A node's renewals of its lease or session at the manager.
    KeepAlives,
    /// A master's heartbeats to a witness.
    Heartbeats,
    /// The Sentinels' checks of a node.
    Monitoring,
    /// A load balancer's watch on the manager, which tells it where to send requests.
    Watch,
    /// Lookups in a cache or in DNS.
    Lookups,
}

/// A rule for the links that match all of `carries`, `from` and `to`. Later rules override earlier ones.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct LinkRule {
    /// Selects links by the traffic that they carry. With `null`, any traffic matches.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub carries: Option<LinkTraffic>,
    /// Selects the links that start at one of these machines or roles. An empty list matches all.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub from: Vec<Target>,
    /// Selects the links that end at one of these machines or roles. An empty list matches all.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub to: Vec<Target>,
    /// The label of the matching links. With an empty text, only the arrow is drawn.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub label: Option<Text>,
    /// Whether the matching links are hidden. A link that is cut or impaired is always drawn.
    #[serde(skip_serializing_if = "is_off")]
    pub hide: bool,
}

impl HasOptions for LinkRule {
    const OPTIONS: &'static [Field] = &[length("from", MACHINES), length("to", MACHINES), part::<Text>("label")];
}
