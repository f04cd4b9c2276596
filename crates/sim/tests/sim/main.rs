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
use scripted::Note;

fn received(from: MachineId, number: u32) -> Note {
    Note::Received { from, number }
}
