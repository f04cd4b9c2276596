//! Writing a lesson, and giving it to students as a link, a file or a printed handout.

mod attached;
mod checks;
mod files;
pub mod form;
mod handout;
pub mod picker;
mod send;
mod solvability;
mod start_check;
mod state;
mod step_run;
mod stored;
mod tab;
mod task_check;

use ha_lab_engine::lesson;
use yew::Html;

#[cfg(test)]
pub use self::attached::AttachedMsg;
pub use self::files::FileMsg;
#[cfg(test)]
pub use self::files::PictureFile;
pub use self::handout::Edition;
use self::handout::Handout;
use self::send::Sending;
pub use self::state::{DraftMsg, Editor};
pub use self::stored::DRAFT_KEY;
pub use self::tab::{EDITING_KEY, EDITOR_KEY};
use super::player::{Change, LessonPlayer};
use crate::core::{Dialog, Effect, Lab, Link, Slots};

#[derive(Clone)]
pub enum Msg {
    Draft(DraftMsg),

    /// Shows this edition of the handout, or returns to the lab.
    ShowHandout(Option<Edition>),
    DrawPictures,
    Print,

    /// Opens the dialog with the link to the lesson that is playing.
    Send,
    /// Checks the next step of the lesson in that dialog, or else of the draft.
    Check,
    ChooseEdition(lesson::Edition),
    /// Saves the chosen edition as a file.
    SaveEdition,
}

impl Editor {
    pub fn update(
        &mut self,
        msg: Msg,
        player: &mut LessonPlayer,
        lab: &mut Lab,
        link: &Link<Msg>,
        effects: &mut Vec<Effect>,
    ) {
        match msg {
            Msg::Draft(msg) => self.update_draft(msg, player, lab, link, effects),

            Msg::ShowHandout(edition) => self.show_handout(edition, player, lab, link),
            Msg::DrawPictures => self.handout.iter_mut().for_each(|handout| handout.draw(link)),
            Msg::Print => effects.push(Effect::Print),

            Msg::Send => {
                if let Some(playback) = player.playback() {
                    self.sending = Some(Sending::new(playback.lesson.clone(), playback.name.clone(), false));
                    effects.push(Effect::Open(Dialog::SendLesson));
                }
            }
            Msg::Check => {
                let sent = self
                    .sending
                    .as_ref()
                    .and_then(Sending::unpublished)
                    .filter(|_| lab.dialog() == Some(Dialog::SendLesson));
                self.checks.advance(|| sent.map_or_else(|| self.draft.finished(), Clone::clone), lab.lang(), link);
            }
            Msg::ChooseEdition(edition) => self.sending.iter_mut().for_each(|sending| sending.choose(edition)),
            Msg::SaveEdition => effects.extend(self.sending.as_ref().map(Sending::download)),
        }
    }

    fn show_handout(&mut self, edition: Option<Edition>, player: &LessonPlayer, lab: &mut Lab, link: &Link<Msg>) {
        lab.pause();
        let Some((edition, playback)) = edition.zip(player.playback()) else { return self.handout = None };
        self.handout.get_or_insert_with(|| Handout::new(playback, lab.lang(), link)).choose(edition, playback);
    }

    /// Closes the handout and the editor when the player opens a lesson.
    pub fn on_change(&mut self, change: &Change, lab: &mut Lab) {
        if matches!(change, Change::Opened) {
            self.handout = None;
            lab.close_editor();
        }
    }

    /// Renders the handout, if it is open.
    pub fn handout_page(&self, player: &LessonPlayer, lab: &Lab, link: &Link<Msg>) -> Option<Html> {
        Some(handout::view(self.handout.as_ref()?, lab, player.playback()?, link))
    }

    /// Renders the dialog for sending a lesson.
    pub fn send_dialog(&self, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Option<Html> {
        Some(send::view(self.sending.as_ref()?, self, lab, link, slots))
    }
}
