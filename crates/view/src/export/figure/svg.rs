//! A small SVG writer, with text measurement, truncation and wrapping.

use std::fmt::Write as _;

use ha_lab_engine::player::Player;
use ha_lab_text::{Lang, Names};

use super::FigureOptions;
use crate::drawing::fixed::{fixed, tenths};
use crate::drawing::geometry::{Point, Rect};
use crate::stage::card::text::Icon;

/// Fonts that most systems have, including Chinese ones.
const FONT: &str = "system-ui, 'Segoe UI', Roboto, 'Helvetica Neue', Arial, 'Noto Sans', 'PingFang SC', 'Microsoft YaHei', \
    'Noto Sans SC', 'Noto Sans CJK SC', sans-serif";

/// The smallest font size of a name on one line.
const MIN_NAME_SIZE: f64 = 10.5;

/// An SVG document under construction.
pub(crate) struct Svg<'a> {
    pub(super) options: &'a FigureOptions,
    /// Every text is written in the words of the scenario's product and author.
    names: Names,
    text: String,
}

/// The style of a text.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct TextStyle {
    /// The font size.
    pub size: f64,
    /// The color, as a CSS custom property.
    pub colour: &'static str,
    /// Whether the text is bold.
    pub bold: bool,
    /// The SVG `text-anchor`: `start`, `middle` or `end`.
    pub anchor: &'static str,
}

impl TextStyle {
    /// Creates a regular, left-aligned style.
    pub const fn plain(size: f64, colour: &'static str) -> Self {
        Self { size, colour, bold: false, anchor: "start" }
    }

    /// Creates a bold, left-aligned style.
    pub const fn bold(size: f64, colour: &'static str) -> Self {
        Self { bold: true, ..Self::plain(size, colour) }
    }

    /// Centers the text on its position.
    #[must_use]
    pub const fn centred(self) -> Self {
        Self { anchor: "middle", ..self }
    }

    /// Right-aligns the text, so that it ends at its position.
    #[must_use]
    pub(crate) const fn to_the_left(self) -> Self {
        Self { anchor: "end", ..self }
    }
}

/// The fill and stroke of a shape.
#[derive(Clone, Copy)]
pub(crate) struct Paint {
    pub(super) fill: &'static str,
    pub(super) stroke: &'static str,
    pub(super) width: f64,
    /// The `stroke-dasharray`. Empty for a solid line.
    pub(super) dashes: &'static str,
}

impl Paint {
    pub(crate) const fn fill(fill: &'static str) -> Self {
        Self { fill, stroke: "", width: 0.0, dashes: "" }
    }

    pub(crate) const fn line(stroke: &'static str, width: f64) -> Self {
        Self { fill: "", stroke, width, dashes: "" }
    }

    pub(crate) const fn framed(self, stroke: &'static str, width: f64) -> Self {
        Self { stroke, width, ..self }
    }

    pub(crate) const fn dashed(self, dashes: &'static str) -> Self {
        Self { dashes, ..self }
    }
}

impl<'a> Svg<'a> {
    /// Starts a figure with this view box, scaled to fit `options`. `title` is its accessible name. The figure of a run uses
    /// its scenario's words.
    pub(crate) fn new(run: Option<&Player>, options: &'a FigureOptions, width: f64, height: f64, title: &str) -> Self {
        let lang = options.lang.tag();
        let scale = (options.width / width).min(options.height / height);
        let names = run.map_or(Names::PLAIN, Names::of_player);
        let title = names.reword(options.lang, title);
        let mut svg = Self { options, names, text: String::new() };
        let _ = write!(
            svg.text,
            "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{}\" height=\"{}\" viewBox=\"0 0 {} {}\" role=\"img\" \
             xml:lang=\"{lang}\" font-family=\"{FONT}\">\n<title>",
            tenths(width * scale),
            tenths(height * scale),
            tenths(width),
            tenths(height),
        );
        svg.escaped(&title);
        svg.text.push_str("</title>\n");
        svg.rect(Rect { x: 0.0, y: 0.0, w: width, h: height }, 0.0, Paint::fill("--surface"));
        svg
    }

    pub(crate) fn finish(mut self) -> String {
        self.text.push_str("</svg>\n");
        self.text
    }

    /// Opens a group whose origin is at `(x, y)`.
    pub(super) fn open_group(&mut self, x: f64, y: f64) {
        let _ = writeln!(self.text, "<g transform=\"translate({} {})\">", tenths(x), tenths(y));
    }

    /// Opens a group whose origin is at `at`, and whose content is scaled.
    pub(super) fn open_scaled_group(&mut self, at: Point, scale: f64) {
        let _ = writeln!(
            self.text,
            "<g transform=\"translate({} {}) scale({})\">",
            tenths(at.x),
            tenths(at.y),
            fixed(scale, 4)
        );
    }

    pub(super) fn close_group(&mut self) {
        self.text.push_str("</g>\n");
    }

    /// Opens a nested viewport, which clips to `rect` and has its origin there.
    pub(super) fn open_viewport(&mut self, rect: Rect) {
        let [x, y, w, h] = [rect.x, rect.y, rect.w, rect.h].map(tenths);
        let _ = writeln!(self.text, "<svg x=\"{x}\" y=\"{y}\" width=\"{w}\" height=\"{h}\" overflow=\"hidden\">");
    }

    pub(super) fn close_viewport(&mut self) {
        self.text.push_str("</svg>\n");
    }

    /// Draws with an opacity from 0 to 1.
    pub(crate) fn faded(&mut self, opacity: f64, draw: impl FnOnce(&mut Self)) {
        if opacity >= 1.0 {
            return draw(self);
        }
        let _ = write!(self.text, "<g opacity=\"{}\">", fixed(opacity, 2));
        draw(self);
        self.close_group();
    }

    /// Appends text, escaping markup and replacing characters that XML forbids.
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
        let palette = &self.options.palette;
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

    pub(crate) fn rect(&mut self, rect: Rect, radius: f64, paint: Paint) {
        let ([x, y, w, h], radius) = ([rect.x, rect.y, rect.w, rect.h].map(tenths), tenths(radius));
        let _ = write!(self.text, "<rect x=\"{x}\" y=\"{y}\" width=\"{w}\" height=\"{h}\" rx=\"{radius}\"");
        self.paint(paint);
    }

    pub(crate) fn path(&mut self, d: &str, paint: Paint) {
        let _ = write!(self.text, "<path d=\"{d}\"");
        self.paint(paint);
    }

    pub(super) fn circle(&mut self, at: Point, radius: f64, paint: Paint) {
        let _ = write!(self.text, "<circle cx=\"{}\" cy=\"{}\" r=\"{}\"", tenths(at.x), tenths(at.y), tenths(radius));
        self.paint(paint);
    }

    /// Draws an icon into a square whose top left corner is at `at`.
    pub(super) fn icon(&mut self, at: Point, size: f64, icon: Icon, colour: &'static str) {
        let (strokes, fills) = icon.paths();
        self.open_scaled_group(at, size / 16.0);
        for (d, paint) in [(strokes, Paint::line(colour, 1.9)), (fills, Paint::fill(colour))] {
            if !d.is_empty() {
                let _ = write!(self.text, "<path d=\"{d}\" stroke-linecap=\"round\" stroke-linejoin=\"round\"");
                self.paint(paint);
            }
        }
        self.close_group();
    }

    /// Draws one line of text, truncated to `max_width`. `at` is on the baseline.
    pub(crate) fn text(&mut self, at: Point, max_width: f64, style: TextStyle, text: &str) {
        let text = self.names.reword(self.options.lang, text);
        self.verbatim(at, style, &truncate(&text, max_width, style));
    }

    /// Like [`text`](Self::text), for a text of the user's, which may consist of the widest letters.
    pub(super) fn value(&mut self, at: Point, max_width: f64, style: TextStyle, text: &str) {
        let text = self.names.reword(self.options.lang, text);
        self.verbatim(at, style, &truncate_by(name_width, &text, max_width, style));
    }

    /// Returns the width that [`text`](Self::text) needs for a text.
    pub(crate) fn width(&self, text: &str, style: TextStyle) -> f64 {
        width(&self.names.reword(self.options.lang, text), style)
    }

    /// Like [`width`](Self::width), with a margin for the widest bold fonts.
    pub(super) fn widest(&self, text: &str, style: TextStyle) -> f64 {
        name_width(&self.names.reword(self.options.lang, text), style)
    }

    /// Draws one line as it is, without the scenario's words.
    pub(super) fn verbatim(&mut self, at: Point, style: TextStyle, text: &str) {
        if text.is_empty() {
            return;
        }
        let colour = self.options.palette.get(style.colour).to_owned();
        let _ = write!(
            self.text,
            "<text x=\"{}\" y=\"{}\" font-size=\"{}\" fill=\"{colour}\"",
            tenths(at.x),
            tenths(at.y),
            tenths(style.size)
        );
        if style.bold {
            self.text.push_str(" font-weight=\"650\"");
        }
        if style.anchor != "start" {
            let _ = write!(self.text, " text-anchor=\"{}\"", style.anchor);
        }
        self.text.push('>');
        self.escaped(text);
        self.text.push_str("</text>\n");
    }

    /// Draws a name in full. If it is too long, the font gets smaller, and then it takes two lines around the baseline.
    pub(super) fn name(&mut self, at: Point, max_width: f64, style: TextStyle, name: &str) {
        let name = &*self.names.reword(self.options.lang, name);
        let fitting = |text: &str| max_width / name_width(text, TextStyle { size: 1.0, ..style });
        if fitting(name) >= MIN_NAME_SIZE {
            return self.verbatim(at, TextStyle { size: style.size.min(fitting(name)), ..style }, name);
        }
        let middle = name.char_indices().nth(name.chars().count().div_ceil(2)).map_or(name.len(), |(index, _)| index);
        let spaces = name.match_indices(' ').map(|(index, _)| index).filter(|index| index.abs_diff(middle) <= 4);
        let (first, second) = name.split_at(spaces.min_by_key(|index| index.abs_diff(middle)).unwrap_or(middle));
        let size = MIN_NAME_SIZE.min(fitting(first)).min(fitting(second));
        for (line, y) in [(first, at.y - 0.6 * size), (second, at.y + 0.5 * size)] {
            self.verbatim(Point::new(at.x, y), TextStyle { size, ..style }, line);
        }
    }

    /// Like [`lines`](Self::lines), for a text that contains a [`name`](Self::name) and so must not be truncated.
    pub(super) fn lines_in_full(
        &mut self,
        at: Point,
        (max_width, max_lines): (f64, usize),
        style: TextStyle,
        text: &str,
    ) {
        for (number, line) in self.wrapped(text, max_width, max_lines, style).iter().enumerate() {
            self.name(Point::new(at.x, at.y + number as f64 * style.size * 1.35), max_width, style, line);
        }
    }

    /// Draws text wrapped into a box. If it doesn't fit, the font gets smaller, and then it is truncated.
    pub(crate) fn paragraph(&mut self, area: Rect, mut style: TextStyle, text: &str) {
        let max_lines = |style: TextStyle| ((area.h / (style.size * 1.35)) as usize).max(1);
        let fits =
            |style| self.wrapped(text, area.w, max_lines(style), style).iter().all(|line| width(line, style) <= area.w);
        while style.size - 0.5 >= MIN_NAME_SIZE && !fits(style) {
            style.size -= 0.5;
        }
        self.lines(Point::new(area.x, area.y + style.size), (area.w, max_lines(style)), style, text);
    }

    /// Draws text wrapped to at most `max_lines` lines. Returns the number of lines.
    pub(super) fn lines(
        &mut self,
        at: Point,
        (max_width, max_lines): (f64, usize),
        style: TextStyle,
        text: &str,
    ) -> usize {
        let lines = self.wrapped(text, max_width, max_lines, style);
        for (number, line) in lines.iter().enumerate() {
            self.text(Point::new(at.x, at.y + number as f64 * style.size * 1.35), max_width, style, line);
        }
        lines.len()
    }

    fn wrapped(&self, text: &str, max_width: f64, max_lines: usize, style: TextStyle) -> Vec<String> {
        let lang = self.options.lang;
        wrap(&self.names.reword_early(lang, text), max_width, max_lines, style, lang)
    }
}

/// Estimates the width of a text. Fonts differ, so it errs on the wide side.
pub fn width(text: &str, style: TextStyle) -> f64 {
    let share = |letter: char| match letter {
        '\u{2e80}'.. | 'W' | '@' => 1.0,
        'm' | 'w' | 'M' | '%' | '→' => 0.88,
        'i' | 'l' | 'j' | 't' | 'f' | 'r' | '.' | ',' | ':' | ';' | ' ' | '\u{a0}' | '\'' | '|' | '(' | ')' => 0.36,
        'A'..='Z' => 0.7,
        _ => 0.58,
    };
    text.chars().map(share).sum::<f64>() * style.size * if style.bold { 1.05 } else { 1.0 }
}

/// Like [`width`], with a margin for the widest bold Latin fonts, because a name is sized to fill its space.
pub(crate) fn name_width(name: &str, style: TextStyle) -> f64 {
    let latin: String = name.chars().filter(char::is_ascii).collect();
    width(name, style) + if style.bold { 0.15 * width(&latin, style) } else { 0.0 }
}

/// Truncates a text to the width `max_width`, with an ellipsis.
pub fn truncate(text: &str, max_width: f64, style: TextStyle) -> String {
    truncate_by(width, text, max_width, style)
}

fn truncate_by(width: fn(&str, TextStyle) -> f64, text: &str, max_width: f64, style: TextStyle) -> String {
    if width(text, style) <= max_width {
        return text.to_owned();
    }
    let mut short = String::new();
    for letter in text.chars() {
        short.push(letter);
        if width(&short, style) > max_width - style.size * 0.9 {
            short.pop();
            break;
        }
    }
    let short = short.trim_end().trim_end_matches('…');
    if short.is_empty() { String::new() } else { format!("{short}…") }
}

/// Wraps text at spaces. Chinese also wraps before any Han character, but never before punctuation.
pub(crate) fn wrap(text: &str, max_width: f64, max_lines: usize, style: TextStyle, lang: Lang) -> Vec<String> {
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
        let is_last = lines.len() == max_lines;
        if is_last || lines[last].is_empty() || width(&lines[last], style) + width(&piece, style) <= max_width {
            lines[last].push_str(&piece);
        } else {
            lines.push(piece.trim_start().to_owned());
        }
    }
    lines
}
