//! Fault injection: the faults, their repairs and their effects on the world.

use serde::Serialize;

use super::{MachineId, World};
use crate::limits;
use crate::machine::{Machine, Status};
use crate::system::{Input, StableHash, System};
use crate::time::Micros;
use crate::trace::{Event, Sink};

/// The source of a fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Origin {
    /// The user, by hand.
    Hand,
    /// The scenario's schedule.
    Schedule,
    /// A random failure or repair.
    Random,
    /// A process of the system, such as a fencing device.
    Process,
    /// The supervisor of a machine's process, such as systemd.
    Supervisor,
}

/// An injected fault or its repair.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Fault<S: System> {
    /// The process dies; the operating system closes its connections at once and finishes its writes.
    ProcessCrash(MachineId),
    /// The machine dies silently; writes not yet at the device are lost.
    MachineCrash(MachineId),
    /// The machine loses power: silent, and every unsynced write is lost.
    PowerLoss(MachineId),
    /// The machine boots, or the process is started again.
    Restart(MachineId),
    /// The disk is lost with all that was on it, and the machine goes down.
    WipeDisk(MachineId),
    /// The machine pauses, possibly in mid-step, and keeps all its state.
    Freeze(MachineId),
    /// The frozen machine resumes.
    Thaw(MachineId),
    /// Steps take this many thousandths of their time; 1000 is normal.
    Slow(MachineId, u32),
    /// Syncs take this many thousandths of their time; 1000 is normal.
    SlowDisk(MachineId, u32),
    /// Writes fail (true) or work again (false).
    DiskFull(MachineId, bool),
    /// Nothing passes from the first to the second machine.
    Cut(MachineId, MachineId),
    /// Restores the link from the first machine to the second.
    Mend(MachineId, MachineId),
    /// Machines of different groups cannot hear each other. Two bits a machine: up to four groups.
    Partition(u64),
    /// Removes all cuts and the partition.
    Heal,
    /// Lose this many datagrams in a million between the two, both ways.
    Loss(MachineId, MachineId, u32),
    /// This much more latency and jitter between the two, both ways.
    Delay(MachineId, MachineId, u32, u32),
    /// The local clock jumps.
    ClockJump(MachineId, i64),
    /// The local clock runs fast (positive) or slow by this many parts per billion.
    ClockRate(MachineId, i64),
    /// Sends a command to the process, or injects a fault into it.
    Command(MachineId, S::Command),
    /// The network drops one message that is in flight. A connection retransmits it. See [`World::drop_fault`].
    DropMessage {
        /// The message.
        id: u64,
        /// Sender.
        from: MachineId,
        /// Receiver.
        to: MachineId,
        /// Whether the message is on an open connection, so that the sender retransmits it.
        retransmits: bool,
        /// A summary of the message.
        brief: S::Brief,
    },
    /// Nothing passes between two sets of machines, in either direction. Bit *i* of a set is machine *i*.
    CutBetween(u32, u32),
    /// Restores the links between two sets of machines.
    MendBetween(u32, u32),
    /// In a run by hand, one held datagram arrives.
    Deliver {
        /// Sender.
        from: MachineId,
        /// Receiver.
        to: MachineId,
        /// Its position among the held datagrams from `from` to `to`; 0 is the oldest.
        position: u16,
    },
    /// In a run by hand, the network adds a copy of one held datagram, as the newest.
    Duplicate {
        /// Sender.
        from: MachineId,
        /// Receiver.
        to: MachineId,
        /// Its position among the held datagrams from `from` to `to`; 0 is the oldest.
        position: u16,
    },
    /// In a run by hand, the oldest held datagram arrives, again and again, until none is left.
    DeliverAll,
}

/// The target of a fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scope {
    /// One machine.
    Machine(MachineId),
    /// The one-way link from the first machine to the second.
    Way(MachineId, MachineId),
    /// The link between two machines, in both directions.
    Link(MachineId, MachineId),
    /// The whole network.
    Network,
}

/// A fault's parameters, named as in scenario files.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Detail<S: System> {
    /// No parameters.
    None,
    /// One named number.
    Number(&'static str, i64),
    /// Two named numbers.
    Numbers([(&'static str, u32); 2]),
    /// A named flag.
    Switch(&'static str, bool),
    /// Each machine's partition group, two bits per machine.
    Groups(u64),
    /// The command for the process.
    Command(S::Command),
}

/// The tag of a command in the trace hash.
const COMMAND_TAG: u64 = 19;

impl<S: System> Fault<S> {
    /// Returns the fault's tag in the trace hash, its name, its scope and its parameters.
    fn describe(&self) -> (u64, &'static str, Scope, Detail<S>) {
        use Scope::{Link, Machine, Network, Way};
        match *self {
            Self::ProcessCrash(m) => (1, "process_crash", Machine(m), Detail::None),
            Self::MachineCrash(m) => (2, "machine_crash", Machine(m), Detail::None),
            Self::PowerLoss(m) => (3, "power_loss", Machine(m), Detail::None),
            Self::Restart(m) => (4, "restart", Machine(m), Detail::None),
            Self::WipeDisk(m) => (5, "wipe_disk", Machine(m), Detail::None),
            Self::Freeze(m) => (6, "freeze", Machine(m), Detail::None),
            Self::Thaw(m) => (7, "thaw", Machine(m), Detail::None),
            Self::Slow(m, permille) => (8, "slow", Machine(m), Detail::Number("permille", permille.into())),
            Self::SlowDisk(m, permille) => (9, "slow_disk", Machine(m), Detail::Number("permille", permille.into())),
            Self::DiskFull(m, full) => (10, "disk_full", Machine(m), Detail::Switch("full", full)),
            Self::Cut(a, b) => (11, "cut", Way(a, b), Detail::None),
            Self::Mend(a, b) => (12, "mend", Way(a, b), Detail::None),
            Self::Partition(groups) => (13, "partition", Network, Detail::Groups(groups)),
            Self::Heal => (14, "heal", Network, Detail::None),
            Self::Loss(a, b, ppm) => (15, "loss", Link(a, b), Detail::Number("ppm", ppm.into())),
            Self::Delay(a, b, latency, jitter) => {
                (16, "delay", Link(a, b), Detail::Numbers([("latency_us", latency), ("jitter_us", jitter)]))
            }
            Self::ClockJump(m, by_us) => (17, "clock_jump", Machine(m), Detail::Number("by_us", by_us)),
            Self::ClockRate(m, ppb) => (18, "clock_rate", Machine(m), Detail::Number("ppb", ppb)),
            Self::Command(m, command) => (COMMAND_TAG, "command", Machine(m), Detail::Command(command)),
            Self::DropMessage { id, from, to, .. } => {
                (20, "drop_message", Way(from, to), Detail::Number("message", id.cast_signed()))
            }
            Self::Deliver { from, to, position } => {
                (91, "deliver", Way(from, to), Detail::Number("position", position.into()))
            }
            Self::Duplicate { from, to, position } => {
                (92, "duplicate", Way(from, to), Detail::Number("position", position.into()))
            }
            Self::DeliverAll => (93, "deliver_all", Network, Detail::None),
            Self::CutBetween(a, b) => (21, "cut_zones", Network, Detail::Numbers([("first", a), ("second", b)])),
            Self::MendBetween(a, b) => (22, "mend_zones", Network, Detail::Numbers([("first", a), ("second", b)])),
        }
    }

    /// Returns the fault's name in scenario files.
    pub fn name(&self) -> &'static str {
        self.describe().1
    }

    /// Returns the fault's target.
    pub fn scope(&self) -> Scope {
        self.describe().2
    }

    /// Returns the fault's parameters.
    pub fn detail(&self) -> Detail<S> {
        self.describe().3
    }

    /// Returns the target machine, if the target is a single machine.
    pub fn machine(&self) -> Option<MachineId> {
        if let Scope::Machine(machine) = self.scope() { Some(machine) } else { None }
    }

    /// Whether the fault can affect a machine in this status.
    pub fn changes(&self, status: Status) -> bool {
        match self {
            Self::ProcessCrash(_) => status.has_process(),
            Self::MachineCrash(_) | Self::PowerLoss(_) => status != Status::Down,
            Self::Restart(_) => matches!(status, Status::Frozen | Status::Crashed | Status::Down),
            Self::Freeze(_) => status == Status::Up,
            Self::Thaw(_) => status == Status::Frozen,
            _ => true,
        }
    }

    /// Whether the fault stops all traffic from one machine to another, or in the opposite direction.
    pub fn separates(&self, a: MachineId, b: MachineId) -> bool {
        let group = |groups: u64, m: MachineId| groups >> (2 * m.index()) & 3;
        match *self {
            Self::Cut(c, d) => (a, b) == (c, d) || (a, b) == (d, c),
            Self::Partition(groups) => group(groups, a) != group(groups, b),
            Self::CutBetween(first, second) => links_between(first, second).any(|link| link == (a, b)),
            _ => false,
        }
    }

    /// The two-bit groups of [`Fault::Partition`] from a function that tells each machine's group (0 to 3).
    pub fn partition(machines: usize, group: impl Fn(MachineId) -> u8) -> Self {
        let groups = (0..machines).fold(0_u64, |bits, index| {
            let group = group(MachineId::from_index(index));
            assert!(group < 4, "a partition has at most four groups");
            bits | u64::from(group) << (2 * index)
        });
        Self::Partition(groups)
    }
}

/// Returns the links between two sets of machines, in both directions.
fn links_between(first: u32, second: u32) -> impl Iterator<Item = (MachineId, MachineId)> {
    let members =
        |set: u32| (0..limits::MACHINES).filter(move |index| set >> index & 1 == 1).map(MachineId::from_index);
    members(first).flat_map(move |a| members(second).flat_map(move |b| [(a, b), (b, a)]))
}

impl<S: System> StableHash for Fault<S> {
    fn words(&self, sink: &mut impl FnMut(u64)) {
        let (tag, _, scope, detail) = self.describe();
        // Links carry the trace's hash, in which a step by hand counts as a command to the receiver.
        let step = match *self {
            Self::Deliver { from, to, position } | Self::Duplicate { from, to, position } => {
                Some((u64::from(to.number()), u64::from(from.number()) << 16 | u64::from(position)))
            }
            Self::DeliverAll => Some((0, 0)),
            _ => None,
        };
        if let Some((receiver, message)) = step {
            sink(COMMAND_TAG << 32 | receiver);
            return sink(tag << 32 | message);
        }
        let target = match scope {
            Scope::Machine(m) => u64::from(m.number()),
            Scope::Way(a, b) | Scope::Link(a, b) => u64::from(a.number()) << 8 | u64::from(b.number()),
            Scope::Network => 0,
        };
        sink(tag << 32 | target);
        let parameters = match detail {
            Detail::None => 0,
            Detail::Number(_, number) => number.cast_unsigned(),
            Detail::Numbers([(_, first), (_, second)]) => Micros::from(first) << 32 | Micros::from(second),
            Detail::Switch(_, on) => on.into(),
            Detail::Groups(groups) => groups,
            Detail::Command(command) => return command.words(sink),
        };
        sink(parameters);
    }
}

impl<S: System> World<S> {
    /// Whether a fault or repair would change anything. Always true for a command, whose effect is up to the process.
    pub fn would_change(&self, fault: &Fault<S>) -> bool {
        let machine = |m: MachineId| &self.machines[m.index()];
        match *fault {
            Fault::Slow(m, permille) => machine(m).slow_permille != permille,
            Fault::SlowDisk(m, permille) => machine(m).disk.slow_permille() != permille,
            Fault::DiskFull(m, full) => machine(m).disk.is_full() != full,
            Fault::ClockJump(_, by_us) => by_us != 0,
            Fault::ClockRate(m, ppb) => machine(m).clock.rate_ppb() != ppb,
            Fault::Cut(from, to) => !self.network.link(from, to).cut,
            Fault::Mend(from, to) => self.network.link(from, to).cut,
            Fault::CutBetween(a, b) => links_between(a, b).any(|(from, to)| !self.network.link(from, to).cut),
            Fault::MendBetween(a, b) => links_between(a, b).any(|(from, to)| self.network.link(from, to).cut),
            Fault::Partition(groups) => !self.network.is_partitioned_into(groups),
            Fault::Heal => !self.network.is_fully_connected(),
            Fault::Loss(a, b, ppm) => self.network.link(a, b).extra_loss_ppm != ppm,
            Fault::Delay(a, b, latency_us, jitter_us) => {
                let link = self.network.link(a, b);
                (link.extra_us, link.jitter_us) != (latency_us.into(), jitter_us.into())
            }
            Fault::WipeDisk(_) | Fault::Command(..) => true,
            _ => fault.machine().is_none_or(|m| fault.changes(machine(m).status)),
        }
    }

    /// Injects a fault or repair. One that changes nothing, such as crashing a stopped process, is only recorded.
    #[cold]
    pub fn apply(&mut self, origin: Origin, fault: &Fault<S>, sink: &mut impl Sink<S>) {
        self.emit(sink, Event::Fault { origin, fault: *fault });
        if let Some(held) = &mut self.held {
            held.is_releasing = false;
        }
        match *fault {
            Fault::ProcessCrash(m) => self.crash_process(m, sink),
            Fault::MachineCrash(m) => self.crash_machine(m, |machine| machine.disk.crash(), sink),
            Fault::PowerLoss(m) => self.crash_machine(m, |machine| machine.disk.power_loss(), sink),
            Fault::WipeDisk(m) => {
                let wipe = |machine: &mut Machine<S>| {
                    let unsynced = machine.disk.unsynced();
                    machine.disk.wipe();
                    unsynced
                };
                self.crash_machine(m, wipe, sink);
            }
            Fault::Restart(m) => {
                if self.reboots(origin, m) {
                    self.crash_machine(m, |machine| machine.disk.crash(), sink);
                }
                self.restart(m, sink);
            }
            Fault::Freeze(m) => self.freeze(m, sink),
            Fault::Thaw(m) => self.with_guests(m).into_iter().for_each(|id| self.thaw(id, sink)),
            Fault::Slow(m, permille) => {
                for id in self.with_guests(m) {
                    self.machines[id.index()].slow_permille = permille.max(1);
                }
            }
            Fault::SlowDisk(m, permille) => self.machines[m.index()].disk.set_slow(permille),
            Fault::DiskFull(m, full) => self.machines[m.index()].disk.set_full(full),
            Fault::Cut(from, to) => self.network.link_mut(from, to).cut = true,
            Fault::Mend(from, to) => self.network.link_mut(from, to).cut = false,
            Fault::CutBetween(a, b) | Fault::MendBetween(a, b) => {
                for (from, to) in links_between(a, b) {
                    self.network.link_mut(from, to).cut = matches!(fault, Fault::CutBetween(..));
                }
            }
            Fault::Partition(groups) => self.network.partition(groups),
            Fault::Heal => self.network.heal(),
            Fault::Loss(a, b, ppm) => {
                self.network.link_mut(a, b).extra_loss_ppm = ppm;
                self.network.link_mut(b, a).extra_loss_ppm = ppm;
            }
            Fault::Delay(a, b, latency_us, jitter_us) => {
                for (from, to) in [(a, b), (b, a)] {
                    let link = self.network.link_mut(from, to);
                    link.extra_us = latency_us.into();
                    link.jitter_us = jitter_us.into();
                }
            }
            Fault::ClockJump(m, by_us) => {
                self.machines[m.index()].clock.jump(self.now, by_us);
                self.reschedule_timers(m);
            }
            Fault::ClockRate(m, ppb) => {
                self.machines[m.index()].clock.set_rate(self.now, ppb);
                self.reschedule_timers(m);
            }
            Fault::DropMessage { id, .. } => self.drop_message(id, sink),
            Fault::Deliver { from, to, position } => self.deliver_held(from, to, position),
            Fault::Duplicate { from, to, position } => self.duplicate_held(from, to, position, sink),
            Fault::DeliverAll => self.deliver_all_held(),
            Fault::Command(m, command) => {
                if self.machines[m.index()].status.has_process() {
                    self.deliver(m, Input::Command(command), sink);
                } else {
                    S::command_offline(self.machines[m.index()].disk.image_mut(), &command);
                }
            }
        }
    }
}
