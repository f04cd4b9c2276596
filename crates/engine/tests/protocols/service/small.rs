//! A small service that is never the bottleneck, and a trace of its requests.

use std::collections::BTreeMap;

use ha_lab_engine::scenario::{Action, Target, parse};
use ha_lab_sim::{Event, MachineId, Micros, SimTime};
use ha_lab_systems::ha::message::{Kind, OpKind, Pos, RequestId};
use ha_lab_systems::ha::note::{Note, Outcome};
use ha_lab_systems::ha::service::{self, Failure};
use ha_lab_systems::ha::{Ha, Node};
use serde_json::{Value, json};

use super::{Lab, merge};

/// Returns one app server and one database, which get 50 reads per second and no probes, with `changes` merged in.
pub fn document(changes: &[Value]) -> Value {
    let latency = json!({"lo_us": 100, "hi_us": 200});
    let worker = json!({"service_us": 1_000, "service": "fixed", "servers": 200, "queue": 100});
    let mut document = json!({
        "version": 1,
        "system": {"single_node": {}},
        "router": "discovery",
        "service": {"app": {"nodes": 1, "worker": worker, "connections": 200}},
        "clients": {
            "sites": 1, "mean_gap_us": 20_000, "read_permille": 1_000, "attempts": 1, "timeout_us": 10_000_000, "canary_us": null
        },
        "network": {"between_nodes": latency, "to_clients": latency},
    });
    for change in changes {
        merge(&mut document, change);
    }
    document
}

/// Starts that service.
pub fn small(changes: &[Value]) -> Lab {
    Lab::start(&parse(&document(changes).to_string()).unwrap_or_else(|problems| panic!("{problems}")), 1)
}

impl Lab {
    /// Runs for some seconds, and returns what happened in them.
    pub fn trace(&mut self, seconds: u64) -> Trace {
        let mut events = Vec::new();
        self.run.run_until(self.now().after(seconds * 1_000_000), &mut (&mut self.recorder, &mut events));
        Trace(events)
    }

    /// Runs for some seconds, and then without new requests until all have ended.
    pub fn trace_to_the_end(&mut self, seconds: u64) -> Trace {
        let mut trace = self.trace(seconds);
        trace.0.extend(self.act(&Action::Load { permille: 0 }).trace(10).0);
        trace
    }

    pub fn id(&self, target: Target) -> MachineId {
        self.run.resolve(target).unwrap()
    }

    pub fn node(&self, target: Target) -> &Node {
        self.run.world().machine(self.id(target)).process().unwrap()
    }

    /// Returns the number of calls that have failed or been rejected at a machine for this reason.
    pub fn failures(&self, at: Target, why: Failure) -> u64 {
        let found = self.total().failures().find(|(machine, reason, _)| (*machine, *reason) == (self.id(at), why));
        found.map_or(0, |(.., count)| count)
    }
}

/// A user request that began and ended within a trace.
#[derive(Clone, Copy, Debug)]
pub struct Request {
    pub id: RequestId,
    pub kind: OpKind,
    pub took_us: Micros,
    pub outcome: Outcome,
    pub version: Pos,
}

pub struct Trace(pub Vec<(SimTime, Event<Ha>)>);

impl Trace {
    pub fn notes(&self) -> impl Iterator<Item = (SimTime, Note)> {
        self.0
            .iter()
            .filter_map(|(at, event)| if let Event::Note { note, .. } = event { Some((*at, *note)) } else { None })
    }

    pub fn service_notes(&self) -> impl Iterator<Item = service::Note> {
        self.notes().filter_map(|(_, note)| if let Note::Service(note) = note { Some(note) } else { None })
    }

    pub fn requests(&self) -> Vec<Request> {
        let (mut issued, mut requests) = (BTreeMap::new(), Vec::new());
        for (at, note) in self.notes() {
            match note {
                Note::Issued { id, .. } if !id.is_probe => _ = issued.insert(id, at),
                Note::Finished { id, kind, outcome, version, .. } => {
                    requests.extend(issued.get(&id).map(|since| Request {
                        id,
                        kind,
                        took_us: at.since(*since),
                        outcome,
                        version,
                    }));
                }
                _ => {}
            }
        }
        requests
    }

    /// Returns the times at which each user request of the first client group was sent to these servers.
    pub fn attempts(&self, servers: &[MachineId]) -> Vec<Vec<SimTime>> {
        let mut attempts = BTreeMap::<u32, Vec<SimTime>>::new();
        for (at, event) in &self.0 {
            if let Event::Sent { to, brief, .. } = event
                && matches!(brief.kind, Kind::ReadRequest | Kind::WriteRequest)
                && !brief.is_probe
                && servers.contains(to)
            {
                attempts.entry(brief.number).or_default().push(*at);
            }
        }
        attempts.into_values().collect()
    }

    /// Returns the number of all those attempts.
    pub fn calls(&self, servers: &[MachineId]) -> usize {
        self.attempts(servers).iter().map(Vec::len).sum()
    }
}
