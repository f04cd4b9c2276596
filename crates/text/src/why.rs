//! Sentences for the causal chain that explains an event.

use ha_lab_engine::why::{Cause, CauseKind};
use ha_lab_sim::{Event, Micros, SimTime};
use ha_lab_systems::ha::note::Note;

use super::{Lang, Names, Terminology, clock, event};

/// Times that differ by less than this are treated as equal.
const SAME_US: Micros = 10_000;

/// Returns the label of the button that shows an event's causes.
pub fn why(lang: Lang) -> &'static str {
    words!(lang, "Why?", "为什么？")
}

/// Returns the label of the button that deselects an event.
pub fn let_go(lang: Lang) -> &'static str {
    words!(lang, "Let go of this event (Esc)", "取消选择（Esc）")
}

/// Describes one link of a causal chain. This includes messages that never arrived, for which the trace has no event.
pub fn link(lang: Lang, cause: &Cause, names: &Names) -> String {
    let CauseKind::Missing { from, since, last } = cause.how else { return event(lang, &cause.event, names) };
    let from = names.name(lang, from);
    let missing = if last.is_none() && since == SimTime::ZERO {
        say!(lang, "Nothing has come from {from}.", "一直没有收到 {from} 的消息。")
    } else {
        let since = clock(since.us());
        say!(lang, "Nothing has come from {from} since {since}.", "自 {since} 起没有再收到 {from} 的消息。")
    };
    let missing = names.finish(lang, missing);
    // A timer's expiry needs no further description.
    if matches!(cause.event, Event::Fired { .. }) {
        return missing;
    }
    let rendered = event(lang, &cause.event, names);
    // Without this, the two times would seem to contradict each other.
    let others = match cause.event {
        Event::Note { machine, note: Note::Suspected { silent_us, .. }, .. }
            if silent_us > cause.at.since(since) + SAME_US && names.spoken_by(machine).dialect == Terminology::Pair =>
        {
            words!(lang, " Only heartbeats count as a sign of life.", "判断存活只看心跳，其他消息不算。")
        }
        _ => "",
    };
    say!(lang, "{rendered} {missing}{others}", "{rendered}{missing}{others}")
}
