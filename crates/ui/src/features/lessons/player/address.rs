//! Opening the lesson that the page's address asks for: a link, a built-in lesson, or a file on the same host.

use std::collections::BTreeSet;
use std::rc::Rc;

use ha_lab_engine::lesson::{LINK_PREFIX, Lesson, limits};
use ha_lab_typed::{max_file_bytes, text_within};
use ha_lab_view::lesson::{Chapter, OpenError, Progress, check_file_address, is_file_address, read_file};
use yew::{Html, html};

use super::{LessonPlayer, Msg, builtin, chapter, history, playback};
use crate::browser;
use crate::browser::own_origin::{self, FetchError};
use crate::core::{Dialog, Effect, HistoryEntry, Lab, Link, Page, Slots};
use crate::widgets::text::problem_item;
use crate::widgets::{dialog, file_text};

/// Where a teacher's own lesson starts.
#[derive(Clone)]
pub enum Start {
    /// At the step with this index.
    Step(usize),
    /// Where the reader left it.
    Last,
    /// After a reload, with the stored answers. The run has already been restored.
    Restored(Progress),
}

/// The result of reading a link or fetching a file.
#[derive(Clone)]
pub struct Loaded {
    /// The file's address, or `None` for a link.
    file: Option<String>,
    start: Start,
    lesson: Result<Rc<Lesson>, OpenError>,
}

/// What the address asks for.
pub struct Request {
    /// The fragment, which may be a lesson's link.
    hash: String,
    /// The name or the file address of the lesson to open.
    name: Option<String>,
    /// Whether this tab has yet to open the request.
    is_new: bool,
}

/// A lesson that couldn't be opened.
pub struct Failure {
    file: Option<String>,
    error: OpenError,
}

impl LessonPlayer {
    /// Returns what the address asks for. The first time, it also restores this tab's lesson.
    pub fn read_address(&mut self, is_first: bool, lab: &mut Lab, link: &Link<Msg>) -> Request {
        let (hash, name) = (browser::hash(), browser::query("lesson"));
        // The query stays in the address when a reader goes on to a drill.
        let name = name.filter(|_| Page::from_hash(&hash) != Page::Drill);
        let is_link = hash.starts_with(LINK_PREFIX);
        self.linked = None;
        // After a reload, the stored lesson is newer than the query. An embedded lab has no saved run to continue with.
        let is_new = is_first
            && (is_link || name.is_some())
            && (lab.is_embedded() || playback::record_request(&browser::search()));
        let name = name.filter(|_| is_new && !is_link);
        // A lesson with a name may have to be fetched, and would then replace the link's.
        if is_first && !lab.is_embedded() && name.is_none() && !(is_link && playback::has_stored_name()) {
            self.restore(lab, link);
            // Back or Forward from another site may lead to an entry that is not the tab's last one.
            if let Some(entry) = HistoryEntry::current().filter(|_| self.playback.is_none() && !self.awaits_lesson)
                && !entry.lesson.is_empty()
            {
                self.revisit(&entry.lesson, lab, link);
            }
        }
        Request { hash, name, is_new }
    }

    /// Opens the lesson that the address asks for, if there is one.
    pub fn open_request(&mut self, Request { hash, name, is_new }: Request, lab: &mut Lab, link: &Link<Msg>) {
        let step = browser::query("step").filter(|_| is_new).and_then(|step| step.parse::<usize>().ok());
        let step = step.map(|step| step.saturating_sub(1));
        let start = step.map_or(Start::Last, Start::Step);
        // A hand-in that is opened on another page changes the address while its lesson is being fetched.
        if is_new || !self.awaits_lesson || hash.starts_with(LINK_PREFIX) {
            self.wanted_challenge =
                browser::query("challenge").filter(|_| is_new).and_then(|number| number.parse().ok());
        }
        let Some(name) = name else {
            if hash.starts_with(LINK_PREFIX) {
                // As a message, it arrives after the app has left another page, which closes any dialog.
                let lesson = Lesson::from_link(&hash).map(Rc::new).map_err(OpenError::Link);
                self.awaits_lesson = true;
                link.emit(Msg::Loaded(Loaded { file: None, start, lesson }));
            }
            return;
        };
        if let Err(name) = self.open_by_name(name, start, lab, link) {
            self.fail(lab, None, OpenError::Unknown(name));
        }
    }

    /// Opens a built-in lesson, a chapter or a file. Returns the name if it is none of them.
    pub(super) fn open_by_name(
        &mut self,
        name: String,
        start: Start,
        lab: &mut Lab,
        link: &Link<Msg>,
    ) -> Result<(), String> {
        let step = if let Start::Step(step) = start { step } else { 0 };
        match (builtin::find(&name), chapter::find(&name)) {
            (Some(lesson), _) => {
                self.open(lab, lesson, Some(name), step);
                return Ok(());
            }
            (None, Some(chapter)) if matches!(start, Start::Last) => {
                chapter::fetch(chapter, chapter::Start::Core, link);
            }
            (None, Some(chapter)) => chapter::fetch(chapter, chapter::Start::Step(step), link),
            (None, None) if is_file_address(&name) => fetch(name, start, link),
            (None, None) => return Err(name),
        }
        self.awaits_lesson = true;
        Ok(())
    }

    /// Opens the lesson with this name or file address, at the challenge with this number. Returns false if there is no such lesson.
    pub fn open_challenge(&mut self, name: String, number: usize, lab: &mut Lab, link: &Link<Msg>) -> bool {
        self.wanted_challenge = Some(number);
        let is_known = self.open_by_name(name, Start::Step(0), lab, link).is_ok();
        self.wanted_challenge.take_if(|_| !is_known);
        is_known
    }

    /// Opens a chapter as a SCORM package, with the challenges that the learning platform counts as solved.
    pub fn start_package(
        &mut self,
        chapter: &'static Chapter,
        step: usize,
        solved: BTreeSet<String>,
        link: &Link<Msg>,
    ) {
        // Students share computers, so nothing that this browser has stored counts.
        playback::clear_storage();
        (self.is_package, self.solved) = (true, solved);
        // The teachers' editor would show the solutions.
        (self.is_teaching, self.awaits_lesson) = (false, true);
        chapter::fetch(chapter, chapter::Start::Step(step), link);
    }

    /// Notes that a lesson has arrived, and returns whether it is still wanted.
    pub(super) fn end_wait(&mut self) -> bool {
        self.awaits_lesson &= self.is_superseded;
        !std::mem::take(&mut self.is_superseded)
    }

    pub(super) fn on_loaded(&mut self, lab: &mut Lab, Loaded { file, start, lesson }: Loaded) {
        if !self.end_wait() {
            return;
        }
        let is_link = file.is_none();
        let loaded = match lesson {
            Ok(lesson) => self.playback_of(Rc::unwrap_or_clone(lesson), file),
            Err(error) => {
                self.linked = is_link.then(String::new);
                return self.fail(lab, file, error);
            }
        };
        let Some(loaded) = loaded else { return self.notify(lab.lang().lesson().empty) };
        let key = loaded.key.clone();
        let is_playing =
            self.playback.as_ref().is_some_and(|playing| playing.key == key && playing.lesson == loaded.lesson);
        match start {
            Start::Restored(progress) => self.resume_at(lab, Some(loaded), progress),
            Start::Last if is_playing => {}
            Start::Last => {
                let step = history::current_step(&key).unwrap_or_else(|| self.course.last(&key));
                self.open(lab, loaded.lesson, loaded.name, step);
            }
            Start::Step(step) => self.open(lab, loaded.lesson, loaded.name, step),
        }
        self.linked = is_link.then_some(key);
    }

    fn fail(&mut self, lab: &Lab, file: Option<String>, error: OpenError) {
        if lab.is_embedded() {
            web_sys::console::error_1(&format!("HA Lab: {}", error.text(lab.lang())).into());
        }
        // A reload tries again.
        playback::forget_request();
        self.failure = Some(Failure { file, error });
        self.effects.push(Effect::Open(Dialog::LessonError));
    }

    /// Renders the dialog that says why a lesson can't be opened.
    pub fn error_dialog(&self, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Option<Html> {
        self.failure.as_ref().map(|failure| failure_dialog(failure, lab, link, slots))
    }

    /// Takes a lesson's link out of the address bar, once neither the lesson nor its error is shown.
    pub fn release_address(&mut self) {
        let playing = self.playback.as_ref().map(|playback| &playback.key);
        if self.failure.is_none() && self.linked.take_if(|linked| Some(&*linked) != playing).is_some() {
            self.effects.push(Effect::Navigate(Page::Lab));
        }
    }
}

ha_lab_systems::on_demand! {
    /// Fetches a lesson's file, and then sends [`Msg::Loaded`]. The tables of the encodings arrive after the player.
    pub fn fetch(address: String, start: Start, link: &Link<Msg>) = fetch_and_decode;
}

fn fetch_and_decode(address: String, start: Start, link: &Link<Msg>) {
    let link = link.clone();
    yew::platform::spawn_local(async move {
        let name = address.clone();
        let loaded =
            |lesson: Result<Lesson, _>| Msg::Loaded(Loaded { file: Some(name), start, lesson: lesson.map(Rc::new) });
        match download(&address).await {
            Ok(bytes) => file_text::send(&link, address, text_within(&bytes, limits::DOCUMENT_BYTES), |text| {
                loaded(text.map_err(OpenError::NoText).and_then(|text| read_file(&text)))
            }),
            Err(error) => link.emit(loaded(Err(error))),
        }
    });
}

async fn download(address: &str) -> Result<Vec<u8>, OpenError> {
    check_file_address(address, &own_origin::origin())?;
    own_origin::fetch(address, max_file_bytes(limits::DOCUMENT_BYTES) + 1).await.map_err(|error| match error {
        FetchError::Redirected => OpenError::Redirected,
        FetchError::Unreachable => OpenError::Unreachable,
        FetchError::Status(status) => OpenError::Status(status),
    })
}

fn failure_dialog(Failure { file, error }: &Failure, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Html {
    const MAX_SHOWN_CHARS: usize = 120;
    let body = html! {
        <div class="body">
            <div class="error" role="alert" data-testid="lesson-error">
                if let Some(file) = file { <p><code>{ file.chars().take(MAX_SHOWN_CHARS).collect::<String>() }</code></p> }
                <p>{ error.text(lab.lang()) }</p>
                if !error.problems().is_empty() { <ul>{ for error.problems().iter().map(|problem| problem_item(lab, problem)) }</ul> }
            </div>
        </div>
    };
    let content = dialog::Content { class: "slim", title: lab.lang().lesson().cannot_open, body, ..Default::default() };
    content.html(lab, &link.effects, slots)
}
