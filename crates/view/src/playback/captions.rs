//! The author's caption and highlight at the playhead.
//!
//! Those with a time describe the scenario's own run, so they stop at the reader's first action. Those with an event go on.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Cue, Scenario};
use ha_lab_sim::{MachineId, Micros, SimTime};
use ha_lab_text::Lang;

use super::pacing::{reading_us, speed_permille};
pub use super::triggers::appearances;
use crate::lesson::either;

/// How far ahead [`Timetable`] looks for events.
const FORESIGHT_US: Micros = 600_000_000;

/// One appearance of a cue.
#[derive(Clone, Copy)]
struct Shown<'a> {
    at_us: Micros,
    cue: &'a Cue,
}

impl Shown<'_> {
    fn end_us(&self) -> Option<Micros> {
        self.cue.for_us.map(|us| self.at_us.saturating_add(us))
    }
}

/// Returns the cues that have a time, and those whose event has happened.
fn known(player: &Player) -> Vec<Shown<'_>> {
    let mut all = Vec::new();
    for (index, cue) in player.scenario().captions.iter().enumerate() {
        let timed = (cue.on.is_none() && player.actions_done() == 0).then_some(cue.at_us);
        all.extend(timed.into_iter().chain(appearances(player, index)).map(|at_us| Shown { at_us, cue }));
    }
    all
}

fn started(player: &Player) -> impl Iterator<Item = Shown<'_>> {
    known(player).into_iter().filter(|shown| shown.at_us <= player.now().us())
}

/// Returns the cue whose caption is shown, and its text.
fn current(player: &Player, lang: Lang) -> Option<(Shown<'_>, &str)> {
    let shown = started(player).filter(|shown| shown.cue.say.is_some()).max_by_key(|shown| shown.at_us)?;
    let text = either(lang, shown.cue.say.as_ref()?).trim();
    (!text.is_empty() && shown.end_us().is_none_or(|end_us| player.now().us() < end_us)).then_some((shown, text))
}

/// Returns the author's caption, in the other language if it has only that.
pub fn caption(player: &Player, lang: Lang) -> Option<&str> {
    current(player, lang).map(|(_, text)| text)
}

/// Returns the author's captions that have appeared, oldest first, each with its time.
pub(crate) fn said(player: &Player, lang: Lang) -> Vec<(SimTime, &str)> {
    let mut said: Vec<_> = started(player)
        .filter_map(|shown| Some((SimTime::from_us(shown.at_us), either(lang, shown.cue.say.as_ref()?).trim())))
        .collect();
    ha_lab_systems::sort::by_key(&mut said, |(at, _)| *at);
    said
}

/// Returns all of a scenario's captions.
pub fn all(scenario: &Scenario, lang: Lang) -> impl Iterator<Item = &str> {
    scenario.captions.iter().filter_map(move |cue| Some(either(lang, cue.say.as_ref()?)))
}

/// Returns the highlighted machines. A role stands for the machine that has it now.
pub fn highlighted(player: &Player) -> Vec<MachineId> {
    let latest_us = started(player).map(|cue| cue.at_us).max();
    let is_shown = |cue: &Shown| cue.end_us().map_or(Some(cue.at_us) == latest_us, |us| player.now().us() < us);
    let mut machines = Vec::new();
    for target in started(player).filter(is_shown).flat_map(|shown| &shown.cue.highlight) {
        machines.extend(player.run().resolve(*target).ok().filter(|machine| !machines.contains(machine)));
    }
    machines
}

/// Returns the machines that any cue highlights. They keep their own cards, so that the layout doesn't jump.
pub fn ever_highlighted(player: &Player) -> Vec<MachineId> {
    let targets = player.scenario().captions.iter().flat_map(|cue| &cue.highlight);
    targets.filter_map(|target| player.run().resolve(*target).ok()).collect()
}

/// The times at which cues appear if the reader takes no further action, and whether each has a caption.
#[derive(Default)]
pub struct Timetable(Vec<(Micros, bool)>);

impl Timetable {
    /// Returns the timetable of a run up to `end`. If a cue waits for an event, this simulates ahead.
    pub fn of(player: &Player, end: SimTime) -> Self {
        let ahead = player.scenario().captions.iter().any(|cue| cue.on.is_some()).then(|| {
            let mut scout = player.scout();
            scout.play(end.clamp(player.now(), player.now().after(FORESIGHT_US)), || false);
            scout
        });
        Self(
            known(ahead.as_ref().unwrap_or(player))
                .iter()
                .map(|shown| (shown.at_us, shown.cue.say.is_some()))
                .collect(),
        )
    }

    /// Returns the time of the next cue.
    pub fn next(&self, now: SimTime) -> Option<SimTime> {
        self.0.iter().map(|(at_us, _)| SimTime::from_us(*at_us)).filter(|at| *at > now).min()
    }

    /// Returns the highest speed that leaves time to read the caption and then look at the stage, in a run that plays over
    /// this stretch.
    pub fn speed_limit_permille(&self, player: &Player, lang: Lang, (start, end): (SimTime, SimTime)) -> Option<u32> {
        const LOOKING_US: Micros = 1_000_000;
        let (shown, text) = current(player, lang)?;
        let later = self.0.iter().filter(|(at_us, has_caption)| *has_caption && *at_us > player.now().us());
        let until_us = later.map(|(at_us, _)| *at_us).chain(shown.end_us()).fold(end.us(), u64::min);
        let length_us =
            until_us.checked_sub(shown.at_us.max(start.us())).filter(|_| (start..end).contains(&player.now()))?;
        Some(speed_permille(length_us, reading_us(text.chars()) + LOOKING_US))
    }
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
            Timetable::of(&player, at(60)).speed_limit_permille(&player, Lang::En, (at(0), at(60)))
        });
        assert_eq!(limits, [Some(300), None, Some(10_000)]);
    }
}
