//! Writes a tree as its template, and the code that gives the values for its holes.

use proc_macro2::{Ident, Span, TokenStream, TokenTree};
use quote::quote;

use crate::parse::{Attribute, Node};

/// Ends each field of a template: ASCII's unit separator.
const END: &str = "\u{1f}";

/// Attributes that are there or not, whatever their value (HTML Living Standard, index of attributes).
const BOOLEAN: [&str; 11] = [
    "autofocus",
    "checked",
    "disabled",
    "hidden",
    "inert",
    "multiple",
    "novalidate",
    "open",
    "readonly",
    "required",
    "selected",
];

/// The expression for all that stands in a macro.
pub fn root(node: &Node) -> TokenStream {
    let mut template = Template::default();
    template.node(node);
    template.filled()
}

/// The expression for a list of nodes.
pub fn fragment(nodes: &[Node]) -> TokenStream {
    if nodes.is_empty() {
        return quote!(crate::ui::template::nothing());
    }
    let mut template = Template::default();
    template.element("", &[], nodes);
    template.filled()
}

#[derive(Default)]
struct Template {
    /// Literals, for `concat!`: the compiler knows their escapes.
    pieces: Vec<TokenStream>,
    /// One method call for each hole.
    values: Vec<TokenStream>,
}

impl Template {
    fn node(&mut self, node: &Node) {
        match node {
            Node::Element { name, attributes, children } => self.element(name, attributes, children),
            Node::Component(tag) => self.hole(".", quote!(content(::yew::html! { #tag }))),
            Node::Value(text) if is_literal(text) => self.text("'", text),
            Node::Value(value) => self.hole(".", quote!(content(#value))),
            Node::Each(values) => self.hole(".", quote!(each(#values))),
            Node::If(branches) => {
                let branches = branches.iter().map(|(words, nodes)| {
                    let branch = fragment(nodes);
                    quote!(#words { #branch })
                });
                self.hole(".", quote!(content(#(#branches)*)));
            }
        }
    }

    fn element(&mut self, name: &str, attributes: &[Attribute], children: &[Node]) {
        self.field(&format!("<{name}"));
        for attribute in attributes {
            self.attribute(attribute);
        }
        for child in children {
            self.node(child);
        }
        self.field("/");
    }

    fn attribute(&mut self, Attribute { name, span, value }: &Attribute) {
        let is_boolean = BOOLEAN.contains(&name.as_str());
        if name == "key" {
            self.hole("#", quote!(key(#value)));
        } else if name.starts_with("on") {
            let event = Ident::new(name, *span);
            self.hole("!", quote!(listener(::yew::html::#event::Wrapper::__macro_new(#value))));
        } else if is_boolean && value.to_string() == "true" {
            self.field(&format!("={name}="));
        } else if is_boolean {
            self.hole(&format!("?{name}"), quote!(flag(#value)));
        } else if is_literal(value) {
            self.text(&format!("={name}="), value);
        } else {
            self.hole(&format!("?{name}"), quote!(attribute(#value)));
        }
    }

    fn field(&mut self, field: &str) {
        self.pieces.push(quote!(#field, #END));
    }

    fn text(&mut self, before: &str, literal: &TokenStream) {
        self.pieces.push(quote!(#before, #literal, #END));
    }

    fn hole(&mut self, field: &str, call: TokenStream) {
        self.field(field);
        self.values.push(call);
    }

    fn filled(self) -> TokenStream {
        let Self { pieces, values } = self;
        // No name in the values can mean this one.
        let holes = Ident::new("holes", Span::mixed_site());
        quote!({
            let #holes = &mut crate::ui::template::Holes::new();
            #(#holes.#values;)*
            #holes.fill(concat!(#(#pieces),*))
        })
    }
}

fn is_literal(value: &TokenStream) -> bool {
    matches!(value.clone().into_iter().collect::<Vec<_>>().as_slice(), [TokenTree::Literal(_)])
}
