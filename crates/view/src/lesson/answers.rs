//! The answers to a lesson question: one reader's choice, or a classroom poll by show of hands.
//!
//! The correct answer stays hidden until the user reveals it.

use ha_lab_engine::lesson::{ForecastOutcome, Question};
use serde::{Deserialize, Serialize};

use super::Drawing;
use crate::forms::number_input::NumberInput;

/// Maximum number of votes for one choice.
pub(crate) const MOST_HANDS: u32 = 9_999;
/// The number of polling rounds: before and after peer discussion.
const MAX_ROUNDS: usize = 2;
/// The range of correct answers, in percent, in which peer discussion works better than an explanation. Below it, too
/// few students can convince the others. Above it, they don't need to. This is Eric Mazur's rule of thumb for peer
/// instruction.
const DISCUSSION_RANGE: (u64, u64) = (35, 70);

/// The answers to one question.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Answers {
    /// The choice of a single reader.
    pub chosen: Option<usize>,
    /// The votes for each choice, per round.
    pub votes: Vec<Vec<u32>>,
    /// Whether the correct answer is shown.
    pub revealed: bool,
    /// The drawn line, for a question that is answered by drawing.
    #[serde(default)]
    pub drawn: Option<Drawing>,
    /// Whether the answer has been submitted, so that the run continues to its outcome.
    #[serde(default)]
    pub stands: bool,
    /// The actual outcome of the run.
    #[serde(default)]
    pub came: Option<ForecastOutcome>,
}

/// The suggested next step after a poll.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Advice {
    /// Too few are correct: explain, then ask again.
    Explain,
    /// Let the students discuss in pairs, then vote again.
    Discuss,
    /// Most are correct: explain briefly and move on.
    GoOn,
}

impl Answers {
    /// Creates empty answers for a question with `choices` choices.
    pub fn new(choices: usize) -> Self {
        Self { votes: vec![vec![0; choices]], ..Self::default() }
    }

    /// Whether these answers are valid for a question with `choices` choices.
    pub fn fit(&self, choices: usize) -> bool {
        let is_vote = |votes: &Vec<u32>| votes.len() == choices && votes.iter().all(|votes| *votes <= MOST_HANDS);
        (1..=MAX_ROUNDS).contains(&self.votes.len())
            && self.votes.iter().all(is_vote)
            && self.chosen.is_none_or(|chosen| chosen < choices)
    }

    /// Withdraws the prediction and its outcome. A drawn line is kept for further editing.
    pub(crate) fn take_back(&mut self) {
        (self.chosen, self.stands, self.came, self.revealed) = (None, false, None, false);
    }

    /// Sets the votes for a choice from typed text. Invalid text counts as zero.
    pub fn count(&mut self, choice: usize, votes: &str) {
        let votes = NumberInput::HANDS.read(votes).unwrap_or_default() as u32;
        if let Some(counted) = self.votes.last_mut().and_then(|round| round.get_mut(choice)) {
            *counted = votes;
        }
    }

    /// Whether a round has any votes.
    pub fn has_hands(&self, round: usize) -> bool {
        self.votes.get(round).is_some_and(|votes| votes.iter().any(|votes| *votes > 0))
    }

    /// Whether another round can start.
    pub fn can_vote_again(&self) -> bool {
        self.votes.len() < MAX_ROUNDS && self.has_hands(0) && !self.revealed
    }

    /// Starts another round, keeping the first for comparison.
    pub fn vote_again(&mut self) {
        if self.can_vote_again() {
            self.votes.push(vec![0; self.votes[0].len()]);
        }
    }

    /// Returns a choice's percentage of the votes in a round.
    pub fn percent(&self, round: usize, choice: usize) -> u64 {
        let Some(votes) = self.votes.get(round) else { return 0 };
        let all: u64 = votes.iter().map(|votes| u64::from(*votes)).sum();
        votes.get(choice).map_or(0, |votes| (u64::from(*votes) * 200 + all) / (2 * all.max(1)))
    }

    /// Returns the advice for the last round, or `None` if it has no votes.
    pub fn advice(&self, question: &Question) -> Option<Advice> {
        let votes = self.votes.last()?;
        let all: u64 = votes.iter().map(|votes| u64::from(*votes)).sum();
        let right = question.choices.iter().zip(votes).filter(|(choice, _)| choice.right);
        let right: u64 = right.map(|(_, votes)| u64::from(*votes)).sum();
        (all > 0).then(|| match right * 100 {
            share if share < DISCUSSION_RANGE.0 * all => Advice::Explain,
            share if share <= DISCUSSION_RANGE.1 * all => Advice::Discuss,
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
    fn discussion_is_advised_from_35_to_70_percent_correct() {
        for (wrong, right, advice) in [
            ("66", "34", Advice::Explain),
            ("65", "35", Advice::Discuss),
            ("3", "7", Advice::Discuss),
            ("29", "71", Advice::GoOn),
        ] {
            let mut answers = Answers::new(2);
            assert_eq!(answers.advice(&question()), None, "there are no votes");
            answers.count(0, wrong);
            answers.count(1, right);
            assert_eq!(answers.advice(&question()), Some(advice), "{right} of {wrong} + {right}");
        }
    }

    #[test]
    fn a_second_round_keeps_the_first() {
        let mut answers = Answers::new(2);
        answers.vote_again();
        assert_eq!(answers.votes.len(), 1, "the first round has no votes");
        answers.count(0, " 6 ");
        answers.count(1, "3");
        answers.vote_again();
        answers.count(0, "a few");
        answers.count(1, "9");
        assert_eq!(answers.votes, [[6, 3], [0, 9]]);
        assert_eq!([(0, 0), (0, 1), (1, 1)].map(|(round, choice)| answers.percent(round, choice)), [67, 33, 100]);
        answers.vote_again();
        assert_eq!(answers.votes.len(), MAX_ROUNDS);
    }

    #[test]
    fn invalid_stored_answers_are_rejected() {
        assert!(Answers::new(3).fit(3) && !Answers::new(3).fit(4) && !Answers::default().fit(0));
        let mut answers = Answers::new(2);
        answers.votes[0][1] = MOST_HANDS + 1;
        assert!(!answers.fit(2));
        answers.count(1, "4000000000");
        assert!(answers.fit(2));
    }
}
