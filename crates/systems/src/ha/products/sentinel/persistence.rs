//! The options of Redis's persistence.

use ha_lab_sim::Micros;
use serde::{Deserialize, Serialize};

use crate::ha::limits::SAVE_POINTS;
use crate::ha::options::{DAY, Field, HasOptions, SECOND, count, flag, length, part, seconds};

/// What a Redis node keeps on its disk. The defaults are Redis's own.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct Persistence {
    /// Whether every write is logged to an append-only file (AOF). A node with such a file loads it when it starts, and
    /// ignores its snapshots.
    pub appendonly: bool,
    /// When the append-only file is synced to disk. A machine failure loses the writes that aren't synced yet.
    pub appendfsync: Fsync,
    /// The rules for when a snapshot (RDB) is saved. Unless the list is empty, a node also saves a snapshot when it
    /// shuts down gracefully.
    pub save: SavePoints,
}

impl HasOptions for Persistence {
    const OPTIONS: &'static [Field] = &[flag("appendonly"), length("save", SAVE_POINTS), part::<SavePoint>("save[]")];
}

/// When the append-only file is synced.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Fsync {
    /// After every write.
    Always,
    /// Once a second.
    #[default]
    Everysec,
    /// When the operating system decides: every 30 s.
    No,
}

/// A rule for snapshots, like Redis's `save`. A snapshot is saved once `after_us` has passed and there have been `changes` writes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct SavePoint {
    /// The minimum time since the last snapshot, or since the node started.
    pub after_us: Micros,
    /// The minimum number of writes since the last snapshot.
    pub changes: u32,
}

impl HasOptions for SavePoint {
    const OPTIONS: &'static [Field] = &[seconds("after_us", SECOND, 365 * DAY), count("changes", 0, 1_000_000_000)];
}

/// A list of save points.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(from = "Vec<SavePoint>", into = "Vec<SavePoint>")]
pub struct SavePoints([Option<SavePoint>; SAVE_POINTS + 1]);

impl SavePoints {
    /// Returns the save points.
    pub fn points(self) -> impl Iterator<Item = SavePoint> {
        self.0.into_iter().flatten()
    }
}

/// Redis 7's `save 3600 1 300 100 60 10000`.
impl Default for SavePoints {
    fn default() -> Self {
        let point = |(seconds, changes): (u64, u32)| SavePoint { after_us: seconds * 1_000_000, changes };
        Vec::from([(3_600, 1), (300, 100), (60, 10_000)].map(point)).into()
    }
}

/// A list that is too long keeps one point too many, so that validation rejects it.
impl From<Vec<SavePoint>> for SavePoints {
    fn from(points: Vec<SavePoint>) -> Self {
        Self(std::array::from_fn(|index| points.get(index).copied()))
    }
}

impl From<SavePoints> for Vec<SavePoint> {
    fn from(points: SavePoints) -> Self {
        points.points().collect()
    }
}
