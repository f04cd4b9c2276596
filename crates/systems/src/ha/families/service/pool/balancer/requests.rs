//! A request's way through a balancer: admission, attempts, timeouts and retries.
//!
//! The balancer's guard sees each request once, however often it is retried.

use ha_lab_sim::{CloseReason, LocalTime, MachineId, Micros, Outbox};

use super::super::config::{BalancerProduct, Retries};
use super::super::strategy::attempt_rng;
use super::Balancer;
use crate::ha::limits::{FORWARDED, Limit};
use crate::ha::message::{Answer, Message, OpKind, RequestId, Timer};
use crate::ha::note::Note;
use crate::ha::parts::caller::Call;
use crate::ha::parts::link::{Link, confirm_refusal};
use crate::ha::products::haproxy;
use crate::ha::protection::has_passed;
use crate::ha::service::{CallResult, Failure};
use crate::ha::system::Ha;

/// A request in flight.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Forwarded {
    pub client: MachineId,
    pub call: Call,
    /// The worker of the latest attempt, or of the retry that waits for its delay.
    at: u8,
    /// When the latest attempt was sent. `None` while the request waits at the bulkhead or for its retry delay.
    sent: Option<LocalTime>,
    /// Attempts so far.
    pub tries: u8,
    /// The attempt numbers that the guard has reserved for the request.
    attempt_numbers: u8,
    /// Bit *i*: the request has been tried at worker *i*.
    pub tried: u16,
    /// Whether an attempt may have taken effect.
    unknown: bool,
    /// Whether the attempt's timer is set to the connect timeout.
    is_connecting: bool,
    /// The answer with which the attempt ends at its connect timeout, since its connection has timed out.
    unreachable: Option<Answer>,
    /// When the client gives up and closes its connection, if the balancer reacts to that.
    client_leaves: Option<LocalTime>,
    /// Whether the attempt's timer is set to that time, because it comes before the timeout.
    outlasts_client: bool,
    /// Whether the next attempt has waited for [`Balancer::travel_us`].
    has_travelled: bool,
    /// The connection's state when the request was sent.
    link: Link,
}

impl Forwarded {
    /// Whether the request is waiting for a response from this worker.
    fn is_at(&self, worker: usize) -> bool {
        self.sent.is_some() && usize::from(self.at) == worker
    }

    fn answer(&self, answer: Answer, out: &mut Outbox<Ha>) {
        let Call { id, attempt, .. } = self.call;
        out.stream(self.client, Message::Response { id, attempt, answer, epoch: 0 });
    }
}

impl Balancer {
    pub(super) fn request(&mut self, now: LocalTime, client: MachineId, call: Call, out: &mut Outbox<Ha>) {
        self.guard.deposit(call.id.is_probe, out);
        let link = Link::default();
        // A request has no connection of its own here, so the client's timeout stands in for its closing.
        let is_nginx = self.options.product == Some(BalancerProduct::Nginx);
        let forwarded = Forwarded {
            client,
            call,
            at: 0,
            sent: None,
            tries: 0,
            attempt_numbers: self.guard.attempt_numbers(),
            tried: 0,
            unknown: false,
            is_connecting: false,
            unreachable: None,
            client_leaves: is_nginx.then(|| now.after(self.config.clients.timeout_us)),
            outlasts_client: false,
            has_travelled: false,
            link,
        };
        let slot = self.slots.free();
        if self.slots.count_like(call.id) == FORWARDED {
            out.note(Note::LimitReached(Limit::ForwardedRequests));
            return self.reject(&forwarded, Failure::QueueFull, out);
        }
        if let Err(why) = self.guard.enter(now, slot as u16, call.id.is_probe, call.deadline, out) {
            return self.reject(&forwarded, why, out);
        }
        self.slots.insert(slot, call.id, forwarded);
        if let Some(wait_us) = self.guard.wait_us(now, call.deadline) {
            out.set_timer(Timer::Upstream(slot as u16), wait_us, wait_us);
        }
    }

    fn reject(&self, forwarded: &Forwarded, why: Failure, out: &mut Outbox<Ha>) {
        self.reporter.rejected(forwarded.call.id, why, out);
        forwarded.answer(Answer::Failed, out);
    }

    /// Makes the first attempt of each request whose turn has come.
    pub(super) fn send_admitted(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        while let Some(&slot) = self.queue.front().filter(|_| !self.are_all_full()) {
            self.queue.pop_front();
            self.pick_and_send(now, slot, out);
        }
        while let Some(slot) = self.guard.next().map(usize::from) {
            match self.options.max_connections.filter(|limit| limit.wait_us > 0 && self.are_all_full()) {
                Some(limit) => {
                    self.queue.push_back(slot);
                    out.set_timer(Timer::Upstream(slot as u16), limit.wait_us, limit.wait_us);
                }
                None => self.pick_and_send(now, slot, out),
            }
        }
    }

    fn pick_and_send(&mut self, now: LocalTime, slot: usize, out: &mut Outbox<Ha>) {
        let Some(forwarded) = self.slots.get(slot).copied() else { return };
        if has_passed(forwarded.call.deadline, now) {
            return self.give_up(now, slot, Failure::DeadlinePassed, out);
        }
        let picked = self.pick(now, &forwarded);
        self.send(now, slot, picked, out);
    }

    /// Fails an admitted request without a further attempt.
    fn give_up(&mut self, now: LocalTime, slot: usize, why: Failure, out: &mut Outbox<Ha>) {
        if let Some(forwarded) = self.slots.get(slot).copied() {
            self.reporter.rejected(forwarded.call.id, why, out);
        }
        self.answer(now, slot, Answer::Failed, out);
    }

    /// Returns the number under which a request's latest attempt was sent. A data system must be able to tell all attempts apart.
    fn sent_attempt(&self, Forwarded { call, tries, attempt_numbers, .. }: &Forwarded) -> u8 {
        match self.config.service {
            Some(_) => call.attempt.wrapping_mul(*attempt_numbers).wrapping_add(tries - 1),
            None => call.attempt,
        }
    }

    fn send(&mut self, now: LocalTime, slot: usize, to: Option<u8>, out: &mut Outbox<Ha>) {
        let Some(mut forwarded) = self.slots.get(slot).copied() else { return };
        let Call { id, op, deadline, .. } = forwarded.call;
        let Some(to) = to else {
            if self.are_all_full() {
                return self.give_up(now, slot, Failure::BulkheadFull, out);
            }
            // No worker is available, so fail at once, as HAProxy does with a 503.
            if !std::mem::replace(&mut self.no_worker_available, true) {
                out.note(Note::NobodyIn);
            }
            return self.give_up(now, slot, Failure::NoBackend, out);
        };
        self.no_worker_available = false;
        let index = usize::from(to);
        if let Some(travel_us) = self.travel_us(forwarded.client, index).filter(|_| !forwarded.has_travelled) {
            self.slots[slot] = Forwarded { at: to, has_travelled: true, ..forwarded };
            out.cancel_timer(Timer::Upstream(slot as u16));
            return out.set_timer(Timer::Retry(slot as u16), travel_us, travel_us);
        }
        forwarded.has_travelled = false;
        (forwarded.at, forwarded.sent, forwarded.link) = (to, Some(now), self.backends[index].link);
        forwarded.tries += 1;
        forwarded.tried |= 1 << to;
        let timeout_us = self.guard.timeout_us(now, deadline);
        let connect_us = self.options.connect_timeout_us.filter(|connect_us| *connect_us < timeout_us);
        let connect_us = connect_us.or(self.has_longer_connect_timeout(now, &forwarded).then_some(timeout_us));
        forwarded.is_connecting = connect_us.is_some();
        self.slots[slot] = forwarded;
        self.backends[index].active[usize::from(id.is_probe)] += 1;
        self.sending += u32::from(!id.is_probe);
        if !id.is_probe {
            self.begin_trial(now, index, out);
        }
        let (attempt, timer_us) = (self.sent_attempt(&forwarded), connect_us.unwrap_or(timeout_us));
        let deadline_us = deadline.map(|_| timeout_us);
        out.stream(self.nodes[index], Message::Request { id, attempt, op, epoch: 0, deadline_us });
        self.set_attempt_timer(now, slot, timer_us, out);
    }

    /// Returns the round trip between the zones of a client and a worker, if this is a global balancer in no zone. Its links have no
    /// latency for a distance, because that depends on the client, so each attempt waits for it here.
    fn travel_us(&self, client: MachineId, index: usize) -> Option<Micros> {
        let placement = self.config.placement.as_ref()?;
        if self.config.layout.service.ingress != Some(self.machine) || placement.zone(self.machine).is_some() {
            return None;
        }
        placement.latency_us(client, self.location(self.nodes[index])).filter(|us| *us > 0).map(|us| 2 * us)
    }

    /// Whether connecting may take longer than the response timeout, which a real product starts once it is connected.
    fn has_longer_connect_timeout(&self, now: LocalTime, forwarded: &Forwarded) -> bool {
        self.options.product.is_some()
            && forwarded.call.deadline.is_none()
            && self.options.connect_timeout_us > Some(self.guard.timeout_us(now, None))
    }

    fn set_attempt_timer(&mut self, now: LocalTime, slot: usize, timeout_us: Micros, out: &mut Outbox<Ha>) {
        let Some(forwarded) = self.slots.get_mut(slot) else { return };
        let wait_us = forwarded.client_leaves.map_or(timeout_us, |leaves| leaves.since(now).min(timeout_us));
        forwarded.outlasts_client = wait_us < timeout_us;
        out.set_timer(Timer::Upstream(slot as u16), wait_us, wait_us);
    }

    pub(super) fn response(
        &mut self,
        now: LocalTime,
        from: MachineId,
        id: RequestId,
        attempt: u8,
        answer: Answer,
        out: &mut Outbox<Ha>,
    ) {
        let Some(index) = self.index_of(from) else { return };
        self.backends[index].link.responded();
        let is_match = |forwarded: &Forwarded| forwarded.is_at(index) && self.sent_attempt(forwarded) == attempt;
        // A response that arrives after its timeout is dropped.
        if let Some(slot) = self.slots.find(id, is_match) {
            let result = match answer {
                _ if answer.is_success() => CallResult::Served,
                Answer::Refused => CallResult::Failed(Failure::Refused),
                _ => CallResult::Failed(Failure::ErrorResponse),
            };
            self.attempt_ended(now, slot, answer, result, out);
        }
    }

    pub(super) fn timed_out(&mut self, now: LocalTime, slot: usize, out: &mut Outbox<Ha>) {
        let Some(forwarded) = self.slots.get(slot).copied() else { return };
        if let Some(position) = self.queue.iter().position(|queued| *queued == slot) {
            self.queue.remove(position);
            return self.give_up(now, slot, Failure::BulkheadFull, out);
        }
        if forwarded.tries == 0 {
            self.slots.remove(slot);
            self.guard.abandon(slot as u16, forwarded.call.id.is_probe);
            return self.reject(&forwarded, Failure::BulkheadFull, out);
        }
        let index = usize::from(forwarded.at);
        if let Some(answer) = forwarded.unreachable.filter(|_| !forwarded.outlasts_client) {
            let ends =
                forwarded.sent.zip(self.options.connect_timeout_us).map(|(sent, connect_us)| sent.after(connect_us));
            if let Some(ends) =
                ends.filter(|ends| *ends > now && self.options.product.is_some() && forwarded.call.deadline.is_none())
            {
                return self.set_attempt_timer(now, slot, ends.since(now), out);
            }
            return self.attempt_ended(now, slot, answer, CallResult::Failed(Failure::TimedOut), out);
        }
        if let Some(sent) = forwarded.sent.filter(|_| forwarded.is_connecting && !forwarded.outlasts_client) {
            // All requests share one connection. It stalls when a connection of the request's own would not open.
            out.time_out_if_stalled(self.nodes[index]);
            self.slots[slot] = Forwarded { is_connecting: false, ..forwarded };
            let left_us = self.guard.timeout_us(sent, forwarded.call.deadline).saturating_sub(now.since(sent));
            return self.set_attempt_timer(now, slot, left_us, out);
        }
        // A connection that has just proved not to be stalled stays open: the handshake of a new one would look like a stall.
        let is_reachable = !forwarded.outlasts_client && self.has_longer_connect_timeout(now, &forwarded);
        // If nothing has arrived on the connection since the request was sent, the worker may be dead.
        let link = &mut self.backends[index].link;
        if link.is_silent_since(forwarded.link) && !is_reachable {
            link.closed();
            out.close(self.nodes[index]);
        }
        if forwarded.outlasts_client {
            return self.client_left(now, slot, out);
        }
        // Only a balancer that retries by the kind of failure tells a connect timeout from a response timeout.
        let by_kind = self.options.retries.is_some_and(|retries| retries.only_failed_connections)
            || self.options.connect_timeout_us.is_some();
        let answer = if by_kind && link.never_connected(forwarded.link) { Answer::Refused } else { Answer::Unknown };
        self.attempt_ended(now, slot, answer, CallResult::Failed(Failure::TimedOut), out);
    }

    /// Drops a request whose client has given up, as nginx does (`proxy_ignore_client_abort off`). The request is not retried, and
    /// `ngx_http_upstream_finalize_request` doesn't count it as a failure of the worker.
    fn client_left(&mut self, now: LocalTime, slot: usize, out: &mut Outbox<Ha>) {
        let Some(forwarded) = self.slots.remove(slot) else { return };
        let (id, index) = (forwarded.call.id, usize::from(forwarded.at));
        self.release_worker(now, &forwarded, CallResult::Failed(Failure::TimedOut), out);
        if !id.is_probe {
            self.count_fail(now, index, false, out);
        }
        self.check_drained(index, out);
        self.guard.leave(now, id.is_probe, false, out);
    }

    /// Reports the end of an attempt, which is then no longer in flight at its worker.
    fn release_worker(&mut self, now: LocalTime, forwarded: &Forwarded, result: CallResult, out: &mut Outbox<Ha>) {
        let (id, index) = (forwarded.call.id, usize::from(forwarded.at));
        self.reporter.called(id, self.nodes[index], forwarded.sent.map_or(0, |sent| now.since(sent)), result, out);
        let active = &mut self.backends[index].active[usize::from(id.is_probe)];
        *active = active.saturating_sub(1);
    }

    pub(super) fn closed(&mut self, now: LocalTime, peer: MachineId, reason: CloseReason, out: &mut Outbox<Ha>) {
        let Some(index) = self.index_of(peer) else {
            // A client that has disconnected needs no response.
            return;
        };
        let refused = confirm_refusal(peer, reason, out);
        let link = self.backends[index].link;
        self.backends[index].link.closed();
        let connect_us = self.options.connect_timeout_us.filter(|_| reason == CloseReason::TimedOut);
        let is_unreachable = connect_us.is_some();
        let lost = if is_unreachable { Failure::TimedOut } else { Failure::ConnectionLost };
        let result = CallResult::Failed(if refused { Failure::Refused } else { lost });
        for slot in 0..self.slots.end() {
            if let Some(forwarded) = self.slots.get(slot).copied().filter(|forwarded| forwarded.is_at(index)) {
                // A write on an established connection may have arrived before it stalled.
                let had_no_effect = forwarded.call.op.kind == OpKind::Read || link.never_connected(forwarded.link);
                let is_refused = refused && link.refusal_covers(forwarded.link) || is_unreachable && had_no_effect;
                let answer = if is_refused { Answer::Refused } else { Answer::Unknown };
                let answer = forwarded.unreachable.unwrap_or(answer);
                // The shared connection times out with its oldest request. On its own, a later one would still be connecting.
                if forwarded.sent.zip(connect_us).is_some_and(|(sent, connect_us)| now.since(sent) < connect_us) {
                    self.slots[slot] = Forwarded { unreachable: Some(answer), ..forwarded };
                } else {
                    self.attempt_ended(now, slot, answer, result, out);
                }
            }
        }
    }

    /// Finishes an attempt by answering the client or retrying. [`Answer::Refused`] means any failed connection.
    fn attempt_ended(&mut self, now: LocalTime, slot: usize, answer: Answer, result: CallResult, out: &mut Outbox<Ha>) {
        let Some(forwarded) = self.slots.get_mut(slot) else { return };
        let Call { id, op, .. } = forwarded.call;
        forwarded.unknown |= answer == Answer::Unknown && op.kind != OpKind::Read;
        let forwarded = std::mem::replace(forwarded, Forwarded { sent: None, unreachable: None, ..*forwarded });
        let index = usize::from(forwarded.at);
        self.release_worker(now, &forwarded, result, out);
        let may_retry = !answer.is_success() && self.may_retry(now, &forwarded, answer, result);
        if !id.is_probe {
            self.record_result(index, answer.is_success(), out);
            // nginx counts an error response only if it goes on to another worker.
            let has_next = may_retry && (forwarded.tried.count_ones() as usize) < self.nodes.len();
            let is_passed_on = result == CallResult::Failed(Failure::ErrorResponse) && !has_next;
            self.count_fail(now, index, !answer.is_success() && !is_passed_on, out);
        }
        self.check_drained(index, out);
        match if may_retry { self.retry_target(now, &forwarded, out) } else { None } {
            Some(to) => self.retry(now, slot, to, result, out),
            None => self.answer(now, slot, answer, out),
        }
    }

    fn retry(&mut self, now: LocalTime, slot: usize, to: u8, result: CallResult, out: &mut Outbox<Ha>) {
        let is_haproxy = self.is_haproxy();
        let (Some(retries), Some(forwarded)) = (self.options.retries, self.slots.get_mut(slot)) else { return };
        let backoff_us = || {
            let Call { id, attempt, .. } = forwarded.call;
            let mut rng = attempt_rng(self.config.seed, id, attempt, 1 << 7 | u32::from(forwarded.tries));
            (retries.backoff_us > 0).then(|| self.guard.backoff_us(forwarded.tries, &mut rng))
        };
        let pause_us = match result {
            CallResult::Failed(why) if is_haproxy => {
                haproxy::turnaround_us(why, to == forwarded.at, self.options.connect_timeout_us)
            }
            _ => retries.same_worker_after_us,
        };
        let Some(delay_us) = pause_us.or_else(backoff_us) else {
            return self.send(now, slot, Some(to), out);
        };
        if has_passed(forwarded.call.deadline, now.after(delay_us)) {
            return self.answer(now, slot, Answer::Failed, out);
        }
        forwarded.at = to;
        out.cancel_timer(Timer::Upstream(slot as u16));
        out.set_timer(Timer::Retry(slot as u16), delay_us, delay_us);
    }

    /// Retries on the chosen worker even if health checks have since marked it down, like HAProxy. A draining worker is
    /// the exception, because the operator has been told that it gets no more requests.
    pub(super) fn retry_after_delay(&mut self, now: LocalTime, slot: usize, out: &mut Outbox<Ha>) {
        let Some(forwarded) = self.slots.get(slot).copied() else { return };
        if has_passed(forwarded.call.deadline, now) {
            return self.give_up(now, slot, Failure::DeadlinePassed, out);
        }
        let is_draining = self.backends[usize::from(forwarded.at)].draining;
        let to = if is_draining { self.pick(now, &forwarded) } else { Some(forwarded.at) };
        self.send(now, slot, to, out);
    }

    /// Picks a server as HAProxy's `option redispatch` does: any but the last one, unless that is the only one.
    fn redispatch(&mut self, now: LocalTime, forwarded: &Forwarded) -> Option<u8> {
        [1 << forwarded.at, 0].into_iter().find_map(|tried| self.pick(now, &Forwarded { tried, ..*forwarded }))
    }

    /// Whether the options allow a retry after this failure.
    fn may_retry(&self, now: LocalTime, forwarded: &Forwarded, answer: Answer, result: CallResult) -> bool {
        self.options.retries.is_some_and(|retries| {
            let is_excepted = match result {
                CallResult::Failed(why) if self.is_haproxy() => {
                    haproxy::is_excepted(retries, why, answer != Answer::Refused)
                }
                CallResult::Failed(why) => retries.excepts(why),
                _ => false,
            };
            !is_excepted
                && forwarded.tries <= retries.most.min(forwarded.attempt_numbers - 1)
                && (retries.writes || !forwarded.unknown)
                && (!retries.only_failed_connections || answer == Answer::Refused)
                && !has_passed(forwarded.call.deadline, now)
        })
    }

    /// Returns the worker on which to retry a failed request, if there is one and the budget allows it.
    fn retry_target(&mut self, now: LocalTime, forwarded: &Forwarded, out: &mut Outbox<Ha>) -> Option<u8> {
        let Retries { same_worker_after_us, .. } = self.options.retries?;
        let to = if same_worker_after_us.is_some() {
            forwarded.at
        } else if self.is_haproxy() {
            self.redispatch(now, forwarded)?
        } else {
            self.pick(now, forwarded)?
        };
        let is_probe = forwarded.call.id.is_probe;
        self.guard.grants_retry(is_probe, out).then(|| {
            self.retries += u32::from(!is_probe);
            to
        })
    }

    fn answer(&mut self, now: LocalTime, slot: usize, answer: Answer, out: &mut Outbox<Ha>) {
        let Some(forwarded) = self.slots.remove(slot) else { return };
        self.guard.leave(now, forwarded.call.id.is_probe, answer.is_success(), out);
        let answer = match answer {
            _ if answer.is_success() => answer,
            _ if forwarded.unknown => Answer::Unknown,
            // The client would take a refusal for the balancer's own, and switch balancers.
            Answer::Refused => Answer::Failed,
            _ => answer,
        };
        out.cancel_timer(Timer::Upstream(slot as u16));
        forwarded.answer(answer, out);
    }
}
