//! One member of the ensemble: a protocol core, the replicated state machine, and the waiting clients.
//!
//! 1. A client's write goes to the leader, which proposes it (`raft`), or to any member, which forwards it to the
//!    leader (`zab`, and `forwarding` as in etcd). Once committed, the write is applied, and the client gets its log
//!    position.
//! 2. A local read is answered from the applied state. A linearizable read first asks the core: the Raft leader
//!    confirms that it still leads (Ongaro §6.4), and a Zab member waits for a `sync`.
//! 3. A member that stops leading or serving reports the outcome of its pending writes as unknown.
//!
//! Invariants: a write is acknowledged only once it is committed, and the core's effects are carried out in order. The
//! core's events become the common trace notes where those exist, and protocol-specific ones ([`Note::Raft`],
//! [`Note::Zab`]) otherwise.
//!
//! A leader counts as master when it can commit, not when it is elected: when the entry that opens its term is on a
//! majority of disks (`raft`), or a quorum has its history (`zab`). What it writes before that can still be inherited,
//! so the metrics recorder starts its branch of the log at its election.
//!
//! The members of a cluster's manager hold no client data. Their log holds the commands of workers and balancers
//! (`registry`).
//!
//! A member whose disk was wiped no longer takes part, because it has forgotten its votes. It must be removed and added
//! again as a new server (Ongaro §4; ZooKeeper's `reconfig`).

mod checks;
mod forwarding;
mod peers;
mod raft;
mod reasons;
mod registry;
mod stall;
mod ticks;
mod view;
mod wait;
mod zab;

use std::collections::VecDeque;
use std::rc::Rc;

use forwarding::ForwardedWrite;
use ha_lab_sim::{Input, LocalTime, MachineId, Micros, Outbox, Rng, Ticket};
use raft::RaftCore;
use registry::RegistryServer;
pub use view::CoreRef;
use zab::ZabCore;

use super::config::{EnsembleConfig, Protocol};
use super::disk::MemberDisk;
use super::raft::Change;
use super::service::{Cmd, State};
use crate::ha::config::{Config, Router};
use crate::ha::inspect::Role;
use crate::ha::limits::{Limit, may_wait};
use crate::ha::manager::LogRef;
use crate::ha::message::{Answer, Command, EnsembleStatus, Message, Op, OpKind, Pos, RequestId, Timer};
use crate::ha::note::{Note, StepDown};
use crate::ha::own_value;
use crate::ha::parts::durable::{Durable, Write};
use crate::ha::parts::gray::{Gray, GrayFailure};
use crate::ha::parts::shutdown::Stop;
use crate::ha::products::{mongodb, zookeeper};
use crate::ha::program::Program;
use crate::ha::system::Ha;
use crate::ha::wait::{Query, Wait};

/// MongoDB's timing, for predictions.
pub mod mongodb_heartbeats {
    pub use crate::ha::products::mongodb::heartbeats::{HEARTBEAT_TIMEOUT_US, catch_up_us, sync_source_timeout_us};
}

const DNS_UPDATE_US: u64 = 10_000_000;

/// A member of the ensemble.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Member {
    pub(in crate::ha) config: Rc<Config>,
    pub(in crate::ha) me: MachineId,
    pub(in crate::ha) core: Core,
    /// The state machine, with all committed entries applied.
    pub(in crate::ha) state: Rc<State>,
    /// Writes that wait for their commit, oldest first.
    pub(in crate::ha) writes: VecDeque<PendingWrite>,
    /// Raft: writes that wait for a leader or were forwarded to one, oldest first.
    forwarded: VecDeque<ForwardedWrite>,
    /// Reads that wait for the core, oldest first, each with its number.
    reads: VecDeque<(u64, ClientRequest)>,
    next_read: u64,
    /// This member's leadership, if it is leader.
    pub(in crate::ha) leadership: Option<Leadership>,
    /// On a Zab leader: a membership change that waits for the new member to synchronize.
    pending_change: Option<Change>,
    /// The last leader followed, and its term or epoch.
    pub(in crate::ha) followed: Option<(MachineId, u32)>,
    /// The newest term or epoch in which this member led or followed.
    pub(in crate::ha) epoch: u32,
    /// When the leader was last heard from.
    heard_at: LocalTime,
    pub(in crate::ha) gray: Gray,
    /// etcd: whether the database has reached its quota. Writes fail, but reads and lease renewals still work.
    no_space: bool,
    /// Whether the disk was wiped, so that this member takes no part.
    outside: bool,
    /// Whether the member is shutting down, and transferring leadership first.
    pub(in crate::ha) stopping: bool,

    /// The disk with which the member restarts, once it has been written.
    admission: Option<(Ticket, Rc<MemberDisk>)>,
    /// In a cluster's manager: the state of the workers and balancers that this member serves.
    registry_server: RegistryServer,

    pub(in crate::ha) sessions: zookeeper::session::Sessions,
    pub(in crate::ha) mongodb: mongodb::Server,
}

/// The protocol.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(in crate::ha) enum Core {
    Raft(RaftCore),
    Zab(ZabCore),
}

/// The state of a member's leadership.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(in crate::ha) struct Leadership {
    /// Term or epoch.
    pub epoch: u32,
    /// The end of the inherited log.
    pub base: Pos,
    /// Whether the leader can commit, and so accepts requests.
    serves: bool,
    /// The target of a leadership transfer.
    handing_to: Option<MachineId>,
}

/// A request, and the client to reply to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(in crate::ha) struct ClientRequest {
    pub from: MachineId,
    pub id: RequestId,
    pub attempt: u8,
    pub kind: OpKind,
    pub key: u8,
}

/// A write that waits for its commit.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(in crate::ha) struct PendingWrite {
    pub request: ClientRequest,
    /// The write's log position, if this member knows it.
    at: Option<Pos>,
}

impl Core {
    /// Creates the core from a disk. Without one, it belongs to no ensemble.
    fn of(ensemble: &EnsembleConfig, me: MachineId, disk: Option<&MemberDisk>) -> (Self, Rc<State>) {
        match (ensemble.protocol, disk) {
            (Protocol::Raft(options), Some(MemberDisk::Raft(disk))) => RaftCore::core(options, me, disk),
            (Protocol::Raft(options), _) => RaftCore::outside(options, me),
            (Protocol::Zab(options), Some(MemberDisk::Zab(disk))) => ZabCore::core(options, me, disk),
            (Protocol::Zab(options), _) => ZabCore::core(options, me, &super::zab::Durable::default()),
        }
    }
}

impl Member {
    #[inline(never)]
    pub(in crate::ha) fn new(config: Rc<Config>, me: MachineId, durable: &Durable) -> Self {
        let ensemble = config.ensemble().expect("only an ensemble has members");
        let outside = durable.member.is_none();
        let (core, state) = Core::of(ensemble, me, durable.member.as_deref());
        Self {
            me,
            core,
            state,
            writes: VecDeque::new(),
            forwarded: VecDeque::new(),
            reads: VecDeque::new(),
            next_read: 0,
            leadership: None,
            pending_change: None,
            followed: None,
            epoch: 0,
            heard_at: LocalTime::default(),
            gray: Gray::new(durable),
            no_space: durable.no_space,
            outside,
            stopping: false,

            admission: None,
            sessions: zookeeper::session::Sessions::default(),
            registry_server: RegistryServer::default(),
            mongodb: mongodb::Server::default(),
            config,
        }
    }

    /// Whether a member votes, but has no data.
    pub fn is_arbiter(&self, member: MachineId) -> bool {
        matches!(&self.core, Core::Raft(core) if core.raft.config().is_arbiter(member))
    }

    pub(in crate::ha) fn raft_config(&self) -> super::raft::Config {
        match self.options().protocol {
            Protocol::Raft(config) => config,
            Protocol::Zab(_) => unreachable!("only Raft calls this"),
        }
    }

    pub(in crate::ha) fn options(&self) -> &EnsembleConfig {
        self.config.ensemble().expect("only an ensemble has members")
    }

    /// Passes any other input to the core.
    fn step_core(&mut self, now: LocalTime, input: &Input<Ha>, out: &mut Outbox<Ha>) {
        match &mut self.core {
            Core::Raft(core) => {
                if let Input::Closed { peer, .. } = input {
                    core.peers.closed(*peer);
                }
                match core.input(input) {
                    Some(input) if mongodb::is_mongodb(self) => {
                        mongodb::heartbeats::step_replica_set(self, now, input, out);
                    }
                    Some(input) => self.step_raft(now, input, None, out),
                    None => {}
                }
            }
            Core::Zab(_) => {
                if let Some(input) = ZabCore::input(input) {
                    self.step_zab(now, input, None, out);
                }
            }
        }
    }

    fn start(&mut self, now: LocalTime, first: bool, out: &mut Outbox<Ha>) {
        self.heard_at = now;
        self.gray.start(out);
        if self.outside {
            return out.note(Note::Outside);
        }
        let warm = first && !self.config.cold_start;
        let leader = self.config.members()[0];
        match &self.core {
            Core::Raft(_) if warm && self.me == leader => {
                self.step_raft(now, super::raft::Input::TakeOffice, None, out);
            }
            Core::Zab(core) if warm && core.zab.voters().all().contains(self.me) => {
                self.step_zab(now, super::zab::Input::Established { leader, epoch: 1 }, None, out);
            }
            _ => self.begin(now, out),
        }
    }

    /// Starts the core without a known leader.
    fn begin(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        match &self.core {
            Core::Raft(_) => self.step_raft(now, super::raft::Input::Start, None, out),
            Core::Zab(_) => self.step_zab(now, super::zab::Input::Start, None, out),
        }
    }

    fn message(&mut self, now: LocalTime, from: MachineId, body: Message, out: &mut Outbox<Ha>) {
        match body {
            Message::Request { id, attempt, op, epoch, .. }
                if zookeeper::session::is_behind_client(self, id, epoch) =>
            {
                let request = ClientRequest { from, id, attempt, kind: op.kind, key: op.key };
                self.answer(request, Answer::NotMaster(None), out);
            }
            Message::Request { id, attempt, op, .. } => self.request(now, from, id, attempt, op, out),
            Message::Check { round, deep } => self.check(from, round, deep, out),
            Message::WhoHas if self.serves_as_leader().is_some() && self.config.cluster().is_none() => {
                out.datagram(from, Message::Announce { asked: true });
            }
            // Even a member that takes no part replies. A client that waited for it would miss changes when it rejoins.
            Message::Registry(body) => self.registry_message(now, from, &body, out),
            _ if self.outside => {}
            Message::Zab(body) => self.step_zab(now, super::zab::Input::Message { from, body }, None, out),
            _ => {}
        }
    }

    fn command(&mut self, now: LocalTime, command: Command, out: &mut Outbox<Ha>) {
        match command {
            Command::AddMember(server) => self.change(now, Change::AddVoter(server), out),
            Command::BeAdded(status) => self.rejoin_empty(status, out),
            Command::RemoveMember(server) => self.change(now, Change::Remove(server), out),
            Command::NoSpace(full) => self.quota_reached(full, out),
            Command::ForceNewCluster => self.force_new_cluster(out),
            Command::Promote => self.campaign(now, out),
            Command::Switchover(to) => self.hand_over(now, to, out),
            Command::AcceptLoss(shard) => self.accept_loss(now, shard, out),
            Command::Stop => self.stop(now, out),
            _ => self.gray.command(command, out, |write, out| _ = out.persist(write)),
        }
    }

    /// Starts an election on the operator's command. Only Raft supports this: a Zab member cannot campaign against its
    /// ensemble.
    fn campaign(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        if matches!(self.core, Core::Raft(_)) && !self.outside {
            self.step_raft(now, super::raft::Input::Campaign, None, out);
        }
    }

    /// Prepares a member whose disk was wiped to be added as a new server, with an empty disk.
    fn rejoin_empty(&mut self, status: EnsembleStatus, out: &mut Outbox<Ha>) {
        if self.outside {
            self.restart_with(MemberDisk::to_be_added(&self.config, self.me, status), out);
        }
    }

    /// Raises or clears the alarm for `--quota-backend-bytes`. It applies to all members, and stays until it is
    /// disarmed.
    fn quota_reached(&mut self, full: bool, out: &mut Outbox<Ha>) {
        if matches!(self.core, Core::Raft(_)) && std::mem::replace(&mut self.no_space, full) != full {
            out.persist(Write::NoSpace(full));
        }
    }

    /// Restarts as a single-member ensemble (etcd: `--force-new-cluster`).
    fn force_new_cluster(&mut self, out: &mut Outbox<Ha>) {
        let Core::Raft(core) = &self.core else { return };
        if !self.outside {
            let disk = MemberDisk::alone(&core.raft);
            self.stop_leading(StepDown::NoQuorum, out);
            self.outside = true;
            self.restart_with(disk, out);
        }
    }

    fn restart_with(&mut self, disk: MemberDisk, out: &mut Outbox<Ha>) {
        self.admission = Some((out.persist(Write::NewMember(Box::new(disk.clone()))), Rc::new(disk)));
    }

    /// Restarts the core once its new disk is written. If the write fails, the member stays out of the ensemble.
    fn admitted(&mut self, now: LocalTime, synced: Ticket, out: &mut Outbox<Ha>) {
        if let Some((_, disk)) = self.admission.take_if(|(ticket, _)| *ticket <= synced) {
            (self.core, self.state) = Core::of(self.options(), self.me, Some(&disk));
            self.outside = false;
            self.begin(now, out);
        }
    }

    /// Handles the operator's request for a membership change. Only a leader carries it out.
    fn change(&mut self, now: LocalTime, change: Change, out: &mut Outbox<Ha>) {
        match &self.core {
            _ if self.outside => {}
            Core::Raft(core) => match core.change_refusal(now, self.me, change) {
                Some(reason) => out.note(Note::Raft(super::raft::Note::Refused { why: reason })),
                None => self.step_raft(now, super::raft::Input::Change(change), None, out),
            },
            Core::Zab(_) => {
                self.pending_change = self.leadership.map(|_| change);
                self.propose_pending_change(now, out);
            }
        }
    }

    /// Proposes the pending Zab membership change. A new member is added only once it is in sync, which Raft ensures by
    /// itself. Until then it cannot help to elect a leader, and one more failure could leave the ensemble without one
    /// for good.
    fn propose_pending_change(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        let (Core::Zab(core), Some(change)) = (&self.core, self.pending_change) else { return };
        let mut members = core.zab.voters().newest();
        if let Change::Remove(server) = change {
            members.remove(server);
        } else {
            let is_serving = |learner: &super::zab::Learner| learner.phase == super::zab::LearnerPhase::Serving;
            if !core.zab.learners().any(|(id, learner)| id == change.server() && is_serving(learner)) {
                return;
            }
            members.insert(change.server());
        }
        self.pending_change = None;
        self.step_zab(now, super::zab::Input::Propose(Cmd::Members(members)), None, out);
    }

    /// Starts a planned leadership transfer. ZooKeeper has none.
    fn hand_over(&mut self, now: LocalTime, to: Option<MachineId>, out: &mut Outbox<Ha>) {
        let Some(to) = to.or_else(|| self.successor()) else { return };
        match self.core {
            Core::Raft(_) if !self.is_arbiter(to) => self.step_raft(now, super::raft::Input::Transfer(to), None, out),
            _ => out.note(Note::SwitchoverFailed { to }),
        }
    }

    /// Shuts down gracefully. An etcd leader first transfers leadership and waits for its successor (`server.go`,
    /// `TransferLeadership`); a ZooKeeper leader doesn't.
    fn stop(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        let successor = if let Core::Raft(core) = &self.core {
            core.connected_successor(now, self.me, self.config.seed)
        } else {
            None
        };
        let quiesces = mongodb::shutdown::begin_quiesce(self, out);
        if let Some(to) = successor {
            self.stopping = true;
            self.step_raft(now, super::raft::Input::Transfer(to), None, out);
        } else if !quiesces {
            out.exit();
        }
    }

    pub(in crate::ha) fn is_stopping(&self) -> bool {
        self.stopping
    }

    /// Exits once another member leads.
    fn exit_when_replaced(&mut self, out: &mut Outbox<Ha>) {
        if self.stopping && self.hint().is_some() && !mongodb::shutdown::is_quiescing(self) {
            out.exit();
        }
    }

    // ---- clients -------------------------------------------------------------------------------------

    pub(in crate::ha) fn request(
        &mut self,
        now: LocalTime,
        from: MachineId,
        id: RequestId,
        attempt: u8,
        op: Op,
        out: &mut Outbox<Ha>,
    ) {
        let request = ClientRequest { from, id, attempt, kind: op.kind, key: op.key };
        match self.gray.trouble {
            GrayFailure::Hangs => return,
            GrayFailure::Fails => return self.answer(request, Answer::Failed, out),
            GrayFailure::None => {}
        }
        let is_closed = mongodb::heartbeats::is_catching_up(self) || mongodb::shutdown::refuses(self, op.kind);
        if self.outside || self.config.cluster().is_some() || is_closed {
            // A cluster's data is on its workers.
            self.answer(request, Answer::NotMaster(None), out);
        } else if self.state.poisoned {
            self.answer(request, Answer::Failed, out);
        } else if zookeeper::session::awaits_session(self, from, (id, attempt, op), out) {
            // The request is handled again once the session is open.
        } else if op.kind == OpKind::Read {
            self.read(now, request, out);
        } else if self.no_space || !may_wait(id, self.writes.iter().map(|write| write.request.id), out) {
            self.answer(request, Answer::Failed, out);
        } else {
            mongodb::begin_delay(self, id, out);
            let cmd = Cmd::Write { request: Some(id), op };
            match self.core {
                Core::Raft(_) => self.step_raft(now, super::raft::Input::Propose(cmd), Some(request), out),
                Core::Zab(_) => self.step_zab(now, super::zab::Input::Propose(cmd), Some(request), out),
            }
            // A follower forwards the write, and notes it when it is applied.
            if op.key == own_value::KEY
                && self.log().newest_first().next().is_some_and(|(_, last)| last.request == Some(id))
            {
                out.note(Note::Logged { id, pos: self.log().last() });
            }
        }
    }

    fn read(&mut self, now: LocalTime, request: ClientRequest, out: &mut Outbox<Ha>) {
        if mongodb::read_from_replica_set(self, now, request, out) {
            return;
        }
        if self.options().reads.is_local() && !zookeeper::session::awaits_validation(self, request) {
            return if self.may_read() {
                self.answer(request, Answer::Done(self.state.version(request.key)), out);
            } else {
                self.answer(request, Answer::NotMaster(None), out);
            };
        }
        if !may_wait(request.id, self.reads.iter().map(|(_, read)| read.id), out) {
            return self.answer(request, Answer::Failed, out);
        }
        let number = self.next_read;
        self.next_read += 1;
        self.reads.push_back((number, request));
        match self.core {
            Core::Raft(_) => self.step_raft(now, super::raft::Input::ReadIndex(number), None, out),
            Core::Zab(_) => self.step_zab(now, super::zab::Input::Sync(number), None, out),
        }
    }

    /// Answers a linearizable read. `ready` means that the core has confirmed that the applied state is recent enough.
    fn read_ready(&mut self, number: u64, ready: bool, out: &mut Outbox<Ha>) {
        let Some(at) = self.reads.iter().position(|(waiting, _)| *waiting == number) else { return };
        let Some((_, request)) = self.reads.remove(at) else { return };
        let answer = if ready && !self.state.poisoned {
            zookeeper::session::session_validated(self, request.from);
            Answer::Done(self.state.version(request.key))
        } else if ready {
            Answer::Failed
        } else {
            Answer::NotMaster(self.hint())
        };
        self.answer(request, answer, out);
    }

    pub(in crate::ha) fn answer(&self, request: ClientRequest, answer: Answer, out: &mut Outbox<Ha>) {
        let ClientRequest { from, id, attempt, .. } = request;
        out.stream(from, Message::Response { id, attempt, answer, epoch: self.epoch });
    }

    /// Applies a committed entry. Returns the position at which the write took effect.
    fn apply(&mut self, now: LocalTime, pos: Pos, cmd: &Cmd, out: &mut Outbox<Ha>) -> Pos {
        let (request, op) = match *cmd {
            Cmd::Write { request, op } => (request, op),
            Cmd::Members(_) => {
                Rc::make_mut(&mut self.state).skip(pos);
                return pos;
            }
            Cmd::Order(ref logged) => {
                self.apply_command(now, pos, **logged, out);
                return pos;
            }
        };
        if let Some(id) = request.filter(|_| op.key == own_value::KEY) {
            out.note(Note::Logged { id, pos });
        }
        let is_idempotent = self.options().idempotence;
        let poisoned = self.state.poisoned;
        if self.leadership.is_some() && request.is_some_and(|id| self.state.may_have_forgotten(id)) {
            out.note(Note::LimitReached(Limit::RememberedWrites));
        }
        let applied = Rc::make_mut(&mut self.state).apply(pos, request, op, is_idempotent);
        if self.state.poisoned && !poisoned {
            out.note(Note::Poisoned { pos });
        }
        if let (Some(first), Some(id), true) = (applied.before, request, self.leadership.is_some()) {
            let twice = applied.version == pos;
            out.note(Note::Repeated { id, first, pos, twice });
        }
        applied.version
    }

    /// Acknowledges a committed write to its client, or answers the read that waited for it.
    fn acknowledge(&self, request: ClientRequest, at: Pos, version: Pos, out: &mut Outbox<Ha>) {
        if request.kind == OpKind::Read {
            return self.answer(request, Answer::Done(self.state.version(request.key)), out);
        }
        out.note(Note::Acknowledged { id: request.id, pos: version, standbys: self.replicas_of(at) });
        self.answer(request, Answer::Done(version), out);
    }

    /// Reports the outcome of all pending writes as unknown.
    fn fail_pending_writes(&mut self, out: &mut Outbox<Ha>) {
        for write in std::mem::take(&mut self.writes) {
            self.answer(write.request, Answer::Unknown, out);
        }
    }

    // ---- leading -------------------------------------------------------------------------------------

    /// Starts serving as leader, now that this member can commit.
    pub(in crate::ha) fn start_serving(&mut self, now: LocalTime, epoch: u32, base: Pos, out: &mut Outbox<Ha>) {
        self.epoch = epoch;
        self.leadership = Some(Leadership { epoch, base, serves: true, handing_to: None });
        let logs_read = self.quorum();
        out.note(Note::BecameMaster { epoch, base, logs_read });
        self.explain_takeover(epoch, out);
        if self.config.cluster().is_some() {
            return self.restart_lease_timers(now, out);
        }
        match self.config.router {
            Router::Vip => {
                for caller in self.config.layout.database_callers() {
                    out.datagram(caller, Message::Announce { asked: false });
                }
            }
            Router::Dns { .. } => self.update_dns(out),
            Router::Proxy { .. } | Router::Discovery | Router::Balancer => {}
        }
    }

    /// Points the name at this member, and does so again for as long as it leads, in case the DNS server missed an update.
    fn update_dns(&self, out: &mut Outbox<Ha>) {
        let epoch = self.leadership.filter(|leadership| leadership.serves).map(|leadership| leadership.epoch);
        if let Some((dns, epoch)) = self.config.layout.dns.zip(epoch) {
            out.stream(dns, Message::DnsUpdate { epoch });
            out.set_timer(Timer::Heartbeat, DNS_UPDATE_US, DNS_UPDATE_US);
        }
    }

    /// Gives up leadership and answers the pending writes. Returns whether the leader had been serving.
    fn stop_leading(&mut self, reason: StepDown, out: &mut Outbox<Ha>) -> bool {
        let Some(leadership) = self.leadership.take() else { return false };
        self.pending_change = None;
        mongodb::heartbeats::end_catch_up(self, out);
        if leadership.serves {
            out.note(Note::SteppedDown { epoch: leadership.epoch, why: reason });
        }
        self.fail_pending_writes(out);
        self.stop_lease_timers(out);
        leadership.serves
    }

    /// Records that this member follows `leader`, whether new or heard again.
    fn follow(&mut self, now: LocalTime, leader: MachineId, epoch: u32, out: &mut Outbox<Ha>) {
        (self.heard_at, self.epoch) = (now, epoch);
        if self.followed.replace((leader, epoch)) == Some((leader, epoch)) {
            out.note(Note::Trusted { master: leader });
        } else {
            out.note(Note::Follows { master: leader, epoch });
        }
    }

    /// Logs that the leader, or any leader, has been silent for too long.
    fn note_leader_timeout(&self, now: LocalTime, leader: Option<MachineId>, out: &mut Outbox<Ha>) {
        let silent_us = now.since(self.heard_at);
        out.note(match leader {
            Some(master) => Note::Suspected { master, silent_us },
            None => Note::NoMaster { silent_us },
        });
    }

    /// Returns the quorum size.
    fn quorum(&self) -> u8 {
        match &self.core {
            Core::Raft(core) => core.raft.configuration().1.quorum() as u8,
            Core::Zab(core) => core.zab.voters().newest().quorum() as u8,
        }
    }

    // ---- health checks -------------------------------------------------------------------------------

    fn check(&self, from: MachineId, round: u32, deep: bool, out: &mut Outbox<Ha>) {
        if deep && self.gray.trouble == GrayFailure::Hangs {
            return; // a deep check hangs like a request
        }
        let healthy = !deep
            || (self.gray.trouble == GrayFailure::None && !self.state.poisoned && !self.no_space && self.may_read());
        let master = self.serves_as_leader().is_some();
        out.datagram(from, Message::CheckReply { round, master, epoch: self.epoch, well: healthy });
    }
}

impl Program for Member {
    fn step(&mut self, now: LocalTime, input: Input<Ha>, first: bool, _: &mut Rng, out: &mut Outbox<Ha>) {
        match input {
            _ if zookeeper::is_jvm_exiting(self, &input, out)
                || mongodb::shutdown::takes_input(self, now, &input, out) => {}
            Input::Start => self.start(now, first, out),
            Input::Message { from, body: Message::Raft(body), .. } if mongodb::is_mongodb(self) && !self.outside => {
                mongodb::heartbeats::step_replica_set(self, now, super::raft::Input::Message { from, body }, out);
            }
            // This is the most frequent input, so avoid moving it around.
            Input::Message { from, body: Message::Raft(body), .. } if !self.outside => {
                self.step_raft(now, super::raft::Input::Message { from, body }, None, out);
            }
            Input::Message { from, body, .. } => self.message(now, from, body, out),
            Input::Command(command) => self.command(now, command, out),
            Input::Synced(ticket) if self.outside => self.admitted(now, ticket, out),
            Input::WriteFailed(failed) if self.outside => {
                self.admission.take_if(|(ticket, _)| *ticket == failed);
            }
            _ if self.outside => {}
            Input::Timer(Timer::Registry(timer)) => self.registry_timer(now, timer, out),
            Input::Timer(Timer::PrimaryCatchUp) => mongodb::heartbeats::continue_catch_up(self, now, out),
            Input::Timer(Timer::DelayedWrite) => mongodb::end_delay(self, now, out),
            Input::Timer(Timer::Heartbeat) => self.update_dns(out),
            Input::Timer(Timer::Passed) => self.expire_forwarded(now, out),
            Input::Timer(Timer::Session(client)) => {
                zookeeper::session::session_opened(self, now, MachineId::from_index(client.into()), out);
            }
            input => {
                if let Input::Closed { peer, reason } = input {
                    mongodb::heartbeats::member_closed(self, now, peer, reason, out);
                    self.client_closed(peer);
                    zookeeper::session::close_session(self, peer);
                }
                self.step_core(now, &input, out);
            }
        }
    }

    fn reconfigure(&mut self, config: Rc<Config>, _: LocalTime) {
        self.config = config;
    }

    fn cost_us(&self, message: &Message) -> Micros {
        self.config.nodes.service_time_us(message)
    }

    fn stop(&self) -> Stop {
        Stop::ByItself { has_begun: self.is_stopping() }
    }

    fn role(&self) -> Role {
        Self::role(self)
    }

    fn epoch(&self) -> u32 {
        self.term()
    }

    fn masters(&self) -> Option<u32> {
        self.leads().filter(|_| self.config.cluster().is_none())
    }

    fn client_log(&self) -> Option<LogRef<'_>> {
        self.config.cluster().is_none().then(|| self.log())
    }

    fn trouble(&self) -> GrayFailure {
        Self::trouble(self)
    }

    fn countdown(&self) -> Option<Timer> {
        Some(Self::countdown(self))
    }

    fn wait(&self, query: Query<'_>) -> Wait {
        self.wait_for_goal(query)
    }
}
