//! A small chart of one metric.

use std::fmt::Write as _;
use std::ops::RangeInclusive;

use ha_lab_drill::{Metric, Series, text};
use ha_lab_text::Lang;
use yew::{Html, html};

use crate::widgets::styles::class_list;

/// Renders a metric over these seconds, with its last value and a line at the alert.
pub fn view(
    lang: Lang,
    title: &str,
    series: &Series,
    metric: Metric,
    seconds: RangeInclusive<u32>,
    alert_s: u32,
) -> Html {
    let (start_s, end_s) = (*seconds.start(), *seconds.end());
    let values: Vec<Option<u32>> = seconds.map(|at_s| series.at(metric, at_s)).collect();
    let top = values.iter().flatten().fold(smallest_scale(metric), |top, value| top.max(*value));
    let (mut path, mut command) = (String::new(), 'M');
    for (x, value) in values.iter().enumerate() {
        if let Some(value) = value {
            let _ = write!(path, "{command}{x} {}", 100 - u64::from(*value) * 100 / u64::from(top));
        }
        command = if value.is_some() { 'L' } else { 'M' };
    }
    let (first, last) = (values.iter().flatten().next().copied(), series.at(metric, end_s));
    let is_bad = matches!(metric, Metric::Errors | Metric::FailedCalls) && last.is_some_and(|percent| percent >= 5);
    // An idle machine has no error rate or latency, and "no data" would suggest that it is down.
    let is_idle = last.is_none() && series.at(Metric::Reporting, end_s) == Some(1);
    let value = if is_idle { "–".to_owned() } else { text::value(lang, metric, last) };
    html! {
        <div class={class_list(&[("d-chart", true), ("bad", is_bad)])}>
            <p><span>{ title }</span>{ " " }<b>{ value }</b></p>
            <svg viewBox={format!("0 -4 {} 108", end_s - start_s)} preserveAspectRatio="none" role="img"
                aria-label={text::trend(lang, &text::value(lang, metric, first))}>
                <path class="d-mark" d={alert_s.checked_sub(start_s).map(|x| format!("M{x} 0V100"))} />
                <path d={path} />
            </svg>
        </div>
    }
}

/// Returns the lowest top of a chart, so that noise in a small value doesn't look like an outage.
fn smallest_scale(metric: Metric) -> u32 {
    match metric {
        _ if metric.is_state() => 1,
        Metric::Latency => 500,
        Metric::LatencyP99 => 1_500,
        Metric::Queue | Metric::Lag => 20,
        Metric::Unsynced => 10,
        Metric::Requests | Metric::Retries | Metric::Queries => 60,
        _ => 100,
    }
}
