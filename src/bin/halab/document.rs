//! Loads scenarios, snapshots and lessons from files, built-in names or links, and applies `--timings` and `--set`.

use std::fmt;
use std::path::Path;

use ha_lab_engine::lesson::{self, Lesson, ScenarioWarnings};
use ha_lab_engine::player::{CarriedOver, Player, Session};
use ha_lab_engine::scenario::{self, Expected, Scenario, Target};
use ha_lab_engine::snapshot::{self, Snapshot};
use ha_lab_sim::SimTime;
use ha_lab_text::{self as i18n, Lang};
use ha_lab_view::lesson::markdown_file::MarkdownName;
use serde_json::Value;

use crate::error::Error;
use crate::language::{lang, pick, tr};
use crate::overrides::Overrides;
use crate::preset_report::PresetReport;
use crate::{configuration, input, lesson_pictures};

/// The type of a document. Its `Display` form appears in JSON output.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    Scenario,
    Snapshot,
    Lesson,
}

impl fmt::Display for Kind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Scenario => "scenario",
            Self::Snapshot => "moment",
            Self::Lesson => "lesson",
        })
    }
}

impl Kind {
    /// Returns its name in a message.
    pub fn noun(self) -> &'static str {
        match self {
            Self::Scenario => pick("scenario", "场景"),
            Self::Snapshot => pick("moment", "快照"),
            Self::Lesson => pick("lesson", "课程"),
        }
    }
}

/// The parsed content of a document.
pub enum Content {
    Scenario(Box<Scenario>),
    Snapshot(Box<Snapshot>),
    Lesson(Lesson),
}

/// A valid document with the overrides applied.
pub struct Document {
    pub content: Content,
    /// Its name in messages.
    pub name: String,
    /// The source of a Markdown lesson in both languages, empty for a missing one. Other documents have no entries.
    pub markdown: Vec<String>,
    pub preset_report: PresetReport,
}

/// The minimum length of a link's payload. A shorter argument is treated as a file name.
const MIN_PAYLOAD_LEN: usize = 30;

/// Whether the text is a URL of the page, or only the `VERSION.PAYLOAD` at its end.
pub fn is_link(text: &str) -> bool {
    let is_base64 = |payload: &str| payload.bytes().all(|c| c.is_ascii_alphanumeric() || b"-_".contains(&c));
    let parts = text.split_once('.').filter(|(version, _)| version.parse::<u64>().is_ok());
    text.contains("#m=")
        || lesson::is_link(text)
        || text.starts_with("http://")
        || text.starts_with("https://")
        || parts.is_some_and(|(_, payload)| payload.len() >= MIN_PAYLOAD_LEN && is_base64(payload))
}

/// Detects the type of a document from its fields. For invalid JSON, only the first field counts.
fn kind_of(text: &str) -> Kind {
    let text = text.trim_start_matches('\u{feff}').trim();
    // A comment may contain a link.
    if scenario::is_yaml(text) {
        return Kind::Scenario;
    }
    if lesson::is_link(text) {
        return Kind::Lesson;
    }
    if is_link(text) && !text.starts_with('{') {
        return Kind::Snapshot;
    }
    let document: Option<Value> = serde_json::from_str(text).ok();
    let first = text.trim_start_matches('{').trim_start();
    let has = |field: &str| match &document {
        Some(document) => document.get(field).is_some(),
        None => {
            first.strip_prefix('"').and_then(|name| name.strip_prefix(field)).is_some_and(|rest| rest.starts_with('"'))
        }
    };
    match (has("lesson"), has("moment")) {
        (true, _) => Kind::Lesson,
        (false, true) => Kind::Snapshot,
        _ => Kind::Scenario,
    }
}

/// Opens a Markdown lesson, and its translation if that exists: `name.en.md` and `name.zh.md`.
fn open_markdown(location: &str) -> Result<Document, Error> {
    let MarkdownName { stem, lang: language } = MarkdownName::of(location).expect("it has the extension");
    let (extension, is_chinese) = (location.rsplit('.').next().unwrap_or_default(), language == Lang::Zh);
    let (this, name) = input::read(location, lesson::limits::DOCUMENT_BYTES)?;
    let codes = if is_chinese { ["en", "EN"] } else { ["zh", "ZH"] };
    let mut translations =
        codes.iter().flat_map(|code| [extension, "md", "MD"].map(|extension| format!("{stem}.{code}.{extension}")));
    let other = if let Some(translation) = translations.find(|path| Path::new(path).exists()) {
        input::read(&translation, lesson::limits::DOCUMENT_BYTES)?.0
    } else {
        String::new()
    };
    let (en, zh) = if is_chinese { (&other, &this) } else { (&this, &other) };
    warn_of_lesson(&name, &ScenarioWarnings::in_markdown(en, zh));
    match Lesson::from_prose(en, zh) {
        Ok(mut lesson) => {
            lesson_pictures::add(&mut lesson, Path::new(location), &name);
            let (content, markdown) = (Content::Lesson(lesson), vec![this, other]);
            Ok(Document { content, name, markdown, preset_report: PresetReport::default() })
        }
        Err(problems) => Err(Error::Document { name, kind: Kind::Lesson, problems: worded(problems) }),
    }
}

/// Prints a warning on standard error. `place` is a file, or a file and a line.
pub fn warn(place: &str, message: &str) {
    eprintln!("{place}: {}", tr!("warning: {message}", "警告：{message}"));
}

fn warn_of_lesson(file: &str, scenarios: &[ScenarioWarnings]) {
    for message in scenarios.iter().flat_map(|found| i18n::lesson_warnings(lang(), found)) {
        warn(file, &message);
    }
}

/// Opens a file, a built-in scenario, a link, or standard input.
pub fn open(location: &str, overrides: &Overrides) -> Result<Document, Error> {
    Source::read(location)?.open(overrides)
}

/// Input that has been read but not validated. It can be opened twice, even if it came from standard input.
pub enum Source {
    Text {
        text: String,
        name: String,
    },
    /// The path of a lesson in Markdown, which may have a second file.
    Markdown(String),
}

impl Source {
    /// Reads the input, and prints the warnings about a scenario's lines on standard error.
    pub fn read(location: &str) -> Result<Self, Error> {
        Self::read_at(location, None)
    }

    /// Like [`Self::read`], but `origin` may give the file and the line where the text starts.
    pub fn read_at(location: &str, origin: Option<(&str, usize)>) -> Result<Self, Error> {
        if MarkdownName::of(location).is_some() {
            return Ok(Self::Markdown(location.to_owned()));
        }
        let (text, name) = if is_link(location) && !Path::new(location).exists() {
            (location.to_owned(), tr!("the link", "链接"))
        } else if Path::new(location).is_dir() {
            let (files, _) = configuration::files::read(&[location.to_owned()])?;
            (configuration::scenario_of(&files, location)?, location.to_owned())
        } else {
            input::read_or_built_in(location, lesson::limits::DOCUMENT_BYTES)?
        };
        let is_document = is_link(text.trim()) && !text.trim().contains('\n');
        let text = if is_document { text } else { configuration::as_scenario(text, &name)? };
        if scenario::is_yaml(&text) {
            let (file, first) = origin.unwrap_or((&name, 1));
            for problem in configuration::recorded_problems(&text) {
                warn(&format!("{file}:{first}"), &problem);
            }
            for found in scenario::read_with_warnings(&text).map_or_default(|(_, warnings)| warnings) {
                warn(&format!("{file}:{}", first + found.line - 1), &i18n::warning(lang(), &found.kind));
            }
        } else if kind_of(&text) == Kind::Lesson {
            warn_of_lesson(&name, &ScenarioWarnings::in_json(&text));
        } else if let Some(warning) = scenario::parse(&text).ok().and_then(|scenario| scenario.ttl_warning()) {
            warn(&name, &i18n::warning(lang(), &warning));
        }
        Ok(Self::Text { text, name })
    }

    /// Whether the input is meant as a lesson.
    pub fn is_lesson(&self) -> bool {
        match self {
            Self::Markdown(_) => true,
            Self::Text { text, .. } => kind_of(text) == Kind::Lesson,
        }
    }

    pub fn open(&self, overrides: &Overrides) -> Result<Document, Error> {
        let document = match self {
            Self::Markdown(path) => open_markdown(path)?,
            Self::Text { text, name } => {
                let (content, preset_report) = parse(text, name, overrides)?;
                Document { content, name: name.clone(), markdown: Vec::new(), preset_report }
            }
        };
        if matches!(document.content, Content::Lesson(_)) && !overrides.is_empty() {
            let message = tr!(
                "{} is a lesson; only a scenario or a link takes {}.",
                "{} 是课程；只有场景或链接可以使用 {}。",
                document.name,
                overrides.flags()
            );
            return Err(Error::Usage(message));
        }
        Ok(document)
    }

    /// Returns the session to run: a snapshot's, or a new one for a scenario.
    pub fn playback(&self, overrides: &Overrides) -> Result<Playback, Error> {
        let Document { content, name, preset_report, .. } = self.open(overrides)?;
        Ok(match content {
            Content::Scenario(scenario) => {
                let (seed, now) = (scenario.seed, SimTime::ZERO);
                let session = Session { scenario: *scenario, seed, actions: Vec::new(), undone: Vec::new(), now };
                Playback { name, session, snapshot: None, selected: None, preset_report }
            }
            Content::Snapshot(snapshot) => {
                let position = Some((snapshot.session.now, snapshot.hash));
                Playback {
                    name,
                    snapshot: position,
                    selected: snapshot.shown.select,
                    session: snapshot.session,
                    preset_report,
                }
            }
            Content::Lesson(_) => {
                let message = tr!(
                    "{name} is a lesson, which has several moments: 'halab check' plays them.",
                    "{name} 是课程，含有多个快照；请用 halab check 运行。"
                );
                return Err(Error::Usage(message));
            }
        })
    }

    /// Returns the text and its name, if it is a scenario rather than a link or a lesson.
    pub fn scenario_text(&self) -> Option<(&str, &str)> {
        match self {
            Self::Text { text, name } if kind_of(text) == Kind::Scenario => Some((text, name)),
            _ => None,
        }
    }

    /// Returns the scenario. A link's manual actions become part of its schedule before the overrides are applied.
    pub fn load(&self, overrides: &Overrides) -> Result<Loaded, Error> {
        if let Some((text, name)) = self.scenario_text() {
            let (scenario, preset_report) = overrides.parse(text, name)?;
            return Ok(Loaded { scenario, name: name.to_owned(), preset_report });
        }
        let Playback { name, session, .. } = self.playback(&Overrides::default())?;
        let scenario = if session.actions.is_empty() && session.seed == session.scenario.seed {
            session.scenario
        } else {
            let (player, _): (Player, _) = session.resume();
            player.as_scenario()
        };
        if overrides.is_empty() {
            return Ok(Loaded { scenario, name, preset_report: PresetReport::default() });
        }
        let (scenario, preset_report) = overrides.parse(&scenario.to_json(), &name)?;
        Ok(Loaded { scenario, name, preset_report })
    }
}

fn parse(text: &str, name: &str, overrides: &Overrides) -> Result<(Content, PresetReport), Error> {
    let kind = kind_of(text);
    let invalid = |problems| Error::Document { name: name.to_owned(), kind, problems: worded(problems) };
    Ok(match kind {
        Kind::Scenario => {
            let (scenario, preset_report) = overrides.parse(text, name)?;
            crate::script::check_syntax(name, &scenario)?;
            // The text's own warning has been printed.
            let before = || scenario::read(text).ok().and_then(|unchanged| unchanged.ttl_warning());
            if let Some(warning) = scenario.ttl_warning().filter(|warning| before().as_ref() != Some(warning)) {
                warn(name, &i18n::warning(lang(), &warning));
            }
            (Content::Scenario(Box::new(scenario)), preset_report)
        }
        Kind::Snapshot => {
            let (mut snapshot, mut preset_report) = (parse_snapshot(text).map_err(invalid)?, PresetReport::default());
            if !overrides.is_empty() {
                (snapshot.session, preset_report) = apply_overrides(snapshot.session.clone(), name, overrides)?;
                // The link's hash belongs to the unchanged scenario.
                snapshot.hash = None;
            }
            (Content::Snapshot(Box::new(snapshot)), preset_report)
        }
        Kind::Lesson => (Content::Lesson(Lesson::read(text).map_err(invalid)?), PresetReport::default()),
    })
}

/// Replaces the mistakes of a lesson's YAML scenarios by their messages, which the engine doesn't have.
fn worded(mut problems: scenario::Problems) -> scenario::Problems {
    for problem in problems.0.iter_mut().filter(|problem| matches!(problem.expected, Expected::Correction(_))) {
        problem.expected = Expected::Other(i18n::expected(lang(), &problem.expected));
    }
    problems
}

/// Applies the overrides to a link's session. Manual actions that the new scenario doesn't allow are reported and dropped.
fn apply_overrides(session: Session, name: &str, overrides: &Overrides) -> Result<(Session, PresetReport), Error> {
    let (scenario, preset_report) = overrides.parse(&session.scenario.to_json(), name)?;
    let seed = if overrides.sets("seed") { scenario.seed } else { session.seed };
    let (player, now) = session.resume();
    let CarriedOver { player, dropped, .. } = player.carry_over(scenario);
    for action in dropped {
        let action = i18n::action(lang(), &action);
        eprintln!(
            "halab: {}",
            tr!(
                "skipped, because the changed scenario doesn't allow it: {action}",
                "修改后的场景不允许此操作，已跳过：{action}"
            )
        );
    }
    Ok((Session { seed, now, ..player.session() }, preset_report))
}

/// Parses a snapshot, given as a link or as JSON.
fn parse_snapshot(text: &str) -> Result<Snapshot, scenario::Problems> {
    let quoted = |text: &str| {
        let text = ha_lab_typed::secrets::mask_secrets(text);
        let short: String = text.trim().chars().take(40).filter(|c| !c.is_control()).collect();
        if short.len() < text.trim().len() { format!("\"{short}…\"") } else { format!("\"{short}\"") }
    };
    let result = if text.trim_start_matches('\u{feff}').trim_start().starts_with('{') {
        Snapshot::from_value(&scenario::read_as(text, snapshot::MAX_BYTES)?)
    } else {
        Snapshot::from_link(text)
    };
    result.map_err(|error| error.problems(quoted(text)))
}

/// A session to run: a snapshot with its recorded actions, or a scenario from its start.
pub struct Playback {
    pub name: String,
    pub session: Session,
    /// For a snapshot: its time, and the hash of the trace up to that time.
    pub snapshot: Option<(SimTime, Option<u64>)>,
    /// The machine that was selected in the snapshot.
    pub selected: Option<Target>,
    pub preset_report: PresetReport,
}

/// A scenario with the overrides applied.
pub struct Loaded {
    pub scenario: Scenario,
    pub name: String,
    pub preset_report: PresetReport,
}

/// Reads a scenario from a file, a built-in name, a link, or standard input.
pub fn load(location: &str, overrides: &Overrides) -> Result<Loaded, Error> {
    let loaded = Source::read(location)?.load(overrides)?;
    crate::script::check_syntax(&loaded.name, &loaded.scenario)?;
    check_service(&loaded.name, &loaded.scenario)?;
    Ok(loaded)
}

/// Refuses the paper's Raft, for a command that measures or draws a service.
pub fn check_service(name: &str, scenario: &Scenario) -> Result<(), Error> {
    if scenario.shape().has_clients {
        return Ok(());
    }
    Err(Error::Usage(tr!(
        "{name} is the Raft of the paper, which has no clients and no service to measure. Use 'halab run' or 'halab figure' without \
         further choices, or product: etcd for a Raft that serves clients.",
        "{name} 是论文版 Raft，没有客户端，也没有可测量的服务。请使用不带其他选项的 halab run 或 halab figure；若要模拟对外服务的 Raft，请用 product: etcd。"
    )))
}
