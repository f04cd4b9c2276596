//! Sharing the current state: as a link, a QR code, a file, a figure or a printed sheet.

use std::rc::Rc;

use ha_lab_engine::snapshot::unpack;
use ha_lab_text::{clock, no_code};
use ha_lab_view::figure::{FigureKind, FigureOptions, Palette, spacetime_as};
use ha_lab_view::spacetime::Spacetime;
use ha_lab_view::{file_name, qr};
use wasm_bindgen::{JsCast as _, JsValue};
use web_sys::js_sys::{Array, Function, Reflect};
use web_sys::{HtmlCanvasElement, HtmlInputElement};
use yew::{Callback, Html, TargetCast as _, html};

use crate::browser;
use crate::core::{Dialog, Effect, Event, Feature, Lab, Link, Slot, Slots};
use crate::widgets::button::Button;
use crate::widgets::styles::Styles;
use crate::widgets::text::localized;
use crate::widgets::{dialog, public_address, qr_code};

#[derive(Default)]
pub struct Share {
    figure: FigureKind,
    /// The part of the space-time diagram that is in view, if the diagram is open.
    diagram: Option<Rc<Spacetime>>,
}

#[derive(Clone, Copy)]
pub enum Msg {
    Figure(FigureKind),
    /// Saves the figure as a PNG file.
    Png,
    Print,
}

impl Feature for Share {
    type Msg = Msg;

    const IS_VERBATIM: bool = true;

    fn update(&mut self, msg: Msg, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        match msg {
            Msg::Figure(figure) => self.figure = figure,
            // If the browser can't paint it, the SVG file is still on offer.
            Msg::Png => _ = save_png(&download_name(self, lab, "png")),
            Msg::Print => return vec![Effect::Print],
        }
        Vec::new()
    }

    fn on_event(&mut self, event: &Event, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        match event {
            Event::DialogChanged if lab.dialog == Some(Dialog::Share) => lab.pace.playing = false,
            Event::DialogChanged | Event::RunReplaced | Event::MainViewChanged => self.diagram = None,
            Event::FigureChosen(figure) => self.figure = *figure,
            Event::DiagramInView(diagram) => self.diagram = Some(Rc::clone(diagram)),
            _ => {}
        }
        Vec::new()
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Option<Html> {
        (slot == Slot::Dialog(Dialog::Share)).then(|| view(self, lab, link, slots))
    }
}

const STYLES: &str = include_str!("../../../../../assets/styles/share.css");
/// The longest URL that all programs pass on without truncating it.
const MAX_SAFE_URL: usize = 2_000;
/// Width and height that a figure fits into, in pixels.
const SIZE: (f64, f64) = (960.0, 600.0);
/// The id of the `<img>` from which the PNG is painted.
const FIGURE_ID: &str = "figure";

fn view(state: &Share, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Html {
    let s = lab.lang.share();
    let url = lab.url();
    let body = html! {
        <>
            <Styles css={STYLES} />
            <div class="body share">
                { link_field(lab, &url, &link.effects) }
                { figure(state, lab, link) }
                <div class="code">{ qr_code_or_reason(lab, &url) }</div>
            </div>
            { sheet(state, lab, &url) }
        </>
    };
    let content =
        dialog::Content { class: "sharing", title: s.title, description: s.explain, body, ..Default::default() };
    content.html(lab, &link.effects, slots)
}

/// Renders the link to the snapshot, with buttons to copy it and to save it as a file.
fn link_field(lab: &Lab, url: &str, effects: &Callback<Effect>) -> Html {
    let (t, s) = (lab.lang.texts(), lab.lang.share());
    let select = |event: yew::FocusEvent| event.target_unchecked_into::<HtmlInputElement>().select();
    let name = file_name::of_scenario(lab.player.scenario(), lab.lang, "moment", Some(lab.player.now()), "json");
    html! {
        <div class="address">
            <div class="link">
                <input type="text" readonly=true value={url.to_owned()} aria-label={s.link}
                    data-testid="moment" onfocus={select} />
                { Button { test_id: "moment-copy".into(), class: "primary", text: t.link_copy, ..Button::default() }
                    .html(effects, Effect::CopyLink(url.to_owned())) }
                if let Ok(text) = unpack(url) {
                    <a class="button" data-testid="save-moment" download={name}
                        href={browser::data_url("application/json", &text)}>{ s.save_moment }</a>
                }
            </div>
            if url.len() > MAX_SAFE_URL { <p data-testid="moment-long">{ t.link_long }</p> }
            { public_address::view(lab, effects) }
        </div>
    }
}

/// Renders the link's QR code, or the reason why there is none.
fn qr_code_or_reason(lab: &Lab, url: &str) -> Html {
    let s = lab.lang.share();
    if let Some(code) = qr_code::view(url, s.code) {
        return html! { <>{ code }<p class="fine">{ s.code_explain }</p></> };
    }
    let max_length = qr::LONGEST_ON_PAPER;
    let reason =
        if url.len() <= max_length { s.code_on_paper.to_owned() } else { no_code(lab.lang, url.len(), max_length) };
    html! { <p data-testid="no-code">{ reason }</p> }
}

/// Returns the selected figure as SVG.
fn figure_svg(state: &Share, lab: &Lab, palette: Palette) -> String {
    let options = FigureOptions { lang: lab.lang, palette, width: SIZE.0, height: SIZE.1 };
    // If the space-time diagram is open, the figure shows the part that is in view.
    if let Some(shown) = state.diagram.as_ref().filter(|_| state.figure == FigureKind::Spacetime) {
        return spacetime_as(&lab.player, shown, &options);
    }
    state.figure.draw(&lab.player, lab.selected, &options)
}

fn download_name(state: &Share, lab: &Lab, extension: &str) -> String {
    file_name::of_scenario(lab.player.scenario(), lab.lang, state.figure.word(), Some(lab.player.now()), extension)
}

/// Renders the choice of figures, the preview and the export buttons.
fn figure(state: &Share, lab: &Lab, link: &Link<Msg>) -> Html {
    let s = lab.lang.share();
    let name = |figure_kind: FigureKind| match figure_kind {
        FigureKind::Stage => s.stage,
        FigureKind::Anatomy => s.anatomy,
        FigureKind::Diagram => s.diagram,
        FigureKind::Numbers => s.numbers,
        FigureKind::Spacetime => s.spacetime,
    };
    let choice = |figure_kind: FigureKind| {
        let test_id = format!("figure-{}", figure_kind.word());
        Button { test_id, text: name(figure_kind), pressed: Some(state.figure == figure_kind), ..Button::default() }
            .html(link, Msg::Figure(figure_kind))
    };
    let button = |test_id: &str, text: &'static str, msg: Msg| {
        Button { test_id: test_id.to_owned(), text, ..Button::default() }.html(link, msg)
    };
    let svg = browser::data_url("image/svg+xml", &figure_svg(state, lab, Palette::read(browser::style_property)));
    html! {
        <div class="figures">
            <div class="choices" role="group" aria-label={s.figure}>{ for FigureKind::ALL.map(choice) }</div>
            <img id={FIGURE_ID} data-testid="figure" alt={format!("{}: {}", s.figure, name(state.figure))} src={svg.clone()} />
            <div class="choices">
                <a class="button" data-testid="save-svg" download={download_name(state, lab, "svg")} href={svg}>{ s.save_svg }</a>
                { button("save-png", s.save_png, Msg::Png) }
                { button("print", s.print, Msg::Print) }
            </div>
        </div>
    }
}

/// Renders the sheet that is printed instead of the page: the figure in the light theme, its description and its link.
fn sheet(state: &Share, lab: &Lab, url: &str) -> Html {
    let code = qr_code::for_print(url, lab.lang.share().code);
    // A large QR code replaces the URL, which would be too long to type anyway.
    let shows_url = url.len() <= qr::LONGEST || code.is_none();
    let scenario = lab.player.scenario();
    let title = localized(lab.lang, &scenario.title);
    let title = if title.is_empty() { lab.lang.texts().own_system } else { title };
    let svg = browser::data_url(
        "image/svg+xml",
        &figure_svg(state, lab, browser::with_light_theme(|| Palette::read(browser::style_property))),
    );
    html! {
        <section class="sheet" aria-hidden="true" data-testid="sheet">
            <img alt="" src={svg} />
            <div class="about">
                <div>
                    <h2>{ format!("{title} · {}", clock(lab.player.now().us())) }</h2>
                    <p class="told">{ localized(lab.lang, &scenario.story) }</p>
                    if shows_url { <p class="where">{ url.to_owned() }</p> }
                </div>
                { code.unwrap_or_default() }
            </div>
        </section>
    }
}

/// Paints the figure at twice its size, and downloads it as a PNG file.
fn save_png(name: &str) -> Result<(), JsValue> {
    let picture = browser::by_id(FIGURE_ID).ok_or(JsValue::NULL)?;
    let size = |side: &str| Reflect::get(&picture, &side.into()).map(|size| size.as_f64().unwrap_or_default() * 2.0);
    let (width, height) = (size("naturalWidth")?, size("naturalHeight")?);
    let canvas: HtmlCanvasElement = browser::document().create_element("canvas")?.dyn_into()?;
    canvas.set_width(width as u32);
    canvas.set_height(height as u32);
    let context = canvas.get_context("2d")?.ok_or(JsValue::NULL)?;
    let draw: Function = Reflect::get(&context, &"drawImage".into())?.dyn_into()?;
    draw.apply(&context, &Array::of5(&picture, &0.into(), &0.into(), &width.into(), &height.into()))?;
    browser::download(name, &canvas.to_data_url()?);
    Ok(())
}
