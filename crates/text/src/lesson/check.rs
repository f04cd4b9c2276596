//! The results of checking a lesson, for the editor, Send and `halab check`.
#![expect(missing_docs, reason = "an item has a comment only if its name doesn't say enough")]

use ha_lab_engine::lesson::{Panel, Verdict};
use ha_lab_engine::scenario::Scenario;

use super::{claimed_in, found_in};
use crate::Lang;
use crate::texts::texts;

texts! {
    /// The fixed texts of the checks.
    CheckTexts;

    checking: "Checking the lesson…", "正在检查课程…";
    has_failed: "This lesson has mistakes. Correct them before you send it.", "这门课程有错误，请先修改再发送。";
    too_slow: "The run is too long to check here. Use halab check.", "运行时间过长，无法在此检查。请使用 halab check。";
    differs: "Another release made the link: the same actions lead to another run in this one.", "链接由其他版本生成：同样的操作在此版本中结果不同。";
    no_master: "No node is master when the prediction ends. Let it run longer, or allow “nobody”.", "预测结束时没有主节点。请延长运行时间，或允许回答“没有主节点”。";

    // Why a panel can't be shown.
    needs_clients: "doesn't exist for the Raft of the paper", "在论文版 Raft 中不存在";
    no_outage: "would be empty: there has been no outage by this moment", "会是空的：此时还没有发生中断";
    no_data: "would be empty: this system stores no data", "会是空的：该系统不存储数据";
    no_model: "would be empty: the step has no \"calculator\" field", "会是空的：这一步没有 \"calculator\" 字段";
    beside_calculator: "can't be shown with \"calculator\", because both take the place of the stage", "不能与 \"calculator\" 同时显示：两者都占用系统图的位置";
    needs_stage: "needs the stage of a single run", "需要单次运行的系统图";
    no_sequence: "would be empty: the run has no failover, split brain or operation on x", "会是空的：这次运行中没有故障转移、脑裂或对 x 的操作";

    unshown_model: "The step has a model for the calculator, but \"show\" lacks \"calculator\".", "这一步有计算器的模型，但 \"show\" 中没有 \"calculator\"。";
    no_highlight: "The subject can't be highlighted in a comparison, the diagram or the calculator.", "对比视图、时空图和计算器中无法高亮 \"subject\"。";
    no_right_choice: "No choice meets the goal.", "没有任何选项能达到目标。";
    met_unaided: "The task's goal is met without any action.", "不做任何操作也能达到任务目标。";
    task_missed: "The task's solution misses the goal, or takes too many actions.", "任务的解法未达到目标，或操作次数过多。";
    minimal_cards: "The task needs buttons, which minimal cards don't have. The reader gets full cards; remove `cards` from this step.",
        "任务需要按钮，而极简卡片没有按钮。读者将看到完整卡片；请删除这一步的 `cards`。";
}

pub fn texts(lang: Lang) -> &'static CheckTexts {
    match lang {
        Lang::En => &CheckTexts::EN,
        Lang::Zh => &CheckTexts::ZH,
    }
}

/// Returns what was claimed, and what happened.
pub fn claim(lang: Lang, verdict: &Verdict, scenario: &Scenario) -> String {
    let (claimed, found) = (claimed_in(lang, &verdict.fact, scenario), found_in(lang, verdict, scenario));
    say!(lang, "{claimed}; found: {found}", "{claimed}；实际：{found}")
}

pub fn bad_panel(lang: Lang, panel: Panel, defect: &str) -> String {
    let name = panel.name();
    say!(lang, "The panel \"{name}\" {defect}.", "面板 \"{name}\" {defect}。")
}

pub fn undeclared_panel(lang: Lang, phrase: &str, panel: Panel) -> String {
    let name = panel.name();
    say!(
        lang,
        "The text says “{phrase}”, but the step doesn't show the panel \"{name}\".",
        "正文提到了“{phrase}”，但这一步没有显示面板 \"{name}\"。"
    )
}

/// Says what the card of a step's subject shows. `words` is what it should show, and either may be empty.
pub fn subject(lang: Lang, name: &str, words: &str, found: &str, is_on_phone: bool) -> String {
    let place = if is_on_phone { words!(lang, " on a phone", "（手机上）") } else { "" };
    match (found.is_empty(), words.is_empty()) {
        (true, _) => say!(lang, "{name} has no card on the stage{place}.", "系统图中没有 {name} 的卡片{place}。"),
        (_, true) => say!(lang, "{name} is on the stage.", "{name} 在系统图中。"),
        _ => say!(lang, "{name} shows “{words}”; found{place}: {found}", "{name} 显示“{words}”；实际{place}：{found}"),
    }
}

/// Says when a marked event happened, or that it didn't.
pub fn marked(lang: Lang, phrase: &str, at: Option<&str>) -> String {
    match at {
        Some(at) => say!(lang, "“{phrase}” is marked at {at}.", "“{phrase}”标记在 {at}。"),
        None => say!(
            lang,
            "“{phrase}” is not in the event log when the step stops.",
            "这一步停下时，事件日志中没有“{phrase}”。"
        ),
    }
}

/// Says whether a turn's choice meets the goal, and whether it is marked accordingly.
pub fn choice(lang: Lang, label: &str, is_met: bool, is_marked_so: bool, claims: &[String]) -> String {
    let outcome = if is_met { words!(lang, "meets", "达到") } else { words!(lang, "misses", "未达到") };
    let mark = if is_marked_so { "" } else { words!(lang, ", but is marked otherwise", "，与标记不符") };
    let values = claims.join(words!(lang, ". ", "。"));
    say!(lang, "“{label}” {outcome} the goal{mark}. {values}", "“{label}”{outcome}目标{mark}。{values}")
}

pub fn task_solved(lang: Lang, at: &str) -> String {
    say!(lang, "The task's solution meets the goal at {at}.", "任务的解法在 {at} 达到目标。")
}

pub fn hidden_machine(lang: Lang, name: &str) -> String {
    say!(
        lang,
        "The task's solution acts on {name}, which this step hides. The reader gets its card; stop hiding it.",
        "任务的解法要操作 {name}，但这一步隐藏了它。读者仍会看到它的卡片；请不要隐藏它。"
    )
}

pub fn no_stage(lang: Lang, panel: Panel) -> String {
    let name = panel.name();
    say!(
        lang,
        "The task needs the stage, which the panel `{name}` replaces. The reader gets the stage; remove that panel from `show`.",
        "任务需要系统图，但面板 `{name}` 取代了它。读者将看到系统图；请从 `show` 中删除该面板。"
    )
}

pub fn in_variant(lang: Lang, variant: Option<usize>, message: &str) -> String {
    variant.map_or_else(
        || message.to_owned(),
        |variant| say!(lang, "Variant {variant}: {message}", "第 {variant} 组：{message}"),
    )
}

pub fn locked_setting(lang: Lang, name: &str) -> String {
    say!(
        lang,
        "The attached solution changes “{name}”, which students can't change.",
        "附带的解法修改了“{name}”，但学生不能修改这项设置。"
    )
}

pub fn refused_solution(lang: Lang, reason: &str) -> String {
    say!(lang, "The attached solution is refused. {reason}", "附带的解法不符合要求。{reason}")
}

pub fn solution_holds(lang: Lang, runs: u64) -> String {
    say!(lang, "The attached solution meets the goal in all {runs} runs.", "附带的解法在 {runs} 次运行中全部达标。")
}

pub fn solution_misses(lang: Lang, run: u64, runs: u64, claims: &[String]) -> String {
    let values = claims.join(words!(lang, ". ", "。"));
    say!(
        lang,
        "The attached solution misses the goal in run {run} of {runs}. {values}",
        "附带的解法在 {runs} 次运行的第 {run} 次未达标。{values}"
    )
}
