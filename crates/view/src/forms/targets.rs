//! The targets that the settings form offers for an action: the draft's machines and roles.

use std::borrow::Cow;

use ha_lab_engine::scenario::{Class, Scenario, Target, parse_lenient, read_as, to_value};
use ha_lab_systems::ha::shape::{Decider, Masters};
use ha_lab_systems::ha::{Layout, Shape};
use ha_lab_text::{Lang, SystemRoles, machine_choice, missing_choice, role_label, short_choice, with_own_name};
use serde_json::{Value, json};

use crate::forms::actions::{drainable, with_keepalived};
use crate::forms::settings::Choice;

/// The maximum size of a target's JSON, in bytes.
const MAX_TARGET_BYTES: usize = 100;

/// A draft's machines and roles.
pub(crate) struct Targets {
    /// The valid parts of the draft.
    pub(crate) scenario: Scenario,
    /// Its machines.
    pub(crate) layout: Layout,
    /// Its roles.
    pub(crate) system_roles: SystemRoles,
    /// The general properties of its system.
    pub(crate) shape: Shape,
    lang: Lang,
}

impl Targets {
    pub(crate) fn of(document: &Value, lang: Lang) -> Self {
        let scenario = parse_lenient(document);
        let layout = scenario.layout();
        let (system_roles, shape) = (SystemRoles::of(&scenario.system), scenario.shape());
        Self { scenario, layout, system_roles, shape, lang }
    }

    /// Returns all machines.
    pub(crate) fn machines(&self) -> Vec<Target> {
        self.layout.parts().into_iter().map(|(machine, _)| Target::of(&self.layout, machine)).collect()
    }

    /// Returns the roles that this system has.
    pub(crate) fn roles(&self) -> Vec<Target> {
        let mut roles = match self.shape.masters {
            Masters::Nobody => return Vec::new(),
            _ if self.layout.data.len() < 2 => vec![Target::Master],
            _ => vec![Target::Master, Target::Standby, Target::OldMaster],
        };
        if self.shape.is_managed() {
            roles.push(Target::Leader);
        }
        roles
    }

    /// Returns the roles, then all machines.
    pub(crate) fn all_targets(&self) -> Vec<Target> {
        let mut all = self.roles();
        all.extend(self.machines());
        all
    }

    /// Returns the targets that can fail. Kubernetes' Service runs on every node, so it can't.
    pub(crate) fn fallible(&self) -> Vec<Target> {
        self.all_targets().into_iter().filter(|target| *target != Target::KubernetesService).collect()
    }

    /// Returns the targets that have network links. A pod uses its node's.
    pub(crate) fn linked(&self) -> Vec<Target> {
        let is_pod = |target: &Target| self.layout.is_on_kubernetes() && matches!(target, Target::App(_));
        self.all_targets().into_iter().filter(|target| !is_pod(target)).collect()
    }

    /// Returns the machines that can be in a zone, or down at the start.
    pub(crate) fn physical(&self) -> Vec<Target> {
        let is_physical = |target: &Target| self.layout.machine(*target).is_none_or(|id| self.layout.is_physical(id));
        self.machines().into_iter().filter(is_physical).collect()
    }

    /// Returns the target of a new fault.
    pub(crate) fn first(&self) -> Value {
        to_value(self.data().first().unwrap_or(&Target::KubernetesNode(0)))
    }

    /// Returns the data nodes' roles, then the data nodes.
    pub(crate) fn data(&self) -> Vec<Target> {
        let is_data = |target: &Target| !matches!(target, Target::Leader) && (!target.is_place() || is_node(*target));
        self.all_targets().into_iter().filter(is_data).collect()
    }

    /// Returns the targets of the action with this name, which acts on data nodes. Some also act on a service's servers.
    pub(crate) fn subjects_of(&self, action: &str) -> Vec<Target> {
        let layout = &self.layout;
        let (mut targets, mut servers) = match action {
            "gray" | "recover" | "crash_loop" | "bad_canary" => (
                self.data(),
                layout.parts().into_iter().filter(|(_, part)| part.is_tier_server()).map(|(id, _)| id).collect(),
            ),
            "drain" | "ready" => {
                (if layout.balancers.is_empty() { Vec::new() } else { self.data() }, drainable(layout))
            }
            "cordon" => (Vec::new(), layout.service.kubernetes_nodes.clone()),
            "delete_pod" => (Vec::new(), layout.service.apps.clone()),
            "service_crash" => (Vec::new(), with_keepalived(&self.scenario.config(0)).to_vec()),
            _ => (self.data(), Vec::new()),
        };
        servers.retain(|machine| !layout.data.contains(machine));
        targets.extend(servers.into_iter().map(|machine| Target::of(layout, machine)));
        targets
    }

    /// Returns the targets of a membership change.
    pub(crate) fn servers(&self) -> Vec<Target> {
        let is_server = |target: &Target| match self.shape.decider {
            Decider::Members => !target.is_place() || is_node(*target),
            _ => matches!(target, Target::Leader | Target::Member(_)),
        };
        self.all_targets().into_iter().filter(is_server).collect()
    }

    /// Whether the system has a machine of this class.
    pub(crate) fn has(&self, class: Class) -> bool {
        self.layout.parts().into_iter().any(|(_, part)| class.has(part))
    }

    /// Converts targets to the choices of a field. `current` is always included, even if the system has
    /// no such target.
    pub(crate) fn choices(&self, targets: &[Target], current: &Value) -> Vec<Choice> {
        let t = self.lang.schedule_texts();
        // If the members hold the data, the master is the leader, so offer only one of the two.
        let is_leader = self.shape.decider == Decider::Members && *current == to_value(&Target::Leader);
        let targets =
            targets.iter().map(|target| if is_leader && *target == Target::Master { Target::Leader } else { *target });
        let choice = |target: Target| match role_label(self.lang, target, self.system_roles) {
            Some(label) => Choice::new(label, to_value(&target)).under(t.group_roles),
            None => Choice {
                group: t.group_machines,
                name: Cow::Owned(self.full_name(&machine_choice(self.lang, target, self.system_roles), target)),
                explain: "",
                contents: to_value(&target),
            },
        };
        let choices = targets.map(choice).collect();
        self.with_current(choices, current)
    }

    /// Converts targets to the choices of a multi-select field, with short names. The values in `current` are always
    /// included.
    pub(crate) fn members(&self, targets: &[Target], current: &Value) -> Vec<Choice> {
        let mut choices: Vec<Choice> = targets.iter().map(|target| self.short(*target)).collect();
        for value in current.as_array().into_iter().flatten() {
            choices = self.with_current(choices, value);
        }
        choices
    }

    fn short(&self, target: Target) -> Choice {
        let (name, explain) = match role_label(self.lang, target, self.system_roles) {
            Some(label) => (Cow::Borrowed(label.name), label.explain),
            None => (
                Cow::Owned(self.custom_name(target).map_or_else(|| short_choice(self.lang, target), str::to_owned)),
                "",
            ),
        };
        Choice { group: "", name, explain, contents: to_value(&target) }
    }

    /// Returns a machine's custom name.
    fn custom_name(&self, target: Target) -> Option<&str> {
        let names = &self.scenario.machines.names;
        names.iter().find(|named| named.on == target).map(|named| named.name.as_str())
    }

    /// Appends a machine's custom name, if it has one, to `name`.
    fn full_name(&self, name: &str, target: Target) -> String {
        self.custom_name(target).map_or_else(|| name.to_owned(), |custom| with_own_name(self.lang, name, custom))
    }

    fn with_current(&self, mut choices: Vec<Choice>, current: &Value) -> Vec<Choice> {
        if !current.is_null() && choices.iter().all(|choice| choice.contents != *current) {
            let name = missing_choice(self.lang, &self.name(current));
            choices.push(Choice { group: "", name: Cow::Owned(name), explain: "", contents: current.clone() });
        }
        choices
    }

    /// Returns the short name of a JSON target.
    pub(crate) fn name(&self, current: &Value) -> String {
        read_target(current).map_or_else(|| current.to_string(), |target| self.short(target).name.into_owned())
    }

    /// Returns the short names of a JSON array of targets.
    pub(crate) fn names(&self, current: &Value) -> Vec<String> {
        current.as_array().into_iter().flatten().map(|value| self.name(value)).collect()
    }
}

fn is_node(target: Target) -> bool {
    matches!(target, Target::Node(_))
}

/// Parses a JSON target.
fn read_target(value: &Value) -> Option<Target> {
    /// The reader accepts only an object at the top level.
    #[derive(serde::Deserialize)]
    struct Holder {
        target: Target,
    }
    let holder: Holder = read_as(&json!({ "target": value }).to_string(), MAX_TARGET_BYTES).ok()?;
    Some(holder.target)
}
