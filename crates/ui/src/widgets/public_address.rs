//! The warning that other people can't open a link, with the form that sets the public address.

use ha_lab_text::Lang;
use ha_lab_text::export::public_address::{self as text, AddressError, Reach};
use ha_lab_view::export::public_address;
use yew::{Callback, Html, InputEvent, Properties, SubmitEvent, component, html, use_state};

use crate::browser;
use crate::core::{Effect, Lab};
use crate::widgets::form::input_value;
use crate::widgets::styles::{Styles, class_list};

const STYLES: &str = include_str!("../../../../assets/styles/public-address.css");

/// Renders the warning and the form. Put it next to any link or QR code that starts with [`browser::public_url`].
///
/// It is empty if the page itself is public.
pub fn view(lab: &Lab, effects: &Callback<Effect>) -> Html {
    let is_set = browser::public_url() != browser::page_url();
    let (address, is_editable) = (browser::public_url(), !lab.is_embedded());
    html! {
        if is_set || public_address::reach(&address) != Reach::Everyone {
            <PublicAddress lang={lab.lang()} {address} {is_set} {is_editable} effects={effects.clone()} />
        }
    }
}

/// Whether links that start with [`browser::public_url`] work on other computers.
pub fn is_reachable() -> bool {
    !matches!(public_address::reach(&browser::public_url()), Reach::File | Reach::ThisComputer)
}

#[derive(Properties, PartialEq)]
struct Props {
    lang: Lang,
    address: String,
    /// Whether the user has set the address.
    is_set: bool,
    is_editable: bool,
    effects: Callback<Effect>,
}

#[component]
fn PublicAddress(Props { lang, address, is_set, is_editable, effects }: &Props) -> Html {
    let t = text::texts(*lang);
    let typed = use_state(|| if *is_set { address.clone() } else { String::new() });
    let error = use_state(|| None::<AddressError>);
    let oninput = {
        let typed = typed.clone();
        move |event: InputEvent| typed.set(input_value(&event))
    };
    let onsubmit = {
        let (typed, error, effects) = (typed.clone(), error.clone(), effects.clone());
        move |event: SubmitEvent| {
            event.prevent_default();
            let read = if typed.trim().is_empty() { Ok(String::new()) } else { public_address::read(&typed) };
            error.set(read.as_ref().err().copied());
            if let Ok(address) = read {
                effects.emit(Effect::Store(browser::PUBLIC_ADDRESS, address));
            }
        }
    };
    html! {
        <div class={class_list(&[("public-address", true), ("unreachable", !is_reachable())])} data-testid="public-address">
            <Styles css={STYLES} />
            <p role="status">{ text::reach(*lang, public_address::reach(address), address) }</p>
            if *is_editable {
                <details>
                    <summary data-testid="public-address-open">{ if *is_set { t.change } else { t.set } }</summary>
                    <form {onsubmit}>
                        <label for="public-address">{ t.label }</label>
                        <input id="public-address" type="text" inputmode="url" data-testid="public-address-field"
                            value={(*typed).clone()} {oninput} placeholder="https://example.org/ha-lab/"
                            aria-invalid={error.map(|_| "true")} />
                        <button data-testid="public-address-save">{ t.save }</button>
                        if let Some(error) = *error { <p class="wrong" role="alert">{ text::error(*lang, error) }</p> }
                        <p class="fine">{ t.help }</p>
                    </form>
                </details>
            }
        </div>
    }
}
