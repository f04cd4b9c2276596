//! What the panel and the caption say about the program: its errors, the result of a check, and its output.

use ha_lab_levels::{Harm, Level, Replay, Report, text};
use ha_lab_systems::ha::script;
use ha_lab_text::stage::script::{editor as texts, error, located};
use yew::{Html, html};

use super::debugger::is_at_harm;
use super::editor::Marks;
use super::hand_in::Delivery;
use super::view::{button, prose};
use super::{CodePanel, Msg};
use crate::browser::store;
use crate::core::{Lab, Link};
use crate::widgets::text::localized;

/// Returns the lines to mark: that of the error, those of the debugger's call, or the one that has done the harm.
///
/// After an edit, a run's line numbers no longer apply.
pub fn marks<'a>(state: &'a CodePanel, lab: &Lab) -> Marks<'a> {
    if state.syntax_error.is_some() || lab.player().scenario().script() != Some(state.work.source()) {
        return Marks { line: state.syntax_error.as_ref().and_then(|error| error.line), is_harm: true, ran: &[] };
    }
    let replay = state.on_stage(lab);
    let harm = script::error(lab.player().world()).and_then(|(_, error)| error.line).or(replay.and_then(|it| it.line));
    let Some(step) = state.debugger.current(replay, lab) else { return Marks { line: harm, is_harm: true, ran: &[] } };
    let is_harm =
        replay.is_none_or(|it| is_at_harm(it, lab)) && harm.is_some_and(|it| step.observed.lines.contains(&it));
    Marks { line: if is_harm { harm } else { step.observed.last_line }, is_harm, ran: &step.observed.lines }
}

/// Renders the harm at the top of Why?, from its moment on.
pub fn why(state: &CodePanel, lab: &Lab) -> Option<Html> {
    let replay = state.on_stage(lab).filter(|replay| replay.end <= lab.player().now())?;
    let harm = text::harm(lab.lang(), replay.harm.as_ref().filter(|_| replay.line.is_some())?, replay.line);
    Some(
        html! { <section class="code-why" data-testid="code-why"><p class="code-failed">{ prose(&harm) }</p></section> },
    )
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
    if let Some(searching) = state.searching.as_ref().filter(|_| state.shows_search) {
        return super::search::view(state, searching, lab, link);
    }
    let Some(report @ Report { replay: Some(replay), .. }) = &state.report else {
        return error(lang, lab.player().world(), lab.names()).map_or_default(|text| failed(&text));
    };
    let again = html! { <>{ " " }{ button("code-again", "text", t.replay).html(link, Msg::WatchAgain) }</> };
    html! {
        <>
            if state.is_preview { <p>{ prose(&text::what_happened(lang, replay)) }{ again }</p> }
            else { { of_check(state, (report, replay), again, lab) } }
            if replay.scenario.script() != Some(state.work.source()) { <p class="fine">{ t.is_edited }</p> }
            if store::is_persistent() == Some(false) && passed_level(state).is_some() {
                <p class="fine">
                    { t.may_be_deleted }{ " " }{ button("code-keep", "text", t.download).html(link, Msg::Deliver(Delivery::Source)) }
                </p>
            }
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
                <p>{ t.in_raft }</p><ol>{ for parts }</ol><p>{ t.rest_of_raft }</p>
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
