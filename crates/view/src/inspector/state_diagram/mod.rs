//! State diagrams of the protocols, with every transition that the code can make.
//!
//! The way to master or leader runs down the middle, and the ways back are at the sides. Every arrow has a label, and no label
//! overlaps anything.
//!
//! No arrow crosses a box. `tests/view/state_diagrams.rs` compares the transitions with those that nodes make in
//! random runs.

mod layouts;

use ha_lab_sim::Event;
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::inspect::Role;
use ha_lab_systems::ha::manager::{raft, zab};
use ha_lab_systems::ha::note::Note;
use ha_lab_text::Trigger;

pub(crate) use self::layouts::breaker_diagram;
pub use self::layouts::{diagram, raft_diagram, zab_diagram};
use crate::drawing::geometry::{Point, Rect};

/// A state in a diagram.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum State {
    /// Follows a master, or looks for one.
    Standby,
    /// Requesting votes.
    Candidate,
    /// Fencing the old master.
    Fencing,
    /// Replaying its log.
    Promoting,
    /// Accepting writes.
    Master,
    /// Handing over to another node.
    SteppingDown,
    /// Resynchronizing with the master.
    Rejoining,
    /// Restoring a backup.
    Restoring,
    /// Following an ensemble's leader, or waiting for one.
    Follower,
    /// In the pre-vote phase (Raft).
    PreCandidate,
    /// Elected, but not yet able to commit.
    Elected,
    /// Leading an ensemble.
    Leader,
    /// Looking for a leader (Zab).
    Looking,
    /// Synchronizing with the leader (Zab).
    Joining,
    /// A circuit breaker that lets calls pass.
    Closed,
    /// A circuit breaker that rejects calls.
    Open,
    /// A circuit breaker that lets trial calls pass.
    HalfOpen,
}

impl State {
    /// Returns the state for a role, or `None` if no diagram has one.
    pub fn of(role: Role) -> Option<Self> {
        Some(match role {
            Role::Standby | Role::Suspecting => Self::Standby,
            Role::Candidate => Self::Candidate,
            Role::Fencing => Self::Fencing,
            Role::Promoting => Self::Promoting,
            Role::Master => Self::Master,
            Role::SteppingDown => Self::SteppingDown,
            Role::Restoring => Self::Restoring,
            Role::Rejoining => Self::Rejoining,
            Role::Follower => Self::Follower,
            Role::PreCandidate => Self::PreCandidate,
            Role::Elected => Self::Elected,
            Role::Leader => Self::Leader,
            Role::Looking => Self::Looking,
            Role::Joining => Self::Joining,
            _ => return None,
        })
    }
}

/// A transition.
#[derive(Clone, Debug, PartialEq)]
pub struct Arrow {
    /// The source state.
    pub from: State,
    /// The target state.
    pub to: State,
    /// The SVG path data.
    pub d: String,
    /// The label, which arrows on a common line may share.
    pub label: ArrowLabel,
}

/// The label of a transition.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct ArrowLabel {
    /// What causes the transition.
    pub trigger: Trigger,
    /// The anchor point, on the text's baseline.
    pub at: Point,
    /// The SVG `text-anchor`.
    pub anchor: &'static str,
}

impl ArrowLabel {
    /// The font size.
    pub const SIZE: f64 = 11.0;
}

/// The layout of a state diagram.
#[derive(Clone, Debug, PartialEq)]
pub struct Diagram {
    /// The boxes.
    pub states: Vec<(State, Rect)>,
    /// The transitions.
    pub arrows: Vec<Arrow>,
    /// The total height.
    pub height: f64,
}

impl Diagram {
    /// Returns the labels, each once.
    pub fn labels(&self) -> impl Iterator<Item = &ArrowLabel> {
        let is_first =
            |(index, arrow): &(usize, &Arrow)| self.arrows[..*index].iter().all(|other| other.label != arrow.label);
        self.arrows.iter().enumerate().filter(is_first).map(|(_, arrow)| &arrow.label)
    }

    fn has(&self, state: State) -> bool {
        self.states.iter().any(|(known, _)| *known == state)
    }

    /// Returns the state that a node was in when it emitted `event`, if the event implies one.
    fn state_at(&self, event: &Event<Ha>) -> Option<State> {
        let Event::Note { machine, note, .. } = event else { return None };
        let state = match note {
            Note::Canvassing { .. } | Note::CanvassFailed { .. } | Note::Raft(raft::Note::BecameCandidate { .. }) => {
                State::Candidate
            }
            Note::Decided { .. } | Note::Fenced { .. } => State::Fencing,
            Note::Promoting { .. } => State::Promoting,
            Note::BecameMaster { .. } if self.has(State::Leader) => State::Leader,
            Note::BecameMaster { .. } => State::Master,
            Note::SwitchoverBegan { .. } | Note::SwitchoverFailed { .. } => State::SteppingDown,
            Note::SteppedDown { .. } => State::Rejoining,
            Note::Follows { .. } if self.has(State::Follower) => State::Follower,
            Note::Follows { .. } => State::Standby,
            Note::Restoring { .. } => State::Restoring,
            Note::Raft(raft::Note::BecameFollower { .. }) => State::Follower,
            Note::Raft(raft::Note::BecamePreCandidate { .. }) => State::PreCandidate,
            Note::Raft(raft::Note::BecameLeader { .. }) => State::Elected,
            Note::Zab(zab::Note::Looking { .. }) => State::Looking,
            Note::Zab(zab::Note::Elected { leader, .. }) if leader == machine => State::Elected,
            Note::Zab(zab::Note::Elected { .. }) => State::Joining,
            _ => return None,
        };
        Some(state).filter(|state| self.has(*state))
    }

    /// Returns the transitions that a node made from `before` to `after` while it emitted `events`, oldest first.
    pub fn went<'a>(
        &self,
        before: State,
        events: impl Iterator<Item = &'a Event<Ha>>,
        after: State,
    ) -> Vec<(State, State)> {
        let mut states = vec![before];
        states.extend(events.filter_map(|event| self.state_at(event)));
        states.push(after);
        states.dedup();
        states.windows(2).map(|pair| (pair[0], pair[1])).collect()
    }

    /// Returns the transition that the first of `events` caused, if any. `events` are one node's, newest first.
    pub fn step_by<'a>(&self, events: impl Iterator<Item = &'a Event<Ha>> + Clone) -> Option<(State, State)> {
        let mut states = events.clone().map(|event| self.state_at(event));
        let to = states.next()??;
        match states.flatten().next()? {
            // This includes a master that reopens in a new epoch without reporting a promotion.
            _ if to == State::Master => Some((State::Promoting, to)),
            from if from == to => None,
            _ => self.last_step(to, events),
        }
    }

    /// Returns the transition into the current state `current`. `events` are one node's, newest first. Returns `None` if
    /// the node has only started, or if the events don't determine the transition.
    pub fn last_step<'a>(&self, current: State, events: impl Iterator<Item = &'a Event<Ha>>) -> Option<(State, State)> {
        let is_note = |event: &Event<Ha>, predicate: fn(&Note) -> bool| matches!(event, Event::Note { note, .. } if predicate(note));
        let gave_up = |note: &Note| matches!(note, Note::CanvassFailed { .. } | Note::SwitchoverFailed { .. });
        let is_silent = |note: &Note| matches!(note, Note::Trusted { .. } | Note::DiskFailed);
        let mut arrived = false;
        for event in events {
            match self.state_at(event) {
                // The node doesn't report its state between giving up and arriving here.
                Some(_) if arrived && is_note(event, gave_up) => return None,
                Some(state) if state == current => arrived = true,
                // A node that follows a master again may have been a candidate in between, without reporting it.
                Some(_) if current == State::Standby => return None,
                Some(state) => {
                    let is_drawn = self.arrows.iter().any(|arrow| (arrow.from, arrow.to) == (state, current));
                    return is_drawn.then_some((state, current));
                }
                // The same holds when it hears from its master again, and after a disk failure.
                None if is_note(event, is_silent) => return None,
                None if matches!(event, Event::Machine { status, .. } if !status.has_process()) => return None,
                None => {}
            }
        }
        None
    }
}

#[cfg(test)]
mod tests {
    use ha_lab_text::Lang;

    use super::*;
    use crate::export::figure::{TextStyle, width};

    const WIDTH: f64 = 352.0;

    fn all() -> [Diagram; 4] {
        [diagram(WIDTH), raft_diagram(WIDTH), zab_diagram(WIDTH), breaker_diagram(WIDTH)]
    }

    #[test]
    fn states_do_not_overlap_or_overflow() {
        for diagram in all() {
            for (i, (_, a)) in diagram.states.iter().enumerate() {
                assert!(a.x >= 0.0 && a.right() <= WIDTH && a.bottom() <= diagram.height);
                assert!(diagram.states.iter().take(i).all(|(_, b)| !a.overlaps(*b)));
            }
        }
    }

    /// Returns the bounding box of each segment of an arrow.
    fn segments(arrow: &Arrow) -> Vec<Rect> {
        let numbers = |point: &str| point.split(' ').map(|number| number.parse().unwrap()).collect::<Vec<f64>>();
        let points: Vec<_> = arrow.d[1..].split('L').map(numbers).collect();
        let segment = |pair: &[Vec<f64>]| {
            let (w, h) = ((pair[0][0] - pair[1][0]).abs(), (pair[0][1] - pair[1][1]).abs());
            assert!(w < 0.2 || h < 0.2, "{arrow:?} has a diagonal segment");
            Rect { x: pair[0][0].min(pair[1][0]), y: pair[0][1].min(pair[1][1]), w: w.max(0.1), h: h.max(0.1) }
        };
        points.windows(2).map(segment).collect()
    }

    #[test]
    fn no_arrow_crosses_a_state() {
        for diagram in all() {
            for arrow in &diagram.arrows {
                for segment in segments(arrow) {
                    let inner =
                        |rect: &Rect| Rect { x: rect.x + 1.0, y: rect.y + 1.0, w: rect.w - 2.0, h: rect.h - 2.0 };
                    let through = diagram.states.iter().find(|(_, rect)| inner(rect).overlaps(segment));
                    assert!(through.is_none(), "{arrow:?} crosses {through:?}");
                    assert!(
                        segment.x >= 0.0 && segment.right() <= WIDTH && segment.bottom() <= diagram.height,
                        "{arrow:?} sticks out"
                    );
                }
            }
        }
    }

    #[test]
    fn labels_overlap_nothing() {
        let mut wrong = Vec::new();
        for (diagram, lang) in all().iter().flat_map(|diagram| Lang::ALL.map(|lang| (diagram, lang))) {
            let mut taken: Vec<Rect> =
                diagram.states.iter().map(|(_, rect)| *rect).chain(diagram.arrows.iter().flat_map(segments)).collect();
            for ArrowLabel { trigger, at, anchor } in diagram.labels() {
                let w = width(trigger.label(lang), TextStyle::plain(ArrowLabel::SIZE, ""));
                let x = match *anchor {
                    "start" => at.x,
                    "middle" => at.x - w / 2.0,
                    _ => at.x - w,
                };
                let rect = Rect { x, y: at.y - 8.5, w, h: 10.5 };
                let is_inside =
                    rect.x >= 0.0 && rect.y >= 0.0 && rect.right() <= WIDTH && rect.bottom() <= diagram.height;
                if !is_inside || taken.iter().any(|other| other.overlaps(rect)) {
                    wrong.push((trigger.label(lang), rect));
                }
                taken.push(rect);
            }
        }
        assert!(wrong.is_empty(), "{wrong:?}");
    }

    #[test]
    fn every_transition_is_drawn_once() {
        for diagram in all() {
            for (index, arrow) in diagram.arrows.iter().enumerate() {
                assert!(
                    diagram.arrows[..index].iter().all(|other| (other.from, other.to) != (arrow.from, arrow.to)),
                    "{arrow:?}"
                );
            }
        }
    }
}
