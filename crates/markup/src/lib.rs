//! `html!` with Yew's syntax and Yew's nodes, in a fraction of the code.
//!
//! Yew's own macro writes code for every element, attribute and text. This one writes what never changes as one string, the
//! template, and code only for the values in its holes. `ui/template.rs` of the page fills them in, and says how a template reads.
//!
//! It knows elements, fragments, `key`, listeners, `{ value }`, `{ for values }`, `if` and components without children.
//! Values are computed in the order in which they are written.

mod parse;
mod write;

use proc_macro2::{Span, TokenStream};

/// Markup as a `yew::Html`.
#[proc_macro]
pub fn html(input: proc_macro::TokenStream) -> proc_macro::TokenStream {
    expand(input.into())
        .unwrap_or_else(|Mistake(span, what)| quote::quote_spanned!(span=> compile_error!(#what)))
        .into()
}

/// Where the markup is wrong, and what would be right.
#[derive(Debug)]
struct Mistake(Span, String);

fn expand(input: TokenStream) -> Result<TokenStream, Mistake> {
    match parse::nodes(input)?.as_slice() {
        [] => Ok(write::fragment(&[])),
        [one] => Ok(write::root(one)),
        _ => Err(Mistake(Span::call_site(), "several nodes need <> and </> around them".into())),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn written(markup: &str) -> String {
        expand(markup.parse().unwrap()).unwrap().to_string().replace(' ', "")
    }

    /// With `|` between its fields.
    fn template(markup: &str) -> String {
        let code = written(markup);
        let pieces = code.split_once("concat!(").unwrap().1.split_once("))").unwrap().0;
        pieces.replace(r"\u{1f}", "|").replace(['"', ','], "")
    }

    #[test]
    fn what_never_changes_is_in_the_template_and_the_rest_is_a_hole() {
        let markup =
            r#"<p class="fine" data-testid={test} {onclick} hidden=true><b key={n}>{ "Hi" }</b>{ name }<br /></p>"#;
        assert_eq!(template(markup), "<p|=class=fine|?data-testid|!|=hidden=|<b|#|'Hi|/|.|<br|/|/|");
        let code = written(markup);
        let places = ["attribute(test)", "onclick::Wrapper::__macro_new(onclick)", "key(n)", "content(name)"]
            .map(|call| code.find(call).unwrap_or_else(|| panic!("no {call} in {code}")));
        assert!(places.is_sorted(), "{code}");
    }

    #[test]
    fn braces_in_a_pattern_are_not_the_branch() {
        let code = written("<p>if let A { a } | B { a } = x { { a } } else if y { <i /> }</p>");
        assert!(code.contains("ifletA{a}|B{a}=x{") && code.contains("elseify{"), "{code}");
    }

    #[test]
    fn components_are_left_to_yew() {
        assert!(written("<p><Log {rows} ask={ask} /></p>").contains("content(::yew::html!{<Log{rows}ask={ask}/>})"));
    }

    #[test]
    fn a_mistake_is_named() {
        for (markup, said) in [
            ("<p><b></p>", "<b> is closed by </p>"),
            ("<p>", "<p> is never closed"),
            ("</p>", "</p> closes nothing"),
            ("<p>text</p>", "text stands in braces"),
            ("<p id></p>", "id needs a value"),
            ("<p id={a} id={b} />", "id is there twice"),
            ("<p /><p />", "several nodes"),
            ("<Log></Log>", "a component ends with />"),
        ] {
            let Mistake(_, what) = expand(markup.parse().unwrap()).unwrap_err();
            assert!(what.starts_with(said), "{markup}: {what}");
        }
    }
}
