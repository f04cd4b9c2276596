//! Renders a formula as `MathML`, like those of the calculator.

use ha_lab_view::lesson::tex::{self, MathNode};
use yew::{Html, html};

use crate::widgets::math::identifier;

/// Renders a formula, or its source if it isn't in the supported subset of TeX.
pub fn view(source: &str) -> Html {
    match tex::parse(source) {
        Ok(formula) => html! { <math>{ node(formula) }</math> },
        Err(_) => html! { <code>{ source.to_owned() }</code> },
    }
}

#[expect(clippy::ignored_unit_patterns, reason = "Yew's code for a dynamic tag has one")]
fn node(math: MathNode) -> Html {
    match math {
        MathNode::Token("mi", name) => identifier(&name),
        MathNode::Token(tag, text) => html! { <@{tag} stretchy={(tag == "mo").then_some("false")}>{ text }</@> },
        MathNode::Element(tag, children) => html! { <@{tag}>{ for children.into_iter().map(node) }</@> },
        MathNode::Fence(sign) => html! { <mo>{ sign }</mo> },
        MathNode::Stack(children) => html! { <mfrac linethickness="0">{ for children.into_iter().map(node) }</mfrac> },
    }
}
