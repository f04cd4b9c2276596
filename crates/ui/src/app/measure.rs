//! Measuring the space that the page leaves for the drawn system.

use wasm_bindgen::JsCast as _;
use web_sys::{Element, HtmlElement};

use crate::browser;
use crate::core::{Environment, Lab, Mode};

/// The media query with which `main.css` switches to a single column.
const NARROW: &str = "(max-width: 940px)";
/// The height of everything above and below the picture in `main.css`.
const AROUND_PICTURE: f64 = 338.0;
/// The usual width of the side panel in `panel.css`.
const PANEL_WIDTH: f64 = 410.0;

/// Everything that the layout depends on and that is cheap to read. The system is laid out again when it changes.
#[derive(PartialEq)]
pub struct Measurement {
    mode: Mode,
    has_panel: bool,
    is_comparison: bool,
    picture: Option<Element>,
    /// The widths of the picture and of its parent. A scaled picture has a fixed size, so only the parent's changes.
    widths: [Option<i32>; 2],
    /// Their heights, and the top edge of each run's picture. In a single column, the plan doesn't depend on them.
    heights: Option<[Option<i32>; 4]>,
}

impl Measurement {
    pub fn take(lab: &Lab) -> Self {
        let picture = browser::by_id("picture");
        let boxes = [picture.clone(), picture.as_ref().and_then(|picture| picture.parent_element())];
        let top = |run: &Lab| Some(browser::by_id(&run.id("picture"))?.dyn_ref::<HtmlElement>()?.offset_top());
        let heights = lab.env().limits_height().then(|| {
            let [own, parent] = boxes.each_ref().map(|element| element.as_ref().map(Element::client_height));
            [own, parent, top(lab), lab.twin().and_then(|twin| top(&twin.lab))]
        });
        let widths = boxes.map(|element| element.as_ref().map(Element::client_width));
        Self {
            mode: lab.env().mode,
            has_panel: lab.tab().is_some(),
            is_comparison: lab.is_half(),
            picture,
            widths,
            heights,
        }
    }
}

/// Estimates the space before there is a page to measure, so that the first render is already right.
pub fn estimate(env: &mut Environment) {
    let (width, height) = browser::viewport();
    env.narrow = is_narrow(env.mode);
    env.available = of_opening_picture().unwrap_or(match env.mode {
        mode if mode.is_stage_only() => (width, height),
        _ if env.narrow => (width, 0.0),
        _ => (width - if env.details { PANEL_WIDTH } else { 0.0 }, height - AROUND_PICTURE),
    });
}

/// Returns the space that `assets/opening.js` has measured, if the lab replaces the opening picture.
fn of_opening_picture() -> Option<(f64, f64)> {
    let size = browser::root().get_attribute("data-stage-size")?;
    let (width, height) = size.split_once(',')?;
    Some((width.parse().ok()?, height.parse().ok()?))
}

/// Measures the space, and lays out the system of each run. Without a picture on the page, the last size still applies.
pub fn fit(lab: &mut Lab) {
    let narrow = is_narrow(lab.env().mode);
    lab.resize(narrow, |lab| {
        let id = lab.id("picture");
        if lab.env().limits_height() {
            return browser::free_size_of(&id);
        }
        // Only the width matters. Measuring the free size would shorten the page, and so hide its scrollbar.
        (browser::by_id(&id).map_or(0.0, |picture| picture.get_bounding_client_rect().width().round()), 0.0)
    });
}

fn is_narrow(mode: Mode) -> bool {
    !mode.is_stage_only() && browser::matches(NARROW)
}
