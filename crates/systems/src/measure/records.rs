//! The chronological lists of outages, failovers and split brains of all shards.
//!
//! Every entry names its shard. A shard's results wait for those of the others (see [`MetricsRecorder`](super::MetricsRecorder)), so
//! entries are appended in order and keep their indexes.

use std::rc::Rc;

use ha_lab_sim::{MachineId, Micros, SimTime};

use super::capped::{Archive, Capped};
use super::limits;
use super::outage::ProbeOutage;
use super::split_brain::{SplitBrain, SplitBrains};

/// A change of master.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Failover {
    /// The shard, or 0 if there is only one.
    pub shard: u8,
    /// When the new master took over.
    pub at: SimTime,
    /// The new epoch.
    pub epoch: u32,
    /// The previous master.
    pub from: Option<MachineId>,
    /// The new master.
    pub to: MachineId,
    /// Whether the change was planned: a switchover or a failback.
    pub planned: bool,
    /// The index of the related outage. `None` if no client noticed.
    pub outage: Option<usize>,
    /// The acknowledged writes that the failover lost, except those that a later master had.
    pub lost: u64,
    /// The time that those writes cover: from the oldest one's acknowledgement to the old master's failure.
    pub data_loss_us: Micros,
    /// How long the new master took to apply the writes that it had only received.
    pub replay_us: Micros,
    /// The acknowledged writes that the new master lacks, while the old one disputes its log.
    pub at_risk: u64,
}

/// The lists that all shard recorders write into.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Records {
    pub(super) outages: Capped<Rc<ProbeOutage>>,
    /// Number of the first outage that is kept.
    first: u64,
    pub(super) failovers: Capped<Failover>,
    pub(super) failover_count: u32,
    pub(super) switchover_count: u32,
    pub(super) split_brains: SplitBrains,
}

/// The lists in archived form.
#[derive(Clone, Debug)]
pub(super) struct ArchivedRecords {
    outages: Archive<Rc<ProbeOutage>>,
    failovers: Archive<Failover>,
    split_brains: Archive<SplitBrain>,
}

impl Records {
    /// Moves the lists into an archive that shares memory with an earlier one.
    pub(super) fn archive(&mut self, earlier: Option<&ArchivedRecords>) -> ArchivedRecords {
        ArchivedRecords {
            outages: self.outages.archive(earlier.map(|earlier| &earlier.outages)),
            failovers: self.failovers.archive(earlier.map(|earlier| &earlier.failovers)),
            split_brains: self.split_brains.list.archive(earlier.map(|earlier| &earlier.split_brains)),
        }
    }

    /// Restores the lists from an archive.
    pub(super) fn restore(&mut self, archived: &ArchivedRecords) {
        self.outages.restore(&archived.outages);
        self.failovers.restore(&archived.failovers);
        self.split_brains.list.restore(&archived.split_brains);
    }

    pub(super) fn new() -> Self {
        Self {
            outages: Capped::new(limits::OUTAGES),
            first: 0,
            failovers: Capped::new(limits::FAILOVERS),
            failover_count: 0,
            switchover_count: 0,
            split_brains: SplitBrains::new(),
        }
    }

    /// Records the start of an outage, and returns its number.
    pub(super) fn open_outage(&mut self, outage: &Rc<ProbeOutage>) -> u64 {
        let dropped = self.outages.push(Rc::clone(outage));
        if dropped > 0 {
            self.first += dropped as u64;
            for failover in self.failovers.items_mut() {
                failover.outage = failover.outage.and_then(|outage| outage.checked_sub(dropped));
            }
        }
        self.first + self.outages.len() as u64 - 1
    }

    /// Returns an outage's index, unless it has been dropped.
    fn index_of(&self, number: u64) -> Option<usize> {
        number.checked_sub(self.first).map(|position| position as usize)
    }

    /// Updates the record of an outage.
    pub(super) fn update_outage(&mut self, number: u64, outage: &Rc<ProbeOutage>) {
        if let Some(position) = self.index_of(number) {
            self.outages.items_mut()[position] = Rc::clone(outage);
        }
    }

    /// Records a failover.
    pub(super) fn record_failover(&mut self, failover: Failover) {
        self.failovers.push(failover);
        if failover.planned {
            self.switchover_count += 1;
        } else {
            self.failover_count += 1;
        }
    }

    /// Links a shard's failovers in a time span to this outage.
    pub(super) fn link_failovers(&mut self, shard: u8, number: u64, from: SimTime, to: SimTime) {
        let Some(outage) = self.index_of(number) else { return };
        if self.failovers.last().is_some_and(|last| last.at >= from) {
            self.failovers
                .items_mut()
                .iter_mut()
                .rev()
                .take_while(|failover| failover.at >= from)
                .filter(|failover| failover.shard == shard && failover.at <= to)
                .for_each(|failover| {
                    failover.outage.get_or_insert(outage);
                });
        }
    }

    /// Updates the losses of a shard's failover, unless it has been dropped.
    pub(super) fn set_losses(&mut self, shard: u8, at: SimTime, losses: (u64, Micros, u64)) {
        let until = self.failovers.partition_point(|failover| failover.at <= at);
        let index = self.failovers[..until].iter().rposition(|failover| failover.shard == shard);
        let is_outdated = |failover: Failover| {
            failover.at == at && (failover.lost, failover.data_loss_us, failover.at_risk) != losses
        };
        if let Some(index) = index.filter(|index| is_outdated(self.failovers[*index])) {
            let failover = &mut self.failovers.items_mut()[index];
            (failover.lost, failover.data_loss_us, failover.at_risk) = losses;
        }
    }
}
