//! View models for a load-balanced pool: each worker's load, and its status at the balancers.

use ha_lab_sim::{MachineId, World};
use ha_lab_systems::ha::master_standby::GrayFailure;
use ha_lab_systems::ha::pool::inspect::{BackendStatus, balancers, options, standing};
use ha_lab_systems::ha::pool::{Balancer, Worker};
use ha_lab_systems::ha::{Ha, Program as _};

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
    pub(crate) gray: bool,
    /// Its service time in thousandths of the normal one. Above 1000, it is still warming up.
    pub(crate) cold_permille: u32,
    /// Its status at the balancer.
    pub standing: BackendStatus,
    /// Whether it has been told to drain.
    pub draining: bool,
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

/// Returns every pair of a balancer and a worker that it sends requests to.
pub(crate) fn active_routes(world: &World<Ha>) -> Vec<(MachineId, Option<MachineId>)> {
    let data = &world.config().layout.data;
    let routes_of = |(id, balancer): (MachineId, &Balancer)| {
        let targets = balancer.backends().iter().zip(data).filter(|(backend, _)| balancer.sends_to(backend));
        targets.map(|(_, node)| (id, Some(*node))).collect::<Vec<_>>()
    };
    balancers(world).flat_map(routes_of).collect()
}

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
        assert!(player.metrics_recorder().outages().is_empty());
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
        let outages = player.metrics_recorder().outages().to_vec();
        let [crash, storm] = &outages[..] else { panic!("{outages:#?}") };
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
}
