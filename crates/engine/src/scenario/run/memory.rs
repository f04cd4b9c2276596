//! Measures and deduplicates the memory used by copies of a run.

use std::collections::BTreeMap;

use ha_lab_systems::ha::manager::MemberDisk;
use ha_lab_systems::ha::{Log, Node};
use ha_lab_systems::sort;

use super::Run;
use crate::families::{member_memory, share_member_log};

impl Run {
    /// Returns the number of requests that wait in the queues of a service's tiers. They have no timer or message of their own.
    pub(crate) fn queued_requests(&self) -> usize {
        let workers = self.world.machines().filter_map(|(_, machine)| machine.process()?.worker());
        workers.filter(|_| self.world.config().is_service()).map(|worker| usize::from(worker.queued())).sum()
    }

    /// Returns the number of entries that all cache nodes together have room for.
    pub(crate) fn cache_entries(&self) -> usize {
        let cache = self.world.config().service.as_ref().and_then(|service| service.cache);
        cache.map_or(0, |cache| usize::from(cache.nodes) * usize::from(cache.items))
    }

    /// Makes equal logs share memory, without changing behavior, and returns their total size in bytes. Call this before
    /// storing a copy of the run.
    pub(crate) fn share_and_count_memory(&mut self) -> usize {
        let mut known: Vec<Log> = Vec::new();
        let mut disks: Vec<MemberDisk> = Vec::new();
        self.world.share_memory(|mut process, durable| {
            if let Some(disk) = durable.member.as_deref_mut() {
                share_member_log(disk, process.as_deref_mut(), &disks);
                disks.push(disk.clone());
            }
            let logs = process.into_iter().flat_map(Node::logs_mut);
            let on_disk = [&mut durable.log].into_iter().chain(durable.shards.iter_mut().map(|shard| &mut shard.log));
            for log in logs.chain(on_disk) {
                for other in &known {
                    log.share(other);
                }
                if log.last_index() > 0 {
                    known.push(log.clone());
                }
            }
        });
        let data = known.iter().flat_map(Log::memory);
        let pieces: BTreeMap<usize, usize> = sort::into_tree(data.chain(disks.iter().flat_map(member_memory)));
        pieces.values().sum()
    }
}
