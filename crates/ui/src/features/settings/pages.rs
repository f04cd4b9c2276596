//! The settings dialog: its pages, and the problems that are not shown at a field.

use ha_lab_engine::scenario::Problem;
use ha_lab_text::forms::products;
use ha_lab_text::{Lang, about, expected};
use ha_lab_view::forms::settings::{self, Draft, Field, Page, field_of};
use serde_json::Value;
use web_sys::HtmlTextAreaElement;
use yew::{Html, InputEvent, TargetCast as _, html};

use super::{Msg, product, timings};
use crate::core::{Dialog, Effect, Lab, Link, Slots};
use crate::widgets::added_nodes::with_note;
use crate::widgets::button::on;
use crate::widgets::dialog;
use crate::widgets::fields::{self, STYLES, error_icon};
use crate::widgets::styles::Styles;
use crate::widgets::text::colon;

pub fn view(lab: &Lab, draft: &Draft, open_item: Option<&str>, page: Page, link: &Link<Msg>, slots: Slots) -> Html {
    let t = lab.lang().texts();
    let (values, problems) = (draft.fields(), &draft.problems);
    let shown = settings::fields(values, page, lab.lang());
    let locations = if problems.is_empty() { Vec::new() } else { locate_problems(lab, values, problems) };
    let body = html! {
        <div class="body settings">
            <Styles css={STYLES} />
            <nav aria-label={t.settings}>
                { for Page::TABS.iter().filter(|other| has_settings(draft.document(), **other, lab.lang())).map(|other| html! {
                    <button type="button" key={other.name(t)} data-testid={format!("page-{}", other.name(Lang::En.texts()))}
                        aria-pressed={(*other == page).to_string()}
                        onclick={on(&link.effects, Effect::Open(Dialog::Settings(*other)))}>
                        { other.name(t) }
                        if locations.iter().flatten().any(|(page, _)| page == other) { { error_icon(lab) } }
                    </button>
                }) }
            </nav>
            <div class="fields" tabindex="0" role="region" aria-label={page.name(t)}
                data-verbatim={matches!(page, Page::Timings | Page::Document).then_some("")}>
                if page == Page::System && !values.is_null() { { product::view(lab, draft, link) } }
                { fields::view(lab, &shown, (values, problems), open_item, &link.reform(Msg::Field)) }
                if page == Page::Timings && !values.is_null() { { timings::view(lab, draft, link) } }
                if page == Page::Document { { document(lab, draft, link) } }
            </div>
        </div>
    };
    let is_elsewhere = |problem: &&Problem| field_of(&shown, &problem.path).is_none();
    let elsewhere = problems.iter().position(|problem| is_elsewhere(&problem)).filter(|_| page != Page::Document);
    let footer = html! {
        <div class="dialog-foot">
            <span class="grow" role="status" data-verbatim="">
                { match (elsewhere, draft.is_valid()) {
                    (Some(index), _) => html! { <>
                        if let Some((other, message)) = &locations[index] {
                            <button type="button" class="text" onclick={on(&link.effects, Effect::Open(Dialog::Settings(*other)))}>
                                { other.name(t) }
                            </button>
                            { " " }<span class="wrong">{ message.clone() }</span>
                        } else {
                            <span class="wrong">{ problem_line(lab, &problems[index]) }</span>
                        }
                    </> },
                    (None, false) => match draft.setting_error().filter(|_| page != Page::System) {
                        Some(error) => html! { <span class="wrong">{ products::setting_error(lab.lang(), error) }</span> },
                        None => html! { <span class="wrong">{ t.invalid }</span> },
                    },
                    _ => html! { { t.apply_restarts } },
                } }
            </span>
            <button type="button" onclick={on(&link.effects, Effect::CloseTopmost)}>{ t.cancel }</button>
            <button type="button" data-testid="apply-beside" disabled={!draft.is_valid() || !draft.is_changed()}
                title={lab.lang().compare().in_settings} onclick={on(link, Msg::Compare)}>{ lab.lang().compare().go }</button>
            <button type="button" class="primary" data-testid="apply" disabled={!draft.is_valid()}
                onclick={on(link, Msg::Apply)}>{ t.apply }</button>
        </div>
    };
    dialog::Content {
        class: "",
        title: t.settings,
        description: &with_note(lab, t.settings_explain),
        body,
        footer,
        live_buttons: None,
        has_changes: draft.is_changed(),
    }
    .html(lab, &link.effects, slots)
}

/// Returns the page and the message for each problem, or `None` for one that no field shows.
fn locate_problems(lab: &Lab, values: &Value, problems: &[Problem]) -> Vec<Option<(Page, String)>> {
    let pages: Vec<(Page, Vec<Field>)> =
        Page::TABS.iter().map(|page| (*page, settings::fields(values, *page, lab.lang()))).collect();
    let shown = |problem: &Problem| {
        let found = pages.iter().find_map(|(page, all)| Some((*page, &all[field_of(all, &problem.path)?])));
        found.map(|(page, field)| {
            let advice = fields::advice(lab, problem, field).unwrap_or_else(|message| message);
            (page, about(lab.lang(), field.label.name, &advice))
        })
    };
    problems.iter().map(shown).collect()
}

/// Whether a page has any settings for the draft's system.
fn has_settings(values: &Value, page: Page, lang: Lang) -> bool {
    matches!(page, Page::Timings | Page::Document) || !settings::fields(values, page, lang).is_empty()
}

/// Formats a problem as one line.
fn problem_line(lab: &Lab, problem: &Problem) -> String {
    format!("{}{}{}", problem.path, colon(lab.lang()), expected(lab.lang(), &problem.expected))
}

/// Renders the editor for the draft's JSON.
fn document(lab: &Lab, draft: &Draft, link: &Link<Msg>) -> Html {
    let t = lab.lang().texts();
    let link = link.clone();
    let oninput = move |event: InputEvent| {
        let area: HtmlTextAreaElement = event.target_unchecked_into();
        link.emit(Msg::Document(area.value()));
    };
    html! {
        <>
            <p class="explain">{ t.document_explain }</p>
            <textarea rows="18" spellcheck="false" aria-label="JSON" value={draft.text()} {oninput} />
            <ul>{ for draft.problems.iter().map(|problem| html! { <li class="wrong">{ problem_line(lab, problem) }</li> }) }</ul>
        </>
    }
}
