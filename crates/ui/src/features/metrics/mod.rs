//! The run's metrics and the outage breakdown, in the side panel and below a lesson's stage.

mod outage;
mod tiers;
mod totals;
mod writes;

use std::cell::RefCell;

use ha_lab_engine::explain::WaitSamples;
use ha_lab_engine::lesson::Panel;

use yew::{Html, html};

use crate::core::{Effect, Event, Feature, Lab, Link, Slot, Slots, Tab};

#[derive(Default)]
pub struct Metrics {
    /// Whether the breakdown compares the outage with earlier ones.
    compares_outages: bool,
    /// Those of the incidents that are shown, by their numbers. Filled while rendering, so that a hidden breakdown replays nothing.
    samples: RefCell<[WaitSamples; outage::MAX_COMPARED]>,
}

#[derive(Clone, Copy)]
pub enum Msg {
    /// Shows the incident with this outage of the probes, or else the current or last one.
    Show(Option<usize>),
    ToggleComparison,
}

impl Feature for Metrics {
    type Msg = Msg;

    fn update(&mut self, msg: Msg, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        match msg {
            Msg::Show(index) => lab.choose_outage(index),
            Msg::ToggleComparison => self.compares_outages ^= true,
        }
        Vec::new()
    }

    fn on_event(&mut self, event: &Event, _: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        if matches!(event, Event::RunReplaced | Event::Applied) {
            self.samples.take();
        }
        Vec::new()
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Option<Html> {
        if let Slot::LessonPanel(panel) = slot {
            return self.lesson_panel(panel, lab, link);
        }
        // A comparison has the metrics of both runs.
        (slot == Slot::Tab(Tab::Metrics) && !lab.is_half()).then(|| {
            let metrics = lab.player().metrics_recorder().metrics(lab.player().now());
            html! { <>
                { slots.top(Slot::Alarm) }
                <div data-testid="metrics">
                    { totals::tiles(lab, &metrics) }{ totals::responses(lab, &metrics) }{ totals::hazards(lab, &metrics) }
                    { totals::availability(lab) }
                    { tiers::view(lab, &metrics) }
                </div>
                { outage::view(self, lab, link) }
            </> }
        })
    }
}

impl Metrics {
    fn lesson_panel(&self, panel: Panel, lab: &Lab, link: &Link<Msg>) -> Option<Html> {
        let metrics = || lab.player().metrics_recorder().metrics(lab.player().now());
        match panel {
            Panel::Outage => lab.shown_outage().map(|_| outage::view(self, lab, link)),
            Panel::Writes => Some(writes::view(lab, &metrics())),
            Panel::Metrics => {
                Some(html! { <>{ totals::tiles(lab, &metrics()) }{ totals::responses(lab, &metrics()) }</> })
            }
            _ => None,
        }
    }
}
