//! What each of a run's events hit, as text and as JSON.

use std::io::{self, Write};

use ha_lab_engine::scenario::{Action, AppliedAction};
use ha_lab_sim::Event;
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::action::ANY;
use ha_lab_text as i18n;
use serde_json::{Value, json};

use super::Report;
use crate::language::{lang, pick, tr};
use crate::output::row;

impl Report<'_> {
    /// Returns the membership changes that the ensemble's leader refused, each with its note. Of several at the same time, the
    /// last ones are refused, because a leader takes one change at a time.
    pub(super) fn refused(&self) -> impl Iterator<Item = (&AppliedAction, &Event<Ha>)> {
        self.refusals.chunk_by(|first, second| first.0 == second.0).flat_map(|notes| {
            let changes = self.applied.iter().rev().filter(|applied| {
                applied.at == notes[0].0
                    && matches!(applied.action, Action::AddMember { .. } | Action::RemoveMember { .. })
            });
            changes.zip(notes.iter().rev().map(|(_, note)| note))
        })
    }

    /// Returns the actions that took effect.
    pub(super) fn done(&self) -> impl Iterator<Item = &AppliedAction> {
        self.applied.iter().filter(|applied| !self.refused().any(|(refused, _)| std::ptr::eq(refused, *applied)))
    }

    pub(super) fn action_json(&self, applied: &AppliedAction) -> Value {
        json!({
            "at_us": applied.at.us(),
            "origin": applied.origin,
            "action": applied.action,
            "machines": applied.machines.iter().map(|machine| self.machine(*machine)).collect::<Vec<_>>(),
        })
    }

    pub(super) fn print_applied(&self, out: &mut impl Write) -> io::Result<()> {
        if !self.applied.is_empty() {
            writeln!(out)?;
        }
        for applied in self.done() {
            let at = i18n::clock_fine(applied.at.us());
            let (action, remark) = (i18n::action_among(lang(), &applied.resolved, self.names), self.remark(applied));
            let remark = if remark.is_empty() { remark } else { tr!(" ({remark})", "（{remark}）") };
            row(out, pick("event", "事件"), &format!("{at} {action}{remark}"))?;
        }
        for (applied, note) in self.refused() {
            let (at, action) =
                (i18n::clock_fine(applied.at.us()), i18n::action_among(lang(), &applied.resolved, self.names));
            let why = i18n::event(lang(), note, self.names);
            row(out, pick("not done", "未执行"), &tr!("{at} {action}. {why}", "{at} {action}。{why}"))?;
        }
        Ok(())
    }

    /// Returns the roles that an action was written with, or its machines if it names none.
    fn remark(&self, applied: &AppliedAction) -> String {
        let mut written = applied.action.clone();
        let targets = written.row(ANY, ANY).targets.targets();
        if targets.is_empty() {
            // The control plane only carries out a rollout or a scaling.
            let control_plane = self.run.layout().service.control_plane.filter(|_| applied.machines.len() == 1);
            return self.names.list(lang(), applied.machines.iter().copied().filter(|id| Some(*id) != control_plane));
        }
        let roles = targets.iter().filter(|target| !target.is_place()).map(|role| self.names.target(lang(), **role));
        roles.collect::<Vec<_>>().join(pick(", ", "、"))
    }
}
