//! The HTML that embeds a run in another page.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{LENGTHS, MAX_BYTES, parse, preset, to_yaml};
use ha_lab_engine::snapshot::{Snapshot, base_preset};

/// Returns the HTML that plays a run from its start, with the lab at the address `page`.
pub fn embed_code(player: &Player, page: &str) -> String {
    let (folder, file) = page.rsplit_once('/').unwrap_or((page, ""));
    let is_html = file.rsplit_once('.').is_some_and(|(_, extension)| extension.to_ascii_lowercase().starts_with("htm"));
    if is_html && file != "index.html" {
        // The single HTML file has no script next to it.
        let address = escaped(&format!("{page}?embed&autoplay#m={}", link(player)));
        return format!("<iframe src=\"{address}\" title=\"HA Lab\" width=\"720\" height=\"560\"></iframe>");
    }
    let folder = if is_html || file.is_empty() { folder } else { page };
    format!("<script src=\"{}/ha-lab.js\"></script>\n{}", escaped(folder), element(player))
}

fn element(player: &Player) -> String {
    let scenario = player.scenario();
    let is_unchanged = |name: &&str| preset(name).and_then(|preset| parse(preset.json).ok()).as_ref() == Some(scenario);
    if let Some(name) = base_preset(scenario).filter(is_unchanged).filter(|_| player.actions().is_empty()) {
        let seed = if player.seed() == scenario.seed { String::new() } else { format!(" seed=\"{}\"", player.seed()) };
        return format!("<ha-lab scenario=\"{name}\"{seed} autoplay></ha-lab>");
    }
    let whole = player.as_scenario();
    let yaml = to_yaml(&whole);
    // A schedule has a maximum length, and a link holds more.
    let is_full =
        LENGTHS.iter().any(|length| length.path == "faults.scheduled" && whole.faults.scheduled.len() >= length.max);
    if is_full || yaml.len() > MAX_BYTES {
        format!("<ha-lab moment=\"{}\" autoplay></ha-lab>", link(player))
    } else if yaml.contains('<') || yaml.trim().is_empty() || yaml.lines().any(|line| line.trim().is_empty()) {
        // Nothing can be escaped in a script element, and in Markdown an empty line ends the HTML.
        format!("<ha-lab yaml=\"{}\"></ha-lab>", escaped(&yaml).replace('\n', "&#10;"))
    } else {
        format!("<ha-lab>\n<script type=\"text/yaml\">\n{yaml}</script>\n</ha-lab>")
    }
}

/// Returns the encoded snapshot of the run's start, with all of the user's actions ahead.
fn link(player: &Player) -> String {
    Snapshot::of(&player.session().resume().0).to_link()
}

/// Escapes the value of an attribute.
fn escaped(text: &str) -> String {
    text.replace('&', "&amp;").replace('"', "&quot;").replace('<', "&lt;").replace('>', "&gt;")
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::scenario::{Action, Scenario, Target, read};
    use ha_lab_sim::SimTime;

    use super::*;

    const PAGE: &str = "https://example.org/lab/";

    fn crash() -> Scenario {
        parse(preset("crash").unwrap().json).unwrap()
    }

    fn between<'a>(text: &'a str, start: &str, end: &str) -> &'a str {
        text.split_once(start).and_then(|(_, rest)| rest.split_once(end)).unwrap_or_else(|| panic!("{text}")).0
    }

    #[test]
    fn a_built_in_scenario_is_embedded_by_name() {
        let expected = "<script src=\"https://example.org/lab/ha-lab.js\"></script>\n<ha-lab scenario=\"crash\" autoplay></ha-lab>";
        for page in [PAGE, "https://example.org/lab", "https://example.org/lab/index.html"] {
            assert_eq!(embed_code(&Player::new(crash()), page), expected);
        }
        assert!(embed_code(&Player::with_seed(crash(), 77), PAGE).contains("scenario=\"crash\" seed=\"77\""));
        let single_file = embed_code(&Player::new(crash()), "https://example.org/ha-lab.html");
        assert!(
            single_file.starts_with("<iframe src=\"https://example.org/ha-lab.html?embed&amp;autoplay#m=1."),
            "{single_file}"
        );
    }

    #[test]
    fn a_run_with_actions_is_embedded_as_yaml() {
        let mut player = Player::new(crash());
        player.seek(SimTime::from_us(4_000_000));
        player.act(Action::MachineCrash { on: Target::Master }).unwrap();
        let code = embed_code(&player, PAGE);
        let yaml = between(&code, "<script type=\"text/yaml\">\n", "</script>");
        assert!(yaml.contains("4s: kill"), "{yaml}");
        assert_eq!(read(yaml).unwrap().faults, player.as_scenario().faults);
    }

    #[test]
    fn a_run_with_more_actions_than_a_schedule_holds_is_embedded_as_a_link() {
        let mut session = Player::new(crash()).session();
        session.actions = (1..=2_000).map(|ms| (SimTime::from_us(ms * 1_000), Action::Heal)).collect();
        let code = embed_code(&session.clone().resume().0, PAGE);
        assert_eq!(Snapshot::from_link(between(&code, "moment=\"", "\"")).unwrap().session, session);
    }

    #[test]
    fn markup_in_a_title_stays_text() {
        let mut scenario = crash();
        scenario.title.en = "</script><img src=\"x\"> &amp;".into();
        let code = embed_code(&Player::new(scenario.clone()), PAGE);
        assert_eq!(code.matches('<').count(), 4, "{code}");
        let entities = [("&#10;", "\n"), ("&quot;", "\""), ("&lt;", "<"), ("&gt;", ">"), ("&amp;", "&")];
        let yaml = entities
            .iter()
            .fold(between(&code, "yaml=\"", "\"").to_owned(), |text, (entity, letter)| text.replace(entity, letter));
        assert_eq!(read(&yaml).unwrap().title, scenario.title);
    }
}
