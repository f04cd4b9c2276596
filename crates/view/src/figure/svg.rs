//! Writing SVG: elements with their places and colours, and text that fits where it stands.

use std::fmt::Write as _;

use ha_lab_text::Lang;

use super::FigureOptions;
use crate::{Point, Rect, fixed, tenths};

/// Fonts that are there on most machines, Chinese ones among them.
const FONT: &str = "system-ui, 'Segoe UI', Roboto, 'Helvetica Neue', Arial, 'Noto Sans', 'PingFang SC', 'Microsoft YaHei', \
    'Noto Sans SC', 'Noto Sans CJK SC', sans-serif";

/// A picture that is being drawn.
pub(super) struct Svg<'a> {
    pub(super) look: &'a FigureOptions,
    text: String,
}

/// How a text is written.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct TextStyle {
    /// Height of its letters.
    pub size: f64,
    /// Its colour, a custom property of the style sheet.
    pub colour: &'static str,
    /// In bold.
    pub bold: bool,
    /// What of it stands at its place: `start`, `middle` or `end`.
    pub anchor: &'static str,
}

impl TextStyle {
    /// A usual text.
    pub const fn plain(size: f64, colour: &'static str) -> Self {
        Self { size, colour, bold: false, anchor: "start" }
    }

    /// A strong one.
    pub const fn bold(size: f64, colour: &'static str) -> Self {
        Self { bold: true, ..Self::plain(size, colour) }
    }

    /// Around its place.
    #[must_use]
    pub const fn centred(self) -> Self {
        Self { anchor: "middle", ..self }
    }

    /// To the left of its place.
    #[must_use]
    pub const fn to_the_left(self) -> Self {
        Self { anchor: "end", ..self }
    }
}

/// How a shape is painted.
#[derive(Clone, Copy)]
pub(super) struct Paint {
    pub(super) fill: &'static str,
    pub(super) stroke: &'static str,
    pub(super) width: f64,
    /// The pattern of its line, if that is not whole.
    pub(super) dashes: &'static str,
}

impl Paint {
    pub(super) const fn fill(fill: &'static str) -> Self {
        Self { fill, stroke: "", width: 0.0, dashes: "" }
    }

    pub(super) const fn line(stroke: &'static str, width: f64) -> Self {
        Self { fill: "", stroke, width, dashes: "" }
    }

    pub(super) const fn framed(self, stroke: &'static str, width: f64) -> Self {
        Self { stroke, width, ..self }
    }

    pub(super) const fn dashed(self, dashes: &'static str) -> Self {
        Self { dashes, ..self }
    }
}

impl<'a> Svg<'a> {
    /// An empty picture of this size, drawn as large as there is room; `title` is what it is called for those who do not see it.
    pub(super) fn new(look: &'a FigureOptions, width: f64, height: f64, title: &str) -> Self {
        let lang = look.lang.tag();
        let scale = (look.width / width).min(look.height / height);
        let mut svg = Self { look, text: String::new() };
        let _ = write!(
            svg.text,
            "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{}\" height=\"{}\" viewBox=\"0 0 {} {}\" role=\"img\" \
             xml:lang=\"{lang}\" font-family=\"{FONT}\">\n<title>",
            tenths(width * scale),
            tenths(height * scale),
            tenths(width),
            tenths(height),
        );
        svg.escaped(title);
        svg.text.push_str("</title>\n");
        svg.rect(Rect { x: 0.0, y: 0.0, w: width, h: height }, 0.0, Paint::fill("--surface"));
        svg
    }

    pub(super) fn finish(mut self) -> String {
        self.text.push_str("</svg>\n");
        self.text
    }

    /// What follows is drawn from here on.
    pub(super) fn open_group(&mut self, x: f64, y: f64) {
        let _ = writeln!(self.text, "<g transform=\"translate({} {})\">", tenths(x), tenths(y));
    }

    pub(super) fn close_group(&mut self) {
        self.text.push_str("</g>\n");
    }

    /// What follows is cut where this box ends, and drawn from its corner on.
    pub(super) fn open_window(&mut self, rect: Rect) {
        let [x, y, w, h] = [rect.x, rect.y, rect.w, rect.h].map(tenths);
        let _ = writeln!(self.text, "<svg x=\"{x}\" y=\"{y}\" width=\"{w}\" height=\"{h}\" overflow=\"hidden\">");
    }

    pub(super) fn close_window(&mut self) {
        self.text.push_str("</svg>\n");
    }

    /// Draws something as strong as this, from 0 to 1.
    pub(super) fn faded(&mut self, strength: f64, draw: impl FnOnce(&mut Self)) {
        if strength >= 1.0 {
            return draw(self);
        }
        let _ = write!(self.text, "<g opacity=\"{}\">", fixed(strength, 2));
        draw(self);
        self.close_group();
    }

    /// Whatever somebody has called a thing: no markup, and nothing that XML does not know.
    fn escaped(&mut self, text: &str) {
        for letter in text.chars() {
            match letter {
                '&' => self.text.push_str("&amp;"),
                '<' => self.text.push_str("&lt;"),
                '>' => self.text.push_str("&gt;"),
                '"' => self.text.push_str("&quot;"),
                '\u{fffe}' | '\u{ffff}' => self.text.push('\u{fffd}'),
                letter if letter.is_control() => self.text.push(' '),
                letter => self.text.push(letter),
            }
        }
    }

    fn paint(&mut self, paint: Paint) {
        let palette = &self.look.palette;
        let colour = |name: &str| if name.is_empty() { "none".to_owned() } else { palette.get(name).to_owned() };
        let (fill, stroke) = (colour(paint.fill), colour(paint.stroke));
        let _ = write!(self.text, " fill=\"{fill}\"");
        if !paint.stroke.is_empty() {
            let _ = write!(self.text, " stroke=\"{stroke}\" stroke-width=\"{}\"", tenths(paint.width));
        }
        if !paint.dashes.is_empty() {
            let _ = write!(self.text, " stroke-dasharray=\"{}\"", paint.dashes);
        }
        self.text.push_str("/>\n");
    }

    pub(super) fn rect(&mut self, rect: Rect, round: f64, paint: Paint) {
        let ([x, y, w, h], round) = ([rect.x, rect.y, rect.w, rect.h].map(tenths), tenths(round));
        let _ = write!(self.text, "<rect x=\"{x}\" y=\"{y}\" width=\"{w}\" height=\"{h}\" rx=\"{round}\"");
        self.paint(paint);
    }

    pub(super) fn path(&mut self, d: &str, paint: Paint) {
        let _ = write!(self.text, "<path d=\"{d}\"");
        self.paint(paint);
    }

    pub(super) fn circle(&mut self, at: Point, radius: f64, paint: Paint) {
        let _ = write!(self.text, "<circle cx=\"{}\" cy=\"{}\" r=\"{}\"", tenths(at.x), tenths(at.y), tenths(radius));
        self.paint(paint);
    }

    /// A line of text whose baseline begins here, cut if it is wider than there is room.
    pub(super) fn text(&mut self, at: Point, room: f64, of: TextStyle, text: &str) {
        let text = truncate(text, room, of);
        if text.is_empty() {
            return;
        }
        let colour = self.look.palette.get(of.colour).to_owned();
        let _ = write!(
            self.text,
            "<text x=\"{}\" y=\"{}\" font-size=\"{}\" fill=\"{colour}\"",
            tenths(at.x),
            tenths(at.y),
            tenths(of.size)
        );
        if of.bold {
            self.text.push_str(" font-weight=\"650\"");
        }
        if of.anchor != "start" {
            let _ = write!(self.text, " text-anchor=\"{}\"", of.anchor);
        }
        self.text.push('>');
        self.escaped(&text);
        self.text.push_str("</text>\n");
    }

    /// A text in at most so many lines; gives how many there are.
    pub(super) fn lines(&mut self, at: Point, (room, most): (f64, usize), of: TextStyle, text: &str) -> usize {
        let lines = broken(text, room, most, of, self.look.lang);
        for (number, line) in lines.iter().enumerate() {
            self.text(Point::new(at.x, at.y + number as f64 * of.size * 1.35), room, of, line);
        }
        lines.len()
    }
}

/// How wide a text is, about: rather a little too wide, for fonts differ.
pub fn width(text: &str, of: TextStyle) -> f64 {
    let share = |letter: char| match letter {
        '\u{2e80}'.. => 1.0,
        'm' | 'w' | 'M' | 'W' | '%' | '→' => 0.88,
        'i' | 'l' | 'j' | 't' | 'f' | 'r' | '.' | ',' | ':' | ';' | ' ' | '\'' | '|' | '(' | ')' => 0.36,
        'A'..='Z' => 0.7,
        _ => 0.58,
    };
    text.chars().map(share).sum::<f64>() * of.size * if of.bold { 1.05 } else { 1.0 }
}

/// As much of a text as there is room for.
pub fn truncate(text: &str, room: f64, of: TextStyle) -> String {
    if width(text, of) <= room {
        return text.to_owned();
    }
    let mut short = String::new();
    for letter in text.chars() {
        short.push(letter);
        if width(&short, of) > room - of.size * 0.9 {
            short.pop();
            break;
        }
    }
    let short = short.trim_end();
    if short.is_empty() { String::new() } else { format!("{short}…") }
}

/// Broken between words, in Chinese between any two letters but before a punctuation mark.
fn broken(text: &str, room: f64, most: usize, of: TextStyle, lang: Lang) -> Vec<String> {
    let mut lines = vec![String::new()];
    let mut pieces = Vec::new();
    for letter in text.chars() {
        let is_joined = match lang {
            Lang::En => letter != ' ',
            Lang::Zh => !('\u{4e00}'..='\u{9fff}').contains(&letter) && letter != ' ',
        };
        match pieces.last_mut() {
            Some(piece) if is_joined => String::push(piece, letter),
            _ => pieces.push(letter.to_string()),
        }
    }
    for piece in pieces {
        let last = lines.len() - 1;
        let is_last = lines.len() == most;
        if is_last || lines[last].is_empty() || width(&lines[last], of) + width(&piece, of) <= room {
            lines[last].push_str(&piece);
        } else {
            lines.push(piece.trim_start().to_owned());
        }
    }
    lines
}
