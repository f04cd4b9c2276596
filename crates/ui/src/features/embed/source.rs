//! Reading the run that an embedded lab is asked to show, from its address or from a `load` command.

use ha_lab_engine::scenario::{self, Scenario, Warning, closest, loaded_presets};
use ha_lab_engine::snapshot::{Snapshot, SnapshotError};
use ha_lab_sim::SimTime;
use ha_lab_text::export::embed as say;
use ha_lab_text::{Lang, no_snapshot, read_error, warning_with_line};
use ha_lab_view::export::{control, embed};
use serde_json::Value;

use crate::browser;
use crate::core::request;

/// A requested run.
#[derive(Clone)]
pub struct Source {
    pub snapshot: Snapshot,
    /// For YAML or a file, which play by themselves: the time up to which they must play at least.
    pub plays_until: Option<SimTime>,
    /// The messages about the lines that have a second meaning. They are for the author, so they go to the console.
    pub warnings: Vec<String>,
    /// The scenario for each value of the author's control, and the index of the current one.
    pub positions: Vec<Scenario>,
    pub position: usize,
}

impl Source {
    fn new(
        lang: Lang,
        snapshot: Snapshot,
        plays_until: Option<SimTime>,
        warnings: Vec<String>,
    ) -> Result<Self, String> {
        let positions = control::positions(&snapshot.session.scenario, lang)?;
        let position = positions.iter().position(|scenario| *scenario == snapshot.session.scenario).unwrap_or(0);
        let mut source = Self { snapshot, plays_until, warnings, positions, position };
        source.choose(position);
        Ok(source)
    }

    /// Sets the author's control to the value with this index.
    pub fn choose(&mut self, position: usize) {
        let (Some(scenario), session) = (self.positions.get(position), &mut self.snapshot.session) else { return };
        if scenario.seed != session.scenario.seed {
            session.seed = scenario.seed;
        }
        session.actions.retain(|_| scenario.layout() == session.scenario.layout());
        (session.scenario, self.snapshot.hash, self.position) = (scenario.clone(), None, position);
    }
}

/// Returns a field of the page's address. The fragment holds the long ones.
pub fn address_field(name: &str) -> Option<String> {
    let in_fragment = match name {
        "moment" => request::encoded_in_address(),
        "yaml" => browser::fields_of(&browser::hash()).into_iter().find(|(key, _)| key == name).map(|(_, text)| text),
        _ => None,
    };
    in_fragment.or_else(|| browser::query(name))
}

/// Returns the run that the fields request, or the message that says why there is none.
pub fn read(lang: Lang, field: &dyn Fn(&str) -> Option<String>) -> Result<Source, String> {
    if let Some(src) = field("src") {
        return Err(say::unread(lang, &src, field("unread").as_deref()));
    }
    let Some(text) = field("yaml") else {
        let snapshot = request::from_fields(field).map_err(|why| explain(lang, &why))?;
        return Source::new(lang, snapshot, None, Vec::new());
    };
    let (mut snapshot, warnings) = read_document(lang, &text)?;
    let warnings = warnings.iter().map(|warning| warning_with_line(lang, warning)).collect();
    // A saved run plays from its beginning.
    let session = &mut snapshot.session;
    let start = embed::start(&session.scenario, session.actions.iter().map(|(at, _)| *at));
    let plays_until = Some(std::mem::replace(&mut session.now, start));
    snapshot.drop_position();
    Source::new(lang, request::with_overrides(snapshot, field), plays_until, warnings)
}

/// Reads a scenario as YAML or JSON, or a saved run as JSON or as a link.
fn read_document(lang: Lang, text: &str) -> Result<(Snapshot, Vec<Warning>), String> {
    let saved = if text.contains(request::SNAPSHOT_PREFIX) && !text.trim().contains(char::is_whitespace) {
        Snapshot::from_link(text)
    } else if serde_json::from_str::<Value>(text).is_ok_and(|document| document.get("moment").is_some()) {
        Snapshot::from_text(text)
    } else {
        let (scenario, warnings) = scenario::read_with_warnings(text).map_err(|error| read_error(lang, &error))?;
        return Ok((request::start_of(scenario.seed, scenario), warnings));
    };
    saved.map(|snapshot| (snapshot, Vec::new())).map_err(|why| explain(lang, &why))
}

fn explain(lang: Lang, why: &SnapshotError) -> String {
    let suggestion = match why {
        SnapshotError::Unknown(name) => {
            closest(name, &loaded_presets().iter().map(|preset| preset.name).collect::<Vec<_>>())
        }
        _ => None,
    };
    let message = no_snapshot(lang, why);
    suggestion.map_or_else(|| message.clone(), |name| format!("{message}\n{}", say::did_you_mean(lang, name)))
}

#[cfg(test)]
pub mod tests {
    use ha_lab_engine::player::Player;

    use super::*;

    pub fn source(fields: &[(&str, &str)]) -> Result<Source, String> {
        read(Lang::En, &|name| fields.iter().find(|(key, _)| *key == name).map(|(_, value)| (*value).to_owned()))
    }

    #[test]
    fn a_mistake_is_an_error_that_names_its_cause() {
        for (fields, cause) in [
            (&[("scenario", "split-brian")][..], "“split-brain”?"),
            (&[("moment", "1.q1bKzc")], "incomplete"),
            (&[("yaml", "title: Two\nevnets: []")], "ine 2"),
            (&[("src", "a.yaml"), ("unread", "404")], "“a.yaml” can't be loaded: the server answered with HTTP 404"),
        ] {
            let error = source(fields).err().unwrap();
            assert!(error.contains(cause), "{error}");
        }
    }

    #[test]
    fn a_line_with_two_meanings_opens_with_a_warning() {
        let warnings = source(&[("yaml", "database: 3\nzones: 3")]).unwrap().warnings;
        assert!(warnings.len() == 1 && warnings[0].starts_with("Line 2: The clients are in no zone"), "{warnings:?}");
    }

    #[test]
    fn a_saved_run_plays_from_its_beginning_to_where_it_was_saved() {
        let (mut player, saved_at) = (Player::new(Scenario::default()), SimTime::from_us(3_000_000));
        player.seek(saved_at);
        let saved = Snapshot::of(&player);
        for text in [saved.to_text(), format!("https://example.org/#m={}\n", saved.to_link())] {
            let Source { snapshot, plays_until, .. } = source(&[("yaml", &text)]).unwrap();
            assert_eq!((snapshot.session.now, plays_until), (embed::START, Some(saved_at)));
        }
    }
}
