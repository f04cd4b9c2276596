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
use yew::{Html, TargetCast as _, html};

use crate::browser;
use crate::core::{Dialog, Effect, Event, Feature, Lab, Link, Slot, Slots};
use crate::widgets::button::Button;
use crate::widgets::styles::Styles;
use crate::widgets::text::localized;
use crate::widgets::{dialog, qr_code};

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

    fn update(&mut self, msg: Msg, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        match msg {
            Msg::Figure(figure) => self.figure = figure,
            // If the browser can't paint it, the SVG file is still on offer.
            Msg::Png => _ = save_png(&file(self, lab, "png")),
            Msg::Print => return vec![Effect::Print],
        }
        Vec::new()
    }

    fn on_event(&mut self, event: &Event, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        match event {
            Event::DialogChanged if lab.dialog == Some(Dialog::Share) => lab.pace.playing = false,
            Event::DialogChanged => self.diagram = None,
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

/// What only this dialog and its printed sheet need of the style sheet.
const STYLES: &str = include_str!("../../../../../assets/styles/share.css");
/// Letters of an address that every program passes on whole.
const HANDY: usize = 2_000;
/// Width and height that a figure fits into, in pixels.
const SIZE: (f64, f64) = (960.0, 600.0);
/// The figure on the page, from which the PNG is painted.
const FIGURE: &str = "figure";

/// The dialog.
fn view(state: &Share, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Html {
    let s = lab.lang.share();
    let url = lab.url();
    let body = html! {
        <>
            <Styles css={STYLES} />
            <div class="body share">
                { address(lab, &url, link) }
                { figure(state, lab, link) }
                <div class="code">{ code_or_why(lab, &url) }</div>
            </div>
            { sheet(state, lab, &url) }
        </>
    };
    dialog::Content { class: "sharing", title: s.title, description: s.explain, body, ..Default::default() }.html(
        lab,
        &link.effects,
        slots,
    )
}

/// The address of this moment, ready to be copied.
fn address(lab: &Lab, url: &str, link: &Link<Msg>) -> Html {
    let (t, s) = (lab.lang.texts(), lab.lang.share());
    let select = |event: yew::FocusEvent| event.target_unchecked_into::<HtmlInputElement>().select();
    let name = file_name::of_scenario(lab.player.scenario(), lab.lang, "moment", Some(lab.player.now()), "json");
    html! {
        <div class="address">
            <div class="link">
                <input type="text" readonly=true value={url.to_owned()} aria-label={s.link}
                    data-testid="moment" onfocus={select} />
                { Button { test_id: "moment-copy".into(), class: "primary", text: t.link_copy, ..Button::default() }
                    .html(&link.effects, Effect::CopyLink(url.to_owned())) }
                if let Ok(text) = unpack(url) {
                    <a class="button" data-testid="save-moment" download={name}
                        href={browser::data_url("application/json", &text)}>{ s.save_moment }</a>
                }
            </div>
            if url.len() > HANDY { <p data-testid="moment-long">{ t.link_long }</p> }
        </div>
    }
}

/// The code of the link, or why it has none.
fn code_or_why(lab: &Lab, url: &str) -> Html {
    let s = lab.lang.share();
    if let Some(code) = qr_code::view(url, s.code) {
        return html! { <>{ code }<p class="fine">{ s.code_explain }</p></> };
    }
    let most = qr::LONGEST_ON_PAPER;
    let why = if url.len() <= most { s.code_on_paper.to_owned() } else { no_code(lab.lang, url.len(), most) };
    html! { <p data-testid="no-code">{ why }</p> }
}

/// The chosen figure as an SVG, in this theme.
fn drawn(state: &Share, lab: &Lab, palette: Palette) -> String {
    let look = FigureOptions { lang: lab.lang, palette, width: SIZE.0, height: SIZE.1 };
    // Whoever has it open gets what is in sight there.
    if let Some(shown) = state.diagram.as_ref().filter(|_| state.figure == FigureKind::Spacetime) {
        return spacetime_as(&lab.player, shown, &look);
    }
    state.figure.draw(&lab.player, lab.selected, &look)
}

fn file(state: &Share, lab: &Lab, ending: &str) -> String {
    file_name::of_scenario(lab.player.scenario(), lab.lang, state.figure.word(), Some(lab.player.now()), ending)
}

/// Figures to choose from, and what can be done with the chosen one.
fn figure(state: &Share, lab: &Lab, link: &Link<Msg>) -> Html {
    let s = lab.lang.share();
    let name = |what: FigureKind| match what {
        FigureKind::Stage => s.stage,
        FigureKind::Anatomy => s.anatomy,
        FigureKind::Diagram => s.diagram,
        FigureKind::Numbers => s.numbers,
        FigureKind::Spacetime => s.spacetime,
    };
    let choice = |what: FigureKind| {
        let test_id = format!("figure-{}", what.word());
        Button { test_id, text: name(what), pressed: Some(state.figure == what), ..Button::default() }
            .html(link, Msg::Figure(what))
    };
    let button = |test_id: &str, text: &'static str, wish: Msg| {
        Button { test_id: test_id.to_owned(), text, ..Button::default() }.html(link, wish)
    };
    let svg = browser::data_url("image/svg+xml", &drawn(state, lab, Palette::read(browser::style_property)));
    html! {
        <div class="figures">
            <div class="choices" role="group" aria-label={s.figure}>{ for FigureKind::ALL.map(choice) }</div>
            <img id={FIGURE} data-testid="figure" alt={format!("{}: {}", s.figure, name(state.figure))} src={svg.clone()} />
            <div class="choices">
                <a class="button" data-testid="save-svg" download={file(state, lab, "svg")} href={svg}>{ s.save_svg }</a>
                { button("save-png", s.save_png, Msg::Png) }
                { button("print", s.print, Msg::Print) }
            </div>
        </div>
    }
}

/// What is printed instead of the page: the figure in light colours, what it shows, and the way back to it.
fn sheet(state: &Share, lab: &Lab, url: &str) -> Html {
    let code = qr_code::for_print(url, lab.lang.share().code);
    // A large code takes the room of letters that nobody would type.
    let is_spelled = url.len() <= qr::LONGEST || code.is_none();
    let scenario = lab.player.scenario();
    let title = localized(lab.lang, &scenario.title);
    let title = if title.is_empty() { lab.lang.texts().own_system } else { title };
    let svg = browser::data_url(
        "image/svg+xml",
        &drawn(state, lab, browser::with_light_theme(|| Palette::read(browser::style_property))),
    );
    html! {
        <section class="sheet" aria-hidden="true" data-testid="sheet">
            <img alt="" src={svg} />
            <div class="about">
                <div>
                    <h2>{ format!("{title} · {}", clock(lab.player.now().us())) }</h2>
                    <p class="told">{ localized(lab.lang, &scenario.story) }</p>
                    if is_spelled { <p class="where">{ url.to_owned() }</p> }
                </div>
                { code.unwrap_or_default() }
            </div>
        </section>
    }
}

/// Paints the figure at twice its size, and hands it over as a file.
fn save_png(name: &str) -> Result<(), JsValue> {
    let picture = browser::by_id(FIGURE).ok_or(JsValue::NULL)?;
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
