//! The dialog for sending a lesson: the choice of an edition, its link with a QR code, and its file.

use ha_lab_engine::lesson::{Edition, Lesson};
use ha_lab_engine::scenario::Text;
use ha_lab_text::lesson::{link, pictures};
use ha_lab_view::export::file_name;
use ha_lab_view::lesson::{MAX_CHAT_LINK, MAX_LINKED_PICTURE_BYTES, lesson_address};
use web_sys::HtmlInputElement;
use yew::{Html, TargetCast as _, html};

use super::{Editor, Msg};
use crate::browser;
use crate::core::{Effect, Lab, Link, Slots, Tab};
use crate::features::lessons::player::STYLE;
use crate::widgets::button::Button;
use crate::widgets::styles::Styles;
use crate::widgets::{dialog, public_address, qr_code};

const SEND_STYLE: &str = include_str!("../../../../../../assets/styles/lesson-send.css");

/// The lesson that is being sent.
pub struct Sending {
    lesson: Lesson,
    /// The value of `?lesson=` that opens the complete lesson.
    name: Option<String>,
    is_draft: bool,
    edition: Edition,
    /// The edition's query or fragment, which is too expensive to compute on every render. The error is the size of pictures that
    /// no link can hold.
    address: Result<String, usize>,
}

impl Sending {
    pub fn new(lesson: Lesson, name: Option<String>, is_draft: bool) -> Self {
        // A lesson that has a name is public anyway, and its link is short.
        let edition = if name.is_some() { Edition::Teacher } else { Edition::Students };
        Self { address: address(&lesson, name.as_deref(), edition), lesson, name, is_draft, edition }
    }

    /// Returns the lesson, unless it is public already.
    pub fn unpublished(&self) -> Option<&Lesson> {
        self.name.is_none().then_some(&self.lesson)
    }

    fn has_solutions(&self) -> bool {
        let mut challenges = self.lesson.steps.iter().flat_map(|step| &step.challenge);
        challenges.any(|challenge| challenge.solution != Text::default())
    }

    pub fn choose(&mut self, edition: Edition) {
        (self.edition, self.address) = (edition, address(&self.lesson, self.name.as_deref(), edition));
    }

    /// Returns the effect that saves the edition as a file.
    pub fn download(&self) -> Effect {
        let json = self.lesson.edition(self.edition).to_json();
        Effect::Download(file_name::of_lesson(&self.lesson, self.edition), browser::data_url("application/json", &json))
    }
}

fn address(lesson: &Lesson, name: Option<&str>, edition: Edition) -> Result<String, usize> {
    let sent = lesson.edition(edition);
    let is_named = name.is_some() && sent == *lesson;
    if sent.pictures.bytes() > MAX_LINKED_PICTURE_BYTES && !is_named {
        return Err(sent.pictures.bytes());
    }
    Ok(lesson_address(lesson, name, edition))
}

pub fn view(sending: &Sending, editor: &Editor, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Html {
    let (lang, w) = (lab.lang(), lab.lang().lesson());
    let url = sending.address.as_ref().map(|address| format!("{}{address}", browser::public_url()));
    let warning = match &url {
        Ok(url) => (url.len() > MAX_CHAT_LINK).then(|| link::too_long(lang, url.len())),
        Err(bytes) => {
            Some(pictures::send_file(lang, &pictures::too_large_for_link(lang, **bytes, MAX_LINKED_PICTURE_BYTES)))
        }
    };
    let is_long = warning.is_some();
    let choice = |test_id: &'static str, edition, name: &'static str, explanation: &'static str| {
        html! {
            <label>
                <input type="radio" name="edition" checked={sending.edition == edition} data-testid={test_id}
                    onchange={link.reform(move |_| Msg::ChooseEdition(edition))} />
                <b>{ name }</b><span>{ explanation }</span>
            </label>
        }
    };
    let primary = |is_primary| if is_primary { "primary" } else { "" };
    let body = html! {
        <div class="body l-send">
            <Styles css={STYLE} />
            <Styles css={SEND_STYLE} />
            <div>
                if sending.unpublished().is_some() { { editor.checks.summary(lang, sending.is_draft && editor.draft.is_markdown()) } }
                <div class="l-editions" role="radiogroup" aria-label={w.send_title}>
                    { choice("send-students", Edition::Students, w.for_students, w.for_students_explain) }
                    { choice("send-no-answers", Edition::WithoutAnswers, w.without_answers, w.without_answers_explain) }
                    if sending.has_solutions() {
                        { choice("send-solutions", Edition::WithSolutions, w.with_solutions, w.with_solutions_explain) }
                    }
                    { choice("send-complete", Edition::Teacher, w.complete, w.complete_explain) }
                </div>
                <div class="link">
                    if let Ok(url) = &url {
                        <input type="text" readonly=true value={url.clone()} aria-label={w.lesson_link} data-testid="lesson-link"
                            onfocus={|event: yew::FocusEvent| event.target_unchecked_into::<HtmlInputElement>().select()} />
                        { Button { test_id: "lesson-link-copy".into(), class: primary(!is_long), text: lang.texts().link_copy,
                            ..Button::default() }.html(&link.effects, Effect::CopyLink(url.clone())) }
                    }
                    { Button { test_id: "send-file".into(), class: primary(is_long), text: w.save, ..Button::default() }
                        .html(link, Msg::SaveEdition) }
                </div>
                if sending.unpublished().is_some() { { editor.solvability.view(None, lab, link) } }
                <div role="status">
                    if let Some(warning) = warning { <p class="l-long" data-testid="lesson-link-long">{ warning }</p> }
                    // The page's own notice is behind the dialog.
                    if let Some(notice) = lab.notice() { <p class="fine">{ notice.to_owned() }</p> }
                </div>
                if url.is_ok() { { public_address::view(lab, &link.effects) } }
            </div>
            { url.ok().and_then(|url| qr_code::view(&url, lang.share().code))
                .unwrap_or_else(|| html! { <p class="fine l-no-code" data-testid="no-code">{ link::no_code(lab.lang()) }</p> }) }
        </div>
    };
    let footer = html! {
        if sending.is_draft {
            <div class="dialog-foot">
                { Button { test_id: "send-back".into(), text: w.back_to_editor, ..Button::default() }
                    .html(&link.effects, Effect::ShowTab(Tab::Editor)) }
            </div>
        }
    };
    let content =
        dialog::Content { title: w.send_title, description: w.send_explain, body, footer, ..Default::default() };
    content.html(lab, &link.effects, slots)
}
