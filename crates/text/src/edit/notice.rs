//! Notices about the page's own state: undo and redo, new settings, and invalid links or input.

use ha_lab_engine::scenario::Action;
use ha_lab_engine::snapshot::SnapshotError;
use ha_lab_typed::Quantity;

use crate::{Lang, action, count, length};

/// Reports that an action in the past has moved later actions to the redo stack.
pub fn moved_to_redo(lang: Lang, actions: usize) -> String {
    match actions {
        1 => words!(
            lang,
            "The run continues differently from here. Redo restores your later action.",
            "运行从这里开始改变。之后的 1 个操作可用“重做”恢复。"
        )
        .into(),
        n => say!(
            lang,
            "The run continues differently from here. Redo restores your {n} later actions.",
            "运行从这里开始改变。之后的 {n} 个操作可用“重做”恢复。"
        ),
    }
}

/// The maximum number of dropped actions that a notice names.
const MAX_NAMED: usize = 3;

/// Reports, after new settings are applied, how many manual actions were kept and which were dropped.
pub fn carried_over(lang: Lang, kept: usize, dropped: &[Action]) -> String {
    let again = match kept {
        0 => String::new(),
        1 => words!(lang, "Your action is replayed at its original time.", "你之前的操作会在原来的时刻重放。").into(),
        n => say!(
            lang,
            "Your {n} actions are replayed at their original times.",
            "你之前的 {n} 个操作会在原来的时刻重放。"
        ),
    };
    if dropped.is_empty() {
        return again;
    }
    let mut names: Vec<String> = dropped.iter().map(|dropped_action| action(lang, dropped_action)).collect();
    names.dedup();
    let more = names.len().saturating_sub(MAX_NAMED);
    let all = names.len();
    names.truncate(MAX_NAMED);
    let names = names.join(words!(lang, "; ", "；"));
    let others = if more == 0 { String::new() } else { say!(lang, " and {more} more", " 等共 {all} 项") };
    let left_out = say!(
        lang,
        "Removed, because the new system doesn't support them: {names}{others}.",
        "以下操作不适用于新系统，已移除：{names}{others}。"
    );
    if again.is_empty() { left_out } else { format!("{again}{}{left_out}", words!(lang, " ", "")) }
}

/// Reports an undone action.
pub fn undone(lang: Lang, action: &str) -> String {
    say!(lang, "Undone: {action}", "已撤销：{action}")
}

/// Reports a redone action.
pub fn redone(lang: Lang, action: &str) -> String {
    say!(lang, "Redone: {action}", "已重做：{action}")
}

/// Explains why a link's snapshot can't be opened.
pub fn no_snapshot(lang: Lang, why: &SnapshotError) -> String {
    let reason = match why {
        SnapshotError::Newer(_) => {
            words!(lang, "it was made by a newer version of the lab", "它由更新版本的实验室生成")
        }
        SnapshotError::Unknown(name) => {
            return say!(lang, "There is no scenario called “{name}”.", "没有名为“{name}”的场景。");
        }
        SnapshotError::TooLong => words!(lang, "it is too long", "链接过长"),
        SnapshotError::Damaged => words!(lang, "it is incomplete", "链接不完整"),
        SnapshotError::Session(_) => {
            words!(lang, "it uses a feature that the lab doesn't support", "其中有实验室不支持的内容")
        }
    };
    say!(lang, "This link cannot be opened: {reason}.", "无法打开此链接：{reason}。")
}

/// Explains which numbers a field accepts.
pub fn out_of_range(lang: Lang, quantity: Quantity, min: u64, max: u64) -> String {
    let is_time = matches!(quantity, Quantity::Time { .. });
    let [min, max] = [min, max].map(|end| if is_time { length(lang, end) } else { count(end) });
    if is_time {
        say!(lang, "It must be a time from {min} to {max}.", "时间应在 {min}到 {max}之间。")
    } else {
        say!(lang, "It must be a whole number from {min} to {max}.", "应为 {min} 到 {max} 之间的整数。")
    }
}

/// Reports that a parameter in the URL was ignored, and why.
pub fn passed_over(lang: Lang, field: &str, why: &str) -> String {
    say!(lang, "“{field}” in the URL was ignored. {why}", "已忽略网址中的参数“{field}”：{why}")
}
