//! The progress and the errors of work in Web Workers.

use yew::{Html, html};

use crate::browser::pool::PoolError;
use crate::core::Lab;

/// A bar with its words.
pub fn bar(done: u64, all: u64, said: String) -> Html {
    html! {
        <div class="y-state">
            <progress max={all.to_string()} value={done.to_string()} aria-label={said.clone()}></progress>
            <span data-testid="y-progress">{ said }</span>
        </div>
    }
}

/// Returns the message for a task that has failed.
pub fn error(lab: &Lab, error: &PoolError) -> Html {
    let t = lab.lang.years();
    let (said, detail) = match error {
        PoolError::NotStarted => (t.no_worker, None),
        PoolError::Internal(why) => (t.broke, Some(why)),
        PoolError::Refused(why) => (t.refused, Some(why)),
    };
    html! {
        <div class="error" role="alert" data-testid="y-trouble">
            <p>{ said }</p>
            if let Some(detail) = detail { <pre>{ detail.clone() }</pre> }
        </div>
    }
}
