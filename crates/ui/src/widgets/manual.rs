//! The link to the manual. `./dev docs` sets `data-manual` on a page that has the manual beside it.

use ha_lab_text::Lang;
use yew::{Html, html};

use crate::browser;

/// Returns the link, or `None` if this copy of the page has no manual.
pub fn link(lang: Lang) -> Option<Html> {
    let href = if lang == Lang::Zh { "manual/guide/first-failover.zh-CN.html" } else { "manual/index.html" };
    browser::root().has_attribute("data-manual").then(|| {
        html! { <a class="button" data-testid="manual" {href} target="_blank">{ lang.guide().manual }</a> }
    })
}
