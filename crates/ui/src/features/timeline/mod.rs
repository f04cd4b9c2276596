//! The footer of the lab: the status, playback controls and the timeline.

mod brackets;
mod chart;
mod marks;
mod track;
mod transport;

use ha_lab_view::timeline::chart::ChartKind;
use ha_lab_view::timeline::scale::Scale;
use yew::{Html, html};

use crate::browser;
use crate::core::{Effect, Event, Feature, Lab, Link, Slot, Slots};
use crate::widgets::styles::Styles;

#[derive(Default)]
pub struct Timeline {
    chart: ChartKind,
    /// The timeline's width in pixels, once it has been measured.
    width: Option<i32>,
    /// The scale while the playhead is dragged. If it grew with the run, a drag to the right edge would never end.
    held_scale: Option<Scale>,
}

#[derive(Clone, Copy)]
pub enum Msg {
    ShowChart(ChartKind),
    StartDrag(Scale),
    EndDrag,
}

impl Feature for Timeline {
    type Msg = Msg;

    fn update(&mut self, msg: Msg, _: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        match msg {
            Msg::ShowChart(kind) => {
                self.chart = kind;
                return Vec::new();
            }
            Msg::StartDrag(scale) => self.held_scale = Some(scale),
            Msg::EndDrag => self.held_scale = None,
        }
        vec![Effect::Scrub(self.held_scale.is_some())]
    }

    fn on_event(&mut self, event: &Event, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        if matches!(event, Event::Rendered) {
            let width = browser::by_id(track::ID).map(|track| track.client_width()).filter(|width| *width > 0);
            if width.is_some() && width != self.width {
                self.width = width;
                lab.request_render();
            }
        }
        Vec::new()
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Option<Html> {
        (slot == Slot::Footer).then(|| {
            let styles = html! { <Styles css={include_str!("../../../../../assets/styles/timeline.css")} /> };
            if lab.is_small_frame() {
                return html! { <>{ styles }{ track::view(self, lab, link, slots) }</> };
            }
            html! {
                <footer class="time" aria-label={lab.lang().texts().timeline}>
                    { styles }
                    { slots.top(Slot::Status) }
                    { transport::view(lab, &link.effects) }
                    { chart::heading(self.chart, lab, link) }
                    { track::view(self, lab, link, slots) }
                </footer>
            }
        })
    }
}
