//! Checks what an author has added to a scenario: each value of its control can be set, and each caption's event happens.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{EventButton, Scenario};
use ha_lab_sim::Micros;
use ha_lab_study::Progress;
use ha_lab_view::export::{control, embed};
use ha_lab_view::playback::captions;

use super::lint::Finding;
use crate::language::{lang, localized, tr};

/// The kind of these findings.
pub const KIND: &str = "story";

/// The time before each press of a button.
const PRESS_GAP_US: Micros = 15_000_000;

pub fn check(scenario: &Scenario, progress: &Progress) -> Vec<Finding> {
    let finding = |holds, message| Finding { step: None, kind: KIND, message, holds };
    let scenarios = match control::positions(scenario, lang()) {
        Ok(positions) if positions.is_empty() => vec![scenario.clone()],
        Ok(positions) => positions,
        Err(why) => return vec![finding(false, why)],
    };
    // The reader may press nothing, one button again and again, or all of them in turn.
    let buttons = &scenario.view.buttons;
    let repeated = buttons.iter().map(|button| vec![button; 4]);
    let presses: Vec<Vec<_>> =
        [Vec::new()].into_iter().chain(repeated).chain((buttons.len() > 1).then(|| buttons.iter().collect())).collect();
    let mut missing: Vec<usize> =
        (0..scenario.captions.len()).filter(|index| scenario.captions[*index].on.is_some()).collect();
    for (scenario, presses) in
        scenarios.iter().flat_map(|scenario| presses.iter().map(move |presses| (scenario, presses)))
    {
        if !missing.is_empty() {
            let player = run(scenario, presses, progress);
            missing.retain(|index| captions::appearances(&player, *index).is_empty());
        }
    }
    let cues = scenario.captions.iter().enumerate().filter(|_| !progress.is_stopped());
    cues.filter_map(|(index, cue)| {
        let (key, text) =
            (cue.on?.key(), cue.say.as_ref().map(|text| format!(" “{}”", localized(text))).unwrap_or_default());
        Some(if missing.contains(&index) {
            finding(false, tr!("{key}{text}: this event never happens.", "{key}{text}：该事件从未发生。"))
        } else {
            finding(true, format!("{key}{text}"))
        })
    })
    .collect()
}

fn run(scenario: &Scenario, presses: &[&EventButton], progress: &Progress) -> Player {
    let mut player = Player::new(scenario.clone());
    for button in presses {
        player.play(player.now().after(PRESS_GAP_US), || progress.is_stopped());
        for action in &button.actions {
            // As on the page, what isn't possible is skipped.
            let _ = player.act(action.clone());
        }
    }
    player.play(embed::end(&player).max(player.now()), || progress.is_stopped());
    player
}
