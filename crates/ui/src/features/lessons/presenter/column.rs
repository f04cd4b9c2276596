//! The presenter's window: the slide, the clocks, the notes, the next step, and the status of the audience window.

use ha_lab_engine::lesson::Panel;
use ha_lab_text::lesson::panel_name;
use ha_lab_view::lesson::{Playback, Projection, either};
use yew::{Html, html};

use super::{Msg, Presenter, audience, sync};
use crate::core::{Effect, Lab, Link, MainView, Slot, Slots};
use crate::features::lessons::player::page::{PAGE_STYLE, controls_button};
use crate::features::lessons::player::prose::{paragraphs, with_terms};
use crate::features::lessons::player::{self, LessonPlayer, STYLE, card, question};
use crate::widgets::button::Button;
use crate::widgets::styles::{Styles, class_list};
use crate::widgets::{dialog, public_address};

const PRESENTER_STYLE: &str = include_str!("../../../../../../assets/styles/presenter.css");

/// Renders the whole page without the lab's controls. The vote and the next step are below the slide.
pub fn beside_slide(
    state: &Presenter,
    player: &LessonPlayer,
    lab: &Lab,
    link: &Link<Msg>,
    player_link: &Link<player::Msg>,
    slots: Slots,
) -> Html {
    html! {
        <div class="s-page" key="slide">
            <div class="s-slide">{ audience::view(state, player, lab, link, player_link, slots) }</div>
            { view(state, player, lab, link, player_link) }
            if let Some(playback) = player.playback() {
                <section class="s-below" key={playback.progress.step} tabindex="0" aria-label={lab.lang().lesson().up_next}>
                    <div class="s-activity">{ activity(lab, playback, player_link) }</div>
                    <div>{ up_next(lab, playback, player_link) }</div>
                </section>
            }
            { dialog::overlays(lab, slots) }
        </div>
    }
}

/// Renders the column. Without a lesson, it has no step and no notes.
pub fn view(
    state: &Presenter,
    player: &LessonPlayer,
    lab: &Lab,
    link: &Link<Msg>,
    player_link: &Link<player::Msg>,
) -> Html {
    html! {
        <section class="lesson speaker" data-testid="speaker" aria-label={lab.lang().lesson().speaker_title}>
            <Styles css={STYLE} />
            <Styles css={PRESENTER_STYLE} />
            { clocks(state, lab, link) }
            if let Some(playback) = player.playback() {
                { card::navigation(player, lab, playback, None, player_link) }
                { step_and_notes(lab, playback, player_link) }
            }
            if lab.has_controls() { { panel_switches(state, player, lab, link) } }
            <div class="s-tools">
                if player.playback().is_some() { { controls_button(lab, &link.effects) } }
                { Button { test_id: "blank-toggle".into(), class: "text", text: lab.lang().lesson().blank,
                    title: lab.lang().lesson().blank_explain, pressed: Some(state.is_blank()), ..Button::default() }
                    .html(link, Msg::ToggleBlank) }
            </div>
            { audience_status(state, lab, link) }
        </section>
    }
}

/// Renders the step's calculator in place of the lab's stage, if it has one.
pub fn calculator(player: &LessonPlayer, lab: &Lab, slots: Slots) -> Option<Html> {
    let step = player.playback().filter(|_| player.is_step_applied())?.step();
    let has_model = step.calculator.is_some() && step.panels().contains(&Panel::Calculator);
    (has_model && !lab.details() && lab.twin().is_none() && lab.main_view() == MainView::Stage).then(|| {
        html! {
            <main class="stage" id="stage" tabindex="-1" key="calculator" data-testid="panel-calculator">
                <Styles css={PAGE_STYLE} />{ slots.top(Slot::LessonPanel(Panel::Calculator)) }
            </main>
        }
    })
}

/// Renders the buttons that switch the audience's panels on and off.
fn panel_switches(state: &Presenter, player: &LessonPlayer, lab: &Lab, link: &Link<Msg>) -> Html {
    let shown = state.projected_panels(player);
    let button = |panel: Panel| Button {
        test_id: format!("project-{}", panel.name()),
        class: "text",
        text: panel_name(lab.lang(), panel),
        pressed: Some(shown.contains(&panel)),
        ..Button::default()
    };
    html! {
        <details class="s-panels">
            <summary data-testid="project-open">{ lab.lang().lesson().on_projector }</summary>
            { for Projection::OPTIONAL.map(|panel| button(panel).html(link, Msg::TogglePanel(panel))) }
            { Button { pressed: None, ..button(Panel::Diagram) }.html(&link.effects, Effect::ShowMainView(MainView::Spacetime)) }
        </details>
    }
}

/// Renders the step's vote, task or turn.
fn activity(lab: &Lab, playback: &Playback, link: &Link<player::Msg>) -> Html {
    let step = playback.step();
    html! {
        <>
            if let Some(question) = &step.question { { question::view(lab, playback, question, question::Mode::Polling, link) } }
            if let Some(task) = &step.task { { player::task::view(lab, playback, task, link) } }
            if let Some(turn) = &step.turn { { player::turn::view(lab, playback, turn, link) } }
        </>
    }
}

fn up_next(lab: &Lab, playback: &Playback, link: &Link<player::Msg>) -> Html {
    html! {
        <>
            <h2>{ lab.lang().lesson().up_next }</h2>
            <div class="l-seen" data-testid="up-next">
                if let Some(next) = playback.ahead() {
                    { with_terms(lab, &next.text, None) }
                    if let Some(question) = &next.question { { paragraphs(lab, &question.ask) } }
                } else {
                    <p>{ lab.lang().lesson().the_end }</p>
                }
            </div>
            { card::optional_offer(lab, playback, link) }
        </>
    }
}

/// Renders the notes, and beside the lab also the step and the next one. The notes have their own space, so a vote can't push them away.
fn step_and_notes(lab: &Lab, playback: &Playback, link: &Link<player::Msg>) -> Html {
    let (w, step) = (lab.lang().lesson(), playback.step());
    let has_notes = !either(lab.lang(), &step.notes).is_empty();
    html! {
        <div class="s-step" key={playback.progress.step}>
            if lab.has_controls() {
                <div class="l-text s-activity" tabindex="0">
                    { activity(lab, playback, link) }
                    <div class="l-seen" data-testid="lesson-text">{ with_terms(lab, &step.text, None) }</div>
                </div>
            }
            <div class="s-notes" tabindex="0">
                if playback.progress.step == 0 { <p class="fine">{ w.two_windows }</p> }
                <h2>{ w.notes }</h2>
                <div class="l-notes" data-testid="notes">
                    if has_notes { { with_terms(lab, &step.notes, None) } } else { <p class="fine">{ w.no_notes }</p> }
                    if playback.progress.step == 0 { { paragraphs(lab, &playback.lesson.notes) } }
                </div>
                if lab.has_controls() { { up_next(lab, playback, link) } }
                if playback.is_asking() && step.answers() > 0 { { public_address::view(lab, &link.effects) } }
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
        None => w.audience_gone,
        Some(_) if state.projector.is_blank => w.is_blank,
        Some(_) if is_in_sync => w.audience_same,
        Some(_) => w.audience_moves,
    };
    html! {
        <div class={class_list(&[("l-hall", true), ("gone", audience.is_none())])} data-testid="hall-state"
            data-same={is_in_sync.to_string()}>
            <span role="status" title={w.sync_explain} data-testid="hash" data-hash={hash}>{ status }</span>
            if audience.is_none() {
                { Button { test_id: "hall-open".into(), text: w.audience_open, ..Button::default() }
                    .html(link, Msg::ReopenAudience) }
            }
            { audience::end_button(lab, link) }
        </div>
    }
}
