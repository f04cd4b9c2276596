//! The controls of a simulation of years, and its progress.

use ha_lab_text::years as i18n;
use yew::{Callback, Event, Html, InputEvent, html};

use super::{YEAR_COUNTS, Years, YearsMsg};
use crate::core::Lab;
use crate::widgets::button::on;
use crate::widgets::form::{input_value, selected_index};
use crate::widgets::progress;

/// How many years, with which seed; start, if it can, and stop; and how far it is.
pub fn controls(
    lab: &Lab,
    years: &Years,
    (can_start, runs): (bool, bool),
    state: Html,
    callback: &Callback<YearsMsg>,
) -> Html {
    let t = lab.lang.years();
    let amount = callback.clone();
    let onchange = move |event: Event| amount.emit(YearsMsg::Count(selected_index(&event)));
    let seed = callback.clone();
    let oninput = move |event: InputEvent| seed.emit(YearsMsg::Seed(input_value(&event)));
    let wrong = years.seed().is_none();
    html! {
        <div class="y-controls">
            <label for="y-amount">{ t.how_many }</label>
            <select id="y-amount" data-testid="y-amount" data-index={years.count_index.to_string()} {onchange} disabled={runs}>
                { for YEAR_COUNTS.iter().enumerate().map(|(place, amount)| html! {
                    <option selected={place == years.count_index}>{ ha_lab_text::count(*amount) }</option>
                }) }
            </select>
            <span class="y-pair">
                <label for="y-seed">{ t.seed }</label>
                <input id="y-seed" data-testid="y-seed" type="text" inputmode="numeric" autocomplete="off"
                    value={years.seed.clone()} aria-invalid={wrong.then_some("true")}
                    aria-describedby={wrong.then_some("y-seed-wrong")} {oninput} disabled={runs} />
            </span>
            if runs {
                <button type="button" data-testid="y-stop" onclick={on(callback, YearsMsg::Stop)}>{ t.stop }</button>
            } else {
                <button type="button" class="primary" data-testid="y-run" disabled={wrong || !can_start}
                    onclick={on(callback, YearsMsg::Start)}>{ t.run }</button>
            }
            { state }
            if wrong { <p class="wrong" id="y-seed-wrong" data-testid="y-seed-wrong">{ t.seed_wrong }</p> }
        </div>
    }
}

/// How far a study is, or how it ended.
pub fn progress(lab: &Lab, years: &Years) -> Html {
    let lang = lab.lang;
    let Some(results) = &years.results else { return html! {} };
    let Some(pool) = &years.pool else {
        if years.error.is_some() {
            return html! {};
        }
        return html! { <p class="y-state fine" data-testid="y-done">{ i18n::finished(lang, results.tally.years, results.years) }</p> };
    };
    let scheduler = pool.scheduler();
    let done = results.years * scheduler.answered() / scheduler.jobs().max(1);
    progress::bar(done, results.years, i18n::progress(lang, done, results.years))
}

/// Why it does not go on.
pub fn error(lab: &Lab, years: &Years) -> Html {
    years.error.as_ref().map_or_else(|| html! {}, |error| progress::error(lab, error))
}
