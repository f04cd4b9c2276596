//! The mean duration of each step of a Sentinel failover, as implemented in `ha/products/sentinel`.

use ha_lab_engine::scenario::Sentinels;

use super::binomial;
use super::failover::Latencies;
use super::step::{Part, Term, syncs, trips};

/// A Sentinel's timer runs at a random 10 to 19 Hz. These are the mean period, and the mean time from a random instant
/// to the next tick.
const TICK_US: (f64, f64) = (71_300.0, 37_200.0);
/// A ping, or an `INFO` during a failover, is sent at the first tick after one second.
const SECOND_US: f64 = 1_000_000.0 + TICK_US.1;

fn ticks(count: u32) -> Part {
    Part { term: Term::Looks { count }, us: f64::from(count) * TICK_US.0 }
}

/// Returns the wait for the first tick after a reply that takes `answer_us`.
fn tick_after(answer_us: f64) -> Part {
    Part { term: Term::Looks { count: 1 }, us: TICK_US.0.max(answer_us + TICK_US.1) - answer_us }
}

/// Returns the parts until a quorum of Sentinels has waited `down-after-milliseconds` for a reply. Their pings aren't
/// synchronized.
pub(super) fn detect(sentinels: &Sentinels) -> Vec<Part> {
    let share = f64::from(sentinels.quorum) / f64::from(sentinels.count + 1);
    let down_after_us = sentinels.down_after_us;
    vec![
        Part { term: Term::NextPing, us: share * SECOND_US },
        Part { term: Term::Owed { down_after_us }, us: down_after_us as f64 + TICK_US.1 },
    ]
}

/// Returns the parts in which the Sentinels agree and elect a leader, which selects and promotes a replica.
pub(super) fn decide(times: &Latencies) -> Vec<Part> {
    let round_trip_us = 2.0 * times.node_us;
    let elected_us = round_trip_us + 2.0 * times.sync_us as f64;
    vec![trips(5, times.node_us), syncs(2, times.sync_us), tick_after(round_trip_us), tick_after(elected_us), ticks(2)]
}

/// The mean cost of a split vote, after which no Sentinel tries again for twice the `failover-timeout`.
///
/// Sentinels find the master down at times spread over one ping interval, and each then votes for itself unless another one's
/// request has arrived. The vote splits if the first candidate has too many rivals to reach a majority.
pub(super) fn split_vote(sentinels: &Sentinels, times: &Latencies) -> Part {
    let count = u32::from(sentinels.count);
    let needed = u32::from(sentinels.quorum).max(count / 2 + 1);
    let rivals = (count + 1).saturating_sub(needed);
    let trip = (times.node_us / SECOND_US).min(1.0);
    let power = |base: f64, exponent: u32| libm::pow(base, f64::from(exponent));
    // The rivals find the master down within one trip of the first (as in Ongaro's dissertation, chapter 9).
    let together: f64 =
        (rivals..=count).map(|k| binomial(count, k) * power(trip, k) * power(1.0 - trip, count - k)).sum();
    // Or the first is up to two trips further ahead. It repeats its question until it has an answer, so it learns from the second,
    // and its request then arrives half a timer period too late.
    let delay = TICK_US.1 / SECOND_US;
    let lead = (2.0 * trip - delay).max(0.0);
    let head_start = f64::from(count * count.saturating_sub(1)) * lead * (1.0 - trip - lead / 2.0).max(0.0);
    let chance = match rivals {
        _ if count == 1 => 0.0,
        0 | 1 => together,
        _ => together + head_start * binomial(count - 2, rivals - 1) * power(delay, rivals - 1),
    };
    let permille = (chance * 1_000.0).round() as u32;
    // A chance that rounds to zero would only clutter the breakdown.
    let us = if permille == 0 { 0.0 } else { chance * 2.0 * sentinels.failover_timeout_us as f64 };
    Part { term: Term::SplitVotes { permille }, us }
}

/// Returns the parts until the leader sees the promotion, and the Sentinel that a client asks learns of it. The leader
/// queried all replicas when it found the master down, and does so again a second later, unless it already polls every
/// second.
pub(super) fn notify_clients(sentinels: &Sentinels, times: &Latencies) -> Vec<Part> {
    let elapsed_us = super::step::Step::new(super::PredictedPhase::Decide, decide(times)).us() - 2.0 * times.node_us;
    let since_then_us = (SECOND_US + 2.0 * times.node_us - elapsed_us).max(0.0) % SECOND_US;
    let next_info_us = if sentinels.info_us > 1_000_000 { since_then_us } else { SECOND_US / 2.0 };
    let others = 1.0 - 1.0 / f64::from(sentinels.count.max(1));
    vec![
        Part { term: Term::NextInfo, us: next_info_us },
        trips(2, times.node_us),
        Part { term: Term::Hello, us: others * (TICK_US.1 + times.node_us) },
        times.next_probe(),
        trips(2, times.client_us),
    ]
}
