//! The action buttons: which faults and commands the page offers for a machine, a link or the whole system.

use ha_lab_engine::scenario::{Action, Target};
use ha_lab_sim::{MachineId, Status, World};
use ha_lab_systems::ha::Part;
use ha_lab_systems::ha::action::{ANY, Menu, TargetsMut, USUAL};
use ha_lab_systems::ha::ingress::Ingress;
use ha_lab_systems::ha::manager::EnsembleConfig;
use ha_lab_systems::ha::service::Tier;
use ha_lab_systems::ha::{Config, Ha, Layout, Node, kubernetes};
use ha_lab_text::{Label, Lang, Names, Terminology, about, action_label, choice_among};

/// The buttons for one kind of action.
#[derive(Clone, Debug, PartialEq)]
pub struct ActionButton {
    /// The action's name and explanation.
    pub label: Label,
    /// The variants to choose from, each with its label. A single variant has an empty label.
    pub amounts: Vec<(String, Action)>,
}

impl ActionButton {
    fn new(amounts: &[Action], lang: Lang, names: &Names) -> Option<Self> {
        let label = *action_label(lang, amounts.first()?);
        let name = |action: &Action| if amounts.len() > 1 { choice_among(lang, action, names) } else { String::new() };
        Some(Self { label, amounts: amounts.iter().map(|action| (name(action), action.clone())).collect() })
    }
}

/// Whether an action applies to a system with this layout, regardless of its target.
pub(crate) fn is_offered(action: &Action, layout: &Layout) -> bool {
    let (has_balancers, has_members) = (layout.is_pool() || !layout.balancers.is_empty(), !layout.members.is_empty());
    match action {
        Action::Write { .. } | Action::Read { .. } | Action::PoisonWrite | Action::FireTimer { .. } => {
            !layout.is_stateless()
        }
        Action::Rollout { .. } | Action::Cordon { .. } | Action::DeletePod { .. } => layout.is_on_kubernetes(),
        Action::BadRelease => !layout.is_on_kubernetes(),
        Action::Switchover { .. } => layout.data.len() > 1 && !has_balancers,
        Action::Promote { .. } => layout.data.len() > 1 && !has_balancers && !has_members,
        Action::Drain { .. } | Action::Ready { .. } => !drainable(layout).is_empty(),
        Action::MoveTraffic { .. } => layout.service.ingress.is_some(),
        Action::DrainZone { .. } | Action::ReadyZone { .. } => {
            layout.service.ingress.is_some() || !layout.machines_of(Tier::LoadBalancers).is_empty()
        }
        Action::Scale { .. } => !layout.machines_of(Tier::Apps).is_empty(),
        Action::Join { .. } | Action::Leave { .. } => has_balancers && has_members,
        Action::CancelScheduled { .. }
        | Action::RestoreScheduled { .. }
        | Action::AddNodeBeside { .. }
        | Action::Add { .. }
        | Action::Insert { .. }
        | Action::Skip { .. }
        | Action::EndPartition => false,
        // Their stage has its own buttons.
        _ if action.needs_by_hand() => false,
        Action::AddNode => !layout.is_direct_pool && (layout.data.len() > 1 || has_balancers),
        Action::AcceptLoss { .. } => has_members,
        _ => true,
    }
}

/// Returns the machines that a balancer or the ingress can drain.
pub(crate) fn drainable(layout: &Layout) -> Vec<MachineId> {
    let service = &layout.service;
    let groups = [
        (service.ingress.is_some(), layout.entry_points()),
        (!service.load_balancers.is_empty() && !layout.is_on_kubernetes(), &service.apps),
        (true, &service.kubernetes_nodes),
        (!layout.balancers.is_empty(), &layout.data),
    ];
    groups.into_iter().filter(|(has_balancer, _)| *has_balancer).flat_map(|(_, machines)| machines).copied().collect()
}

/// Returns the machines on which keepalived runs.
pub(crate) fn with_keepalived(config: &Config) -> &[MachineId] {
    if config.ingress.as_ref().and_then(Ingress::vrrp).is_some() { config.layout.entry_points() } else { &[] }
}

/// How much the shortcut in a machine's menu slows it down, in thousandths.
const SLOW_PERMILLE: u32 = 50_000;

/// Returns the items of a machine's menu in a service: each fault that is typical of it, or that fault's repair.
pub fn shortcuts(world: &World<Ha>, machine: MachineId, lang: Lang) -> Vec<(String, Action)> {
    let (layout, state) = (&world.config().layout, world.machine(machine));
    let on = Target::of(layout, machine);
    let name = |action: &Action| {
        let amount = if matches!(action, Action::Slow { .. }) {
            choice_among(lang, action, &Names::PLAIN)
        } else {
            String::new()
        };
        about(lang, action_label(lang, action).name, &amount)
    };
    // A pod can be deleted even if it isn't running.
    let pod = kubernetes::inspect::cluster(world).and_then(|cluster| cluster.pod(machine));
    let deletion = pod.filter(|pod| !pod.is_terminating).map(|_| Action::DeletePod { on });
    let Some(process) = state.process().filter(|_| state.status() == Status::Up && world.config().is_service()) else {
        return deletion.map(|action| (name(&action), action)).into_iter().collect();
    };
    let mut actions = Vec::new();
    if let Some(keepalived) = process.keepalived() {
        actions.push(if keepalived.is_program_up() { Action::ServiceCrash { on } } else { Action::Restart { on } });
    }
    if layout.part(machine).is_tier_server() {
        actions.push(Action::Slow { on, permille: if state.slow_permille() == USUAL { SLOW_PERMILLE } else { USUAL } });
        actions.push(if process.is_gray() { Action::Recover { on } } else { Action::Gray { on, hang: false } });
    }
    let mut balancers = world.machines().filter_map(|(_, other)| other.process().and_then(Node::balancer));
    let backend = balancers
        .find_map(|balancer| Some(balancer.backends()[balancer.nodes().iter().position(|id| *id == machine)?]));
    actions.extend(deletion);
    actions.extend(
        backend
            .filter(|_| layout.is_physical(machine))
            .map(|backend| if backend.draining { Action::Ready { on } } else { Action::Drain { on } }),
    );
    actions.into_iter().map(|action| (name(&action), action)).collect()
}

/// Returns the buttons for the actions of `menu` that apply to the system and pass `filter`.
fn buttons(
    menu: Menu,
    layout: &Layout,
    (lang, names): (Lang, &Names),
    filter: impl Fn(&Action, TargetsMut<'_>) -> bool,
) -> Vec<ActionButton> {
    let is_wanted =
        |action: &Action| is_offered(action, layout) && filter(action, action.clone().row(ANY, ANY).targets);
    let entries = Action::listed(menu).into_iter().map(|(_, amounts)| amounts);
    entries
        .filter(|amounts| amounts.first().is_some_and(is_wanted))
        .filter_map(|amounts| ActionButton::new(&amounts, lang, names))
        .collect()
}

/// Returns the buttons for one machine.
pub fn on_machine(config: &Config, machine: MachineId, lang: Lang) -> Vec<ActionButton> {
    let on = Target::of(&config.layout, machine);
    let menu = Menu { heir: Some(on), shards: config.shards(), ..Menu::of(on) };
    let part = config.layout.part(machine);
    let kind = part.descriptor();
    buttons(menu, &config.layout, (lang, &Names::PLAIN), |action, targets| match (action, targets) {
        _ if part == Part::KubernetesService => false,
        (Action::Cordon { .. }, _) => matches!(part, Part::KubernetesNode(_)),
        (Action::Rollout { .. } | Action::RollBack, _) => part == Part::ControlPlane,
        (Action::DeletePod { .. }, _) => config.layout.is_pod(machine),
        (Action::MachineCrash { .. } | Action::PowerLoss { .. } | Action::Restart { .. }, _)
            if config.layout.is_pod(machine) =>
        {
            false
        }
        (Action::ServiceCrash { .. }, _) => with_keepalived(config).contains(&machine),
        (Action::Drain { .. } | Action::Ready { .. }, _) => drainable(&config.layout).contains(&machine),
        (Action::Gray { .. } | Action::Recover { .. }, _) if part.is_tier_server() => true,
        _ if action.descriptor().needs_disk && !kind.has_disk => false,
        (Action::RestoreBackup { .. }, _) if config.nodes.backup.is_none() => false,
        (Action::FireTimer { .. }, _) => kind.has_timeout,
        _ if ha_lab_engine::families::rules_out(action, config).is_some() => false,
        _ if action.descriptor().needs_agent && config.agent().is_none() || !action.suits(config) => false,
        // Sentinels choose the new master themselves.
        (Action::Switchover { .. }, _) if !config.layout.sentinels.is_empty() => false,
        // An ensemble elects its leader, so the operator can't promote a member.
        (Action::Promote { .. }, _) if config.shape().has_ensemble() => false,
        (Action::ForceNewCluster { .. }, _) if !config.ensemble().is_some_and(EnsembleConfig::is_like_etcd) => false,
        (_, TargetsMut::Machine(_)) => true,
        (_, TargetsMut::Node(_) | TargetsMut::Shard(_) | TargetsMut::Heir(Some(_))) => {
            config.layout.data_index(machine).is_some()
        }
        (_, TargetsMut::Server(_)) => config.ensemble().is_some() && config.members().contains(&machine),
        _ => false,
    })
}

/// Returns the buttons for the link between two machines.
pub fn between(layout: &Layout, from: MachineId, to: MachineId, names: &Names, lang: Lang) -> Vec<ActionButton> {
    if layout.is_pod(from) || layout.is_pod(to) {
        return Vec::new();
    }
    let menu = Menu { other: Target::of(layout, to), ..Menu::of(Target::of(layout, from)) };
    buttons(menu, layout, (lang, names), |_, targets| matches!(targets, TargetsMut::Way(..) | TargetsMut::Link(_)))
}

/// Returns the buttons for the whole system.
pub fn on_system(config: &Config, zones: usize, names: &Names, lang: Lang) -> Vec<ActionButton> {
    let layout = &config.layout;
    let menu = Menu { zones: zones as u8, ..Menu::of(Target::Master) };
    let is_like_etcd =
        [Some(names.terminology), names.manager.map(|(terminology, _)| terminology)].contains(&Some(Terminology::Raft));
    let mut buttons = buttons(menu, layout, (lang, names), |action, targets| {
        match action {
            Action::MoveTraffic { .. } => return zones > 0,
            // A tier's panel has these.
            Action::Set { .. } | Action::Scale { .. } => return false,
            _ if !action.suits(config) => return false,
            _ => {}
        }
        is_like_etcd && matches!(targets, TargetsMut::Manager)
            || matches!(
                targets,
                TargetsMut::Zone(_)
                    | TargetsMut::ZoneLink(..)
                    | TargetsMut::Network
                    | TargetsMut::Nodes
                    | TargetsMut::Clients
                    | TargetsMut::Client
                    | TargetsMut::Heir(None)
            )
    });
    let labels = lang.actions();
    let sides = partitions(layout, names, lang);
    if !sides.is_empty() {
        buttons.insert(0, ActionButton { label: labels.partition, amounts: sides });
    }
    if !layout.members.is_empty() {
        let action = Action::MachineCrash { on: Target::Leader };
        buttons.push(ActionButton { label: labels.leader_crash, amounts: vec![(String::new(), action)] });
    }
    buttons
}

/// Returns the partitions on offer. Each isolates the leader, the master, the master with a client group, or one node.
fn partitions(layout: &Layout, names: &Names, lang: Lang) -> Vec<(String, Action)> {
    if layout.data.len() < 2 && !layout.is_on_kubernetes() {
        return Vec::new();
    }
    let master = lang.texts().target_master;
    let rest = lang.texts().the_rest;
    let others = |excluded: &[Target]| -> Vec<Target> {
        let all = layout.parts().into_iter().map(|(machine, _)| Target::of(layout, machine));
        all.filter(|target| !excluded.contains(target)).collect()
    };
    let mut sides = Vec::new();
    // A role is resolved to a machine only when the action runs, so the other side can't be listed here.
    if !layout.members.is_empty() {
        let leader = ha_lab_text::target(lang, Target::Leader);
        sides.push((format!("{leader} | {rest}"), vec![Target::Leader]));
    }
    let has_master = layout.balancers.is_empty() && !layout.is_stateless();
    if !has_master {
        sides.extend(
            layout
                .clients
                .first()
                .map(|client| (format!("{} | {rest}", names.name(lang, *client)), vec![Target::of(layout, *client)])),
        );
    } else if let Some(caller) = layout.database_callers().find(|caller| !layout.is_pod(*caller)) {
        let group = vec![Target::Master, Target::of(layout, caller)];
        let name = format!("{master} + {} | {rest}", names.name(lang, caller));
        sides.push((name, group));
    }
    if has_master {
        sides.push((format!("{master} | {rest}"), vec![Target::Master]));
    }
    for node in layout.data.iter().chain(&layout.service.kubernetes_nodes) {
        sides.push((format!("{} | {rest}", names.name(lang, *node)), vec![Target::of(layout, *node)]));
    }
    sides
        .into_iter()
        .map(|(name, group)| {
            // Unlisted machines belong to the first group, but that group must not be empty. Fill it with a client or
            // helper, which is on that side anyway.
            let anchor = others(&group).into_iter().rev().find(|target| !matches!(target, Target::Node(_)));
            let anchor = anchor.or_else(|| others(&group).into_iter().find(|target| !group.contains(target)));
            (name, Action::Partition { groups: vec![anchor.into_iter().collect(), group] })
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::player::Player;
    use ha_lab_engine::scenario::{ActionError, Backup, MasterStandby, Router, Scenario, Setup, Stonith};
    use ha_lab_systems::ha::action::Kind;

    use super::*;

    fn full_scenario() -> Scenario {
        let mut setup = MasterStandby { backup: Some(Backup::default()), ..MasterStandby::default() };
        setup.fencing.stonith = Some(Stonith::default());
        let mut scenario = Scenario { system: Setup::MasterStandby(setup), ..Scenario::default() };
        scenario.network.zones = vec![vec![Target::Node(0)], vec![Target::Node(1)]];
        scenario
    }

    fn all(scenario: &Scenario) -> Vec<ActionButton> {
        let config = scenario.config(1);
        let layout = &config.layout;
        let names = Names::of(&config);
        let mut buttons = on_system(&config, scenario.network.zones.len(), &names, Lang::En);
        for (machine, _) in layout.parts() {
            buttons.extend(on_machine(&config, machine, Lang::En));
            if machine.index() > 0 {
                buttons.extend(between(layout, MachineId::from_index(0), machine, &names, Lang::En));
            }
        }
        buttons
    }

    #[test]
    fn offers_to_add_ensemble_members() {
        for manager in ["etcd", "zookeeper"] {
            let text =
                format!(r#"{{ "version": 1, "system": {{ "cluster": {{ "manager": {{ "{manager}": {{}} }} }} }} }}"#);
            let scenario = ha_lab_engine::scenario::parse(&text).expect("the scenario is valid");
            let added = all(&scenario).iter().filter(|button| button.label == Lang::En.actions().add_member).count();
            assert_eq!(added, 3, "{manager}");
        }
    }

    #[test]
    fn every_fault_has_a_button() {
        let cluster = ha_lab_engine::scenario::parse(r#"{ "version": 1, "system": { "cluster": {} } }"#)
            .expect("the scenario is valid");
        let agent =
            r#"{ "version": 1, "system": { "master_standby": { "decision": { "manager": { "agent": {} } } } } }"#;
        let agent = ha_lab_engine::scenario::parse(agent).expect("the scenario is valid");
        let [keepalived, zones] = ["vip-failover", "two-zones"].map(|name| {
            let preset = ha_lab_engine::scenario::preset(name).expect("a built-in scenario");
            ha_lab_engine::scenario::parse(preset.json).expect("the scenario is valid")
        });
        let labels: Vec<_> = [full_scenario(), cluster, agent, keepalived, zones]
            .iter()
            .flat_map(all)
            .map(|button| button.label.name)
            .collect();
        for (_, amounts) in Action::listed(Menu { zones: 2, ..Menu::of(Target::Master) }) {
            let Some(mut action) = amounts.into_iter().next() else { continue };
            let label = action_label(Lang::En, &action).name;
            let is_for_files = action == Action::EndPartition;
            assert!(labels.contains(&label) || is_for_files || action.row(ANY, ANY).kind == Kind::Order, "{label}");
        }
    }

    #[test]
    fn every_button_has_a_valid_action() {
        let parse_system =
            |text: &str| ha_lab_engine::scenario::parse(&format!(r#"{{ "version": 1, "system": {text} }}"#)).unwrap();
        let cluster = parse_system(r#"{ "cluster": { "data": { "workers": { "spares": 1 } } } }"#);
        let managed = parse_system(r#"{ "master_standby": { "decision": { "manager": {} } } }"#);
        let pool = parse_system(r#"{ "pool": {} }"#);
        for scenario in [full_scenario(), Scenario { router: Router::Vip, ..full_scenario() }, cluster, managed, pool] {
            let mut player = Player::new(scenario.clone());
            player.seek(ha_lab_sim::SimTime::from_us(2_000_000));
            for button in all(&scenario) {
                for (name, action) in button.amounts {
                    let result = player.clone().act(action);
                    // These errors depend on the state when the button is pressed: the master, the membership, the
                    // active faults, the backups, the shard owners, the timers and the messages in flight.
                    let depends_on_state = matches!(
                        result,
                        Err(ActionError::IsAMember(_)
                            | ActionError::ShardHasOwner(_)
                            | ActionError::TooManyNodes(_)
                            | ActionError::CannotStandAlone(_)
                            | ActionError::IsMaster(_)
                            | ActionError::NoBackup(_)
                            | ActionError::NoTimer(_)
                            | ActionError::NoMessage
                            | ActionError::SoAlready)
                    );
                    assert!(result.is_ok() || depends_on_state, "{} {name}: {result:?}", button.label.name);
                }
            }
        }
    }
}
