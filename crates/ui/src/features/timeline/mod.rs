//! The footer of the lab: playback controls and the timeline.

mod track;
mod transport;

use std::convert::Infallible;

use yew::{Html, html};

use crate::core::{Feature, Lab, Link, Slot, Slots};

#[derive(Default)]
pub struct Timeline;

impl Feature for Timeline {
    type Msg = Infallible;

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Infallible>, slots: Slots) -> Option<Html> {
        (slot == Slot::Footer).then(|| {
            html! {
                <footer class="time" aria-label={lab.lang.texts().timeline}>
                    { transport::view(lab, &link.effects) }
                    { track::view(lab, &link.effects, slots) }
                </footer>
            }
        })
    }
}
