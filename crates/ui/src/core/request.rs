//! Reading a requested snapshot from named fields: those of a query such as `?scenario=split-brain&at=12s&seed=7`, or of an
//! embedding page's `load` command.

use ha_lab_engine::player::Session;
use ha_lab_engine::scenario::{Scenario, preset};
use ha_lab_engine::snapshot::{Snapshot, SnapshotError, ViewState};
use ha_lab_sim::SimTime;
use ha_lab_text::Lang;
use ha_lab_view::forms::number_input::NumberInput;

use crate::browser;

/// The start of a URL fragment that holds a snapshot.
pub const SNAPSHOT_PREFIX: &str = "#m=";
/// The query fields that request a snapshot.
const FIELDS: [&str; 4] = ["scenario", "seed", "start", "at"];

/// Returns the encoded snapshot in the page's address, if there is one.
pub fn encoded_in_address() -> Option<String> {
    browser::hash().strip_prefix(SNAPSHOT_PREFIX).map(str::to_owned)
}

/// Returns the snapshot that the page's query requests, if it requests one.
pub fn from_query() -> Option<Result<Snapshot, SnapshotError>> {
    FIELDS.iter().any(|name| browser::query(name).is_some()).then(|| from_fields(browser::query))
}

/// Returns the snapshot for a link or a built-in scenario, or else for the default scenario. [`invalid_fields`] are ignored.
pub fn from_fields(field: impl Fn(&str) -> Option<String>) -> Result<Snapshot, SnapshotError> {
    if let Some(encoded) = field("moment") {
        return Snapshot::from_link(&encoded).map(|snapshot| with_overrides(snapshot, field));
    }
    let scenario = match field("scenario") {
        Some(name) => preset(name.trim()).ok_or(SnapshotError::Unknown(name))?.scenario(),
        None => Scenario::default(),
    };
    Ok(with_overrides(start_of(scenario.seed, scenario), field))
}

/// Returns the name of each field whose number is invalid, with the reason.
pub fn invalid_fields(
    lang: Lang,
    field: impl Fn(&str) -> Option<String>,
) -> impl Iterator<Item = (&'static str, String)> {
    let numbers = [
        ("seed", NumberInput::SEED),
        ("start", NumberInput::TIME),
        ("at", NumberInput::TIME),
        ("end", NumberInput::TIME),
    ];
    numbers.into_iter().filter_map(move |(name, entry)| Some((name, entry.complaint(lang, &field(name)?)?)))
}

/// Returns a notice about the invalid fields of the page's query, if it has any.
pub fn query_notice(lang: Lang) -> Option<String> {
    let ignored = invalid_fields(lang, browser::query).map(|(name, why)| ha_lab_text::passed_over(lang, name, &why));
    Some(ignored.collect::<Vec<_>>().join(" ")).filter(|notice| !notice.is_empty())
}

/// Returns the snapshot at the start of a scenario.
pub fn start_of(seed: u64, scenario: Scenario) -> Snapshot {
    let session = Session { scenario, seed, actions: Vec::new(), undone: Vec::new(), now: SimTime::ZERO };
    Snapshot { session, hash: None, shown: ViewState::default() }
}

/// Applies the seed and the time from the fields. If either differs, the snapshot's hash and highlight no longer apply.
pub fn with_overrides(mut snapshot: Snapshot, field: impl Fn(&str) -> Option<String>) -> Snapshot {
    let session = &mut snapshot.session;
    let at = field("start").or_else(|| field("at")).and_then(|text| NumberInput::TIME.read(&text));
    let seed = field("seed").and_then(|text| NumberInput::SEED.read(&text));
    let requested = (at.map_or(session.now, SimTime::from_us), seed.unwrap_or(session.seed));
    if requested != (session.now, session.seed) {
        (session.now, session.seed) = requested;
        snapshot.drop_position();
    }
    snapshot
}
