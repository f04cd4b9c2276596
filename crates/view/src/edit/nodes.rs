//! Adding and removing data nodes.

use ha_lab_engine::player::{Player, Session};
use ha_lab_engine::scenario::{
    Action, ActionError, DataPath, Decision, Fallback, MasterStandby, Replication, ReplicationMode, Scenario, Setup,
    SingleNode, Target,
};
use ha_lab_sim::MachineId;
use ha_lab_systems::ha::shape::{Decider, Masters};
use ha_lab_systems::ha::{Config, Node};
use ha_lab_text::edit::{self, Joins};
use ha_lab_text::{Lang, Names, unable};

use super::names::{name_future_nodes, set_name};
use super::renumber::{drop_invalid_faults, forget_missing, renumber, without};
use super::{Edit, problem_text};
use crate::stage::partition::Cuts;

/// How a node is added.
#[derive(Clone, Debug)]
pub enum Addition {
    /// By [`Action::AddNode`] or [`Action::AddNodeBeside`], while the system runs. The text is the notice.
    Live(String),
    /// By running another kind of system.
    Edit(Edit),
}

fn joins(config: &Config) -> Joins {
    let shape = config.shape();
    match (shape.masters, shape.decider) {
        (Masters::Nobody, _) => Joins::Pool,
        (Masters::EachShard, _) => Joins::Worker,
        (_, Decider::Members) => Joins::Member,
        (_, Decider::Majority) => Joins::Voter,
        _ => Joins::Standby,
    }
}

/// Returns the label of the button that adds a node.
pub fn add_label(config: &Config, lang: Lang) -> &'static str {
    let t = lang.edit();
    match joins(config) {
        Joins::Voter | Joins::Standby => t.add_standby,
        Joins::Member => t.add_member,
        Joins::Worker => t.add_worker,
        Joins::Pool => t.add_node,
    }
}

/// Returns the action of the button that adds a node. The button is beside the last data node, so in a partition the new node
/// joins that node's side.
pub fn add_action(player: &Player) -> Action {
    let config = player.world().config();
    let is_partitioned = !Cuts::of(player.world()).sides(config).is_empty();
    let on = Target::Node(config.layout.data.len() as u8 - 1);
    if is_partitioned { Action::AddNodeBeside { on } } else { Action::AddNode }
}

/// Returns how to add a node to the system.
///
/// # Errors
///
/// Returns a sentence that names the limit.
pub fn add_node(player: &Player, names: &Names, lang: Lang) -> Result<Addition, String> {
    if let Setup::SingleNode(single) = &player.scenario().system {
        let scenario = Scenario { system: Setup::MasterStandby(pair(single)), ..player.scenario().clone() };
        let title = lang.edit().add_standby.to_owned();
        return Ok(Addition::Edit(Edit::replay(player, player, scenario, lang, title, edit::first_standby(lang))));
    }
    if player.run().shape().has_conflicts() {
        return with_another_node(player, names, lang).map(Addition::Edit);
    }
    player.can(&Action::AddNode).map_err(|why| unable(lang, &why))?;
    let config = player.world().config();
    Ok(Addition::Live(edit::added(lang, &names.node(config.layout.data.len() as u8), joins(config))))
}

/// Returns the edit that replays the run with one more node, for a system whose nodes are fixed while it runs.
fn with_another_node(player: &Player, names: &Names, lang: Lang) -> Result<Edit, String> {
    let mut scenario = player.scenario().clone();
    let (count, most) = scenario.system.count_mut(Target::Node(0)).expect("it has nodes");
    if usize::from(*count) == most {
        return Err(unable(lang, &ActionError::TooManyNodes(most)));
    }
    let notice = ha_lab_text::edit::build::added(lang, &names.node(*count));
    *count += 1;
    if let Some(problem) = scenario.validate().err().and_then(|problems| problems.0.into_iter().next()) {
        return Err(problem_text(&problem, lang));
    }
    Ok(Edit::replay(player, player, scenario, lang, lang.edit().add_node.to_owned(), &notice))
}

/// Returns a master with one standby. After a failover the survivor has no standby, so it must be able to write without one.
pub(super) fn pair(single: &SingleNode) -> MasterStandby {
    let SingleNode { durability, recovery_us, write_us, read_us, backup } = *single;
    let fallback = Fallback::Degrade { after_us: 1_000_000 };
    let replication = Replication { durability, fallback, ..Replication::default() };
    MasterStandby { standbys: 1, replication, recovery_us, write_us, read_us, backup, ..MasterStandby::default() }
}

/// Returns the action that takes a machine out of the running system or puts it back, if its protocol has one.
pub fn membership_change(player: &Player, machine: MachineId) -> Option<Action> {
    let (world, config) = (player.world(), player.world().config());
    let on = Target::of(&config.layout, machine);
    let leader = player.run().resolve(Target::Leader).ok().and_then(|leader| world.machine(leader).process()?.member());
    if config.members().contains(&machine) {
        let is_member = leader.is_none_or(|leader| leader.may_be_member(machine));
        return Some(if is_member { Action::RemoveMember { on } } else { Action::AddMember { on } });
    }
    let index = config.layout.data_index(machine).filter(|_| config.shape().has_balancers)?;
    let mut balancers =
        config.layout.balancers.iter().filter_map(|id| world.machine(*id).process().and_then(Node::balancer));
    let is_drained = balancers.any(|balancer| balancer.backends()[index].draining)
        || leader.is_some_and(|leader| leader.registry().is_leaving(index as u8));
    Some(if is_drained { Action::Ready { on } } else { Action::Drain { on } })
}

/// Returns the edit that runs the system without data node `index`. The other nodes keep their names, and the faults and actions
/// that concern only them.
///
/// # Errors
///
/// Returns a sentence that says why the node is needed.
pub fn remove_node(player: &Player, index: u8, names: &Names, lang: Lang) -> Result<Edit, String> {
    let layout = player.run().layout();
    if layout.data.len() == 1 {
        return Err(lang.edit().last_node.to_owned());
    }
    let mut session = player.session();
    // If nodes were added, the first of them takes the place of an initial one.
    if !drop_addition(&mut session, usize::from(index).saturating_sub(layout.initial_nodes())) {
        shrink(&mut session.scenario.system, index);
    }
    renumber(&mut session, &without(Target::Node(index)));
    let mut scenario = session.scenario.clone();
    forget_missing(&mut scenario);
    for later in
        (index + 1..layout.data.len() as u8).filter(|later| names.own(layout.data[usize::from(*later)]).is_none())
    {
        set_name(&mut scenario, Target::Node(later - 1), names.node(later));
    }
    name_future_nodes(&mut scenario);
    drop_invalid_faults(&mut scenario);
    let name = names.node(index);
    if let Some(problem) = scenario.validate().err().and_then(|problems| problems.0.into_iter().next()) {
        return Err(edit::needed(lang, &name, &problem_text(&problem, lang)));
    }
    // The old scenario tells which scheduled faults the user's cancellations refer to.
    let actions = Session { scenario: player.scenario().clone(), ..session }.resume().0;
    let gains_witness = scenario.layout().witness.is_some() && player.scenario().layout().witness.is_none();
    let notice = if gains_witness { edit::replaced_by_witness(lang, &name) } else { edit::removed(lang, &name) };
    Ok(Edit::replay(player, &actions, scenario, lang, edit::removal(lang, &name), &notice))
}

/// Removes the `nth` action that adds a node, scheduled or manual. Returns false if there is none.
pub(super) fn drop_addition(session: &mut Session, nth: usize) -> bool {
    let scheduled = &mut session.scenario.faults.scheduled;
    let planned =
        scheduled.iter().enumerate().map(|(position, entry)| (entry.span_us().0, false, position, &entry.action));
    let manual = session.actions.iter().enumerate().map(|(position, (at, action))| (at.us(), true, position, action));
    let mut additions: Vec<_> = planned
        .chain(manual)
        .filter(|(at, .., action)| action.adds_node() && *at <= session.now.us())
        .map(|(at, is_manual, position, _)| (at, is_manual, position))
        .collect();
    ha_lab_systems::sort::by_key(&mut additions, |addition| *addition);
    match additions.get(nth) {
        Some((_, true, position)) => drop(session.actions.remove(*position)),
        Some((_, false, position)) => drop(scheduled.remove(*position)),
        None => return false,
    }
    true
}

/// Removes a node's value from a list that may be shorter than the number of nodes.
fn remove_from<T>(list: &mut Vec<T>, index: u8) {
    if usize::from(index) < list.len() {
        list.remove(index.into());
    }
}

/// Removes one initial node from a system, and lowers the numbers that depend on it.
pub(super) fn shrink(system: &mut Setup, index: u8) {
    let limit_confirmations = |replication: &mut Replication, available: u8| {
        if let ReplicationMode::SemiSync { standbys } = replication.mode {
            let standbys = standbys.min(available);
            replication.mode =
                if standbys == 0 { ReplicationMode::Async } else { ReplicationMode::SemiSync { standbys } };
        }
    };
    match system {
        Setup::MasterStandby(MasterStandby {
            standbys: 1,
            replication,
            recovery_us,
            write_us,
            read_us,
            backup,
            ..
        }) => {
            let (durability, recovery_us, write_us, read_us) =
                (replication.durability, *recovery_us, *write_us, *read_us);
            *system = Setup::SingleNode(SingleNode { durability, recovery_us, write_us, read_us, backup: *backup });
        }
        Setup::MasterStandby(options) => {
            options.never_promoted -= u8::from(index + options.never_promoted > options.standbys);
            options.standbys -= 1;
            remove_from(&mut options.replica_priorities, index);
            remove_from(&mut options.apply.delays_us, index);
            if let Decision::Manager(lease) = &mut options.decision
                && let Some(agent) = &mut lease.agent
            {
                (agent.nofailover, agent.nosync) = (agent.nofailover.without(index), agent.nosync.without(index));
            }
            options.never_promoted = options.never_promoted.min(options.standbys);
            limit_confirmations(&mut options.replication, options.standbys - options.never_promoted);
        }
        Setup::Cluster(cluster) => match &mut cluster.data {
            DataPath::ThroughTheLog if index >= cluster.members || cluster.members == 1 => cluster.spare_members -= 1,
            DataPath::ThroughTheLog => {
                cluster.arbiters -= u8::from(index >= cluster.data_members());
                cluster.members -= 1;
                remove_from(&mut cluster.logs, index);
            }
            DataPath::Workers(workers) if index >= workers.count || workers.count == 1 => workers.spares -= 1,
            DataPath::Workers(workers) => {
                workers.count -= 1;
                workers.copies = workers.copies.min(workers.count);
                limit_confirmations(&mut workers.replication, workers.copies - 1);
            }
        },
        Setup::Pool(pool) => {
            pool.nodes -= 1;
            remove_from(&mut pool.balancer.weights, index);
        }
        _ if system.shape().has_conflicts() => {
            *system.count_mut(Target::Node(index)).expect("it has nodes").0 -= 1;
        }
        // The others have a fixed number of nodes.
        _ => {}
    }
}
