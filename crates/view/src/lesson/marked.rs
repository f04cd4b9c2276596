//! The events that a step keeps in the picture: finding them in its run, and drawing them on the stage.

use ha_lab_engine::lesson::{ForecastKind, MarkedEvent, Step};
use ha_lab_engine::player::limits::LOOK_BACK_US;
use ha_lab_engine::player::{Player, RecordedEvent, Session};
use ha_lab_engine::scenario::Text;
use ha_lab_sim::{Event, MachineId, SimTime};
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::ha::service;
use ha_lab_text::{Lang, Names};

use super::either;
use super::playback::answering_moment;
use crate::drawing::fixed::whole;
use crate::drawing::geometry::{Path, Point, Rect};
use crate::stage::card::node::is_probe_message;
use crate::stage::layout::StageLayout;

/// The number of key events that are searched, and of other recent events. Each has to be put into words.
const MAX_KEY_EVENTS: usize = 1_000;
const MAX_RECENT: usize = 5_000;
/// The gap between two cards in a row below which an arrow goes round them, and how far it does.
const LEAST_GAP: f64 = 36.0;
const DETOUR: f64 = 13.0;
/// The length of an arrow's head.
const HEAD: f64 = 8.0;
/// The length below which an arrow would be little more than its head.
const LEAST_LENGTH: f64 = 18.0;

/// A marked event that has happened.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mark {
    /// When it happened.
    pub at: SimTime,
    /// The author's label, or else the line of the event log.
    pub label: Text,
    /// The machine on which it happened, or that sent the message. An event of the network has none.
    pub machine: Option<MachineId>,
    /// The receiver of the message.
    pub to: Option<MachineId>,
    /// Whether the receiver rejected the message, or never got it.
    pub has_failed: bool,
}

impl Mark {
    fn of(record: &RecordedEvent, label: &Text, names: &Names) -> Self {
        let (machine, to, has_failed) = match record.event {
            Event::Sent { from, to, .. } | Event::Arrived { from, to, .. } => (Some(from), Some(to), false),
            Event::Lost { from, to, .. } | Event::Held { from, to, .. } => (Some(from), Some(to), true),
            Event::Note { machine, note: Note::StaleRefused { from, .. }, .. } => (Some(from), Some(machine), true),
            Event::Note { machine, note: Note::Service(service::Note::Called { to, result, .. }), .. } => {
                (Some(machine), Some(to), matches!(result, service::CallResult::Failed(_)))
            }
            Event::Note { machine, note: Note::Voted { candidate, .. }, .. } if candidate != machine => {
                (Some(machine), Some(candidate), false)
            }
            Event::Note { machine, .. }
            | Event::Machine { machine, .. }
            | Event::Fired { machine, .. }
            | Event::Closed { machine, .. } => (Some(machine), None, false),
            _ => (None, None, false),
        };
        let line = |lang| ha_lab_text::event(lang, &record.event, names);
        let has_label = !either(Lang::En, label).is_empty();
        let label = if has_label { label.clone() } else { Text { en: line(Lang::En), zh: line(Lang::Zh) } };
        Self { at: record.at, label, machine, to, has_failed }
    }

    /// Returns the SVG path of its message's arrow, if both ends have a place on the stage and the way between them is free.
    pub fn arrow(&self, stage: &StageLayout) -> Option<String> {
        let path = self.path(stage)?;
        if !self.has_failed {
            return Some(path.with_head(HEAD));
        }
        let Point { x, y } = path.at(1.0 - HEAD / path.length().max(2.0 * HEAD)).0;
        Some(format!("{}M{} {}l12 12m0-12l-12 12", path.d, whole(x - 6.0), whole(y - 6.0)))
    }

    fn path(&self, stage: &StageLayout) -> Option<Path> {
        let [from, to] = [self.machine?, self.to?].map(|machine| Some(stage.rect(machine)).filter(|card| card.w > 0.0));
        let (from, to) = (from?, to?);
        let straight = Path::line(edge(from, to.centre()), edge(to, from.centre()));
        let others =
            || stage.places.iter().map(|place| stage.rect(place.machine)).filter(|it| *it != from && *it != to);
        let is_blocked = (1..10).any(|tenth| others().any(|it| it.contains(straight.at(f64::from(tenth) / 10.0).0)));
        let is_in_row = from.y < to.bottom() && to.y < from.bottom();
        if !is_in_row || !is_blocked && straight.length() >= LEAST_GAP {
            return Some(straight).filter(|path| !is_blocked && path.length() >= LEAST_LENGTH);
        }
        // Below the row, because badges and failed requests are above it.
        let (start, end) = (from.bottom_middle(), to.bottom_middle());
        let y = start.y.max(end.y) + DETOUR * 4.0 / 3.0;
        Some(Path::cubic(start, Point::new(start.x, y), Point::new(end.x, y), end))
    }
}

/// Returns the point at which a line from the middle of a card to `target` leaves the card.
fn edge(card: Rect, target: Point) -> Point {
    let centre = card.centre();
    let (dx, dy) = (target.x - centre.x, target.y - centre.y);
    let share = (card.w / 2.0 / dx.abs()).min(card.h / 2.0 / dy.abs()).min(1.0);
    Point::new(centre.x + share * dx, centre.y + share * dy)
}

fn is_probe(player: &Player, record: &RecordedEvent) -> bool {
    match record.event {
        Event::Sent { from, to, brief, .. } | Event::Arrived { from, to, brief, .. } => {
            brief.is_probe || is_probe_message(player.world(), from, to, &brief)
        }
        Event::Note {
            note: Note::Issued { id, .. } | Note::Finished { id, .. } | Note::Acknowledged { id, .. },
            ..
        } => id.is_probe,
        _ => false,
    }
}

/// Which events are searched.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Among {
    /// Only the key events, which is fast enough while a run plays.
    KeyEvents,
    /// Also the others of the last [`LOOK_BACK_US`]. A seek keeps no more, and must find the same as playing does.
    All,
}

/// Returns the latest event up to the playhead whose line in the English log has the phrase. Key events go first.
///
/// If the step's question has a time for its answer, only the events after the question count.
pub fn find(player: &Player, step: &Step, marked: &MarkedEvent, among: Among) -> Option<Mark> {
    let asked_at = (step.answered_at.is_some() || step.forecast().is_some()).then_some(step.snapshot.session.now);
    let (names, phrase) = (Names::of_player(player), marked.phrase.to_lowercase());
    let is_recent = |record: &&RecordedEvent| among == Among::All && player.now().since(record.at) <= LOOK_BACK_US;
    let recent = player.recent_events().rev().take_while(is_recent).filter(|it| !is_probe(player, it)).take(MAX_RECENT);
    let has_phrase =
        |record: &&RecordedEvent| ha_lab_text::event(Lang::En, &record.event, &names).to_lowercase().contains(&phrase);
    let records = player.key_events().iter().rev().take(MAX_KEY_EVENTS).chain(recent);
    let record = records.filter(|record| asked_at.is_none_or(|at| record.at > at)).find(has_phrase)?;
    Some(Mark::of(record, &marked.label, &names))
}

/// Returns the events of a step that have happened by the playhead, in its run or else in the one beside it.
///
/// If the step asks who will be master and marks nothing, that is the promotion.
pub fn of_step(player: &Player, beside: Option<&Player>, step: &Step, among: Among) -> Vec<Mark> {
    let in_either = |marked| {
        find(player, step, marked, among)
            .or_else(|| Some(Mark { machine: None, to: None, ..find(beside?, step, marked, among)? }))
    };
    let mut marks: Vec<Mark> = step.marked.iter().filter_map(in_either).collect();
    if step.marked.is_empty() && step.forecast().is_some_and(|forecast| forecast.of != ForecastKind::Availability) {
        let mut since = player.key_events().iter().rev().take_while(|record| record.at > step.snapshot.session.now);
        let promotion =
            since.find(|record| matches!(record.event, Event::Note { note: Note::BecameMaster { .. }, .. }));
        marks.extend(promotion.map(|record| Mark::of(record, &Text::default(), &Names::of_player(player))));
    }
    ha_lab_systems::sort::by_key(&mut marks, |mark| mark.at);
    marks
}

/// Returns the runs that the step with this index can end with, each at its end: after its answer, after each option of its
/// turn, or when its task is solved. A run beside it comes last.
pub fn last_runs(steps: &[Step], index: usize, should_stop: impl Fn() -> bool) -> Vec<Player> {
    let step = &steps[index];
    let sessions = match &step.turn {
        Some(turn) => {
            turn.options.iter().map(|option| Session { now: turn.until(), ..option.snapshot.session.clone() }).collect()
        }
        None if let Some(task) = &step.task => {
            let now = task.solved_at(step, &should_stop).unwrap_or(step.snapshot.session.now);
            vec![Session { now, ..task.solved_run(step) }]
        }
        None => vec![answering_moment(steps, index).unwrap_or_else(|| step.snapshot.clone()).session],
    };
    let play = |session: Session| {
        let (mut player, now) = session.resume();
        player.play(now, &should_stop);
        player
    };
    let mut runs: Vec<Player> = sessions.into_iter().map(play).collect();
    if let Some(beside) = &step.beside {
        let session = runs[0].carry_over((**beside).clone()).player.session();
        runs.push(play(Session { now: runs[0].now(), ..session }));
    }
    runs
}

/// Returns the first key events after a time, for an author to choose from.
pub fn since(player: &Player, time: SimTime, count: usize) -> Vec<Mark> {
    let names = Names::of_player(player);
    let records = player.key_events().iter().filter(|record| record.at > time).take(count);
    records.map(|record| Mark::of(record, &Text::default(), &names)).collect()
}
