//! The texts about grading a challenge's solution.

use ha_lab_study::judge::InvalidSolution;
use ha_lab_text::{Lang, say, words};

/// Explains why a solution is rejected without being run.
pub fn unfit(lang: Lang, error: &InvalidSolution) -> String {
    match error {
        InvalidSolution::NoChallenge => words!(lang, "This step has no challenge.", "这一步没有挑战。").into(),
        InvalidSolution::Machines { has: actual, most: max } => say!(
            lang,
            "This system has {actual} machines; at most {max} are allowed.",
            "这个系统有 {actual} 台机器，最多允许 {max} 台。"
        ),
        InvalidSolution::Other { field } => say!(
            lang,
            "This challenge is about the setting “{field}”, but this system doesn't have it.",
            "本挑战要修改的是“{field}”，但这个系统没有该设置。"
        ),
        InvalidSolution::Invalid(_) => words!(
            lang,
            "These settings are incompatible with this challenge's faults and clients.",
            "这些设置与本挑战中的故障和客户端不兼容。"
        )
        .into(),
    }
}
