//! Replays an outage to find the periods in which something other than the failover blocked the service.

use ha_lab_sim::{Event, Fault, Micros, SimTime, World};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::message::Command;
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::ha::service::Tier;
use ha_lab_systems::measure::TierRecorder;

use super::waits::Period;
use super::{Outage, Wait};
use crate::explain::blocker::{Blocker, Group, tier_of};
use crate::explain::cluster_state;
use crate::explain::history::key_events;
use crate::explain::{Belief, Condition, ConditionKind, beliefs, conditions};
use crate::player::{Player, RecordedEvent};

/// The maximum number of times at which the machines and the network are inspected.
const MAX_SAMPLES: usize = 128;
/// The longest period that is replayed instead of skipped with a checkpoint.
const MAX_REPLAY_US: Micros = 30_000_000;
/// The most that is replayed of a service's outage. The last sample stands for the rest of a longer outage.
const MAX_SAMPLED_US: Micros = 60_000_000;
/// The time between two samples.
const STEP_US: Micros = 200_000;

/// What the service waits for at one time.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Sample {
    /// The data system's failover, which the recorded phases describe.
    Failover,
    /// Nothing shows, because the counts of traffic lag, or the last requests have yet to time out.
    Unclear,
    Of(Wait),
}

/// The times of one run that have been inspected, so that a growing outage isn't replayed again and again.
#[derive(Debug, Default)]
pub struct WaitSamples(Vec<(SimTime, Option<Wait>)>);

/// Returns the periods in which no failover could restore the service.
pub(super) fn blocked_periods(player: &Player, outage: &Outage) -> Vec<Period> {
    if player.world().config().is_service() {
        return of_cluster(player, outage, &mut WaitSamples::default()).unwrap_or_else(|| at_intervals(player, outage));
    }
    at_changes(player, outage, &mut WaitSamples::default(), &|world| match sample(world, &[], outage) {
        // The recorded phases already tell whether a pool waited for a health check or for a repair.
        Sample::Of(wait @ (Wait::NoRouter | Wait::NoStorage | Wait::NoNode | Wait::NoMajority)) => Some(wait),
        _ => None,
    })
}

/// Returns the periods of an outage that is mostly due to Kubernetes. Its waits are too long to sample at intervals.
pub(super) fn of_cluster(player: &Player, outage: &Outage, known: &mut WaitSamples) -> Option<Vec<Period>> {
    player.scenario().kubernetes()?;
    let mut periods = at_changes(player, outage, known, &|world| {
        cluster_state(world).filter(|(_, fails)| *fails).map(|(state, _)| state.wait())
    });
    let blocked_us: Micros = periods.iter().map(|(from, until, _)| until.since(*from)).sum();
    // Requests go on failing until their timeouts and retries are over, so each period lasts until the next.
    periods.first_mut()?.0 = outage.started;
    periods.iter_mut().rfold(outage.until, |next, period| {
        period.1 = next;
        period.0
    });
    (2 * blocked_us >= outage.length_us().min(MAX_SAMPLED_US)).then_some(periods)
}

/// Samples a system without tiers whenever a machine, a link or a role changes.
fn at_changes(
    player: &Player,
    outage: &Outage,
    known: &mut WaitSamples,
    wait_at: &dyn Fn(&World<Ha>) -> Option<Wait>,
) -> Vec<Period> {
    let is_change = |record: &&RecordedEvent| match record.event {
        Event::Note { note, .. } => {
            matches!(
                note,
                Note::Decided { .. } | Note::BecameMaster { .. } | Note::SteppedDown { .. } | Note::Kubernetes(_)
            )
        }
        event => matches!(event, Event::Fault { .. } | Event::Machine { .. }),
    };
    let changes = key_events(player, outage.started, outage.until).iter().filter(is_change);
    let mut times: Vec<SimTime> = std::iter::once(outage.started).chain(changes.map(|record| record.at)).collect();
    times.dedup();
    times.push(outage.until);
    known.0.retain(|(at, _)| (outage.started..outage.until).contains(at));
    let mut replay = None;
    let period = |pair: &[SimTime]| {
        if let Some((_, wait)) = known.0.iter().find(|(at, _)| *at == pair[0]) {
            return Some((pair[0], pair[1], (*wait)?));
        }
        let replay = replay.get_or_insert_with(|| player.replay(pair[0]));
        if pair[0].since(replay.world().now()) > MAX_REPLAY_US {
            *replay = player.replay(pair[0]);
        }
        replay.run_until(pair[0], &mut ());
        let wait = wait_at(replay.world());
        known.0.push((pair[0], wait));
        Some((pair[0], pair[1], wait?))
    };
    times.windows(2).take(MAX_SAMPLES).filter_map(period).collect()
}

/// Samples a service at regular times, because its conditions change with its traffic.
fn at_intervals(player: &Player, outage: &Outage) -> Vec<Period> {
    let mut replay = player.replay(SimTime::from_us(outage.started.us().saturating_sub(2 * TierRecorder::RECENT_US)));
    let mut traffic = TierRecorder::default();
    let mut samples = Vec::new();
    let mut from = outage.started;
    while from < outage.until {
        let next = from.after(STEP_US).min(outage.until);
        replay.run_until(from.after(next.since(from) / 2), &mut traffic);
        let until = if next.since(outage.started) < MAX_SAMPLED_US { next } else { outage.until };
        samples.push((from, until, sample(replay.world(), &conditions(replay.world(), &traffic), outage)));
        from = until;
    }
    // An unclear period belongs to the wait that follows it, or else to the one before.
    for pair in (1..samples.len())
        .rev()
        .map(|index| (index - 1, index))
        .chain((1..samples.len()).map(|index| (index, index - 1)))
    {
        if let (Sample::Unclear, known @ Sample::Of(_)) = (samples[pair.0].2, samples[pair.1].2) {
            samples[pair.0].2 = known;
        }
    }
    samples
        .into_iter()
        .filter_map(
            |(from, until, sample)| if let Sample::Of(wait) = sample { Some((from, until, wait)) } else { None },
        )
        .collect()
}

/// Maps what blocks the service in one state to a wait.
fn sample(world: &World<Ha>, conditions: &[Condition], outage: &Outage) -> Sample {
    let wait = match Blocker::of(world, conditions, &beliefs(world), outage.shard) {
        None => None,
        Some(Blocker::Failover(_)) => return Sample::Failover,
        Some(Blocker::Entry(condition) | Blocker::Load(condition)) => wait_of(&condition),
        Some(Blocker::Stopped(Group::Routers, _)) => Some(Wait::NoRouter),
        Some(Blocker::Stopped(Group::Storage, _)) => Some(Wait::NoStorage),
        Some(Blocker::Stopped(Group::Copies, _)) => Some(Wait::NoNode),
        Some(Blocker::NoMajority) => Some(Wait::NoMajority),
        Some(Blocker::Undetected(belief)) => Some(wait_for_detection(world, &belief, outage)),
    };
    let zones = conditions.first().filter(|condition| condition.kind() == ConditionKind::Zones);
    match (wait, zones) {
        (Some(Wait::NoMajority), Some(_)) => Sample::Of(Wait::ZoneMajority),
        (Some(Wait::NoRouter | Wait::NoApp | Wait::NoNode), Some(Condition::ZoneDown(_))) => Sample::Of(Wait::Zone),
        _ => wait.map_or(Sample::Unclear, Sample::Of),
    }
}

/// Returns what has to happen before requests avoid a failed load balancer or app server.
fn wait_for_detection(world: &World<Ha>, belief: &Belief, outage: &Outage) -> Wait {
    let config = world.config();
    let is_bad_release = matches!(outage.fault, Some((_, Fault::Command(_, Command::BadRelease))));
    match belief {
        Belief::Ask { who, .. } if who.iter().any(|id| config.layout.service.ingress == Some(*id)) => Wait::Ingress,
        _ if tier_of(world, belief) == Tier::LoadBalancers => Wait::ClientTimeout,
        _ if is_bad_release || config.load_balancers().is_none() => Wait::Repair,
        _ => Wait::HealthCheck,
    }
}

/// Returns what the service waits for under a condition, if that makes requests fail.
fn wait_of(condition: &Condition) -> Option<Wait> {
    Some(match condition {
        Condition::Kubernetes(state, _) => state.wait(),
        Condition::TierDown(Tier::Apps) => Wait::NoApp,
        Condition::TierDown(_) => Wait::NoRouter,
        Condition::VipVacant(_) => Wait::Vrrp,
        Condition::VipStuck(_) => Wait::VipStuck,
        Condition::StaleArp(..) => Wait::StaleArp,
        Condition::DnsUnaware(_) => Wait::Ingress,
        Condition::DnsCached(_) => Wait::DnsTtl,
        Condition::SlowDependency => Wait::SlowDependency,
        Condition::Stampede => Wait::Stampede,
        Condition::RetryStorm => Wait::RetryStorm,
        Condition::WaitingForDatabase => Wait::Database,
        Condition::Overloaded => Wait::Overload,
        Condition::DependencyFails => Wait::Dependency,
        Condition::BreakerOpen(_) => Wait::Breaker,
        Condition::ReadOnly => Wait::ReadOnly,
        Condition::RateLimited(_) | Condition::Shedding | Condition::BulkheadFull(_) => Wait::Limited,
        _ => return None,
    })
}
