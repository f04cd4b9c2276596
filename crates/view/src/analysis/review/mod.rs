//! The findings of a review as text, and the runs that show them.

mod markdown;

use crate::text::review as i18n;
use ha_lab_engine::scenario::{Scenario, Text};
use ha_lab_import::Import;
use ha_lab_import::review::{Assumption, Finding, Question, Review};
use ha_lab_sim::SimTime;
use ha_lab_study::faults::{FaultRun, Row, has_verdict};
use ha_lab_text::{Lang, Names};
pub use markdown::markdown;

use crate::results::weak_spots::{self, LEAD_US};
use crate::text::review::ReviewTexts;

/// A finding as plain text.
#[derive(Clone, Debug, PartialEq, Eq)]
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
    /// The change as a diff and as a command, where it has them, each after a sentence that may be empty.
    pub listings: Vec<(&'static str, String)>,
}

/// The result of one of a finding's runs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Outcome {
    /// Which run it is.
    pub label: &'static str,
    /// What happened.
    pub text: String,
}

fn names(scenario: &Scenario) -> Names {
    Names::in_scenario(scenario, &scenario.config(scenario.seed))
}

/// Says why a finished review has no findings that hold for every answer.
pub fn no_findings(lang: Lang, imported: &Import, review: &Review) -> &'static str {
    let t = ReviewTexts::of(lang);
    if !has_verdict(&review.rows) {
        t.no_verdict
    } else if !review.questions.is_empty() || !review.findings.is_empty() {
        t.only_conditional
    } else if imported.defects.is_empty() {
        t.none
    } else {
        t.no_more
    }
}

/// Returns the texts of a finding.
pub fn card(lang: Lang, finding: &Finding) -> Card {
    let (t, names) = (ReviewTexts::of(lang), names(&finding.experiment.systems[0]));
    let outcome = |label, side: usize| Outcome { label, text: i18n::result(lang, finding, &finding.runs[side]) };
    Card {
        title: i18n::title(lang, finding),
        experiment: names.reword(lang, &i18n::experiment(lang, finding, &names)).into_owned(),
        edits: finding.experiment.edits.iter().map(|edit| i18n::edit(lang, finding, edit)).collect(),
        runs: [outcome(t.before, 0), outcome(t.after, 1)],
        price: i18n::price(lang, finding),
        listings: listings(lang, finding),
    }
}

/// Returns a question, and a sentence for each answer that was tried.
pub fn question(lang: Lang, question: &Question) -> (String, Vec<String>) {
    let cases = question.cases.iter().map(|(answer, findings)| i18n::questions::case(lang, answer, findings));
    (i18n::questions::ask(lang, &question.cases[0].0), cases.collect())
}

/// Returns the name and the cost of one of a Deployment's disruptions.
pub fn disruption(lang: Lang, run: &FaultRun) -> Outcome {
    Outcome { label: i18n::deployment::disruption(lang, &run.fault), text: i18n::deployment::cost(lang, run) }
}

/// Says what the costs of a Deployment's disruptions assume, and how they were measured.
pub fn disruptions_method(lang: Lang, imported: &Import) -> String {
    let method = ReviewTexts::of(lang).disruptions_method;
    i18n::questions::caveat(lang, &imported.caveats())
        .map_or_else(|| method.to_owned(), |caveat| i18n::story(lang, &caveat, method))
}

/// Returns the scenario that replays one of a Deployment's disruptions, and the time at which to open it.
pub fn disruption_replay(run: &FaultRun, imported: &Import) -> (Scenario, SimTime) {
    let [en, zh] = Lang::ALL.map(|lang| disruption(lang, run));
    let (title, story) = (Text { en: en.label.into(), zh: zh.label.into() }, Text { en: en.text, zh: zh.text });
    (Scenario { title, story, ..run.scenario(&imported.scenario) }, SimTime::from_us(run.at_us.saturating_sub(LEAD_US)))
}

fn listings(lang: Lang, finding: &Finding) -> Vec<(&'static str, String)> {
    let (t, experiment) = (ReviewTexts::of(lang), &finding.experiment);
    let is_patroni = experiment.product.name == "patroni";
    let sentence = if experiment.product.name == "kubernetes" { t.manifest } else { t.all_nodes };
    let diff = experiment.diff.clone().map(|diff| (if is_patroni { "" } else { sentence }, diff));
    let command = experiment
        .command
        .clone()
        .map(|command| (if is_patroni { t.patroni_command } else { t.redis_command }, command));
    diff.into_iter().chain(command).collect()
}

/// Whether the review has found an outage that the table of single failures doesn't show.
fn has_other_outage(imported: &Import, review: &Review) -> bool {
    imported.defects.iter().any(|defect| !defect.kind.is_misreading())
        || review
            .findings
            .iter()
            .any(|finding| finding.experiment.follow_ups.is_empty() && finding.runs[0].outcome.is_lasting())
}

/// Whether an outage in the table of single failures is that of a finding with assumptions.
fn rests_on_assumption(review: &Review) -> bool {
    let is_in_table = |finding: &Finding| {
        review.rows.iter().map(Row::worst).any(|run| run.outcome.is_lasting() && run.fault == finding.experiment.fault)
    };
    review.findings.iter().any(|finding| !finding.experiment.assumptions.is_empty() && is_in_table(finding))
}

/// Whether a single failure is a lasting outage for another answer than the assumed one.
fn has_worse_answer(review: &Review) -> bool {
    let mut findings =
        review.questions.iter().flat_map(|question| &question.cases[1..]).flat_map(|(_, findings)| findings);
    findings.any(|finding| finding.experiment.follow_ups.is_empty() && finding.runs[0].outcome.is_lasting())
}

/// Returns the JSON name of what the verdict rests on: `simulated`, `conditional` or `none`.
pub fn verdict_name(imported: &Import, review: &Review) -> &'static str {
    if imported.is_broken() {
        return "none";
    }
    let is_conditional = rests_on_assumption(review)
        || imported.lacks_evidence()
        || imported.has_gaps()
        || !imported.caveats().is_empty()
        || has_worse_answer(review)
        || imported.startup().is_some_and(|startup| startup.is_assumed)
        || !imported.scenario.machines.assumed.is_empty()
        || imported.defects.iter().any(|defect| !defect.is_simulated);
    if has_verdict(&review.rows) && is_conditional { "conditional" } else { weak_spots::verdict_name(&review.rows) }
}

/// Returns the summary of the table of failures. It is about the scenario, and never says that the user's system recovers.
pub fn summary(lang: Lang, imported: &Import, review: &Review, names: &Names) -> Vec<String> {
    let (t, scenario, caveats) = (ReviewTexts::of(lang), &imported.scenario, imported.caveats());
    let mut lines = weak_spots::summary(lang, &review.rows, scenario, names);
    let runs = || review.rows.iter().map(Row::worst);
    let is_clear = has_verdict(&review.rows) && !runs().any(|run| run.outcome.is_single_point());
    let has_one_pod =
        scenario.kubernetes().is_some() && scenario.service.as_ref().is_some_and(|own| own.app.nodes == 1);
    let longest_us = runs().filter(|run| run.outcome.ends_up()).map(|run| run.downtime_us).max().unwrap_or(0);
    let shares_hosts = caveats.iter().any(|caveat| matches!(caveat, Assumption::OwnHosts(_)));
    let is_assumed = !scenario.machines.assumed.is_empty();
    if let Some(line) = lines.first_mut() {
        if is_clear && has_one_pod && longest_us > 0 {
            *line = i18n::deployment::recovers_after(lang, longest_us);
        } else if is_clear && !is_assumed {
            t.no_outage.clone_into(line);
        }
        let more = [
            (is_clear && has_other_outage(imported, review), t.also_broken),
            (is_clear && !is_assumed && !shares_hosts && scenario.network.zones.is_empty(), t.own_hosts),
            (!is_clear && rests_on_assumption(review), t.as_assumed),
        ];
        if let Some((_, sentence)) = more.iter().find(|(applies, _)| *applies) {
            *line = i18n::story(lang, line, sentence);
        }
    }
    lines.extend(has_worse_answer(review).then(|| ReviewTexts::of(lang).has_worse_answer.to_owned()));
    lines.extend(imported.has_gaps().then(|| ReviewTexts::of(lang).has_gaps.to_owned()));
    lines.extend(imported.lacks_evidence().then(|| crate::text::import::evidence::conditional(lang, imported)));
    lines.extend(i18n::questions::caveat(lang, &caveats));
    lines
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
