//! Step progress 1, which has no version number. The built-in lessons have had other choices since, so each answer moves to
//! the choice that says the same.

use ha_lab_view::lesson::{Answers, Progress};

/// A question without written choices, whose answers stay as they are.
const PREDICTION: &str = "";

/// The questions that each lesson still asks, by step. For each of today's choices, a digit is its index in version 1, and
/// a dash marks a new one.
const QUESTIONS: &[(&str, &[(usize, &str)])] = &[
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

/// Moves the answers in the built-in lesson with this name. Returns how many were dropped, because their question or their
/// choice no longer exists.
pub fn from_version_1(progress: &mut Progress, name: &str) -> usize {
    let Some((_, questions)) = QUESTIONS.iter().find(|(lesson, _)| *lesson == name) else { return 0 };
    let mut dropped = 0;
    progress.answers.retain(|step, answers| {
        let choices = questions.iter().find(|(other, _)| other == step);
        let migrated = choices.and_then(|(_, choices)| migrated(answers, choices));
        dropped += usize::from(migrated.is_none() && is_answered(answers));
        migrated.map(|migrated| *answers = migrated).is_some()
    });
    dropped
}

/// Drops the answers of a version that is unknown, and returns how many there were.
pub fn drop_answers(progress: &mut Progress) -> usize {
    std::mem::take(&mut progress.answers).values().filter(|answers| is_answered(answers)).count()
}

fn is_answered(answers: &Answers) -> bool {
    answers.chosen.is_some() || answers.has_hands(0)
}

/// Returns the answers for today's choices, or `None` if that would lose the reader's choice or a vote.
fn migrated(answers: &Answers, choices: &str) -> Option<Answers> {
    if choices == PREDICTION {
        return Some(answers.clone());
    }
    let old_indexes = || choices.chars().map(|index| index.to_digit(10).map(|index| index as usize));
    let chosen = match answers.chosen {
        Some(chosen) => Some(old_indexes().position(|index| index == Some(chosen))?),
        None => None,
    };
    let round = |old: &Vec<u32>| {
        let new: Vec<u32> =
            old_indexes().map(|index| index.and_then(|index| old.get(index)).map_or(0, |votes| *votes)).collect();
        let with_votes = |round: &[u32]| round.iter().filter(|votes| **votes > 0).count();
        (with_votes(&new) == with_votes(old)).then_some(new)
    };
    Some(Answers { chosen, votes: answers.votes.iter().map(round).collect::<Option<_>>()?, ..answers.clone() })
}
