//! Predictions for a consensus ensemble: the steps of a Raft or Zab election, and the resulting Markov chain.
//!
//! A follower's timeout runs from the leader's last message, which can be a heartbeat or a write. Members that have
//! never communicated need a connection first, so their first message takes three one-way trips.

use ha_lab_engine::scenario::{Cluster, Etcd, Manager, ReadLevel, Scenario, Timing, Wire, Zookeeper};
use ha_lab_sim::{Micros, limits};
use ha_lab_systems::ha::manager::member::mongodb_heartbeats::{
    HEARTBEAT_TIMEOUT_US, catch_up_us, sync_source_timeout_us,
};
use ha_lab_systems::ha::product::ProductKind;
use ha_lab_theory::models::Succession;

use super::failover::{ClientPath, Latencies, probe_latency_us, write};
use super::heartbeat_age::LeaderTraffic;
use super::race::{PeriodicChecks, Race};
use super::step::{Part, PredictedPhase, Step, Term, steps, sum_us, syncs, trips, work};
use super::{Model, Rates, SystemPrediction, binomial, solve_steady_state};

/// The phases of an election after the leader fails, and after a member returns to an ensemble that has no leader.
pub(super) struct Election {
    pub(super) detect: Step,
    pub(super) decide: Step,
    pub(super) promote: Step,
    pub(super) restart_detect: Step,
    pub(super) restart_decide: Step,
}

impl Election {
    /// Returns the election time after the leader fails.
    pub(super) fn total_us(&self) -> f64 {
        self.detect.us() + self.decide.us() + self.promote.us()
    }

    /// Returns the election time after a member returns.
    pub(super) fn restart_total_us(&self) -> f64 {
        self.restart_detect.us() + self.restart_decide.us() + self.promote.us()
    }
}

/// Predicts an ensemble that stores the data in its own log.
pub(super) fn ensemble(scenario: &Scenario, cluster: &Cluster, rates: Rates) -> SystemPrediction {
    let times = Latencies::of(scenario);
    let members = u32::from(cluster.members.max(1));
    let traffic = client_traffic(scenario, cluster, &times);
    let election_with = |waiting: u32| {
        let mut election =
            election(&cluster.manager, (members, waiting), &times, traffic, scenario.network.connection_timeout_us);
        election.promote.parts.extend(mongodb_wait(scenario, cluster, waiting));
        election
    };
    let all_up = election_with(u32::from(cluster.data_members()).saturating_sub(1));
    let elapsed_us = all_up.total_us();
    let steps_after = |elapsed_us: f64| client_steps(scenario, cluster, &times, elapsed_us);
    let [redirect, resume] = steps_after(elapsed_us - last_return_to_leader_us(all_up.detect.us(), &times));
    // If other members are down too, fewer timers compete, so the first one fires later.
    let mean_election_us: f64 =
        followers_up(members, rates).map(|(chance, waiting)| chance * election_with(waiting).total_us()).sum();
    let extra_us = if members > 1 { mean_election_us - elapsed_us } else { 0.0 };
    let failover = steps([all_up.detect, all_up.decide, all_up.promote.clone(), redirect, resume]);
    let [redirect, resume] = steps_after(f64::INFINITY);
    let again = steps([all_up.restart_detect, all_up.restart_decide, all_up.promote, redirect, resume]);
    let unseen_us = times.unseen_us(probe_latency_us(scenario, &times, 2.0 * times.node_us));
    let succession = quorum(members, rates, sum_us(&failover) + extra_us - unseen_us, sum_us(&again) - unseen_us);
    // Arbiters don't help a write that waits for a majority.
    let nodes = if cluster.acknowledge_early { members } else { cluster.data_members().max(1).into() };
    let needed = succession.write.min(nodes);
    let succession = Succession { nodes, choose: needed, write: needed, ..succession };
    let (share, outages_per_hour) = solve_steady_state(&succession.chain());
    SystemPrediction {
        model: Model::Quorum(succession),
        failover,
        again,
        unseen_us,
        share,
        outages_per_hour,
        manager: None,
    }
}

/// Returns MongoDB's wait for a silent primary, averaged over the first election timeout and the heartbeats' phases.
fn mongodb_wait(scenario: &Scenario, cluster: &Cluster, waiting: u32) -> Option<Part> {
    const POINTS: u32 = 20;
    let Manager::Etcd(Etcd { timing: Timing::Continuous(timing), .. }) = &cluster.manager else { return None };
    if cluster.members < 3 || !scenario.config(scenario.seed).runs(ProductKind::MongoDb) {
        return None;
    }
    let (lo_us, hi_us, interval_us) = (timing.election_lo_us, timing.election_hi_us, timing.heartbeat_us);
    let needs_arbiter = cluster.data_members() <= cluster.members / 2 + 1;
    // Local reads don't wait for the secondaries to replicate from the new primary.
    let only_reads_locally = scenario.clients.read_permille == 1_000 && cluster.reads == ReadLevel::Local;
    let replicates_us = if cluster.acknowledge_early || only_reads_locally { 0 } else { sync_source_timeout_us(lo_us) };
    let quantiles = || (0..POINTS).map(|point| (f64::from(point) + 0.5) / f64::from(POINTS));
    let phases_us = || quantiles().map(|quantile| (quantile * interval_us as f64) as Micros);
    let mut total_us = 0;
    for quantile in quantiles() {
        let offset = 1.0 - libm::pow(quantile, 1.0 / f64::from(waiting.max(1)));
        let first_us = lo_us + (offset * hi_us.saturating_sub(lo_us) as f64) as Micros;
        for arbiter_us in phases_us() {
            let votes_us = if needs_arbiter { HEARTBEAT_TIMEOUT_US + arbiter_us } else { 0 };
            let retries_us = votes_us.saturating_sub(first_us).next_multiple_of(lo_us.midpoint(hi_us).max(1));
            let silences_us = phases_us().map(|phase_us| (first_us + retries_us).saturating_sub(phase_us));
            let fetch_us = replicates_us.saturating_sub(first_us + retries_us).next_multiple_of(interval_us.max(1));
            total_us +=
                silences_us.map(|us| retries_us + catch_up_us(us, interval_us, lo_us).max(fetch_us)).sum::<Micros>();
        }
    }
    Some(Part { term: Term::MarkedDown, us: total_us as f64 / f64::from(POINTS.pow(3)) })
}

/// When clients that use discovery last return to the dead leader, counted from its failure; 0 if they never do.
///
/// Their requests to it keep timing out for two client timeouts, and they avoid it for two more. Then they follow the other
/// members' advice again, which names the dead leader until its failure has been detected.
fn last_return_to_leader_us(detect_us: f64, times: &Latencies) -> f64 {
    detect_us - detect_us % (4.0 * times.timeout_us)
}

/// Returns the distribution of the number of followers that are up when the leader fails, given that they form a
/// majority, as (probability, count).
fn followers_up(members: u32, rates: Rates) -> impl Iterator<Item = (f64, u32)> {
    let share = rates.share();
    let others = members.saturating_sub(1);
    let chance = move |up: u32| {
        binomial(others, others - up)
            * libm::pow(share.up, f64::from(up))
            * libm::pow(share.down, f64::from(others - up))
    };
    let enough = (members / 2 + 1).min(others)..=others;
    let total: f64 = enough.clone().map(chance).sum();
    enough.map(move |up| (chance(up) / total, up))
}

/// Returns the client traffic that makes the leader send messages. All client groups send both of their probes at the
/// same time.
fn client_traffic(scenario: &Scenario, cluster: &Cluster, times: &Latencies) -> LeaderTraffic {
    let clients = &scenario.clients;
    let per_us = clients.mean_gap_us.map_or(0.0, |gap| f64::from(times.client_groups) / gap.max(1) as f64);
    let reads = f64::from(clients.read_permille.min(1_000)) / 1_000.0;
    let reads_need_quorum = cluster.reads == ReadLevel::Linearizable;
    let probes_need_quorum = times.probe_us > 0.0 && (clients.probes_writes() || reads_need_quorum);
    LeaderTraffic {
        probe_us: if probes_need_quorum { times.probe_us } else { f64::INFINITY },
        write_rate: per_us * (1.0 - reads),
        read_rate: if reads_need_quorum { per_us * reads } else { 0.0 },
        commit_us: 2.0 * times.node_us + times.sync_us as f64,
        ..LeaderTraffic::heartbeats_only(f64::INFINITY)
    }
}

/// Returns the model in which elections and writes both need a majority.
pub(super) fn quorum(members: u32, rates: Rates, takeover_us: f64, again_us: f64) -> Succession {
    let majority = members / 2 + 1;
    Succession {
        choose: majority,
        write: majority,
        steps_down: true,
        takeover_seconds: takeover_us.max(1.0) / 1e6,
        again_seconds: again_us.max(1.0) / 1e6,
        ..rates.nodes(members)
    }
}

/// Returns the steps from the time the leader can commit until clients get responses.
fn client_steps(scenario: &Scenario, cluster: &Cluster, times: &Latencies, elapsed_us: f64) -> [Step; 2] {
    let path = ClientPath::of(scenario, times, elapsed_us);
    let session_us = if let Manager::Zookeeper(_) = cluster.manager { times.jvm.session_us } else { 0 };
    let mut resume = path.request;
    resume.extend([work(session_us), write(cluster.write_us), trips(2, times.node_us), syncs(1, times.sync_us)]);
    resume.extend(path.response);
    [Step::new(PredictedPhase::Redirect, path.redirect), Step::new(PredictedPhase::Resume, resume)]
}

/// Returns the election in an ensemble of `members` with `waiting` followers up. `traffic` is what the leader sends
/// besides heartbeats.
pub(super) fn election(
    manager: &Manager,
    (members, waiting): (u32, u32),
    times: &Latencies,
    traffic: LeaderTraffic,
    connection_timeout_us: Micros,
) -> Election {
    match manager {
        Manager::Etcd(etcd) => raft(etcd, members, waiting, times, traffic, connection_timeout_us),
        Manager::Zookeeper(zookeeper) => zab(zookeeper, members, times, traffic),
    }
}

fn raft(
    etcd: &Etcd,
    members: u32,
    waiting: u32,
    times: &Latencies,
    traffic: LeaderTraffic,
    connection_timeout_us: Micros,
) -> Election {
    let (lo_us, hi_us, heartbeat_us, resets_on_new_term) = match &etcd.timing {
        Timing::Continuous(times) => (times.election_lo_us, times.election_hi_us, times.heartbeat_us, false),
        Timing::Ticks(ticks) => {
            let n = Micros::from(ticks.election_ticks.max(1));
            let heartbeat_us = Micros::from(ticks.heartbeat_ticks.max(1)) * ticks.tick_us;
            ((n - 1) * ticks.tick_us + 1, (2 * n - 1) * ticks.tick_us, heartbeat_us, true)
        }
        Timing::Hashicorp(timeouts) => {
            let (election_us, heartbeat_us) = (timeouts.election_timeout_us, 3 * timeouts.heartbeat_timeout_us / 20);
            (election_us, 2 * election_us, heartbeat_us, true)
        }
    };
    let checks = match &etcd.timing {
        Timing::Hashicorp(timeouts) => {
            Some(PeriodicChecks { timeout_us: timeouts.heartbeat_timeout_us, refuses_votes: etcd.check_quorum })
        }
        Timing::Continuous(_) | Timing::Ticks(_) => None,
    };
    let waiting = waiting.max(1);
    let range = hi_us.saturating_sub(lo_us).max(1) as f64;
    let first_us = checks.map_or(lo_us as f64 + range / f64::from(waiting + 1), |checks| checks.first_of_us(waiting));
    let silence_us = checks.map_or((lo_us, hi_us), |checks| (checks.timeout_us, 3 * checks.timeout_us));
    let age_us = LeaderTraffic { heartbeat_us: traffic.heartbeat_us.min(heartbeat_us as f64), ..traffic }.age_us();
    let term =
        Term::FirstTimeout { lo_us: silence_us.0, hi_us: silence_us.1, waiting, words_us: (2.0 * age_us) as Micros };
    let detection = Part { term, us: (first_us - age_us + times.node_us).max(0.0) };

    // On a new connection a request takes three trips, and the response one.
    let connects = etcd.wire == Wire::Connection;
    let first_trip = if connects { 4 } else { 2 };
    let (node, sync_us) = (times.node_us, times.sync_us);
    let request_trips = if etcd.pre_vote { first_trip + 2 } else { first_trip };
    // The candidate syncs its own vote, and then the voter syncs its vote.
    let campaign = |request_trips: u32| [trips(request_trips, node), syncs(2, sync_us)];
    let race = Race {
        members,
        waiting,
        lo_us: lo_us as f64,
        hi_us: hi_us.max(lo_us + 1) as f64,
        trip_us: times.node_range_us,
        sync_us: sync_us as f64,
        pre_vote: etcd.pre_vote,
        connects,
        resets_on_new_term,
        checks,
    };
    let cost = race.split_vote_cost();
    let permille = (cost.again * 1_000.0).round() as u32;
    let term = if race.needs_majority_timeout() { Term::MajorityTimeout } else { Term::SplitVotes { permille } };
    let repeats = Part { term, us: cost.cost_us };
    let decide = |request_trips: u32| campaign(request_trips).into_iter().chain([repeats]);

    // A member that returns waits for a full election timeout, unless the others reconnect first, with exponential
    // backoff.
    let is_single_member = members == 1;
    let waits_us = if is_single_member { first_us } else { next_campaign_us(lo_us, hi_us, connection_timeout_us) };
    Election {
        detect: Step::new(PredictedPhase::Detect, [detection]),
        decide: Step::new(PredictedPhase::Decide, decide(request_trips)),
        // The first entry of the term has to reach a majority of disks.
        promote: Step::new(PredictedPhase::Promote, [trips(2, node), syncs(1, sync_us)]),
        restart_detect: Step::new(PredictedPhase::Detect, [Part { term: Term::NextCampaign, us: waits_us }]),
        // By then no member still follows a leader, so the first campaign succeeds.
        restart_decide: if race.needs_majority_timeout() {
            Step::new(PredictedPhase::Decide, campaign(request_trips))
        } else {
            Step::new(PredictedPhase::Decide, decide(request_trips))
        },
    }
}

/// Returns the mean time until a connection to the returned member succeeds, or the member campaigns itself. Connection
/// attempts back off exponentially until the connection timeout, and the member returns at a random point in that
/// cycle.
fn next_campaign_us(lo_us: Micros, hi_us: Micros, connection_timeout_us: Micros) -> f64 {
    const STEPS: u32 = 400;
    let mut pauses = Vec::new();
    let (mut pause, mut sum) = (limits::RETRANSMIT_FIRST_US, 0);
    while sum < connection_timeout_us {
        let capped = pause.min(connection_timeout_us - sum);
        pauses.push(capped as f64);
        sum += capped;
        pause = (pause * 2).min(limits::RETRANSMIT_MAX_US);
    }
    let total: f64 = pauses.iter().sum();
    let (lo, hi) = (lo_us as f64, hi_us.max(lo_us + 1) as f64);
    let step = hi / f64::from(STEPS);
    let survives = |at: f64| {
        let not_connected = pauses.iter().map(|pause| (pause - at).max(0.0)).sum::<f64>() / total.max(1.0);
        not_connected * ((hi - at) / (hi - lo)).clamp(0.0, 1.0)
    };
    (0..STEPS).map(|index| survives((f64::from(index) + 0.5) * step) * step).sum()
}

fn zab(zookeeper: &Zookeeper, members: u32, times: &Latencies, traffic: LeaderTraffic) -> Election {
    let (node, sync_us, jvm, tick_us) = (times.node_us, times.sync_us, times.jvm, zookeeper.tick_us);
    // The leader pings every half tick. Proposals and commits also reset the timeout.
    let ping_us = tick_us as f64 / 2.0;
    let age_us = LeaderTraffic { heartbeat_us: traffic.heartbeat_us.min(ping_us), read_rate: 0.0, ..traffic }.age_us();
    let silence_us = f64::from(zookeeper.sync_limit) * tick_us as f64 - age_us + node;
    let term = Term::Silence { beats_permille: zookeeper.sync_limit * 2_000, heartbeat_us: tick_us / 2 };
    let wait_us = zookeeper.finalize_wait_us;
    let waits = Part { term: Term::FinalizeWait { wait_us }, us: wait_us as f64 };
    // With three members, the follower finishes the election before the leader does, and half of the time it connects
    // too early. With more, the leader finishes first. If the leader needs time to start listening, every follower is
    // too early.
    let retry_us = zookeeper.connect_retry_us;
    let early = |permille, us| Part { term: Term::CameTooEarly { permille, retry_us }, us };
    let follower_connects = match members / 2 + 1 {
        _ if jvm.listen_us > 0 => early(1_000, 2.0 * node + retry_us as f64),
        2 => early(500, f64::midpoint(2.0 * node, retry_us as f64)),
        _ => trips(1, node),
    };
    let is_single_member = members == 1;
    let rejoin = if is_single_member { trips(0, node) } else { trips(5, node) };
    let votes = work(2 * jvm.vote_us);
    // All members start looking within one trip of each other and connect to each other; of two connections, the later
    // one is kept. The best vote takes three trips on its sender's connection or two on the peer's, and the reply one
    // more. If enough peers connected later than its sender, a quorum agrees one trip sooner. With three members, the
    // follower would then be too early (see above).
    let (others, needed) = (members.saturating_sub(1), members / 2);
    let agreed_share = if needed > 1 { f64::from(needed) / f64::from(others) } else { 1.0 };
    Election {
        detect: Step::new(PredictedPhase::Detect, [Part { term, us: silence_us.max(0.0) }]),
        decide: Step::new(
            PredictedPhase::Decide,
            [
                work(jvm.stop_us + jvm.cold_us),
                trips(3, node),
                trips(1, agreed_share * node),
                votes,
                waits,
                follower_connects,
            ],
        ),
        // The members agree on the leader's epoch and history.
        promote: Step::new(
            PredictedPhase::Promote,
            [trips(if is_single_member { 0 } else { 4 }, node), syncs(3, sync_us), work(jvm.serve_us)],
        ),
        // A member that returns notifies the others immediately.
        restart_detect: Step::new(PredictedPhase::Detect, []),
        restart_decide: Step::new(
            PredictedPhase::Decide,
            [rejoin, votes, waits, follower_connects].into_iter().filter(|_| !is_single_member),
        ),
    }
}
