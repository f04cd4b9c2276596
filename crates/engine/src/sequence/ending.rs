//! The rows in which one of two masters gives up its role.

use ha_lab_sim::{MachineId, SimTime};
use ha_lab_systems::ha::decision::{Decision, Role};

use super::choice::{Group, Rank};
use super::excerpt::{Excerpt, Wanted};
use super::reasons::Walk;
use super::{Note, Step, failover};
use crate::player::{Player, RecordedEvent};

/// The event in which a master steps down.
#[derive(Clone, Copy)]
pub(super) struct Ending<'a>(&'a RecordedEvent);

impl<'a> Ending<'a> {
    /// Returns the first step-down of one of these machines from a time on, unless a promotion comes first.
    pub fn after(player: &'a Player, from: SimTime, shard: u8, masters: &[MachineId]) -> Option<Self> {
        let later = player.key_events().iter().filter(|record| record.at >= from);
        let changes = later.filter_map(|record| Some((record, failover::decision(record)?)));
        let (record, (.., decision)) = changes.into_iter().find(|(record, (machine, lane, decision))| {
            let is_promotion = decision.role() == Role::TakesOver && record.at > from;
            *lane == shard && masters.contains(machine) && (is_promotion || decision.role() == Role::StepsDown)
        })?;
        matches!(decision, Decision::StepsDown { .. } | Decision::LeavesVip).then_some(Self(record))
    }

    /// Adds what has to be replayed.
    pub fn ask(self, wanted: &mut Wanted) {
        wanted.add(self.0.at, self.0.at);
    }

    /// Returns the step-down, and the message that has caused it.
    pub fn groups(self, player: &Player, excerpt: &Excerpt) -> Vec<Group> {
        let mut all = excerpt.decisions.iter().map(|(_, decided)| decided);
        let Some(decided) = all.rfind(|it| it.stamp.order == self.0.order && it.decision.role() == Role::StepsDown)
        else {
            return vec![Group::new(Rank::Cause, Note::of(self.0).map(Step::Note).into_iter().collect())];
        };
        let mut walk = Walk::new(player, excerpt);
        walk.follow(decided);
        let groups = walk.finish().into_iter().filter(|group| group.rank == Rank::Cause);
        groups
            .filter(|group| group.steps.iter().all(|step| step.end().at.after(super::limits::MARGIN_US) >= self.0.at))
            .collect()
    }
}
