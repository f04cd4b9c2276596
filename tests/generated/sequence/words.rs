//! Checks a figure's words and its completeness against the trace. It reads the labels, and no reasons.

use std::collections::BTreeSet;

use ha_lab_engine::player::Player;
use ha_lab_engine::sequence::{Arrow, Note as Noted, Options, Row, Sequence, Step, SubjectKind};
use ha_lab_sim::{Event, MachineId, SimTime};
use ha_lab_systems::ha::manager::registry;
use ha_lab_systems::ha::message::{Brief, Kind};
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::ha::{Ha, sentinel};
use ha_lab_text::Lang;
use ha_lab_view::sequence::{Figure, Mark};

use super::Trace;
use crate::search::Findings;

pub const COUNTED: &str = "every answer that a drawn decision has counted is a row, or in a fold";
pub const BARS: &str = "a timer's bar and its label are the time for which that timer ran";
pub const VOTES: &str = "“yes” is a granted vote, and “no” a refused one";
pub const TIMES: &str = "what happens “3 times” happens three times";

/// How long after the last event a step may end.
const STEP_US: u64 = 50_000;

#[test]
fn the_rules_notice_a_missing_vote_and_wrong_words() {
    let mut player = Player::new(
        ha_lab_engine::scenario::read("database: {product: etcd, nodes: 5}\nevents: [5s: kill A]").unwrap(),
    );
    player.seek(SimTime::from_secs(14));
    let options = Options { subject: Some(SubjectKind::Failover), ..Options::default() };
    let (trace, truth) = (Trace::of(&player), Sequence::of(&player, &options).unwrap());
    let violated = |falsify: &dyn Fn(&mut Sequence, &mut Figure)| {
        let (mut sequence, mut findings) = (truth.clone(), Findings::default());
        let mut figure = Figure::new(&player, &sequence, Lang::En);
        falsify(&mut sequence, &mut figure);
        check(&trace, &sequence, &figure, &mut findings);
        check_completeness(&player, &trace, &sequence, None, &mut findings);
        [BARS, VOTES, TIMES, COUNTED].into_iter().find(|rule| findings.holds(rule) == Some(false))
    };
    let row = |figure: &Figure, label: &str| figure.rows.iter().rposition(|row| row.label.starts_with(label)).unwrap();
    assert_eq!(violated(&|_, _| {}), None);
    let earlier = |sequence: &mut Sequence, figure: &mut Figure| {
        let Step::Note(note) = &mut sequence.rows[row(figure, "election timeout")].step else { unreachable!() };
        note.since = Some(SimTime::from_secs(4));
    };
    assert_eq!(violated(&earlier), Some(BARS));
    let relabelled = |old: &'static str, new: &'static str| {
        violated(&|_, figure| {
            let index = row(figure, old);
            figure.rows[index].label = new.into();
        })
    };
    assert_eq!(relabelled("election timeout", "election timeout, 18 s"), Some(BARS));
    assert_eq!(relabelled("RequestVote", "yes"), Some(VOTES));
    assert_eq!(relabelled("RequestVote", "RequestVote, term 2, 3 times"), Some(TIMES));
    let without_vote = |sequence: &mut Sequence, figure: &mut Figure| {
        sequence.rows.remove(row(figure, "yes"));
        *figure = Figure::new(&player, sequence, Lang::En);
    };
    assert_eq!(violated(&without_vote), Some(COUNTED));
}

/// Returns the number that precedes a word in a label.
fn number_before(label: &str, word: &str) -> Option<f64> {
    label.split_once(word)?.0.rsplit(' ').next()?.parse().ok()
}

pub fn check(trace: &Trace, sequence: &Sequence, figure: &Figure, findings: &mut Findings) {
    for (index, (row, drawn)) in sequence.rows.iter().zip(&figure.rows).enumerate() {
        let (label, details) = (drawn.label.as_str(), || format!("row {} of\n{}", index + 1, figure.mermaid()));
        match &row.step {
            Step::Arrow(arrow) => {
                let kind = trace.brief(arrow.first().id).kind;
                let answer = label.split([':', ',', ' ']).next().filter(|word| ["yes", "no"].contains(word));
                if answer.is_some() && kind != Kind::Script || matches!(kind, Kind::VoteGranted | Kind::VoteRefused) {
                    let is_right =
                        matches!((answer, kind), (Some("yes"), Kind::VoteGranted) | (Some("no"), Kind::VoteRefused));
                    findings.require(VOTES, is_right && label != "no", details);
                }
                let is_twin = |other: &usize| {
                    matches!(&sequence.rows[*other].step, Step::Arrow(it) if it.first().requests == arrow.first().requests)
                        && figure.rows[*other].label == label
                        && figure.rows[*other].mark == drawn.mark
                };
                if let Some(times) = number_before(label, " times").filter(|_| !(0..index).any(|it| is_twin(&it))) {
                    let is_after = |later: &Row| later.times != row.times && !matches!(later.step, Step::Fold(_));
                    let end = (index..sequence.rows.len()).find(|later| is_after(&sequence.rows[*later]));
                    // A block of rows that is repeated can have a message more than once.
                    let times = times as usize * (index..end.unwrap_or(sequence.rows.len())).filter(is_twin).count();
                    let end = end.map(|end| sequence.rows[end].step.stamp().order);
                    findings.require(TIMES, is_repeated(trace, arrow, times, end), details);
                }
            }
            Step::Note(note) => {
                if let (Some(since), Some(machine)) = (note.since, note.machine) {
                    let is_drawn = match drawn.mark {
                        Mark::Note { timer: Some(first), .. } => {
                            let has_begun = |row: &Row| row.step.stamp().at <= since.after(STEP_US);
                            first.checked_sub(1).is_none_or(|before| has_begun(&sequence.rows[before]))
                                && sequence.rows[first..index].iter().all(|row| row.step.end().at >= since)
                        }
                        _ => false,
                    };
                    let ran =
                        has_run(trace, machine, since, note) && states_its_time(label, note.stamp.at.since(since));
                    findings.require(BARS, is_drawn && ran, details);
                }
                for (word, is_pre_vote) in [(" elections fail", false), (" pre-votes fail", true)] {
                    if let Some(count) = number_before(label, word) {
                        let rounds = rounds(trace, sequence, note, is_pre_vote);
                        // The first may have begun before the fault, and the last may be drawn by itself. A pre-vote can also succeed.
                        let is_right = count as usize <= rounds + 1 && (is_pre_vote || count as usize + 1 >= rounds);
                        findings.require(TIMES, is_right, details);
                    }
                }
            }
            Step::Fold(_) => {}
        }
    }
}

/// Whether a message was sent this often, from its row until event number `end`.
fn is_repeated(trace: &Trace, arrow: &Arrow, times: usize, end: Option<u64>) -> bool {
    let (first, brief) = (arrow.first(), trace.brief(arrow.first().id));
    let events = &trace.events
        [first.sent.order as usize..end.map_or(trace.events.len(), |end| end as usize).max(first.sent.order as usize)];
    let is_same =
        |other: Brief| (other.kind, other.number, other.is_probe) == (brief.kind, brief.number, brief.is_probe);
    let is_copy = |(_, event): &&(SimTime, Event<Ha>)| {
        // A path through hidden lanes may take another one each time.
        let is_route = |from, to| from == first.from && (to == first.to || arrow.hops.len() > 1);
        matches!(*event, Event::Sent { from, to, brief, .. } if is_route(from, to) && is_same(brief))
    };
    let count = events.iter().filter(is_copy).count();
    count == times || count > times && end.is_none()
}

/// Whether a timer of a machine ran from `since` until a note, or the machine has logged a silence of that length.
fn has_run(trace: &Trace, machine: MachineId, since: SimTime, note: &Noted) -> bool {
    let (end, length_us) = (note.stamp.order as usize + 1, note.stamp.at.since(since));
    let own =
        trace.events[..end].iter().enumerate().rev().take_while(|(_, (at, _))| at.after(STEP_US) >= note.stamp.at);
    let is_logged = |(_, event): &(SimTime, Event<Ha>)| match *event {
        Event::Note {
            machine: by,
            note: Note::Suspected { silent_us, .. } | Note::Registry(registry::Note::Expired { silent_us, .. }),
            ..
        } => by == machine && silent_us.abs_diff(length_us) < STEP_US,
        _ => false,
    };
    let mut fired = own.filter_map(|(order, (_, event))| match *event {
        Event::Fired { machine: by, timer } if by == machine => Some((order, timer)),
        _ => None,
    });
    let was_set_then = |(order, timer)| {
        let set = trace.timers.iter().rfind(|(events, by, set)| *events <= order && (*by, *set) == (machine, timer));
        set.is_some_and(|(events, ..)| trace.events[events - 1].0.us().abs_diff(since.us()) < STEP_US)
    };
    fired.any(was_set_then) || trace.events[end - 1..].iter().take(2).any(is_logged)
}

/// Whether a duration in a label, if it has one, is this one.
fn states_its_time(label: &str, us: u64) -> bool {
    let words: Vec<&str> = label.split([' ', '\u{a0}', ':', ',']).collect();
    let unit_us =
        |unit| [("ms", 1e3), ("s", 1e6), ("min", 6e7)].into_iter().find(|(name, _)| *name == unit).map(|(_, us)| us);
    let parts: Vec<f64> =
        words.windows(2).filter_map(|two| Some(two[0].parse::<f64>().ok()? * unit_us(two[1])?)).collect();
    parts.is_empty() || (parts.iter().sum::<f64>() - us as f64).abs() <= 0.06 * us as f64 + 1e3
}

/// Returns the number of elections that a note's machine has begun since the last fault or step-down, within the figure.
fn rounds(trace: &Trace, sequence: &Sequence, note: &Noted, is_pre_vote: bool) -> usize {
    let start = if is_pre_vote { 0 } else { sequence.rows[0].step.stamp().order as usize };
    let earlier = trace.events[start..=note.stamp.order as usize].iter().rev();
    let since_fault = earlier.take_while(|(_, event)| {
        !matches!(event, Event::Fault { .. } | Event::Note { note: Note::SteppedDown { .. }, .. })
    });
    let begins = |event: &Event<Ha>| match *event {
        Event::Sent { brief, .. } => is_pre_vote && brief.kind == Kind::Canvass && brief.is_pre_vote(),
        Event::Note { note, .. } => {
            !is_pre_vote
                && matches!(note, Note::Canvassing { .. } | Note::Sentinel(sentinel::Note::TriesFailover { .. }))
        }
        _ => false,
    };
    let own = since_fault.filter(|(at, event)| event.machine() == note.machine && begins(event) && *at < note.stamp.at);
    own.map(|(at, _)| *at).collect::<BTreeSet<_>>().len()
}

/// Checks that "3 of 5 votes" and "2 agree" have the others' answers above them, at least in the unfolded figure.
pub fn check_completeness(
    player: &Player,
    trace: &Trace,
    usual: &Sequence,
    unfolded: Option<&Sequence>,
    findings: &mut Findings,
) {
    let figure = Figure::new(player, usual, Lang::En);
    for (row, drawn) in usual.rows.iter().zip(&figure.rows) {
        let Step::Note(Noted { machine: Some(winner), stamp, .. }) = row.step else { continue };
        let is_won = !drawn.label.contains("needed")
            && !drawn.label.contains("no failover")
            && usual.lane(winner).is_some_and(|it| usual.lanes[it].len() == 1);
        let votes = number_before(&drawn.label, " of ").filter(|_| drawn.label.contains(" votes"));
        let Some(count) = votes.or(number_before(&drawn.label, " agree,")).filter(|_| is_won) else { continue };
        let supports = |brief: Brief| match brief.kind {
            Kind::VoteGranted => !brief.is_pre_vote(),
            Kind::Notification => brief.number == u32::from(winner.number()),
            Kind::MasterDown if votes.is_some() => brief.number == u32::from(winner.number()) + 1,
            Kind::MasterDown => brief.detail() == ha_lab_systems::ha::message::Detail::MasterIsDown,
            _ => false,
        };
        let supporters = |sequence: &Sequence| {
            let arrows = sequence
                .rows
                .iter()
                .filter_map(|row| if let Step::Arrow(it) = &row.step { Some(it.last()) } else { None });
            let counted = arrows.filter(|it| {
                it.to == winner && it.arrived().is_some_and(|at| at <= stamp) && supports(trace.brief(it.id))
            });
            counted.map(|message| message.from).collect::<BTreeSet<_>>().len() + 1
        };
        let is_folded = usual.rows.iter().any(|row| row.folded > 0)
            && unfolded.is_some_and(|all| supporters(all) >= count as usize);
        findings.require(COUNTED, supporters(usual) >= count as usize || is_folded, || {
            let all = unfolded.map(|all| Figure::new(player, all, Lang::En).mermaid());
            format!("{}\n{}\n{}", drawn.label, figure.mermaid(), all.unwrap_or_default())
        });
    }
}
