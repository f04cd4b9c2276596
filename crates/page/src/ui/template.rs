//! Fills the templates that `html!` writes (`crates/markup`), and so makes Yew's nodes: the same that Yew's own macro makes.
//!
//! A template is a list of fields. Each begins with a sign:
//!
//! | field | what it is |
//! | --- | --- |
//! | `<name`, `/` | an element begins, and ends; a fragment has no name |
//! | `=name=value`, `'text` | an attribute and a text that never change |
//! | `?name`, `!`, `#`, `.` | holes: for an attribute, a listener, the key, and for content |
//!
//! Nothing in here is inlined: that it is compiled once is what it is for.

use std::cell::RefCell;
use std::rc::Rc;
use std::vec::Drain;

pub(crate) use ha_lab_markup::html;
use litemap::LiteMap;
use yew::html::IntoPropValue;
use yew::virtual_dom::{AttributeOrProperty, Attributes, Key, Listener, VList, VTag, VText};
use yew::{AttrValue, Html};

/// Ends each field.
const END: u8 = 0x1f;

thread_local! {
    /// Each template that was used, by where it stands. Yew compares attributes quickly if their names are the same list.
    static READ: RefCell<LiteMap<(usize, usize), &'static Node>> = const { RefCell::new(LiteMap::new()) };
}

/// A template, as it was read.
enum Node {
    Element(Element),
    Text(&'static str),
    Hole,
}

struct Element {
    name: &'static str,
    /// Of its attributes, but for those that Yew keeps as the state of a field.
    names: Vec<&'static str>,
    /// What stands in its tag.
    tag: Vec<InTag>,
    children: Vec<Node>,
}

enum InTag {
    /// With its value, unless that is a hole.
    Attribute(&'static str, Option<&'static str>),
    /// A hole whose value says what it is.
    Other,
}

enum Value {
    Attribute(Option<AttrValue>),
    Listener(Option<Rc<dyn Listener>>),
    Key(Key),
    One(Html),
    /// They stand among their neighbours, not in a list of their own.
    Many(Vec<Html>),
}

/// The values for the holes of one template, in order.
pub struct Holes(Vec<Value>);

/// What may stand between tags.
pub trait Content {
    /// As one node.
    fn node(self) -> Html;

    /// Puts it into the next hole.
    fn put(self, holes: &mut Holes)
    where
        Self: Sized,
    {
        holes.push(Value::One(self.node()));
    }
}

impl Holes {
    #[inline(never)]
    pub(super) fn new() -> Self {
        Self(Vec::with_capacity(8))
    }

    #[inline(never)]
    fn push(&mut self, value: Value) {
        self.0.push(value);
    }

    #[inline(never)]
    pub(super) fn attribute(&mut self, value: impl IntoPropValue<Option<AttrValue>>) {
        self.push(Value::Attribute(value.into_prop_value()));
    }

    #[inline(never)]
    pub(super) fn flag(&mut self, is_there: bool) {
        self.push(Value::Attribute(is_there.then_some(AttrValue::Static(""))));
    }

    #[inline(never)]
    pub(super) fn listener(&mut self, listener: Option<Rc<dyn Listener>>) {
        self.push(Value::Listener(listener));
    }

    #[inline(never)]
    pub(super) fn key(&mut self, key: impl Into<Key>) {
        self.push(Value::Key(key.into()));
    }

    #[inline(never)]
    pub(super) fn content(&mut self, content: impl Content) {
        content.put(self);
    }

    pub(super) fn each(&mut self, all: impl IntoIterator<Item: Content>) {
        self.many(&mut all.into_iter().map(Content::node));
    }

    #[inline(never)]
    fn many(&mut self, all: &mut dyn Iterator<Item = Html>) {
        self.push(Value::Many(all.collect()));
    }

    #[inline(never)]
    pub(super) fn fill(&mut self, template: &'static str) -> Html {
        let place = (template.as_ptr().addr(), template.len());
        let node = READ.with_borrow_mut(|read| {
            *read.entry(place).or_insert_with(|| Box::leak(Box::new(Node::read(&mut { template }))))
        });
        node.made(&mut self.0.drain(..))
    }
}

/// An empty fragment.
#[inline(never)]
pub(super) fn nothing() -> Html {
    Html::default()
}

impl Node {
    /// Takes one from the beginning of a template.
    fn read(rest: &mut &'static str) -> Self {
        let name = match field(rest) {
            (b'<', name) => name,
            (b'\'', text) => return Self::Text(text),
            _ => return Self::Hole,
        };
        let mut element = Element { name, names: Vec::new(), tag: Vec::new(), children: Vec::new() };
        while let [b'=' | b'?' | b'!' | b'#', ..] = rest.as_bytes() {
            let (name, value) = match field(rest) {
                (b'=', both) => cut(both, b'=').map_or((both, None), |(name, value)| (name, Some(value))),
                (b'?', name) => (name, None),
                _ => {
                    element.tag.push(InTag::Other);
                    continue;
                }
            };
            element.tag.push(InTag::Attribute(name, value));
            if !element.is_state(name) {
                element.names.push(name);
            }
        }
        while !rest.starts_with('/') {
            element.children.push(Self::read(rest));
        }
        field(rest);
        Self::Element(element)
    }

    fn made(&'static self, values: &mut Drain<Value>) -> Html {
        match self.value(values) {
            Value::One(node) => node,
            Value::Many(nodes) => VList::from(nodes).into(),
            _ => unreachable!("html! gives content for a hole between tags"),
        }
    }

    fn value(&'static self, values: &mut Drain<Value>) -> Value {
        match self {
            Self::Element(element) => Value::One(element.made(values)),
            Self::Text(text) => Value::One(VText::new(*text).into()),
            Self::Hole => values.next().expect("html! gives a value for each hole"),
        }
    }
}

impl Element {
    /// What is typed or ticked is no attribute: that would only say how the field began.
    fn is_state(&self, attribute: &str) -> bool {
        matches!((self.name, attribute), ("input", "value" | "checked") | ("textarea", "value"))
    }

    fn made(&'static self, values: &mut Drain<Value>) -> Html {
        let mut tag = VTag::new(self.name);
        let (mut attributes, mut listeners) = (Vec::with_capacity(self.names.len()), Vec::new());
        for item in &self.tag {
            let (name, fixed) = if let InTag::Attribute(name, fixed) = item { (*name, *fixed) } else { ("", None) };
            match fixed.map(|text| Value::Attribute(Some(text.into()))).or_else(|| values.next()) {
                Some(Value::Attribute(value)) if !self.is_state(name) => {
                    attributes.push(value.map(AttributeOrProperty::Attribute));
                }
                Some(Value::Attribute(value)) if name == "checked" => tag.set_checked(value.is_some()),
                Some(Value::Attribute(value)) => tag.set_value(value),
                Some(Value::Listener(listener)) => listeners.push(listener),
                Some(Value::Key(key)) => tag.key = Some(key),
                _ => unreachable!("html! gives no content for a hole in a tag"),
            }
        }
        let children = match self.children.as_slice() {
            _ if self.name.is_empty() => return VList::with_children(self.list(values), tag.key).into(),
            [] => None,
            [only] => Some(only.made(values)),
            _ => Some(VList::from(self.list(values)).into()),
        };
        if let (Some(children), Some(place)) = (children, tag.children_mut()) {
            *place = children;
        }
        tag.attributes = Attributes::Dynamic { keys: &self.names, values: attributes.into() };
        if !listeners.is_empty() {
            tag.set_listeners(listeners.into());
        }
        tag.into()
    }

    fn list(&'static self, values: &mut Drain<Value>) -> Vec<Html> {
        let mut list = Vec::with_capacity(self.children.len());
        for child in &self.children {
            match child.value(values) {
                Value::One(node) => list.push(node),
                Value::Many(mut nodes) => list.append(&mut nodes),
                _ => unreachable!("html! gives content for a hole between tags"),
            }
        }
        list
    }
}

/// Takes the next field: its sign, and what follows that.
fn field(rest: &mut &'static str) -> (u8, &'static str) {
    let field;
    (field, *rest) = cut(rest, END).expect("html! ends each field");
    (field.as_bytes()[0], &field[1..])
}

/// As `split_once`, without its searcher: the first visit would wait for that.
fn cut(text: &'static str, at: u8) -> Option<(&'static str, &'static str)> {
    let place = text.bytes().position(|byte| byte == at)?;
    Some((&text[..place], &text[place + 1..]))
}

impl Content for Html {
    fn node(self) -> Html {
        self
    }
}

impl Content for &str {
    fn node(self) -> Html {
        VText::new(Rc::<str>::from(self)).into()
    }
}

macro_rules! as_text {
    ($($kind:ty),*) => {$(
        impl Content for $kind {
            fn node(self) -> Html {
                self.to_string().as_str().node()
            }
        }
    )*};
}
as_text!(&&str, char, u8, u32, u64, usize);

impl Content for String {
    fn node(self) -> Html {
        self.as_str().node()
    }
}

impl Content for &String {
    fn node(self) -> Html {
        self.as_str().node()
    }
}

impl<T: Content> Content for Option<T> {
    fn node(self) -> Html {
        self.map_or_else(nothing, T::node)
    }

    fn put(self, holes: &mut Holes) {
        holes.push(self.map_or(Value::Many(Vec::new()), |one| Value::One(one.node())));
    }
}

impl Content for Vec<Html> {
    fn node(self) -> Html {
        VList::from(self).into()
    }

    fn put(self, holes: &mut Holes) {
        holes.push(Value::Many(self));
    }
}
