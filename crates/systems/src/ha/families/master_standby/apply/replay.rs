//! The phase Replay of a promotion: the new master applies the writes that it has received, before it takes new ones.

use ha_lab_sim::{LocalTime, Outbox};

use crate::ha::decision::{Decision, Explain as _, Reason, Role};
use crate::ha::master_standby::{DataNode, Stage, State};
use crate::ha::message::{Pos, Timer};
use crate::ha::note::{LagNote, Note};
use crate::ha::parts::durable::Write;
use crate::ha::parts::voter::AfterSync;
use crate::ha::products::hooks;
use crate::ha::system::Ha;

impl DataNode {
    /// Returns the position by which this node is compared with other candidates.
    pub fn election_position(&self) -> Pos {
        self.applier.cutoff.and_then(|index| self.log.pos(index)).unwrap_or_else(|| self.log.last())
    }

    /// Whether this node has been chosen as master, and is applying the writes that it had only received.
    pub fn is_replaying(&self) -> bool {
        matches!(&self.state, State::Promoting(promotion) if promotion.stage == Stage::Replaying)
    }

    /// Begins to replay the writes that are left. Returns false if there are none.
    pub(in super::super) fn begin_replay(&mut self, now: LocalTime, out: &mut Outbox<Ha>) -> bool {
        self.end_pause(out);
        if let Some(cutoff) = self.applier.cutoff.take().filter(|_| hooks::promotion_discards_unapplied(self)) {
            self.discard_after(cutoff.max(self.applied_index()), out);
        }
        self.apply_log(now, out);
        let Some(lag) = self.apply_lag(now) else { return false };
        let takes_us = self.time_to_apply_us(now);
        out.note(Note::Lag(LagNote::Replaying { writes: lag.writes, takes_us }));
        out.set_timer(Timer::Recovery, takes_us, takes_us);
        true
    }

    fn discard_after(&mut self, index: u32, out: &mut Outbox<Ha>) {
        let writes = self.log.writes_after(index);
        if self.truncate_log(index, out) == 0 {
            return;
        }
        self.standby.matched = self.standby.matched.min(index);
        let write = Write::Entries { after: self.log.last(), entries: [].into(), committed: self.compactable() };
        self.disk.pending.persist(write, AfterSync::Log(index), out);
        if writes > 0 {
            out.note(Note::Lag(LagNote::Discarded { writes }));
            out.means(|| (Decision::DiscardsUnapplied { writes }, vec![Reason::Own(Role::Wins)]));
        }
    }
}
