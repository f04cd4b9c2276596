//! What the theory predicts for the lab's scenario.

mod comparison;
#[cfg(test)]
mod page_tests;
mod projection;

use std::cell::OnceCell;
use std::rc::Rc;

use ha_lab_study::predict::Prediction;
use ha_lab_text::inspector::panel;
use ha_lab_text::stage::script::no_formula;
use ha_lab_view::forms::outage_interval::OutageInterval;
use yew::{Html, html};

use crate::browser::Store;
use crate::core::{Effect, Event, Feature, Fold, Lab, Link, Slot, Slots, Tab};
use crate::widgets::added_nodes::note;
use crate::widgets::button::fold_button;
use crate::widgets::styles::Styles;

const STYLES: &str = include_str!("../../../../../assets/styles/predict.css");
/// The storage key of the interval between outages.
const INTERVAL: &str = "once";

#[derive(Default)]
pub struct Predict {
    /// How often the outage in the breakdown is assumed to happen.
    interval: OutageInterval,
    /// The prediction for the current scenario. It is cached, because the panel renders ten times a second.
    prediction: OnceCell<Rc<Prediction>>,
}

#[derive(Clone)]
pub enum Msg {
    /// The text of the interval's field.
    Interval(String),
    /// The index of the interval's unit.
    Unit(usize),
}

impl Feature for Predict {
    type Msg = Msg;

    fn start(&mut self, _: &Lab, _: &Link<Msg>) {
        self.interval =
            Store::Local.get(INTERVAL).and_then(|text| OutageInterval::from_kept(&text)).unwrap_or_default();
    }

    fn update(&mut self, msg: Msg, _: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        match msg {
            Msg::Interval(text) => self.interval.typed(text),
            Msg::Unit(index) => self.interval.measured_in(index),
        }
        self.interval.kept().map(|text| Effect::Store(INTERVAL, text)).into_iter().collect()
    }

    fn on_event(&mut self, event: &Event, _: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        if matches!(event, Event::RunReplaced) {
            self.prediction.take();
        }
        Vec::new()
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, _: Slots) -> Option<Html> {
        (slot == Slot::Tab(Tab::Metrics) && !lab.is_half()).then(|| self.theory(lab, link))
    }
}

impl Predict {
    /// Renders the prediction in one line, which unfolds to the projection and the details.
    fn theory(&self, lab: &Lab, link: &Link<Msg>) -> Html {
        let is_covered = Prediction::covers(lab.player().scenario());
        let summary = html! { <><b>{ panel::texts(lab.lang()).theory }</b>if is_covered { { comparison::summary(self, lab) } }</> };
        let outage = || lab.shown_outage().filter(|_| lab.player().scenario().kubernetes().is_none());
        html! {
            <section class="p-theory">
                <Styles css={STYLES} />
                { fold_button(lab, &link.effects, "predict-row", Fold::Theory, summary) }
                if lab.is_unfolded(Fold::Theory) {
                    { outage().map(|outage| projection::view(lab, &self.interval, outage.record.unavailable_us, link)) }
                    if is_covered {
                        if let Some(note) = note(lab) { <p class="fine">{ note }</p> }
                        { comparison::details(self, lab) }
                    } else {
                        <p class="fine" data-testid="no-formula">{ no_formula(lab.lang(), lab.player().scenario()) }</p>
                    }
                }
            </section>
        }
    }

    fn prediction(&self, lab: &Lab) -> Rc<Prediction> {
        Rc::clone(self.prediction.get_or_init(|| Rc::new(Prediction::usual(lab.player().scenario()))))
    }
}
