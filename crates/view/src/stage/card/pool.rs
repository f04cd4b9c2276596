//! View models for a load-balanced pool: each worker's load, and its status at the balancers.

use ha_lab_sim::{MachineId, World};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::master_standby::GrayFailure;
use ha_lab_systems::ha::pool::inspect::{BackendStatus, balancers, options, standing};
use ha_lab_systems::ha::pool::{Balancer, Worker};

use crate::stage::card::log::CELLS;
use crate::stage::card::node::Health;

/// The contents of a worker's card.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct WorkerView {
    /// The worker's machine.
    pub machine: MachineId,
    /// Whether it is running.
    pub health: Health,
    /// The number of servers that are processing user requests.
    pub busy: u8,
    /// The total number of servers.
    pub servers: u8,
    /// The number of queued user requests.
    pub queued: u16,
    /// The capacity of the queue.
    pub queue: u16,
    /// Whether it is rejecting further requests.
    pub overflows: bool,
    /// Whether it has a gray failure: it passes shallow health checks, but requests fail or hang.
    pub gray: bool,
    /// Its service time in thousandths of the normal one. Above 1000, it is still warming up.
    pub cold_permille: u32,
    /// Its status at the balancer.
    pub standing: BackendStatus,
    /// Whether it has been told to drain.
    pub draining: bool,
}

/// One cell of a worker's load bar.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Slot {
    /// A busy server.
    Busy,
    /// An idle server.
    Idle,
    /// An occupied part of the queue.
    Taken,
    /// A free part of the queue.
    Free,
}

/// Returns the cards of all workers.
pub fn workers(world: &World<Ha>) -> Vec<WorkerView> {
    let Some(options) = options(world) else { return Vec::new() };
    let data = world.config().layout.data.iter().enumerate();
    data.map(|(index, id)| {
        let machine = world.machine(*id);
        let worker = machine.process().and_then(|process| process.worker());
        let status = standing(world, index);
        WorkerView {
            machine: *id,
            health: Health::of(machine.status()),
            busy: worker.map_or(0, Worker::busy),
            servers: options.worker.servers,
            queued: worker.map_or(0, Worker::queued),
            queue: options.worker.queue,
            overflows: worker.is_some_and(Worker::overflows),
            gray: worker.is_some_and(|worker| worker.trouble() != GrayFailure::None),
            cold_permille: worker.map_or(1_000, |worker| worker.cold_permille(machine.local(world.now()))),
            standing: status,
            draining: balancers(world).any(|(_, balancer)| balancer.backends()[index].draining),
        }
    })
    .collect()
}

/// Returns the cells of a worker's load bar: first its servers, then its queue.
pub fn slots(worker: &WorkerView) -> [Slot; CELLS] {
    let servers = usize::from(worker.servers).min(CELLS / 3);
    let busy = share(worker.busy.into(), worker.servers.into(), servers);
    let queue = CELLS - servers;
    let taken = share(worker.queued.into(), worker.queue.into(), queue);
    let mut slots = [Slot::Free; CELLS];
    for (index, slot) in slots.iter_mut().enumerate() {
        *slot = match index.checked_sub(servers) {
            None if index < busy => Slot::Busy,
            None => Slot::Idle,
            Some(index) if index < taken => Slot::Taken,
            Some(_) => Slot::Free,
        };
    }
    slots
}

/// Scales `part` of `whole` to a number of cells. It rounds up, so that a nonzero part gets at least one cell.
fn share(part: usize, whole: usize, cells: usize) -> usize {
    if whole == 0 { 0 } else { (part * cells).div_ceil(whole).min(cells) }
}

/// Returns every pair of a balancer and a worker that it sends requests to.
pub fn active_routes(world: &World<Ha>) -> Vec<(MachineId, Option<MachineId>)> {
    let data = &world.config().layout.data;
    let routes_of = |(id, balancer): (MachineId, &Balancer)| {
        let targets = balancer.backends().iter().zip(data).filter(|(backend, _)| balancer.sends_to(backend));
        targets.map(|(_, node)| (id, Some(*node))).collect::<Vec<_>>()
    };
    balancers(world).flat_map(routes_of).collect()
}

/// Released names of items that have been renamed.
mod compat {
    #[doc(hidden)]
    pub use super::Slot as Place;
    #[doc(hidden)]
    pub use super::active_routes as ways;
    #[doc(hidden)]
    pub use super::slots as places;
}
pub use compat::*;

#[cfg(test)]
mod tests {
    use ha_lab_engine::player::Player;
    use ha_lab_engine::scenario::{Action, Target, parse, preset};
    use ha_lab_sim::SimTime;
    use ha_lab_systems::ha::pool::inspect::{Pressure, load};

    use super::*;

    fn player(name: &str) -> Player {
        Player::new(parse(preset(name).unwrap().json).unwrap())
    }

    #[test]
    fn high_load_is_visible_before_a_cascade() {
        let mut player = player("overload-cascade");
        player.seek(SimTime::from_us(9_900_000));
        let before = load(player.world()).unwrap();
        assert!((550..800).contains(&before.permille), "{before:?}");
        assert_eq!(before.pressure(), Pressure::Tight, "{before:?}");
        assert!(player.metrics_recorder().incidents().is_empty());
        player.seek(SimTime::from_us(60_000_000));
        assert_eq!(self::load(player.world()).unwrap().pressure(), Pressure::Over);
        let workers = workers(player.world());
        assert!(workers.iter().all(|worker| worker.busy == worker.servers && worker.queued > 0), "{workers:?}");
    }

    #[test]
    fn a_cascade_has_a_detection_outage_and_then_a_repair_outage() {
        let mut player = player("overload-cascade");
        player.seek(SimTime::from_us(40_000_000));
        // The first outage lasts until the balancer removes the dead node. The retry storm that follows has nothing to
        // detect.
        let incidents = player.metrics_recorder().incidents().to_vec();
        let [crash, storm] = &incidents[..] else { panic!("{incidents:#?}") };
        let phases = player.metrics_recorder().phases(crash, player.now());
        assert_eq!(phases.detect_us, crash.noticed.unwrap().since(crash.started));
        assert_eq!(phases.sum_us(), crash.outage_us(player.now()));
        let phases = player.metrics_recorder().phases(storm, player.now());
        assert!(storm.open() && storm.noticed.is_none() && phases.repair_us > 20_000_000, "{phases:?}");
    }

    #[test]
    fn a_card_shows_the_workers_status_at_the_balancer() {
        let mut player = player("passive-ejection");
        player.seek(SimTime::from_us(15_000_000));
        let status = |player: &Player, index: usize| workers(player.world())[index].standing;
        assert!(matches!(status(&player, 0), BackendStatus::Ejected(1..=10_000_000)), "{:?}", status(&player, 0));
        assert_eq!(status(&player, 1), BackendStatus::In);
        assert_eq!(active_routes(player.world()).len(), 2);
        player.act(Action::Drain { on: Target::Node(1) }).unwrap();
        player.seek(SimTime::from_us(17_500_000));
        assert_eq!(status(&player, 1), BackendStatus::Draining(0));
        player.act(Action::MachineCrash { on: Target::Balancer(0) }).unwrap();
        player.seek(SimTime::from_us(18_000_000));
        assert_eq!(status(&player, 1), BackendStatus::Unknown);
        assert!(load(player.world()).is_none());
    }

    #[test]
    fn a_balancer_in_panic_mode_routes_to_all_workers() {
        let mut player = player("panic-mode");
        player.seek(SimTime::from_us(20_000_000));
        let workers = workers(player.world());
        assert!(workers.iter().all(|worker| worker.standing == BackendStatus::Regardless), "{workers:?}");
        assert_eq!(active_routes(player.world()).len(), workers.len());
        assert_eq!(load(player.world()).unwrap().workers, workers.len());
    }

    #[test]
    fn a_bar_shows_servers_and_then_the_queue() {
        use Slot::{Busy as B, Free as F, Idle as I, Taken as T};
        let mut player = player("pool-crash");
        player.seek(SimTime::from_us(1_000_000));
        let mut worker = workers(player.world())[0];
        (worker.busy, worker.servers, worker.queued, worker.queue) = (1, 2, 1, 40);
        assert_eq!(slots(&worker), [B, I, T, F, F, F, F, F, F, F, F, F]);
        (worker.busy, worker.servers, worker.queued) = (8, 8, 40);
        assert_eq!(slots(&worker), [B, B, B, B, T, T, T, T, T, T, T, T]);
        worker.queue = 0;
        assert_eq!(slots(&worker)[4..], [F; 8]);
    }
}
