//! The interface between a data node and the interpreter of a user's failover program.
//!
//! The host [installs](install) an interpreter, so that this crate doesn't contain one. A call is a pure function of the source, the
//! [`Call`] and the [`Memory`]. `master_standby/scripted` carries out its [`Effect`]s.
#![expect(missing_docs, reason = "an item has a comment only if its name doesn't say enough")]

mod message;
mod note;
mod value;

use std::rc::Rc;
use std::sync::OnceLock;

use ha_lab_sim::{MachineId, Micros, World};

pub use self::message::{Message, label, label_of};
pub use self::note::{Note, RoleChange};
pub use self::value::{Fields, Value};
use crate::ha::Ha;
use crate::ha::config::{Config, Decision};
use crate::ha::master_standby::Scripted;

/// The maximum length of a program, in characters.
pub const MAX_CHARACTERS: usize = 16_000;
/// The time between two calls of `on_tick`.
pub const TICK_US: Micros = 100_000;

/// Runs one handler of the program with this source.
pub type Interpreter = fn(&str, Call, &mut Memory) -> Result<Reply, Error>;

static INTERPRETER: OnceLock<Interpreter> = OnceLock::new();

/// Sets the interpreter for all threads. Only the first call has an effect.
pub fn install(interpreter: Interpreter) {
    // The optimizer would otherwise call the only interpreter directly, which moves it into the page's main module.
    std::hint::black_box(&INTERPRETER).get_or_init(|| interpreter);
}

/// Whether programs can run.
pub fn is_installed() -> bool {
    INTERPRETER.get().is_some()
}

pub(in crate::ha) fn call(source: &str, call: Call, memory: &mut Memory) -> Result<Reply, Error> {
    let missing = || Error::new("The interpreter isn't loaded.", "解释器尚未加载。");
    INTERPRETER.get().ok_or_else(missing)?(source, call, memory)
}

/// A handler with its arguments. Nodes are given by their index.
#[derive(Clone, Debug)]
pub enum Handler {
    Start,
    Tick,
    Message(u8, Value),
    Stop,
    MayServe,
    MayAcknowledge(u8),
}

/// A handler, and everything that it can find out about its node.
#[derive(Clone, Debug)]
pub struct Call {
    pub handler: Handler,
    pub me: u8,
    pub nodes: u8,
    pub now_ms: u64,
    pub is_master: bool,
    /// The program's epoch of the last log entry, and that entry's index.
    pub last_entry: (u32, u32),
    /// The seed of `random`.
    pub seed: u64,
}

/// A program's state on one node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Memory {
    /// The fields of `this`.
    pub variables: Fields,
    /// What it has saved, which may not be on the disk yet.
    pub saved: Fields,
    /// The last lines that it has printed, each with its `now()`.
    pub output: Vec<(u64, Rc<str>)>,
    pub usage: Usage,
}

/// How much of its budgets a program had used at a time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Usage {
    pub at_ms: u64,
    pub operations: u64,
    pub effects: u64,
}

/// The result of a call.
#[derive(Clone, Debug, Default)]
pub struct Reply {
    pub effects: Vec<Effect>,
    /// Whether `may_serve` or `may_acknowledge` has returned false.
    pub refuses: bool,
    /// Whether it has read the clock, the log or a random number, so that the same call may have another result later.
    pub is_volatile: bool,
}

/// What a handler asks of its node.
#[derive(Clone, Debug)]
pub enum Effect {
    Send(u8, Value),
    /// [`Memory::saved`] has changed. Later messages wait until it is on the disk.
    Save,
    /// A change of role, with its line.
    Role(RoleChange, u16),
}

/// Why a program can't be compiled, or has stopped.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Error {
    pub handler: Option<&'static str>,
    /// The line, counted from 1.
    pub line: Option<u16>,
    pub en: String,
    pub zh: String,
}

impl Error {
    pub fn new(en: &str, zh: &str) -> Self {
        Self { handler: None, line: None, en: en.to_owned(), zh: zh.to_owned() }
    }
}

/// Pairs of an epoch of the engine and the epoch that the program passed to `promote`, oldest first.
pub type EpochLabels = Rc<[(u32, u32)]>;

/// What a node with a program keeps on its disk, besides its log.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    pub(in crate::ha) saved: Fields,
    pub(in crate::ha) labels: EpochLabels,
}

impl Decision {
    /// Returns the source of the user's program, if one decides.
    pub fn script(&self) -> Option<&str> {
        if let Self::Script(source) = self { Some(source) } else { None }
    }
}

impl Config {
    /// Whether the user's program decides who is master.
    pub fn is_scripted(&self) -> bool {
        self.nodes.decision.script().is_some()
    }
}

/// Returns the program's state on a machine, if it is running or frozen there.
pub fn on(world: &World<Ha>, machine: MachineId) -> Option<&Scripted> {
    world.machine(machine).process()?.data()?.scripted()
}

/// Returns the first node whose program has stopped, with its error.
pub fn error(world: &World<Ha>) -> Option<(MachineId, &Error)> {
    world.config().layout.data.iter().find_map(|node| Some((*node, on(world, *node)?.error.as_ref()?)))
}

/// Returns an entry's epoch as the user knows it: the program's label, or without a program, the engine's own epoch.
pub fn shown_epoch(world: &World<Ha>, epoch: u32) -> u32 {
    let disks = world.machines().filter_map(|(_, machine)| machine.disk().image().script.as_deref());
    let label = disks.flat_map(|disk| disk.labels.iter()).find(|(known, _)| *known == epoch);
    if world.config().is_scripted() { label.map_or(0, |(_, label)| *label) } else { epoch }
}

/// Returns the value of a program's message, while it is in flight.
pub fn in_flight(world: &World<Ha>, id: u64) -> Option<&Value> {
    match world.datagram(id)? {
        crate::ha::message::Message::Script(message) if let Message::Own { value, .. } = &**message => Some(value),
        _ => None,
    }
}
