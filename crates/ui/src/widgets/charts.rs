//! SVG charts, each with a data table and a CSV download.

use ha_lab_text::calculator as i18n;
use ha_lab_view::drawing::chart::{Bar, Cell, Scale, csv, labels, line};
use ha_lab_view::drawing::fixed::tenths;
use ha_lab_view::export::file_name;
use yew::{Html, html};

use crate::browser;
use crate::core::Lab;

/// The style sheet of the charts, and of the calculator around them.
pub const CHART_STYLE: &str = include_str!("../../../../assets/styles/numbers.css");

/// The size of a chart's view box.
pub struct Frame {
    pub width: f64,
    pub height: f64,
}

/// The margins around the plot area. The left one holds the labels of the y axis.
const LEFT: f64 = 74.0;
const RIGHT: f64 = 16.0;
const TOP: f64 = 10.0;
const BOTTOM: f64 = 38.0;

impl Frame {
    /// Returns the frame for the current screen. It is narrower on a phone, so that the text keeps its size.
    pub fn of(lab: &Lab) -> Self {
        Self { width: if lab.env().narrow { 330.0 } else { 420.0 }, height: 232.0 }
    }

    /// Returns the left and right edges of the plot area.
    pub fn x_range(&self) -> (f64, f64) {
        (LEFT, self.width - RIGHT)
    }

    /// Returns the top and bottom edges of the plot area.
    pub fn y_range(&self) -> (f64, f64) {
        (TOP, self.height - BOTTOM)
    }
}

/// A data series of a [`LineChart`].
pub struct Curve {
    /// The points, in data coordinates.
    pub points: Vec<(f64, f64)>,
    /// The CSS class that sets the colour.
    pub class: &'static str,
    /// The name in the legend, which is shown if there are several curves.
    pub name: String,
    /// Whether each point has a dot.
    pub dots: bool,
}

pub struct LineChart<'a> {
    /// The accessible name.
    pub title: String,
    pub frame: Frame,
    pub x: Scale,
    pub y: Scale,
    /// Formats a tick of the x axis, with a number of extra digits.
    pub x_label: &'a dyn Fn(f64, usize) -> String,
    /// Formats a tick of the y axis.
    pub y_label: &'a dyn Fn(f64) -> String,
    pub x_title: String,
    pub curves: Vec<Curve>,
    /// The points to highlight, for the current inputs.
    pub marks: Vec<(f64, f64)>,
}

impl LineChart<'_> {
    pub fn html(&self) -> Html {
        let Frame { width, height } = self.frame;
        let (left, right) = self.frame.x_range();
        let (top, bottom) = self.frame.y_range();
        let at = |point: &(f64, f64)| (self.x.at(point.0), self.y.at(point.1));
        let x_ticks = self.x.ticks(if width < 400.0 { 5 } else { 7 });
        let labels = labels(&x_ticks, self.x_label);
        html! {
            <>
                if self.curves.len() > 1 {
                    <ul class="n-legend">
                        { for self.curves.iter().map(|curve| html! { <li class={curve.class}>{ curve.name.clone() }</li> }) }
                    </ul>
                }
                <svg class="n-chart" viewBox={format!("0 0 {width} {height}")} role="img" aria-label={self.title.clone()}>
                    { for self.y.ticks(6).into_iter().map(|tick| {
                        let y = tenths(self.y.at(tick)).to_string();
                        html! {
                            <>
                                <line class="grid" x1={left.to_string()} x2={right.to_string()} y1={y.clone()} y2={y.clone()} />
                                <text class="tick end" x={(left - 8.0).to_string()} y={y} dy="3.5">{ (self.y_label)(tick) }</text>
                            </>
                        }
                    }) }
                    { for x_ticks.into_iter().zip(labels).map(|(tick, label)| {
                        let x = tenths(self.x.at(tick)).to_string();
                        html! {
                            <>
                                <line class="grid faint" y1={top.to_string()} y2={bottom.to_string()} x1={x.clone()} x2={x.clone()} />
                                <text class="tick middle" x={x} y={(bottom + 14.0).to_string()}>{ label }</text>
                            </>
                        }
                    }) }
                    <line class="axis" x1={left.to_string()} x2={right.to_string()} y1={bottom.to_string()} y2={bottom.to_string()} />
                    <text class="axis-name" x={right.to_string()} y={(height - 6.0).to_string()}>{ self.x_title.clone() }</text>
                    { for self.curves.iter().map(|curve| html! {
                        <g class={curve.class}>
                            <path class="curve" d={line(curve.points.iter().map(at))} />
                            if curve.dots {
                                { for curve.points.iter().map(|point| circle(at(point), 3.0, "dot")) }
                            }
                        </g>
                    }) }
                    { for self.marks.iter().map(|mark| circle(at(mark), 5.5, "present")) }
                </svg>
            </>
        }
    }
}

fn circle((x, y): (f64, f64), r: f64, class: &'static str) -> Html {
    html! { <circle {class} cx={tenths(x).to_string()} cy={tenths(y).to_string()} r={r.to_string()} /> }
}

/// The height of a bar and the label above it.
pub const BAR_ROW: f64 = 40.0;

/// Renders a horizontal bar chart. `texts` has each bar's name and value.
pub fn bar_chart(title: String, width: f64, bars: &[Bar], texts: &[(String, String)]) -> Html {
    let height = BAR_ROW * bars.len() as f64;
    html! {
        <svg class="n-chart" viewBox={format!("0 0 {width} {height}")} role="img" aria-label={title}>
            { for bars.iter().zip(texts).map(|(bar, (name, value))| html! {
                <g>
                    <text class="bar-name" x="0" y={(bar.y + 14.0).to_string()}>{ name.clone() }</text>
                    <text class="bar-value" x={width.to_string()} y={(bar.y + 14.0).to_string()}>{ value.clone() }</text>
                    <rect class="bar-room" x="0" y={(bar.y + 20.0).to_string()} width={width.to_string()} height="11" rx="3" />
                    <rect class="bar" x="0" y={(bar.y + 20.0).to_string()} width={tenths(bar.length).to_string()} height="11" rx="3" />
                </g>
            }) }
        </svg>
    }
}

/// Returns the header for a column of percentages, which are fractions in the CSV file.
pub fn share_header(lab: &Lab, name: &str) -> Cell {
    Cell::new(name, &i18n::as_fraction(lab.lang(), name))
}

/// Returns the header for a column of durations, which are seconds in the CSV file.
pub fn time_header(lab: &Lab, name: &str) -> Cell {
    Cell::new(name, &i18n::in_seconds(lab.lang(), name))
}

/// The maximum number of rows in a table. The CSV file has all rows.
const MAX_ROWS: usize = 24;

/// Returns the file name for a download. `model` is the name of the calculator's model, or `None` for the lab's scenario.
pub fn download_name(lab: &Lab, model: Option<&str>, kind: &str, extension: &str) -> String {
    match model {
        // The article's pair has its own inputs.
        Some(_) if kind == "article" => file_name::of_model("article", "pair", extension),
        Some(model) => file_name::of_model(model, kind, extension),
        None => file_name::of_scenario(lab.player().scenario(), lab.lang(), kind, None, extension),
    }
}

/// Renders a chart's data table and its CSV link.
pub fn table(lab: &Lab, model: Option<&str>, name: &str, headers: &[Cell], rows: &[Vec<Cell>]) -> Html {
    let w = lab.lang().numbers();
    let plain = |cells: &[Cell]| cells.iter().map(|cell| cell.plain.clone()).collect::<Vec<_>>();
    let file = csv(&plain(headers), &rows.iter().map(|row| plain(row)).collect::<Vec<_>>());
    let stride = rows.len().div_ceil(MAX_ROWS).max(1);
    html! {
        <div class="n-behind">
            <details data-testid={format!("n-{name}-table")}>
                <summary>{ w.table }</summary>
                <div class="n-table" tabindex="0" role="region" aria-label={format!("{} ({name})", w.table)}>
                    <table class="table">
                        <thead><tr>{ for headers.iter().map(|header| html! { <th scope="col">{ header.shown.clone() }</th> }) }</tr></thead>
                        <tbody>{ for rows.iter().step_by(stride).map(|row| html! {
                            <tr>{ for row.iter().map(|cell| html! { <td>{ cell.shown.clone() }</td> }) }</tr>
                        }) }</tbody>
                    </table>
                </div>
            </details>
            <a class="n-csv" download={download_name(lab, model, name, "csv")} data-testid={format!("n-{name}-csv")}
                aria-label={format!("{} ({name})", w.csv_explain)}
                href={browser::data_url("text/csv", &file)}>{ w.csv }</a>
        </div>
    }
}
