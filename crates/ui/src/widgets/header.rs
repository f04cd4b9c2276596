//! The parts of the header that every page has.

use ha_lab_text::{Lang, text};
use yew::{Callback, Html, html};

use crate::core::{Dialog, Effect, Lab, Menu, Page};
use crate::widgets::button::{Button, on};
use crate::widgets::icons::Icon;

/// Renders the logo and the name.
pub fn brand(lang: Lang) -> Html {
    html! {
        <div class="brand">
            <svg width="28" height="20" viewBox="0 0 26 18" aria-hidden="true">
                <circle class="logo-lost" cx="5" cy="9" r="4" /><circle class="logo-up" cx="19" cy="9" r="6" />
            </svg>
            <b>{ text!(lang, app) }</b>
        </div>
    }
}

/// Renders the links to the lab, the course, the drills and the calculator.
pub fn nav(lab: &Lab, effects: &Callback<Effect>) -> Html {
    let w = lab.lang().numbers();
    let link = |to: &'static str, name: &'static str, test_id: &'static str, is_current: bool| {
        // The lab has a single page, so its link would lead nowhere there.
        let to = (!is_current || lab.page() != Page::Lab).then_some(to);
        html! { <a href={to} data-testid={test_id} aria-current={(is_current && lab.has_started()).then_some("page")}>{ name }</a> }
    };
    html! {
        <nav class="views" aria-label={w.views}>
            { link(Page::Lab.hash(), w.lab, "view-lab", lab.page() == Page::Lab) }
            <button type="button" class="quiet" data-testid="course-open" onclick={on(effects, Effect::Open(Dialog::Course))}>
                { lab.lang().lesson().to_course }
            </button>
            { link(Page::Drill.hash(), ha_lab_drill::text::page(lab.lang()).on_call, "view-drill", lab.page() == Page::Drill) }
            { link(Page::CALCULATOR.hash(), w.numbers, "view-numbers", matches!(lab.page(), Page::Calculator(_))) }
        </nav>
    }
}

/// Renders the buttons at the end of the header. In the lab, the theme and help are in a menu.
pub fn preferences(lab: &Lab, effects: &Callback<Effect>) -> Html {
    let t = lab.lang().texts();
    let tool = |test_id: &str, icon, title| Button {
        test_id: test_id.to_owned(),
        class: "quiet icon",
        icon: Some(icon),
        title,
        ..Button::default()
    };
    let is_lab = lab.page() == Page::Lab;
    html! {
        <div class="tools">
            if is_lab && lab.has_clients() {
                { Button { test_id: "details".into(), class: "text", text: t.details, title: t.details_explain,
                    pressed: Some(lab.details()), ..Button::default() }.html(effects, Effect::ToggleDetails) }
            }
            if is_lab {
                { Button { test_id: "moment-open".into(), class: "to-share", icon: Some(Icon::Chain), text: t.share, title: t.link_open,
                    ..Button::default() }.html(effects, Effect::Open(Dialog::Share)) }
            }
            <button type="button" class="quiet" data-testid="lang" title={t.switch_language}
                lang={lab.lang().other().tag()} onclick={on(effects, Effect::ToggleLanguage)}>{ t.other_language }</button>
            if is_lab {
                <button type="button" class="quiet icon" id={Menu::Main.opener()} data-testid="menu-open" title={t.menu} aria-label={t.menu}
                    aria-expanded={(lab.menu() == Some(Menu::Main)).to_string()} onclick={on(effects, Effect::ToggleMenu(Menu::Main))}>
                    { Icon::Menu.html() }
                </button>
            } else {
                { tool("theme", Icon::Theme, if lab.env().dark { t.to_light } else { t.to_dark }).html(effects, Effect::ToggleTheme) }
                { tool("help", Icon::Question, t.help).html(effects, Effect::Open(Dialog::Help)) }
            }
        </div>
    }
}
