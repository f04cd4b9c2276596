//! A data node as its card shows it, read from the world.

use ha_lab_engine::player::{Player, RecordedEvent};
use ha_lab_sim::{ArmedTimer, Event, LocalTime, Machine, MachineId, Micros, SimTime, Status, World};
use ha_lab_systems::ha::cluster::{LogRef, Member};
use ha_lab_systems::ha::config::Router;
use ha_lab_systems::ha::inspect::{Role, log_of};
use ha_lab_systems::ha::master_standby::{DataNode, GrayFailure, Promotion, Stage, State};
use ha_lab_systems::ha::message::{Brief, Kind, Timer};
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::ha::{Ha, Node};
use ha_lab_text::{Doing, Membership};

use super::card::LogView;
use super::cluster;
use super::member::member_state;

/// Whether a node runs, as far as a picture is concerned.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Health {
    /// It runs.
    Up,
    /// It stands still.
    Frozen,
    /// Nothing runs.
    Down,
    /// It is on its way up.
    Starting,
}

impl Health {
    /// Of a machine in this state.
    pub fn of(status: Status) -> Self {
        match status {
            Status::Up => Self::Up,
            Status::Frozen => Self::Frozen,
            Status::Crashed | Status::Down => Self::Down,
            Status::Starting | Status::Booting => Self::Starting,
        }
    }

    /// For tests and style sheets.
    pub fn word(self) -> &'static str {
        match self {
            Self::Up => "up",
            Self::Frozen => "frozen",
            Self::Down => "down",
            Self::Starting => "starting",
        }
    }
}

/// A card's contents.
#[derive(Clone, Debug, PartialEq)]
pub struct NodeView {
    /// Which machine.
    pub machine: MachineId,
    /// Whether it runs.
    pub health: Health,
    /// What it is; none while there is no process.
    pub role: Option<Role>,
    /// What it is doing.
    pub doing: Doing,
    /// Its log.
    pub log: LogView,
    /// Client writes that nobody has been promised yet.
    pub unacknowledged: u32,
    /// Its log ends so far before the master's, or before the most advanced one while nobody is master.
    pub lag: u32,
    /// It holds nothing itself: the data are on the shared storage, and it is not master.
    pub dataless: bool,
    /// It fails or hangs requests although it seems well.
    pub gray: bool,
    /// Bad data keeps it from serving.
    pub poisoned: bool,
    /// A master that goes on with too few standbys.
    pub degraded: bool,
}

impl NodeView {
    /// It answers under the virtual address, if there is one: who steps down gives it up, wherever clients still send.
    pub fn answers(&self) -> bool {
        matches!(self.role, Some(Role::Master | Role::Leader))
    }

    /// For tests: the role as a word, `none` without a process.
    pub fn role_word(&self) -> &'static str {
        match self.role {
            Some(Role::Master) => "master",
            Some(Role::SteppingDown) => "stepping-down",
            Some(Role::Standby | Role::Suspecting) => "standby",
            Some(Role::Candidate) => "candidate",
            Some(Role::Fencing) => "fencing",
            Some(Role::Promoting) => "promoting",
            Some(Role::Restoring) => "restoring",
            Some(Role::Rejoining) => "rejoining",
            Some(role) => member_word(role),
            None => "none",
        }
    }
}

/// The role of a member of an ensemble as a word.
#[inline(never)]
fn member_word(role: Role) -> &'static str {
    match role {
        Role::Leader => "leader",
        Role::Elected => "elected",
        Role::Follower => "follower",
        Role::PreCandidate => "pre-candidate",
        Role::Looking => "looking",
        Role::Joining => "joining",
        Role::Outside => "outside",
        Role::Halted => "halted",
        _ => "none",
    }
}

/// The timer that the card of a data node or member shows in its ring, if one runs.
pub fn countdown(machine: &Machine<Ha>) -> Option<ArmedTimer<Timer>> {
    let wanted = machine.process()?.countdown()?;
    machine.timers().iter().find(|armed| armed.timer == wanted).copied()
}

/// All data nodes, as their cards show them.
pub fn nodes(player: &Player) -> Vec<NodeView> {
    let world = player.world();
    let data = &world.config().layout.data;
    let master = ha_lab_systems::ha::inspect::current_master(world);
    let reference = master.map(|id| log_of(world.machine(id)));
    data.iter().map(|id| node(player, *id, reference.filter(|_| Some(*id) != master))).collect()
}

/// The log that all others are compared with: the master's, or else the most advanced one.
pub fn leading_log(world: &World<Ha>) -> LogRef<'_> {
    let master = ha_lab_systems::ha::inspect::current_master(world);
    let layout = &world.config().layout;
    let logs = layout.data.iter().chain(&layout.storage).map(|id| log_of(world.machine(*id)));
    let most = logs.max_by_key(|log| log.last()).expect("there is a data node");
    master.map_or(most, |id| log_of(world.machine(id)))
}

/// Whether a message is there for the probe alone, also the replication of nothing but its writes.
pub fn is_probe_message(world: &World<Ha>, from: MachineId, to: MachineId, brief: &Brief) -> bool {
    let is_probes = |whose: MachineId, index: u32| {
        let entry = cluster::log_of_shard(world.machine(whose), brief.lane).get(index);
        entry.is_some_and(|entry| entry.request.is_some_and(|id| id.canary))
    };
    let Brief { kind, canary, number, count, .. } = *brief;
    match kind {
        Kind::Append if count > 0 => (number + 1..=number + count).all(|index| is_probes(from, index)),
        Kind::AppendReply => is_probes(to, number),
        Kind::Ack | Kind::Commit => is_zabs_probe(world, if kind == Kind::Ack { to } else { from }, brief),
        _ => canary,
    }
}

/// Whether an acknowledgement or a commit of Zab is about a write of the probe.
#[inline(never)]
fn is_zabs_probe(world: &World<Ha>, leader: MachineId, brief: &Brief) -> bool {
    let entry = log_of(world.machine(leader)).transaction(brief.epoch, brief.number);
    entry.is_some_and(|entry| entry.request.is_some_and(|id| id.canary))
}

fn node(player: &Player, id: MachineId, master: Option<LogRef<'_>>) -> NodeView {
    let (world, story) = (player.world(), player.story());
    let machine = world.machine(id);
    let data = machine.process().and_then(only_node);
    let log = log_of(machine);
    let last = log.last_index();
    let health = Health::of(machine.status());
    let member = machine.process().and_then(Node::member);
    let is_master = data.is_some_and(|data| data.as_master().is_some());
    let dataless = world.config().layout.storage.is_some() && !is_master;
    let diverged = master.and_then(|reference| diverged(log, reference));
    let committed = data.map(DataNode::committed).or(member.map(Member::committed)).unwrap_or(log.base_index());
    let doing = match (health, data) {
        (Health::Up, None) if member.is_some() => membership(player, machine),
        (Health::Up, Some(data)) if world.config().shape().is_managed() => cluster::running(world, machine, data),
        (Health::Up, Some(data)) => running(world, machine, data),
        (Health::Frozen, _) => Doing::Frozen { since_us: since(world.now(), id, story).0 },
        (Health::Starting, _) => Doing::Starts,
        _ => {
            let (since_us, master_in) = since(world.now(), id, story);
            Doing::Gone { master_in, since_us }
        }
    };
    let role = |process: &Node| data.filter(|_| process.holder().is_some()).map_or(process.role(), DataNode::role);
    NodeView {
        machine: id,
        health,
        role: machine.process().map(|process| seen_as(role(process), doing)),
        doing,
        log: LogView { last, committed, diverged, strays: diverged.map_or(0, |first| client_writes(log, first)) },
        unacknowledged: machine.process().map_or(0, |_| client_writes(log, committed + 1)),
        lag: if dataless { 0 } else { leading_log(world).last_index().saturating_sub(last) },
        dataless,
        gray: data.map(DataNode::trouble).or(member.map(Member::trouble)).is_some_and(|is| is != GrayFailure::None),
        poisoned: data.is_some_and(DataNode::is_poisoned) || member.is_some_and(Member::is_poisoned),
        degraded: data.and_then(DataNode::as_master).is_some_and(|master| master.degraded),
    }
}

/// The data node in a process, or the one of the only shard that a worker holds under a manager.
pub fn only_node(process: &Node) -> Option<&DataNode> {
    process.data().or_else(|| process.holder()?.node(0))
}

/// Writes of clients, not of the probe, from this index on.
pub(super) fn client_writes(log: LogRef<'_>, from: u32) -> u32 {
    let newest = log.newest_first().take_while(|(pos, _)| pos.index >= from);
    newest.filter(|(_, entry)| entry.request.is_some_and(|id| !id.canary)).count() as u32
}

/// Index of the first entry of `log` that is not what `reference` has there.
fn diverged(log: LogRef<'_>, reference: LogRef<'_>) -> Option<u32> {
    let first = log.base_index().max(reference.base_index()) + 1;
    (first..=log.last_index()).find(|index| match (log.pos(*index), reference.pos(*index)) {
        (Some(mine), Some(other)) => mine != other,
        // What is longer than the master's log belongs to an older epoch, or is not there yet.
        (Some(mine), None) => mine.epoch < reference.last().epoch,
        _ => false,
    })
}

fn running(world: &World<Ha>, machine: &Machine<Ha>, data: &DataNode) -> Doing {
    let left_us = countdown(machine).map_or(0, |armed| armed.deadline.since(machine.local(world.now())));
    doing(world, machine, data, left_us)
}

/// What a data node is doing; its timer runs for `left_us` more.
pub(super) fn doing(world: &World<Ha>, machine: &Machine<Ha>, data: &DataNode, left_us: Micros) -> Doing {
    let now: LocalTime = machine.local(world.now());
    let voter = data.voter();
    match data.state() {
        State::Master(master) => match master.switching_to {
            Some(to) => Doing::HandsOver { to },
            None => Doing::Master {
                epoch: master.epoch,
                beat_us: left_us,
                lease_us: master.lease_until.map(|until| until.since(now)),
            },
        },
        State::Candidate(candidate) => {
            let layout = &world.config().layout;
            let needed = if world.config().votes() { layout.majority() } else { 1 };
            Doing::Asks { epoch: candidate.epoch, votes: candidate.votes.count_ones(), needed }
        }
        State::Fencing(fencing) => Doing::Fences { epoch: fencing.epoch, left_us },
        State::Promoting(Promotion { stage: Stage::Reading, epoch, .. }) => Doing::Reads { epoch: *epoch },
        State::Promoting(promotion) => Doing::Replays { epoch: promotion.epoch, left_us },
        State::Restoring(..) => Doing::Restores { left_us },
        State::Standby if data.is_copying() => Doing::Copies { left_us },
        State::Standby => {
            let detection = &world.config().nodes.detection;
            let silent_us = now.since(voter.detector.heard_at());
            match voter.master {
                None => Doing::Alone { left_us },
                Some(master) if voter.suspects => Doing::Suspects { master, silent_us },
                Some(master) => {
                    let deferred = data.deferral(now).map(|(_, left_us)| silent_us + left_us);
                    Doing::Follows {
                        master,
                        silent_us,
                        limit_us: deferred.unwrap_or(voter.detector.limit_us(detection)),
                    }
                }
            }
        }
    }
}

/// What a member of an ensemble is doing.
#[inline(never)]
pub(super) fn membership(player: &Player, machine: &Machine<Ha>) -> Doing {
    let Some(member) = machine.process().and_then(Node::member) else { return Doing::Starts };
    let left_us = countdown(machine).map_or(0, |armed| armed.deadline.since(machine.local(player.now())));
    match member.handing_to() {
        Some(to) => Doing::HandsOver { to },
        None => Doing::Member(member_state(player, member, left_us)),
    }
}

/// What a member is to its ensemble, which a removed one may not know.
pub(super) fn seen_as(role: Role, doing: Doing) -> Role {
    match doing {
        Doing::Member(Membership::Spare | Membership::Removed) => Role::Outside,
        Doing::Member(Membership::Joins { .. }) => Role::Joining,
        _ => role,
    }
}

/// How long a machine has been as it is, and in which epoch it was master until then.
pub(super) fn since(now: SimTime, id: MachineId, story: &[RecordedEvent]) -> (Micros, Option<u32>) {
    let mut since = None;
    for told in story.iter().rev() {
        match told.event {
            Event::Machine { machine, .. } if machine == id && since.is_none() => since = Some(now.since(told.at)),
            Event::Note { machine, note, .. } if machine == id => match note {
                Note::BecameMaster { epoch, .. } => return (since.unwrap_or(now.us()), Some(epoch)),
                Note::SteppedDown { .. } | Note::Follows { .. } | Note::Suspected { .. } => break,
                _ => {}
            },
            _ => {}
        }
    }
    (since.unwrap_or(now.us()), None)
}

/// Where the clients' way leads now: to which node, in which epoch, as far as most of them know.
pub fn current_routes(world: &World<Ha>) -> Vec<(MachineId, Option<MachineId>)> {
    use ha_lab_systems::ha::NodeKind;
    let (layout, shape) = (&world.config().layout, world.config().shape());
    if !shape.has_roles() {
        return super::pool::active_routes(world);
    }
    if shape.has_balancers {
        return super::cluster::active_routes(world);
    }
    let target = |id: &MachineId| match &world.machine(*id).process()?.kind {
        NodeKind::Proxy(proxy) => proxy.target(),
        NodeKind::Client(client) => client.route(),
        NodeKind::Dns(dns) => Some(dns.record().0),
        _ => None,
    };
    let is_proxied = matches!(world.config().router, Router::Proxy { .. });
    let who = if is_proxied { &layout.proxies } else { &layout.clients };
    who.iter().map(|id| (*id, target(id))).collect()
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::scenario::{Action, Scenario, Target, parse, preset};

    use super::*;
    use crate::Quorum;

    fn at(seconds: u64) -> SimTime {
        SimTime::from_us(seconds * 1_000_000)
    }

    #[test]
    fn the_cards_tell_a_failover() {
        let mut player = Player::new(Scenario::default());
        player.seek(at(3));
        let roles = |player: &Player| -> Vec<_> {
            nodes(player).iter().map(|node| (node.role_word(), node.health.word())).collect()
        };
        assert_eq!(roles(&player), [("master", "up"), ("standby", "up"), ("standby", "up")]);
        player.act(Action::MachineCrash { on: Target::Master }).unwrap();
        player.seek(at(20));
        let after = nodes(&player);
        assert_eq!(after[0].health, Health::Down);
        assert!(matches!(after[0].doing, Doing::Gone { master_in: Some(1), since_us: 17_000_000 }), "{:?}", after[0]);
        assert_eq!(after.iter().filter(|node| node.role_word() == "master").count(), 1);
        let master = after.iter().find(|node| node.role_word() == "master").unwrap();
        assert_eq!(after[0].lag, master.log.last - after[0].log.last, "the others went on without it");
    }

    #[test]
    fn who_steps_down_gives_the_address_up() {
        let mut player = Player::new(parse(preset("split-brain-prevented").unwrap().json).unwrap());
        let mut answer = |second| {
            player.seek(at(second));
            nodes(&player).iter().map(NodeView::answers).collect::<Vec<_>>()
        };
        assert_eq!(answer(9), [true, false]);
        // B was promoted, and A's clients do not know: their way still leads to A.
        assert_eq!(answer(20), [false, true]);
    }

    #[test]
    fn a_leader_that_reads_much_hears_everybody() {
        let mut player = Player::new(parse(preset("leader-crash").unwrap().json).unwrap());
        for tenth in 20..95 {
            player.seek(SimTime::from_us(tenth * 100_000));
            let leader = nodes(&player).swap_remove(0);
            assert!(
                matches!(leader.doing, Doing::Member(Membership::Leads { with: 3, of: 3, .. })),
                "{tenth}: {leader:?}"
            );
        }
    }

    #[test]
    fn a_removed_member_looks_removed() {
        for name in ["change-members", "change-members-zookeeper"] {
            let mut player = Player::new(parse(preset(name).unwrap().json).unwrap());
            let voters = |player: &Player| Quorum::of(player.world()).unwrap().voters;
            player.seek(at(9));
            assert_eq!((voters(&player), nodes(&player)[3].doing), (3, Doing::Member(Membership::Spare)), "{name}");
            player.seek(at(20));
            assert_eq!((voters(&player), nodes(&player)[3].role_word()), (4, "follower"), "{name}");
            player.seek(at(45));
            assert_eq!((voters(&player), nodes(&player)[0].doing), (3, Doing::Member(Membership::Removed)), "{name}");
        }
    }

    const PAIR: &str = r#"{ "version": 1, "system": { "cluster": { "members": 2, "data": "through_the_log" } } }"#;

    #[test]
    fn two_members_survive_none() {
        let mut player = Player::new(parse(PAIR).unwrap());
        player.seek(at(3));
        assert!(!Quorum::of(player.world()).unwrap().is_lost());
        player.act(Action::MachineCrash { on: Target::Node(1) }).unwrap();
        player.seek(at(4));
        let quorum = Quorum::of(player.world()).unwrap();
        assert_eq!((quorum.up, quorum.voters, quorum.needed(), quorum.is_lost()), (1, 2, 2, true));
    }

    #[test]
    fn the_way_leads_to_the_master() {
        let mut player = Player::new(Scenario::default());
        player.seek(at(3));
        let master = ha_lab_systems::ha::inspect::current_master(player.world());
        assert!(current_routes(player.world()).iter().all(|(_, to)| *to == master));
    }
}
