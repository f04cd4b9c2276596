//! The findings of a review as text, and the runs that show them.

mod markdown;

use ha_lab_engine::scenario::{Scenario, Text};
use ha_lab_import::review::{Finding, Review};
use ha_lab_sim::SimTime;
use ha_lab_study::faults::has_verdict;
use ha_lab_text::{Lang, Names, review as i18n};
pub use markdown::markdown;

use crate::weak_spots::LEAD_US;

/// A finding as plain text.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Card {
    /// What is wrong.
    pub title: String,
    /// The faults of the runs, and what the lab assumed.
    pub experiment: String,
    /// Each instruction, with the text to write if there is one.
    pub edits: Vec<(String, Option<String>)>,
    /// The result as configured, and with the change.
    pub runs: [Outcome; 2],
    /// The drawback of the change.
    pub price: Option<String>,
}

/// The result of one of a finding's runs.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Outcome {
    /// Which run it is.
    pub label: &'static str,
    /// What happened.
    pub text: String,
}

fn names(scenario: &Scenario) -> Names {
    Names::in_scenario(scenario, &scenario.config(scenario.seed))
}

/// Says why a finished review has no findings.
#[doc(hidden)]
pub fn no_findings(lang: Lang, review: &Review) -> &'static str {
    if has_verdict(&review.rows) { lang.review().none } else { lang.review().no_verdict }
}

/// Returns the texts of a finding.
pub fn card(lang: Lang, finding: &Finding) -> Card {
    let (t, names) = (lang.review(), names(&finding.experiment.systems[0]));
    let outcome = |label, side: usize| Outcome { label, text: i18n::result(lang, finding, &finding.runs[side]) };
    Card {
        title: i18n::title(lang, finding),
        experiment: names.reword(lang, &i18n::experiment(lang, finding, &names)).into_owned(),
        edits: finding.experiment.edits.iter().map(|edit| i18n::edit(lang, finding, edit)).collect(),
        runs: [outcome(t.before, 0), outcome(t.after, 1)],
        price: i18n::price(lang, finding),
    }
}

/// Returns the scenarios that replay a finding's runs, in the order of [`Card::runs`], and the times at which to open them.
pub fn replays(finding: &Finding) -> [(Scenario, SimTime); 2] {
    let cards = Lang::ALL.map(|lang| (lang, card(lang, finding)));
    let [before, after] = finding.scenarios();
    [(0, before), (1, after)].map(|(side, scenario)| {
        let text = |write: &dyn Fn(Lang, &Card) -> String| {
            let [en, zh] = cards.each_ref().map(|(lang, card)| write(*lang, card));
            Text { en, zh }
        };
        let title =
            text(&|lang, card| i18n::labelled(lang, card.runs[side].label, &finding.experiment.systems[side].title.en));
        let story = text(&|lang, card| i18n::story(lang, &card.experiment, &card.runs[side].text));
        (Scenario { title, story, ..scenario }, SimTime::from_us(finding.runs[side].at_us.saturating_sub(LEAD_US)))
    })
}
