//! The sentence about the availability objective, for the panel and for exported figures.

use ha_lab_engine::player::Player;

use ha_lab_sim::{Micros, SimTime};

use ha_lab_text::{Lang, budget, objective_not_measured};

/// The window of the error budget: 30 days.
const MONTH_US: Micros = 30 * 86_400_000_000;

/// Returns the monthly error budget and how much of it the run's downtime has used, or says that nothing was measured.
pub fn objective(lang: Lang, player: &Player) -> String {
    let (recorder, now, ppm) = (player.metrics_recorder(), player.now(), player.scenario().objective.availability_ppm);
    let downtime_us = recorder.run_availability(now).map(|share| share.all - share.good);
    let text = budget(lang, ppm, downtime_us.unwrap_or(0), recorder.budget(now, ppm, MONTH_US).allowed_us);
    if downtime_us.is_none() && now > SimTime::ZERO { text + objective_not_measured(lang) } else { text }
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::scenario::parse;

    use super::*;

    fn after_20_s(clients: &str, faults: &str) -> [String; 2] {
        let scenario = parse(&format!(
            r#"{{"version": 1, "system": {{"pool": {{"balancer": {{"retries": null}}}}}}, "clients": {clients},
                "faults": {{"scheduled": [{faults}]}}}}"#
        ));
        let mut player = Player::new(scenario.unwrap());
        player.play(SimTime::from_us(20_000_000), || false);
        Lang::ALL.map(|lang| objective(lang, &player))
    }

    #[test]
    fn failed_requests_and_missing_measurements_are_pointed_out() {
        let busy = r#"{"mean_gap_us": 100000, "attempts": 1, "canary_us": null}"#;
        assert!(after_20_s(busy, "")[0].ends_with("a month."));
        let [en, zh] = after_20_s(busy, r#"{"at_us": 5000000, "do": {"process_crash": {"on": {"node": 0}}}}"#);
        assert!(en.ends_with("of it is used.") && zh.contains("已用"), "{en} {zh}");
        let [en, zh] = after_20_s(r#"{"mean_gap_us": null, "canary_us": null}"#, "");
        assert!(en.ends_with("not measured in this run.") && zh.ends_with("没有测量可用性。"), "{en} {zh}");
    }
}
