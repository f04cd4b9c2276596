//! The labels of search filters, and the suggestions shown while the user types.

use ha_lab_engine::player::Player;
use ha_lab_systems::sort;
use ha_lab_text::inspector::spacetime as say;
use ha_lab_text::{Lang, Names, kind};

use super::key_events::EventKind;
use super::message_log::{Category, MessageLog, find_event};
use super::phrase::{matches_words, parses};
use super::search::{ExampleQuery, Filter, Subject, pieces};
use super::{Query, Spacetime};

/// Maximum number of suggestions.
const MAX_SUGGESTIONS: usize = 12;

/// Returns a category's display name.
pub fn family(lang: Lang, family: Category) -> &'static str {
    let t = lang.spacetime();
    match family {
        Category::Request => t.requests,
        Category::Replication => t.replication,
        Category::Vote => t.votes,
        Category::Order => t.orders,
        Category::Pulse => t.heartbeats,
        Category::Probe => t.probe,
    }
}

fn kind_name(lang: Lang, event_kind: EventKind) -> &'static str {
    let t = lang.spacetime();
    match event_kind {
        EventKind::Fault => t.faults,
        EventKind::Repair => t.repairs,
        EventKind::Order => t.commands,
        EventKind::Promotion => t.promotions,
        EventKind::StepDown => t.step_downs,
        EventKind::Election => t.elections,
        EventKind::Fencing => t.fencing,
        EventKind::Other => t.other_turns,
    }
}

/// Returns a filter's label.
pub fn piece(lang: Lang, piece: Filter, player: &Player, names: &Names) -> String {
    let event = |order| find_event(player, order).map(|record| (record.at, &record.event));
    match piece {
        Filter::What(Subject::Kind(subject_kind)) => kind(lang, subject_kind).to_owned(),
        Filter::What(Subject::VoteFor(candidate)) => say::votes_for(lang, candidate, names),
        Filter::Lost => lang.spacetime().lost.to_owned(),
        Filter::What(Subject::Turn(subject_kind)) => kind_name(lang, subject_kind).to_owned(),
        Filter::From(machine) => say::from(lang, machine, names),
        Filter::To(machine) => say::to(lang, machine, names),
        Filter::After(bound) => {
            event(bound.order).map_or_else(String::new, |(at, event)| say::after(lang, at, event, names))
        }
        Filter::Before(bound) => {
            event(bound.order).map_or_else(String::new, |(at, event)| say::before(lang, at, event, names))
        }
    }
}

/// Returns an example query's label.
pub fn question(lang: Lang, question: ExampleQuery, names: &Names) -> String {
    match question {
        ExampleQuery::VotesFor(machine) => say::ask_votes(lang, machine, names),
        ExampleQuery::AfterLease(machine, _) => say::ask_after_lease(lang, machine, names),
        ExampleQuery::AfterSuperseded(machine, _) => say::ask_after_superseded(lang, machine, names),
        ExampleQuery::AfterDown(machine, _) => say::ask_after_down(lang, machine, names),
        ExampleQuery::Lost => say::ask_lost(lang).to_owned(),
        ExampleQuery::Promotions => say::ask_promotions(lang).to_owned(),
    }
}

/// A search suggestion.
#[derive(Clone, Debug, PartialEq)]
pub struct Suggestion {
    /// The label.
    pub text: String,
    /// The query that results from selecting it.
    pub query: Query,
    /// Whether it is a complete query instead of a single filter.
    pub whole: bool,
}

impl Spacetime {
    /// Returns suggestions for the typed text: example queries that have results, then parses into several filters,
    /// then single filters. For empty text, it offers one example of each kind.
    pub fn suggest(&self, typed: &str, player: &Player, lang: Lang, names: &Names) -> Vec<Suggestion> {
        let log: &MessageLog = &self.message_log;
        let is_typed = !typed.trim().is_empty();
        let mut examples = ExampleQuery::ready(player, log);
        if !is_typed {
            examples.dedup_by_key(|example| std::mem::discriminant(example));
            examples.retain(|_| self.query.is_empty());
        }
        let examples = examples.into_iter().map(|example| Suggestion {
            text: names.reword_early(lang, &question(lang, example, names)).into_owned(),
            query: example.query(),
            whole: true,
        });
        let examples = examples
            .filter(|suggestion| matches_words(typed, &suggestion.text) && suggestion.query.has_answer(player, log));
        let active = self.query.pieces();
        let is_known = |filter: &Filter| {
            active.iter().any(|other| std::mem::discriminant(other) == std::mem::discriminant(filter))
        };
        let parts = pieces(player, log, &self.lanes.machines).into_iter().filter(|filter| !is_known(filter));
        let label = |filter| names.reword_early(lang, &piece(lang, filter, player, names)).into_owned();
        let parts: Vec<(Filter, String)> = parts.map(|filter| (filter, label(filter))).collect();
        let made_of = |taken: Vec<usize>| Suggestion {
            text: taken.iter().map(|part| parts[*part].1.as_str()).collect::<Vec<_>>().join(" · "),
            query: taken.iter().fold(self.query, |query, part| query.with(parts[*part].0)),
            whole: taken.len() > 1,
        };
        let mut combined: Vec<Suggestion> = parses(typed, &parts).into_iter().map(made_of).collect();
        // Keep the best parse even without results, because "nothing was lost" is an answer too.
        let mut is_closest = true;
        combined.retain(|suggestion| std::mem::take(&mut is_closest) || suggestion.query.has_answer(player, log));
        let single =
            (0..parts.len()).filter(|part| matches_words(typed, &parts[*part].1)).map(|part| made_of(vec![part]));
        let matching = examples.chain(combined).chain(single);
        let mut all: Vec<Suggestion> =
            matching.take(if is_typed { 4 * MAX_SUGGESTIONS } else { MAX_SUGGESTIONS }).collect();
        // Prefix matches are usually what the user wants, so list them first.
        let start = typed.trim().to_lowercase();
        sort::by_key(&mut all, |suggestion| is_typed && !suggestion.text.to_lowercase().starts_with(&start));
        all.truncate(MAX_SUGGESTIONS);
        all
    }
}
