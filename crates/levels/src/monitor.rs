//! Watches a run's trace for the first missed goal. It knows nothing about the program's messages or variables.

use std::collections::BTreeMap;

use ha_lab_sim::{Event, MachineId, Micros, SimTime, Sink, Status};
use ha_lab_systems::ha::message::{Kind, OpKind, Pos};
use ha_lab_systems::ha::note::{Note, Outcome};
use ha_lab_systems::ha::script::{self, RoleChange, TICK_US};
use ha_lab_systems::ha::{Config, Ha};
use ha_lab_systems::measure::MetricsRecorder;

/// A node's index, which is also its machine's.
pub type Node = u8;

/// How soon after a message one in the other direction counts as its answer. It may wait for the disk.
const ANSWER_US: Micros = 30_000;

/// A kind of event that every failover protocol has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Moment {
    /// A standby sends a message unasked.
    Request,
    /// A standby answers another.
    Answer,
    Promotion,
    /// A master starts to serve.
    Serving,
}

/// Such an event on `node`. `peer` gets its message, or else is the same node.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Signal {
    pub moment: Moment,
    pub node: Node,
    pub peer: Node,
}

/// How a run has missed a goal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Harm {
    Error(Node, script::Error),
    /// No write was acknowledged for this long. Then this was the newest running master, and whether it served.
    Outage(Micros, Option<(Node, bool)>),
    TwoMasters {
        old: Node,
        new: Node,
    },
    /// The same, although the program has a `may_serve`. Its line is that handler's.
    StillServes {
        old: Node,
        new: Node,
    },
    /// This node has replaced a master that had no fault.
    NeedlessFailover(Node),
    /// The master has given up its role without a fault.
    NeedlessStepDown(Node),
    NotFollowing {
        standby: Node,
        master: Node,
    },
    FollowsReplaced {
        standby: Node,
        master: Node,
    },
    EpochUsedTwice {
        first: Node,
        second: Node,
        epoch: u32,
    },
    LostWrites {
        count: u64,
        master: Node,
    },
    /// The standby had acknowledged writes, and has dropped them to follow a master that lacks them.
    DiscardedWrites {
        count: u64,
        standby: Node,
        master: Node,
    },
}

impl Harm {
    /// Returns the node whose call has done the harm. An outage has none.
    pub fn culprit(&self) -> Option<Node> {
        match *self {
            Self::Outage(..) | Self::NotFollowing { .. } => None,
            Self::Error(node, _)
            | Self::TwoMasters { new: node, .. }
            | Self::StillServes { old: node, .. }
            | Self::NeedlessFailover(node)
            | Self::NeedlessStepDown(node)
            | Self::FollowsReplaced { standby: node, .. }
            | Self::EpochUsedTwice { second: node, .. }
            | Self::LostWrites { master: node, .. }
            | Self::DiscardedWrites { standby: node, .. } => Some(node),
        }
    }

    /// Returns its name in JSON, if it violates safety. A slow or needless failover doesn't.
    pub fn violation(&self) -> Option<&'static str> {
        match self {
            Self::Error(..) => Some("error"),
            Self::TwoMasters { .. } | Self::StillServes { .. } => Some("two_masters"),
            Self::EpochUsedTwice { .. } => Some("epoch_used_twice"),
            Self::LostWrites { .. } | Self::DiscardedWrites { .. } => Some("lost_writes"),
            _ => None,
        }
    }
}

/// What a run must do from now on.
#[derive(Clone, Copy, Debug, Default)]
pub struct Goals {
    /// The longest time without an acknowledged write. `None` while the faults leave no majority.
    pub outage_us: Option<Micros>,
    /// How long two masters may both serve.
    pub(crate) overlap_us: Micros,
    pub(crate) keeps_master: bool,
    pub(crate) has_unique_epochs: bool,
    /// A master that nobody may follow, until it is promoted again.
    pub replaced: Option<Node>,
}

#[derive(Clone, Copy, Default)]
pub struct NodeState {
    pub is_running: bool,
    pub is_master: bool,
    pub serves: bool,
    /// The time and the line of its last `promote`.
    pub promotion: Option<(SimTime, u16)>,
    /// The time, the line and the argument of its last `follow`.
    follow: Option<(SimTime, u16, Node)>,
    /// The same for the last one that has made it drop entries.
    pub(crate) discard: Option<(SimTime, u16, Node)>,
    pub sent_at: SimTime,
    pub(crate) acknowledged_at: SimTime,
}

pub struct Monitor {
    pub recorder: MetricsRecorder,
    pub goals: Goals,
    /// Whether it ignores the goals, and reports every [violation](Harm::violation) and nothing else.
    pub(crate) judges_safety: bool,
    pub nodes: [NodeState; 3],
    /// The users' acknowledged writes, oldest first.
    pub writes: Vec<(SimTime, Pos)>,
    /// The moments at which a search may inject a fault, since they were last cleared.
    pub(crate) signals: Vec<Signal>,
    /// When each node last got a message of the program from each other one.
    heard_at: [[Option<SimTime>; 3]; 3],
    /// When the time for an outage starts to count.
    pub(crate) served_at: SimTime,
    /// When a user last learned that a write had succeeded.
    pub(crate) confirmed_at: SimTime,
    overlap_since: Option<SimTime>,
    epochs: BTreeMap<u32, Node>,
    /// The first harm, with its time and the line that acted.
    pub harm: Option<(SimTime, Harm, Option<u16>)>,
}

impl Monitor {
    pub fn new(config: &Config) -> Self {
        Self {
            recorder: MetricsRecorder::new(config),
            goals: Goals::default(),
            judges_safety: false,
            nodes: Default::default(),
            writes: Vec::new(),
            signals: Vec::new(),
            heard_at: Default::default(),
            served_at: SimTime::ZERO,
            confirmed_at: SimTime::ZERO,
            overlap_since: None,
            epochs: BTreeMap::new(),
            harm: None,
        }
    }

    fn goals(&self) -> Goals {
        if self.judges_safety { Goals { has_unique_epochs: true, ..Goals::default() } } else { self.goals }
    }

    /// Returns the running master that was promoted last.
    pub(crate) fn newest_master(&self) -> Option<Node> {
        let masters = (0..3).filter(|node| self.node(*node).is_running && self.node(*node).is_master);
        masters.max_by_key(|node| self.node(*node).promotion)
    }

    fn signal(&mut self, moment: Moment, node: Node, peer: Node) {
        self.signals.extend(self.judges_safety.then_some(Signal { moment, node, peer }));
    }

    fn sent(&mut self, at: SimTime, node: Node, peer: Node) {
        self.nodes[usize::from(node)].sent_at = at;
        let is_answer =
            self.heard_at[usize::from(node)][usize::from(peer)].is_some_and(|heard| at.since(heard) < ANSWER_US);
        match (self.node(node).is_master, self.node(peer)) {
            (false, NodeState { is_master: false, is_running: true, .. }) => {
                self.signal(if is_answer { Moment::Answer } else { Moment::Request }, node, peer);
            }
            (false, NodeState { is_master: true, .. }) if !is_answer => self.signal(Moment::Request, node, peer),
            _ => {}
        }
    }

    pub fn node(&self, node: Node) -> NodeState {
        self.nodes[usize::from(node)]
    }

    pub fn report(&mut self, at: SimTime, harm: Harm, line: Option<u16>) {
        if !self.judges_safety || harm.violation().is_some() {
            self.harm.get_or_insert((at, harm, line));
        }
    }

    /// Returns the oldest and the newest master that serve, if they differ.
    fn two_masters(&self) -> Option<(Node, Node)> {
        let serving = (0..3).filter(|node| self.node(*node).is_running && self.node(*node).serves);
        let promotion = |node: &Node| self.node(*node).promotion;
        serving.clone().min_by_key(promotion).zip(serving.max_by_key(promotion)).filter(|(old, new)| old != new)
    }

    fn report_two_masters(&mut self, at: SimTime) {
        if let Some((old, new)) = self.two_masters() {
            self.report(at, Harm::TwoMasters { old, new }, self.node(new).promotion.map(|(_, line)| line));
        }
    }

    pub fn outage(&self, us: Micros) -> Harm {
        Harm::Outage(us, self.newest_master().map(|node| (node, self.node(node).serves)))
    }

    /// Checks the goals that time alone can miss.
    pub(crate) fn check_durations(&mut self, now: SimTime) {
        // An idle master is asked whether it serves only at its next tick.
        if self.overlap_since.is_some_and(|since| now.since(since) > self.goals().overlap_us + TICK_US) {
            self.report_two_masters(now);
        }
        if let Some(limit_us) = self.goals().outage_us.filter(|limit_us| now.since(self.served_at) > *limit_us) {
            self.report(now, self.outage(limit_us), None);
        }
    }

    fn called(&mut self, at: SimTime, node: Node, change: RoleChange, line: u16) {
        if let RoleChange::Follow(master) = change {
            self.nodes[usize::from(node)].follow = Some((at, line, master));
        }
        let harm = match change {
            RoleChange::Promote(epoch) => {
                self.nodes[usize::from(node)].promotion = Some((at, line));
                self.signal(Moment::Promotion, node, node);
                self.goals.replaced.take_if(|replaced| *replaced == node);
                match epoch.map(|epoch| (epoch, *self.epochs.entry(epoch).or_insert(node))) {
                    _ if self.goals().keeps_master && !self.node(node).is_master => Harm::NeedlessFailover(node),
                    Some((epoch, first)) if self.goals().has_unique_epochs && first != node => {
                        Harm::EpochUsedTwice { first, second: node, epoch }
                    }
                    _ => return,
                }
            }
            RoleChange::Follow(master) if self.goals().replaced == Some(master) && self.node(master).is_master => {
                Harm::FollowsReplaced { standby: node, master }
            }
            _ if self.goals().keeps_master && self.node(node).is_master => Harm::NeedlessStepDown(node),
            _ => return,
        };
        self.report(at, harm, Some(line));
    }

    fn node_event(&mut self, at: SimTime, node: Node, event: &Event<Ha>) {
        let (allows_overlap, state) = (self.goals().overlap_us > 0, &mut self.nodes[usize::from(node)]);
        match *event {
            Event::Machine { status, .. } => {
                state.is_running = status == Status::Up;
                state.is_master &= status.has_process();
                state.serves &= status.has_process();
            }
            Event::Sent { to, brief, .. } if brief.kind == Kind::Script => self.sent(at, node, to.number()),
            Event::Sent { brief, .. } if brief.kind == Kind::Done && !allows_overlap => {
                if self.two_masters().is_some_and(|(old, _)| old == node) {
                    self.report_two_masters(at);
                }
            }
            Event::Note { note, .. } => match note {
                Note::Acknowledged { id, pos, .. } => {
                    (state.acknowledged_at, self.served_at) = (at, at);
                    self.writes.extend((!id.is_probe).then_some((at, pos)));
                }
                Note::Rewound { .. } => state.discard = state.follow,
                Note::SteppedDown { .. } => (state.is_master, state.serves) = (false, false),
                Note::BecameMaster { .. } => state.is_master = true,
                Note::Script(script::Note::Serves { on: true, .. }) if !state.serves => {
                    state.serves = true;
                    self.signal(Moment::Serving, node, node);
                }
                Note::Script(script::Note::Serves { on, .. }) => state.serves = on,
                Note::Script(script::Note::Called { change, line }) => {
                    self.called(at, node, change, line);
                }
                _ => {}
            },
            _ => return,
        }
        self.overlap_since = self.two_masters().and(self.overlap_since.or(Some(at)));
    }
}

impl Sink<Ha> for Monitor {
    fn event(&mut self, at: SimTime, order: u64, event: &Event<Ha>) {
        self.recorder.event(at, order, event);
        match (event.machine().map(MachineId::number), event) {
            (_, Event::Arrived { from, to, brief, .. }) if brief.kind == Kind::Script => {
                self.heard_at[to.index()][from.index()] = Some(at);
            }
            (Some(node @ 0..3), _) => self.node_event(at, node, event),
            (_, Event::Note { note: Note::Finished { id, kind: OpKind::Write, outcome: Outcome::Done, .. }, .. })
                if !id.is_probe =>
            {
                self.confirmed_at = at;
            }
            _ => {}
        }
    }
}
