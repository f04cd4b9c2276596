//! The request rates on the stage and chart of a service or a pool.
//!
//! Requests arrive at random, so one second of a load of 150/s can have 174. The users' rate is therefore the load that their
//! clients are set to, and other rates are measured shares of it. They agree with the slider, the status and each other.

use ha_lab_engine::player::Player;
use ha_lab_sim::MachineId;
use ha_lab_systems::ha::service::Tier;
use ha_lab_systems::measure::{Calls, Level, Share, TierCounts};
use ha_lab_text::Lang;
use ha_lab_text::stage::rates as say;

/// The rate from which a second without any calls is unlikely to be chance.
const NEVER_ZERO: u64 = 5;

/// Picks a number from the counts of one second.
pub(crate) type Count<'a> = &'a dyn Fn(&TierCounts) -> u64;

/// Returns the requests per second that the running clients are set to send, or `None` if they send only probes.
fn load(player: &Player) -> Option<f64> {
    let (world, gap_us) = (player.world(), player.world().config().clients.mean_gap_us?);
    let clients = world.config().layout.clients.iter().filter_map(|id| world.machine(*id).process()?.client());
    Some(clients.map(|client| f64::from(client.load_permille())).sum::<f64>() * 1_000.0 / gap_us.max(1) as f64)
}

/// Returns the rate of the first number, and the sums of both, over the latest seconds in which the first was steady.
fn steady(player: &Player, select: &dyn Fn(&TierCounts) -> (u64, u64)) -> (u64, u64, u64) {
    let Some(tiers) = player.metrics_recorder().sent_calls() else { return (0, 0, 0) };
    let latest = std::cell::OnceCell::new();
    let as_calls = |counts: &TierCounts| {
        let mut calls = Calls::default();
        (calls.sent, calls.served) = select(counts);
        // A jump in failures ends the period. So does a second before the calls began, which would dilute a low rate.
        calls.failed = if *latest.get_or_init(|| calls.sent) >= NEVER_ZERO && calls.sent == 0 { 1_000 } else { 0 };
        calls
    };
    let (rate, sums) = tiers.steady_calls(player.now(), &as_calls);
    (rate, sums.sent, sums.served)
}

/// Returns the rate of some calls. If there is one for each of the clients' attempts, that is the load with its retries.
pub(crate) fn calls(player: &Player, sent: Count) -> u64 {
    let (config, is_retrying) = (player.world().config(), retries(player).is_some());
    let attempts = |counts: &TierCounts| match config.clients.attempts {
        1 => counts.requests(),
        _ if is_retrying => counts.calls_from(&config.layout.clients).sent,
        _ => counts.calls_from(&config.layout.clients).sent.max(counts.requests()),
    };
    let (rate, calls, attempts) = steady(player, &|counts| (sent(counts), attempts(counts)));
    let gets_all = calls > 0 && 25 * calls.abs_diff(attempts) <= attempts;
    let expected = gets_all.then(|| with_retries(player).or_else(|| load(player))).flatten();
    expected.map_or(rate, |expected| expected.round() as u64)
}

/// Returns the rate of the calls to each machine of a tier: its share of the tier's rate in the last two seconds. The rates add up
/// to the tier's. Separate means wouldn't, because each would notice a shift of the traffic at another time.
pub(crate) fn by_machine(player: &Player, tier: Tier) -> Vec<(MachineId, u64)> {
    let Some(tiers) = player.metrics_recorder().sent_calls() else { return Vec::new() };
    let machines = player.world().config().layout.machines_of(tier);
    if machines.is_empty() {
        return Vec::new();
    }
    let (last, recent) = (tiers.last_second(player.now()), tiers.recent(player.now()));
    let is_quiet = last.calls_to(&machines).sent == 0;
    // A machine whose calls have just stopped is shown as idle or down, so the others have its share.
    let weight = |machine: &MachineId| {
        if is_quiet || last.calls_to(&[*machine]).sent > 0 { recent.calls_to(&[*machine]).sent } else { 0 }
    };
    let total_weight = machines.iter().map(weight).sum::<u64>().max(1);
    let total_rate = calls(player, &|counts| counts.calls_to(&machines).sent);
    // Rounding the running sum keeps the total exact.
    let rate_of = |weight: u64| (total_rate * weight + total_weight / 2) / total_weight;
    let mut sum = 0;
    let with_rate = |machine: &MachineId| {
        let before = rate_of(sum);
        sum += weight(machine);
        (*machine, rate_of(sum) - before)
    };
    machines.iter().map(with_rate).collect()
}

/// Returns the sum of some machines' rates in the result of [`by_machine`].
pub(crate) fn sum_of(rates: &[(MachineId, u64)], machines: &[MachineId]) -> u64 {
    rates.iter().filter(|(machine, _)| machines.contains(machine)).map(|(_, rate)| rate).sum()
}

/// Whether a measured rate is within four standard deviations of one second of random arrivals.
fn is_near(rate: u64, expected: f64) -> bool {
    (rate as f64 - expected).powi(2) <= 16.0 * expected
}

/// Returns the sums of `part` and `whole` over the latest seconds with a steady `part`, if the last one had any.
pub(crate) fn share(player: &Player, part: Count, whole: Count) -> Option<(u64, u64)> {
    if part(&player.metrics_recorder().sent_calls()?.last_second(player.now())) == 0 {
        return None;
    }
    // The seconds before it began would dilute a small share.
    let (_, part, whole) = steady(player, &|counts| match part(counts) {
        0 => (0, 0),
        part => (part, whole(counts)),
    });
    (whole > 0).then_some((part, whole))
}

/// Returns the rate of something that happens to requests, such as a rejection, if it has just happened.
pub(crate) fn of_requests(player: &Player, part: Count) -> Option<f64> {
    let (part, requests) = share(player, part, &TierCounts::requests)?;
    Some(load(player)? * part as f64 / requests as f64)
}

/// Returns the clients' retries per second, if they add at least 5 % to the load.
pub(crate) fn retries(player: &Player) -> Option<f64> {
    let config = player.world().config();
    let retries =
        |counts: &TierCounts| counts.calls_from(&config.layout.clients).sent.saturating_sub(counts.requests());
    let load = load(player)?;
    // Retries belong to earlier requests, so a second with few new ones would overstate their share.
    let rate = of_requests(player, &retries)?.min(load * (f64::from(config.clients.attempts) - 1.0));
    (config.clients.attempts > 1 && 20.0 * rate >= load).then_some(rate)
}

/// Returns a client group's part of the [`retries`], by the calls that it has sent beyond its part of the requests.
pub(crate) fn retries_of(player: &Player, group: MachineId) -> Option<f64> {
    let groups = Some(&player.world().config().layout.clients).filter(|groups| groups.contains(&group))?;
    let (rate, counts) = (retries(player)?, player.metrics_recorder().sent_calls()?.recent(player.now()));
    let extra =
        |group: &MachineId| counts.calls_from(&[*group]).sent.saturating_sub(counts.requests() / groups.len() as u64);
    (extra(&group) > 0).then(|| rate * extra(&group) as f64 / groups.iter().map(extra).sum::<u64>() as f64)
}

/// Returns the rate of the clients' requests with their retries, if they retry.
pub(crate) fn with_retries(player: &Player) -> Option<f64> {
    Some(load(player)? + retries(player)?)
}

/// What a label on the chart describes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Series {
    /// The users' requests with their retries.
    Retries,
    /// The users' requests.
    Sent,
    /// The requests that succeed in time.
    Served,
}

impl Series {
    /// Returns the color of its label, as a CSS custom property.
    pub fn ink(self) -> &'static str {
        match self {
            Self::Retries => "--p6",
            Self::Sent => "--ink",
            Self::Served => "--up",
        }
    }
}

/// A label on the chart.
#[derive(Clone, Debug, PartialEq)]
pub struct RateLabel {
    /// What it describes.
    pub series: Series,
    /// The requests per second.
    pub rate: f64,
    /// The rate in words.
    pub text: String,
}

/// Returns the labels of the chart at the playhead, from top to bottom. A database has none.
pub fn labels(player: &Player, lang: Lang) -> Vec<RateLabel> {
    let sent = load(player).filter(|load| *load > 0.0 && player.world().config().has_tiers());
    let (Some(sent), Some(status)) = (sent, player.metrics_recorder().status(player.now())) else { return Vec::new() };
    let served = match status.level {
        Level::Up => sent,
        Level::Degraded => sent * status.share.fraction(),
        Level::Down => 0.0,
    };
    let fallbacks = crate::results::status::fallback_share(player).map(Share::fraction).map(|share| share * served);
    // Just after a change of the load, the status still describes the old one.
    let is_measured = is_near(steady(player, &|counts| (counts.requests(), 0)).0, sent) || status.level != Level::Up;
    let label = |series, rate, text| RateLabel { series, rate, text };
    let retries = with_retries(player).map(|rate| label(Series::Retries, rate, say::with_retries(lang, rate)));
    let sent = label(Series::Sent, sent, say::sent(lang, sent));
    let served = label(Series::Served, served, say::served(lang, served, fallbacks.filter(|rate| *rate > 0.0)));
    retries.into_iter().chain([sent]).chain(is_measured.then_some(served)).collect()
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::scenario::{parse, preset};
    use ha_lab_sim::SimTime;

    use super::*;

    fn at(name: &str, seconds: u64) -> Player {
        let mut player = Player::new(parse(preset(name).unwrap().json).unwrap());
        player.seek(SimTime::from_us(seconds * 1_000_000));
        player
    }

    #[test]
    fn a_tier_that_gets_every_request_has_the_rate_of_the_slider() {
        for (name, seconds, load) in [("traffic-spike", 12..24, 150), ("slow-dependency", 2..30, 50)] {
            let mut player = at(name, 0);
            for second in seconds {
                player.seek(SimTime::from_us(second * 1_000_000));
                let balancers = &player.run().layout().service.load_balancers;
                assert_eq!(calls(&player, &|counts| counts.calls_to(balancers).sent), load, "{name} at {second} s");
            }
        }
    }

    #[test]
    fn a_new_load_is_not_called_served_before_it_has_arrived() {
        let mut player = at("traffic-spike", 0);
        player.seek(SimTime::from_us(10_010_000));
        let texts: Vec<_> = labels(&player, Lang::En).into_iter().map(|label| label.text).collect();
        assert_eq!(texts, ["150/s sent by users"]);
    }

    #[test]
    fn one_retry_at_most_doubles_the_load() {
        let rate = with_retries(&at("two-zones", 18)).unwrap();
        assert!((70.0..=80.0).contains(&rate), "{rate}");
    }

    #[test]
    fn a_rate_limit_divides_the_load() {
        let player = at("traffic-spike-limited", 20);
        let passed = calls(&player, &|counts| counts.calls_to(&player.run().layout().service.apps).sent);
        let rejected = of_requests(&player, &|counts| {
            counts
                .failures()
                .filter(|(_, why, _)| *why == ha_lab_systems::ha::service::Failure::RateLimited)
                .map(|each| each.2)
                .sum()
        });
        assert!((69..=72).contains(&passed) && (75.0..85.0).contains(&rejected.unwrap()), "{passed}, {rejected:?}");
    }

    #[test]
    fn the_labels_show_a_retry_storm_and_fallbacks() {
        let texts = |player: &Player| labels(player, Lang::En).into_iter().map(|label| label.text).collect::<Vec<_>>();
        assert_eq!(texts(&at("retry-storm", 9)), ["50/s sent by users", "50/s served"]);
        let storm = at("retry-storm", 35);
        assert_eq!(texts(&storm)[1..], ["50/s sent by users", "0/s served"]);
        assert!((145.0..155.0).contains(&labels(&storm, Lang::En)[0].rate), "{:?}", texts(&storm));
        let balancers = &storm.run().layout().service.load_balancers;
        let at_balancer = calls(&storm, &|counts| counts.calls_to(balancers).sent);
        assert_eq!(texts(&storm)[0], format!("{at_balancer}/s with retries"));
        // Three in ten requests call the dependency.
        let bulkhead = at("slow-dependency-bulkhead", 22);
        assert!((0.25..0.35).contains(&crate::results::status::fallback_share(&bulkhead).unwrap().fraction()));
        assert!(texts(&bulkhead)[1].ends_with("/s fallback"), "{:?}", texts(&bulkhead));
        assert!(texts(&at("crash", 5)).is_empty());
    }
}
