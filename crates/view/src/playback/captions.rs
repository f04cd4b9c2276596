//! The author's caption and highlight at the playhead.
//!
//! They describe the scenario's own run, so they stop at the reader's first action.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Cue, Scenario};
use ha_lab_sim::{MachineId, Micros, SimTime};
use ha_lab_text::Lang;

use super::pacing::{reading_us, speed_permille};
use crate::lesson::either;

fn cues(player: &Player) -> &[Cue] {
    if player.actions_done() == 0 { &player.scenario().captions } else { &[] }
}

fn started(player: &Player) -> impl Iterator<Item = &Cue> {
    cues(player).iter().filter(|cue| cue.at_us <= player.now().us())
}

/// Returns the cue whose caption is shown, and its text.
fn current(player: &Player, lang: Lang) -> Option<(&Cue, &str)> {
    let cue = started(player).filter(|cue| cue.say.is_some()).max_by_key(|cue| cue.at_us)?;
    let text = either(lang, cue.say.as_ref()?).trim();
    (!text.is_empty() && cue.end_us().is_none_or(|end_us| player.now().us() < end_us)).then_some((cue, text))
}

/// Returns the author's caption, in the other language if it has only that.
pub fn caption(player: &Player, lang: Lang) -> Option<&str> {
    current(player, lang).map(|(_, text)| text)
}

/// Returns all of a scenario's captions.
pub fn all(scenario: &Scenario, lang: Lang) -> impl Iterator<Item = &str> {
    scenario.captions.iter().filter_map(move |cue| Some(either(lang, cue.say.as_ref()?)))
}

/// Returns the highlighted machines. A role stands for the machine that has it now.
pub fn highlighted(player: &Player) -> Vec<MachineId> {
    let latest_us = started(player).map(|cue| cue.at_us).max();
    let is_shown = |cue: &&Cue| cue.end_us().map_or(Some(cue.at_us) == latest_us, |us| player.now().us() < us);
    let mut machines = Vec::new();
    for target in started(player).filter(is_shown).flat_map(|cue| &cue.highlight) {
        machines.extend(player.run().resolve(*target).ok().filter(|machine| !machines.contains(machine)));
    }
    machines
}

/// Returns the machines that any cue highlights. They keep their own cards, so that the layout doesn't jump.
pub fn ever_highlighted(player: &Player) -> Vec<MachineId> {
    let targets = player.scenario().captions.iter().flat_map(|cue| &cue.highlight);
    targets.filter_map(|target| player.run().resolve(*target).ok()).collect()
}

/// Returns the time of the next cue.
pub fn next_cue(player: &Player) -> Option<SimTime> {
    cues(player).iter().map(|cue| SimTime::from_us(cue.at_us)).filter(|at| *at > player.now()).min()
}

/// Returns the highest speed that leaves time to read the caption and then look at the stage, in a run that plays over
/// this stretch.
pub fn speed_limit_permille(player: &Player, lang: Lang, (start, end): (SimTime, SimTime)) -> Option<u32> {
    const LOOKING_US: Micros = 1_000_000;
    let (cue, text) = current(player, lang)?;
    let later = cues(player).iter().filter(|other| other.say.is_some() && other.at_us > cue.at_us);
    let until_us = later.map(|other| other.at_us).chain(cue.end_us()).fold(end.us(), u64::min);
    let length_us = until_us.checked_sub(cue.at_us.max(start.us())).filter(|_| (start..end).contains(&player.now()))?;
    Some(speed_permille(length_us, reading_us(text.chars()) + LOOKING_US))
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::scenario::{Action, read};

    use super::*;

    const STORY: &str = "events:
      - 1s: say \"One\" \"一\"
      - 2s: highlight A master
      - 3s: {say: {zh: 二}, for: 1s}
      - 5s: [highlight B for 3s, say \"Three\"]
      - 6s: highlight C";

    fn at(seconds: u64) -> SimTime {
        SimTime::from_us(seconds * 1_000_000)
    }

    #[test]
    fn a_cue_lasts_until_the_next_or_for_its_duration_and_ends_when_the_reader_acts() {
        let mut player = Player::new(read(STORY).unwrap());
        let nodes = player.world().config().layout.data.clone();
        for (seconds, text, machines) in [
            (0, None, 0..0),
            (2, Some("One"), 0..1),
            (3, Some("二"), 0..0),
            (4, None, 0..0),
            (7, Some("Three"), 1..3),
            (8, Some("Three"), 2..3),
        ] {
            player.seek(at(seconds));
            assert_eq!((caption(&player, Lang::En), &highlighted(&player)[..]), (text, &nodes[machines]), "{seconds}");
        }
        player.act(Action::AddNode).unwrap();
        assert_eq!((caption(&player, Lang::En), highlighted(&player)), (None, Vec::new()));
        player.seek(at(1));
        assert_eq!(caption(&player, Lang::Zh), Some("一"));
    }

    #[test]
    fn a_brief_caption_slows_playback_down() {
        let mut player = Player::new(read(STORY).unwrap());
        let limits = [3, 4, 5].map(|seconds| {
            player.seek(at(seconds));
            speed_limit_permille(&player, Lang::En, (at(0), at(60)))
        });
        assert_eq!(limits, [Some(300), None, Some(10_000)]);
    }
}
