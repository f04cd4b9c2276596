//! Parses a lesson and reports all errors in one pass.

mod drawing;
mod guidance;
mod marked;
mod pictures;
mod task;
mod text_step;

use ha_lab_sim::SimTime;
use ha_lab_systems::ha::shape::Masters;
use ha_lab_typed::json::quote;
use ha_lab_typed::{Path, Problem, Quantity, read};
use serde_json::Value;

use super::assertion::{Assertion, Bounds, Condition, Master, Metric, MetricUnit, fields, master_field};
use super::{
    CalculatorModel, Challenge, Choice, Forecast, ForecastKind, Lesson, Panel, Question, SolvingSettings, Step,
    TextCheck, TextCheckKind, VERSION, Variant, limits, machines,
};
use crate::player::Session;
use crate::scenario::{
    self, Actual, Advice, Expected, MAX_PROBLEMS, MAX_SAFE_INTEGER, Mismatch, Problems, Rule, Scenario, Target, Text,
    field_path_in, parse, parse_object, preset, presets,
};
use crate::snapshot::{Snapshot, ViewState};

pub(super) fn lesson(text: &str) -> Result<Lesson, Problems> {
    document(&parse_object(text, limits::DOCUMENT_BYTES)?)
}

/// Reads a lesson from parsed JSON.
pub(super) fn document(document: &Value) -> Result<Lesson, Problems> {
    let expected = match document["lesson"].as_u64() {
        Some(1..=VERSION) => None,
        Some(newer) if newer > VERSION => Some(Expected::Advice(Advice::Newer { reads: VERSION })),
        _ => Some(Expected::Version(VERSION as u32)),
    };
    if let Some(expected) = expected {
        return Err(Mismatch::at(Path::of("lesson"), Actual::field(document.get("lesson")), expected).into());
    }
    let mut reader = Reader {
        version: document["lesson"].as_u64().unwrap_or(VERSION),
        without_answers: false,
        problems: Vec::new(),
    };
    let root = Node { path: Path::default(), value: document };
    reader.object(&root, &["lesson", "title", "notes", "steps", "answers", "literal_marks", "pictures"]);
    reader.without_answers = reader.flag_since(3, &root, "answers") == Some(false);
    let may_have_literal_marks = reader.flag_since(9, &root, "literal_marks").unwrap_or(reader.version < 5);
    let pictures = reader.pictures(&root);
    let title = reader.text(&root, "title", limits::TITLE);
    let notes = reader.text(&root, "notes", limits::TEXT);
    let mut steps = Vec::new();
    let mut previous = Previous::Nothing;
    for field in reader.items(&root, "steps", limits::STEPS) {
        if reader.is_text_only(&field) {
            steps.push(reader.text_step(&field));
            continue;
        }
        let (step, snapshot) = reader.step(&field, &previous);
        steps.extend(step);
        previous = snapshot.map_or(Previous::Invalid, |snapshot| Previous::Snapshot(Box::new(snapshot)));
    }
    if reader.problems.is_empty() {
        reader.default_forecast_times(&mut steps);
    }
    Problems::check(reader.problems)?;
    let without_answers = reader.without_answers;
    let mut lesson = Lesson { title, notes, steps, without_answers, has_literal_marks: false, pictures };
    lesson.has_literal_marks = may_have_literal_marks && lesson.has_marks();
    lesson.align_text_steps();
    Ok(lesson)
}

/// A value and its path.
struct Node<'a> {
    path: Path,
    value: &'a Value,
}

impl<'a> Node<'a> {
    /// Returns a field, or `None` if it is missing or `null`.
    fn field(&self, name: &str) -> Option<Self> {
        let value: &'a Value = self.value.get(name).filter(|value| !value.is_null())?;
        Some(Self { path: self.path.key(name), value })
    }
}

/// The previous step's snapshot.
enum Previous {
    /// There is no previous step.
    Nothing,
    /// The snapshot was invalid, which has already been reported.
    Invalid,
    Snapshot(Box<Snapshot>),
}

struct Reader {
    version: u64,
    without_answers: bool,
    problems: Vec<Problem<Mismatch>>,
}

impl Reader {
    fn report(&mut self, problem: Problem<Mismatch>) {
        if self.problems.len() < MAX_PROBLEMS {
            self.problems.push(problem);
        }
    }

    fn reject(&mut self, node: &Node, expected: Expected) {
        self.report(Mismatch::at(node.path.clone(), Actual::json(node.value), expected));
    }

    fn advise(&mut self, node: &Node, advice: Advice) {
        self.reject(node, Expected::Advice(advice));
    }

    fn missing(&mut self, node: &Node, field: &str) {
        self.report(Mismatch::at(node.path.key(field), Actual::Missing, Expected::Present));
    }

    /// Reports the errors of a nested document.
    fn report_nested(&mut self, node: &Node, problems: Problems) {
        for problem in problems.0 {
            let path = if problem.path.is_empty() { node.path.clone() } else { node.path.key(&problem.path) };
            self.report(Mismatch::at(path, problem.actual, problem.expected));
        }
    }

    // ---- objects, lists, texts and times -------------------------------------------------------------

    /// Whether the value is an object. Also reports unknown fields.
    fn object(&mut self, node: &Node, known: &[&str]) -> bool {
        let Some(fields) = node.value.as_object() else {
            self.reject(node, Expected::Object);
            return false;
        };
        for (name, value) in fields.iter().filter(|(name, _)| !known.contains(&name.as_str())) {
            let known = known.iter().map(|name| (*name).to_owned()).collect();
            self.reject(&Node { path: node.path.key(name), value }, Expected::Fields(known));
        }
        true
    }

    fn items<'a>(&mut self, node: &Node<'a>, field: &str, max: usize) -> Vec<Node<'a>> {
        let Some(list) = node.field(field) else {
            self.missing(node, field);
            return Vec::new();
        };
        let Some(items) = list.value.as_array() else {
            self.reject(&list, Expected::List(None));
            return Vec::new();
        };
        if items.len() > max {
            self.reject(&list, Expected::List(Some(max)));
        }
        let item = |(index, value)| Node { path: list.path.index(index), value };
        items.iter().take(max).enumerate().map(item).collect()
    }

    /// Reads a bilingual text, in which either language may be missing.
    fn text(&mut self, node: &Node, field: &str, max: usize) -> Text {
        node.field(field).map_or_default(|translations| self.translations(&translations, max))
    }

    fn translations(&mut self, translations: &Node, max: usize) -> Text {
        if !self.object(translations, &["en", "zh"]) {
            return Text::default();
        }
        let mut read_language = |lang: &str| {
            let Some(text) = translations.field(lang) else { return String::new() };
            let Some(string) = text.value.as_str() else {
                self.reject(&text, Expected::Text);
                return String::new();
            };
            if string.chars().count() > max {
                self.reject(&text, Expected::Characters(max));
            }
            string.to_owned()
        };
        Text { en: read_language("en"), zh: read_language("zh") }
    }

    /// Reads a required bilingual text.
    fn required_text(&mut self, node: &Node, field: &str, max: usize) -> Text {
        if node.field(field).is_none() {
            self.missing(node, field);
        }
        self.text(node, field, max)
    }

    /// Returns a field that needs this version, and reports it in a lesson of an earlier one.
    fn field_since<'a>(&mut self, version: u64, node: &Node<'a>, name: &str) -> Option<Node<'a>> {
        let field = node.field(name)?;
        if self.version < version {
            self.advise(&field, Advice::LessonVersion { version });
        }
        Some(field)
    }

    fn flag_since(&mut self, version: u64, node: &Node, name: &str) -> Option<bool> {
        let field = self.field_since(version, node, name)?;
        if !field.value.is_boolean() {
            self.reject(&field, Expected::Bool);
        }
        field.value.as_bool()
    }

    fn time(&mut self, node: &Node) -> Option<u64> {
        let time = node.value.as_str().and_then(|text| read(text, Quantity::Duration).ok()?.whole());
        let longest = i128::from(limits::HOURS) * 3_600_000_000;
        let time = time.filter(|us| (0..=longest).contains(us));
        if time.is_none() {
            self.advise(node, Advice::Time { hours: limits::HOURS });
        }
        time.map(|us| us as u64)
    }

    /// Reads a time after a snapshot's.
    fn later_time(&mut self, node: &Node, snapshot: Option<&Snapshot>) -> Option<SimTime> {
        let time = SimTime::from_us(self.time(node)?);
        if let Some(now) = snapshot.map(|snapshot| snapshot.session.now).filter(|now| time <= *now) {
            self.advise(node, Advice::Later { at_us: now.us() });
        }
        Some(time)
    }

    // ---- steps ---------------------------------------------------------------------------------------

    /// Returns the step if it could be read, and its snapshot for the next step.
    fn step(&mut self, node: &Node, previous: &Previous) -> (Option<Step>, Option<Snapshot>) {
        let known = [
            "moment",
            "text",
            "notes",
            "question",
            "claim",
            "challenge",
            "beside",
            "show",
            "select",
            "calculator",
            "subject",
            "importance",
            "turn",
            "stage",
            "task",
            "hide",
            "hide_parts",
            "cards",
            "figure",
            "mark",
            "auto_panels",
            "checks",
        ];
        if !self.object(node, &known) {
            return (None, None);
        }
        let snapshot = self.snapshot(node, previous);
        let text = self.text(node, "text", limits::TEXT);
        let notes = self.text(node, "notes", limits::TEXT);
        let question = node.field("question").and_then(|question| self.question(&question, snapshot.as_ref()));
        let assertion = node.field("claim").and_then(|assertion| self.assertion(&assertion, snapshot.as_ref()));
        let challenge = node.field("challenge").and_then(|challenge| self.challenge(&challenge, snapshot.as_ref()));
        let compared = node.field("beside").and_then(|compared| self.scenario(&compared)).map(Box::new);
        if let Some((field, snapshot)) = node.field("beside").zip(snapshot.as_ref()) {
            self.require_service(&field, snapshot);
        }
        let show = self.field_since(2, node, "show").map(|_| self.panels(node));
        let select = self.field_since(2, node, "select").and_then(|name| self.machine(&name, snapshot.as_ref()?));
        let calculator = self.field_since(2, node, "calculator").and_then(|model| {
            CalculatorModel::read(model.value).map_err(|expected| self.reject(&model, expected)).ok()
        });
        let subject = self.field_since(4, node, "subject").and_then(|_| Some(self.subject(node, snapshot.as_ref()?)));
        let importance = self.field_since(4, node, "importance").map(|field| self.importance(&field));
        let turn = self.field_since(4, node, "turn").and_then(|turn| self.turn(&turn, snapshot.as_ref()?));
        let task = self.field_since(5, node, "task").and_then(|task| {
            // Each of these takes control of the run.
            if question.is_some() || turn.is_some() || challenge.is_some() {
                self.advise(&task, Advice::TaskAlone);
            }
            self.task(&task, snapshot.as_ref()?)
        });
        let drawing = snapshot.as_ref().map_or_default(|snapshot| self.drawing(node, snapshot));
        let figure = self.field_since(6, node, "figure").and_then(|figure| self.figure(&figure, snapshot.as_ref()?));
        let marked = self.field_since(8, node, "mark").and_then(|_| Some(self.marked(node, snapshot.as_ref()?)));
        let answered_at = node.field("question").and_then(|question| self.answered_at(&question, snapshot.as_ref()?));
        let auto_panels = self.flag_since(9, node, "auto_panels").unwrap_or(self.version < 9);
        let text_checks = self.text_checks(node);
        let step = snapshot.clone().map(|snapshot| Step {
            snapshot,
            beside: compared,
            text,
            notes,
            question,
            claim: assertion,
            challenge,
            show,
            auto_panels,
            select,
            calculator,
            subject: subject.unwrap_or_default(),
            importance: importance.unwrap_or_default(),
            task,
            turn,
            is_text_only: false,
            drawing,
            figure,
            marked: marked.unwrap_or_default(),
            answered_at,
            text_checks,
        });
        (step, snapshot)
    }

    fn text_checks(&mut self, step: &Node) -> Vec<TextCheck> {
        let mut checks = Vec::new();
        for item in self.list_since(9, step, "checks", limits::TEXT_CHECKS) {
            self.object(&item, &TextCheckKind::ALL.map(TextCheckKind::name));
            let of_kind = |kind: TextCheckKind| Some(TextCheck { kind, content: item.value.get(kind.name())?.clone() });
            checks.extend(TextCheckKind::ALL.into_iter().filter_map(of_kind));
        }
        checks
    }

    fn panels(&mut self, step: &Node) -> Vec<Panel> {
        let mut panels = Vec::new();
        for item in self.items(step, "show", Panel::ALL.len()) {
            let name = item.value.as_str().unwrap_or_default();
            match (Panel::ALL.iter().find(|panel| panel.name() == name), Panel::closest(name)) {
                (Some(panel), _) if panels.contains(panel) => {}
                (Some(Panel::Sequence | Panel::SequenceAlone), _) if self.version < 7 => {
                    self.advise(&item, Advice::LessonVersion { version: 7 });
                }
                (Some(panel), _) => panels.push(*panel),
                (None, Some(closest)) => self.advise(&item, Advice::ClosestPanel { name: closest.name() }),
                (None, None) => {
                    self.reject(
                        &item,
                        Expected::OneOf(Panel::ALL.iter().map(|panel| panel.name().to_owned()).collect()),
                    );
                }
            }
        }
        panels
    }

    /// Reads a machine's name.
    fn machine(&mut self, node: &Node, snapshot: &Snapshot) -> Option<Target> {
        let (machines, name) = (machines(snapshot), node.value.as_str().unwrap_or_default().trim());
        let found = machines.iter().find(|(_, known)| known.eq_ignore_ascii_case(name)).map(|(target, _)| *target);
        if found.is_none() {
            self.reject(node, Expected::OneOf(machines.into_iter().map(|(_, name)| name).collect()));
        }
        found
    }

    fn snapshot(&mut self, step: &Node, previous: &Previous) -> Option<Snapshot> {
        let Some(node) = step.field("moment") else {
            return match previous {
                Previous::Snapshot(snapshot) => Some((**snapshot).clone()),
                Previous::Invalid => None,
                Previous::Nothing => {
                    self.missing(step, "moment");
                    None
                }
            };
        };
        let read = match node.value {
            Value::String(link) => Snapshot::from_link(link),
            Value::Object(fields) if fields.contains_key("moment") => Snapshot::from_value(node.value),
            Value::Object(_) => return self.snapshot_object(&node, previous),
            _ => {
                self.advise(&node, Advice::Snapshot);
                return None;
            }
        };
        let mut snapshot = read.map_err(|why| self.report_nested(&node, why.problems(quote(node.value)))).ok()?;
        // The author's link may have the rest of the run, which would give a question's answer away.
        (snapshot.shown.explored_us, snapshot.shown.answer) = (None, None);
        Some(snapshot)
    }

    /// Reads a snapshot given as a scenario and a time. Without a scenario, it continues the previous step's run.
    fn snapshot_object(&mut self, node: &Node, previous: &Previous) -> Option<Snapshot> {
        self.object(node, &["scenario", "seed", "at"]);
        let now = node.field("at").map_or(Some(0), |time| self.time(&time));
        let seed = node.field("seed").map(|seed| {
            let number = seed.value.as_u64().filter(|number| *number <= MAX_SAFE_INTEGER.unsigned_abs());
            if number.is_none() {
                self.reject(&seed, Expected::Number { min: 0, max: MAX_SAFE_INTEGER });
            }
            number
        });
        let (mut session, view_state) = match (node.field("scenario"), previous) {
            (Some(scenario), _) => (start(self.scenario(&scenario)?), ViewState::default()),
            (None, Previous::Snapshot(snapshot)) => (snapshot.session.clone(), snapshot.shown.clone()),
            (None, Previous::Invalid) => return None,
            (None, Previous::Nothing) => {
                self.missing(node, "scenario");
                return None;
            }
        };
        session.now = SimTime::from_us(now?);
        if let Some(seed) = seed {
            session.seed = seed?;
        }
        Some(Snapshot { session, hash: None, shown: view_state })
    }

    /// Reads a built-in scenario's name, or a scenario in JSON or as a YAML text.
    fn scenario(&mut self, node: &Node) -> Option<Scenario> {
        let text = match node.value {
            Value::String(text) if scenario::is_yaml(text) => {
                return scenario::read(text).map_err(|error| self.report_nested(node, error.into())).ok();
            }
            Value::String(name) => {
                let Some(built_in) = preset(name) else {
                    let names = presets().iter().map(|preset| preset.name.to_owned()).collect();
                    self.reject(node, Expected::OneOf(names));
                    return None;
                };
                built_in.json.to_owned()
            }
            document => document.to_string(),
        };
        parse(&text).map_err(|problems| self.report_nested(node, problems)).ok()
    }

    fn question(&mut self, node: &Node, snapshot: Option<&Snapshot>) -> Option<Question> {
        let has = |name| node.value.get(name).is_some();
        let is_forecast = has("forecast") || has("why") || has("until") && !has("choices");
        let with_choices: &[&str] = if snapshot.is_some() { &["ask", "choices", "until"] } else { &["ask", "choices"] };
        if !self.object(node, if is_forecast { &["ask", "forecast", "until", "why"] } else { with_choices }) {
            return None;
        }
        let ask = self.required_text(node, "ask", limits::QUESTION);
        if is_forecast {
            return Some(Question { ask, choices: Vec::new(), forecast: Some(self.forecast(node, snapshot)?) });
        }
        let choices = self.choices(node, &["text", "right", "why"]).into_iter().map(|(_, choice)| choice).collect();
        Some(Question { ask, choices, forecast: None })
    }

    /// Reads the `choices` of a question or a turn, which may have these fields.
    fn choices<'a>(&mut self, node: &Node<'a>, known: &[&str]) -> Vec<(Node<'a>, Choice)> {
        let (min, max) = limits::CHOICES;
        let items = self.items(node, "choices", max);
        let (count, mut choices) = (items.len(), Vec::new());
        for field in items {
            if !self.object(&field, known) {
                continue;
            }
            let right = field.field("right");
            let is_right = right.as_ref().map_or(Some(false), |right| right.value.as_bool());
            if let (None, Some(right)) = (is_right, &right) {
                self.reject(right, Expected::Bool);
            }
            let choice = Choice {
                text: self.required_text(&field, "text", limits::QUESTION),
                // Treat an invalid flag as correct, to avoid a second error about having no correct choice.
                right: is_right.unwrap_or(true),
                why: self.text(&field, "why", limits::QUESTION),
            };
            choices.push((field, choice));
        }
        if let Some(list) = node.field("choices").filter(|list| list.value.is_array()) {
            if count < min {
                self.advise(&list, Advice::Choices { least: min, most: max });
            } else if !self.without_answers && choices.iter().all(|(_, choice)| !choice.right) {
                self.advise(&list, Advice::OneRight);
            }
        }
        choices
    }

    /// Reads a prediction. If `until` is omitted, it is filled in after all steps are read.
    fn forecast(&mut self, node: &Node, snapshot: Option<&Snapshot>) -> Option<Forecast> {
        let why = self.text(node, "why", limits::QUESTION);
        let until = node.field("until").and_then(|field| self.later_time(&field, snapshot));
        let Some(field) = node.field("forecast") else {
            self.missing(node, "forecast");
            return None;
        };
        let Some(kind) = ForecastKind::ALL.into_iter().find(|kind| field.value.as_str() == Some(kind.name())) else {
            self.reject(&field, Expected::OneOf(ForecastKind::ALL.map(|kind| kind.name().to_owned()).into()));
            return None;
        };
        let snapshot = snapshot?;
        if kind != ForecastKind::Availability
            && snapshot.session.scenario.config(snapshot.session.seed).shape().masters != Masters::One
        {
            self.advise(&field, Advice::OneMaster);
        }
        self.require_service(&field, snapshot);
        Some(Forecast { of: kind, until: until.unwrap_or(snapshot.session.now), why })
    }

    /// Reports a field that a system without clients can't have.
    fn require_service(&mut self, node: &Node, snapshot: &Snapshot) {
        if !snapshot.session.scenario.shape().has_clients {
            self.advise(node, Advice::NeedsService);
        }
    }

    /// Defaults each prediction's `until` to the time of the next step.
    fn default_forecast_times(&mut self, steps: &mut [Step]) {
        for index in 0..steps.len() {
            let next = steps[index + 1..].iter().find(|next| !next.is_text_only);
            let next = next.filter(|next| next.is_ahead_of(&steps[index])).map(|next| next.snapshot.session.now);
            let now = steps[index].snapshot.session.now;
            let forecast = steps[index].question.as_mut().and_then(|question| question.forecast.as_mut());
            let Some(forecast) = forecast.filter(|forecast| forecast.until == now) else { continue };
            if let Some(next) = next.filter(|next| next.us() <= limits::HOURS * 3_600_000_000) {
                forecast.until = next;
            } else {
                let path = Path::of("steps").index(index).key("question").key("until");
                self.report(Mismatch::at(path, Actual::Missing, Expected::Advice(Advice::Later { at_us: now.us() })));
            }
        }
    }

    fn challenge(&mut self, node: &Node, snapshot: Option<&Snapshot>) -> Option<Challenge> {
        if !self.object(node, &["goal", "machines", "free", "hints", "solution", "solved_by", "variants"]) {
            return None;
        }
        snapshot.inspect(|snapshot| self.require_service(node, snapshot));
        let goal = self.goal(node, snapshot);
        let machines = node.field("machines").map(|machines| {
            let number = machines.value.as_u64().filter(|number| (1..=limits::MACHINES).contains(number));
            if number.is_none() {
                self.reject(&machines, Expected::Number { min: 1, max: limits::MACHINES.cast_signed() });
            }
            number.unwrap_or(1) as usize
        });
        let mut free = Vec::new();
        for field in self.items(node, "free", limits::FREE) {
            match field.value.as_str() {
                Some(keys) => {
                    let path = snapshot.and_then(|snapshot| field_path_in(&snapshot.session.scenario, keys));
                    free.push(path.map_or_else(|| keys.to_owned(), |path| path.to_string()));
                }
                None => self.reject(&field, Expected::Text),
            }
        }
        let hints = self.field_since(2, node, "hints").map(|_| self.items(node, "hints", limits::HINTS));
        let hints = hints.iter().flatten().map(|hint| self.translations(hint, limits::QUESTION)).collect();
        let solution = self.field_since(2, node, "solution").map(|text| self.translations(&text, limits::TEXT));
        let variants = self.field_since(2, node, "variants").map(|_| self.items(node, "variants", limits::VARIANTS));
        let variants = variants.iter().flatten().map(|variant| self.variant(variant, snapshot)).collect();
        let solved_by = self.solved_by(node, snapshot.map(|snapshot| &snapshot.session.scenario));
        let solution = solution.unwrap_or_default();
        Some(Challenge { goal: goal?, machines, free, hints, solution, solved_by, variants })
    }

    /// Reads the settings that solve a challenge or a variant, which has this scenario.
    fn solved_by(&mut self, node: &Node, scenario: Option<&Scenario>) -> SolvingSettings {
        let Some(field) = self.field_since(9, node, "solved_by") else { return SolvingSettings::default() };
        let changes = self.entries(node, "solved_by", limits::SOLVING_SETTINGS);
        let settings = SolvingSettings(changes.into_iter().map(|(keys, field)| (keys, field.value.clone())).collect());
        if let Some(Err(problems)) = scenario.map(|scenario| settings.apply(scenario)) {
            self.report_nested(&field, problems);
        }
        settings
    }

    /// Reads the goal of a challenge or of a variant.
    fn goal(&mut self, node: &Node, snapshot: Option<&Snapshot>) -> Option<Assertion> {
        let goal = node.field("goal").and_then(|goal| self.assertion(&goal, snapshot));
        if goal.as_ref().is_none_or(|goal| goal.facts.is_empty()) {
            self.advise(node, Advice::Goal);
        }
        goal
    }

    fn variant(&mut self, node: &Node, snapshot: Option<&Snapshot>) -> Variant {
        let mut variant = Variant::default();
        if !self.object(node, &["set", "goal", "replace", "solved_by"]) {
            return variant;
        }
        variant.goal = node.field("goal").and_then(|_| self.goal(node, snapshot));
        for (phrase, replacement) in self.entries(node, "replace", limits::VARIANT_CHANGES) {
            match replacement.value.as_str() {
                Some(text) if text.chars().count() <= limits::NAME => {
                    variant.replace.push((phrase, text.to_owned()));
                }
                Some(_) => self.reject(&replacement, Expected::Characters(limits::NAME)),
                None => self.reject(&replacement, Expected::Text),
            }
        }
        let set = self.entries(node, "set", limits::VARIANT_CHANGES);
        variant.set = set.into_iter().map(|(path, field)| (path, field.value.clone())).collect();
        let is_needed = node.field("set").is_some() || node.field("solved_by").is_some();
        let scenario = snapshot.filter(|_| is_needed).map(|snapshot| variant.scenario(&snapshot.session.scenario));
        if let (Some(set), Some(Err(problems))) = (node.field("set"), &scenario) {
            self.report_nested(&set, problems.clone());
        }
        variant.solved_by = self.solved_by(node, scenario.and_then(Result::ok).as_ref());
        variant
    }

    /// Reads an optional object, whose keys are paths, phrases or names.
    fn entries<'a>(&mut self, parent: &Node<'a>, field: &str, max: usize) -> Vec<(String, Node<'a>)> {
        let Some(node) = parent.field(field) else { return Vec::new() };
        let Some(fields) = node.value.as_object() else {
            self.reject(&node, Expected::Object);
            return Vec::new();
        };
        if fields.len() > max {
            self.reject(&node, Expected::List(Some(max)));
        } else if fields.keys().any(|key| key.chars().count() > limits::TITLE) {
            self.reject(&node, Expected::Characters(limits::TITLE));
        } else {
            return fields.iter().map(|(key, value)| (key.clone(), Node { path: node.path.key(key), value })).collect();
        }
        Vec::new()
    }

    // ---- assertions ----------------------------------------------------------------------------------

    fn assertion(&mut self, node: &Node, snapshot: Option<&Snapshot>) -> Option<Assertion> {
        let usual = Scenario::default();
        let scenario = snapshot.map_or(&usual, |snapshot| &snapshot.session.scenario);
        let known: Vec<&str> = ["until"].into_iter().chain(fields(scenario)).collect();
        if !self.object(node, &known) {
            return None;
        }
        let mut assertion = Assertion::default();
        if let Some(field) = node.field("until")
            && let Some(until_us) = self.time(&field)
        {
            let at_us = snapshot.map_or(0, |snapshot| snapshot.session.now.us());
            if until_us < at_us {
                self.advise(&field, Advice::NotBefore { at_us });
            }
            assertion.until = Some(SimTime::from_us(until_us));
        }
        if let Some(field) = node.field(master_field(scenario)) {
            assertion.facts.extend(self.master(&field, snapshot).map(Condition::Master));
        }
        for metric in Metric::of(scenario) {
            if let Some(field) = node.field(metric.name()) {
                assertion
                    .facts
                    .extend(self.bounds(&field, metric.measure()).map(|bounds| Condition::Within(metric, bounds)));
            }
        }
        Some(assertion)
    }

    fn master(&mut self, node: &Node, snapshot: Option<&Snapshot>) -> Option<Master> {
        let snapshot = snapshot?;
        let scenario = &snapshot.session.scenario;
        if scenario.conventions().has_own_names {
            let servers =
                (0..scenario.layout().data.len() as u8).map(|index| (scenario.node_name(index), Master::Node(index)));
            let all: Vec<(String, Master)> = servers.chain([("nobody".to_owned(), Master::Nobody)]).collect();
            let leader = all.iter().find(|(name, _)| node.value.as_str() == Some(name)).map(|(_, leader)| *leader);
            if leader.is_none() {
                self.reject(node, Expected::OneOf(all.into_iter().map(|(name, _)| name).collect()));
            }
            return leader;
        }
        let config = snapshot.session.scenario.config(snapshot.session.seed);
        if config.shape().masters != Masters::One {
            self.advise(node, Advice::OneMaster);
            return None;
        }
        let nodes = super::nodes_at(snapshot, SimTime::from_us(u64::MAX));
        let master = match node.value.as_str().map(str::as_bytes) {
            Some(b"nobody") => Some(Master::Nobody),
            Some([ch @ b'A'..=b'Z']) if usize::from(ch - b'A') < nodes => Some(Master::Node(ch - b'A')),
            _ => None,
        };
        if master.is_none() {
            self.advise(node, Advice::Master { nodes });
        }
        master
    }

    /// An amount, or `{"at_least": …, "at_most": …}`.
    fn bounds(&mut self, node: &Node, unit: MetricUnit) -> Option<Bounds> {
        let example = match unit {
            MetricUnit::Count => r#"{"at_least": 1, "at_most": 3}"#,
            MetricUnit::Time => r#"{"at_least": "2s", "at_most": "8s"}"#,
            MetricUnit::Share => r#"{"at_least": "99%", "at_most": "99.9%"}"#,
        };
        let bounds = Advice::Bounds { such: example, or_number: unit == MetricUnit::Count };
        if unit == MetricUnit::Count && node.value.is_u64() {
            return self.amount(node, unit).map(Bounds::exactly);
        }
        if !node.value.is_object() {
            self.advise(node, bounds);
            return None;
        }
        self.object(node, &["at_least", "at_most"]);
        let mut bound = |name: &str| node.field(name).map(|bound| self.amount(&bound, unit));
        let (min, max) = (bound("at_least"), bound("at_most"));
        if min.is_none() && max.is_none() {
            self.advise(node, bounds);
        }
        let read = Bounds { least: min.flatten(), most: max.flatten() };
        if let (Some(min), Some(max)) = (read.least, read.most)
            && min > max
        {
            self.reject(node, Expected::Rule(Rule::Ordered));
        }
        Some(read)
    }

    fn amount(&mut self, node: &Node, unit: MetricUnit) -> Option<u64> {
        match unit {
            MetricUnit::Time => self.time(node),
            MetricUnit::Count => {
                let count = node.value.as_u64().filter(|count| *count <= limits::COUNT);
                if count.is_none() {
                    self.reject(node, Expected::Number { min: 0, max: limits::COUNT.cast_signed() });
                }
                count
            }
            MetricUnit::Share => {
                let share = node.value.as_str().and_then(|text| read(text, Quantity::Availability).ok());
                let ppm = share.and_then(|share| share.shifted(6).whole()).filter(|ppm| (0..=1_000_000).contains(ppm));
                if ppm.is_none() {
                    self.advise(node, Advice::Share);
                }
                ppm.map(|ppm| ppm as u64)
            }
        }
    }
}

/// Returns a session at time zero.
pub(super) fn start(scenario: Scenario) -> Session {
    Session { seed: scenario.seed, scenario, actions: Vec::new(), undone: Vec::new(), now: SimTime::ZERO }
}
