//! Challenges, in which the reader changes a system until it meets a goal for every tested seed.

use super::{Assertion, SolvingSettings, Step, Variant};
use crate::scenario::{Text, to_value};

/// A challenge: the step's system misses a goal, and the reader has to fix it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Challenge {
    /// The goal that the system must meet, and until when.
    pub goal: Assertion,
    /// The maximum number of machines, excluding clients.
    pub machines: Option<usize>,
    /// The JSON fields that the reader may change, such as `system` or `clients.retry_budget`.
    pub free: Vec<String>,
    /// The hints, which the reader reveals one at a time.
    pub hints: Vec<Text>,
    /// The explanation of the solution, shown after success.
    pub solution: Text,
    /// The settings that solve it, if its author has attached them.
    pub solved_by: SolvingSettings,
    /// The variants, of which a student number selects one.
    pub variants: Vec<Variant>,
}

impl Step {
    /// Returns the entries of the challenge's `free` that its scenario doesn't have.
    pub fn unknown_settings(&self) -> Vec<&str> {
        let Some(challenge) = &self.challenge else { return Vec::new() };
        let document = to_value(&self.snapshot.session.scenario);
        let is_unknown = |path: &&str| document.pointer(&format!("/{}", path.replace('.', "/"))).is_none();
        challenge.free.iter().map(String::as_str).filter(is_unknown).collect()
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use crate::lesson::Lesson;

    #[test]
    fn a_challenge_names_its_settings_as_in_yaml_or_json() {
        const SERVICE: &str = "database: 3\napp: 2\nload_balancers: 2\nkeepalived: {}";
        for (scenario, name, field) in [
            (SERVICE, "database.replication.mode", Some("system.master_standby.replication.mode")),
            (SERVICE, "database.detection.heartbeat", Some("system.master_standby.detection.heartbeat_us")),
            (SERVICE, "database.nodes", Some("system.master_standby.standbys")),
            (SERVICE, "database", Some("system.master_standby")),
            (SERVICE, "app.nodes", Some("service.app.nodes")),
            (SERVICE, "load_balancers", Some("service.load_balancers")),
            (SERVICE, "keepalived", Some("ingress.keepalived")),
            (SERVICE, "clients.timeout", Some("clients.timeout_us")),
            (SERVICE, "system.master_standby.replication", Some("system.master_standby.replication")),
            ("app: 2", "app.queue", Some("system.pool.worker.queue")),
            (SERVICE, "database.failure_timeout", None),
            (SERVICE, "system.cluster", None),
        ] {
            let challenge = json!({ "goal": { "outages": 0 }, "free": [name] });
            let steps = json!([{ "moment": { "scenario": scenario }, "challenge": challenge }]);
            let lesson = Lesson::parse(&json!({ "lesson": 4, "steps": steps }).to_string()).unwrap();
            let step = &lesson.steps[0];
            assert_eq!(step.challenge.as_ref().unwrap().free, [field.unwrap_or(name)]);
            assert_eq!(step.unknown_settings().is_empty(), field.is_some(), "{name}");
        }
    }
}
