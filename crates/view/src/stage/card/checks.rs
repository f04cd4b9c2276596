//! What a load balancer has recorded about its servers, and whether it holds the virtual IP.

use ha_lab_engine::scenario::Term;
use ha_lab_sim::{MachineId, World};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::ingress::VrrpState;
use ha_lab_systems::ha::pool::{Backend, Balancer};
use ha_lab_text::data::Labels;

use super::Tag;
use crate::stage::View;

/// Returns what a running balancer has recorded about one of its servers.
pub(crate) fn backend(world: &World<Ha>, balancer: MachineId, server: MachineId) -> Option<(&Balancer, &Backend)> {
    let balancer = world.machine(balancer).process()?.balancer()?;
    Some((balancer, balancer.backends().get(balancer.nodes().iter().position(|node| *node == server)?)?))
}

/// Returns whether a machine holds the virtual IP, if it runs keepalived.
pub(crate) fn holds_vip(world: &World<Ha>, machine: MachineId) -> Option<bool> {
    Some(world.machine(machine).process()?.keepalived()?.state() == VrrpState::Master)
}

impl View<'_> {
    /// Returns "failed checks: 2/3" until the server passes a check. Once it is out of rotation, only a minimal card has it.
    pub(crate) fn check_tag(self, server: MachineId) -> Option<Tag> {
        let (world, layout) = (self.player.world(), self.player.run().layout());
        let mut balancers =
            layout.balancers.iter().chain(&layout.service.load_balancers).filter(|id| self.stage.has(**id));
        let (balancer, backend) = balancers.find_map(|id| backend(world, *id, server))?;
        let needed = balancer.options().check.as_ref()?.fall;
        let (failed, ink) = match (backend.checks.is_up(), backend.checks.against()) {
            (true, failed @ 1..) => (failed, "--warn"),
            (false, 0) if self.stage.is_minimal() => (needed, "--down"),
            _ => return None,
        };
        let word = Labels::of(self.player.scenario(), self.lang).word(Term::FailedChecks);
        Some(Tag { text: format!("{word} {failed}/{needed}"), ink })
    }
}
