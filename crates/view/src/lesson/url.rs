//! The URL of a lesson or of a step, in a form that is easy to type if there is one.

use ha_lab_engine::lesson::{Edition, Lesson};
use ha_lab_engine::scenario::time_text;
use ha_lab_engine::snapshot::Snapshot;
use ha_lab_sim::SimTime;
use serde_json::Value;

use super::Playback;

/// The longest link that chat apps pass on whole.
pub const MAX_CHAT_LINK: usize = 2_000;

/// The size of the pictures that a link can hold, in bytes. Mail programs and learning platforms refuse much longer links.
pub const MAX_LINKED_PICTURE_BYTES: usize = 100_000;

/// Returns the query or fragment that opens an edition of a lesson. `name` is as in [`Playback::name`].
pub fn lesson_address(lesson: &Lesson, name: Option<&str>, edition: Edition) -> String {
    let sent = lesson.edition(edition);
    // Phones often have English as their language, which would put English buttons around a Chinese text.
    let is_chinese = sent.steps.iter().all(|step| step.text.en.is_empty());
    let link = || format!("{}{}", if is_chinese { "?lang=zh" } else { "" }, sent.to_link());
    name.filter(|_| sent == *lesson).map_or_else(link, query)
}

fn query(name: &str) -> String {
    let escaped = |byte: u8| match byte {
        _ if byte.is_ascii_alphanumeric() || b"-_./".contains(&byte) => char::from(byte).to_string(),
        _ => format!("%{byte:02X}"),
    };
    format!("?lesson={}", name.bytes().map(escaped).collect::<String>())
}

/// Returns the query or fragment that opens a step: `?lesson=NAME&step=3`, `?scenario=crash&at=12s`, or a full
/// snapshot.
pub fn address(playback: &Playback, step: usize) -> String {
    match (&playback.name, playback.lesson.steps.get(step)) {
        (Some(name), _) => format!("{}&step={}", query(name), step + 1),
        (None, Some(step)) => short_query(&step.snapshot).unwrap_or_else(|| format!("#m={}", step.snapshot.to_link())),
        (None, None) => String::new(),
    }
}

/// Returns a short query if the snapshot is a built-in scenario without changes or actions.
fn short_query(snapshot: &Snapshot) -> Option<String> {
    let text: Value = serde_json::from_str(&snapshot.to_text()).ok()?;
    let is_plain = ["but", "did", "undone"].iter().all(|field| text.get(field).is_none());
    let at = SimTime::from_us(snapshot.session.now.us().min(snapshot.session.scenario.until_us));
    let name = text["of"].as_str().filter(|_| is_plain && at == snapshot.session.now)?;
    let seed = text.get("seed").map_or_default(|seed| format!("&seed={seed}"));
    Some(format!("?scenario={name}&at={}{seed}", time_text(at.us()).replace(' ', "+")))
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::lesson::Lesson;
    use ha_lab_engine::scenario::{Action, Target};

    use super::*;

    #[test]
    fn a_step_gets_its_shortest_url() {
        let lesson = Lesson::parse(
            r#"{ "lesson": 1, "steps": [ { "moment": { "scenario": "crash", "at": "12s", "seed": 5 } }, { "moment": { "at": "20s" } } ] }"#,
        );
        let mut playback = Playback::new(lesson.unwrap(), None).unwrap();
        assert_eq!(address(&playback, 0), "?scenario=crash&at=12s&seed=5");
        let (mut player, to) = playback.lesson.steps[1].snapshot.session.clone().resume();
        player.seek(to);
        player.act(Action::MachineCrash { on: Target::Master }).unwrap();
        playback.lesson.steps[1].snapshot = Snapshot::of(&player);
        let link = address(&playback, 1);
        assert_eq!(Snapshot::from_link(&link).as_ref(), Ok(&playback.lesson.steps[1].snapshot));
        playback.name = Some("first-lecture".to_owned());
        assert_eq!(address(&playback, 1), "?lesson=first-lecture&step=2");
        playback.name = Some("ha/周 1&2.json".to_owned());
        assert_eq!(address(&playback, 0), "?lesson=ha/%E5%91%A8%201%262.json&step=1");
    }
}
