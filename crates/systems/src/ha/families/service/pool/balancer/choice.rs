//! Which worker a balancer picks: among the available ones, those of the best rank, and among those by its strategy.

use ha_lab_sim::{Domain, LocalTime, MachineId, Rng};

use super::super::config::{BalancerConfig, Strategy};
use super::super::strategy::{Candidate, attempt_rng};
use super::{Backend, Balancer, Forwarded, traffic_manager};
use crate::ha::ingress::Steering;
use crate::ha::limits::KEYS;
use crate::ha::parts::caller::Call;
use crate::ha::products::haproxy;

impl Balancer {
    /// Picks an available worker that has not been tried yet.
    pub(super) fn pick(&mut self, now: LocalTime, forwarded: &Forwarded) -> Option<u8> {
        let Call { id, op, attempt, .. } = forwarded.call;
        let candidates = self.candidates(now, forwarded.client, forwarded.tried);
        // Probes cycle through all keys, whereas a user request has its own.
        let key = if id.is_probe { u64::from(id.ordinal) % (KEYS as u64 - 1) } else { op.key.into() };
        let mut rng = attempt_rng(self.config.seed, id, attempt, forwarded.tries.into());
        if self.is_haproxy() && self.options.strategy == Strategy::TwoChoices {
            return haproxy::pick_at_random(&candidates, &mut rng);
        }
        self.pickers[usize::from(id.is_probe)].pick(&candidates, key, &mut rng)
    }

    /// Picks the machine with which a client group's DNS query is answered.
    pub(super) fn resolve(&mut self, now: LocalTime, client: MachineId) -> Option<MachineId> {
        let candidates = self.candidates(now, client, 0);
        let mut rng = Rng::keyed(self.config.seed, Domain::Attempt, client.number().into(), now.us());
        self.pickers[0].pick(&candidates, 0, &mut rng).map(|index| self.nodes[usize::from(index)])
    }

    /// Returns the available workers of the best rank, except for those in the bit set `tried`.
    fn candidates(&mut self, now: LocalTime, client: MachineId, tried: u16) -> Vec<Candidate> {
        let options = &self.options;
        let mut candidates = Vec::with_capacity(self.backends.len());
        for (index, backend) in (0_u8..).zip(&mut self.backends) {
            let share = backend.share_permille(now, options.slow_start_us);
            if share == 1_000 {
                backend.warming_since = None;
            }
            if backend.takes_requests(self.panic_mode) && !is_full(backend, options) && tried >> index & 1 == 0 {
                let weight = options.weights.get(usize::from(index)).filter(|_| options.strategy == Strategy::Weighted);
                let weight_milli = weight.map_or(share, |weight| weight.saturating_mul(share)).max(1);
                candidates.push(Candidate { index, weight_milli, active: backend.active[0] });
            }
        }
        let rank = |candidate: &Candidate| self.rank(client, candidate.index.into());
        let best = candidates.iter().map(rank).min();
        candidates.retain(|candidate| Some(rank(candidate)) == best);
        // HAProxy uses only its first backup server, and only while all others are down.
        if self.is_haproxy() && best.is_some_and(|(is_backup, _)| is_backup) {
            let first = self.backends.iter().position(|backend| self.sends_to(backend));
            candidates.retain(|candidate| Some(candidate.index.into()) == first);
        }
        candidates
    }

    /// Returns a worker's rank for a client's requests; lower is better. Backup servers come last.
    pub(super) fn rank(&self, client: MachineId, index: usize) -> (bool, u64) {
        let node = self.location(self.nodes[index]);
        let preference = match traffic_manager(&self.config, self.machine).map(|manager| manager.steering) {
            Some(Steering::Nearest) => self.config.distance(client, node),
            Some(Steering::Failover) => self.failover_order(node).map_or(index as u64, u64::from),
            None if self.options.prefer_local => self.config.distance(self.machine, node),
            None => 0,
        };
        (self.is_backup(index), preference)
    }

    pub(super) fn is_backup(&self, index: usize) -> bool {
        index + usize::from(self.options.backups) >= self.nodes.len()
    }

    /// Whether workers are available, but all have their maximum of connections. A backup server doesn't relieve the others.
    pub(super) fn are_all_full(&self) -> bool {
        let available = self.backends.iter().enumerate().filter(|(_, backend)| self.sends_to(backend));
        let best = available.map(|(index, backend)| (self.is_backup(index), is_full(backend, &self.options))).min();
        best.is_some_and(|(_, is_full)| is_full)
    }

    /// Returns a worker's region, or its zone if all workers are in one region.
    fn failover_order(&self, node: MachineId) -> Option<u8> {
        let placement = self.config.placement.as_ref()?;
        let region = |node: MachineId| Some(placement.region(placement.zone(node)?));
        if self.nodes.iter().all(|other| region(*other) == region(node)) { placement.zone(node) } else { region(node) }
    }
}

fn is_full(backend: &Backend, options: &BalancerConfig) -> bool {
    options.max_connections.is_some_and(|limit| backend.active[0] >= limit.calls)
}
