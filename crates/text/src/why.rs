//! The links of a chain of causes as sentences.

use ha_lab_engine::why::{Cause, CauseKind};
use ha_lab_sim::{Event, Micros, SimTime};
use ha_lab_systems::ha::note::Note;

use super::{Dialect, Lang, Names, clock, event};

/// Two times that differ by less read alike.
const SAME_US: Micros = 10_000;

/// The question.
pub fn why(lang: Lang) -> &'static str {
    words!(lang, "Why?", "为什么？")
}

/// What puts a chosen event away.
pub fn let_go(lang: Lang) -> &'static str {
    words!(lang, "Let go of this event (Esc)", "取消选择（Esc）")
}

/// What a link of a chain comes to. Where something did not come, it says so; the trace has no event for that.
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
    // A timer that runs out says no more than that.
    if matches!(cause.event, Event::Fired { .. }) {
        return missing;
    }
    let said = event(lang, &cause.event, names);
    // Otherwise the two times would seem to contradict each other.
    let others = match cause.event {
        Event::Note { machine, note: Note::Suspected { silent_us, .. }, .. }
            if silent_us > cause.at.since(since) + SAME_US && names.spoken_by(machine).dialect == Dialect::Pair =>
        {
            words!(lang, " Only heartbeats count as a sign of life.", "判断存活只看心跳，其他消息不算。")
        }
        _ => "",
    };
    say!(lang, "{said} {missing}{others}", "{said}{missing}{others}")
}
