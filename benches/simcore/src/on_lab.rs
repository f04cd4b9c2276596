//! The heartbeat model on the lab's simulator.

use std::hint::black_box;

use ha_lab_sim::{
    Input, LinkSpec, LocalTime, MachineId, MachineSpec, MessageBrief, Micros, Outbox, Process, Rng, SimTime,
    StableHash, System, TraceHash, World, WorldSpec,
};

use crate::{DELAY_US, HEARTBEAT_US, NODES, SIMULATED_S};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Heartbeats;

/// The only timer. It also stands in for the commands and notes that this system doesn't have.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Tick;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Heartbeat {
    round: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Node {
    id: MachineId,
    round: u64,
    newest_round: u64,
    received: u64,
}

impl StableHash for Tick {
    fn words(&self, sink: &mut impl FnMut(u64)) {
        sink(1);
    }
}

impl StableHash for Heartbeat {
    fn words(&self, sink: &mut impl FnMut(u64)) {
        sink(self.round);
    }
}

impl MessageBrief<Self> for Heartbeat {
    fn brief(&self) -> Self {
        *self
    }
}

impl System for Heartbeats {
    type Config = ();
    type Process = Node;
    type Message = Heartbeat;
    type Brief = Heartbeat;
    type Timer = Tick;
    type Command = Tick;
    type Durable = ();
    type Write = ();
    type Note = Tick;

    fn boot((): &(), id: MachineId, (): &(), _: bool) -> Node {
        Node { id, round: 0, newest_round: 0, received: 0 }
    }

    fn provision((): &(), _: MachineId) {}

    fn wipe((): &()) {}

    fn write((): &mut (), (): ()) {}

    fn cost_us(_: &Node, _: &Input<Self>) -> Micros {
        0
    }

    fn is_key_event(_: &Tick) -> bool {
        false
    }
}

impl Process<Heartbeats> for Node {
    fn step(&mut self, _: LocalTime, input: Input<Heartbeats>, _: &mut Rng, out: &mut Outbox<Heartbeats>) {
        let interval_us = HEARTBEAT_US.into();
        match input {
            Input::Start => out.set_timer(Tick, 0, interval_us),
            Input::Timer(Tick) => {
                self.round += 1;
                for peer in (0..NODES.into()).map(MachineId::from_index).filter(|peer| *peer != self.id) {
                    out.datagram(peer, Heartbeat { round: self.round });
                }
                out.set_timer(Tick, interval_us, interval_us);
            }
            Input::Message { body: Heartbeat { round }, .. } => {
                self.newest_round = self.newest_round.max(round);
                self.received += 1;
            }
            _ => {}
        }
    }
}

/// Returns the number of messages delivered.
pub fn run(seed: u64) -> u64 {
    let link = LinkSpec { latency_lo_us: DELAY_US.0.into(), latency_hi_us: DELAY_US.1.into(), loss_ppm: 0 };
    let spec = WorldSpec::<Heartbeats> {
        config: (),
        machines: vec![MachineSpec::default(); NODES.into()],
        links: vec![link; (NODES * NODES).into()],
        connection_timeout_us: 15_000_000,
    };
    let (mut world, mut hash) = (World::new(seed, spec), TraceHash::new(seed));
    world.start(&mut hash);
    world.run_until(SimTime::from_us(u64::from(SIMULATED_S) * 1_000_000), &mut hash);
    black_box(hash.value());
    world.machines().filter_map(|(_, machine)| Some(machine.process()?.received)).sum()
}
