//! What the page, the figures and the command line show of a run's status, beyond what the metrics recorder returns.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::Scenario;
use ha_lab_sim::{Micros, SimTime};
use ha_lab_systems::measure::{MetricsRecorder, Share};

/// The shortest run in which nines mean something.
const LONG_RUN_US: Micros = 3_600_000_000;

/// Whether a run's availability is also shown in nines: only for a long run with random faults.
pub fn shows_nines(scenario: &Scenario, now: SimTime) -> bool {
    !scenario.faults.random.is_empty() && now.us() >= LONG_RUN_US
}

/// Returns the share of the users' requests that succeeded within the client timeout.
pub fn served_share(recorder: &MetricsRecorder, now: SimTime) -> Option<Share> {
    let traffic = recorder.measured_traffic(now);
    let served = traffic.iter().map(|bucket| bucket.served_requests).sum();
    Share::of(served, served + traffic.iter().map(|bucket| bucket.failed_requests).sum::<u64>())
}

/// Returns the share of the latest answers that came from a fallback, if the last second had any.
pub fn fallback_share(player: &Player) -> Option<Share> {
    let (fallbacks, answers) =
        crate::stage::rates::share(player, &|counts| counts.fallbacks().map(|(_, count)| count).sum(), &|counts| {
            counts.calls_from(&player.run().layout().clients).served
        })?;
    Share::of(fallbacks.min(answers), answers)
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::scenario::timings::timings;
    use ha_lab_engine::scenario::{parse, preset};
    use ha_lab_systems::measure::Level;
    use ha_lab_systems::measure::{Degradation, ServiceStatus};
    use ha_lab_text::Lang;
    use ha_lab_text::results::status;
    use serde_json::json;

    use super::*;

    fn builtin(name: &str) -> Player {
        Player::new(parse(preset(name).unwrap().json).unwrap())
    }

    fn status_at(player: &mut Player, ms: u64) -> ServiceStatus {
        let now = player.play(SimTime::from_us(ms * 1000), || false);
        player.metrics_recorder().status(now).expect("clients send probes")
    }

    fn availability(player: &Player) -> f64 {
        player.metrics_recorder().run_availability(player.now()).unwrap().fraction()
    }

    /// Returns each change of level up to `until_ms`, with its time.
    fn changes(player: &mut Player, until_ms: u64) -> Vec<(u64, Level)> {
        let mut levels: Vec<_> =
            (0..until_ms).step_by(50).map(|ms| (ms + 50, status_at(player, ms + 50).level)).collect();
        levels.dedup_by_key(|(_, level)| *level);
        levels
    }

    #[test]
    fn a_crash_is_down_within_a_second_and_as_long_as_its_outage() {
        let mut player = builtin("crash");
        assert_eq!(changes(&mut player, 20_000), [(50, Level::Up), (10_800, Level::Down), (15_750, Level::Up)]);
        let (recorder, now) = (player.metrics_recorder(), player.now());
        let [incident] = recorder.service_incidents(now)[..] else { panic!("one incident") };
        let outage = &recorder.outages()[0];
        assert_eq!((incident.started, incident.ended), (outage.started, outage.ended));
        assert_eq!(recorder.run_availability(now), player.metrics().probes.availability);
        assert!(!shows_nines(player.scenario(), now));

        let mut player = builtin("crash");
        let down = status_at(&mut player, 12_100);
        assert_eq!(status::label(Lang::En, Some(down), player.now()), "Down for 2.1 s");
    }

    #[test]
    fn an_early_crash_is_down_within_a_second_and_a_half() {
        let is_late = |at_ms: &u64| {
            let yaml = format!("events: [{at_ms}ms: kill A]");
            let mut player = Player::new(ha_lab_engine::scenario::read(&yaml).unwrap());
            status_at(&mut player, at_ms + 1_500).level != Level::Down
        };
        assert_eq!((0..5_000).step_by(150).filter(is_late).collect::<Vec<_>>(), [0; 0]);
    }

    #[test]
    fn fast_rejections_go_from_up_to_down_directly() {
        let levels: Vec<_> =
            changes(&mut builtin("planned-switchover"), 20_000).iter().map(|(_, level)| *level).collect();
        assert_eq!(levels, [Level::Up, Level::Down, Level::Up]);
    }

    #[test]
    fn a_run_without_failures_is_up_throughout() {
        for name in ["rolling-restart", "lost-heartbeats"] {
            let mut player = builtin(name);
            assert_eq!(changes(&mut player, 30_000), [(50, Level::Up)], "{name}");
            assert_eq!(player.metrics_recorder().run_availability(player.now()), Share::of(30_000_000, 30_000_000));
        }
    }

    #[test]
    fn a_run_without_traffic_is_not_measured() {
        let mut player = builtin("elections-lan-150-300");
        let now = player.play(SimTime::from_us(1_000_000), || false);
        assert_eq!(
            (player.metrics_recorder().status(now), player.metrics_recorder().run_availability(now)),
            (None, None)
        );
    }

    #[test]
    fn a_prevented_split_brain_is_degraded_while_the_majority_serves_its_clients() {
        let mut player = builtin("split-brain-prevented");
        let status = status_at(&mut player, 20_000);
        assert_eq!(status.degradation, Some(Degradation::ClientGroups(1)));
        assert!((0.45..0.55).contains(&status.share.fraction()), "{status:?}");
        assert!((0.68..0.76).contains(&availability(&player)), "{}", availability(&player));
        assert_eq!(player.metrics_recorder().strict_metrics(player.now()).writes.conflicting, 0);

        let mut unfenced = builtin("split-brain");
        assert_eq!(status_at(&mut unfenced, 20_000).level, Level::Up);
        assert!(unfenced.metrics().writes.at_risk > 0 && unfenced.metrics_recorder().split_brain_now().is_some());
    }

    #[test]
    fn under_overload_time_and_requests_are_close() {
        let mut player = builtin("overload-cascade");
        assert_eq!(status_at(&mut player, 23_000).degradation, Some(Degradation::Overload));
        assert_eq!(status_at(&mut player, 26_000).level, Level::Down);
        let by_requests = served_share(player.metrics_recorder(), player.now()).unwrap().fraction();
        assert!((by_requests - availability(&player)).abs() < 0.1, "{by_requests}, {}", availability(&player));
    }

    #[test]
    fn one_kubernetes_node_failure_is_one_incident() {
        let crash = json!({ "at_us": 10_000_000, "do": { "machine_crash": { "on": "master" } } });
        let kubernetes = timings().iter().find(|timing| timing.name == "kubernetes").unwrap();
        let document = kubernetes.over(&json!({ "version": 1, "faults": { "scheduled": [crash] } }));
        let mut player = Player::new(parse(&document.to_string()).unwrap());
        assert_eq!(status_at(&mut player, 40_000).level, Level::Degraded);
        assert_eq!(status_at(&mut player, 60_000).level, Level::Up);
        let (recorder, now) = (player.metrics_recorder(), player.now());
        let [incident] = recorder.service_incidents(now)[..] else { panic!("one incident") };
        assert!(recorder.outages().len() > 20);
        // The last probes fail after the last request that does.
        assert!(recorder.outages_of(incident).count() > 20);
    }
}
