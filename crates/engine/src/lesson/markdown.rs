//! Lessons in Markdown, with one file per language, so that teachers can edit them without knowing JSON.
//!
//! They are converted to the JSON that [`read`](super::read) parses, so there is one format and one validator.
//!
//! Data that the two files share goes in one of them, in a ```` ```lab ```` block with fields such as `moment`.

mod pictures;

use std::fmt::Display;

use ha_lab_typed::json::shorten;
use ha_lab_typed::{Path, Problem};
use serde_json::{Map, Value, json};

use super::markdown_parts::{MarkdownPart, markdown_parts};
use super::markup::{is_table_rule, list_item};
use super::{Lesson, PictureFiles, TextCheck, limits, read};
use crate::scenario::{Actual, Advice, Expected, Mismatch, Problems, parse_object};

/// The prefixes that mark a choice, and whether each marks a correct one.
const CHOICES: [(&str, bool); 3] = [("- [ ] ", false), ("- [x] ", true), ("- [X] ", true)];
/// The prefix that replaces the choices in a prediction question or a task. The explanation follows it.
const FORECAST: &str = "- [?]";

/// The version of a lesson that names none.
const DEFAULT_VERSION: u64 = 4;

/// A lesson in one language.
#[derive(Default)]
struct MarkdownLesson {
    title: String,
    notes: String,
    steps: Vec<Section>,
    /// The fields of the `lab` blocks before the first step.
    header: Map<String, Value>,
}

/// A step in one language.
#[derive(Default)]
struct Section {
    text: Vec<String>,
    notes: Vec<String>,
    /// The paragraph before the answers.
    prompt: String,
    choices: Vec<Answer>,
    /// The explanation of the outcome, for a prediction question.
    why: Option<Vec<String>>,
    /// The contents of the `lab` block.
    lab: Option<String>,
    /// The contents of the `ha-lab` block: the step's scenario, in YAML.
    scenario: Option<String>,
    checks: Vec<TextCheck>,
    /// Whether the last line of the text is in a table.
    is_in_table: bool,
}

struct Answer {
    text: String,
    right: bool,
    why: Vec<String>,
}

/// The text of a challenge in one language, split at its `### Hint` and `### Solution` headings.
#[derive(Default)]
struct ChallengeText {
    text: String,
    hints: Vec<String>,
    solution: String,
}

#[derive(Clone, Copy)]
enum Heading {
    Hint,
    Solution,
}

impl Heading {
    /// Reads a heading. Hints may be numbered.
    fn of(line: &str) -> Option<Self> {
        let word = line.strip_prefix("### ")?.trim_matches(|ch: char| ch.is_whitespace() || ch.is_ascii_digit());
        match word.to_ascii_lowercase().as_str() {
            "hint" | "提示" => Some(Self::Hint),
            "solution" | "解答" => Some(Self::Solution),
            _ => None,
        }
    }
}

impl ChallengeText {
    fn split(paragraphs: &[String]) -> Self {
        let mut split = Self::default();
        for section in paragraphs.chunk_by(|_, next| Heading::of(next).is_none()) {
            match Heading::of(&section[0]) {
                None => split.text = section.join("\n"),
                Some(Heading::Hint) => split.hints.push(section[1..].join("\n")),
                Some(Heading::Solution) => split.solution = section[1..].join("\n"),
            }
        }
        split
    }
}

/// Reads a lesson from its files.
pub(super) fn lesson(en: &str, zh: &str) -> Result<Lesson, Problems> {
    let mut pictures = PictureFiles::default();
    let (en, zh) = (MarkdownLesson::read(en, &mut pictures)?, MarkdownLesson::read(zh, &mut pictures)?);
    // A file of any version can have pictures and checks, which the JSON of an earlier version can't.
    let mut lesson = Lesson { pictures, ..read::document(&json_of(&en, &zh)?)? };
    for file in [en, zh] {
        for (index, (step, section)) in lesson.steps.iter_mut().zip(file.steps).enumerate() {
            let new: Vec<TextCheck> = section.checks.into_iter().filter(|it| !step.text_checks.contains(it)).collect();
            step.text_checks.extend(new);
            if step.text_checks.len() > limits::TEXT_CHECKS {
                let (path, count) = (Path::of("steps").index(index).key("checks"), step.text_checks.len());
                return Err(
                    Mismatch::at(path, Actual::literal(count), Expected::List(Some(limits::TEXT_CHECKS))).into()
                );
            }
        }
    }
    Ok(lesson)
}

/// Converts a Markdown lesson to its JSON document, without its pictures and its checks.
pub(super) fn document(en: &str, zh: &str) -> Result<Value, Problems> {
    let mut pictures = PictureFiles::default();
    json_of(&MarkdownLesson::read(en, &mut pictures)?, &MarkdownLesson::read(zh, &mut pictures)?)
}

/// Joins the two languages. A missing one yields empty strings.
fn json_of(en: &MarkdownLesson, zh: &MarkdownLesson) -> Result<Value, Problems> {
    if !en.steps.is_empty() && !zh.steps.is_empty() && en.steps.len() != zh.steps.len() {
        return Err(language_mismatch("steps", &en.steps.len(), &zh.steps.len()));
    }
    let (blank_en, blank_zh) = (Section::default(), Section::default());
    let steps = (0..en.steps.len().max(zh.steps.len())).map(|index| {
        let (en, zh) = (en.steps.get(index).unwrap_or(&blank_en), zh.steps.get(index).unwrap_or(&blank_zh));
        step(&format!("steps[{index}]"), en, zh)
    });
    let mut steps = steps.collect::<Result<Vec<Map<String, Value>>, Problems>>()?;
    // The steps before the first `lab` block have no run to show.
    let is_plain = |step: &&mut Map<String, Value>| {
        step.keys().all(|key| ["text", "notes", "question", "stage"].contains(&&**key))
    };
    for step in steps.iter_mut().take_while(is_plain) {
        step.entry("stage").or_insert(false.into());
    }
    let mut document = Map::new();
    for name in ["lesson", "answers", "literal_marks", "title", "notes"] {
        document.extend(en.header.get(name).or(zh.header.get(name)).map(|value| (name.to_owned(), value.clone())));
    }
    document.entry("lesson").or_insert(DEFAULT_VERSION.into());
    add_text(&mut document, "title", &en.title, &zh.title);
    add_text(&mut document, "notes", &en.notes, &zh.notes);
    document.insert("steps".into(), steps.into());
    Ok(document.into())
}

/// Sets a text, unless only the `lab` block has one.
fn add_text(fields: &mut Map<String, Value>, name: &str, en: &str, zh: &str) {
    if !en.is_empty() || !zh.is_empty() {
        fields.insert(name.into(), bilingual(en, zh));
    }
}

fn step(path: &str, en: &Section, zh: &Section) -> Result<Map<String, Value>, Problems> {
    let mut step = match (&en.lab, &zh.lab) {
        (Some(en), Some(zh)) if lab(path, en)? != lab(path, zh)? => return Err(language_mismatch(path, en, zh)),
        (Some(block), _) | (None, Some(block)) => lab(path, block)?,
        (None, None) => Map::new(),
    };
    add_scenario(path, &mut step, en, zh)?;
    if !en.choices.is_empty() || !zh.choices.is_empty() {
        let marks = |section: &Section| section.choices.iter().map(|choice| choice.right).collect::<Vec<bool>>();
        let marks_match = en.choices.is_empty() || zh.choices.is_empty() || marks(en) == marks(zh);
        if !marks_match {
            return Err(language_mismatch(&format!("{path}.question.choices"), &en.choices.len(), &zh.choices.len()));
        }
        let choices = (0..en.choices.len().max(zh.choices.len())).map(|index| {
            let (en, zh) = (en.choices.get(index), zh.choices.get(index));
            let text = |choice: Option<&Answer>| choice.map_or_default(|choice| choice.text.clone());
            let why = |choice: Option<&Answer>| choice.map_or_default(|choice| choice.why.join("\n"));
            json!({
                "text": bilingual(&text(en), &text(zh)),
                "right": en.or(zh).is_some_and(|choice| choice.right),
                "why": bilingual(&why(en), &why(zh)),
            })
        });
        let (ask, choices) = (bilingual(&en.prompt, &zh.prompt), choices.collect::<Vec<Value>>());
        if let Some(turn) = step.get_mut("turn").and_then(Value::as_object_mut) {
            add_turn_texts(path, turn, ask, choices)?;
        } else {
            let mut question = json!({ "ask": ask, "choices": choices });
            if let Some(until) = step.get("question").and_then(|own| own.get("until")) {
                question["until"] = until.clone();
            }
            step.insert("question".into(), question);
        }
    }
    if en.why.is_some() || zh.why.is_some() {
        if en.why.is_some() != zh.why.is_some() && !en.text.is_empty() && !zh.text.is_empty() {
            return Err(language_mismatch(&format!("{path}.question"), &en.prompt, &zh.prompt));
        }
        let why = |section: &Section| section.why.as_ref().map_or_default(|why| why.join("\n"));
        let field = if step.contains_key("task") { "task" } else { "question" };
        let question = step.entry(field).or_insert_with(|| json!({}));
        if let Some(question) = question.as_object_mut() {
            question.insert("ask".into(), bilingual(&en.prompt, &zh.prompt));
            question.insert("why".into(), bilingual(&why(en), &why(zh)));
        }
    }
    let (en_text, zh_text) = match step.get_mut("challenge").and_then(Value::as_object_mut) {
        Some(challenge) => {
            let (en, zh) = (ChallengeText::split(&en.text), ChallengeText::split(&zh.text));
            add_help(path, challenge, &en, &zh)?;
            (en.text, zh.text)
        }
        None => (en.text.join("\n"), zh.text.join("\n")),
    };
    add_text(&mut step, "text", &en_text, &zh_text);
    add_text(&mut step, "notes", &en.notes.join("\n"), &zh.notes.join("\n"));
    Ok(step)
}

/// Adds the task and the texts of its choices to a turn, whose `choices` say what each one changes.
fn add_turn_texts(path: &str, turn: &mut Map<String, Value>, ask: Value, texts: Vec<Value>) -> Result<(), Problems> {
    turn.insert("ask".into(), ask);
    let Some(changes) = turn.get_mut("choices").and_then(Value::as_array_mut) else { return Ok(()) };
    if changes.len() != texts.len() {
        let (actual, count) = (Actual::Literal(changes.len().to_string()), texts.len());
        let expected = Expected::Advice(Advice::Choices { least: count, most: count });
        return Err(Mismatch::at(Path::of(&format!("{path}.turn.choices")), actual, expected).into());
    }
    for (change, text) in changes.iter_mut().zip(texts) {
        if let (Value::Object(change), Value::Object(text)) = (change, text) {
            change.extend(text);
        }
    }
    Ok(())
}

/// Makes the `ha-lab` block the scenario of the step's snapshot.
fn add_scenario(path: &str, step: &mut Map<String, Value>, en: &Section, zh: &Section) -> Result<(), Problems> {
    let Some(text) = en.scenario.as_ref().or(zh.scenario.as_ref()) else { return Ok(()) };
    let path = format!("{path}.moment.scenario");
    if let Some(other) = zh.scenario.as_ref().filter(|other| *other != text) {
        return Err(language_mismatch(&path, &shorten(text), &shorten(other)));
    }
    let snapshot = step.entry("moment").or_insert_with(|| json!({})).as_object_mut();
    match snapshot.map(|snapshot| snapshot.insert("scenario".into(), text.as_str().into())) {
        Some(None) => Ok(()),
        _ => Err(Mismatch::at(Path::of(&path), Actual::Duplicate, Expected::Once).into()),
    }
}

/// Adds the hints and the solution to a challenge.
fn add_help(
    path: &str,
    challenge: &mut Map<String, Value>,
    en: &ChallengeText,
    zh: &ChallengeText,
) -> Result<(), Problems> {
    let counts = (en.hints.len(), zh.hints.len());
    if counts.0 != counts.1 && !en.text.is_empty() && !zh.text.is_empty() {
        return Err(language_mismatch(&format!("{path}.challenge.hints"), &counts.0, &counts.1));
    }
    if counts != (0, 0) {
        let hint = |text: &ChallengeText, index: usize| text.hints.get(index).cloned().unwrap_or_default();
        let hints = (0..counts.0.max(counts.1)).map(|index| bilingual(&hint(en, index), &hint(zh, index)));
        challenge.insert("hints".into(), hints.collect());
    }
    if !en.solution.is_empty() || !zh.solution.is_empty() {
        challenge.insert("solution".into(), bilingual(&en.solution, &zh.solution));
    }
    Ok(())
}

/// Parses the fields of a `lab` block.
fn lab(path: &str, block: &str) -> Result<Map<String, Value>, Problems> {
    match parse_object(block, limits::DOCUMENT_BYTES) {
        Ok(Value::Object(fields)) => Ok(fields),
        Ok(_) => Ok(Map::new()),
        Err(problem) => Err(Problem { path: Path::of(path), ..problem }.into()),
    }
}

fn bilingual(en: &str, zh: &str) -> Value {
    json!({ "en": en, "zh": zh })
}

fn language_mismatch(path: &str, en: &dyn Display, zh: &dyn Display) -> Problems {
    let actual = Actual::Literal(format!("{en} / {zh}"));
    Mismatch::at(Path::of(path), actual, Expected::Advice(Advice::SameInBoth)).into()
}

impl MarkdownLesson {
    /// Reads a file, and adds the pictures that it holds to `files`.
    fn read(file: &str, files: &mut PictureFiles) -> Result<Self, Problems> {
        let (mut lesson, text) = (Self::default(), pictures::extract(file, files)?);
        // A paragraph continues until a blank line.
        let mut starts_paragraph = true;
        for part in markdown_parts(&text) {
            let is_break = !matches!(part, MarkdownPart::Line(line) if !matches!(line.trim(), "" | ">"));
            match (part, lesson.steps.last_mut()) {
                (MarkdownPart::Heading(1, title), _) => title.clone_into(&mut lesson.title),
                (MarkdownPart::Heading(2, title), _) => {
                    let heading = (!title.is_empty()).then(|| format!("## {title}"));
                    lesson.steps.push(Section { text: Vec::from_iter(heading), ..Section::default() });
                }
                (MarkdownPart::Heading(level, title), Some(section)) => {
                    section.text.push(format!("{} {title}", "#".repeat(level)));
                }
                (MarkdownPart::Heading(level, title), None) => {
                    add_to_introduction(&mut lesson.notes, &format!("{} {title}", "#".repeat(level)), true);
                }
                (MarkdownPart::Code { language, lines, is_indented }, Some(section)) => {
                    section.add_code(&language, &lines, is_indented);
                }
                (MarkdownPart::Code { language, lines, .. }, None) => {
                    let fields = lab("lesson", &lines.join("\n")).ok().filter(|_| language == "lab");
                    lesson.header.extend(fields.into_iter().flatten());
                }
                (MarkdownPart::Line(line), _) if line.trim().is_empty() => {}
                (MarkdownPart::Line(line), Some(section)) => section.add_line(line, starts_paragraph),
                (MarkdownPart::Line(line), None) => {
                    let line = line.trim().trim_start_matches('>').trim();
                    add_to_introduction(&mut lesson.notes, line, starts_paragraph);
                }
            }
            starts_paragraph = is_break;
        }
        Ok(lesson)
    }
}

impl Section {
    fn add_code(&mut self, language: &str, lines: &[String], is_indented: bool) {
        let code = lines.iter().map(|line| format!("    {line}"));
        match language {
            "lab" => self.lab = Some(lines.join("\n")),
            "ha-lab" => self.scenario = Some(lines.join("\n")),
            _ if let Some(check) = TextCheck::of_block(language, lines.join("\n")) => self.checks.push(check),
            _ if is_indented && let Some(why) = self.explanation() => why.extend(code),
            _ => self.text.extend(code),
        }
    }

    /// Returns the explanation that indented text belongs to: that of the last choice, or of the prediction.
    fn explanation(&mut self) -> Option<&mut Vec<String>> {
        self.choices.last_mut().map(|choice| &mut choice.why).or(self.why.as_mut())
    }

    fn add_line(&mut self, line: &str, starts_paragraph: bool) {
        let (trimmed, is_indented) = (line.trim(), line.starts_with([' ', '\t']));
        let choice = CHOICES.iter().find_map(|(mark, right)| Some((line.strip_prefix(mark)?, *right)));
        if let Some((text, right)) = choice {
            if self.choices.is_empty() {
                self.prompt = self.text.pop().unwrap_or_default();
            }
            self.choices.push(Answer { text: text.trim().to_owned(), right, why: Vec::new() });
        } else if let Some(why) = line.strip_prefix(FORECAST) {
            self.prompt = self.text.pop().unwrap_or_default();
            self.why = Some(Some(why.trim().to_owned()).filter(|why| !why.is_empty()).into_iter().collect());
        } else if let Some(note) = trimmed.strip_prefix('>') {
            self.notes.push(note.trim().to_owned());
        } else if is_indented && let Some(why) = self.explanation() {
            why.push(trimmed.to_owned());
        } else {
            self.add_text(trimmed, is_indented, starts_paragraph);
        }
    }

    /// Adds a line to the text, in which each paragraph, list item and table row is one line.
    fn add_text(&mut self, line: &str, is_indented: bool, starts_paragraph: bool) {
        let last = self.text.last().map_or("", String::as_str);
        let (is_item, is_in_list) = (starts_item(line, last, starts_paragraph), list_item(last).is_some());
        let was_in_table = self.is_in_table;
        self.is_in_table =
            line.starts_with('|') || is_table_rule(line) || was_in_table && !starts_paragraph && line.contains('|');
        if was_in_table && starts_paragraph && line.contains('|') {
            self.text.push(String::new());
        }
        match self.text.last_mut() {
            Some(last) if !(starts_paragraph || is_item || was_in_table || self.is_in_table) => append_line(last, line),
            _ if is_item && is_in_list && is_indented => self.text.push(format!("  {line}")),
            _ => self.text.push(line.to_owned()),
        }
    }
}

/// Whether a line begins a list item. A wrapped sentence may end with a number, so only 1 interrupts a paragraph.
fn starts_item(line: &str, previous: &str, starts_paragraph: bool) -> bool {
    list_item(line).is_some_and(|(marker, _)| {
        let number = marker.trim_end_matches(|ch: char| !ch.is_ascii_digit());
        starts_paragraph || list_item(previous).is_some() || matches!(number, "" | "1")
    })
}

/// Adds a line to the lesson's notes, which are one paragraph apart from their lists and tables.
fn add_to_introduction(notes: &mut String, line: &str, starts_paragraph: bool) {
    let is_new_line = |last: &str| {
        starts_item(line, last, starts_paragraph)
            || starts_paragraph && list_item(last).is_some()
            || line.starts_with('|')
            || last.starts_with('|')
    };
    if notes.lines().last().is_some_and(is_new_line) {
        notes.extend(["\n", line]);
    } else {
        append_line(notes, line);
    }
}

/// Appends a line to a paragraph, without adding a space next to Chinese characters.
fn append_line(paragraph: &mut String, line: &str) {
    // The CJK blocks start here. English text also has quotation marks, signs and accents beyond ASCII.
    let is_chinese = |ch: char| ch >= '\u{2e80}';
    let omit_space = paragraph.chars().last().is_none_or(is_chinese) || line.chars().next().is_none_or(is_chinese);
    if !omit_space {
        paragraph.push(' ');
    }
    paragraph.push_str(line);
}

#[cfg(test)]
mod tests {
    use super::super::{Lesson, Step};

    const EN: &str = r#"# Who may write?

Ten minutes.
Ask before you play on.

## The cable breaks

```lab
{ "moment": { "scenario": "split-brain", "at": "9s" }, "claim": { "master": "A" } }
```

Node A takes the writes. In a second
the network splits.

What will node B do?

- [x] Take over
  It decides alone, and hears nothing from A.
- [ ] Wait for A
  It cannot tell a dead node from a cut link.

> Let them vote.

## Two masters

```lab
{ "moment": { "at": "20s" } }
```

Each has clients of its own:

```js
promote("B")
```
"#;
    const ZH: &str = "# 谁可以写入？\n\n十分钟。\n先提问，再继续播放。\n\n## 链路断了\n\n节点 A 接受写入。\n一秒后网络分区。\n\n节点 B 会怎么做？\n\n\
        - [x] 接管\n  它独自决定。\n- [ ] 等待 A\n  它分不清。\n\n> 让大家投票。\n\n## 两个主节点\n\n各有自己的客户端：\n\n```js\npromote(\"B\")\n```\n";

    #[test]
    fn two_markdown_files_make_one_bilingual_lesson() {
        let lesson = Lesson::from_prose(EN, ZH).unwrap();
        assert_eq!((&*lesson.title.en, &*lesson.title.zh), ("Who may write?", "谁可以写入？"));
        assert_eq!(
            (&*lesson.notes.en, &*lesson.notes.zh),
            ("Ten minutes. Ask before you play on.", "十分钟。先提问，再继续播放。")
        );
        let first = &lesson.steps[0];
        assert_eq!(first.text.en, "## The cable breaks\nNode A takes the writes. In a second the network splits.");
        assert_eq!(first.text.zh, "## 链路断了\n节点 A 接受写入。一秒后网络分区。");
        assert_eq!(first.notes.en, "Let them vote.");
        let question = first.question.as_ref().unwrap();
        assert_eq!(question.ask.en, "What will node B do?");
        assert_eq!(question.choices.iter().map(|choice| choice.right).collect::<Vec<bool>>(), [true, false]);
        assert_eq!(question.choices[1].why.zh, "它分不清。");
        assert!(first.claim.is_some());
        assert_eq!(lesson.steps[1].text.en, "## Two masters\nEach has clients of its own:\n    promote(\"B\")");
        assert_eq!(lesson.steps[1].snapshot.session.now.us(), 20_000_000);
    }

    #[test]
    fn a_prediction_question_has_no_choices() {
        let choices = "- [x] Take over\n  It decides alone, and hears nothing from A.\n\
            - [ ] Wait for A\n  It cannot tell a dead node from a cut link.";
        let en = EN.replace(choices, "- [?] B decides alone.\n  It hears nothing from A.");
        let en = en.replace("\"claim\": { \"master\": \"A\" }", "\"question\": { \"forecast\": \"master\" }");
        let question = Lesson::from_prose(&en, "").unwrap().steps.remove(0).question.unwrap();
        assert_eq!((&*question.ask.en, question.choices.len()), ("What will node B do?", 0));
        let forecast = question.forecast.unwrap();
        assert_eq!(
            (&*forecast.why.en, forecast.until.us()),
            ("B decides alone.\nIt hears nothing from A.", 20_000_000)
        );
        let path_of = |en: &str, zh: &str| Lesson::from_prose(en, zh).unwrap_err().0[0].path.clone();
        assert_eq!(path_of(&en, ZH), "steps[0].question", "the other language has choices");
        assert_eq!(path_of(&en.replace("forecast", "forecasts"), ""), "steps[0].question.forecasts");
    }

    #[test]
    fn hints_and_the_solution_are_sections_of_a_challenge() {
        let lab = r#"{"moment": {"scenario": "crash"}, "challenge": {"goal": {"lost_writes": 0}, "free": []}}"#;
        let en = format!(
            "## Fix it\n```lab\n{lab}\n```\nLose nothing.\n### Hint\nWho has\nthe write?\n\n### Hint 2\nWait.\n\n\
             ### Solution\nSync.\n\nIt costs latency.\n\n> Five minutes."
        );
        let zh = "## 修好它\n不能丢。\n### 提示\n谁有？\n### 提示\n等待。\n### 解答\n同步。";
        let step = Lesson::from_prose(&en, zh).unwrap().steps.remove(0);
        assert_eq!((&*step.text.en, &*step.notes.en), ("## Fix it\nLose nothing.", "Five minutes."));
        let challenge = step.challenge.unwrap();
        let hints: Vec<_> = challenge.hints.iter().map(|hint| (&*hint.en, &*hint.zh)).collect();
        assert_eq!(hints, [("Who has the write?", "谁有？"), ("Wait.", "等待。")]);
        assert_eq!((&*challenge.solution.en, &*challenge.solution.zh), ("Sync.\nIt costs latency.", "同步。"));
        let problems = Lesson::from_prose(&en, &zh.replace("### 提示\n等待。\n", "")).unwrap_err();
        assert_eq!(problems.0[0].path, "steps[0].challenge.hints");
        let plain = Lesson::from_prose(&en.replace(lab, r#"{"moment": {"scenario": "crash"}}"#), "").unwrap();
        assert!(plain.steps[0].text.en.contains("Wait."), "without a challenge, the sections are ordinary text");
    }

    #[test]
    fn a_step_needs_no_heading_and_one_before_the_first_run_has_only_text() {
        let lesson =
            Lesson::from_prose(&format!("## Welcome\nHello.\n{}##\nBye.", &EN[EN.find("## ").unwrap()..]), "").unwrap();
        let steps: Vec<_> = lesson.steps.iter().map(|step| step.is_text_only).collect();
        assert_eq!((steps, &*lesson.steps[3].text.en), (vec![true, false, false, false], "Bye."));
    }

    #[test]
    fn one_language_may_be_missing() {
        let lesson = Lesson::from_prose(EN, "").unwrap();
        assert_eq!((lesson.steps.len(), &*lesson.title.zh), (2, ""));
    }

    #[test]
    fn a_mismatch_between_languages_is_reported_with_its_path() {
        let path_of = |zh: &str| Lesson::from_prose(EN, zh).unwrap_err().0[0].path.clone();
        assert_eq!(path_of(&ZH.replace("## 两个主节点", "")), "steps");
        assert_eq!(path_of(&ZH.replace("- [x] 接管", "- [ ] 接管")), "steps[0].question.choices");
        let block = "## 链路断了\n```lab\n{ \"moment\": { \"scenario\": \"crash\" } }\n```";
        assert_eq!(path_of(&ZH.replace("## 链路断了", block)), "steps[0]");
    }

    #[test]
    fn errors_in_a_lab_block_have_json_paths() {
        let problems = Lesson::from_prose(&EN.replace("split-brain", "no-such"), ZH).unwrap_err();
        assert_eq!(problems.0[0].path, "steps[0].moment.scenario");
        let problems = Lesson::from_prose(&EN.replace("\"at\": \"20s\" }", "\"at\": \"20s\""), ZH).unwrap_err();
        assert_eq!(problems.0[0].path, "steps[1]");
    }

    #[test]
    fn a_file_from_windows_makes_the_same_lesson() {
        let from_windows = |file: &str| format!("\u{feff}{}", file.replace('\n', "\r\n"));
        assert_eq!(Lesson::from_prose(&from_windows(EN), &from_windows(ZH)), Lesson::from_prose(EN, ZH));
    }

    #[test]
    fn fences_may_be_longer_or_in_a_list_and_tildes_are_text() {
        for (typed, text) in [
            ("Before\n\n~~~~\n\nAfter", "Before\n~~~~\nAfter"),
            ("````md\n```\n## no step\n```\n````", "    ```\n    ## no step\n    ```"),
            ("1. Run:\n   ```sh\n   halab list\n   ```\n2. Look.", "1. Run:\n    halab list\n2. Look."),
        ] {
            assert_eq!(last_step(typed).text.en, format!("## Last\n{text}"));
        }
    }

    #[test]
    fn code_stays_in_its_explanation_or_note() {
        let step = last_step("Which?\n- [x] This\n  ```sh\n  ls\n  ```\n- [ ] That\n\n> ```\n> pwd\n> ```");
        assert_eq!((&*step.text.en, &*step.notes.en), ("## Last", "```\npwd\n```"));
        assert_eq!(step.question.unwrap().choices[0].why.en, "    ls");
    }

    #[test]
    fn html_and_underlines_are_text_and_hide_no_step() {
        assert_eq!(Lesson::from_prose(&EN.replace("## Two", "<!--\n<div>\n## Two"), "").unwrap().steps.len(), 2);
        assert_eq!(last_step("<div>\n```html\n<b>\n```").text.en, "## Last\n<div>\n    <b>");
        assert_eq!(last_step("#1 in total\n---").text.en, "## Last\n#1 in total ---");
    }

    fn last_step(text: &str) -> Step {
        Lesson::from_prose(&format!("{EN}## Last\n{text}"), "").unwrap().steps.pop().unwrap()
    }

    #[test]
    fn a_line_break_is_a_space_except_in_chinese() {
        for (wrapped, joined) in
            [("It says\n“up”\n5 ×\n3", "It says “up” 5 × 3"), ("显示\n“正常”，\n然后", "显示“正常”，然后")]
        {
            let mut paragraph = String::new();
            for line in wrapped.lines() {
                super::append_line(&mut paragraph, line);
            }
            assert_eq!(paragraph, joined);
        }
    }
}
