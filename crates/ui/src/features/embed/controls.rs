//! The buttons, and the switch or slider, that the scenario's author gives the reader.

use ha_lab_engine::scenario::{EventButton, SettingControl};
use ha_lab_view::lesson::either;
use yew::{Html, InputEvent, html};

use super::Msg;
use crate::core::{Lab, Link};
use crate::widgets::button::{Button, on};
use crate::widgets::form::input_value;

/// Renders the controls. `position` is the index of the setting's current value.
pub fn view(lab: &Lab, position: usize, link: &Link<Msg>) -> Option<Html> {
    let view = &lab.player().scenario().view;
    let button = |(index, EventButton { label, actions, .. }): (usize, &EventButton)| {
        let disabled = actions.iter().all(|action| lab.player().can(action).is_err());
        // A `disabled` button would lose the keyboard focus.
        html! {
            <button type="button" data-testid={format!("own-button-{}", index + 1)} aria-disabled={disabled.then_some("true")}
                onclick={(!disabled).then(|| on(link, Msg::Press(index)))}>{ either(lab.lang(), label) }</button>
        }
    };
    (!view.buttons.is_empty() || view.control.is_some()).then(|| {
        html! {
            <section class="embed-controls" data-verbatim="">
                <>{ for view.buttons.iter().enumerate().map(button) }</>
                { view.control.as_ref().map(|control| setting(lab, control, position, link)) }
            </section>
        }
    })
}

fn setting(lab: &Lab, control: &SettingControl, position: usize, link: &Link<Msg>) -> Html {
    let label = either(lab.lang(), &control.label).to_owned();
    let text = |index: usize| {
        let own = control.labels.get(index).map(|label| either(lab.lang(), label));
        own.or(control.values.get(index).map(String::as_str)).unwrap_or_default()
    };
    let side = |index: usize| {
        Button {
            test_id: format!("own-value-{}", index + 1),
            text: text(index),
            pressed: Some(index == position),
            ..Button::default()
        }
        .html(link, Msg::Choose(index))
    };
    let oninput = link.reform(|event: InputEvent| Msg::Choose(input_value(&event).parse().unwrap_or(0)));
    html! {
        <div role="group" aria-label={label.clone()}>
            <span>{ label.clone() }</span>
            if control.values.len() == 2 {
                <span class="embed-switch">{ side(0) }{ side(1) }</span>
            } else {
                <input type="range" data-testid="own-slider" min="0" max={control.values.len().saturating_sub(1).to_string()}
                    value={position.to_string()} aria-label={label} aria-valuetext={text(position).to_owned()} {oninput} />
                <b>{ text(position).to_owned() }</b>
            }
        </div>
    }
}
