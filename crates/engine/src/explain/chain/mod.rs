//! Follows what a request waits for from machine to machine, until each branch ends in a timer, a fault, a load, a rule or a cycle.
//!
//! The processes say what they wait for (`ha::wait`), and the world says whether a machine can answer. The walk knows no protocol.
//! Each caller that requests reach has a chain for each of its hops.

mod choice;
mod held_back;
mod machine;
mod phase;
mod walk;

use ha_lab_sim::{MachineId, Micros, Status, World};
use ha_lab_systems::ha::config::Router;
use ha_lab_systems::ha::ingress::Ingress;
use ha_lab_systems::ha::service::{Hop, Tier};
use ha_lab_systems::ha::wait::{Goal, Rule, Timeout};
use ha_lab_systems::ha::{Config, Ha, Node};

pub use self::held_back::HeldBack;
use self::walk::{Branch, Walk};
use super::Place;
use super::quorum::running;
use crate::scenario::Run;

/// What one caller's requests on one hop wait for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Chain {
    /// The machine that calls, or the worker whose renewal waits.
    pub caller: MachineId,
    /// The hop.
    pub hop: Hop,
    /// The shard.
    pub shard: u8,
    /// Whether it is that of reads, because no write waits.
    pub is_read: bool,
    /// Where its requests are seen to fail.
    pub place: Place,
    /// In front of the data system: the machines that get the caller's requests, and fail them.
    pub targets: Vec<MachineId>,
    /// The machine in front of the caller that turns requests away for as long as this wait lasts, and its hop.
    pub refuser: Option<(MachineId, Hop)>,
    /// Whether the wait ends by itself.
    pub progress: Progress,
    /// The ends of its branches. Those of a request that is served are the faults and loads that delay it.
    pub ends: Vec<End>,
    /// What the node that could serve the requests needs from others, and then what one of those needs.
    pub needs: Vec<Need>,
}

/// What one machine needs from others.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Need {
    /// The machine that waits.
    pub by: MachineId,
    /// What it needs.
    pub goal: Goal,
    /// How many of the others it needs that from.
    pub count: usize,
    /// The others.
    pub from: Vec<MachineId>,
}

/// Whether a wait ends by itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Progress {
    /// There is nothing to wait for.
    Served,
    /// Within this time it ends, or becomes another wait.
    Within(Micros),
    /// No timer ends it.
    Stuck,
}

/// The end of a branch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    /// This machine's timer runs for at most this long.
    Timer(MachineId, Timeout, Micros),
    /// This machine has a fault.
    Fault(MachineId, Defect),
    /// This machine is overloaded.
    Load(MachineId),
    /// A rule excludes this machine, or makes it refuse.
    Rule(MachineId, Rule),
    /// This machine's wait leads back to itself.
    Cycle(MachineId),
}

/// A fault that is in effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Defect {
    /// The machine or its process is down.
    Down,
    /// The program beside its keepalived is down.
    ProgramDown,
    /// It is frozen.
    Frozen,
    /// It is slow.
    Slow,
    /// It looks healthy, but its requests fail or hang.
    Gray,
    /// Its disk is full.
    DiskFull,
    /// Its disk is slow.
    DiskSlow,
    /// Its link with this machine is cut, in one or both directions.
    Cut(MachineId),
    /// Its link with this machine loses packets.
    Lossy(MachineId),
    /// Its link with this machine is delayed.
    Delayed(MachineId),
    /// It is on the smaller side of a partition. A chain has the cut links instead.
    Isolated,
    /// Its database is down, while its agent runs. A chain has the agent's timer instead.
    DatabaseDown,
    /// It has applied a poison write. A chain has the rule by which it refuses instead.
    BadData,
    /// Its agent is down, while its database runs.
    AgentDown,
}

impl End {
    /// Returns the name of its kind in JSON.
    pub fn kind(self) -> &'static str {
        match self {
            Self::Timer(..) => "timer",
            Self::Fault(..) => "fault",
            Self::Load(_) => "load",
            Self::Rule(..) => "rule",
            Self::Cycle(_) => "cycle",
        }
    }

    /// Returns its machine, or both ends of its link.
    pub fn machines(self) -> Vec<MachineId> {
        match self {
            Self::Fault(one, Defect::Cut(other) | Defect::Lossy(other) | Defect::Delayed(other)) => vec![one, other],
            Self::Timer(id, ..) | Self::Fault(id, _) | Self::Load(id) | Self::Rule(id, _) | Self::Cycle(id) => vec![id],
        }
    }
}

impl Chain {
    /// Returns the chains of the callers that requests reach. A user's program can't say what it waits for, so it has none.
    pub fn all(run: &Run) -> Vec<Self> {
        let config = run.world().config();
        if config.clients.mean_gap_us.or(config.clients.probe_us).is_none() {
            return Vec::new();
        }
        let only_reads = config.clients.read_permille == 1_000;
        let mut walks: Vec<_> = (0..config.shards()).map(|shard| Walk::new(run, shard, only_reads)).collect();
        let (mut chains, mut reached, mut next) = (Vec::new(), config.layout.clients.clone(), 0);
        while let Some(&caller) = reached.get(next) {
            next += 1;
            for (hop, callees) in running(run.world(), caller).map_or_default(|process| process.callees()) {
                if hop == Hop::Database {
                    chains.extend(
                        walks.iter_mut().filter(|_| !config.is_scripted()).map(|walk| Self::of(walk, caller, hop)),
                    );
                    continue;
                }
                let (taking, targets): (Vec<_>, _) = callees.into_iter().partition(|id| walks[0].accepts(caller, *id));
                reached.extend(taking.into_iter().filter(|id| !reached.contains(id)).collect::<Vec<_>>());
                let chain = Self::of(&mut walks[0], caller, hop);
                chains.push(if chain.refuser.is_none() { Self { targets, ..chain } } else { chain });
            }
        }
        // Reads need less than writes, unless they go to other nodes.
        if config.clients.reads_anywhere && (1..1_000).contains(&config.clients.read_permille) {
            for chain in chains.iter_mut().filter(|chain| chain.hop == Hop::Database && !chain.waits()) {
                let read = Self::of(&mut Walk::new(run, chain.shard, true), chain.caller, chain.hop);
                if read.waits() {
                    *chain = read;
                }
            }
        }
        chains
    }

    /// Returns the chains from the running app servers to the data system, whether or not requests reach them.
    pub fn of_apps(run: &Run) -> Vec<Self> {
        let mut walk = Walk::new(run, 0, false);
        let apps = run.layout().service.apps.iter().filter(|app| running(run.world(), **app).is_some());
        apps.map(|app| Self::of(&mut walk, *app, Hop::Database)).collect()
    }

    fn of(walk: &mut Walk, caller: MachineId, hop: Hop) -> Self {
        let (Branch { progress, mut ends, needs, .. }, world) = (walk.ask(caller, Goal::Call(hop)), walk.world);
        let place = place_of(world.config(), caller, hop);
        let behind = |need: &Need| if let Goal::Call(hop) = need.goal { Some((need.by, hop)) } else { None };
        if let Some((app, next)) = needs.iter().find_map(behind).filter(|_| hop != Hop::Database) {
            return Self { place, refuser: Some((caller, hop)), ..Self::of(walk, app, next) };
        }
        if !ends.iter().all(|end| matches!(end, End::Cycle(_))) {
            ends.retain(|end| !matches!(end, End::Cycle(_)));
        }
        let needs = if hop == Hop::Database { main_needs(world, walk.shard, needs) } else { Vec::new() };
        let (shard, is_read) = (walk.shard, walk.is_read);
        Self { caller, hop, shard, is_read, place, targets: Vec::new(), refuser: None, progress, ends, needs }
    }

    /// Returns a chain that has only its ends.
    fn new(caller: MachineId, place: Place, progress: Progress, ends: Vec<End>) -> Self {
        let (hop, targets, needs) = (Hop::Database, Vec::new(), Vec::new());
        Self { caller, hop, shard: 0, is_read: false, place, targets, refuser: None, progress, ends, needs }
    }

    /// Returns the workers that are going to stop because they can't renew their leases, with the ends of their waits.
    pub fn of_renewals(run: &Run) -> Vec<Self> {
        let mut walk = Walk::new(run, 0, false);
        let workers = run.layout().data.iter().filter(|id| run.world().machine(**id).status() == Status::Up);
        let chain = |&caller: &MachineId| {
            let renewal = Some(walk.ask(caller, Goal::Renew)).filter(|renewal| renewal.progress == Progress::Stuck)?;
            let Branch { progress, ends, .. } = renewal.failure().then(|| walk.ask(caller, Goal::StepDown));
            matches!(progress, Progress::Within(_)).then(|| Self::new(caller, Place::Database, progress, ends))
        };
        workers.filter_map(chain).collect()
    }

    /// Whether its requests can't succeed now.
    pub fn waits(&self) -> bool {
        self.progress != Progress::Served
    }

    /// Whether one of its ends is on this machine, or on one of its links.
    pub fn names(&self, machine: MachineId) -> bool {
        self.ends.iter().any(|end| end.machines().contains(&machine))
    }

    /// Returns the caller, and the machines to which its calls to the data system go now, as far as they run and have a target.
    pub fn route(&self, world: &World<Ha>) -> Vec<MachineId> {
        let next = |id: &MachineId| running(world, *id)?.write_target(self.shard);
        std::iter::successors(Some(self.caller), next).collect()
    }

    /// Whether its requests go from one machine to another.
    pub(super) fn sends(&self, world: &World<Ha>, from: MachineId, to: MachineId) -> bool {
        self.caller == from && self.targets.contains(&to) || self.route(world).windows(2).any(|hop| hop == [from, to])
    }

    /// Returns the running master of its shard: the one on its route, if there are two.
    pub fn master(&self, world: &World<Ha>) -> Option<MachineId> {
        let route = self.route(world);
        route.iter().chain(&world.config().layout.data).copied().find(|id| is_master(world, *id, self.shard))
    }

    /// Returns the pairs of machines between which it leads, also from the other callers that wait for its shard.
    pub fn links(&self, run: &Run) -> Vec<(MachineId, MachineId)> {
        let mut links: Vec<_> =
            self.needs.iter().flat_map(|need| need.from.iter().map(|from| (need.by, *from))).collect();
        for chain in Self::all(run).iter().filter(|it| (it.hop, it.shard) == (self.hop, self.shard) && it.waits()) {
            if chain.hop != Hop::Database {
                let host = |id: MachineId| run.world().network().host(id).unwrap_or(id);
                links.extend(chain.targets.iter().map(|target| (host(chain.caller), host(*target))));
                continue;
            }
            let route = match chain.master(run.world()).filter(|_| is_searching(run.world())) {
                Some(master) => vec![chain.caller, master],
                None => chain.route(run.world()),
            };
            links.extend(route.windows(2).map(|pair| (pair[0], pair[1])));
        }
        links
    }

    /// Returns the timer that decides the wait.
    pub fn timer(&self) -> Option<(MachineId, Timeout, Micros)> {
        self.ends
            .iter()
            .find_map(|end| if let End::Timer(id, timeout, us) = *end { Some((id, timeout, us)) } else { None })
    }
}

/// Whether callers go from node to node until they find the master, so that the node they are at says little.
pub fn is_searching(world: &World<Ha>) -> bool {
    world.config().router == Router::Discovery && world.config().layout.sentinels.is_empty()
}

/// Returns the place of the machines that a caller calls on a hop.
fn place_of(config: &Config, caller: MachineId, hop: Hop) -> Place {
    let layout = &config.layout;
    let first_tier = layout.entry_points().first().map(|id| layout.tier(layout.part(*id)));
    let has_global_balancer = matches!(config.ingress, Some(Ingress::GlobalBalancer(_)));
    match (hop, first_tier) {
        (Hop::Database, _) => Place::Database,
        (Hop::Dependency, _) => Place::Dependency,
        (Hop::Backends, _) if layout.service.ingress != Some(caller) => Place::Apps,
        (Hop::Service, _) if has_global_balancer => Place::Entry,
        (_, Some(Tier::Apps)) => Place::Apps,
        (_, Some(Tier::Router)) => Place::Router,
        _ => Place::Entry,
    }
}

pub(super) fn is_master(world: &World<Ha>, id: MachineId, shard: u8) -> bool {
    let is_master = |process: &Node| match process.holder() {
        Some(worker) => worker.node(shard).is_some_and(|node| node.as_master().is_some()),
        None => process.masters().is_some(),
    };
    world.config().layout.data.contains(&id) && running(world, id).is_some_and(is_master)
}

/// Returns the master's need, or else the first one, followed by the next need of a machine that it waits for.
fn main_needs(world: &World<Ha>, shard: u8, mut needs: Vec<Need>) -> Vec<Need> {
    // The other goals only pass a request on, or guard a timer.
    needs.retain(|need| match need.goal {
        Goal::Copy | Goal::Vote(..) | Goal::Promote(_) | Goal::Suspect(_) | Goal::Forward(_) => true,
        Goal::Reply => need.from.len() > 1 || need.from.iter().any(|id| world.config().layout.sentinels.contains(id)),
        _ => false,
    });
    let Some(first) = needs.iter().find(|need| is_master(world, need.by, shard)).or(needs.first()) else {
        return needs;
    };
    let second = needs.iter().find(|need| first.from.contains(&need.by) && !need.from.contains(&first.by));
    [Some(first), second].into_iter().flatten().cloned().collect()
}
