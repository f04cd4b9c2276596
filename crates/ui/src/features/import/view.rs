//! The dialog: the files, their errors or their review, and the footer.

use ha_lab_import::{ImportError, Problem};
use ha_lab_text::guessed_encoding;
use ha_lab_view::text::import;
use ha_lab_view::text::weak_spots::FaultTexts;
use yew::{Html, html};

use super::review::Reviewed;
use super::{Importer, Msg, input, questions, report};
use crate::core::{Effect, Lab, Link, Slots};
use crate::widgets::button::Button;
use crate::widgets::styles::Styles;
use crate::widgets::{dialog, progress, weak_spots};

const STYLES: &str = include_str!("../../../../../assets/styles/import.css");
/// The id of the first part of the dialog's body.
pub const TOP: &str = "import-top";

pub fn dialog(state: &Importer, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Html {
    let (t, reviewed) = (lab.lang().import_dialog(), state.reviewed());
    let refused = &state.files.refused;
    let guessed = state.files.guessed.iter().filter(|(name, _)| state.files.list.iter().any(|file| file.name == *name));
    let body = html! {
        <div class="body im-review" tabindex="0">
            <Styles css={STYLES} />
            { weak_spots::styles() }
            <div id={TOP} tabindex="-1">
                if state.files.list.is_empty() { { input::invitation(state, lab, link) } } else { { input::files(state, lab, link) } }
            </div>
            if let Some(text) = &state.pasted { { input::paste_box(text, lab, link) } }
            { for guessed.map(|(name, encoding)| html! { <p class="fine">{ guessed_encoding(lab.lang(), name, encoding) }</p> }) }
            if !refused.is_empty() {
                <div class="error" role="alert" data-testid="import-refused">
                    <h3>{ t.refused }</h3>
                    { for refused.iter().map(|refusal| html! { <p>{ refusal.text(lab.lang()) }</p> }) }
                </div>
            }
            if let Some(Err(error)) = &state.outcome { { failure(error, lab, link) } }
            if let Some(reviewed) = reviewed {
                if let Some(error) = &reviewed.search.error { { progress::error(lab, error) } }
                { report::interactive(reviewed, questions::all(&reviewed.import, &state.options, lab.lang(), link),
                    lab, &link.reform(Msg::Open)) }
            }
        </div>
    };
    let content = dialog::Content {
        class: if reviewed.is_some_and(|own| !own.import.is_broken()) { "im-dialog beside" } else { "im-dialog" },
        title: t.title,
        description: t.private,
        body,
        footer: reviewed.map_or_default(|reviewed| footer(reviewed, lab, link)),
        has_changes: false,
    };
    content.html(lab, &link.effects, slots)
}

fn failure(error: &ImportError, lab: &Lab, link: &Link<Msg>) -> Html {
    let t = lab.lang().import_dialog();
    html! {
        <>
            <div class="error" role="alert" data-testid="import-error">
                <h3>{ t.failed }</h3>
                <p>{ import::error(lab.lang(), error) }</p>
                if !matches!(error.problem, Problem::Foreign(..)) { <p>{ t.kept }</p> }
            </div>
            if let Problem::Count(_, _, range) = &error.problem {
                { questions::number(questions::NODES, t.nodes.to_owned(), true, range, None, &link.reform(Msg::Nodes)) }
            }
        </>
    }
}

fn footer(reviewed: &Reviewed, lab: &Lab, link: &Link<Msg>) -> Html {
    let (t, is_done) = (lab.lang().import_dialog(), reviewed.is_done());
    let button = |test_id: &str, text| Button { test_id: test_id.to_owned(), text, ..Button::default() };
    let jobs = reviewed.search.jobs();
    let state = match jobs {
        Some(_) => "running",
        None if is_done => "done",
        None => "failed",
    };
    html! {
        <div class="dialog-foot" data-testid="import-state" data-state={state}>
            { Button { disabled: !is_done, ..button("import-print", t.print) }.html(&link.effects, Effect::Print) }
            { Button { disabled: !is_done, ..button("import-save", t.save) }.html(link, Msg::Save) }
            <span class="im-progress">
                if let Some((done, all)) = jobs {
                    <progress max={all.to_string()} value={done.to_string()} aria-label={t.searching}></progress>
                } else if !is_done {
                    { button("import-retry", FaultTexts::of(lab.lang()).again).html(link, Msg::Retry) }
                }
            </span>
            if reviewed.import.is_broken() {
                { button("import-run-fixed", t.run_fixed).html(link, Msg::Run) }
            } else {
                { Button { class: "primary", ..button("import-run", t.run) }.html(link, Msg::Run) }
            }
        </div>
    }
}
