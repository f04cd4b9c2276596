//! Exports a stretch of a run as an animated GIF with captions.
//!
//! A [`ClipPlanner`] plays the stretch once and chooses the frames. The [`Clip`] draws each frame as SVG, the caller rasterizes
//! it, and a [`GifEncoder`] turns the pixels into the file. Only the rasterizer differs between the page and the command line.
//!
//! ```
//! use ha_lab_engine::player::Player;
//! use ha_lab_engine::scenario::{parse, preset};
//! use ha_lab_sim::SimTime;
//! use ha_lab_text::Lang;
//! use ha_lab_view::export::figure::Palette;
//! use ha_lab_view::export::figure::clip::{ClipOptions, ClipPlanner};
//!
//! let player = Player::new(parse(preset("crash").unwrap().json).unwrap());
//! let mut options = ClipOptions::new(Lang::En, Palette::default());
//! (options.from, options.to) = (Some(SimTime::from_us(9_000_000)), Some(SimTime::from_us(11_000_000)));
//! let mut planner = ClipPlanner::new(player, options).unwrap();
//! while planner.advance(|| false).unwrap() {}
//! assert!(planner.finish().svg(0).contains("A is the master"));
//! ```

mod encoder;
mod footer;
mod frame;
mod pacing;
mod planner;
#[cfg(test)]
mod tests;

use std::ops::RangeInclusive;

pub use encoder::GifEncoder;
use ha_lab_engine::player::Player;
use ha_lab_sim::{Micros, SimTime};
use ha_lab_text::Lang;
use ha_lab_text::export::clip as say;
pub use planner::ClipPlanner;

use super::Palette;

/// The most frames in a clip. `WeChat` articles allow no more than 300.
pub(crate) const MAX_FRAMES: usize = 299;
/// The widths that a clip can have, in pixels.
pub const WIDTHS: RangeInclusive<u16> = 320..=1920;
/// The most captions in a clip. Each still gets a few frames.
const MAX_CAPTIONS: usize = 60;
/// The latest time at which a clip can end.
const LATEST_US: Micros = 10 * 3_600_000_000;
/// The longest that a stretch may play at a requested speed. It then has five frames a second.
const LONGEST_US: Micros = 60_000_000;

/// What a clip shows, and how.
#[derive(Clone, Debug)]
pub struct ClipOptions {
    /// The language.
    pub lang: Lang,
    /// The colors.
    pub palette: Palette,
    /// The start. By default, it is shortly before the first fault.
    pub from: Option<SimTime>,
    /// The end. By default, it is shortly after the run has settled from its last fault.
    pub to: Option<SimTime>,
    /// The speed, in thousandths of real time. By default, it is the scenario's, and long waits are fast-forwarded. At any speed,
    /// the clip slows down where a caption would be too brief to read.
    pub speed_permille: Option<u32>,
    /// The width in pixels, within [`WIDTHS`]. The default depends on the layout, and the height on the system.
    pub width: Option<u16>,
    /// Whether to use the narrow layout, which is legible on a phone. Small widths always use it.
    pub for_phones: bool,
}

impl ClipOptions {
    /// Returns the defaults for a language and a theme.
    pub fn new(lang: Lang, palette: Palette) -> Self {
        Self { lang, palette, from: None, to: None, speed_permille: None, width: None, for_phones: false }
    }
}

/// Why a stretch can't become a clip.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClipError {
    /// The end isn't after the start.
    Empty,
    /// The stretch ends too late in the run.
    TooLate,
    /// The stretch would play too long at the requested speed. It needs this one, in thousandths of real time.
    TooSlow(u64),
    /// The stretch has too many captions to read. They fit up to this time.
    TooManyCaptions(SimTime),
    /// The run stops at this time, before the stretch, because an invariant is violated.
    RunStops(SimTime),
}

impl ClipError {
    /// Returns the message for the user.
    pub fn text(self, lang: Lang) -> String {
        match self {
            Self::Empty => say::empty(lang).to_owned(),
            Self::TooLate => say::too_late(lang, LATEST_US),
            Self::TooSlow(permille) => say::too_slow(lang, LONGEST_US, permille),
            Self::TooManyCaptions(at) => say::too_many_captions(lang, MAX_CAPTIONS, at.us()),
            Self::RunStops(at) => say::run_stops(lang, at.us()),
        }
    }
}

/// One frame of a clip.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Frame {
    /// The time in the run.
    pub at: SimTime,
    /// How long it is shown, in hundredths of a second.
    pub delay_cs: u16,
    /// The speed at which the clip plays here, in thousandths of real time.
    speed_permille: u32,
}

/// A planned clip, which has at least one frame.
#[derive(Clone, Debug)]
pub struct Clip {
    player: Player,
    frames: Vec<Frame>,
    canvas: frame::Canvas,
}

impl Clip {
    /// Returns the frames, in order.
    pub fn frames(&self) -> &[Frame] {
        &self.frames
    }

    /// Returns the first and the last time that the clip shows.
    pub fn stretch(&self) -> (SimTime, SimTime) {
        self.canvas.timeline.stretch()
    }

    /// Returns the width and height of every frame, in pixels.
    pub fn size(&self) -> (u16, u16) {
        (self.canvas.options.width as u16, self.canvas.options.height as u16)
    }

    /// Describes the clip: its size, its frames and how long it plays.
    pub fn summary(&self, lang: Lang) -> String {
        let duration_cs: u64 = self.frames.iter().map(|frame| u64::from(frame.delay_cs)).sum();
        say::summary(lang, self.size(), self.frames.len(), duration_cs * 10_000)
    }

    /// Draws the frame with this index.
    pub fn svg(&mut self, index: usize) -> String {
        let frame = self.frames[index];
        self.player.seek(frame.at);
        self.canvas.draw(&self.player, frame.speed_permille)
    }

    /// Returns an encoder for the frames.
    pub fn encoder(&self) -> GifEncoder {
        GifEncoder::new(self.size(), &self.canvas.options.palette)
    }
}
