//! The text of a node's card: its badge, status line and flags. The page and the figures share it.

use ha_lab_sim::{MachineId, World};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::config::Router;
use ha_lab_systems::ha::inspect::Role;
use ha_lab_systems::ha::pool::inspect::BackendStatus;
use ha_lab_systems::ha::shape::Decider;
use ha_lab_text::families::cluster::{cards as say, manager};
use ha_lab_text::{Lang, MemberActivity, Names, NodeActivity, Terminology, machine_status, role, role_briefly, text};

use crate::families::cluster::cards::{MemberView, ShardRole, WorkerStatus, WorkerView as ClusterWorkerView};
use crate::families::cluster::lease::Lease;
use crate::families::service::pool_cards::WorkerView;
use crate::stage::card::node::{Health, NodeView};
use crate::stage::layout::Density;

/// The color scheme of a status.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tone {
    /// Accepting writes.
    Master,
    /// Healthy.
    Standby,
    /// In transition.
    Busy,
    /// Suspecting that the master has failed.
    Suspects,
    /// Impaired.
    Warn,
    /// Down.
    Down,
    /// Frozen.
    Frozen,
    /// Not participating.
    Spare,
}

impl Tone {
    /// Returns the name used in style sheets.
    pub fn word(self) -> &'static str {
        match self {
            Self::Master => "master",
            Self::Standby => "standby",
            Self::Busy => "busy",
            Self::Suspects => "suspects",
            Self::Warn => "warn",
            Self::Down => "down",
            Self::Frozen => "frozen",
            Self::Spare => "spare",
        }
    }
}

/// The icon of a badge or a machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Icon {
    /// A master or leader.
    Crown,
    /// A standby or follower.
    Shield,
    /// Requesting votes.
    Ballot,
    /// Fencing another node.
    Bolt,
    /// Being promoted, or warming up.
    Rise,
    /// Starting, rejoining or draining.
    Turn,
    /// Down or removed.
    Cross,
    /// Frozen.
    Snow,
    /// A warning.
    Alert,
    /// Restoring a backup.
    Disk,
    /// A healthy worker.
    Check,
    /// A spare that hasn't joined.
    Person,
    /// Clients.
    Screen,
    /// A proxy or a load balancer.
    Router,
    /// A machine that watches others.
    Eye,
    /// A DNS server.
    Book,
    /// An app server.
    Server,
}

impl Icon {
    /// Returns the SVG path to stroke and the path to fill, in a square of 16 units.
    #[inline]
    pub const fn paths(self) -> (&'static str, &'static str) {
        match self {
            Self::Crown => ("", "M1.5 4l3.5 3L8 2.5 11 7l3.5-3-1.2 9H2.7z"),
            Self::Shield => ("M8 1.8l5 1.9v4c0 3-2.1 5-5 6.3-2.9-1.3-5-3.3-5-6.3v-4z", ""),
            Self::Ballot => ("M8 1.5L14.5 8 8 14.5 1.5 8zM5.5 8l2 2 3-3.5", ""),
            Self::Bolt => ("", "M9.5 1L3 9h4l-1 6 7-8.5H9z"),
            Self::Rise => ("M8 14V3M3.5 7.2L8 2.7l4.5 4.5", ""),
            Self::Turn => ("M2.5 8a5.5 5.5 0 0 1 9.5-3.8M13.5 8A5.5 5.5 0 0 1 4 11.8M12.2 1.5v3h-3M3.8 14.5v-3h3", ""),
            Self::Cross => ("M3.5 3.5l9 9M12.5 3.5l-9 9", ""),
            Self::Snow => ("M8 1.5v13M2.4 4.8l11.2 6.4M13.6 4.8L2.4 11.2M6 2.5l2 2 2-2M6 13.5l2-2 2 2", ""),
            Self::Alert => ("M8 1.8l6.5 12h-13zM8 6.5v3.5M8 11.8v.4", ""),
            Self::Disk => ("M2.5 4c0-2.5 11-2.5 11 0v8c0 2.5-11 2.5-11 0zM2.5 4c0 2.5 11 2.5 11 0", ""),
            Self::Check => ("M2.5 8.5l3.5 3.5 7.5-8", ""),
            Self::Router => ("M1.5 8h4l3-4.5h5M5.5 8l3 4.5h5M11.5 1.5l2 2-2 2M11.5 10.5l2 2-2 2", ""),
            Self::Eye => ("M1.5 8C4 4 12 4 14.5 8 12 12 4 12 1.5 8zM8 6.4a1.6 1.6 0 1 0 .01 0z", ""),
            Self::Book => ("M3 2.5h8.5a1.5 1.5 0 0 1 1.5 1.5v9.5H4.5A1.5 1.5 0 0 1 3 12zM6 6h4M6 9h4", ""),
            Self::Screen => ("M1.5 3h13v8h-13zM5.5 14h5", ""),
            Self::Server => ("M2 2h12v4.5H2zM2 9.5h12V14H2zM4.6 4.2h.2M4.6 11.8h.2", ""),
            Self::Person => ("M8 2a2.8 2.8 0 1 0 .01 0zM2.5 14c.5-6 10.5-6 11 0", ""),
        }
    }
}

/// A node's role or status, in one word.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Badge {
    /// The icon.
    pub sign: Icon,
    /// The label.
    pub word: &'static str,
    /// The color scheme.
    pub tone: Tone,
}

/// An extra tag on a card, such as "VIP" or a gray failure.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Flag {
    /// The label.
    pub word: &'static str,
    /// Whether it is a warning.
    pub is_bad: bool,
}

/// Produces the text of the cards on one stage.
#[derive(Clone, Copy)]
pub(crate) struct CardFormatter<'a> {
    /// The simulator's state.
    pub world: &'a World<Ha>,
    /// The machine names.
    pub names: &'a Names,
    /// The language.
    pub lang: Lang,
    /// How much the cards show.
    pub density: Density,
}

fn badge(sign: Icon, word: &'static str, tone: Tone) -> Badge {
    Badge { sign, word, tone }
}

/// Whether the system is one server that never gets a standby, and so has no roles.
pub(crate) fn is_only_server(world: &World<Ha>) -> bool {
    world.config().shape().decider == Decider::Nobody && world.config().layout.data.len() == 1
}

pub(crate) fn warning(applies: bool, word: &'static str) -> Option<Flag> {
    applies.then_some(Flag { word, is_bad: true })
}

impl CardFormatter<'_> {
    /// Returns the badge of a machine that isn't running, or `None` if it is up.
    pub(crate) fn not_running_badge(&self, machine: MachineId, health: Health) -> Option<Badge> {
        Some(match health {
            Health::Down => badge(Icon::Cross, text!(self.lang, down_word), Tone::Down),
            Health::Frozen => badge(Icon::Snow, text!(self.lang, frozen_word), Tone::Frozen),
            Health::Starting => badge(Icon::Turn, self.status(machine), Tone::Busy),
            Health::Up => return None,
        })
    }

    fn status(&self, machine: MachineId) -> &'static str {
        machine_status(self.lang, self.world.machine(machine).status())
    }

    /// Returns the badge of a master, a standby or an ensemble member that holds data.
    pub(crate) fn node_badge(&self, node: &NodeView) -> Badge {
        self.not_running_badge(node.machine, node.health).unwrap_or_else(|| self.role(node))
    }

    pub(crate) fn node_flags(&self, node: &NodeView) -> [Option<Flag>; 2] {
        let (lang, has_address) = (self.lang, matches!(self.world.config().router, Router::Vip) && node.answers());
        [
            has_address.then_some(Flag { word: "VIP", is_bad: false }),
            warning(node.gray, text!(lang, gray))
                .or(warning(Lease::of(self.world, node) == Some(Lease::Failsafe), say::failsafe_flag(lang)))
                .or(warning(node.degraded, text!(lang, degraded_word))),
        ]
    }

    fn role(&self, node: &NodeView) -> Badge {
        let lang = self.lang;
        match node.role {
            _ if matches!(node.doing, NodeActivity::DatabaseDown { .. }) => {
                badge(Icon::Cross, text!(lang, database_down), Tone::Warn)
            }
            _ if node.poisoned => badge(Icon::Alert, text!(lang, poisoned), Tone::Warn),
            Some(role) if self.names.terminology != Terminology::Pair => self.member_role(role, node.doing),
            Some(Role::Master) if is_only_server(self.world) => {
                badge(Icon::Check, text!(lang, running_word), Tone::Standby)
            }
            Some(Role::Master) => badge(Icon::Crown, text!(lang, master), Tone::Master),
            Some(Role::SteppingDown) => badge(Icon::Crown, text!(lang, role_stepping_down), Tone::Busy),
            Some(Role::Suspecting) => badge(Icon::Alert, text!(lang, role_suspecting), Tone::Suspects),
            Some(Role::Candidate) => badge(Icon::Ballot, text!(lang, candidate), Tone::Busy),
            Some(Role::Fencing) => badge(Icon::Bolt, text!(lang, role_fencing), Tone::Busy),
            Some(Role::Promoting) => badge(Icon::Rise, text!(lang, role_promoting), Tone::Busy),
            Some(Role::Restoring) => badge(Icon::Disk, text!(lang, role_restoring), Tone::Busy),
            // Without a master, such as after a demotion, there is nothing to catch up with.
            Some(Role::Rejoining) if matches!(node.doing, NodeActivity::Alone { .. }) => {
                badge(Icon::Shield, text!(lang, standby), Tone::Warn)
            }
            Some(Role::Rejoining) => badge(Icon::Turn, text!(lang, role_rejoining), Tone::Warn),
            _ => badge(Icon::Shield, text!(lang, standby), Tone::Standby),
        }
    }

    /// Returns the badge of an ensemble member.
    fn member_role(&self, member_role: Role, doing: NodeActivity) -> Badge {
        let w = self.lang.cluster_texts();
        match doing {
            NodeActivity::Member(MemberActivity::Spare) => return badge(Icon::Person, w.standing_spare, Tone::Spare),
            NodeActivity::Member(MemberActivity::Removed) => return badge(Icon::Cross, w.removed, Tone::Spare),
            _ => {}
        }
        let (sign, tone) = match member_role {
            Role::Leader => (Icon::Crown, Tone::Master),
            Role::SteppingDown => (Icon::Crown, Tone::Busy),
            Role::Elected => (Icon::Rise, Tone::Busy),
            Role::PreCandidate => (Icon::Alert, Tone::Suspects),
            Role::Candidate | Role::Looking => (Icon::Ballot, Tone::Busy),
            Role::Joining => (Icon::Turn, Tone::Warn),
            Role::Outside | Role::Halted => (Icon::Cross, Tone::Warn),
            _ => (Icon::Shield, Tone::Standby),
        };
        let word = if self.density == Density::Full && member_role != Role::PreCandidate { role } else { role_briefly };
        badge(sign, word(self.lang, member_role), tone)
    }

    /// Returns the badge of a pool worker.
    pub(crate) fn backend_badge(&self, worker: &WorkerView) -> Badge {
        let t = self.lang.texts();
        let status_badge = || match worker.standing {
            _ if worker.overflows => badge(Icon::Alert, t.worker_overloaded, Tone::Warn),
            BackendStatus::Draining(_) => badge(Icon::Turn, t.worker_draining, Tone::Busy),
            BackendStatus::Ejected(_) => badge(Icon::Alert, t.worker_ejected, Tone::Warn),
            BackendStatus::Out | BackendStatus::Regardless => badge(Icon::Alert, t.worker_out, Tone::Warn),
            BackendStatus::Warming(_) => badge(Icon::Rise, t.worker_warming, Tone::Busy),
            BackendStatus::In | BackendStatus::Unknown => badge(Icon::Check, t.worker_in, Tone::Standby),
        };
        self.not_running_badge(worker.machine, worker.health).unwrap_or_else(status_badge)
    }

    /// Returns the badge of a cluster worker.
    pub(crate) fn holder_badge(&self, worker: &ClusterWorkerView) -> Badge {
        let (t, w) = (self.lang.texts(), self.lang.cluster_texts());
        let status_badge = || match worker.standing {
            _ if worker.poisoned => badge(Icon::Alert, t.poisoned, Tone::Warn),
            WorkerStatus::Claiming | WorkerStatus::Gone => badge(Icon::Alert, w.standing_claiming, Tone::Warn),
            WorkerStatus::Failsafe => badge(Icon::Crown, w.standing_failsafe, Tone::Warn),
            _ if worker.leaving => badge(Icon::Turn, t.worker_draining, Tone::Busy),
            WorkerStatus::Owner => badge(Icon::Crown, w.standing_owner, Tone::Master),
            WorkerStatus::Holder => badge(Icon::Shield, w.standing_holder, Tone::Standby),
            WorkerStatus::Idle => badge(Icon::Check, w.standing_idle, Tone::Standby),
            WorkerStatus::Spare => badge(Icon::Person, w.standing_spare, Tone::Spare),
        };
        self.not_running_badge(worker.machine, worker.health).unwrap_or_else(status_badge)
    }

    pub(crate) fn holder_line(&self, worker: &ClusterWorkerView) -> String {
        let (w, lang) = (self.lang.cluster_texts(), self.lang);
        match worker.standing {
            WorkerStatus::Gone if let Some(left_us) = worker.manager_left_us => {
                manager::lease_expires_in(lang, left_us, self.names)
            }

            WorkerStatus::Gone if !worker.claimed => manager::lease_ended(lang, self.names),
            WorkerStatus::Gone => say::manager_waits(lang, worker.manager_left_us, worker.claimed, worker.shards.len()),
            WorkerStatus::Claiming => w.asks_for_claim.to_owned(),
            WorkerStatus::Failsafe => w.failsafe.to_owned(),
            WorkerStatus::Spare => w.outside_cluster.to_owned(),
            _ if !worker.ownerless.is_empty() => say::without_owner(lang, &worker.ownerless),
            WorkerStatus::Owner | WorkerStatus::Holder | WorkerStatus::Idle => {
                let is_owned = |hold| matches!(hold, ShardRole::Owner | ShardRole::Opening | ShardRole::HandingOver);
                let shards_where = |owned: bool| -> Vec<u8> {
                    let shards = worker.shards.iter().filter(|shard| is_owned(shard.hold) == owned);
                    shards.map(|shard| shard.shard).collect()
                };
                say::owns(lang, &shards_where(true), &shards_where(false))
            }
        }
    }

    /// Returns the badge of a manager's member.
    pub(crate) fn member_badge(&self, machine: MachineId, view: &MemberView) -> Badge {
        let role_badge = || match view.role {
            Some(role) => self.member_role(role, view.doing),
            None => badge(Icon::Turn, self.status(machine), Tone::Busy),
        };
        self.not_running_badge(machine, view.health).unwrap_or_else(role_badge)
    }
}

/// Below this width, a member's box uses shorter text.
pub(crate) const SLIM: f64 = 140.0;
