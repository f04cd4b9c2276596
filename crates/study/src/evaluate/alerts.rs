//! Burn-rate alerts for an error budget, and when past outages would have triggered them.
//!
//! An alert fires while the budget burns too fast in both a long and a short window. The long window shows that the
//! problem is significant, and the short one that it is ongoing (*The Site Reliability Workbook*, ch. 5, “Multiwindow,
//! Multi-Burn-Rate Alerts”). Here every request fails during an outage; a partial failure would trigger the alert
//! later.

use ha_lab_theory::explore::Budget;

/// The Workbook's alerts: the fraction of the budget that may burn in the long window, that window in seconds, and
/// whether the alert pages. The short window is one twelfth of the long one.
const RECOMMENDED: [(f64, i64, bool); 3] = [(0.02, 3_600, true), (0.05, 6 * 3_600, true), (0.1, 3 * 86_400, false)];
const SHORT_WINDOW_DIVISOR: i64 = 12;

/// A burn-rate alert.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Alert {
    /// The fraction of the budget that has burned in the long window when the alert fires.
    pub share: f64,
    /// The long window, in seconds.
    pub long_s: i64,
    /// The short window, in seconds.
    pub short_s: i64,
    /// The burn rate at which the alert fires.
    pub burn: f64,
    /// Whether the alert pages the on-call engineer. Otherwise it opens a ticket.
    pub pages: bool,
    /// The seconds from the start of a total outage until the alert fires, with no earlier outage. `None` if it can
    /// never fire.
    pub after_s: Option<i64>,
}

impl Alert {
    /// Returns the recommended alerts for an objective.
    pub fn usual(budget: &Budget) -> Vec<Self> {
        let fits = |(_, long_s, _): &(f64, i64, bool)| *long_s as f64 <= budget.window_s;
        let alert = |(share, long_s, pages): (f64, i64, bool)| {
            let burn = share * budget.window_s / long_s as f64;
            let failing = burn * budget.allowed_share();
            let after_s = (failing <= 1.0).then(|| libm::ceil(failing * long_s as f64) as i64);
            Self { share, long_s, short_s: long_s / SHORT_WINDOW_DIVISOR, burn, pages, after_s }
        };
        RECOMMENDED.into_iter().filter(fits).map(alert).collect()
    }

    /// Returns the seconds from the start of outage `index` until the alert fires, or `None` if the outage ends first.
    ///
    /// The downtime in a sliding window never decreases during an outage, so bisection finds the time.
    pub(crate) fn fires(&self, outages: &OutageIntervals, index: usize) -> Option<i64> {
        // The threshold, as the fraction of a window that must be downtime.
        let share = self.after_s? as f64 / self.long_s as f64;
        let (from, to) = outages.0[index];
        let is_firing = |at: i64| {
            [self.long_s, self.short_s]
                .iter()
                .all(|window| outages.down_s(at - window, at) as f64 >= share * *window as f64)
        };
        if !is_firing(to) {
            return None;
        }
        let (mut quiet_at, mut firing_at) = (from - 1, to);
        while firing_at - quiet_at > 1 {
            let middle = i64::midpoint(quiet_at, firing_at);
            *if is_firing(middle) { &mut firing_at } else { &mut quiet_at } = middle;
        }
        Some((firing_at - from).max(0))
    }
}

/// The start and end times of outages, sorted and disjoint.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct OutageIntervals(pub Vec<(i64, i64)>);

impl OutageIntervals {
    /// Returns the seconds of downtime between two times.
    pub fn down_s(&self, from: i64, to: i64) -> i64 {
        let first = self.0.partition_point(|outage| outage.1 <= from);
        let inside = self.0[first..].iter().take_while(|outage| outage.0 < to);
        inside.map(|outage| outage.1.min(to) - outage.0.max(from)).sum()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MONTH: Budget = Budget { objective: 0.999, window_s: 30.0 * 86_400.0 };

    #[test]
    fn alerts_for_three_nines_match_the_sre_workbook() {
        let rates: Vec<_> = Alert::usual(&MONTH).iter().map(|alert| (alert.burn * 10.0).round()).collect();
        assert_eq!(rates, [144.0, 60.0, 10.0]);
        let after: Vec<_> = Alert::usual(&MONTH).iter().map(|alert| alert.after_s).collect();
        assert_eq!(after, [Some(52), Some(130), Some(260)]);
    }

    #[test]
    fn a_loose_objective_has_alerts_that_cannot_fire() {
        let alerts = Alert::usual(&Budget { objective: 0.9, ..MONTH });
        assert_eq!(alerts[0].after_s, None, "14.4 times 10 % is more than 100 %");
        assert!(alerts[1].after_s.is_some());
    }

    #[test]
    fn an_alert_fires_sooner_after_a_recent_outage() {
        let hour = Alert::usual(&MONTH)[0];
        let alone = OutageIntervals(vec![(10_000, 10_600)]);
        assert_eq!(hour.fires(&alone, 0), Some(52));
        let second = OutageIntervals(vec![(8_000, 8_600), (10_000, 10_600)]);
        assert_eq!(
            hour.fires(&second, 1),
            Some(5),
            "the long window is full already; the short one needs some seconds"
        );
        assert_eq!(hour.fires(&OutageIntervals(vec![(0, 30)]), 0), None, "the outage ends before the alert fires");
    }
}
