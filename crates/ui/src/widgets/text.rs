//! Small pieces of text.

use ha_lab_engine::scenario::Problem;
use ha_lab_text::{Lang, expected, found, location};
use yew::{Html, html};

use crate::core::Lab;

/// Returns a text in the given language.
pub fn localized(lang: Lang, text: &ha_lab_engine::scenario::Text) -> &str {
    match lang {
        Lang::En => &text.en,
        Lang::Zh => &text.zh,
    }
}

/// Returns a colon, with a space if the language needs one.
pub fn colon(lang: Lang) -> &'static str {
    match lang {
        Lang::En => ": ",
        Lang::Zh => "：",
    }
}

/// Returns a comma, with a space if the language needs one.
pub fn comma(lang: Lang) -> &'static str {
    match lang {
        Lang::En => ", ",
        Lang::Zh => "，",
    }
}

/// Renders a problem as a list item: its path, the value that was found, and what was expected.
pub fn problem_item(lab: &Lab, problem: &Problem) -> Html {
    let t = lab.lang().texts();
    html! {
        <li data-verbatim=""><dl>
            if !problem.path.is_empty() { <dt>{ t.problem_path }</dt><dd><code>{ location(lab.lang(), problem) }</code></dd> }
            if !problem.found.is_empty() { <dt>{ t.problem_found }</dt><dd><code>{ found(lab.lang(), problem) }</code></dd> }
            <dt>{ t.problem_expected }</dt><dd>{ expected(lab.lang(), &problem.expected) }</dd>
        </dl></li>
    }
}
