//! The view model of a data node's card, read from the simulator's state.

use ha_lab_engine::player::{Player, RecordedEvent};
use ha_lab_sim::{ArmedTimer, Event, LocalTime, Machine, MachineId, Micros, SimTime, Status, World};
use ha_lab_systems::ha::client::Client;
use ha_lab_systems::ha::config::Router;
use ha_lab_systems::ha::inspect::{Role, log_of};
use ha_lab_systems::ha::manager::{LogRef, Member};
use ha_lab_systems::ha::master_standby::{DataNode, GrayFailure, Promotion, Stage, State};
use ha_lab_systems::ha::message::{Brief, Kind, Timer};
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::ha::{Ha, Node};
use ha_lab_text::{MemberActivity, NodeActivity};

use crate::families;
use crate::families::cluster::cards as cluster;
use crate::families::cluster::member::member_state;
use crate::stage::card::log::LogView;

/// A machine's status, simplified for display.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Health {
    /// Running.
    Up,
    /// Frozen.
    Frozen,
    /// Crashed or powered off.
    Down,
    /// Booting, or starting its process.
    Starting,
}

impl Health {
    /// Converts a simulator status.
    pub fn of(status: Status) -> Self {
        match status {
            Status::Up => Self::Up,
            Status::Frozen => Self::Frozen,
            Status::Crashed | Status::Down => Self::Down,
            Status::Starting | Status::Booting => Self::Starting,
        }
    }

    /// Returns the name used in style sheets and tests.
    pub fn word(self) -> &'static str {
        match self {
            Self::Up => "up",
            Self::Frozen => "frozen",
            Self::Down => "down",
            Self::Starting => "starting",
        }
    }
}

/// The contents of a data node's card.
#[derive(Clone, Debug, PartialEq)]
pub struct NodeView {
    /// The node's machine.
    pub machine: MachineId,
    /// Whether it is running.
    pub health: Health,
    /// Its role, or `None` if it has no process.
    pub role: Option<Role>,
    /// Its current activity.
    pub doing: NodeActivity,
    /// Its log.
    pub log: LogView,
    /// The number of client writes in its log that aren't committed yet.
    pub unacknowledged: u32,
    /// The number of client writes by which it trails the [`leading_log`].
    pub lag: u32,
    /// Whether it has no data of its own, because it is a standby and the data is on shared storage.
    pub dataless: bool,
    /// Whether it has a gray failure: it looks healthy, but requests fail or hang.
    pub(crate) gray: bool,
    /// Whether corrupt data keeps it from serving.
    pub poisoned: bool,
    /// Whether it is a master that keeps accepting writes with too few standbys.
    pub degraded: bool,
}

impl NodeView {
    /// Whether the node holds the virtual IP, if there is one. A node that steps down releases it, even if clients
    /// still send to that node.
    pub fn answers(&self) -> bool {
        matches!(self.role, Some(Role::Master | Role::Leader))
    }

    /// Returns the role's name for tests, or `none` if there is no process.
    pub(crate) fn role_word(&self) -> &'static str {
        match self.role {
            Some(Role::Master) => "master",
            Some(Role::SteppingDown) => "stepping-down",
            Some(Role::Standby | Role::Suspecting) => "standby",
            Some(Role::Candidate) => "candidate",
            Some(Role::Fencing) => "fencing",
            Some(Role::Promoting) => "promoting",
            Some(Role::Restoring) => "restoring",
            Some(Role::Rejoining) => "rejoining",
            Some(role) => member_role_name(role),
            None => "none",
        }
    }
}

/// Returns the name of an ensemble member's role.
fn member_role_name(role: Role) -> &'static str {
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

/// Returns the running timer that a card shows as a bar.
pub(crate) fn countdown(machine: &Machine<Ha>) -> Option<ArmedTimer<Timer>> {
    let wanted = machine.process()?.countdown()?;
    machine.timers().iter().find(|armed| armed.timer == wanted).copied()
}

/// Returns the cards of all data nodes.
pub fn nodes(player: &Player) -> Vec<NodeView> {
    let world = player.world();
    let data = &world.config().layout.data;
    let master = ha_lab_systems::ha::inspect::current_master(world);
    let reference = master.map(|id| log_of(world.machine(id)));
    data.iter().map(|id| node(player, *id, reference.filter(|_| Some(*id) != master))).collect()
}

/// Returns the log that the others are compared with: the master's, or else the most advanced one.
pub(crate) fn leading_log(world: &World<Ha>) -> LogRef<'_> {
    let master = ha_lab_systems::ha::inspect::current_master(world);
    let layout = &world.config().layout;
    let logs = layout.data.iter().chain(&layout.storage).map(|id| log_of(world.machine(*id)));
    let most_advanced = logs.max_by_key(|log| log.last()).expect("there is a data node");
    master.map_or(most_advanced, |id| log_of(world.machine(id)))
}

/// Whether a message is probe traffic. That includes replication messages that carry only probe writes.
pub fn is_probe_message(world: &World<Ha>, from: MachineId, to: MachineId, brief: &Brief) -> bool {
    let is_probe_write = |owner: MachineId, index: u32| {
        let entry = cluster::log_of_shard(world.machine(owner), brief.lane).get(index);
        entry.is_some_and(|entry| entry.request.is_some_and(|id| id.is_probe))
    };
    let Brief { kind, is_probe, number, .. } = *brief;
    match kind {
        Kind::Append if !brief.appended().is_empty() => brief.appended().all(|index| is_probe_write(from, index)),
        // It only announces a commit.
        Kind::Append => is_probe_write(from, number),
        Kind::AppendReply => is_probe_write(to, number),
        Kind::Ack | Kind::Commit => is_zab_probe(world, if kind == Kind::Ack { to } else { from }, brief),
        _ => is_probe,
    }
}

/// Whether a Zab acknowledgement or commit refers to a probe write.
fn is_zab_probe(world: &World<Ha>, leader: MachineId, brief: &Brief) -> bool {
    let entry = log_of(world.machine(leader)).transaction(brief.epoch, brief.number);
    entry.is_some_and(|entry| entry.request.is_some_and(|id| id.is_probe))
}

fn node(player: &Player, id: MachineId, master: Option<LogRef<'_>>) -> NodeView {
    let (world, events) = (player.world(), player.key_events());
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
        (Health::Up, _)
            if let Some(own) = families::of_system(world.config()).find_map(|it| it.activity(player, id)) =>
        {
            own
        }
        (Health::Up, Some(data)) => activity(world, machine, data),
        (Health::Frozen, _) => NodeActivity::Frozen { since_us: since_status_change(world.now(), id, events).0 },
        (Health::Starting, _) => NodeActivity::Starts,
        _ => {
            let (since_us, master_in) = since_status_change(world.now(), id, events);
            NodeActivity::Gone { master_in, since_us }
        }
    };
    let role = |process: &Node| data.filter(|_| process.holder().is_some()).map_or(process.role(), DataNode::role);
    NodeView {
        machine: id,
        health,
        role: machine.process().map(|process| displayed_role(role(process), doing)),
        doing,
        log: LogView { last, committed, diverged, strays: diverged.map_or(0, |first| client_writes(log, first)) },
        unacknowledged: machine.process().map_or(0, |_| client_writes(log, committed + 1)),
        lag: if dataless { 0 } else { writes_behind(log, leading_log(world)) },
        dataless,
        gray: data
            .map(DataNode::trouble)
            .or(member.map(Member::trouble))
            .is_some_and(|failure| failure != GrayFailure::None),
        poisoned: data.is_some_and(DataNode::is_poisoned) || member.is_some_and(Member::is_poisoned),
        degraded: data.and_then(DataNode::as_master).is_some_and(|master| master.degraded),
    }
}

/// Returns a process's data node. For a worker under a manager, that is the node of shard 0.
pub fn only_node(process: &Node) -> Option<&DataNode> {
    process.data().or_else(|| process.holder()?.node(0))
}

/// Counts the client writes from index `from` on, excluding probe writes.
pub(crate) fn client_writes(log: LogRef<'_>, from: u32) -> u32 {
    let newest = log.newest_first().take_while(|(pos, _)| pos.index >= from);
    newest.filter(|(_, entry)| entry.request.is_some_and(|id| !id.is_probe)).count() as u32
}

/// Counts the client writes that `leading` has and `log` lacks, as far as they aren't compacted.
pub(crate) fn writes_behind(log: LogRef<'_>, leading: LogRef<'_>) -> u32 {
    let lacking =
        leading.newest_first().take_while(|(pos, _)| pos.index > log.base_index() && log.pos(pos.index) != Some(*pos));
    lacking.filter(|(_, entry)| entry.request.is_some_and(|id| !id.is_probe)).count() as u32
}

/// Returns the index of the first entry in which `log` differs from `reference`.
pub(crate) fn diverged(log: LogRef<'_>, reference: LogRef<'_>) -> Option<u32> {
    let first = log.base_index().max(reference.base_index()) + 1;
    (first..=log.last_index()).find(|index| match (log.pos(*index), reference.pos(*index)) {
        (Some(own), Some(other)) => own != other,
        // An entry beyond the end of the master's log has diverged only if it is from an older epoch.
        (Some(own), None) => own.epoch < reference.last().epoch,
        _ => false,
    })
}

fn activity(world: &World<Ha>, machine: &Machine<Ha>, data: &DataNode) -> NodeActivity {
    let left_us = countdown(machine).map_or(0, |armed| armed.deadline.since(machine.local(world.now())));
    doing(world, machine, data, left_us)
}

/// Returns a data node's activity. `left_us` is the time left on its timer.
pub(crate) fn doing(world: &World<Ha>, machine: &Machine<Ha>, data: &DataNode, left_us: Micros) -> NodeActivity {
    let now: LocalTime = machine.local(world.now());
    let voter = data.voter();
    match data.state() {
        State::Master(master) => match master.switching_to {
            Some(to) => NodeActivity::HandsOver { to },
            None => NodeActivity::Master {
                epoch: master.epoch,
                beat_us: left_us,
                lease_us: master.lease_until.map(|until| until.since(now)),
            },
        },
        State::Candidate(candidate) => {
            let needed = if world.config().votes() { data.majority() } else { 1 };
            NodeActivity::Asks { epoch: candidate.epoch, votes: candidate.votes.count_ones(), needed }
        }
        State::Fencing(fencing) => NodeActivity::Fences { epoch: fencing.epoch, left_us },
        State::Promoting(Promotion { stage: Stage::Reading, epoch, .. }) => NodeActivity::Reads { epoch: *epoch },
        State::Promoting(promotion) => NodeActivity::Promotes { epoch: promotion.epoch, left_us },
        State::Restoring(..) => NodeActivity::Restores { left_us },
        State::Standby if data.is_copying() => NodeActivity::Copies { left_us },
        State::Standby => {
            let detection = &world.config().nodes.detection;
            let silent_us = now.since(voter.detector.heard_at());
            match voter.master {
                None => NodeActivity::Alone { left_us },
                Some(master) if voter.suspects => NodeActivity::Suspects { master, silent_us },
                Some(master) => {
                    let deferred = data.deferral(now).map(|(_, left_us)| silent_us + left_us);
                    NodeActivity::Follows {
                        master,
                        silent_us,
                        limit_us: deferred.unwrap_or(voter.detector.limit_us(detection)),
                    }
                }
            }
        }
    }
}

/// Returns an ensemble member's activity.
pub(crate) fn membership(player: &Player, machine: &Machine<Ha>) -> NodeActivity {
    let Some(member) = machine.process().and_then(Node::member) else { return NodeActivity::Starts };
    let left_us = countdown(machine).map_or(0, |armed| armed.deadline.since(machine.local(player.now())));
    match member.handing_to() {
        Some(to) => NodeActivity::HandsOver { to },
        None => NodeActivity::Member(member_state(player, member, left_us)),
    }
}

/// Returns the role to display for a member. A removed member may not know that it was removed.
pub(crate) fn displayed_role(role: Role, doing: NodeActivity) -> Role {
    match doing {
        NodeActivity::Member(MemberActivity::Spare | MemberActivity::Removed) => Role::Outside,
        NodeActivity::Member(MemberActivity::Joins { .. }) => Role::Joining,
        _ => role,
    }
}

/// Returns the time since a machine's last status change, and the epoch in which it was master until then, if any.
pub(crate) fn since_status_change(now: SimTime, id: MachineId, events: &[RecordedEvent]) -> (Micros, Option<u32>) {
    let mut since = None;
    for record in events.iter().rev() {
        match record.event {
            Event::Machine { machine, .. } if machine == id && since.is_none() => since = Some(now.since(record.at)),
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

/// Returns where requests are currently routed, as pairs of a balancer, proxy or client group and its target.
pub(crate) fn current_routes(world: &World<Ha>) -> Vec<(MachineId, Option<MachineId>)> {
    if let Some(routes) = families::of_system(world.config()).find_map(|family| family.routes(world)) {
        return routes;
    }
    let layout = &world.config().layout;
    let target = |id: &MachineId| {
        let process = world.machine(*id).process()?;
        process.client().map_or_else(|| process.write_target(0), Client::route)
    };
    let is_proxied = matches!(world.config().router, Router::Proxy { .. });
    let senders = if is_proxied { &layout.proxies } else { &layout.clients };
    senders.iter().map(|id| (*id, target(id))).collect()
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::scenario::{Action, Scenario, Target, parse, preset};

    use super::*;
    use ha_lab_engine::explain::Quorum;

    fn at(seconds: u64) -> SimTime {
        SimTime::from_us(seconds * 1_000_000)
    }

    #[test]
    fn the_cards_show_a_failover() {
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
        assert!(
            matches!(after[0].doing, NodeActivity::Gone { master_in: Some(1), since_us: 17_000_000 }),
            "{:?}",
            after[0]
        );
        assert_eq!(after.iter().filter(|node| node.role_word() == "master").count(), 1);
        let master = after.iter().find(|node| node.role_word() == "master").unwrap();
        let newer = client_writes(log_of(player.world().machine(master.machine)), after[0].log.last + 1);
        assert!(newer > 0 && after[0].lag == newer, "the other nodes have moved ahead");
    }

    #[test]
    fn a_master_that_steps_down_releases_the_virtual_ip() {
        let mut player = Player::new(parse(preset("split-brain-prevented").unwrap().json).unwrap());
        let mut answer = |second| {
            player.seek(at(second));
            nodes(&player).iter().map(NodeView::answers).collect::<Vec<_>>()
        };
        assert_eq!(answer(9), [true, false]);
        // B was promoted, but A's clients still send to A.
        assert_eq!(answer(20), [false, true]);
    }

    #[test]
    fn a_leader_with_many_reads_counts_all_voters() {
        let mut player = Player::new(parse(preset("leader-crash").unwrap().json).unwrap());
        for tenth in 20..95 {
            player.seek(SimTime::from_us(tenth * 100_000));
            let leader = nodes(&player).swap_remove(0);
            assert!(
                matches!(leader.doing, NodeActivity::Member(MemberActivity::Leads { with: 3, of: 3, .. })),
                "{tenth}: {leader:?}"
            );
        }
    }

    #[test]
    fn a_removed_member_is_shown_as_removed() {
        for name in ["change-members", "change-members-zookeeper"] {
            let mut player = Player::new(parse(preset(name).unwrap().json).unwrap());
            let voters = |player: &Player| Quorum::of(player.world()).unwrap().voters;
            player.seek(at(9));
            assert_eq!(
                (voters(&player), nodes(&player)[3].doing),
                (3, NodeActivity::Member(MemberActivity::Spare)),
                "{name}"
            );
            player.seek(at(20));
            assert_eq!((voters(&player), nodes(&player)[3].role_word()), (4, "follower"), "{name}");
            player.seek(at(45));
            assert_eq!(
                (voters(&player), nodes(&player)[0].doing),
                (3, NodeActivity::Member(MemberActivity::Removed)),
                "{name}"
            );
        }
    }

    const PAIR: &str = r#"{ "version": 1, "system": { "cluster": { "members": 2, "data": "through_the_log" } } }"#;

    #[test]
    fn two_members_tolerate_no_failure() {
        let mut player = Player::new(parse(PAIR).unwrap());
        player.seek(at(3));
        assert!(!Quorum::of(player.world()).unwrap().is_lost());
        player.act(Action::MachineCrash { on: Target::Node(1) }).unwrap();
        player.seek(at(4));
        let quorum = Quorum::of(player.world()).unwrap();
        assert_eq!((quorum.up, quorum.voters, quorum.needed(), quorum.is_lost()), (1, 2, 2, true));
    }

    #[test]
    fn requests_are_routed_to_the_master() {
        let mut player = Player::new(Scenario::default());
        player.seek(at(3));
        let master = ha_lab_systems::ha::inspect::current_master(player.world());
        assert!(current_routes(player.world()).iter().all(|(_, to)| *to == master));
    }
}
