//! The manager's box. Its members are cards like any other.

use ha_lab_text::families::cluster::manager::texts;
use ha_lab_view::families::cluster::manager::product;
use yew::{Callback, Html, html};

use super::card::inset;
use crate::core::{Effect, Lab, Slot, Slots};
use crate::widgets::styles::{Styles, position_style};

pub(super) const STYLES: &str = include_str!("../../../../../assets/styles/manager.css");

pub fn view(lab: &Lab, effects: &Callback<Effect>, slots: Slots) -> Option<Html> {
    let (frame, content) = (lab.plan().manager.as_ref()?, lab.stage_view().manager_box()?);
    let [fill, edge] = content.record_colours;
    let record = format!("{};background:var({fill});border-color:var({edge})", position_style(frame.record));
    Some(html! {
        <div class="manager" role="group" aria-label={texts(lab.lang()).title}>
            <Styles css={STYLES} />
            <div class="manager-ground" data-testid="manager" style={position_style(frame.rect)}></div>
            if frame.record.h > 0.5 { <div class="manager-record" style={record}></div> }
            <div class="manager-product" style={position_style(frame.header)}>
                { slots.top(Slot::ManagerSwitch).or_else(|| product(lab.player()).filter(|_| frame.has_header()).map(Html::from)) }
            </div>
            <section data-testid="manager-record">
                { for content.insets.iter().map(|(rect, each)| inset(lab, *rect, each, effects)) }
            </section>
        </div>
    })
}
