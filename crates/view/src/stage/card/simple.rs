//! The content of a large card: one line about what matters right now, and a running timer or the votes of an election.

use ha_lab_engine::explain::Quorum;
use ha_lab_engine::player::Player;
use ha_lab_sim::{Event, MachineId, World};
use ha_lab_systems::ha::action::USUAL;
use ha_lab_systems::ha::config::ReplicationMode;
use ha_lab_systems::ha::inspect::{Role, current_master};
use ha_lab_systems::ha::manager::Protocol;
use ha_lab_systems::ha::message::Refusal;
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::ha::shape::Decider;
use ha_lab_systems::ha::{Config, Ha, Node};
use ha_lab_systems::measure::{Degradation, Level};
use ha_lab_text::inspector::log::product_rules;
use ha_lab_text::stage::gist;
use ha_lab_text::{Lang, MemberActivity, Names, NodeActivity};

use crate::data::lag;
use crate::data::replicas;
use crate::families::cluster::lease::Lease;
use crate::stage::card::log::ring;
use crate::stage::card::node::{Health, NodeView, countdown};
use crate::stage::partition::Cuts;

/// How many of the latest key events are searched for the current election.
const ELECTION_EVENTS: usize = 200;

/// The votes in an election.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Ballots {
    /// The votes received, including the candidate's own.
    pub votes: u32,
    /// The size of a majority.
    pub needed: u32,
    /// The number of voters.
    pub voters: u32,
}

/// Whether the standbys detect a master's failure. Under Sentinels or a manager, their own timers decide nothing.
fn standbys_detect(config: &Config) -> bool {
    matches!(config.shape().decider, Decider::Standby | Decider::Majority | Decider::Operator)
}

/// Whether a node has missed a heartbeat.
pub(crate) fn is_overdue(config: &Config, node: &NodeView) -> bool {
    let heartbeat_us = config.nodes.detection.heartbeat_us;
    standbys_detect(config)
        && matches!(node.doing, NodeActivity::Follows { silent_us, .. } if silent_us > heartbeat_us * 5 / 4)
}

/// Whether a node's timer is shown.
pub(crate) fn has_timer(config: &Config, node: &NodeView) -> bool {
    match node.doing {
        NodeActivity::Follows { .. } | NodeActivity::Alone { .. } => standbys_detect(config),
        NodeActivity::Master { lease_us, .. } => lease_us.is_some() && config.shape().is_managed(),
        NodeActivity::Fences { .. }
        | NodeActivity::Promotes { .. }
        | NodeActivity::Copies { .. }
        | NodeActivity::Restores { .. } => !config.shape().is_managed(),
        NodeActivity::Member(MemberActivity::Follows { .. } | MemberActivity::Waits { .. }) => true,
        _ => false,
    }
}

/// Whether a running node's disk is full or slow.
pub(super) fn has_disk_fault(world: &World<Ha>, node: &NodeView) -> bool {
    let disk = world.machine(node.machine).disk();
    node.health == Health::Up && (disk.is_full() || disk.slow_permille() > USUAL)
}

/// Says what matters right now about a master, a standby or an ensemble member.
pub(crate) fn line(player: &Player, node: &NodeView, lang: Lang, names: &Names, has_mode: bool) -> String {
    let (ballots, is_overdue) = (ballots(player, node.machine, node.doing), is_overdue(player.world().config(), node));
    let has_won =
        matches!(node.doing, NodeActivity::Promotes { .. } | NodeActivity::Member(MemberActivity::Takes { .. }));
    // During a split brain, both masters really do accept writes.
    let is_replaced = node.answers()
        && node.health == Health::Up
        && current_master(player.world()) != Some(node.machine)
        && player.metrics_recorder().split_brain_now().is_none();
    let is_cut = node.role == Some(Role::Master) && Cuts::of(player.world()) != Cuts::default();
    let is_gray_master = matches!(node.doing, NodeActivity::Master { .. })
        && player.world().machine(node.machine).process().is_some_and(Node::is_gray);
    let disk = player.world().machine(node.machine).disk();
    match (ballots, vote_of(player, node.machine)) {
        _ if has_disk_fault(player.world(), node) => gist::disk_fault(lang, disk.is_full()).to_owned(),
        _ if (has_won || matches!(node.doing, NodeActivity::Follows { .. }) && !is_overdue)
            && let Some(line) = lag::line(player.world(), node.machine, lang) =>
        {
            line
        }
        _ if !has_won && let Some(line) = replicas::read_line(player, node, lang) => line,
        (Some(Ballots { votes, voters, .. }), _) if has_won => gist::elected(lang, votes, voters),
        (None, Some((candidate, is_granted, term))) => gist::voted(lang, candidate, is_granted, term, names),
        _ if is_replaced => gist::replaced_in(lang, node.doing, names),
        _ if let Some(line) = is_cut.then(|| isolation(player.world(), node, lang)).flatten() => line.to_owned(),
        _ if must_rejoin(player.world(), node) => product_rules::replaced(lang).to_owned(),
        _ if is_gray_master => gist::gray_master(lang).to_owned(),
        _ if let Some(line) = blocked_writes(player, node, lang) => line.to_owned(),
        _ if let Some(member) = blocks_joining(player.world(), node) => gist::cannot_join(lang, member, names),
        _ if node.log.strays > 0 && node.role == Some(Role::Rejoining) => gist::diverged(lang).to_owned(),
        _ if matches!(
            node.doing,
            NodeActivity::Master { .. } | NodeActivity::Follows { .. } | NodeActivity::Gone { .. }
        ) && let Some(line) = replicas::disk_line(
            player,
            node.machine,
            matches!(node.doing, NodeActivity::Follows { .. }),
            lang,
            names,
        ) =>
        {
            line
        }
        _ if let Some(line) = special_role(player.world(), node, lang) => line.to_owned(),
        _ if let NodeActivity::Follows { master, .. } = node.doing
            && let Some(mode) =
                replicas::replication_word(player, master, node.machine, lang).filter(|_| has_mode && !is_overdue) =>
        {
            format!("{} · {mode}", gist::activity(lang, node.doing, false, names))
        }
        _ => match Lease::of(player.world(), node) {
            Some(Lease::Left(left)) => gist::lease(lang, left),
            Some(Lease::Failsafe) => gist::failsafe(lang).to_owned(),
            None => gist::activity(lang, node.doing, is_overdue, names),
        },
    }
}

/// Says why a master without a lease gets or confirms no writes, if cut links are the reason.
fn isolation(world: &World<Ha>, node: &NodeView, lang: Lang) -> Option<&'static str> {
    let (config, layout) = (world.config(), &world.config().layout);
    let NodeActivity::Master { lease_us: None, .. } = node.doing else { return None };
    let connects = |a: MachineId, b: MachineId| world.network().passes(a, b) && world.network().passes(b, a);
    let reaches = |caller: &MachineId| match layout.fronts() {
        [] => connects(*caller, node.machine),
        fronts => fronts.iter().any(|front| connects(*caller, *front) && connects(*front, node.machine)),
    };
    let callers = if layout.service.apps.is_empty() { &layout.clients } else { &layout.service.apps };
    let waits_for_standbys =
        matches!(config.nodes.replication.mode, ReplicationMode::SemiSync { .. } | ReplicationMode::Sync);
    let mut standbys = layout.data.iter().filter(|other| **other != node.machine);
    if !callers.iter().any(reaches) {
        Some(gist::unreachable(lang))
    } else if waits_for_standbys
        && layout.data.len() > 1
        && !node.degraded
        && !standbys.any(|other| connects(node.machine, *other))
    {
        Some(gist::cannot_confirm(lang))
    } else {
        None
    }
}

/// Says why a master completes no writes, if the status says that they fail, or if no standby is left to confirm them.
fn blocked_writes(player: &Player, node: &NodeView, lang: Lang) -> Option<&'static str> {
    let NodeActivity::Master { lease_us: None, .. } = node.doing else { return None };
    let (world, config) = (player.world(), player.world().config());
    let status = player.metrics_recorder().status(player.now())?;
    let has_writes = status.level != Level::Down && status.degradation != Some(Degradation::ReadsOnly);
    // The status changes only after requests have gone unanswered for a while.
    let is_alone = awaits_only_stopped_standbys(world, node);
    if (has_writes && !is_alone) || matches!(Lease::of(world, node), Some(Lease::Failsafe)) {
        return None;
    }
    let running = config.layout.data.iter().filter(|id| Health::of(world.machine(**id).status()) == Health::Up).count();
    let needed = match config.nodes.replication.mode {
        _ if node.degraded => 1,
        ReplicationMode::SemiSync { standbys } => config.layout.data.len().min(usize::from(standbys) + 1),
        ReplicationMode::Sync => config.layout.data.len().min(2),
        _ => 1,
    };
    let t = gist::blocked_writes(lang);
    Some(if is_alone || running < needed {
        t.needs_standby
    } else if config.is_service() {
        // The cause may be in any tier.
        ""
    } else if crate::stage::card::node::current_routes(world).iter().all(|(_, to)| *to != Some(node.machine)) {
        t.no_clients
    } else {
        t.none_completes
    })
}

/// Whether a master needs confirmations, and none of the standbys that could send one is running.
fn awaits_only_stopped_standbys(world: &World<Ha>, node: &NodeView) -> bool {
    let data = world.machine(node.machine).process().and_then(Node::data);
    let is_up = |index: usize| Health::of(world.machine(world.config().layout.data[index]).status()) == Health::Up;
    data.and_then(|data| Some(data.confirmations(data.as_master()?)))
        .is_some_and(|awaited| (awaited.needed > 0 || awaited.is_blocked) && !awaited.standbys().any(is_up))
}

/// Returns a member that is down, if etcd therefore refuses to add this spare (`--strict-reconfig-check`).
fn blocks_joining(world: &World<Ha>, node: &NodeView) -> Option<MachineId> {
    let Protocol::Raft(raft) = &world.config().ensemble()?.protocol else { return None };
    let is_refused = raft.strict_reconfig_check && node.doing == NodeActivity::Member(MemberActivity::Spare);
    let members = is_refused.then(|| ha_lab_engine::explain::configuration(world))??;
    members.into_iter().find(|id| Health::of(world.machine(*id).status()) != Health::Up)
}

/// Whether a node is a former master that waits for the operator to rejoin it.
pub(crate) fn must_rejoin(world: &World<Ha>, node: &NodeView) -> bool {
    node.health == Health::Up && world.machine(node.machine).disk().image().replaced
}

/// Returns what sets a follower apart from the others: it is a MongoDB arbiter, or is or isn't in Patroni's `/sync` key.
fn special_role(world: &World<Ha>, node: &NodeView, lang: Lang) -> Option<&'static str> {
    let (config, process) =
        (world.config(), world.machine(node.machine).process().filter(|_| node.health == Health::Up)?);
    if process.member().is_some_and(|member| member.is_arbiter(node.machine)) {
        return Some(product_rules::arbiter(lang));
    }
    let has_sync_key = config.agent().is_some() && config.nodes.replication.mode != ReplicationMode::Async;
    let worker = process.holder().filter(|_| has_sync_key && matches!(node.doing, NodeActivity::Follows { .. }))?;
    Some(product_rules::standby(
        lang,
        worker.registrar().map().shard(0)?.in_sync.has(config.layout.data_index(node.machine)?),
    ))
}

/// Returns the elapsed share of a machine's timer, or what is left of the lease of a manager's worker.
pub(crate) fn timer_fill(world: &World<Ha>, id: MachineId) -> f64 {
    let machine = world.machine(id);
    if world.config().shape().is_managed() && world.config().layout.data.contains(&id) {
        let lease = crate::families::cluster::cards::lease_left(world, machine);
        return lease.map_or(0.0, |(left, length)| (left as f64 / length.max(1) as f64).min(1.0));
    }
    countdown(machine)
        .map_or(0.0, |armed| ring(machine.local(world.now()).us(), armed.set_at.us(), armed.deadline.us()).0)
}

/// Returns the filled share of a card's bar. A timeout or a lease drains, and work such as a promotion fills up.
pub fn timer_bar(world: &World<Ha>, id: MachineId) -> f64 {
    let (machine, config) = (world.machine(id), world.config());
    let is_lease = config.shape().is_managed() && config.layout.data.contains(&id);
    let is_work = machine
        .process()
        .and_then(Node::data)
        .is_some_and(|node| node.is_copying() || matches!(node.role(), Role::Promoting | Role::Restoring));
    if is_lease || is_work || countdown(machine).is_none() {
        timer_fill(world, id)
    } else {
        1.0 - timer_fill(world, id)
    }
}

/// Returns the votes of a machine that is a candidate, or has won and isn't serving yet.
pub fn ballots(player: &Player, machine: MachineId, doing: NodeActivity) -> Option<Ballots> {
    let (votes, needed) = match doing {
        NodeActivity::Asks { votes, needed, .. } => (votes, needed as u32),
        NodeActivity::Member(
            MemberActivity::Stands { votes, needed, .. } | MemberActivity::Looks { votes, needed, .. },
        ) => (votes, needed),
        NodeActivity::Fences { .. }
        | NodeActivity::Promotes { .. }
        | NodeActivity::Member(MemberActivity::Takes { .. }) => {
            player.key_events().iter().rev().take(ELECTION_EVENTS).find_map(|record| match record.event {
                Event::Note { machine: winner, note: Note::Decided { votes, needed, .. }, .. } if winner == machine => {
                    Some((votes.into(), needed.into()))
                }
                _ => None,
            })?
        }
        _ => return None,
    };
    let voters = Quorum::of(player.world())?.voters as u32;
    (needed > 1).then_some(Ballots { votes: votes.min(voters), needed, voters })
}

/// Returns a voter's answer in the election that is in progress: the candidate, whether it got the vote, and the term.
fn vote_of(player: &Player, voter: MachineId) -> Option<(MachineId, bool, u32)> {
    let mut refusal = None;
    for record in player.key_events().iter().rev().take(ELECTION_EVENTS) {
        match record.event {
            Event::Note { machine, note: Note::Voted { candidate, epoch, why }, .. } if machine == voter => {
                if refusal.is_some_and(|(_, _, term)| term != epoch) {
                    break;
                } else if why == Refusal::None {
                    // A voter refuses a second candidate because of this vote, so this one says more.
                    return Some((candidate, true, epoch));
                }
                refusal.get_or_insert((candidate, false, epoch));
            }
            Event::Note { machine, note, .. } if machine == voter && ends_vote(&note) => break,
            Event::Note { machine, note: Note::CanvassFailed { .. }, .. } if machine != voter => break,
            Event::Machine { machine, .. } if machine == voter => break,
            _ => {}
        }
    }
    // A leader and its followers refuse stray candidates without being part of an election.
    refusal.filter(|_| current_master(player.world()).is_none())
}

fn ends_vote(note: &Note) -> bool {
    matches!(note, Note::Follows { .. } | Note::Trusted { .. } | Note::Canvassing { .. } | Note::BecameMaster { .. })
}

/// Returns the approximate width of a name in bold type, in units of the font size.
pub fn name_width(name: &str) -> f64 {
    let width = |letter: char| match letter {
        'i' | 'j' | 'l' | 't' | 'f' | 'r' | '-' | '.' | ' ' => 0.45,
        'm' | 'w' | 'M' | 'W' | '\u{2e80}'.. => 1.05,
        'A'..='Z' => 0.8,
        _ => 0.7,
    };
    name.chars().map(width).sum()
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::scenario::{parse, preset};
    use ha_lab_sim::SimTime;

    use super::*;
    use crate::stage::card::data::tests::data_cards;
    use crate::stage::{Card, Gauge};

    /// Returns each node's cards during the failover of a built-in scenario.
    fn cards(name: &str) -> Vec<Card> {
        let mut player = Player::new(parse(preset(name).unwrap().json).unwrap());

        let mut all = Vec::new();
        for step in 0..500 {
            player.seek(SimTime::from_us(9_000_000 + step * 20_000));
            all.extend(data_cards(&player));
        }
        all
    }

    #[test]
    fn arbiters_and_synchronous_standbys_are_labelled() {
        for (keys, lines) in [
            ("product: patroni, nodes: 3, synchronous_mode: on", ["synchronous", "asynchronous"]),
            ("product: mongodb, arbiters: 1", ["term 1", "arbiter: votes only"]),
        ] {
            let mut player = Player::new(ha_lab_engine::scenario::read(&format!("database: {{{keys}}}")).unwrap());
            player.seek(SimTime::from_us(5_000_000));

            for (card, line) in data_cards(&player)[1..3].iter().zip(lines) {
                assert!(card.line.starts_with(line), "{card:?}");
            }
        }
    }

    #[test]
    fn a_master_that_is_cut_off_does_not_claim_to_accept_writes() {
        for (replication, partition, line) in [
            ("async", "A | B C proxy clients", "no client can reach it"),
            ("semi_sync", "A proxy clients | B C", "cut off: can't confirm writes"),
            ("async", "A proxy clients | B C", "accepts writes"),
        ] {
            let yaml = format!(
                "database: {{nodes: 3, replication: {{mode: {replication}}}}}\nevents: [5s: partition {partition}]"
            );
            let mut player = Player::new(ha_lab_engine::scenario::read(&yaml).unwrap());
            player.seek(SimTime::from_us(6_000_000));

            assert_eq!(data_cards(&player)[0].line, line);
        }
    }

    #[test]
    fn a_master_with_a_gray_failure_does_not_claim_to_accept_writes() {
        let cards = cards("gray-failure");
        assert_eq!([&cards[0].line, &cards[cards.len() - 3].line], ["accepts writes", "runs, but requests fail"]);
    }

    #[test]
    fn votes_are_counted_towards_a_majority() {
        for name in ["crash", "leader-crash"] {
            let cards = cards(name);
            let position = |votes| {
                cards.iter().position(|card| card.gauge == Gauge::Votes(Ballots { votes, needed: 2, voters: 3 }))
            };
            assert!(position(1).is_some() && position(1) < position(2), "{name}");
            assert!(cards.iter().any(|card| card.line.contains("voted for")), "{name}");
            let after = &cards[cards.len() - 3..];
            assert!(
                after.iter().all(|card| !matches!(card.gauge, Gauge::Votes(_)) && !card.line.contains("voted")),
                "{name}: {after:?}"
            );
        }
    }

    #[test]
    fn a_standby_mentions_heartbeats_only_when_one_is_missing() {
        let cards = cards("crash");
        assert!(cards[..150].iter().all(|card| !card.is_overdue && !card.line.contains("heartbeat")));
        assert!(cards.iter().any(|card| card.is_overdue
            && matches!(card.gauge, Gauge::Timer(_))
            && card.line.starts_with("no heartbeat")));
    }
}
