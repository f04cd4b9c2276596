//! How a voter grants the master's lease. For the leases of a manager ensemble, see `manager/registry`.

use ha_lab_sim::{LocalTime, Micros};

use crate::ha::config::{Config, Lease};
use crate::ha::parts::voter::Voter;

impl Voter {
    /// Returns how long a lease that this voter granted may still be valid, by its own clock.
    pub fn lease_left_us(&self, now: LocalTime) -> Micros {
        self.granted_until.since(now)
    }

    /// Grants or renews the lease of the master of `epoch`, from now by the local clock plus the drift bound. Refuses
    /// while another master's lease may still be valid, so that two leases never overlap, however the masters were
    /// chosen.
    pub(crate) fn grant_lease(&mut self, config: &Config, now: LocalTime, epoch: u32) -> bool {
        let Some(lease) = config.nodes.fencing.lease else { return true };
        if self.granted_epoch != epoch && self.lease_left_us(now) > 0 {
            return false;
        }
        self.granted_epoch = epoch;
        self.granted_until = self.granted_until.max(now.after(lease.granted_us()));
        true
    }

    /// Assumes that a lease has just been granted, because a restarted voter doesn't know what it granted before.
    pub(crate) fn forget_grant(&mut self, config: &Config, now: LocalTime) {
        if let Some(lease) = config.nodes.fencing.lease {
            self.granted_until = now.after(lease.granted_us());
        }
    }
}

impl Lease {
    /// Returns how long the granter waits: the lease's length plus the drift bound.
    pub fn granted_us(self) -> Micros {
        self.stretched_us(self.length_us)
    }

    /// Extends a duration measured on another clock by the drift bound and the rounding error of microsecond clocks.
    pub(crate) fn stretched_us(self, us: Micros) -> Micros {
        us + (us * u64::from(self.drift_ppm)).div_ceil(1_000_000) + 2
    }
}
