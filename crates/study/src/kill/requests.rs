//! Times the fault of a machine that holds no data, from the clients' probe requests alone.
//!
//! A request is *affected* if it fails, or takes [`SLOW_US`] longer than any before the fault. The incident is over after
//! [`QUIET_US`] without an affected request. Later ones don't count, such as nginx's single trial after each `fail_timeout`.

use std::collections::BTreeMap;

use ha_lab_engine::scenario::Run;
use ha_lab_sim::{Event, Micros, SimTime, Sink};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::note::{Note, Outcome};

use super::{CHECK_EVERY_US, FirstLimit, RECOVERY_TIMEOUT_US, Victim};

const SLOW_US: Micros = 500_000;
const QUIET_US: Micros = 1_000_000;
/// With infrequent probes, the quiet time is this many intervals, so that every backend gets some.
const QUIET_PROBES: u64 = 50;

/// Follows the probes, before and after the fault.
#[derive(Default)]
pub(super) struct RequestLog {
    /// When each unfinished request was sent, by its client group and ordinal.
    pending: BTreeMap<(u8, u32), Micros>,
    fault_at_us: Option<Micros>,
    slowest_before_us: Micros,
    /// When the last affected request was sent.
    last_affected_us: Micros,
    last_success_us: Micros,
    longest_gap_us: Micros,
}

impl RequestLog {
    /// Continues a run whose fault has just been injected. Returns how long a backend's requests were affected, or for another
    /// victim the longest time without a successful request. Returns `None` if the incident doesn't end.
    pub fn outage_us(
        mut self,
        run: &mut Run,
        victim: Victim,
        every_us: Micros,
        limit: &mut FirstLimit,
    ) -> Option<Micros> {
        let start_us = run.now().us();
        (self.fault_at_us, self.last_affected_us, self.last_success_us) = (Some(start_us), start_us, start_us);
        let quiet_us = QUIET_US.max(QUIET_PROBES * every_us);
        while run.now().us() < start_us + RECOVERY_TIMEOUT_US {
            let mut sink: &mut dyn Sink<Ha> = &mut (&mut self, &mut *limit);
            run.run_until(run.now().after(CHECK_EVERY_US), &mut sink);
            let oldest_us = self.pending.values().copied().filter(|sent_us| *sent_us >= start_us).min();
            if oldest_us.unwrap_or(run.now().us()) > self.last_affected_us + quiet_us {
                let affected_us = self.last_affected_us - start_us;
                return Some(if victim == Victim::Backend { affected_us } else { self.longest_gap_us });
            }
        }
        None
    }

    fn finished(&mut self, sent_us: Micros, now_us: Micros, is_done: bool) {
        let latency_us = now_us - sent_us;
        match self.fault_at_us {
            None if is_done => self.slowest_before_us = self.slowest_before_us.max(latency_us),
            Some(fault_at_us) if sent_us >= fault_at_us => {
                if !is_done || latency_us > self.slowest_before_us + SLOW_US {
                    self.last_affected_us = self.last_affected_us.max(sent_us);
                }
                if is_done {
                    self.longest_gap_us = self.longest_gap_us.max(now_us - self.last_success_us);
                    self.last_success_us = now_us;
                }
            }
            _ => {}
        }
    }
}

impl Sink<Ha> for RequestLog {
    fn event(&mut self, at: SimTime, _: u64, event: &Event<Ha>) {
        let Event::Note { note, .. } = event else { return };
        match *note {
            Note::Issued { id, .. } if id.is_probe => {
                self.pending.insert((id.client_group, id.ordinal), at.us());
            }
            Note::Finished { id, outcome, .. } if id.is_probe => {
                if let Some(sent_us) = self.pending.remove(&(id.client_group, id.ordinal)) {
                    self.finished(sent_us, at.us(), outcome == Outcome::Done);
                }
            }
            _ => {}
        }
    }
}
