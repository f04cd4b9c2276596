//! The form in which the browser stores a draft, which may be incomplete.

use ha_lab_engine::lesson::{Assertion, Bounds, Choice, Condition, Forecast, ForecastKind, Lesson, Metric, Question};
use ha_lab_engine::scenario::{Text, read_back};
use ha_lab_sim::SimTime;
use ha_lab_text::Lang;
use serde::{Deserialize, Serialize};

use super::Draft;
use super::files::SavedFile;
use crate::forms::pasted;

/// The stored form of a question, which may be incomplete.
#[derive(Serialize, Deserialize)]
struct StoredQuestion {
    ask: Text,
    choices: Vec<(Text, bool, Text)>,
    /// The prediction's subject, end time and explanation.
    #[serde(default)]
    forecast: Option<(ForecastKind, u64, Text)>,
    /// The time at which a multiple-choice question stops.
    #[serde(default)]
    answered_at_us: Option<u64>,
}

/// The stored form of a draft. Questions and goals are stored separately, because the lesson parser rejects incomplete ones.
#[derive(Serialize, Deserialize)]
struct StoredDraft {
    lesson: String,
    questions: Vec<Option<StoredQuestion>>,
    /// The end time and the conditions of each challenge's goal, in the order of the steps.
    #[serde(default)]
    goals: Vec<(Option<u64>, Vec<Condition>)>,
    /// The indexes of the steps whose task has no goal yet.
    #[serde(default)]
    tasks_without_goal: Vec<usize>,
    /// The tag of the only language.
    #[serde(default)]
    language: Option<String>,
    /// Whether the secrets in pasted text have been masked. Earlier releases stored every text as it was.
    #[serde(default)]
    is_masked: bool,
    /// Whether the texts use the markup of version 5. The lesson alone doesn't say, because it lacks the questions.
    #[serde(default)]
    has_full_markup: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    file: Option<SavedFile>,
}

impl Draft {
    /// Serializes the draft for browser storage.
    pub fn to_text(&self) -> String {
        let mut lesson = self.lesson.clone();
        let questions = lesson.steps.iter_mut().map(|step| {
            let Question { ask, choices, forecast } = step.question.take()?;
            let choices = choices.into_iter().map(|Choice { text, right, why }| (text, right, why)).collect();
            let forecast = forecast.map(|Forecast { of: kind, until, why }| (kind, until.us(), why));
            Some(StoredQuestion { ask, choices, forecast, answered_at_us: step.answered_at.take().map(SimTime::us) })
        });
        let questions = questions.collect();
        let valid = Assertion { until: None, facts: vec![Condition::Within(Metric::Outages, Bounds::exactly(0))] };
        let mut tasks_without_goal = Vec::new();
        for (index, step) in lesson.steps.iter_mut().enumerate() {
            if let Some(task) = step.task.as_mut().filter(|task| task.goal.facts.is_empty()) {
                task.goal = valid.clone();
                tasks_without_goal.push(index);
            }
        }
        let goals = lesson.steps.iter_mut().flat_map(|step| &mut step.challenge).map(|challenge| {
            let Assertion { until, facts } = std::mem::replace(&mut challenge.goal, valid.clone());
            (until.map(SimTime::us), facts)
        });
        let (goals, language) = (goals.collect(), self.language.map(|lang| lang.tag().to_owned()));
        serde_json::to_string(&StoredDraft {
            lesson: lesson.to_json(),
            questions,
            goals,
            tasks_without_goal,
            language,
            is_masked: true,
            has_full_markup: !lesson.has_literal_marks,
            file: self.file.clone(),
        })
        .expect("texts can be written")
    }

    /// Parses a stored draft. Returns `None` if it is invalid. The secrets in a draft of an earlier release are masked.
    pub fn from_text(text: &str) -> Option<Self> {
        let stored: StoredDraft = read_back(text).ok()?;
        let is_masked = stored.is_masked;
        let mut draft = Self::from_stored(stored)?;
        if !is_masked {
            draft.mask_secrets();
        }
        Some(draft)
    }

    /// Returns what replaces a stored draft, if an earlier release has stored it with secrets.
    pub fn purged(text: &str) -> Option<String> {
        let mut draft = Self::from_stored(read_back(text).ok().filter(|stored: &StoredDraft| !stored.is_masked)?)?;
        draft.mask_secrets().then(|| draft.to_text())
    }

    /// Masks the secrets in the texts of the lesson and of its scenarios. Returns whether there were any.
    fn mask_secrets(&mut self) -> bool {
        let mut has_secrets = false;
        let mut mask = |text: &mut Text| {
            let masked = Text { en: pasted::masked_except_prose(&text.en), zh: pasted::masked_except_prose(&text.zh) };
            has_secrets |= masked != *text;
            *text = masked;
        };
        self.lesson.texts_mut().into_iter().for_each(&mut mask);
        for step in &mut self.lesson.steps {
            for scenario in step.beside.as_deref_mut().into_iter().chain([&mut step.snapshot.session.scenario]) {
                mask(&mut scenario.title);
                mask(&mut scenario.story);
            }
        }
        has_secrets
    }

    fn from_stored(
        StoredDraft { lesson, questions, goals, tasks_without_goal, language, has_full_markup, mut file, .. }: StoredDraft,
    ) -> Option<Self> {
        let mut lesson = Lesson::parse(&lesson).ok()?;
        for (step, question) in lesson.steps.iter_mut().zip(questions) {
            step.answered_at = question.as_ref().and_then(|stored| stored.answered_at_us).map(SimTime::from_us);
            step.question = question.map(|StoredQuestion { ask, choices, forecast, .. }| {
                let choices = choices.into_iter().map(|(text, right, why)| Choice { text, right, why }).collect();
                let forecast = forecast.map(|(kind, us, why)| Forecast { of: kind, until: SimTime::from_us(us), why });
                Question { ask, choices, forecast }
            });
        }
        for index in tasks_without_goal {
            lesson.steps.get_mut(index)?.task.as_mut()?.goal = Assertion::default();
        }
        lesson.has_literal_marks = !has_full_markup && lesson.has_marks();
        for (challenge, (until_us, facts)) in lesson.steps.iter_mut().flat_map(|step| &mut step.challenge).zip(goals) {
            challenge.goal = Assertion { until: until_us.map(SimTime::from_us), facts };
        }
        if let Some(file) = &mut file {
            file.upgrade(&lesson);
        }
        Some(Self { lesson, language: language.as_deref().map(Lang::from_tag), file, ..Self::default() })
    }
}
