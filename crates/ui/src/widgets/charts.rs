//! Charts as SVG, with a table and a file behind each.

use ha_lab_text::numbers as i18n;
use ha_lab_view::chart::{Bar, Cell, Scale, csv, labels, line};
use ha_lab_view::{file_name, tenths};
use yew::{Html, html};

use crate::browser;
use crate::core::Lab;

/// The style sheet of the charts, and of the calculator around them.
pub const CHART_STYLE: &str = include_str!("../../../../assets/styles/numbers.css");

/// Where the axes are, in the view box.
pub struct Frame {
    /// Width of the view box.
    pub width: f64,
    /// Its height.
    pub height: f64,
}

/// Room for the labels of the vertical axis.
const LEFT: f64 = 74.0;
const RIGHT: f64 = 16.0;
const TOP: f64 = 10.0;
const BOTTOM: f64 = 38.0;

impl Frame {
    /// For the present page: letters keep their size on a phone.
    pub fn of(lab: &Lab) -> Self {
        Self { width: if lab.env.narrow { 330.0 } else { 420.0 }, height: 232.0 }
    }

    /// Where a horizontal axis lies.
    pub fn x_range(&self) -> (f64, f64) {
        (LEFT, self.width - RIGHT)
    }

    /// Where a vertical axis lies, the smallest value on top.
    pub fn y_range(&self) -> (f64, f64) {
        (TOP, self.height - BOTTOM)
    }
}

/// A line of a chart.
pub struct Curve {
    /// Where it goes, in values.
    pub points: Vec<(f64, f64)>,
    /// Its colour: the class of the style sheet.
    pub class: &'static str,
    /// Its name, if there are several.
    pub name: String,
    /// A mark at each point.
    pub dots: bool,
}

/// A chart of lines.
pub struct LineChart<'a> {
    /// What it shows, for who cannot see it.
    pub title: String,
    /// Where its axes are.
    pub frame: Frame,
    /// Horizontal.
    pub x: Scale,
    /// Vertical.
    pub y: Scale,
    /// Labels of the horizontal ticks, with so many digits more than usual.
    pub x_label: &'a dyn Fn(f64, usize) -> String,
    /// Labels of the vertical ticks.
    pub y_label: &'a dyn Fn(f64) -> String,
    /// What the horizontal axis is.
    pub x_title: String,
    /// The lines.
    pub curves: Vec<Curve>,
    /// The present points.
    pub marks: Vec<(f64, f64)>,
}

impl LineChart<'_> {
    /// Draws it.
    pub fn html(&self) -> Html {
        let Frame { width, height } = self.frame;
        let (left, right) = self.frame.x_range();
        let (top, bottom) = self.frame.y_range();
        let at = |point: &(f64, f64)| (self.x.at(point.0), self.y.at(point.1));
        let across = self.x.ticks(if width < 400.0 { 5 } else { 7 });
        let labels = labels(&across, self.x_label);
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
                { for across.into_iter().zip(labels).map(|(tick, label)| {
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

/// Height of a bar with its text above.
pub const BAR_ROW: f64 = 40.0;

/// Horizontal bars: each with its name and what it comes to.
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

/// The head of a column of shares, of which the file has fractions.
pub fn share_header(lab: &Lab, name: &str) -> Cell {
    Cell::new(name, &i18n::as_fraction(lab.lang, name))
}

/// The head of a column of times, of which the file has seconds.
pub fn time_header(lab: &Lab, name: &str) -> Cell {
    Cell::new(name, &i18n::in_seconds(lab.lang, name))
}

/// Rows of a table that are shown; the file has them all.
const ROWS: usize = 24;

/// What a file of figures is called: after the scenario, architecture or diagram that they are of.
/// `model` is the name of the calculator's model, or `None` for the lab's scenario.
pub fn download_name(lab: &Lab, model: Option<&str>, kind: &str, ending: &str) -> String {
    match model {
        // The article's pair has its own inputs.
        Some(_) if kind == "article" => file_name::of_model("article", "pair", ending),
        Some(model) => file_name::of_model(model, kind, ending),
        None => file_name::of_scenario(lab.player.scenario(), lab.lang, kind, None, ending),
    }
}

/// The table behind a chart, and the file.
pub fn table(lab: &Lab, model: Option<&str>, name: &str, heads: &[Cell], rows: &[Vec<Cell>]) -> Html {
    let w = lab.lang.numbers();
    let plain = |cells: &[Cell]| cells.iter().map(|cell| cell.plain.clone()).collect::<Vec<_>>();
    let file = csv(&plain(heads), &rows.iter().map(|row| plain(row)).collect::<Vec<_>>());
    let every = rows.len().div_ceil(ROWS).max(1);
    html! {
        <div class="n-behind">
            <details data-testid={format!("n-{name}-table")}>
                <summary>{ w.table }</summary>
                <div class="n-table" tabindex="0" role="region" aria-label={format!("{} ({name})", w.table)}>
                    <table class="table">
                        <thead><tr>{ for heads.iter().map(|head| html! { <th scope="col">{ head.shown.clone() }</th> }) }</tr></thead>
                        <tbody>{ for rows.iter().step_by(every).map(|row| html! {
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
