//! Measuring the space that the page leaves for the drawn system.

use web_sys::Element;

use crate::browser;
use crate::core::{Controls, EMBED_BAR_HEIGHT, Environment, Lab, Mode};

/// The media query with which `main.css` switches to a single column.
const NARROW: &str = "(max-width: 940px)";
/// The width of the side panel, and the height of everything above and below the picture, in `main.css`.
const AROUND_PICTURE: (f64, f64) = (384.0, 217.0);

/// Everything that the layout depends on and that is cheap to read. The system is laid out again when it changes.
#[derive(PartialEq)]
pub struct Measurement {
    mode: Mode,
    picture: Option<Element>,
    /// The sizes of the picture and of its parent. A scaled picture has a fixed size, so only the parent's changes.
    sizes: [Option<(i32, i32)>; 2],
}

impl Measurement {
    pub fn take(lab: &Lab) -> Self {
        let picture = browser::by_id("picture");
        let size = |element: &Element| (element.client_width(), element.client_height());
        let parent = picture.as_ref().and_then(|picture| picture.parent_element());
        Self { mode: lab.env.mode, sizes: [picture.as_ref().map(size), parent.as_ref().map(size)], picture }
    }
}

/// Estimates the space before there is a page to measure, so that the first render is already right.
pub fn estimate(env: &mut Environment) {
    let (width, height) = browser::viewport();
    env.narrow = is_narrow(env.mode);
    env.available = match env.mode {
        Mode::Embedded(Controls::Few) => (width, height - EMBED_BAR_HEIGHT),
        Mode::Embedded(Controls::None) => (width, height),
        _ if env.narrow => (width, height),
        _ => (width - AROUND_PICTURE.0, height - AROUND_PICTURE.1),
    };
}

/// Measures the space, and lays out the system of each run. Without a picture on the page, the last size still applies.
pub fn fit(lab: &mut Lab) {
    let narrow = is_narrow(lab.env.mode);
    let fit_one = |lab: &mut Lab| {
        lab.env.narrow = narrow;
        let available = browser::free_size_of(&lab.id("picture"));
        if available.0 >= 1.0 {
            lab.env.available = available;
        }
        lab.update_plan();
    };
    if let Some(twin) = &mut lab.twin {
        fit_one(&mut twin.lab);
    }
    fit_one(lab);
}

fn is_narrow(mode: Mode) -> bool {
    !mode.is_stage_only() && browser::matches(NARROW)
}
