//! The audience window: the stage, the availability and the lesson's text in large type. The controls are in the presenter window.

use ha_lab_text::{clock, status, summary, unbroken};
use ha_lab_view::summarize;
use yew::{Html, html};

use super::prose::paragraphs;
use super::{Lessons, Msg, PresentationMsg, STYLE, question, sync};
use crate::browser;
use crate::core::{Lab, Link, Slot, Slots};
use crate::widgets::button::Button;
use crate::widgets::icons::Icon;
use crate::widgets::styles::Styles;
use crate::widgets::text::localized;
use crate::widgets::{dialog, qr_code};

/// Renders the whole page.
pub fn view(state: &Lessons, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Html {
    let (w, f) = (lab.lang.lesson(), lab.lang.figures());
    let number = status::availability(lab.lang, lab.player.metrics_recorder().run_availability(lab.player.now()));
    let step = state.playback.as_ref().map(|playback| (playback, playback.step()));
    let asked = step.and_then(|(playback, step)| Some((playback, step.question.as_ref()?)));
    let now = clock(lab.player.now().us());
    html! {
        <div class="guest hall" data-testid="hall">
            <Styles css={STYLE} />

            <h1 class="sr">{ localized(lab.lang, &lab.player.scenario().title).to_owned() }</h1>
            { slots.top(Slot::Main) }
            <footer class="h-foot">
                <div class="h-text" aria-live={step.map(|_| "polite")}>
                    if step.is_none() { <p data-testid="hall-tale">{ summary_text(lab) }</p> }
                    if let Some((_, step)) = step { <div data-testid="lesson-text">{ paragraphs(lab, &step.text) }</div> }
                    if let Some((playback, asked)) = asked { { question::view(lab, playback, asked, question::Mode::Audience, link) } }
                </div>
                // The voting page offers only numbers, so it can't answer a question that needs a drawing.
                if asked.is_some_and(|(playback, _)| playback.step().answers() > 0) { { voting_link(lab) } }
                <div class="h-figure">
                    <b data-testid="availability">{ number }</b>
                    <p title={status::texts(lab.lang).availability_help}>{ f.availability.name }</p>
                    <p class="h-clock" data-testid="clock">{ now }</p>
                </div>
                <div class="h-corner" data-testid="hash" data-hash={sync::trace_hash(lab)} title={sync::trace_hash(lab)}>
                    { Button { test_id: "present-end".into(), class: "quiet icon", icon: Some(Icon::Cross), title: w.end_present,
                        ..Button::default() }
                        .html(link, Msg::Presentation(PresentationMsg::End)) }
                </div>
            </footer>
            { dialog::current(lab, slots) }
        </div>
    }
}

/// Returns the run's summary, or the scenario's title until something has happened.
fn summary_text(lab: &Lab) -> String {
    let title = || localized(lab.lang, &lab.player.scenario().title).to_owned();
    summarize(&lab.player).map_or_else(title, |run_summary| unbroken(&summary(lab.lang, &run_summary, &lab.names)))
}

/// Renders the QR code and the address for voting by phone.
fn voting_link(lab: &Lab) -> Html {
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
