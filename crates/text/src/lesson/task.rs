//! Texts of a lesson's tasks, and of the end of the core path.

use crate::Lang;
use crate::texts::texts;

texts! {
    /// The fixed texts.
    TaskTexts;

    how: "Use the buttons in the picture, or select a machine for more.", "使用图中的按钮；点击机器还有更多操作。";
    running: "Not met yet. Watch, or act again.", "尚未达成。可以继续观察，也可以再操作。";
    watching: "Not met yet. Watch what happens.", "尚未达成，请继续观察。";
    too_many: "That was too many actions.", "操作次数超过了限制。";
    again: "Start over", "重来";
    show_solution: "Show a solution", "演示一种解法";
    verdict_follows: "Playing one of the 100 runs. The verdict comes at its end, or when you skip ahead.", "正在播放 100 次运行中的一次，播放结束或快进后公布结果。";
    to_summary: "Finish the core path", "完成核心路线";
    all_steps: "Steps", "各步骤";
    topics: "Index of topics", "主题索引";
    faq: "Frequently asked questions", "常见问题";
}

/// Returns the fixed texts.
pub fn texts(lang: Lang) -> &'static TaskTexts {
    if lang == Lang::En { &TaskTexts::EN } else { &TaskTexts::ZH }
}

/// Says how many of a task's actions are used.
pub fn actions_used(lang: Lang, used: usize, most: usize) -> String {
    say!(lang, "Actions: {used} of {most}", "已操作 {used} / {most} 次")
}

/// Puts the current value beside a goal.
pub fn so_far(lang: Lang, value: &str) -> String {
    say!(lang, " (so far: {value})", "（当前：{value}）")
}
