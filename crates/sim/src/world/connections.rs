//! The world's connections: handshakes, segments in order, stalls, resets and timeouts.

use std::collections::VecDeque;

use super::{Scheduled, World};
use crate::connection::{CloseReason, Connection, EndState, Pair, Segment};
use crate::machine::InboxItem;
use crate::network::Delivery;
use crate::system::{Input, MessageBrief, System, Wire};
use crate::time::{Micros, SimTime};
use crate::trace::{Event, Loss, Sink};
use crate::{MachineId, limits};

impl<S: System> World<S> {
    pub(super) fn send_stream(&mut self, from: MachineId, to: MachineId, body: S::Message, sink: &mut impl Sink<S>) {
        let pair = Pair::new(from, to);
        let side = pair.side(from);
        let id = self.next_message;
        self.next_message += 1;
        let brief = body.brief();
        let segment: Segment<S> = Segment { id, brief, body };
        let Some(state) = self.connections.get_mut(pair).filter(|state| state.ends[side] == EndState::Open) else {
            return self.send_unconnected(pair, side, segment, sink);
        };
        let connection = state.id;
        let direction = &mut state.directions[side];
        let stalled = direction.stalled_since.is_some();
        let duration_us = if stalled { None } else { self.network.transmit(from, to) };
        if let Some(duration_us) = duration_us.filter(|duration_us| *duration_us < self.connection_timeout_us) {
            // Preserve delivery order.
            let arrives = self.now.after(duration_us).max(direction.last_arrival);
            direction.last_arrival = arrives;
            self.emit_inline(sink, Event::Sent { id, from, to, wire: Wire::Connection, arrives, brief });
            return self.queue.push(arrives, Scheduled::Segment { connection, from, to, segment });
        }
        if !stalled {
            self.schedule_retransmit(pair, side);
        }
        self.emit(sink, Event::Sent { id, from, to, wire: Wire::Connection, arrives: SimTime::NEVER, brief });
        self.hold(pair, side, segment, sink);
    }

    /// Sends when the sender has no established connection.
    #[cold]
    fn send_unconnected(&mut self, pair: Pair, side: usize, segment: Segment<S>, sink: &mut impl Sink<S>) {
        let (from, to) = (pair.machine(side), pair.machine(1 - side));
        let Segment { id, brief, .. } = segment;
        let state = self.connections.get(pair).map(|state| (state.id, state.ends[side], state.stale[side]));
        if let Some((connection, EndState::Closed, true)) = state {
            // The sender is using a connection that the other end has replaced, so it gets a reset.
            self.emit(sink, Event::Sent { id, from, to, wire: Wire::Connection, arrives: self.now, brief });
            self.emit(sink, Event::Lost { id, from, to, why: Loss::Closed });
            return self.send_close(connection, to, from, CloseReason::Reset);
        }
        self.emit(sink, Event::Sent { id, from, to, wire: Wire::Connection, arrives: SimTime::NEVER, brief });
        match self.connections.get_mut(pair) {
            Some(state) if state.ends[side] == EndState::Opening => {}
            // Both ends connect at once. Replacing the peer's attempt would drop its messages, so that the later end always won
            // a race. As in TCP's simultaneous open (RFC 9293 §3.5), the two attempts become one connection.
            Some(state) if state.is_simultaneous_open(side, self.network.passes(from, to)) => {
                state.begin_handshake(side, self.now);
                self.send_syn(pair, side);
            }
            _ => self.open(pair, from, sink),
        }
        self.hold(pair, side, segment, sink);
    }

    pub(super) fn hold(&mut self, pair: Pair, side: usize, segment: Segment<S>, sink: &mut impl Sink<S>) {
        let (from, to) = (pair.machine(side), pair.machine(1 - side));
        let state = self.connections.get_mut(pair).expect("the connection was just opened");
        let connection = state.id;
        let direction = &mut state.directions[side];
        let id = segment.id;
        if direction.held.len() < limits::LANE {
            // Keep send order: a segment in flight when the link was cut is held later than segments sent after it.
            let position = direction.held.partition_point(|earlier| earlier.id < id);
            direction.held.insert(position, segment);
            return self.emit(sink, Event::Held { id, from, to });
        }
        // A connection never drops a segment from the middle of the stream, so an overflow resets it.
        self.note_overflow(from, limits::Buffer::Connection, sink);
        self.emit(sink, Event::Lost { id, from, to, why: Loss::Overflow });
        self.send_close(connection, from, to, CloseReason::Reset);
        self.discard_end(pair, side, sink);
        if self.machines[from.index()].status.has_process() {
            // Into the inbox only: the sender may be in the middle of a step.
            self.emit(sink, Event::Closed { machine: from, peer: to, reason: CloseReason::Reset });
            let closed = Input::Closed { peer: to, reason: CloseReason::Reset };
            let cause = self.last_event();
            self.machines[from.index()].inbox.push_back(InboxItem::Input(closed, cause));
        }
    }

    pub(super) fn open(&mut self, pair: Pair, from: MachineId, sink: &mut impl Sink<S>) {
        let id = self.next_connection;
        self.next_connection += 1;
        let mut connection = Connection::new(id, from, self.now);
        let side = pair.side(from);
        connection.begin_handshake(side, self.now);
        if let Some(old) = self.connections.get(pair) {
            connection.stale[1 - side] = old.ends[1 - side] != EndState::Closed || old.stale[1 - side];
        }
        let old = self.connections.insert(pair, connection);
        // Segments that the other end still held belong to the replaced connection.
        for segment in old.into_iter().flat_map(|old| old.directions).flat_map(|direction| direction.held) {
            let (from, to) = (pair.other(from), from);
            self.emit(sink, Event::Lost { id: segment.id, from, to, why: Loss::Closed });
        }
        self.send_syn(pair, side);
    }

    /// Sends the handshake, retrying on loss until the connection timeout.
    fn send_syn(&mut self, pair: Pair, side: usize) {
        let (from, to) = (pair.machine(side), pair.machine(1 - side));
        let state = self.connections.get(pair).expect("the connecting side has a connection");
        let began = state.directions[side].stalled_since.unwrap_or(state.opened_at);
        let (connection, deadline) = (state.id, began.after(self.stall_timeout_us(from)));
        match self.segment_latency(from, to) {
            Some(duration_us) if self.now.after(duration_us) < deadline => {
                self.queue.push(self.now.after(duration_us), Scheduled::Syn { connection, from, to });
            }
            _ => self.schedule_retransmit(pair, side),
        }
    }

    pub(super) fn syn_arrives(&mut self, id: u64, from: MachineId, to: MachineId, sink: &mut impl Sink<S>) {
        let pair = Pair::new(from, to);
        let (client_side, server_side) = (pair.side(from), pair.side(to));
        let state = self.connections.get(pair).filter(|connection| connection.id == id);
        if state.is_none_or(|connection| connection.ends[client_side] != EndState::Opening) {
            return;
        }
        let status = self.machines[to.index()].status;
        if !self.network.passes(from, to) || !status.has_os() {
            return self.schedule_retransmit(pair, client_side);
        }
        if !status.has_process() {
            return self.send_close(id, to, from, CloseReason::Refused);
        }
        let syn_ack_at = self.segment_latency(to, from).map(|duration_us| self.now.after(duration_us));
        let connection = self.connections.get_mut(pair).expect("the connection exists");
        let was_stale = std::mem::take(&mut connection.stale[server_side]);
        let before = std::mem::replace(&mut connection.ends[server_side], EndState::Open);
        if before == EndState::Opening {
            connection.directions[server_side].reset_backoff();
        }
        match syn_ack_at {
            Some(arrives) => {
                // Later segments from this end must arrive after its SYN-ACK.
                connection.directions[server_side].last_arrival =
                    connection.directions[server_side].last_arrival.max(arrives);
                self.queue.push(arrives, Scheduled::SynAck { connection: id, from: to, to: from });
            }
            None => self.schedule_retransmit(pair, client_side),
        }
        if was_stale {
            self.notify_closed(to, from, CloseReason::Reset, sink);
        }
        if before != EndState::Open {
            self.notify_opened(to, from, sink);
        }
        if before == EndState::Opening {
            self.send_held(pair, server_side, sink);
        }
    }

    pub(super) fn syn_ack_arrives(&mut self, id: u64, from: MachineId, to: MachineId, sink: &mut impl Sink<S>) {
        let pair = Pair::new(from, to);
        let side = pair.side(to);
        let Some(connection) = self.connections.get_mut(pair).filter(|connection| connection.id == id) else { return };
        if connection.ends[side] != EndState::Opening {
            return;
        }
        if !self.network.passes(from, to) || !self.machines[to.index()].status.has_os() {
            return self.schedule_retransmit(pair, side);
        }
        connection.ends[side] = EndState::Open;
        connection.stale[side] = false;
        connection.directions[side].reset_backoff();
        self.notify_opened(to, from, sink);
        self.send_held(pair, side, sink);
    }

    /// Retransmits the segments held in one direction, or keeps holding them.
    ///
    /// All go together with the first. Segments sent after a lost one have already reached the receiver's buffer, or the first
    /// acknowledgement reveals their loss (RFC 2018), so they need no timeout of their own. Segments for which the receiver's inbox
    /// has no room stay with the sender, as with TCP's receive window.
    fn send_held(&mut self, pair: Pair, side: usize, sink: &mut impl Sink<S>) {
        let (from, to) = (pair.machine(side), pair.machine(1 - side));
        let Some(connection) = self.connections.get(pair).filter(|state| state.ends[side] == EndState::Open) else {
            return;
        };
        let id = connection.id;
        if connection.directions[side].held.is_empty() {
            return;
        }
        let mut first_latency_us =
            if self.machines[to.index()].status.has_os() { self.segment_latency(from, to) } else { None };
        let timeout_us = self.stall_timeout_us(from);
        let direction = &mut self.connections.get_mut(pair).expect("the connection exists").directions[side];
        if first_latency_us.is_none() {
            if direction.stalled_since.is_some_and(|since| self.now.since(since) >= timeout_us) {
                return self.close_end(id, to, from, CloseReason::TimedOut, sink);
            }
            return self.schedule_retransmit(pair, side);
        }
        direction.reset_backoff();
        let window = self.machines[to.index()].inbox_room().min(direction.held.len());
        let stays_stalled = window < direction.held.len();
        let sent: VecDeque<_> =
            if stays_stalled { direction.held.drain(..window).collect() } else { std::mem::take(&mut direction.held) };
        for segment in sent {
            let duration_us = first_latency_us.take().or_else(|| self.segment_latency(from, to)).unwrap_or(0);
            let direction = &mut self.connections.get_mut(pair).expect("the connection exists").directions[side];
            let arrives = self.now.after(duration_us).max(direction.last_arrival);
            direction.last_arrival = arrives;
            self.emit(sink, Event::Resent { id: segment.id, from, to, arrives });
            self.queue.push(arrives, Scheduled::Segment { connection: id, from, to, segment });
        }
        if stays_stalled {
            self.schedule_retransmit(pair, side);
        }
    }

    /// Returns the time after which a machine gives up a stalled connection.
    fn stall_timeout_us(&self, machine: MachineId) -> Micros {
        self.connection_timeout_us.max(S::connect_timeout_us(&self.config, machine).unwrap_or(0))
    }

    /// Returns the latency of a segment sent now, or `None` if it is lost or would exceed the connection timeout.
    fn segment_latency(&mut self, from: MachineId, to: MachineId) -> Option<Micros> {
        self.network.transmit(from, to).filter(|duration_us| *duration_us < self.connection_timeout_us)
    }

    /// Schedules a retransmission in one direction, with exponential backoff.
    #[cold]
    pub(super) fn schedule_retransmit(&mut self, pair: Pair, side: usize) {
        let (from, to) = (pair.machine(side), pair.machine(1 - side));
        let timeout_us = self.stall_timeout_us(from);
        let state = self.connections.get_mut(pair).expect("a retransmission belongs to a connection");
        let connection = state.id;
        let direction = &mut state.directions[side];
        let since = *direction.stalled_since.get_or_insert(self.now);
        let pause_us = direction.backoff_us;
        direction.backoff_us = (pause_us * 2).min(limits::RETRANSMIT_MAX_US);
        let retry_at = self.now.after(pause_us).min(since.after(timeout_us));
        // Wait for the segments in flight, so that they keep their order.
        let retry_at = retry_at.max(direction.last_arrival).max(self.now);
        self.queue.push(retry_at, Scheduled::Retransmit { connection, from, to });
    }

    pub(super) fn segment_arrives(
        &mut self,
        id: u64,
        from: MachineId,
        to: MachineId,
        segment: Segment<S>,
        sink: &mut impl Sink<S>,
    ) {
        let pair = Pair::new(from, to);
        let side = pair.side(from);
        let Some(connection) = self.connections.get(pair).filter(|connection| connection.id == id) else {
            // One end has opened a new connection, so segments in flight on the old one are lost.
            return self.emit(sink, Event::Lost { id: segment.id, from, to, why: Loss::Closed });
        };
        let receiver = &self.machines[to.index()];
        let direction = &connection.directions[side];
        let unreachable = direction.held.front().is_some_and(|earlier| earlier.id < segment.id)
            || connection.ends[1 - side] == EndState::Opening
            || !self.network.passes(from, to)
            || !receiver.status.has_os()
            || receiver.is_full();
        if unreachable && connection.ends[side] == EndState::Open {
            if direction.stalled_since.is_none() {
                self.schedule_retransmit(pair, side);
            }
            return self.hold(pair, side, segment, sink);
        }
        if unreachable {
            // The sending end is closed and cannot retransmit.
            return self.emit(sink, Event::Lost { id: segment.id, from, to, why: Loss::Closed });
        }
        if connection.ends[1 - side] != EndState::Open {
            self.emit(sink, Event::Lost { id: segment.id, from, to, why: Loss::Closed });
            return self.send_close(id, to, from, CloseReason::Reset);
        }
        self.emit_inline(sink, Event::Arrived { id: segment.id, from, to, brief: segment.brief });
        let weighs = S::weighs(&segment.body);
        let input = Input::Message { from, wire: Wire::Connection, body: segment.body };
        if weighs {
            self.deliver(to, input, sink);
        } else {
            self.serve_in_parallel(to, input, sink);
        }
    }

    /// Delays a message by its service time without occupying the machine, then delivers it.
    fn serve_in_parallel(&mut self, to: MachineId, input: Input<S>, sink: &mut impl Sink<S>) {
        let machine = &mut self.machines[to.index()];
        let duration_us = machine.cost_us(&input);
        match input {
            Input::Message { from, body, .. } if duration_us > 0 => {
                machine.parallel_messages += 1;
                let incarnation = machine.incarnation;
                let cause = self.last_event();
                self.queue.push(
                    self.now.after(duration_us),
                    Scheduled::ParallelServiceEnds { from, to, incarnation, body, cause },
                );
            }
            input => self.deliver(to, input, sink),
        }
    }

    /// Delivers or queues a message that `serve_in_parallel` delayed.
    pub(super) fn parallel_service_ends(
        &mut self,
        (from, to): (MachineId, MachineId),
        incarnation: u32,
        body: S::Message,
        cause: u64,
        sink: &mut impl Sink<S>,
    ) {
        let machine = &mut self.machines[to.index()];
        if machine.incarnation == incarnation {
            machine.parallel_messages -= 1;
            self.deliver_with_cause(to, Input::Message { from, wire: Wire::Connection, body }, cause, sink);
        }
    }

    #[cold]
    pub(super) fn retransmit(&mut self, id: u64, from: MachineId, to: MachineId, sink: &mut impl Sink<S>) {
        let pair = Pair::new(from, to);
        let side = pair.side(from);
        let Some(connection) = self.connections.get(pair).filter(|connection| connection.id == id) else { return };
        let Some(since) = connection.directions[side].stalled_since else { return };
        match connection.ends[side] {
            EndState::Open => self.send_held(pair, side, sink),
            EndState::Opening if self.now.since(since) < self.stall_timeout_us(from) => self.send_syn(pair, side),
            EndState::Opening => self.close_end(id, to, from, CloseReason::TimedOut, sink),
            EndState::Closed => {}
        }
    }

    /// Closes one end. The peer is notified after the segments already in flight.
    #[cold]
    pub(super) fn close(&mut self, machine: MachineId, peer: MachineId, sink: &mut impl Sink<S>) {
        let pair = Pair::new(machine, peer);
        let side = pair.side(machine);
        if let Some(connection) = self.connections.get(pair).filter(|c| c.ends[side] != EndState::Closed) {
            let id = connection.id;
            self.send_close(id, machine, peer, CloseReason::Reset);
            self.discard_end(pair, side, sink);
        }
    }

    #[cold]
    pub(super) fn time_out_if_stalled(&mut self, machine: MachineId, peer: MachineId) {
        let pair = Pair::new(machine, peer);
        let is_stalled = |state: &&Connection<S>| state.directions[pair.side(machine)].stalled_since.is_some();
        if let Some(connection) = self.connections.get(pair).filter(is_stalled).map(|state| state.id) {
            self.queue
                .push(self.now, Scheduled::Close { connection, peer, to: machine, reason: CloseReason::TimedOut });
        }
    }

    /// Closes a machine's established connections as refused. One that still holds an undelivered response is left out:
    /// the peer would conclude that the request was never executed.
    #[cold]
    pub(super) fn refuse_connections(&mut self, machine: MachineId, sink: &mut impl Sink<S>) {
        for (pair, id) in self.connections_of(machine) {
            let side = pair.side(machine);
            let is_flushed =
                |state: &Connection<S>| state.ends[side] == EndState::Open && state.directions[side].held.is_empty();
            if self.connections.get(pair).is_some_and(is_flushed) {
                self.send_close(id, machine, pair.other(machine), CloseReason::Refused);
                self.discard_end(pair, side, sink);
            }
        }
    }

    /// `from`'s operating system sends `to` a close notification, if the network allows.
    pub(super) fn send_close(&mut self, connection: u64, from: MachineId, to: MachineId, reason: CloseReason) {
        if !self.network.passes(from, to) || !self.machines[from.index()].status.has_os() {
            return self.close_is_lost(connection, from, to, reason);
        }
        let Delivery::Arrives(duration_us) = self.network.draw(from, to) else {
            let retry_at = self.now.after(limits::RETRANSMIT_FIRST_US);
            return self.queue.push(retry_at, Scheduled::CloseRetransmit { connection, from, to, reason });
        };
        let pair = Pair::new(from, to);
        let mut at = self.now.after(duration_us);
        if let Some(state) = self.connections.get_mut(pair).filter(|state| state.id == connection) {
            let side = pair.side(from);
            at = at.max(state.directions[side].last_arrival);
            if reason == CloseReason::Refused && state.ends[side] == EndState::Open {
                // Segments still in flight will each be answered with a reset, which must not overtake the refusal.
                state.directions[side].last_arrival = at;
            }
        }
        self.queue.push(at, Scheduled::Close { connection, peer: from, to, reason });
    }

    /// Repeats a handshake whose refusal doesn't arrive. Nothing else would end that attempt.
    #[cold]
    fn close_is_lost(&mut self, id: u64, from: MachineId, to: MachineId, reason: CloseReason) {
        let pair = Pair::new(from, to);
        let is_opening = |state: &Connection<S>| state.id == id && state.ends[pair.side(to)] == EndState::Opening;
        if reason == CloseReason::Refused && self.connections.get(pair).is_some_and(is_opening) {
            self.schedule_retransmit(pair, pair.side(to));
        }
    }

    /// Closes `to`'s end of its connection with `peer`, after a notification or a timeout.
    #[cold]
    pub(super) fn close_end(
        &mut self,
        id: u64,
        peer: MachineId,
        to: MachineId,
        reason: CloseReason,
        sink: &mut impl Sink<S>,
    ) {
        let pair = Pair::new(peer, to);
        let side = pair.side(to);
        let Some(connection) = self.connections.get_mut(pair).filter(|connection| connection.id == id) else { return };
        if reason != CloseReason::TimedOut && !self.network.passes(peer, to) {
            return self.close_is_lost(id, peer, to, reason);
        }
        if std::mem::take(&mut connection.stale[side]) {
            return self.notify_closed(to, peer, reason, sink);
        }
        if connection.ends[side] != EndState::Closed {
            self.discard_end(pair, side, sink);
            self.notify_closed(to, peer, reason, sink);
        }
    }

    /// Discards one end's connection state and its held segments.
    pub(super) fn discard_end(&mut self, pair: Pair, side: usize, sink: &mut impl Sink<S>) {
        let (from, to) = (pair.machine(side), pair.machine(1 - side));
        let Some(connection) = self.connections.get_mut(pair) else { return };
        connection.ends[side] = EndState::Closed;
        connection.stale[side] = false;
        connection.directions[side].stalled_since = None;
        let lost: VecDeque<_> = std::mem::take(&mut connection.directions[side].held);
        if connection.ends == [EndState::Closed; 2] && connection.stale == [false; 2] {
            self.connections.remove(pair);
        }
        for segment in lost {
            self.emit(sink, Event::Lost { id: segment.id, from, to, why: Loss::Closed });
        }
    }

    pub(super) fn notify_opened(&mut self, machine: MachineId, peer: MachineId, sink: &mut impl Sink<S>) {
        self.emit(sink, Event::Opened { machine, peer });
        self.deliver(machine, Input::Opened { peer }, sink);
    }

    pub(super) fn notify_closed(
        &mut self,
        machine: MachineId,
        peer: MachineId,
        reason: CloseReason,
        sink: &mut impl Sink<S>,
    ) {
        if self.machines[machine.index()].status.has_process() {
            self.emit(sink, Event::Closed { machine, peer, reason });
            self.deliver(machine, Input::Closed { peer, reason }, sink);
        }
    }
}
