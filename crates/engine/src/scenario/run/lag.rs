//! The actions that make a standby lag, or repair it.

use ha_lab_sim::Fault;
use ha_lab_systems::ha::message::Command;
use ha_lab_systems::ha::{Ha, Node};

use super::Run;
use crate::scenario::{Action, ActionError, Target};

impl Run {
    pub(super) fn large_write(&self, action: &Action) -> Result<Vec<Fault<Ha>>, ActionError> {
        if !action.suits(self.world.config()) {
            return Err(ActionError::NoApplier);
        }
        let master = self.running(Target::Master, self.resolve(Target::Master)?)?;
        if self.world.machine(master).process().and_then(Node::masters).is_none() {
            return Err(ActionError::NobodyIs(Target::Master));
        }
        Ok(action.clone().row(master, master).fault.into_iter().collect())
    }

    pub(super) fn standby_command(&self, action: &Action, on: Target) -> Result<Vec<Fault<Ha>>, ActionError> {
        if !action.suits(self.world.config()) {
            return Err(ActionError::NoApplier);
        }
        let machine = self.running(on, self.node(on)?)?;
        let node = self.world.machine(machine).process().and_then(|process| process.data_nodes().next());
        let node = node.ok_or(ActionError::NotRunning(on))?;
        let (command, is_so_already) = match action {
            Action::ResumeApply { .. } => (Command::ResumeApply, !node.is_apply_paused()),
            _ if node.epoch_as_master().is_some() => return Err(ActionError::IsMaster(on)),
            Action::PauseApply { .. } => (Command::PauseApply, node.is_apply_paused()),
            _ => (Command::Reinit, node.is_outdated()),
        };
        if is_so_already { Err(ActionError::SoAlready) } else { Ok(vec![Fault::Command(machine, command)]) }
    }
}
