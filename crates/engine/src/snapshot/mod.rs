//! Snapshots: compact descriptions of a point in a run, used by links and lessons.
//!
//! A [`Snapshot`] is a [`Session`] plus the view state. Its JSON names a built-in scenario and lists only the
//! differences, so a typical session fits in a URL ([`Snapshot::to_link`]).
//!
//! Invariants: snapshots carry a format version, so those from older releases stay readable. Invalid input yields a
//! descriptive [`SnapshotError`], and nothing is built until the whole input has been validated.
//!
//! ```
//! use ha_lab_engine::snapshot::Snapshot;
//! use ha_lab_engine::player::Player;
//! use ha_lab_engine::scenario::{Action, Target, parse, preset};
//! use ha_lab_sim::SimTime;
//!
//! let mut player = Player::new(parse(preset("crash").unwrap().json).unwrap());
//! player.seek(SimTime::from_us(5_000_000));
//! player.act(Action::MachineCrash { on: Target::Master }).unwrap();
//! player.seek(SimTime::from_us(9_000_000));
//! let text = Snapshot::of(&player).to_text();
//! assert!(text.len() < 200, "{text}");
//!
//! // The trace hash confirms that replaying the snapshot gives the same run.
//! let snapshot = Snapshot::from_text(&text).unwrap();
//! let (mut again, at) = snapshot.session.resume();
//! again.seek(at);
//! assert_eq!(Some(again.hash()), snapshot.hash);
//! ```

mod comparison;
pub(crate) mod diff;
mod link;
mod validation;

pub use comparison::ComparedRun;
use ha_lab_typed::json::shorten;
pub use link::{pack, unpack};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};

use crate::player::{Player, Session, SessionError};
use crate::scenario::{Scenario, Target, Text, loaded_presets, parse_built_in, preset, to_value};

/// The format version that is written.
pub const VERSION: u64 = 1;
/// The maximum size of a snapshot in bytes. The largest scenario with a thousand actions takes half of it.
pub const MAX_BYTES: usize = 1 << 20;
/// The maximum playhead time in microseconds: 100,000 hours, or four days of playback at top speed.
pub const MAX_TIME_US: u64 = 100_000 * 3_600_000_000;

/// A snapshot: everything needed to reproduce what a user saw.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Snapshot {
    /// The scenario, user actions and playhead.
    pub session: Session,
    /// The trace hash at the playhead, for verifying a replay.
    pub hash: Option<u64>,
    /// The view state.
    pub shown: ViewState,
}

/// The page's view state. Omitted fields take the defaults of a first visit.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct ViewState {
    /// The language: `en` or `zh`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lang: Option<String>,
    /// The selected machine.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub select: Option<Target>,
    /// The name of the open inspector tab.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tab: Option<String>,
    /// The playback speed in thousandths of real time.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub speed_permille: Option<u32>,
    /// Whether the speed is Auto.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub auto_speed: bool,
    /// Whether the logs are shown, if the user has opened or closed them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub logs: Option<bool>,
    /// The view: `stage` or `spacetime`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub view: Option<String>,
    /// The trace number of the selected event.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub event: Option<u64>,
    /// Whether the selected event's causal chain is shown.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub why: bool,
    /// The index, in the metrics recorder, of the outage whose breakdown is shown.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub outage: Option<usize>,
    /// The end of the timeline in microseconds, if that is after the playhead.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub explored_us: Option<u64>,
    /// What the tab Why? explains, unless that is the worst harm at the playhead.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub answer: Option<OpenAnswer>,
}

/// The question that the tab Why? answers.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct OpenAnswer {
    /// The name of a kind of harm, or `operations` for the user's writes and reads.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub about: Option<String>,
    /// The time of the question in microseconds, if the playhead has since gone back to a row of the answer.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub asked_at_us: Option<u64>,
    /// [`ViewState::outage`] at that time.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub outage: Option<usize>,
}

/// The reason a snapshot can't be read.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SnapshotError {
    /// The input is longer than anything this program writes.
    #[error("it is longer than {MAX_BYTES} bytes")]
    TooLong,
    /// The input is not a JSON object with a format version.
    #[error("it is damaged: a part of it may be missing")]
    Damaged,
    /// The snapshot was written by a newer release.
    #[error("it was made by a newer release (format {0}; this one reads up to {VERSION})")]
    Newer(u64),
    /// The snapshot names an unknown built-in scenario.
    #[error("there is no built-in scenario '{0}'")]
    Unknown(String),
    /// The session in the snapshot is invalid.
    #[error("{0}")]
    Session(#[from] SessionError),
}

/// A scenario expressed as a built-in scenario plus a diff.
///
/// Computing this is the slowest part of writing a snapshot, so cache it if you write many snapshots of one run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PresetDiff(Map<String, Value>);

impl PresetDiff {
    /// Computes the diff between a scenario and the built-in scenario that it is based on.
    pub fn of(scenario: &Scenario) -> Self {
        let mut fields = Map::new();
        let (name, base) = find_base(scenario);
        if let Some(name) = name {
            fields.insert("of".into(), name.into());
        }
        if let Some(changes) = diff::of_scenarios(&base, scenario) {
            fields.insert("but".into(), changes);
        }
        Self(fields)
    }
}

impl Snapshot {
    /// Takes a snapshot at the playhead, with the default view state.
    pub fn of(player: &Player) -> Self {
        Self { session: player.session(), hash: Some(player.hash()), shown: ViewState::default() }
    }

    /// Drops what holds only at this time and with this seed, after either has changed.
    pub fn drop_position(&mut self) {
        let shown = &mut self.shown;
        (self.hash, shown.event, shown.outage, shown.explored_us, shown.answer) = Default::default();
    }

    /// Serializes the snapshot as compact JSON.
    pub fn to_text(&self) -> String {
        self.to_text_from(&PresetDiff::of(&self.session.scenario))
    }

    fn to_text_from(&self, preset_diff: &PresetDiff) -> String {
        Value::Object(self.to_map(preset_diff)).to_string()
    }

    fn to_map(&self, preset_diff: &PresetDiff) -> Map<String, Value> {
        let Session { scenario, seed, actions, undone, now } = &self.session;
        let mut fields = preset_diff.0.clone();
        fields.insert("moment".into(), VERSION.into());
        if *seed != scenario.seed {
            fields.insert("seed".into(), (*seed).into());
        }
        for (field, actions) in [("did", actions), ("undone", undone)] {
            if !actions.is_empty() {
                let actions = actions.iter().map(|(at, action)| json!([at.us(), to_value(action)])).collect();
                fields.insert(field.into(), actions);
            }
        }
        fields.insert("at".into(), now.us().into());
        if let Some(hash) = self.hash {
            fields.insert("hash".into(), format!("{hash:016x}").into());
        }
        if self.shown != ViewState::default() {
            fields.insert("shown".into(), to_value(&self.shown));
        }
        fields
    }

    /// Parses a snapshot from JSON.
    ///
    /// # Errors
    ///
    /// Fails if the text is too long or is not a valid snapshot.
    pub fn from_text(text: &str) -> Result<Self, SnapshotError> {
        if text.len() > MAX_BYTES {
            return Err(SnapshotError::TooLong);
        }
        let document: Value = serde_json::from_str(text).map_err(|_| SnapshotError::Damaged)?;
        Self::from_value(&document)
    }

    /// Like [`Self::from_text`], for an already parsed document.
    ///
    /// # Errors
    ///
    /// Fails if the document is not a valid snapshot.
    pub fn from_value(document: &Value) -> Result<Self, SnapshotError> {
        match document["moment"].as_u64() {
            None | Some(0) => return Err(SnapshotError::Damaged),
            Some(VERSION) => {}
            Some(newer) => return Err(SnapshotError::Newer(newer)),
        }
        let base = match document["of"].as_str() {
            Some(name) => built_in_scenario(name)?,
            None => parse_built_in(EMPTY),
        };
        validation::check(document)?;
        let mut scenario = to_value(&base);
        diff::apply(&document["but"], &mut scenario);
        let seed = if document["seed"].is_null() { &scenario["seed"] } else { &document["seed"] };
        let session = json!({
            "seed": seed, "now_us": document["at"], "scenario": scenario,
            "actions": validation::actions(&document["did"]), "undone": validation::actions(&document["undone"]),
        });
        let hash = document["hash"].as_str().and_then(|hash| u64::from_str_radix(hash, 16).ok());
        // An invalid view state isn't worth rejecting the snapshot for.
        let mut view_state = ViewState::deserialize(&document["shown"]).unwrap_or_default();
        view_state.explored_us.take_if(|us| *us > MAX_TIME_US);
        let session = Session::from_json(&session.to_string()).map_err(validation::with_snapshot_paths)?;
        Ok(Self { session, hash, shown: view_state })
    }
}

/// Returns the built-in scenario with this name.
fn built_in_scenario(name: &str) -> Result<Scenario, SnapshotError> {
    let built_in = preset(name).ok_or_else(|| SnapshotError::Unknown(shorten(name)))?;
    Ok(built_in.scenario())
}

/// Returns a file name for the scenario: the name of the built-in scenario it is based on, or its sanitized title.
pub fn file_name(scenario: &Scenario) -> String {
    let title = if scenario.title.en.is_empty() { &scenario.title.zh } else { &scenario.title.en };
    base_preset(scenario).map_or_else(|| sanitize_file_name(title), str::to_owned)
}

/// Returns the name of the built-in scenario that this one is based on, if any.
pub fn base_preset(scenario: &Scenario) -> Option<&'static str> {
    find_base(scenario).0
}

/// Sanitizes a title for use in a file name, with a fallback if nothing is left.
pub fn sanitize_file_name(title: &str) -> String {
    let name = slug(title);
    if name.is_empty() { "own-system".to_owned() } else { name }
}

/// Sanitizes a title for use in a file name. The result may be empty.
pub fn file_name_of(title: &Text) -> String {
    slug(if title.en.is_empty() { &title.zh } else { &title.en })
}

fn slug(title: &str) -> String {
    let title = title.to_lowercase();
    let words: Vec<&str> = title.split(|ch: char| !ch.is_alphanumeric()).filter(|word| !word.is_empty()).collect();
    words.join("-").chars().take(MAX_FILE_NAME_CHARS).collect()
}

/// The maximum number of characters that a file name takes from a title.
const MAX_FILE_NAME_CHARS: usize = 40;

/// A scenario with only default values.
const EMPTY: &str = r#"{"version": 1}"#;

/// Returns the built-in scenario with the same title and its name, or else the all-defaults scenario.
pub(crate) fn find_base(scenario: &Scenario) -> (Option<&'static str>, Scenario) {
    let title = &scenario.title;
    let candidates =
        loaded_presets().iter().filter(|preset| !title.en.is_empty() && preset.json.contains(title.en.as_str()));
    let mut found = candidates.map(|preset| (Some(preset.name), preset.scenario()));
    found.find(|(_, built_in)| built_in.title == *title).unwrap_or_else(|| (None, parse_built_in(EMPTY)))
}

#[cfg(test)]
mod tests;
