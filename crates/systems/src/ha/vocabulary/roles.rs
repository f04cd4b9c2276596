//! Tracks the current master from the trace, to resolve targets such as "the master".

use ha_lab_sim::{Event, MachineId, Output, SimTime, Sink};

use crate::ha::ingress::VrrpState;
use crate::ha::note::Note;
use crate::ha::{Config, Ha, service};

/// The current and previous master, going by the newest epoch that has begun.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Roles {
    epoch: u32,
    /// The master.
    pub master: Option<MachineId>,
    /// The previous master.
    pub old: Option<MachineId>,
    /// The manager's members as a bit set, unless they are the data nodes. `term` is their leader's term.
    members: u32,
    term: u32,
    /// The manager's leader, or the master if there is no manager.
    pub leader: Option<MachineId>,
    /// The machines on which keepalived was last seen as master, as a bit set.
    vrrp_masters: u32,
    /// The machine that holds keepalived's virtual IP, or held it last.
    pub vip_holder: Option<MachineId>,
}

impl Roles {
    /// Returns the initial roles.
    pub fn of(config: &Config) -> Self {
        let layout = &config.layout;
        let has_roles = config.shape().has_roles();
        let first = |ids: &[MachineId]| ids.first().copied().filter(|_| !config.cold_start && has_roles);
        Self {
            epoch: 0,
            master: first(&layout.data),
            old: None,
            members: layout.members.iter().fold(0, |set, id| set | 1 << id.index()),
            term: 0,
            leader: first(config.members()),
            vrrp_masters: 0,
            vip_holder: None,
        }
    }

    /// Records keepalived's state on a machine. When a split brain ends, only the machine that gives up the address says so.
    fn vrrp_changed(&mut self, machine: MachineId, state: VrrpState) {
        if state == VrrpState::Master {
            self.vrrp_masters |= 1 << machine.index();
            self.vip_holder = Some(machine);
            return;
        }
        self.vrrp_masters &= !(1 << machine.index());
        if self.vip_holder == Some(machine) && self.vrrp_masters != 0 {
            self.vip_holder = Some(MachineId::from_index(self.vrrp_masters.trailing_zeros() as usize));
        }
    }

    /// Records that a node became master of the data (its first shard), or leader of the manager.
    fn became_master(&mut self, machine: MachineId, epoch: u32) {
        if self.members >> machine.index() & 1 == 1 {
            if epoch > self.term {
                (self.term, self.leader) = (epoch, Some(machine));
            }
        } else if epoch > self.epoch {
            self.epoch = epoch;
            if self.master != Some(machine) {
                self.old = self.master.replace(machine);
            }
            if self.members == 0 {
                self.leader = self.master;
            }
        }
    }
}

/// A sink wrapper that tracks changes of master.
pub struct Watch<'a, T> {
    /// The roles to update.
    pub roles: &'a mut Roles,
    /// The sink that receives every event.
    pub sink: &'a mut T,
}

impl<T: Sink<Ha>> Sink<Ha> for Watch<'_, T> {
    #[inline(always)]
    fn event(&mut self, at: SimTime, order: u64, event: &Event<Ha>) {
        if let Event::Note { machine, lane: 0, note } = *event {
            match note {
                Note::BecameMaster { epoch, .. } => self.roles.became_master(machine, epoch),
                Note::Service(service::Note::Vrrp { state, .. }) => self.roles.vrrp_changed(machine, state),
                _ => {}
            }
        }
        self.sink.event(at, order, event);
    }

    #[inline(always)]
    fn answer(&mut self, machine: MachineId, cause: u64, effects: &[Output<Ha>]) {
        self.sink.answer(machine, cause, effects);
    }

    #[inline(always)]
    fn wants_reports(&self) -> bool {
        self.sink.wants_reports()
    }

    fn reports(&mut self, at: SimTime, machine: MachineId, reports: Vec<ha_lab_sim::Report>) {
        self.sink.reports(at, machine, reports);
    }
}
