//! A voter grants the master's lease. The leases of a manager ensemble are the claims of `manager/registry`.

use super::config::{Config, Lease};
use super::voter::Voter;
use crate::sim::{LocalTime, Micros};

impl Voter {
    /// How long somebody may still believe in a lease that it granted, on its own clock.
    pub fn lease_left_us(&self, now: LocalTime) -> Micros {
        self.granted_until.since(now)
    }

    /// Grants, or renews, the lease of the master of `epoch`: counted from now on its own clock, with the drift
    /// bound on top. Not while the lease of another may still run: so no two of them ever do, however it was
    /// decided who is master.
    pub fn grant_lease(&mut self, config: &Config, now: LocalTime, epoch: u32) -> bool {
        let Some(lease) = config.nodes.fencing.lease else { return true };
        if self.granted_epoch != epoch && self.lease_left_us(now) > 0 {
            return false;
        }
        self.granted_epoch = epoch;
        self.granted_until = self.granted_until.max(now.after(lease.granted_us()));
        true
    }

    /// It does not know what lease it granted before it went down: as if it had just granted one to somebody.
    pub fn forget_grant(&mut self, config: &Config, now: LocalTime) {
        if let Some(lease) = config.nodes.fencing.lease {
            self.granted_until = now.after(lease.granted_us());
        }
    }
}

impl Lease {
    /// What the granter waits: the length with the drift bound on top.
    pub fn granted_us(self) -> Micros {
        self.stretched_us(self.length_us)
    }

    /// A length of time measured on another clock: with the drift bound on top, and what clocks that tick in
    /// microseconds round off.
    pub fn stretched_us(self, us: Micros) -> Micros {
        us + (us * u64::from(self.drift_ppm)).div_ceil(1_000_000) + 2
    }
}
