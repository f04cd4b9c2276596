//! The Hand in dialog, and what a challenge's card says about homework: the variant, an open hand-in, the platform's score.

use ha_lab_engine::lesson::{HandIn, limits};
use ha_lab_study::judge::RUNS;
use ha_lab_text::lesson::homework as i18n;
use ha_lab_view::lesson::{Playback, either};
use web_sys::HtmlInputElement;
use yew::{Callback, FocusEvent, Html, InputEvent, TargetCast as _, html};

use super::challenge::{ChallengeMsg, OpenChallenge};
use super::session::StudentSession;
use super::{Homework, Msg};
use crate::browser;
use crate::core::request::SNAPSHOT_PREFIX;
use crate::core::{Effect, Lab, Link, Slots};
use crate::widgets::button::Button;
use crate::widgets::form::input_value;
use crate::widgets::{dialog, public_address};

/// Renders the row below a challenge's text. `link` takes the challenge's messages.
pub(super) fn status(
    session: &StudentSession,
    is_package: bool,
    open: &OpenChallenge,
    lab: &Lab,
    playback: &Playback,
    link: &Callback<ChallengeMsg>,
) -> Html {
    let (lang, w) = (lab.lang(), lab.lang().homework());
    let has_variants = playback.step().challenge.as_ref().is_some_and(|challenge| !challenge.variants.is_empty());
    let variant = has_variants.then(|| i18n::variant(lang, open.variant));
    if let Some(author) = &open.author {
        return html! {
            <div class="ch-homework" data-testid="hand-in-review">
                <p>{ i18n::hand_in_of(lang, author, &variant.unwrap_or_default()) }</p>
                { Button { test_id: "hand-in-close".into(), class: "small-text", text: w.end_review, ..Button::default() }
                    .html(link, ChallengeMsg::EndReview) }
            </div>
        };
    }
    let scorm = session.scorm.as_ref();
    html! {
        <>
            if is_package {
                <div class="ch-homework" role="status" data-testid="platform-score">
                    if let Some(scorm) = scorm.filter(|scorm| scorm.is_saved()) {
                        <p>{ i18n::platform_score(lang, scorm.score(), &scorm.unsolved()) }</p>
                        <b>{ variant.clone() }</b>
                    } else {
                        <p class="wrong">{ w.no_platform }</p>
                    }
                </div>
            }
            if let Some(variant) = variant.filter(|_| scorm.is_none()) {
                <div class="ch-homework">
                    { field("student-number", w.number, &session.number, false, link.reform(ChallengeMsg::Number)) }
                    <b role="status" data-testid="variant">{ variant }</b>
                    if open.variant.is_none() { <p class="fine">{ w.number_first }</p> }
                </div>
            }
        </>
    }
}

fn field(id: &'static str, label: &'static str, value: &str, is_fixed: bool, changed: Callback<String>) -> Html {
    let oninput = move |event: InputEvent| changed.emit(input_value(&event));
    html! {
        <>
            <label for={id}>{ label }</label>
            <input type="text" {id} data-testid={id} value={value.to_owned()} maxlength={limits::NAME.to_string()} readonly={is_fixed}
                autocomplete={if id == NAME_FIELD { "name" } else { "off" }} spellcheck="false" {oninput} />
        </>
    }
}

/// The id of the dialog's first field.
pub const NAME_FIELD: &str = "hand-in-name";

pub fn dialog(state: &Homework, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Option<Html> {
    let (open, session, w) = (state.challenge.as_ref()?, &state.session, lab.lang().homework());
    let (student, is_fixed) = (session.student(), session.scorm.is_some());
    let (name, number) = if is_fixed { (&student.name, &student.number) } else { (&session.name, &session.number) };
    let task = i18n::task(lab.lang(), open.task.challenge, either(lab.lang(), &open.task.title));
    let verdict = match &open.grading {
        _ if open.variant != open.variant_worked_on => html! { <span class="wrong">{ w.variant_changed }</span> },
        Some(Ok(grading)) if grading.finished == RUNS => {
            ha_lab_text::lesson::challenge::judged(lab.lang(), grading.failed, RUNS).into()
        }
        Some(Err(why)) => ha_lab_view::text::judge::unfit(lab.lang(), why).into(),
        _ => w.untested.into(),
    };
    let hand_in = HandIn::new(student.clone(), open.task.clone(), open.variant, open.attempt.session(&open.step));
    let changed = |msg: fn(String) -> ChallengeMsg| link.reform(move |text| Msg::Challenge(msg(text)));
    let body = html! {
        <div class="body ch-hand-in">
            <p><b>{ task }</b>if open.variant.is_some() { { format!(" · {}", i18n::variant(lab.lang(), open.variant)) } }</p>
            <div class="ch-student">
                { field(NAME_FIELD, w.name, name, is_fixed, changed(ChallengeMsg::Name)) }
                { field("hand-in-number", w.number, number, is_fixed, changed(ChallengeMsg::Number)) }
            </div>
            <p role="status" data-testid="hand-in-verdict">{ verdict }</p>
            if student.name.is_empty() && !is_fixed { <p class="fine">{ w.name_missing }</p> } else { { delivery(&hand_in, lab, link) } }
        </div>
    };
    let content =
        dialog::Content { class: "slim", title: w.hand_in, description: w.hand_in_explain, body, ..Default::default() };
    Some(content.html(lab, &link.effects, slots))
}

/// Renders the file and the link.
fn delivery(hand_in: &HandIn, lab: &Lab, link: &Link<Msg>) -> Html {
    let (w, url) = (lab.lang().homework(), format!("{}{SNAPSHOT_PREFIX}{}", browser::public_url(), hand_in.to_link()));
    let select = |event: FocusEvent| event.target_unchecked_into::<HtmlInputElement>().select();
    let download = Effect::Download(hand_in.file_name(), browser::data_url("application/json", &hand_in.to_json()));
    html! {
        <>
            <div class="ch-file">
                { Button { test_id: "hand-in-save".into(), class: "primary", text: w.save, ..Button::default() }
                    .html(&link.effects, download) }
                <span class="fine">{ hand_in.file_name() }</span>
            </div>
            <div class="link">
                <input type="text" readonly=true value={url.clone()} aria-label={w.link} data-testid="hand-in-link" onfocus={select} />
                { Button { test_id: "hand-in-copy".into(), text: lab.lang().texts().link_copy, ..Button::default() }
                    .html(&link.effects, Effect::CopyLink(url)) }
            </div>
            { public_address::view(lab, &link.effects) }
            if !public_address::is_reachable() { <p class="fine">{ w.still_graded }</p> }
        </>
    }
}
