//! The contract of the simulator: one test for each of its guarantees.

mod clocks;
mod connections;
mod datagrams;
mod disks;
mod limits;
mod rng;
mod scripted;
mod steps;
mod trace;

use ha_lab_sim::MachineId;
use scripted::Said;

fn heard(from: MachineId, number: u32) -> Said {
    Said::Heard { from, number }
}
