//! State diagrams of the protocols, with every transition that the code can make.
//!
//! ```text
//! standby ──▶ candidate ──▶ fencing ──▶ promoting ──▶ master
//!    ▲ ╲          ╰───────────┴────┬──────╯             ↕
//! rejoining ◀──────────────────────╯   restoring     hand over
//! ```
//!
//! No arrow crosses a box. `tests/view/state_diagrams.rs` compares the transitions with those that nodes make in
//! random runs.

use std::fmt::Write as _;

use ha_lab_sim::Event;
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::cluster::{raft, zab};
use ha_lab_systems::ha::inspect::Role;
use ha_lab_systems::ha::note::Note;

use super::fixed::tenths;
use super::geometry::{Point, Rect};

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

const HEIGHT: f64 = 26.0;
const GAP: f64 = 9.0;
/// The top edges of the two rows, and the y of the arrows above, between and below them.
const ROWS: [f64; 2] = [14.0, 64.0];
const ABOVE: f64 = 5.0;
const BETWEEN: f64 = 52.0;
const BELOW: f64 = 98.0;
/// The right margin, for arrows that go around the boxes.
const MARGIN: f64 = 8.0;

/// How an arrow is routed.
#[derive(Clone, Copy)]
enum Routing {
    /// Straight to a box of the same row or column.
    Straight,
    /// Horizontally, with a vertical step just before the target.
    Step,
    /// Above the boxes.
    Above,
    /// Up beside the source, then above the boxes.
    StepAbove,
    /// Between the rows.
    Between,
    /// Below the boxes.
    Below,
    /// Around the boxes on the right, and below them.
    Around,
    /// Right, then up.
    Up,
}

impl Routing {
    fn points(self, a: Rect, b: Rect, width: f64) -> Vec<Point> {
        let at = |rect: Rect, share: f64| rect.x + rect.w * share;
        let facing = |rect: Rect| if rect.y < BETWEEN { rect.bottom() } else { rect.y };
        // Arrows leave a box left of its center, and enter right of it.
        let (out, into) = (at(a, 0.4), at(b, 0.6));
        let before = b.x - GAP / 2.0;
        let (right, left) = (a.right_middle(), b.left_middle());
        let corners = match self {
            Self::Straight if (a.x - b.x).abs() < 1.0 => {
                let x = at(a, if a.y < b.y { 0.2 } else { 0.8 });
                vec![(x, facing(a)), (x, facing(b))]
            }
            Self::Straight => vec![(right.x, right.y), (left.x, left.y)],
            Self::Step => vec![(right.x, right.y), (before, right.y), (before, left.y), (left.x, left.y)],
            Self::Above => vec![(out, a.y), (out, ABOVE), (into, ABOVE), (into, b.y)],
            Self::StepAbove => {
                let beside = a.right() + GAP / 2.0;
                vec![(right.x, right.y), (beside, right.y), (beside, ABOVE), (into, ABOVE), (into, b.y)]
            }
            Self::Between => vec![(out, facing(a)), (out, BETWEEN), (into, BETWEEN), (into, facing(b))],
            Self::Below => vec![(out, a.bottom()), (out, BELOW), (into, BELOW), (into, b.bottom())],
            Self::Around => {
                let edge = width - MARGIN / 2.0;
                vec![(right.x, right.y), (edge, right.y), (edge, BELOW), (into, BELOW), (into, b.bottom())]
            }
            Self::Up => vec![(right.x, right.y), (at(b, 0.8), right.y), (at(b, 0.8), b.bottom())],
        };
        corners.into_iter().map(|(x, y)| Point::new(x, y)).collect()
    }
}

/// Lays out boxes, given as `(state, column, row)`, and the arrows between them.
fn lay_out(
    width: f64,
    columns: f64,
    boxes: &[(State, f64, usize)],
    transitions: &[(&[State], Routing, &[State])],
) -> Diagram {
    let w = (width - MARGIN - 2.0 - (columns - 1.0) * GAP) / columns;
    let position = |(state, column, row): &(State, f64, usize)| {
        (*state, Rect { x: 2.0 + column * (w + GAP), y: ROWS[*row], w, h: HEIGHT })
    };
    let states: Vec<(State, Rect)> = boxes.iter().map(position).collect();
    let rect = |wanted: State| states.iter().find(|(state, _)| *state == wanted).expect("every state has a box").1;
    let arrow = |from: State, routing: Routing, to: State| {
        let mut d = String::new();
        for (index, point) in routing.points(rect(from), rect(to), width).into_iter().enumerate() {
            d.push(if index == 0 { 'M' } else { 'L' });
            let _ = write!(d, "{} {}", tenths(point.x), tenths(point.y));
        }
        Arrow { from, to, d }
    };
    let each = |(from, routing, to): &(&[State], Routing, &[State])| {
        let pairs = from.iter().flat_map(|from| to.iter().map(|to| (*from, *to)));
        pairs.map(|(from, to)| arrow(from, *routing, to)).collect::<Vec<_>>()
    };
    let arrows = transitions.iter().flat_map(each).collect();
    Diagram { states, arrows, height: BELOW + 3.0 }
}

/// Returns the state diagram of a master or standby.
pub fn diagram(width: f64) -> Diagram {
    use State::{Candidate, Fencing, Master, Promoting, Rejoining, Restoring, Standby, SteppingDown};
    lay_out(
        width,
        5.0,
        &[
            (Standby, 0.0, 0),
            (Candidate, 1.0, 0),
            (Fencing, 2.0, 0),
            (Promoting, 3.0, 0),
            (Master, 4.0, 0),
            (Rejoining, 0.0, 1),
            (Restoring, 2.0, 1),
            (SteppingDown, 4.0, 1),
        ],
        &[
            (&[Standby], Routing::Straight, &[Candidate]),
            (&[Candidate], Routing::Straight, &[Fencing]),
            (&[Fencing], Routing::Straight, &[Promoting]),
            (&[Promoting], Routing::Straight, &[Master]),
            (&[Rejoining], Routing::Straight, &[Standby, Restoring]),
            (&[Rejoining], Routing::Step, &[Candidate]),
            // On an operator command or a switchover.
            (&[Standby], Routing::Above, &[Fencing]),
            // The same while rejoining, or when rank decides without a vote.
            (&[Rejoining], Routing::StepAbove, &[Fencing, Promoting]),
            // Another node became master, or the election failed.
            (&[Candidate, Fencing, Promoting], Routing::Between, &[Standby, Rejoining]),
            (&[Master], Routing::Straight, &[SteppingDown]),
            (&[SteppingDown], Routing::Straight, &[Master]),
            (&[Master], Routing::Around, &[Rejoining]),
            (&[SteppingDown], Routing::Below, &[Rejoining]),
            (&[Standby, Candidate, Fencing, Promoting], Routing::Between, &[Restoring]),
            (&[Restoring], Routing::Up, &[Promoting]),
        ],
    )
}

/// Returns the state diagram of a Raft server (Ongaro, figure 3.3). It adds the pre-vote phase, and the phase in which
/// a new leader can't commit yet.
pub fn raft_diagram(width: f64) -> Diagram {
    use State::{Candidate, Elected, Follower, Leader, PreCandidate, SteppingDown};
    lay_out(
        width,
        5.0,
        &[
            (Follower, 0.0, 0),
            (PreCandidate, 1.0, 0),
            (Candidate, 2.0, 0),
            (Elected, 3.0, 0),
            (Leader, 4.0, 0),
            (SteppingDown, 4.0, 1),
        ],
        &[
            (&[Follower], Routing::Straight, &[PreCandidate]),
            (&[PreCandidate], Routing::Straight, &[Candidate]),
            (&[Candidate], Routing::Straight, &[Elected]),
            (&[Elected], Routing::Straight, &[Leader]),
            // Without pre-vote, or on a leadership transfer.
            (&[Follower], Routing::Above, &[Candidate]),
            (&[Candidate], Routing::Between, &[PreCandidate]),
            (&[PreCandidate, Candidate, Elected, Leader, SteppingDown], Routing::Between, &[Follower]),
            (&[Leader], Routing::Straight, &[SteppingDown]),
            (&[SteppingDown], Routing::Straight, &[Leader]),
            (&[Elected], Routing::Between, &[SteppingDown]),
            (&[SteppingDown], Routing::Between, &[Elected]),
        ],
    )
}

/// Returns the state diagram of a Zab server.
pub fn zab_diagram(width: f64) -> Diagram {
    use State::{Elected, Follower, Joining, Leader, Looking};
    lay_out(
        width,
        4.0,
        &[(Looking, 0.0, 0), (Elected, 1.0, 0), (Leader, 3.0, 0), (Joining, 1.0, 1), (Follower, 2.0, 1)],
        &[
            (&[Looking], Routing::Straight, &[Elected]),
            (&[Elected], Routing::Straight, &[Leader]),
            (&[Looking], Routing::Step, &[Joining]),
            (&[Joining], Routing::Straight, &[Follower]),
            (&[Elected, Leader], Routing::Above, &[Looking]),
            (&[Joining, Follower], Routing::Below, &[Looking]),
            // A leader that is removed designates its successor.
            (&[Follower], Routing::Between, &[Elected, Joining]),
        ],
    )
}

impl Diagram {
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
    use super::*;

    const WIDTH: f64 = 352.0;

    fn all() -> [Diagram; 3] {
        [diagram(WIDTH), raft_diagram(WIDTH), zab_diagram(WIDTH)]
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

    #[test]
    fn no_arrow_crosses_a_state() {
        for diagram in all() {
            for arrow in &diagram.arrows {
                let numbers =
                    |point: &str| point.split(' ').map(|number| number.parse().unwrap()).collect::<Vec<f64>>();
                let points: Vec<_> = arrow.d[1..].split('L').map(numbers).collect();
                for pair in points.windows(2) {
                    let (x, y) = (pair[0][0].min(pair[1][0]), pair[0][1].min(pair[1][1]));
                    let (w, h) = ((pair[0][0] - pair[1][0]).abs(), (pair[0][1] - pair[1][1]).abs());
                    assert!(w < 0.2 || h < 0.2, "{arrow:?} has a diagonal segment");
                    let inner =
                        |rect: &Rect| Rect { x: rect.x + 1.0, y: rect.y + 1.0, w: rect.w - 2.0, h: rect.h - 2.0 };
                    let routing = Rect { x, y, w: w.max(0.1), h: h.max(0.1) };
                    let through = diagram.states.iter().find(|(_, rect)| inner(rect).overlaps(routing));
                    assert!(through.is_none(), "{arrow:?} crosses {through:?}");
                    assert!(x >= 0.0 && x + w <= WIDTH && y + h <= diagram.height, "{arrow:?} sticks out");
                }
            }
        }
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
