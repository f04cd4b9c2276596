//! The settings that were in force during an outage, if `set` has changed them since the start of the run.
//!
//! A suggestion starts from these. It is then moved into the run's own scenario, so that it differs from the run in nothing else.

use ha_lab_engine::causes::Harm;
use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Action, Scenario, Scheduled, Setup, parse};
use ha_lab_sim::SimTime;
use serde_json::Value;

use super::Setting;
use crate::edit::forget_missing_machines;
use crate::forms::settings::{self, Draft};

/// A run's scenario with the changes up to some time.
#[derive(Clone, Debug)]
pub(super) struct InForce {
    pub(super) scenario: Scenario,
    /// The time and the JSON pointer of each change.
    changes: Vec<(SimTime, String)>,
}

impl InForce {
    /// Returns the settings at the playhead, or halfway through an outage that is over, because a change may have ended it. Returns
    /// `None` if nothing has been changed by then.
    pub(super) fn during(harm: &Harm, player: &Player) -> Option<Self> {
        let at = harm.ended().map_or(player.now(), |ended| harm.began().after(ended.since(harm.began()) / 2));
        let start = player.scenario();
        let fresh = player.session().resume().0;
        let scheduled = fresh.run().schedule().upcoming().iter().map(|entry| (entry.at, &entry.action));
        let actions = scheduled.chain(player.actions().iter().map(|(at, action)| (*at, action)));
        let changes: Vec<_> = actions
            .filter(|(time, _)| *time <= at)
            .filter_map(|(time, action)| Some((time, pointer_of(action, start)?)))
            .collect();
        if changes.is_empty() {
            return None;
        }
        let mut then = player.clone();
        then.seek(at);
        let mut scenario = start.clone().with_settings_of(then.world().config());
        // A pool's configuration repeats the scenario's product.
        if let (Setup::Pool(live), Setup::Pool(pool)) = (&mut scenario.system, &start.system) {
            live.balancer.product = pool.balancer.product;
        }
        if changes.iter().any(|(_, pointer)| pointer == apps_pointer(start)) {
            match (&mut scenario.system, &mut scenario.service) {
                (Setup::Pool(pool), _) => pool.nodes = then.run().apps_in_use().max(1),
                (_, Some(service)) => service.app.nodes = then.run().apps_in_use().max(1),
                _ => {}
            }
        }
        forget_missing_machines(&mut scenario);
        Some(Self { scenario, changes })
    }

    /// Returns the time of the last change of the option at a pointer, of a part of it, or of the feature that it is a part of.
    fn changed_at(&self, pointer: &str) -> Option<SimTime> {
        let is_within = |inner: &str, outer: &str| format!("{inner}/").starts_with(&format!("{outer}/"));
        let changes = self.changes.iter().filter(|(_, other)| is_within(pointer, other) || is_within(other, pointer));
        changes.map(|(at, _)| *at).max()
    }

    /// Moves a setting's alternative to the scenario at the start. An option that the run changes gets its new value just after that.
    pub(super) fn rebase(&self, mut setting: Setting, start: &Scenario) -> Option<Setting> {
        let changed = &setting.alternative.scenario;
        let [mut document, before, after] =
            [start, &self.scenario, changed].map(|scenario| Draft::of(scenario).document().clone());
        let mut actions = self.scenario.actions_towards(changed);
        for pointer in differences(&before, &after, "") {
            let value = after.pointer(&pointer)?;
            if self.changed_at(&pointer).is_none() {
                document.pointer_mut(&pointer)?.clone_from(value);
            } else if pointer == apps_pointer(start) {
                actions.push(Action::Scale { apps: value.as_u64()?.try_into().ok()? });
            }
        }
        let mut scenario = parse(&document.to_string()).ok()?;
        for action in actions {
            if let Some(at) = self.changed_at(&pointer_of(&action, start)?) {
                scenario.faults.scheduled.push(Scheduled::at(at.us() + 1, action));
            }
        }
        scenario.validate().ok()?;
        setting.alternative.scenario = scenario;
        Some(setting)
    }
}

fn apps_pointer(scenario: &Scenario) -> &'static str {
    if scenario.service.is_some() { "/service/app/nodes" } else { "/system/pool/nodes" }
}

/// Returns the pointer of the option that an action changes.
fn pointer_of(action: &Action, scenario: &Scenario) -> Option<String> {
    match action {
        Action::Set { option, .. } => Some(settings::pointer(option.path())),
        Action::Scale { .. } => Some(apps_pointer(scenario).to_owned()),
        _ => None,
    }
}

/// Returns the pointers of the smallest values in which two documents differ.
fn differences(before: &Value, after: &Value, pointer: &str) -> Vec<String> {
    match (before, after) {
        _ if before == after => Vec::new(),
        (Value::Object(old), Value::Object(new))
            if old.len() == new.len() && old.keys().all(|key| new.contains_key(key)) =>
        {
            old.iter().flat_map(|(key, value)| differences(value, &new[key], &format!("{pointer}/{key}"))).collect()
        }
        _ => vec![pointer.to_owned()],
    }
}
