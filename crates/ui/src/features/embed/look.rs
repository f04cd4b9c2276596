//! The background, the accent and the font of the embedding page.

use wasm_bindgen::JsCast;
use web_sys::HtmlElement;

use crate::browser;

/// Each field, a property that it sets, and that property's value.
const PROPERTIES: [(&str, &str, &str); 9] = [
    ("background", "--bg", "$"),
    ("background", "--surface", "color-mix(in srgb, $ 94%, #fff)"),
    ("background", "--sunken", "color-mix(in srgb, $ 94%, #888)"),
    ("background", "--line", "color-mix(in srgb, $ 75%, #888)"),
    ("accent", "--accent", "$"),
    ("accent", "--accent-soft", "color-mix(in srgb, $ 12%, var(--surface))"),
    ("accent", "--accent-line", "color-mix(in srgb, $ 40%, var(--surface))"),
    ("accent", "--on-accent", "lch(from $ calc((55 - l) * 100) 0 0)"),
    ("font", "--font", "$, sans-serif"),
];

/// Applies the fields that are present. An empty one restores the lab's own look.
pub fn apply(field: &dyn Fn(&str) -> Option<String>) {
    for (name, property, template) in PROPERTIES {
        if let Some(value) = field(name).filter(|value| is_plain(value))
            && let Some(Ok(root)) = browser::document().document_element().map(JsCast::dyn_into::<HtmlElement>)
        {
            let _ = root
                .style()
                .set_property(property, &if value.is_empty() { value } else { template.replace('$', &value) });
        }
    }
}

/// Whether a value can't load an image, because its only functions are those of colours.
fn is_plain(value: &str) -> bool {
    let is_colour = |before: &str| {
        ["rgb", "rgba", "hsl", "hsla", "hwb", "lab", "lch", "color", "mix", "dark"]
            .iter()
            .any(|name| before.ends_with(name))
    };
    value.rsplit('(').skip(1).all(is_colour)
}
