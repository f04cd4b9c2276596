//! The form of a section of Settings, and the problems that are not shown at a field.

use ha_lab_engine::scenario::Problem;
use ha_lab_text::forms::products;
use ha_lab_text::inspector::panel::texts;
use ha_lab_text::{Lang, about, expected};
use ha_lab_view::forms::settings::{self, Control, Field, Page, field_of};
use serde_json::Value;
use yew::{Callback, Html, html};

use super::{Editing, Msg, product, timings, what_if};
use crate::core::{Effect, Lab, Link, Section};
use crate::widgets::added_nodes::with_note;
use crate::widgets::button::Button;
use crate::widgets::fields;
use crate::widgets::text::colon;

pub fn view(editing: &Editing, section: Section, lab: &Lab, link: &Link<Msg>) -> Html {
    let (lang, draft) = (lab.lang(), &editing.draft);
    let page = if let Section::Form(page) = section { Some(page) } else { None };
    let values = draft.document();
    let shown = page.map_or_else(|| settings::main_fields(values, lang), |page| settings::fields(values, page, lang));
    let beside = |field: &Field| match field.control {
        _ if matches!(page, Some(Page::About | Page::Schedule)) => Html::default(),
        // The switch of an optional number has the number's pointer.
        Control::Number(_) if shown.iter().filter(|other| other.pointer == field.pointer).count() > 1 => {
            Html::default()
        }
        Control::Number(_) | Control::Flag | Control::Present(_) | Control::Choice(_) => {
            what_if::view(editing, (&field.pointer, field.label.name), lab, link)
        }
        _ => Html::default(),
    };
    let rule = if lab.is_half() { texts(lang).changes_second_run } else { texts(lang).is_live };
    html! { <>
        <p class="fine">{ with_note(lab, rule) }</p>
        // A text field sends this event at Enter, and when it loses the focus.
        <div class="fields" data-testid="settings" onchange={link.reform(|_| Msg::Commit)}
            data-verbatim={(page == Some(Page::Timings)).then_some("")}>
            if page == Some(Page::System) { { product::view(lab, editing, link) } }
            { fields::view_with(lab, &shown, (values, &draft.problems), editing.open_item.as_deref(), &link.reform(Msg::Field), &beside) }
            if page == Some(Page::Timings) { { timings::view(lab, editing, link) } }
        </div>
        if page.is_none() { { run(lab, &link.effects) }{ other_sections(editing, lab, &link.effects) } }
        <div class="settings-status" role="status" data-verbatim="">{ status(editing, page, &shown, lab, link) }</div>
    </> }
}

/// Renders what belongs to the run and not to its scenario: the seed, and the playback.
fn run(lab: &Lab, effects: &Callback<Effect>) -> Html {
    let t = lab.lang().texts();
    let button = |test_id: &str, text| Button { test_id: test_id.into(), class: "text", text, ..Button::default() };
    html! { <>
        <p class="door">
            { button("restart-new", t.restart_new).html(effects, Effect::Restart { new_seed: true }) }
            <span data-testid="seed">{ format!("{} {}", t.seed, lab.player().seed()) }</span>
        </p>
        <p class="door">
            { Button { pressed: Some(lab.pace().slow_at_faults), ..button("slow-at-faults", t.slow_at_faults) }
                .html(effects, Effect::ToggleSlowAtFaults) }
        </p>
        <p class="fine" data-testid="timing-note">
            { if lab.player().scenario().view.eye_times { t.eye_times_short } else { t.real_times } }
        </p>
    </> }
}

fn other_sections(editing: &Editing, lab: &Lab, effects: &Callback<Effect>) -> Html {
    let t = texts(lab.lang());
    let button = |test_id: String, text, section| {
        Button { test_id, text, ..Button::default() }.html(effects, Effect::ShowSettings(section))
    };
    let pages = editing.pages.iter().map(|page| {
        button(format!("page-{}", page.name(Lang::En.texts())), page.name(lab.lang().texts()), Section::Form(*page))
    });
    html! { <>
        <h2 class="sub">{ t.all_settings }</h2>
        <p class="door">{ for pages }{ button("settings-suggestions".into(), t.suggestions, Section::Suggestions) }</p>
    </> }
}

/// Renders why the last change hasn't been applied, if it hasn't.
fn status(editing: &Editing, page: Option<Page>, shown: &[Field], lab: &Lab, link: &Link<Msg>) -> Option<Html> {
    editing.pending.as_ref()?;
    let (t, draft) = (texts(lab.lang()), &editing.draft);
    if draft.is_valid() {
        return Some(html! { <span>{ t.press_enter }</span> });
    }
    let elsewhere = draft.problems.iter().find(|problem| field_of(shown, &problem.path).is_none());
    let (other, message) = match (elsewhere, draft.setting_error().filter(|_| page != Some(Page::System))) {
        (Some(problem), _) => match locate(lab, draft.document(), problem) {
            Some((other, message)) => (Some(other), message),
            None => (None, problem_line(lab, problem)),
        },
        (None, Some(error)) => (Some(Page::System), products::setting_error(lab.lang(), error)),
        (None, None) => (None, t.not_applied.to_owned()),
    };
    let to_page = |page: Page| {
        Button { test_id: "settings-problem".into(), text: page.name(lab.lang().texts()), ..Button::default() }
            .html(&link.effects, Effect::ShowSettings(Section::Form(page)))
    };
    Some(html! { <>
        <span class="wrong">{ message }</span>
        { other.map(to_page) }
        { Button { test_id: "settings-revert".into(), text: t.revert, ..Button::default() }.html(link, Msg::Revert) }
    </> })
}

/// Returns the page whose field shows a problem, and its message.
fn locate(lab: &Lab, values: &Value, problem: &Problem) -> Option<(Page, String)> {
    Page::ALL.iter().find_map(|page| {
        let all = settings::fields(values, *page, lab.lang());
        let field = &all[field_of(&all, &problem.path)?];
        let advice = fields::advice(lab, problem, field).unwrap_or_else(|message| message);
        Some((*page, about(lab.lang(), field.label.name, &advice)))
    })
}

/// Formats a problem as one line.
fn problem_line(lab: &Lab, problem: &Problem) -> String {
    format!("{}{}{}", problem.path, colon(lab.lang()), expected(lab.lang(), &problem.expected))
}
