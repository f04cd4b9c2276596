//! The controls of a simulation of years, and its progress.

use ha_lab_text::years as say;
use yew::{Callback, Event, Html, InputEvent, html};

use super::{AMOUNTS, Years, YearsMsg};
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
    let onchange = move |event: Event| amount.emit(YearsMsg::Amount(selected_index(&event)));
    let seed = callback.clone();
    let oninput = move |event: InputEvent| seed.emit(YearsMsg::Seed(input_value(&event)));
    let wrong = years.seed().is_none();
    html! {
        <div class="y-controls">
            <label for="y-amount">{ t.how_many }</label>
            <select id="y-amount" data-testid="y-amount" data-index={years.amount.to_string()} {onchange} disabled={runs}>
                { for AMOUNTS.iter().enumerate().map(|(place, amount)| html! {
                    <option selected={place == years.amount}>{ ha_lab_text::count(*amount) }</option>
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
    let Some(shown) = &years.shown else { return html! {} };
    let Some(crew) = &years.crew else {
        if years.trouble.is_some() {
            return html! {};
        }
        return html! { <p class="y-state fine" data-testid="y-done">{ say::finished(lang, shown.tally.years, shown.years) }</p> };
    };
    let course = crew.course();
    let done = shown.years * course.answered() / course.jobs().max(1);
    progress::bar(done, shown.years, say::progress(lang, done, shown.years))
}

/// Why it does not go on.
pub fn trouble(lab: &Lab, years: &Years) -> Html {
    years.trouble.as_ref().map_or_else(|| html! {}, |trouble| progress::error(lab, trouble))
}
