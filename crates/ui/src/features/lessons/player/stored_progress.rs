//! A lesson's step and answers, as the tab stores them, and the migration of those without a version.
//!
//! Answers are the indexes of choices. The built-in lessons have been rewritten since the release at commit bf3ef34, which
//! stored no version, so each of its answers moves to the choice that now says the same.

use ha_lab_view::lesson::{Answers, Progress};

/// The version of the stored progress. It must change, with a migration, when a built-in lesson's choices are reordered.
const VERSION: u64 = 2;

/// A question without written choices, whose answers stay as they are.
const PREDICTION: &str = "";

/// The questions that each lesson still asks, by step. For each of today's choices, a digit is its index in the release, and
/// a dash marks a new one.
const RELEASED: &[(&str, &[(usize, &str)])] = &[
    ("1-availability", &[(0, PREDICTION), (2, "012"), (4, "012"), (5, "1--"), (6, "-12"), (8, "012")]),
    ("2-master-and-standbys", &[(0, "01-"), (4, PREDICTION), (5, "10-"), (7, "01-"), (9, "--1"), (11, PREDICTION)]),
    (
        "3-clusters",
        &[(0, PREDICTION), (2, "01-"), (4, "10-"), (6, "0-1"), (8, PREDICTION), (10, PREDICTION), (12, "-01")],
    ),
    ("4-numbers", &[(0, "1-0"), (2, "021"), (5, "0-1"), (7, "01-"), (9, "0-1")]),
    ("5-code", &[(0, "10-"), (1, "01-"), (3, "0-1"), (5, "01-")]),
    ("6-where-it-goes", &[(0, "-01"), (2, "021"), (4, "1--"), (8, "0-1"), (11, "1-2"), (14, "0-1")]),
    ("7-choosing", &[(0, "012"), (1, "01-"), (3, "--1"), (4, "01-"), (6, "012")]),
    ("outage-cloudflare", &[(0, "01-"), (2, "0-1")]),
    ("outage-github", &[(0, "-1-"), (2, "021")]),
    ("outage-gitlab", &[(0, "0-1"), (2, "1--")]),
    ("outage-redis", &[(0, "01-"), (2, "0-1")]),
    ("outage-stripe", &[(0, "--1")]),
    ("first-lecture-exercises", &[(0, "012"), (1, "0-2"), (2, "012"), (3, "021"), (4, "012"), (5, "012"), (7, "01-")]),
    (
        "first-lecture",
        &[
            (1, "0123"),
            (3, "01-"),
            (5, "-12"),
            (7, "102"),
            (8, "021"),
            (10, "0213"),
            (12, "201"),
            (14, "102"),
            (16, "-012"),
        ],
    ),
    ("first-ten-minutes", &[(0, "01-"), (3, "01-"), (4, "0-1"), (6, "012"), (8, "10-"), (10, "0-1")]),
    ("who-may-write", &[(1, "01-")]),
];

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
    let released = RELEASED.iter().find(|(lesson, _)| Some(*lesson) == name);
    let mut dropped = 0;
    match (document["version"].as_u64(), released) {
        (None, Some((_, questions))) => progress.answers.retain(|step, answers| {
            let choices = questions.iter().find(|(other, _)| other == step);
            let migrated = choices.and_then(|(_, choices)| migrated(answers, choices));
            dropped += usize::from(migrated.is_none() && is_answered(answers));
            migrated.map(|migrated| *answers = migrated).is_some()
        }),
        (Some(version), _) if version != VERSION && name.is_some() => {
            dropped = std::mem::take(&mut progress.answers).values().filter(|answers| is_answered(answers)).count();
        }
        _ => {}
    }
    Some((progress, dropped))
}

fn is_answered(answers: &Answers) -> bool {
    answers.chosen.is_some() || answers.has_hands(0)
}

/// Returns the answers for today's choices, or `None` if that would lose the reader's choice or a vote.
fn migrated(answers: &Answers, choices: &str) -> Option<Answers> {
    if choices == PREDICTION {
        return Some(answers.clone());
    }
    let released = || choices.chars().map(|index| index.to_digit(10).map(|index| index as usize));
    let chosen = match answers.chosen {
        Some(chosen) => Some(released().position(|index| index == Some(chosen))?),
        None => None,
    };
    let round = |old: &Vec<u32>| {
        let new: Vec<u32> =
            released().map(|index| index.and_then(|index| old.get(index)).map_or(0, |votes| *votes)).collect();
        let with_votes = |round: &[u32]| round.iter().filter(|votes| **votes > 0).count();
        (with_votes(&new) == with_votes(old)).then_some(new)
    };
    Some(Answers { chosen, votes: answers.votes.iter().map(round).collect::<Option<_>>()?, ..answers.clone() })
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
