//! Writes a lesson as Markdown, with one file for each language, and reads the names of such files.
//!
//! Reading the files back gives a lesson that looks and plays the same. A step whose texts have no form as prose, such as a
//! question of two paragraphs, is written whole into its `lab` block.

use std::fmt::Write as _;

use ha_lab_engine::lesson::markup::{Picture, list_item};
use ha_lab_engine::lesson::{Choice, Lesson, PictureFiles, Step};
use ha_lab_engine::scenario::{Text, to_yaml};
use ha_lab_text::Lang;
use serde_json::{Map, Value};

use super::{Markup, blocks};

type Fields = Map<String, Value>;

/// The name of a Markdown lesson's file, such as `week1.zh.md`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MarkdownName {
    /// What its translation's name has too: `week1`.
    pub stem: String,
    /// Its language. A file that names none is English.
    pub lang: Lang,
}

/// Returns the extension of a path, in lower case.
pub(super) fn extension(path: &str) -> String {
    path.rsplit_once('.').map_or_default(|(_, extension)| extension.to_lowercase())
}

impl MarkdownName {
    /// Reads a path. Returns `None` unless it is a Markdown file's.
    pub fn of(path: &str) -> Option<Self> {
        let (name, _) = path.rsplit_once('.').filter(|_| ["md", "markdown"].contains(&&*extension(path)))?;
        // Browsers number a second download: "week1.zh (1).md".
        let copy = name.strip_suffix(')').and_then(|rest| rest.rsplit_once('('));
        let name = copy.filter(|(_, number)| number.parse::<u16>().is_ok()).map_or(name, |(start, _)| start.trim_end());
        let (stem, lang) = match name.rsplit_once('.') {
            Some((stem, code)) if code.eq_ignore_ascii_case("zh") => (stem, Lang::Zh),
            Some((stem, code)) if code.eq_ignore_ascii_case("en") => (stem, Lang::En),
            _ => (name, Lang::En),
        };
        Some(Self { stem: stem.to_owned(), lang })
    }

    /// Returns the file's name.
    pub fn file_name(&self) -> String {
        format!("{}.{}.md", self.stem, if self.lang == Lang::En { "en" } else { "zh" })
    }
}

/// Whether a text has a block that only lessons have.
pub fn has_lab_block(text: &str) -> bool {
    text.lines().any(|line| line.starts_with("```") && line.trim_start_matches('`').trim() == "lab")
}

/// A lesson in Markdown.
pub struct MarkdownFiles<'a> {
    lesson: &'a Lesson,
    /// The lesson's JSON.
    document: Fields,
    /// Whether the title and the notes can be prose, and whether each step can.
    has_prose_head: bool,
    has_prose: Vec<bool>,
}

impl<'a> MarkdownFiles<'a> {
    /// Decides how each part of a lesson is written.
    pub fn of(lesson: &'a Lesson) -> Self {
        let empty = Lesson { without_answers: lesson.without_answers, ..Lesson::default() };
        let head = Lesson { title: lesson.title.clone(), notes: lesson.notes.clone(), ..empty.clone() };
        let alone = |step: &Step| Lesson { steps: vec![step.clone()], ..empty.clone() };
        let markup = Markup::of(lesson);
        let has_prose = lesson.steps.iter().map(|step| survives_as_prose(&alone(step), markup)).collect();
        Self { has_prose_head: survives_as_prose(&head, markup), has_prose, ..Self::as_prose(lesson) }
    }

    fn as_prose(lesson: &'a Lesson) -> Self {
        let document = serde_json::from_str(&lesson.to_json()).expect("a lesson is a JSON object");
        Self { lesson, document, has_prose_head: true, has_prose: vec![true; lesson.steps.len()] }
    }

    /// Returns the file of one language, which holds the pictures that it shows.
    pub fn file(&self, lang: Lang) -> String {
        let mut file = self.write(lang, true);
        let shown: Vec<_> = self.lesson.pictures.iter().filter(|(name, _)| file.contains(name)).collect();
        for (name, url) in shown {
            _ = writeln!(file, "\n[{name}]: {url}");
        }
        file
    }

    /// Returns only the texts of one language, to be read with another file that has the blocks.
    pub fn translation(&self, lang: Lang) -> String {
        self.write(lang, false)
    }

    fn write(&self, lang: Lang, has_blocks: bool) -> String {
        let no_files = PictureFiles::default();
        let files = if has_blocks { &self.lesson.pictures } else { &no_files };
        let mut out = Writer { lang, has_blocks, files, parts: Vec::new() };
        let mut head = self.document.clone();
        head.retain(|name, _| name != "steps" && name != "pictures" && !(self.has_prose_head && is_text(name)));
        if self.has_prose_head {
            out.parts.extend(
                Some(out.own(&self.lesson.title)).filter(|title| !title.is_empty()).map(|title| format!("# {title}")),
            );
            out.paragraphs(out.own(&self.lesson.notes));
        }
        out.lab_block(&head);
        let entries = self.document["steps"].as_array().into_iter().flatten().filter_map(Value::as_object);
        for ((step, entry), has_prose) in self.lesson.steps.iter().zip(entries).zip(&self.has_prose) {
            if *has_prose {
                out.step(step, entry.clone());
            } else {
                out.parts.push("##".into());
                out.lab_block(entry);
            }
        }
        out.parts.join("\n\n") + "\n"
    }
}

fn is_text(field: &str) -> bool {
    ["title", "text", "notes", "ask", "why", "right", "hints"].contains(&field)
}

/// Whether a lesson is the same after it has been written as prose and read again.
fn survives_as_prose(lesson: &Lesson, markup: Markup) -> bool {
    let files = MarkdownFiles::as_prose(lesson);
    let read = Lesson::from_prose(&files.file(Lang::En), &files.file(Lang::Zh));
    read.ok()
        .zip(Lesson::parse(&lesson.to_json()).ok())
        .is_some_and(|(read, own)| as_shown(read, markup) == as_shown(own, markup))
}

/// Replaces each text with how it is shown, which blank lines and the form of a code block don't change.
fn as_shown(mut lesson: Lesson, markup: Markup) -> Lesson {
    for text in lesson.texts_mut().into_iter().flat_map(|text| [&mut text.en, &mut text.zh]) {
        *text = format!("{:?}", blocks(text, markup));
    }
    lesson
}

/// Collects the paragraphs of one language's file.
struct Writer<'a> {
    lang: Lang,
    has_blocks: bool,
    files: &'a PictureFiles,
    parts: Vec<String>,
}

impl Writer<'_> {
    fn own<'t>(&self, text: &'t Text) -> &'t str {
        if self.lang == Lang::En { &text.en } else { &text.zh }
    }

    fn step(&mut self, step: &Step, mut entry: Fields) {
        let text = self.own(&step.text);
        let (first, rest) = text.split_once('\n').unwrap_or((text, ""));
        let (heading, text) = if first.starts_with("## ") { (first, rest) } else { ("##", text) };
        self.parts.push(heading.into());
        if let Some(yaml) = take_scenario(step, &mut entry) {
            self.block("ha-lab", yaml.trim_end());
        }
        remove_texts(&mut entry);
        self.lab_block(&entry);
        self.paragraphs(text);
        self.question(step);
        if let Some(challenge) = &step.challenge {
            let (hint, solution) = if self.lang == Lang::En { ("Hint", "Solution") } else { ("提示", "解答") };
            let solution = (challenge.solution != Text::default()).then_some((solution, &challenge.solution));
            for (heading, text) in challenge.hints.iter().map(|text| (hint, text)).chain(solution) {
                self.parts.push(format!("### {heading}"));
                self.paragraphs(self.own(text));
            }
        }
        let notes = self.lines(self.own(&step.notes), "> ");
        self.parts.extend((!notes.is_empty()).then(|| notes.join("\n")));
        for check in &step.text_checks {
            self.block(check.kind.name(), &check.block());
        }
    }

    /// Writes the step's question, turn or task.
    fn question(&mut self, step: &Step) {
        let question =
            step.question.clone().or_else(|| step.turn.as_ref().map(ha_lab_engine::lesson::Turn::as_question));
        let item = |mark: &str, text: &str, why: &Text| {
            [vec![format!("- [{mark}] {}", self.with_references(text))], self.lines(self.own(why), "  ")].concat()
        };
        let choice = |choice: &Choice| item(if choice.right { "x" } else { " " }, self.own(&choice.text), &choice.why);
        let (ask, items) = match (&question, &step.task) {
            (Some(question), _) if let Some(forecast) = &question.forecast => {
                (&question.ask, item("?", "", &forecast.why))
            }
            (Some(question), _) => (&question.ask, question.choices.iter().flat_map(choice).collect()),
            (None, Some(task)) => (&task.ask, item("?", "", &task.why)),
            (None, None) => return,
        };
        self.paragraphs(self.own(ask));
        self.parts.push(items.join("\n"));
    }

    /// Returns the lines of a text that aren't blank, each after a prefix.
    fn lines(&self, text: &str, prefix: &str) -> Vec<String> {
        text.lines()
            .filter(|line| !line.trim().is_empty())
            .map(|line| format!("{prefix}{}", self.with_references(line)))
            .collect()
    }

    /// Writes each line of a text as a paragraph. The lines of a list, a table or a code block stay together.
    fn paragraphs(&mut self, text: &str) {
        let lines: Vec<&str> = text.lines().collect();
        let mut rest = &lines[..];
        while let Some(first) = rest.first() {
            let count_of = |is_part: fn(&str) -> bool| rest.iter().take_while(|line| is_part(line)).count();
            let (code, list, table) = (
                count_of(|line| line.starts_with("    ")),
                count_of(|line| list_item(line).is_some() && !line.starts_with("    ")),
                count_of(|line| line.contains('|')),
            );
            let count = if code > 0 {
                self.parts.push(format!(
                    "```\n{}\n```",
                    rest[..code].iter().map(|line| &line[4..]).collect::<Vec<_>>().join("\n")
                ));
                code
            } else if first.starts_with("```") {
                let count = rest.iter().skip(1).position(|line| line.trim() == "```").map_or(rest.len(), |end| end + 2);
                self.parts.push(rest[..count].join("\n"));
                count
            } else {
                let count = list.max(table).max(1);
                let lines = self.lines(&rest[..count].join("\n"), "");
                self.parts.extend((!lines.is_empty()).then(|| lines.join("\n")));
                count
            };
            rest = &rest[count..];
        }
    }

    /// Makes each picture of a line refer to its definition at the end of the file, so that other programs show it too.
    fn with_references(&self, mut line: &str) -> String {
        let mut written = String::new();
        while let Some(at) = line.find("![") {
            written.push_str(&line[..at]);
            let is_held = |picture: &Picture| self.files.url(picture.name).is_some() && !picture.name.contains(']');
            if let Some((picture, rest)) = Picture::split_off(&line[at..]).filter(|(picture, _)| is_held(picture)) {
                written.extend(["![", picture.description, "][", picture.name, "]"]);
                line = rest;
            } else {
                written.push_str("![");
                line = &line[at + 2..];
            }
        }
        written + line
    }

    fn lab_block(&mut self, fields: &Fields) {
        let mut lines: Vec<_> =
            fields.iter().map(|(name, value)| (name != "moment", format!("\"{name}\": {value}"))).collect();
        ha_lab_systems::sort::by_key(&mut lines, |(is_later, _)| *is_later);
        let lines: Vec<String> = lines.into_iter().map(|(_, line)| line).collect();
        if !lines.is_empty() {
            self.block("lab", &format!("{{{}}}", lines.join(",\n ")));
        }
    }

    fn block(&mut self, language: &str, content: &str) {
        self.parts.extend(self.has_blocks.then(|| format!("```{language}\n{content}\n```")));
    }
}

/// Returns the YAML of a step's own scenario, and leaves only the time in its `moment`. A run with the author's actions has none.
fn take_scenario(step: &Step, entry: &mut Fields) -> Option<String> {
    let (session, moment) =
        (&step.snapshot.session, entry.get_mut("moment").filter(|moment| moment.get("moment").is_some())?);
    let (yaml, at) = (to_yaml(&session.scenario), ha_lab_engine::scenario::time_text(session.now.us()));
    let plain = serde_json::json!({ "lesson": 1, "steps": [{ "moment": { "scenario": yaml, "at": at } }] });
    let is_same = Lesson::parse(&plain.to_string()).is_ok_and(|plain| plain.steps[0].snapshot == step.snapshot);
    is_same.then(|| {
        *moment = serde_json::json!({ "at": at });
        yaml
    })
}

/// Removes what the prose says from a step's JSON.
fn remove_texts(entry: &mut Fields) {
    entry.retain(|name, _| !is_text(name) && name != "checks");
    for name in ["question", "turn", "task", "challenge"] {
        let Some(Value::Object(part)) = entry.get_mut(name) else { continue };
        let own = |field: &str| [("question", "choices"), ("challenge", "solution")].contains(&(name, field));
        part.retain(|field, _| !is_text(field) && !own(field));
        let choices = part.get_mut("choices").and_then(Value::as_array_mut).into_iter().flatten();
        choices.filter_map(Value::as_object_mut).for_each(|choice| choice.retain(|field, _| !is_text(field)));
        if part.is_empty() {
            entry.remove(name);
        }
    }
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::lesson::{Edition, built_in_lessons};
    use ha_lab_test_support::sampling::sample_every;
    use serde_json::json;

    use super::*;

    /// Asserts that a lesson is read back from its files, and returns the number of steps that aren't prose.
    fn round_trip(lesson: &Lesson) -> usize {
        let (files, markup) = (MarkdownFiles::of(lesson), Markup::of(lesson));
        let read = Lesson::from_prose(&files.file(Lang::En), &files.file(Lang::Zh)).unwrap();
        assert_eq!(as_shown(read, markup), as_shown(lesson.clone(), markup), "{}", files.file(Lang::En));
        files.has_prose.iter().filter(|has_prose| !**has_prose).count()
    }

    #[test]
    #[ignore = "slow; ./dev ci runs it"]
    fn every_built_in_lesson_and_chapter_is_saved_as_prose() {
        let folder = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../../assets/course");
        let text = |name| std::fs::read_to_string(folder.join(name)).unwrap();
        for chapter in sample_every(3, crate::lesson::chapters()) {
            assert_eq!(
                round_trip(&Lesson::from_prose(&text(chapter.en), &text(chapter.zh)).unwrap()),
                0,
                "{}",
                chapter.name
            );
        }
        for built_in in sample_every(2, built_in_lessons()) {
            let lesson = Lesson::parse(built_in.json).unwrap();
            assert_eq!(round_trip(&lesson), 0, "{}", built_in.name);
            round_trip(&lesson.edition(Edition::WithoutAnswers));
        }
    }

    #[test]
    fn what_prose_cannot_say_stays_in_the_lab_block() {
        let question = json!({ "ask": { "en": "Look.\nWho?" }, "forecast": "master", "until": "20s" });
        let steps = json!([
            { "moment": { "scenario": "database: 5", "at": "9s" }, "text": { "en": "Five nodes.\n\n- a\n- b\n```sh\nls\n```" } },
            { "text": { "en": "## One\n## Two\n> Quoted" } },
            { "text": { "zh": "# 标题" }, "question": question },
        ]);
        let lesson =
            Lesson::parse(&json!({ "lesson": 9, "notes": { "en": "One\nTwo" }, "steps": steps }).to_string()).unwrap();
        assert_eq!(round_trip(&lesson), 2);
        assert!(MarkdownFiles::of(&lesson).file(Lang::En).contains("##\n\n```ha-lab\ndatabase"));
    }

    #[test]
    fn a_file_holds_its_pictures() {
        let mut lesson = Lesson::from_prose("## Zones\n![Two *zones*](<my zones.svg>) for 2*3*4", "").unwrap();
        lesson.pictures.insert("my zones.svg", b"<svg/>").unwrap();
        assert_eq!(round_trip(&lesson), 0);
        let file = MarkdownFiles::of(&lesson).file(Lang::En);
        assert!(
            file.contains("![Two *zones*][my zones.svg]")
                && file.ends_with("[my zones.svg]: data:image/svg+xml;base64,PHN2Zy8+\n")
        );
    }

    #[test]
    fn a_files_name_gives_its_lesson_and_its_language() {
        for (path, expected) in [
            ("week1.en.md", Some(("week1", Lang::En))),
            ("a/第 1 周.ZH (2).MD", Some(("a/第 1 周", Lang::Zh))),
            ("v1.2.markdown", Some(("v1.2", Lang::En))),
            ("week1.json", None),
        ] {
            let name = MarkdownName::of(path);
            assert_eq!(name.as_ref().map(|name| (&*name.stem, name.lang)), expected);
        }
    }
}
