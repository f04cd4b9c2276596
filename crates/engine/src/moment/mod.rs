//! A moment as a short text: what links, lessons and everything that is built on them are made of.
//!
//! A [`Moment`] is a [`Session`] with what the page showed. Its text names a ready scenario and says only what differs
//! from it, so an ordinary session fits into an address: [`Moment::to_link`].
//!
//! What always holds: a text of an older release is read, for its first field is the number of its format; whatever else
//! comes in ends in a [`MomentError`] that says what is wrong, and nothing is built before all of it has been checked.
//!
//! ```
//! use ha_lab_engine::moment::Moment;
//! use ha_lab_engine::player::Player;
//! use ha_lab_engine::scenario::{Action, Target, parse, preset};
//! use ha_lab_engine::sim::SimTime;
//!
//! let mut player = Player::new(parse(preset("crash").unwrap().json).unwrap());
//! player.seek(SimTime::from_us(5_000_000));
//! player.act(Action::MachineCrash { on: Target::Master }).unwrap();
//! player.seek(SimTime::from_us(9_000_000));
//! let text = Moment::of(&player).to_text();
//! assert!(text.len() < 200, "{text}");
//!
//! // Whoever reads it plays to the same moment, and can tell that it is the same.
//! let moment = Moment::from_text(&text).unwrap();
//! let (mut again, at) = moment.session.resume();
//! again.seek(at);
//! assert_eq!(Some(again.hash()), moment.hash);
//! ```

mod beside;
mod difference;
mod link;
mod wrong;

use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};

pub use beside::Beside;
pub use link::unpack;

use crate::player::{Player, Session, SessionError};
use crate::scenario::{Scenario, Target, Text, parse, preset, presets, shorten, to_value};

/// The number of the format that is written.
pub const VERSION: u64 = 1;
/// The longest text that is read, in bytes: a scenario of the greatest length with a thousand actions has half of it.
pub const LONGEST: usize = 1 << 20;
/// The latest playhead, in microseconds: 100,000 hours, which a page at its highest speed reaches after four days.
pub const LATEST_US: u64 = 100_000 * 3_600_000_000;

/// Everything that decides what somebody saw.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Moment {
    /// What was played, what was done, and how far it was.
    pub session: Session,
    /// The hash of the trace up to there; who plays there again can compare it.
    pub hash: Option<u64>,
    /// What the page showed of it.
    pub shown: Shown,
}

/// What the page showed. Whatever is left out is as the page has it for newcomers.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Shown {
    /// `en` or `zh`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lang: Option<String>,
    /// The selected machine.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub select: Option<Target>,
    /// The open page of the inspector, by its name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tab: Option<String>,
    /// Thousandths of real time.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub speed_permille: Option<u32>,
    /// `stage` or `spacetime`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub view: Option<String>,
    /// The chosen event, by its number in the trace.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub event: Option<u64>,
    /// What led to that event is listed.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub why: bool,
    /// The outage that is taken apart, by its place in the ledger.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub outage: Option<usize>,
}

/// Why a text is no moment.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum MomentError {
    /// It is longer than anything that this program writes.
    #[error("it is longer than {LONGEST} bytes")]
    TooLong,
    /// It is not JSON, or not an object.
    #[error("it is damaged: a part of it may be missing")]
    Damaged,
    /// It was made by a later release.
    #[error("it was made by a newer release (format {0}; this one reads up to {VERSION})")]
    Newer(u64),
    /// It names a ready scenario that there is not.
    #[error("there is no ready scenario '{0}'")]
    Unknown(String),
    /// Something in it cannot be read.
    #[error("{0}")]
    Session(#[from] SessionError),
}

/// How a text names a scenario: a ready one, and what differs from it.
///
/// Finding that out takes longer than all the rest, and a run has one scenario: who writes its moments again and again keeps
/// this.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Origin(Map<String, Value>);

impl Origin {
    /// That of a scenario.
    pub fn of(scenario: &Scenario) -> Self {
        let mut text = Map::new();
        let (name, base) = nearest(scenario);
        if let Some(name) = name {
            text.insert("of".into(), name.into());
        }
        if let Some(but) = difference::between(&to_value(&base), &to_value(scenario)) {
            text.insert("but".into(), but);
        }
        Self(text)
    }
}

impl Moment {
    /// The moment at which a player is, as the page shows it to newcomers.
    pub fn of(player: &Player) -> Self {
        Self { session: player.session(), hash: Some(player.hash()), shown: Shown::default() }
    }

    /// As the shortest JSON that says it.
    pub fn to_text(&self) -> String {
        self.to_text_from(&Origin::of(&self.session.scenario))
    }

    fn to_text_from(&self, origin: &Origin) -> String {
        Value::Object(self.to_map(origin)).to_string()
    }

    fn to_map(&self, origin: &Origin) -> Map<String, Value> {
        let Session { scenario, seed, actions, undone, now } = &self.session;
        let mut text = origin.0.clone();
        text.insert("moment".into(), VERSION.into());
        if *seed != scenario.seed {
            text.insert("seed".into(), (*seed).into());
        }
        for (field, actions) in [("did", actions), ("undone", undone)] {
            if !actions.is_empty() {
                let actions = actions.iter().map(|(at, action)| json!([at.us(), to_value(action)])).collect();
                text.insert(field.into(), actions);
            }
        }
        text.insert("at".into(), now.us().into());
        if let Some(hash) = self.hash {
            text.insert("hash".into(), format!("{hash:016x}").into());
        }
        if self.shown != Shown::default() {
            text.insert("shown".into(), to_value(&self.shown));
        }
        text
    }

    /// What was written.
    ///
    /// # Errors
    ///
    /// Says what is wrong with it.
    pub fn from_text(text: &str) -> Result<Self, MomentError> {
        if text.len() > LONGEST {
            return Err(MomentError::TooLong);
        }
        let document: Value = serde_json::from_str(text).map_err(|_| MomentError::Damaged)?;
        Self::from_value(&document)
    }

    /// The same of a document that has been read.
    ///
    /// # Errors
    ///
    /// Says what is wrong with it.
    pub fn from_value(document: &Value) -> Result<Self, MomentError> {
        match document["moment"].as_u64() {
            None | Some(0) => return Err(MomentError::Damaged),
            Some(VERSION) => {}
            Some(newer) => return Err(MomentError::Newer(newer)),
        }
        let base = match document["of"].as_str() {
            Some(name) => ready_made(name)?,
            None => parse(EMPTY).expect("it is valid"),
        };
        wrong::check(document)?;
        let mut scenario = to_value(&base);
        difference::lay(&document["but"], &mut scenario);
        let seed = if document["seed"].is_null() { &scenario["seed"] } else { &document["seed"] };
        let session = json!({
            "seed": seed, "now_us": document["at"], "scenario": scenario,
            "actions": wrong::actions(&document["did"]), "undone": wrong::actions(&document["undone"]),
        });
        let hash = document["hash"].as_str().and_then(|hash| u64::from_str_radix(hash, 16).ok());
        // What it showed is not worth refusing the rest for.
        let shown = Shown::deserialize(&document["shown"]).unwrap_or_default();
        let session = Session::from_json(&session.to_string()).map_err(wrong::in_moment)?;
        Ok(Self { session, hash, shown })
    }
}

/// The ready scenario of this name.
fn ready_made(name: &str) -> Result<Scenario, MomentError> {
    let ready = preset(name).ok_or_else(|| MomentError::Unknown(shorten(name)))?;
    Ok(parse(ready.json).expect("ready scenarios are valid"))
}

/// What a file with this scenario is called: the ready scenario that it is or comes from, or its title, without what file
/// systems do not like.
pub fn file_name(scenario: &Scenario) -> String {
    let title = if scenario.title.en.is_empty() { &scenario.title.zh } else { &scenario.title.en };
    ready(scenario).map_or_else(|| file_words(title), str::to_owned)
}

/// The name of the ready scenario that this is or comes from, if it is one.
pub fn ready(scenario: &Scenario) -> Option<&'static str> {
    nearest(scenario).0
}

/// A title as a part of a file's name.
pub fn file_words(title: &str) -> String {
    let name = words(title);
    if name.is_empty() { "own-system".to_owned() } else { name }
}

/// A title without what file systems do not like; empty if nothing is left.
pub fn file_name_of(title: &Text) -> String {
    words(if title.en.is_empty() { &title.zh } else { &title.en })
}

fn words(title: &str) -> String {
    let title = title.to_lowercase();
    let words: Vec<&str> =
        title.split(|letter: char| !letter.is_alphanumeric()).filter(|word| !word.is_empty()).collect();
    words.join("-").chars().take(NAME).collect()
}

/// Most letters of a file's name that come from a title.
const NAME: usize = 40;

/// A scenario in which everything is as it is when nobody says otherwise.
const EMPTY: &str = r#"{"version": 1}"#;

/// The ready scenario with the same title, with its name; or the one in which nothing is said.
fn nearest(scenario: &Scenario) -> (Option<&'static str>, Scenario) {
    let title = &scenario.title;
    let same = presets().iter().filter(|preset| !title.en.is_empty() && preset.json.contains(title.en.as_str()));
    let read = |json| parse(json).expect("ready scenarios are valid");
    let mut found = same.map(|preset| (Some(preset.name), read(preset.json)));
    found.find(|(_, ready)| ready.title == *title).unwrap_or_else(|| (None, read(EMPTY)))
}

#[cfg(test)]
mod tests;
