//! What the panel and the caption say about the program: its errors, the result of a check, and its output.

use ha_lab_levels::{Harm, Level, Replay, Report, text};
use ha_lab_systems::ha::script;
use ha_lab_text::stage::script::{editor as texts, error, located};
use yew::{Html, html};

use super::view::{button, prose};
use super::{CodePanel, Msg};
use crate::core::{Lab, Link};
use crate::widgets::text::localized;

/// Returns the line of the error, or else the one that acted. After an edit, a run's line numbers no longer apply.
pub fn marked_line(state: &CodePanel, lab: &Lab) -> Option<u16> {
    match &state.syntax_error {
        Some(error) => error.line,
        None if lab.player().scenario().script() != Some(state.work.source()) => None,
        None => script::error(lab.player().world())
            .and_then(|(_, error)| error.line)
            .or(state.on_stage(lab).and_then(|replay| replay.line)),
    }
}

/// Renders the caption at the moment of the harm.
pub fn caption(state: &CodePanel, lab: &Lab) -> Option<Html> {
    let replay = state.on_stage(lab).filter(|replay| replay.end == lab.player().now())?;
    let harm = replay.harm.as_ref().filter(|harm| !matches!(harm, Harm::Error(..)))?;
    Some(html! {
        <section class="caption">
            <p class="sentence" data-testid="caption">{ text::harm(lab.lang(), harm, replay.line) }</p>
            <div class="below"><p>{ localized(lab.lang(), &replay.scenario.story) }</p></div>
        </section>
    })
}

fn failed(text: &str) -> Html {
    html! { <p class="code-failed">{ prose(text) }</p> }
}

pub fn view(state: &CodePanel, lab: &Lab, link: &Link<Msg>) -> Html {
    let (lang, t) = (lab.lang(), texts(lab.lang()));
    if let Some(error) = &state.syntax_error {
        return failed(&located(lang, None, error));
    }
    let Some(report @ Report { replay: Some(replay), .. }) = &state.report else {
        return error(lang, lab.player().world(), lab.names()).map(|text| failed(&text)).unwrap_or_default();
    };
    let again = html! { <>{ " " }{ button("code-again", "text", t.replay).html(link, Msg::WatchAgain) }</> };
    html! {
        <>
            if state.is_preview { <p>{ prose(&text::what_happened(lang, replay)) }{ again }</p> }
            else { { of_check(state, (report, replay), again, lab) } }
            if replay.scenario.script() != Some(state.work.source()) { <p class="fine">{ t.is_edited }</p> }
        </>
    }
}

/// Returns the current level, if the last check has passed it.
pub fn passed_level(state: &CodePanel) -> Option<Level> {
    state.work.level().filter(|level| state.report.as_ref().is_some_and(|report| report.passed >= level.number()))
}

fn of_check(state: &CodePanel, (report, replay): (&Report, &Replay), again: Html, lab: &Lab) -> Html {
    let (lang, t, passed) = (lab.lang(), texts(lab.lang()), passed_level(state));
    let parts = Level::all().map(|level| html! { <li>{ level.in_raft(lang) }</li> });
    html! {
        <>
            if report.passed > 0 { <p class="code-passed">{ text::passed(lang, report.passed) }</p> }
            if passed.is_some_and(|level| !state.work.progress().is_solved(level)) { <p>{ t.not_counted }</p> }
            if report.passed == Level::LAST.number() {
                <p>{ t.in_raft }</p><ol>{ for parts }</ol><p class="fine">{ t.rest_of_raft }</p>
            } else if passed.is_some() {
                <p>{ t.next_plays }{ " " }{ prose(&text::what_happened(lang, replay)) }{ again }</p>
            } else if let Some(failure) = text::failure(lang, report) {
                <p class="code-failed">{ prose(&failure) }{ again }</p>
            }
        </>
    }
}

/// Renders what the nodes have printed up to the playhead, newest first.
pub fn output(lab: &Lab) -> Option<Html> {
    let (world, mut lines) = (lab.player().world(), Vec::new());
    for node in &world.config().layout.data {
        let printed = script::on(world, *node).into_iter().flat_map(|program| &program.memory.output);
        lines
            .extend(printed.map(|(at_ms, line)| {
                (*at_ms, format!("{at_ms} ms {}: {line}\n", lab.names().name(lab.lang(), *node)))
            }));
    }
    ha_lab_systems::sort::by_key(&mut lines, |(at_ms, _)| *at_ms);
    let (text, label): (String, _) =
        (lines.into_iter().rev().map(|(_, line)| line).collect(), texts(lab.lang()).output);
    (!text.is_empty()).then(|| html! {
        <pre class="code-output" data-testid="code-output" role="log" aria-live="off" aria-label={label} tabindex="0">{ text }</pre>
    })
}
