//! What the parts of a question are called, and what is offered while somebody types.

use ha_lab_engine::player::Player;
use ha_lab_systems::sort;
use ha_lab_text::{Lang, Names, kind, spacetime as say};

use super::key_events::EventKind;
use super::message_log::{Category, MessageLog, find_event};
use super::phrase::{fits, readings};
use super::search::{ExampleQuery, Filter, Subject, pieces};
use super::{Query, Spacetime};

/// Most suggestions at a time.
const MOST: usize = 12;

/// What messages of a family are called.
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

fn turn(lang: Lang, turn: EventKind) -> &'static str {
    let t = lang.spacetime();
    match turn {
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

/// A part of a question in words.
pub fn piece(lang: Lang, piece: Filter, player: &Player, names: &Names) -> String {
    let event = |order| find_event(player, order).map(|told| (told.at, &told.event));
    match piece {
        Filter::What(Subject::Kind(of)) => kind(lang, of).to_owned(),
        Filter::What(Subject::VoteFor(whom)) => say::votes_for(lang, whom, names),
        Filter::Lost => lang.spacetime().lost.to_owned(),
        Filter::What(Subject::Turn(of)) => turn(lang, of).to_owned(),
        Filter::From(who) => say::from(lang, who, names),
        Filter::To(who) => say::to(lang, who, names),
        Filter::After(moment) => {
            event(moment.order).map_or_else(String::new, |(at, it)| say::after(lang, at, it, names))
        }
        Filter::Before(moment) => {
            event(moment.order).map_or_else(String::new, |(at, it)| say::before(lang, at, it, names))
        }
    }
}

/// A ready-made question in words.
pub fn question(lang: Lang, question: ExampleQuery, names: &Names) -> String {
    match question {
        ExampleQuery::VotesFor(who) => say::ask_votes(lang, who, names),
        ExampleQuery::AfterLease(who, _) => say::ask_after_lease(lang, who, names),
        ExampleQuery::AfterSuperseded(who, _) => say::ask_after_superseded(lang, who, names),
        ExampleQuery::AfterDown(who, _) => say::ask_after_down(lang, who, names),
        ExampleQuery::Lost => say::ask_lost(lang).to_owned(),
        ExampleQuery::Promotions => say::ask_promotions(lang).to_owned(),
    }
}

/// Something to choose: what it says, and the question that it makes of the present one.
#[derive(Clone, Debug, PartialEq)]
pub struct Suggestion {
    /// Its words.
    pub text: String,
    /// The question.
    pub query: Query,
    /// It is a whole question, not a part of one.
    pub whole: bool,
}

impl Spacetime {
    /// What fits to what was typed so far: ready questions first, of which each has an answer, then what was typed as several
    /// parts, then single ones. Where nothing was typed, the questions are examples, one of each sort.
    pub fn suggest(&self, typed: &str, player: &Player, lang: Lang, names: &Names) -> Vec<Suggestion> {
        let tape: &MessageLog = &self.tape;
        let is_typed = !typed.trim().is_empty();
        let mut whole = ExampleQuery::ready(player, tape);
        if !is_typed {
            whole.dedup_by_key(|it| std::mem::discriminant(it));
            whole.retain(|_| self.query.is_empty());
        }
        let whole =
            whole.into_iter().map(|it| Suggestion { text: question(lang, it, names), query: it.query(), whole: true });
        let whole = whole.filter(|one| fits(typed, &one.text) && one.query.has_answer(player, tape));
        let known = self.query.pieces();
        let is_known = |one: &Filter| known.iter().any(|it| std::mem::discriminant(it) == std::mem::discriminant(one));
        let parts = pieces(player, tape, &self.lanes.machines).into_iter().filter(|one| !is_known(one));
        let parts: Vec<(Filter, String)> = parts.map(|one| (one, piece(lang, one, player, names))).collect();
        let made_of = |taken: Vec<usize>| Suggestion {
            text: taken.iter().map(|part| parts[*part].1.as_str()).collect::<Vec<_>>().join(" · "),
            query: taken.iter().fold(self.query, |query, part| query.with(parts[*part].0)),
            whole: taken.len() > 1,
        };
        let mut several: Vec<Suggestion> = readings(typed, &parts).into_iter().map(made_of).collect();
        // The closest reading stays even without an answer: that nothing was lost is one.
        let mut is_closest = true;
        several.retain(|one| std::mem::take(&mut is_closest) || one.query.has_answer(player, tape));
        let single = (0..parts.len()).filter(|part| fits(typed, &parts[*part].1)).map(|part| made_of(vec![part]));
        let fitting = whole.chain(several).chain(single);
        let mut all: Vec<Suggestion> = fitting.take(if is_typed { 4 * MOST } else { MOST }).collect();
        // What begins with what was typed is what was meant, more often than not.
        let start = typed.trim().to_lowercase();
        sort::by_key(&mut all, |one| is_typed && !one.text.to_lowercase().starts_with(&start));
        all.truncate(MOST);
        all
    }
}
