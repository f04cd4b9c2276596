//! Names for downloaded files. A name includes the kind of content, so that different kinds never collide, and has only
//! characters that file systems accept.

use ha_lab_engine::lesson::{Edition, Lesson};
use ha_lab_engine::scenario::Scenario;
use ha_lab_engine::snapshot::{base_preset, file_name_of, sanitize_file_name};
use ha_lab_sim::SimTime;
use ha_lab_text::Lang;

/// Returns the name of a scenario's file: `ha-lab-crash-scenario.json`, or with a time,
/// `ha-lab-crash-stage-12.500s.svg`.
pub fn of_scenario(scenario: &Scenario, lang: Lang, kind: &str, at: Option<SimTime>, extension: &str) -> String {
    let title = &scenario.title;
    let (preferred, other) = if lang == Lang::En { (&title.en, &title.zh) } else { (&title.zh, &title.en) };
    let name = base_preset(scenario)
        .map_or_else(|| sanitize_file_name(if preferred.is_empty() { other } else { preferred }), str::to_owned);
    let at = at.map_or_else(String::new, |at| {
        let ms = at.us() / 1_000;
        format!("-{}.{:03}s", ms / 1_000, ms % 1_000)
    });
    format!("ha-lab-{name}-{kind}{at}.{extension}")
}

/// Returns the name of a lesson's file: `who-may-write.json`, or `who-may-write-students.json`.
pub fn of_lesson(lesson: &Lesson, edition: Edition) -> String {
    let name = file_name_of(&lesson.title);
    let suffix = match edition {
        Edition::Teacher => "",
        Edition::WithoutAnswers => "-no-answers",
        Edition::WithSolutions => "-solutions",
        Edition::Students => "-students",
    };
    format!("{}{suffix}.json", if name.is_empty() { "lesson" } else { &name })
}

/// Returns the name of a calculator export, such as `ha-lab-failover-causes.csv`.
pub fn of_model(model: &str, kind: &str, extension: &str) -> String {
    format!("ha-lab-{model}-{kind}.{extension}")
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::scenario::{Text, parse, preset};

    use super::*;

    #[test]
    fn a_file_name_describes_its_content() {
        let built_in = parse(preset("split-brain").unwrap().json).unwrap();
        assert_eq!(of_scenario(&built_in, Lang::Zh, "scenario", None, "json"), "ha-lab-split-brain-scenario.json");
        let title = Text { en: "CON: <my> db/1?\\..".into(), zh: "双活 机房".into() };
        let own = Scenario { title, ..built_in };
        let at = Some(SimTime::from_us(12_500_400));
        assert_eq!(of_scenario(&own, Lang::En, "stage", at, "svg"), "ha-lab-con-my-db-1-stage-12.500s.svg");
        assert_eq!(of_scenario(&own, Lang::Zh, "stage", at, "png"), "ha-lab-双活-机房-stage-12.500s.png");
        let untitled = Scenario { title: Text::default(), ..own };
        assert_eq!(of_scenario(&untitled, Lang::En, "years", None, "json"), "ha-lab-own-system-years.json");
    }
}
