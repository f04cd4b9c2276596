//! Writes a trace as JSON Lines: one object per event, with `t_us`, `seq`, `kind` and the fields of that kind.

use std::io::{self, BufWriter, Write};

use ha_lab_sim::{Detail, Event, Fault, MachineId, Scope, SimTime, Sink};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::message::{Brief, Command};
use ha_lab_text::Names;
use serde::Serialize;
use serde_json::{Map, Value, json};

/// A trace sink that writes one line per event.
pub struct Writer {
    file: BufWriter<Box<dyn Write>>,
    /// The machines so far.
    names: Names,
    /// The first error; nothing is written after it.
    error: Option<io::Error>,
}

impl Writer {
    pub fn new(file: Box<dyn Write>, names: Names) -> Self {
        Self { file: BufWriter::new(file), names, error: None }
    }

    pub fn has_failed(&self) -> bool {
        self.error.is_some()
    }

    pub fn finish(mut self) -> io::Result<()> {
        match self.error {
            Some(error) => Err(error),
            None => self.file.flush(),
        }
    }
}

impl Sink<Ha> for Writer {
    fn event(&mut self, at: SimTime, order: u64, event: &Event<Ha>) {
        if self.error.is_some() {
            return;
        }
        match event {
            Event::Fault { fault: Fault::Command(_, Command::AddNode(_)), .. } => self.names.add_node(),
            Event::Fault { fault: Fault::Command(_, Command::AddApp(_)), .. } => self.names.add_app(),
            _ => {}
        }
        let line =
            format!("{{\"t_us\":{},\"seq\":{order},{}\n", at.us(), &event_json(event, &self.names).to_string()[1..]);
        self.error = self.file.write_all(line.as_bytes()).err();
    }
}

/// Returns the fields of an event, other than its time and sequence number.
fn event_json(event: &Event<Ha>, names: &Names) -> Value {
    let name = |machine: MachineId| json!(names.identifier(machine));
    let mut fields = Fields(Map::new());
    match event {
        Event::Sent { id, from, to, wire, arrives, brief } => {
            fields.kind("sent").put("id", id).put("from", name(*from)).put("to", name(*to)).put("wire", wire);
            fields.put("arrives_us", arrival_us(*arrives)).brief(brief);
        }
        Event::Arrived { id, from, to, brief } => {
            fields.kind("arrived").put("id", id).put("from", name(*from)).put("to", name(*to)).brief(brief);
        }
        Event::Lost { id, from, to, why } => {
            fields.kind("lost").put("id", id).put("from", name(*from)).put("to", name(*to)).put("why", why);
        }
        Event::Held { id, from, to } => {
            fields.kind("held").put("id", id).put("from", name(*from)).put("to", name(*to));
        }
        Event::Resent { id, from, to, arrives } => {
            fields.kind("resent").put("id", id).put("from", name(*from)).put("to", name(*to));
            fields.put("arrives_us", arrival_us(*arrives));
        }
        Event::Opened { machine, peer } => {
            fields.kind("opened").put("machine", name(*machine)).put("peer", name(*peer));
        }
        Event::Closed { machine, peer, reason } => {
            fields.kind("closed").put("machine", name(*machine)).put("peer", name(*peer)).put("reason", reason);
        }
        Event::Fired { machine, timer } => {
            fields.kind("fired").put("machine", name(*machine)).put("timer", timer);
        }
        Event::Synced { machine, ticket } => {
            fields.kind("synced").put("machine", name(*machine)).put("ticket", ticket.number());
        }
        Event::Machine { machine, status, lost_writes } => {
            fields.kind("machine").put("machine", name(*machine)).put("status", status);
            fields.put("lost_writes", lost_writes);
        }
        Event::Fault { origin, fault } => {
            fields.kind("fault").put("origin", origin).put("fault", fault_json(fault, names));
        }
        Event::Note { machine, note, .. } => {
            let mut note = serde_json::to_value(note).unwrap_or_default();
            name_machines(&mut note, names);
            fields.kind("note").put("machine", name(*machine)).put("note", note);
        }
    }
    Value::Object(fields.0)
}

/// Returns the arrival time, or `None` if it is still unknown, as it is while a connection is being opened.
fn arrival_us(at: SimTime) -> Option<u64> {
    (at != SimTime::NEVER).then(|| at.us())
}

struct Fields(Map<String, Value>);

impl Fields {
    fn kind(&mut self, kind: &str) -> &mut Self {
        self.put("kind", kind)
    }

    fn put(&mut self, name: &str, value: impl Serialize) -> &mut Self {
        self.0.insert(name.to_owned(), serde_json::to_value(value).unwrap_or_default());
        self
    }

    fn brief(&mut self, brief: &Brief) {
        self.put("message", brief.kind).put("canary", brief.is_probe).put("epoch", brief.epoch);
        self.put("number", brief.number).put("count", brief.encoded_detail);
    }
}

/// The fields of notes and commands whose numeric values are machine IDs.
const MACHINE_FIELDS: [&str; 16] = [
    "to",
    "from",
    "node",
    "master",
    "candidate",
    "by",
    "target",
    "leader",
    "follower",
    "server",
    "member",
    "switchover",
    "drain",
    "ready",
    "add_member",
    "remove_member",
];

/// Replaces machine IDs with names, recursively.
fn name_machines(value: &mut Value, names: &Names) {
    let Value::Object(fields) = value else { return };
    for (key, field) in fields {
        let number = field.as_u64().filter(|_| MACHINE_FIELDS.contains(&key.as_str()));
        match number.and_then(|number| names.machines().nth(number as usize)) {
            Some(machine) => *field = json!(names.identifier(machine)),
            None => name_machines(field, names),
        }
    }
}

/// Returns a fault as JSON, with machine names.
pub fn fault_json(fault: &Fault<Ha>, names: &Names) -> Value {
    let name = |machine: MachineId| names.identifier(machine);
    let mut fields = Fields(Map::new());
    match fault.scope() {
        Scope::Machine(on) => _ = fields.put("on", name(on)),
        Scope::Way(from, to) => _ = fields.put("from", name(from)).put("to", name(to)),
        Scope::Link(one, other) => _ = fields.put("between", [name(one), name(other)]),
        Scope::Network => {}
    }
    match fault.detail() {
        Detail::None => {}
        Detail::Number(field, number) => _ = fields.put(field, number),
        Detail::Numbers(sets) if matches!(fault, Fault::CutBetween(..) | Fault::MendBetween(..)) => {
            let members = |set| names.machines().filter(|m| set >> m.index() & 1 == 1).map(name).collect::<Vec<_>>();
            fields.put("between", sets.map(|(_, set)| members(set)));
        }
        Detail::Numbers(both) => both.into_iter().for_each(|(field, number)| _ = fields.put(field, number)),
        Detail::Switch(field, on) => _ = fields.put(field, on),
        Detail::Groups(bits) => {
            let group = |machine: MachineId| bits >> (2 * machine.index()) & 3;
            let members = |wanted| names.machines().filter(|m| group(*m) == wanted).map(name).collect::<Vec<_>>();
            let groups: Vec<_> = (0..4).map(members).filter(|group| !group.is_empty()).collect();
            fields.put("groups", groups);
        }
        Detail::Command(command) => {
            let mut value = serde_json::to_value(command).unwrap_or_default();
            name_machines(&mut value, names);
            fields.put("what", value);
        }
    }
    if fields.0.is_empty() { json!(fault.name()) } else { json!({ fault.name(): fields.0 }) }
}
