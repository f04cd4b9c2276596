//! The field of the search, at the top of a dialog.

use yew::{Callback, Html, InputEvent, KeyboardEvent, html};

use super::dialog;
use super::form::input_value;
use crate::core::{Effect, Event, Lab};

pub fn view(
    lab: &Lab,
    test_id: &'static str,
    query: &str,
    on_search: Callback<String>,
    effects: &Callback<Effect>,
) -> Html {
    let label = ha_lab_text::guide::site_search::texts(lab.lang()).placeholder;
    let oninput = move |event: InputEvent| on_search.emit(input_value(&event));
    let (effects, has_query) = (effects.clone(), !query.trim().is_empty());
    let onkeydown = move |event: KeyboardEvent| {
        // An input method uses Enter to confirm its text.
        if has_query && event.key() == "Enter" && !event.is_composing() {
            // Otherwise the key would also press the button that gets the focus when the dialog closes.
            event.prevent_default();
            effects.emit(Effect::Publish(Event::SearchSubmitted));
        }
    };
    html! {
        <div class="w-seek">
            <input type="text" id={dialog::SEARCH} data-testid={test_id} autocomplete="off" spellcheck="false"
                value={query.to_owned()} placeholder={label} aria-label={label} {oninput} {onkeydown} />
        </div>
    }
}
