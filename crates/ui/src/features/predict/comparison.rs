//! Predicted and observed results side by side: a row in the panel, and the inspector's tab with the details.

use std::rc::Rc;

use ha_lab_sim::Micros;
use ha_lab_study::predict::{Assumption, CheckedAssumption, Observed, Prediction, Step, Verdict, Z_95};
use ha_lab_text::predict::{a_year, assumption, breach, conclusion, few, model, part, phase, reckoned, verdict};
use ha_lab_text::{duration, percent};
use ha_lab_view::fixed;
use yew::{Callback, Html, html};

use super::{Predict, REPAIR_US};
use crate::core::{Effect, Lab, Tab};
use crate::widgets::button::on;
use crate::widgets::icons::Icon;
use crate::widgets::styles::Styles;
use crate::widgets::terms::terms;

/// What only this needs of the style sheet.
const STYLES: &str = include_str!("../../../../../assets/styles/predict.css");
/// Width of the scale on which the two are shown.
const WIDTH: f64 = 352.0;
/// A share of the time in so many parts.
const PARTS: f64 = 1e12;

/// Both, and what they come to.
struct Both {
    prediction: Rc<Prediction>,
    observed: Observed,
    verdict: Verdict,
    premises: Vec<CheckedAssumption>,
}

impl Both {
    fn of(state: &Predict, lab: &Lab) -> Self {
        let now = lab.player.now();
        let prediction = state.prediction(lab);
        let observed = Observed::of(lab.player.metrics_recorder(), now);
        let verdict = observed.verdict(&prediction, Z_95);
        let premises = prediction.premises_after(lab.player.metrics_recorder().incidents().iter().map(|one| &**one));
        Self { prediction, observed, verdict, premises }
    }

    /// Why the two may part.
    fn reason(&self) -> Option<Assumption> {
        self.premises.iter().find(|premise| premise.broken.is_some()).map(|premise| premise.assumption)
    }
}

/// A share of the time that is up, as a percentage; `down` is its rest.
fn share(lab: &Lab, down: f64) -> String {
    let missing = (down * PARTS).round().clamp(0.0, PARTS) as u64;
    percent(lab.lang, PARTS as u64 - missing, PARTS as u64)
}

fn time(lab: &Lab, us: Option<f64>) -> String {
    us.map_or_else(|| "–".to_owned(), |us| duration(lab.lang, us.round() as Micros))
}

fn mark(lab: &Lab, what: Verdict) -> Html {
    let (icon, class) = match what {
        Verdict::Agrees => (Icon::Check, "ok"),
        Verdict::Parts => (Icon::Alert, "bad"),
        Verdict::TooFew | Verdict::ByHand => (Icon::Question, "open"),
    };
    html! { <span class={format!("p-mark {class}")}>{ icon.sized(12) }{ verdict(lab.lang, what) }</span> }
}

/// One row for the panel: what theory says, what was seen, and whether that is the same.
pub fn row(state: &Predict, lab: &Lab, effects: &Callback<Effect>) -> Html {
    let p = lab.lang.predict();
    let both = Both::of(state, lab);
    let Both { prediction, observed, verdict, .. } = &both;
    // Without failures by chance there is no availability to compare; a failover has a length all the same.
    let [said, seen, shown] = if *verdict == Verdict::ByHand {
        // The outage above is dressed by the same styles.
        let Some(said) = prediction.failover_us() else { return html! { <Styles css={STYLES} /> } };
        [time(lab, Some(said)), time(lab, observed.failover_us), p.failover.to_owned()]
    } else {
        let seen = (observed.outages > 0).then(|| share(lab, observed.unavailability));
        [share(lab, prediction.availability.down), seen.unwrap_or_else(|| "–".into()), p.availability.to_owned()]
    };
    html! {
        <>
            <Styles css={STYLES} />
            <button type="button" class="p-row" data-testid="predict-row" title={p.compare}
                aria-pressed={(lab.tab == Tab::Theory).to_string()} onclick={on(effects, Effect::ShowTab(Tab::Theory))}>
                if *verdict == Verdict::ByHand { <span class="p-what">{ shown }</span> }
                <span>{ p.predicted }<b data-testid="predicted">{ said }</b></span>
                <span>{ p.observed }<b data-testid="observed">{ seen }</b></span>
                if *verdict != Verdict::ByHand { { mark(lab, *verdict) } }
            </button>
        </>
    }
}

/// The tab.
pub fn tab(state: &Predict, lab: &Lab) -> Html {
    let p = lab.lang.predict();
    let both = Both::of(state, lab);
    let prediction = &both.prediction;
    let steps = if prediction.failover.is_empty() { &prediction.again } else { &prediction.failover };
    let heading = if prediction.failover.is_empty() { p.parts_again } else { p.parts };
    html! {
        <div class="p-tab" data-testid="theory">
            { table(lab, &both) }
            { scale(lab, &both) }
            <p class="p-said" data-testid="conclusion">
                { terms(lab, &conclusion(lab.lang, both.verdict, both.observed.outages, both.reason())) }
            </p>
            if prediction.by_hand {
                <p class="fine">{ terms(lab, &reckoned(lab.lang, state.interval.every_us, REPAIR_US)) }</p>
            }
            <h3>{ p.model }</h3>
            <p>{ terms(lab, &model(lab.lang, &prediction.model)) }</p>
            if !steps.is_empty() {
                <h3>{ heading }</h3>
                { made_of(lab, steps) }
            }
            <h3>{ p.rests_on }</h3>
            { rests_on(lab, &both.premises) }
        </div>
    }
}

fn table(lab: &Lab, both: &Both) -> Html {
    let p = lab.lang.predict();
    let Both { prediction, observed, .. } = both;
    let chance = !prediction.by_hand && observed.outages > 0;
    let seen_share = chance.then(|| share(lab, observed.unavailability));
    let a_year_seen = observed.outages_per_year_bounds().filter(|_| chance);
    let row = |name: &'static str, said: String, seen: String| {
        html! { <tr><th scope="row">{ terms(lab, name) }</th><td>{ said }</td><td>{ seen }</td></tr> }
    };
    let failover = prediction.failover_us();
    html! {
        <table aria-label={p.title}>
            <thead><tr><td></td><th scope="col">{ p.predicted }</th><th scope="col">{ p.observed }</th></tr></thead>
            <tbody>
                { row(p.availability, share(lab, prediction.availability.down), seen_share.unwrap_or_else(|| "–".into())) }
                if failover.is_some() { { row(p.failover, time(lab, failover), time(lab, observed.failover_us)) } }
                { row(
                    p.outages_a_year,
                    few(prediction.outages_per_year),
                    a_year_seen.map_or_else(|| "–".into(), |(low, high)| a_year(lab.lang, low, high)),
                ) }
            </tbody>
        </table>
    }
}

/// The interval of the observed availability as a bar, and the predicted one on it.
fn scale(lab: &Lab, both: &Both) -> Html {
    let p = lab.lang.predict();
    let Some((low, high)) = both.observed.interval(Z_95).filter(|_| !both.prediction.by_hand) else {
        return html! {};
    };
    let said = both.prediction.availability.down;
    let (from, to) = (low.min(said), high.max(said));
    let margin = (to - from).max(1e-12) * 0.12;
    // More available stands to the right.
    let at = |down: f64| (to + margin - down) / (to - from + 2.0 * margin) * WIDTH;
    let (left, right, seen, said) = (at(high), at(low), at(both.observed.unavailability), at(said));
    let diamond = format!("M{x} 5l6 7-6 7-6-7z", x = fixed(said, 1));
    let [left, width, seen] = [left, (right - left).max(2.0), seen].map(|place| fixed(place, 1).to_string());
    html! {
        <figure>
            <svg viewBox="0 0 352 24" width="100%" height="24" role="img" aria-label={p.interval}>
                <line class="p-axis" x1="0" x2="352" y1="12" y2="12" />
                <rect class="p-bar" x={left} y="8" width={width} height="8" rx="4" />
                <line class="p-seen" x1={seen.clone()} x2={seen} y1="4" y2="20" />
                <path class="p-said" d={diamond} />
            </svg>
            <figcaption>
                <span class="p-key seen">{ p.observed }</span><span class="p-key said">{ p.predicted }</span>
                <span>{ p.interval }</span>
            </figcaption>
        </figure>
    }
}

fn made_of(lab: &Lab, steps: &[Step]) -> Html {
    let all: f64 = steps.iter().map(Step::us).sum();
    let place = |step: &Step| step.phase as usize;
    html! {
        <>
            <div class="phases" aria-hidden="true">
                { for steps.iter().map(|step| {
                    let style = format!("--c:var(--p{});flex:{}", place(step), fixed(step.us() / all.max(1.0), 4));
                    html! { <i style={style} title={phase(lab.lang, step.phase).name}></i> }
                }) }
            </div>
            <dl class="p-steps">
                { for steps.iter().map(|step| html! {
                    <div style={format!("--c:var(--p{})", place(step))}>
                        <dt title={phase(lab.lang, step.phase).explain}>
                            <span>{ terms(lab, phase(lab.lang, step.phase).name) }</span>
                            <b>{ time(lab, Some(step.us())) }</b>
                        </dt>
                        { for step.parts.iter().map(|one| html! {
                            <dd><span>{ terms(lab, &part(lab.lang, one)) }</span><b>{ time(lab, Some(one.us)) }</b></dd>
                        }) }
                    </div>
                }) }
            </dl>
        </>
    }
}

/// The premises, the broken ones first.
fn rests_on(lab: &Lab, premises: &[CheckedAssumption]) -> Html {
    let (broken, kept): (Vec<&CheckedAssumption>, Vec<&CheckedAssumption>) =
        premises.iter().partition(|premise| premise.broken.is_some());
    html! {
        <ul class="p-premises">
            { for broken.into_iter().chain(kept).map(|premise| {
                let label = assumption(lab.lang, premise.assumption);
                let (icon, class) = if premise.broken.is_some() { (Icon::Alert, "bad") } else { (Icon::Check, "ok") };
                html! {
                    <li title={label.explain}>
                        <span class={class}>{ icon.sized(12) }</span>
                        <span>
                            { terms(lab, label.name) }
                            if premise.broken.is_some() { <small>{ terms(lab, label.explain) }</small> }
                        </span>
                        <em class={class}>{ breach(lab.lang, premise.broken) }</em>
                    </li>
                }
            }) }
        </ul>
    }
}
