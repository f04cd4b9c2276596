//! The downtime in a year, if an outage like the one in the breakdown happens at a given interval.

use ha_lab_sim::Micros;
use ha_lab_text::cost;
use ha_lab_view::forms::outage_interval::{IntervalUnit, OutageInterval};
use ha_lab_view::results::metrics::nines_of;
use ha_lab_view::text::predict::{PredictTexts, once_wrong};
use yew::{Event, Html, InputEvent, html};

use super::Msg;
use crate::core::{Lab, Link};
use crate::widgets::form::{input_value, selected_index};

/// Renders the yearly downtime if an outage like this one happens at the given interval.
///
/// An ongoing outage counts with its duration so far, so that the field doesn't disappear while the user types in it.
pub fn view(lab: &Lab, interval: &OutageInterval, outage_us: Micros, link: &Link<Msg>) -> Html {
    let (t, p) = (lab.lang().texts(), PredictTexts::of(lab.lang()));

    let year_us: u128 = 365 * 86_400_000_000;
    let yearly_us = year_us * u128::from(outage_us) / u128::from(interval.every_us + outage_us).max(1);
    let nines = nines_of(outage_us, interval.every_us);
    let on_type = link.clone();
    let oninput = move |event: InputEvent| on_type.emit(Msg::Interval(input_value(&event)));
    let on_unit = link.clone();
    let onchange = move |event: Event| on_unit.emit(Msg::Unit(selected_index(&event)));
    let units = [p.per_hours, p.per_days, p.per_months];
    let width = format!("--chars:{}", interval.text.chars().count().clamp(2, 7));
    let unit_index = IntervalUnit::ALL.iter().position(|unit| *unit == interval.unit).unwrap_or(0);
    html! {
        <div class="fine p-once">
            <label>
                { t.cost_assumption }
                <input type="text" inputmode="decimal" autocomplete="off" spellcheck="false" data-testid="once-every"
                    title={p.once_label} value={interval.text.clone()} aria-invalid={interval.wrong.then_some("true")}
                    aria-describedby={interval.wrong.then_some("once-wrong")} style={width} {oninput} />
            </label>
            <select aria-label={p.once_unit} data-testid="once-unit" data-index={unit_index.to_string()} {onchange}>
                { for IntervalUnit::ALL.iter().zip(units).map(|(unit, name)| html! {
                    <option selected={*unit == interval.unit}>{ name }</option>
                }) }
            </select>
            <b data-testid="in-a-year">{ cost(lab.lang(), u64::try_from(yearly_us).unwrap_or(u64::MAX), nines) }</b>
            if interval.wrong {
                <p class="wrong" id="once-wrong" data-testid="once-wrong" role="alert">{ once_wrong(lab.lang()) }{ " " }{ p.still }</p>
            }
        </div>
    }
}
