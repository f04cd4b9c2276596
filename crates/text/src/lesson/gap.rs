//! Messages about what is missing before a lesson can be saved.

use crate::Lang;

/// Reports a question without text.
pub fn question(lang: Lang, step: usize) -> String {
    say!(lang, "Step {step}: the question has no text.", "第 {step} 步：问题还没有内容。")
}

/// Reports an answer without text.
pub fn choice(lang: Lang, step: usize, number: char) -> String {
    say!(lang, "Step {step}: answer {number} has no text.", "第 {step} 步：选项 {number} 还没有内容。")
}

/// Reports that no answer is marked as correct.
pub fn right(lang: Lang, step: usize) -> String {
    say!(lang, "Step {step}: mark the correct answer.", "第 {step} 步：请标出正确答案。")
}

/// Reports a challenge without a goal.
pub fn goal(lang: Lang, step: usize) -> String {
    say!(lang, "Step {step}: add a goal to the challenge.", "第 {step} 步：请为挑战添加目标。")
}

/// Reports a challenge in which nothing can be changed.
pub fn settings(lang: Lang, step: usize) -> String {
    say!(lang, "Step {step}: choose the settings that students may change.", "第 {step} 步：请选择允许学生修改的设置。")
}

/// Reports a challenge whose runs end before its step.
pub fn until(lang: Lang, step: usize) -> String {
    say!(
        lang,
        "Step {step}: measure the goals until a time after the step's.",
        "第 {step} 步：统计截止时刻应晚于这一步的时刻。"
    )
}
