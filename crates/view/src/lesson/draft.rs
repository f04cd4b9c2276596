//! The state of the lesson editor.
//!
//! Edits never exceed the limits of the lesson format. An incomplete lesson, such as one with a question that has no
//! correct answer, is still stored in the browser. It just can't be saved as a file.

use ha_lab_engine::lesson::{
    CalculatorModel, Challenge, Choice, Forecast, ForecastKind, Lesson, Panel, Question, Step, limits,
};
use ha_lab_engine::scenario::{Problem, Target, Text};
use ha_lab_engine::snapshot::{Snapshot, ViewState, file_name_of};
use ha_lab_sim::SimTime;
use ha_lab_text::Lang;
use serde::{Deserialize, Serialize};

use crate::number_input::NumberInput;

/// A lesson being edited.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Draft {
    /// The lesson so far.
    pub lesson: Lesson,
    /// The step that is expanded for editing.
    pub open: Option<usize>,
    /// The last deleted step and its index.
    dropped: Option<(usize, Box<Step>)>,
    /// The text typed as the expanded step's calculator model, with its errors.
    typed_model: Option<(String, Vec<Problem>)>,
}

/// A text field of the editor.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Field {
    /// The lesson's title.
    Title,
    /// The presenter's notes for the whole lesson.
    About,
    /// A step's text, for the audience.
    Text(usize),
    /// A step's notes, for the presenter.
    Notes(usize),
    /// A step's question.
    Ask(usize),
    /// The text of a choice, by step and choice.
    Choice(usize, usize),
    /// The explanation of a choice, or of a prediction question.
    Why(usize, usize),
    /// A hint of a challenge, by step and hint.
    Hint(usize, usize),
    /// The solution of a step's challenge.
    Solution(usize),
}

/// An edit to a draft. The first index is the step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Edit {
    /// Sets a field's text in one language.
    Type(Field, Lang, String),
    /// Expands a step, or collapses it if it is expanded.
    Open(usize),
    /// Moves a step down (`true`) or up (`false`).
    Move(usize, bool),
    /// Deletes a step.
    Drop(usize),
    /// Restores the last deleted step.
    PutBack,
    /// Adds or removes a step's question.
    Asks(usize),
    /// Adds a choice.
    MoreChoices(usize),
    /// Removes a choice.
    DropChoice(usize, usize),
    /// Toggles whether a choice is correct.
    Right(usize, usize),
    /// Makes the question a prediction, or with `None`, a multiple-choice question.
    Foresee(usize, Option<ForecastKind>),
    /// Sets how long the run plays before it answers a prediction, from typed text.
    After(usize, String),
    /// Changes a declaration of the step.
    Declare(usize, Declaration),
}

/// A change to what a step shows.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Declaration {
    /// Shows or hides a panel.
    Toggle(Panel),
    /// Returns to the default panels.
    DefaultPanels,
    /// Sets the machine to select.
    Select(Option<Target>),
    /// Sets the calculator's model, from typed JSON. Invalid text keeps the last valid model.
    Model(String),
    /// Adds a hint to the challenge.
    AddHint,
    /// Removes a hint from the challenge.
    DropHint(usize),
}

/// The stored form of a question, which may be incomplete.
#[derive(Serialize, Deserialize)]
struct StoredQuestion {
    ask: Text,
    choices: Vec<(Text, bool, Text)>,
    /// The prediction's subject, end time and explanation.
    #[serde(default)]
    forecast: Option<(ForecastKind, u64, Text)>,
}

/// The stored form of a draft. Questions are stored separately, because the lesson parser rejects incomplete ones.
#[derive(Serialize, Deserialize)]
struct StoredDraft {
    lesson: String,
    questions: Vec<Option<StoredQuestion>>,
}

/// How long a prediction's run plays if no later step sets the end.
const DEFAULT_PREDICTION_US: u64 = 30_000_000;

/// Returns the minimum number of empty choices.
fn blank() -> Vec<Choice> {
    vec![Choice::default(); limits::CHOICES.0]
}

impl Field {
    /// Returns the maximum length in characters.
    pub fn longest(self) -> usize {
        match self {
            Self::Title => limits::TITLE,
            Self::About | Self::Text(_) | Self::Notes(_) | Self::Solution(_) => limits::TEXT,
            Self::Ask(_) | Self::Choice(..) | Self::Why(..) | Self::Hint(..) => limits::QUESTION,
        }
    }
}

impl Draft {
    /// Starts editing an existing lesson.
    pub fn of(lesson: Lesson) -> Self {
        Self { lesson, ..Self::default() }
    }

    /// Adds a snapshot as a step after the expanded one, or at the end. Returns false if the lesson is full.
    ///
    /// The snapshot's display settings are dropped, so that a lesson never changes the reader's language.
    pub fn add(&mut self, snapshot: Snapshot) -> bool {
        if self.lesson.steps.len() >= limits::STEPS {
            return false;
        }
        let index = self.open.map_or(self.lesson.steps.len(), |open| (open + 1).min(self.lesson.steps.len()));
        let mut session = snapshot.session;
        session.undone.clear();
        let snapshot = Snapshot { session, hash: None, shown: ViewState::default() };
        self.lesson.steps.insert(index, Step::of(snapshot));
        (self.open, self.typed_model) = (Some(index), None);
        true
    }

    /// Returns a field's text.
    pub fn text(&self, field: Field) -> Option<&Text> {
        let step = |step: usize| self.lesson.steps.get(step);
        let question = |step_index: usize| step(step_index)?.question.as_ref();
        match field {
            Field::Title => Some(&self.lesson.title),
            Field::About => Some(&self.lesson.notes),
            Field::Text(step_index) => Some(&step(step_index)?.text),
            Field::Notes(step_index) => Some(&step(step_index)?.notes),
            Field::Ask(step_index) => Some(&question(step_index)?.ask),
            Field::Choice(step_index, choice) => Some(&question(step_index)?.choices.get(choice)?.text),
            Field::Why(step_index, choice) => match &question(step_index)?.forecast {
                Some(forecast) => Some(&forecast.why),
                None => Some(&question(step_index)?.choices.get(choice)?.why),
            },
            Field::Hint(step_index, hint) => step(step_index)?.challenge.as_ref()?.hints.get(hint),
            Field::Solution(step_index) => Some(&step(step_index)?.challenge.as_ref()?.solution),
        }
    }

    fn text_mut(&mut self, field: Field) -> Option<&mut Text> {
        match field {
            Field::Title => Some(&mut self.lesson.title),
            Field::About => Some(&mut self.lesson.notes),
            Field::Text(step_index) => Some(&mut self.lesson.steps.get_mut(step_index)?.text),
            Field::Notes(step_index) => Some(&mut self.lesson.steps.get_mut(step_index)?.notes),
            Field::Ask(step_index) => Some(&mut self.question(step_index)?.ask),
            Field::Choice(step_index, choice) => Some(&mut self.question(step_index)?.choices.get_mut(choice)?.text),
            Field::Why(step_index, choice) => match self.question(step_index)? {
                Question { forecast: Some(forecast), .. } => Some(&mut forecast.why),
                Question { choices, .. } => Some(&mut choices.get_mut(choice)?.why),
            },
            Field::Hint(step_index, hint) => self.challenge(step_index)?.hints.get_mut(hint),
            Field::Solution(step_index) => Some(&mut self.challenge(step_index)?.solution),
        }
    }

    fn challenge(&mut self, step_index: usize) -> Option<&mut Challenge> {
        self.lesson.steps.get_mut(step_index)?.challenge.as_mut()
    }

    fn question(&mut self, step_index: usize) -> Option<&mut Question> {
        self.lesson.steps.get_mut(step_index)?.question.as_mut()
    }

    /// Applies an edit.
    pub fn edit(&mut self, edit: Edit) {
        let steps = self.lesson.steps.len();
        if matches!(edit, Edit::Open(_) | Edit::Drop(_) | Edit::PutBack) {
            self.typed_model = None;
        }
        match edit {
            Edit::Type(field, lang, typed) => {
                let typed = typed.chars().take(field.longest()).collect();
                if let Some(text) = self.text_mut(field) {
                    *(if lang == Lang::En { &mut text.en } else { &mut text.zh }) = typed;
                }
            }
            Edit::Open(step_index) => {
                self.open = (self.open != Some(step_index) && step_index < steps).then_some(step_index);
            }
            Edit::Move(step_index, down) => {
                let to = if down { step_index + 1 } else { step_index.wrapping_sub(1) };
                if step_index < steps && to < steps {
                    self.lesson.steps.swap(step_index, to);
                    self.open = self.open.map(|open| match open {
                        open if open == step_index => to,
                        open if open == to => step_index,
                        open => open,
                    });
                }
            }
            Edit::Drop(step_index) if step_index < steps => {
                self.dropped = Some((step_index, Box::new(self.lesson.steps.remove(step_index))));
                self.open = None;
            }
            Edit::PutBack => {
                if let Some((step_index, step)) = self.dropped.take().filter(|_| steps < limits::STEPS) {
                    let step_index = step_index.min(steps);
                    self.lesson.steps.insert(step_index, *step);
                    self.open = Some(step_index);
                }
            }
            Edit::Asks(step_index) => {
                if let Some(step) = self.lesson.steps.get_mut(step_index) {
                    let new = || Question { ask: Text::default(), choices: blank(), forecast: None };
                    step.question = if step.question.is_some() { None } else { Some(new()) };
                }
            }
            Edit::MoreChoices(step_index) => {
                if let Some(question) =
                    self.question(step_index).filter(|question| question.choices.len() < limits::CHOICES.1)
                {
                    question.choices.push(Choice::default());
                }
            }
            Edit::DropChoice(step_index, choice) => {
                let question = self.question(step_index);
                if let Some(question) =
                    question.filter(|question| question.choices.len() > limits::CHOICES.0.max(choice))
                {
                    question.choices.remove(choice);
                }
            }
            Edit::Right(step_index, choice) => {
                if let Some(choice) = self.question(step_index).and_then(|question| question.choices.get_mut(choice)) {
                    choice.right = !choice.right;
                }
            }
            Edit::Foresee(step_index, kind) => {
                let until = self.default_prediction_end(step_index);
                if let Some(question) = self.question(step_index) {
                    let before = question.forecast.take();
                    question.choices = if kind.is_some() { Vec::new() } else { blank() };
                    question.forecast = kind.map(|kind| match before {
                        Some(before) => Forecast { of: kind, ..before },
                        None => Forecast { of: kind, until, why: Text::default() },
                    });
                }
            }
            Edit::After(step_index, typed) => {
                let now = self.lesson.steps.get(step_index).map_or(SimTime::ZERO, |step| step.moment.session.now);
                let forecast = self.question(step_index).and_then(|question| question.forecast.as_mut());
                if let (Some(forecast), Some(us)) = (forecast, NumberInput::WAIT.read(&typed)) {
                    forecast.until = now.after(us);
                }
            }
            Edit::Declare(step_index, declaration) => self.declare(step_index, declaration),
            Edit::Drop(_) => {}
        }
    }

    fn declare(&mut self, step_index: usize, declaration: Declaration) {
        let Some(step) = self.lesson.steps.get_mut(step_index) else { return };
        match (declaration, &mut step.challenge) {
            (Declaration::Toggle(panel), _) => {
                let before = step.panels();
                let is_shown = |other: &Panel| before.contains(other) != (*other == panel);
                step.show = Some(Panel::ALL.iter().copied().filter(is_shown).collect());
                if panel == Panel::Calculator && before.contains(&panel) {
                    (step.calculator, self.typed_model) = (None, None);
                }
            }
            (Declaration::DefaultPanels, _) => step.show = None,
            (Declaration::Select(target), _) => step.select = target,
            (Declaration::Model(typed), _) => {
                let parsed = Some(typed.trim()).filter(|typed| !typed.is_empty()).map(CalculatorModel::parse);
                let problems = parsed.transpose().map(|model| step.calculator = model).err();
                self.typed_model = Some((typed, problems.map_or_else(Vec::new, |problems| problems.0)));
            }
            (Declaration::AddHint, Some(challenge)) if challenge.hints.len() < limits::HINTS => {
                challenge.hints.push(Text::default());
            }
            (Declaration::DropHint(hint), Some(challenge)) if hint < challenge.hints.len() => {
                challenge.hints.remove(hint);
            }
            (Declaration::AddHint | Declaration::DropHint(_), _) => {}
        }
    }

    /// Returns the text of the expanded step's calculator model, and its errors.
    pub fn model(&self) -> (String, &[Problem]) {
        let saved = || Some(self.lesson.steps.get(self.open?)?.calculator.as_ref()?.to_json());
        match &self.typed_model {
            Some((typed, problems)) => (typed.clone(), problems),
            None => (saved().unwrap_or_default(), &[]),
        }
    }

    /// Returns the default end of a prediction: the time of the next step, or 30 seconds after this one.
    fn default_prediction_end(&self, step_index: usize) -> SimTime {
        let (current, next) = (self.lesson.steps.get(step_index), self.lesson.steps.get(step_index + 1));
        let next = next.filter(|next| current.is_some_and(|current| next.is_ahead_of(current)));
        let later = || current.map_or(SimTime::ZERO, |current| current.moment.session.now).after(DEFAULT_PREDICTION_US);
        next.map_or_else(later, |next| next.moment.session.now)
    }

    /// Whether a deleted step can be restored.
    pub fn has_dropped(&self) -> bool {
        self.dropped.is_some()
    }

    /// Returns the errors that the lesson parser would report.
    pub fn problems(&self) -> Vec<Problem> {
        Lesson::parse(&self.lesson.to_json()).err().map_or_else(Vec::new, |problems| problems.0)
    }

    /// Returns the file name to save the lesson under.
    pub fn file_name(&self) -> String {
        let name = file_name_of(&self.lesson.title);
        format!("{}.json", if name.is_empty() { "lesson" } else { &name })
    }

    /// Serializes the draft for browser storage.
    pub fn to_text(&self) -> String {
        let mut lesson = self.lesson.clone();
        let questions = lesson.steps.iter_mut().map(|step| {
            let Question { ask, choices, forecast } = step.question.take()?;
            let choices = choices.into_iter().map(|Choice { text, right, why }| (text, right, why)).collect();
            let forecast = forecast.map(|Forecast { of: kind, until, why }| (kind, until.us(), why));
            Some(StoredQuestion { ask, choices, forecast })
        });
        let questions = questions.collect();
        serde_json::to_string(&StoredDraft { lesson: lesson.to_json(), questions }).expect("texts can be written")
    }

    /// Parses a stored draft. Returns `None` if it is invalid.
    pub fn from_text(text: &str) -> Option<Self> {
        let StoredDraft { lesson, questions } = ha_lab_engine::scenario::read_back(text).ok()?;
        let mut lesson = Lesson::parse(&lesson).ok()?;
        for (step, question) in lesson.steps.iter_mut().zip(questions) {
            step.question = question.map(|StoredQuestion { ask, choices, forecast }| {
                let choices = choices.into_iter().map(|(text, right, why)| Choice { text, right, why }).collect();
                let forecast = forecast.map(|(kind, us, why)| Forecast { of: kind, until: SimTime::from_us(us), why });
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

    /// Returns a draft with two snapshots of a run, before and after a crash.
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
    fn snapshots_make_a_lesson_that_round_trips() {
        let mut draft = draft();
        draft.edit(Edit::Type(Field::Title, Lang::En, text("Who takes over?")));
        draft.edit(Edit::Type(Field::Text(1), Lang::Zh, text("谁来接管？")));
        assert_eq!(draft.file_name(), "who-takes-over.json");
        assert_eq!(draft.problems(), []);
        let lesson = Lesson::parse(&draft.lesson.to_json()).unwrap();
        assert_eq!(lesson, draft.lesson);
        assert!(lesson.steps[1].is_ahead_of(&lesson.steps[0]), "the crash happens between the steps");
    }

    #[test]
    fn an_incomplete_question_is_stored_but_cannot_be_saved() {
        let mut draft = draft();
        draft.edit(Edit::Asks(0));
        draft.edit(Edit::Type(Field::Ask(0), Lang::En, text("Who?")));
        draft.edit(Edit::MoreChoices(0));
        draft.edit(Edit::Type(Field::Choice(0, 2), Lang::En, text("B")));
        assert!(!draft.problems().is_empty());
        assert_eq!(
            MissingPart::all(&draft.lesson),
            [MissingPart::Choice(0, 0), MissingPart::Choice(0, 1), MissingPart::Right(0)],
            "every missing part is listed"
        );
        let stored = Draft::from_text(&draft.to_text()).expect("the stored draft is valid");
        assert_eq!(stored.lesson, draft.lesson);
        for (choice, answer) in ["A", "C"].iter().enumerate() {
            draft.edit(Edit::Type(Field::Choice(0, choice), Lang::En, text(answer)));
        }
        draft.edit(Edit::Right(0, 2));
        assert_eq!((draft.problems(), MissingPart::all(&draft.lesson)), (vec![], vec![]));
    }

    #[test]
    fn a_prediction_question_is_stored_and_saved() {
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
        assert_eq!(Draft::from_text(&draft.to_text()).expect("the stored draft is valid").lesson, draft.lesson);
        draft.edit(Edit::Foresee(0, None));
        assert_eq!(MissingPart::all(&draft.lesson).len(), 3, "the new choices are empty");
    }

    #[test]
    fn declarations_are_edited_stored_and_saved() {
        let mut draft = draft();
        assert!(draft.lesson.to_json().contains(r#""lesson": 1"#), "older releases can open it");
        let model = r#"{"mttf_hours": 99, "mttr_hours": 1}"#;
        for declaration in [
            Declaration::Toggle(Panel::Timeline),
            Declaration::Toggle(Panel::Calculator),
            Declaration::Select(Some(Target::Node(1))),
            Declaration::Model(text(model)),
            Declaration::Model(text("{")),
        ] {
            draft.edit(Edit::Declare(1, declaration));
        }
        assert_eq!((draft.model().0.as_str(), draft.model().1.len()), ("{", 1));
        let step = &draft.lesson.steps[1];
        assert_eq!(step.show, Some(vec![Panel::Status, Panel::Outage, Panel::Calculator]));
        assert_eq!(step.calculator, CalculatorModel::parse(model).ok(), "the last valid model is kept");
        assert_eq!(Draft::from_text(&draft.to_text()).expect("the stored draft is valid").lesson, draft.lesson);
    }

    #[test]
    fn steps_can_be_moved_deleted_and_restored() {
        let mut draft = draft();
        let [first, second] = [0, 1].map(|step_index| draft.lesson.steps[step_index].clone());
        draft.edit(Edit::Move(0, true));
        assert_eq!((&draft.lesson.steps[1], draft.open), (&first, Some(0)), "the open one stays open");
        for (step_index, down) in [(0, false), (1, true), (7, false)] {
            draft.edit(Edit::Move(step_index, down));
        }
        draft.edit(Edit::Drop(0));
        draft.edit(Edit::Drop(9));
        assert_eq!(draft.lesson.steps, std::slice::from_ref(&first));
        draft.edit(Edit::PutBack);
        draft.edit(Edit::PutBack);
        assert_eq!(draft.lesson.steps, [second, first]);
    }

    #[test]
    fn edits_respect_the_format_limits() {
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
        let snapshot = draft.lesson.steps[0].moment.clone();
        while draft.add(snapshot.clone()) {}
        assert_eq!(draft.lesson.steps.len(), limits::STEPS);
    }
}
