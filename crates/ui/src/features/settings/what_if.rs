//! "What if", beside a setting.

use ha_lab_text::about;
use ha_lab_text::inspector::panel::texts;
use yew::{Html, html};

use super::{Editing, Msg};
use crate::core::{Lab, Link};
use crate::widgets::button::Button;

/// Renders the button that compares the setting with this key and name: with another value, or with the one it just had.
pub fn view(editing: &Editing, (key, name): (&str, &str), lab: &Lab, link: &Link<Msg>) -> Html {
    let t = texts(lab.lang());
    let button = |test_id: &str, class, text, msg| {
        let (test_id, title) = (
            format!("{test_id}-{}", key.trim_start_matches('/').replace(['/', ' '], "-")),
            &about(lab.lang(), text, name),
        );
        Button { test_id, class, text, title, ..Button::default() }.html(link, msg)
    };
    if lab.is_half() {
        Html::default()
    } else if editing.trial.as_deref() == Some(key) {
        let cancel = button("what-if-cancel", "quiet", lab.lang().texts().cancel, Msg::WhatIf(None));
        html! { <p class="trial" role="status"><span>{ t.choose_other }</span>{ cancel }</p> }
    } else if editing.previous.as_ref().is_some_and(|(changed, _)| changed == key) {
        button("compare-before", "what-if changed", t.compare_with_before, Msg::CompareWithPrevious)
    } else {
        button("what-if", "quiet what-if", lab.lang().compare().open, Msg::WhatIf(Some(key.to_owned())))
    }
}
