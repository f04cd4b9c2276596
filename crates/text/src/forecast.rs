//! Texts for prediction questions, which compare the reader's prediction with the result of the run.

use ha_lab_engine::lesson::{Difference, ForecastKind, ForecastOutcome, Master, OutageSummary};
use ha_lab_sim::Micros;

use super::texts::texts;
use super::{Lang, Names, duration, length, ppm};

texts! {
    /// The fixed texts of prediction questions.
    ForecastTexts;

    point: "Click the machine in the picture, or its letter here. Then the run goes on.", "点击图中的机器，或下面对应的字母。选定后继续播放。";
    nobody: "Nobody", "没有";
    wait: "Your answer stands. Watch what happens.", "已选定。看看会怎样。";
    again: "Answer again", "重新作答";
    see: "Play on and see", "继续播放，揭晓答案";
    available: "Availability", "可用性";
    draw: "Draw the line: with the mouse, a finger, or the arrow keys.", "画出这条线：用鼠标、手指或方向键。";
    draw_short: "Draw here", "在这里画";
    done: "Done: play on and compare", "画好了，继续播放并对比";
    yours: "Your line", "你画的";
    real: "This run", "这次运行";
    outage_after: "Outage after", "再过";
    outage_for: "s, for", "秒中断，持续";
    outage_left: "s, with", "秒，其间仍有";
    outage_end: "% available", "% 可用";
    over_after: "Over after", "再过";
    over_end: "s", "秒恢复";
    over_label: "Seconds until it is over", "几秒后恢复";
    left_label: "Percent that stay available meanwhile", "中断期间仍可用的百分比";
    after_label: "Seconds until the outage begins", "几秒后开始中断";
    for_label: "Seconds that it lasts", "中断持续几秒";
    now: "now", "现在";
    chosen: "Your answer", "你的选择";
    paper: "Draw the line.", "请画出这条线。";
    kind: "Answered by", "作答方式";
    by_choice: "choosing an answer", "选择选项";
    by_master: "clicking who will be master", "点击将成为主节点的机器";
    by_master_or_nobody: "the same, or nobody", "同上，也可能没有主节点";
    by_drawing: "drawing the availability", "画出可用性的变化";
    after: "Answered after (s)", "几秒后揭晓";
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
            return say!(lang, "You said {name}, and so it was.", "你选的是 {name}，这次运行中也正是 {name}。");
        }
        None if predicted == Some(None) => {
            return words!(lang, "You said nobody, and so it was.", "你选的是“没有”，这次运行中果然没有主节点。")
                .into();
        }
        _ => {}
    }
    let actual = match actual {
        Some(name) => say!(lang, "In this run it was {name}.", "这次运行中是 {name}。"),
        None => words!(lang, "In this run it was nobody.", "这次运行中没有主节点。").into(),
    };
    let rendered = match predicted {
        Some(Some(name)) => say!(lang, "You said {name}. ", "你选的是 {name}。"),
        Some(None) => words!(lang, "You said nobody. ", "你选的是“没有”。").into(),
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
            say!(lang, "After {us} the outage was not over.", "中断了 {us}，还没有恢复。")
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
            "No node is master then: ask at another time, or for \"master_or_nobody\"",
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
            words!(lang, "You expected no outage, and there was none.", "你认为不会中断，果然没有中断。").into()
        }
        Difference::Unexpected(OutageSummary { us, is_open: true, .. }) => {
            let us = duration(lang, us);
            say!(
                lang,
                "You expected no outage. There was one, and after {us} it was not over.",
                "你认为不会中断，结果中断了，过了 {us}还没有恢复。"
            )
        }
        Difference::Unexpected(OutageSummary { us, .. }) => {
            let us = duration(lang, us);
            say!(lang, "You expected no outage; there was one of {us}.", "你认为不会中断，结果中断了 {us}。")
        }
        Difference::Spared(us) => {
            let us = length(lang, us);
            say!(lang, "You expected {us} of outage; there was none.", "你以为会中断 {us}，结果没有中断。")
        }
        Difference::AsLong(OutageSummary { us, .. }) => {
            let us = duration(lang, us);
            say!(lang, "Its length is well drawn: the outage lasted {us}.", "时长画得很准：中断持续了 {us}。")
        }
        Difference::Length(drawn_us, OutageSummary { us, is_open: true, .. }) => {
            let (drawn, us) = (length(lang, drawn_us), duration(lang, us));
            say!(
                lang,
                "You expected {drawn} of outage; after {us} it was not over.",
                "你以为会中断 {drawn}，结果过了 {us}还没有恢复。"
            )
        }
        // The outage began before the question.
        Difference::Length(drawn_us, OutageSummary { us, after_us: 0, .. }) => {
            let (drawn, us) = (length(lang, drawn_us), duration(lang, us));
            say!(
                lang,
                "You expected it to be over after {drawn}; it took {us}.",
                "你以为再过 {drawn}就会恢复，实际用了 {us}。"
            )
        }
        Difference::Length(drawn_us, OutageSummary { us, .. }) => {
            let (drawn, us) = (length(lang, drawn_us), duration(lang, us));
            say!(lang, "You expected {drawn} of outage; it lasted {us}.", "你以为会中断 {drawn}，实际中断了 {us}。")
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
                "At worst, {real} of the service was available; you drew {drawn}.",
                "最差时可用的部分是 {real}，你画的是 {drawn}。"
            )
        }
    }
}
