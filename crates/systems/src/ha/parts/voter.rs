//! The voter: monitors the master, votes in elections, grants leases, and records the in-sync set.
//!
//! Data nodes and the witness vote by the same rules. A vote is on disk before the reply is sent.

use std::collections::VecDeque;

use ha_lab_sim::{LocalTime, MachineId, Outbox, Ticket};
use serde::Serialize;

use crate::ha::config::{Config, Decision};
use crate::ha::decision::{self, Explain as _, Reason, Role};
use crate::ha::message::{InSync, Message, Pos, Timer};
use crate::ha::note::Note;
use crate::ha::parts::detector::Detector;
use crate::ha::parts::durable::{Durable, Write};
use crate::ha::products::hooks;
use crate::ha::system::Ha;
use crate::ha::topic::Topic;
use crate::ha::wait::{Query, Rule, Timeout, Wait};

/// A voter's view of the master, and its votes.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Voter {
    /// The newest epoch promised. The voter won't vote in older ones.
    pub epoch: u32,
    /// The vote in that epoch.
    pub voted_for: Option<MachineId>,
    /// The newest known in-sync set.
    pub in_sync: InSync,
    /// The current or most recent master.
    pub master: Option<MachineId>,
    /// That master's epoch.
    pub(crate) master_epoch: u32,
    /// The failure detector for the master's heartbeats.
    pub detector: Detector,
    /// Whether the voter suspects that the master is down, or has never heard from one.
    pub suspects: bool,
    /// The candidate that the voter voted for or knows to be chosen, and is waiting for. Without this wait, two
    /// candidates elected in succession would fence each other.
    pub chosen: Option<MachineId>,
    /// When the last lease that this voter granted expires, by its own clock.
    pub(crate) granted_until: LocalTime,
    /// The epoch of the master that got that lease, or 0 if it is unknown.
    pub(crate) granted_epoch: u32,
    /// Bit *i*: data node *i* may be master, because the voter has heard from it as master or voted for it since.
    pub(crate) may_be_master: u8,
    /// False after the disk was wiped. The voter must not vote then, because it may have forgotten an earlier vote.
    pub(crate) remembers: bool,
    /// The newest epoch whose master has announced an orderly stop.
    pub(crate) stopped_epoch: u32,
}

impl Voter {
    /// Creates a voter from its disk. Its failure detector starts with its first step.
    pub fn new(durable: &Durable) -> Self {
        Self {
            epoch: durable.epoch,
            voted_for: durable.voted_for,
            in_sync: durable.in_sync,
            master: None,
            master_epoch: 0,
            detector: Detector::default(),
            suspects: true,
            chosen: None,
            granted_until: LocalTime::default(),
            granted_epoch: 0,
            may_be_master: u8::MAX,
            remembers: durable.provisioned,
            stopped_epoch: 0,
        }
    }

    /// Decides whether to grant a candidate's vote request.
    pub(crate) fn consider(
        &self,
        config: &Config,
        candidate: MachineId,
        request: VoteRequest,
        me: Respondent,
    ) -> Refusal {
        let member = config.layout.data_index(candidate).is_some_and(|index| self.in_sync.has(index));
        // The current master has returned as a candidate, or has handed over to this candidate.
        let gave_up =
            self.master == Some(candidate) || (request.handover != 0 && request.handover == self.master_epoch);
        if !self.remembers {
            Refusal::Amnesia
        } else if me.busy {
            Refusal::Leads
        } else if !self.suspects && !gave_up {
            Refusal::HearsMaster
        } else if self.chosen.is_some_and(|chosen| chosen != candidate) {
            Refusal::Waits
        } else if request.epoch < self.epoch
            || (request.epoch == self.epoch && self.voted_for.is_some_and(|voted| voted != candidate))
        {
            Refusal::AlreadyVoted
        } else if !me.yields && me.last.is_some_and(|own_last| own_last > request.last) {
            Refusal::BehindMe
        } else if config.agrees_in_sync() && !member {
            Refusal::NotInSync
        } else {
            Refusal::None
        }
    }

    /// Returns what has to happen before this voter gives up the master or the candidate that it waits for.
    pub(in crate::ha) fn wait_for_timeout(&self, query: Query<'_>) -> Wait {
        let Some(awaited) = self.chosen.or(self.master.filter(|_| !self.suspects)) else { return Wait::NOTHING };
        Wait::each([Wait::Silence(awaited), query.timer(Timeout::Detection, Timer::Silence)])
    }

    /// Returns what has to happen before this voter grants a vote, given its answer now.
    pub(in crate::ha) fn wait_for_vote(&self, refusal: Refusal, query: Query<'_>) -> Wait {
        match refusal {
            Refusal::None | Refusal::AlreadyVoted => Wait::Disk,
            Refusal::HearsMaster | Refusal::Waits => self.wait_for_timeout(query),
            Refusal::Amnesia => Wait::Rule(Rule::NoData),
            Refusal::BehindMe | Refusal::NotInSync | Refusal::Leads => Wait::NEVER,
        }
    }
}

/// A vote request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct VoteRequest {
    /// The epoch.
    pub epoch: u32,
    /// The end of the candidate's log.
    pub last: Pos,
    /// The epoch of the master that handed over to the candidate, or 0 if there was no handover.
    pub handover: u32,
    /// Whether this is a pre-vote.
    pub pre: bool,
}

/// Why a voter refuses its vote.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
#[repr(u8)]
pub enum Refusal {
    /// The vote is granted.
    None = 0,
    /// The voter still hears the master.
    HearsMaster = 1,
    /// The voter has already voted in this epoch or a newer one.
    AlreadyVoted = 2,
    /// The voter's log is more up to date than the candidate's.
    BehindMe = 3,
    /// The candidate is not in the agreed in-sync set.
    NotInSync = 4,
    /// The voter has lost its disk, and with it the record of its votes.
    Amnesia = 5,
    /// The voter is master itself, or is being promoted.
    Leads = 6,
    /// The voter has voted for another candidate, and is waiting for its promotion.
    Waits = 7,
}

/// The state of the voter's node that affects a vote.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Respondent {
    /// The end of the node's log. `None` for a witness, and for a node whose log doesn't count.
    pub last: Option<Pos>,
    /// Whether the node is master or is being promoted.
    pub busy: bool,
    /// Whether the node is never promoted. It then doesn't refuse a candidate with an older log, or no node might ever
    /// win.
    pub yields: bool,
}

impl VoteRequest {
    /// Returns the pre-vote of a candidate that has tried until its epoch is the newest.
    pub(in crate::ha) fn of_newest_epoch(last: Pos) -> Self {
        Self { epoch: u32::MAX, last, handover: 0, pre: true }
    }
}

impl Config {
    /// Whether the voters' majority decides.
    pub fn votes(&self) -> bool {
        self.nodes.decision == Decision::Majority
    }

    /// Whether heartbeats must be answered: to renew a lease, or so that a master notices that it is alone and can
    /// fence its peers or reject writes.
    pub(crate) fn answers_heartbeats(&self) -> bool {
        self.nodes.fencing.lease.is_some()
            || self.duels()
            || self.min_replicas().is_some()
            || hooks::tracks_members(self)
    }

    /// Whether nodes decide alone and have STONITH, so that each fences the other when it goes silent.
    pub(crate) fn duels(&self) -> bool {
        self.nodes.fencing.stonith.is_some() && matches!(self.nodes.decision, Decision::Alone { .. })
    }
}

/// What to do once a write is durable.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum AfterSync {
    /// Mark the log as on disk up to this index.
    Log(u32),
    /// Send this on the connection with the machine.
    Stream(MachineId, Message),
    /// Send this as a datagram.
    Datagram(MachineId, Message),
    /// Count the node's own vote in this epoch.
    OwnVote(u32),
    /// Count the node's own record of this in-sync set.
    OwnRecord(InSync),
    /// The copied data is on disk, so the node may vote again.
    Remembers,
    /// Writes that failed earlier are now on disk up to this index.
    Recovered(u32),
}

/// Disk writes in flight, each with the action that waits for it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct PendingWrites(VecDeque<(Ticket, AfterSync)>);

impl PendingWrites {
    /// Starts a write, and schedules `then` for when it is durable.
    pub fn persist(&mut self, write: Write, then: AfterSync, out: &mut Outbox<Ha>) {
        let ticket = out.persist(write);
        self.0.push_back((ticket, then));
    }

    /// Schedules `then` for when the last write is durable. Returns it for immediate use if no write is in flight.
    pub(crate) fn after_last(&mut self, then: AfterSync) -> Option<AfterSync> {
        match self.0.back() {
            Some(&(ticket, _)) => {
                self.0.push_back((ticket, then));
                None
            }
            None => Some(then),
        }
    }

    /// Removes and returns the next action that waited for a write up to `ticket`.
    pub fn synced(&mut self, ticket: Ticket) -> Option<AfterSync> {
        self.0.pop_front_if(|(waiting, _)| *waiting <= ticket).map(|(_, then)| then)
    }

    /// Drops the actions that waited for a failed write.
    pub fn failed(&mut self, ticket: Ticket) {
        self.0.retain(|(waiting, _)| *waiting != ticket);
    }

    /// Limits the writes in flight to `index`, after the log was truncated or a write failed.
    pub(crate) fn truncate_log(&mut self, index: u32) {
        for (_, then) in &mut self.0 {
            if let AfterSync::Log(upto) | AfterSync::Recovered(upto) = then {
                *upto = (*upto).min(index);
            }
        }
    }
}

impl Voter {
    /// Records a heartbeat or another sign of life from a master. Returns true if the master is new.
    pub fn hear(
        &mut self,
        config: &Config,
        now: LocalTime,
        master: MachineId,
        epoch: u32,
        pending: &mut PendingWrites,
        out: &mut Outbox<Ha>,
    ) -> bool {
        let is_new_master = self.master != Some(master) || self.master_epoch != epoch;
        if is_new_master {
            self.detector = Detector::new(now);
        } else {
            self.detector.hear(now, &config.nodes.detection);
            if self.suspects {
                out.note(Note::Trusted { master });
            }
        }
        if let (true, Some(index)) = (is_new_master, config.layout.data_index(master)) {
            // This master has fenced the earlier ones, unless it has itself been replaced.
            let others = if epoch >= self.epoch { 0 } else { self.may_be_master };
            self.may_be_master = others | 1 << index;
        }
        self.master = Some(master);
        self.master_epoch = epoch;
        self.suspects = false;
        self.chosen = None;
        if epoch > self.epoch {
            self.epoch = epoch;
            self.voted_for = Some(master);
            pending.persist(Write::Promise { epoch, voted_for: Some(master) }, AfterSync::Log(0), out);
        }
        let limit = self.detector.limit_us(&config.nodes.detection);
        out.set_timer(Timer::Silence, limit, limit);
        out.cancel_timer(Timer::Canvass);
        is_new_master
    }

    /// Handles a master's announcement that it has stopped. Returns false if that isn't the master this voter follows.
    pub(in crate::ha) fn master_stops(
        &mut self,
        config: &Config,
        master: MachineId,
        epoch: u32,
        out: &mut Outbox<Ha>,
    ) -> bool {
        // After a vote in a newer epoch the announcement is out of date: the sender may have been elected again.
        let is_current = self.master == Some(master) && (self.master_epoch, self.epoch) == (epoch, epoch);
        let Some(index) = config.layout.data_index(master).filter(|_| is_current) else { return false };
        self.stopped_epoch = epoch;
        self.suspects = true;
        self.may_be_master &= !(1 << index);
        if self.granted_epoch == epoch {
            self.granted_until = LocalTime::default();
        }
        out.cancel_timer(Timer::Silence);
        out.note(Note::MasterStopped { master });
        out.means(|| (decision::Decision::Implied(Role::Suspects), vec![Reason::Input]));
        true
    }

    /// Whether the last master that it followed has announced an orderly stop.
    pub(crate) fn master_has_stopped(&self) -> bool {
        self.stopped_epoch != 0 && self.stopped_epoch == self.master_epoch
    }

    /// Waits one failure detection timeout for `chosen` to become master.
    pub(crate) fn give_time(&mut self, config: &Config, chosen: MachineId, out: &mut Outbox<Ha>) {
        self.chosen = Some(chosen);
        // A node that decides alone first waits out its election window. Campaigning before that ends would raise the epoch
        // and depose it, again and again.
        let election_us = match config.nodes.decision {
            Decision::Alone { canvass_us } => canvass_us + config.nodes.detection.heartbeat_us,
            _ => 0,
        };
        let limit = self.detector.limit_us(&config.nodes.detection).max(election_us);
        out.set_timer(Timer::Silence, limit, limit);
        out.cancel_timer(Timer::Canvass);
    }

    /// Reports the failure detector's timeout, before it is handled.
    pub(in crate::ha) fn explain_timeout(&self, config: &Config, now: LocalTime, out: &mut Outbox<Ha>) {
        use decision::Decision as D;
        out.decides(|| {
            let silent =
                self.master.into_iter().chain(self.chosen).map(|it| Reason::Silence(it, Topic::Heartbeat, None));
            // A product's rules can set the timer again, so it isn't the whole silence.
            let waited = Reason::Waited(now.since(self.detector.heard_at()));
            let (decision, timer) = match self.master.filter(|_| self.chosen.is_none()) {
                Some(master) if let Some(decision) = hooks::decision_on_silence(config, master) => (decision, waited),
                Some(_) => (D::MissesHeartbeat, Reason::Timer),
                None => (D::MissesMaster, Reason::Timer),
            };
            (decision, silent.chain([timer]).collect())
        });
    }

    /// Handles the failure detector's timeout.
    pub fn suspect(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        self.suspects = true;
        if self.chosen.take().is_some() {
            return; // the chosen node didn't become master, so there is no new failure to report
        }
        let silent_us = now.since(self.detector.heard_at());
        out.note(match self.master {
            Some(master) => Note::Suspected { master, silent_us },
            None => Note::NoMaster { silent_us },
        });
    }

    /// Answers a vote request. A vote is on disk before the reply is sent.
    #[expect(clippy::too_many_arguments, reason = "a vote depends on the request, the candidate and the voter's state")]
    pub fn answer(
        &mut self,
        config: &Config,
        now: LocalTime,
        candidate: MachineId,
        request: VoteRequest,
        me: Respondent,
        pending: &mut PendingWrites,
        out: &mut Outbox<Ha>,
    ) {
        let why = self.consider(config, candidate, request, me);
        if !request.pre {
            out.note(Note::Voted { candidate, epoch: request.epoch, why });
        }
        let ballot = |voter: &Self| Message::Ballot {
            epoch: request.epoch,
            pre: request.pre,
            why,
            promised: voter.epoch,
            last: me.last,
            lease_left_us: voter.lease_left_us(now),
            in_sync: voter.in_sync,
            may_be_master: voter.may_be_master,
        };
        if why == Refusal::None && !request.pre {
            if request.handover != 0 && request.handover == self.granted_epoch {
                self.granted_until = LocalTime::default(); // the holder has released the lease
            }
            if let Some(index) = config.layout.data_index(candidate) {
                self.may_be_master |= 1 << index;
            }
            self.epoch = request.epoch;
            self.voted_for = Some(candidate);
            let promise = Write::Promise { epoch: request.epoch, voted_for: Some(candidate) };
            let answer = AfterSync::Datagram(candidate, ballot(self));
            pending.persist(promise, answer, out);
            self.give_time(config, candidate, out);
        } else {
            out.datagram(candidate, ballot(self));
        }
    }

    /// Records an in-sync set for the master, and confirms once it is on disk.
    pub fn record(
        &mut self,
        master: MachineId,
        epoch: u32,
        set: InSync,
        pending: &mut PendingWrites,
        out: &mut Outbox<Ha>,
    ) {
        // Write a known set again: the reply may have been lost, or the set may not be on this disk.
        if epoch >= self.epoch && set >= self.in_sync {
            self.in_sync = set;
            // A voter that lost its disk learns the set, but its confirmation doesn't count yet.
            let confirmation = AfterSync::Stream(master, Message::InSyncRecorded { epoch, set });
            let then = if self.remembers { confirmation } else { AfterSync::Log(0) };
            pending.persist(Write::InSync(set), then, out);
        }
    }

    /// Whether a voter whose disk was wiped may vote again once it has the data. It must also know the in-sync set,
    /// because it may be the only surviving voter that recorded it. Otherwise a majority could elect a node without
    /// knowing that the master had continued alone.
    pub(crate) fn may_remember(&self, config: &Config) -> bool {
        !config.agrees_in_sync() || self.in_sync.epoch > 0
    }
}
