//! The released texts of a card's footer, and other numbers that the stage no longer shows.

use ha_lab_sim::{MachineId, Micros};

use crate::inspector::log::registry::claim;
use crate::stage::card::countdown;
use crate::{Lang, Names, Terminology};

/// Formats the time left on a worker's lease or session, with its label.
pub fn claim_left(lang: Lang, left_us: Micros, names: &Names) -> String {
    let (lease_word, left) = (claim(lang, names), countdown(lang, left_us));
    say!(lang, "{lease_word} {left}", "{lease_word} {left}")
}

/// Like [`manager_waits`](crate::stage::cluster::manager_waits), but short enough for a small card.
pub fn waits(lang: Lang, left_us: Option<Micros>) -> String {
    left_us.map_or_else(String::new, |left| {
        let left = countdown(lang, left);
        say!(lang, "{left} left", "还剩 {left}")
    })
}

/// Names the member that a worker is connected to.
pub fn via(lang: Lang, member: MachineId, names: &Names) -> String {
    let member = names.name(lang, member);
    say!(lang, "via {member}", "经 {member}")
}

/// Formats a member's term, commit index and last log index.
pub fn member_line(lang: Lang, (term, committed, last): (u32, u32, u32), names: &Names) -> String {
    match names.dialect {
        Terminology::Raft => say!(lang, "term {term} · {committed}/{last}", "任期 {term} · {committed}/{last}"),
        _ => say!(lang, "epoch {term} · {committed}/{last}", "任期 {term} · {committed}/{last}"),
    }
}

/// Like [`member_line`], but short enough for a small card.
pub fn member_line_briefly(_: Lang, (term, committed, last): (u32, u32, u32), names: &Names) -> String {
    let epoch_word = if names.dialect == Terminology::Raft { 'T' } else { 'E' };
    format!("{epoch_word}{term} · {committed}/{last}")
}

/// Says whether some or all calls fail, or `None` if at most 1 % do. Only the status gives a percentage.
#[doc(hidden)]
pub fn failing(lang: Lang, failed: u64, all: u64) -> Option<&'static str> {
    let t = lang.service_stage();
    (failed * 100 > all).then_some(if failed >= all { t.all_fail } else { t.some_fail })
}
