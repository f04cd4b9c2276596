//! Copies the presenter's dialog, glossary card, calculator, Why? or Settings to the audience window.
//!
//! Their state belongs to other features, so the presenter window sends what it has rendered, and not that state.

use ha_lab_view::lesson::{Mirror, MirrorKind, MirrorToken};
use wasm_bindgen::JsCast as _;
use web_sys::{Element, HtmlInputElement, HtmlTextAreaElement, Node};
use yew::virtual_dom::{AttributeOrProperty, VTag};
use yew::{Html, html};

use crate::browser;
use crate::core::{Dialog, Lab, Page, Tab};
use crate::widgets::charts::CHART_STYLE;
use crate::widgets::fields;
use crate::widgets::styles::Styles;

/// The style sheets of what can be mirrored, apart from those that the audience window always has.
const SHEETS: [&str; 6] = [
    CHART_STYLE,
    fields::STYLES,
    include_str!("../../../../../../assets/styles/advice.css"),
    include_str!("../../../../../../assets/styles/panel.css"),
    include_str!("../../../../../../assets/styles/share.css"),
    include_str!("../../../../../../assets/styles/why.css"),
];
const MAX_TOKENS: usize = 20_000;
/// The attribute that holds how far an element is scrolled, in thousandths.
const SCROLL: &str = "data-scroll";

/// Copies the topmost thing that the presenter has open.
pub fn capture(lab: &Lab) -> Option<Mirror> {
    let (kind, selector) = match lab.dialog() {
        // These have the notes and the answers, or only lead elsewhere.
        Some(Dialog::SendLesson | Dialog::Course | Dialog::Scenarios | Dialog::Help | Dialog::About) => {
            return None;
        }
        _ if lab.popover() => (MirrorKind::Dialog, "#word"),
        Some(_) => (MirrorKind::Dialog, "#dialog"),
        None if lab.page() != Page::Lab => (MirrorKind::Page, ".on-numbers"),
        None if lab.shows(Tab::Why) => (MirrorKind::Tab, "#tab-why-body"),
        None if lab.shows(Tab::Settings) => (MirrorKind::Tab, "#tab-settings-body"),
        None => (MirrorKind::Model, ".l-model"),
    };
    let root = browser::document().query_selector(selector).ok()??;
    let mut tokens = Vec::new();
    copy(&root, &mut tokens);
    if let (MirrorKind::Page, Some(MirrorToken::Open(_, attributes))) = (kind, tokens.first_mut()) {
        attributes.extend(scroll_position(&browser::document().document_element()?));
    }
    Some(Mirror::new(kind, tokens))
}

fn copy(node: &Node, tokens: &mut Vec<MirrorToken>) {
    let Some(element) = node.dyn_ref::<Element>() else {
        return tokens.extend(node.node_value().filter(|text| !text.is_empty()).map(MirrorToken::Text));
    };
    if tokens.len() > MAX_TOKENS {
        return;
    }
    let names = element.get_attribute_names().iter().filter_map(|name| name.as_string()).collect::<Vec<_>>();
    let mut attributes: Vec<_> =
        names.into_iter().filter_map(|name| element.get_attribute(&name).map(|value| (name, value))).collect();
    attributes.extend(scroll_position(element));
    // What the user has typed or chosen is in properties, and not in attributes.
    let (tag, typed) = match (element.local_name(), element.dyn_ref::<HtmlInputElement>()) {
        (_, Some(input)) if matches!(input.type_().as_str(), "checkbox" | "radio") => {
            (None, Some(if input.checked() { "✓" } else { "–" }.to_owned()))
        }
        (_, Some(input)) if input.type_() == "range" => return,
        (_, Some(input)) => (None, Some(input.value())),
        (tag, _) if tag == "textarea" => (None, element.dyn_ref().map(HtmlTextAreaElement::value)),
        (tag, _) if tag == "select" => {
            (None, element.query_selector(":checked").ok().flatten().and_then(|option| option.text_content()))
        }
        (tag, _) => (Some(tag), None),
    };
    if let Some(tag) = tag {
        tokens.push(MirrorToken::Open(tag, attributes));
        let children = std::iter::successors(node.first_child(), Node::next_sibling);
        children.for_each(|child| copy(&child, tokens));
    } else {
        tokens.push(MirrorToken::Open("span".to_owned(), vec![("class".to_owned(), "h-value".to_owned())]));
        tokens.extend(typed.map(MirrorToken::Text));
    }
    tokens.push(MirrorToken::Close);
}

fn scroll_position(element: &Element) -> Option<(String, String)> {
    let range = Some(element.scroll_height() - element.client_height()).filter(|range| *range > 0)?;
    Some((SCROLL.to_owned(), (i64::from(element.scroll_top()) * 1_000 / i64::from(range)).to_string()))
}

/// Scrolls an element and its descendants like their originals.
pub fn follow_scrolling(element: &Element) {
    if let Some(permille) = element.get_attribute(SCROLL).and_then(|value| value.parse::<i32>().ok()) {
        element.set_scroll_top((element.scroll_height() - element.client_height()).saturating_mul(permille) / 1_000);
    }
    std::iter::successors(element.first_element_child(), Element::next_element_sibling)
        .for_each(|child| follow_scrolling(&child));
}

/// Renders a mirror. It takes no input.
pub fn view(mirror: &Mirror) -> Html {
    let class = match mirror.kind {
        MirrorKind::Page => "h-mirror h-page",
        MirrorKind::Model => "h-mirror h-model",
        MirrorKind::Tab => "h-mirror h-tab",
        MirrorKind::Dialog => "h-mirror h-dialog",
    };
    let mut open = vec![VTag::new("div")];
    for token in &mirror.tokens {
        let child = match token {
            MirrorToken::Open(tag, attributes) => {
                open.push(element(tag, attributes));
                continue;
            }
            MirrorToken::Text(text) => Html::from(text.clone()),
            _ if open.len() > 1 => open.pop().map_or_default(Html::from),
            MirrorToken::Close => continue,
        };
        if let Some(parent) = open.last_mut() {
            parent.add_child(child);
        }
    }
    html! {
        <div {class} id="mirror" data-testid="mirror">
            { for SHEETS.map(|css| html! { <Styles {css} /> }) }
            { open.swap_remove(0) }
        </div>
    }
}

/// Creates an element that can neither run code nor load anything.
fn element(tag: &str, attributes: &[(String, String)]) -> VTag {
    const ACTIVE: [&str; 9] = ["script", "iframe", "object", "embed", "link", "style", "meta", "base", "form"];
    let is_name = |name: &str| {
        name.starts_with(|c: char| c.is_ascii_alphabetic())
            && name.chars().all(|c| c.is_ascii_alphanumeric() || c == '-')
    };
    let is_passive = is_name(tag) && !ACTIVE.iter().any(|active| tag.eq_ignore_ascii_case(active));
    let mut element = VTag::new(if is_passive { tag.to_owned() } else { "div".to_owned() });
    for (name, value) in attributes {
        let lower = name.to_ascii_lowercase();
        // The audience window has its own dialog and stage.
        let is_taken = lower == "id" && matches!(value.as_str(), "dialog" | "stage" | "picture");
        if is_name(name) && !is_taken && !lower.starts_with("on") && !matches!(lower.as_str(), "href" | "src") {
            element
                .attributes
                .get_mut_index_map()
                .insert(name.clone().into(), AttributeOrProperty::Attribute(value.clone().into()));
        }
    }
    element
}
