//! Keeps an event such as `kill apps` on its whole group when a change adds or removes machines.
//!
//! A schedule has one entry for each machine, and so can't tell `kill cache` from `kill cache-1`. A scenario from YAML therefore
//! keeps the text of its events. They don't affect its run, and are neither stored nor compared.

use std::hash::{Hash, Hasher};

use serde_json::Value;

use super::event;
use super::machines::Directory;
use super::schedule::Time;
use crate::scenario::{Action, Scenario, Scheduled, parse_lenient, to_value};

/// The events of a YAML scenario, as they were written. All values of this type are equal.
#[derive(Clone, Debug, Default)]
pub struct WrittenEvents(pub(super) Vec<(Time, String)>);

impl WrittenEvents {
    /// Takes the events of the scenario that this one was made from, unless it has its own.
    pub(crate) fn inherit(&mut self, original: &Self) {
        if self.0.is_empty() {
            *self = original.clone();
        }
    }
}

impl PartialEq for WrittenEvents {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for WrittenEvents {}

impl Hash for WrittenEvents {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

/// Applies the events of `original` that name a group to the machines that the group has in the `changed` document. An event that
/// was edited or removed in either is left alone.
pub fn regroup(original: &Scenario, changed: &mut Value) {
    let scenario = parse_lenient(changed);
    let directories = [Directory::of(original), Directory::of(original).with_groups_of(&scenario)];
    let Some(schedule) = changed.pointer_mut("/faults/scheduled").and_then(Value::as_array_mut) else { return };
    let original_schedule: Vec<Value> = original.faults.scheduled.iter().map(to_value).collect();
    let keeps_indexes = scenario.faults.scheduled.iter().any(depends_on_indexes);
    let mut next = 0;
    for (time, text) in &original.faults.written.0 {
        let entries = |directory| time.entries(&event::parse(text, directory).ok()?).ok();
        let [Some(old), Some(new)] = directories.each_ref().map(entries) else { continue };
        let Some(at) = (next..schedule.len()).find(|at| schedule[*at..].starts_with(&old)) else { continue };
        next = at + old.len();
        if !old.iter().all(|entry| original_schedule.contains(entry)) {
            continue;
        }
        if keeps_indexes && old.iter().all(|entry| new.contains(entry)) {
            schedule.extend(new.into_iter().filter(|entry| !old.contains(entry)));
        } else {
            next = at + new.len();
            schedule.splice(at..at + old.len(), new);
        }
    }
}

/// Whether an entry changes its meaning if entries are inserted. A random time is drawn by the entry's index.
fn depends_on_indexes(entry: &Scheduled) -> bool {
    entry.between_us.is_some()
        || matches!(entry.action, Action::CancelScheduled { .. } | Action::RestoreScheduled { .. })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::{parse, read, set_key};

    fn schedule_with(yaml: &str, key: &str, value: &str) -> Vec<Scheduled> {
        let original = read(yaml).unwrap();
        let (mut changed, _) = set_key(&to_value(&original), key, value).unwrap();
        regroup(&original, &mut changed);
        parse(&changed.to_string()).unwrap().faults.scheduled
    }

    #[test]
    fn setting_a_number_of_machines_gives_the_schedule_of_the_edited_file() {
        for event in ["kill cache", "kill cache-1", "stop cache for 3s", "isolate cache for 3s", "cut apps cache"] {
            let yaml = |nodes| format!("app: 2\ndatabase: 2\ncache: {nodes}\nevents: [5s: {event}, 9s: kill A B]");
            for (from, to) in [("1", "3"), ("3", "2")] {
                assert_eq!(
                    schedule_with(&yaml(from), "cache.nodes", to),
                    read(&yaml(to)).unwrap().faults.scheduled,
                    "{event}"
                );
            }
        }
    }

    #[test]
    fn a_random_time_keeps_its_index() {
        let yaml = "app: 2\ndatabase: 2\nevents: [5s: kill apps, 6s-9s: kill A]";
        let mut expected = read(yaml).unwrap().faults.scheduled;
        expected.extend(read("app: 3\ndatabase: 2\nevents: [5s: kill app-3]").unwrap().faults.scheduled);
        assert_eq!(schedule_with(yaml, "app.nodes", "3"), expected);
    }
}
