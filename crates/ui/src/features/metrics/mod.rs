//! The side panel: the metrics, the outage breakdown, and below them the sections of other features.

mod outage;
mod tiers;
mod totals;
mod writes;

use std::cell::RefCell;

use ha_lab_engine::explain::WaitSamples;
use ha_lab_engine::lesson::Panel;

use yew::{Html, html};

use crate::core::{Effect, Event, Feature, Lab, Link, Slot, Slots};
use crate::widgets::terms::terms_style;

#[derive(Default)]
pub struct Metrics {
    /// Whether the breakdown compares the outage with earlier ones.
    compares_outages: bool,
    /// Filled while rendering, so that a hidden breakdown replays nothing.
    samples: RefCell<WaitSamples>,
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
            return self.lesson_panel(panel, lab, link, slots);
        }
        (slot == Slot::Panel).then(|| {
            let metrics = lab.player().metrics_recorder().user_metrics(lab.player().now());
            html! {
                <aside class="panel" aria-label={lab.lang().texts().figures}>
                    { terms_style() }
                    { totals::availability(lab, slots) }
                    <div>
                        { totals::tiles(lab, &metrics) }{ totals::responses(lab, &metrics) }{ totals::hazards(lab, &metrics) }
                        { tiers::view(lab, &metrics) }
                    </div>
                    { outage::view(self, lab, link, slots) }
                    { slots.top(Slot::PanelBody).unwrap_or_else(|| slots.all(Slot::PanelSections)) }
                </aside>
            }
        })
    }
}

impl Metrics {
    fn lesson_panel(&self, panel: Panel, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Option<Html> {
        let metrics = || lab.player().metrics_recorder().user_metrics(lab.player().now());
        match panel {
            Panel::Outage => lab.shown_outage().map(|_| outage::view(self, lab, link, slots)),
            Panel::Writes => Some(writes::view(lab, &metrics())),
            Panel::Metrics => {
                Some(html! { <>{ totals::tiles(lab, &metrics()) }{ totals::responses(lab, &metrics()) }</> })
            }
            _ => None,
        }
    }
}
