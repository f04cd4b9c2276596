//! The operator's procedure for adding a data node to a running system: start it, then make it count.
//!
//! A standby that votes becomes a voter once it has caught up. An ensemble's leader is asked for a membership change, repeatedly if
//! it refuses or is replaced. All other nodes join by themselves.

use std::rc::Rc;

use ha_lab_sim::{Fault, MachineId, Micros, Origin, Sink};
use ha_lab_systems::ha::message::Command;
use ha_lab_systems::ha::roles::Watch;
use ha_lab_systems::ha::shape::Decider;
use ha_lab_systems::ha::{Config, Durable, Ha};

use super::super::plan::Joining;
use super::{Action, ActionError, Run, Target};

/// The interval at which the operator checks on a node that is joining.
const CHECK_US: Micros = 250_000;
/// How long the operator waits for a membership change before asking again.
const RETRY_US: Micros = 5_000_000;

impl Run {
    /// Returns the trace's record of adding a data node now.
    pub(super) fn node_addition(&self) -> Result<Fault<Ha>, ActionError> {
        // keepalived's peers are fixed at the start.
        let max = if self.layout().is_direct_pool { self.layout().data.len() } else { self.world.config().max_nodes() };
        if self.layout().data.len() >= max {
            return Err(ActionError::TooManyNodes(max));
        }
        let node = MachineId::from_index(self.layout().machines());
        Ok(Fault::Command(node, Command::AddNode(node)))
    }

    /// Adds a data node. It is in the first group of a partition, unless it is `beside` a node in another.
    #[cold]
    pub(super) fn add_node(
        &mut self,
        origin: Origin,
        node: MachineId,
        beside: Option<MachineId>,
        mut sink: &mut dyn Sink<Ha>,
    ) {
        let mut config = Config::with_added_node(&self.world);
        let neighbour = beside.unwrap_or_else(|| self.neighbour_among(&self.layout().data));
        config.placement.iter_mut().for_each(|placement| placement.add_beside(neighbour));
        let config = Rc::new(config);
        let (first, disk) = (config.layout.data[0], Durable::of_added_node(&self.world, &config, node));
        self.world.reconfigure(config);
        let watch = &mut Watch { roles: &mut self.roles, sink: &mut sink };
        self.world.add_machine(origin, neighbour, disk, Command::AddNode(node), watch);
        for cut in self.join_zone(node, neighbour) {
            self.apply(origin, cut, sink);
        }
        for cut in beside.map_or_default(|beside| self.join_side(node, beside)) {
            if self.world.would_change(&cut) {
                self.apply(origin, cut, sink);
            }
        }
        let now = self.now();
        self.plan.add_random_faults(first, node, now);
        if self.layout().is_learner(node) || self.shape().decider == Decider::Members {
            self.plan.check_later(Joining { node, origin, check_at: now.after(CHECK_US), ask_at: now });
        }
    }

    /// Returns the faults that cut an added node off from the machines that the node beside it is cut off from.
    pub(super) fn join_side(&self, node: MachineId, beside: MachineId) -> Vec<Fault<Ha>> {
        let network = self.world.network();
        let is_cut = |other: &MachineId| network.link(beside, *other).cut && network.link(*other, beside).cut;
        let cut_off = (0..node.index()).map(MachineId::from_index).filter(is_cut);
        let partition = Fault::partition(node.index() + 1, |id| network.group(if id == node { beside } else { id }));
        cut_off.flat_map(|other| [Fault::Cut(node, other), Fault::Cut(other, node)]).chain([partition]).collect()
    }

    /// Takes the next step for a node that is joining, and plans another check unless it counts now.
    #[cold]
    pub(super) fn continue_joining(&mut self, mut joining: Joining, mut sink: &mut dyn Sink<Ha>) {
        let Joining { node, origin, .. } = joining;
        let now = self.now();
        if self.layout().is_learner(node) {
            if let Some(config) = Config::with_voter(&self.world, node) {
                self.world.reconfigure(Rc::new(config));
                return self.apply(origin, Fault::Command(node, Command::BecomeVoter), sink);
            }
        } else {
            let add = Action::AddMember { on: Target::of(self.layout(), node) };
            if matches!(self.faults(&add), Err(ActionError::IsAMember(_))) {
                return;
            }
            if now >= joining.ask_at && self.execute(origin, &add, &mut sink).is_ok() {
                joining.ask_at = now.after(RETRY_US);
            }
        }
        self.plan.check_later(Joining { check_at: now.after(CHECK_US), ..joining });
    }
}
