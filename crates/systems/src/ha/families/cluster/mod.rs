//! Ensembles and clusters.
//!
//! - `manager`: a Raft or Zab ensemble, which holds the data itself, chooses a master, or assigns shards.
//! - `shards`: the workers that hold the shards of such a manager, and the balancers that route to them.

pub mod manager;
pub mod shards;
mod vocabulary;

use std::rc::Rc;

use ha_lab_sim::MachineId;

use self::manager::{Member, MemberDisk};
use super::{Boot, Processes};
use crate::ha::{Config, Durable, Part, Program};

/// The members, workers and balancers.
pub(super) struct Machines;

impl Processes for Machines {
    fn boot(&self, Boot { config, machine, durable, .. }: Boot<'_>) -> Option<Box<dyn Program>> {
        let (shared, has_workers) = (Rc::clone(config), config.cluster().is_some());
        Some(match config.layout.part(machine) {
            Part::Data(index) if has_workers => Box::new(shards::Worker::new(shared, machine, index, durable)),
            Part::Data(_) | Part::Member(_) => Box::new(Member::new(shared, machine, durable)),
            Part::Balancer(_) if has_workers => Box::new(shards::Gateway::new(shared, machine)),
            _ => return None,
        })
    }

    fn provision(&self, config: &Rc<Config>, machine: MachineId, disk: &mut Durable) {
        let index = config.members().iter().position(|member| *member == machine);
        disk.member = config
            .ensemble()
            .zip(index)
            .map(|(options, index)| Box::new(MemberDisk::provision(config, options, index)));
        disk.shards = config.cluster().map_or(Vec::new(), |cluster| shards::provision(config, cluster, machine));
    }
}
