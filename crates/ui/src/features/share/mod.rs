//! Sharing the current state: as a link, a QR code, embed code, a file, a figure, an animated GIF or a printed sheet.

mod clip;
#[cfg(test)]
mod page_tests;
mod sequence;
mod sheet;

use std::rc::Rc;

use ha_lab_engine::snapshot::unpack;
use ha_lab_text::no_code;
use ha_lab_view::export::embed_code::embed_code;
use ha_lab_view::export::figure::{self as figures, FigureKind, FigureOptions, Palette, spacetime_as};
use ha_lab_view::export::{file_name, qr};
use ha_lab_view::inspector::spacetime::Spacetime;
use ha_lab_view::sequence::ShownSequence;
use wasm_bindgen::{JsCast as _, JsValue};
use web_sys::{HtmlImageElement, HtmlInputElement, HtmlTextAreaElement};
use yew::platform::spawn_local;
use yew::{FocusEvent, Html, TargetCast as _, html};

use self::clip::ClipExport;
use self::sequence::SequenceExport;
use crate::browser::images::Canvas;
use crate::browser::{self};
use crate::core::{Dialog, Effect, Event, Feature, Lab, Link, MainView, Page, Slot, Slots};
use crate::widgets::button::Button;
use crate::widgets::styles::Styles;
use crate::widgets::{dialog, public_address, qr_code};

#[derive(Default)]
pub struct Share {
    figure: FigureKind,
    /// The figures that have something to show, while the dialog is open.
    offered: Vec<FigureKind>,
    /// The part of the space-time diagram that is in view, if the diagram is open.
    diagram: Option<Rc<Spacetime>>,
    /// The sequence figure that Why? shows, if it has one.
    shown_sequence: Option<Rc<ShownSequence>>,
    /// The export of a GIF, while it is shown instead of the figure.
    clip: Option<ClipExport>,
    /// The sequence figure, while it is the chosen one. Building it takes a replay.
    sequence: Option<SequenceExport>,
    /// Whether the embed code has been copied, once the user has asked for it.
    is_embed_copied: Option<bool>,
    /// What became of the last image that the user copied or saved.
    image_status: &'static str,
    is_printing: bool,
}

#[derive(Clone)]
pub enum Msg {
    Figure(FigureKind),
    ShowClip,
    Clip(clip::Msg),
    Sequence(sequence::Msg),
    /// Saves the figure as a PNG file.
    Png,
    CopyImage,
    ImageCopied(bool),
    CopyEmbed,
    EmbedCopied(bool),
    Print,
    /// The browser starts or stops printing.
    Printing(bool),
}

impl Feature for Share {
    type Msg = Msg;

    const IS_VERBATIM: bool = true;

    fn start(&mut self, _: &Lab, link: &Link<Msg>) {
        if !cfg!(test) {
            let link = link.clone();
            browser::on_print(move |is_printing| link.emit(Msg::Printing(is_printing)));
        }
    }

    fn update(&mut self, msg: Msg, lab: &mut Lab, link: &Link<Msg>) -> Vec<Effect> {
        let (s, link) = (lab.lang().share(), link.clone());
        match msg {
            Msg::Figure(figure) => (self.figure, self.clip, self.image_status) = (figure, None, ""),
            Msg::ShowClip => _ = self.clip.get_or_insert_with(|| ClipExport::new(lab, &link.reform(Msg::Clip))),
            Msg::Clip(msg) => {
                if let Some(clip) = &mut self.clip {
                    clip.update(msg, lab, &link.reform(Msg::Clip));
                }
            }
            Msg::Sequence(msg) => {
                if let Some(sequence) = &mut self.sequence {
                    sequence.update(msg, lab, &link.reform(Msg::Sequence));
                }
            }
            Msg::Png => self.image_status = self.save_png(lab).map_or(s.image_failed, |()| ""),
            Msg::CopyImage => match paint_figure().map(|canvas| canvas.copy()) {
                Ok(copied) => spawn_local(async move { link.emit(Msg::ImageCopied(copied.await)) }),
                Err(_) => self.image_status = s.image_failed,
            },
            Msg::ImageCopied(true) => self.image_status = s.image_copied,
            Msg::ImageCopied(false) => {
                self.image_status = self.save_png(lab).map_or(s.image_failed, |()| s.image_saved);
            }
            Msg::CopyEmbed => {
                let copied = browser::copy(&embed_code(lab.player(), &browser::public_url()));
                spawn_local(async move { link.emit(Msg::EmbedCopied(copied.await)) });
            }
            Msg::EmbedCopied(is_copied) => self.is_embed_copied = Some(is_copied),
            Msg::Print => return vec![Effect::Print],
            Msg::Printing(is_printing) => self.is_printing = is_printing,
        }
        self.prepare_sequence(lab);
        Vec::new()
    }

    fn on_event(&mut self, event: &Event, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        match event {
            Event::DialogChanged if lab.dialog() == Some(Dialog::Share) => {
                lab.pause();
                self.offer_figures(lab);
            }
            Event::Seeked if lab.dialog() == Some(Dialog::Share) => self.offer_figures(lab),
            Event::DialogChanged | Event::RunReplaced | Event::MainViewChanged => {
                *self = Self { figure: self.figure, ..Self::default() };
                if lab.dialog() == Some(Dialog::Share) {
                    self.offer_figures(lab);
                }
            }
            Event::FigureChosen(figure) => self.figure = *figure,
            Event::DiagramInView(diagram) => self.diagram = Some(Rc::clone(diagram)),
            Event::SequenceInView(shown) => {
                (self.shown_sequence, self.sequence) = (Some(Rc::clone(shown)), None);
                self.offer_figures(lab);
                lab.request_render();
            }
            Event::Frame { .. } => self.sequence.iter_mut().for_each(|sequence| sequence.advance(lab)),
            Event::LanguageChanged => self.sequence = None,
            _ => {}
        }
        self.prepare_sequence(lab);
        Vec::new()
    }

    fn is_busy(&self, _: &Lab) -> bool {
        self.sequence.as_ref().is_some_and(SequenceExport::is_searching)
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Option<Html> {
        match slot {
            Slot::Dialog(Dialog::Share) => Some(view(self, lab, link, slots)),
            Slot::Banner if lab.dialog() == Some(Dialog::Share) => Some(self.sheet(lab, self.figure)),
            Slot::Banner if self.is_printing && lab.page() == Page::Lab => {
                let is_diagram = lab.main_view() == MainView::Spacetime;
                Some(self.sheet(lab, if is_diagram { FigureKind::Spacetime } else { FigureKind::Stage }))
            }
            _ => None,
        }
    }
}

impl Share {
    fn offer_figures(&mut self, lab: &Lab) {
        let is_shown = |kind: &FigureKind| *kind == FigureKind::Sequence && self.shown_sequence.is_some();
        self.offered =
            FigureKind::ALL.into_iter().filter(|kind| is_shown(kind) || kind.has_content(lab.player())).collect();
        if !self.offered.contains(&self.figure) {
            self.figure = FigureKind::Stage;
        }
    }

    fn prepare_sequence(&mut self, lab: &Lab) {
        if self.figure == FigureKind::Sequence && lab.dialog() == Some(Dialog::Share) {
            self.sequence.get_or_insert_with(|| SequenceExport::new(lab, self.shown_sequence.clone()));
        }
    }

    /// Returns a figure of a run as SVG.
    fn svg(&self, lab: &Lab, figure: FigureKind, palette: Palette) -> String {
        let options = FigureOptions { lang: lab.lang(), palette, width: SIZE.0, height: SIZE.1 };
        // If the space-time diagram is open, the figure shows the part that is in view.
        if let Some(shown) = self.diagram.as_ref().filter(|_| figure == FigureKind::Spacetime) {
            return spacetime_as(lab.player(), shown, &options);
        }
        if let Some(sequence) = self.sequence.as_ref().filter(|_| figure == FigureKind::Sequence) {
            let options = FigureOptions { width: SEQUENCE_WIDTH, ..options };
            return match &sequence.figure {
                Some(figure) => figures::sequence(figure, &options),
                None => figures::sequence_of_run(lab.player(), sequence.options(), &options),
            };
        }
        let machine = figures::machine_with_states(lab.player(), lab.selected());
        figure.draw(lab.player(), machine.unwrap_or(lab.selected()), &options)
    }

    /// Renders the printed sheet, in the light theme. It has both stages of a comparison.
    fn sheet(&self, lab: &Lab, figure: FigureKind) -> Html {
        let palette = browser::with_light_theme(|| Palette::read(browser::style_property));
        let twin = lab.twin().filter(|_| figure == FigureKind::Stage).map(|twin| &twin.lab);
        sheet::view(lab, [lab].into_iter().chain(twin).map(|run| self.svg(run, figure, palette.clone())))
    }

    fn download_name(&self, lab: &Lab, extension: &str) -> String {
        file_name::of_scenario(
            lab.player().scenario(),
            lab.lang(),
            self.figure.word(),
            Some(lab.player().now()),
            extension,
        )
    }

    fn save_png(&self, lab: &Lab) -> Result<(), JsValue> {
        browser::download(&self.download_name(lab, "png"), &paint_figure()?.png_url()?);
        Ok(())
    }
}

const STYLES: &str = include_str!("../../../../../assets/styles/share.css");
/// The longest URL that all programs pass on without truncating it.
const MAX_SAFE_URL: usize = 2_000;
/// Width and height that a figure fits into, in pixels.
const SIZE: (f64, f64) = (960.0, 600.0);
/// The width of a sequence figure, which is that of a column of text.
const SEQUENCE_WIDTH: f64 = 680.0;
/// The id of the `<img>` from which the PNG is painted.
const FIGURE_ID: &str = "figure";

fn view(state: &Share, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Html {
    let s = lab.lang().share();
    let url = lab.url();
    let body = html! {
        <>
            <Styles css={STYLES} />
            <div class="body share">
                { link_field(state, lab, &url, link) }
                { pictures(state, lab, link) }
                <div class="code">{ qr_code_or_reason(lab, &url) }</div>
            </div>
        </>
    };
    let has_changes = state.clip.as_ref().is_some_and(ClipExport::is_drawing);
    let content = dialog::Content {
        class: "sharing",
        title: s.title,
        description: s.explain,
        body,
        has_changes,
        ..Default::default()
    };
    content.html(lab, &link.effects, slots)
}

/// Renders the link to the snapshot, with buttons to copy it, to copy embed code and to save it as a file.
fn link_field(state: &Share, lab: &Lab, url: &str, link: &Link<Msg>) -> Html {
    let (t, s, effects) = (lab.lang().texts(), lab.lang().share(), &link.effects);
    let select = |event: FocusEvent| event.target_unchecked_into::<HtmlInputElement>().select();
    let name = file_name::of_scenario(lab.player().scenario(), lab.lang(), "moment", Some(lab.player().now()), "json");
    html! {
        <div class="address">
            <div class="link">
                <input type="text" readonly=true value={url.to_owned()} aria-label={s.link}
                    data-testid="moment" onfocus={select} />
                { Button { test_id: "moment-copy".into(), class: "primary", text: t.link_copy, ..Button::default() }
                    .html(effects, Effect::CopyLink(url.to_owned())) }
                { Button { test_id: "copy-embed".into(), text: s.copy_embed, ..Button::default() }.html(link, Msg::CopyEmbed) }
                if let Ok(text) = unpack(url) {
                    <a class="button" data-testid="save-moment" download={name}
                        href={browser::data_url("application/json", &text)}>{ s.save_snapshot }</a>
                }
            </div>
            if url.len() > MAX_SAFE_URL { <p data-testid="moment-long">{ t.link_long }</p> }
            <div role="status" data-testid="embed-status">
                if let Some(is_copied) = state.is_embed_copied { <p>{ if is_copied { s.embed_copied } else { s.embed_by_hand } }</p> }
            </div>
            if state.is_embed_copied.is_some() { { embed_field(lab) } }
            { public_address::view(lab, effects) }
        </div>
    }
}

/// Renders the link's QR code, or the reason why there is none.
fn qr_code_or_reason(lab: &Lab, url: &str) -> Html {
    let s = lab.lang().share();
    if let Some(code) = qr_code::view(url, s.code) {
        return html! { <>{ code }<p class="fine">{ s.code_explain }</p></> };
    }
    let max_length = qr::LONGEST_ON_PAPER;
    let reason =
        if url.len() <= max_length { s.code_on_paper.to_owned() } else { no_code(lab.lang(), url.len(), max_length) };
    html! { <p data-testid="no-code">{ reason }</p> }
}

fn embed_field(lab: &Lab) -> Html {
    let code = embed_code(lab.player(), &browser::public_url());
    let select = |event: FocusEvent| event.target_unchecked_into::<HtmlTextAreaElement>().select();
    html! {
        <textarea readonly=true rows={(code.lines().count() + 1).to_string()} value={code.clone()}
            aria-label={lab.lang().share().embed_code} data-testid="embed-code" onfocus={select} />
    }
}

/// Renders the choice between the figures and the animation, and whichever is chosen.
fn pictures(state: &Share, lab: &Lab, link: &Link<Msg>) -> Html {
    let choice = |id: &str, text: &'static str, is_chosen: bool, msg: Msg| {
        Button { test_id: format!("figure-{id}"), text, pressed: Some(is_chosen), ..Button::default() }.html(link, msg)
    };
    let figures = state.offered.iter().map(|&kind| {
        choice(kind.word(), figure_name(lab, kind), state.clip.is_none() && state.figure == kind, Msg::Figure(kind))
    });
    html! {
        <div class="figures">
            <div class="choices" role="group" aria-label={lab.lang().share().figure}>
                { for figures }
                if lab.has_clients() {
                    { choice("clip", ha_lab_text::export::clip::texts(lab.lang()).animation, state.clip.is_some(), Msg::ShowClip) }
                }
            </div>
            if let Some(clip) = &state.clip { { clip.view(lab, &link.reform(Msg::Clip)) } } else { { figure(state, lab, link) } }
        </div>
    }
}

fn figure_name(lab: &Lab, kind: FigureKind) -> &'static str {
    let s = lab.lang().share();
    match kind {
        FigureKind::Stage => s.stage,
        FigureKind::Anatomy => s.anatomy,
        FigureKind::Diagram => s.diagram,
        FigureKind::Numbers => s.numbers,
        FigureKind::Spacetime => s.spacetime,
        FigureKind::Sequence => ha_lab_text::sequence::texts(lab.lang()).title,
    }
}

/// Renders the figure's preview and its export buttons.
fn figure(state: &Share, lab: &Lab, link: &Link<Msg>) -> Html {
    let s = lab.lang().share();
    let button = |test_id: &str, text: &'static str, msg: Msg| {
        Button { test_id: test_id.to_owned(), text, ..Button::default() }.html(link, msg)
    };
    let svg = browser::data_url("image/svg+xml", &state.svg(lab, state.figure, Palette::read(browser::style_property)));
    let (sequence, sequence_link) =
        (state.sequence.as_ref().filter(|_| state.figure == FigureKind::Sequence), link.reform(Msg::Sequence));
    html! {
        <>
            { sequence.map_or_default(|sequence| sequence.choices(lab, &sequence_link)) }
            <img id={FIGURE_ID} data-testid="figure" alt={format!("{}: {}", s.figure, figure_name(lab, state.figure))} src={svg.clone()} />
            <div class="choices">
                { button("copy-image", s.copy_image, Msg::CopyImage) }
                { button("save-png", s.save_png, Msg::Png) }
                <a class="button" data-testid="save-svg" download={state.download_name(lab, "svg")} href={svg}>{ s.save_svg }</a>
                { sequence.map_or_default(|sequence| sequence.mermaid_button(lab, &sequence_link)) }
                { button("print", s.print, Msg::Print) }
                <p class="fine" role="status" data-testid="image-status">{ state.image_status }</p>
            </div>
            { sequence.map_or_default(|sequence| sequence.code(lab)) }
        </>
    }
}

/// Paints the figure in the preview at twice its size.
fn paint_figure() -> Result<Canvas, JsValue> {
    let image: HtmlImageElement = browser::by_id(FIGURE_ID).ok_or(JsValue::NULL)?.dyn_into()?;
    let canvas = Canvas::new(2 * image.natural_width(), 2 * image.natural_height())?;
    canvas.draw(&image)?;
    Ok(canvas)
}
