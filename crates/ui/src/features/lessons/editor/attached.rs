//! The form in which an author attaches the settings that solve a challenge. It is the one that students get.

use ha_lab_engine::lesson::{SolvingSettings, Step};
use ha_lab_text::lesson::editor as i18n;
use ha_lab_view::lesson::check::solution::attached;
use ha_lab_view::lesson::{Attempt, ChallengeEdit, Edit};
use yew::{Html, html};

use super::{DraftMsg, Editor, Msg};
use crate::core::{Lab, Link};
use crate::widgets::button::Button;
use crate::widgets::fields;
use crate::widgets::styles::Styles;

#[derive(Clone)]
pub enum AttachedMsg {
    /// Opens the form for the expanded step.
    Open,
    Field(fields::Msg),
    Close,
}

/// The form, while it is open.
pub struct AttachedForm {
    step: usize,
    attempt: Attempt,
    /// The JSON pointer of the list item that is expanded.
    open_item: Option<String>,
}

impl Editor {
    /// Updates the form, and returns the edit that attaches its settings.
    pub(super) fn update_attached(&mut self, msg: AttachedMsg) -> Option<Edit> {
        let index = self.draft.open?;
        let step = self.draft.lesson.steps.get(index)?;
        match msg {
            AttachedMsg::Open => {
                let attempt = attached(step).and_then(|solution| Attempt::with_solution(step, &solution));
                let attempt = attempt.unwrap_or_else(|| Attempt::new(step));
                self.attached = Some(AttachedForm { step: index, attempt, open_item: None });
            }
            AttachedMsg::Close => self.attached = None,
            AttachedMsg::Field(fields::Msg::OpenItem(pointer)) => self.attached.as_mut()?.open_item = pointer,
            AttachedMsg::Field(fields::Msg::Set(pointer, value) | fields::Msg::Type(pointer, value)) => {
                let attempt = &mut self.attached.as_mut()?.attempt;
                attempt.set(step, &pointer, value);
                return Some(Edit::Challenge(
                    index,
                    ChallengeEdit::Attach(None, SolvingSettings::of(step, attempt.scenario())),
                ));
            }
        }
        None
    }
}

/// Renders the form, or the button that opens it.
pub fn view(editor: &Editor, lab: &Lab, index: usize, step: &Step, link: &Link<Msg>) -> Option<Html> {
    let challenge = step.challenge.as_ref().filter(|challenge| !challenge.free.is_empty())?;
    let (t, is_attached) = (i18n::attached(lab.lang()), !challenge.solved_by.is_empty());
    let button = |test_id: &str, text, msg| {
        Button { test_id: test_id.into(), class: "small-text", text, ..Button::default() }.html(link, Msg::Draft(msg))
    };
    let Some(form) = editor.attached.as_ref().filter(|form| form.step == index) else {
        let remove = Edit::Challenge(index, ChallengeEdit::Attach(None, SolvingSettings::default()));
        return Some(html! {
            <p class="m-row m-add">
                { button("maker-attach", if is_attached { t.change } else { t.attach }, DraftMsg::Attached(AttachedMsg::Open)) }
                if is_attached { { button("maker-detach", t.remove, DraftMsg::Edit(remove)) } }
            </p>
        });
    };
    let (draft, changes) =
        (form.attempt.draft(), link.reform(|msg| Msg::Draft(DraftMsg::Attached(AttachedMsg::Field(msg)))));
    let rows = form.attempt.fields(step, lab.lang()).into_iter().map(|(_, shown)| {
        fields::view(lab, &shown, (draft.fields(), &draft.problems), form.open_item.as_deref(), &changes)
    });
    Some(html! {
        <fieldset class="m-field m-list m-attached" data-testid="maker-attached">
            <Styles css={fields::STYLES} />
            <legend>{ t.explain }</legend>
            { lab.reworded(rows.collect()) }
            { button("maker-attach-done", t.done, DraftMsg::Attached(AttachedMsg::Close)) }
        </fieldset>
    })
}
