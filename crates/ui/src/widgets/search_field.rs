//! The field of the search, at the top of a dialog.

use yew::{Callback, Html, InputEvent, html};

use super::dialog;
use super::form::input_value;
use crate::core::Lab;

pub fn view(lab: &Lab, test_id: &'static str, query: &str, on_search: Callback<String>) -> Html {
    let label = ha_lab_text::search::texts(lab.lang()).placeholder;
    let oninput = move |event: InputEvent| on_search.emit(input_value(&event));
    html! {
        <div class="w-seek">
            <input type="text" id={dialog::SEARCH} data-testid={test_id} autocomplete="off" spellcheck="false"
                value={query.to_owned()} placeholder={label} aria-label={label} {oninput} />
        </div>
    }
}
