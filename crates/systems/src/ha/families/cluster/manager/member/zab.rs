//! Embeds Zab in a member: passes inputs to the core, carries out its effects, and translates its events to trace
//! notes.

use std::rc::Rc;

use ha_lab_sim::{self as sim, LocalTime, MachineId, Outbox};

use super::super::service::{Cmd, Ensemble, State};
use super::super::zab::{
    Config, Durable, Effect, Input, LookingReason, Note as ZabNote, Outbox as Effects, Refusal, Timer as ZabTimer, Zab,
    Zxid,
};
use super::{ClientRequest, Core, Leadership, Member, PendingWrite};
use crate::ha::limits::Limit;
use crate::ha::message::{Answer, Message, Pos, Timer};
use crate::ha::note::{Note, StepDown};
use crate::ha::parts::durable::Write;
use crate::ha::products::zookeeper;
use crate::ha::system::Ha;

/// The Zab core of a member.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(in crate::ha) struct ZabCore {
    pub zab: Box<Zab<Ensemble>>,
}

impl ZabCore {
    pub(super) fn core(config: Config, me: MachineId, disk: &Durable<Ensemble>) -> (Core, Rc<State>) {
        let state = Rc::clone(&disk.log.snapshot().state);
        (Core::Zab(Self { zab: Box::new(Zab::new(config, me, disk)) }), state)
    }

    /// Converts a simulator input for the core. Returns `None` if it doesn't concern the core.
    pub(super) fn input(input: &sim::Input<Ha>) -> Option<Input<Ensemble>> {
        match *input {
            sim::Input::Timer(Timer::Zab(timer)) => Some(Input::Timer(timer)),
            sim::Input::Synced(ticket) => Some(Input::Synced(ticket)),
            sim::Input::WriteFailed(ticket) => Some(Input::WriteFailed(ticket)),
            sim::Input::Opened { peer } => Some(Input::Opened { peer }),
            sim::Input::Closed { peer, reason } => Some(Input::Closed { peer, reason }),
            _ => None,
        }
    }
}

impl Member {
    /// Runs one step of the core and carries out its effects. `request` is the write being proposed, if any.
    pub(super) fn step_zab(
        &mut self,
        now: LocalTime,
        input: Input<Ensemble>,
        request: Option<ClientRequest>,
        out: &mut Outbox<Ha>,
    ) {
        let from = if let Input::Message { from, .. } = &input { Some(*from) } else { None };
        // The write counts as pending unless the core rejects it.
        self.writes.extend(request.map(|request| PendingWrite { request, at: None }));
        let mut next = Some(input);
        while let Some(input) = next.take() {
            let before = out.wants_reports().then(|| self.zab_election()).flatten();
            if before.is_some() && matches!(input, Input::Timer(ZabTimer::Notify)) {
                self.explain_support(false, out);
            }
            let Core::Zab(core) = &mut self.core else { return };
            let was_serving = core.zab.serves();
            let mut effects = Effects::new(out.next_ticket());
            core.zab.step(input, &mut effects);
            if from.is_some() && core.zab.leader() == from {
                self.heard_at = now;
            }
            let mut locations = effects.take_places().into_iter();
            for effect in effects.into_parts().0 {
                let note = if let Effect::Note(note) = effect { Some(note) } else { None };
                if let Some(note) = note {
                    out.speak_for(if note.is_key_event() { locations.next() } else { None });
                } else if before.is_some() && matches!(effect, Effect::SetTimer(ZabTimer::Finalize, ..)) {
                    self.explain_support(true, out);
                }
                if let Effect::CheckpointDue { zxid } = effect {
                    next = Some(Input::Checkpoint { zxid, state: Rc::clone(&self.state) });
                } else {
                    self.zab_effect(now, effect, was_serving, out);
                }
                out.speak_for(None);
                if let (Some(note), Some(before)) = (note, &before) {
                    self.explain_zab(note, before, out);
                }
            }
        }
        self.propose_pending_change(now, out);
    }

    fn zab_effect(&mut self, now: LocalTime, effect: Effect<Ensemble>, was_serving: bool, out: &mut Outbox<Ha>) {
        match effect {
            Effect::Send(to, message) => out.stream(to, Message::Zab(message)),
            Effect::Close(peer) => out.close(peer),
            Effect::SetTimer(timer, lo, hi) => out.set_timer(Timer::Zab(timer), lo, hi),
            Effect::CancelTimer(timer) => out.cancel_timer(Timer::Zab(timer)),
            Effect::Persist(ticket, write) => {
                assert_eq!(out.persist(Write::Zab(write)), ticket, "nothing else is written in between");
            }
            Effect::InstallSnapshot(snapshot) => {
                let before = Rc::clone(&self.state.tree);
                self.state = snapshot.state;
                self.registry_changed(out);
                self.tree_changed(&before, out);
            }
            Effect::Delivered { zxid, txn } => self.delivered(now, zxid, &txn, out),
            Effect::ProposalRefused { txn, why } => {
                if why == Refusal::Busy {
                    out.note(Note::LimitReached(Limit::OutstandingProposals));
                }
                if let Some(request) = self.take_write(&txn) {
                    let should_redirect = why != Refusal::Busy;
                    self.answer(
                        request,
                        if should_redirect { Answer::NotMaster(self.hint()) } else { Answer::Failed },
                        out,
                    );
                }
            }
            Effect::ServiceStopped => {
                self.fail_pending_writes(out);
                zookeeper::session::close_sessions(self, out);
                self.close_clients(out);
            }
            Effect::SyncDone(ctx) => self.read_ready(ctx, true, out),
            Effect::SyncDropped(ctx) => self.read_ready(ctx, false, out),
            Effect::Note(note) => self.translate_zab_note(now, note, was_serving, out),
            Effect::Touched { touched, .. } => {
                for (session, logs) in touched.iter() {
                    self.renew(now, *session, logs, out);
                }
            }
            Effect::Proposed { .. } | Effect::CheckpointDue { .. } | Effect::ServiceStarted { .. } => {}
        }
    }

    fn delivered(&mut self, now: LocalTime, zxid: Zxid, cmd: &Cmd, out: &mut Outbox<Ha>) {
        let pos = Pos { epoch: zxid.epoch(), index: self.state.applied + 1 };
        let version = self.apply(now, pos, cmd, out);
        if let Some(request) = self.take_write(cmd) {
            self.acknowledge(request, pos, version, out);
        }
    }

    /// Removes and returns the pending write for this transaction, if there is one.
    fn take_write(&mut self, cmd: &Cmd) -> Option<ClientRequest> {
        let at = self.writes.iter().position(|write| Some(write.request.id) == cmd.request())?;
        self.writes.remove(at).map(|write| write.request)
    }

    /// Translates an event of the core to the common trace notes where they exist.
    fn translate_zab_note(&mut self, now: LocalTime, note: ZabNote, was_serving: bool, out: &mut Outbox<Ha>) {
        match note {
            ZabNote::EpochProposed { epoch } => {
                let needed = self.quorum();
                out.note(Note::Decided { epoch, votes: needed, needed, logs_read: needed });
                self.leadership = Some(Leadership { epoch, base: self.log().last(), serves: false, handing_to: None });
            }
            ZabNote::Established { epoch, leading: true, .. } => {
                // The whole log is inherited, since nothing can be proposed before this point.
                let base = self.log().last();
                self.start_serving(now, epoch, base, out);
            }
            ZabNote::Established { epoch, leading: false, .. } => {
                if let Some(leader) = self.hint() {
                    self.follow(now, leader, epoch, out);
                }
            }
            ZabNote::LostLeader { leader, why: LookingReason::LeaderSilent | LookingReason::LeaderClosed }
                if was_serving =>
            {
                self.note_leader_timeout(now, Some(leader), out);
            }
            ZabNote::SteppedDown { why, .. } => {
                self.heard_at = now;
                let reason = match why {
                    LookingReason::DiskFailed => StepDown::DiskFailed,
                    LookingReason::Rollover => StepDown::NewerEpoch,
                    LookingReason::Removed => StepDown::Removed,
                    _ => StepDown::NoQuorum,
                };
                if !self.stop_leading(reason, out) {
                    out.note(Note::Zab(note));
                }
                self.explain_step_down(reason, None, out);
            }
            ZabNote::Truncated { dropped, .. } => out.note(Note::Rewound { to: self.log().last(), dropped }),
            ZabNote::Halted => out.note(Note::DiskFailed),
            // A leader that still serves has no other reason to drop a follower's request.
            ZabNote::RequestDropped { .. } if self.may_read() => {
                out.note(Note::Zab(note));
                out.note(Note::LimitReached(Limit::OutstandingProposals));
            }
            // Too frequent to log.
            ZabNote::Delivered { .. } => {}
            ZabNote::SnapshotTaken { .. }
            | ZabNote::Looking { .. }
            | ZabNote::Voted { .. }
            | ZabNote::Elected { .. }
            | ZabNote::EpochAccepted { .. }
            | ZabNote::Synchronising { .. }
            | ZabNote::LostLeader { .. }
            | ZabNote::FollowerDropped { .. }
            | ZabNote::RequestDropped { .. }
            | ZabNote::Reconfigured { .. }
            | ZabNote::ReconfigRefused { .. } => out.note(Note::Zab(note)),
        }
    }
}
