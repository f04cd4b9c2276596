//! The limits of a sequence.

use ha_lab_sim::Micros;

/// The usual number of rows, which fit on a phone's screen.
pub const ROWS: usize = 14;
/// The most rows that an author or an unfolded figure can have.
pub const MAX_ROWS: usize = 60;
/// The usual number of lanes, which fit into 360 px.
pub const LANES: usize = 5;
/// The number of lanes of a figure with more than the usual rows.
pub const MAX_LANES: usize = 8;
/// How many rows too many the subject and its causes may have before some are folded. Folding one or two would save nothing.
pub const SPARE_ROWS: usize = 2;
/// How many lanes too many the subject itself may need before some are hidden.
pub const SPARE_LANES: usize = 1;
/// The most operations that are replayed.
pub(super) const OPERATIONS: usize = 12;
/// The most promotions between operations that are traced back. Each takes a replay.
pub(super) const PROMOTIONS: usize = 3;
/// The most failed or rival elections before a promotion.
pub(super) const RIVAL_ROUNDS: usize = 16;
/// The most faults that are added to the rows.
pub(super) const FAULTS: usize = 8;
/// The longest block of rows whose repeats are counted.
pub(super) const REPEATED_ROWS: usize = 7;
/// The number of recent messages and inputs that a replay keeps, in case they turn out to trigger something.
pub(super) const RECENT: usize = 1 << 14;
/// The most messages, and the most notes, that a replay keeps for good.
pub(super) const KEPT: usize = 1 << 15;
/// The time that is replayed before an event, so that the message behind it is seen leaving.
pub(super) const MARGIN_US: Micros = 1_000_000;
/// How long a request's messages are followed while they are undelivered.
pub(super) const UNDELIVERED_US: Micros = 60_000_000;
/// How long a split brain is searched for acknowledged writes.
pub(super) const SPLIT_US: Micros = 20_000_000;
