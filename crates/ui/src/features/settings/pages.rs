//! The settings dialog: its pages, and the problems that are not shown at a field.

use ha_lab_engine::scenario::Problem;
use ha_lab_text::{Lang, about, expected};
use ha_lab_view::form;
use ha_lab_view::form::{Draft, Field, Page, field_of};
use serde_json::Value;
use web_sys::HtmlTextAreaElement;
use yew::{Html, InputEvent, TargetCast as _, html};

use super::{Msg, fields, timings};
use crate::core::{Dialog, Effect, Lab, Link, Slots};
use crate::widgets::button::on;
use crate::widgets::dialog;
use crate::widgets::icons::Icon;
use crate::widgets::styles::Styles;
use crate::widgets::text::colon;

/// What only the settings need: it comes with the second part of the program.
const STYLES: &str = include_str!("../../../../../assets/styles/settings.css");

/// The dialog.
pub fn view(lab: &Lab, whole: &Draft, open_item: Option<&str>, page: Page, link: &Link<Msg>, slots: Slots) -> Html {
    let t = lab.lang.texts();

    let (draft, problems) = (whole.fields(), &whole.problems);
    let shown = form::fields(draft, page, lab.lang);
    let wrong = if problems.is_empty() { Vec::new() } else { wrong_pages(lab, draft, problems) };
    let body = html! {
        <div class="body settings">
            <Styles css={STYLES} />
            <nav aria-label={t.settings}>
                { for Page::ALL.iter().filter(|other| has_something(whole.document(), **other, lab.lang)).map(|other| html! {
                    <button type="button" key={other.name(t)} data-testid={format!("page-{}", other.name(Lang::En.texts()))}
                        aria-pressed={(*other == page).to_string()}
                        onclick={on(&link.effects, Effect::Open(Dialog::Settings(*other)))}>
                        { other.name(t) }
                        if wrong.iter().flatten().any(|(page, _)| page == other) { { mark(lab) } }
                    </button>
                }) }
            </nav>
            <div class="fields" tabindex="0" role="region" aria-label={page.name(t)}>
                { fields::view(lab, &shown, (draft, problems), open_item, link) }
                if page == Page::Timings && !draft.is_null() { { timings::view(lab, whole, link) } }
                if page == Page::Document { { document(lab, whole, link) } }
            </div>
        </div>
    };
    let is_elsewhere = |one: &&Problem| field_of(&shown, &one.path).is_none();
    let elsewhere = problems.iter().position(|one| is_elsewhere(&one)).filter(|_| page != Page::Document);
    let footer = html! {
        <div class="dialog-foot">
            <span class="grow" role="status">
                { match (elsewhere, problems.is_empty()) {
                    (Some(place), _) => html! { <>
                        if let Some((other, said)) = &wrong[place] {
                            <button type="button" class="text" onclick={on(&link.effects, Effect::Open(Dialog::Settings(*other)))}>
                                { other.name(t) }
                            </button>
                            { " " }<span class="wrong">{ said.clone() }</span>
                        } else {
                            <span class="wrong">{ complaint(lab, &problems[place]) }</span>
                        }
                    </> },
                    (None, false) => html! { <span class="wrong">{ t.invalid }</span> },
                    _ => html! { { t.apply_restarts } },
                } }
            </span>
            <button type="button" onclick={on(&link.effects, Effect::CloseTopmost)}>{ t.cancel }</button>
            <button type="button" data-testid="apply-beside" disabled={!problems.is_empty() || !whole.is_changed()}
                title={lab.lang.compare().in_settings} onclick={on(link, Msg::Compare)}>{ lab.lang.compare().go }</button>
            <button type="button" class="primary" data-testid="apply" disabled={!problems.is_empty()}
                onclick={on(link, Msg::Apply)}>{ t.apply }</button>
        </div>
    };
    dialog::Content {
        class: "",
        title: t.settings,
        description: t.settings_explain,
        body,
        footer,
        has_changes: whole.is_changed(),
    }
    .html(lab, &link.effects, slots)
}

/// A mark that something is wrong, with a word for who cannot see it.
pub fn mark(lab: &Lab) -> Html {
    html! { <span class="wrong mark">{ Icon::Alert.html() }<span class="sr">{ lab.lang.schedule_texts().is_wrong }</span></span> }
}

/// On which page each problem is shown at a field, and what is said there.
fn wrong_pages(lab: &Lab, draft: &Value, problems: &[Problem]) -> Vec<Option<(Page, String)>> {
    let pages: Vec<(Page, Vec<Field>)> =
        Page::ALL.iter().map(|page| (*page, form::fields(draft, *page, lab.lang))).collect();
    let shown = |one: &Problem| {
        let found = pages.iter().find_map(|(page, all)| Some((*page, &all[field_of(all, &one.path)?])));
        found.map(|(page, field)| {
            (page, about(lab.lang, field.label.name, &fields::advice(lab, one, field).unwrap_or_else(|said| said)))
        })
    };
    problems.iter().map(shown).collect()
}

/// Whether a page says anything about the system that is being described.
fn has_something(draft: &Value, page: Page, lang: Lang) -> bool {
    let depends = matches!(page, Page::Replication | Page::Failover | Page::Balancer | Page::Router);
    !depends || !form::fields(draft, page, lang).is_empty()
}

/// A problem in one line.
fn complaint(lab: &Lab, one: &Problem) -> String {
    format!("{}{}{}", one.path, colon(lab.lang), expected(lab.lang, &one.expected))
}

/// The whole document as text.
fn document(lab: &Lab, draft: &Draft, link: &Link<Msg>) -> Html {
    let t = lab.lang.texts();
    let link = link.clone();
    let oninput = move |event: InputEvent| {
        let area: HtmlTextAreaElement = event.target_unchecked_into();
        link.emit(Msg::Document(area.value()));
    };
    html! {
        <>
            <p class="explain">{ t.document_explain }</p>
            <textarea rows="18" spellcheck="false" aria-label="JSON" value={draft.text()} {oninput} />
            <ul>{ for draft.problems.iter().map(|one| html! { <li class="wrong">{ complaint(lab, one) }</li> }) }</ul>
        </>
    }
}
