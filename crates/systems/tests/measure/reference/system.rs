//! The reference implementation of the metrics across all shards.

use ha_lab_sim::{Event, SimTime};

use super::{Reference, Span, boundaries, concerns, covers};
use ha_lab_systems::ha::message::OpKind;
use ha_lab_systems::ha::note::Outcome;
use ha_lab_systems::ha::{Config, Ha};
use ha_lab_systems::measure::Responses;
use ha_lab_systems::measure::{Availability, Metrics, ProbeMetrics, Reads, Response, Share, Writes};

/// Rounds a time to its bucket in the recorder's histogram.
fn bucket_of(us: u64) -> u64 {
    let mut histogram = Responses::default();
    histogram.add(us);
    histogram.percentiles().expect("the histogram has a sample").median_us
}

/// The events of each shard, from which the system's metrics are computed.
pub struct System<'a> {
    config: &'a Config,
    now: SimTime,
    /// The events of each shard.
    events: Vec<Vec<(SimTime, Event<Ha>)>>,
}

impl<'a> System<'a> {
    pub fn new(config: &'a Config, events: &[(SimTime, Event<Ha>)], now: SimTime) -> Self {
        let events_of = |shard| events.iter().filter(|(_, event)| concerns(config, shard, event)).copied().collect();
        Self { config, now, events: (0..config.shards()).map(events_of).collect() }
    }

    fn shards(&self) -> Vec<Reference<'_>> {
        (0..).zip(&self.events).map(|(shard, events)| Reference::new(self.config, shard, events, self.now)).collect()
    }

    fn measures_writes(&self) -> bool {
        self.config.clients.read_permille < 1000
    }

    fn horizon(&self) -> SimTime {
        self.shards().iter().map(Reference::horizon).min().unwrap()
    }

    /// Returns all outages with their shards, ordered by start time.
    pub fn outages(&self) -> Vec<(SimTime, u8, Option<SimTime>)> {
        let horizon = self.horizon();
        let mut outages = Vec::new();
        for reference in self.shards() {
            outages.extend(
                reference
                    .outages(self.measures_writes(), horizon)
                    .into_iter()
                    .map(|(from, to)| (from, reference.shard, to)),
            );
        }
        outages.sort();
        outages
    }

    /// Returns how long any shard was down, and how long some client groups or shards were down but not all shards.
    fn any_and_partial_us(&self) -> (u64, u64) {
        let horizon = self.horizon();
        let shards = self.shards();
        let client_groups: Vec<Span> =
            shards.iter().flat_map(|reference| reference.sites_down(self.measures_writes(), horizon)).collect();
        let outages: Vec<Vec<Span>> =
            shards.iter().map(|reference| reference.outages(self.measures_writes(), horizon)).collect();
        let (mut any_us, mut partial_us) = (0, 0);
        for pair in boundaries(client_groups.iter().chain(outages.iter().flatten()), self.now).windows(2) {
            let down = outages.iter().filter(|spans| spans.iter().any(|span| covers(span, pair))).count();
            let is_degraded = client_groups.iter().any(|span| covers(span, pair));
            let passed = pair[1].since(pair[0]);
            any_us += if down > 0 { passed } else { 0 };
            partial_us += if is_degraded && down < shards.len() { passed } else { 0 };
        }
        (any_us, partial_us)
    }

    /// Returns all metrics except the mean time to detect.
    pub fn metrics(&self) -> Metrics {
        let shards = self.shards();
        let horizon = self.horizon();
        let (count, now) = (shards.len() as u64, self.now);
        let us = |span: &Span| span.1.unwrap_or(now).since(span.0);
        let outages: Vec<Span> =
            shards.iter().flat_map(|reference| reference.outages(self.measures_writes(), horizon)).collect();
        let down_us: u64 = outages.iter().map(us).sum();
        let down_reads_us: u64 =
            shards.iter().flat_map(|reference| reference.outages(false, horizon)).map(|span| us(&span)).sum();
        let closed: Vec<u64> = outages.iter().filter(|(_, to)| to.is_some()).map(us).collect();
        let failures = outages.len() as u64;
        let finished: Vec<_> = shards.iter().flat_map(Reference::finished).collect();
        let share = |select: &dyn Fn(OpKind) -> bool| {
            let all = finished.iter().filter(|(_, _, kind, ..)| select(*kind));
            let good = all.clone().filter(|(_, _, _, _, outcome, _)| *outcome == Outcome::Done).count();
            Share::of(good as u64, all.count() as u64)
        };
        let (any_down_us, partial_us) = self.any_and_partial_us();
        let splits: Vec<(u32, u64)> = shards.iter().map(Reference::split_brains).collect();
        let written: Vec<Writes> = shards.iter().map(Reference::writes).collect();
        let read: Vec<Reads> = shards.iter().map(Reference::reads).collect();
        let writes = |select: fn(&Writes) -> u64| written.iter().map(select).sum();
        let reads = |select: fn(&Reads) -> u64| read.iter().map(select).sum();
        let response = |reads: bool| {
            let mut all: Vec<u64> = shards.iter().flat_map(|reference| reference.responses(reads)).collect();
            all.sort_unstable();
            let within =
                |percent: usize| all.get((all.len() * percent).div_ceil(100).max(1) - 1).map(|us| bucket_of(*us));
            Some(Response { median_us: within(50)?, p99_us: within(99)? })
        };
        Metrics {
            availability: Availability {
                time: None,
                requests: share(&|_| true),
                reads: share(&|kind| kind == OpKind::Read),
                writes: share(&|kind| kind != OpKind::Read),
            },
            probes: ProbeMetrics {
                availability: Share::of(now.us() * count - down_us, now.us() * count),
                availability_reads: Share::of(now.us() * count - down_reads_us, now.us() * count),
                downtime_us: down_us / count,
                downtime_reads_us: down_reads_us / count,
                partial_us,
                any_down_us,
                outages: failures,
                longest_outage_us: outages.iter().map(us).max(),
                mttf_us: (failures > 0).then(|| (now.us() * count - down_us) / failures),
                mttr_us: (!closed.is_empty()).then(|| closed.iter().sum::<u64>() / closed.len() as u64),
                ..ProbeMetrics::default()
            },
            failovers: shards.iter().map(Reference::failovers).sum(),
            switchovers: 0,
            split_brains: splits.iter().map(|(count, _)| count).sum(),
            split_brain_us: splits.iter().map(|(_, us)| us).sum(),
            stale_holders: shards.iter().map(|reference| reference.stale_holders().0).sum(),
            writes: Writes {
                acked: writes(|w| w.acked),
                failed: writes(|w| w.failed),
                unknown: writes(|w| w.unknown),
                lost: writes(|w| w.lost),
                at_risk: 0,
                conflicting: writes(|w| w.conflicting),
                repeated: writes(|w| w.repeated),
                by_stale_holders: writes(|w| w.by_stale_holders),
            },
            fallbacks: 0,
            reads: Reads { served: reads(|r| r.served), failed: reads(|r| r.failed), stale: reads(|r| r.stale) },
            write_response: response(false),
            read_response: response(true),
            per_node: self.config.layout.parts().into_iter().map(|(machine, _)| shards[0].node(machine)).collect(),
            ..Metrics::default()
        }
    }
}
