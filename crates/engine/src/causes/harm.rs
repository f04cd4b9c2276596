//! The harms that "Why?" explains.

use ha_lab_sim::{Micros, SimTime};
use ha_lab_systems::measure::{DataLoss, Operation, OperationState, SplitBrain};

use crate::explain::Incident;
use crate::player::Player;

/// A harm that ended this long before an incident began still belongs to it.
const GAP_US: Micros = 1_000_000;
/// Writes that are lost this soon after a split brain were lost to it.
const SETTLE_US: Micros = 10_000_000;

/// The kinds of harm, worst first.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "each is the harm of the same name")]
pub enum HarmKind {
    LostWrites,
    SplitBrain,
    Outage,
    StaleRead,
}

impl HarmKind {
    /// Returns the name in JSON.
    pub fn name(self) -> &'static str {
        match self {
            Self::LostWrites => "lost_writes",
            Self::SplitBrain => "split_brain",
            Self::Outage => "outage",
            Self::StaleRead => "stale_read",
        }
    }
}

/// Something that went wrong for the users.
#[derive(Clone, Debug)]
pub enum Harm {
    /// Acknowledged writes were lost, perhaps at the end of this split brain.
    LostWrites(DataLoss, Option<SplitBrain>),
    /// Two nodes could acknowledge conflicting writes.
    SplitBrain(SplitBrain),
    /// Requests failed.
    Outage(Incident),
    /// The user's read of `x` missed an acknowledged write.
    StaleRead(Operation),
}

impl Harm {
    /// Returns the harms since the start of the current or last incident, worst first.
    pub fn recent(player: &Player) -> Vec<Self> {
        let since = Incident::at_playhead(player, None).map_or(SimTime::ZERO, |outage| outage.started);
        let kinds = [HarmKind::LostWrites, HarmKind::SplitBrain, HarmKind::Outage, HarmKind::StaleRead];
        let all = kinds.into_iter().filter_map(|kind| Self::last(player, kind));
        all.filter(|harm| harm.ended().is_none_or(|ended| ended.after(GAP_US) >= since)).collect()
    }

    /// Returns the current or last harm of a kind.
    pub fn last(player: &Player, kind: HarmKind) -> Option<Self> {
        let recorder = player.metrics_recorder();
        Some(match kind {
            HarmKind::LostWrites => {
                let loss = recorder.last_loss()?;
                let split = recorder.split_brains().iter().rfind(|split| split.from <= loss.until);
                Self::LostWrites(
                    loss,
                    split.filter(|split| split.until.is_some_and(|end| loss.from.since(end) < SETTLE_US)).copied(),
                )
            }
            HarmKind::SplitBrain => {
                Self::SplitBrain(recorder.split_brain_now().or(recorder.split_brains().last().copied())?)
            }
            HarmKind::Outage => Self::Outage(Incident::at_playhead(player, None)?),
            HarmKind::StaleRead => {
                Self::StaleRead(recorder.operations().iter().rfind(|read| read.state == OperationState::Stale)?.clone())
            }
        })
    }

    /// Returns the harm's kind.
    pub fn kind(&self) -> HarmKind {
        match self {
            Self::LostWrites(..) => HarmKind::LostWrites,
            Self::SplitBrain(_) => HarmKind::SplitBrain,
            Self::Outage(_) => HarmKind::Outage,
            Self::StaleRead(_) => HarmKind::StaleRead,
        }
    }

    /// Returns when the harm began.
    pub fn began(&self) -> SimTime {
        match self {
            Self::LostWrites(_, Some(split)) | Self::SplitBrain(split) => split.from,
            Self::LostWrites(loss, None) => loss.from,
            Self::Outage(outage) => outage.started,
            Self::StaleRead(read) => read.at,
        }
    }

    /// Returns when the harm ended, or `None` if it goes on.
    pub fn ended(&self) -> Option<SimTime> {
        match self {
            Self::LostWrites(loss, _) => Some(loss.until),
            Self::SplitBrain(split) => split.until,
            Self::Outage(outage) => outage.record.ended,
            Self::StaleRead(read) => read.ended,
        }
    }
}
