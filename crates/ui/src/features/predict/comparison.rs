//! Predicted and observed results side by side, in one line and in detail.

use std::rc::Rc;

use ha_lab_sim::Micros;
use ha_lab_study::predict::{Assumption, CheckedAssumption, Observed, Prediction, Step, Verdict, Z_95};
use ha_lab_text::{duration, percent};
use ha_lab_view::drawing::fixed::fixed;
use ha_lab_view::text::predict::{
    PredictTexts, a_year, assumption, conclusion, few, part, phase, reckoned, verdict, violation,
};
use ha_lab_view::text::series;
use yew::{Html, html};

use super::Predict;
use crate::core::Lab;
use crate::widgets::icons::Icon;
use crate::widgets::terms::terms;

/// The width of the confidence interval's chart.
const WIDTH: f64 = 352.0;
/// The denominator for converting an `f64` share to a ratio of integers.
const DENOMINATOR: f64 = 1e12;

/// The prediction, the observation, and whether they agree.
struct Comparison {
    prediction: Rc<Prediction>,
    observed: Observed,
    verdict: Verdict,
    assumptions: Vec<CheckedAssumption>,
}

impl Comparison {
    fn of(state: &Predict, lab: &Lab) -> Self {
        let now = lab.player().now();
        let prediction = state.prediction(lab);
        let observed = Observed::of(lab.player().metrics_recorder(), now);
        let verdict = observed.verdict(&prediction, Z_95);
        let assumptions = prediction.premises_after(lab.player().metrics_recorder().outages().iter().map(|one| &**one));
        Self { prediction, observed, verdict, assumptions }
    }

    /// Returns the first violated assumption, which may explain a difference.
    fn reason(&self) -> Option<Assumption> {
        self.assumptions.iter().find(|checked| checked.broken.is_some()).map(|checked| checked.assumption)
    }
}

/// Formats the availability for the unavailability `down`.
fn share(lab: &Lab, down: f64) -> String {
    let missing = (down * DENOMINATOR).round().clamp(0.0, DENOMINATOR) as u64;
    percent(lab.lang(), DENOMINATOR as u64 - missing, DENOMINATOR as u64)
}

fn time(lab: &Lab, us: Option<f64>) -> String {
    us.map_or_else(|| "–".to_owned(), |us| duration(lab.lang(), us.round() as Micros))
}

fn verdict_badge(lab: &Lab, outcome: Verdict) -> Html {
    let (icon, class) = match outcome {
        Verdict::Agrees => (Icon::Check, "ok"),
        Verdict::Parts => (Icon::Alert, "bad"),
        Verdict::TooFew | Verdict::ByHand => (Icon::Question, "open"),
    };
    html! { <span class={format!("p-mark {class}")}>{ icon.sized(12) }{ verdict(lab.lang(), outcome) }</span> }
}

/// Renders one line: the prediction, the observation and the verdict.
pub fn summary(state: &Predict, lab: &Lab) -> Html {
    let p = PredictTexts::of(lab.lang());
    let comparison = Comparison::of(state, lab);
    let Comparison { prediction, observed, verdict, .. } = &comparison;
    // Without random failures there is no availability to compare, but a failover still has a duration.
    let [predicted, measured, metric] = if *verdict == Verdict::ByHand {
        let lags = comparison.assumptions.iter().any(|it| it.assumption == Assumption::NoLag && it.broken.is_some());
        let Some(predicted) = prediction.failover_us().filter(|_| !lags) else { return Html::default() };
        [time(lab, Some(predicted)), time(lab, observed.failover_us), p.failover.to_owned()]
    } else {
        let measured = (observed.outages > 0).then(|| share(lab, observed.unavailability));
        [share(lab, prediction.availability.down), measured.unwrap_or_else(|| "–".into()), p.availability.to_owned()]
    };
    html! {
        <>
            if *verdict == Verdict::ByHand { <span>{ metric }</span> }
            <span>{ p.predicted }<b data-testid="predicted">{ predicted }</b></span>
            <span>{ p.observed }<b data-testid="observed">{ measured }</b></span>
            if *verdict != Verdict::ByHand { { verdict_badge(lab, *verdict) } }
        </>
    }
}

/// Renders the prediction with its model and its assumptions.
pub fn details(state: &Predict, lab: &Lab) -> Html {
    let p = PredictTexts::of(lab.lang());
    let comparison = Comparison::of(state, lab);
    let prediction = &comparison.prediction;
    let steps = if prediction.failover.is_empty() { &prediction.again } else { &prediction.failover };
    let heading = if prediction.failover.is_empty() { p.parts_again } else { p.parts };
    let scenario = lab.player().scenario();
    let (overload, notes) = (series::overload_warning(lab.lang(), scenario), series::notes(lab.lang(), scenario));
    html! {
        <div class="p-tab" data-testid="theory">
            if let Some(overload) = &overload { <p class="p-said" data-testid="overload">{ terms(lab, overload) }</p> }
            { table(lab, &comparison) }
            { interval_chart(lab, &comparison) }
            <p class="p-said" data-testid="conclusion">
                { terms(lab, &conclusion(lab.lang(), comparison.verdict, comparison.observed.outages, comparison.reason())) }
            </p>
            if prediction.by_hand {
                <p class="fine">
                    { terms(lab, &reckoned(lab.lang(), prediction.rates.mttf_us as Micros, prediction.rates.mttr_us as Micros)) }
                </p>
            }
            <h3>{ p.model }</h3>
            <p>{ terms(lab, &series::model(lab.lang(), &prediction.model, lab.player().scenario())) }</p>
            if prediction.series.len() > 1 { { components(lab, prediction) } }
            { for notes.iter().filter(|note| Some(*note) != overload.as_ref())
                .map(|note| html! { <p class="fine">{ terms(lab, note) }</p> }) }
            if !steps.is_empty() {
                <h3>{ heading }</h3>
                { phase_breakdown(lab, steps) }
            }
            <h3>{ p.rests_on }</h3>
            { assumption_list(lab, &comparison.assumptions) }
        </div>
    }
}

/// Renders the availability of each component in series.
fn components(lab: &Lab, prediction: &Prediction) -> Html {
    let (p, scenario) = (PredictTexts::of(lab.lang()), lab.player().scenario());
    html! {
        <table data-testid="predict-series">
            <thead><tr><th scope="col">{ p.in_series }</th><th scope="col">{ p.availability }</th></tr></thead>
            <tbody>
                { for prediction.series.iter().map(|one| html! {
                    <tr>
                        <th scope="row">{ series::name_in(lab.lang(), one.part, scenario) }</th>
                        <td>{ share(lab, one.share.down) }</td>
                    </tr>
                }) }
            </tbody>
        </table>
    }
}

fn table(lab: &Lab, comparison: &Comparison) -> Html {
    let p = PredictTexts::of(lab.lang());
    let Comparison { prediction, observed, .. } = comparison;
    let has_random_outages = !prediction.by_hand && observed.outages > 0;
    let observed_share = has_random_outages.then(|| share(lab, observed.unavailability));
    let observed_per_year = observed.outages_per_year_bounds().filter(|_| has_random_outages);
    let row = |name: &'static str, predicted: String, measured: String| {
        html! { <tr><th scope="row">{ terms(lab, name) }</th><td>{ predicted }</td><td>{ measured }</td></tr> }
    };
    let failover = prediction.failover_us();
    html! {
        <table aria-label={p.title}>
            <thead><tr><td></td><th scope="col">{ p.predicted }</th><th scope="col">{ p.observed }</th></tr></thead>
            <tbody>
                { row(p.availability, share(lab, prediction.availability.down), observed_share.unwrap_or_else(|| "–".into())) }
                if failover.is_some() { { row(p.failover, time(lab, failover), time(lab, observed.failover_us)) } }
                { row(
                    p.outages_a_year,
                    few(prediction.outages_per_year),
                    observed_per_year.map_or_else(|| "–".into(), |(low, high)| a_year(lab.lang(), low, high)),
                ) }
            </tbody>
        </table>
    }
}

/// Renders the confidence interval of the observed availability as a bar, with a mark for the prediction.
fn interval_chart(lab: &Lab, comparison: &Comparison) -> Html {
    let p = PredictTexts::of(lab.lang());
    let Some((low, high)) = comparison.observed.interval(Z_95).filter(|_| !comparison.prediction.by_hand) else {
        return html! {};
    };
    let predicted = comparison.prediction.availability.down;
    let (from, to) = (low.min(predicted), high.max(predicted));
    let margin = (to - from).max(1e-12) * 0.12;
    // Availability increases to the right.
    let at = |down: f64| (to + margin - down) / (to - from + 2.0 * margin) * WIDTH;
    let (left, right, measured, predicted) = (at(high), at(low), at(comparison.observed.unavailability), at(predicted));
    let diamond = format!("M{x} 5l6 7-6 7-6-7z", x = fixed(predicted, 1));
    let [left, width, measured] = [left, (right - left).max(2.0), measured].map(|place| fixed(place, 1).to_string());
    html! {
        <figure>
            <svg viewBox="0 0 352 24" width="100%" height="24" role="img" aria-label={p.interval}>
                <line class="p-axis" x1="0" x2="352" y1="12" y2="12" />
                <rect class="p-bar" x={left} y="8" width={width} height="8" rx="4" />
                <line class="p-seen" x1={measured.clone()} x2={measured} y1="4" y2="20" />
                <path class="p-said" d={diamond} />
            </svg>
            <figcaption>
                <span class="p-key seen">{ p.observed }</span><span class="p-key said">{ p.predicted }</span>
                <span>{ p.interval }</span>
            </figcaption>
        </figure>
    }
}

fn phase_breakdown(lab: &Lab, steps: &[Step]) -> Html {
    let all: f64 = steps.iter().map(Step::us).sum();
    let place = |step: &Step| step.phase as usize;
    html! {
        <>
            <div class="phases" aria-hidden="true">
                { for steps.iter().map(|step| {
                    let style = format!("--c:var(--p{});flex:{}", place(step), fixed(step.us() / all.max(1.0), 4));
                    html! { <i style={style} title={phase(lab.lang(), step.phase).name}></i> }
                }) }
            </div>
            <dl class="p-steps">
                { for steps.iter().map(|step| html! {
                    <div style={format!("--c:var(--p{})", place(step))}>
                        <dt title={phase(lab.lang(), step.phase).explain}>
                            <span>{ terms(lab, phase(lab.lang(), step.phase).name) }</span>
                            <b>{ time(lab, Some(step.us())) }</b>
                        </dt>
                        { for step.parts.iter().map(|one| html! {
                            <dd><span>{ terms(lab, &part(lab.lang(), one)) }</span><b>{ time(lab, Some(one.us)) }</b></dd>
                        }) }
                    </div>
                }) }
            </dl>
        </>
    }
}

/// Renders the assumptions, the violated ones first.
fn assumption_list(lab: &Lab, assumptions: &[CheckedAssumption]) -> Html {
    let (broken, holding): (Vec<&CheckedAssumption>, Vec<&CheckedAssumption>) =
        assumptions.iter().partition(|checked| checked.broken.is_some());
    html! {
        <ul class="p-premises">
            { for broken.into_iter().chain(holding).map(|checked| {
                let label = assumption(lab.lang(), checked.assumption);
                let (icon, class) = if checked.broken.is_some() { (Icon::Alert, "bad") } else { (Icon::Check, "ok") };
                html! {
                    <li title={label.explain}>
                        <span class={class}>{ icon.sized(12) }</span>
                        <span>
                            { terms(lab, label.name) }
                            if checked.broken.is_some() { <small>{ terms(lab, label.explain) }</small> }
                        </span>
                        <em class={class}>{ violation(lab.lang(), checked.broken) }</em>
                    </li>
                }
            }) }
        </ul>
    }
}
