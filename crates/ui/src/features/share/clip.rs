//! The export of an animated GIF: its stretch, a preview, and the work of planning and drawing it, which runs in slices.

use std::cell::Cell;
use std::rc::Rc;
use std::time::Duration;

use ha_lab_sim::SimTime;
use ha_lab_text::export::clip as say;
use ha_lab_text::length;
use ha_lab_view::export::figure::Palette;
use ha_lab_view::export::figure::clip::{Clip, ClipError, ClipOptions, ClipPlanner};
use ha_lab_view::export::file_name;
use ha_lab_view::forms::number_input::NumberInput;
use wasm_bindgen::JsValue;
use yew::platform::spawn_local;
use yew::platform::time::sleep;
use yew::{Callback, Html, InputEvent, html};

use crate::browser::{self, images};
use crate::core::Lab;
use crate::widgets::button::Button;
use crate::widgets::form::input_value;
use crate::widgets::number_field::NumberField;

/// How long planning runs before the page gets its turn, in milliseconds.
const SLICE_MS: f64 = 25.0;

#[derive(Default)]
pub struct ClipExport {
    /// The start and the end, as typed. An empty one takes its default.
    times: [String; 2],
    for_phones: bool,
    stage: Stage,
    /// The work in progress.
    work: Option<BackgroundWork>,
}

#[derive(Default)]
enum Stage {
    /// A time isn't valid. Its field says why.
    #[default]
    Invalid,
    Planning,
    Refused(ClipError),
    Planned(Box<Planned>),
}

struct Planned {
    clip: Clip,
    /// The index and the data URL of the frame in the preview.
    preview: (usize, String),
    export: Export,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Export {
    NotStarted,
    /// This many frames are done.
    Drawing(usize),
    /// The file has this many bytes.
    Saved(usize),
    Failed,
}

#[derive(Clone)]
pub enum Msg {
    /// The text of the start (0) or the end (1) was edited.
    Time(usize, String),
    TogglePhones,
    Preview(usize),
    Save,
    Cancel,
    Planned(Result<Box<Clip>, ClipError>),
    Export(Export),
}

/// Work in the background, which stops when this is dropped.
struct BackgroundWork(Rc<Cell<bool>>);

impl BackgroundWork {
    /// Starts work that must end, without a message, once its flag is set.
    fn start<F: Future<Output = ()> + 'static>(work: impl FnOnce(Rc<Cell<bool>>) -> F) -> Self {
        let is_cancelled = Rc::new(Cell::new(false));
        spawn_local(work(Rc::clone(&is_cancelled)));
        Self(is_cancelled)
    }
}

impl Drop for BackgroundWork {
    fn drop(&mut self) {
        self.0.set(true);
    }
}

impl Planned {
    fn show(&mut self, index: usize) {
        let index = index.min(self.clip.frames().len() - 1);
        self.preview = (index, browser::data_url("image/svg+xml", &self.clip.svg(index)));
    }
}

impl ClipExport {
    /// Starts to plan the default clip of the lab's run.
    pub fn new(lab: &Lab, link: &Callback<Msg>) -> Self {
        let mut export = Self::default();
        export.plan(lab, link);
        export
    }

    /// Whether the GIF is being drawn.
    pub fn is_drawing(&self) -> bool {
        matches!(&self.stage, Stage::Planned(planned) if matches!(planned.export, Export::Drawing(_)))
    }

    pub fn update(&mut self, msg: Msg, lab: &Lab, link: &Callback<Msg>) {
        match (msg, &mut self.stage) {
            (Msg::Time(which, text), _) => {
                self.times[which] = text;
                self.plan(lab, link);
            }
            (Msg::TogglePhones, _) => {
                self.for_phones ^= true;
                self.plan(lab, link);
            }
            (Msg::Planned(Ok(clip)), Stage::Planning) => {
                let mut planned = Planned { clip: *clip, preview: Default::default(), export: Export::NotStarted };
                planned.show(planned.clip.frames().len() / 3);
                self.stage = Stage::Planned(Box::new(planned));
            }
            (Msg::Planned(Err(error)), Stage::Planning) => self.stage = Stage::Refused(error),
            (Msg::Preview(index), Stage::Planned(planned)) => planned.show(index),
            (Msg::Save, Stage::Planned(planned)) => {
                planned.export = Export::Drawing(0);
                let (clip, link) = (planned.clip.clone(), link.clone());
                let name =
                    file_name::of_scenario(lab.player().scenario(), lab.lang(), "clip", Some(clip.stretch().0), "gif");
                self.work = Some(BackgroundWork::start(|is_cancelled| async move {
                    let outcome = save(clip, &name, &is_cancelled, &link).await;
                    if !is_cancelled.get() {
                        link.emit(Msg::Export(outcome.unwrap_or(Export::Failed)));
                    }
                }));
            }
            (Msg::Cancel, Stage::Planned(planned)) => (planned.export, self.work) = (Export::NotStarted, None),
            // A frame that was being drawn during Cancel still reports its progress.
            (Msg::Export(export), Stage::Planned(planned)) if self.work.is_some() => planned.export = export,
            _ => {}
        }
    }

    /// Stops any work, and plans the clip that the fields describe.
    fn plan(&mut self, lab: &Lab, link: &Callback<Msg>) {
        self.work = None;
        let read = |text: &String| {
            if text.trim().is_empty() {
                Some(None)
            } else {
                NumberInput::TIME.read(text).map(|us| Some(SimTime::from_us(us)))
            }
        };
        let [Some(from), Some(to)] = self.times.each_ref().map(read) else { return self.stage = Stage::Invalid };
        let mut options = ClipOptions::new(lab.lang(), Palette::read(browser::style_property));
        (options.from, options.to, options.for_phones) = (from, to, self.for_phones);
        self.stage = match ClipPlanner::new(lab.player().clone(), options) {
            Ok(planner) => {
                self.work = Some(BackgroundWork::start(|is_cancelled| plan(planner, is_cancelled, link.clone())));
                Stage::Planning
            }
            Err(error) => Stage::Refused(error),
        };
    }

    pub fn view(&self, lab: &Lab, link: &Callback<Msg>) -> Html {
        let t = say::texts(lab.lang());
        let planned = if let Stage::Planned(planned) = &self.stage { Some(&**planned) } else { None };
        let defaults = planned.map(|planned| <[SimTime; 2]>::from(planned.clip.stretch()));
        let field = |which: usize, id: &'static str, label: &'static str| {
            let placeholder = defaults.map(|times| length(lab.lang(), times[which].us() / 100_000 * 100_000));
            html! {
                <div class="clip-time">
                    <label for={id}>{ label }</label>
                    <NumberField id={id} label={label} lang={lab.lang()} input={NumberInput::TIME} value={self.times[which].clone()}
                        {placeholder} on_input={link.reform(move |text| Msg::Time(which, text))} />
                </div>
            }
        };
        let (status, is_wrong) = self.status(lab);
        // One button has both roles, so that it keeps the focus.
        let (text, msg) =
            if self.is_drawing() { (lab.lang().texts().cancel, Msg::Cancel) } else { (t.save, Msg::Save) };
        let class = if self.is_drawing() { "" } else { "primary" };
        let button =
            Button { test_id: "clip-save".into(), class, text, disabled: planned.is_none(), ..Button::default() };
        html! {
            <>
                <div class="choices">
                    { field(0, "clip-from", t.from) }
                    { field(1, "clip-to", t.to) }
                    <label>
                        <input type="checkbox" data-testid="clip-phones" checked={self.for_phones}
                            onchange={link.reform(|_| Msg::TogglePhones)} />
                        { t.for_phones }
                    </label>
                </div>
                <div class="clip-preview">
                    if let Some(Planned { clip, preview: (index, url), .. }) = planned {
                        <img data-testid="clip-preview" alt={t.preview} src={url.clone()} />
                        <input type="range" min="0" max={(clip.frames().len() - 1).to_string()} value={index.to_string()}
                            aria-label={t.frame} data-testid="clip-frame"
                            oninput={link.reform(|event: InputEvent| Msg::Preview(input_value(&event).parse().unwrap_or(0)))} />
                    }
                </div>
                <div class="choices">
                    { button.html(link, msg) }
                    if let Some(Planned { clip, export: Export::Drawing(done), .. }) = planned {
                        <progress max={clip.frames().len().to_string()} value={done.to_string()} aria-label={t.save}></progress>
                    }
                    <p class={if is_wrong { "wrong" } else { "fine" }} role="status" data-testid="clip-status">{ status }</p>
                </div>
            </>
        }
    }

    /// Returns the line beside the button, and whether it reports a problem.
    fn status(&self, lab: &Lab) -> (String, bool) {
        let t = say::texts(lab.lang());
        match &self.stage {
            Stage::Invalid => (String::new(), false),
            Stage::Planning => (t.planning.into(), false),
            Stage::Refused(error) => (error.text(lab.lang()), true),
            Stage::Planned(planned) => match planned.export {
                Export::NotStarted => (planned.clip.summary(lab.lang()), false),
                Export::Drawing(_) => (t.drawing.into(), false),
                Export::Saved(bytes) => (say::saved(lab.lang(), bytes), false),
                Export::Failed => (t.not_drawn.into(), true),
            },
        }
    }
}

async fn plan(mut planner: ClipPlanner, is_cancelled: Rc<Cell<bool>>, link: Callback<Msg>) {
    loop {
        sleep(Duration::ZERO).await;
        if is_cancelled.get() {
            return;
        }
        let deadline_ms = browser::now_ms() + SLICE_MS;
        match planner.advance(|| browser::now_ms() > deadline_ms) {
            Ok(true) => {}
            Ok(false) => return link.emit(Msg::Planned(Ok(Box::new(planner.finish())))),
            Err(error) => return link.emit(Msg::Planned(Err(error))),
        }
    }
}

/// Draws and encodes the frames one at a time, and downloads the file.
async fn save(mut clip: Clip, name: &str, is_cancelled: &Cell<bool>, link: &Callback<Msg>) -> Result<Export, JsValue> {
    /// The progress is reported after this many frames, because each report renders the dialog.
    const REPORT_EVERY: usize = 8;
    let ((width, height), mut encoder) = (clip.size(), clip.encoder());
    let canvas = images::Canvas::new(width.into(), height.into())?;
    for index in 0..clip.frames().len() {
        let image = images::load_svg(&clip.svg(index)).await?;
        if is_cancelled.get() {
            return Ok(Export::NotStarted);
        }
        canvas.draw(&image)?;
        encoder.add(canvas.pixels()?, clip.frames()[index].delay_cs);
        if index % REPORT_EVERY == 0 {
            link.emit(Msg::Export(Export::Drawing(index)));
        }
    }
    let file = encoder.finish();
    images::download_bytes(name, "image/gif", &file)?;
    Ok(Export::Saved(file.len()))
}
