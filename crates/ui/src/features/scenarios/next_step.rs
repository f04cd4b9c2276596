//! The suggestion of what to open next: the first lesson after the first failover, and the next scenario after a built-in one.

use ha_lab_engine::scenario::{Scenario, Text, parse, presets};
use ha_lab_view::guide::next;
use yew::{Callback, Html, html};

use crate::core::{Effect, Event, Lab, builtin_index};
use crate::widgets::button::on;
use crate::widgets::icons::Icon;
use crate::widgets::text::localized;

/// Which ready scenario is played, and what comes after it: found once, because the page is drawn ten times a second.
pub struct Here {
    pub place: Option<usize>,
    pub next: Option<(usize, Text)>,
}

/// The lesson that leads on from the first visit.
const FIRST: &str = "first-ten-minutes";

impl Here {
    pub fn find(scenario: &Scenario) -> Self {
        let (title, story) = (&scenario.title.en, &scenario.story.en);
        // To read them all would hold up a frame.
        let mut ready = presets().iter();
        let place = ready.position(|preset| {
            preset.json.contains(title.as_str()) && parse(preset.json).is_ok_and(|read| read.story.en == *story)
        });
        let place = place.filter(|_| !story.is_empty());
        let next = place.and_then(|place| builtin_index(next(presets()[place].name)?));
        let next = next.and_then(|place| Some((place, parse(presets()[place].json).ok()?.title)));
        Self { place, next }
    }
}

/// Below the stage, when there is something to go on to.
pub fn view(here: &Here, lab: &Lab, effects: &Callback<Effect>) -> Html {
    let w = lab.lang.guide();
    if lab.is_embedded() || lab.is_seeking() {
        return html! {};
    }
    let scenario = lab.player.scenario();
    if scenario.faults.scheduled.is_empty() && *scenario == Scenario::default() {
        let recorder = lab.player.metrics_recorder();
        let is_over = recorder.incidents().last().is_some_and(|last| !last.open() && last.promoted.is_some());
        if !is_over {
            return html! {};
        }
        return html! {
                <aside class="w-on" data-testid="way-on">
                    <span>{ w.first_steps }</span>
                    <button type="button" data-testid="first-lesson" onclick={on(effects, Effect::Publish(Event::LessonChosen(FIRST)))}>
                        { w.ten_minutes }{ Icon::Right.sized(12) }
                    </button>
                </aside>
        };
    }
    if lab.player.now().us() < scenario.until_us {
        return html! {};
    }
    let Some((next, title)) = &here.next else { return html! {} };
    let (next, title) = (*next, localized(lab.lang, title).to_owned());
    html! {
        <aside class="w-on" data-testid="way-on">
            <span>{ w.next }</span>
            <button type="button" data-testid="next-scenario" onclick={on(effects, Effect::LoadBuiltin(next))}>
                { title }{ Icon::Right.sized(12) }
            </button>
        </aside>
    }
}
