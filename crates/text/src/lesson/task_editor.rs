//! Texts of the lesson editor's fields for a task, and of recording its solution.

use ha_lab_engine::lesson::limits;

use crate::Lang;
use crate::texts::texts;

texts! {
    /// The fixed texts.
    TaskEditorTexts;

    add: "Add a task", "添加任务";
    remove: "Remove the task", "删除任务";
    ask: "Task (students do it on the stage; not graded)", "任务（学生在画面上操作，不计分）";
    goals: "Goals, which must hold at the same time", "目标（须同时满足）";
    comparison: "Comparison", "比较方式";
    exactly: "exactly", "等于";
    most_actions: "Actions allowed", "操作次数上限";
    no_limit: "no limit", "不限";
    why: "Explanation, shown once the goal is met", "解释（达成目标后显示）";
    record: "Record a solution", "录制解法";
    record_again: "Record again", "重新录制";
    recording: "## Record a solution\nDo the task once. When the goal is met, your actions become its solution, and the editor opens again.",
        "## 录制解法\n请把任务做一遍。达成目标后，你的操作会保存为解法，并自动返回编辑器。";

    checking: "Checking the task…", "正在检查任务…";
    no_text: "The task has no text.", "任务还没有内容。";
    no_goal: "Add a goal to the task.", "请为任务添加目标。";
    met_unaided: "The task's goal is met without any action. Change it, or add another goal.", "不做任何操作也能达到任务目标。请修改目标，或再添加一个。";
    no_solution: "The task has no solution yet. Record one by doing the task once.", "任务还没有解法。请把任务做一遍，录制解法。";
    missed: "The task's solution misses the goal, or takes too many actions. Record it again.", "任务的解法未达到目标，或操作次数过多。请重新录制。";
}

/// Returns the fixed texts.
pub fn texts(lang: Lang) -> &'static TaskEditorTexts {
    if lang == Lang::En { &TaskEditorTexts::EN } else { &TaskEditorTexts::ZH }
}

/// Says how long the solution takes.
pub fn solved(lang: Lang, duration: &str) -> String {
    say!(lang, "The solution meets the goal after {duration}.", "解法在 {duration}后达到目标。")
}

/// Reports a recording that exceeds the format's limits.
pub fn too_long(lang: Lang) -> String {
    let most = limits::TASK_ACTIONS;
    say!(
        lang,
        "The recording wasn't kept: a solution can have at most {most} actions, within one hour.",
        "这次录制未保存：解法最多包含 {most} 次操作，且须在一小时内完成。"
    )
}

/// Reports an action that a solution can't have.
pub fn no_event(lang: Lang, action: &str) -> String {
    say!(
        lang,
        "The recording wasn't kept, because a solution can't include “{action}”. Meet the goal in another way.",
        "这次录制未保存：解法中不能包含“{action}”。请换一种方式达成目标。"
    )
}
