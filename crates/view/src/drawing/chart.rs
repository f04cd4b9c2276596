//! Chart geometry in SVG user units: scales, ticks, lines and bars.
//!
//! Every length is finite, whatever the input. A scale never has zero extent, so a single point or a constant line has
//! space around it. There are never more ticks than requested.
//!
//! ```
//! use ha_lab_view::drawing::chart::{Kind, Scale};
//!
//! let years = Scale::around(Kind::Log, [1.0, 1_000.0].into_iter(), (0.0, 300.0));
//! assert_eq!(years.at(10.0), 100.0);
//! assert_eq!(years.ticks(4), [1.0, 10.0, 100.0, 1_000.0]);
//! ```

use crate::drawing::fixed::fixed;

/// How a scale maps values to pixels.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// Linear.
    Linear,
    /// Linear, with ticks only at integers.
    Whole,
    /// Logarithmic. Values must be positive.
    Log,
}

/// A mapping from values to pixels along one axis.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Scale {
    kind: Kind,
    from: f64,
    to: f64,
    pixels: (f64, f64),
}

/// The smallest value on a logarithmic scale.
const MIN_LOG_VALUE: f64 = 1e-300;
/// The largest value on any scale.
const MAX_VALUE: f64 = 1e300;

impl Scale {
    /// Creates a scale that maps `from..=to` to `pixels`.
    pub fn new(kind: Kind, from: f64, to: f64, pixels: (f64, f64)) -> Self {
        let floor = if kind == Kind::Log { MIN_LOG_VALUE } else { -MAX_VALUE };
        let [from, to] = [from, to].map(|end| end.clamp(floor, MAX_VALUE));
        // Widen an empty range on both sides.
        let (from, to) = match kind {
            _ if from < to => (from, to),
            Kind::Log => (from / 10.0, from * 10.0),
            Kind::Linear | Kind::Whole => (from - from.abs().max(1.0), from + from.abs().max(1.0)),
        };
        Self { kind, from, to, pixels }
    }

    /// Creates a scale that covers all finite `values`. A logarithmic scale spans at least a decade, and ends at 1, 2
    /// or 5 times a power of ten.
    pub fn around(kind: Kind, values: impl Iterator<Item = f64>, pixels: (f64, f64)) -> Self {
        let finite = values.filter(|value| value.is_finite() && (kind != Kind::Log || *value >= MIN_LOG_VALUE));
        let (mut from, mut to) =
            finite.fold((f64::INFINITY, 0.0_f64), |(from, to), value| (from.min(value), to.max(value)));
        if !from.is_finite() {
            (from, to) = (1.0, 1.0);
        }
        if kind == Kind::Log {
            if to / from < 10.0 {
                let middle = libm::sqrt(from) * libm::sqrt(to);
                let half = libm::sqrt(10.0);
                (from, to) = (middle / half, middle * half);
            }
            (from, to) = (step_down(from), step_up(to));
        }
        Self::new(kind, from, to, pixels)
    }

    /// Maps a value to a pixel, clamped to the scale.
    pub fn at(&self, value: f64) -> f64 {
        let share = match self.kind {
            Kind::Linear | Kind::Whole => (value - self.from) / (self.to - self.from),
            Kind::Log => libm::log10(value.max(MIN_LOG_VALUE) / self.from) / libm::log10(self.to / self.from),
        };
        let share = if share.is_nan() { 0.0 } else { share.clamp(0.0, 1.0) };
        self.pixels.0 + (self.pixels.1 - self.pixels.0) * share
    }

    /// Returns at most `max` round values within the scale.
    pub fn ticks(&self, max: usize) -> Vec<f64> {
        match self.kind {
            Kind::Linear => linear_ticks(self.from, self.to, max, 0.0),
            Kind::Whole => linear_ticks(self.from, self.to, max, 1.0),
            Kind::Log => log_ticks(self.from, self.to, max),
        }
    }
}

/// Formats tick labels with enough digits to make them distinct. `write` gets a value and the number of extra digits.
pub fn labels(ticks: &[f64], write: impl Fn(f64, usize) -> String) -> Vec<String> {
    let with_digits = |extra_digits: usize| ticks.iter().map(|tick| write(*tick, extra_digits)).collect::<Vec<_>>();
    let differ = |labels: &Vec<String>| (1..labels.len()).all(|index| !labels[..index].contains(&labels[index]));
    (0..12).map(with_digits).find(differ).unwrap_or_else(|| with_digits(0))
}

/// Returns `mantissa` × 10^`exponent`. It parses the number, because multiplying leaves rounding errors, as in 3 · 10⁻⁴.
fn decimal(mantissa: u32, exponent: i32) -> f64 {
    format!("{mantissa}e{exponent}").parse().unwrap_or(0.0)
}

fn decade(value: f64) -> i32 {
    // The epsilon keeps 1000 from being treated as 999.999….
    libm::floor(libm::log10(value) + 1e-9) as i32
}

/// Rounds down to 1, 2 or 5 times a power of ten.
fn step_down(value: f64) -> f64 {
    let steps = [5, 2, 1].map(|mantissa| decimal(mantissa, decade(value)));
    steps.into_iter().find(|step| *step <= value * (1.0 + 1e-9)).unwrap_or(steps[2])
}

/// Rounds up to 1, 2 or 5 times a power of ten.
fn step_up(value: f64) -> f64 {
    let steps = [1, 2, 5, 10].map(|mantissa| decimal(mantissa, decade(value)));
    steps.into_iter().find(|step| *step >= value * (1.0 - 1e-9)).unwrap_or(steps[3])
}

fn linear_ticks(from: f64, to: f64, max: usize, floor: f64) -> Vec<f64> {
    let min_step = (to - from) / max.saturating_sub(1).max(1) as f64;
    let step = step_up(min_step.max(MIN_LOG_VALUE)).max(floor);
    let (first, last) = (libm::ceil(from / step - 1e-9), libm::floor(to / step + 1e-9));
    let count = (last - first).max(0.0) as usize + 1;
    (0..count.min(max)).map(|index| (first + index as f64) * step).collect()
}

fn log_ticks(from: f64, to: f64, max: usize) -> Vec<f64> {
    let (first, last) = (decade(from), decade(to));
    let fits = |value: &f64| *value >= from * (1.0 - 1e-9) && *value <= to * (1.0 + 1e-9);
    let steps = |steps: &[u32]| -> Vec<f64> {
        let all = (first..=last).flat_map(|decade| steps.iter().map(move |step| decimal(*step, decade)));
        all.filter(fits).collect()
    };
    for multipliers in [&[1, 2, 3, 4, 5, 6, 7, 8, 9][..], &[1, 2, 5], &[1, 3], &[1]] {
        let ticks = steps(multipliers);
        if ticks.len() <= max {
            return ticks;
        }
    }
    let decades = steps(&[1]);
    let every = decades.len().div_ceil(max.max(1));
    decades.into_iter().step_by(every).collect()
}

/// Returns the SVG path data of a polyline.
pub fn line(points: impl Iterator<Item = (f64, f64)>) -> String {
    let mut d = String::new();
    for (x, y) in points.filter(|(x, y)| x.is_finite() && y.is_finite()) {
        d.push(if d.is_empty() { 'M' } else { 'L' });
        d.push_str(&fixed(x, 1).to_string());
        d.push(' ');
        d.push_str(&fixed(y, 1).to_string());
    }
    d
}

/// Returns the SVG path data of the area between two lines.
pub fn band(low: &[(f64, f64)], high: &[(f64, f64)]) -> String {
    let around = line(low.iter().copied().chain(high.iter().rev().copied()));
    if around.is_empty() { around } else { around + "Z" }
}

/// A column of a histogram.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Column {
    /// The left edge.
    pub x: f64,
    /// The top edge.
    pub y: f64,
    /// The width.
    pub width: f64,
    /// The height.
    pub height: f64,
}

/// Lays out histogram bins, given as `(from, to, count)`. Columns have a small gap, and a nonzero column is always
/// visible.
pub fn columns(classes: &[(f64, f64, f64)], x: &Scale, y: &Scale) -> Vec<Column> {
    let baseline = y.at(0.0);
    let column = |(from, to, count): &(f64, f64, f64)| {
        let (left, right) = (x.at(*from), x.at(*to));
        let height = if *count > 0.0 { (baseline - y.at(*count)).max(1.5) } else { 0.0 };
        let gap = ((right - left) * 0.12).min(1.5);
        Column { x: left + gap / 2.0, width: (right - left - gap).max(0.0), y: baseline - height, height }
    };
    classes.iter().map(column).collect()
}

/// A horizontal bar.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Bar {
    /// The top edge.
    pub y: f64,
    /// The length.
    pub length: f64,
    /// The bar's fraction of the total.
    pub share: f64,
}

/// Lays out horizontal bars `row` apart, the longest with length `max`. A nonzero bar is always visible.
pub fn bars(values: &[f64], max: f64, row: f64) -> Vec<Bar> {
    let clean = |value: &f64| if value.is_finite() && *value > 0.0 { *value } else { 0.0 };
    let (longest, all) =
        values.iter().map(clean).fold((0.0_f64, 0.0), |(longest, all), value| (longest.max(value), all + value));
    let ratio = |value: f64, total: f64| if total > 0.0 { value / total } else { 0.0 };
    let bar = |(index, value): (usize, &f64)| {
        let value = clean(value);
        let length = ratio(value, longest) * max;
        Bar { y: row * index as f64, length: if value > 0.0 { length.max(1.5) } else { 0.0 }, share: ratio(value, all) }
    };
    values.iter().enumerate().map(bar).collect()
}

/// A table cell, formatted for the page and for CSV export. The export has plain numbers, in the unit that the column's
/// header names.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cell {
    /// The text on the page.
    pub shown: String,
    /// The text in the CSV file.
    pub plain: String,
}

impl Cell {
    /// Creates a cell whose exported text differs from the displayed text.
    pub fn new(shown: impl Into<String>, plain: &dyn ToString) -> Self {
        Self { shown: shown.into(), plain: plain.to_string() }
    }
}

/// Uses the same text on the page and in the file.
impl<T: Into<String>> From<T> for Cell {
    fn from(text: T) -> Self {
        let shown = text.into();
        Self { plain: shown.clone(), shown }
    }
}

/// Formats a table as CSV (RFC 4180). The file starts with a byte order mark, without which Excel garbles Chinese. Text
/// that a spreadsheet would evaluate, such as `=1+1`, is escaped.
pub fn csv(headers: &[String], rows: &[Vec<String>]) -> String {
    let field = |text: &String| if text.parse::<f64>().is_ok() { text.clone() } else { escape_formulas(text) };
    let mut writer =
        csv::WriterBuilder::new().terminator(csv::Terminator::CRLF).flexible(true).from_writer(Vec::from("\u{feff}"));
    for row in std::iter::once(headers).chain(rows.iter().map(Vec::as_slice)) {
        writer.write_record(row.iter().map(field)).expect("writing to memory succeeds");
    }
    String::from_utf8_lossy(&writer.into_inner().expect("writing to memory succeeds")).into_owned()
}

/// Returns the text of a CSV field with an apostrophe wherever a spreadsheet would start a formula.
pub fn escape_formulas(text: &str) -> String {
    let mut escaped = String::new();
    // In many regions, Excel starts a new cell at a semicolon, even inside the quotes of a later field.
    let mut is_start = true;
    for ch in text.chars() {
        if is_start && "=+-@＝＋－＠".contains(ch) {
            escaped.push('\'');
        }
        is_start = ch == ';' || is_start && (ch.is_whitespace() || ch == '"');
        escaped.push(ch);
    }
    escaped
}

#[cfg(test)]
mod tests {
    use super::*;

    const EXTREMES: [f64; 9] = [0.0, -1.0, 1e-300, 1e300, f64::NAN, f64::INFINITY, f64::NEG_INFINITY, 1.0, 7e-12];

    #[test]
    fn extreme_values_stay_on_the_chart() {
        for kind in [Kind::Linear, Kind::Whole, Kind::Log] {
            for a in EXTREMES {
                for b in EXTREMES {
                    let scale = Scale::around(kind, [a, b].into_iter(), (10.0, 210.0));
                    for value in EXTREMES {
                        let at = scale.at(value);
                        assert!((10.0..=210.0).contains(&at), "{kind:?} around {a}, {b}: {value} at {at}");
                    }
                    let ticks = scale.ticks(6);
                    assert!(
                        ticks.len() <= 6 && ticks.iter().all(|tick| tick.is_finite()),
                        "{kind:?} {a} {b}: {ticks:?}"
                    );
                }
            }
        }
        assert!(!line(EXTREMES.into_iter().zip(EXTREMES)).contains(['N', 'i']), "no NaN and no inf in a path");
    }

    #[test]
    fn ticks_are_round_and_in_order() {
        let ticks = |kind, from, to, max| Scale::new(kind, from, to, (0.0, 1.0)).ticks(max);
        assert_eq!(ticks(Kind::Linear, 0.0, 100.0, 6), [0.0, 20.0, 40.0, 60.0, 80.0, 100.0]);
        assert_eq!(ticks(Kind::Whole, 1.0, 4.0, 9), [1.0, 2.0, 3.0, 4.0]);
        assert_eq!(ticks(Kind::Log, 1e-5, 1e-4, 4), [1e-5, 2e-5, 5e-5, 1e-4]);
        assert_eq!(ticks(Kind::Log, 1e-12, 1e-1, 6), [1e-12, 1e-10, 1e-8, 1e-6, 1e-4, 1e-2]);
        for max in 2..12 {
            for (from, to) in [(0.0, 3.7), (12.0, 9_000.0), (1.0, 15.0)] {
                for kind in [Kind::Linear, Kind::Whole, Kind::Log] {
                    let ticks = ticks(kind, from, to, max);
                    assert!(
                        ticks.len() <= max && ticks.windows(2).all(|pair| pair[0] < pair[1]),
                        "{kind:?}: {ticks:?}"
                    );
                }
            }
        }
    }

    #[test]
    fn tick_labels_are_distinct() {
        use ha_lab_text::calculator::{digits, tick_number};
        let years = [50_000.0, 100_000.0, 150_000.0, 200_000.0];
        assert_eq!(labels(&years, tick_number), ["50000", "10⁵", "1.5·10⁵", "2·10⁵"]);
        let narrow = Scale::new(Kind::Linear, 0.001_234_1, 0.001_234_8, (0.0, 1.0)).ticks(5);
        let all = labels(&narrow, |tick, extra_digits| digits(tick, 3 + extra_digits));
        assert!(all.len() > 1 && all.windows(2).all(|pair| pair[0] != pair[1]), "{all:?}");
    }

    #[test]
    fn a_constant_line_has_space_around_it() {
        let scale = Scale::around(Kind::Log, [3e-6, 3e-6].into_iter(), (100.0, 0.0));
        assert!((scale.at(3e-6) - 50.0).abs() < 20.0, "in the middle: {}", scale.at(3e-6));
        assert!(scale.ticks(6).len() >= 2);
    }

    #[test]
    fn a_tiny_bar_is_visible() {
        let bars = bars(&[1.0, 1e-9, 0.0], 200.0, 30.0);
        assert_eq!(bars[0], Bar { y: 0.0, length: 200.0, share: 1.0 / (1.0 + 1e-9) });
        assert!(bars[1].length >= 1.0);
        assert_eq!(bars[2], Bar { y: 60.0, length: 0.0, share: 0.0 });
        assert!(super::bars(&[f64::NAN, 0.0], 200.0, 30.0).iter().all(|bar| bar.length == 0.0 && bar.share == 0.0));
    }

    #[test]
    fn columns_start_at_the_axis_and_do_not_overlap() {
        let x = Scale::new(Kind::Log, 1.0, 16.0, (100.0, 500.0));
        let y = Scale::new(Kind::Linear, 0.0, 1.0, (210.0, 10.0));
        let columns = columns(&[(1.0, 2.0, 0.5), (2.0, 4.0, 0.0), (4.0, 16.0, 1e-9)], &x, &y);
        assert!(columns.iter().all(|column| (column.y + column.height - 210.0).abs() < 1e-9), "{columns:?}");
        assert!((columns[0].height - 100.0).abs() < 1e-9 && columns[1].height == 0.0 && columns[2].height > 1.0);
        assert!(columns.windows(2).all(|pair| pair[0].x + pair[0].width < pair[1].x), "{columns:?}");
    }

    #[test]
    fn a_band_is_a_closed_path() {
        assert_eq!(band(&[(0.0, 4.0), (1.0, 3.0)], &[(0.0, 1.0), (1.0, 2.0)]), "M0.0 4.0L1.0 3.0L1.0 2.0L0.0 1.0Z");
        assert_eq!(band(&[], &[]), "");
    }

    #[test]
    fn csv_quotes_commas_and_quotes() {
        let headers = ["name".to_owned(), "n".to_owned()];
        let rows = vec![vec!["so, \"so\"".to_owned(), "1".to_owned()]];
        assert_eq!(csv(&headers, &rows), "\u{feff}name,n\r\n\"so, \"\"so\"\"\",1\r\n");
    }

    #[test]
    fn csv_escapes_spreadsheet_formulas() {
        let rows = vec![vec!["=1+1".to_owned(), "-5".to_owned()]];
        let headers = ["name".to_owned()];
        assert_eq!(csv(&headers, &rows), "\u{feff}name\r\n'=1+1,-5\r\n");
        assert_eq!(csv(&headers, &[vec!["a\r=1+1".to_owned()]]), "\u{feff}name\r\n\"a\r=1+1\"\r\n");
        assert_eq!(csv(&headers, &[vec!["\t=1;＝2".to_owned()]]), "\u{feff}name\r\n\t'=1;'＝2\r\n");
    }
}
