//! The progress and the errors of work in Web Workers.

use yew::{Html, html};

use crate::browser::pool::PoolError;
use crate::core::Lab;

/// Renders a progress bar with a label.
pub fn bar(done: u64, total: u64, label: String) -> Html {
    html! {
        <div class="y-state">
            <progress max={total.to_string()} value={done.to_string()} aria-label={label.clone()}></progress>
            <span data-testid="y-progress">{ label }</span>
        </div>
    }
}

/// Returns the message for a task that has failed.
pub fn error(lab: &Lab, error: &PoolError) -> Html {
    let t = lab.lang().years();
    let (label, detail) = match error {
        PoolError::NotStarted => (t.no_worker, None),
        PoolError::Internal(reason) => (t.broke, Some(reason)),
        PoolError::Refused(reason) => (t.refused, Some(reason)),
    };
    html! {
        <div class="error" role="alert" data-testid="y-trouble">
            <p>{ label }</p>
            if let Some(detail) = detail { <pre>{ detail.clone() }</pre> }
        </div>
    }
}
