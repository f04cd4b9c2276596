//! The presenter's column: the clocks, the notes, the next step, and the status of the audience window.

use ha_lab_engine::lesson::Panel;
use ha_lab_text::lesson::panel_name;
use ha_lab_view::lesson::{Playback, Projection, either};
use yew::{Callback, Html, html};

use super::{Msg, Presenter, sync};
use crate::core::{Effect, Lab, Link, MainView, Slots};
use crate::features::lessons::player::page::{PAGE_STYLE, is_text_only, main_view};
use crate::features::lessons::player::prose::{paragraphs, with_terms};
use crate::features::lessons::player::{self, LessonPlayer, STYLE, card, question};
use crate::widgets::button::Button;
use crate::widgets::icons::Icon;
use crate::widgets::public_address;
use crate::widgets::styles::{Styles, class_list};

const PRESENTER_STYLE: &str = include_str!("../../../../../../assets/styles/presenter.css");

/// Renders the column. Without a lesson, it has only the clocks and the status.
pub fn view(
    state: &Presenter,
    player: &LessonPlayer,
    lab: &Lab,
    link: &Link<Msg>,
    player_link: &Link<player::Msg>,
) -> Html {
    let w = lab.lang().lesson();
    html! {
        <section class="lesson speaker" data-testid="speaker" aria-label={w.speaker_title}>
            <Styles css={STYLE} />
            <Styles css={PRESENTER_STYLE} />
            { clocks(state, lab, link) }
            { audience_status(state, lab, link) }
            if let Some(playback) = player.playback() {
                { card::navigation(player, lab, playback, None, player_link) }
                { step_and_notes(lab, playback, player_link) }
            }
        </section>
    }
}

/// Renders a text-only step in place of the stage, with the switches that bring the stage back for the audience.
pub fn text_step(state: &Presenter, player: &LessonPlayer, lab: &Lab, link: &Link<Msg>) -> Option<Html> {
    let playback = player.playback().filter(|playback| is_text_only(lab, playback))?;
    state.projected_panels(player).is_empty().then(|| {
        html! {
            <main class="stage s-text" id="stage" tabindex="-1" key="text">
                <div class="l-text" tabindex="0">{ paragraphs(lab, &playback.step().text) }</div>
                { panel_switches(state, player, lab, link) }
            </main>
        }
    })
}

/// Renders the step's calculator in place of the stage, if it has one.
pub fn calculator(player: &LessonPlayer, lab: &Lab, effects: &Callback<Effect>, slots: Slots) -> Option<Html> {
    let panels = player.playback()?.step().panels();
    let has_model = player.playback()?.step().calculator.is_some() && player.is_step_applied();
    (has_model
        && panels.contains(&Panel::Calculator)
        && !lab.shows_all_controls()
        && lab.twin().is_none()
        && lab.main_view() == MainView::Stage)
        .then(|| html! { <><Styles css={PAGE_STYLE} />{ main_view(lab, &panels, effects, slots) }</> })
}

/// Renders the buttons that switch the audience's panels on and off.
pub fn panel_switches(state: &Presenter, player: &LessonPlayer, lab: &Lab, link: &Link<Msg>) -> Html {
    let (label, shown) = (lab.lang().lesson().on_projector, state.projected_panels(player));
    let button = |panel: Panel| Button {
        test_id: format!("project-{}", panel.name()),
        class: "small-text text",
        text: panel_name(lab.lang(), panel),
        pressed: Some(shown.contains(&panel)),
        ..Button::default()
    };
    html! {
        <div class="s-panels" role="group" aria-label={label}>
            { label }
            { for Projection::OPTIONAL.map(|panel| button(panel).html(link, Msg::TogglePanel(panel))) }
            { Button { pressed: None, ..button(Panel::Diagram) }.html(&link.effects, Effect::ShowMainView(MainView::Spacetime)) }
        </div>
    }
}

/// Renders the current step, its notes and a preview of the next step. The notes have their own space, so a vote can't push them away.
fn step_and_notes(lab: &Lab, playback: &Playback, link: &Link<player::Msg>) -> Html {
    let w = lab.lang().lesson();
    let step = playback.step();
    let notes = either(lab.lang(), &step.notes);
    html! {
        <div class="s-step" key={playback.progress.step}>
            <div class="l-text" tabindex="0">
                if let Some(question) = &step.question {
                    { question::view(lab, playback, question, question::Mode::Polling, link) }
                }
                if let Some(task) = &step.task { { player::task::view(lab, playback, task, link) } }
                if let Some(turn) = &step.turn { { player::turn::view(lab, playback, turn, link) } }
                <div class="l-seen" data-testid="lesson-text">{ with_terms(lab, &step.text, None) }</div>
                { card::optional_offer(lab, playback, link) }
                if playback.is_asking() && step.answers() > 0 { { public_address::view(lab, &link.effects) } }
            </div>
            <div class="s-notes" tabindex="0">
                if playback.progress.step == 0 { <p class="fine">{ w.two_windows }</p> }
                <h2>{ w.notes }</h2>
                <div class="l-notes" data-testid="notes">
                    if notes.is_empty() { <p class="fine">{ w.no_notes }</p> } else { { with_terms(lab, &step.notes, None) } }
                    if playback.progress.step == 0 { { paragraphs(lab, &playback.lesson.notes) } }
                </div>
                <h2>{ w.up_next }</h2>
                <div class="l-seen" data-testid="up-next">
                    if let Some(next) = playback.ahead() {
                        { with_terms(lab, &next.text, None) }
                        if let Some(question) = &next.question { { paragraphs(lab, &question.ask) } }
                    } else {
                        <p>{ w.the_end }</p>
                    }
                </div>
            </div>
        </div>
    }
}

/// Renders the time of day and the elapsed time.
fn clocks(state: &Presenter, lab: &Lab, link: &Link<Msg>) -> Html {
    let w = lab.lang().lesson();
    let now = js_sys::Date::new_0();
    let started_at_ms = state.peer.as_ref().map_or(now.get_time(), |peer| peer.started_at_ms);
    let elapsed_s = ((now.get_time() - started_at_ms).max(0.0) / 1_000.0) as u64;
    let (minutes, seconds) = (elapsed_s / 60, elapsed_s % 60);
    let elapsed = if minutes < 60 {
        format!("{minutes}:{seconds:02}")
    } else {
        format!("{}:{:02}:{seconds:02}", minutes / 60, minutes % 60)
    };
    html! {
        <div class="l-clocks">
            <p>{ w.now }<b data-testid="wall-clock">{ format!("{:02}:{:02}", now.get_hours(), now.get_minutes()) }</b></p>
            <p>{ w.since }<b data-testid="elapsed">{ elapsed }</b></p>
            { Button { test_id: "from-zero".into(), class: "quiet small-text", text: w.from_zero, ..Button::default() }
                .html(link, Msg::ResetTimer) }
            { Button { test_id: "blank-toggle".into(), class: "text small-text", text: w.blank, title: w.blank_explain,
                pressed: Some(state.projector.is_blank), ..Button::default() }.html(link, Msg::ToggleBlank) }
        </div>
    }
}

/// Renders whether the audience window is in sync.
fn audience_status(state: &Presenter, lab: &Lab, link: &Link<Msg>) -> Html {
    let w = lab.lang().lesson();
    let audience = state.peer.as_ref().and_then(|peer| peer.last_heartbeat());
    let hash = sync::trace_hash(lab);
    let is_in_sync = audience.is_some_and(|audience| hash.as_ref() == Some(&audience.hash));
    let status = match audience {
        None => w.hall_gone,
        Some(_) if state.projector.is_blank => w.is_blank,
        Some(_) if is_in_sync => w.hall_same,
        Some(_) => w.hall_moves,
    };
    html! {
        <div class={class_list(&[("l-hall", true), ("gone", audience.is_none())])} data-testid="hall-state"
            data-same={is_in_sync.to_string()}>
            <span role="status" title={w.sync_explain} data-testid="hash" data-hash={hash}>{ status }</span>
            if audience.is_none() {
                { Button { test_id: "hall-open".into(), text: w.hall_open, ..Button::default() }
                    .html(link, Msg::ReopenAudience) }
            }
            { Button { test_id: "present-end".into(), class: "quiet icon", icon: Some(Icon::Cross), title: w.end_present,
                ..Button::default() }.html(link, Msg::End) }
        </div>
    }
}
