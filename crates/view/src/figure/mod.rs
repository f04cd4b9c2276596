//! A moment as a picture on its own: an SVG for manuals, slides and places where the lab cannot run.
//!
//! What always holds: the picture needs no style sheet, script, font or file beside it; every name in it is text that can be
//! searched and read aloud; whatever a scenario is called, the picture stays a picture.
//!
//! ```
//! use ha_lab_text::Lang;
//! use ha_lab_engine::player::Player;
//! use ha_lab_engine::scenario::Scenario;
//! use ha_lab_view::figure::{FigureOptions, Palette, stage};
//!
//! let styles = ":root { --ink: #16202c; --surface: #fff; } [data-theme=\"dark\"] { --ink: #e8edf2; }";
//! let look = FigureOptions { lang: Lang::En, palette: Palette::of(styles, false), width: 960.0, height: 600.0 };
//! let svg = stage(&Player::new(Scenario::default()), &look);
//! assert!(svg.starts_with("<svg ") && svg.contains(">Master<"));
//! ```

mod cards;
mod marks;
mod metrics;
mod outage;
mod palette;
mod spacetime;
mod stage;
mod state_machine;
mod svg;

use ha_lab_engine::player::Player;
use ha_lab_sim::MachineId;
use ha_lab_text::{Lang, clock};
pub use metrics::numbers;
pub use outage::outage;
pub use palette::Palette;
pub use spacetime::{spacetime, spacetime_as};
pub use stage::stage;
pub use state_machine::diagram;
use svg::Svg;
pub use svg::{TextStyle, truncate, width};

use crate::Point;

/// What there are figures of.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum FigureKind {
    /// The machines, and what is on its way.
    #[default]
    Stage,
    /// An outage, taken apart.
    Anatomy,
    /// The state machine of a node.
    Diagram,
    /// What was measured.
    Numbers,
    /// Machines side by side, time going down, and messages between them.
    Spacetime,
}

impl FigureKind {
    /// All of them.
    pub const ALL: [Self; 5] = [Self::Stage, Self::Anatomy, Self::Diagram, Self::Numbers, Self::Spacetime];

    /// For command lines and names of files.
    pub fn word(self) -> &'static str {
        match self {
            Self::Stage => "stage",
            Self::Anatomy => "anatomy",
            Self::Diagram => "diagram",
            Self::Numbers => "numbers",
            Self::Spacetime => "spacetime",
        }
    }

    /// Draws it as it is now; `machine` is whose state machine is drawn.
    pub fn draw(self, player: &Player, machine: MachineId, look: &FigureOptions) -> String {
        match self {
            Self::Stage => stage(player, look),
            Self::Anatomy => outage(player, look),
            Self::Diagram => diagram(player, machine, look),
            Self::Numbers => numbers(player, look),
            Self::Spacetime => spacetime(player, look),
        }
    }
}

/// How a figure is to look.
#[derive(Clone, Debug)]
pub struct FigureOptions {
    /// Its language.
    pub lang: Lang,
    /// Its colours.
    pub palette: Palette,
    /// How wide it may be, in pixels. A stage fills its room; the others are as high as what they hold.
    pub width: f64,
    /// How high it may be.
    pub height: f64,
}

/// The scenario's title in the language, or in the other one.
fn heading(player: &Player, look: &FigureOptions) -> String {
    let title = &player.scenario().title;
    let (mine, other) = if look.lang == Lang::En { (&title.en, &title.zh) } else { (&title.zh, &title.en) };
    let title = if mine.is_empty() { other } else { mine };
    if title.is_empty() { look.lang.texts().own_system.to_owned() } else { title.clone() }
}

/// The same with the moment.
fn what_and_when(player: &Player, look: &FigureOptions) -> String {
    format!("{}, {}", heading(player, look), clock(player.now().us()))
}

/// Both above a figure that is so wide; letters are `scale` times as large as on the stage.
fn caption(svg: &mut Svg, player: &Player, width: f64, scale: f64) {
    let (margin, y, word) = (18.0 * scale, 27.0 * scale, TextStyle::bold(17.0 * scale, "--ink"));
    let title = heading(player, svg.look);
    svg.text(Point::new(margin, y), width - 2.0 * margin - 130.0 * scale, word, &title);
    let time = TextStyle { colour: "--muted", ..word }.to_the_left();
    svg.text(Point::new(width - margin, y), 120.0 * scale, time, &clock(player.now().us()));
}

/// Released names of items that have been renamed.
mod compat {
    #[doc(hidden)]
    pub use super::FigureKind as What;
    #[doc(hidden)]
    #[deprecated = "use `FigureOptions`"]
    pub type Look = super::FigureOptions;
    #[doc(hidden)]
    #[deprecated = "use `TextStyle`"]
    pub type Type = super::TextStyle;
    #[doc(hidden)]
    pub use super::truncate as fitting;
}
pub use compat::*;

#[cfg(test)]
mod tests;
