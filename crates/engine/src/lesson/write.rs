//! Serializes a lesson, writing each snapshot in its shortest readable form and omitting defaults.

use ha_lab_sim::SimTime;
use ha_lab_systems::sort;
use serde::Serialize;
use serde_json::{Map, Value, json};

use super::assertion::{Assertion, Condition, Master, Metric, MetricUnit, master_field};
use super::{
    Challenge, Importance, Lesson, LessonTask, MarkedEvent, Question, Step, StepFigure, Subject, Turn, TurnOption,
    VERSION, Variant, limits,
};
use crate::scenario::{
    Cards, Scenario, StagePart, Target, Text, parse, presets, time_text, to_text, to_value, without_defaults,
};
use crate::snapshot::{Snapshot, ViewState};

/// A lesson with its fields in reading order.
#[derive(Serialize)]
pub(super) struct Document<'a> {
    pub lesson: u64,
    #[serde(skip_serializing_if = "Option::is_none")]
    answers: Option<bool>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub literal_marks: Option<bool>,
    #[serde(skip_serializing_if = "is_empty")]
    title: &'a Text,
    #[serde(skip_serializing_if = "is_empty")]
    notes: &'a Text,
    pub steps: Vec<StepEntry<'a>>,
    #[serde(skip_serializing_if = "Map::is_empty")]
    pictures: Map<String, Value>,
}

#[derive(Serialize)]
pub(super) struct StepEntry<'a> {
    #[serde(skip_serializing_if = "Option::is_none")]
    stage: Option<bool>,
    #[serde(skip_serializing_if = "Value::is_null")]
    #[serde(rename = "moment")]
    pub snapshot: Value,
    #[serde(skip_serializing_if = "Value::is_null")]
    pub beside: Value,
    #[serde(skip_serializing_if = "Option::is_none")]
    show: Option<Vec<&'static str>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub auto_panels: Option<bool>,
    #[serde(skip_serializing_if = "Option::is_none")]
    select: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    calculator: Option<&'a Value>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    subject: Vec<Value>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    mark: Vec<Value>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    hide: Vec<String>,
    #[serde(skip_serializing_if = "<[_]>::is_empty")]
    hide_parts: &'a [StagePart],
    #[serde(skip_serializing_if = "Cards::is_full")]
    cards: Cards,
    #[serde(skip_serializing_if = "Option::is_none")]
    figure: Option<Value>,
    #[serde(skip_serializing_if = "Option::is_none")]
    importance: Option<&'static str>,
    #[serde(skip_serializing_if = "is_empty")]
    text: &'a Text,
    #[serde(skip_serializing_if = "is_empty")]
    notes: &'a Text,
    #[serde(skip_serializing_if = "Option::is_none")]
    question: Option<QuestionEntry<'a>>,
    #[serde(skip_serializing_if = "Value::is_null")]
    claim: Value,
    #[serde(skip_serializing_if = "Value::is_null")]
    challenge: Value,
    #[serde(skip_serializing_if = "Value::is_null")]
    pub turn: Value,
    #[serde(skip_serializing_if = "Value::is_null")]
    task: Value,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    checks: Vec<Value>,
}

#[derive(Serialize)]
struct QuestionEntry<'a> {
    ask: &'a Text,
    #[serde(skip_serializing_if = "Option::is_none")]
    choices: Option<Vec<ChoiceEntry<'a>>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    forecast: Option<&'static str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    until: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    why: Option<&'a Text>,
}

#[derive(Serialize)]
struct ChoiceEntry<'a> {
    text: &'a Text,
    right: bool,
    #[serde(skip_serializing_if = "is_empty")]
    why: &'a Text,
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde passes a reference")]
fn is_empty(text: &&Text) -> bool {
    text.en.is_empty() && text.zh.is_empty()
}

impl<'a> Document<'a> {
    pub fn of(lesson: &'a Lesson) -> Self {
        let previous =
            |index: usize| lesson.steps[..index].iter().rfind(|step| !step.is_text_only).map(|step| &step.snapshot);
        Self {
            lesson: VERSION,
            answers: lesson.without_answers.then_some(false),
            literal_marks: lesson.has_literal_marks.then_some(true),
            title: &lesson.title,
            notes: &lesson.notes,
            steps: lesson.steps.iter().enumerate().map(|(index, step)| entry(step, previous(index))).collect(),
            pictures: sort::into_tree(lesson.pictures.iter().map(|(name, url)| (name.to_owned(), Value::from(url)))),
        }
    }

    pub fn to_json(&self) -> String {
        to_text(self) + "\n"
    }

    /// Returns the 64-bit FNV-1a hash of its JSON.
    pub fn hash(&self) -> u64 {
        self.to_json()
            .bytes()
            .fold(0xcbf2_9ce4_8422_2325, |hash, byte| (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3))
    }
}

fn entry<'a>(step: &'a Step, previous: Option<&Snapshot>) -> StepEntry<'a> {
    let name =
        |wanted: Target| step.machines().into_iter().find_map(|(target, name)| (target == wanted).then_some(name));
    let subject = |Subject { machine, shows }: &Subject| {
        name(*machine).map(|name| if shows.is_empty() { name.into() } else { json!({ name: shows }) })
    };
    let figure = |figure: &StepFigure| match figure {
        StepFigure::Majorities(voters) => json!({ "majorities": voters.iter().copied().map(name).collect::<Vec<_>>() }),
        StepFigure::Downtime(bars) => {
            let bars = bars.iter().map(|(label, model)| json!({ "label": label, "model": model.0 }));
            json!({ "downtime": bars.collect::<Vec<_>>() })
        }
        StepFigure::Uptime => json!({ "uptime": true }),
    };
    let mark = |MarkedEvent { phrase, label }: &MarkedEvent| {
        if is_empty(&label) { phrase.as_str().into() } else { json!({ "event": phrase, "label": label }) }
    };
    let scenario = &step.snapshot.session.scenario;
    StepEntry {
        hide: step.drawing.hide.iter().copied().filter_map(name).collect(),
        hide_parts: &step.drawing.hide_parts,
        cards: step.drawing.cards,
        figure: step.figure.as_ref().map(figure),
        stage: step.is_text_only.then_some(false),
        snapshot: if step.is_text_only { Value::Null } else { snapshot(&step.snapshot, previous) },
        beside: step.beside.as_deref().map_or(Value::Null, |beside| without_defaults(beside, |_| false)),
        show: step.show.as_ref().map(|panels| panels.iter().map(|panel| panel.name()).collect()),
        auto_panels: (step.auto_panels && !step.is_text_only).then_some(true),
        checks: step.text_checks.iter().map(|check| json!({ check.kind.name(): check.content })).collect(),
        select: step.select.and_then(name),
        subject: step.subject.iter().filter_map(subject).collect(),
        mark: step.marked.iter().map(mark).collect(),
        importance: (step.importance != Importance::Core).then(|| step.importance.name()),
        turn: step.turn.as_ref().map_or(Value::Null, |own| turn(own, &step.snapshot)),
        task: step.task.as_ref().map_or(Value::Null, |own| task(own, scenario)),
        calculator: step.calculator.as_ref().map(|model| &model.0),
        text: &step.text,
        notes: &step.notes,
        question: step.question.as_ref().map(|own| question(own, step.answered_at)),
        claim: step.claim.as_ref().map_or(Value::Null, |claim| assertion(claim, scenario)),
        challenge: step.challenge.as_ref().map_or(Value::Null, |task| challenge(task, &step.text, scenario)),
    }
}

fn turn(turn: &Turn, step: &Snapshot) -> Value {
    let choice = |TurnOption { choice, snapshot: changed }: &TurnOption| {
        let mut entry = to_value(&ChoiceEntry { text: &choice.text, right: choice.right, why: &choice.why });
        if changed != step {
            entry["moment"] = snapshot(changed, Some(step));
        }
        entry
    };
    let choices: Vec<Value> = turn.options.iter().map(choice).collect();
    json!({ "ask": turn.ask, "goal": assertion(&turn.goal, &step.session.scenario), "choices": choices })
}

fn task(task: &LessonTask, scenario: &Scenario) -> Value {
    let solution: Vec<String> =
        task.solution.iter().map(|event| format!("{}: {}", time_text(event.after_us), event.line)).collect();
    let (goal, within) = (assertion(&task.goal, scenario), time_text(task.within_us));
    let mut entry = json!({
        "ask": task.ask, "goal": goal, "actions": task.actions, "within": within, "solution": solution, "why": task.why
    });
    if !is_empty(&&task.label) {
        entry["label"] = to_value(&task.label);
    }
    entry
}

fn challenge(challenge: &Challenge, text: &Text, scenario: &Scenario) -> Value {
    let mut fields = Map::new();
    fields.insert("goal".to_owned(), assertion(&challenge.goal, scenario));
    if let Some(machines) = challenge.machines {
        fields.insert("machines".to_owned(), machines.into());
    }
    fields.insert("free".to_owned(), challenge.free.clone().into());
    if !challenge.hints.is_empty() {
        fields.insert("hints".to_owned(), to_value(&challenge.hints));
    }
    if !is_empty(&&challenge.solution) {
        fields.insert("solution".to_owned(), to_value(&challenge.solution));
    }
    if !challenge.solved_by.is_empty() {
        fields.insert("solved_by".to_owned(), challenge.solved_by.0.clone().into());
    }
    if !challenge.variants.is_empty() {
        let texts: Vec<&Text> = challenge.hints.iter().chain([text, &challenge.solution]).collect();
        fields.insert(
            "variants".to_owned(),
            challenge.variants.iter().map(|each| variant(each, &texts, scenario)).collect(),
        );
    }
    Value::Object(fields)
}

fn variant(variant: &Variant, texts: &[&Text], scenario: &Scenario) -> Value {
    let replace =
        variant.used_in(texts).map(|(phrase, replacement)| (phrase.clone(), Value::from(replacement.as_str())));
    let mut fields = Map::new();
    let solved_by = variant.solved_by.0.clone();
    for (name, changes) in
        [("set", variant.set.clone()), ("replace", sort::into_tree(replace)), ("solved_by", solved_by)]
    {
        if !changes.is_empty() {
            fields.insert(name.to_owned(), Value::Object(changes));
        }
    }
    if let Some(goal) = &variant.goal {
        fields.insert("goal".to_owned(), assertion(goal, scenario));
    }
    Value::Object(fields)
}

fn question(question: &Question, answered_at: Option<SimTime>) -> QuestionEntry<'_> {
    let answers = question.choices.iter();
    let choices =
        answers.map(|choice| ChoiceEntry { text: &choice.text, right: choice.right, why: &choice.why }).collect();
    let forecast = question.forecast.as_ref();
    QuestionEntry {
        ask: &question.ask,
        choices: forecast.is_none().then_some(choices),
        forecast: forecast.map(|forecast| forecast.of.name()),
        until: forecast.map(|forecast| forecast.until).or(answered_at).map(|until| time_text(until.us())),
        why: forecast.map(|forecast| &forecast.why).filter(|why| !is_empty(why)),
    }
}

/// Omits a snapshot that equals the previous one, and writes a later snapshot of the same run as just a time.
fn snapshot(snapshot: &Snapshot, previous: Option<&Snapshot>) -> Value {
    if previous == Some(snapshot) {
        return Value::Null;
    }
    let Snapshot { session, hash, shown: view_state } = snapshot;
    // The short form can't be read back if the time exceeds the limit.
    let is_late = session.now.us() > limits::HOURS * 3_600_000_000;
    let mut fields = Map::new();
    fields.insert("at".to_owned(), time_text(session.now.us()).into());
    if hash.is_none()
        && !is_late
        && let Some(previous) = previous
    {
        let mut later = previous.clone();
        (later.session.now, later.hash) = (session.now, None);
        if later == *snapshot {
            return Value::Object(fields);
        }
    }
    let is_plain = hash.is_none()
        && *view_state == ViewState::default()
        && session.actions.is_empty()
        && session.undone.is_empty();
    // Filter by title first, since parsing every built-in scenario for each step would dominate the run time.
    let title = &session.scenario.title.en;
    let mut built_in = presets().iter().filter(|preset| is_plain && preset.json.contains(title.as_str()));
    if let Some(built_in) =
        built_in.find(|preset| parse(preset.json).is_ok_and(|built_in| built_in == session.scenario))
    {
        fields.insert("scenario".to_owned(), built_in.name.into());
        if session.seed != session.scenario.seed {
            fields.insert("seed".to_owned(), session.seed.into());
        }
        return Value::Object(fields);
    }
    serde_json::from_str(&snapshot.to_text()).expect("a snapshot serializes to valid JSON")
}

fn assertion(assertion: &Assertion, scenario: &Scenario) -> Value {
    let mut fields = Map::new();
    if let Some(until) = assertion.until {
        fields.insert("until".to_owned(), time_text(until.us()).into());
    }
    for condition in &assertion.facts {
        match *condition {
            Condition::Master(master) => {
                let name = match master {
                    Master::Nobody => "nobody".to_owned(),
                    Master::Node(index) => scenario.node_name(index),
                };
                fields.insert(master_field(scenario).to_owned(), name.into())
            }
            Condition::Within(metric, bounds)
                if metric.measure() == MetricUnit::Count && bounds.least == bounds.most =>
            {
                fields.insert(metric.name().to_owned(), bounds.least.into())
            }
            Condition::Within(metric, bounds) => {
                let ends = [("at_least", bounds.least), ("at_most", bounds.most)];
                let ends = ends.into_iter().filter_map(|(name, end)| Some((name.to_owned(), amount(metric, end?))));
                fields.insert(metric.name().to_owned(), Value::Object(sort::into_tree(ends)))
            }
        };
    }
    Value::Object(fields)
}

fn amount(metric: Metric, amount: u64) -> Value {
    match metric.measure() {
        MetricUnit::Count => amount.into(),
        MetricUnit::Time => time_text(amount).into(),
        MetricUnit::Share => {
            let percent = format!("{}.{:04}", amount / 10_000, amount % 10_000);
            format!("{}%", percent.trim_end_matches('0').trim_end_matches('.')).into()
        }
    }
}
