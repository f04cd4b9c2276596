//! The heartbeat model on `simcore`.

use std::cell::RefCell;
use std::rc::Rc;

use serde::Serialize;
use simcore::{Event, EventHandler, Id, Simulation, SimulationContext, cast};

use crate::{DELAY_US, HEARTBEAT_US, NODES, SIMULATED_S};

#[derive(Clone, Serialize)]
struct Tick {}

#[derive(Clone, Serialize)]
struct Heartbeat {
    round: u64,
}

struct Node {
    context: SimulationContext,
    round: u64,
    newest_round: u64,
    received: u64,
}

fn seconds(us: u32) -> f64 {
    f64::from(us) / 1e6
}

impl EventHandler for Node {
    fn on(&mut self, event: Event) {
        cast!(match event.data {
            Tick {} => {
                self.round += 1;
                for peer in (0..Id::from(NODES)).filter(|peer| *peer != self.context.id()) {
                    let delay = self.context.gen_range(seconds(DELAY_US.0)..seconds(DELAY_US.1));
                    self.context.emit(Heartbeat { round: self.round }, peer, delay);
                }
                self.context.emit_self(Tick {}, seconds(HEARTBEAT_US));
            }
            Heartbeat { round } => {
                self.newest_round = self.newest_round.max(round);
                self.received += 1;
            }
        });
    }
}

/// Returns the number of messages delivered.
pub fn run(seed: u64) -> u64 {
    let mut simulation = Simulation::new(seed);
    let nodes: Vec<_> = (0..NODES)
        .map(|index| {
            let name = index.to_string();
            let context = simulation.create_context(&name);
            context.emit_self(Tick {}, context.gen_range(0.0..seconds(HEARTBEAT_US)));
            let node = Rc::new(RefCell::new(Node { context, round: 0, newest_round: 0, received: 0 }));
            simulation.add_handler(name, node.clone());
            node
        })
        .collect();
    simulation.step_until_time(SIMULATED_S.into());
    nodes.iter().map(|node| node.borrow().received).sum()
}
