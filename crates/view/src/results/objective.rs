//! The sentence about the availability objective, for the panel and for exported figures.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::Objective;
use ha_lab_sim::{Micros, SimTime};
use ha_lab_systems::measure::Attainment;
use ha_lab_text::{Lang, budget, objective_missed, objective_not_measured};

/// The window of the error budget: 30 days.
const MONTH_US: Micros = 30 * 86_400_000_000;

/// Returns the monthly error budget and how much of it is used. Only outages use it up, so without one the sentence
/// also says if the requests miss the objective, or if nothing was measured.
pub fn objective(lang: Lang, player: &Player) -> String {
    let (recorder, now) = (player.metrics_recorder(), player.now());
    let Objective { availability_ppm, rto_us, rpo_writes } = player.scenario().objective;
    let monthly = recorder.budget(now, availability_ppm, MONTH_US);
    let text = budget(lang, availability_ppm, monthly.used_us, monthly.allowed_us);
    if monthly.used_us > 0 || now == SimTime::ZERO {
        return text;
    }
    match recorder.attainments(now, availability_ppm, rto_us, rpo_writes).availability {
        Attainment::Missed => match recorder.metrics(now).availability.requests {
            Some(requests) => text + &objective_missed(lang, requests.good, requests.all),
            None => text,
        },
        Attainment::NotMeasured => text + objective_not_measured(lang),
        _ => text,
    }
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
        assert!(en.contains("This run misses it: only 9") && zh.contains("本次运行未达标"), "{en} {zh}");
        let [en, zh] = after_20_s(r#"{"mean_gap_us": null, "canary_us": null}"#, "");
        assert!(en.ends_with("not measured in this run.") && zh.ends_with("没有测量可用性。"), "{en} {zh}");
    }
}
