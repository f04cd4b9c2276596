//! Texts about challenges and their grading.

use ha_lab_study::judge::InvalidSolution;

use super::texts::texts;
use super::{Lang, count};

texts! {
    /// The fixed texts about challenges.
    ChallengeTexts;

    goal: "Goal", "目标";
    solved_before: "solved", "已解决";
    change: "Change the system…", "修改系统…";
    judge: "Judge it", "提交评判";
    worst: "Show the worst run", "查看最差的一次";
    worst_explain: "Beside the goal stands what came out in the worst of them. Look at that run, change the system, and try again.", "目标旁列出的是其中最差一次的结果。先看看那一次发生了什么，再修改系统重试。";
    share: "The address of this page now leads to your solution: pass it on, or try with fewer machines.", "当前页面的网址就是你的答案，可以直接分享；也可以试试用更少的机器。";
}

impl Lang {
    /// Returns the fixed texts about challenges.
    pub fn challenge(self) -> &'static ChallengeTexts {
        match self {
            Self::En => &ChallengeTexts::EN,
            Self::Zh => &ChallengeTexts::ZH,
        }
    }
}

/// Reports whether a solution met the goal, or in how many runs it missed it.
pub fn judged(lang: Lang, failed: u64, runs: u64) -> String {
    match failed {
        0 => say!(lang, "Solved: the goal is kept in all of {runs} runs.", "已解决：{runs} 次运行全部达到目标。"),
        _ => say!(
            lang,
            "Not yet: it is missed in {failed} of {runs} runs.",
            "还没有：{runs} 次运行中有 {failed} 次未达到目标。"
        ),
    }
}

/// Formats the actual value that follows a missed goal.
pub fn instead(lang: Lang, found: &str) -> String {
    say!(lang, " (was {found})", "（实际：{found}）")
}

/// Formats the limit on the number of machines, with the current number.
pub fn machines(lang: Lang, max: usize, actual: usize) -> String {
    let (max, actual) = (count(max as u64), count(actual as u64));
    say!(lang, "Machines: at most {max} (now {actual})", "机器：至多 {max} 台（现有 {actual} 台）")
}

/// Explains why a solution is rejected without being run.
pub fn unfit(lang: Lang, error: &InvalidSolution) -> String {
    match error {
        InvalidSolution::NoChallenge => words!(lang, "This step is no challenge.", "这一步不是挑战。").into(),
        InvalidSolution::Machines { has: actual, most: max } => say!(
            lang,
            "This system has {actual} machines; at most {max} are allowed.",
            "这个系统有 {actual} 台机器，最多允许 {max} 台。"
        ),
        InvalidSolution::Other { field } => say!(
            lang,
            "This is another kind of system: it has no “{field}”, which is what may be changed here.",
            "这是另一类系统：它没有本挑战允许修改的“{field}”。"
        ),
        InvalidSolution::Invalid(_) => words!(
            lang,
            "These settings do not go together with the faults and users of this challenge.",
            "这些设置与本挑战中的故障和用户请求不兼容。"
        )
        .into(),
    }
}
