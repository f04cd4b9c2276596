//! Checks what an author has added to a scenario: each value of its control can be set, each caption's event happens, and
//! each rule for links applies to one.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{EventButton, Scenario};
use ha_lab_sim::{Micros, SimTime};
use ha_lab_study::Progress;
use ha_lab_text::Names;
use ha_lab_view::export::{control, embed};
use ha_lab_view::playback::captions;
use ha_lab_view::stage::View;
use ha_lab_view::stage::layout::scaling::{Zoom, fit_stage};
use ha_lab_view::stage::layout::{RouterKind, StageOptions};

use super::Finding;
use crate::language::{lang, localized, tr};

/// The kind of these findings.
pub const KIND: &str = "story";

/// The time before each press of a button.
const PRESS_GAP_US: Micros = 15_000_000;

/// The number of times at which a run's links are compared with the rules.
const LINK_SAMPLES: u64 = 40;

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
        let (key, text) = (cue.on?.key(), cue.say.as_ref().map_or_default(|text| format!(" “{}”", localized(text))));
        Some(if missing.contains(&index) {
            finding(false, tr!("{key}{text}: this event never happens.", "{key}{text}：该事件从未发生。"))
        } else {
            finding(true, format!("{key}{text}"))
        })
    })
    .chain(unused_link_rules(scenario, progress).into_iter().map(|index| {
        finding(
            false,
            tr!(
                "view.links[{index}]: no link in the picture matches this rule.",
                "view.links[{index}]：图中没有符合这条规则的连线。"
            ),
        )
    }))
    .collect()
}

/// Returns the indexes of the rules that apply to no link, in the run itself or after any of its buttons.
fn unused_link_rules(scenario: &Scenario, progress: &Progress) -> Vec<usize> {
    let mut unused: Vec<usize> = (0..scenario.view.links.as_ref().map_or(0, Vec::len)).collect();
    let presses = scenario.view.buttons.iter().map(|button| vec![button]);
    for presses in [Vec::new()].into_iter().chain(presses) {
        if unused.is_empty() {
            break;
        }
        let mut player = run(scenario, &presses, progress);
        let end_us = player.now().us();
        for at_us in (0..=LINK_SAMPLES).map(|sample| end_us / LINK_SAMPLES * sample) {
            player.seek(SimTime::from_us(at_us));
            let config = player.world().config();
            let names = Names::in_scenario(scenario, config);
            let options = StageOptions::of(&player, &names).as_authored(&player, &names);
            let (stage, _) =
                fit_stage(&config.layout, RouterKind::from(&config.router), (700.0, 0.0), &options, Zoom::WHOLE);
            let applied = View::new(&player, &stage, &names, lang()).applied_link_rules();
            unused.retain(|index| !applied.contains(index) && !progress.is_stopped());
        }
    }
    unused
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
