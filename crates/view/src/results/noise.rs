//! Tells a real difference between two runs from noise.
//!
//! Any change of a setting shifts every message a little, and with it when a heartbeat or a health check happens to be due. So two runs
//! almost never have equal metrics.

use ha_lab_engine::compare::{Metric, MetricValue, Row};
use ha_lab_text::Lang;
use ha_lab_text::results::compare::over_seeds;

/// In a single run, durations that differ by less than this fraction are noise.
const SINGLE_RUN_SHARE: f64 = 0.1;
/// Over many seeds, means that differ by less than this fraction don't matter, however consistently they differ.
const MEAN_SHARE: f64 = 0.02;
/// The threshold of the sign test, in standard deviations. Chance exceeds it once in a hundred times.
const Z_99: f64 = 2.58;

/// Whether a metric differs between two single runs by more than noise.
pub fn is_significant(row: &Row) -> bool {
    let amount = |value: MetricValue| match value {
        MetricValue::Count(number) | MetricValue::Time(number) | MetricValue::Ppm(number) => number as f64,
        // Compare unavailabilities, so that availability and downtime get the same verdict.
        MetricValue::Share(share) => 1.0 - share.good as f64 / share.all.max(1) as f64,
    };
    let [Some(first), Some(second)] = row.of.map(|value| value.map(amount)) else { return false };
    let (difference, larger) = ((first - second).abs(), first.max(second));
    match row.measure {
        Metric::Failovers => difference > 0.0,
        // Whether these can happen at all is a property of the design.
        Metric::LostWrites | Metric::StaleReads if first.min(second) == 0.0 => difference > 0.0,
        // Requests arrive at random, so a count varies by about its square root. Two standard deviations are significant.
        Metric::LostWrites | Metric::StaleReads | Metric::Unserved => {
            difference >= 2.0 * (first + second).sqrt().max(1.0)
        }
        // In one run, a 99th percentile depends on one or two requests.
        Metric::WriteSlowest | Metric::ReadSlowest => false,
        _ => difference > SINGLE_RUN_SHARE * larger,
    }
}

/// Says which run is better over many seeds, given both values for each seed. Lower values are better.
///
/// A difference has to pass a sign test at the 1% level, and change the mean by more than `MEAN_SHARE`. The sign test counts only
/// which run wins each seed, so a few seeds with very long outages can't decide it.
pub fn verdict(lang: Lang, pairs: &[(u64, u64)]) -> String {
    let better = pairs.iter().filter(|(first, second)| second < first).count();
    let worse = pairs.iter().filter(|(first, second)| second > first).count();
    let (first, second) =
        pairs.iter().fold((0.0, 0.0), |(a, b): (f64, f64), pair| (a + pair.0 as f64, b + pair.1 as f64));
    let is_consistent = better.abs_diff(worse) as f64 > Z_99 * ((better + worse) as f64).sqrt();
    let is_clear = is_consistent && (first - second).abs() > MEAN_SHARE * first.max(second);
    if is_clear || better + worse == 0 {
        over_seeds(lang, better, worse, pairs.len())
    } else {
        lang.compare().unclear.to_owned()
    }
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::compare::side_by_side;
    use ha_lab_engine::player::Player;
    use ha_lab_engine::scenario::{parse, preset};
    use ha_lab_sim::SimTime;

    use super::*;

    fn significant(players: [Player; 2]) -> Vec<Metric> {
        let metrics = players.map(|mut player| {
            player.seek(SimTime::from_us(30_000_000));
            player.metrics()
        });
        side_by_side(metrics.each_ref()).into_iter().filter(is_significant).map(|row| row.measure).collect()
    }

    #[test]
    fn another_seed_is_noise_and_another_replication_mode_is_not() {
        let crash = parse(preset("crash").unwrap().json).unwrap();
        let differing = significant([1, 2].map(|seed| Player::with_seed(crash.clone(), seed)));
        assert!(!differing.contains(&Metric::Downtime) && !differing.contains(&Metric::WriteMedian), "{differing:?}");
        let lossy = preset("async-loss").unwrap().json;
        let safe = lossy.replace(r#""mode": "async""#, r#""mode": "sync""#);
        let differing = significant([lossy, &safe].map(|json| Player::new(parse(json).unwrap())));
        assert!(differing.contains(&Metric::LostWrites) && differing.contains(&Metric::WriteMedian), "{differing:?}");
    }

    #[test]
    fn many_seeds_need_a_consistent_difference_that_matters() {
        let is_clear = |better: usize, by: u64| {
            let pairs: Vec<_> =
                (0..100).map(|seed| if seed < better { (1_000, 1_000 - by) } else { (1_000, 1_000 + by) }).collect();
            verdict(Lang::En, &pairs) != Lang::En.compare().unclear
        };
        assert_eq!(
            [is_clear(56, 500), is_clear(100, 1), is_clear(80, 500), is_clear(0, 100)],
            [false, false, true, true]
        );
    }
}
