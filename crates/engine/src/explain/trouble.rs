//! Finds current problems, whether or not the system has detected them.

use ha_lab_sim::{Link, MachineId, Status, World};
use ha_lab_systems::ha::action::USUAL;
use ha_lab_systems::ha::pool::inspect::{Load, Pressure, load};
use ha_lab_systems::ha::shards::Database;
use ha_lab_systems::ha::{Ha, Node, NodeKind};

use super::quorum::{can_communicate, cut_off};

/// A problem that doesn't involve a false belief.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Trouble {
    /// These machines are down.
    Down(Vec<MachineId>),
    /// These machines are frozen.
    Frozen(Vec<MachineId>),
    /// Bad data keeps these machines from serving.
    Poisoned(Vec<MachineId>),
    /// These machines have full disks.
    DiskFull(Vec<MachineId>),
    /// These two running data nodes can't reach each other.
    Apart([MachineId; 2]),
    /// The load is near or above capacity.
    Load(Load),
    /// These machines are running slowly.
    Slow(Vec<MachineId>),
    /// These machines have slow disks.
    SlowDisk(Vec<MachineId>),
    /// The link between these two machines has injected packet loss.
    Lossy([MachineId; 2]),
    /// The link between these two machines has injected latency.
    Delayed([MachineId; 2]),
    /// These machines' databases are down, while their agents are running.
    DatabaseDown(Vec<MachineId>),
    /// These running data nodes can't reach any of the others, of which there are several.
    CutOff(Vec<MachineId>),
}

/// Returns all current problems, most severe first.
pub fn troubles(world: &World<Ha>) -> Vec<Trouble> {
    let clients = &world.config().layout.clients;
    let matching = |predicate: &dyn Fn(MachineId) -> bool| -> Vec<MachineId> {
        world.machines().map(|(id, _)| id).filter(|id| !clients.contains(id) && predicate(*id)).collect()
    };
    let status = |id: MachineId| world.machine(id).status();
    let poisoned = |process: &Node| match &process.kind {
        NodeKind::Member(member) => member.is_poisoned(),
        _ => process.data_nodes().any(ha_lab_systems::ha::master_standby::DataNode::is_poisoned),
    };
    let database_is_down =
        |process: &Node| process.holder().is_some_and(|worker| worker.database() != Database::Running);
    let mut found = vec![
        Trouble::Poisoned(matching(&|id| world.machine(id).process().is_some_and(poisoned))),
        Trouble::DiskFull(matching(&|id| world.machine(id).disk().is_full())),
        Trouble::Down(matching(&|id| {
            matches!(status(id), Status::Down | Status::Crashed) && !world.config().layout.is_pod(id)
        })),
        Trouble::DatabaseDown(matching(&|id| world.machine(id).process().is_some_and(database_is_down))),
        Trouble::Frozen(matching(&|id| status(id) == Status::Frozen)),
        Trouble::Slow(matching(&|id| status(id) == Status::Up && world.machine(id).slow_permille() > USUAL)),
        Trouble::SlowDisk(matching(&|id| status(id) == Status::Up && world.machine(id).disk().slow_permille() > USUAL)),
    ];
    found.retain(|trouble| !trouble.who().is_empty());
    let layout = &world.config().layout;
    // Workers in a pool don't talk to each other.
    let running = matching(&|id| layout.data.contains(&id) && status(id) == Status::Up && !layout.is_pool());
    let mut pairs = running.iter().flat_map(|first| running.iter().map(|second| [*first, *second]));
    let are_apart = |first: &MachineId, second: &MachineId| !can_communicate(world, *first, *second);
    let side = cut_off(&running, are_apart).map(|side| Trouble::CutOff(side.into_iter().copied().collect()));
    found.extend(side.or_else(|| pairs.find(|[first, second]| are_apart(first, second)).map(Trouble::Apart)));
    found.extend(load(world).filter(|load| load.pressure() == Pressure::Over).map(Trouble::Load));
    found.extend(lossy_link(world).map(Trouble::Lossy));
    found.extend(first_link(world, |link| link.extra_us > 0).map(Trouble::Delayed));
    found
}

/// Returns two running machines whose link has injected packet loss.
pub(super) fn lossy_link(world: &World<Ha>) -> Option<[MachineId; 2]> {
    first_link(world, |link| link.extra_loss_ppm > 0)
}

/// Returns the first two running machines whose link matches the predicate.
fn first_link(world: &World<Ha>, matches: fn(&Link) -> bool) -> Option<[MachineId; 2]> {
    let running = || {
        world
            .machines()
            .filter(|(id, machine)| machine.status() == Status::Up && world.network().host(*id).is_none())
            .map(|(id, _)| id)
    };
    let mut pairs = running().flat_map(|first| running().map(move |second| [first, second]));
    pairs.find(|[first, second]| first != second && matches(world.network().link(*first, *second)))
}

impl Trouble {
    /// Returns the affected machines.
    pub fn who(&self) -> &[MachineId] {
        match self {
            Self::Down(machines)
            | Self::DatabaseDown(machines)
            | Self::CutOff(machines)
            | Self::Frozen(machines)
            | Self::Poisoned(machines)
            | Self::DiskFull(machines)
            | Self::Slow(machines)
            | Self::SlowDisk(machines) => machines,
            Self::Apart(pair) | Self::Lossy(pair) | Self::Delayed(pair) => pair,
            Self::Load(_) => &[],
        }
    }
}
