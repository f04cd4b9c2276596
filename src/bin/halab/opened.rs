//! What the commands open: scenarios, moments and lessons, from files, by name or as links.

use std::fmt;
use std::path::Path;

use ha_lab::lesson::{self, Lesson};
use ha_lab::moment::{self, Moment};
use ha_lab::player::{Player, Session};
use ha_lab::scenario::{self, Scenario, Target};
use ha_lab::sim::SimTime;
use serde_json::Value;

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
    Moment(Box<Moment>),
    Lesson(Lesson),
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
fn prose(from: &str) -> Result<(Opened, String, Vec<String>), Failure> {
    let (stem, is_chinese) = match from.strip_suffix(".zh.md") {
        Some(stem) => (stem, true),
        None => (from.strip_suffix(".en.md").unwrap_or(from), false),
    };
    let (this, name) = input::read(from, lesson::limits::LARGEST)?;
    let beside = format!("{stem}.{}.md", if is_chinese { "en" } else { "zh" });
    let other =
        if Path::new(&beside).exists() { input::read(&beside, lesson::limits::LARGEST)?.0 } else { String::new() };
    let (en, zh) = if is_chinese { (&other, &this) } else { (&this, &other) };
    match Lesson::from_prose(en, zh) {
        Ok(lesson) => Ok((Opened::Lesson(lesson), name, vec![this, other])),
        Err(problems) => Err(Failure::Document { name, kind: Kind::Lesson, problems }),
    }
}

/// Opens a file, a ready scenario, a link, or standard input; gives what to call it, too.
pub fn open(from: &str) -> Result<(Opened, String), Failure> {
    open_with_prose(from).map(|(opened, name, _)| (opened, name))
}

/// The same, and the texts of its files if it is written as prose.
pub fn open_with_prose(from: &str) -> Result<(Opened, String, Vec<String>), Failure> {
    if Path::new(from).extension().is_some_and(|ending| ending == "md") {
        return prose(from);
    }
    let (text, name) = if is_link(from) && !Path::new(from).exists() {
        (from.to_owned(), "the link".to_owned())
    } else {
        input::read_or_preset(from, lesson::limits::LARGEST)?
    };
    let kind = kind_of(&text);
    let opened = match kind {
        Kind::Scenario => scenario::parse(&text).map(|scenario| Opened::Scenario(Box::new(scenario))),
        Kind::Moment => moment(&text).map(|moment| Opened::Moment(Box::new(moment))),
        Kind::Lesson => Lesson::parse(&text).map(Opened::Lesson),
    };
    match (opened, kind) {
        (Ok(opened), _) => Ok((opened, name, Vec::new())),
        (Err(problems), Kind::Scenario) => Err(Failure::Scenario { name, problems }),
        (Err(problems), kind) => Err(Failure::Document { name, kind, problems }),
    }
}

/// A link, or a moment written as JSON.
fn moment(text: &str) -> Result<Moment, scenario::Problems> {
    let quoted = |text: &str| {
        let short: String = text.trim().chars().take(40).filter(|letter| !letter.is_control()).collect();
        if short.len() < text.trim().len() { format!("\"{short}…\"") } else { format!("\"{short}\"") }
    };
    let read = if text.trim_start_matches('\u{feff}').trim_start().starts_with('{') {
        Moment::from_value(&scenario::read_as(text, moment::LONGEST)?)
    } else {
        Moment::from_link(text)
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
}

/// Opens what can be played as it is.
pub fn playing(from: &str) -> Result<Playing, Failure> {
    let (opened, name) = open(from)?;
    Ok(match opened {
        Opened::Scenario(scenario) => {
            let (seed, now) = (scenario.seed, SimTime::ZERO);
            let session = Session { scenario: *scenario, seed, actions: Vec::new(), undone: Vec::new(), now };
            Playing { name, session, moment: None, selected: None }
        }
        Opened::Moment(moment) => {
            let when = Some((moment.session.now, moment.hash));
            Playing { name, moment: when, selected: moment.shown.select, session: moment.session }
        }
        Opened::Lesson(_) => {
            let said = format!("{name} is a lesson, which has several moments: 'halab check' plays them.");
            return Err(Failure::Usage(said));
        }
    })
}

/// The scenario of what can be played; what was done by hand is in its schedule.
pub fn scenario_of(Playing { name, session, .. }: Playing) -> (Scenario, String) {
    if session.actions.is_empty() && session.seed == session.scenario.seed {
        return (session.scenario, name);
    }
    let (player, _): (Player, _) = session.resume();
    (player.as_scenario(), name)
}
