//! The witness: a voter without data, which gives an even number of data nodes an odd number of votes.

use std::rc::Rc;

use ha_lab_sim::{Input, LocalTime, MachineId, Outbox, Rng};

use crate::ha::config::Config;
use crate::ha::inspect::Role;
use crate::ha::message::{Message, Pos, Timer};
use crate::ha::note::{Note, Stale};
use crate::ha::parts::durable::Durable;
use crate::ha::parts::voter::{AfterSync, PendingWrites, Refusal, Respondent, VoteRequest, Voter};
use crate::ha::program::Program;
use crate::ha::system::Ha;
use crate::ha::wait::{Goal, Query, Wait};

/// A voter without data.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Witness {
    config: Rc<Config>,
    voter: Voter,
    pending: PendingWrites,
    /// The last rejection that was logged: sender and epoch.
    refused: Option<(MachineId, u32)>,
}

impl Witness {
    pub(in crate::ha) fn new(config: Rc<Config>, durable: &Durable) -> Self {
        Self { config, voter: Voter::new(durable), pending: PendingWrites::default(), refused: None }
    }

    /// Returns the witness's view of the master, and its votes.
    pub fn voter(&self) -> &Voter {
        &self.voter
    }

    /// Returns how the witness would answer a vote request now, for inspection.
    pub(crate) fn would_say(&self, candidate: MachineId, request: VoteRequest) -> Refusal {
        self.voter.consider(&self.config, candidate, request, Respondent { last: None, busy: false, yields: false })
    }

    fn message(&mut self, now: LocalTime, from: MachineId, body: &Message, out: &mut Outbox<Ha>) {
        match *body {
            Message::Heartbeat { epoch, open: false, .. } if epoch >= self.voter.epoch => {
                self.voter.give_time(&self.config, from, out);
            }
            Message::Heartbeat { open: false, .. } => {}
            // The stop announcement overtook this heartbeat.
            Message::Heartbeat { epoch, .. } if epoch == self.voter.stopped_epoch => {}
            Message::Stopping { epoch } => _ = self.voter.master_stops(&self.config, from, epoch, out),
            Message::Heartbeat { epoch, round, .. } => {
                if epoch < self.voter.epoch {
                    // A vote for a newer candidate is binding in every configuration.
                    if self.config.nodes.fencing.epochs {
                        let newest = self.voter.epoch;
                        if self.refused.replace((from, epoch)) != Some((from, epoch)) {
                            out.note(Note::StaleRefused { from, epoch, newest, what: Stale::Heartbeat });
                        }
                        out.datagram(from, Message::AppendRefused { epoch: newest, last: Pos::default(), base: 0 });
                    }
                    return;
                }
                self.voter.hear(&self.config, now, from, epoch, &mut self.pending, out);
                if self.config.nodes.fencing.lease.is_some() {
                    let granted = self.voter.grant_lease(&self.config, now, epoch);
                    out.datagram(from, Message::HeartbeatReply { epoch, round, granted });
                }
            }
            Message::Canvass { epoch, last, handover, pre } => {
                let request = VoteRequest { epoch, last, handover, pre };
                let me = Respondent { last: None, busy: false, yields: false };
                self.voter.answer(&self.config, now, from, request, me, &mut self.pending, out);
            }
            Message::SetInSync { epoch, set } => self.voter.record(from, epoch, set, &mut self.pending, out),
            _ => {}
        }
    }
}

impl Program for Witness {
    fn step(&mut self, now: LocalTime, input: Input<Ha>, first: bool, _: &mut Rng, out: &mut Outbox<Ha>) {
        match input {
            Input::Start if first && !self.config.cold_start => {
                let master = self.config.layout.data[0];
                self.voter.hear(&self.config, now, master, self.voter.epoch, &mut self.pending, out);
                self.voter.grant_lease(&self.config, now, self.voter.epoch);
            }
            Input::Start => self.voter.forget_grant(&self.config, now),
            Input::Message { from, body, .. } => self.message(now, from, &body, out),
            Input::Timer(Timer::Silence) => self.voter.suspect(now, out),
            Input::Synced(ticket) => {
                while let Some(action) = self.pending.synced(ticket) {
                    match action {
                        AfterSync::Stream(to, message) => out.stream(to, message),
                        AfterSync::Datagram(to, message) => out.datagram(to, message),
                        AfterSync::Log(_)
                        | AfterSync::OwnVote(_)
                        | AfterSync::OwnRecord(_)
                        | AfterSync::Remembers
                        | AfterSync::Recovered(_) => {}
                    }
                }
            }
            Input::WriteFailed(ticket) => {
                self.pending.failed(ticket);
                out.note(Note::DiskFailed);
            }
            Input::Timer(_) | Input::Opened { .. } | Input::Closed { .. } | Input::Command(_) => {}
        }
    }

    fn reconfigure(&mut self, config: Rc<Config>, _: LocalTime) {
        self.config = config;
    }

    fn role(&self) -> Role {
        Role::Witness
    }

    fn epoch(&self) -> u32 {
        self.voter.epoch
    }

    fn countdown(&self) -> Option<Timer> {
        Some(Timer::Silence)
    }

    fn wait(&self, query: Query<'_>) -> Wait {
        let Goal::Vote(candidate, last) = query.goal else { return Wait::NOTHING };
        self.voter.wait_for_vote(self.would_say(candidate, VoteRequest::of_newest_epoch(last)), query)
    }
}
