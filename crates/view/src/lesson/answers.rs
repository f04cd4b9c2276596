//! What is answered to a question: by who plays alone, or by a hall that raises its hands.
//!
//! What always holds: nothing says which answer is right before somebody has asked for that.

use ha_lab_engine::lesson::{ForecastOutcome, Question};
use serde::{Deserialize, Serialize};

use super::Drawing;
use crate::number_input::NumberInput;

/// Most hands for one choice.
pub const MOST_HANDS: u32 = 9_999;
/// Votes on one question: before and after a talk with the neighbours.
const VOTES: usize = 2;
/// Between these shares of right answers, in percent, a talk in pairs teaches more than an explanation: fewer cannot convince
/// the others, and more need not. It is the rule of thumb of peer instruction, as Eric Mazur teaches.
const PAIRS: (u64, u64) = (35, 70);

/// The answers to one question.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Answers {
    /// What was chosen by who plays alone.
    pub chosen: Option<usize>,
    /// The hands of each choice, vote by vote.
    pub votes: Vec<Vec<u32>>,
    /// The right answer is shown.
    pub revealed: bool,
    /// The line that was drawn, where that is the answer.
    #[serde(default)]
    pub drawn: Option<Drawing>,
    /// The answer stands, and the run goes on to give its own.
    #[serde(default)]
    pub stands: bool,
    /// What the run answered.
    #[serde(default)]
    pub came: Option<ForecastOutcome>,
}

/// What to do after a vote.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Advice {
    /// Too few know: explain, then ask again.
    Explain,
    /// Neighbours convince each other; then everybody votes again.
    Discuss,
    /// Most know: a word suffices.
    GoOn,
}

impl Answers {
    /// None yet to a question with so many choices.
    pub fn new(choices: usize) -> Self {
        Self { votes: vec![vec![0; choices]], ..Self::default() }
    }

    /// Whether they belong to a question with so many choices.
    pub fn fit(&self, choices: usize) -> bool {
        let is_vote = |hands: &Vec<u32>| hands.len() == choices && hands.iter().all(|hands| *hands <= MOST_HANDS);
        (1..=VOTES).contains(&self.votes.len())
            && self.votes.iter().all(is_vote)
            && self.chosen.is_none_or(|chosen| chosen < choices)
    }

    /// The run has to answer again. A line that was drawn can be drawn on.
    pub fn take_back(&mut self) {
        (self.chosen, self.stands, self.came) = (None, false, None);
    }

    /// So many hands for a choice, as typed: what is no number is none.
    pub fn count(&mut self, choice: usize, hands: &str) {
        let hands = NumberInput::HANDS.read(hands).unwrap_or_default() as u32;
        if let Some(counted) = self.votes.last_mut().and_then(|vote| vote.get_mut(choice)) {
            *counted = hands;
        }
    }

    /// Whether hands were counted in this vote.
    pub fn has_hands(&self, vote: usize) -> bool {
        self.votes.get(vote).is_some_and(|hands| hands.iter().any(|hands| *hands > 0))
    }

    /// Whether there can be another vote.
    pub fn can_vote_again(&self) -> bool {
        self.votes.len() < VOTES && self.has_hands(0) && !self.revealed
    }

    /// Begins another vote; the first one stays beside it.
    pub fn vote_again(&mut self) {
        if self.can_vote_again() {
            self.votes.push(vec![0; self.votes[0].len()]);
        }
    }

    /// The share of all hands that a choice has in a vote, in percent.
    pub fn percent(&self, vote: usize, choice: usize) -> u64 {
        let Some(hands) = self.votes.get(vote) else { return 0 };
        let all: u64 = hands.iter().map(|hands| u64::from(*hands)).sum();
        hands.get(choice).map_or(0, |hands| (u64::from(*hands) * 200 + all) / (2 * all.max(1)))
    }

    /// What the last vote advises.
    pub fn advice(&self, question: &Question) -> Option<Advice> {
        let hands = self.votes.last()?;
        let all: u64 = hands.iter().map(|hands| u64::from(*hands)).sum();
        let right = question.choices.iter().zip(hands).filter(|(choice, _)| choice.right);
        let right: u64 = right.map(|(_, hands)| u64::from(*hands)).sum();
        (all > 0).then(|| match right * 100 {
            share if share < PAIRS.0 * all => Advice::Explain,
            share if share <= PAIRS.1 * all => Advice::Discuss,
            _ => Advice::GoOn,
        })
    }
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::lesson::Choice;

    use super::*;

    fn question() -> Question {
        let choice = |right| Choice { right, ..Choice::default() };
        Question {
            ask: ha_lab_engine::scenario::Text::default(),
            choices: vec![choice(false), choice(true)],
            forecast: None,
        }
    }

    #[test]
    fn a_talk_in_pairs_pays_between_a_third_and_two_thirds() {
        for (wrong, right, advice) in [
            ("66", "34", Advice::Explain),
            ("65", "35", Advice::Discuss),
            ("3", "7", Advice::Discuss),
            ("29", "71", Advice::GoOn),
        ] {
            let mut answers = Answers::new(2);
            assert_eq!(answers.advice(&question()), None, "nobody has voted");
            answers.count(0, wrong);
            answers.count(1, right);
            assert_eq!(answers.advice(&question()), Some(advice), "{right} of {wrong} + {right}");
        }
    }

    #[test]
    fn the_second_vote_stands_beside_the_first() {
        let mut answers = Answers::new(2);
        answers.vote_again();
        assert_eq!(answers.votes.len(), 1, "there was no first one");
        answers.count(0, " 6 ");
        answers.count(1, "3");
        answers.vote_again();
        answers.count(0, "a few");
        answers.count(1, "9");
        assert_eq!(answers.votes, [[6, 3], [0, 9]]);
        assert_eq!([(0, 0), (0, 1), (1, 1)].map(|(vote, choice)| answers.percent(vote, choice)), [67, 33, 100]);
        answers.vote_again();
        assert_eq!(answers.votes.len(), VOTES);
    }

    #[test]
    fn what_no_hall_can_have_answered_is_not_taken_up() {
        assert!(Answers::new(3).fit(3) && !Answers::new(3).fit(4) && !Answers::default().fit(0));
        let mut answers = Answers::new(2);
        answers.votes[0][1] = MOST_HANDS + 1;
        assert!(!answers.fit(2));
        answers.count(1, "4000000000");
        assert!(answers.fit(2));
    }
}
