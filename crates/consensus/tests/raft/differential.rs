//! Differential test against `TiKV`'s `raft` crate, a port of etcd's Raft.
//!
//! Both implementations run the same script of campaigns, proposals, heartbeats, cuts, crashes and restarts, with
//! instant syncs. After each action, all messages are delivered and the leaders send two rounds of heartbeats. Each
//! server must then match its counterpart in leader, term, last entry, commit index and committed payloads.
//!
//! Timers never expire; the script starts the elections. [`Theirs`] compensates for three differences of the crate:
//!
//! - It sends the commit index in vote requests and rejections, and servers commit by it. Neither the dissertation nor
//!   etcd does.
//! - It persists the commit index. In the dissertation (figure 3.1), a restarted server learns it from the leader.
//! - Without pre-vote and check-quorum, it doesn't reply to a leader of an older term, and it never replies to a
//!   candidate of one. Figure 3.1 requires a reply: "currentTerm, for leader (candidate) to update itself".

use std::collections::VecDeque;
use std::fmt::Debug;

use ha_lab_consensus::raft::{
    Command, Config, Durable, Effect, Input, Members, Message, Outbox, Payload, Raft, Timer, Timing,
};
use ha_lab_sim::{Domain, MachineId, Rng};
use ha_lab_test_support::sampling;
use ha_lab_test_support::sampling::sample_or;
use raft::eraftpb::{Entry, Message as TheirMessage, MessageType};
use raft::storage::MemStorage;
use raft::{RawNode, StateRole};

/// The observable state of a server.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Observed {
    leads: bool,
    leader: Option<usize>,
    term: u64,
    last: (u64, u64),
    commit: u64,
    /// The committed payloads. The entry that opens a term has none.
    values: Vec<Option<u32>>,
}

/// A server of either implementation.
trait Server: Sized {
    type Message;
    fn new(me: usize, servers: usize, pre_vote: bool) -> Self;
    fn crash(&mut self);
    fn restart(&mut self);
    fn seen(&self) -> Option<Observed>;
    fn campaign(&mut self) -> Mail<Self::Message>;
    fn propose(&mut self, value: u32) -> Mail<Self::Message>;
    fn heartbeat(&mut self) -> Mail<Self::Message>;
    fn receive(&mut self, from: usize, message: Self::Message) -> Mail<Self::Message>;
}

/// Messages with their recipients.
type Mail<M> = Vec<(usize, M)>;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Value(u32);

impl Command for Value {
    type State = ();
}

struct Ours {
    me: MachineId,
    config: Config,
    disk: Durable<Value>,
    server: Option<Raft<Value>>,
    values: Vec<Option<u32>>,
}

impl Ours {
    fn step(&mut self, input: Input<Value>) -> Mail<Message<Value>> {
        let (mut out, mut mail) = (Outbox::default(), Vec::new());
        let Some(server) = &mut self.server else { return mail };
        server.step(input, &mut out);
        out.each(|effect, out| match effect {
            Effect::Send(to, message) => mail.push((to.index(), message)),
            Effect::Persist(id, write) => {
                self.disk.apply(write);
                server.step(Input::Synced(id), out);
            }
            Effect::Committed(_, Payload::Command(Value(value))) => self.values.push(Some(value)),
            Effect::Committed(..) => self.values.push(None),
            _ => {}
        });
        mail
    }
}

impl Server for Ours {
    type Message = Message<Value>;

    fn new(me: usize, servers: usize, pre_vote: bool) -> Self {
        let never_us = 1_000_000_000_000;
        let timing = Timing::Continuous { election_lo_us: never_us, election_hi_us: never_us, heartbeat_us: never_us };
        let config = Config { timing, pre_vote, check_quorum: false, ..Config::paper() };
        let disk = Durable::new(Members::of((0..servers).map(MachineId::from_index)));
        let mut new = Self { me: MachineId::from_index(me), config, disk, server: None, values: Vec::new() };
        new.restart();
        new
    }

    fn crash(&mut self) {
        self.server = None;
    }

    fn restart(&mut self) {
        if self.server.is_none() {
            self.values.clear();
            self.server = Some(Raft::new(self.config, self.me, &self.disk));
            self.step(Input::Start);
        }
    }

    fn seen(&self) -> Option<Observed> {
        let server = self.server.as_ref()?;
        let last = server.log().last();
        Some(Observed {
            leads: server.is_leader(),
            leader: server.leader().map(MachineId::index),
            term: server.term().into(),
            last: (last.term.into(), last.index.into()),
            commit: server.commit().into(),
            values: self.values.clone(),
        })
    }

    fn campaign(&mut self) -> Mail<Self::Message> {
        self.step(Input::Campaign)
    }

    fn propose(&mut self, value: u32) -> Mail<Self::Message> {
        self.step(Input::Propose(Value(value)))
    }

    fn heartbeat(&mut self) -> Mail<Self::Message> {
        self.step(Input::Timer(Timer::Heartbeat))
    }

    fn receive(&mut self, from: usize, body: Self::Message) -> Mail<Self::Message> {
        self.step(Input::Message { from: MachineId::from_index(from), body })
    }
}

/// A server of the `raft` crate, whose IDs start at 1.
struct Theirs {
    config: raft::Config,
    disk: MemStorage,
    server: Option<RawNode<MemStorage>>,
    values: Vec<Option<u32>>,
}

impl Theirs {
    /// Processes all ready state, and returns the messages to send.
    fn work(&mut self) -> Mail<TheirMessage> {
        let mut mail: Vec<TheirMessage> = Vec::new();
        let Some(server) = &mut self.server else { return Vec::new() };
        while server.has_ready() {
            let mut ready = server.ready();
            mail.extend(ready.take_messages());
            self.values.extend(ready.take_committed_entries().iter().map(value));
            self.disk.wl().append(ready.entries()).expect("entries follow on each other");
            if let Some(state) = ready.hs() {
                self.disk.wl().set_hardstate(state.clone());
            }
            mail.extend(ready.take_persisted_messages());
            let mut more = server.advance(ready);
            mail.extend(more.take_messages());
            self.values.extend(more.take_committed_entries().iter().map(value));
            server.advance_apply();
        }
        mail.into_iter().map(|message| (message.to as usize - 1, without_commit(message))).collect()
    }
}

fn value(entry: &Entry) -> Option<u32> {
    <[u8; 4]>::try_from(&entry.data[..]).ok().map(u32::from_be_bytes)
}

fn is_vote(kind: MessageType) -> bool {
    use MessageType::{MsgRequestPreVote, MsgRequestPreVoteResponse, MsgRequestVote, MsgRequestVoteResponse};
    matches!(kind, MsgRequestVote | MsgRequestVoteResponse | MsgRequestPreVote | MsgRequestPreVoteResponse)
}

fn without_commit(mut message: TheirMessage) -> TheirMessage {
    if is_vote(message.get_msg_type()) {
        message.commit = 0;
        message.commit_term = 0;
    }
    message
}

impl Server for Theirs {
    type Message = TheirMessage;

    fn new(me: usize, servers: usize, pre_vote: bool) -> Self {
        let config = raft::Config {
            id: me as u64 + 1,
            election_tick: 1_000_000,
            heartbeat_tick: 1,
            max_size_per_msg: 1 << 20,
            max_inflight_msgs: 256,
            check_quorum: false,
            pre_vote,
            ..raft::Config::default()
        };
        let voters: Vec<u64> = (1..=servers as u64).collect();
        let disk = MemStorage::new_with_conf_state((voters, Vec::new()));
        let mut new = Self { config, disk, server: None, values: Vec::new() };
        new.restart();
        new
    }

    fn crash(&mut self) {
        self.server = None;
    }

    fn restart(&mut self) {
        if self.server.is_none() {
            self.values.clear();
            self.disk.wl().mut_hard_state().commit = 0;
            let logger = slog::Logger::root(slog::Discard, slog::o!());
            self.server = Some(RawNode::new(&self.config, self.disk.clone(), &logger).expect("it starts"));
        }
    }

    fn seen(&self) -> Option<Observed> {
        let server = &self.server.as_ref()?.raft;
        let last = server.raft_log.last_index();
        Some(Observed {
            leads: server.state == StateRole::Leader,
            leader: (server.leader_id as usize).checked_sub(1),
            term: server.term,
            last: (server.raft_log.term(last).expect("it is there"), last),
            commit: server.raft_log.committed,
            values: self.values.clone(),
        })
    }

    fn campaign(&mut self) -> Mail<TheirMessage> {
        if let Some(server) = &mut self.server {
            server.campaign().expect("it may");
        }
        self.work()
    }

    fn propose(&mut self, value: u32) -> Mail<TheirMessage> {
        if let Some(server) = &mut self.server {
            server.propose(Vec::new(), value.to_be_bytes().to_vec()).expect("a leader takes it");
        }
        self.work()
    }

    fn heartbeat(&mut self) -> Mail<TheirMessage> {
        if let Some(server) = &mut self.server {
            server.ping();
        }
        self.work()
    }

    fn receive(&mut self, from: usize, message: TheirMessage) -> Mail<TheirMessage> {
        let Some(server) = &mut self.server else { return Vec::new() };
        let kind = message.get_msg_type();
        let is_old = message.term != 0 && message.term < server.raft.term;
        let mut answer = TheirMessage::default();
        answer.set_msg_type(match kind {
            MessageType::MsgRequestVote => MessageType::MsgRequestVoteResponse,
            _ => MessageType::MsgAppendResponse,
        });
        answer.from = server.raft.id;
        answer.to = from as u64 + 1;
        answer.term = server.raft.term;
        answer.reject = true;
        server.step(message).expect("it understands");
        let mut mail = self.work();
        let left_out = match kind {
            MessageType::MsgRequestVote => true,
            MessageType::MsgAppend | MessageType::MsgHeartbeat => !self.config.pre_vote,
            _ => false,
        };
        if is_old && left_out {
            mail.push((from, answer));
        }
        mail
    }
}

/// An action of the script.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Action {
    Campaign(usize),
    /// Proposes at this server, if it is the leader.
    Propose(usize),
    Beat,
    /// Cuts a link in both directions.
    Cut(usize, usize),
    CutOneWay(usize, usize),
    /// Bit *i* selects the side of server *i*.
    Partition(u32),
    Heal,
    Crash(usize),
    Restart(usize),
}

struct Ensemble<S: Server> {
    servers: Vec<S>,
    cut: Vec<u32>,
    next_word: u32,
}

impl<S: Server> Ensemble<S> {
    fn new(servers: usize, pre_vote: bool) -> Self {
        let all = (0..servers).map(|me| S::new(me, servers, pre_vote)).collect();
        Self { servers: all, cut: vec![0; servers], next_word: 0 }
    }

    fn act(&mut self, act: Action) {
        match act {
            Action::Campaign(who) => self.deliver(who, S::campaign),
            Action::Propose(who) => {
                self.next_word += 1;
                let value = self.next_word;
                if self.servers[who].seen().is_some_and(|seen| seen.leads) {
                    self.deliver(who, |server| server.propose(value));
                }
            }
            Action::Beat => self.heartbeat(),
            Action::Cut(a, b) => {
                self.cut[a] |= 1 << b;
                self.cut[b] |= 1 << a;
            }
            Action::CutOneWay(from, to) => self.cut[from] |= 1 << to,
            Action::Partition(side) => {
                for (from, cut) in self.cut.iter_mut().enumerate() {
                    *cut |= if side >> from & 1 == 1 { !side } else { side };
                }
            }
            Action::Heal => self.cut.fill(0),
            Action::Crash(who) => self.servers[who].crash(),
            Action::Restart(who) => self.servers[who].restart(),
        }
        self.heartbeat();
        self.heartbeat();
    }

    /// Every leader sends heartbeats.
    fn heartbeat(&mut self) {
        for who in 0..self.servers.len() {
            if self.servers[who].seen().is_some_and(|seen| seen.leads) {
                self.deliver(who, S::heartbeat);
            }
        }
    }

    /// Applies `first` to one server, and delivers the resulting messages in order until none is in flight.
    fn deliver(&mut self, who: usize, first: impl FnOnce(&mut S) -> Mail<S::Message>) {
        let mut under_way: VecDeque<(usize, usize, S::Message)> = VecDeque::new();
        let post = |from: usize, mut mail: Mail<S::Message>, under_way: &mut VecDeque<_>| {
            // The crate iterates over its followers in hash map order.
            mail.sort_by_key(|(to, _)| *to);
            under_way.extend(mail.into_iter().map(|(to, message)| (from, to, message)));
        };
        post(who, first(&mut self.servers[who]), &mut under_way);
        while let Some((from, to, message)) = under_way.pop_front() {
            if self.cut[from] >> to & 1 == 0 {
                let mail = self.servers[to].receive(from, message);
                post(to, mail, &mut under_way);
            }
        }
    }

    fn seen(&self) -> Vec<Option<Observed>> {
        self.servers.iter().map(S::seen).collect()
    }
}

/// Describes the first divergence of the two implementations, if there is one.
fn divergence(servers: usize, pre_vote: bool, script: &[Action]) -> Option<String> {
    let (mut ours, mut theirs) = (Ensemble::<Ours>::new(servers, pre_vote), Ensemble::<Theirs>::new(servers, pre_vote));
    for (number, act) in script.iter().enumerate() {
        ours.act(*act);
        theirs.act(*act);
        let (us, them) = (ours.seen(), theirs.seen());
        if let Some(who) = (0..servers).find(|who| us[*who] != them[*who]) {
            let (us, them) = (&us[who], &them[who]);
            return Some(format!("after act {number}, {act:?}, server {who}\n  ours   {us:?}\n  theirs {them:?}"));
        }
    }
    None
}

fn script(seed: u64) -> (usize, bool, Vec<Action>) {
    let mut rng = Rng::keyed(seed, Domain::Schedule, 0, 0);
    let servers = [3, 5, 4, 2, 1][[0, 0, 0, 0, 1, 1, 1, 2, 3, 4][rng.below(10) as usize]];
    let pre_vote = rng.below(2) == 0;
    let acts = 10 + rng.below(50);
    let script = (0..acts)
        .map(|_| {
            let (a, b) = (rng.below(servers as u64) as usize, rng.below(servers as u64) as usize);
            match rng.below(20) {
                0..=4 => Action::Campaign(a),
                5..=10 => Action::Propose(a),
                11 => Action::Beat,
                12 if a != b => Action::Cut(a, b),
                13 if a != b => Action::CutOneWay(a, b),
                14 => Action::Partition(rng.below(1 << servers) as u32),
                15 | 16 => Action::Heal,
                17 => Action::Crash(a),
                18 | 19 => Action::Restart(a),
                _ => Action::Propose(b),
            }
        })
        .collect();
    (servers, pre_vote, script)
}

/// Removes the actions that the divergence doesn't need.
fn shrink(servers: usize, pre_vote: bool, mut script: Vec<Action>) -> Vec<Action> {
    let mut at = 0;
    while at < script.len() {
        let mut shorter = script.clone();
        shorter.remove(at);
        if divergence(servers, pre_vote, &shorter).is_some() {
            script = shorter;
            at = 0;
        } else {
            at += 1;
        }
    }
    script
}

#[test]
fn both_implementations_agree_on_random_scripts() {
    let seeds = sampling::seeds(sample_or(500, 3_000));
    let alone = seeds.end - seeds.start == 1;
    let mut committed = 0;
    for seed in seeds {
        let (servers, pre_vote, acts) = script(seed);
        if divergence(servers, pre_vote, &acts).is_some() {
            let acts = shrink(servers, pre_vote, acts);
            let how = divergence(servers, pre_vote, &acts).unwrap_or_default();
            panic!(
                "seed {seed}: {servers} servers, pre-vote {pre_vote}, these actions reproduce it:\n  {acts:?}\n{how}\n\
                 replay: HALAB_SEED={seed} cargo test --profile checked --test raft differential"
            );
        }
        if seed < 100 {
            let mut ours = Ensemble::<Ours>::new(servers, pre_vote);
            for act in &acts {
                ours.act(*act);
            }
            committed += ours.seen().iter().flatten().map(|seen| seen.commit).max().unwrap_or(0);
        }
    }
    assert!(alone || committed > 300, "the scripts do something: {committed} entries in a hundred of them");
}

/// Figure 3.7: an entry of an earlier term is not committed by counting replicas.
#[test]
fn both_implementations_agree_on_figure_3_7() {
    let script = [
        Action::Campaign(0),
        Action::Partition(0b00011),
        Action::Propose(0),
        Action::Crash(0),
        Action::Heal,
        Action::Partition(0b11100),
        Action::Campaign(4),
        Action::Propose(4),
        Action::Crash(4),
        Action::Restart(0),
        Action::Heal,
        Action::Campaign(0),
        Action::Campaign(0),
        Action::Restart(4),
    ];
    for pre_vote in [false, true] {
        assert_eq!(divergence(5, pre_vote, &script), None);
    }
}
