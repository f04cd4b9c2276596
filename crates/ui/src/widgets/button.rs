//! Buttons.

use yew::{AttrValue, Callback, Html, MouseEvent, html};

use crate::core::{Effect, Fold, Lab, Why, builtin_index, builtin_scenarios};
use crate::widgets::icons::Icon;
use crate::widgets::text::localized;

/// A button with an icon, a text, or both.
#[derive(Default)]
pub struct Button<'a> {
    /// The `data-testid`.
    pub test_id: String,
    pub class: &'static str,
    pub icon: Option<Icon>,
    pub text: &'a str,
    /// The tooltip. It is also the accessible name if it contains the text.
    pub title: &'a str,
    pub disabled: bool,
    /// The state of a toggle button, or `None` for an ordinary button.
    pub pressed: Option<bool>,
}

impl Button<'_> {
    /// Renders the button, which sends `msg` to `callback` when it is clicked.
    pub fn html<M: Clone + 'static>(self, callback: &Callback<M>, msg: M) -> Html {
        self.with_handler(on(callback, msg))
    }

    /// Like [`Self::html`], for a button that turns into its opposite. The second click of a double click is ignored.
    pub fn html_once<M: Clone + 'static>(self, callback: &Callback<M>, msg: M) -> Html {
        let onclick = on(callback, msg);
        self.with_handler(Callback::from(move |event: MouseEvent| {
            if event.detail() < 2 { onclick.emit(event) } else { event.stop_propagation() }
        }))
    }

    fn with_handler(self, onclick: Callback<MouseEvent>) -> Html {
        let title = (!self.title.is_empty()).then(|| AttrValue::from(self.title.to_owned()));
        // Voice control needs the visible text to be part of the accessible name.
        let name = title.clone().filter(|title| title.contains(self.text));
        let test_id = (!self.test_id.is_empty()).then(|| AttrValue::from(self.test_id));
        let pressed = self.pressed.map(|pressed| if pressed { "true" } else { "false" });
        html! {
            <button type="button" class={self.class} data-testid={test_id} aria-label={name} title={title}
                aria-pressed={pressed} disabled={self.disabled} {onclick}>
                { self.icon.map(Icon::html) }
                { self.text }
            </button>
        }
    }
}

/// Returns a click handler that sends `msg` to `callback`, and keeps the click from reaching the elements around.
pub fn on<M: Clone + 'static>(callback: &Callback<M>, msg: M) -> Callback<MouseEvent> {
    let callback = callback.clone();
    let send = move || callback.emit(msg.clone());
    #[cfg(test)]
    let send = crate::browser::fake::clickable(send);
    Callback::from(move |event: MouseEvent| {
        event.stop_propagation();
        send();
    })
}

/// Returns a button that shows or hides a part of a tab.
pub fn fold_button(lab: &Lab, effects: &Callback<Effect>, test_id: &'static str, fold: Fold, label: Html) -> Html {
    let is_unfolded = lab.is_unfolded(fold);
    html! {
        <button type="button" class="quiet unfold" data-testid={test_id} aria-expanded={is_unfolded.to_string()}
            onclick={on(effects, Effect::Unfold(fold, !is_unfolded))}>
            { if is_unfolded { Icon::Down } else { Icon::Right }.sized(12) }{ label }
        </button>
    }
}

/// Returns a "Why?" button.
pub fn why_button(lab: &Lab, effects: &Callback<Effect>, test_id: &str, why: Why) -> Html {
    let text = ha_lab_text::analysis::why::why(lab.lang());
    Button { class: "text", test_id: test_id.to_owned(), text, ..Button::default() }.html(effects, Effect::Why(why))
}

/// Returns a button that starts a built-in scenario.
pub fn scenario_button(lab: &Lab, name: &str, effects: &Callback<Effect>) -> Html {
    let Some(index) = builtin_index(name) else { return html! {} };
    let title = localized(lab.lang(), &builtin_scenarios()[index].title).to_owned();
    html! {
        <button type="button" class="w-watch" data-verbatim="" data-testid={format!("watch-{name}")} title={lab.lang().guide().watch}
            onclick={on(effects, Effect::LoadBuiltin(index))}>{ Icon::Play.sized(12) }{ title }</button>
    }
}
