//! The page of a small frame: the title and description, the stage with its caption, the timeline and the playback bar.

use ha_lab_engine::scenario::Scenario;
use ha_lab_engine::scenario::products::overview;
use ha_lab_systems::measure::Losses;
use ha_lab_text::export::embed as say;
use ha_lab_text::results::status;
use ha_lab_text::{clock, text, times, unbroken};
use ha_lab_view::export::embed::{scene_height, total_height};
use yew::{Html, MouseEvent, html};

use super::{Embed, Msg};
use crate::browser;
use crate::core::{Controls, Effect, Lab, Link, Mode, Slot, Slots};
use crate::widgets::button::Button;
use crate::widgets::icons::Icon;
use crate::widgets::status::badges;
use crate::widgets::styles::{Styles, class_list};
use crate::widgets::text::localized;

/// The width up to which `embed.css` lets the description scroll, so that the keyboard has to reach it.
const PHONE_WIDTH: f64 = 440.0;

const STYLES: &str = include_str!("../../../../../assets/styles/embed.css");
/// The height of a frame with the full lab.
const FULL_LAB_HEIGHT: f64 = 680.0;

pub fn view(embed: &Embed, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Html {
    let (has_controls, has_bar) = (lab.has_controls(), lab.env().mode == Mode::Embedded(Controls::Few));
    let scenario = lab.player().scenario();
    let title = Some(localized(lab.lang(), &scenario.title)).filter(|title| !title.is_empty());
    let is_minimal = scenario.view.is_minimal();
    let title = title.or_else(|| product_name(scenario)).unwrap_or("HA Lab");
    let title = html! { <h1 data-verbatim="">{ title }</h1> };
    let description = localized(lab.lang(), &scenario.story);
    html! {
        <div class={class_list(&[("guest embed", true), ("bare", !has_controls), ("plain-look", lab.is_plain())])}
            lang={embed.page_language.clone().filter(|_| is_minimal)}>
            <Styles css={STYLES} />
            if has_controls {
                // It scrolls if the frame is too short.
                <header class="embed-about" tabindex={(!description.is_empty()).then_some("0")}>
                    { title }{ full_lab_link(lab, link) }
                    if !description.is_empty() {
                        <p data-testid="description" data-verbatim=""
                            tabindex={(1.0..=PHONE_WIDTH).contains(&lab.env().available.0).then_some("0")}>{ unbroken(description) }</p>
                    }
                </header>
            } else {
                <header class="sr">{ title }</header>
            }
            { slots.top(Slot::Main) }
            { super::controls::view(lab, embed.source.as_ref().map_or(0, |source| source.position), link) }
            if has_bar {
                <footer class="time">if has_controls { { slots.top(Slot::Footer) } }{ bar(embed, lab, link) }</footer>
            }
            if !has_bar {
                <aside class="embed-corner">{ speed(lab) }if !scenario.view.drawing().is_whole() { { full_lab_link(lab, link) } }</aside>
            }
            if !is_minimal { <div class="sr" role="status" aria-live="polite">{ slots.top(Slot::Announcement) }</div> }
        </div>
    }
}

/// Renders the error that replaces the lab.
pub fn failure(lab: &Lab, why: &str) -> Html {
    html! {
        <main class="embed-failure">
            <Styles css={STYLES} />
            <div role="alert" data-testid="embed-failure" data-verbatim="">
                <h1>{ Icon::Alert.html() }{ say::cannot_show(lab.lang()) }</h1>
                <p>{ why.to_owned() }</p>
            </div>
        </main>
    }
}

/// Returns the height that the frame needs at its current width. It doesn't change during playback.
pub fn preferred_height(lab: &Lab) -> f64 {
    let find = |selector| browser::document().query_selector(selector).ok().flatten();
    if let Some(failure) = find(".embed-failure") {
        return failure.client_height().into();
    } else if !lab.is_small_frame() {
        return FULL_LAB_HEIGHT;
    }
    let about = find(".embed-about").map(|about| about.scroll_height());
    let fixed = [".caption", ".time", ".data", ".embed-controls"]
        .map(|selector| find(selector).map(|element| element.client_height()));
    let around: i32 = fixed.into_iter().chain([about]).flatten().sum();
    // The author's buttons change the figure, and must not move under the reader's pointer.
    let scenario = lab.player().scenario();
    let figure =
        find(".sequence").filter(|_| scenario.view.buttons.is_empty()).map(|figure| f64::from(figure.client_height()));
    total_height(scenario, scene_height(lab.player(), lab.names(), browser::viewport().0, figure), around.into())
}

fn full_lab_link(lab: &Lab, link: &Link<Msg>) -> Html {
    let (label, link) = (text!(lab.lang(), open_full), link.clone());
    let onclick = move |event: MouseEvent| {
        event.prevent_default();
        link.emit(Msg::OpenFullLab);
    };
    html! {
        <a data-testid="full" href={browser::page_url()} target="_blank" rel="noopener" title={label} {onclick}>
            <span>{ label }</span>{ Icon::ExternalLink.html() }
        </a>
    }
}

/// Renders the speed of a run that doesn't play in real time.
fn speed(lab: &Lab) -> Option<Html> {
    let permille = Some(lab.pace().speed_permille).filter(|permille| lab.pace().playing && *permille != 1_000)?;
    Some(html! {
        <span class="speed" data-testid="embed-speed" title={text!(lab.lang(), speed)}>
            if permille > 1_000 { { Icon::FastForward.sized(12) } }{ times(permille.into()) }
        </span>
    })
}

fn product_name(scenario: &Scenario) -> Option<&'static str> {
    Some(&overview(scenario.product.as_deref()?)?.title)
}

fn bar(embed: &Embed, lab: &Lab, link: &Link<Msg>) -> Html {
    let (lang, now, playing) = (lab.lang(), lab.player().now(), lab.pace().playing);
    let is_over = !playing && embed.end(lab) == Some(now);
    let (icon, title) = if playing { (Icon::Pause, text!(lang, pause)) } else { (Icon::Play, text!(lang, play)) };
    let class = if is_over { "play" } else { "primary play" };
    let play =
        Button { test_id: "play".into(), class, icon: Some(icon), title, pressed: Some(playing), ..Button::default() };
    let restart = Button { test_id: "restart".into(), icon: Some(Icon::Restart), ..Button::default() };
    let restart = if is_over {
        Button { class: "primary", text: say::replay(lang), ..restart }
    } else {
        Button {
            class: "icon",
            title: if lab.is_plain() { say::replay(lang) } else { text!(lang, restart_same) },
            ..restart
        }
    };
    let buttons = html! { <>{ play.html(&link.effects, Effect::TogglePlay) }{ restart.html(link, Msg::Restart) }</> };
    if !lab.has_clients() && !lab.is_plain() {
        return html! { <div class="embed-bar">{ buttons }</div> };
    }
    if lab.is_plain() {
        return html! { <div class="embed-bar">{ buttons }{ speed(lab) }{ full_lab_link(lab, link) }</div> };
    }
    let time = clock(now.us());
    let availability = lab.player().metrics_recorder().run_availability(now);
    let losses = lab.player().metrics_recorder().losses();
    let lost = ha_lab_text::data::losses(lang, Losses { conflicting: 0, ..losses }).pop();
    html! {
        <div class="embed-bar">
            { buttons }
            // Tenths of a second are as much as you can read during playback.
            <span class="clock" data-testid="clock">{ time[..time.len() - 2].to_owned() }</span>
            { speed(lab) }
            <p class="guest-figure" title={status::texts(lang).availability_help}>
                { badges(lab, None) }
                if let Some((number, words)) = lost { <span class="lost"><b>{ number }</b>{ " " }{ words }</span> }
                <b data-testid="availability">{ status::availability(lang, availability) }</b>
                if let Some(availability) = availability { <span class="window">{ status::window(lang, availability.all) }</span> }
            </p>
        </div>
    }
}
