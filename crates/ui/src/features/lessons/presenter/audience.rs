//! The slide that the audience sees: the text, the stage, the step's panels and its question in large type. It has no controls.

use ha_lab_engine::lesson::Panel;
use ha_lab_text::{clock, unbroken};
use ha_lab_view::drawing::fixed::fixed;
use ha_lab_view::lesson::{MirrorKind, Playback, either};
use wasm_bindgen::JsCast as _;
use web_sys::HtmlElement;
use yew::{Html, html};

use super::{Msg, Presenter, mirror, sync};
use crate::browser;
use crate::core::{Lab, Link, Slot, Slots};
use crate::features::lessons::player::page::{PAGE_STYLE, figure, framed_panels, is_text_only, main_view};
use crate::features::lessons::player::prose::with_terms;
use crate::features::lessons::player::{self, LessonPlayer, STYLE, goal, javascript, narration, question};
use crate::widgets::button::Button;
use crate::widgets::icons::Icon;
use crate::widgets::styles::Styles;
use crate::widgets::terms::terms_style;
use crate::widgets::text::localized;
use crate::widgets::{dialog, public_address, qr_code};

const AUDIENCE_STYLE: &str = include_str!("../../../../../../assets/styles/audience.css");
/// The size of the window in which panels have the size that they have on the page.
const UNZOOMED: (f64, f64) = (900.0, 675.0);

/// Renders the audience window, or its copy in the presenter's. `player_link` takes the messages of the question.
pub fn view(
    state: &Presenter,
    player: &LessonPlayer,
    lab: &Lab,
    link: &Link<Msg>,
    player_link: &Link<player::Msg>,
    slots: Slots,
) -> Html {
    let (playback, panels) = (player.playback(), state.projected_panels(player));
    let (width, height) = browser::viewport();
    let zoom = (width / UNZOOMED.0).min(height / UNZOOMED.1).max(0.5);
    let mirror = state.projector.mirror.as_ref().filter(|_| lab.is_audience());
    let (model, overlay) =
        if mirror.is_some_and(|mirror| mirror.kind == MirrorKind::Model) { (mirror, None) } else { (None, mirror) };
    // The voting page offers only numbers, so it can't answer a question that needs a drawing.
    let is_voting = playback.is_some_and(|playback| playback.is_asking() && playback.step().answers() > 0)
        && public_address::is_reachable();
    let address = format!("{}?vote", browser::public_url());
    let is_text_only = panels.is_empty() && playback.is_some_and(|playback| is_text_only(lab, playback));
    html! {
        <div class={if is_text_only { "guest hall text-only" } else { "guest hall" }} key="hall" id="hall" data-testid="hall"
            style={format!("--zoom:{}", fixed(zoom, 3))}
            data-step={playback.map(|playback| format!("{}/{}", playback.progress.step + 1, playback.lesson.steps.len()))}
            data-show={panels.iter().map(|panel| panel.name()).collect::<Vec<_>>().join(" ")}
            data-ready={(player.is_step_applied() && !lab.is_seeking()).to_string()}>
            <Styles css={STYLE} />
            <Styles css={PAGE_STYLE} />
            { terms_style() }
            <Styles css={AUDIENCE_STYLE} />
            <div class="h-text" id="hall-text" role={if is_text_only { "main" } else { "banner" }}
                aria-live={playback.map(|_| "polite")}>
                <h1 class="sr">{ localized(lab.lang(), &lab.player().scenario().title).to_owned() }</h1>
                { caption(lab, playback) }
            </div>
            <footer class="h-foot">
                if panels.contains(&Panel::Status) { <div class="h-status" data-testid="panel-status">{ slots.top(Slot::Status) }</div> }
                if is_voting {
                    <p class="h-address">
                        { lab.lang().lesson().vote_here }
                        <b data-testid="vote-address">{ address.split_once("//").map_or(address.as_str(), |(_, short)| short) }</b>
                    </p>
                }
                if !lab.player().scenario().is_by_hand() {
                    <p class="h-clock" data-testid="clock">{ clock(lab.player().now().us()) }</p>
                }
                if lab.is_audience() {
                    <div class="h-corner" data-testid="hash" data-hash={sync::trace_hash(lab)}>{ end_button(lab, link) }</div>
                }
            </footer>
            <div class="h-scene">
                if let Some(model) = model.filter(|_| panels.contains(&Panel::Calculator)) {
                    <main class="stage" data-testid="panel-calculator">{ mirror::view(model) }</main>
                } else if !is_text_only {
                    { main_view(lab, &panels, &link.effects, slots) }
                }
                { below_stage(lab, player, &panels, slots) }
            </div>
            { playback.and_then(|playback| task(lab, playback, is_voting.then_some(&address), player_link)).unwrap_or_default() }
            { overlay.map_or_default(mirror::view) }
            if state.projector.is_blank { <div class="h-blank" data-testid="blank"></div> }
            if lab.is_audience() { { dialog::current(lab, slots) } }
        </div>
    }
}

pub fn end_button(lab: &Lab, link: &Link<Msg>) -> Html {
    let title = lab.lang().lesson().end_present;
    Button { test_id: "present-end".into(), class: "quiet icon", icon: Some(Icon::Cross), title, ..Button::default() }
        .html(link, Msg::End)
}

/// Renders the step's text, or else the lab's own caption. That would give away the answer to a question.
fn caption(lab: &Lab, playback: Option<&Playback>) -> Html {
    match playback {
        Some(playback)
            if playback.step().question.is_some() || !either(lab.lang(), &playback.step().text).trim().is_empty() =>
        {
            let text = with_terms(lab, &playback.step().text, javascript::original(playback).as_deref());
            // The text keeps its room, so that the stage doesn't move when the run starts.
            let caption = narration::view(lab, playback).filter(|_| narration::replaces_text(lab, playback));
            html! { <div class={caption.is_some().then_some("h-narrated")}><div data-testid="lesson-text">{ text }</div>{ caption }</div> }
        }
        _ if !lab.has_clients() => html! {},
        _ => {
            let caption = lab.narration().caption.text(lab.lang(), lab.names());
            html! { <p class="h-caption" data-testid="hall-tale">{ unbroken(&caption) }</p> }
        }
    }
}

fn below_stage(lab: &Lab, player: &LessonPlayer, panels: &[Panel], slots: Slots) -> Html {
    let playback = player.playback();
    html! {
        <div class="h-panels">
            { player.marks.list(lab) }
            if lab.highlight().event.is_some() { <div class="l-panel h-causes">{ slots.top(Slot::Causes) }</div> }
            if let Some(source) = playback.and_then(javascript::original) { <pre class="l-panel h-code"><code>{ source }</code></pre> }
            { framed_panels(lab, panels, Some((Panel::Timeline, Slot::Footer)), slots) }
            { playback.and_then(|playback| figure(lab, playback)) }
        </div>
    }
}

/// Renders the question or the challenge's goal. The QR code gets only the space that they leave.
fn task(lab: &Lab, playback: &Playback, voting_address: Option<&String>, link: &Link<player::Msg>) -> Option<Html> {
    let step = playback.step();
    (step.question.is_some() || step.challenge.is_some() || step.turn.is_some() || step.task.is_some()).then(|| html! {
        <aside class="h-side">
            <div class="h-task" id="hall-task">
                if let Some(challenge) = &step.challenge {
                    <div data-testid="challenge"><b>{ lab.lang().challenge().goal }</b>{ goal::view(lab, challenge, None) }</div>
                }
                if let Some(asked) = &step.question { { question::view(lab, playback, asked, question::Mode::Audience, link) } }
                if let Some(task) = &step.task { { player::task::view(lab, playback, task, link) } }
                if let Some(turn) = &step.turn { { player::turn::view(lab, playback, turn, link) } }
            </div>
            <div class="h-phones">{ voting_address.and_then(|address| qr_code::view(address, lab.lang().share().code)) }</div>
        </aside>
    })
}

/// Shrinks the text and the question until they fit, because nobody can scroll the projector.
pub fn fit() {
    const FITTED: &str = "data-fitted";
    for id in ["hall-text", "hall-task"] {
        let Some(element) = browser::by_id(id).and_then(|element| element.dyn_into::<HtmlElement>().ok()) else {
            continue;
        };
        let space = element.parent_element().map(|parent| (element.client_width(), parent.client_height()));
        let layout = element.parent_element().map_or_default(|parent| parent.class_name());
        let inputs = format!("{space:?} {layout} {}", element.text_content().unwrap_or_default());
        if element.get_attribute(FITTED).as_ref() == Some(&inputs) {
            continue;
        }
        let _ = element.set_attribute(FITTED, &inputs);
        for percent in (30..=100).rev().step_by(3) {
            element.style().set_css_text(&format!("font-size:{percent}%"));
            if element.scroll_height() <= element.client_height() + 1
                && element.scroll_width() <= element.client_width() + 1
            {
                break;
            }
        }
    }
    // A transform doesn't change the layout, so the style sheet adds a margin that depends on the height.
    for selector in [".h-panels", ".l-legend", ".spacetime .legend"] {
        let scaled = browser::by_id("hall").and_then(|hall| hall.query_selector(selector).ok()?);
        if let Some(scaled) = scaled.and_then(|element| element.dyn_into::<HtmlElement>().ok()) {
            scaled.style().set_css_text(&format!("--height:{}px", scaled.offset_height()));
        }
    }
    browser::by_id("mirror").iter().for_each(mirror::follow_scrolling);
}
