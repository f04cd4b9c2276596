//! The caption above the stage of a figure or a clip: the author's, or else the lab's.

use ha_lab_engine::player::Player;
use ha_lab_text::{Lang, Names, unbroken};

use super::svg::{Svg, TextStyle, name_width, width, wrap};
use crate::drawing::geometry::Point;
use crate::playback::captions;
use crate::playback::narration::Narration;

const MARGIN: f64 = 14.0;
/// Enough for the longest caption in the narrowest figure.
const MAX_LINES: usize = 14;

/// Returns the caption at the playhead. Only the lab's own is put into the scenario's words.
pub(super) fn text(player: &Player, lang: Lang, names: &Names) -> String {
    let own = || names.reword(lang, &unbroken(&Narration::of(player).caption.text(lang, names))).into_owned();
    captions::caption(player, lang).or(player.scenario().view.is_minimal().then_some("")).map_or_else(own, unbroken)
}

/// A caption, wrapped to the width of a figure.
pub(super) struct Headline {
    lines: Vec<String>,
    style: TextStyle,
    width: f64,
}

impl Headline {
    pub(super) fn new(caption: &str, width: f64) -> Self {
        let style = TextStyle::bold(if width < 720.0 { 16.0 } else { 20.0 }, "--ink").centred();
        Self { lines: lines(caption, width - 2.0 * MARGIN, style), style, width }
    }

    /// Returns the height with the space around the text.
    pub(super) fn height(&self) -> f64 {
        16.0 + self.lines.len() as f64 * self.line_height()
    }

    fn line_height(&self) -> f64 {
        1.3 * self.style.size
    }

    /// Draws it centered between two heights.
    pub(super) fn draw(&self, svg: &mut Svg, top: f64, bottom: f64) {
        let first = (top + bottom - self.lines.len() as f64 * self.line_height()) / 2.0 + 2.0 + self.style.size;
        for (number, line) in self.lines.iter().enumerate() {
            svg.verbatim(Point::new(self.width / 2.0, first + number as f64 * self.line_height()), self.style, line);
        }
    }
}

/// Wraps a caption into as few lines as possible. They break between sentences if they can, and are of about equal length
/// otherwise.
fn lines(caption: &str, max_width: f64, style: TextStyle) -> Vec<String> {
    // Leave space for the widest bold fonts.
    let max_width = max_width * width(caption, style) / name_width(caption, style).max(1.0);
    let balanced = |text: &str| {
        // The rules for Chinese also wrap English, and an author's text may be in either language.
        let within = |percent: u32| wrap(text, max_width * f64::from(percent) / 100.0, MAX_LINES, style, Lang::Zh);
        let widest = within(100);
        let mut narrower = (55..100).step_by(5).map(within);
        narrower.find(|lines| lines.len() == widest.len() && lines.len() < MAX_LINES).unwrap_or(widest)
    };
    let whole = balanced(caption);
    let sentences: Vec<&str> = caption.split_inclusive(". ").flat_map(|part| part.split_inclusive('。')).collect();
    let at_sentence =
        |end: usize| [&sentences[..end], &sentences[end..]].map(|part| balanced(part.concat().trim_end())).concat();
    (1..sentences.len()).map(at_sentence).find(|lines| lines.len() == whole.len()).unwrap_or(whole)
}
