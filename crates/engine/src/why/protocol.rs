//! Protocol-specific causes that go beyond the last message: a majority of votes, a manager's decision, or an earlier
//! step of the same failover.

use ha_lab_sim::{Event, MachineId};
use ha_lab_systems::ha::cluster::{registry, zab};
use ha_lab_systems::ha::message::{Brief, Kind};
use ha_lab_systems::ha::note::{Note, StepDown};
use ha_lab_systems::ha::sentinel;

use super::CauseKind;
use super::direct::Wait;
use super::walk::{Came, Walk};
use super::window::Heard;

/// A predicate that selects the messages, such as votes, that contribute to a note.
type Counts<'a> = &'a dyn Fn(&Brief) -> bool;

impl Walk<'_> {
    /// Returns the cause of a note that a machine emitted in one of its lanes.
    pub(super) fn known(&self, heard: &Heard, (machine, lane): (MachineId, u8), note: &Note) -> Came {
        let before = heard.told.order;
        let own = |wanted: &dyn Fn(&Note) -> bool| {
            self.said(before, |by, in_lane, note| (by, in_lane) == (machine, lane) && wanted(note))
        };
        let by =
            |who: MachineId, wanted: &dyn Fn(&Note) -> bool| self.said(before, |by, _, note| by == who && wanted(note));
        let anywhere = |wanted: &dyn Fn(&registry::Note) -> bool| {
            self.said(before, |_, _, note| matches!(note, Note::Registry(note) if wanted(note)))
        };
        let worker = |index: u8| self.config.layout.data[usize::from(index)];
        let found = match *note {
            Note::Issued { .. } => return Came::end(CauseKind::Request),
            Note::BecameMaster { epoch, .. } => own(
                &|note| matches!(*note, Note::Fenced { epoch: of, .. } | Note::Decided { epoch: of, .. } if of == epoch),
            ),
            Note::Decided { epoch, .. }
                if self.config.cluster().is_some() && self.config.layout.data.contains(&machine) =>
            {
                anywhere(&|note| match *note {
                    registry::Note::Assigned { shard, token, .. } | registry::Note::HandedOver { shard, token, .. } => {
                        (shard, token) == (lane, epoch)
                    }
                    _ => false,
                })
            }
            Note::Decided { epoch, .. } => {
                let asked = own(&|note| match *note {
                    Note::Canvassing { epoch: of, .. } => of == epoch,
                    Note::Zab(zab::Note::Elected { leader, .. }) => leader == machine,
                    _ => false,
                });
                let votes = self.words(machine, asked, before, &|brief| {
                    brief.kind == Kind::VoteGranted && brief.epoch == epoch && brief.count == 0
                });
                return self.or_step(heard, asked, votes);
            }
            Note::Zab(zab::Note::Elected { leader, .. }) => {
                let began = own(&|note| matches!(note, Note::Zab(zab::Note::Looking { .. })));
                let votes = self.words(machine, began, before, &|brief| {
                    brief.kind == Kind::Notification && brief.number == u32::from(leader.number())
                });
                return self.or_step(heard, began, votes);
            }
            Note::Suspected { master, .. } => return self.missed(heard, machine, &[master]),
            Note::Routed { to, epoch } => {
                by(to, &|note| matches!(*note, Note::BecameMaster { epoch: of, .. } if of == epoch))
            }
            Note::Follows { master, epoch } => {
                by(master, &|note| matches!(*note, Note::BecameMaster { epoch: of, .. } if of == epoch))
            }
            Note::SteppedDown { why: StepDown::NoQuorum, .. } => {
                let others: Vec<_> = self.config.members().iter().copied().filter(|other| *other != machine).collect();
                return self.missed(heard, machine, &others);
            }
            Note::Registry(registry::Note::Expired { worker: index, .. }) => {
                return self.missed(heard, machine, &[worker(index)]);
            }
            Note::Registry(registry::Note::Revoked { worker, lease }) => anywhere(
                &|note| matches!(*note, registry::Note::Expired { worker: of, lease: which, .. } if (of, which) == (worker, lease)),
            ),
            Note::Registry(registry::Note::ClaimLost { lease, told: true }) => anywhere(&|note| match *note {
                registry::Note::Expired { lease: of, .. } | registry::Note::Revoked { lease: of, .. } => of == lease,
                _ => false,
            }),
            Note::Registry(registry::Note::HandedOver { from, .. }) => {
                by(worker(from), &|note| matches!(note, Note::SwitchoverBegan { .. }))
            }
            Note::Registry(registry::Note::Registered { worker: index, .. }) => self.up(worker(index), before),
            Note::Sentinel(said) => return self.sentinel(heard, machine, &said),
            _ => None,
        };
        self.or_step(heard, found, Vec::new())
    }

    fn sentinel(&self, heard: &Heard, machine: MachineId, said: &sentinel::Note) -> Came {
        let before = heard.told.order;
        let own = |wanted: &dyn Fn(&Note) -> bool| self.said(before, |by, _, note| by == machine && wanted(note));
        let found = match *said {
            sentinel::Note::ObjectivelyDown { master, .. } => {
                own(&|note| matches!(*note, Note::Suspected { master: of, .. } if of == master))
            }
            sentinel::Note::Elected { epoch, .. } => {
                own(&|note| matches!(*note, Note::Sentinel(sentinel::Note::TriesFailover { epoch: of }) if of == epoch))
            }
            sentinel::Note::Selected { .. } => {
                own(&|note| matches!(note, Note::Sentinel(sentinel::Note::Elected { .. })))
            }
            sentinel::Note::Promoted { node } => {
                self.said(before, |by, _, note| by == node && matches!(note, Note::BecameMaster { .. }))
            }
            _ => None,
        };
        let agrees = |brief: &Brief| match *said {
            sentinel::Note::ObjectivelyDown { .. } => brief.count == 1,
            sentinel::Note::Elected { epoch, .. } => {
                brief.epoch == epoch && brief.number == u32::from(machine.number()) + 1
            }
            _ => false,
        };
        let words = self.words(machine, found, before, &|brief| brief.kind == Kind::MasterDown && agrees(brief));
        self.or_step(heard, found, words)
    }

    /// Returns the last matching note before event `before`.
    fn said(&self, before: u64, wanted: impl Fn(MachineId, u8, &Note) -> bool) -> Option<u64> {
        let is_it = |event: &Event<ha_lab_systems::ha::Ha>| matches!(event, Event::Note { machine, lane, note } if wanted(*machine, *lane, note));
        self.story(before).find(|told| is_it(&told.event)).map(|told| told.order)
    }

    /// Returns the first matching message from each other machine since event `since`.
    fn words(&self, machine: MachineId, since: Option<u64>, before: u64, counts: Counts<'_>) -> Vec<u64> {
        let Some(since) = since else { return Vec::new() };
        let mut heard: Vec<(MachineId, u64)> = Vec::new();
        for one in self.account.since(since).take_while(|heard| heard.told.order < before) {
            if let Event::Arrived { from, to, brief, .. } = one.told.event
                && to == machine
                && counts(&brief)
                && heard.iter().all(|(known, _)| *known != from)
            {
                heard.push((from, one.told.order));
            }
        }
        heard.into_iter().map(|(_, order)| order).collect()
    }

    /// Uses `found` as the cause, or else the step's trigger. If that is a timeout, the note takes over its cause.
    fn or_step(&self, heard: &Heard, found: Option<u64>, aside: Vec<u64>) -> Came {
        if found.is_some() {
            return Came { aside, ..Came::by(CauseKind::Did, found) };
        }
        if heard.cause.is_none() {
            return Came::earlier(CauseKind::Did);
        }
        let step = self.step(heard);
        if let Some(fired) = step.and_then(|step| self.find(step))
            && let Event::Fired { timer, .. } = fired.told.event
            && Wait::of(timer) == Wait::Patience
        {
            return self.came(&fired);
        }
        Came::by(CauseKind::Did, step)
    }
}
