//! The dialog: the summary, the table of failures, and the progress.

use ha_lab_engine::scenario::Action;
use ha_lab_study::faults::{Outcome, Row};
use ha_lab_text::{Lang, faults as i18n, unbroken};
use ha_lab_view::weak_spots::{cells, headings, summary};
use yew::{Html, html};

use super::search::Search;
use super::{Msg, STYLES, marks};
use crate::core::{Lab, Link};
use crate::widgets::button::{Button, on};
use crate::widgets::icons::Icon;
use crate::widgets::progress;
use crate::widgets::styles::{Styles, class_list};

/// Renders the dialog's body. `opened` is the fault of the row that was opened last.
pub fn body(search: &Search, opened: Option<&Action>, lab: &Lab, link: &Link<Msg>) -> Html {
    let t = lab.lang.faults();
    let lines = summary(lab.lang, &search.rows, &search.scenario, &lab.names);
    let heading = |text: &'static str| html! { <th scope="col">{ text }</th> };
    let notes = &search.notes[usize::from(lab.lang != Lang::ALL[0])];
    html! {
        <div class="body" tabindex="0">
            <Styles css={STYLES} />
            if let Some(error) = &search.error { { progress::error(lab, error) } }
            <div class="ws-summary" role="status" data-testid="weak-spots-summary">
                { for lines.into_iter().map(|line| html! { <p>{ line }</p> }) }
            </div>
            <p class="fine">{ t.definition }</p>
            <p class="fine">{ t.weighted }</p>
            <table class="ws-table" data-testid="weak-spots-table" aria-label={t.title}>
                <thead><tr>{ for headings(lab.lang).map(heading) }</tr></thead>
                <tbody>{ for search.rows.iter().map(|each| row(each, search, opened, lab, link)) }</tbody>
            </table>
            <h3>{ t.method }</h3>
            { for notes.iter().map(|note| html! { <p class="fine">{ note.clone() }</p> }) }
        </div>
    }
}

fn row(row: &Row, search: &Search, opened: Option<&Action>, lab: &Lab, link: &Link<Msg>) -> Html {
    let worst = row.worst();
    let [failure, result, downtime, failed, lost] = cells(lab.lang, row, &search.scenario, &lab.names);
    let loses_data = worst.split_brain || worst.lost_writes > 0;
    let class = class_list(&[
        ("harmless", worst.outcome == Outcome::Unaffected && !loses_data),
        ("loses", loses_data),
        ("opened", opened == Some(&worst.fault)),
    ]);
    let open = || on(link, Msg::Open(worst.fault.clone()));
    html! {
        <tr key={serde_json::to_string(&worst.fault).unwrap_or_default()} {class} onclick={open()} data-testid="weak-spots-row">
            <th scope="row"><button type="button" onclick={open()}>{ Icon::Play.sized(10) }<span>{ failure }</span></button></th>
            <td>
                if worst.outcome.is_lasting() { { marks::badge(lab, worst.outcome.is_single_point(), None) } }
                { unbroken(&result) }
            </td>
            <td>{ unbroken(&downtime) }</td>
            <td>{ failed }</td>
            <td>{ lost }</td>
        </tr>
    }
}

/// Renders the dialog's footer: the progress, and the button that stops or restarts the search.
pub fn footer(search: &Search, lab: &Lab, link: &Link<Msg>) -> Html {
    let (t, done, is_running) = (lab.lang.faults(), search.done(), search.is_running());
    let (state, text) = match (is_running, search.is_stopped) {
        (true, _) => ("running", i18n::progress(lab.lang, done, search.runs)),
        (false, true) => ("stopped", i18n::stopped(lab.lang, done, search.runs)),
        (false, false) => ("done", t.choose.to_owned()),
    };
    let (label, msg) = if is_running { (t.stop, Msg::Stop) } else { (t.again, Msg::Start) };
    html! {
        <div class="dialog-foot">
            if is_running { <progress max={search.runs.to_string()} value={done.to_string()} aria-label={text.clone()}></progress> }
            <span class="grow" data-testid="weak-spots-state" data-state={state}>{ text }</span>
            { Button { test_id: "weak-spots-toggle".into(), text: label, ..Button::default() }.html(link, msg) }
        </div>
    }
}
