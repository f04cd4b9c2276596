//! Rewords what a feature renders in the vocabulary of the scenario's product and author.
//!
//! It changes text nodes and the attributes that people read or hear. It leaves out code, the values of inputs, the insides of
//! components, and every element with the attribute `data-verbatim`, which marks text that a user wrote.

use std::borrow::Cow;
use std::rc::Rc;

use yew::Html;
use yew::virtual_dom::{VList, VNode, VTag};

use super::Lab;

const VERBATIM: &str = "data-verbatim";
const READ_ATTRIBUTES: [&str; 4] = ["title", "aria-label", "aria-valuetext", "placeholder"];

/// Rewords a feature's content unless it is verbatim, and marks it so that a feature that includes it leaves it alone.
pub(super) fn finish(html: &mut Html, lab: &Lab, is_verbatim: bool) {
    if !is_verbatim {
        reword(html, lab);
    }
    seal(html);
}

impl Lab {
    /// Rewords a part of a verbatim feature's content that the lab itself has written.
    pub fn reworded(&self, mut html: Html) -> Html {
        reword(&mut html, self);
        html
    }
}

fn seal(html: &mut Html) {
    match html {
        VNode::VTag(tag) => Rc::make_mut(tag).add_attribute(VERBATIM, ""),
        VNode::VList(list) => Rc::make_mut(list).iter_mut().for_each(seal),
        _ => {}
    }
}

fn reword(html: &mut Html, lab: &Lab) {
    let changed = |text: &str| match lab.names.reword(lab.lang, text) {
        Cow::Owned(text) => Some(text),
        Cow::Borrowed(_) => None,
    };
    match html {
        VNode::VText(node) => {
            if let Some(text) = changed(&node.text) {
                node.text = text.into();
            }
        }
        // Links to the glossary split a sentence, but an article or a space depends on the word after it.
        VNode::VList(list) if has_glossary_links(list) => {
            if let (Some(text), Some(links)) = (changed(&text_of(html)), &lab.terms) {
                *html = (links.render)(lab, &text);
            }
        }
        VNode::VList(list) => Rc::make_mut(list).iter_mut().for_each(|child| reword(child, lab)),
        VNode::VTag(tag) if !matches!(tag.tag(), "code" | "pre" | "style") && attribute(tag, VERBATIM).is_none() => {
            let tag = Rc::make_mut(tag);
            for name in READ_ATTRIBUTES {
                if let Some(text) = attribute(tag, name).and_then(changed) {
                    tag.add_attribute(name, text);
                }
            }
            if let Some(children) = tag.children_mut() {
                reword(children, lab);
            }
        }
        _ => {}
    }
}

fn attribute<'a>(tag: &'a VTag, name: &str) -> Option<&'a str> {
    tag.attributes.iter().find_map(|(key, value)| (key == name).then_some(value))
}

fn has_glossary_links(list: &VList) -> bool {
    list.iter().any(|child| matches!(child, VNode::VTag(tag) if attribute(tag, "class") == Some("term")))
}

fn text_of(html: &Html) -> String {
    match html {
        VNode::VText(node) => node.text.to_string(),
        VNode::VList(list) => list.iter().map(text_of).collect(),
        VNode::VTag(tag) => tag.children().map_or_default(text_of),
        _ => String::new(),
    }
}
