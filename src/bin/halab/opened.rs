//! What the commands open: scenarios, moments and lessons, from files, by name or as links.

use std::fmt;
use std::path::Path;

use ha_lab_engine::lesson::{self, Lesson};
use ha_lab_engine::player::{CarriedOver, Player, Session};
use ha_lab_engine::scenario::{self, Scenario, Target};
use ha_lab_engine::snapshot::{self, Snapshot};
use ha_lab_sim::SimTime;
use ha_lab_text::{self as i18n, Lang};
use serde_json::Value;

use super::overrides::Overrides;
use super::replaced::Replaced;
use super::{Failure, input};

/// What a document is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    Scenario,
    Moment,
    Lesson,
}

impl fmt::Display for Kind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Scenario => "scenario",
            Self::Moment => "moment",
            Self::Lesson => "lesson",
        })
    }
}

/// A document that is valid.
pub enum Opened {
    Scenario(Box<Scenario>),
    Moment(Box<Snapshot>),
    Lesson(Lesson),
}

/// A valid document with the overrides applied.
pub struct Document {
    pub opened: Opened,
    /// What messages call it.
    pub name: String,
    /// The texts of its files, if it is a lesson in Markdown.
    pub prose: Vec<String>,
    pub replaced: Replaced,
}

/// Shortest word of a link: what is shorter is the name of a file that is missing.
const SHORTEST_LINK: usize = 30;

/// Whether this is an address of the page, or the word at its end.
fn is_link(text: &str) -> bool {
    let is_word = |word: &str| word.bytes().all(|letter| letter.is_ascii_alphanumeric() || b"-_".contains(&letter));
    let packed = text.split_once('.').filter(|(way, _)| way.parse::<u64>().is_ok());
    text.contains("#m=")
        || text.starts_with("http://")
        || text.starts_with("https://")
        || packed.is_some_and(|(_, word)| word.len() >= SHORTEST_LINK && is_word(word))
}

/// By its fields; of what is not even JSON, by the first one.
fn kind_of(text: &str) -> Kind {
    let text = text.trim_start_matches('\u{feff}').trim();
    if is_link(text) && !text.starts_with('{') {
        return Kind::Moment;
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
        (false, true) => Kind::Moment,
        _ => Kind::Scenario,
    }
}

/// Opens a lesson that is written as prose, with its other language if that lies beside it: `name.en.md` and `name.zh.md`.
fn prose(from: &str) -> Result<Document, Failure> {
    let (stem, is_chinese) = match from.strip_suffix(".zh.md") {
        Some(stem) => (stem, true),
        None => (from.strip_suffix(".en.md").unwrap_or(from), false),
    };
    let (this, name) = input::read(from, lesson::limits::DOCUMENT_BYTES)?;
    let beside = format!("{stem}.{}.md", if is_chinese { "en" } else { "zh" });
    let other = if Path::new(&beside).exists() {
        input::read(&beside, lesson::limits::DOCUMENT_BYTES)?.0
    } else {
        String::new()
    };
    let (en, zh) = if is_chinese { (&other, &this) } else { (&this, &other) };
    match Lesson::from_prose(en, zh) {
        Ok(lesson) => Ok(Document {
            opened: Opened::Lesson(lesson),
            name,
            prose: vec![this, other],
            replaced: Replaced::default(),
        }),
        Err(problems) => Err(Failure::Document { name, kind: Kind::Lesson, problems }),
    }
}

/// Opens a file, a built-in scenario, a link, or standard input.
pub fn open(from: &str, overrides: &Overrides) -> Result<Document, Failure> {
    Source::read(from)?.open(overrides)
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
    pub fn read(from: &str) -> Result<Self, Failure> {
        if Path::new(from).extension().is_some_and(|ending| ending == "md") {
            return Ok(Self::Markdown(from.to_owned()));
        }
        let (text, name) = if is_link(from) && !Path::new(from).exists() {
            (from.to_owned(), "the link".to_owned())
        } else {
            input::read_or_preset(from, lesson::limits::DOCUMENT_BYTES)?
        };
        Ok(Self::Text { text, name })
    }

    fn open(&self, overrides: &Overrides) -> Result<Document, Failure> {
        let document = match self {
            Self::Markdown(path) => prose(path)?,
            Self::Text { text, name } => {
                let (opened, replaced) = parse(text, name, overrides)?;
                Document { opened, name: name.clone(), prose: Vec::new(), replaced }
            }
        };
        if matches!(document.opened, Opened::Lesson(_)) && !overrides.is_empty() {
            let said = format!("{} is a lesson; only a scenario or a link takes {}.", document.name, overrides.flags());
            return Err(Failure::Usage(said));
        }
        Ok(document)
    }

    /// Returns the session to run: a link's, or a new one for a scenario.
    pub fn playing(&self, overrides: &Overrides) -> Result<Playing, Failure> {
        let Document { opened, name, replaced, .. } = self.open(overrides)?;
        Ok(match opened {
            Opened::Scenario(scenario) => {
                let (seed, now) = (scenario.seed, SimTime::ZERO);
                let session = Session { scenario: *scenario, seed, actions: Vec::new(), undone: Vec::new(), now };
                Playing { name, session, moment: None, selected: None, replaced }
            }
            Opened::Moment(moment) => {
                let when = Some((moment.session.now, moment.hash));
                Playing { name, moment: when, selected: moment.shown.select, session: moment.session, replaced }
            }
            Opened::Lesson(_) => {
                let said = format!("{name} is a lesson, which has several moments: 'halab check' plays them.");
                return Err(Failure::Usage(said));
            }
        })
    }

    /// Returns the scenario. A link's manual actions become part of its schedule before the overrides are applied.
    pub fn load(&self, overrides: &Overrides) -> Result<Loaded, Failure> {
        if let Self::Text { text, name } = self
            && kind_of(text) == Kind::Scenario
        {
            let (scenario, replaced) = overrides.parse(text, name)?;
            return Ok(Loaded { scenario, name: name.clone(), replaced });
        }
        let Playing { name, session, .. } = self.playing(&Overrides::default())?;
        let scenario = if session.actions.is_empty() && session.seed == session.scenario.seed {
            session.scenario
        } else {
            let (player, _): (Player, _) = session.resume();
            player.as_scenario()
        };
        if overrides.is_empty() {
            return Ok(Loaded { scenario, name, replaced: Replaced::default() });
        }
        let (scenario, replaced) = overrides.parse(&scenario.to_json(), &name)?;
        Ok(Loaded { scenario, name, replaced })
    }
}

fn parse(text: &str, name: &str, overrides: &Overrides) -> Result<(Opened, Replaced), Failure> {
    let kind = kind_of(text);
    let invalid = |problems| Failure::Document { name: name.to_owned(), kind, problems };
    Ok(match kind {
        Kind::Scenario => {
            let (scenario, replaced) = overrides.parse(text, name)?;
            (Opened::Scenario(Box::new(scenario)), replaced)
        }
        Kind::Moment => {
            let (mut moment, mut replaced) = (moment(text).map_err(invalid)?, Replaced::default());
            if !overrides.is_empty() {
                (moment.session, replaced) = overridden(moment.session.clone(), name, overrides)?;
                // The link's hash belongs to the unchanged scenario.
                moment.hash = None;
            }
            (Opened::Moment(Box::new(moment)), replaced)
        }
        Kind::Lesson => (Opened::Lesson(Lesson::parse(text).map_err(invalid)?), Replaced::default()),
    })
}

/// Applies the overrides to a link's session. Manual actions that the new scenario doesn't allow are reported and dropped.
fn overridden(session: Session, name: &str, overrides: &Overrides) -> Result<(Session, Replaced), Failure> {
    let (scenario, replaced) = overrides.parse(&session.scenario.to_json(), name)?;
    let seed = if overrides.sets("seed") { scenario.seed } else { session.seed };
    let (player, now) = session.resume();
    let CarriedOver { player, dropped, .. } = player.carry_over(scenario);
    for action in dropped {
        eprintln!("halab: skipped, because the changed scenario doesn't allow it: {}", i18n::action(Lang::En, &action));
    }
    Ok((Session { seed, now, ..player.session() }, replaced))
}

/// A link, or a moment written as JSON.
fn moment(text: &str) -> Result<Snapshot, scenario::Problems> {
    let quoted = |text: &str| {
        let short: String = text.trim().chars().take(40).filter(|letter| !letter.is_control()).collect();
        if short.len() < text.trim().len() { format!("\"{short}…\"") } else { format!("\"{short}\"") }
    };
    let read = if text.trim_start_matches('\u{feff}').trim_start().starts_with('{') {
        Snapshot::from_value(&scenario::read_as(text, snapshot::MAX_BYTES)?)
    } else {
        Snapshot::from_link(text)
    };
    read.map_err(|why| why.problems(quoted(text)))
}

/// What is to be played: a moment, or a scenario that nobody has touched.
pub struct Playing {
    pub name: String,
    pub session: Session,
    /// The playhead and the hash of the trace up to there, of a moment.
    pub moment: Option<(SimTime, Option<u64>)>,
    /// Whom the page showed beside it.
    pub selected: Option<Target>,
    pub replaced: Replaced,
}

/// A scenario with the overrides applied.
pub struct Loaded {
    pub scenario: Scenario,
    pub name: String,
    pub replaced: Replaced,
}

/// Reads a scenario from a file, a built-in name, a link, or standard input.
pub fn load(from: &str, overrides: &Overrides) -> Result<Loaded, Failure> {
    Source::read(from)?.load(overrides)
}
