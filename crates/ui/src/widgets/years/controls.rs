//! The controls of a simulation of years, and its progress.

use ha_lab_text::calculator::years as i18n;
use yew::{Callback, Event, Html, InputEvent, html};

use super::{YEAR_COUNTS, Years, YearsMsg};
use crate::core::Lab;
use crate::widgets::button::on;
use crate::widgets::form::{input_value, selected_index};
use crate::widgets::progress;

/// Renders the number of years, the seed, the start or stop button, and `state`, which is the progress.
pub fn controls(
    lab: &Lab,
    years: &Years,
    (can_start, is_running): (bool, bool),
    state: Html,
    callback: &Callback<YearsMsg>,
) -> Html {
    let t = lab.lang().years();
    let on_count = callback.clone();
    let onchange = move |event: Event| on_count.emit(YearsMsg::Count(selected_index(&event)));
    let seed = callback.clone();
    let oninput = move |event: InputEvent| seed.emit(YearsMsg::Seed(input_value(&event)));
    let is_invalid = years.seed().is_none();
    html! {
        <div class="y-controls">
            <label for="y-amount">{ t.how_many }</label>
            <select id="y-amount" data-testid="y-amount" data-index={years.count_index.to_string()} {onchange} disabled={is_running}>
                { for YEAR_COUNTS.iter().enumerate().map(|(index, amount)| html! {
                    <option selected={index == years.count_index}>{ ha_lab_text::count(*amount) }</option>
                }) }
            </select>
            <span class="y-pair">
                <label for="y-seed">{ t.seed }</label>
                <input id="y-seed" data-testid="y-seed" type="text" inputmode="numeric" autocomplete="off"
                    value={years.seed.clone()} aria-invalid={is_invalid.then_some("true")}
                    aria-describedby={is_invalid.then_some("y-seed-wrong")} {oninput} disabled={is_running} />
            </span>
            if is_running {
                <button type="button" data-testid="y-stop" onclick={on(callback, YearsMsg::Stop)}>{ t.stop }</button>
            } else {
                <button type="button" class="primary" data-testid="y-run" disabled={is_invalid || !can_start}
                    onclick={on(callback, YearsMsg::Start)}>{ t.run }</button>
            }
            { state }
            if is_invalid { <p class="wrong" id="y-seed-wrong" data-testid="y-seed-wrong">{ t.seed_wrong }</p> }
        </div>
    }
}

/// Renders a progress bar while the study runs, and the number of simulated years afterwards.
pub fn progress(lab: &Lab, years: &Years) -> Html {
    let lang = lab.lang();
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

/// Renders the error, if the study failed.
pub fn error(lab: &Lab, years: &Years) -> Html {
    years.error.as_ref().map_or_else(|| html! {}, |error| progress::error(lab, error))
}
