//! Reading and synchronizing form controls.

use wasm_bindgen::JsCast as _;
use web_sys::{HtmlInputElement, HtmlSelectElement};
use yew::{Event, InputEvent};

use crate::browser;

/// Returns the text of the event's input field.
pub fn input_value(event: &InputEvent) -> String {
    let input = event.target().and_then(|target| target.dyn_into::<HtmlInputElement>().ok());
    input.map_or_else(String::new, |input| input.value())
}

/// Returns the selected index of the event's `<select>`.
pub fn selected_index(event: &Event) -> usize {
    let select = event.target().and_then(|target| target.dyn_into::<HtmlSelectElement>().ok());
    select.map_or(0, |select| select.selected_index().unsigned_abs() as usize)
}

/// Sets each `<select>` to its `data-index`. Browsers ignore the `selected` attribute after the user has changed the selection.
pub fn sync_selects() {
    let Ok(selects) = browser::document().query_selector_all("select[data-index]") else { return };
    for index in 0..selects.length() {
        let select = selects.get(index).and_then(|node| node.dyn_into::<web_sys::HtmlSelectElement>().ok());
        let wanted = select.as_ref().and_then(|select| select.get_attribute("data-index")?.parse().ok());
        if let (Some(select), Some(wanted)) = (select, wanted)
            && select.selected_index() != wanted
        {
            select.set_selected_index(wanted);
        }
    }
}
