//! What saved files are called: after what they hold, and of what. A name ends in its kind, so that no two kinds share one, and
//! has nothing in it that a file system refuses.

use ha_lab_engine::scenario::Scenario;
use ha_lab_engine::snapshot::{base_preset, sanitize_file_name};
use ha_lab_sim::SimTime;
use ha_lab_text::Lang;

/// A file about a scenario: `ha-lab-crash-scenario.json`, or `ha-lab-crash-stage-12.500s.svg` if it is of a moment.
pub fn of_scenario(scenario: &Scenario, lang: Lang, kind: &str, at: Option<SimTime>, ending: &str) -> String {
    let title = &scenario.title;
    let (mine, other) = if lang == Lang::En { (&title.en, &title.zh) } else { (&title.zh, &title.en) };
    let name = base_preset(scenario)
        .map_or_else(|| sanitize_file_name(if mine.is_empty() { other } else { mine }), str::to_owned);
    let at = at.map_or_else(String::new, |at| {
        let ms = at.us() / 1_000;
        format!("-{}.{:03}s", ms / 1_000, ms % 1_000)
    });
    format!("ha-lab-{name}-{kind}{at}.{ending}")
}

/// A file of the Numbers view, about an architecture or a diagram: `ha-lab-failover-causes.csv`.
pub fn of_model(model: &str, kind: &str, ending: &str) -> String {
    format!("ha-lab-{model}-{kind}.{ending}")
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::scenario::{Text, parse, preset};

    use super::*;

    #[test]
    fn a_file_is_called_after_what_it_holds() {
        let ready = parse(preset("split-brain").unwrap().json).unwrap();
        assert_eq!(of_scenario(&ready, Lang::Zh, "scenario", None, "json"), "ha-lab-split-brain-scenario.json");
        let title = Text { en: "CON: <my> db/1?\\..".into(), zh: "双活 机房".into() };
        let own = Scenario { title, ..ready };
        let at = Some(SimTime::from_us(12_500_400));
        assert_eq!(of_scenario(&own, Lang::En, "stage", at, "svg"), "ha-lab-con-my-db-1-stage-12.500s.svg");
        assert_eq!(of_scenario(&own, Lang::Zh, "stage", at, "png"), "ha-lab-双活-机房-stage-12.500s.png");
        let untitled = Scenario { title: Text::default(), ..own };
        assert_eq!(of_scenario(&untitled, Lang::En, "years", None, "json"), "ha-lab-own-system-years.json");
    }
}
