//! "What is going on?": the part of Why? that explains the current state and what happens next.
//!
//! During playback, the sentences change at most twice a second. Looking ahead is spread over several frames.

#[cfg(test)]
mod page_tests;

use std::convert::Infallible;

use ha_lab_engine::explain::{Explanation, Outlook};
use ha_lab_engine::player::Player;
use ha_lab_text::playback::explain::explanation;
use ha_lab_text::{Lang, Names, unbroken};
use yew::{Html, html};

use crate::browser;
use crate::core::{Effect, Event, Feature, Lab, Link, Slot, Slots, Tab};
use crate::widgets::terms::terms;

/// The shortest real time between two updates during playback.
const UPDATE_MS: f64 = 500.0;
/// The time budget per frame for looking ahead.
const SLICE_MS: f64 = 3.0;

#[derive(Default)]
pub struct Explainer {
    outlook: Option<Outlook>,
    sentences: Vec<String>,
    updated_ms: f64,
    /// What the sentences were made from: the time, the event count, the language, and whether the look-ahead was complete.
    inputs: Option<(u64, u64, Lang, bool)>,
}

impl Feature for Explainer {
    type Msg = Infallible;

    fn on_event(&mut self, event: &Event, lab: &mut Lab, _: &Link<Infallible>) -> Vec<Effect> {
        if let Event::Tick { at_ms, is_moving } = *event
            && lab.shows(Tab::Why)
            && !lab.is_seeking()
            && self.refresh(at_ms, lab.player(), lab.names(), lab.lang(), is_moving)
        {
            lab.request_render();
        }
        Vec::new()
    }

    fn is_busy(&self, lab: &Lab) -> bool {
        lab.shows(Tab::Why) && self.inputs.is_none_or(|(.., is_complete)| !is_complete)
    }

    fn view(&self, slot: Slot, lab: &Lab, _: &Link<Infallible>, _: Slots) -> Option<Html> {
        (slot == Slot::Tab(Tab::Why)).then(|| section(&self.sentences, lab))
    }
}

impl Explainer {
    /// Updates the sentences if an update is due, and returns whether they changed. During playback, a new look-ahead starts only when
    /// an update is due.
    fn refresh(&mut self, at: f64, player: &Player, names: &Names, lang: Lang, is_playing: bool) -> bool {
        let start = browser::now_ms();
        let is_due = !is_playing || at - self.updated_ms >= UPDATE_MS;
        let cached = self.outlook.take().filter(|outlook| outlook.holds_for(player));
        if cached.is_none() && !is_due {
            return false;
        }
        let outlook = self.outlook.insert(cached.unwrap_or_else(|| Outlook::begin(player)));
        let is_complete = outlook.look(|| browser::now_ms() - start > SLICE_MS);
        let key = (player.now().us(), player.world().events(), lang, is_complete);
        if !is_due || self.inputs == Some(key) {
            return false;
        }
        let sentences = explanation(lang, &Explanation::with(player, outlook), is_complete, names);
        (self.inputs, self.updated_ms) = (Some(key), at);
        std::mem::replace(&mut self.sentences, sentences) != self.sentences
    }
}

fn section(sentences: &[String], lab: &Lab) -> Html {
    html! {
        <section class="current-state" data-testid="explain">
            <h2>{ lab.lang().explain().heading }</h2>
            <ul>{ for sentences.iter().map(|sentence| html! { <li>{ terms(lab, &unbroken(sentence)) }</li> }) }</ul>
        </section>
    }
}
