//! An imported system with its review, which Web Workers compute, and the run that was opened from it.

use ha_lab_engine::scenario::{Action, Scenario};
use ha_lab_import::Import;
use ha_lab_import::review::{Plan, Review};
use ha_lab_text::{Lang, Names};
use ha_lab_view::analysis::review;
use ha_lab_view::results::weak_spots;
use yew::Callback;

use crate::browser::pool::PoolMessage;
use crate::core::Excursion;
use crate::widgets::weak_spots::{Search, Table};

/// A run that can be opened from the review.
#[derive(Clone, PartialEq)]
pub enum Run {
    /// The row of this fault in the table of failures.
    Row(Action),
    /// The node failure, the drain or the rollout of a Deployment, by its index.
    Disruption(usize),
    /// A finding's run: 0 as configured, and 1 with the change.
    Finding { index: usize, side: usize },
}

pub struct Reviewed {
    pub import: Import,
    /// The results so far.
    pub review: Review,
    pub search: Search,
    plan: Plan,
    names: Names,
    /// The run that was opened last, and the scenario that replays it.
    opened: Option<(Run, Scenario)>,
}

impl Reviewed {
    pub fn start(import: Import, callback: &Callback<PoolMessage>) -> Self {
        let (plan, scenario) = (Plan::new(&import), &import.scenario);
        let mut search = Search::within(plan.task(), scenario, callback);
        // The plan is empty, so no worker would ever report that it has finished.
        if import.is_broken() {
            search.stop();
            search.error = None;
        }
        let names = Names::in_scenario(scenario, &scenario.config(scenario.seed));
        Self { import, review: Review::default(), search, plan, names, opened: None }
    }

    /// Handles a worker's message.
    pub fn handle(&mut self, message: PoolMessage) {
        self.search.handle_with(message, |results| {
            self.review = self.plan.review(results);
            self.review.rows.clone()
        });
    }

    pub fn is_done(&self) -> bool {
        !self.search.is_running() && self.search.error.is_none()
    }

    /// Returns the table of failures. Without `open`, it is for printing.
    pub fn table(&self, open: Option<&Callback<Run>>) -> Table<'_> {
        let opened = match self.opened() {
            Some(Run::Row(fault)) if open.is_some() => Some(fault),
            _ => None,
        };
        Table {
            search: &self.search,
            names: &self.names,
            opened,
            open: open.map_or_default(|open| open.reform(Run::Row)),
        }
    }

    /// Returns the excursion that shows a run, and remembers it.
    pub fn open(&mut self, run: Run) -> Option<Excursion> {
        let (scenario, at) = match &run {
            Run::Row(fault) => weak_spots::replay(self.search.row(fault)?.worst(), &self.import.scenario),
            Run::Disruption(index) => review::disruption_replay(self.review.disruptions.get(*index)?, &self.import),
            Run::Finding { index, side } => {
                review::replays(self.review.findings.get(*index)?).into_iter().nth(*side)?
            }
        };
        self.opened = Some((run, scenario.clone()));
        Some(Excursion { scenario, at, outage: None })
    }

    /// Returns the run that was opened last.
    pub fn opened(&self) -> Option<&Run> {
        self.opened.as_ref().map(|(run, _)| run)
    }

    /// Whether a scenario is that of the run that was opened last.
    pub fn is_replay(&self, scenario: &Scenario) -> bool {
        self.opened.as_ref().is_some_and(|(_, opened)| opened == scenario)
    }

    /// Returns the result of the run that was opened last.
    pub fn result(&self, lang: Lang) -> Option<String> {
        match self.opened.as_ref()? {
            (Run::Row(fault), scenario) => {
                let run = self.search.row(fault)?.runs().iter().find(|run| run.seed == scenario.seed)?;
                Some(self.names.reword(lang, &ha_lab_view::text::weak_spots::outcome(lang, run)).into_owned())
            }
            (Run::Disruption(index), _) => Some(review::disruption(lang, self.review.disruptions.get(*index)?).text),
            (Run::Finding { index, side }, _) => {
                let run = &review::card(lang, self.review.findings.get(*index)?).runs[*side];
                Some(ha_lab_text::forms::import_dialog::labelled(lang, run.label, &run.text))
            }
        }
    }
}
