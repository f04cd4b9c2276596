//! Texts about challenges and their grading.

use crate::texts::texts;
use crate::{Lang, count};

texts! {
    /// The fixed texts about challenges.
    ChallengeTexts;

    goal: "Goal", "目标";
    solved_before: "solved", "已通过";
    solved_earlier: "solved earlier", "此前已通过";
    change: "Settings you can change", "可以修改的设置";
    judge: "Test my solution", "测试我的方案";
    worst: "Show the worst run", "查看最差的一次";
    worst_explain: "The values in brackets are from the worst run.", "括号里是最差一次运行的结果。";
    share: "To send your solution to a teacher, use Hand in.", "要把方案交给老师，请点击“交作业”。";
    reset: "Reset", "恢复初始设置";
    hint: "Hint", "提示";
    first_hint: "Show a hint", "查看提示";
    next_hint: "Show another hint", "查看下一条提示";
    solution: "Why it works", "解析";
    next: "Next challenge", "下一个挑战";
    invalid: "A setting is invalid. Correct it before you test.", "有一项设置无效，请先改正再测试。";
    only_these: "In a challenge, you can change only the settings next to the goal.", "挑战中只能修改目标旁列出的设置。";
    other_system: "The stage is showing a different system.", "当前显示的不是本挑战的系统。";
    back: "Back to my solution", "回到我的方案";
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
        0 => say!(lang, "Solved: all {runs} runs met the goal.", "挑战成功：{runs} 次运行全部达标。"),
        _ => say!(
            lang,
            "Not yet: {failed} of {runs} runs missed the goal.",
            "未通过：{runs} 次运行中有 {failed} 次未达标。"
        ),
    }
}

/// Formats the actual value that follows a missed goal.
pub fn instead(lang: Lang, found: &str) -> String {
    say!(lang, " (worst run: {found})", "（最差一次：{found}）")
}

/// Formats the limit on the number of machines, with the current number.
pub fn machines(lang: Lang, max: usize, actual: usize) -> String {
    let (max, actual) = (count(max as u64), count(actual as u64));
    say!(lang, "Machines: at most {max} (you have {actual})", "机器：最多 {max} 台（现有 {actual} 台）")
}

/// Reports a name among a challenge's free settings that its system doesn't have.
pub fn unknown_setting(lang: Lang, name: &str) -> String {
    say!(
        lang,
        "The challenge names the setting “{name}”, which its system doesn't have.",
        "挑战中列出的设置“{name}”在它的系统中不存在。"
    )
}
