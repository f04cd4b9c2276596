//! How clients find the master: through the virtual IP that it holds, or the DNS name that points at it.
//!
//! A virtual IP carries no epoch. A node announces it on acquiring it, and periodically only if configured to
//! (keepalived: `garp_master_refresh`). A master that was frozen doesn't notice that it lost the address, so clients
//! that have since been sent to another node must ask for it again.

use ha_lab_sim::{MachineId, Micros, Outbox};

use super::{DataNode, State};
use crate::ha::config::Router;
use crate::ha::message::Message;
use crate::ha::system::Ha;

/// How many times a new master announces the virtual IP, one heartbeat apart, since announcements can be lost.
const ANNOUNCEMENTS: u8 = 3;
/// Heartbeats between two updates of the DNS server, in case it missed one.
pub(super) const DNS_UPDATE_BEATS: u32 = 10;

impl DataNode {
    /// Returns how many times this node must announce the virtual IP when it becomes master.
    pub(super) fn announcements_due(&self) -> u8 {
        if self.has_address() { 0 } else { ANNOUNCEMENTS }
    }

    /// Tells the router where the master is.
    pub(super) fn announce(&mut self, out: &mut Outbox<Ha>) {
        let State::Master(master) = &mut self.state else { return };
        let epoch = master.epoch;
        let heartbeat_us = self.config.nodes.detection.heartbeat_us;
        let is_refresh_due =
            |us: Micros| master.round > 0 && u64::from(master.round).is_multiple_of(us.div_ceil(heartbeat_us));
        let refresh = self.config.nodes.announce_again_us.is_some_and(is_refresh_due);
        match self.config.router {
            Router::Vip if master.announcements > 0 || refresh => {
                master.announcements = master.announcements.saturating_sub(1);
                for caller in self.config.layout.database_callers() {
                    out.datagram(caller, Message::Announce { asked: false });
                }
            }
            Router::Dns { .. } if master.round % DNS_UPDATE_BEATS == 0 => {
                if let Some(dns) = self.config.layout.dns {
                    out.stream(dns, Message::DnsUpdate { epoch });
                }
            }
            _ => {}
        }
    }

    /// Answers a lookup of the virtual IP. Every node that believes it is master replies.
    pub(super) fn on_arp_request(&self, from: MachineId, out: &mut Outbox<Ha>) {
        if self.as_master().is_some() {
            out.datagram(from, Message::Announce { asked: true });
        }
    }

    /// Whether this node receives traffic sent to the virtual IP. A master keeps the address while it restores a backup
    /// or moves to a newer epoch.
    pub(super) fn has_address(&self) -> bool {
        // In a single-node system, no other node could hold the address.
        self.is_alone()
            || match &self.state {
                State::Master(_) => true,
                State::Promoting(promotion) => promotion.has_address,
                State::Restoring(..) => self.voter.master == Some(self.me),
                State::Standby | State::Candidate(_) | State::Fencing(_) => false,
            }
    }
}
