//! `MathML` that lessons and the calculator share.

use yew::{Html, html};

/// Renders a name in a formula, in italics if it is one Latin or Greek letter.
///
/// Left to itself, a browser would replace that letter with a mathematical italic character, which few fonts have.
pub fn identifier(name: &str) -> Html {
    let is_variable = matches!(name.parse(), Ok('a'..='z' | 'A'..='Z' | 'α'..='ω' | 'Α'..='Ω'));
    html! { <mi mathvariant="normal" class={is_variable.then_some("variable")}>{ name.to_owned() }</mi> }
}
