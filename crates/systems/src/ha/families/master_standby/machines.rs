//! The machines of a master-standby system, and the clients and routers of any system.

use std::rc::Rc;

use ha_lab_sim::MachineId;

use super::DataNode;
use crate::ha::client::Client;
use crate::ha::families::{Boot, Processes};
use crate::ha::fencing::{Fencer, Operator};
use crate::ha::message::InSync;
use crate::ha::router::{Dns, Proxy};
use crate::ha::sentinel::Sentinel;
use crate::ha::storage::Storage;
use crate::ha::{Config, Durable, Part, Program, Witness};

/// See the [module](self).
pub(in crate::ha::families) struct Machines;

impl Processes for Machines {
    fn boot(&self, Boot { config, machine, durable, .. }: Boot<'_>) -> Option<Box<dyn Program>> {
        let shared = Rc::clone(config);
        Some(match config.layout.part(machine) {
            Part::Data(index) => Box::new(DataNode::new(shared, machine, index.into(), durable)),
            Part::Sentinel(_) => Box::new(Sentinel::new(shared, machine, durable)),
            Part::Witness => Box::new(Witness::new(shared, durable)),
            Part::Proxy(_) => Box::new(Proxy::new(shared, machine)),
            Part::Dns => Box::new(Dns::new(shared, durable)),
            Part::Fencer => Box::new(Fencer::new(shared, machine)),
            Part::Operator => Box::new(Operator::new(shared, durable)),
            Part::Client(client_group) => Box::new(Client::new(shared, machine, client_group)),
            Part::Storage => Box::new(Storage::new(shared, durable)),
            _ => return None,
        })
    }

    /// The system was set up with its first data node as master of epoch 1.
    fn provision(&self, config: &Rc<Config>, machine: MachineId, disk: &mut Durable) {
        let votes = matches!(config.layout.part(machine), Part::Data(_) | Part::Witness);
        disk.epoch = u32::from(!config.cold_start);
        disk.voted_for = config.layout.data.first().copied().filter(|_| votes && !config.cold_start);
        disk.in_sync = InSync { epoch: 1, version: 0, members: ((1_u16 << config.layout.data.len()) - 1) as u8 };
    }
}
