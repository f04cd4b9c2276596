//! The controls that the first screen has before the editor has arrived: the button that adds a node, and one quick setting.

use std::convert::Infallible;

use ha_lab_engine::scenario::Scenario;
use ha_lab_view::drawing::geometry::Rect;
use ha_lab_view::edit::{self, QuickSelect};
use yew::{Callback, Html, html};

use crate::core::{Effect, Event, Feature, Lab, Link, Slot, Slots};
use crate::widgets::button::{Button, on};
use crate::widgets::form::selected_index;
use crate::widgets::icons::Icon;
use crate::widgets::styles::{Styles, position_style};

const STYLES: &str = include_str!("../../../../../assets/styles/edit.css");
/// The diameter of the button beside the last card, and its distance from the card.
const ADD_BUTTON: (f64, f64) = (30.0, 10.0);

/// See the [module](self).
#[derive(Default)]
pub struct Controls;

impl Feature for Controls {
    type Msg = Infallible;

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Infallible>, slots: Slots) -> Option<Html> {
        if !lab.is_editable() {
            return None;
        }
        match slot {
            // A service has a "+" and a panel for each tier.
            Slot::PictureMarks | Slot::StageTools if lab.player().world().config().is_service() => {
                (slot == Slot::PictureMarks).then(|| html! { <Styles css={STYLES} /> })
            }
            Slot::PictureMarks => Some(html! { <><Styles css={STYLES} />{ add_beside_cards(lab, &link.effects) }</> }),
            Slot::StageTools => Some(tools(lab, &link.effects, slots)),
            _ => None,
        }
    }
}

/// Renders the quick settings, and the add button if the picture has no space for it.
fn tools(lab: &Lab, effects: &Callback<Effect>, slots: Slots) -> Html {
    let text = edit::add_label(lab.player().world().config(), lab.lang());
    let add = Button { test_id: "add-node".into(), class: "text", icon: Some(Icon::Plus), text, ..Button::default() };
    let is_default = || *lab.player().scenario() == Scenario::default();
    let first =
        || is_default().then(|| quick_settings([QuickSelect::of_first_screen(lab.lang())].into_iter(), effects));
    html! {
        <>
            { slots.top(Slot::QuickSettings).or_else(first) }
            if space_beside_cards(lab).is_none() { { add.html(effects, Effect::Publish(Event::NodeRequested)) } }
        </>
    }
}

pub(super) fn quick_settings(settings: impl Iterator<Item = QuickSelect>, effects: &Callback<Effect>) -> Html {
    let select = |(index, QuickSelect { name, explain, values, selected })| {
        let onchange = effects
            .reform(move |event: yew::Event| Effect::Publish(Event::QuickSettingChosen(index, selected_index(&event))));
        let option =
            |(position, value): (usize, String)| html! { <option selected={position == selected}>{ value }</option> };
        html! {
            <label class="quick-setting" title={explain}>
                { name }
                <select data-testid={format!("quick-{index}")} data-index={selected.to_string()} {onchange}>
                    { for values.into_iter().enumerate().map(option) }
                </select>
            </label>
        }
    };
    settings.enumerate().map(select).collect()
}

/// Returns the place of the add button to the right of the last data node, if it is free.
fn space_beside_cards(lab: &Lab) -> Option<Rect> {
    let (size, gap) = ADD_BUTTON;
    let last = *lab.player().run().layout().data.last().filter(|_| lab.plan().service.is_none())?;
    let card = lab.plan().rect(last);
    let rect = Rect { x: card.right() + gap, y: card.y + (card.h - size) / 2.0, w: size, h: size };
    let mut taken =
        lab.plan().places.iter().map(|place| place.rect).chain(lab.plan().manager.iter().map(|frame| frame.rect));
    (rect.right() <= lab.plan().width && !taken.any(|other| other.overlaps(rect))).then_some(rect)
}

fn add_beside_cards(lab: &Lab, effects: &Callback<Effect>) -> Option<Html> {
    let label = edit::add_label(lab.player().world().config(), lab.lang());
    space_beside_cards(lab).map(|rect| {
        html! {
            <button type="button" class="add-node" data-testid="add-node" style={position_style(rect)} title={label} aria-label={label}
                onclick={on(effects, Effect::Publish(Event::NodeRequested))}>{ Icon::Plus.html() }</button>
        }
    })
}
