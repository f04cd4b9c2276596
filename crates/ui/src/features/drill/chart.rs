//! Small charts with axes. Those of one screen share a cursor.

use std::fmt::Write as _;
use std::ops::RangeInclusive;

use ha_lab_drill::{Entry, Metric, Progress, Series, text};
use ha_lab_text::Lang;
use web_sys::Element;
use yew::{Callback, Html, KeyboardEvent, PointerEvent, TargetCast as _, html};

use super::Msg;
use crate::core::Link;
use crate::widgets::styles::class_list;

/// The time axis of some charts.
#[derive(Clone)]
pub struct Axis<'a> {
    pub lang: Lang,
    pub seconds: RangeInclusive<u32>,
    pub alert_s: u32,
    /// The orders. Each gets a mark where it took effect.
    pub journal: &'a [Entry],
    /// The second that the user points at, in any chart.
    pub cursor: Option<u32>,
    pub link: &'a Link<Msg>,
}

impl Axis<'_> {
    /// Returns the second whose values are shown: that of the cursor, or else the last.
    pub fn shown_s(&self) -> u32 {
        self.cursor().unwrap_or(*self.seconds.end())
    }

    pub fn cursor(&self) -> Option<u32> {
        self.cursor.filter(|at_s| self.seconds.contains(at_s))
    }

    pub fn chart(&self, title: &str, series: &Series, metric: Metric) -> Html {
        self.plot(title, metric, &|at_s| series.at(metric, at_s), &value(self.lang, series, metric, self.shown_s()))
    }

    /// Renders values in the unit of a metric, under a title and the value that is shown.
    pub fn plot(&self, title: &str, metric: Metric, value_at: &dyn Fn(u32) -> Option<u32>, shown: &str) -> Html {
        let (start_s, end_s) = (*self.seconds.start(), *self.seconds.end());
        let top = round_up(self.seconds.clone().filter_map(value_at).fold(smallest_scale(metric), u32::max));
        let (mut path, mut command) = (String::new(), 'M');
        for (at_s, value) in self.seconds.clone().map(|at_s| (at_s, value_at(at_s))) {
            if let Some(value) = value {
                let _ = write!(path, "{command}{at_s} {}", 100 - u64::from(value) * 100 / u64::from(top));
            }
            command = if value.is_some() { 'L' } else { 'M' };
        }
        let line = |at_s: u32| format!("M{at_s} 0V100");
        let done = self
            .journal
            .iter()
            .filter(|entry| entry.progress == Progress::Done && self.seconds.contains(&entry.done_s));
        let label = |value| text::value(self.lang, metric, Some(value));
        let (onpointermove, onpointerleave, onkeydown) = self.handlers();
        html! {
            <div class={class_list(&[("d-chart", true), ("bad", is_bad(metric, value_at(self.shown_s())))])}>
                <p><span>{ title }</span>{ " " }<b>{ shown }</b></p>
                <div class="d-axes">
                    <div class="d-scale" aria-hidden="true">
                        <span>{ label(top) }</span><span>{ if metric.is_state() { label(0) } else { "0".into() } }</span>
                    </div>
                    <div class="d-plot" role="slider" tabindex="0" aria-label={title.to_owned()} aria-valuemin={start_s.to_string()}
                        aria-valuemax={end_s.to_string()} aria-valuenow={self.shown_s().to_string()}
                        aria-valuetext={text::labelled(self.lang, &text::clock(self.shown_s(), 0), shown)}
                        onpointerdown={onpointermove.clone()} {onpointermove} {onpointerleave} {onkeydown}>
                        <svg viewBox={format!("{start_s} -3 {} 106", end_s - start_s)} preserveAspectRatio="none" aria-hidden="true">
                            <path class="d-mark" d={line(self.alert_s)} />
                            <path class="d-done" d={done.map(|entry| line(entry.done_s)).collect::<String>()} />
                            <path d={path} />
                            <path class="d-cursor" d={self.cursor().map(line)} />
                        </svg>
                    </div>
                    <div class="d-ticks" aria-hidden="true">{ self.ticks() }</div>
                </div>
            </div>
        }
    }

    /// Renders the labels of the time axis. The cursor's time takes their place.
    fn ticks(&self) -> Vec<Html> {
        let (start_s, length_s) = (*self.seconds.start(), (self.seconds.end() - self.seconds.start()).max(1));
        let tick = |at_s: u32| {
            let percent = ((at_s - start_s) * 100 / length_s).clamp(8, 92);
            html! { <span style={format!("left:{percent}%")}>{ text::clock(at_s, 0) }</span> }
        };
        let step_s = [15, 30, 60].into_iter().find(|step_s| length_s <= 4 * step_s).unwrap_or(90);
        let is_tick =
            |at_s: &u32| at_s.is_multiple_of(step_s) && (8..=92).contains(&((at_s - start_s) * 100 / length_s));
        self.cursor().map_or_else(|| self.seconds.clone().filter(is_tick).map(tick).collect(), |at_s| vec![tick(at_s)])
    }

    fn handlers(&self) -> (Callback<PointerEvent>, Callback<PointerEvent>, Callback<KeyboardEvent>) {
        let (start_s, end_s, shown_s, cursor) =
            (*self.seconds.start(), *self.seconds.end(), self.shown_s(), self.cursor);
        let point = move |event: PointerEvent| {
            let share =
                f64::from(event.offset_x()) / f64::from(event.target_unchecked_into::<Element>().client_width().max(1));
            let at_s = start_s + (share.clamp(0.0, 1.0) * f64::from(end_s - start_s)).round() as u32;
            (cursor != Some(at_s)).then_some(Msg::Cursor(Some(at_s)))
        };
        // A finger leaves the chart as soon as it is lifted.
        let leave = |event: PointerEvent| (event.pointer_type() == "mouse").then_some(Msg::Cursor(None));
        let press = move |event: KeyboardEvent| match event.key().as_str() {
            "ArrowLeft" => Some(Msg::Cursor(Some(shown_s.saturating_sub(1).max(start_s)))),
            "ArrowRight" => Some(Msg::Cursor(Some(shown_s + 1).filter(|at_s| *at_s < end_s))),
            "Escape" => Some(Msg::Cursor(None)),
            _ => None,
        };
        (self.sending(point), self.sending(leave), self.sending(press))
    }

    fn sending<E: 'static>(&self, message: impl Fn(E) -> Option<Msg> + 'static) -> Callback<E> {
        let link = self.link.clone();
        Callback::from(move |event| message(event).into_iter().for_each(|msg| link.emit(msg)))
    }
}

/// Formats a metric's value at a second.
pub fn value(lang: Lang, series: &Series, metric: Metric, at_s: u32) -> String {
    let value = series.at(metric, at_s);
    // An idle machine has no error rate or latency, and "no data" would suggest that it is down.
    if value.is_none() && series.at(Metric::Reporting, at_s) == Some(1) {
        "–".to_owned()
    } else {
        text::value(lang, metric, value)
    }
}

pub fn is_bad(metric: Metric, value: Option<u32>) -> bool {
    matches!(metric, Metric::Errors | Metric::FailedCalls) && value.is_some_and(|percent| percent >= 5)
}

/// Returns the next number that has one significant digit.
fn round_up(value: u32) -> u32 {
    value.next_multiple_of(10_u32.pow(value.max(1).ilog10()))
}

/// Returns the lowest top of a chart, so that noise in a small value doesn't look like an outage.
fn smallest_scale(metric: Metric) -> u32 {
    match metric {
        _ if metric.is_state() => 1,
        Metric::Latency => 500,
        Metric::LatencyP99 => 1_000,
        Metric::Queue | Metric::Lag => 20,
        Metric::Unsynced => 10,
        Metric::Requests | Metric::Retries | Metric::Queries => 60,
        _ => 100,
    }
}
