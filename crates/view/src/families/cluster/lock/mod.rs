//! A manager's lock, drawn as its contenders: a padlock on the holder, and an arrow for each watch.
//!
//! The lock is the queue of an election, or else the key of the only master.

mod cards;
mod layout;
mod marks;

use ha_lab_engine::explain::{Committed, session_time_left};
use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Cards, StagePart};
use ha_lab_sim::{MachineId, Micros};
use ha_lab_systems::ha::manager::tree;
use ha_lab_systems::ha::{Config, Node};
use ha_lab_text::families::cluster::manager::lock_caption;
use ha_lab_text::{Lang, Names};

pub(crate) use self::cards::show_contenders;
pub(crate) use self::layout::fit;
pub use self::marks::{Arrow, LockMarks, PADLOCK};
use super::manager::{Reader, Status, node_name, sections};
use crate::stage::layout::StageLayout;

/// A lock as the manager has recorded it.
pub(crate) struct Lock {
    /// All workers: those in the queue in its order, and then the others.
    pub contenders: Vec<Contender>,
    pub has_queue: bool,
    /// The holder's fencing token, if the system checks tokens.
    token: Option<u32>,
}

pub(crate) struct Contender {
    pub machine: MachineId,
    is_holder: bool,
    /// The name of its node in the queue.
    node: Option<String>,
    watch: Option<Watch>,
    is_woken: bool,
    /// Whether it holds the lock in its own view.
    believes: bool,
    pub lease: Option<Lease>,
}

/// What a contender watches.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Watch {
    Queue,
    /// The node of this worker.
    NodeOf(MachineId),
}

/// A lease that the manager's leader is timing.
#[derive(Clone, Copy)]
pub(crate) struct Lease {
    /// The share that is left.
    pub share: f64,
    left_us: Micros,
    /// Whether it isn't being renewed.
    is_expiring: bool,
}

fn has_queue(config: &Config) -> bool {
    sections(config)[0].0 == StagePart::Queue
}

/// Whether a system has a lock.
pub fn exists(config: &Config) -> bool {
    config.cluster().is_some() && (has_queue(config) || config.shards() == 1)
}

/// Returns who holds the lock at the playhead, and who only believes so, if the stage draws a lock.
pub fn caption(player: &Player, stage: &StageLayout, lang: Lang, names: &Names) -> Option<String> {
    let lock = Lock::of(player).filter(|_| stage.subset.cards == Cards::Lock)?;
    let name = |contender: &Contender| names.name(lang, contender.machine);
    let former = lock.contenders.iter().find(|contender| contender.believes && !contender.is_holder);
    let woken = lock.contenders.iter().filter(|contender| contender.is_woken).count();
    let lost = player.metrics_recorder().losses().lost;
    Some(lock_caption(lang, lock.holder().map(name), former.map(name), woken, lost > 0))
}

impl Lock {
    /// Returns the lock at the playhead, if the system has one.
    pub fn of(player: &Player) -> Option<Self> {
        let (world, config) = (player.world(), player.world().config());
        let (has_queue, state) = (has_queue(config), exists(config).then(|| Committed::of(world))??);
        let names = Names::PLAIN;
        let reader = Reader::new(player, &state, &names, Lang::En)?;
        let (nodes, key) = (if has_queue { reader.numbered_nodes() } else { Vec::new() }, reader.shard(0));
        let holder = if has_queue { nodes.first().map(|(_, worker)| *worker) } else { key.owner };
        let machine = |worker: u8| config.layout.data[usize::from(worker)];
        let place = |worker: u8| nodes.iter().position(|(_, own)| *own == worker);
        let contender = |worker: u8| {
            let row = reader.lease(worker, false);
            let watch = reader.watch_of(machine(worker)).filter(|_| place(worker).is_some());
            let owner = |path| nodes.iter().find(|(own, _)| *own == path).map(|(_, owner)| machine(*owner));
            Contender {
                machine: machine(worker),
                is_holder: holder == Some(worker),
                node: place(worker).and_then(|place| node_name(nodes[place].0)),
                watch: watch.and_then(|path| {
                    if path.number().is_some() { owner(path).map(Watch::NodeOf) } else { Some(Watch::Queue) }
                }),
                believes: world.machine(machine(worker)).process().and_then(Node::holder).is_some_and(|own| {
                    own.contender().map_or_else(|| own.owns().next().is_some(), tree::Contender::leads)
                }),
                is_woken: reader.was_woken(machine(worker)),
                lease: row.bar.zip(session_time_left(world, worker)).map(|(share, left_us)| Lease {
                    share,
                    left_us,
                    is_expiring: row.status == Status::Expiring,
                }),
            }
        };
        let mut workers: Vec<u8> = (0..config.layout.data.len() as u8).collect();
        ha_lab_systems::sort::by_key(&mut workers, |worker| place(*worker).unwrap_or(usize::MAX));
        let has_tokens = !has_queue && config.nodes.fencing.epochs && config.agent().is_none();
        Some(Self {
            contenders: workers.into_iter().map(contender).collect(),
            has_queue,
            token: has_tokens.then_some(key.token),
        })
    }

    pub fn holder(&self) -> Option<&Contender> {
        self.contenders.iter().find(|contender| contender.is_holder)
    }
}
