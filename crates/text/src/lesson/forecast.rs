//! Texts for prediction questions, which compare the reader's prediction with the result of the run.

use ha_lab_engine::lesson::{Difference, ForecastKind, ForecastOutcome, Master, OutageSummary};
use ha_lab_sim::Micros;

use crate::texts::texts;
use crate::{Lang, Names, duration, length, ppm};

texts! {
    /// The fixed texts of prediction questions.
    ForecastTexts;

    point: "Click a machine on the stage, or pick an answer here.", "点击图中的机器，或在这里选择答案。";
    nobody: "Nobody", "没有主节点";
    wait: "Watch what happens.", "看看实际会发生什么。";
    again: "Answer again", "重新作答";
    see: "Run and see", "运行并查看结果";
    available: "Availability", "可用性";
    draw: "Draw your prediction with the mouse, a finger or the arrow keys.", "用鼠标、手指或方向键画出你的预测。";
    draw_short: "Draw here", "在这里画";
    done: "Run and compare", "运行并对比";
    yours: "Your prediction", "你的预测";
    real: "Actual", "实际结果";
    outage_after: "Outage after", "再过";
    outage_for: "s, for", "秒中断，持续";
    outage_left: "s, with", "秒，其间仍有";
    outage_end: "% available", "% 可用";
    over_after: "Recovers after", "再过";
    over_end: "s", "秒恢复";
    over_label: "Seconds until the service recovers", "几秒后恢复";
    left_label: "Percentage available during the outage", "中断期间仍可用的百分比";
    after_label: "Seconds until the outage begins", "几秒后开始中断";
    for_label: "Length of the outage in seconds", "中断持续几秒";
    now: "now", "现在";
    chosen: "Your answer", "你的选择";
    paper: "Draw your prediction.", "请画出你的预测。";
    kind: "Question type", "题型";
    by_choice: "Multiple choice", "选择题";
    by_master: "Predict the master", "预测主节点";
    by_master_or_nobody: "Predict the master, or nobody", "预测主节点（可能没有）";
    by_drawing: "Draw the availability", "画出可用性曲线";
    after: "Show the result after (s)", "几秒后揭晓";
}

impl Lang {
    /// Returns the fixed texts of prediction questions.
    pub fn forecast(self) -> &'static ForecastTexts {
        match self {
            Self::En => &ForecastTexts::EN,
            Self::Zh => &ForecastTexts::ZH,
        }
    }
}

/// Compares the predicted master with the actual one. A name of `None` means that there is no master.
pub fn who(lang: Lang, predicted: Option<Option<&str>>, actual: Option<&str>) -> String {
    match actual {
        Some(name) if predicted == Some(actual) => {
            return say!(lang, "Correct: it was {name}.", "正确，就是 {name}。");
        }
        None if predicted == Some(None) => {
            return words!(lang, "Correct: there was no master.", "正确，没有主节点。").into();
        }
        _ => {}
    }
    let actual = match actual {
        Some(name) => say!(lang, "In this run it was {name}.", "这次运行中是 {name}。"),
        None => words!(lang, "In this run there was no master.", "这次运行中没有主节点。").into(),
    };
    let rendered = match predicted {
        Some(Some(name)) => say!(lang, "You picked {name}. ", "你选的是 {name}。"),
        Some(None) => words!(lang, "You picked nobody. ", "你选的是“没有主节点”。").into(),
        None => String::new(),
    };
    rendered + &actual
}

/// Names a node that the reader can pick: "Node B", or its custom name.
pub fn node(lang: Lang, names: &Names, index: u8) -> String {
    let (name, plain) = (names.node(index), Names::data(index));
    if name == plain.to_string() { say!(lang, "Node {name}", "节点 {name}") } else { name }
}

/// Returns the label of the button that picks a machine.
pub fn pick(lang: Lang, name: &str) -> String {
    say!(lang, "Choose {name}", "选 {name}")
}

/// Describes the actual outage, for a reader who has drawn no prediction.
pub fn real(lang: Lang, outage: Option<OutageSummary>) -> String {
    match outage {
        None => words!(lang, "There was no outage.", "没有中断。").into(),
        Some(OutageSummary { us, is_open: true, .. }) => {
            let us = duration(lang, us);
            say!(lang, "After {us}, the outage was still going on.", "中断了 {us}，还没有恢复。")
        }
        Some(OutageSummary { us, .. }) => {
            let us = duration(lang, us);
            say!(lang, "The outage lasted {us}.", "中断持续了 {us}。")
        }
    }
}

/// Describes the correct answer to a question, for the lesson's author.
pub fn answer(lang: Lang, kind: ForecastKind, outcome: &ForecastOutcome) -> String {
    match outcome {
        ForecastOutcome::Availability(curve) => real(lang, curve.dip()),
        ForecastOutcome::Master(Master::Node(index)) => {
            let name = Names::data(*index);
            say!(lang, "Master: {name}", "主节点：{name}")
        }
        ForecastOutcome::Master(Master::Nobody) if kind == ForecastKind::Master => words!(
            lang,
            "No node is master then: ask at another time, or use \"master_or_nobody\"",
            "那时没有主节点：请换一个时刻，或改用 \"master_or_nobody\""
        )
        .into(),
        ForecastOutcome::Master(Master::Nobody) => words!(lang, "Master: nobody", "主节点：无").into(),
    }
}

/// Formats a time relative to the question.
pub fn later(lang: Lang, us: Micros) -> String {
    if us == 0 { lang.forecast().now.to_owned() } else { format!("+{}", length(lang, us)) }
}

/// Formats the pen's position on the chart: "5 s: 100 %".
pub fn pen(lang: Lang, after_us: Micros, percent: u8) -> String {
    let (after, height) = (length(lang, after_us), ppm(lang, u32::from(percent) * 10_000));
    say!(lang, "{after}: {height}", "{after}：{height}")
}

/// Returns a sentence that says how the run differs from the drawn prediction.
pub fn difference(lang: Lang, difference: Difference) -> String {
    let share = |permille: u16| ppm(lang, u32::from(permille + 5) / 10 * 10_000);
    match difference {
        Difference::AllWell => {
            words!(lang, "You expected no outage, and there was none.", "你预计不会中断，实际也没有中断。").into()
        }
        Difference::Unexpected(OutageSummary { us, is_open: true, .. }) => {
            let us = duration(lang, us);
            say!(
                lang,
                "You expected no outage, but the service was still down after {us}.",
                "你预计不会中断，结果中断了，过了 {us}还没有恢复。"
            )
        }
        Difference::Unexpected(OutageSummary { us, .. }) => {
            let us = duration(lang, us);
            say!(
                lang,
                "You expected no outage, but the service was down for {us}.",
                "你预计不会中断，结果中断了 {us}。"
            )
        }
        Difference::Spared(us) => {
            let us = length(lang, us);
            say!(lang, "You expected an outage of {us}, but there was none.", "你预计会中断 {us}，结果没有中断。")
        }
        Difference::AsLong(OutageSummary { us, .. }) => {
            let us = duration(lang, us);
            say!(lang, "You got the length right: the outage lasted {us}.", "时长预测得很准，中断持续了 {us}。")
        }
        Difference::Length(drawn_us, OutageSummary { us, is_open: true, .. }) => {
            let (drawn, us) = (length(lang, drawn_us), duration(lang, us));
            say!(
                lang,
                "You expected an outage of {drawn}, but the service was still down after {us}.",
                "你预计会中断 {drawn}，结果过了 {us}还没有恢复。"
            )
        }
        // The outage began before the question.
        Difference::Length(drawn_us, OutageSummary { us, after_us: 0, .. }) => {
            let (drawn, us) = (length(lang, drawn_us), duration(lang, us));
            say!(
                lang,
                "You expected recovery after {drawn}. It took {us}.",
                "你预计再过 {drawn}就会恢复，实际用了 {us}。"
            )
        }
        Difference::Length(drawn_us, OutageSummary { us, .. }) => {
            let (drawn, us) = (length(lang, drawn_us), duration(lang, us));
            say!(lang, "You expected an outage of {drawn}. It lasted {us}.", "你预计会中断 {drawn}，实际中断了 {us}。")
        }
        Difference::Later(us) => {
            let us = length(lang, us);
            say!(lang, "It began {us} later than you drew.", "中断比你画的晚开始 {us}。")
        }
        Difference::Earlier(us) => {
            let us = length(lang, us);
            say!(lang, "It began {us} earlier than you drew.", "中断比你画的早开始 {us}。")
        }
        Difference::Depth(drawn, real) => {
            let (drawn, real) = (share(drawn), share(real));
            say!(
                lang,
                "Availability fell to {real}. You predicted {drawn}.",
                "可用性最低降到 {real}，你的预测是 {drawn}。"
            )
        }
    }
}

/// Says how much simulated time is left until a prediction is answered. It follows a sentence.
pub fn time_left(lang: Lang, us: u64) -> String {
    let seconds = us.div_ceil(1_000_000);
    say!(lang, " The answer follows in {seconds} s.", "{seconds} 秒后揭晓答案。")
}
