//! The paper on which a reader draws how availability will go, and on which the run then draws how it went.

use ha_lab_engine::lesson::{Curve, FULL_PERMILLE, ForecastKind, ForecastOutcome, Step};
use ha_lab_sim::Micros;
use ha_lab_text::{Lang, forecast as i18n, unbroken};
use ha_lab_view::fixed;
use ha_lab_view::lesson::{Answers, Drawing, Grid, PenInput, curve_of};
use ha_lab_view::number_input::NumberInput;
use web_sys::PointerEvent;
use yew::{Html, KeyboardEvent, html};

use super::Msg;
use super::question::Mode;
use crate::browser;
use crate::core::{Lab, Link};
use crate::widgets::number_field::NumberField;
use crate::widgets::styles::class_list;

/// The element on which one draws.
const FIELD: &str = "curve-field";
/// The paper in its own units, and what the axes leave of it.
const SIZE: (f64, f64) = (340.0, 158.0);
const FIELD_AT: (f64, f64, f64, f64) = (40.0, 8.0, 292.0, 128.0);

/// The paper of a step, if it asks for a drawing.
pub fn grid(step: &Step) -> Option<Grid> {
    let forecast = step.forecast().filter(|forecast| forecast.of == ForecastKind::Availability)?;
    Some(Grid::of(step, forecast))
}

/// How much is answered at the moment of the question: the line begins there.
pub fn height_now(lab: &Lab, grid: &Grid) -> u16 {
    grid.real(lab.player.metrics_recorder(), lab.player.now())
        .steps
        .first()
        .map_or(FULL_PERMILLE, |(_, height)| *height)
}

fn at(x: f64, percent: f64) -> String {
    let (left, top, width, height) = FIELD_AT;
    format!("{} {}", fixed(left + width * x, 1), fixed(top + height * (1.0 - percent / 100.0), 1))
}

/// A curve as the `d` of a path. A drawn one leans a little at its steps, as a hand does.
fn path(curve: &Curve, grid: &Grid, lean: f64) -> String {
    let mut d = String::new();
    for (from, until, height) in curve.stretches() {
        let (from, until, percent) = (grid.share(from), grid.share(until), f64::from(height) / 10.0);
        let begin = if d.is_empty() { from } else { from + lean };
        d += if d.is_empty() { "M" } else { "L" };
        d += &at(begin.min(until), percent);
        d += "L";
        d += &at((until - lean).max(begin), percent);
    }
    d
}

/// Axes without a line.
fn axes(lang: Lang, grid: &Grid) -> Html {
    let (left, top, width, height) = FIELD_AT;
    let levels = [0.0, 50.0, 100.0].map(|percent: f64| {
        let y = fixed(top + height * (1.0 - percent / 100.0), 1);
        let label = ha_lab_text::ppm(lang, percent as u32 * 10_000);
        html! { <><path class="axis" d={format!("M{left} {y}h{width}")} />
        <text x={(left - 6.0).to_string()} y={y.to_string()} dy=".35em" text-anchor="end">{ label }</text></> }
    });
    let marks = grid.marks().map(|after| {
        let share = grid.share(grid.from_us + after);
        let x = fixed(left + width * share, 1);
        let anchor = if share > 0.93 { "end" } else if after == 0 { "start" } else { "middle" };
        html! { <><path class="axis" d={format!("M{x} {}v4", top + height)} />
            <text x={x.to_string()} y={(SIZE.1 - 4.0).to_string()} text-anchor={anchor}>{ i18n::later(lang, after) }</text></> }
    });
    html! { <g aria-hidden="true">{ for levels }{ for marks }</g> }
}

fn view_box() -> String {
    format!("0 0 {} {}", SIZE.0, SIZE.1)
}

/// The availability of the run, with the time that it was there filled.
fn real(curve: &Curve, grid: &Grid) -> [Html; 2] {
    let (from, until) = (grid.share(curve.from_us), grid.share(curve.until_us));
    let line = path(curve, grid, 0.0);
    let area = format!("{line}L{}L{}Z", at(until, 0.0), at(from, 0.0));
    [html! { <path class="area" d={area} /> }, html! { <path class="real" data-testid="real-curve" d={line} /> }]
}

/// The paper to be printed: empty, or with the line of the run.
pub fn paper(lang: Lang, step: &Step, came: Option<&ForecastOutcome>) -> Option<Html> {
    let grid = grid(step)?;
    let [area, line] = curve_of(came).map(|curve| real(curve, &grid)).unwrap_or_default();
    let f = lang.forecast();
    Some(html! {
        <div class="l-curve">
            <p class="fine">{ f.available }</p>
            <svg viewBox={view_box()} role="img" aria-label={f.paper}>{ area }{ axes(lang, &grid) }{ line }</svg>
            if let Some(curve) = curve_of(came) { <p>{ i18n::real(lang, curve.dip()) }</p> }
        </div>
    })
}

/// The paper with the line of the reader, and with that of the run.
pub fn view(lab: &Lab, step: &Step, answers: &Answers, mode: Mode, link: &Link<Msg>) -> Html {
    let Some(grid) = grid(step) else { return html! {} };
    let f = lab.lang.forecast();
    let can_draw = mode != Mode::Shown && !answers.stands;
    let drawn = answers.drawn.as_ref();
    // As far as the run is. What it has once answered stays.
    let live = || grid.real(lab.player.metrics_recorder(), lab.player.now());
    let real = match curve_of(answers.came.as_ref()) {
        Some(curve) => Some(curve.clone()),
        None if answers.stands && *lab.player.scenario() == step.moment.session.scenario => Some(live()),
        None => None,
    };
    let (left, top, width, height) = FIELD_AT;
    let has_real = real.is_some();
    let [area, line] = real.map(|curve| self::real(&curve, &grid)).unwrap_or_default();
    let lines = html! {
        <svg viewBox={view_box()} aria-hidden="true">
            { area }
            { axes(lab.lang, &grid) }
            if let Some(drawn) = drawn {
                <path class={class_list(&[("yours", true), ("done", answers.stands)])} d={path(&drawn.curve(&grid), &grid, 0.006)} />
                if can_draw { { pen(drawn, &grid) } }
            } else if can_draw {
                <path class="yours begin" d={format!("M{}h24", at(0.0, f64::from(height_now(lab, &grid)) / 10.0))} />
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
                if has_real { <span class="real">{ f.real }</span> }
            </p>
            <div class="l-paper">
                { lines }
                if can_draw { { field(lab, drawn, &grid, link) } }
            </div>
            if can_draw { { typing(lab, drawn, &grid, link) } }
        </div>
    }
}

/// Where the pen is; what lies behind it is a guess.
fn pen(drawn: &Drawing, grid: &Grid) -> Html {
    let (left, top, width, height) = FIELD_AT;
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

/// What takes the pen: mouse, finger, or keys.
fn field(lab: &Lab, drawn: Option<&Drawing>, grid: &Grid, link: &Link<Msg>) -> Html {
    let f = lab.lang.forecast();
    let moves = link.clone();
    let onpointer = move |event: PointerEvent| {
        let Some(field) = browser::by_id(FIELD) else { return };
        let is_down = event.type_() == "pointerdown";
        if is_down {
            let _ = field.set_pointer_capture(event.pointer_id());
        } else if event.buttons() & 1 == 0 {
            return;
        }
        let bounds = field.get_bounding_client_rect();
        let x = (f64::from(event.client_x()) - bounds.left()) / bounds.width().max(1.0);
        let y = 1.0 - (f64::from(event.client_y()) - bounds.top()) / bounds.height().max(1.0);
        moves.emit(Msg::Draw(if is_down { PenInput::Down(x, y) } else { PenInput::Drag(x, y) }));
    };
    let lifts = link.clone();
    let onpointerup = move |_: PointerEvent| lifts.emit(Msg::Draw(PenInput::Up));
    let keys = link.clone();
    let onkeydown = move |event: KeyboardEvent| {
        let pen = match event.key().as_str() {
            "ArrowRight" => PenInput::Step(true),
            "ArrowLeft" => PenInput::Step(false),
            "ArrowUp" => PenInput::Lift(true),
            "ArrowDown" => PenInput::Lift(false),
            "Home" => PenInput::End(false),
            "End" => PenInput::End(true),
            "Enter" => return keys.emit(Msg::See),
            _ => return,
        };
        event.prevent_default();
        event.stop_propagation();
        keys.emit(Msg::Draw(pen));
    };
    let (after, percent) = drawn.map_or_else(|| (0, (height_now(lab, grid) / 10) as u8), |drawn| drawn.pen(grid));
    let (left, top, width, height) = FIELD_AT;
    let share = |part: f64, of: f64| format!("{}%", fixed(part / of * 100.0, 2));
    let style = format!(
        "left:{};top:{};width:{};height:{}",
        share(left, SIZE.0),
        share(top, SIZE.1),
        share(width, SIZE.0),
        share(height, SIZE.1)
    );
    html! {
        <div id={FIELD} class="l-field" data-testid="curve-field" {style} role="slider" tabindex="0" aria-label={f.draw}
            aria-valuemin="0" aria-valuemax="100" aria-valuenow={percent.to_string()} aria-valuetext={i18n::pen(lab.lang, after, percent)}
            onpointerdown={onpointer.clone()} onpointermove={onpointer} onpointerup={onpointerup.clone()} onpointercancel={onpointerup}
            {onkeydown}></div>
    }
}

/// The same in numbers, for who would rather type. An outage that is there already has only its end to be foreseen.
fn typing(lab: &Lab, drawn: Option<&Drawing>, grid: &Grid, link: &Link<Msg>) -> Html {
    let f = lab.lang.forecast();
    let outage = drawn.and_then(|drawn| drawn.outage(grid));
    let seconds =
        |us: Option<Micros>| us.map(|us| fixed(us as f64 / 1e6, 1).to_string().trim_end_matches(".0").to_owned());
    let left = drawn.and_then(|drawn| drawn.left(grid)).map(|left| left.to_string());
    let field = |entry: NumberInput, id: &str, label: &str, value: Option<String>, pen: fn(String) -> PenInput| {
        let on_input = link.reform(move |text| Msg::Draw(pen(text)));
        html! {
            <NumberField id={id.to_owned()} label={label.to_owned()} lang={lab.lang} input={entry} {on_input}
                value={value.unwrap_or_default()} />
        }
    };
    let input = |id, label, value, pen: fn(String) -> PenInput| field(NumberInput::TIME, id, label, value, pen);
    html! {
        <p class="l-typed">
            if height_now(lab, grid) == 0 {
                { f.over_after }
                { input("outage-for", f.over_label, seconds(outage.map(|(_, lasts)| lasts)), PenInput::For) }
                { f.over_end }
            } else {
                { f.outage_after }
                { input("outage-after", f.after_label, seconds(outage.map(|(after, _)| after)), PenInput::After) }
                { f.outage_for }
                { input("outage-for", f.for_label, seconds(outage.map(|(_, lasts)| lasts)), PenInput::For) }
                { f.outage_left }
                { field(NumberInput::PERCENT, "outage-left", f.left_label, left, PenInput::Left) }
                { f.outage_end }
            }
        </p>
    }
}

/// How the run differs from what was drawn.
pub fn told(lab: &Lab, step: &Step, answers: &Answers) -> Html {
    let (Some(grid), Some(real)) = (grid(step), curve_of(answers.came.as_ref())) else { return html! {} };
    let sentences: Vec<String> = match &answers.drawn {
        Some(drawn) => {
            let differences = real.differs_from(&drawn.curve(&grid), grid.step_us);
            differences.into_iter().map(|one| i18n::difference(lab.lang, one)).collect()
        }
        None => vec![i18n::real(lab.lang, real.dip())],
    };
    html! { <p><b>{ unbroken(&sentences.join(if lab.lang == Lang::En { " " } else { "" })) }</b></p> }
}
