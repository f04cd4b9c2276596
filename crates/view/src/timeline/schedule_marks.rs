//! The marks on the timeline for the scheduled actions that are still ahead.

use ha_lab_engine::scenario::ScheduleEntry;

use crate::timeline::scale::Scale;
use ha_lab_systems::ha::Impact;

/// A mark for one or more scheduled actions that are too close together to be told apart.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct ScheduleMark<'a> {
    /// The left edge, as a fraction of the timeline's width.
    pub share: f64,
    /// The free space up to the next mark, as a fraction of the width.
    pub room: f64,
    /// Whether the mark's first action lies beyond the end of the timeline.
    pub is_beyond: bool,
    /// The actions, in the order of their times. There is at least one.
    pub entries: &'a [ScheduleEntry],
}

impl<'a> ScheduleMark<'a> {
    /// Returns the entry that labels the mark: the first fault that will happen, or else the first other action that will.
    pub fn main_entry(&self) -> &'a ScheduleEntry {
        let active = || self.entries.iter().filter(|entry| !entry.is_cancelled);
        active()
            .find(|entry| entry.action.impact() == Impact::Harm)
            .or_else(|| active().next())
            .unwrap_or(&self.entries[0])
    }
}

/// Returns the least width of a mark, as a fraction of the timeline's width.
pub fn min_mark_width(is_narrow: bool) -> f64 {
    if is_narrow { 0.12 } else { 0.045 }
}

/// Returns the marks for the upcoming entries. Each is at least `min_width` wide, as a fraction of the timeline's width.
pub fn schedule_marks(upcoming: &[ScheduleEntry], scale: Scale, min_width: f64) -> Vec<ScheduleMark<'_>> {
    let share_of = |entry: &ScheduleEntry| scale.share(entry.at).min(1.0 - min_width);
    let mut marks = Vec::new();
    let mut rest = upcoming;
    while let Some(first) = rest.first() {
        let share = share_of(first);
        let (entries, later) = rest.split_at(rest.partition_point(|entry| share_of(entry) < share + min_width).max(1));
        let room = later.first().map_or(1.0, share_of) - share;
        marks.push(ScheduleMark { share, room, is_beyond: first.at.us() > scale.end_us, entries });
        rest = later;
    }
    marks
}

/// Lists the machines of a mark. Three or more names that differ only in consecutive last digits become a range: "etcd1–3".
pub(crate) fn list_names(names: &[String]) -> String {
    let follows = |pair: &[String]| match (pair[0].as_bytes().split_last(), pair[1].as_bytes().split_last()) {
        (Some((digit @ b'0'..=b'8', stem)), Some((next, next_stem))) => stem == next_stem && *next == digit + 1,
        _ => false,
    };
    match names {
        [first, _, .., last] if names.windows(2).all(follows) => format!("{first}–{}", &last[last.len() - 1..]),
        _ => names.join(", "),
    }
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::player::Player;
    use ha_lab_engine::scenario::{Action, parse, preset};

    use super::*;

    #[test]
    fn consecutive_names_become_a_range() {
        let list = |names: &str| list_names(&names.split(' ').map(str::to_owned).collect::<Vec<_>>());
        assert_eq!(
            ["etcd1 etcd2 etcd3", "M1 M2", "M1 M2 M4", "甲 乙 丙"].map(list),
            ["etcd1–3", "M1, M2", "M1, M2, M4", "甲, 乙, 丙"]
        );
    }

    #[test]
    fn close_actions_share_a_mark_and_late_ones_wait_at_the_end() {
        let player = Player::new(parse(preset("async-loss").unwrap().json).unwrap());
        let upcoming = player.run().schedule().upcoming();
        let summary = |end_us, min_width| -> Vec<(usize, bool)> {
            let marks = schedule_marks(upcoming, Scale { end_us }, min_width);
            assert!(
                marks.iter().all(|mark| mark.room > min_width - 1e-9 && mark.share + mark.room < 1.0 + 1e-9),
                "{marks:?}"
            );
            marks.iter().map(|mark| (mark.entries.len(), mark.is_beyond)).collect()
        };
        assert_eq!(summary(20_000_000, 0.02), [(2, false), (1, false), (2, true)]);
        assert_eq!(summary(60_000_000, 0.1), [(3, false), (2, false)]);
        let marks = schedule_marks(upcoming, Scale { end_us: 60_000_000 }, 0.1);
        assert!(matches!(marks[0].main_entry().action, Action::Cut { .. }));
    }
}
