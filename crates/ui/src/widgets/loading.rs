//! The notice that the user is waiting for a part of the page.

use yew::{Callback, Html, html};

use crate::core::{Effect, Lab, Loading};
use crate::widgets::button::Button;

/// Renders the notice, if the user is waiting.
pub fn notice(lab: &Lab, effects: &Callback<Effect>) -> Option<Html> {
    let Loading { has_failed, can_cancel } = lab.loading()?;
    let t = lab.lang().loading();
    let button = |test_id: &str, text, effect| {
        Button { test_id: test_id.into(), text, ..Button::default() }.html(effects, effect)
    };
    Some(html! {
        <div class={if lab.has_started() { "loading delayed" } else { "loading" }} role="status" data-testid="loading">
            <span>{ if has_failed { t.failed } else { t.waiting } }</span>
            if has_failed { { button("loading-retry", t.retry, Effect::RetryLoading) } } else { <progress aria-label={t.waiting} /> }
            if can_cancel { { button("loading-cancel", lab.lang().texts().cancel, Effect::CancelLoading) } }
        </div>
    })
}
