//! Small pieces of text.

use ha_lab_engine::scenario::Problem;
use ha_lab_text::{Lang, expected, found, place};
use yew::{Html, html};

use crate::core::Lab;

/// The text of a scenario in the page's language.
pub fn localized(lang: Lang, text: &ha_lab_engine::scenario::Text) -> &str {
    match lang {
        Lang::En => &text.en,
        Lang::Zh => &text.zh,
    }
}

/// A colon with its space.
pub fn colon(lang: Lang) -> &'static str {
    match lang {
        Lang::En => ": ",
        Lang::Zh => "：",
    }
}

/// A comma with its space.
pub fn comma(lang: Lang) -> &'static str {
    match lang {
        Lang::En => ", ",
        Lang::Zh => "，",
    }
}

/// One problem: where, what was found, what would be right.
pub fn problem_item(lab: &Lab, one: &Problem) -> Html {
    let t = lab.lang.texts();
    html! {
        <li><dl>
            if !one.path.is_empty() { <dt>{ t.problem_path }</dt><dd><code>{ place(lab.lang, &one.path) }</code></dd> }
            if !one.found.is_empty() { <dt>{ t.problem_found }</dt><dd><code>{ found(lab.lang, one) }</code></dd> }
            <dt>{ t.problem_expected }</dt><dd>{ expected(lab.lang, &one.expected) }</dd>
        </dl></li>
    }
}
