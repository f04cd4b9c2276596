//! The metrics recorder: passes each trace event to the shards that it concerns, and aggregates their metrics.
//!
//! There is one `ShardRecorder` per shard. A system that is not a cluster has one shard.
//!
//! 1. Machine events and faults go to every shard. A process's note goes to one: a client's by the shard of the
//!    request's key, and a worker's or balancer's by its lane. From the members of a cluster's manager, only registry
//!    notes count, since their own leadership isn't that of the data.
//! 2. Probe results are finalized in time order across all client groups and shards. A state change waits until no
//!    earlier one can still appear, so outages are listed in the order in which they began.
//! 3. Each shard is measured as a separate service. The system's downtime is the mean over its shards, and its outages
//!    are those of all shards.

use std::rc::Rc;

use ha_lab_sim::{Event, Fault, MachineId, Micros, SimTime, Sink};

use super::budget::Budget;
use super::capped::Archive;
use super::families::CopyRecorder;
use super::lost_writes::LostWrites;
use super::metrics::{Availability, MeansByRemedy, Metrics, ProbeMetrics, Reads, Share, Writes, mean};
use super::nodes::NodeTally;
use super::operations::Operation;
use super::outage::ProbeOutage;
use super::overall::{AffectedShards, Overall};
use super::phases::Phases;
use super::probe::Health;
use super::reached_limits::{self, Cutoff, ReachedLimit};
use super::records::{self, Failover, Records};
use super::responses::Responses;
use super::service::{READS, Service, StateChange, WRITES};
use super::shard::{DataLoss, Losses, ShardRecorder};
use super::split_brain::{self, SplitBrain};
use super::status::{Level, ServiceIncident, ServiceStatus, StatusRecorder, TrafficBucket};
use super::tiers::TierRecorder;
use super::virtual_ip::{ArchivedVipLists, VipRecorder, VipSplitBrain};
use crate::ha::limits::{KEYS, Limit};
use crate::ha::manager::registry;
use crate::ha::message::{Brief, Command, Kind, Pos};
use crate::ha::note::Note;
use crate::ha::own_value::{KEY as OWN_KEY, OwnRequest};
use crate::ha::service::{self, Failure};
use crate::ha::{Config, Ha, Part, script};

/// The metrics recorder of a run. It is fed only by the trace, and is cheap to clone.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MetricsRecorder {
    parts: Rc<[Part]>,
    /// The shard of each key.
    shard_of: [u8; KEYS],
    /// Whether probes are sent.
    probes: bool,
    /// The kind of probe that decides whether the service is down.
    primary_kind: usize,
    now: SimTime,
    nodes: Vec<NodeTally>,
    /// One for each shard.
    shards: Vec<ShardRecorder>,
    records: Records,
    reached_limits: Vec<ReachedLimit>,
    pub(super) cutoff: Option<Rc<Cutoff>>,
    overall: Overall,
    status: StatusRecorder,
    tiers: Option<Box<TierRecorder>>,
    virtual_ip: Option<Box<VipRecorder>>,
    is_service: bool,
}

/// The archived lists of a metrics recorder. Archives of the same run share their common parts.
#[derive(Clone, Debug)]
pub struct ArchivedLists {
    records: records::ArchivedRecords,
    timeline: Archive<StateChange>,
    service_incidents: Archive<ServiceIncident>,
    virtual_ip: Option<ArchivedVipLists>,
}

impl MetricsRecorder {
    /// Moves the lists into an archive that shares memory with an `earlier` one, so that a copy of the recorder is
    /// cheap to keep. Until they are restored, it reports no outages, failovers or split brains.
    pub fn put_away(&mut self, earlier: Option<&ArchivedLists>) -> ArchivedLists {
        ArchivedLists {
            records: self.records.archive(earlier.map(|earlier| &earlier.records)),
            timeline: self.overall.timeline.archive(earlier.map(|earlier| &earlier.timeline)),
            service_incidents: self.status.incidents.archive(earlier.map(|earlier| &earlier.service_incidents)),
            virtual_ip: self.virtual_ip.as_mut().map(|vip| vip.archive(earlier.and_then(|it| it.virtual_ip.as_ref()))),
        }
    }

    /// Returns the approximate size of the traffic counts that checkpoints can't share.
    pub fn traffic_bytes(&self) -> usize {
        self.status.series_bytes() + self.tiers.as_ref().map_or(0, |tiers| tiers.bytes())
    }

    /// Restores the lists from an archive.
    pub fn take_back(&mut self, lists: &ArchivedLists) {
        self.records.restore(&lists.records);
        self.overall.timeline.restore(&lists.timeline);
        self.status.incidents.restore(&lists.service_incidents);
        if let (Some(vip), Some(lists)) = (&mut self.virtual_ip, &lists.virtual_ip) {
            vip.restore(lists);
        }
    }

    /// Creates the recorder before a run.
    pub fn new(config: &Config) -> Self {
        let parts: Rc<[Part]> = config.layout.parts().into_iter().map(|(_, part)| part).collect();
        let primary_kind = if config.clients.read_permille >= 1000 { READS } else { WRITES };
        let shards = config.shards();
        Self {
            shard_of: std::array::from_fn(|key| config.shard_of(key as u8)),
            probes: config.clients.probe_us.is_some() && !config.layout.clients.is_empty(),
            primary_kind,
            now: SimTime::ZERO,
            nodes: vec![NodeTally::default(); parts.len()],
            shards: (0..shards).map(|shard| ShardRecorder::new(config, &parts, shard, primary_kind)).collect(),
            records: Records::new(),
            reached_limits: Vec::new(),
            cutoff: None,
            overall: Overall::new(shards.into(), primary_kind),
            status: StatusRecorder::new(config),
            tiers: config.has_tiers().then(Box::default),
            virtual_ip: VipRecorder::of(config).map(Box::new),
            is_service: config.is_service(),
            parts,
        }
    }

    /// Returns the number of acknowledged writes lost so far, as in [`Self::strict_metrics`].
    pub fn lost(&self) -> u64 {
        self.shards.iter().map(|recorder| recorder.writes().lost).sum()
    }

    /// Returns the lost writes as people read them. While two masters disagree, [`Self::lost`] assumes that the newer one wins.
    pub fn losses(&self) -> Losses {
        Losses {
            lost: self.sum(|recorder| recorder.losses().lost),
            conflicting: self.sum(|recorder| recorder.losses().conflicting),
            at_risk: self.sum(|recorder| recorder.losses().at_risk),
        }
    }

    /// Returns the last loss of acknowledged writes, unless a later master has brought them back.
    pub fn last_loss(&self) -> Option<DataLoss> {
        let loss = self.shards.iter().filter_map(|recorder| recorder.last_loss).reduce(DataLoss::latest)?;
        Some(DataLoss { writes: loss.writes.min(self.losses().lost), ..loss }).filter(|loss| loss.writes > 0)
    }

    /// Returns each shard's latest losses of acknowledged writes, without those that two masters still dispute.
    pub fn lost_writes(&self) -> impl Iterator<Item = LostWrites> {
        self.shards.iter().flat_map(ShardRecorder::lost_writes)
    }

    /// Returns the number of stale reads and the time of the last one, if there were any.
    pub fn stale_reads(&self) -> Option<(u64, SimTime)> {
        Some((
            self.sum(|recorder| recorder.reads.stale),
            self.shards.iter().filter_map(|recorder| recorder.last_stale_read).max()?,
        ))
    }

    /// Returns the user's writes and reads of their own value, oldest first.
    pub fn operations(&self) -> &[Operation] {
        &self.shards[0].operations.0
    }

    /// Returns what is known about the copies, if any node takes writes.
    pub fn copies(&self) -> Option<&CopyRecorder> {
        self.shards[0].copies.as_deref()
    }

    /// Returns the user's own value in one of its versions.
    pub fn own_value(&self, version: Pos) -> u8 {
        self.shards[0].operations.value_at(version)
    }

    // ---- input ---------------------------------------------------------------------------------------

    #[cold]
    fn add_machine(&mut self, machine: MachineId, kind: fn(u8) -> Part) {
        let index = self.parts.iter().filter(|part| **part == kind(part.index())).count();
        self.parts = self.parts.iter().copied().chain([kind(index as u8)]).collect();
        self.nodes.push(NodeTally::default());
        for recorder in &mut self.shards {
            recorder.add_machine(machine, &self.parts);
        }
    }

    fn note(&mut self, at: SimTime, machine: MachineId, lane: u8, note: &Note) {
        let shard = match (self.parts[machine.index()], note) {
            (_, Note::LimitReached(limit)) => return self.reach_limit(at, machine, *limit),
            (_, Note::Script(script::Note::Failed { .. })) => {
                reached_limits::record(&mut self.reached_limits, at, machine, Limit::ScriptError);
                lane
            }
            (Part::Member(_), Note::Registry(note)) => return self.on_registry_note(at, machine, note),
            (Part::Member(_), _) => return,
            (Part::Sentinel(_), note) => return self.on_sentinel_note(at, machine, note),
            (Part::Client(_), Note::Issued { key, .. } | Note::Finished { key, .. }) => {
                self.shard_of.get(usize::from(*key)).copied().unwrap_or(0)
            }
            (
                _,
                Note::Service(service::Note::Rejected {
                    why: Failure::RateLimited | Failure::Shed | Failure::QueueFull,
                    ..
                }),
            ) => {
                return self.shards.iter_mut().for_each(|recorder| recorder.faults.overloaded_at = Some(at));
            }
            // The tiers in front of the data system serve all shards.
            (Part::Ingress | Part::LoadBalancer(_), _) | (_, Note::Service(_) | Note::Kubernetes(_))
                if note.is_key_event() =>
            {
                return self.shards.iter_mut().for_each(|recorder| recorder.note(at, machine, note, &mut self.records));
            }
            _ => lane,
        };
        if let Some(recorder) = self.shards.get_mut(usize::from(shard)) {
            recorder.note(at, machine, note, &mut self.records);
            recorder.record_split_brain(&mut self.records);
        }
    }

    #[cold]
    fn reach_limit(&mut self, at: SimTime, machine: MachineId, limit: Limit) {
        reached_limits::record(&mut self.reached_limits, at, machine, limit);
        if self.cutoff.is_none() && limit.ends_measurement() {
            let (until, time, incidents) = self.status.final_results();
            let Metrics { availability, probes, achieved_loss, achieved_loss_us, .. } = self.counts(at);
            let availability = Availability { time, ..availability };
            self.cutoff =
                Some(Rc::new(Cutoff { until, availability, incidents, probes, achieved_loss, achieved_loss_us }));
        }
    }

    #[cold]
    fn own_message(&mut self, from: MachineId, to: MachineId, brief: &Brief) {
        let node = match (brief.kind, self.parts[from.index()], self.parts[to.index()]) {
            (Kind::ReadRequest | Kind::WriteRequest, _, Part::Data(_)) => to,
            (Kind::Done | Kind::NotMaster, Part::Data(_), _) | (Kind::Done, Part::Cache(_), _) => from,
            _ => return,
        };
        self.shards[0].operations.message(node, brief);
    }

    /// Handles a registry note. Notes about leases concern every shard.
    fn on_registry_note(&mut self, at: SimTime, member: MachineId, note: &registry::Note) {
        match *note {
            registry::Note::Expired { worker, .. } => {
                for recorder in &mut self.shards {
                    recorder.lease_expired(at, member, worker, &mut self.records);
                }
            }
            registry::Note::Revoked { worker, .. } => {
                self.shards.iter_mut().for_each(|recorder| recorder.lease_revoked(worker));
            }
            registry::Note::Assigned { shard, worker: to, token }
            | registry::Note::HandedOver { shard, to, token, .. } => {
                if let Some(recorder) = self.shards.get_mut(usize::from(shard)) {
                    recorder.assigned(to, token);
                }
            }
            registry::Note::Spared { shard, worker, token } => {
                if let Some(recorder) = self.shards.get_mut(usize::from(shard)) {
                    recorder.kept_without_lease(worker, token);
                }
            }
            registry::Note::Placed { shard, holders } => {
                if let Some(recorder) = self.shards.get_mut(usize::from(shard)) {
                    recorder.placed(holders);
                }
            }
            _ => {}
        }
    }

    /// Handles a Sentinel finding the master down, or up again.
    fn on_sentinel_note(&mut self, at: SimTime, sentinel: MachineId, note: &Note) {
        for recorder in &mut self.shards {
            match *note {
                Note::Suspected { master, .. } => recorder.master_suspected(at, sentinel, master, &mut self.records),
                Note::Trusted { master } => recorder.suspicion_cleared(master),
                _ => {}
            }
        }
    }

    /// Finalizes, in time order, every state change of a client group that no earlier one can still precede.
    fn settle(&mut self) {
        if self.shards.iter().all(|recorder| recorder.groups.next_settlement().is_none()) {
            return;
        }
        let soon = self.now.after(1);
        let horizon = self.shards.iter().map(|recorder| recorder.groups.horizon(soon)).fold(soon, SimTime::min);
        loop {
            let waiting = self.shards.iter().enumerate();
            let next = waiting.filter_map(|(shard, recorder)| Some((recorder.groups.next_settlement()?, shard))).min();
            let Some(((at, ..), shard)) = next else { return };
            if at >= horizon && !self.shards.iter().any(|recorder| recorder.groups.is_overfull()) {
                return;
            }
            self.shards[shard].settle_next(self.now, &mut self.records);
            self.overall.record(at, [WRITES, READS].map(|kind| self.affected_shards(kind)));
        }
    }

    fn affected_shards(&self, kind: usize) -> AffectedShards {
        let states = self.shards.iter().map(|recorder| recorder.groups.down_state(kind));
        states.fold(AffectedShards::default(), |total, (down, degraded)| AffectedShards {
            down: total.down + usize::from(down),
            degraded: total.degraded + usize::from(degraded),
        })
    }

    // ---- results -----------------------------------------------------------------------------------

    /// Returns whether the service is up, degraded or down at `now`, which must not be before the last event. `None`
    /// means that it isn't measured, because clients send neither probes nor requests.
    pub fn status(&self, now: SimTime) -> Option<ServiceStatus> {
        self.status.status(now)
    }

    /// Returns the availability from the start of the run to `now`, in microseconds of measured time: the mean
    /// share of requests that succeeded within the client timeout, by the time at which they were sent.
    /// It ends at [`measured_until`](Self::measured_until).
    pub fn run_availability(&self, now: SimTime) -> Option<Share> {
        self.cutoff.as_ref().map_or_else(|| self.status.availability(now), |cutoff| cutoff.availability.time)
    }

    /// Returns the end of the measurement, if a limit of the simulator has ended it. The status and its incidents go on, so
    /// that the run can still be explained, but later failures count in no result.
    pub fn measured_until(&self) -> Option<SimTime> {
        self.cutoff.as_ref().map(|cutoff| cutoff.until)
    }

    /// Returns the downtime including any after the end of the measurement, so that a replay that reaches a limit doesn't
    /// seem to have recovered.
    pub fn simulated_downtime_us(&self, now: SimTime) -> Micros {
        self.status.availability(now).map_or(0, |share| share.all - share.good)
    }

    /// Returns the [incidents](Self::service_incidents) as they were at the end of the measurement.
    pub fn measured_incidents(&self, now: SimTime) -> Vec<ServiceIncident> {
        self.cutoff.as_ref().map_or_else(|| self.service_incidents(now), |cutoff| cutoff.incidents.clone())
    }

    /// Returns the latest levels of the status, oldest first, each with its start.
    pub fn levels(&self, now: SimTime) -> Vec<(SimTime, Level)> {
        self.status.levels(now)
    }

    /// Returns the incidents up to `now`, oldest first. Each is one fault and its aftermath.
    pub fn service_incidents(&self, now: SimTime) -> Vec<ServiceIncident> {
        self.status.all_incidents(now)
    }

    /// Returns the last of [`service_incidents`](Self::service_incidents), without building the list.
    pub fn latest_incident(&self, now: SimTime) -> Option<ServiceIncident> {
        self.status.latest_incident(now)
    }

    /// Returns the outages of an incident, with their indexes in [`outages`](Self::outages). There are none if
    /// every shard kept serving most client groups.
    pub fn outages_of(&self, incident: ServiceIncident) -> impl Iterator<Item = (usize, &ProbeOutage)> {
        self.outages().iter().map(Rc::as_ref).enumerate().filter(move |(_, outage)| incident.includes(outage))
    }

    /// Returns the served, failed and pending requests from the start of the run to `now`. The buckets are 200 ms
    /// long at first, and longer in long runs.
    pub fn traffic(&self, now: SimTime) -> Vec<TrafficBucket> {
        let mut buckets = self.status.traffic(now);
        for bucket in buckets.iter_mut().filter(|bucket| !self.is_measured(bucket.until)) {
            bucket.availability = None;
        }
        buckets
    }

    /// Like [`traffic`](Self::traffic), but with the status's guess for pending requests, and without the latest ones,
    /// for which it is too early to guess. Use it for shares, since timeouts are known later than other outcomes.
    pub fn expected_traffic(&self, now: SimTime) -> Vec<TrafficBucket> {
        self.status.expected_traffic(now)
    }

    /// Returns how many of the users' requests succeeded only after the client timeout. They count as failed.
    pub fn late_requests(&self) -> u64 {
        self.status.late_requests()
    }

    /// Returns the traffic between the tiers, if the system is a service.
    pub fn tiers(&self) -> Option<&TierRecorder> {
        self.sent_calls().filter(|_| self.is_service)
    }

    /// Like [`Self::tiers`], and also for a pool, whose machines don't report how their calls end.
    pub fn sent_calls(&self) -> Option<&TierRecorder> {
        self.tiers.as_deref()
    }

    /// Returns the number of shards, which is 1 unless the system is a cluster.
    pub fn shards(&self) -> u8 {
        self.shards.len() as u8
    }

    /// Returns every outage of a shard, including those in progress, ordered by start time.
    pub fn outages(&self) -> &[Rc<ProbeOutage>] {
        &self.records.outages
    }

    /// Returns an outage's breakdown, up to `now` if it still lasts.
    pub fn phases(&self, outage: &ProbeOutage, now: SimTime) -> Phases {
        if outage.open() { self.shards[usize::from(outage.shard)].phases_so_far(now) } else { outage.phases }
    }

    /// Returns the limits of the simulator that the run has reached, earliest first.
    pub fn reached_limits(&self) -> &[ReachedLimit] {
        &self.reached_limits
    }

    /// Returns the limit that ended the measurement, or else the first that the run has reached.
    pub fn main_limit(&self) -> Option<Limit> {
        let mut limits = self.reached_limits.iter().map(|reached| reached.limit);
        limits.clone().find(|limit| limit.ends_measurement()).or_else(|| limits.next())
    }

    /// Returns every change of a shard's master, oldest first.
    pub fn failovers(&self) -> &[Failover] {
        &self.records.failovers
    }

    /// Returns every period in which two nodes could acknowledge conflicting writes, oldest first.
    pub fn split_brains(&self) -> &[SplitBrain] {
        self.records.split_brains.list()
    }

    /// Returns the history of the virtual IP, if the system has keepalived.
    pub fn virtual_ip(&self) -> Option<&VipRecorder> {
        self.virtual_ip.as_deref()
    }

    /// Returns the split brain of the virtual IP that goes on at `now`.
    pub fn vip_split_brain_at(&self, now: SimTime) -> Option<VipSplitBrain> {
        self.virtual_ip()?.split_brain_at(now)
    }

    /// Returns the time up to `now` in which the virtual IP had a split brain.
    pub fn vip_split_brain_us(&self, now: SimTime) -> Micros {
        self.virtual_ip().map_or(0, |vip| vip.split_brain_us(now))
    }

    /// Whether two running nodes currently both believe that they are master of the same shard.
    pub fn dual_master(&self) -> bool {
        self.shards.iter().any(|recorder| recorder.nodes.is_dual())
    }

    /// Returns the state of the service at `now`, which must not be before the last event.
    pub fn service(&self, now: SimTime) -> Service {
        let shards: Vec<Service> = self.shards.iter().map(|recorder| recorder.groups.health(now)).collect();
        Service {
            writes: Health::of_all(shards.iter().map(|shard| shard.writes)),
            reads: Health::of_all(shards.iter().map(|shard| shard.reads)),
        }
    }

    /// Whether the metrics don't reflect the latest fault yet: no later probe has returned, or not enough to tell when
    /// the outage began.
    pub fn is_unsure(&self) -> bool {
        self.probes && self.shards.iter().any(ShardRecorder::awaits_probe)
    }

    /// Returns the timeline of the service's state, as far as it is final.
    pub fn timeline(&self) -> &[StateChange] {
        self.overall.timeline()
    }

    /// Returns the timeline with split brains overlaid, which shows correctness as well as availability.
    pub fn timeline_with_splits(&self) -> Vec<StateChange> {
        split_brain::overlay_on(self.timeline(), self.split_brains())
    }

    /// Returns the current split brain, if there is one.
    pub fn split_brain_now(&self) -> Option<SplitBrain> {
        self.shards.iter().find_map(|recorder| recorder.nodes.open())
    }

    /// Returns an objective's error budget for a window that ends at `now`.
    pub fn budget(&self, now: SimTime, objective_ppm: u32, window_us: Micros) -> Budget {
        Budget::of(&self.records.outages, self.shards(), now, objective_ppm, window_us)
    }

    /// Returns the response times of successful writes and reads.
    pub fn responses(&self) -> [Responses; 2] {
        [WRITES, READS].map(|kind| {
            self.shards.iter().map(|recorder| &recorder.responses[kind]).fold(Responses::default(), Responses::plus)
        })
    }

    /// Sums a value over all shards.
    fn sum(&self, value: impl Fn(&ShardRecorder) -> u64) -> u64 {
        self.shards.iter().map(value).sum()
    }

    /// Returns the metrics of the probes' outages at `now`, which must not be before the last event.
    pub fn probe_metrics(&self, now: SimTime) -> ProbeMetrics {
        let shards = u64::from(self.shards());
        let all_us = now.us() * shards;
        let [down_us, down_reads_us] =
            [self.primary_kind, READS].map(|kind| self.sum(|recorder| recorder.groups.down_us(kind, now)));
        let (any_down_us, partial_us) = self.overall.until(now);
        let outages = self.sum(ShardRecorder::outages);
        let time = |down_us: Micros| Share::of(all_us.saturating_sub(down_us), all_us).filter(|_| self.probes);
        let longest_us = self.shards.iter().map(|recorder| recorder.longest_us(now)).max();
        let ended_by = [0, 1, 2, 3].map(|remedy: usize| {
            let totals = |recorder: &ShardRecorder| recorder.closed.ended_by[remedy];
            (self.sum(|recorder| totals(recorder).0), self.sum(|recorder| totals(recorder).1))
        });
        let [failover_us, planned_us, repair_us, rerouting_us] = ended_by.map(|(count, us)| mean(us, count));
        ProbeMetrics {
            availability: time(down_us),
            availability_reads: time(down_reads_us),
            downtime_us: down_us / shards,
            downtime_reads_us: down_reads_us / shards,
            partial_us,
            any_down_us,
            outages,
            longest_outage_us: longest_us.filter(|_| outages > 0),
            mttf_us: mean(all_us.saturating_sub(down_us), outages),
            mttr_us: mean(ended_by.iter().map(|(_, us)| us).sum(), ended_by.iter().map(|(count, _)| count).sum()),
            mttr_by: MeansByRemedy { failover_us, planned_us, repair_us, rerouting_us },
            mttd_us: mean(
                self.sum(|recorder| recorder.closed.detect_us),
                self.sum(|recorder| recorder.closed.detected),
            ),
        }
    }

    /// Returns the metrics that don't come from the status, with the writes as in [`Self::strict_metrics`].
    pub(super) fn counts(&self, now: SimTime) -> Metrics {
        let writes = self.shards.iter().map(ShardRecorder::writes).fold(Writes::default(), Writes::plus);
        let reads = self.shards.iter().map(|recorder| recorder.reads).fold(Reads::default(), Reads::plus);
        let [own_writes, own_reads] = [WRITES, READS].map(|kind| self.shards[0].own_requests[kind]);
        let (acked, all_writes) =
            (writes.acked - own_writes.0, writes.acked + writes.failed + writes.unknown - own_writes.1);
        let (served, all_reads) = (reads.served - own_reads.0, reads.served + reads.failed - own_reads.1);
        let [write_response, read_response] = self.responses().map(|histogram| histogram.percentiles());
        let stale_holders =
            self.shards.iter().filter_map(|recorder| recorder.ownership).map(|ownership| ownership.episodes());
        Metrics {
            availability: Availability {
                time: None,
                requests: Share::of(acked + served, all_writes + all_reads),
                reads: Share::of(served, all_reads),
                writes: Share::of(acked, all_writes),
            },
            probes: self.probe_metrics(now),
            failovers: self.records.failover_count,
            switchovers: self.records.switchover_count,
            split_brains: self.records.split_brains.count(),
            split_brain_us: self.records.split_brains.split_us(now),
            stale_holders: stale_holders.sum(),
            fallbacks: self.tiers().map_or(0, |tiers| tiers.total().fallbacks().map(|(_, count)| count).sum()),
            writes,
            reads,
            write_response,
            read_response,
            achieved_loss: self.shards.iter().map(ShardRecorder::largest_loss).max().unwrap_or(0),
            achieved_loss_us: self.shards.iter().map(ShardRecorder::longest_loss_us).max().unwrap_or(0),
            per_node: self.nodes.iter().map(|node| node.metrics(now)).collect(),
            ..Metrics::default()
        }
    }
}

impl Sink<Ha> for MetricsRecorder {
    // In the tests, an inlined copy would be unoptimized; see `event_loop`.
    #[cfg_attr(not(checked), inline(always))]
    fn event(&mut self, at: SimTime, _: u64, event: &Event<Ha>) {
        self.now = at;
        match event {
            // The user's own requests are neither faults nor a part of the load that the status measures.
            Event::Fault { fault: Fault::Command(_, Command::Own(_)), .. } => return,
            Event::Note { note: Note::Issued { key: OWN_KEY, .. } | Note::Finished { key: OWN_KEY, .. }, .. } => {}
            _ => self.status.event(at, event),
        }
        if let Some(tiers) = &mut self.tiers {
            tiers.record(at, event);
        }
        if let Some(virtual_ip) = &mut self.virtual_ip {
            virtual_ip.record(at, event);
        }
        match event {
            Event::Note { machine, lane, note } => self.note(at, *machine, *lane, note),
            Event::Sent { from, brief, .. } if brief.kind == Kind::Heartbeat => {
                if let Some(recorder) = self.shards.get_mut(usize::from(brief.lane)) {
                    recorder.acts_as_master(at, *from);
                    recorder.record_split_brain(&mut self.records);
                }
            }
            Event::Sent { from, to, brief, .. } if OwnRequest::of_ordinal(brief.number).is_some() => {
                return self.own_message(*from, *to, brief);
            }
            Event::Machine { machine, status, .. } => {
                self.nodes[machine.index()].record_status(at, *status);
                for recorder in &mut self.shards {
                    recorder.machine(at, *machine, *status);
                    recorder.set_outranked(*machine, false);
                    recorder.update_losses(true, &mut self.records);
                    recorder.record_split_brain(&mut self.records);
                }
            }
            Event::Fault { origin, fault } => {
                match *fault {
                    Fault::Command(_, Command::AddNode(node)) => self.add_machine(node, Part::Data),
                    Fault::Command(_, Command::AddApp(app)) => self.add_machine(app, Part::App),
                    _ => {}
                }
                for recorder in &mut self.shards {
                    recorder.fault(at, *origin, fault, &mut self.records);
                    if let Fault::WipeDisk(machine) = *fault {
                        recorder.wipe_copy(at, machine);
                    }
                    recorder.update_losses(true, &mut self.records);
                    recorder.record_split_brain(&mut self.records);
                }
            }
            _ => return,
        }
        self.settle();
    }
}
