//! The presets react to faults as the real products do: orderly stops, Patroni's agent, renew deadlines and monitors.
//!
//! The expected behaviour comes from each product's source, which its table in `assets/products` cites. Measured failover times
//! are compared in `tests/docs/real_systems.rs`.

mod deployments;
mod group_replication;
mod kafka;
mod kubernetes;
mod lag;
mod mongodb;
mod monitors;
mod pacemaker;
mod patroni;
mod patroni_modes;
mod patroni_restarts;
mod probes;
mod recovery;
mod redis;
mod shutdown;
mod split_votes;
mod values;
mod zookeeper;

use ha_lab_engine::scenario::timings::{set, timings};
use ha_lab_engine::scenario::{Run, parse, to_text};
use ha_lab_sim::{Event, SimTime, Sink};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::message::OpKind;
use ha_lab_systems::ha::note::{self, Note};
use ha_lab_systems::measure::{Metrics, MetricsRecorder};
use serde_json::{Value, json};

/// A scenario document under construction.
#[derive(Clone)]
struct Setup {
    document: Value,
    faults: Vec<Value>,
}

fn preset(name: &str) -> Setup {
    let timing = timings().iter().find(|timing| timing.name == name).expect("a preset");
    Setup { document: timing.over(&json!({ "version": 1 })), faults: Vec::new() }
}

fn system(system: &Value) -> Setup {
    Setup { document: json!({ "version": 1, "system": system }), faults: Vec::new() }
}

/// Returns a database with these settings, and with events in the YAML form.
fn database(settings: &str, events: &str) -> Setup {
    yaml(&format!("database: {{product: {settings}}}\nevents: [{events}]"))
}

fn yaml(text: &str) -> Setup {
    let scenario = ha_lab_engine::scenario::read(&format!("{text}\nuntil: 300s"));
    let document = ha_lab_engine::scenario::to_value(&scenario.unwrap());
    Setup { faults: document["faults"]["scheduled"].as_array().unwrap().clone(), document }
}

fn node(index: u8) -> Value {
    json!({ "node": index })
}

impl Setup {
    fn set(mut self, path: &str, value: impl Into<Value>) -> Self {
        self.document = set(&self.document, path, value.into());
        self
    }

    /// Sets an option of `system.master_standby`.
    fn with(self, option: &str, value: impl Into<Value>) -> Self {
        self.set(&format!("system.master_standby.{option}"), value)
    }

    fn act(mut self, seconds: f64, action: &Value) -> Self {
        self.faults.push(json!({ "at_us": (seconds * 1e6) as u64, "do": action }));
        self
    }

    fn at(self, seconds: f64, action: &str, on: impl Into<Value>) -> Self {
        self.act(seconds, &json!({ action: { "on": on.into() } }))
    }

    /// Does the same to all three members of the manager.
    fn etcd(self, seconds: f64, action: &str) -> Self {
        (0..3).fold(self, |setup, member| setup.at(seconds, action, json!({ "member": member })))
    }

    fn run(&self, seconds: u64, seed: u64) -> Outcome {
        let document = set(&self.document, "faults.scheduled", self.faults.clone().into());
        let scenario = parse(&to_text(&document)).unwrap_or_else(|problems| panic!("{problems}"));
        let mut run = Run::new(&scenario, seed);
        let mut outcome =
            Outcome { recorder: MetricsRecorder::new(run.world().config()), notes: Vec::new(), end: SimTime::ZERO };
        run.start(&mut outcome);
        run.run_until(SimTime::from_us(seconds * 1_000_000), &mut outcome);
        outcome.end = run.now();
        outcome
    }

    /// One run for each of six seeds.
    fn runs(&self, seconds: u64) -> impl Iterator<Item = Outcome> {
        (1..=6).map(move |seed| self.run(seconds, seed))
    }
}

/// What happened in a run.
struct Outcome {
    recorder: MetricsRecorder,
    /// Time in seconds, machine index and note.
    notes: Vec<(f64, usize, Note)>,
    end: SimTime,
}

impl Sink<Ha> for Outcome {
    fn event(&mut self, at: SimTime, order: u64, event: &Event<Ha>) {
        self.recorder.event(at, order, event);
        if let Event::Note { machine, note, .. } = *event {
            self.notes.push((at.us() as f64 / 1e6, machine.index(), note));
        }
    }
}

impl Outcome {
    fn metrics(&self) -> Metrics {
        self.recorder.strict_metrics(self.end)
    }

    /// The length of each outage, in seconds.
    fn outages(&self) -> Vec<f64> {
        self.recorder.outages().iter().map(|outage| outage.outage_us(self.end) as f64 / 1e6).collect()
    }

    fn is_down(&self) -> bool {
        self.recorder.outages().last().is_some_and(|outage| outage.ended.is_none())
    }

    fn downtime(&self) -> f64 {
        self.outages().iter().sum()
    }

    /// Returns the time of the first matching note.
    fn first(&self, is_wanted: impl Fn(&Note) -> bool) -> Option<f64> {
        self.notes.iter().find(|(.., note)| is_wanted(note)).map(|(at, ..)| *at)
    }

    /// Returns the times at which reads succeeded, or at which they failed.
    fn reads(&self, succeeded: bool) -> impl Iterator<Item = f64> {
        self.notes.iter().filter_map(move |(at, _, note)| match *note {
            Note::Finished { kind: OpKind::Read, outcome, .. } if (outcome == note::Outcome::Done) == succeeded => {
                Some(*at)
            }
            _ => None,
        })
    }

    /// Returns the time and node of each promotion after the start.
    fn promotions(&self) -> Vec<(f64, usize)> {
        let is_promotion = |(at, machine, note): &&(f64, usize, Note)| {
            *at > 0.0 && *machine < 3 && matches!(note, Note::BecameMaster { logs_read: 1.., .. })
        };
        self.notes.iter().filter(is_promotion).map(|(at, machine, _)| (*at, *machine)).collect()
    }

    fn promoted_nodes(&self) -> Vec<usize> {
        self.promotions().into_iter().map(|(_, node)| node).collect()
    }
}
