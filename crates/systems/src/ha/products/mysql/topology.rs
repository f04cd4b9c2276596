//! The replication topology of MHA and orchestrator. A master that a failover has replaced stays outside it, until the operator
//! points it at the new one with `join`.

use ha_lab_sim::{LocalTime, Outbox};

use super::Server;
use crate::ha::config::Config;
use crate::ha::master_standby::{DataNode, State};
use crate::ha::message::{Message, Timer};
use crate::ha::note::{Note, StepDown};
use crate::ha::parts::durable::Write;
use crate::ha::parts::voter::AfterSync;
use crate::ha::product::Hold;
use crate::ha::system::Ha;

impl Config {
    /// Whether a master that was replaced needs the operator to become a standby.
    pub fn rejoins_by_hand(&self) -> bool {
        self.has_external_monitor() && self.layout.storage.is_none()
    }
}

/// Whether a failover has replaced this master.
pub fn is_replaced(server: &DataNode) -> bool {
    server.election.hold == Some(Hold::Replaced)
}

/// Whether this node ignores a message, because it is outside the topology or the message shows that it has been replaced.
pub(crate) fn ignores_message(server: &mut DataNode, now: LocalTime, body: &Message, out: &mut Outbox<Ha>) -> bool {
    match body {
        _ if !server.config.rejoins_by_hand() => return false,
        Message::Request { .. } | Message::Check { .. } => return false,
        _ if is_replaced(server) => {}
        Message::Heartbeat { epoch, open: true, .. } if is_replaced_by(server, *epoch) => {
            leave_topology(server, now, out);
        }
        _ => return false,
    }
    true
}

fn is_replaced_by(server: &DataNode, epoch: u32) -> bool {
    let last = server.log.last();
    let was_master = last.index > 0 && server.config.layout.owner_of(last.epoch) == server.index && epoch > last.epoch;
    let is_idle = matches!(server.state, State::Standby | State::Candidate(_) | State::Master(_));
    was_master && is_idle && !super::own(server).may_follow && !server.is_outdated()
}

fn leave_topology(server: &mut DataNode, now: LocalTime, out: &mut Outbox<Ha>) {
    server.step_down(now, StepDown::NewerEpoch, out);
    (server.state, server.election.hold) = (State::Standby, Some(Hold::Replaced));
    out.cancel_timer(Timer::Silence);
    out.cancel_timer(Timer::Canvass);
    out.note(Note::Held(Hold::Replaced));
    server.disk.pending.persist(Write::Replaced(true), AfterSync::Log(0), out);
}

/// Lets this node follow the master, on the operator's command.
pub fn rejoin(server: &mut DataNode, out: &mut Outbox<Ha>) {
    set_may_follow(server, server.as_master().is_none());
    if server.election.hold.take_if(|hold| *hold == Hold::Replaced).is_some() {
        server.disk.pending.persist(Write::Replaced(false), AfterSync::Log(0), out);
    }
}

/// Sets whether this node follows the next master by itself, as it does after a switchover.
pub(crate) fn set_may_follow(server: &mut DataNode, may_follow: bool) {
    if let Some(own) = server.product.get_mut::<Server>() {
        own.may_follow = may_follow;
    }
}
