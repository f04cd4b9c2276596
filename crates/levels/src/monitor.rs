//! Watches a run's trace for the first missed goal. It knows nothing about the program's messages or variables.

use ha_lab_sim::{Event, MachineId, Micros, SimTime, Sink, Status};
use ha_lab_systems::ha::message::{Kind, OpKind};
use ha_lab_systems::ha::note::{AgentNote, Note, Outcome};
use ha_lab_systems::ha::script::{self, RoleChange, TICK_US};
use ha_lab_systems::ha::{Config, Ha};
use ha_lab_systems::measure::MetricsRecorder;

/// A node's index, which is also its machine's.
pub type Node = u8;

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
}

/// What a run must do from now on.
#[derive(Clone, Copy, Debug, Default)]
pub struct Goals {
    /// The longest time without an acknowledged write. `None` while the faults leave no majority.
    pub outage_us: Option<Micros>,
    /// How long two masters may both serve.
    pub overlap_us: Micros,
    pub keeps_master: bool,
    pub has_unique_epochs: bool,
    /// A master that nobody may follow, until it is promoted again.
    pub replaced: Option<Node>,
}

#[derive(Clone, Copy, Default)]
pub struct NodeState {
    is_running: bool,
    is_master: bool,
    serves: bool,
    /// The time and the line of its last `promote`.
    pub promotion: Option<(SimTime, u16)>,
    pub sent_at: SimTime,
    pub acknowledged_at: SimTime,
}

pub struct Monitor {
    pub recorder: MetricsRecorder,
    pub goals: Goals,
    pub nodes: [NodeState; 3],
    /// When the time for an outage starts to count.
    pub served_at: SimTime,
    /// When a user last learned that a write had succeeded.
    pub confirmed_at: SimTime,
    overlap_since: Option<SimTime>,
    epochs: std::collections::BTreeMap<u32, Node>,
    /// The first harm, with its time and the line that acted.
    pub harm: Option<(SimTime, Harm, Option<u16>)>,
}

impl Monitor {
    pub fn new(config: &Config) -> Self {
        let (goals, nodes, epochs) = Default::default();
        let (recorder, never) = (MetricsRecorder::new(config), SimTime::ZERO);
        Self { recorder, goals, nodes, served_at: never, confirmed_at: never, overlap_since: None, epochs, harm: None }
    }

    pub fn node(&self, node: Node) -> NodeState {
        self.nodes[usize::from(node)]
    }

    pub fn report(&mut self, at: SimTime, harm: Harm, line: Option<u16>) {
        self.harm.get_or_insert((at, harm, line));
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
        let masters = (0..3).filter(|node| self.node(*node).is_running && self.node(*node).is_master);
        Harm::Outage(
            us,
            masters.max_by_key(|node| self.node(*node).promotion).map(|node| (node, self.node(node).serves)),
        )
    }

    /// Checks the goals that time alone can miss.
    pub fn check_durations(&mut self, now: SimTime) {
        // An idle master is asked whether it serves only at its next tick.
        if self.overlap_since.is_some_and(|since| now.since(since) > self.goals.overlap_us + TICK_US) {
            self.report_two_masters(now);
        }
        if let Some(limit_us) = self.goals.outage_us.filter(|limit_us| now.since(self.served_at) > *limit_us) {
            self.report(now, self.outage(limit_us), None);
        }
    }

    fn called(&mut self, at: SimTime, node: Node, change: RoleChange, line: u16) {
        let harm = match change {
            RoleChange::Promote(epoch) => {
                self.nodes[usize::from(node)].promotion = Some((at, line));
                self.goals.replaced.take_if(|replaced| *replaced == node);
                match epoch.map(|epoch| (epoch, *self.epochs.entry(epoch).or_insert(node))) {
                    _ if self.goals.keeps_master && !self.node(node).is_master => Harm::NeedlessFailover(node),
                    Some((epoch, first)) if self.goals.has_unique_epochs && first != node => {
                        Harm::EpochUsedTwice { first, second: node, epoch }
                    }
                    _ => return,
                }
            }
            RoleChange::Follow(master) if self.goals.replaced == Some(master) && self.node(master).is_master => {
                Harm::FollowsReplaced { standby: node, master }
            }
            _ if self.goals.keeps_master && self.node(node).is_master => Harm::NeedlessStepDown(node),
            _ => return,
        };
        self.report(at, harm, Some(line));
    }

    fn node_event(&mut self, at: SimTime, node: Node, event: &Event<Ha>) {
        let state = &mut self.nodes[usize::from(node)];
        match *event {
            Event::Machine { status, .. } => {
                state.is_running = status == Status::Up;
                state.is_master &= status.has_process();
                state.serves &= status.has_process();
            }
            Event::Sent { brief, .. } if brief.kind == Kind::Script => state.sent_at = at,
            Event::Sent { brief, .. } if brief.kind == Kind::Done && self.goals.overlap_us == 0 => {
                if self.two_masters().is_some_and(|(old, _)| old == node) {
                    self.report_two_masters(at);
                }
            }
            Event::Note { note, .. } => match note {
                Note::Acknowledged { .. } => (state.acknowledged_at, self.served_at) = (at, at),
                Note::SteppedDown { .. } => (state.is_master, state.serves) = (false, false),
                Note::BecameMaster { .. } => state.is_master = true,
                Note::Agent(AgentNote::Script(script::Note::Serves { on, .. })) => state.serves = on,
                Note::Agent(AgentNote::Script(script::Note::Called { change, line })) => {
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
            (Some(node @ 0..3), _) => self.node_event(at, node, event),
            (_, Event::Note { note: Note::Finished { id, kind: OpKind::Write, outcome: Outcome::Done, .. }, .. })
                if !id.canary =>
            {
                self.confirmed_at = at;
            }
            _ => {}
        }
    }
}
