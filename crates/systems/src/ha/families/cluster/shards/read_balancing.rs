//! How a cluster's balancer distributes the reads that any replica of a shard may answer.
//!
//! 1. The candidates are the replicas that the manager considers alive, without the ejected ones unless all are
//!    ejected. Where zones have latencies, only the nearest count.
//! 2. One is picked with a pool's load balancing strategy. User reads and probes have separate rotations.
//! 3. A failed read counts against its replica: an error response, a closed connection, a timeout at the balancer, or a
//!    client's retry without a response. After too many consecutive failures the replica is ejected for a while, as in
//!    a pool.
//!
//! Writes and consistent reads always go to the owner, and are unaffected. There are no active health checks: the
//! balancer learns from the manager whether a worker is alive, and ejection bridges the time until its lease expires.

use ha_lab_sim::{MachineId, Outbox};

use crate::ha::config::Config;
use crate::ha::limits::KEYS;
use crate::ha::manager::Spread;
use crate::ha::message::{Op, RequestId, Timer};
use crate::ha::note::Note;
use crate::ha::pool::{Candidate, Ejection, Outlier, Picker, attempt_rng, most_ejected};
use crate::ha::system::Ha;

/// A balancer's state for distributing reads over replicas.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Readers {
    balancer: MachineId,
    /// When to eject a replica that fails reads, if at all.
    ejection: Option<Ejection>,
    /// By shard: one picker for user reads, and one for probes.
    pickers: Vec<[Picker; 2]>,
    /// By worker: user requests and probes in flight, of any kind.
    active: Vec<[u16; 2]>,
    /// By worker: the outlier detection state.
    outliers: Vec<Outlier>,
}

impl Readers {
    pub(super) fn new(config: &Config, balancer: MachineId) -> Self {
        let Spread { strategy, ejection, .. } = config.cluster().map_or_default(|cluster| cluster.workers.spread());
        let workers = config.layout.data.len();
        let picker = Picker::new(strategy, workers);
        let pickers = vec![[picker.clone(), picker]; usize::from(config.shards())];
        Self { balancer, ejection, pickers, active: vec![[0; 2]; workers], outliers: vec![Outlier::default(); workers] }
    }
    /// Makes room for workers that were added.
    pub(super) fn resize(&mut self, workers: usize) {
        self.pickers.iter_mut().flatten().for_each(|picker| picker.resize(workers));
        self.active.resize(workers, [0; 2]);
        self.outliers.resize(workers, Outlier::default());
    }

    /// Returns a worker's outlier detection state.
    pub(super) fn outlier(&self, worker: usize) -> Option<Outlier> {
        self.outliers.get(worker).copied()
    }

    /// Picks one of the live replicas for a read, by index.
    pub(super) fn pick(
        &mut self,
        config: &Config,
        (shard, live_holders): (u8, &[u8]),
        (id, attempt, op): (RequestId, u8, Op),
    ) -> Option<u8> {
        let is_available = |worker: &&u8| !self.outliers[usize::from(**worker)].is_out();
        let all_ejected = !live_holders.iter().any(|worker| is_available(&worker));
        let candidate = |worker: &u8| {
            let active = self.active[usize::from(*worker)][0];
            Candidate { index: *worker, weight_milli: 1_000, active }
        };
        let mut usable = live_holders.iter().filter(|worker| all_ejected || is_available(worker)).copied().collect();
        config.keep_nearest(self.balancer, &mut usable);
        let candidates: Vec<_> = usable.iter().map(candidate).collect();
        let key = if id.is_probe { u64::from(id.ordinal) % (KEYS as u64 - 1) } else { op.key.into() };
        let mut rng = attempt_rng(config.seed, id, attempt, 0);
        self.pickers[usize::from(shard)][usize::from(id.is_probe)].pick(&candidates, key, &mut rng)
    }

    /// Counts a request sent to a worker.
    pub(super) fn sent(&mut self, worker: usize, is_probe: bool) {
        self.active[worker][usize::from(is_probe)] += 1;
    }

    /// Counts a request as finished.
    pub(super) fn ended(&mut self, worker: usize, is_probe: bool) {
        let active = &mut self.active[worker][usize::from(is_probe)];
        *active = active.saturating_sub(1);
    }

    /// Records the result of a user's read. Enough consecutive failures eject the replica, within the limit on
    /// ejections.
    pub(super) fn record_result(&mut self, config: &Config, worker: usize, succeeded: bool, out: &mut Outbox<Ha>) {
        let Some(ejection) = self.ejection else { return };
        let ejected = self.outliers.iter().filter(|outlier| outlier.is_out()).count();
        let has_room = ejected < most_ejected(self.outliers.len(), ejection);
        if let Some((failures, for_us)) = self.outliers[worker].record(succeeded, has_room, ejection) {
            out.note(Note::Ejected { node: config.layout.data[worker], failures, for_us });
            out.set_timer(Timer::Ejection(worker as u8), for_us, for_us);
        }
    }

    /// Handles the end of an ejection, or of the probation after it.
    pub(super) fn period_ended(&mut self, config: &Config, worker: usize, out: &mut Outbox<Ha>) {
        let Some(ejection) = self.ejection else { return };
        if self.outliers[worker].period_ended() {
            out.note(Note::Reinstated { node: config.layout.data[worker] });
        }
        let probation_us = self.outliers[worker].pause_us(ejection);
        if probation_us > 0 {
            out.set_timer(Timer::Ejection(worker as u8), probation_us, probation_us);
        }
    }
}
