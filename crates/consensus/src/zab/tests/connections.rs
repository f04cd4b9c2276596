//! The test harness's connections. Messages stay in order, and a blocked message waits until the link recovers or the sender
//! times out. A process crash closes connections; a machine crash does not.

use std::collections::VecDeque;

use ha_lab_sim::{CloseReason, MachineId};

use super::net::{Lab, MS, Net, Scheduled};
use crate::zab::{Input, Message};

/// The newest connection between two machines, and each end's view of it.
#[derive(Clone, Debug, Default)]
pub struct Connection {
    pub newest: u64,
    pub ends: [Option<u64>; 2],
    /// The ends that know of the newest connection.
    pub joined: [bool; 2],
    pub directions: [Direction; 2],
}

#[derive(Clone, Debug, Default)]
pub struct Direction {
    pub waiting: VecDeque<(u64, u64, Message<Lab>)>,
    pub(crate) pumping: bool,
    pub(crate) stalled_since: Option<u64>,
}

impl Net {
    pub fn connection(&mut self, me: usize, peer: usize) -> (&mut Connection, usize) {
        (self.connections.entry((me.min(peer), me.max(peer))).or_default(), usize::from(me > peer))
    }

    pub(crate) fn is_passable(&self, from: usize, to: usize) -> bool {
        !self.cut.contains(&(from, to))
    }

    pub fn send(&mut self, from: usize, to: usize, body: Message<Lab>) {
        self.ordinal += 1;
        let new_id = self.ordinal;
        let (connection, side) = self.connection(from, to);
        if connection.ends[side].is_none() {
            let joins = connection.ends[1 - side] == Some(connection.newest) && !connection.joined[side];
            if !joins {
                connection.newest = new_id;
                connection.joined = [false; 2];
            }
            connection.ends[side] = Some(connection.newest);
            connection.joined[side] = true;
        }
        let id = connection.ends[side].expect("the connection was just opened");
        let duration_us = self.draw(self.latency_us);
        let arrives = self.now + duration_us;
        let (connection, side) = self.connection(from, to);
        let direction = &mut connection.directions[side];
        direction.waiting.push_back((arrives, id, body));
        if !std::mem::replace(&mut direction.pumping, true) {
            self.schedule(duration_us, Scheduled::Pump { from, to });
        }
    }

    /// Delivers the first message of a direction, unless the link is blocked.
    pub(crate) fn pump(&mut self, from: usize, to: usize) {
        let (now, passes, up) = (self.now, self.is_passable(from, to), self.is_machine_up(to));
        let timeout_us = self.connection_timeout_us;
        let (connection, side) = self.connection(from, to);
        let direction = &mut connection.directions[side];
        direction.pumping = false;
        let Some((_, id, _)) = direction.waiting.front() else { return };
        let id = *id;
        if !passes || !up {
            if now - *direction.stalled_since.get_or_insert(now) >= timeout_us {
                direction.stalled_since = None;
                direction.waiting.retain(|(_, connection_id, _)| *connection_id != id);
                self.schedule(0, Scheduled::Hangup { from: to, to: from, id, reason: CloseReason::TimedOut });
                self.pump_next(from, to);
            } else {
                direction.pumping = true;
                let pause_us = self.draw((50 * MS, 200 * MS));
                self.schedule(pause_us, Scheduled::Pump { from, to });
            }
            return;
        }
        direction.stalled_since = None;
        let (_, id, body) = direction.waiting.pop_front().expect("checked above");
        let has_process = self.nodes[to].zab.is_some();
        let (connection, side) = self.connection(to, from);
        let (mut replaced, mut opened) = (false, false);
        if has_process && id == connection.newest && !connection.joined[side] {
            replaced = connection.ends[side].is_some();
            opened = true;
            connection.ends[side] = Some(id);
            connection.joined[side] = true;
        }
        let arrives = has_process && connection.ends[side] == Some(id);
        if replaced {
            self.deliver(to, Input::Closed { peer: MachineId::from_index(from), reason: CloseReason::Reset });
        }
        if opened {
            self.deliver(to, Input::Opened { peer: MachineId::from_index(from) });
        }
        // The old connection's close may have made the process close the new one.
        let (connection, side) = self.connection(to, from);
        if arrives && connection.ends[side] == Some(id) {
            self.deliver(to, Input::Message { from: MachineId::from_index(from), body });
        } else {
            let reason = if has_process { CloseReason::Reset } else { CloseReason::Refused };
            self.hang_up(to, from, id, reason);
        }
        self.pump_next(from, to);
    }

    fn pump_next(&mut self, from: usize, to: usize) {
        let now = self.now;
        let (connection, side) = self.connection(from, to);
        let direction = &mut connection.directions[side];
        if let (false, Some((arrives, ..))) = (direction.pumping, direction.waiting.front()) {
            direction.pumping = true;
            let after_us = arrives.saturating_sub(now);
            self.schedule(after_us, Scheduled::Pump { from, to });
        }
    }

    /// Sends a close notification from `from` to `to`, after all earlier messages.
    fn hang_up(&mut self, from: usize, to: usize, id: u64, reason: CloseReason) {
        let duration_us = self.draw(self.latency_us);
        let now = self.now;
        let (connection, side) = self.connection(from, to);
        let last = connection.directions[side].waiting.back().map_or(0, |(arrives, ..)| arrives.saturating_sub(now));
        self.schedule(duration_us.max(last), Scheduled::Hangup { from, to, id, reason });
    }

    pub(crate) fn discard_end(&mut self, me: usize, peer: usize) {
        let (connection, side) = self.connection(me, peer);
        connection.ends[side] = None;
    }

    pub fn close(&mut self, me: usize, peer: usize) {
        let (connection, side) = self.connection(me, peer);
        if let Some(id) = connection.ends[side].take() {
            self.hang_up(me, peer, id, CloseReason::Reset);
        }
    }

    /// Resets the connection at both ends, and drops the messages in flight.
    pub fn break_connection(&mut self, a: usize, b: usize) {
        for (me, peer) in [(a, b), (b, a)] {
            let (connection, side) = self.connection(me, peer);
            connection.directions[side].waiting.clear();
            if connection.ends[side].take().is_some() {
                self.deliver(me, Input::Closed { peer: MachineId::from_index(peer), reason: CloseReason::Reset });
            }
        }
    }
}
