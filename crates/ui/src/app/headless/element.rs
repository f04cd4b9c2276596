//! Reading the virtual DOM. Yew components, such as the event log, are not rendered and count as empty.

use std::rc::Rc;

use yew::virtual_dom::{VNode, VTag};

use crate::browser::fake;

/// An element, as it was when the page was rendered.
#[derive(Clone)]
pub struct Element(Rc<VTag>);

impl Element {
    /// Returns an element around this content.
    pub(super) fn around(content: VNode) -> Self {
        let mut tag = VTag::new("body");
        tag.add_child(content);
        Self(Rc::new(tag))
    }

    pub fn tag(&self) -> &str {
        self.0.tag()
    }

    pub fn attribute(&self, name: &str) -> Option<&str> {
        self.0.attributes.iter().find_map(|(key, value)| (key == name).then_some(value))
    }

    pub fn has_class(&self, name: &str) -> bool {
        self.attribute("class").is_some_and(|classes| classes.split(' ').any(|class| class == name))
    }

    /// Returns the value of a text field.
    pub fn value(&self) -> &str {
        self.0.value().map_or("", |value| value)
    }

    /// Returns all text inside the element, with ordinary spaces for non-breaking ones.
    pub fn text(&self) -> String {
        let mut text = String::new();
        self.visit(&mut |node| {
            if let VNode::VText(node) = node {
                text.push_str(&node.text);
            }
        });
        text.replace('\u{a0}', " ")
    }

    /// Returns the text and the values of all attributes inside the element.
    pub fn markup(&self) -> String {
        let elements = self.all(|_| true);
        let values = elements.iter().flat_map(|element| element.0.attributes.iter().map(|(_, value)| value));
        values.chain([&*self.text()]).collect::<Vec<_>>().join(" ")
    }

    /// Returns the elements inside this one that match, in document order.
    pub fn all(&self, is_match: impl Fn(&Self) -> bool) -> Vec<Self> {
        let mut found = Vec::new();
        self.visit(&mut |node| {
            if let VNode::VTag(tag) = node {
                found.extend(Some(Self(Rc::clone(tag))).filter(&is_match));
            }
        });
        found
    }

    /// Returns the elements that are directly inside this one.
    pub fn children(&self) -> Vec<Self> {
        let nested: Vec<_> = self.all(|_| true).iter().flat_map(|element| element.all(|_| true)).collect();
        self.all(|it| !nested.iter().any(|other| Rc::ptr_eq(&it.0, &other.0)))
    }

    /// Returns the first element with this `data-testid` or `id`.
    pub fn find(&self, id: &str) -> Option<Self> {
        ["data-testid", "id"].iter().find_map(|name| self.all(|it| it.attribute(name) == Some(id)).into_iter().next())
    }

    /// Like [`Self::find`], but the element must exist.
    #[track_caller]
    pub fn get(&self, id: &str) -> Self {
        let Some(element) = self.find(id) else { panic!("there is no '{id}' in: {}", self.text()) };
        element
    }

    /// Returns the first element with this tag.
    #[track_caller]
    pub fn first(&self, tag: &str) -> Self {
        self.all(|it| it.tag() == tag).into_iter().next().expect("an element with this tag")
    }

    /// Calls the element's click handler. The rest of its page must have been dropped.
    #[track_caller]
    pub(super) fn click(self) {
        let text = self.text();
        assert!(self.attribute("disabled").is_none(), "'{text}' is disabled");
        let mut tag = Rc::unwrap_or_clone(self.0);
        drop(tag.children_mut().map(std::mem::take));
        assert_eq!(fake::click(tag), 1, "'{text}' needs one handler from `widgets::button::on`");
    }

    fn visit(&self, visitor: &mut impl FnMut(&VNode)) {
        fn walk(node: &VNode, visitor: &mut impl FnMut(&VNode)) {
            visitor(node);
            match node {
                VNode::VTag(tag) => tag.children().into_iter().for_each(|child| walk(child, visitor)),
                VNode::VList(list) => list.iter().for_each(|child| walk(child, visitor)),
                _ => {}
            }
        }
        self.0.children().into_iter().for_each(|child| walk(child, visitor));
    }
}
