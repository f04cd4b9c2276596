//! Exports the current state of a run as a standalone SVG figure, for manuals and slides.
//!
//! A figure needs no external style sheet, script, font or file. Labels are real text, so they can be searched and read
//! by screen readers. User-supplied names are escaped.
//!
//! ```
//! use ha_lab_text::Lang;
//! use ha_lab_engine::player::Player;
//! use ha_lab_engine::scenario::Scenario;
//! use ha_lab_view::export::figure::{FigureOptions, Palette, stage};
//!
//! let styles = ":root { --ink: #16202c; --surface: #fff; } [data-theme=\"dark\"] { --ink: #e8edf2; }";
//! let options = FigureOptions { lang: Lang::En, palette: Palette::of(styles, false), width: 960.0, height: 600.0 };
//! let svg = stage(&Player::new(Scenario::default()), &options);
//! assert!(svg.starts_with("<svg ") && svg.contains(">Master<"));
//! ```

mod areas;
mod block_diagram;
mod cards;
pub mod clip;
mod gauges;
mod headline;
mod legend;
mod logs;
mod marks;
mod metrics;
mod outage;
mod palette;
mod plain;
mod sequence;
mod spacetime;
mod stage;
mod state_machine;
pub(crate) mod svg;
mod timeline;

pub(crate) use block_diagram::block_diagram;
pub(crate) use cards::colours as card_colours;
use ha_lab_engine::explain::Incident;
use ha_lab_engine::player::Player;
use ha_lab_sim::MachineId;
use ha_lab_text::{Lang, clock};
pub use metrics::numbers;
pub use outage::outage;
pub use palette::Palette;
pub use plain::plain;
pub use sequence::{of_run as sequence_of_run, sequence};
pub use spacetime::{spacetime, spacetime_as};
pub use stage::stage;
pub(crate) use stage::with_title as stage_of_step;
pub use state_machine::{diagram, machine_with_states};
use svg::Svg;
pub use svg::{TextStyle, truncate, width};
pub(crate) use svg::{name_width, wrap};

use crate::drawing::geometry::Point;
use crate::families;

/// A kind of figure.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum FigureKind {
    /// The machines and the messages in flight.
    #[default]
    Stage,
    /// An outage breakdown.
    Anatomy,
    /// The state machine of a node.
    Diagram,
    /// The metrics.
    Numbers,
    /// The space-time diagram.
    Spacetime,
    /// The sequence figure.
    Sequence,
}

impl FigureKind {
    /// All kinds.
    pub const ALL: [Self; 6] =
        [Self::Stage, Self::Sequence, Self::Anatomy, Self::Diagram, Self::Numbers, Self::Spacetime];

    /// Returns the name used on the command line and in file names.
    pub fn word(self) -> &'static str {
        match self {
            Self::Stage => "stage",
            Self::Anatomy => "anatomy",
            Self::Diagram => "diagram",
            Self::Numbers => "numbers",
            Self::Spacetime => "spacetime",
            Self::Sequence => "sequence",
        }
    }

    /// Whether the run has something for this figure to show at the playhead.
    pub fn has_content(self, player: &Player) -> bool {
        match self {
            Self::Stage => true,
            Self::Sequence if families::has_own_stage(player.scenario()) => {
                families::own_sequence(player, &crate::sequence::options_of_view(player), Lang::En).is_some()
            }
            _ if !player.scenario().shape().has_clients => false,
            Self::Sequence => crate::sequence::has_subject(player),
            Self::Anatomy => Incident::at_playhead(player, None).is_some(),
            Self::Diagram => machine_with_states(player, player.run().layout().first_node()).is_some(),
            Self::Numbers | Self::Spacetime => true,
        }
    }

    /// Draws the figure at the playhead. Only the state machine figure uses `machine`.
    pub fn draw(self, player: &Player, machine: MachineId, options: &FigureOptions) -> String {
        match self {
            Self::Stage => stage(player, options),
            Self::Anatomy => outage(player, options),
            Self::Diagram => diagram(player, machine, options),
            Self::Numbers => numbers(player, options),
            Self::Spacetime => spacetime(player, options),
            Self::Sequence => sequence_of_run(player, &crate::sequence::options_of_view(player), options),
        }
    }
}

/// The language, colors and size of a figure.
#[derive(Clone, Debug)]
pub struct FigureOptions {
    /// The language.
    pub lang: Lang,
    /// The colors.
    pub palette: Palette,
    /// The maximum width in pixels. The stage fills the given size, and most other figures are as high as their
    /// content.
    pub width: f64,
    /// The maximum height in pixels.
    pub height: f64,
}

/// Returns the scenario's title, falling back to the other language.
fn heading(player: &Player, options: &FigureOptions) -> String {
    let title = &player.scenario().title;
    let (preferred, other) = if options.lang == Lang::En { (&title.en, &title.zh) } else { (&title.zh, &title.en) };
    let title = if preferred.is_empty() { other } else { preferred };
    if title.is_empty() { options.lang.texts().own_system.to_owned() } else { title.clone() }
}

/// Returns the title and the current time.
fn title_and_time(player: &Player, options: &FigureOptions) -> String {
    format!("{}, {}", heading(player, options), clock(player.now().us()))
}

/// Draws the title and the time at the top of a figure. `scale` is the font size relative to the stage figure.
fn caption(svg: &mut Svg, player: &Player, width: f64, scale: f64) {
    let (margin, y, style) = (18.0 * scale, 27.0 * scale, TextStyle::bold(17.0 * scale, "--ink"));
    let title = heading(player, svg.options);
    svg.text(Point::new(margin, y), width - 2.0 * margin - 130.0 * scale, style, &title);
    let time = TextStyle { colour: "--muted", ..style }.to_the_left();
    svg.text(Point::new(width - margin, y), 120.0 * scale, time, &clock(player.now().us()));
}

#[cfg(test)]
mod tests;
