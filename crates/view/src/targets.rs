//! Whom something can be for: the machines that a draft's system has, and its roles.

use std::borrow::Cow;

use ha_lab_engine::scenario::{Class, Scenario, Target, mended, read_as, to_value};
use ha_lab_systems::ha::shape::{Decider, Masters};
use ha_lab_systems::ha::{Layout, Shape};
use ha_lab_text::{Cast, Lang, machine_choice, missing_choice, role_label, short_choice, with_own_name};
use serde_json::Value;

use super::form::Choice;

/// Largest target that is read.
const LARGEST_TARGET: usize = 100;

/// A draft's machines and roles.
pub(super) struct Targets {
    /// What can be read of the draft.
    pub(super) scenario: Scenario,
    /// Its machines.
    pub(super) layout: Layout,
    /// Its roles.
    pub(super) cast: Cast,
    /// What its system is like.
    pub(super) shape: Shape,
    lang: Lang,
}

impl Targets {
    #[inline(never)]
    pub(super) fn of(document: &Value, lang: Lang) -> Self {
        let scenario = mended(document);
        let layout = scenario.layout();
        let (cast, shape) = (Cast::of(&scenario.system), scenario.shape());
        Self { scenario, layout, cast, shape, lang }
    }

    /// Every machine, by its place.
    pub(super) fn places(&self) -> Vec<Target> {
        self.layout.parts().into_iter().map(|(machine, _)| Target::of(&self.layout, machine)).collect()
    }

    /// The roles that somebody can have here.
    pub(super) fn roles(&self) -> Vec<Target> {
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

    /// Roles, then all machines.
    pub(super) fn anybody(&self) -> Vec<Target> {
        let mut all = self.roles();
        all.extend(self.places());
        all
    }

    /// Roles of data nodes, then the data nodes.
    pub(super) fn data(&self) -> Vec<Target> {
        let is_data = |target: &Target| !matches!(target, Target::Leader) && (!target.is_place() || is_node(*target));
        self.anybody().into_iter().filter(is_data).collect()
    }

    /// Servers of the ensemble that can change.
    pub(super) fn servers(&self) -> Vec<Target> {
        let is_server = |target: &Target| match self.shape.decider {
            Decider::Members => !target.is_place() || is_node(*target),
            _ => matches!(target, Target::Leader | Target::Member(_)),
        };
        self.anybody().into_iter().filter(is_server).collect()
    }

    /// Whether members can be added and removed.
    pub(super) fn has_manager(&self) -> bool {
        self.shape.has_ensemble()
    }

    /// Whether a class of machines has any.
    pub(super) fn has(&self, class: Class) -> bool {
        self.layout.parts().into_iter().any(|(_, part)| class.has(part))
    }

    /// These as choices of a field that holds `now`, which is among them even if the system has no such thing.
    pub(super) fn choices(&self, whom: &[Target], now: &Value) -> Vec<Choice> {
        let t = self.lang.schedule_texts();
        // Where the members hold the data, "the master" and "the leader" are two words for the same: one is enough.
        let is_leader = self.shape.decider == Decider::Members && *now == to_value(&Target::Leader);
        let whom = whom.iter().map(|one| if is_leader && *one == Target::Master { Target::Leader } else { *one });
        let choice = |target: Target| match role_label(self.lang, target, self.cast) {
            Some(label) => Choice::new(label, to_value(&target)).under(t.group_roles),
            None => Choice {
                group: t.group_machines,
                name: Cow::Owned(self.called(&machine_choice(self.lang, target, self.cast), target)),
                explain: "",
                contents: to_value(&target),
            },
        };
        let choices = whom.map(choice).collect();
        self.with_now(choices, now)
    }

    /// These as members of a set that holds `now`, by their shortest names.
    pub(super) fn members(&self, whom: &[Target], now: &Value) -> Vec<Choice> {
        let mut choices: Vec<Choice> = whom.iter().map(|target| self.short(*target)).collect();
        for one in now.as_array().into_iter().flatten() {
            choices = self.with_now(choices, one);
        }
        choices
    }

    fn short(&self, target: Target) -> Choice {
        let (name, explain) = match role_label(self.lang, target, self.cast) {
            Some(label) => (Cow::Borrowed(label.name), label.explain),
            None => (Cow::Owned(self.own(target).map_or_else(|| short_choice(self.lang, target), str::to_owned)), ""),
        };
        Choice { group: "", name, explain, contents: to_value(&target) }
    }

    /// The name that the draft gives to a machine.
    fn own(&self, target: Target) -> Option<&str> {
        let names = &self.scenario.machines.names;
        names.iter().find(|named| named.on == target).map(|named| named.name.as_str())
    }

    /// A machine's name in the lab, with its own.
    fn called(&self, name: &str, target: Target) -> String {
        self.own(target).map_or_else(|| name.to_owned(), |own| with_own_name(self.lang, name, own))
    }

    fn with_now(&self, mut choices: Vec<Choice>, now: &Value) -> Vec<Choice> {
        if !now.is_null() && choices.iter().all(|choice| choice.contents != *now) {
            let name = missing_choice(self.lang, &self.name(now));
            choices.push(Choice { group: "", name: Cow::Owned(name), explain: "", contents: now.clone() });
        }
        choices
    }

    /// The shortest name of what a draft says.
    pub(super) fn name(&self, now: &Value) -> String {
        read_target(now).map_or_else(|| now.to_string(), |target| self.short(target).name.into_owned())
    }

    /// The shortest names of several.
    pub(super) fn names(&self, now: &Value) -> Vec<String> {
        now.as_array().into_iter().flatten().map(|one| self.name(one)).collect()
    }
}

fn is_node(target: Target) -> bool {
    matches!(target, Target::Node(_))
}

/// What a draft's value means, if it is a target.
fn read_target(value: &Value) -> Option<Target> {
    /// Only objects are read alone.
    #[derive(serde::Deserialize)]
    struct Holder {
        whom: Target,
    }
    let holder: Holder = read_as(&Value::from_iter([("whom", value.clone())]).to_string(), LARGEST_TARGET).ok()?;
    Some(holder.whom)
}
