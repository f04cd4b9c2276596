//! The handler calls of a run, for stepping through them. They aren't in the trace, so a part of the run is replayed to see them.

mod words;

use std::collections::{BTreeMap, VecDeque};

use ha_lab_engine::player::Player;
use ha_lab_script::observer::{self, Observed};
use ha_lab_sim::{Event, MachineId, Micros, Output, SimTime, Sink};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::message::Kind;
use ha_lab_systems::ha::script::{Effect, Fields, Handler, Value, label};

use crate::monitor::Node;
use crate::trial::SECOND;
use crate::{Harm, Replay};

/// How far a step looks ahead or back. If there is no call in the first distance, it tries the second.
const REACH_US: [Micros; 2] = [SECOND, 30 * SECOND];
/// How long before its calls a replay starts, to see when their messages were sent.
const MESSAGE_AGE_US: Micros = 20 * SECOND;
/// The time from which the last calls are summarized. It holds an election timeout or two.
const SUMMARY_US: Micros = 6 * SECOND;

/// A handler call in a run.
#[derive(Clone, Debug)]
pub struct Step {
    pub at: SimTime,
    /// The number of earlier calls at the same time.
    index: usize,
    /// When its message was sent, unless that was very long ago.
    pub sent_at: Option<SimTime>,
    pub observed: Observed,
}

/// The calls at which stepping stops.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Filter {
    pub node: Option<Node>,
    /// Whether it also stops at calls that are like the one before, such as heartbeats and idle ticks.
    pub has_repeats: bool,
}

/// The kind of a call: its node, handler, sender and message label.
type Shape = (Node, &'static str, Option<(Node, String)>);

/// A variable that a call has changed, with its old value if it had one.
pub type Change<'a> = (&'a str, Option<&'a Value>, &'a Value);

fn changes<'a>(before: &'a Fields, after: &'a Fields) -> Vec<Change<'a>> {
    let old = |name: &str| before.iter().find(|(other, _)| **other == *name).map(|(_, value)| value);
    after.iter().map(|(name, value)| (&**name, old(name), value)).filter(|(_, old, new)| *old != Some(*new)).collect()
}

impl Step {
    pub fn node(&self) -> Node {
        self.observed.call.me
    }

    pub(crate) fn changed_variables(&self) -> Vec<Change<'_>> {
        changes(&self.observed.before.variables, &self.observed.after.variables)
    }

    pub(crate) fn changed_saves(&self) -> Vec<Change<'_>> {
        changes(&self.observed.before.saved, &self.observed.after.saved)
    }

    pub fn effects(&self) -> &[Effect] {
        self.observed.result.as_ref().map_or(&[], |reply| &reply.effects)
    }

    /// Returns what `may_serve` or `may_acknowledge` has returned.
    pub fn answer(&self) -> Option<bool> {
        let is_question = matches!(self.observed.call.handler, Handler::MayServe | Handler::MayAcknowledge(_));
        self.observed.result.as_ref().ok().filter(|_| is_question).map(|reply| !reply.refuses)
    }

    fn order(&self) -> (SimTime, usize) {
        (self.at, self.index)
    }

    fn shape(&self) -> Shape {
        let handler = &self.observed.call.handler;
        let detail = match handler {
            Handler::Message(sender, message) => Some((*sender, label(message))),
            Handler::MayAcknowledge(copies) => Some((*copies, String::new())),
            _ => None,
        };
        (self.node(), ha_lab_script::handler_name(handler), detail)
    }

    /// Whether it does the same as an earlier call of its shape, shortly before.
    fn repeats(&self, earlier: &Self) -> bool {
        let role = |effect: &Effect| if let Effect::Role(change, _) = effect { Some(*change) } else { None };
        let deeds = |step: &Self| {
            (step.observed.call.is_master, step.answer(), step.effects().iter().map(role).collect::<Vec<_>>())
        };
        self.at.since(earlier.at) < SECOND / 2
            && self.observed.lines == earlier.observed.lines
            && deeds(self) == deeds(earlier)
            && self.observed.result.is_ok()
            && self.changed_saves().is_empty()
    }
}

#[derive(Default)]
struct Collector {
    now: SimTime,
    /// The program's messages, by ID, with the time at which they were sent.
    sent: Vec<(u64, SimTime)>,
    /// The times of those that have arrived on each node, but have not been handled.
    inboxes: BTreeMap<MachineId, VecDeque<Option<SimTime>>>,
    steps: Vec<Step>,
}

impl Sink<Ha> for Collector {
    fn event(&mut self, at: SimTime, _: u64, event: &Event<Ha>) {
        self.now = at;
        match *event {
            Event::Sent { id, brief, .. } if brief.kind == Kind::Script => self.sent.push((id, at)),
            Event::Arrived { id, to, brief, .. } if brief.kind == Kind::Script => {
                let sent = self.sent.binary_search_by_key(&id, |(id, _)| *id).ok().map(|place| self.sent[place].1);
                self.inboxes.entry(to).or_default().push_back(sent);
            }
            Event::Machine { machine, status, .. } if !status.has_process() => _ = self.inboxes.remove(&machine),
            _ => {}
        }
    }

    fn answer(&mut self, machine: MachineId, _: u64, _: &[Output<Ha>]) {
        for observed in observer::take() {
            let is_message = matches!(observed.call.handler, Handler::Message(..));
            let sent_at = self.inboxes.get_mut(&machine).filter(|_| is_message).and_then(VecDeque::pop_front).flatten();
            let index = self.steps.last().filter(|last| last.at == self.now).map_or(0, |last| last.index + 1);
            self.steps.push(Step { at: self.now, index, sent_at, observed });
        }
    }
}

/// Returns the calls in a period, each with whether it repeats the last one of its shape. The period may be ahead of the playhead.
fn calls(player: &Player, from: SimTime, to: SimTime) -> Vec<(Step, bool)> {
    let mut collector = Collector::default();
    observer::observe(|| player.simulate_into(earlier(from, MESSAGE_AGE_US), to, &mut collector));
    let mut last: BTreeMap<Shape, Step> = BTreeMap::new();
    let mut steps = Vec::new();
    for step in collector.steps.into_iter().filter(|step| step.at >= earlier(from, SECOND)) {
        let repeats = last.insert(step.shape(), step.clone()).is_some_and(|earlier| step.repeats(&earlier));
        // A program need not have `on_tick` or the questions.
        let is_missing = step.observed.lines.is_empty() && !matches!(step.observed.call.handler, Handler::Message(..));
        if step.at >= from && !is_missing {
            steps.push((step, repeats));
        }
    }
    steps
}

fn earlier(time: SimTime, by_us: Micros) -> SimTime {
    SimTime::from_us(time.us().saturating_sub(by_us))
}

/// Returns the call after or before `current`, or else the one after or at the playhead.
pub fn step(player: &Player, current: Option<&Step>, is_forward: bool, filter: Filter) -> Option<Step> {
    let at_playhead = (player.now(), usize::MAX);
    let (now, order) = (current.map_or(player.now(), |step| step.at), current.map_or(at_playhead, Step::order));
    REACH_US.into_iter().find_map(|us| {
        let (from, to) = if is_forward { (now, now.after(us)) } else { (earlier(now, us), now) };
        let mut steps = calls(player, from, to).into_iter().filter(|(step, repeats)| {
            (filter.has_repeats || !repeats) && filter.node.is_none_or(|node| node == step.node())
        });
        let found = if is_forward {
            steps.find(|(it, _)| it.order() > order)
        } else {
            steps.rfind(|(it, _)| it.order() < order)
        };
        found.map(|(step, _)| step)
    })
}

/// Returns the call that has done a run's harm. `player` plays that run.
pub fn culprit(player: &Player, replay: &Replay) -> Option<Step> {
    let (harm, line) = (replay.harm.as_ref()?, replay.line?);
    let is_it = |step: &Step| match harm {
        Harm::Error(..) => step.observed.result.is_err(),
        Harm::StillServes { .. } => {
            matches!(step.observed.call.handler, Handler::MayServe) && step.answer() == Some(true)
        }
        _ => step.effects().iter().any(|effect| matches!(effect, Effect::Role(_, own) if *own == line)),
    };
    let mut steps = calls(player, earlier(replay.end, SUMMARY_US), replay.end).into_iter().map(|(step, _)| step);
    steps.rfind(|step| Some(step.node()) == harm.culprit() && is_it(step))
}

/// Returns the last call of each shape before a time, by node. They show where a program that does nothing gives up.
pub fn last_calls(player: &Player, until: SimTime) -> Vec<Step> {
    let steps = calls(player, earlier(until, SUMMARY_US), until).into_iter().map(|(step, _)| (step.shape(), step));
    let by_shape: BTreeMap<Shape, Step> = steps.collect();
    by_shape.into_values().filter(|step| step.answer() != Some(true)).collect()
}
