//! Opening a lesson's file in the editor, saving the draft as Markdown, and adding pictures.

use std::rc::Rc;

use ha_lab_engine::lesson::{Lesson, PictureError, ScenarioWarnings, limits};
use ha_lab_engine::scenario::Problem;
use ha_lab_text::lesson::{editor as i18n, pictures};
use ha_lab_text::{Lang, no_text};
use ha_lab_typed::NoText;
use ha_lab_view::lesson::{Draft, picture_files};
use wasm_bindgen::JsCast as _;
use web_sys::{File, js_sys};
use yew::{Callback, Html, TargetCast as _, html};

use super::state::ALERT_ID;
use super::{DraftMsg, Editor, Msg};
use crate::browser;
use crate::core::{Effect, Event, Lab, Link, OpenedMarkdown};
use crate::features::lessons::player::LessonPlayer;
use crate::widgets::file_text;
use crate::widgets::text::problem_item;

#[derive(Clone)]
pub enum FileMsg {
    /// The author has chosen these files with the editor's button.
    Chosen(Vec<File>),
    /// The content of a lesson's file in JSON.
    Json(Result<String, NoText>),
    Markdown(Rc<OpenedMarkdown>),
    SaveMarkdown,
    /// Adds these pictures to the expanded step.
    AddPictures(Vec<File>),
    /// Like [`Self::AddPictures`], but a file that a text already names becomes that picture.
    DropPictures(Vec<File>),
    Picture(PictureFile),
}

/// A picture's file that has been read.
#[derive(Clone)]
pub struct PictureFile {
    /// The name by which a text shows it, if one does.
    pub name: Option<String>,
    pub path: String,
    /// The size of the file. One that is too large isn't read to its end.
    pub size: usize,
    pub bytes: Result<Vec<u8>, NoText>,
}

/// Why the last files couldn't be used.
#[derive(Default)]
pub struct FileErrors {
    messages: Vec<String>,
    problems: Vec<Problem>,
}

fn message(msg: FileMsg) -> Msg {
    Msg::Draft(DraftMsg::File(msg))
}

fn read_picture(file: &File, name: Option<String>, link: &Link<Msg>) {
    let (link, path, size) = (link.clone(), file.name(), file.size() as usize);
    let send = move |bytes| link.emit(message(FileMsg::Picture(PictureFile { name, path, size, bytes })));
    browser::read_bytes(file, limits::PICTURE_BYTES + 1, send);
}

/// Reads the files that a draft's texts name, and returns the others.
fn read_named<'a>(draft: &Draft, files: &'a [File], link: &Link<Msg>) -> Vec<&'a File> {
    let named = picture_files::among(&draft.lesson, &files.iter().map(File::name).collect::<Vec<_>>());
    for (name, index) in &named {
        read_picture(&files[*index], Some(name.clone()), link);
    }
    files
        .iter()
        .enumerate()
        .filter(|(index, _)| named.iter().all(|(_, used)| used != index))
        .map(|(_, file)| file)
        .collect()
}

impl Editor {
    pub(super) fn update_files(
        &mut self,
        msg: FileMsg,
        player: &mut LessonPlayer,
        lab: &mut Lab,
        link: &Link<Msg>,
        effects: &mut Vec<Effect>,
    ) {
        let (lang, was_preview) = (lab.lang(), player.is_preview());
        if !matches!(msg, FileMsg::Picture(_)) {
            self.file_errors = FileErrors::default();
        }
        match msg {
            FileMsg::Chosen(files) => match &files[..] {
                [file] if file.name().to_lowercase().ends_with(".json") => {
                    let (link, name) = (link.clone(), file.name());
                    let send = move |read| file_text::send(&link, name, read, |text| message(FileMsg::Json(text)));
                    browser::read_text(file, limits::DOCUMENT_BYTES, send);
                }
                _ => effects.push(Effect::Publish(Event::FilesChosen(files.into()))),
            },
            FileMsg::Json(Err(why)) => self.report(no_text(lang, why), Vec::new()),
            FileMsg::Json(Ok(text)) => {
                self.read_warnings(&text);
                let draft = Lesson::read(&text).map(Draft::of);
                self.open_draft(draft.map_err(|problems| problems.0), lab);
            }
            FileMsg::Markdown(opened) => {
                self.open(player, lab, effects);
                self.warnings = ScenarioWarnings::in_markdown(&opened.en, &opened.zh);
                let draft = self.draft.with_markdown(&opened.stem, &opened.en, &opened.zh);
                if let Ok(draft) = &draft {
                    read_named(draft, &opened.beside, link);
                }
                self.open_draft(draft.map_err(|problems| problems.0), lab);
            }
            FileMsg::SaveMarkdown if self.validate(true) => {
                let files = self.draft.save_markdown().into_iter();
                effects.extend(
                    files.map(|(name, text)| Effect::Download(name, browser::data_url("text/markdown", &text))),
                );
                self.stored.change();
            }
            FileMsg::SaveMarkdown => {}
            FileMsg::AddPictures(files) => files.iter().for_each(|file| read_picture(file, None, link)),
            FileMsg::DropPictures(files) => {
                let draft = self.replacement.as_ref().unwrap_or(&self.draft);
                for file in read_named(draft, &files, link) {
                    read_picture(file, None, link);
                }
            }
            FileMsg::Picture(file) => {
                if was_preview {
                    self.open(player, lab, effects);
                }
                if let Err(error) = self.take_picture(&file, lang, self.shown_languages(lab)[0]) {
                    self.report(error, Vec::new());
                }
            }
        }
        if was_preview && self.replacement.is_none() && self.file_errors.messages.is_empty() {
            self.preview(player, lab);
        }
    }

    fn open_draft(&mut self, draft: Result<Draft, Vec<Problem>>, lab: &mut Lab) {
        match draft {
            Err(problems) => self.report(lab.lang().lesson().file_bad.into(), problems),
            Ok(draft) if draft.lesson.steps.is_empty() => self.report(i18n::no_steps(lab.lang()).into(), Vec::new()),
            Ok(draft) => {
                self.replace(draft);
                if self.replacement.is_none() {
                    self.show_step(lab);
                    lab.notify(lab.lang().lesson().opened);
                    self.focus = Some(self.tab_stop());
                }
            }
        }
    }

    /// Puts a file into the draft, or into the one that waits to replace it. `language` is that of a step's first text.
    fn take_picture(&mut self, file: &PictureFile, lang: Lang, language: Lang) -> Result<(), String> {
        let bytes = file.bytes.as_ref().map_err(|why| no_text(lang, *why))?;
        let refused = |error: PictureError| pictures::refused(lang, &file.path, file.size, error);
        if let Some(name) = &file.name {
            self.replacement.as_mut().unwrap_or(&mut self.draft).set_picture(name, bytes).map_err(refused)?;
        } else {
            let step = self.draft.open.ok_or(pictures::texts(lang).needs_step)?;
            self.draft.add_picture(step, language, &file.path, bytes).map_err(refused)?;
        }
        self.stored.change();
        Ok(())
    }

    fn report(&mut self, message: String, problems: Vec<Problem>) {
        self.file_errors.messages.push(message);
        (self.file_errors.problems, self.focus) = (problems, Some(ALERT_ID.to_owned()));
    }
}

impl FileErrors {
    pub fn view(&self, lab: &Lab) -> Option<Html> {
        (!self.messages.is_empty()).then(|| {
            html! {
                <div class="error" role="alert" id={ALERT_ID} tabindex="-1" data-testid="maker-file-error">
                    <>{ for self.messages.iter().map(|message| html! { <h3>{ message.clone() }</h3> }) }</>
                    <ul>{ for self.problems.iter().map(|problem| problem_item(lab, problem)) }</ul>
                </div>
            }
        })
    }
}

/// Renders a button that lets the author choose files of these types.
pub fn chooser(
    test_id: String,
    label: &'static str,
    accept: &'static str,
    msg: fn(Vec<File>) -> FileMsg,
    link: &Link<Msg>,
) -> Html {
    let onchange =
        link.reform(move |event: yew::Event| message(msg(browser::take_files(&event.target_unchecked_into()))));
    html! {
        <label class="file small-text">
            <input type="file" multiple=true {accept} data-testid={test_id} aria-label={label} {onchange} />
            <span>{ label }</span>
        </label>
    }
}

/// Returns the handler that adds a pasted screenshot to the expanded step.
pub fn on_paste(link: &Link<Msg>) -> Callback<yew::Event> {
    let link = link.clone();
    Callback::from(move |event: yew::Event| {
        let property = |object: &_, name: &str| js_sys::Reflect::get(object, &name.into()).unwrap_or_default();
        let data = property(&event, "clipboardData");
        // Word processors put a picture of the copied text beside that text.
        let has_text = js_sys::Array::from(&property(&data, "types")).includes(&"text/plain".into(), 0);
        let files = property(&data, "files").dyn_into().as_ref().map_or_default(browser::files_of);
        if !has_text && !files.is_empty() {
            event.prevent_default();
            link.emit(message(FileMsg::AddPictures(files)));
        }
    })
}
