//! The state of the lesson editor.
//!
//! Edits never exceed the limits of the lesson format. An incomplete lesson, such as one with a question that has no
//! correct answer, is still stored in the browser. It just can't be saved as a file.

mod answer;
mod challenge;
mod files;
mod first_goal;
mod stored;
pub mod task;

pub use challenge::{ChallengeEdit, GoalLimit, Setting, settings, unused_metrics};
use ha_lab_engine::lesson::{
    CalculatorModel, Challenge, Choice, Edition, Forecast, ForecastKind, Lesson, Panel, Question, ScenarioWarnings,
    Step, limits,
};
use ha_lab_engine::scenario::{Cards, Problem, StagePart, Target, Text};
use ha_lab_engine::snapshot::{Snapshot, ViewState};
use ha_lab_sim::SimTime;
use ha_lab_text::{Lang, lesson_warnings};

use crate::export::file_name;
use crate::forms::number_input::NumberInput;

/// A lesson being edited.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Draft {
    /// The lesson so far.
    pub lesson: Lesson,
    /// The step that is expanded for editing.
    pub open: Option<usize>,
    /// The only language of the lesson, or `None` for both. Texts in a hidden language stay in the draft.
    pub language: Option<Lang>,
    /// The Markdown file that it was opened from or saved as last.
    file: Option<files::SavedFile>,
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
    /// A step's question, or what its task asks for.
    Ask(usize),
    /// The text of a choice, by step and choice.
    Choice(usize, usize),
    /// The explanation of a choice, of a prediction question, or of a task.
    Why(usize, usize),
    /// A hint of a challenge, by step and hint.
    Hint(usize, usize),
    /// The solution of a step's challenge.
    Solution(usize),
    /// The goal of a step's task, in words.
    Goal(usize),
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
    /// Sets the step's time, from typed text.
    At(usize, String),
    /// Changes the step's challenge.
    Challenge(usize, ChallengeEdit),
    /// Sets the only language, or with `None`, shows both.
    Language(Option<Lang>),
    /// Reads the `*` and `$` of an older lesson as markup.
    UseFullMarkup,
}

/// A change to what a step shows.
#[derive(Clone, Debug, PartialEq, Eq)]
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
    /// Leaves these machines out of the picture, or brings them back if all are left out.
    ToggleMachines(Vec<Target>),
    /// Leaves a part out of the picture, or brings it back.
    TogglePart(StagePart),
    /// Sets the kind of cards.
    Cards(Cards),
    /// Marks the event with this time and this line in the English log, or none.
    Mark(Option<(SimTime, String)>),
    /// Sets whether the run plays before a multiple-choice question is marked.
    PlaysOn(bool),
}

/// Returns the minimum number of empty choices.
fn blank() -> Vec<Choice> {
    vec![Choice::default(); limits::CHOICES.0]
}

/// Adds items to a list, or removes them if it has them all.
fn toggle<T: Copy + PartialEq>(list: &mut Vec<T>, items: &[T]) {
    let has_all = items.iter().all(|item| list.contains(item));
    list.retain(|own| !items.contains(own));
    list.extend(items.iter().filter(|_| !has_all));
}

fn in_language(text: &mut Text, lang: Lang) -> &mut String {
    if lang == Lang::En { &mut text.en } else { &mut text.zh }
}

/// Moves a step to another time of its run.
fn set_time(step: &mut Step, to: SimTime) {
    let from = std::mem::replace(&mut step.snapshot.session.now, to);
    if from == to {
        return;
    }
    if let Some(forecast) = step.question.as_mut().and_then(|question| question.forecast.as_mut()) {
        forecast.until = to.after(forecast.until.since(from));
    }
    // These are about the former time.
    step.snapshot.drop_position();
    step.claim.take_if(|claim| claim.until.is_none_or(|until| until < to));
    step.answered_at = if step.answered_at == Some(from) { Some(to) } else { step.answered_at.filter(|at| *at > to) };
}

impl Field {
    /// Returns the maximum length in characters.
    pub fn longest(self) -> usize {
        match self {
            Self::Title | Self::Goal(_) => limits::TITLE,
            Self::About | Self::Text(_) | Self::Notes(_) | Self::Solution(_) => limits::TEXT,
            Self::Ask(_) | Self::Choice(..) | Self::Why(..) | Self::Hint(..) => limits::QUESTION,
        }
    }
}

impl Draft {
    /// Starts editing an existing lesson. If all its texts are in one language, the other is hidden.
    pub fn of(lesson: Lesson) -> Self {
        let mut draft = Self { lesson, ..Self::default() };
        let used = draft.used_languages();
        Self { language: (used.len() == 1).then(|| used[0]), ..draft }
    }

    /// Returns the languages in which the draft has a text.
    pub fn used_languages(&mut self) -> Vec<Lang> {
        let has = |lang: &Lang| self.lesson.texts_mut().into_iter().any(|text| !in_language(text, *lang).is_empty());
        Lang::ALL.into_iter().filter(has).collect()
    }

    /// Returns the lesson as it is played, saved and sent: without a hidden language's texts and unused pictures.
    pub fn finished(&self) -> Lesson {
        let mut lesson = self.lesson.clone();
        if let Some(only) = self.language {
            for text in lesson.texts_mut() {
                in_language(text, only.other()).clear();
            }
        }
        lesson.drop_unused_pictures();
        lesson
    }

    /// Adds a snapshot as a step after the expanded one, or at the end. Returns false if the lesson is full.
    ///
    /// The snapshot's display settings are dropped, so that a lesson never changes the reader's language.
    pub fn add(&mut self, snapshot: Snapshot) -> bool {
        let mut session = snapshot.session;
        session.undone.clear();
        // The new step draws what the stage showed.
        let before = self.open.and_then(|open| self.lesson.steps.get(open));
        let before = before.filter(|before| before.snapshot.session.scenario == session.scenario);
        let drawing = before.map_or_default(|before| before.drawing.clone());
        let snapshot = Snapshot { session, hash: None, shown: ViewState::default() };
        self.insert(Step { drawing, auto_panels: false, ..Step::of(snapshot) })
    }

    /// Like [`Self::add`], for any step.
    pub fn insert(&mut self, step: Step) -> bool {
        if self.lesson.steps.len() >= limits::STEPS {
            return false;
        }
        let index = self.open.map_or(self.lesson.steps.len(), |open| (open + 1).min(self.lesson.steps.len()));
        self.lesson.steps.insert(index, step);
        self.lesson.align_text_steps();
        (self.open, self.typed_model) = (Some(index), None);
        true
    }

    /// Returns a field's text.
    pub fn text(&self, field: Field) -> Option<&Text> {
        let step = |step: usize| self.lesson.steps.get(step);
        let question = |step_index: usize| step(step_index)?.question.as_ref();
        let task = |step_index: usize| step(step_index)?.task.as_ref();
        match field {
            Field::Ask(step_index) if question(step_index).is_none() => Some(&task(step_index)?.ask),
            Field::Why(step_index, _) if question(step_index).is_none() => Some(&task(step_index)?.why),
            Field::Goal(step_index) => Some(&task(step_index)?.label),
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
        if let Field::Ask(step_index) | Field::Why(step_index, _) = field
            && self.question(step_index).is_none()
        {
            let task = self.lesson.steps.get_mut(step_index)?.task.as_mut()?;
            return Some(if matches!(field, Field::Ask(_)) { &mut task.ask } else { &mut task.why });
        }
        match field {
            Field::Goal(step_index) => Some(&mut self.lesson.steps.get_mut(step_index)?.task.as_mut()?.label),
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
                    *in_language(text, lang) = typed;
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
                    step.question = (step.question.is_none() && step.task.is_none()).then(new);
                    step.answered_at = None;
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
                self.lesson.steps.get_mut(step_index).into_iter().for_each(|step| step.answered_at = None);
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
                let now = self.lesson.steps.get(step_index).map_or(SimTime::ZERO, |step| step.snapshot.session.now);
                let forecast = self.question(step_index).and_then(|question| question.forecast.as_mut());
                if let (Some(forecast), Some(us)) = (forecast, NumberInput::WAIT.read(&typed)) {
                    forecast.until = now.after(us);
                }
            }
            Edit::Declare(step_index, declaration) => self.declare(step_index, declaration),
            Edit::At(step_index, typed) => self.set_time(step_index, &typed),
            Edit::Challenge(step_index, edit) if step_index < steps => {
                challenge::apply(&mut self.lesson.steps[step_index], edit);
            }
            Edit::UseFullMarkup => self.lesson.has_literal_marks = false,
            Edit::Language(language) => self.language = language,
            Edit::Drop(_) | Edit::Challenge(..) => {}
        }
        self.lesson.align_text_steps();
    }

    fn set_time(&mut self, step_index: usize, typed: &str) {
        if let (Some(step), Some(us)) = (self.lesson.steps.get_mut(step_index), NumberInput::LESSON_TIME.read(typed)) {
            set_time(step, SimTime::from_us(us));
        }
    }

    fn declare(&mut self, step_index: usize, declaration: Declaration) {
        let Some(step) = self.lesson.steps.get_mut(step_index) else { return };
        match (declaration, &mut step.challenge) {
            (Declaration::Toggle(panel), _) => {
                let before = step.panels();
                // The sequence figure has only one place.
                let is_sequence = |panel: Panel| matches!(panel, Panel::Sequence | Panel::SequenceAlone);
                let is_replaced = |other: Panel| other != panel && is_sequence(other) && is_sequence(panel);
                let is_shown = |other: &Panel| before.contains(other) != (*other == panel) && !is_replaced(*other);
                step.show = Some(Panel::ALL.iter().copied().filter(is_shown).collect());
                // Otherwise, the logs would be shown whatever the author chooses.
                step.auto_panels &= panel != Panel::Writes;
                if panel == Panel::Calculator && before.contains(&panel) {
                    (step.calculator, self.typed_model) = (None, None);
                }
            }
            (Declaration::ToggleMachines(machines), _) => {
                toggle(&mut step.drawing.hide, &machines);
                step.drawing.hide.sort_unstable();
                step.subject.retain(|subject| !step.drawing.hide.contains(&subject.machine));
            }
            (Declaration::TogglePart(part), _) => toggle(&mut step.drawing.hide_parts, &[part]),
            (Declaration::Cards(cards), _) => step.drawing.cards = cards,
            (Declaration::Mark(event), _) => answer::mark(step, event),
            (Declaration::PlaysOn(plays_on), _) => {
                (step.answered_at, step.marked) = ((!plays_on).then_some(step.snapshot.session.now), Vec::new());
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

    /// Whether a deleted step can be restored.
    pub fn has_dropped(&self) -> bool {
        self.dropped.is_some()
    }

    /// Returns the errors that the lesson parser would report.
    pub fn problems(&self) -> Vec<Problem> {
        Lesson::parse(&self.finished().to_json()).err().map_or_else(Vec::new, |problems| problems.0)
    }

    /// Returns the messages about those of a file's scenarios that the draft uses.
    pub fn warnings(&self, lang: Lang, of_file: &[ScenarioWarnings]) -> Vec<String> {
        let is_used = |found: &&ScenarioWarnings| {
            let is_in = |step: &Step| {
                step.snapshot.session.scenario == found.scenario || step.beside.as_deref() == Some(&found.scenario)
            };
            self.lesson.steps.iter().any(is_in)
        };
        of_file.iter().filter(is_used).flat_map(|found| lesson_warnings(lang, found)).collect()
    }

    /// Returns the file name to save the lesson under.
    pub fn file_name(&self) -> String {
        file_name::of_lesson(&self.finished(), Edition::Teacher)
    }
}

#[cfg(test)]
mod tests;
