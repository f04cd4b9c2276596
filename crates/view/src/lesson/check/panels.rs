//! Checks a step's `show`: each declared panel has content, and the text names no other panel.

use ha_lab_engine::lesson::markup::pictures_in;
use ha_lab_engine::lesson::{Panel, Step};
use ha_lab_engine::player::Player;
use ha_lab_text::Lang;
use ha_lab_text::lesson::check as i18n;

use super::{Results, prose};
use crate::sequence::Foresight;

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

/// Checks the declared panels. A step without `show` always passes.
pub fn check(step: &Step, lang: Lang, stop: &dyn Fn() -> bool) -> Results {
    let Some(declared) = &step.show else { return Vec::new() };
    let describe = |panel: &Panel| Some(i18n::bad_panel(lang, *panel, defect(*panel, step, lang, stop)?));
    let mut messages: Vec<String> = declared.iter().filter_map(describe).collect();
    if step.calculator.is_some() && !declared.contains(&Panel::Calculator) {
        messages.push(i18n::texts(lang).unshown_model.to_owned());
    }
    messages.into_iter().map(|message| (false, message)).collect()
}

/// Returns why a declared panel can't be shown, if it can't.
fn defect(panel: Panel, step: &Step, lang: Lang, stop: &dyn Fn() -> bool) -> Option<&'static str> {
    let (t, session) = (i18n::texts(lang), &step.snapshot.session);
    let player = || {
        let (mut player, now) = session.clone().resume();
        // The step is still shown while the run answers its question.
        player.play(step.forecast().map(|forecast| forecast.until).or(step.answered_at).unwrap_or(now), stop);
        player
    };
    let is_sequence = matches!(panel, Panel::Sequence | Panel::SequenceAlone);
    Some(match panel {
        _ if !session.scenario.shape().has_clients && !is_sequence => t.needs_clients,
        // In a challenge, the reader plays the run.
        Panel::Outage if step.challenge.is_none() && player().metrics_recorder().outages().is_empty() => t.no_outage,
        Panel::Writes if !session.scenario.config(session.seed).shape().stores_data => t.no_data,
        Panel::Calculator if step.calculator.is_none() => t.no_model,
        Panel::Diagram if step.panels().contains(&Panel::Calculator) => t.beside_calculator,
        _ if is_sequence && (step.beside.is_some() || step.panels().into_iter().any(replaces_stage)) => t.needs_stage,
        // The reader's own actions may bring one.
        _ if is_sequence && step.task.is_none() && step.turn.is_none() && !has_sequence(&player(), stop) => {
            t.no_sequence
        }
        _ => return None,
    })
}

fn replaces_stage(panel: Panel) -> bool {
    matches!(panel, Panel::Diagram | Panel::Calculator)
}

fn has_sequence(player: &Player, stop: &dyn Fn() -> bool) -> bool {
    let mut foresight = Foresight::new(player, Some(player.now()));
    foresight.advance(stop);
    foresight.subject().is_some() || crate::families::has_own_stage(player.scenario())
}

/// Reports each phrase in the readers' texts that refers to a panel which the step doesn't show.
pub fn check_text(step: &Step, lang: Lang) -> Results {
    let texts = step.texts().into_iter().filter(|text| !std::ptr::eq(*text, &raw const step.notes));
    let texts: Vec<&String> = texts.flat_map(|text| [&text.en, &text.zh]).collect();
    // "The diagram" may be the author's own picture.
    if step.show.is_none() && step.auto_panels || texts.iter().any(|text| pictures_in(text).next().is_some()) {
        return Vec::new();
    }
    let declared = [step.panels(), step.show.clone().unwrap_or_default()].concat();
    let parts = texts.into_iter().flat_map(|text| prose(text)).map(without_links);
    // "The timeline of the incident" is not the panel.
    let text = parts.collect::<Vec<_>>().join("\n").to_lowercase().replace("the timeline of", "");
    let missing = PHRASES.iter().filter(|(_, panels)| !panels.iter().any(|panel| declared.contains(panel)));
    let report = |(phrases, panels): &(&[&str], &[Panel])| {
        let phrase = phrases.iter().find(|phrase| text.contains(**phrase))?;
        Some((false, i18n::undeclared_panel(lang, phrase, panels[0])))
    };
    missing.filter_map(report).collect()
}

/// Removes the labels of links, which lead elsewhere.
fn without_links(text: &str) -> String {
    text.split('[').map(|part| part.split_once("](").map_or(part, |(_, rest)| rest)).collect()
}
