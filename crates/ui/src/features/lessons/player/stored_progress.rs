//! A lesson's step and answers, as the tab stores them. Answers are the indexes of choices.

use ha_lab_view::lesson::Progress;

use crate::core::migrations;

/// The version of the stored progress. It must change, with a migration, when a built-in lesson's choices are reordered.
const VERSION: u64 = 2;

/// Returns the progress as it is stored.
pub fn write(progress: &Progress) -> String {
    let mut stored = serde_json::to_value(progress).unwrap_or_default();
    stored["version"] = VERSION.into();
    stored.to_string()
}

/// Parses the stored progress of the lesson with this name. Also returns how many answers were dropped, because their question
/// or their choice no longer exists.
pub fn read(stored: &str, name: Option<&str>) -> Option<(Progress, usize)> {
    let document: serde_json::Value = serde_json::from_str(stored).ok()?;
    let mut progress: Progress = serde_json::from_str(stored).ok()?;
    let dropped = match (document["version"].as_u64(), name) {
        (None, Some(name)) => migrations::step_progress::from_version_1(&mut progress, name),
        (Some(version), Some(_)) if version != VERSION => migrations::step_progress::drop_answers(&mut progress),
        _ => 0,
    };
    Some((progress, dropped))
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::lesson::Lesson;
    use ha_lab_view::lesson::Playback;

    use super::super::builtin;
    use super::*;

    fn playback(name: &str) -> Playback {
        let text = |lang| {
            std::fs::read_to_string(format!("{}/../../assets/course/{name}.{lang}.md", env!("CARGO_MANIFEST_DIR")))
                .unwrap()
        };
        let lesson = builtin::find(name).unwrap_or_else(|| Lesson::from_prose(&text("en"), &text("zh")).unwrap());
        Playback::new(lesson, Some(name.to_owned())).unwrap()
    }

    /// Returns the answers to one step as the release stored them.
    fn released(step: usize, chosen: &str, votes: &str) -> String {
        let answers = format!(
            r#"{{"chosen":{chosen},"votes":{votes},"revealed":false,"drawn":null,"stands":false,"came":null}}"#
        );
        format!(r#"{{"step":{step},"on_the_way":false,"answers":{{"{step}":{answers}}}}}"#)
    }

    #[test]
    fn every_released_answer_stays_right_or_wrong_or_is_counted_as_dropped() {
        let (mut kept, mut all) = (0, 0);
        let mut current = playback("first-lecture");
        for line in include_str!("../../../../../../tests/data/released-questions.txt").lines().skip(1) {
            let [name, step, choices] = line.split(' ').collect::<Vec<_>>()[..] else { panic!("{line}") };
            let step: usize = step.parse().unwrap();
            if current.key != name {
                current = playback(name);
            }
            let question = current.lesson.steps[step].question.as_ref().unwrap();
            if choices == "prediction" {
                let stored = released(step, "null", "[[]]");
                assert!(question.forecast.is_some(), "{line}");
                assert_eq!(read(&stored, Some(name)), Some((serde_json::from_str(&stored).unwrap(), 0)), "{line}");
                continue;
            }
            for (chosen, mark) in choices.chars().enumerate() {
                let stored = released(step, &chosen.to_string(), &format!("[{:?}]", vec![0; choices.len()]));
                let (progress, dropped) = read(&stored, Some(name)).unwrap();
                let answers = current.clone().at(progress).progress.answers;
                let is_right = answers.get(&step).map(|answers| question.choices[answers.chosen.unwrap()].right);
                assert_eq!(is_right, (dropped == 0).then_some(mark == 'x'), "{line}: {chosen}");
                (kept, all) = (kept + 1 - dropped, all + 1);
            }
        }
        assert_eq!((kept, all), (146, 183));
    }

    #[test]
    fn votes_move_with_their_choices() {
        // "Yes, it has all the data", "Yes, it is the only one left", "No, it has one vote of three".
        let (progress, _) = read(&released(12, "null", "[[9,4,20],[3,0,30]]"), Some("first-lecture")).unwrap();
        assert_eq!(progress.answers[&12].votes, [[20, 9, 4], [30, 3, 0]]);
        // "They are safe" is no longer a choice.
        assert_eq!(read(&released(5, "null", "[[9,4,20]]"), Some("first-lecture")).unwrap().1, 1);
    }

    #[test]
    fn a_drawing_and_its_outcome_survive() {
        let playback = playback("1-availability");
        let step = &playback.lesson.steps[0];
        let columns = ha_lab_view::lesson::Grid::of(step, step.forecast().unwrap()).columns();
        let stored = format!(
            r#"{{"step":1,"on_the_way":false,"answers":{{"0":{{"chosen":null,"votes":[[]],"revealed":false,
            "drawn":{{"heights":{:?},"reach":3,"at":3}},"stands":true,
            "came":{{"Availability":{{"from_us":0,"until_us":30000000,"steps":[[0,1000],[10000000,0]]}}}}}}}}}}"#,
            vec![100; columns]
        );
        let answers = playback.at(read(&stored, Some("1-availability")).unwrap().0).progress.answers;
        assert!(answers[&0].drawn.is_some() && answers[&0].came.is_some());
    }
}
