//! The window for the hall: the stage, one figure, and large type. All the rest is in the lecturer's window.

use ha_lab_text::{clock, percent, tale, unbroken};
use ha_lab_view::summarize;
use yew::{Html, html};

use super::prose::paragraphs;
use super::{Lessons, Msg, STYLE, pair, question};
use crate::browser;
use crate::core::{Lab, Link, Slot, Slots};
use crate::widgets::button::Button;
use crate::widgets::icons::Icon;
use crate::widgets::styles::Styles;
use crate::widgets::text::localized;
use crate::widgets::{dialog, qr_code};

/// The whole page in the hall.
pub fn view(lab: &Lab, state: &Lessons, link: &Link<Msg>, slots: Slots) -> Html {
    let (w, f) = (lab.lang.lesson(), lab.lang.figures());
    let share = lab.player.metrics_recorder().metrics(lab.player.now()).availability.time;
    let number = share.map_or_else(|| "–".to_owned(), |share| percent(lab.lang, share.good, share.all));
    let step = state.playing.as_ref().map(|playing| (playing, playing.step()));
    let asked = step.and_then(|(playing, step)| Some((playing, step.question.as_ref()?)));
    let now = clock(lab.player.now().us());
    html! {
        <div class="guest hall" data-testid="hall">
            <Styles css={STYLE} />

            <h1 class="sr">{ localized(lab.lang, &lab.player.scenario().title).to_owned() }</h1>
            { slots.top(Slot::Main) }
            <footer class="h-foot">
                <div class="h-text" aria-live={step.map(|_| "polite")}>
                    if step.is_none() { <p data-testid="hall-tale">{ told(lab) }</p> }
                    if let Some((_, step)) = step { <div data-testid="lesson-text">{ paragraphs(lab, &step.text) }</div> }
                    if let Some((playing, asked)) = asked { { question::view(lab, playing, asked, question::Mode::Shown, link) } }
                </div>
                // Nobody draws with a letter.
                if asked.is_some_and(|(playing, _)| playing.step().answers() > 0) { { phones(lab) } }
                <div class="h-figure">
                    <b data-testid="availability">{ number }</b>
                    <p title={f.availability.explain}>{ f.availability.name }</p>
                    <p class="h-clock" data-testid="clock">{ now }</p>
                </div>
                <div class="h-corner" data-testid="hash" data-hash={pair::hash(lab)} title={pair::hash(lab)}>
                    { Button { test_id: "present-end".into(), class: "quiet icon", icon: Some(Icon::Cross), title: w.end_present,
                        ..Button::default() }
                        .html(link, Msg::EndPresent) }
                </div>
            </footer>
            { dialog::current(lab, slots) }
        </div>
    }
}

/// Without a lesson, what happened in this run; until something does, what it is called.
fn told(lab: &Lab) -> String {
    let title = || localized(lab.lang, &lab.player.scenario().title).to_owned();
    summarize(&lab.player).map_or_else(title, |told| unbroken(&tale(lab.lang, &told, &lab.names)))
}

/// How to answer by phone.
fn phones(lab: &Lab) -> Html {
    let address = format!("{}?vote", browser::page_url());
    let short = address.split_once("//").map_or(address.as_str(), |(_, short)| short).to_owned();
    html! {
        <aside class="h-phones">
            <p>{ lab.lang.lesson().vote_here }</p>
            { qr_code::view(&address, lab.lang.share().code).unwrap_or_default() }
            <b data-testid="vote-address">{ short }</b>
        </aside>
    }
}
