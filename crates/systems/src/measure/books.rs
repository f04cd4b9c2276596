//! The chronological lists of outages, failovers and split brains of all shards.
//!
//! Every entry names its shard. A shard's results wait for those of the others (see [`Ledger`](super::MetricsRecorder)), so
//! entries are appended in order and keep their indexes.

use std::rc::Rc;

use ha_lab_sim::{MachineId, SimTime};

use super::capped::{Capped, Pieces};
use super::incident::Incident;
use super::limits;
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
    /// The index of the related incident. `None` if no client noticed.
    pub outage: Option<usize>,
    /// Acknowledged writes lost in the failover.
    pub lost: u64,
}

/// The lists that all accounts write into.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Books {
    pub(super) incidents: Capped<Rc<Incident>>,
    /// Number of the first incident that is kept.
    first: u64,
    pub(super) failovers: Capped<Failover>,
    pub(super) failover_count: u32,
    pub(super) switchover_count: u32,
    pub(super) splits: SplitBrains,
}

/// The lists in archived form.
#[derive(Clone, Debug)]
pub(super) struct Shelved {
    incidents: Pieces<Rc<Incident>>,
    failovers: Pieces<Failover>,
    splits: Pieces<SplitBrain>,
}

impl Books {
    /// Moves the lists into an archive that shares memory with an earlier one.
    pub(super) fn put_away(&mut self, earlier: Option<&Shelved>) -> Shelved {
        Shelved {
            incidents: self.incidents.put_away(earlier.map(|earlier| &earlier.incidents)),
            failovers: self.failovers.put_away(earlier.map(|earlier| &earlier.failovers)),
            splits: self.splits.list.put_away(earlier.map(|earlier| &earlier.splits)),
        }
    }

    /// Restores the lists from an archive.
    pub(super) fn take_back(&mut self, shelved: &Shelved) {
        self.incidents.take_back(&shelved.incidents);
        self.failovers.take_back(&shelved.failovers);
        self.splits.list.take_back(&shelved.splits);
    }

    pub(super) fn new() -> Self {
        Self {
            incidents: Capped::new(limits::INCIDENTS),
            first: 0,
            failovers: Capped::new(limits::FAILOVERS),
            failover_count: 0,
            switchover_count: 0,
            splits: SplitBrains::new(),
        }
    }

    /// Records the start of an outage, and returns its number.
    pub(super) fn open(&mut self, incident: &Rc<Incident>) -> u64 {
        let gone = self.incidents.push(Rc::clone(incident));
        if gone > 0 {
            self.first += gone as u64;
            for failover in self.failovers.items_mut() {
                failover.outage = failover.outage.and_then(|outage| outage.checked_sub(gone));
            }
        }
        self.first + self.incidents.len() as u64 - 1
    }

    /// Returns an outage's index, unless it has been dropped.
    fn place(&self, number: u64) -> Option<usize> {
        number.checked_sub(self.first).map(|place| place as usize)
    }

    /// Updates the record of an outage.
    pub(super) fn amend(&mut self, number: u64, incident: &Rc<Incident>) {
        if let Some(place) = self.place(number) {
            self.incidents.items_mut()[place] = Rc::clone(incident);
        }
    }

    /// Records a failover.
    pub(super) fn failed_over(&mut self, failover: Failover) {
        self.failovers.push(failover);
        if failover.planned {
            self.switchover_count += 1;
        } else {
            self.failover_count += 1;
        }
    }

    /// Links a shard's failovers in a time span to this outage.
    pub(super) fn link_failovers(&mut self, shard: u8, number: u64, from: SimTime, to: SimTime) {
        let Some(outage) = self.place(number) else { return };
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

    /// Attributes a lost write to a shard's latest failover, if that produced this master and epoch.
    pub(super) fn lost_by(&mut self, shard: u8, newest: Option<(MachineId, u32)>) {
        if let Some(last) = self.failovers.items_mut().iter_mut().rfind(|failover| failover.shard == shard) {
            last.lost += u64::from(newest == Some((last.to, last.epoch)));
        }
    }
}
