//! "What is going on?": a section of the side panel that explains the current state and what happens next.
//!
//! During playback, the sentences change at most twice a second. Looking ahead is spread over several frames.

#[cfg(test)]
mod page_tests;

use ha_lab_engine::explain::{Explanation, Outlook};
use ha_lab_engine::player::Player;
use ha_lab_text::playback::explain::explanation;
use ha_lab_text::{Lang, Names, unbroken};
use yew::{Html, html};

use crate::browser;
use crate::browser::Storage;
use crate::core::{Effect, Event, Feature, Lab, Link, Slot, Slots};
use crate::widgets::button::on;
use crate::widgets::icons::Icon;
use crate::widgets::styles::Styles;
use crate::widgets::terms::terms;

const STYLES: &str = include_str!("../../../../../assets/styles/explain.css");
/// The storage key for whether the explanation is expanded.
const STORAGE_KEY: &str = "explain";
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
    is_expanded: bool,
}

#[derive(Clone, Copy)]
pub enum Msg {
    Toggle,
}

impl Feature for Explainer {
    type Msg = Msg;

    fn start(&mut self, _: &Lab, _: &Link<Msg>) {
        self.is_expanded = Storage::Local.get(STORAGE_KEY).is_some_and(|stored| stored == "1");
    }

    fn update(&mut self, Msg::Toggle: Msg, _: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        self.is_expanded ^= true;
        vec![Effect::Store(STORAGE_KEY, u8::from(self.is_expanded).to_string())]
    }

    fn on_event(&mut self, event: &Event, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        if let Event::Tick { at_ms, is_moving } = *event
            && lab.details()
            && !lab.is_seeking()
            && self.is_expanded
            && self.refresh(at_ms, lab.player(), lab.names(), lab.lang(), is_moving)
        {
            lab.request_render();
        }
        Vec::new()
    }

    fn is_busy(&self, lab: &Lab) -> bool {
        lab.details() && self.is_expanded && self.inputs.is_none_or(|(.., is_complete)| !is_complete)
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, _: Slots) -> Option<Html> {
        (slot == Slot::PanelSections).then(|| card(self, lab, link))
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

fn card(state: &Explainer, lab: &Lab, link: &Link<Msg>) -> Html {
    let t = lab.lang().explain();
    let is_open = state.is_expanded;
    let fold = if is_open { Icon::Down } else { Icon::Right };
    html! {
        <section class="explain" aria-label={t.heading} data-testid="explain">
            <Styles css={STYLES} />
            <button type="button" class="quiet" data-testid="explain-fold" aria-expanded={is_open.to_string()}
                onclick={on(link, Msg::Toggle)}>
                { fold.sized(12) }{ t.heading }
            </button>
            if is_open {
                <ul>{ for state.sentences.iter().map(|sentence| html! {
                    <li>{ terms(lab, &unbroken(sentence)) }</li>
                }) }</ul>
            }
        </section>
    }
}
