//! The lecturer's column: the time, the notes, what comes next, and what the hall shows.

use ha_lab_view::lesson::{Playback, either};
use yew::{Html, html};

use super::prose::paragraphs;
use super::{Lessons, Msg, STYLE, card, pair, question};
use crate::core::{Lab, Link};
use crate::widgets::button::Button;
use crate::widgets::icons::Icon;
use crate::widgets::styles::{Styles, class_list};

/// The column; without a lesson it is low, and the inspector stays.
pub fn view(lab: &Lab, state: &Lessons, link: &Link<Msg>) -> Html {
    let w = lab.lang.lesson();
    html! {
        <section class="lesson speaker" data-testid="speaker" aria-label={w.speaker_title}>
            <Styles css={STYLE} />
            { clocks(lab, state, link) }
            { hall(lab, state, link) }
            if let Some(playing) = &state.playing {
                { card::bar(lab, state, playing, link) }
                if state.is_open { { words(lab, playing, link) } }
            }
        </section>
    }
}

/// What is said now, and what comes next.
fn words(lab: &Lab, playing: &Playback, link: &Link<Msg>) -> Html {
    let w = lab.lang.lesson();
    let step = playing.step();
    let notes = either(lab.lang, &step.notes);
    html! {
        <div class="l-text" tabindex="0" key={playing.progress.step}>
            <div class="l-seen" data-testid="lesson-text">{ paragraphs(lab, &step.text) }</div>
            if let Some(asked) = &step.question {
                { question::view(lab, playing, asked, question::Mode::Counting, link) }
            }
            <h2>{ w.notes }</h2>
            <div class="l-notes" data-testid="notes">
                if notes.is_empty() { <p class="fine">{ w.no_notes }</p> } else { { paragraphs(lab, &step.notes) } }
                if playing.progress.step == 0 { { paragraphs(lab, &playing.lesson.notes) } }
            </div>
            <h2>{ w.up_next }</h2>
            <div class="l-seen" data-testid="up-next">
                if let Some(ahead) = playing.ahead() {
                    { paragraphs(lab, &ahead.text) }
                    if let Some(asked) = &ahead.question { { paragraphs(lab, &asked.ask) } }
                } else {
                    <p>{ w.the_end }</p>
                }
            </div>
        </div>
    }
}

/// The clock on the wall, and how long it has been.
fn clocks(lab: &Lab, state: &Lessons, link: &Link<Msg>) -> Html {
    let w = lab.lang.lesson();
    let now = js_sys::Date::new_0();
    let began_ms = state.pair.as_ref().map_or(now.get_time(), |pair| pair.began_ms);
    let since_s = ((now.get_time() - began_ms).max(0.0) / 1_000.0) as u64;
    let (minutes, seconds) = (since_s / 60, since_s % 60);
    let since = if minutes < 60 {
        format!("{minutes}:{seconds:02}")
    } else {
        format!("{}:{:02}:{seconds:02}", minutes / 60, minutes % 60)
    };
    html! {
        <div class="l-clocks">
            <p>{ w.now }<b data-testid="wall-clock">{ format!("{:02}:{:02}", now.get_hours(), now.get_minutes()) }</b></p>
            <p>{ w.since }<b data-testid="elapsed">{ since }</b></p>
            { Button { test_id: "from-zero".into(), class: "quiet small-text", text: w.from_zero, ..Button::default() }
                .html(link, Msg::FromZero) }
        </div>
    }
}

/// Whether the hall shows the same.
fn hall(lab: &Lab, state: &Lessons, link: &Link<Msg>) -> Html {
    let w = lab.lang.lesson();
    let hall = state.pair.as_ref().and_then(|pair| pair.other());
    let hash = pair::hash(lab);
    let same = hall.is_some_and(|hall| hash.as_ref() == Some(&hall.hash));
    let said = match hall {
        None => w.hall_gone,
        Some(_) if same => w.hall_same,
        Some(_) => w.hall_moves,
    };
    html! {
        <div class={class_list(&[("l-hall", true), ("gone", hall.is_none())])} data-testid="hall-state" data-same={same.to_string()}>
            <span role="status">{ said }</span>
            if let Some(hash) = hash { <code data-testid="hash" title={hash.clone()}>{ hash[..8].to_owned() }</code> }
            if hall.is_none() {
                { Button { test_id: "hall-open".into(), text: w.hall_open, ..Button::default() }.html(link, Msg::OpenHall) }
            }
            { Button { test_id: "present-end".into(), class: "quiet icon", icon: Some(Icon::Cross), title: w.end_present, ..Button::default() }
                .html(link, Msg::EndPresent) }
        </div>
    }
}
