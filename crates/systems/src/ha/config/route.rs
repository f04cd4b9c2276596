//! Options for how clients find the master, shared by the scenario format and the running proxies and clients.

use ha_lab_sim::Micros;
use serde::{Deserialize, Serialize};

use crate::ha::limits;
use crate::ha::options::{DAY, Field, HOUR, HasOptions, MS, count, flag, ms, seconds, up_to};

/// Options of the proxies.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct Proxy {
    /// The number of proxies.
    pub proxies: u8,
    /// Time from the end of one health check of a node to the next.
    pub check_us: Micros,
    /// The timeout of a health check.
    pub check_timeout_us: Micros,
    /// Failed checks before a node is marked down.
    pub fall: u8,
    /// Successful checks before a node is marked up again.
    pub rise: u8,
    /// Whether a health check does the same work as a request (a deep check). With `false`, a check only tests that the
    /// node responds.
    pub deep: bool,
    /// Whether requests in flight are aborted when their node is marked down (HAProxy:
    /// `on-marked-down shutdown-sessions`). Otherwise they wait for their responses.
    pub shutdown_sessions: bool,
    /// How long a node may be silent before it is marked down (Kubernetes: `node-monitor-grace-period`). If this is
    /// set, checks that time out don't count towards `fall`. With `null`, they count like any other failed check.
    pub node_grace_us: Option<Micros>,
    /// Whether the proxies are shown as HAProxy and follow its rules for health checks. With Patroni, they always are.
    pub haproxy: bool,
}

impl Default for Proxy {
    fn default() -> Self {
        Self {
            proxies: 1,
            check_us: 1_000_000,
            check_timeout_us: 800_000,
            fall: 2,
            rise: 1,
            deep: false,
            shutdown_sessions: false,
            node_grace_us: None,
            haproxy: false,
        }
    }
}

impl HasOptions for Proxy {
    const OPTIONS: &'static [Field] = &[
        up_to("proxies", 1, limits::PROXIES),
        ms("check_us", MS, HOUR),
        ms("check_timeout_us", MS, HOUR),
        count("fall", 1, 100),
        count("rise", 1, 100),
        flag("deep"),
        flag("shutdown_sessions"),
        seconds("node_grace_us", MS, HOUR).or_none(50_000_000),
        flag("haproxy"),
    ];
}

/// Options of DNS routing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct Dns {
    /// Time to live of an answer in the clients' caches.
    pub ttl_us: Micros,
}

impl Default for Dns {
    fn default() -> Self {
        Self { ttl_us: 5_000_000 }
    }
}

impl HasOptions for Dns {
    const OPTIONS: &'static [Field] = &[seconds("ttl_us", 0, DAY)];
}
