//! The dialog: the summary, the table of failures, and the progress.

use ha_lab_engine::scenario::Action;
use ha_lab_view::text::weak_spots as i18n;
use ha_lab_view::text::weak_spots::FaultTexts;
use yew::{Html, html};

use super::Msg;
use crate::core::{Lab, Link};
use crate::widgets::button::Button;
use crate::widgets::progress;
use crate::widgets::weak_spots::{Search, Table, styles};

/// Renders the dialog's body. `opened` is the fault of the row that was opened last.
pub fn body(search: &Search, opened: Option<&Action>, lab: &Lab, link: &Link<Msg>) -> Html {
    let t = FaultTexts::of(lab.lang());
    let table = Table { search, names: lab.names(), opened, open: link.reform(Msg::Open) };
    html! {
        <div class="body" tabindex="0">
            { styles() }
            if let Some(error) = &search.error { { progress::error(lab, error) } }
            { table.summary(lab) }
            <p class="fine">{ t.definition }</p>
            <p class="fine">{ t.weighted }</p>
            { table.rows(lab) }
            <h3>{ t.method }</h3>
            { table.method(lab) }
        </div>
    }
}

/// Renders the dialog's footer: the progress, and the button that stops or restarts the search.
pub fn footer(search: &Search, lab: &Lab, link: &Link<Msg>) -> Html {
    let (t, done, is_running) = (FaultTexts::of(lab.lang()), search.done(), search.is_running());
    let (state, text) = match (is_running, search.is_stopped) {
        (true, _) => ("running", i18n::progress(lab.lang(), done, search.runs)),
        (false, true) => ("stopped", i18n::stopped(lab.lang(), done, search.runs)),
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
