//! Checks a step's `show`: each declared panel has content, and the text names no other panel.

use ha_lab_engine::lesson::{Panel, Step};
use ha_lab_engine::player::Player;
use ha_lab_study::Progress;
use ha_lab_view::sequence::Foresight;

use super::lint::{Finding, prose, texts};
use crate::language::{pick, tr};

/// The kind of these findings. They fail the check in JSON lessons too.
pub const KIND: &str = "panel";

/// The phrases that refer to a panel, and the panels that satisfy them. `docs/lesson-format.md` lists them.
///
/// "The log" alone is not one of them, because it usually means a replicated log.
const PHRASES: [(&[&str], &[Panel]); 8] = [
    (&["the timeline", "时间轴"], &[Panel::Timeline]),
    (&["breakdown", "中断分解", "中断构成", "中断的构成"], &[Panel::Outage]),
    (&["event log", "the log shows", "the log says", "事件日志", "日志显示"], &[Panel::Log]),
    (&["state diagram", "状态图"], &[Panel::Node]),
    (&["space-time diagram", "时空图"], &[Panel::Diagram]),
    (&["calculator", "block diagram", "计算器", "框图"], &[Panel::Calculator]),
    (&["sequence diagram", "时序图"], &[Panel::Sequence, Panel::SequenceAlone]),
    (&["the diagram"], &[Panel::Diagram, Panel::Node, Panel::Calculator, Panel::Sequence, Panel::SequenceAlone]),
];

/// Checks the step with this number. A step without `show` always passes.
pub fn check(number: usize, step: &Step, progress: &Progress) -> Vec<Finding> {
    let Some(declared) = &step.show else { return Vec::new() };
    let mut messages: Vec<String> = declared
        .iter()
        .filter_map(|panel| {
            Some(tr!("The panel \"{}\" {}.", "面板 \"{}\" {}。", panel.name(), defect(*panel, step, progress)?))
        })
        .collect();
    if step.calculator.is_some() && !declared.contains(&Panel::Calculator) {
        messages.push(tr!(
            "The step has a model for the calculator, but \"show\" lacks \"calculator\".",
            "这一步有计算器的模型，但 \"show\" 中没有 \"calculator\"。"
        ));
    }
    messages.extend(undeclared(step, declared));
    messages.into_iter().map(|message| Finding { step: Some(number), kind: KIND, message, holds: false }).collect()
}

/// Returns why a declared panel can't be shown, if it can't.
fn defect(panel: Panel, step: &Step, progress: &Progress) -> Option<&'static str> {
    let session = &step.snapshot.session;
    let player = || {
        let (mut player, now) = session.clone().resume();
        // The step is still shown while the run answers its question.
        player.play(step.forecast().map(|forecast| forecast.until).or(step.answered_at).unwrap_or(now), || {
            progress.is_stopped()
        });
        player
    };
    match panel {
        _ if session.scenario.paper_raft().is_some() && !matches!(panel, Panel::Sequence | Panel::SequenceAlone) => {
            Some(pick("doesn't exist for the Raft of the paper", "在论文版 Raft 中不存在"))
        }
        // In a challenge, the reader plays the run.
        Panel::Outage if step.challenge.is_none() && player().metrics_recorder().outages().is_empty() => {
            Some(pick("would be empty: there has been no outage by this moment", "会是空的：此时还没有发生中断"))
        }
        Panel::Writes if !session.scenario.config(session.seed).shape().stores_data => {
            Some(pick("would be empty: this system stores no data", "会是空的：该系统不存储数据"))
        }
        Panel::Calculator if step.calculator.is_none() => Some(pick(
            "would be empty: the step has no \"calculator\" field",
            "会是空的：这一步没有 \"calculator\" 字段",
        )),
        Panel::Diagram if step.panels().contains(&Panel::Calculator) => Some(pick(
            "can't be shown with \"calculator\", because both take the place of the stage",
            "不能与 \"calculator\" 同时显示：两者都占用系统图的位置",
        )),
        Panel::Sequence | Panel::SequenceAlone
            if step.beside.is_some() || step.panels().into_iter().any(replaces_stage) =>
        {
            Some(pick("needs the stage of a single run", "需要单次运行的系统图"))
        }
        // The reader's own actions may bring one.
        Panel::Sequence | Panel::SequenceAlone
            if step.task.is_none() && step.turn.is_none() && !has_sequence(&player()) =>
        {
            Some(pick(
                "would be empty: the run has no failover, split brain or operation on x",
                "会是空的：这次运行中没有故障转移、脑裂或对 x 的操作",
            ))
        }
        _ => None,
    }
}

fn replaces_stage(panel: Panel) -> bool {
    matches!(panel, Panel::Diagram | Panel::Calculator)
}

fn has_sequence(player: &Player) -> bool {
    let mut foresight = Foresight::new(player, Some(player.now()));
    foresight.advance(|| false);
    foresight.subject().is_some() || player.scenario().paper_raft().is_some()
}

/// Reports each phrase in the readers' texts that refers to an undeclared panel.
fn undeclared(step: &Step, declared: &[Panel]) -> Vec<String> {
    let texts =
        texts(step).into_iter().map(|(_, text)| text).filter(|text| !std::ptr::eq(*text, &raw const step.notes));
    let parts = texts.flat_map(|text| [&text.en, &text.zh]).flat_map(|text| prose(text)).map(without_links);
    // "The timeline of the incident" is not the panel.
    let text = parts.collect::<Vec<_>>().join("\n").to_lowercase().replace("the timeline of", "");
    let missing = PHRASES.iter().filter(|(_, panels)| !panels.iter().any(|panel| declared.contains(panel)));
    let report = |(phrases, panels): &(&[&str], &[Panel])| {
        let phrase = phrases.iter().find(|phrase| text.contains(**phrase))?;
        Some(tr!(
            "The text says “{phrase}”, but \"show\" lacks \"{}\".",
            "正文提到了“{phrase}”，但 \"show\" 中没有 \"{}\"。",
            panels[0].name()
        ))
    };
    missing.filter_map(report).collect()
}

/// Removes the labels of links, which lead elsewhere.
fn without_links(text: &str) -> String {
    text.split('[').map(|part| part.split_once("](").map_or(part, |(_, rest)| rest)).collect()
}
