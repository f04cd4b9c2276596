//! What one takes along of a moment: its link, a code for phones, its file, figures of it, and a sheet to be printed.

use ha_lab_engine::moment::unpack;
use ha_lab_text::{clock, no_code};
use ha_lab_view::figure::{Look, Palette, What, spacetime_as};
use ha_lab_view::{qr, saved};
use wasm_bindgen::{JsCast as _, JsValue};
use web_sys::js_sys::{Array, Function, Reflect};
use web_sys::{HtmlCanvasElement, HtmlElement, HtmlInputElement};
use yew::{Html, TargetCast as _, html};

use super::app::{Ask, Msg};
use super::dialogs::frame;
use super::lab::Lab;
use super::parts::{Button, text};
use super::styles::Styles;
use super::{browser, code};

/// What only this dialog and its printed sheet need of the style sheet.
const STYLES: &str = include_str!("../../../assets/styles/share.css");
/// Letters of an address that every program passes on whole.
const HANDY: usize = 2_000;
/// Width and height that a figure fits into, in pixels.
const SIZE: (f64, f64) = (960.0, 600.0);
/// The figure on the page, from which the PNG is painted.
const FIGURE: &str = "figure";

/// What can be asked for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Wish {
    /// This figure.
    Figure(What),
    /// The figure as a file of pixels.
    Png,
    /// The sheet on paper.
    Print,
}

/// Does it.
#[inline(never)]
pub fn fulfil(lab: &mut Lab, wish: Wish) {
    match wish {
        Wish::Figure(what) => lab.figure = what,
        Wish::Png => {
            // A browser that cannot paint it has the SVG.
            let _ = save_png(&file(lab, "png"));
        }
        Wish::Print => {
            let _ = browser::window().print();
        }
    }
}

/// The dialog.
#[inline(never)]
pub fn view(lab: &Lab, ask: &Ask) -> Html {
    let s = lab.lang.share();
    let link = lab.link();
    let body = html! {
        <>
            <Styles css={STYLES} />
            <div class="body share">
                { address(lab, &link, ask) }
                { figure(lab, ask) }
                <div class="code">{ code_or_why(lab, &link) }</div>
            </div>
            { sheet(lab, &link) }
        </>
    };
    frame(lab, ask, "sharing", s.title, s.explain, body, html! {})
}

/// The address of this moment, ready to be copied.
fn address(lab: &Lab, link: &str, ask: &Ask) -> Html {
    let (t, s) = (lab.lang.texts(), lab.lang.share());
    let select = |event: yew::FocusEvent| event.target_unchecked_into::<HtmlInputElement>().select();
    let name = saved::of_scenario(lab.player.scenario(), lab.lang, "moment", Some(lab.player.now()), "json");
    html! {
        <div class="address">
            <div class="link">
                <input type="text" readonly=true value={link.to_owned()} aria-label={s.link}
                    data-testid="moment" onfocus={select} />
                { Button { test: "moment-copy".into(), class: "primary", text: t.link_copy, ..Button::default() }
                    .html(ask, Msg::Copy(link.to_owned())) }
                if let Ok(text) = unpack(link) {
                    <a class="button" data-testid="save-moment" download={name}
                        href={browser::data_url("application/json", &text)}>{ s.save_moment }</a>
                }
            </div>
            if link.len() > HANDY { <p data-testid="moment-long">{ t.link_long }</p> }
        </div>
    }
}

/// The code of the link, or why it has none.
fn code_or_why(lab: &Lab, link: &str) -> Html {
    let s = lab.lang.share();
    if let Some(code) = code::view(link, s.code) {
        return html! { <>{ code }<p class="fine">{ s.code_explain }</p></> };
    }
    let most = qr::LONGEST_ON_PAPER;
    let why = if link.len() <= most { s.code_on_paper.to_owned() } else { no_code(lab.lang, link.len(), most) };
    html! { <p data-testid="no-code">{ why }</p> }
}

/// The chosen figure as an SVG, in this theme.
fn drawn(lab: &Lab, palette: Palette) -> String {
    let look = Look { lang: lab.lang, palette, width: SIZE.0, height: SIZE.1 };
    // Whoever has it open gets what is in sight there.
    if let Some(shown) = lab.spacetime.as_ref().filter(|_| lab.figure == What::Spacetime) {
        return spacetime_as(&lab.player, &shown.it, &look);
    }
    lab.figure.draw(&lab.player, lab.selected, &look)
}

fn file(lab: &Lab, ending: &str) -> String {
    saved::of_scenario(lab.player.scenario(), lab.lang, lab.figure.word(), Some(lab.player.now()), ending)
}

/// Figures to choose from, and what can be done with the chosen one.
fn figure(lab: &Lab, ask: &Ask) -> Html {
    let s = lab.lang.share();
    let name = |what: What| match what {
        What::Stage => s.stage,
        What::Anatomy => s.anatomy,
        What::Diagram => s.diagram,
        What::Numbers => s.numbers,
        What::Spacetime => s.spacetime,
    };
    let choice = |what: What| {
        let test = format!("figure-{}", what.word());
        Button { test, text: name(what), pressed: Some(lab.figure == what), ..Button::default() }
            .html(ask, Msg::Share(Wish::Figure(what)))
    };
    let button = |test: &str, text: &'static str, wish: Wish| {
        Button { test: test.to_owned(), text, ..Button::default() }.html(ask, Msg::Share(wish))
    };
    let svg = browser::data_url("image/svg+xml", &drawn(lab, Palette::read(browser::style_property)));
    html! {
        <div class="figures">
            <div class="choices" role="group" aria-label={s.figure}>{ for What::ALL.map(choice) }</div>
            <img id={FIGURE} data-testid="figure" alt={format!("{}: {}", s.figure, name(lab.figure))} src={svg.clone()} />
            <div class="choices">
                <a class="button" data-testid="save-svg" download={file(lab, "svg")} href={svg}>{ s.save_svg }</a>
                { button("save-png", s.save_png, Wish::Png) }
                { button("print", s.print, Wish::Print) }
            </div>
        </div>
    }
}

/// What is printed instead of the page: the figure in light colours, what it shows, and the way back to it.
fn sheet(lab: &Lab, link: &str) -> Html {
    let code = code::on_paper(link, lab.lang.share().code);
    // A large code takes the room of letters that nobody would type.
    let is_spelled = link.len() <= qr::LONGEST || code.is_none();
    let scenario = lab.player.scenario();
    let title = text(lab.lang, &scenario.title);
    let title = if title.is_empty() { lab.lang.texts().own_system } else { title };
    let svg = browser::data_url(
        "image/svg+xml",
        &drawn(lab, browser::in_the_light(|| Palette::read(browser::style_property))),
    );
    html! {
        <section class="sheet" aria-hidden="true" data-testid="sheet">
            <img alt="" src={svg} />
            <div class="about">
                <div>
                    <h2>{ format!("{title} · {}", clock(lab.player.now().us())) }</h2>
                    <p class="told">{ text(lab.lang, &scenario.story) }</p>
                    if is_spelled { <p class="where">{ link.to_owned() }</p> }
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
    let link: HtmlElement = browser::document().create_element("a")?.dyn_into()?;
    link.set_attribute("href", &canvas.to_data_url()?)?;
    link.set_attribute("download", name)?;
    link.click();
    Ok(())
}
