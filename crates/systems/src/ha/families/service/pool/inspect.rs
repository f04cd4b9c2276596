//! Inspection of a pool for the visualization and tests: each worker's status at the balancers, and the pool's
//! utilization.
//!
//! Utilization is what the balancers sent in the last seconds, including retries, divided by the capacity of the
//! available workers. It is also given for one worker less, which warns of a cascading failure before a worker is lost.

use ha_lab_sim::{LocalTime, MachineId, Micros, SimTime, World};

use super::balancer::{Balancer, WINDOW};
use super::config::PoolConfig;
use crate::ha::config::SystemKind;
use crate::ha::message::Timer;
use crate::ha::{Ha, Node};

/// A worker's status at a balancer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BackendStatus {
    /// The worker gets its full share.
    In,
    /// The worker is in slow start, and gets this many thousandths of its share.
    Warming(u32),
    /// Active checks fail.
    Out,
    /// The worker is unhealthy, but gets requests because the balancer is in panic mode.
    Regardless,
    /// The worker is ejected for this much longer.
    Ejected(Micros),
    /// The worker is draining, with this many requests in flight.
    Draining(u32),
    /// No balancer runs.
    Unknown,
}

/// A pool's utilization.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Load {
    /// The offered load, in thousandths of the available workers' capacity.
    pub permille: u32,
    /// The same with one worker less. `None` if no worker would be left.
    pub one_less_permille: Option<u32>,
    /// Workers that get requests.
    pub workers: usize,
}

/// A rating of a pool's utilization.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Pressure {
    /// The pool could lose a worker.
    Calm,
    /// With one worker less, little or no headroom would be left. Queues grow without bound near full utilization.
    Tight,
    /// The offered load exceeds the capacity.
    Over,
}

/// From this utilisation on, waiting takes longer than being served, and every retry makes it worse.
const TIGHT_PERMILLE: u32 = 850;

impl Load {
    /// Rates the utilization.
    pub fn pressure(&self) -> Pressure {
        match self.one_less_permille {
            _ if self.permille > 1_000 => Pressure::Over,
            // A single worker has no redundancy anyway.
            None if self.workers == 1 && self.permille < TIGHT_PERMILLE => Pressure::Calm,
            Some(permille) if permille < TIGHT_PERMILLE => Pressure::Calm,
            _ => Pressure::Tight,
        }
    }
}

/// Returns a pool's options, or `None` for other systems.
pub fn options(world: &World<Ha>) -> Option<&PoolConfig> {
    match &world.config().system {
        SystemKind::Pool(pool) => Some(pool),
        _ => None,
    }
}

/// Returns the running balancers.
pub fn balancers(world: &World<Ha>) -> impl Iterator<Item = (MachineId, &Balancer)> {
    let ids = world.config().layout.balancers.iter();
    ids.filter_map(|id| Some((*id, world.machine(*id).process()?.balancer()?)))
}

/// Returns a worker's status at the first running balancer.
pub fn standing(world: &World<Ha>, index: usize) -> BackendStatus {
    balancers(world).next().map_or(BackendStatus::Unknown, |(id, _)| backend_status(world, id, index))
}

/// Returns a backend's status at the balancer on machine `id`.
pub fn backend_status(world: &World<Ha>, id: MachineId, index: usize) -> BackendStatus {
    let machine = world.machine(id);
    let Some(balancer) = machine.process().and_then(Node::balancer) else { return BackendStatus::Unknown };
    let now: LocalTime = machine.local(world.now());
    let backend = &balancer.backends()[index];
    let slow_start_us = balancer.options().slow_start_us;
    if backend.draining {
        return BackendStatus::Draining(backend.active.iter().map(|active| u32::from(*active)).sum());
    }
    if !backend.is_in() && balancer.sends_to(backend) {
        return BackendStatus::Regardless;
    }
    if !backend.checks.is_up() {
        return BackendStatus::Out;
    }
    if backend.outlier.is_out() {
        let armed = machine.timers().iter().find(|armed| armed.timer == Timer::Ejection(index as u8));
        return BackendStatus::Ejected(armed.map_or(0, |armed| armed.deadline.since(now)));
    }
    match backend.share_permille(now, slow_start_us) {
        1_000 => BackendStatus::In,
        share => BackendStatus::Warming(share),
    }
}

/// Returns the pool's utilization. `None` before the first full window, or without a running balancer.
pub fn load(world: &World<Ha>) -> Option<Load> {
    let options = options(world)?;
    let window_us = WINDOW as Micros * 1_000_000;
    let (_, first) = balancers(world).next()?;
    if world.now() < SimTime::from_us(window_us) {
        return None;
    }
    let sent_milli = 1_000 * balancers(world).map(|(_, balancer)| u64::from(balancer.sent_lately())).sum::<u64>();
    let workers = first.backends().iter().filter(|backend| first.sends_to(backend)).count();
    let utilization = |workers: usize| {
        let capacity_milli = options.capacity_milli(workers, window_us);
        (workers > 0).then(|| (sent_milli * 1_000 / capacity_milli.max(1)).min(99_999) as u32)
    };
    Some(Load {
        permille: utilization(workers).unwrap_or(0),
        one_less_permille: utilization(workers.saturating_sub(1)),
        workers,
    })
}
