//! The switch between etcd and ZooKeeper. Switching needs the products' defaults, which are too large for the main module.

use std::cell::OnceCell;
use std::convert::Infallible;

use ha_lab_view::edit::manager::{switch_manager, with_other_manager};
use ha_lab_view::families::cluster::manager::ManagerProduct;
use yew::{Html, html};

use crate::core::{Effect, Event, Feature, Lab, Link, Slot, Slots};
use crate::widgets::button::Button;

/// The two buttons.
#[derive(Default)]
pub struct Buttons {
    /// Whether the current scenario works with either manager.
    can_switch: OnceCell<bool>,
}

impl Feature for Buttons {
    type Msg = Infallible;

    fn on_event(&mut self, event: &Event, _: &mut Lab, _: &Link<Infallible>) -> Vec<Effect> {
        if matches!(event, Event::RunReplaced) {
            self.can_switch.take();
        }
        Vec::new()
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Infallible>, _: Slots) -> Option<Html> {
        let is_shown = slot == Slot::ManagerSwitch
            && lab.is_editable()
            && lab.plan().manager.as_ref()?.has_room_to_switch()
            && *self.can_switch.get_or_init(|| with_other_manager(lab.player()).is_some());
        let button = |product: ManagerProduct| {
            let text = product.name();
            Button {
                test_id: format!("manager-{text}"),
                text,
                pressed: Some(ManagerProduct::of(lab.player()) == Some(product)),
                ..Button::default()
            }
            .html(&link.effects, Effect::Publish(Event::ManagerChosen(product)))
        };
        is_shown.then(|| html! { <div class="st-switch">{ for ManagerProduct::SWITCHABLE.map(button) }</div> })
    }
}

/// Replays the run with the chosen manager.
#[derive(Default)]
pub struct Switcher;

impl Feature for Switcher {
    type Msg = Infallible;

    fn on_event(&mut self, event: &Event, lab: &mut Lab, _: &Link<Infallible>) -> Vec<Effect> {
        if !matches!(event, Event::ManagerChosen(chosen) if ManagerProduct::of(lab.player()) != Some(*chosen)) {
            return Vec::new();
        }
        switch_manager(lab.player(), lab.lang()).map(|edit| Effect::Edit(Box::new(edit))).into_iter().collect()
    }

    fn view(&self, _: Slot, _: &Lab, _: &Link<Infallible>, _: Slots) -> Option<Html> {
        None
    }
}
