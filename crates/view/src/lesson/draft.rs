//! A lesson that is being made.
//!
//! What always holds: nothing is longer than the format allows; a lesson that is not finished, such as a question without a
//! right answer, is kept like any other, and only saving it as a file has to wait.

use ha_lab_engine::lesson::{Choice, Forecast, ForecastKind, Lesson, Question, Step, limits};
use ha_lab_engine::scenario::{Problem, Text};
use ha_lab_engine::snapshot::{Snapshot, ViewState, file_name_of};
use ha_lab_sim::SimTime;
use ha_lab_text::Lang;
use serde::{Deserialize, Serialize};

use crate::number_input::NumberInput;

/// A lesson, and what of it is open.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Draft {
    /// As far as it is made.
    pub lesson: Lesson,
    /// The step whose fields are open.
    pub open: Option<usize>,
    /// The step that was deleted last, and its place.
    dropped: Option<(usize, Box<Step>)>,
}

/// A text that can be typed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Field {
    /// What the lesson is called.
    Title,
    /// For the lecturer, about all of it.
    About,
    /// Of a step, for the audience.
    Text(usize),
    /// Of a step, for the lecturer.
    Notes(usize),
    /// The question of a step.
    Ask(usize),
    /// An answer to it.
    Choice(usize, usize),
    /// Why it is right, or why not.
    Why(usize, usize),
}

/// What can be done to a draft.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Edit {
    /// This was typed.
    Type(Field, Lang, String),
    /// This step is opened, or the open one closed.
    Open(usize),
    /// A step goes up, or down.
    Move(usize, bool),
    /// A step goes.
    Drop(usize),
    /// The step that went comes back.
    PutBack,
    /// A step asks something, or nothing any more.
    Asks(usize),
    /// One more answer.
    MoreChoices(usize),
    /// One answer less.
    DropChoice(usize, usize),
    /// An answer is right, or is not.
    Right(usize, usize),
    /// This is for the run to answer; none: there are answers to choose.
    Foresee(usize, Option<ForecastKind>),
    /// The run answers after so many seconds, as typed.
    After(usize, String),
}

/// A question as it is kept, however unfinished.
#[derive(Serialize, Deserialize)]
struct StoredQuestion {
    ask: Text,
    choices: Vec<(Text, bool, Text)>,
    /// What the run answers, until when, and why.
    #[serde(default)]
    forecast: Option<(ForecastKind, u64, Text)>,
}

/// A draft as it is kept: the lesson without its questions, which its reader might refuse, and they beside it.
#[derive(Serialize, Deserialize)]
struct StoredDraft {
    lesson: String,
    questions: Vec<Option<StoredQuestion>>,
}

/// After so long the run answers where no later step says when.
const HALF_A_MINUTE_US: u64 = 30_000_000;

/// Answers that nobody has written yet.
fn blank() -> Vec<Choice> {
    vec![Choice::default(); limits::CHOICES.0]
}

impl Field {
    /// Its longest text, in characters.
    pub fn longest(self) -> usize {
        match self {
            Self::Title => limits::TITLE,
            Self::About | Self::Text(_) | Self::Notes(_) => limits::TEXT,
            Self::Ask(_) | Self::Choice(..) | Self::Why(..) => limits::QUESTION,
        }
    }
}

impl Draft {
    /// To go on with a lesson that there is.
    pub fn of(lesson: Lesson) -> Self {
        Self { lesson, ..Self::default() }
    }

    /// Collects a moment behind the open step, or at the end; false if the lesson is full.
    ///
    /// What the page showed beside it stays behind: a lesson switches nobody's language.
    pub fn add(&mut self, moment: Snapshot) -> bool {
        if self.lesson.steps.len() >= limits::STEPS {
            return false;
        }
        let place = self.open.map_or(self.lesson.steps.len(), |open| (open + 1).min(self.lesson.steps.len()));
        let mut session = moment.session;
        session.undone.clear();
        let moment = Snapshot { session, hash: None, shown: ViewState::default() };
        self.lesson.steps.insert(place, Step::of(moment));
        self.open = Some(place);
        true
    }

    /// What is typed in a field.
    pub fn text(&self, field: Field) -> Option<&Text> {
        let step = |step: usize| self.lesson.steps.get(step);
        let question = |at: usize| step(at)?.question.as_ref();
        match field {
            Field::Title => Some(&self.lesson.title),
            Field::About => Some(&self.lesson.notes),
            Field::Text(at) => Some(&step(at)?.text),
            Field::Notes(at) => Some(&step(at)?.notes),
            Field::Ask(at) => Some(&question(at)?.ask),
            Field::Choice(at, choice) => Some(&question(at)?.choices.get(choice)?.text),
            Field::Why(at, choice) => match &question(at)?.forecast {
                Some(forecast) => Some(&forecast.why),
                None => Some(&question(at)?.choices.get(choice)?.why),
            },
        }
    }

    fn text_mut(&mut self, field: Field) -> Option<&mut Text> {
        match field {
            Field::Title => Some(&mut self.lesson.title),
            Field::About => Some(&mut self.lesson.notes),
            Field::Text(at) => Some(&mut self.lesson.steps.get_mut(at)?.text),
            Field::Notes(at) => Some(&mut self.lesson.steps.get_mut(at)?.notes),
            Field::Ask(at) => Some(&mut self.question(at)?.ask),
            Field::Choice(at, choice) => Some(&mut self.question(at)?.choices.get_mut(choice)?.text),
            Field::Why(at, choice) => match self.question(at)? {
                Question { forecast: Some(forecast), .. } => Some(&mut forecast.why),
                Question { choices, .. } => Some(&mut choices.get_mut(choice)?.why),
            },
        }
    }

    fn question(&mut self, at: usize) -> Option<&mut Question> {
        self.lesson.steps.get_mut(at)?.question.as_mut()
    }

    /// Does something to it.
    pub fn edit(&mut self, edit: Edit) {
        let steps = self.lesson.steps.len();
        match edit {
            Edit::Type(field, lang, typed) => {
                let typed = typed.chars().take(field.longest()).collect();
                if let Some(text) = self.text_mut(field) {
                    *(if lang == Lang::En { &mut text.en } else { &mut text.zh }) = typed;
                }
            }
            Edit::Open(at) => self.open = (self.open != Some(at) && at < steps).then_some(at),
            Edit::Move(at, down) => {
                let to = if down { at + 1 } else { at.wrapping_sub(1) };
                if at < steps && to < steps {
                    self.lesson.steps.swap(at, to);
                    self.open = self.open.map(|open| match open {
                        open if open == at => to,
                        open if open == to => at,
                        open => open,
                    });
                }
            }
            Edit::Drop(at) if at < steps => {
                self.dropped = Some((at, Box::new(self.lesson.steps.remove(at))));
                self.open = None;
            }
            Edit::PutBack => {
                if let Some((at, step)) = self.dropped.take().filter(|_| steps < limits::STEPS) {
                    let at = at.min(steps);
                    self.lesson.steps.insert(at, *step);
                    self.open = Some(at);
                }
            }
            Edit::Asks(at) => {
                if let Some(step) = self.lesson.steps.get_mut(at) {
                    let new = || Question { ask: Text::default(), choices: blank(), forecast: None };
                    step.question = if step.question.is_some() { None } else { Some(new()) };
                }
            }
            Edit::MoreChoices(at) => {
                if let Some(question) = self.question(at).filter(|question| question.choices.len() < limits::CHOICES.1)
                {
                    question.choices.push(Choice::default());
                }
            }
            Edit::DropChoice(at, choice) => {
                let question = self.question(at);
                if let Some(question) =
                    question.filter(|question| question.choices.len() > limits::CHOICES.0.max(choice))
                {
                    question.choices.remove(choice);
                }
            }
            Edit::Right(at, choice) => {
                if let Some(choice) = self.question(at).and_then(|question| question.choices.get_mut(choice)) {
                    choice.right = !choice.right;
                }
            }
            Edit::Foresee(at, of) => {
                let until = self.answered_at(at);
                if let Some(question) = self.question(at) {
                    let before = question.forecast.take();
                    question.choices = if of.is_some() { Vec::new() } else { blank() };
                    question.forecast = of.map(|of| match before {
                        Some(before) => Forecast { of, ..before },
                        None => Forecast { of, until, why: Text::default() },
                    });
                }
            }
            Edit::After(at, typed) => {
                let now = self.lesson.steps.get(at).map_or(SimTime::ZERO, |step| step.moment.session.now);
                let forecast = self.question(at).and_then(|question| question.forecast.as_mut());
                if let (Some(forecast), Some(us)) = (forecast, NumberInput::WAIT.read(&typed)) {
                    forecast.until = now.after(us);
                }
            }
            Edit::Drop(_) => {}
        }
    }

    /// When the run answers, if nobody says it: at the next step, or half a minute later.
    fn answered_at(&self, at: usize) -> SimTime {
        let (here, next) = (self.lesson.steps.get(at), self.lesson.steps.get(at + 1));
        let next = next.filter(|next| here.is_some_and(|here| next.is_ahead_of(here)));
        let later = || here.map_or(SimTime::ZERO, |here| here.moment.session.now).after(HALF_A_MINUTE_US);
        next.map_or_else(later, |next| next.moment.session.now)
    }

    /// Whether a step that went can come back.
    pub fn has_dropped(&self) -> bool {
        self.dropped.is_some()
    }

    /// What is missing before it is a lesson that everybody can open.
    pub fn problems(&self) -> Vec<Problem> {
        Lesson::parse(&self.lesson.to_json()).err().map_or_else(Vec::new, |problems| problems.0)
    }

    /// What its file is called.
    pub fn file_name(&self) -> String {
        let name = file_name_of(&self.lesson.title);
        format!("{}.json", if name.is_empty() { "lesson" } else { &name })
    }

    /// As the browser keeps it.
    pub fn to_text(&self) -> String {
        let mut lesson = self.lesson.clone();
        let questions = lesson.steps.iter_mut().map(|step| {
            let Question { ask, choices, forecast } = step.question.take()?;
            let choices = choices.into_iter().map(|Choice { text, right, why }| (text, right, why)).collect();
            let forecast = forecast.map(|Forecast { of, until, why }| (of, until.us(), why));
            Some(StoredQuestion { ask, choices, forecast })
        });
        let questions = questions.collect();
        serde_json::to_string(&StoredDraft { lesson: lesson.to_json(), questions }).expect("texts can be written")
    }

    /// What was kept; none if it cannot be read.
    pub fn from_text(text: &str) -> Option<Self> {
        let StoredDraft { lesson, questions } = ha_lab_engine::scenario::read_back(text).ok()?;
        let mut lesson = Lesson::parse(&lesson).ok()?;
        for (step, question) in lesson.steps.iter_mut().zip(questions) {
            step.question = question.map(|StoredQuestion { ask, choices, forecast }| {
                let choices = choices.into_iter().map(|(text, right, why)| Choice { text, right, why }).collect();
                let forecast = forecast.map(|(of, us, why)| Forecast { of, until: SimTime::from_us(us), why });
                Question { ask, choices, forecast }
            });
        }
        Some(Self::of(lesson))
    }
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::player::Player;
    use ha_lab_engine::scenario::{Action, Scenario, Target};
    use ha_lab_sim::SimTime;

    use super::*;
    use crate::lesson::MissingPart;

    fn text(text: &str) -> String {
        text.to_owned()
    }

    /// Two moments of a run, with a kill between them.
    fn draft() -> Draft {
        let mut player = Player::new(Scenario::default());
        let mut draft = Draft::default();
        player.seek(SimTime::from_us(3_000_000));
        assert!(draft.add(Snapshot::of(&player)));
        player.act(Action::MachineCrash { on: Target::Master }).unwrap();
        player.seek(SimTime::from_us(9_000_000));
        assert!(draft.add(Snapshot::of(&player)));
        draft
    }

    #[test]
    fn moments_that_were_collected_are_a_lesson_that_can_be_saved_and_opened() {
        let mut draft = draft();
        draft.edit(Edit::Type(Field::Title, Lang::En, text("Who takes over?")));
        draft.edit(Edit::Type(Field::Text(1), Lang::Zh, text("谁来接管？")));
        assert_eq!(draft.file_name(), "who-takes-over.json");
        assert_eq!(draft.problems(), []);
        let lesson = Lesson::parse(&draft.lesson.to_json()).unwrap();
        assert_eq!(lesson, draft.lesson);
        assert!(lesson.steps[1].is_ahead_of(&lesson.steps[0]), "the kill happens on the way");
    }

    #[test]
    fn an_unfinished_question_survives_a_reload_and_only_saving_waits() {
        let mut draft = draft();
        draft.edit(Edit::Asks(0));
        draft.edit(Edit::Type(Field::Ask(0), Lang::En, text("Who?")));
        draft.edit(Edit::MoreChoices(0));
        draft.edit(Edit::Type(Field::Choice(0, 2), Lang::En, text("B")));
        assert!(!draft.problems().is_empty());
        assert_eq!(
            MissingPart::all(&draft.lesson),
            [MissingPart::Choice(0, 0), MissingPart::Choice(0, 1), MissingPart::Right(0)],
            "each is named"
        );
        let kept = Draft::from_text(&draft.to_text()).expect("it was kept");
        assert_eq!(kept.lesson, draft.lesson);
        for (choice, answer) in ["A", "C"].iter().enumerate() {
            draft.edit(Edit::Type(Field::Choice(0, choice), Lang::En, text(answer)));
        }
        draft.edit(Edit::Right(0, 2));
        assert_eq!((draft.problems(), MissingPart::all(&draft.lesson)), (vec![], vec![]));
    }

    #[test]
    fn a_question_for_the_run_is_kept_and_saved() {
        let mut draft = draft();
        draft.edit(Edit::Asks(0));
        draft.edit(Edit::Foresee(0, Some(ForecastKind::Master)));
        draft.edit(Edit::Type(Field::Ask(0), Lang::En, text("Who?")));
        draft.edit(Edit::Type(Field::Why(0, 0), Lang::En, text("It asked first.")));
        draft.edit(Edit::Asks(1));
        draft.edit(Edit::Foresee(1, Some(ForecastKind::Availability)));
        draft.edit(Edit::Type(Field::Ask(1), Lang::En, text("How long?")));
        draft.edit(Edit::After(1, text("12")));
        assert_eq!((draft.problems(), MissingPart::all(&draft.lesson)), (vec![], vec![]));
        let until = |step: &Step| step.forecast().map(|forecast| forecast.until.us());
        assert_eq!(draft.lesson.steps.iter().map(until).collect::<Vec<_>>(), [Some(9_000_000), Some(21_000_000)]);
        assert_eq!(Draft::from_text(&draft.to_text()).expect("it was kept").lesson, draft.lesson);
        draft.edit(Edit::Foresee(0, None));
        assert_eq!(MissingPart::all(&draft.lesson).len(), 3, "now there are answers to write");
    }

    #[test]
    fn steps_change_places_go_and_come_back() {
        let mut draft = draft();
        let [first, second] = [0, 1].map(|at| draft.lesson.steps[at].clone());
        draft.edit(Edit::Move(0, true));
        assert_eq!((&draft.lesson.steps[1], draft.open), (&first, Some(0)), "the open one stays open");
        for (at, down) in [(0, false), (1, true), (7, false)] {
            draft.edit(Edit::Move(at, down));
        }
        draft.edit(Edit::Drop(0));
        draft.edit(Edit::Drop(9));
        assert_eq!(draft.lesson.steps, std::slice::from_ref(&first));
        draft.edit(Edit::PutBack);
        draft.edit(Edit::PutBack);
        assert_eq!(draft.lesson.steps, [second, first]);
    }

    #[test]
    fn nothing_is_longer_than_the_format_allows() {
        let mut draft = draft();
        draft.edit(Edit::Type(Field::Title, Lang::Zh, "长".repeat(1_000)));
        assert_eq!(draft.problems(), []);
        draft.edit(Edit::Asks(1));
        for _ in 0..20 {
            draft.edit(Edit::MoreChoices(1));
        }
        assert_eq!(draft.lesson.steps[1].question.as_ref().map(|question| question.choices.len()), Some(8));
        for _ in 0..20 {
            draft.edit(Edit::DropChoice(1, 0));
        }
        assert_eq!(draft.lesson.steps[1].question.as_ref().map(|question| question.choices.len()), Some(2));
        let moment = draft.lesson.steps[0].moment.clone();
        while draft.add(moment.clone()) {}
        assert_eq!(draft.lesson.steps.len(), limits::STEPS);
    }
}
