//! The chart on which the reader draws the predicted availability, and which then shows the actual availability.

use ha_lab_engine::lesson::{Curve, FULL_PERMILLE, ForecastKind, ForecastOutcome, Step};
use ha_lab_sim::Micros;
use ha_lab_text::lesson::forecast as i18n;
use ha_lab_text::{Lang, unbroken};
use ha_lab_view::drawing::fixed::fixed;
use ha_lab_view::forms::number_input::NumberInput;
use ha_lab_view::lesson::{Answers, Drawing, Grid, PenInput, curve_of};
use web_sys::PointerEvent;
use yew::{Html, KeyboardEvent, html};

use super::question::Mode;
use super::{Msg, QuestionMsg};
use crate::browser;
use crate::core::{Lab, Link};
use crate::widgets::number_field::NumberField;
use crate::widgets::styles::class_list;

/// The ID of the element that receives the pen's input.
const SURFACE_ID: &str = "curve-field";
/// The chart's width and height, in SVG units.
const SIZE: (f64, f64) = (340.0, 158.0);
/// The left, top, width and height of the area inside the axes.
const PLOT_AREA: (f64, f64, f64, f64) = (40.0, 8.0, 292.0, 128.0);

/// Returns the chart's grid, if the step asks for a drawing.
pub fn grid(step: &Step) -> Option<Grid> {
    let forecast = step.forecast().filter(|forecast| forecast.of == ForecastKind::Availability)?;
    Some(Grid::of(step, forecast))
}

/// Returns the availability at the time of the question, in thousandths. The drawn line starts there.
pub fn start_height(lab: &Lab, grid: &Grid) -> u16 {
    grid.real(lab.player().metrics_recorder(), lab.player().now())
        .steps
        .first()
        .map_or(FULL_PERMILLE, |(_, height)| *height)
}

fn point(x: f64, percent: f64) -> String {
    let (left, top, width, height) = PLOT_AREA;
    format!("{} {}", fixed(left + width * x, 1), fixed(top + height * (1.0 - percent / 100.0), 1))
}

/// Returns a curve as SVG path data. `slant` tilts its vertical edges, so that it looks hand-drawn.
fn path(curve: &Curve, grid: &Grid, slant: f64) -> String {
    let mut d = String::new();
    for (from, until, height) in curve.stretches() {
        let (from, until, percent) = (grid.share(from), grid.share(until), f64::from(height) / 10.0);
        let start = if d.is_empty() { from } else { from + slant };
        d += if d.is_empty() { "M" } else { "L" };
        d += &point(start.min(until), percent);
        d += "L";
        d += &point((until - slant).max(start), percent);
    }
    d
}

fn axes(lang: Lang, grid: &Grid) -> Html {
    let (left, top, width, height) = PLOT_AREA;
    let levels = [0.0, 50.0, 100.0].map(|percent: f64| {
        let y = fixed(top + height * (1.0 - percent / 100.0), 1);
        let label = ha_lab_text::ppm(lang, percent as u32 * 10_000);
        html! {
            <>
                <path class="axis" d={format!("M{left} {y}h{width}")} />
                <text x={(left - 6.0).to_string()} y={y.to_string()} dy=".35em" text-anchor="end">{ label }</text>
            </>
        }
    });
    let marks = grid.marks().map(|after| {
        let share = grid.share(grid.from_us + after);
        let x = fixed(left + width * share, 1);
        let anchor = if share > 0.93 { "end" } else if after == 0 { "start" } else { "middle" };
        html! {
            <>
                <path class="axis" d={format!("M{x} {}v4", top + height)} />
                <text x={x.to_string()} y={(SIZE.1 - 4.0).to_string()} text-anchor={anchor}>{ i18n::later(lang, after) }</text>
            </>
        }
    });
    html! { <g aria-hidden="true">{ for levels }{ for marks }</g> }
}

fn view_box() -> String {
    format!("0 0 {} {}", SIZE.0, SIZE.1)
}

/// Renders the actual availability: the area below the curve, and the curve.
fn actual_curve(curve: &Curve, grid: &Grid) -> [Html; 2] {
    let (from, until) = (grid.share(curve.from_us), grid.share(curve.until_us));
    let line = path(curve, grid, 0.0);
    let area = format!("{line}L{}L{}Z", point(until, 0.0), point(from, 0.0));
    [html! { <path class="area" d={area} /> }, html! { <path class="real" data-testid="real-curve" d={line} /> }]
}

/// Renders the chart for a handout: empty, or with the actual curve if there is an outcome.
pub fn for_print(lang: Lang, step: &Step, outcome: Option<&ForecastOutcome>) -> Option<Html> {
    let grid = grid(step)?;
    let [area, line] = curve_of(outcome).map_or_default(|curve| actual_curve(curve, &grid));
    let f = lang.forecast();
    Some(html! {
        <div class="l-curve">
            <p class="fine">{ f.available }</p>
            <svg viewBox={view_box()} role="img" aria-label={f.paper}>{ area }{ axes(lang, &grid) }{ line }</svg>
            if let Some(curve) = curve_of(outcome) { <p>{ i18n::real(lang, curve.dip()) }</p> }
        </div>
    })
}

/// Renders the chart with the predicted and the actual curve.
pub fn view(lab: &Lab, step: &Step, answers: &Answers, mode: Mode, link: &Link<Msg>) -> Html {
    let Some(grid) = grid(step) else { return html! {} };
    let f = lab.lang().forecast();
    let can_draw = mode != Mode::Audience && !answers.stands;
    let drawn = answers.drawn.as_ref();
    // The actual curve grows with the run until the outcome is recorded, and is fixed from then on.
    let live = || grid.real(lab.player().metrics_recorder(), lab.player().now());
    let actual = match curve_of(answers.came.as_ref()) {
        Some(curve) => Some(curve.clone()),
        None if answers.stands && *lab.player().scenario() == step.snapshot.session.scenario => Some(live()),
        None => None,
    };
    let (left, top, width, height) = PLOT_AREA;
    let has_actual = actual.is_some();
    let [area, line] = actual.map_or_default(|curve| actual_curve(&curve, &grid));
    let lines = html! {
        <svg viewBox={view_box()} aria-hidden="true">
            { area }
            { axes(lab.lang(), &grid) }
            if let Some(drawn) = drawn {
                <path class={class_list(&[("yours", true), ("done", answers.stands)])} d={path(&drawn.curve(&grid), &grid, 0.006)} />
                if can_draw { { pen_marker(drawn, &grid) } }
            } else if can_draw {
                <path class="yours begin" d={format!("M{}h24", point(0.0, f64::from(start_height(lab, &grid)) / 10.0))} />
                <text class="invites" x={(left + width / 2.0).to_string()} y={(top + height / 2.0).to_string()} text-anchor="middle">
                    { f.draw_short }
                </text>
            }
            { line }
        </svg>
    };
    html! {
        <div class="l-curve" data-testid="curve">
            <p class="l-keys">
                <span>{ f.available }</span>
                if drawn.is_some() { <span class="yours">{ f.yours }</span> }
                if has_actual { <span class="real">{ f.real }</span> }
            </p>
            <div class="l-paper">
                { lines }
                if can_draw { { input_surface(lab, drawn, &grid, link) } }
            </div>
            if can_draw { { number_inputs(lab, drawn, &grid, link) } }
        </div>
    }
}

/// Renders the pen, and shades the part that hasn't been drawn yet.
fn pen_marker(drawn: &Drawing, grid: &Grid) -> Html {
    let (left, top, width, height) = PLOT_AREA;
    let (after, percent) = drawn.pen(grid);
    let x = left + width * grid.share(grid.from_us + after + grid.step_us / 2).min(1.0);
    let y = top + height * (1.0 - f64::from(percent) / 100.0);
    let reach = left + width * drawn.drawn();
    html! {
        <>
            <rect class="ahead" x={fixed(reach, 1).to_string()} y={top.to_string()}
                width={fixed((left + width - reach).max(0.0), 1).to_string()} height={height.to_string()} />
            <circle class="pen" cx={fixed(x, 1).to_string()} cy={fixed(y, 1).to_string()} r="5" />
        </>
    }
}

/// Renders the element that turns mouse, touch and keyboard events into pen input.
fn input_surface(lab: &Lab, drawn: Option<&Drawing>, grid: &Grid, link: &Link<Msg>) -> Html {
    let f = lab.lang().forecast();
    let on_move = link.clone();
    let onpointer = move |event: PointerEvent| {
        let Some(field) = browser::by_id(SURFACE_ID) else { return };
        let is_down = event.type_() == "pointerdown";
        if is_down {
            let _ = field.set_pointer_capture(event.pointer_id());
        } else if event.buttons() & 1 == 0 {
            return;
        }
        let bounds = field.get_bounding_client_rect();
        let x = (f64::from(event.client_x()) - bounds.left()) / bounds.width().max(1.0);
        let y = 1.0 - (f64::from(event.client_y()) - bounds.top()) / bounds.height().max(1.0);
        on_move.emit(Msg::Question(QuestionMsg::Draw(if is_down {
            PenInput::Down(x, y)
        } else {
            PenInput::Drag(x, y)
        })));
    };
    let on_lift = link.clone();
    let onpointerup = move |_: PointerEvent| on_lift.emit(Msg::Question(QuestionMsg::Draw(PenInput::Up)));
    let on_key = link.clone();
    let onkeydown = move |event: KeyboardEvent| {
        let pen = match event.key().as_str() {
            "ArrowRight" => PenInput::Step(true),
            "ArrowLeft" => PenInput::Step(false),
            "ArrowUp" => PenInput::Lift(true),
            "ArrowDown" => PenInput::Lift(false),
            "Home" => PenInput::End(false),
            "End" => PenInput::End(true),
            "Enter" => return on_key.emit(Msg::Question(QuestionMsg::Submit)),
            _ => return,
        };
        event.prevent_default();
        event.stop_propagation();
        on_key.emit(Msg::Question(QuestionMsg::Draw(pen)));
    };
    let (after, percent) = drawn.map_or_else(|| (0, (start_height(lab, grid) / 10) as u8), |drawn| drawn.pen(grid));
    let (left, top, width, height) = PLOT_AREA;
    let share = |part: f64, of: f64| format!("{}%", fixed(part / of * 100.0, 2));
    let style = format!(
        "left:{};top:{};width:{};height:{}",
        share(left, SIZE.0),
        share(top, SIZE.1),
        share(width, SIZE.0),
        share(height, SIZE.1)
    );
    html! {
        <div id={SURFACE_ID} class="l-field" data-testid="curve-field" {style} role="slider" tabindex="0" aria-label={f.draw}
            aria-valuemin="0" aria-valuemax="100" aria-valuenow={percent.to_string()} aria-valuetext={i18n::pen(lab.lang(), after, percent)}
            onpointerdown={onpointer.clone()} onpointermove={onpointer} onpointerup={onpointerup.clone()} onpointercancel={onpointerup}
            {onkeydown}></div>
    }
}

/// Renders number inputs as an alternative to drawing. If the outage has already started, only its end is asked for.
fn number_inputs(lab: &Lab, drawn: Option<&Drawing>, grid: &Grid, link: &Link<Msg>) -> Html {
    let f = lab.lang().forecast();
    let outage = drawn.and_then(|drawn| drawn.outage(grid));
    let seconds =
        |us: Option<Micros>| us.map(|us| fixed(us as f64 / 1e6, 1).to_string().trim_end_matches(".0").to_owned());
    let left = drawn.and_then(|drawn| drawn.left(grid)).map(|left| left.to_string());
    let field = |entry: NumberInput, id: &str, label: &str, value: Option<String>, pen: fn(String) -> PenInput| {
        let on_input = link.reform(move |text| Msg::Question(QuestionMsg::Draw(pen(text))));
        html! {
            <NumberField id={id.to_owned()} label={label.to_owned()} lang={lab.lang()} input={entry} {on_input}
                value={value.unwrap_or_default()} />
        }
    };
    let input = |id, label, value, pen: fn(String) -> PenInput| field(NumberInput::TIME, id, label, value, pen);
    html! {
        <p class="l-typed">
            if start_height(lab, grid) == 0 {
                { f.over_after }
                { input("outage-for", f.over_label, seconds(outage.map(|(_, duration)| duration)), PenInput::For) }
                { f.over_end }
            } else {
                { f.outage_after }
                { input("outage-after", f.after_label, seconds(outage.map(|(after, _)| after)), PenInput::After) }
                { f.outage_for }
                { input("outage-for", f.for_label, seconds(outage.map(|(_, duration)| duration)), PenInput::For) }
                { f.outage_left }
                { field(NumberInput::PERCENT, "outage-left", f.left_label, left, PenInput::Left) }
                { f.outage_end }
            }
        </p>
    }
}

/// Describes how the actual curve differs from the drawn one, or only the actual one if nothing was drawn.
pub fn outcome_text(lab: &Lab, step: &Step, answers: &Answers) -> Html {
    let (Some(grid), Some(actual)) = (grid(step), curve_of(answers.came.as_ref())) else { return html! {} };
    let sentences: Vec<String> = match &answers.drawn {
        Some(drawn) => {
            let differences = actual.differs_from(&drawn.curve(&grid), grid.step_us);
            differences.into_iter().map(|difference| i18n::difference(lab.lang(), difference)).collect()
        }
        None => vec![i18n::real(lab.lang(), actual.dip())],
    };
    html! { <p><b>{ unbroken(&sentences.join(if lab.lang() == Lang::En { " " } else { "" })) }</b></p> }
}
