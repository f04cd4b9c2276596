//! The way on: after the first failover to the first lesson, and after a ready scenario to the next one.

use ha_lab_engine::scenario::{Scenario, Text, parse, presets};
use ha_lab_view::guide::next;
use yew::{Html, html};

use super::super::app::{Ask, Msg, on};
use super::super::icons::Icon;
use super::super::lab::Lab;
use super::super::lesson;
use super::super::parts::text;
use super::place_of;

/// Which ready scenario is played, and what comes after it: found once, because the page is drawn ten times a second.
pub struct Here {
    /// Whoever changes a scenario loses its story.
    story: String,
    place: Option<usize>,
    next: Option<(usize, Text)>,
}

/// The lesson that leads on from the first visit.
const FIRST: &str = "first-ten-minutes";

impl Here {
    fn find(scenario: &Scenario) -> Self {
        let (title, story) = (&scenario.title.en, &scenario.story.en);
        // To read them all would hold up a frame.
        let mut ready = presets().iter();
        let place = ready.position(|preset| {
            preset.json.contains(title.as_str()) && parse(preset.json).is_ok_and(|read| read.story.en == *story)
        });
        let place = place.filter(|_| !story.is_empty());
        let next = place.and_then(|place| place_of(next(presets()[place].name)?));
        let next = next.and_then(|place| Some((place, parse(presets()[place].json).ok()?.title)));
        Self { story: story.clone(), place, next }
    }
}

fn here<T>(lab: &Lab, what: impl FnOnce(&Here) -> T) -> Option<T> {
    let mut known = lab.guide.as_ref()?.here.borrow_mut();
    let story = &lab.player.scenario().story.en;
    let known = match &mut *known {
        Some(here) if here.story == *story => here,
        other => other.insert(Here::find(lab.player.scenario())),
    };
    Some(what(known))
}

/// The ready scenario that is played, if it is one.
pub fn played(lab: &Lab) -> Option<usize> {
    here(lab, |here| here.place)?
}

/// The one to watch after that.
pub fn next_up(lab: &Lab) -> Option<usize> {
    here(lab, |here| here.next.as_ref().map(|next| next.0))?
}

/// Below the stage, when there is something to go on to.
#[inline(never)]
pub fn way_on(lab: &Lab, ask: &Ask) -> Html {
    let w = lab.lang.guide();
    let is_free = lab.guide.is_some() && lab.class.as_ref().is_some_and(|class| class.playing.is_none());
    if !is_free || lab.is_on_its_way() {
        return html! {};
    }
    let scenario = lab.player.scenario();
    if scenario.faults.scheduled.is_empty() && *scenario == Scenario::default() {
        let ledger = lab.player.ledger();
        let is_over = ledger.incidents().last().is_some_and(|last| !last.open() && last.promoted.is_some());
        let lesson = lesson::place_of(FIRST).filter(|_| is_over);
        return lesson.map_or_else(|| html! {}, |lesson| {
            html! {
                <aside class="w-on" data-testid="way-on">
                    <span>{ w.first_steps }</span>
                    <button type="button" data-testid="first-lesson" onclick={on(ask, Msg::Lesson(lesson::Wish::Ready(lesson)))}>
                        { w.ten_minutes }{ Icon::Right.sized(12) }
                    </button>
                </aside>
            }
        });
    }
    if lab.player.now().us() < scenario.until_us {
        return html! {};
    }
    let next = here(lab, |here| here.next.as_ref().map(|(next, title)| (*next, text(lab.lang, title).to_owned())));
    let Some((next, title)) = next.flatten() else { return html! {} };
    html! {
        <aside class="w-on" data-testid="way-on">
            <span>{ w.next }</span>
            <button type="button" data-testid="next-scenario" onclick={on(ask, Msg::Preset(next))}>
                { title }{ Icon::Right.sized(12) }
            </button>
        </aside>
    }
}
