//! View models for a cluster: each worker's shards and lease, and the state of the manager's members.
//!
//! A running worker's card shows the worker's own view. A stopped worker's card shows the manager's view, in which it
//! owns its shards until its lease expires. "Lease" here also covers a ZooKeeper session.

pub(crate) use ha_lab_engine::explain::member;
pub use ha_lab_engine::explain::{manager, registry, session_time_left as manager_waits, session_time_left};
use ha_lab_engine::player::Player;
use ha_lab_sim::{Machine, MachineId, Micros, World};
use ha_lab_systems::ha::inspect::{Role, log_of};
use ha_lab_systems::ha::manager::registry::{Registry, Shard, ttl_us};
use ha_lab_systems::ha::manager::tree::Contender;
use ha_lab_systems::ha::manager::{LogRef, Member};
use ha_lab_systems::ha::master_standby::{DataNode, GrayFailure, Stage, State};
use ha_lab_systems::ha::message::{NodeTimer, Timer};
use ha_lab_systems::ha::shards::{Database, Worker};
use ha_lab_systems::ha::{Ha, Node};
use ha_lab_systems::sort;
use ha_lab_text::{Lang, NodeActivity};

use crate::stage::card::node::{Health, displayed_role, doing, membership, since_status_change};

/// A worker's status in the cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WorkerStatus {
    /// Owns at least one shard.
    Owner,
    /// Holds only replicas.
    Holder,
    /// Is in the cluster, but has no shards.
    Idle,
    /// Has no lease, and is registering.
    Claiming,
    /// Has lost its lease, but remains the owner because all other replicas agree (failsafe mode).
    Failsafe,
    /// Has not joined the cluster.
    Spare,
    /// Is not running.
    Gone,
}

/// A worker's role for one shard.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ShardRole {
    /// The master, accepting writes.
    Owner,
    /// Being promoted, and not yet accepting writes.
    Opening,
    /// Has stopped accepting writes for a switchover.
    HandingOver,
    /// A replica that can be promoted.
    Follower,
    /// A replica that is not in sync.
    Behind,
    /// Not running, but still the owner according to the manager.
    LostOwner,
    /// A replica that is not running.
    LostCopy,
}

/// A shard on a worker's card.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ShardView {
    /// The shard number.
    pub shard: u8,
    /// The worker's role for this shard.
    pub hold: ShardRole,
    /// The newest fencing token that the worker knows of.
    pub token: u32,
}

/// Labels the shards on a card of this width: in words if they fit, and otherwise by their numbers.
pub fn shard_labels(shards: &[ShardView], card_width: f64, lang: Lang) -> Vec<String> {
    const WORDS_WIDTH: f64 = 67.0;
    let label = |&ShardView { shard, hold, .. }: &ShardView| match hold {
        _ if shards.len() as f64 * WORDS_WIDTH + 16.0 > card_width => (shard + 1).to_string(),
        ShardRole::Follower | ShardRole::Behind | ShardRole::LostCopy => {
            ha_lab_text::families::cluster::manager::copy_of(lang, shard)
        }
        _ => ha_lab_text::families::cluster::cards::shards(lang, &[shard]),
    };
    shards.iter().map(label).collect()
}

/// The contents of a worker's card.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WorkerView {
    /// The worker's machine.
    pub machine: MachineId,
    /// Whether it is running.
    pub health: Health,
    /// Its status in the cluster.
    pub standing: WorkerStatus,
    /// Whether it has been told to drain.
    pub(crate) leaving: bool,
    /// Whether it has finished draining.
    pub(crate) drained: bool,
    /// Its shards.
    pub shards: Vec<ShardView>,
    /// Those of its shards that have no owner, according to the manager.
    pub ownerless: Vec<u8>,
    /// The time left on its lease, by its own clock.
    pub(crate) lease_left_us: Option<Micros>,
    /// The time until the manager's leader expires the lease. `None` if there is no leader or no lease.
    pub(crate) manager_left_us: Option<Micros>,
    /// Whether the manager still records a lease. Without a leader, the lease can't expire.
    pub claimed: bool,
    /// The manager member that it is connected to.
    pub member: Option<MachineId>,
    /// The number of its ephemeral sequential node. `None` with an etcd-like manager.
    pub sequence: Option<u32>,
    /// Whether it believes that it is the workers' coordinator.
    pub coordinates: bool,
    /// Whether it has a gray failure: it looks healthy, but requests fail or hang.
    pub(crate) gray: bool,
    /// Whether corrupt data keeps it from serving.
    pub poisoned: bool,
}

/// Returns the shards that have no owner, because no live worker is known to have all of their data.
pub fn ownerless(registry: &Registry) -> impl Iterator<Item = (u8, &Shard)> {
    (0..).zip(registry.shards()).filter(|(index, shard)| shard.owner.is_none() && !registry.awaits_poll(*index))
}

/// Returns the cards of all workers.
pub fn workers(world: &World<Ha>) -> Vec<WorkerView> {
    let registry = registry(world).unwrap_or_default();
    let data = (0..).zip(&world.config().layout.data);
    data.map(|(index, id)| worker(world, &registry, index, *id)).collect()
}

fn worker(world: &World<Ha>, registry: &Registry, index: u8, id: MachineId) -> WorkerView {
    let machine = world.machine(id);
    let running = machine.process().and_then(Node::holder);
    let shards = running
        .map_or_else(|| shards_of_stopped(registry, index), |running| shards_of_running(registry, index, running));
    let has_role = |role: ShardRole| shards.iter().any(|shard| shard.hold == role);
    let nodes = |running: &Worker| -> Vec<(GrayFailure, bool)> {
        let nodes = (0..world.config().shards()).filter_map(|shard| running.node(shard));
        nodes.map(|node| (node.trouble(), node.is_poisoned())).collect()
    };
    let troubles = running.map_or_default(nodes);
    WorkerView {
        machine: id,
        health: Health::of(machine.status()),
        standing: match running {
            None => WorkerStatus::Gone,
            Some(running) if !running.registrar().has_joined() => WorkerStatus::Spare,
            Some(running) if running.registrar().lease_and_expiry().is_none() => {
                let failsafe = world.config().cluster().is_some_and(|cluster| cluster.workers.lease.failsafe);
                if failsafe && has_role(ShardRole::Owner) { WorkerStatus::Failsafe } else { WorkerStatus::Claiming }
            }
            Some(_)
                if has_role(ShardRole::Owner) || has_role(ShardRole::Opening) || has_role(ShardRole::HandingOver) =>
            {
                WorkerStatus::Owner
            }
            Some(_) if shards.is_empty() => WorkerStatus::Idle,
            Some(_) => WorkerStatus::Holder,
        },
        ownerless: ownerless(registry).filter(|(_, shard)| shard.is_held_by(index)).map(|(shard, _)| shard).collect(),
        leaving: registry.is_leaving(index),
        drained: registry.is_drained(index),
        shards,
        lease_left_us: lease_left(world, machine).map(|(left, _)| left),
        manager_left_us: session_time_left(world, index),
        claimed: registry.worker(index).is_some(),
        member: running.map(|running| running.registrar().member()),
        sequence: registry.worker(index).and_then(|record| record.sequence),
        coordinates: running.and_then(Worker::contender).is_some_and(Contender::leads),
        gray: troubles.iter().any(|(trouble, _)| *trouble != GrayFailure::None),
        poisoned: troubles.iter().any(|(_, poisoned)| *poisoned),
    }
}

/// Returns a running worker's shards, as the worker sees them.
fn shards_of_running(registry: &Registry, index: u8, running: &Worker) -> Vec<ShardView> {
    let to_view = |(shard, record): (u8, &Shard)| {
        let node = running.node(shard)?;
        let role = match node.role() {
            Role::Master => ShardRole::Owner,
            Role::SteppingDown => ShardRole::HandingOver,
            Role::Fencing | Role::Promoting => ShardRole::Opening,
            _ if !record.is_held_by(index) => return None,
            Role::Standby if record.in_sync.has(index.into()) || node.voter().in_sync.has(index.into()) => {
                ShardRole::Follower
            }
            Role::Standby if !running.config().agrees_in_sync() => ShardRole::Follower,
            _ => ShardRole::Behind,
        };
        Some(ShardView { shard, hold: role, token: node.voter().epoch })
    };
    (0..).zip(registry.shards()).filter_map(to_view).collect()
}

/// Returns a stopped worker's shards, as the manager sees them.
fn shards_of_stopped(registry: &Registry, index: u8) -> Vec<ShardView> {
    let holds = |(_, shard): &(u8, &Shard)| shard.is_held_by(index);
    let to_view = |(number, shard): (u8, &Shard)| {
        let role = if shard.owner == Some(index) { ShardRole::LostOwner } else { ShardRole::LostCopy };
        ShardView { shard: number, hold: role, token: shard.token }
    };
    (0..).zip(registry.shards()).filter(holds).map(to_view).collect()
}

/// Returns the time left on a worker's lease, by its own clock, and the lease's full TTL.
pub fn lease_left(world: &World<Ha>, machine: &Machine<Ha>) -> Option<(Micros, Micros)> {
    let (_, until) = machine.process()?.holder()?.registrar().lease_and_expiry()?;
    Some((until.since(machine.local(world.now())), ttl_us(world.config())))
}

/// Returns a worker's log for `shard`, or the only log of any other machine.
pub(crate) fn log_of_shard(machine: &Machine<Ha>, shard: u8) -> LogRef<'_> {
    if shard == 0 {
        return log_of(machine);
    }
    let node = machine.process().and_then(Node::holder).and_then(|running| running.node(shard));
    let disk = machine.disk().image().shards.get(usize::from(shard));
    let log = node.map(DataNode::log).or(disk.map(|disk| &disk.log));
    log.map_or_else(|| log_of(machine), LogRef::Data)
}

/// Returns the activity of a single-shard worker that runs under a manager's lease.
pub(crate) fn activity(world: &World<Ha>, machine: &Machine<Ha>, data: &DataNode) -> NodeActivity {
    let database = machine.process().and_then(Node::holder).map_or(Database::Running, Worker::database);
    if database != Database::Running {
        return NodeActivity::DatabaseDown { restarting: database != Database::Crashed };
    }
    let wanted = match data.state() {
        State::Promoting(promotion) if matches!(promotion.stage, Stage::Reading) => None,
        State::Promoting(_) => Some(NodeTimer::Recovery),
        State::Fencing(_) => Some(NodeTimer::LeaseWait),
        State::Restoring(..) => Some(NodeTimer::Restore),
        _ => Some(NodeTimer::Silence),
    };
    let now = machine.local(world.now());
    let armed = wanted.and_then(|timer| machine.timers().iter().find(|armed| armed.timer == Timer::Shard(0, timer)));
    let left_us = armed.map_or(0, |armed| armed.deadline.since(now));
    match doing(world, machine, data, left_us) {
        NodeActivity::Master { epoch, beat_us, .. } => {
            NodeActivity::Master { epoch, beat_us, lease_us: lease_left(world, machine).map(|(left, _)| left) }
        }
        other => other,
    }
}

/// The contents of a manager member's box.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MemberView {
    /// Whether it is running.
    pub health: Health,
    /// Its role, or `None` if it has no process.
    pub role: Option<Role>,
    /// Its current activity.
    pub doing: NodeActivity,
    /// Its term or epoch.
    pub term: u32,
    /// Index of its last entry.
    pub last: u32,
    /// Index of its last committed entry.
    pub committed: u32,
    /// Whether it is the leader and can commit.
    pub serves: bool,
}

/// Returns the box of one manager member.
pub fn member_view(player: &Player, id: MachineId) -> MemberView {
    let world = player.world();
    let machine = world.machine(id);
    let member = member(machine);
    let health = Health::of(machine.status());
    let (since_us, master_in) = since_status_change(world.now(), id, player.key_events());
    let doing = match health {
        Health::Up => membership(player, machine),
        Health::Frozen => NodeActivity::Frozen { since_us },
        Health::Starting => NodeActivity::Starts,
        Health::Down => NodeActivity::Gone { master_in, since_us },
    };
    MemberView {
        health,
        role: machine.process().map(|process| displayed_role(process.role(), doing)),
        doing,
        term: member.map_or(0, Member::term),
        last: member.map_or(0, |member| member.log().last_index()),
        committed: member.map_or(0, Member::committed),
        serves: member.is_some_and(|member| member.serves_as_leader().is_some()),
    }
}

/// Returns the distinct pairs of a balancer and a shard owner that it routes to.
pub(crate) fn active_routes(world: &World<Ha>) -> Vec<(MachineId, Option<MachineId>)> {
    let all = world.config().layout.balancers.iter().flat_map(|id| routes(world, *id));
    sort::distinct(all.filter(|(_, to)| to.is_some()))
}

/// Returns a balancer's target for each shard.
pub fn routes(world: &World<Ha>, balancer: MachineId) -> Vec<(MachineId, Option<MachineId>)> {
    let gateway = world.machine(balancer).process().and_then(Node::gateway);
    let shards = 0..world.config().shards();
    gateway.map_or_else(Vec::new, |gateway| shards.map(|shard| (balancer, gateway.route(shard))).collect())
}

/// Returns how many failures an ensemble of this size tolerates, and whether one member fewer would tolerate as many.
pub fn survives(members: usize) -> (usize, bool) {
    let losses = members.saturating_sub(1) / 2;
    (losses, members > 1 && members.is_multiple_of(2))
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::scenario::{Action, Target, parse};
    use ha_lab_sim::SimTime;

    use super::*;

    fn player(system: &str) -> Player {
        Player::new(parse(&format!(r#"{{ "version": 1, "system": {system} }}"#)).unwrap())
    }

    fn at(seconds: u64) -> SimTime {
        SimTime::from_us(seconds * 1_000_000)
    }

    fn holds(player: &Player, worker: usize) -> Vec<(u8, ShardRole)> {
        workers(player.world())[worker].shards.iter().map(|shard| (shard.shard, shard.hold)).collect()
    }

    #[test]
    fn a_dead_worker_owns_its_shards_until_its_lease_expires() {
        for manager in [r#"{ "etcd": {} }"#, r#"{ "zookeeper": {} }"#] {
            let system = format!(r#"{{ "cluster": {{ "manager": {manager}, "data": {{ "workers": {{}} }} }} }}"#);
            let mut player = player(&system);
            player.seek(at(9));
            assert_eq!(holds(&player, 0), [(0, ShardRole::Owner), (2, ShardRole::Follower)], "{manager}");
            assert_eq!(workers(player.world())[0].standing, WorkerStatus::Owner);
            assert_eq!(active_routes(player.world()).len(), 3);
            player.act(Action::MachineCrash { on: Target::Node(0) }).unwrap();
            player.seek(at(10));
            assert_eq!(holds(&player, 0), [(0, ShardRole::LostOwner), (2, ShardRole::LostCopy)], "{manager}");
            let dead = workers(player.world()).swap_remove(0);
            assert_eq!((dead.standing, dead.lease_left_us), (WorkerStatus::Gone, None));
            let left = dead.manager_left_us.expect("the lease is still running");
            assert!((2_000_000..12_000_000).contains(&left), "{left}");
            player.seek(at(30));
            assert_eq!(holds(&player, 0), [(0, ShardRole::LostCopy), (2, ShardRole::LostCopy)], "{manager}");
            assert!(holds(&player, 1).contains(&(0, ShardRole::Owner)), "{:?}", workers(player.world()));
            assert_eq!(workers(player.world())[0].manager_left_us, None);
            assert!(active_routes(player.world()).iter().all(|(_, to)| *to != Some(dead.machine)));
        }
    }

    #[test]
    fn a_lease_does_not_expire_while_the_manager_is_down() {
        let mut player = Player::new(parse(ha_lab_engine::scenario::preset("manager-down").unwrap().json).unwrap());
        player.seek(at(21));
        let views = workers(player.world());
        assert!(views.iter().all(|worker| worker.standing == WorkerStatus::Failsafe), "{views:?}");
        player.seek(at(30));
        let dead = workers(player.world()).swap_remove(2);
        assert_eq!((dead.standing, dead.manager_left_us, dead.claimed), (WorkerStatus::Gone, None, true));
    }

    #[test]
    fn a_spare_joins_and_a_worker_is_drained() {
        let mut player = player(r#"{ "cluster": { "data": { "workers": { "spares": 1 } } } }"#);
        player.seek(at(2));
        let standing = |player: &Player, worker: usize| workers(player.world())[worker].standing;
        assert_eq!(standing(&player, 3), WorkerStatus::Spare);
        player.act(Action::Join { on: Target::Node(3) }).unwrap();
        player.seek(at(20));
        assert!(
            matches!(standing(&player, 3), WorkerStatus::Owner | WorkerStatus::Holder),
            "{:?}",
            standing(&player, 3)
        );
        player.act(Action::Drain { on: Target::Node(0) }).unwrap();
        player.seek(at(60));
        let drained = workers(player.world()).swap_remove(0);
        assert!(drained.leaving && drained.drained && drained.shards.is_empty(), "{drained:?}");
    }

    #[test]
    fn nodes_under_a_manager_lease_show_as_master_and_standbys() {
        let mut player = player(r#"{ "master_standby": { "decision": { "manager": {} } } }"#);
        player.seek(at(5));
        let cards = crate::stage::card::node::nodes(&player);
        let roles: Vec<_> = cards.iter().map(crate::stage::card::node::NodeView::role_word).collect();
        assert_eq!(roles, ["master", "standby", "standby"]);
        assert!(matches!(cards[0].doing, NodeActivity::Master { epoch: 1, lease_us: Some(1..), .. }), "{:?}", cards[0]);
        assert!(cards[1].log.last > 0);
        player.act(Action::MachineCrash { on: Target::Master }).unwrap();
        player.seek(at(25));
        let cards = crate::stage::card::node::nodes(&player);
        assert_eq!(cards.iter().filter(|card| card.role_word() == "master").count(), 1);
        assert!(cards[0].log.last > 0, "its disk still has its log: {:?}", cards[0]);
    }

    #[test]
    fn a_new_manager_leader_is_shown() {
        let mut player = player(r#"{ "cluster": { "data": { "workers": {} } } }"#);
        player.seek(at(3));
        let leader = manager(player.world()).unwrap();
        let view = member_view(&player, leader);
        assert!(view.serves && view.role == Some(Role::Leader) && view.committed > 0, "{view:?}");
        player.act(Action::MachineCrash { on: Target::Leader }).unwrap();
        player.seek(at(20));
        assert!(manager(player.world()).is_some_and(|new| new != leader));
        let dead = member_view(&player, leader);
        assert!(matches!(dead.doing, NodeActivity::Gone { master_in: Some(1), .. }), "{dead:?}");
    }

    #[test]
    fn probe_writes_are_recognized_on_every_shard() {
        let mut player = player(r#"{ "cluster": { "data": { "workers": {} } } }"#);
        let mut seen = [[0_u32; 2]; 3];
        for tenth in 10..100 {
            player.seek(SimTime::from_us(tenth * 100_000));
            for flight in
                player.flights().filter(|flight| flight.brief.kind == ha_lab_systems::ha::message::Kind::Append)
            {
                let layout = &player.world().config().layout;
                if layout.data_index(flight.from).is_some() && flight.brief.appended().count() == 1 {
                    let probe = crate::stage::card::node::is_probe_message(
                        player.world(),
                        flight.from,
                        flight.to,
                        &flight.brief,
                    );
                    seen[usize::from(flight.brief.lane)][usize::from(probe)] += 1;
                }
            }
        }
        // The probe writes to every shard twenty times a second, and clients only a few times.
        assert!(seen.iter().all(|[users, probes]| users < probes && *probes > 20), "{seen:?}");
    }

    #[test]
    fn four_members_tolerate_no_more_failures_than_three() {
        assert_eq!([1, 2, 3, 4, 5].map(survives), [(0, false), (0, true), (1, false), (1, true), (2, false)]);
    }
}
