//! The effective TTL of a lease: the requested value, within the manager's bounds.

use ha_lab_sim::Micros;

use crate::ha::config::Config;
use crate::ha::manager::{Protocol, raft};

/// Returns the TTL that the manager grants to a lease or session.
///
/// - *etcd-like*: at least one and a half election timeouts, or a new leader could not keep it alive; where time is
///   counted in ticks as etcd does, that minimum is rounded up to whole seconds (`server/etcdserver: minTTL`).
/// - *ZooKeeper-like*: 2 to 20 ticks (`minSessionTimeout`, `maxSessionTimeout`).
pub fn ttl_us(config: &Config) -> Micros {
    let Some(cluster) = config.cluster() else { return 0 };
    let requested_us = cluster.workers.lease.ttl_us;
    match cluster.manager.protocol {
        Protocol::Raft(raft) => {
            let min_us = 3 * raft.timing.base_us() / 2;
            requested_us.max(match raft.timing {
                raft::Timing::Ticks { .. } => min_us.div_ceil(SECOND_US) * SECOND_US,
                raft::Timing::Continuous { .. } | raft::Timing::Hashicorp { .. } => min_us,
            })
        }
        Protocol::Zab(zab) => requested_us.clamp(2 * zab.tick_us, 20 * zab.tick_us),
    }
}

const SECOND_US: Micros = 1_000_000;
