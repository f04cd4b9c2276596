//! The side panel: the metrics, the outage breakdown, and below them the sections of other features.

mod outage;
mod totals;

use yew::{Html, html};

use crate::core::{Effect, Feature, Lab, Link, Slot, Slots};
use crate::widgets::terms::terms_style;

#[derive(Default)]
pub struct Metrics {
    /// Whether the breakdown compares the outage with earlier ones.
    compares_outages: bool,
}

#[derive(Clone, Copy)]
pub enum Msg {
    EarlierOutage,
    LaterOutage,
    ToggleComparison,
}

impl Feature for Metrics {
    type Msg = Msg;

    fn update(&mut self, msg: Msg, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        match msg {
            Msg::EarlierOutage => show_outage(lab, lab.shown_outage().saturating_sub(1)),
            Msg::LaterOutage => show_outage(lab, lab.shown_outage() + 1),
            Msg::ToggleComparison => self.compares_outages ^= true,
        }
        Vec::new()
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Option<Html> {
        (slot == Slot::Panel).then(|| {
            let metrics = lab.player.metrics_recorder().metrics(lab.player.now());
            html! {
                <aside class="panel" aria-label={lab.lang.texts().figures}>
                    { terms_style() }
                    { totals::availability(lab, &metrics) }
                    <div>{ totals::tiles(lab, &metrics) }{ totals::responses(lab, &metrics) }{ totals::hazards(lab, &metrics) }</div>
                    { outage::view(self, lab, link, slots) }
                    { slots.top(Slot::PanelBody).unwrap_or_else(|| slots.all(Slot::PanelSections)) }
                </aside>
            }
        })
    }
}

/// Shows an outage in the breakdown. Choosing the one that would be shown anyway makes the breakdown follow the run again.
fn show_outage(lab: &mut Lab, index: usize) {
    let index = index.min(lab.player.metrics_recorder().incidents().len().saturating_sub(1));
    lab.outage = None;
    lab.outage = (index != lab.shown_outage()).then_some(index);
}
