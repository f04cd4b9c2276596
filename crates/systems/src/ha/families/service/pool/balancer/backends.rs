//! A balancer's management of its workers: health checks, ejection, panic mode, slow start and draining.

use ha_lab_sim::{LocalTime, MachineId, Outbox};

use super::super::health::{Checks, most_ejected};
use super::{Balancer, LOAD_SAMPLE_US};
use crate::ha::message::{Message, Timer};
use crate::ha::note::Note;
use crate::ha::pool::BalancerProduct;
use crate::ha::products::haproxy;
use crate::ha::system::Ha;

impl Balancer {
    pub(super) fn check(&mut self, index: usize, out: &mut Outbox<Ha>) {
        let Some(check) = self.options.check.filter(|_| !self.is_unlisted(index)) else { return };
        let round = self.backends[index].checks.begin();
        out.datagram(self.nodes[index], Message::Check { round, deep: check.deep });
        let timeout_us = if self.is_haproxy() {
            haproxy::check_connect_us(check.interval_us, check.timeout_us, self.options.connect_timeout_us)
        } else {
            check.timeout_us
        };
        out.set_timer(Timer::CheckTimeout(index as u8), timeout_us, timeout_us);
    }

    /// Checks every worker with the current options. Without checks, every worker counts as up.
    pub(super) fn restart_checks(&mut self, out: &mut Outbox<Ha>) {
        for index in 0..self.backends.len() {
            out.cancel_timer(Timer::Check(index as u8));
            self.check(index, out);
            if self.options.check.is_none() && !self.backends[index].checks.is_up() {
                self.backends[index].checks = Checks::default();
                out.note(Note::Health { node: self.nodes[index], up: true });
            }
        }
    }

    /// Handles the acceptance of a check's connection, which is all that a shallow check needs.
    pub(super) fn check_connected(&mut self, now: LocalTime, index: usize, round: u32, out: &mut Outbox<Ha>) {
        let checks = &mut self.backends[index].checks;
        let Some(check) = self.options.check.filter(|_| checks.awaits(round)) else { return };
        if check.deep {
            out.set_timer(Timer::CheckTimeout(index as u8), check.timeout_us, check.timeout_us);
        } else if checks.answered(round) {
            out.cancel_timer(Timer::CheckTimeout(index as u8));
            self.checked(now, index, true, out);
        }
    }

    pub(super) fn is_haproxy(&self) -> bool {
        self.options.product == Some(BalancerProduct::Haproxy)
    }

    /// Counts the result of a health check, and schedules the next one.
    pub(super) fn checked(&mut self, now: LocalTime, index: usize, healthy: bool, out: &mut Outbox<Ha>) {
        let Some(check) = self.options.check else { return };
        out.set_timer(Timer::Check(index as u8), check.interval_us, check.interval_us);
        if self.backends[index].checks.record(healthy, check) {
            out.note(Note::Health { node: self.nodes[index], up: healthy });
            if healthy {
                self.begin_slow_start(now, index);
            }
            self.update_panic_mode(out);
        }
    }

    /// Enters or leaves panic mode. With most workers out, the rest would collapse under the whole load, and with all
    /// out, the checks themselves may be at fault.
    pub(super) fn update_panic_mode(&mut self, out: &mut Outbox<Ha>) {
        let threshold = self.options.panic_permille as usize;
        let not_draining = || self.backends.iter().filter(|backend| !backend.draining);
        let panic_mode =
            not_draining().filter(|backend| backend.is_in()).count() * 1_000 < not_draining().count() * threshold;
        if std::mem::replace(&mut self.panic_mode, panic_mode) != panic_mode {
            out.note(Note::Panics { on: panic_mode });
        }
    }

    /// Records the result of a user request. Enough consecutive failures eject the worker, within the limit on
    /// ejections.
    pub(super) fn record_result(&mut self, index: usize, succeeded: bool, out: &mut Outbox<Ha>) {
        let Some(ejection) = self.options.ejection else { return };
        let ejected = self.backends.iter().filter(|backend| backend.outlier.is_out()).count();
        let has_room = ejected < most_ejected(self.backends.len(), ejection);
        if let Some((failures, for_us)) = self.backends[index].outlier.record(succeeded, has_room, ejection) {
            out.note(Note::Ejected { node: self.nodes[index], failures, for_us });
            out.set_timer(Timer::Ejection(index as u8), for_us, for_us);
            self.update_panic_mode(out);
        }
    }

    pub(super) fn ejection_over(&mut self, now: LocalTime, index: usize, out: &mut Outbox<Ha>) {
        let Some(ejection) = self.options.ejection else { return self.allow_trial(now, index, out) };
        if self.backends[index].outlier.period_ended() {
            out.note(Note::Reinstated { node: self.nodes[index] });
            self.begin_slow_start(now, index);
            self.update_panic_mode(out);
        }
        let probation = self.backends[index].outlier.pause_us(ejection);
        if probation > 0 {
            out.set_timer(Timer::Ejection(index as u8), probation, probation);
        }
    }

    /// Begins a returning worker's slow start.
    pub(super) fn begin_slow_start(&mut self, now: LocalTime, index: usize) {
        self.backends[index].warming_since = (self.options.slow_start_us > 0).then_some(now);
    }

    pub(super) fn drain(&mut self, node: MachineId, out: &mut Outbox<Ha>) {
        let Some(index) = self.index_of(node) else { return };
        if !std::mem::replace(&mut self.backends[index].draining, true) {
            out.note(Note::Draining { node });
            self.update_panic_mode(out);
            self.check_drained(index, out);
        }
    }

    pub(super) fn ready(&mut self, now: LocalTime, node: MachineId, out: &mut Outbox<Ha>) {
        let Some(index) = self.index_of(node) else { return };
        if std::mem::take(&mut self.backends[index].draining) {
            out.note(Note::Ready { node });
            self.update_panic_mode(out);
            self.begin_slow_start(now, index);
        }
    }

    pub(super) fn check_drained(&self, index: usize, out: &mut Outbox<Ha>) {
        if self.backends[index].draining && self.backends[index].active == [0, 0] && self.endpoints.is_none() {
            out.note(Note::Drained { node: self.nodes[index] });
        }
    }

    pub(super) fn sample_load(&mut self, out: &mut Outbox<Ha>) {
        self.sent.rotate_right(1);
        self.sent[0] = std::mem::take(&mut self.sending);
        out.set_timer(Timer::Tally, LOAD_SAMPLE_US, LOAD_SAMPLE_US);
    }
}
