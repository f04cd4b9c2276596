//! Keeping a scenario's references to machines right when machines are removed, inserted or given another function.

use ha_lab_engine::player::Session;
use ha_lab_engine::scenario::{Action, Scenario, Target};
use ha_lab_systems::ha::Part;
use ha_lab_systems::ha::action::ANY;

/// Returns a target's new value, or `None` if its machine is gone.
pub(super) type Renumbering<'a> = &'a dyn Fn(Target) -> Option<Target>;

/// Returns the index of a target among the machines of its kind.
pub(super) fn index_of(target: Target) -> u8 {
    target.part().map_or(0, Part::index)
}

/// Returns the machine of the same kind that has this index.
pub(super) fn with_index(target: Target, index: u8) -> Target {
    target.part().map_or(target, |part| (part.descriptor().target)(index))
}

pub(super) fn is_same_kind(first: Target, second: Target) -> bool {
    with_index(first, 0) == with_index(second, 0)
}

/// Returns the renumbering for the removal of a machine: the later ones of its kind move up.
pub(super) fn without(removed: Target) -> impl Fn(Target) -> Option<Target> {
    move |target| {
        let is_later = is_same_kind(target, removed) && target > removed;
        (target != removed).then(|| with_index(target, index_of(target) - u8::from(is_later)))
    }
}

/// Returns the targets of a scenario's machines.
pub(super) fn machines(scenario: &Scenario) -> Vec<Target> {
    let layout = scenario.layout();
    layout.parts().into_iter().map(|(machine, _)| Target::of(&layout, machine)).collect()
}

/// Keeps the scheduled, recurring and manual actions for which `keep` returns true. It may change them.
pub(super) fn retain_actions(session: &mut Session, keep: &dyn Fn(&mut Action) -> bool) {
    session.actions.retain_mut(|(_, action)| keep(action));
    session.undone.retain_mut(|(_, action)| keep(action));
    session.scenario.faults.scheduled.retain_mut(|scheduled| keep(&mut scheduled.action));
    session.scenario.faults.recurring.retain_mut(|recurring| keep(&mut recurring.action));
}

/// Renumbers every target in a session, and removes what refers to a machine that is gone.
pub(super) fn renumber(session: &mut Session, new: Renumbering) {
    let keep = |target: &mut Target| new(*target).map(|new| *target = new).is_some();
    retain_in_lists(&mut session.scenario, &keep);
    session.scenario.view.hide.retain_mut(keep);
    if let Some(rules) = &mut session.scenario.view.links {
        // A rule without machines would apply to every link.
        let has_any = |ends: &mut Vec<Target>| {
            ends.is_empty() || {
                ends.retain_mut(keep);
                !ends.is_empty()
            }
        };
        rules.retain_mut(|rule| has_any(&mut rule.from) && has_any(&mut rule.to));
    }
    for cue in &mut session.scenario.captions {
        cue.highlight.retain_mut(keep);
    }
    session.scenario.machines.names.retain_mut(|entry| keep(&mut entry.on));
    let keep_action = |action: &mut Action| {
        if let Action::Partition { groups } = action {
            for group in &mut *groups {
                group.retain_mut(keep);
            }
            groups.retain(|group| !group.is_empty());
            return groups.len() > 1;
        }
        let is_kept = action.row(ANY, ANY).targets.targets().into_iter().all(keep);
        // A node outlives the one beside which it was added.
        if !is_kept && action.adds_node() {
            *action = Action::AddNode;
            return true;
        }
        is_kept
    };
    retain_actions(session, &keep_action);
    session.scenario.view.buttons.retain_mut(|button| {
        button.actions.retain_mut(keep_action);
        !button.actions.is_empty()
    });
}

fn retain_in_lists(scenario: &mut Scenario, keep: &dyn Fn(&mut Target) -> bool) {
    for zone in &mut scenario.network.zones {
        zone.retain_mut(keep);
    }
    scenario.machines.down.retain_mut(keep);
    scenario.machines.assumed.retain_mut(keep);
    scenario.machines.clocks.retain_mut(|clock| keep(&mut clock.on));
}

/// Removes the machines that the system doesn't have from the scenario's lists. A data node keeps its name, because it may be added.
pub(super) fn forget_missing(scenario: &mut Scenario) {
    let (existing, parts) = (machines(scenario), scenario.layout().parts());
    retain_in_lists(scenario, &|target| existing.contains(target));
    scenario.machines.names.retain_mut(|entry| {
        entry.added = !existing.contains(&entry.on);
        !entry.added || matches!(entry.on, Target::Node(_))
    });
    scenario.faults.random.retain(|random| parts.iter().any(|(_, part)| random.on.has(*part)));
}

/// Removes the names, zone entries and faults of the machines that the system doesn't have.
pub(crate) fn forget_missing_machines(scenario: &mut Scenario) {
    forget_missing(scenario);
    drop_invalid_faults(scenario);
}

/// Removes the faults and highlights that need a role or a machine that the system doesn't have.
pub(super) fn drop_invalid_faults(scenario: &mut Scenario) {
    while let Err(problems) = scenario.validate() {
        let position = |list: &str| {
            let positions = problems.0.iter().filter_map(|problem| problem.path.strip_prefix(list)?.split_once(']'));
            positions.filter_map(|(position, _)| position.parse().ok()).max()
        };
        match (position("faults.scheduled["), position("faults.recurring[")) {
            (Some(position), _) => drop(scenario.faults.scheduled.remove(position)),
            (_, Some(position)) => drop(scenario.faults.recurring.remove(position)),
            _ if let Some(cue) = position("captions[")
                && let Some(highlight) = position(&format!("captions[{cue}].highlight[")) =>
            {
                scenario.captions[cue].highlight.remove(highlight);
            }
            _ => return,
        }
    }
}
