//! Predictions for a master with standbys: the steps of a failover, and the resulting Markov chain.
//!
//! The timeout runs from the last heartbeat, which on average was sent half a period before the failure and arrived one
//! trip later. The first message on a new connection takes three one-way trips: two for the handshake and one for the
//! message. A new master has no connections yet.

use ha_lab_engine::scenario::{
    Class, Decision, Detection, Dns, Durability, Jvm, MasterStandby, Proxy, ReplicationMode, Router, Scenario,
    SilenceLimit, SingleNode,
};
use ha_lab_sim::{LocalTime, Micros};
use ha_lab_systems::ha::product::ProductKind;
use ha_lab_systems::ha::shape::Decider;
use ha_lab_systems::ha::{Config, Detector, ReplicationTimeout, WriteQuorum};
use ha_lab_theory::Share;
use ha_lab_theory::models::Succession;

use super::step::{Part, PredictedPhase, Step, Term, steps, sum_us, syncs, trips};
use super::tiers::exactly;
use super::{HOUR_US, Model, Rates, SystemPrediction, agrees_in_sync, midpoint_us, sentinel, solve_steady_state};

/// The latencies and intervals that many steps use.
#[derive(Clone, Copy)]
pub(super) struct Latencies {
    /// The mean one-way latency between two machines of the system.
    pub(super) node_us: f64,
    /// The minimum and maximum of that latency.
    pub(super) node_range_us: (f64, f64),
    /// The mean one-way latency between a client and the system.
    pub(super) client_us: f64,
    /// The duration of a disk sync.
    pub(super) sync_us: Micros,
    /// The interval between probes.
    pub(super) probe_us: f64,
    /// The clients' request timeout.
    pub(super) timeout_us: f64,
    /// The number of client groups.
    pub(super) client_groups: u32,
    /// ZooKeeper's processing times.
    pub(super) jvm: Jvm,
}

impl Latencies {
    pub(super) fn of(scenario: &Scenario) -> Self {
        let network = &scenario.network;
        let (nodes, distance_us) = (network.between_nodes, mean_distance_us(scenario));
        // In a service, the app servers are the data system's clients.
        let app = scenario.service.as_ref().map(|service| service.app);
        let clients = if app.is_some() { nodes } else { network.to_clients };
        Self {
            node_us: midpoint_us(nodes.lo_us, nodes.hi_us) + distance_us,
            node_range_us: (nodes.lo_us as f64 + distance_us, nodes.hi_us.max(nodes.lo_us) as f64 + distance_us),
            client_us: midpoint_us(clients.lo_us, clients.hi_us),
            sync_us: scenario.machines.sync_us,
            probe_us: scenario.clients.probe_us.unwrap_or(0) as f64,
            timeout_us: app.map_or(scenario.clients.timeout_us, |app| app.database.timeout_us) as f64,
            client_groups: u32::from(scenario.clients.client_groups.max(1)),
            jvm: scenario.machines.jvm,
        }
    }

    /// Returns the mean time from a failure until the first probe that fails is sent. If a probe is in flight, it fails
    /// too, and the outage starts with the failure. `probe_latency_us` is how long a probe is in flight.
    pub(super) fn unseen_us(&self, probe_latency_us: f64) -> f64 {
        let gap = (self.probe_us - probe_latency_us).max(0.0);
        if self.probe_us > 0.0 { gap * gap / (2.0 * self.probe_us) } else { 0.0 }
    }

    /// Returns the mean wait for the next probe.
    pub(super) fn next_probe(&self) -> Part {
        let us = self.probe_us / 2.0;
        Part { term: Term::NextProbe { probe_us: self.probe_us as Micros }, us }
    }
}

/// Returns the mean latency that zones add between two data nodes.
fn mean_distance_us(scenario: &Scenario) -> f64 {
    let Some(geography) = &scenario.network.geography else { return 0.0 };
    let config = scenario.config(scenario.seed);
    let zones: Vec<u8> = config.layout.data.iter().filter_map(|node| config.placement.as_ref()?.zone(*node)).collect();
    let sum_us: Micros = zones.iter().flat_map(|from| zones.iter().map(|to| geography.latency_us(*from, *to))).sum();
    let nodes = config.layout.data.len();
    sum_us as f64 / (nodes * nodes.saturating_sub(1)).max(1) as f64
}

/// How clients reach the new master once it serves: the time until requests are routed to it (the `Redirect` phase),
/// until a request arrives, and until the response is back.
pub(super) struct ClientPath {
    pub(super) redirect: Vec<Part>,
    pub(super) request: Vec<Part>,
    pub(super) response: Vec<Part>,
}

impl ClientPath {
    /// Returns the path for the scenario's router, `takeover_us` after the old master failed.
    pub(super) fn of(scenario: &Scenario, times: &Latencies, takeover_us: f64) -> Self {
        let (client, node) = (times.client_us, times.node_us);
        match &scenario.router {
            Router::Proxy(proxy) => Self {
                redirect: through_proxy(proxy, times),
                request: vec![times.next_probe(), trips(3, node)],
                response: vec![trips(1, node), trips(1, client)],
            },
            Router::Vip => Self {
                redirect: vec![trips(1, client)],
                request: vec![times.next_probe(), trips(3, client)],
                response: vec![trips(1, client)],
            },
            Router::Dns(Dns { ttl_us }) => {
                // Enough client groups must have resolved the name again that fewer than half are down.
                let (client_groups, ttl) = (f64::from(times.client_groups), *ttl_us as f64);
                let ttl_fraction = f64::from(times.client_groups / 2 + 1) / (client_groups + 1.0);
                let caches = Part {
                    term: Term::Caches { ttl_us: *ttl_us, client_groups: times.client_groups },
                    us: ttl * ttl_fraction,
                };
                Self {
                    redirect: vec![trips(3, node), caches, trips(2, client)],
                    request: vec![times.next_probe(), trips(3, client)],
                    response: vec![trips(1, client)],
                }
            }
            Router::Discovery => {
                // Clients leave the dead node only after a request to it has timed out. From then on, requests time out
                // continually, and clients try one node after another until one serves them.
                let wait = (times.timeout_us - takeover_us).max(0.0);
                Self {
                    redirect: vec![Part { term: Term::Timeout { timeout_us: times.timeout_us as Micros }, us: wait }],
                    request: vec![times.next_probe(), trips(3, client)],
                    response: vec![trips(1, client)],
                }
            }
        }
    }
}

fn through_proxy(proxy: &Proxy, times: &Latencies) -> Vec<Part> {
    // The check interval runs from the end of the previous check.
    let check = proxy.check_us as f64 + 2.0 * times.node_us;
    let (checks, check_us) = (u32::from(proxy.rise.max(1)), check as Micros);
    let term = if checks == 1 { Term::NextCheck { check_us } } else { Term::Rise { checks, check_us } };
    vec![Part { term, us: (f64::from(checks) - 0.5) * check }, trips(1, times.node_us)]
}

/// Predicts a single node, which is down until it is repaired, has replayed its log and is reachable again.
pub(super) fn single(scenario: &Scenario, single: &SingleNode, rates: Rates) -> SystemPrediction {
    let times = Latencies::of(scenario);
    let recovery = Part { term: Term::Recovery { recovery_us: single.recovery_us }, us: single.recovery_us as f64 };
    let promote = Step::new(PredictedPhase::Promote, [recovery]);
    let path = ClientPath::of(scenario, &times, rates.mttr_us);
    let write = write(single.write_us);
    let local_syncs = u32::from(single.durability != Durability::Received);
    let mut resume = path.request;
    // The address is unchanged, so clients only have to reconnect.
    let redirect = if matches!(scenario.router, Router::Proxy(_)) { path.redirect } else { Vec::new() };
    resume.extend([write, syncs(local_syncs, times.sync_us)]);
    resume.extend(path.response);
    let recovery_steps =
        steps([promote, Step::new(PredictedPhase::Redirect, redirect), Step::new(PredictedPhase::Resume, resume)]);
    let unseen_us = times.unseen_us(probe_latency_us(scenario, &times, 0.0));
    let succession = Succession {
        again_seconds: SystemPrediction::observed_seconds(sum_us(&recovery_steps), unseen_us),
        ..rates.nodes(1)
    };
    let (share, outages_per_hour) = solve_steady_state(&succession.chain());
    let model = Model::Single(succession);
    SystemPrediction {
        model,
        failover: Vec::new(),
        again: recovery_steps,
        unseen_us,
        share,
        outages_per_hour,
        manager: None,
    }
}

/// Returns the latency of a probe write in a healthy system.
pub(super) fn probe_latency_us(scenario: &Scenario, times: &Latencies, replication_us: f64) -> f64 {
    let proxied = if matches!(scenario.router, Router::Proxy(_)) { 2.0 * times.node_us } else { 0.0 };
    2.0 * times.client_us + proxied + times.sync_us as f64 + replication_us
}

pub(super) fn write(service_us: Micros) -> Part {
    Part { term: Term::Write { service_us }, us: service_us as f64 }
}

/// Returns the failure detector's timeout, and the detection time that it adds to a failover.
pub(super) fn detection_timeout(scenario: &Scenario, detection: &Detection, times: &Latencies) -> (f64, Part) {
    let heartbeat_us = detection.heartbeat_us;
    let limit_us = match detection.limit {
        SilenceLimit::Missed { heartbeats } => heartbeat_us * u64::from(heartbeats),
        SilenceLimit::Phi { .. } => {
            // Train a detector on intervals that vary like the difference of two latencies.
            let nodes = scenario.network.between_nodes;
            let jitter_us = ((nodes.hi_us.saturating_sub(nodes.lo_us)) as f64 / libm::sqrt(6.0)) as u64;
            let mut at = 0;
            let mut detector = Detector::new(LocalTime::from_us(at));
            for beat in 0..32_u64 {
                at += if beat % 2 == 0 { heartbeat_us + jitter_us } else { heartbeat_us.saturating_sub(jitter_us) };
                detector.hear(LocalTime::from_us(at), detection);
            }
            detector.limit_us(detection)
        }
    };
    // A crashed machine closes no connections, so standbys that a monitor asks confirm the failure only after their own timeout.
    let confirmed_us = scenario.config(scenario.seed).monitor().map_or(0, |monitor| monitor.replica_timeout_us);
    let (interval_us, silent_us) = (heartbeat_us.max(1) as f64, limit_us.max(confirmed_us) as f64);
    let us = silent_us - interval_us / 2.0 + times.node_us;
    let beats_permille = (silent_us / interval_us * 1_000.0).round() as u32;
    (limit_us as f64, Part { term: Term::Silence { beats_permille, heartbeat_us }, us })
}

/// Returns the probability that a voter gets a vote request before it suspects the master itself. That happens if it
/// received the last heartbeat later than the candidate did, by more than the candidate's delay plus the request's
/// latency.
fn early_request_probability(times: &Latencies, heartbeat_us: f64) -> f64 {
    const STEPS: u32 = 12;
    let (lo, hi) = times.node_range_us;
    let points =
        |from: f64, to: f64| (0..STEPS).map(move |i| from + (to - from) * (f64::from(i) + 0.5) / f64::from(STEPS));
    let mut early = 0_usize;
    for voter_latency in points(lo, hi) {
        for candidate_latency in points(lo, hi) {
            for request_latency in points(lo, hi) {
                early += points(0.0, heartbeat_us / 8.0)
                    .filter(|delay| voter_latency > candidate_latency + delay + request_latency)
                    .count();
            }
        }
    }
    early as f64 / f64::from(STEPS.pow(4))
}

/// Returns the parts of the decision, and how much of the old master's lease elapses during them.
fn decide(pair: &MasterStandby, times: &Latencies, is_restart: bool) -> (Vec<Part>, f64) {
    let heartbeat_us = pair.detection.heartbeat_us;
    let interval_us = heartbeat_us as f64;
    let stagger = Part { term: Term::Stagger { heartbeat_us }, us: interval_us / 16.0 };
    match &pair.decision {
        Decision::Alone { canvass_us } => {
            let window = Part { term: Term::Canvass { window_us: *canvass_us }, us: *canvass_us as f64 };
            (vec![stagger, window], interval_us / 16.0)
        }
        Decision::Majority => {
            // First a pre-vote, then the vote, which is synced to disk before it is granted.
            let early = if is_restart { 0.0 } else { early_request_probability(times, interval_us) };
            let cost = if pair.standbys > 1 { 0.5 * interval_us } else { 2.75 * interval_us };
            let too_early =
                Part { term: Term::AskedTooEarly { permille: (early * 1_000.0).round() as u32 }, us: early * cost };
            let parts = vec![stagger, too_early, trips(4, times.node_us), syncs(1, times.sync_us)];
            // The candidate's own lease grant counts from its vote request, after the pre-vote.
            (parts, interval_us / 16.0 + early * cost + 2.0 * times.node_us)
        }
        Decision::Operator { reaction_lo_us, reaction_hi_us } => {
            let reaction = Part {
                term: Term::Operator { lo_us: *reaction_lo_us, hi_us: *reaction_hi_us },
                us: midpoint_us(*reaction_lo_us, *reaction_hi_us),
            };
            (vec![trips(4, times.node_us), reaction], 4.0 * times.node_us + reaction.us)
        }
        Decision::Manager(_) | Decision::Script(_) => (Vec::new(), 0.0),
        // A restarted node resumes its previous role.
        Decision::Sentinels(_) if is_restart => (Vec::new(), 0.0),
        Decision::Sentinels(sentinels) => {
            ([sentinel::decide(times), vec![sentinel::split_vote(sentinels, times)]].concat(), 0.0)
        }
    }
}

/// Returns the parts of fencing the old master, when `elapsed_us` of its lease have passed.
fn fence(pair: &MasterStandby, times: &Latencies, elapsed_us: f64) -> Vec<Part> {
    if let Some(stonith) = &pair.fencing.stonith {
        let success = (f64::from(stonith.success_ppm) / 1e6).clamp(0.0, 1.0);
        let attempt_us = stonith.delay_us as f64 + 2.0 * times.node_us;
        let tries = i32::from(stonith.tries.max(1));
        let all_fail = (0..tries).fold(1.0, |chance, _| chance * (1.0 - success));
        // 1 + q + q² + …: each attempt is made only if all earlier ones failed.
        let attempts = (0..tries).fold((0.0, 1.0), |(sum, chance), _| (sum + chance, chance * (1.0 - success))).0;
        let manual_us = all_fail * (stonith.operator_us as f64 + 4.0 * times.node_us);
        // The first master's successor is the second node, which waits for one stagger before it fences.
        let term = Term::PowerOff { delay_us: stonith.stagger_us + stonith.delay_us, success_ppm: stonith.success_ppm };
        let us = stonith.stagger_us as f64 + attempts * attempt_us + manual_us;
        return vec![trips(2, times.node_us), Part { term, us }];
    }
    if let Some(lease) = &pair.fencing.lease {
        let length = lease.length_us as f64 * (1.0 + f64::from(lease.drift_ppm) / 1e6);
        let remaining_us = (length - elapsed_us).max(0.0) * (1.0 + f64::from(lease.drift_ppm) / 1e6);
        return vec![Part { term: Term::LeaseLeft { length_us: lease.length_us }, us: remaining_us }];
    }
    Vec::new()
}

fn promote(pair: &MasterStandby, times: &Latencies) -> Vec<Part> {
    let start_up_us = pair.standby.start_up_us;
    let mut parts = vec![
        Part { term: Term::StartUp { start_up_us }, us: start_up_us as f64 },
        Part { term: Term::Recovery { recovery_us: pair.recovery_us }, us: pair.recovery_us as f64 },
    ];
    if pair.replication.mode == ReplicationMode::SharedStorage {
        parts.insert(1, trips(4, times.node_us));
    }
    parts
}

fn write_quorum(pair: &MasterStandby) -> WriteQuorum {
    WriteQuorum::of(pair)
}

/// Whether only the standbys that may be promoted can confirm a write.
fn waits_for_candidates(pair: &MasterStandby) -> bool {
    matches!(pair.replication.mode, ReplicationMode::SemiSync { .. }) && pair.agent().is_none()
}

/// Returns the number of nodes, including the master, that must be up for writes.
pub(super) fn write_nodes(config: &Config) -> u32 {
    config.write_quorum().min_nodes().max(1 + config.min_replicas().map_or(0, |min| min.to_write)).into()
}

/// Returns the replication timeout, given the failure detector's timeout.
fn timeout_us(timeout: ReplicationTimeout, detector_us: f64) -> f64 {
    match timeout {
        ReplicationTimeout::After(after_us) => after_us as f64,
        ReplicationTimeout::Detector => detector_us,
    }
}

/// Returns the time that replication adds to a write: a round trip to the standbys or to the shared storage.
fn replication_us(pair: &MasterStandby, times: &Latencies) -> f64 {
    let waits = pair.replication.mode == ReplicationMode::SharedStorage || write_quorum(pair).standbys_awaited() > 0;
    if waits { 2.0 * times.node_us } else { 0.0 }
}

/// Returns how long the new master's first write waits for the failed master, which still counts toward the write quorum.
fn first_write_stall_us(pair: &MasterStandby, limit_us: f64) -> Option<Micros> {
    if pair.fencing.stonith.is_some_and(|stonith| stonith.exclude_fenced) {
        return None;
    }
    let ignored = if waits_for_candidates(pair) { pair.never_promoted } else { 0 };
    let timeout = write_quorum(pair).stall_with(pair.standbys.saturating_sub(1 + ignored))?;
    Some(timeout_us(timeout, limit_us) as Micros)
}

/// Returns the steps from the promotion until clients get responses. `elapsed_us` is the time since the old master
/// failed. Writes wait `stall_us` for it, unless it rejoins after `returns_us`.
pub(super) fn client_steps(
    scenario: &Scenario,
    pair: &MasterStandby,
    times: &Latencies,
    elapsed_us: f64,
    stall_us: Option<Micros>,
    returns_us: f64,
) -> [Step; 2] {
    let mut path = ClientPath::of(scenario, times, elapsed_us);
    if let (Decision::Sentinels(sentinels), Router::Discovery) = (&pair.decision, &scenario.router) {
        path.redirect = if elapsed_us.is_finite() { sentinel::notify_clients(sentinels, times) } else { Vec::new() };
    }
    let redirect = Step::new(PredictedPhase::Redirect, path.redirect);
    let mut resume = path.request;
    resume.push(write(pair.write_us));
    let node = times.node_us;
    if pair.replication.mode == ReplicationMode::SharedStorage {
        resume.extend([trips(4, node), syncs(1, times.sync_us)]);
    } else if let Some(after_us) = stall_us {
        let request_us = redirect.us() + Step::new(PredictedPhase::Resume, resume.iter().copied()).us();
        let rejoin_wait_us = (returns_us - request_us).max(0.0);
        let returns = Part { term: Term::Returns, us: rejoin_wait_us };
        let timeout = Part { term: Term::GivenUp { after_us }, us: after_us as f64 };
        resume.push(if rejoin_wait_us < timeout.us { returns } else { timeout });
        if write_quorum(pair).uses_in_sync_set() && pair.decision == Decision::Majority {
            // The smaller in-sync set must be on a majority of disks before it is used to acknowledge writes.
            resume.extend([trips(2, node), syncs(1, times.sync_us)]);
        }
    } else if write_quorum(pair).standbys_awaited() > 0 {
        // A standby has to hear from the new master, connect and start replicating. Earlier writes wait for that.
        let arrival_us = redirect.us() + Step::new(PredictedPhase::Resume, resume.iter().copied()).us();
        resume.push(Part { term: Term::Followers, us: (4.0 * node - arrival_us).max(0.0) });
        resume.extend([trips(2, node), syncs(1, times.sync_us)]);
    } else if pair.replication.durability != Durability::Received {
        resume.push(syncs(1, times.sync_us));
    }
    resume.extend(path.response);
    [redirect, Step::new(PredictedPhase::Resume, resume)]
}

/// Predicts a master with standbys.
pub(super) fn master_standby(
    scenario: &Scenario,
    pair: &MasterStandby,
    rates: Rates,
    others: Option<Rates>,
) -> SystemPrediction {
    let times = Latencies::of(scenario);
    let nodes = u32::from(pair.standbys) + 1;
    let (limit_us, detection) = detection_timeout(scenario, &pair.detection, &times);
    let detect = match &pair.decision {
        Decision::Sentinels(sentinels) => Step::new(PredictedPhase::Detect, sentinel::detect(sentinels)),
        _ => Step::new(PredictedPhase::Detect, [detection]),
    };
    let (decided, lease_elapsed_us) = decide(pair, &times, false);
    let decide_step = Step::new(PredictedPhase::Decide, decided);
    let fence_step = Step::new(PredictedPhase::Fence, fence(pair, &times, limit_us + lease_elapsed_us));
    let promoted = Step::new(PredictedPhase::Promote, promote(pair, &times));
    let elapsed_us = [&detect, &decide_step, &fence_step, &promoted].into_iter().map(Step::us).sum();
    let interval_us = pair.detection.heartbeat_us as f64;
    let catch_up_us = interval_us / 2.0 + 6.0 * times.node_us + times.sync_us as f64;
    // Fencing power-cycles the old master, which reboots while the new one replays its log.
    let revives = pair.fencing.stonith.as_ref().is_some_and(|stonith| stonith.reboot);
    let up_us = (scenario.machines.boot_us + scenario.machines.start_us) as f64;
    let returns_us = if revives { up_us + catch_up_us - promoted.us() } else { f64::INFINITY };
    let [redirect, resume] =
        client_steps(scenario, pair, &times, elapsed_us, first_write_stall_us(pair, limit_us), returns_us);
    let failover = steps([detect, decide_step, fence_step, promoted.clone(), redirect, resume]);

    let choose = election_quorum(scenario, nodes);
    let recovery_steps = restart_steps(scenario, pair, &times, choose, limit_us, promoted);
    let unseen_us = times.unseen_us(probe_latency_us(scenario, &times, replication_us(pair, &times)));
    let measured = |us: f64| SystemPrediction::observed_seconds(us, unseen_us);
    // A standby that returns hears from the master, connects and receives the pending writes, which are then
    // acknowledged.
    let proxied = if matches!(scenario.router, Router::Proxy(_)) { times.node_us } else { 0.0 };
    let rejoin_us = catch_up_us + times.client_us + proxied;
    let write = write_nodes(&scenario.config(scenario.seed));
    // Removing a standby from the in-sync set needs a majority.
    let needs_majority =
        is_group(scenario) || write_quorum(pair).uses_in_sync_set() && pair.decision == Decision::Majority;
    let write = if needs_majority { write.max(choose) } else { write };
    let votes = scenario.shape().decider == Decider::Majority && has_witness(nodes) && !is_group(scenario);
    let witness = Rates::of_others(scenario, Class::Witness, others).filter(|_| votes);
    let succession = Succession {
        choose: choose.max(1),
        write,
        in_sync: agrees_in_sync(scenario),
        // `write` assumes that the witness is up. Without it, that majority takes another node.
        steps_down: pair.fencing.lease.is_some() && matches!(pair.decision, Decision::Majority)
            || needs_majority && witness.is_some(),
        revives,
        takeover_seconds: measured(sum_us(&failover)),
        again_seconds: measured(sum_us(&recovery_steps)),
        rejoin_seconds: measured(rejoin_us),
        stall: stall(write_quorum(pair), limit_us, &times),
        ..rates.nodes(nodes)
    };
    let (succession, share, outages_per_hour) = solve_with_helpers(pair, &succession, witness);
    let model = Model::Failover(succession);
    SystemPrediction { model, failover, again: recovery_steps, unseen_us, share, outages_per_hour, manager: None }
}

/// Returns the number of data nodes that must be up to choose a master, assuming that the witness is up.
fn election_quorum(scenario: &Scenario, nodes: u32) -> u32 {
    match scenario.shape().decider {
        Decider::Majority if has_witness(nodes) && !is_group(scenario) => nodes.div_ceil(2),
        Decider::Majority => nodes / 2 + 1,
        _ => 1,
    }
}

fn is_group(scenario: &Scenario) -> bool {
    scenario.config(scenario.seed).runs(ProductKind::GroupReplication)
}

/// Returns the generic options that behave like the scenario's. Group Replication waits for a majority.
pub(super) fn equivalent(scenario: &Scenario, pair: &MasterStandby) -> MasterStandby {
    let mut pair = pair.clone();
    if is_group(scenario) {
        pair.detection = scenario.config(scenario.seed).nodes.detection;
        pair.replication.mode = ReplicationMode::SemiSync { standbys: pair.standbys.div_ceil(2) };
    }
    pair
}

/// Whether there is a witness, which is the case for an even number of data nodes.
fn has_witness(nodes: u32) -> bool {
    nodes.is_multiple_of(2)
}

/// Solves the chain of the nodes that may become master, and returns its model with all other machines up.
///
/// `all` describes all data nodes. The witness and the standbys that are never promoted only help to reach its quorums, so the
/// result is the mean over how many of them are up.
pub(super) fn solve_with_helpers(
    pair: &MasterStandby,
    all: &Succession,
    witness: Option<Rates>,
) -> (Succession, Share, f64) {
    let helpers = u32::from(pair.excluded_standbys());
    let nodes = all.nodes - helpers;
    let min_candidates = if waits_for_candidates(pair) { write_quorum(pair).min_nodes().into() } else { 1 };
    let with = |up: u32, missing_votes: u32| Succession {
        nodes,
        choose: (all.choose + missing_votes).saturating_sub(up).max(1),
        write: all.write.saturating_sub(up).max(min_candidates),
        stall: all
            .stall
            .map(|(below, seconds)| (below.saturating_sub(if waits_for_candidates(pair) { 0 } else { up }), seconds)),
        ..all.clone()
    };
    let node = Rates { mttf_us: all.mttf_hours * HOUR_US, mttr_us: all.mttr_hours * HOUR_US }.share();
    // A failover that lacks the witness's vote also goes ahead when the witness returns, which shortens the wait to this share.
    let wait_share = witness
        .filter(|_| !all.steps_down)
        .map_or(1.0, |witness| witness.mttr_us / (witness.mttr_us + all.mttr_hours * HOUR_US));
    let witness = witness.map_or(Share { up: 1.0, down: 0.0 }, Rates::share);
    let (mut share, mut outages_per_hour) = (Share::default(), 0.0);
    for up in 0..=helpers {
        let mut with_witness = 0.0;
        for (missing_votes, chance) in
            [(0, witness.up), (1, witness.down)].into_iter().filter(|(_, chance)| *chance > 0.0)
        {
            let (model, weight) = (with(up, missing_votes), chance * exactly(up, helpers, node));
            let (one, per_hour) = if model.write > nodes || model.steps_down && model.choose > nodes {
                // The outage ends with the repair of any helper.
                (Share { up: 0.0, down: 1.0 }, f64::from(helpers - up + missing_votes) / all.mttr_hours)
            } else {
                solve_steady_state(&Succession { choose: model.choose.min(nodes), ..model }.chain())
            };
            let one = if missing_votes == 0 {
                with_witness = one.down;
                one
            } else {
                Share::but(with_witness + wait_share * (one.down - with_witness))
            };
            share = Share { up: share.up + weight * one.up, down: share.down + weight * one.down };
            outages_per_hour += weight * per_hour;
        }
    }
    (with(helpers, 0), share, outages_per_hour)
}

/// Returns how long writes stall when a standby fails, in seconds, and the number of nodes below which they do. `None` if the
/// stall is shorter than the clients' timeout, so that writes are only slow.
pub(super) fn stall(quorum: WriteQuorum, detector_us: f64, times: &Latencies) -> Option<(u32, f64)> {
    let after_us = timeout_us(quorum.timeout()?, detector_us);
    let below = 1 + u32::from(quorum.standbys_awaited());
    (after_us + 2.0 * times.client_us > times.timeout_us).then_some((below, after_us / 1e6))
}

/// Returns the steps of the recovery once enough nodes are up again to choose a master.
fn restart_steps(
    scenario: &Scenario,
    pair: &MasterStandby,
    times: &Latencies,
    choose: u32,
    limit_us: f64,
    promoted: Step,
) -> Vec<Step> {
    let interval_us = pair.detection.heartbeat_us as f64;
    // A node that stayed up keeps campaigning. One that has just started waits for a full timeout first.
    let (detect, waited_us) = if choose > 1 && matches!(pair.decision, Decision::Majority) {
        let next = 2.75 * interval_us / f64::from(choose);
        (Part { term: Term::NextCampaign, us: next }, next)
    } else if matches!(pair.decision, Decision::Sentinels(_)) {
        (trips(0, 0.0), 0.0)
    } else {
        (Part { term: Term::WholeSilence { limit_us: limit_us as Micros }, us: limit_us }, limit_us)
    };
    let (decided, lease_elapsed_us) = decide(pair, times, true);
    // Lease grants aren't persisted, so a restarted node assumes that it granted one at startup.
    let fenced = fence(pair, times, waited_us + lease_elapsed_us);
    let [redirect, resume] = client_steps(scenario, pair, times, f64::INFINITY, None, f64::INFINITY);
    steps([
        Step::new(PredictedPhase::Detect, [detect]),
        Step::new(PredictedPhase::Decide, decided),
        Step::new(PredictedPhase::Fence, fenced),
        promoted,
        redirect,
        resume,
    ])
}
