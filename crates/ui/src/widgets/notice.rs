//! The notice at the edge of the stage.

use ha_lab_text::text;
use yew::{Callback, Html, html};

use crate::core::{Effect, Lab};
use crate::widgets::button::Button;

/// Renders the current notice, if there is one.
pub fn notice(lab: &Lab, effects: &Callback<Effect>) -> Html {
    match lab.notice() {
        Some(notice) => html! {
            <div class="notice" role="status" key="notice">
                <span>{ notice.to_owned() }</span>
                if let Some((text, effect)) = lab.notice_button() {
                    { Button { test_id: "notice-action".into(), text, ..Button::default() }.html(effects, effect.clone()) }
                }
                { Button { text: text!(lab.lang(), dismiss), ..Button::default() }.html(effects, Effect::Dismiss) }
            </div>
        },
        None => html! {},
    }
}
