//! Finds the periods of an outage in which a service waited for its tiers rather than for its data system's failover.
//!
//! It replays the outage, and samples the conditions of the tiers.

use ha_lab_engine::explain::{Belief, Condition, ConditionKind, beliefs, conditions};
use ha_lab_engine::player::Player;
use ha_lab_sim::{Fault, Micros, SimTime, Status, World};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::inspect::current_master;
use ha_lab_systems::ha::message::Command;
use ha_lab_systems::ha::service::Tier;
use ha_lab_systems::measure::TierRecorder;
use ha_lab_text::why::Wait;

use super::outage::Outage;
use super::waits::{Period, obstacle};

/// The most that is replayed. The last sample stands for the rest of a longer outage.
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

pub(super) fn periods(player: &Player, outage: &Outage) -> Vec<Period> {
    let mut replay = player.replay(SimTime::from_us(outage.started.us().saturating_sub(2 * TierRecorder::RECENT_US)));
    let mut traffic = TierRecorder::default();
    let mut samples = Vec::new();
    let mut from = outage.started;
    while from < outage.until {
        let next = from.after(STEP_US).min(outage.until);
        replay.run_until(from.after(next.since(from) / 2), &mut traffic);
        let until = if next.since(outage.started) < MAX_SAMPLED_US { next } else { outage.until };
        samples.push((from, until, sample(replay.world(), &traffic, outage)));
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

fn sample(world: &World<Ha>, traffic: &TierRecorder, outage: &Outage) -> Sample {
    let layout = &world.config().layout;
    let (conditions, beliefs) = (conditions(world, traffic), beliefs(world));
    let of_kind = |kind| conditions.iter().filter(|condition| condition.kind() == kind).find_map(wait_of);
    if let Some(wait) = of_kind(ConditionKind::Blocked).or_else(|| obstacle(world, outage)) {
        let is_zone_down = matches!(conditions.first(), Some(Condition::ZoneDown(_)));
        return Sample::Of(match wait {
            Wait::NoMajority if conditions.iter().any(|it| it.kind() == ConditionKind::Zones) => Wait::ZoneMajority,
            Wait::NoRouter | Wait::NoApp | Wait::NoNode if is_zone_down => Wait::Zone,
            _ => wait,
        });
    }
    let tier_of = |belief: &Belief| layout.tier(layout.part(belief.about()));
    let has_master = current_master(world).is_some_and(|master| world.machine(master).status() == Status::Up);
    // A master that has been replaced does no harm by its belief alone.
    let is_about_data =
        |belief: &Belief| tier_of(belief) >= Tier::Router && !matches!(belief, Belief::Rule { over: Some(_), .. });
    if !layout.is_pool() && !has_master || beliefs.iter().any(is_about_data) {
        return Sample::Failover;
    }
    let is_bad_release = matches!(outage.fault, Some((_, Fault::Command(_, Command::BadRelease))));
    let has_balancers = world.config().load_balancers().is_some();
    let undetected = beliefs.iter().find_map(|belief| match (tier_of(belief), belief) {
        (_, Belief::Ask { who, .. }) if who.iter().any(|id| layout.service.ingress == Some(*id)) => Some(Wait::Ingress),
        (Tier::LoadBalancers, _) => Some(Wait::ClientTimeout),
        (Tier::Apps, _) => Some(if is_bad_release || !has_balancers { Wait::Repair } else { Wait::HealthCheck }),
        _ => None,
    });
    let wait = undetected.or_else(|| of_kind(ConditionKind::Overload)).or_else(|| of_kind(ConditionKind::Protection));
    wait.map_or(Sample::Unclear, Sample::Of)
}

/// Returns what the service waits for under a condition, if that makes requests fail.
fn wait_of(condition: &Condition) -> Option<Wait> {
    Some(match condition {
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
