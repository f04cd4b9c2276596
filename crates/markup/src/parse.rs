//! Reads markup into a tree.

use std::collections::VecDeque;

use proc_macro2::{Delimiter, Span, TokenStream, TokenTree};

use crate::Mistake;

/// A piece of markup.
pub enum Node {
    /// A fragment is one without a name.
    Element { name: String, attributes: Vec<Attribute>, children: Vec<Node> },
    /// All of its tag.
    Component(TokenStream),
    /// `{ value }`.
    Value(TokenStream),
    /// `{ for values }`.
    Each(TokenStream),
    /// Each branch behind its words: `if …`, `else if …`, and always an `else`.
    If(Vec<(TokenStream, Vec<Node>)>),
}

/// `name="text"`, `name={value}` or `{name}`.
pub struct Attribute {
    pub name: String,
    pub span: Span,
    pub value: TokenStream,
}

/// All that stands in a macro or a branch.
pub fn nodes(input: TokenStream) -> Result<Vec<Node>, Mistake> {
    let mut tokens = Tokens(input.into_iter().collect());
    let nodes = tokens.children()?;
    match tokens.closing_tag()? {
        Some((name, span)) => Err(Mistake(span, format!("</{name}> closes nothing"))),
        None => Ok(nodes),
    }
}

/// What is still to be read.
struct Tokens(VecDeque<TokenTree>);

impl Tokens {
    /// Up to a closing tag, or the end.
    fn children(&mut self) -> Result<Vec<Node>, Mistake> {
        let mut nodes = Vec::new();
        while !(self.0.is_empty() || self.is(0, '<') && self.is(1, '/')) {
            nodes.push(self.node()?);
        }
        Ok(nodes)
    }

    fn node(&mut self) -> Result<Node, Mistake> {
        if self.is(0, '<') {
            return self.element();
        }
        if self.is_word("if") {
            return self.branches();
        }
        let inside = self.braces().ok_or_else(|| self.mistake("text stands in braces and quotes: { \"text\" }"))?;
        let mut inside = Self(inside.into_iter().collect());
        if inside.is_word("for") {
            inside.0.pop_front();
            return Ok(Node::Each(inside.0.into_iter().collect()));
        }
        Ok(Node::Value(inside.0.into_iter().collect()))
    }

    fn element(&mut self) -> Result<Node, Mistake> {
        if self.0.get(1).is_some_and(|name| name.to_string().starts_with(char::is_uppercase)) {
            let end = (0..self.0.len()).find(|place| self.is(*place, '>')).filter(|end| self.is(end - 1, '/'));
            let end = end.ok_or_else(|| self.mistake("a component ends with />"))?;
            return Ok(Node::Component(self.0.drain(..=end).collect()));
        }
        let span = self.span();
        self.expect('<')?;
        let name = self.name();
        let mut attributes: Vec<Attribute> = Vec::new();
        while !self.is(0, '/') && !self.is(0, '>') {
            let attribute = self.attribute()?;
            if attributes.iter().any(|earlier| earlier.name == attribute.name) {
                return Err(Mistake(attribute.span, format!("{} is there twice", attribute.name)));
            }
            attributes.push(attribute);
        }
        let is_empty = self.take('/');
        self.expect('>')?;
        if is_empty {
            return Ok(Node::Element { name, attributes, children: Vec::new() });
        }
        let children = self.children()?;
        match self.closing_tag()? {
            Some((closed, _)) if closed == name => Ok(Node::Element { name, attributes, children }),
            Some((closed, span)) => Err(Mistake(span, format!("<{name}> is closed by </{closed}>"))),
            None => Err(Mistake(span, format!("<{name}> is never closed"))),
        }
    }

    fn closing_tag(&mut self) -> Result<Option<(String, Span)>, Mistake> {
        let span = self.span();
        if !(self.take('<') && self.take('/')) {
            return Ok(None);
        }
        let name = self.name();
        self.expect('>')?;
        Ok(Some((name, span)))
    }

    fn attribute(&mut self) -> Result<Attribute, Mistake> {
        let span = self.span();
        if let Some(value) = self.braces() {
            return Ok(Attribute { name: value.to_string(), span, value });
        }
        let name = self.name();
        if name.is_empty() {
            return Err(self.mistake("an attribute or > should stand here"));
        }
        let value = self.take('=').then(|| self.braces().or_else(|| self.0.pop_front().map(Into::into))).flatten();
        let value = value.ok_or_else(|| Mistake(span, format!("{name} needs a value: {name}={{…}}")))?;
        Ok(Attribute { name, span, value })
    }

    fn branches(&mut self) -> Result<Node, Mistake> {
        let mut branches = Vec::new();
        loop {
            // Braces before `=` or `|` belong to a pattern.
            let is_branch =
                |place: &usize| is_braces(&self.0[*place]) && !self.is(place + 1, '=') && !self.is(place + 1, '|');
            let end = (0..self.0.len()).find(is_branch).ok_or_else(|| self.mistake("a branch stands in braces"))?;
            let is_last = self.is_word("else") && end == 1;
            let words = self.0.drain(..end).collect();
            branches.push((words, nodes(self.braces().unwrap_or_default())?));
            if is_last {
                return Ok(Node::If(branches));
            }
            if !self.is_word("else") {
                branches.push((quote::quote!(else), Vec::new()));
                return Ok(Node::If(branches));
            }
        }
    }

    /// With its dashes; empty if none stands here.
    fn name(&mut self) -> String {
        let mut name = String::new();
        while let Some(TokenTree::Ident(word)) = self.0.front() {
            name += &word.to_string();
            self.0.pop_front();
            if !self.take('-') {
                break;
            }
            name.push('-');
        }
        name
    }

    /// What stands in them, if they come next.
    fn braces(&mut self) -> Option<TokenStream> {
        match self.0.pop_front_if(|next| is_braces(next))? {
            TokenTree::Group(group) => Some(group.stream()),
            _ => None,
        }
    }

    fn is(&self, place: usize, sign: char) -> bool {
        matches!(self.0.get(place), Some(TokenTree::Punct(punct)) if punct.as_char() == sign)
    }

    fn is_word(&self, word: &str) -> bool {
        matches!(self.0.front(), Some(TokenTree::Ident(next)) if next == word)
    }

    fn take(&mut self, sign: char) -> bool {
        self.is(0, sign) && self.0.pop_front().is_some()
    }

    fn expect(&mut self, sign: char) -> Result<(), Mistake> {
        if self.take(sign) { Ok(()) } else { Err(self.mistake(&format!("{sign} should stand here"))) }
    }

    fn span(&self) -> Span {
        self.0.front().map_or_else(Span::call_site, TokenTree::span)
    }

    fn mistake(&self, what: &str) -> Mistake {
        Mistake(self.span(), what.to_owned())
    }
}

fn is_braces(token: &TokenTree) -> bool {
    matches!(token, TokenTree::Group(group) if group.delimiter() == Delimiter::Brace)
}
