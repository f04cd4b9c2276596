//! The rows of the servers, with their logs and buttons.

use ha_lab_engine::scenario::Action;
use ha_lab_text::families::paper_raft::board::{self as say, texts};
use ha_lab_view::families::paper_raft::{Board, Cell, MessageCard, Row, State, TERM_COLOURS};
use yew::{Callback, Html, html};

use crate::core::{Effect, Lab};
use crate::widgets::button::Button;
use crate::widgets::styles::class_list;

/// The most entries that fit beside a server's name and buttons on a phone.
const SHORT_LOG: usize = 4;

pub fn view(board: &Board, selected: Option<&MessageCard>, lab: &Lab, effects: &Callback<Effect>) -> Html {
    let t = texts(lab.lang());
    let compared = |row: &Row| selected.filter(|message| message.to == row.target);
    let is_short = board.rows.iter().all(|row| row.cells.len() <= SHORT_LOG);
    html! {
        <div class={class_list(&[("r-board", true), ("short", is_short)])} style={format!("--columns:{}", board.columns)}>
            <div class="r-indexes" aria-hidden="true">
                <span>{ t.index }</span>
                <ol class="r-log">{ for (1..=board.columns).map(|index| html! { <li>{ index }</li> }) }</ol>
            </div>
            <ol class="r-servers" aria-label={t.servers}>
                { for board.rows.iter().map(|row| server(row, compared(row), lab, effects)) }
            </ol>
            <p class="r-legend" aria-hidden="true">
                <span>{ t.cell_key }</span>
                <span><i class="r-cell committed"></i>{ t.committed }</span>
                <span><i class="r-cell"></i>{ t.uncommitted }</span>
            </p>
        </div>
    }
}

fn server(row: &Row, compared: Option<&MessageCard>, lab: &Lab, effects: &Callback<Effect>) -> Html {
    let class = class_list(&[
        ("r-server", true),
        (row.state.name(), true),
        ("culprit", row.is_culprit),
        ("receiver", compared.is_some()),
    ]);
    let index = compared.and_then(|message| message.compared_index);
    let missing = index.filter(|index| *index as usize > row.cells.len());
    html! {
        <li {class} data-testid={format!("server-{}", row.name)}>
            <div class="r-who">
                <p><b>{ row.name.clone() }</b>{ " " }<em>{ row.state.label(lab.lang()) }</em></p>
                <p>{ row.term.clone() }</p>
                if let Some(left) = row.timer { <i class="r-timer" style={format!("width:{}%", (left * 100.0) as u32)}></i> }
            </div>
            <ol class="r-log">
                { for row.cells.iter().map(|entry| cell(entry, index == Some(entry.index), lab)) }
                if let Some(index) = missing {
                    <li class="r-cell compared missing" style={format!("grid-column:{index}")} aria-hidden="true">{ "?" }</li>
                } else if row.cells.is_empty() {
                    <li class="r-empty">{ texts(lab.lang()).empty_log }</li>
                }
            </ol>
            <p class="r-remarks">{ for row.remarks.iter().map(|remark| html! { <span>{ remark.clone() }{ " " }</span> }) }</p>
            <div class="r-buttons">{ buttons(row, lab, effects) }</div>
        </li>
    }
}

fn cell(entry: &Cell, is_compared: bool, lab: &Lab) -> Html {
    let class = class_list(&[
        ("r-cell", true),
        ("committed", entry.is_committed),
        ("lost", entry.is_lost),
        ("compared", is_compared),
    ]);
    html! {
        <li {class} style={format!("--term:var(--p{})", 1 + entry.term % TERM_COLOURS)}>
            <b aria-hidden="true">{ entry.term }</b>
            <span class="sr">{ say::entry(lab.lang(), entry.index, entry.term, entry.is_committed) }</span>
            if !entry.command.is_empty() { <small title={entry.command.clone()}>{ entry.command.clone() }</small> }
        </li>
    }
}

fn buttons(row: &Row, lab: &Lab, effects: &Callback<Effect>) -> Html {
    let (t, on) = (texts(lab.lang()), row.target);
    let (timer, kill) = (Action::FireTimer { on }, ("kill", "kill", t.kill, Action::MachineCrash { on }));
    let steps = match row.state {
        State::Down => vec![("restart", "go", t.restart, Action::Restart { on })],
        State::Frozen => vec![("thaw", "go", t.thaw, Action::Thaw { on }), kill],
        State::Leader => {
            let write = Action::Write { value: String::new(), from: None, on: Some(on), delayed: false };
            vec![("write", "", t.write, write), ("timer", "", t.heartbeat, timer), kill]
        }
        State::Follower | State::Candidate => vec![("timer", "", t.time_out, timer), kill],
    };
    let disabled = lab.player().run().raft_violation().is_some();
    let button = |(id, class, text, action): (&str, &'static str, &str, _)| {
        let (test_id, title) = (format!("{id}-{}", row.name), format!("{text} {}", row.name));
        let button = Button { test_id, class, text, title: &title, disabled, ..Button::default() };
        // Two quick writes or timeouts are meant as two.
        if class.is_empty() {
            button.html(effects, Effect::Act(action))
        } else {
            button.html_once(effects, Effect::Act(action))
        }
    };
    steps.into_iter().map(button).collect()
}
