//! A whole service: its tiers in front of every kind of data system.

mod built_in_overload;
mod cache;
mod fallbacks;
mod live;
mod protection;
mod queueing;
mod random;
mod small;
mod tiers;
mod yaml;
mod zones;

use ha_lab_engine::scenario::{Action, Run, Scenario, parse, preset};
use ha_lab_sim::SimTime;
use ha_lab_systems::measure::{Level, Metrics, MetricsRecorder, TierCounts};
use serde_json::Value;

/// Returns the scenario `web-service`, with the fields of `changes` merged in. A `null` switches an option off.
fn web_service(changes: &Value) -> Scenario {
    let mut document: Value = serde_json::from_str(preset("web-service").unwrap().json).unwrap();
    merge(&mut document, changes);
    parse(&document.to_string()).unwrap_or_else(|problems| panic!("{problems}"))
}

fn merge(document: &mut Value, changes: &Value) {
    match (document, changes) {
        (Value::Object(fields), Value::Object(changed)) => {
            for (name, change) in changed {
                let field = fields.entry(name).or_insert(Value::Null);
                // These hold one of several variants.
                if ["system", "router", "ingress"].contains(&name.as_str()) {
                    *field = Value::Null;
                }
                merge(field, change);
            }
        }
        (document, changes) => *document = changes.clone(),
    }
}

/// A run with its metrics.
struct Lab {
    run: Run,
    recorder: MetricsRecorder,
}

impl Lab {
    fn start(scenario: &Scenario, seed: u64) -> Self {
        let mut lab = Self { run: Run::new(scenario, seed), recorder: MetricsRecorder::new(&scenario.config(seed)) };
        lab.run.start(&mut lab.recorder);
        lab
    }

    fn wait(&mut self, seconds: u64) -> &mut Self {
        self.run.run_until(self.now().after(seconds * 1_000_000), &mut self.recorder);
        self
    }

    fn act(&mut self, action: &Action) -> &mut Self {
        self.run.act(action, &mut self.recorder).unwrap_or_else(|error| panic!("{action:?}: {error}"));
        self
    }

    fn now(&self) -> SimTime {
        self.run.now()
    }

    fn metrics(&self) -> Metrics {
        self.recorder.strict_metrics(self.now())
    }

    fn level(&self) -> Level {
        self.recorder.status(self.now()).unwrap().level
    }

    fn total(&self) -> TierCounts {
        self.recorder.tiers().unwrap().total()
    }

    /// Returns the number of user requests that have not succeeded.
    fn failed(&self) -> u64 {
        let Metrics { reads, writes, .. } = self.metrics();
        reads.failed + writes.failed + writes.unknown
    }
}
