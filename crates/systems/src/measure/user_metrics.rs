//! The metrics that people read. They come from the status, so that an outage has one length everywhere.

use ha_lab_sim::SimTime;

use super::metrics::mean;
use super::{
    Availability, Losses, MeansByRemedy, Metrics, MetricsRecorder, Remedy, ServiceIncident, TrafficBucket, Writes,
};

impl MetricsRecorder {
    /// Returns all metrics at `now`, which must not be before the last event.
    pub fn metrics(&self, now: SimTime) -> Metrics {
        let (metrics, Losses { lost, at_risk, conflicting }) = (self.strict_metrics(now), self.losses());
        Metrics { writes: Writes { lost, at_risk, conflicting, ..metrics.writes }, ..metrics }
    }

    /// Like [`metrics`](Self::metrics), but no write is at risk: those that the newest master lacks count as lost at once.
    /// Use it where a single number judges a system, as in a lesson's claim or a weak spot.
    pub fn strict_metrics(&self, now: SimTime) -> Metrics {
        let (mut metrics, time, incidents) =
            (self.counts(now), self.run_availability(now), self.measured_incidents(now));
        if let Some(cutoff) = &self.cutoff {
            (metrics.availability, metrics.probes, metrics.measured_until) =
                (cutoff.availability, cutoff.probes, Some(cutoff.until));
        }
        let (mut total_us, mut counts) = ([0; Remedy::ALL.len()], [0; Remedy::ALL.len()]);
        for incident in incidents.iter().filter(|incident| incident.ended.is_some()) {
            let remedy = self.remedy_of(incident) as usize;
            total_us[remedy] += incident.unavailable_us;
            counts[remedy] += 1;
        }
        let [failover_us, planned_us, repair_us, rerouting_us] =
            Remedy::ALL.map(|remedy| mean(total_us[remedy as usize], counts[remedy as usize]));
        Metrics {
            availability: Availability { time, ..metrics.availability },
            downtime_us: time.map_or(0, |time| time.all - time.good),
            achieved_recovery_us: incidents.iter().map(ServiceIncident::length_us).max(),
            incidents: incidents.last().map_or(0, |latest| latest.number),
            mttf_us: time.zip(incidents.last()).and_then(|(time, latest)| mean(time.good, latest.number)),
            mttr_us: mean(total_us.iter().sum(), counts.iter().sum()),
            mttr_by: MeansByRemedy { failover_us, planned_us, repair_us, rerouting_us },
            ..metrics
        }
    }

    /// Whether the measurement hadn't ended before this time.
    pub fn is_measured(&self, at: SimTime) -> bool {
        self.measured_until().is_none_or(|until| at <= until)
    }

    /// Returns the [expected traffic](Self::expected_traffic) up to the end of the measurement.
    pub fn measured_traffic(&self, now: SimTime) -> Vec<TrafficBucket> {
        let mut buckets = self.expected_traffic(now);
        buckets.retain(|bucket| self.is_measured(bucket.until));
        buckets
    }

    /// Returns how many of the users' requests weren't served within the client timeout.
    pub fn failed_requests(&self, now: SimTime) -> u64 {
        self.measured_traffic(now).iter().map(|bucket| bucket.failed_requests).sum()
    }

    /// Returns what ended an incident. Any other remedy says more than a repair.
    pub fn remedy_of(&self, incident: &ServiceIncident) -> Remedy {
        let (outages, failovers) = (self.outages(), self.failovers());
        let begun = &outages[..outages.partition_point(|outage| Some(outage.started) < incident.ended)];
        let own = begun.iter().rev().take_while(|outage| incident.includes(outage));
        let of_outages = own.filter_map(|outage| outage.remedy).filter(|remedy| *remedy != Remedy::Repair).min();
        // Without probes, there are no outages.
        let failover = failovers.get(failovers.partition_point(|failover| failover.at < incident.started));
        let of_failover = failover
            .filter(|failover| Some(failover.at) <= incident.ended && failover.from != Some(failover.to))
            .map(|failover| if failover.planned { Remedy::Planned } else { Remedy::Failover });
        of_outages.or(of_failover).unwrap_or(Remedy::Repair)
    }
}
