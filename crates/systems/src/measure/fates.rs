//! Follows each request from machine to machine, and records where it failed.
//!
//! A request has failed if it isn't served within the client timeout, as in the status. Probes count only under a light load.
//!
//! A traced message has its request's number, but not its client group. Requests with the same number are told apart by where they
//! are. Two that are on the same machine may be swapped, which changes no count.

use std::collections::VecDeque;

use ha_lab_sim::{Event, Fault, MachineId, Micros, SimTime, Status};

use super::status::is_light_load;
use crate::ha::action::USUAL;
use crate::ha::message::{Brief, Command, Kind, OpKind, RequestId};
use crate::ha::note::{Note, Outcome};
use crate::ha::service::{self, Failure};
use crate::ha::{Config, Ha};

/// The number of failed requests that are kept.
const KEPT: usize = 64;

/// What happened to a request at its last machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ending {
    /// It was sent there, and didn't arrive.
    Undelivered,
    /// It arrived, and got no answer in time.
    Unanswered,
    /// It was answered, and the answer didn't get back in time.
    AnswerLost,
    /// The machine said that it isn't the master.
    NotMaster,
    /// The machine rejected it. Only a service's trace has the reason.
    Rejected(Option<Failure>),
}

impl Ending {
    /// Whether the machine answered with an error.
    pub fn is_error(self) -> bool {
        matches!(self, Self::NotMaster | Self::Rejected(_))
    }
}

/// Where and how a request failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Fate {
    /// The machine that rejected the request or refused its connection, or else the one that it spent most of its time on.
    pub machine: MachineId,
    /// The machine that sent it there. It is the same machine if the request had come back from a call, or never left its client.
    pub sender: MachineId,
    /// What happened there.
    pub ending: Ending,
}

/// A request that has failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FailedRequest {
    /// When it was first sent.
    pub sent: SimTime,
    /// When it ended or timed out.
    pub failed: SimTime,
    /// Whether it is a read.
    pub is_read: bool,
    /// Where and how it failed.
    pub fate: Fate,
}

/// A request in flight.
#[derive(Clone, Copy, Debug)]
struct Request {
    sent: SimTime,
    is_read: bool,
    /// The machines that it has been sent to, as a bit set.
    visited: u64,
    /// Its fate if nothing else happens, and since when.
    current: (Fate, SimTime),
    /// The earlier state that lasted longest, and for how long.
    longest: (Fate, Micros),
}

impl Request {
    fn move_to(&mut self, now: SimTime, fate: Fate) {
        let (left, since) = std::mem::replace(&mut self.current, (fate, now));
        if now.since(since) >= self.longest.1 {
            self.longest = (left, now.since(since));
        }
        self.visited |= 1 << fate.machine.index();
    }

    fn fail(&self, failed: SimTime) -> FailedRequest {
        let (mut last, since) = self.current;
        // Outside a service, nothing else shows that the client's own overload protection has rejected it.
        if failed == self.sent && last.ending == Ending::Unanswered {
            last.ending = Ending::Rejected(None);
        }
        let fate = if last.ending.is_error() || failed.since(since) >= self.longest.1 { last } else { self.longest.0 };
        FailedRequest { sent: self.sent, failed, is_read: self.is_read, fate }
    }
}

/// The requests or the probes of one client group, from the oldest one in flight. The client timeout bounds them.
#[derive(Clone, Debug, Default)]
struct Stream {
    first_ordinal: u32,
    requests: VecDeque<Option<Request>>,
}

impl Stream {
    fn slot(&mut self, ordinal: u32) -> Option<&mut Option<Request>> {
        self.requests.get_mut(ordinal.checked_sub(self.first_ordinal)? as usize)
    }
}

/// Records the fates of the latest requests that failed.
#[derive(Clone, Debug)]
pub struct FateRecorder {
    timeout_us: Micros,
    mean_gap_us: Option<Micros>,
    read_permille: u32,
    load_permille: u32,
    /// Each client group, with its requests and its probes.
    groups: Vec<(MachineId, [Stream; 2])>,
    failed: VecDeque<FailedRequest>,
}

impl FateRecorder {
    pub(super) fn new(config: &Config) -> Self {
        Self {
            timeout_us: config.clients.timeout_us,
            mean_gap_us: config.clients.mean_gap_us,
            read_permille: config.clients.read_permille,
            load_permille: USUAL,
            groups: config.layout.clients.iter().map(|machine| (*machine, Default::default())).collect(),
            failed: VecDeque::new(),
        }
    }

    /// Returns the latest requests that failed, oldest first.
    pub fn failed(&self) -> &VecDeque<FailedRequest> {
        &self.failed
    }

    /// Returns the requests that have been stuck for a quarter of the client timeout, as if they failed now.
    pub fn stuck(&self, now: SimTime) -> Vec<FailedRequest> {
        let requests =
            self.groups.iter().flat_map(|(_, streams)| streams).flat_map(|stream| stream.requests.iter().flatten());
        requests
            .filter(|request| 4 * now.since(request.current.1) > self.timeout_us)
            .map(|request| request.fail(now))
            .collect()
    }

    #[inline]
    pub(super) fn event(&mut self, at: SimTime, event: &Event<Ha>) {
        match *event {
            Event::Sent { from, to, ref brief, .. } => self.sent(at, from, to, brief),
            Event::Arrived { from, to, ref brief, .. } => self.arrived(at, from, to, brief),
            Event::Note { note: Note::Issued { id, kind, .. }, .. } if id.own().is_none() => self.issued(at, id, kind),
            Event::Note { note: Note::Finished { id, outcome, .. }, .. } => {
                self.expire(at);
                let request = self.slot(id).and_then(Option::take).filter(|_| outcome != Outcome::Done);
                self.failed.extend(request.map(|request| request.fail(at)));
            }
            Event::Note { machine, note: Note::Service(service::Note::Rejected { id, why }), .. } => {
                if let Some(Some(request)) = self.slot(id) {
                    request.move_to(at, Fate { machine, sender: machine, ending: Ending::Rejected(Some(why)) });
                }
            }
            Event::Machine { machine, status, .. } if status != Status::Up => {
                if let Some((_, streams)) = self.groups.iter_mut().find(|(group, _)| *group == machine) {
                    *streams = Default::default();
                }
            }
            Event::Fault { fault: Fault::Command(_, Command::Load(permille)), .. } => self.load_permille = permille,
            _ => {}
        }
    }

    fn slot(&mut self, id: RequestId) -> Option<&mut Option<Request>> {
        self.groups.get_mut(usize::from(id.client_group))?.1[usize::from(id.is_probe)].slot(id.ordinal)
    }

    fn issued(&mut self, now: SimTime, id: RequestId, kind: OpKind) {
        self.expire(now);
        let is_read = kind == OpKind::Read;
        let is_used = self.read_permille != if is_read { 0 } else { 1_000 };
        let permille = u64::from(self.load_permille) * self.groups.len() as u64;
        let counts = !id.is_probe || is_used && is_light_load(self.mean_gap_us, permille);
        let (machine, streams) = &mut self.groups[usize::from(id.client_group)];
        let stream = &mut streams[usize::from(id.is_probe)];
        if stream.requests.is_empty() {
            stream.first_ordinal = id.ordinal;
        }
        let fate = Fate { machine: *machine, sender: *machine, ending: Ending::Unanswered };
        let request =
            Request { sent: now, is_read, visited: 1 << machine.index(), current: (fate, now), longest: (fate, 0) };
        stream.requests.push_back(counts.then_some(request));
    }

    /// Records the requests that have timed out, and forgets the oldest failures.
    fn expire(&mut self, now: SimTime) {
        let timeout_us = self.timeout_us;
        for stream in self.groups.iter_mut().flat_map(|(_, streams)| streams) {
            while let Some(slot) =
                stream.requests.pop_front_if(|slot| slot.is_none_or(|it| now.since(it.sent) > timeout_us))
            {
                stream.first_ordinal += 1;
                self.failed.extend(slot.map(|request| request.fail(request.sent.after(timeout_us))));
            }
        }
        while self.failed.len() > KEPT {
            self.failed.pop_front();
        }
    }

    /// Returns the requests in flight that a message may belong to.
    fn with_number(&mut self, brief: &Brief) -> impl Iterator<Item = &mut Request> {
        self.groups
            .iter_mut()
            .filter_map(|(_, streams)| streams[usize::from(brief.is_probe)].slot(brief.number)?.as_mut())
    }

    fn sent(&mut self, now: SimTime, from: MachineId, to: MachineId, brief: &Brief) {
        let is_here =
            |request: &Request| (request.current.0.machine, request.current.0.ending) == (from, Ending::Unanswered);
        let answer = |ending| Fate { machine: from, sender: to, ending };
        let fate = match brief.kind {
            Kind::ReadRequest | Kind::WriteRequest => Fate { machine: to, sender: from, ending: Ending::Undelivered },
            Kind::Done | Kind::Miss => answer(Ending::AnswerLost),
            Kind::NotMaster => answer(Ending::NotMaster),
            Kind::Failed => answer(Ending::Rejected(None)),
            _ => return,
        };
        // A machine that passes an error on, or gives up waiting, isn't where the request failed. A retry starts further back.
        let requests = self.with_number(brief).filter(|request| {
            request.visited >> fate.sender.index() & 1 == 1 && (is_here(request) || !fate.ending.is_error())
        });
        if let Some(request) = requests.min_by_key(|request| (!is_here(request), request.current.1)) {
            request.move_to(now, fate);
        } else if brief.kind == Kind::Failed {
            // A refused call takes less time than the work before it, but it is why the request failed.
            let is_refused = |fate: Fate| (fate.sender, fate.ending) == (from, Ending::Undelivered);
            if let Some(request) = self.with_number(brief).find(|request| is_refused(request.current.0)) {
                request.longest.1 = 0;
            }
        }
    }

    fn arrived(&mut self, now: SimTime, from: MachineId, to: MachineId, brief: &Brief) {
        let (in_flight, sender) = match brief.kind {
            Kind::ReadRequest | Kind::WriteRequest => {
                (Fate { machine: to, sender: from, ending: Ending::Undelivered }, from)
            }
            Kind::Done | Kind::Miss => (Fate { machine: from, sender: to, ending: Ending::AnswerLost }, to),
            _ => return,
        };
        if let Some(request) = self.with_number(brief).find(|request| request.current.0 == in_flight) {
            request.move_to(now, Fate { machine: to, sender, ending: Ending::Unanswered });
        }
    }
}
