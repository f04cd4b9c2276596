//! The cluster manager's box: what it has recorded, with its servers inside.
//!
//! `frame` places the box, `record` reads the manager's state as rows, and `content` arranges those in the box. `copies` marks the
//! cards whose own copy of the record differs, and `news` gives the caption its shards.

mod content;
mod copies;
mod frame;
pub(crate) mod news;
mod record;

use ha_lab_engine::explain::{ActualState, Committed, StopReason, awaits_old_lease, can_communicate, manager};
use ha_lab_engine::player::{Flight, Player};
use ha_lab_engine::scenario::Term;
use ha_lab_sim::{Event, MachineId, Micros, World};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::manager::Protocol;
use ha_lab_systems::ha::message::Kind;
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::ha::product::ProductKind;

pub use self::content::ManagerBox;
pub use self::frame::Frame;
pub(crate) use self::frame::{Plan, Shape};
pub(crate) use self::record::{Reader, node_name, sections};
pub use self::record::{Record, Row, Status};
use crate::stage::card::node::Health;
use crate::stage::layout::StageLayout;

/// How long a change stays highlighted.
const RECENT_US: Micros = 5_000_000;

/// The product that an ensemble runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ManagerProduct {
    /// etcd.
    Etcd,
    /// Kafka's controllers.
    KRaft,
    /// ZooKeeper.
    ZooKeeper,
}

impl ManagerProduct {
    /// The products between which the user can switch.
    pub const SWITCHABLE: [Self; 2] = [Self::Etcd, Self::ZooKeeper];

    /// Returns the ensemble's product, unless the scenario has its own word for the manager.
    pub fn of(player: &Player) -> Option<Self> {
        let (config, is_renamed) =
            (player.world().config(), player.scenario().words.iter().any(|(term, _)| term == Term::Manager));
        Some(match config.ensemble().filter(|_| !is_renamed)?.protocol {
            Protocol::Raft(_) if config.runs(ProductKind::Kafka) => Self::KRaft,
            Protocol::Raft(_) => Self::Etcd,
            Protocol::Zab(_) => Self::ZooKeeper,
        })
    }

    /// Returns its name, which is the same in both languages.
    pub fn name(self) -> &'static str {
        match self {
            Self::Etcd => "etcd",
            Self::KRaft => "KRaft",
            Self::ZooKeeper => "ZooKeeper",
        }
    }
}

/// Returns the name of the ensemble's product, for display.
pub fn product(player: &Player) -> Option<&'static str> {
    ManagerProduct::of(player).map(ManagerProduct::name)
}

/// Returns why a worker can't renew its lease, if the reason lies with it or its links.
fn failure(world: &World<Ha>, worker: MachineId, has_leader: bool) -> Option<ActualState> {
    let relays =
        |leader, member: &MachineId| can_communicate(world, worker, *member) && can_communicate(world, *member, leader);
    let is_cut_off = |leader| !world.config().layout.members.iter().any(|member| relays(leader, member));
    match Health::of(world.machine(worker).status()) {
        Health::Down => Some(ActualState::Gone(StopReason::Down)),
        Health::Frozen => Some(ActualState::Gone(StopReason::Frozen)),
        Health::Starting => Some(ActualState::Gone(StopReason::Starting)),
        Health::Up if has_leader && manager(world).is_some_and(is_cut_off) => Some(ActualState::CutOff),
        Health::Up => {
            let index = world.config().layout.data_index(worker)? as u8;
            awaits_old_lease(world, &Committed::of(world)?.registry, index).then_some(ActualState::Queued)
        }
    }
}

/// Returns the notes that are still highlighted, the newest first.
pub(crate) fn recent_notes(player: &Player) -> impl Iterator<Item = (MachineId, Note)> {
    let recent = player.key_events().iter().rev().take_while(|record| player.now().since(record.at) < RECENT_US);
    recent.filter_map(
        |record| if let Event::Note { machine, note, .. } = record.event { Some((machine, note)) } else { None },
    )
}

/// Whether the manager's own heartbeats, log and timers are left out. They are shown while it is selected, or has no leader.
pub(crate) fn is_quiet(player: &Player, stage: &StageLayout) -> bool {
    stage.manager.as_ref().is_some_and(|frame| !frame.is_selected)
        && Committed::of(player.world()).is_some_and(|state| state.has_leader)
}

/// Returns a test for the messages that a quiet manager hides.
pub(crate) fn hidden_messages<'a>(player: &'a Player, stage: &StageLayout) -> impl Fn(&Flight) -> bool + use<'a> {
    let members = if is_quiet(player, stage) { &player.world().config().layout.members[..] } else { &[] };
    move |flight| {
        members.contains(&flight.from)
            && members.contains(&flight.to)
            && !matches!(flight.brief.kind, Kind::Canvass | Kind::VoteGranted | Kind::VoteRefused | Kind::Notification)
    }
}
