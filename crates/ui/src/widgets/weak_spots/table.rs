//! The results of a search: the summary, the table of failures, and the notes on the method.

use ha_lab_engine::scenario::Action;
use ha_lab_study::faults::{Outcome, Row};
use ha_lab_text::{Lang, Names, unbroken};
use ha_lab_view::results::weak_spots::{cells, headings, summary};
use ha_lab_view::text::weak_spots::FaultTexts;
use yew::{Callback, Html, html};

use super::{OPENED, Search, badge};
use crate::core::Lab;
use crate::widgets::button::on;
use crate::widgets::icons::Icon;
use crate::widgets::styles::class_list;

/// A search's results. They use the words of the searched system, which may not be the one that the lab runs.
pub struct Table<'a> {
    pub search: &'a Search,
    pub names: &'a Names,
    /// The fault of the row that was opened last.
    pub opened: Option<&'a Action>,
    /// Opens the run of a fault's row.
    pub open: Callback<Action>,
}

impl Table<'_> {
    /// Renders the sentences that name the weak spots, once all runs have ended.
    pub fn summary(&self, lab: &Lab) -> Html {
        let is_complete = !self.search.is_running() && self.search.error.is_none();
        let lines = is_complete.then(|| summary(lab.lang(), &self.search.rows, &self.search.scenario, self.names));
        self.sentences(lab, &lines.unwrap_or_default())
    }

    /// Renders other sentences in place of the summary.
    pub fn sentences(&self, lab: &Lab, lines: &[String]) -> Html {
        html! {
            <div class="ws-summary" role="status" data-testid="weak-spots-summary" data-verbatim="">
                { for lines.iter().map(|line| html! { <p>{ self.reword(lab, line) }</p> }) }
            </div>
        }
    }

    pub fn rows(&self, lab: &Lab) -> Html {
        let heading = |text: &'static str| html! { <th scope="col">{ text }</th> };
        html! {
            <table class="ws-table" data-testid="weak-spots-table" aria-label={FaultTexts::of(lab.lang()).title} data-verbatim="">
                <thead><tr>{ for headings(lab.lang()).map(heading) }</tr></thead>
                <tbody>{ for self.search.rows.iter().map(|row| self.row(row, lab)) }</tbody>
            </table>
        }
    }

    /// Renders the notes on how the results are measured.
    pub fn method(&self, lab: &Lab) -> Html {
        let notes = &self.search.notes[usize::from(lab.lang() != Lang::ALL[0])];
        notes.iter().map(|note| html! { <p class="fine" data-verbatim="">{ self.reword(lab, note) }</p> }).collect()
    }

    fn row(&self, row: &Row, lab: &Lab) -> Html {
        let worst = row.worst();
        let [failure, result, downtime, failed, lost] =
            cells(lab.lang(), row, &self.search.scenario, self.names).map(|cell| self.reword(lab, &cell));
        let loses_data = worst.master_split_brain || worst.lost_writes > 0;
        let is_opened = self.opened == Some(&worst.fault);
        let class = class_list(&[
            ("harmless", worst.outcome == Outcome::Unaffected && !loses_data && !worst.split_brain),
            ("loses", loses_data),
            ("opened", is_opened),
        ]);
        let open = || on(&self.open, worst.fault.clone());
        html! {
            <tr key={serde_json::to_string(&worst.fault).unwrap_or_default()} {class} onclick={open()} data-testid="weak-spots-row">
                <th scope="row">
                    <button type="button" id={is_opened.then_some(OPENED)} onclick={open()}>
                        { Icon::Play.sized(10) }<span>{ failure }</span>
                    </button>
                </th>
                <td>
                    if worst.outcome.is_lasting() { { badge(lab, worst.outcome.is_single_point(), None) } }
                    { unbroken(&result) }
                </td>
                <td>{ unbroken(&downtime) }</td>
                <td>{ failed }</td>
                <td>{ lost }</td>
            </tr>
        }
    }

    fn reword(&self, lab: &Lab, text: &str) -> String {
        self.names.reword(lab.lang(), text).into_owned()
    }
}
