//! The banner that says that the browser refuses to store the user's work. It stays until it is dismissed or the work is stored.

#[cfg(test)]
mod page_tests;

use ha_lab_text::text;
use yew::{Html, html};

use crate::browser::store;
use crate::core::{Effect, Feature, Lab, Link, Slot, Slots};
use crate::widgets::button::Button;

#[derive(Default)]
pub struct StoreWarning;

#[derive(Clone)]
pub struct Dismiss;

impl Feature for StoreWarning {
    type Msg = Dismiss;

    const IS_VERBATIM: bool = true;

    fn update(&mut self, _: Dismiss, _: &mut Lab, _: &Link<Dismiss>) -> Vec<Effect> {
        store::dismiss_failure();
        Vec::new()
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Dismiss>, _: Slots) -> Option<Html> {
        // An embedded lab has work to lose only in a lesson.
        let has_work = !lab.is_audience() && (!lab.is_embedded() || lab.env().is_lesson);
        (slot == Slot::Banner && has_work && store::has_failure()).then(|| {
            let button =
                Button { test_id: "store-dismiss".into(), text: text!(lab.lang(), dismiss), ..Button::default() };
            html! {
                <div class="notice renewal" role="alert" data-testid="store-warning">
                    <span>{ lab.lang().texts().cannot_store }</span>
                    { button.html(link, Dismiss) }
                </div>
            }
        })
    }
}
