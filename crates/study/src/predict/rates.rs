//! The failure and repair rates of machines, derived from the scenario's random faults.

use ha_lab_engine::scenario::{Class, Distribution, RandomFaults, RandomKind, Scenario};
use ha_lab_theory::Share;
use ha_lab_theory::models::Succession;

use super::failover::Latencies;
use super::{HOUR_US, InSeries, Series, SystemPrediction, routers, solve_steady_state};

/// A billion hours, which is effectively never.
const NEVER_US: f64 = 1e9 * HOUR_US;

/// The MTTF and MTTR of a machine.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Rates {
    /// The mean time to failure.
    pub mttf_us: f64,
    /// The mean time to repair, including boot and process start.
    pub mttr_us: f64,
}

impl Rates {
    /// The rates of every machine unless the user or the scenario gives others. They are the calculator's defaults too.
    pub const DEFAULT: Self = Self { mttf_us: 1_000.0 * HOUR_US, mttr_us: 10.0 * HOUR_US };

    /// The rates of a machine that effectively never fails.
    pub const NEVER: Self = Self { mttf_us: NEVER_US, mttr_us: HOUR_US };

    /// Returns the rates of a class of machines, or `None` if it has no random faults.
    pub fn of(scenario: &Scenario, class: Class) -> Option<Self> {
        let mut per_us = 0.0;
        let mut down = 0.0;
        for faults in scenario.faults.random.iter().filter(|faults| faults.on == class || faults.on == Class::All) {
            let rates = Self::of_faults(scenario, faults);
            per_us += 1.0 / rates.mttf_us;
            down += rates.mttr_us / rates.mttf_us;
        }
        (per_us > 0.0).then(|| Self { mttf_us: 1.0 / per_us, mttr_us: down / per_us })
    }

    /// Returns the rates of a class of machines other than the nodes: the `assumed` ones, or else those of its random faults.
    pub(super) fn of_others(scenario: &Scenario, class: Class, assumed: Option<Self>) -> Option<Self> {
        assumed.or_else(|| Self::of(scenario, class))
    }

    /// Boot time is added to the repair time. The next failure is drawn from the end of the repair, so it can occur
    /// during boot and require another repair. The mean down time is then (MTTF + MTTR)·e^(boot/MTTF) − MTTF.
    fn of_faults(scenario: &Scenario, faults: &RandomFaults) -> Self {
        let machines = &scenario.machines;
        let startup_us = match faults.kind {
            RandomKind::ProcessCrash => machines.start_us,
            RandomKind::MachineCrash | RandomKind::PowerLoss => machines.boot_us + machines.start_us,
            RandomKind::Freeze => 0,
        } as f64;
        let (mttf_us, mttr_us) = (faults.mttf_us.max(1) as f64, faults.mttr_us.max(1) as f64);
        match faults.distribution {
            Distribution::Exponential => {
                // A machine that keeps failing during boot effectively never returns, but the chain needs a finite
                // repair time.
                let mttr_us = (mttf_us + mttr_us) * libm::exp(startup_us / mttf_us) - mttf_us;
                Self { mttf_us, mttr_us: mttr_us.min(NEVER_US) }
            }
            Distribution::Fixed => Self { mttf_us: (mttf_us - startup_us).max(1.0), mttr_us: mttr_us + startup_us },
        }
    }

    /// Returns the machine's availability.
    pub fn share(self) -> Share {
        Share::of_times(self.mttf_us, self.mttr_us)
    }

    /// Returns the rates of a part that has this MTTR and is down for this share of the time, or `None` if that is negligible.
    pub(crate) fn with_unavailability(self, down: f64) -> Option<Self> {
        let mttf_us = self.mttr_us * (1.0 - down) / down;
        (down > 0.0 && mttf_us < NEVER_US).then_some(Self { mttf_us, ..self })
    }

    /// Returns a base model of `nodes` nodes, in which any node can lead and write alone and failover is instant.
    pub(super) fn nodes(self, nodes: u32) -> Succession {
        Succession {
            nodes,
            choose: 1,
            write: 1,
            in_sync: false,
            steps_down: false,
            revives: false,
            mttf_hours: self.mttf_us / HOUR_US,
            mttr_hours: self.mttr_us / HOUR_US,
            takeover_seconds: 0.0,
            again_seconds: 0.0,
            rejoin_seconds: 0.0,
            stall: None,
        }
    }

    /// Returns a single machine as a component in series.
    pub(super) fn in_series(self, part: Series) -> InSeries {
        let share = self.share();
        InSeries { part, share, outages_per_hour: share.up * HOUR_US / self.mttf_us }
    }
}

/// Returns the shared storage as a component in series, if it fails.
pub(super) fn storage(scenario: &Scenario, assumed: Option<Rates>) -> Option<InSeries> {
    let rates = Rates::of_others(scenario, Class::Storage, assumed).filter(|_| scenario.layout().storage.is_some())?;
    Some(rates.in_series(Series::Storage))
}

/// Returns the proxies or balancers as a component in series, if they fail. A DNS server is left out, because clients keep
/// using the cached answer until it responds.
pub(super) fn router(scenario: &Scenario, assumed: Option<Rates>) -> Option<InSeries> {
    let routers = routers(scenario)?;
    let rates = Rates::of_others(scenario, routers.class(scenario), assumed)?;
    if routers.machines.len() == 1 {
        return Some(rates.in_series(Series::Router));
    }
    let redundant = Succession {
        takeover_seconds: routers.takeover_us / 1e6,
        again_seconds: 4.0 * Latencies::of(scenario).client_us / 1e6,
        ..rates.nodes(routers.machines.len() as u32)
    };
    let (share, outages_per_hour) = solve_steady_state(&redundant.chain());
    Some(InSeries { part: Series::Router, share, outages_per_hour })
}

impl SystemPrediction {
    /// Returns an outage's length in seconds as probes measure it, without the time that goes unnoticed.
    pub(super) fn observed_seconds(us: f64, unseen_us: f64) -> f64 {
        (us - unseen_us).max(1.0) / 1e6
    }
}
