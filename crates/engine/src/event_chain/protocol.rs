//! Protocol-specific causes that go beyond the last message: a majority of votes, a manager's decision, or an earlier
//! step of the same failover.

use ha_lab_sim::{Event, MachineId};
use ha_lab_systems::ha::ingress::VrrpTimer;
use ha_lab_systems::ha::manager::{registry, zab};
use ha_lab_systems::ha::message::{Brief, Detail, Kind, Timer};
use ha_lab_systems::ha::note::{Note, StepDown};
use ha_lab_systems::ha::{Ha, sentinel, service};

use super::CauseKind;
use super::direct::TimerKind;
use super::walk::{Link, Walk};
use super::window::Replayed;

/// A predicate that selects the messages, such as votes, that contribute to a note.
type MessageFilter<'a> = &'a dyn Fn(&Brief) -> bool;

impl Walk<'_> {
    /// Returns the cause of a note that a machine emitted in one of its lanes.
    pub(super) fn note_cause(&self, replayed: &Replayed, (machine, lane): (MachineId, u8), note: &Note) -> Link {
        let before = replayed.record.order;
        let own_note = |predicate: &dyn Fn(&Note) -> bool| {
            self.last_note(before, |by, in_lane, note| (by, in_lane) == (machine, lane) && predicate(note))
        };
        let by = |emitter: MachineId, predicate: &dyn Fn(&Note) -> bool| {
            self.last_note(before, |by, _, note| by == emitter && predicate(note))
        };
        let registry_note = |predicate: &dyn Fn(&registry::Note) -> bool| {
            self.last_note(before, |_, _, note| matches!(note, Note::Registry(note) if predicate(note)))
        };
        let worker = |index: u8| self.config.layout.data[usize::from(index)];
        let found = match *note {
            Note::Issued { .. } => return Link::end(CauseKind::Request),
            Note::BecameMaster { epoch, .. } => own_note(
                &|note| matches!(*note, Note::Fenced { epoch: noted, .. } | Note::Decided { epoch: noted, .. } if noted == epoch),
            ),
            Note::Decided { epoch, .. }
                if self.config.cluster().is_some() && self.config.layout.data.contains(&machine) =>
            {
                registry_note(&|note| match *note {
                    registry::Note::Assigned { shard, token, .. } | registry::Note::HandedOver { shard, token, .. } => {
                        (shard, token) == (lane, epoch)
                    }
                    _ => false,
                })
            }
            Note::Decided { epoch, .. } => {
                let candidacy = own_note(&|note| match *note {
                    Note::Canvassing { epoch: noted, .. } => noted == epoch,
                    Note::Zab(zab::Note::Elected { leader, .. }) => leader == machine,
                    _ => false,
                });
                let votes = self.messages_since(machine, candidacy, before, &|brief| {
                    brief.kind == Kind::VoteGranted && brief.epoch == epoch && !brief.is_pre_vote()
                });
                return self.or_step(replayed, candidacy, votes);
            }
            Note::Zab(zab::Note::Elected { leader, .. }) => {
                let election_start = own_note(&|note| matches!(note, Note::Zab(zab::Note::Looking { .. })));
                let votes = self.messages_since(machine, election_start, before, &|brief| {
                    brief.kind == Kind::Notification && brief.number == u32::from(leader.number())
                });
                return self.or_step(replayed, election_start, votes);
            }
            Note::Suspected { master, .. } => return self.silence_cause(replayed, machine, &[master]),
            Note::Routed { to, epoch } => {
                by(to, &|note| matches!(*note, Note::BecameMaster { epoch: noted, .. } if noted == epoch))
            }
            Note::Follows { master, epoch } => {
                by(master, &|note| matches!(*note, Note::BecameMaster { epoch: noted, .. } if noted == epoch))
            }
            Note::SteppedDown { why: StepDown::NoQuorum, .. } => {
                let others: Vec<_> = self.config.members().iter().copied().filter(|other| *other != machine).collect();
                return self.silence_cause(replayed, machine, &others);
            }
            Note::Registry(registry::Note::Expired { worker: index, .. }) => {
                return self.silence_cause(replayed, machine, &[worker(index)]);
            }
            Note::Registry(registry::Note::Revoked { worker, lease }) => registry_note(
                &|note| matches!(*note, registry::Note::Expired { worker: id, lease: expired, .. } if (id, expired) == (worker, lease)),
            ),
            Note::Registry(registry::Note::LeaseLost { lease, told: true }) => registry_note(&|note| match *note {
                registry::Note::Expired { lease: noted, .. } | registry::Note::Revoked { lease: noted, .. } => {
                    noted == lease
                }
                _ => false,
            }),
            Note::Registry(registry::Note::HandedOver { from, .. }) => {
                by(worker(from), &|note| matches!(note, Note::SwitchoverBegan { .. }))
            }
            Note::Registry(registry::Note::Registered { worker: index, .. }) => self.up(worker(index), before),
            Note::Service(service::Note::Vrrp { .. }) if self.ran_script(replayed) => {
                own_note(&|note| matches!(note, Note::Service(service::Note::Program { .. })))
            }
            // The request that finds the queue full is not what has filled it.
            Note::QueueFull { .. } if self.config.is_service() => self.unrepaired_fault(&[], before),
            Note::Kubernetes(emitted) => return self.kubernetes_cause(replayed, machine, emitted),
            Note::Sentinel(emitted) => return self.sentinel(replayed, machine, &emitted),
            _ => None,
        };
        self.or_step(replayed, found, Vec::new())
    }

    /// Returns the end of the last lease, if a message was sent because a candidate's poll found it free.
    pub(super) fn found_free_lease(&self, sent: &Replayed) -> Option<u64> {
        let trigger = self.find(sent.cause?)?.record;
        let is_poll = matches!(trigger.event, Event::Fired { timer: Timer::Registry(registry::Timer::Look), .. });
        let is_vacancy = |_, _, note: &Note| matches!(note, Note::Registry(registry::Note::Vacant { .. }));
        is_poll.then(|| self.last_note(trigger.order, is_vacancy)).flatten()
    }

    /// Whether an event was caused by a run of keepalived's tracked script.
    fn ran_script(&self, replayed: &Replayed) -> bool {
        let trigger = replayed.cause.and_then(|cause| self.find(cause));
        trigger.is_some_and(|it| matches!(it.record.event, Event::Fired { timer: Timer::Vrrp(VrrpTimer::Script), .. }))
    }

    fn sentinel(&self, replayed: &Replayed, machine: MachineId, emitted: &sentinel::Note) -> Link {
        let before = replayed.record.order;
        let own_note =
            |predicate: &dyn Fn(&Note) -> bool| self.last_note(before, |by, _, note| by == machine && predicate(note));
        let found = match *emitted {
            sentinel::Note::ObjectivelyDown { master, .. } => {
                own_note(&|note| matches!(*note, Note::Suspected { master: noted, .. } if noted == master))
            }
            sentinel::Note::Elected { epoch, .. } => own_note(
                &|note| matches!(*note, Note::Sentinel(sentinel::Note::TriesFailover { epoch: noted }) if noted == epoch),
            ),
            sentinel::Note::Selected { .. } => {
                own_note(&|note| matches!(note, Note::Sentinel(sentinel::Note::Elected { .. })))
            }
            sentinel::Note::Promoted { node } => {
                self.last_note(before, |by, _, note| by == node && matches!(note, Note::BecameMaster { .. }))
            }
            _ => None,
        };
        let agrees = |brief: &Brief| match *emitted {
            sentinel::Note::ObjectivelyDown { .. } => brief.detail() == Detail::MasterIsDown,
            sentinel::Note::Elected { epoch, .. } => {
                brief.epoch == epoch && brief.number == u32::from(machine.number()) + 1
            }
            _ => false,
        };
        let messages =
            self.messages_since(machine, found, before, &|brief| brief.kind == Kind::MasterDown && agrees(brief));
        self.or_step(replayed, found, messages)
    }

    /// Returns the last matching note before event `before`.
    fn last_note(&self, before: u64, predicate: impl Fn(MachineId, u8, &Note) -> bool) -> Option<u64> {
        let is_match = |event: &Event<Ha>| matches!(event, Event::Note { machine, lane, note } if predicate(*machine, *lane, note));
        self.key_events(before).find(|record| is_match(&record.event)).map(|record| record.order)
    }

    /// Returns the first matching message from each other machine since event `since`.
    fn messages_since(
        &self,
        machine: MachineId,
        since: Option<u64>,
        before: u64,
        filter: MessageFilter<'_>,
    ) -> Vec<u64> {
        let Some(since) = since else { return Vec::new() };
        let mut senders: Vec<(MachineId, u64)> = Vec::new();
        for entry in self.window.since(since).take_while(|replayed| replayed.record.order < before) {
            if let Event::Arrived { from, to, brief, .. } = entry.record.event
                && to == machine
                && filter(&brief)
                && senders.iter().all(|(known, _)| *known != from)
            {
                senders.push((from, entry.record.order));
            }
        }
        senders.into_iter().map(|(_, order)| order).collect()
    }

    /// Uses `found` as the cause, or else the step's trigger. If that is a timeout, the note takes over its cause.
    fn or_step(&self, replayed: &Replayed, found: Option<u64>, contributing: Vec<u64>) -> Link {
        if found.is_some() {
            return Link { contributing, ..Link::by(CauseKind::Did, found) };
        }
        if replayed.cause.is_none() {
            return Link::earlier(CauseKind::Did);
        }
        let step = self.step(replayed);
        if let Some(fired) = step.and_then(|step| self.find(step))
            && let Event::Fired { timer, .. } = fired.record.event
            && TimerKind::of(timer) == TimerKind::Timeout
        {
            return self.link_of(&fired);
        }
        Link::by(CauseKind::Did, step)
    }
}
