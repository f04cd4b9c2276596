//! The limit on the longest outage with which a new challenge starts. It is measured, so that the goal can be met.

use ha_lab_engine::lesson::{ObservedValue, Step};
use ha_lab_engine::scenario::Scenario;
use ha_lab_sim::Micros;
use ha_lab_study::judge::Submission;
use ha_lab_text::Lang;

use crate::edit::quick_settings;

/// The runs in which a scenario is measured. The editor waits for them.
const RUNS: u64 = 3;
/// The limit is a multiple of this.
const ROUND_US: Micros = 100_000;

/// Returns a limit halfway between the outage of the step's scenario, and the shortest one with another value for one of its
/// main settings. If no such value helps, the scenario meets the limit as it is, and the editor says so.
///
/// The step's challenge must have one goal, which is on the longest outage.
pub(super) fn outage_limit_us(step: &Step) -> Option<Micros> {
    let scenario = &step.snapshot.session.scenario;
    let start_us = longest_outage_us(step, scenario, RUNS).filter(|us| *us > 0)?;
    let settings = quick_settings(scenario, Lang::En);
    let extremes = settings.iter().flat_map(|setting| [setting.choices.first(), setting.choices.last()]).flatten();
    let others = extremes.map(|(_, other)| other).filter(|other| *other != scenario);
    let best = others.min_by_key(|other| longest_outage_us(step, other, 1).unwrap_or(Micros::MAX));
    // A smaller gain than a fifth may be chance.
    let best_us = best.and_then(|best| longest_outage_us(step, best, RUNS)).filter(|us| *us < start_us - start_us / 5);
    let limit_us = best_us.map_or(start_us + start_us / 4, |best_us| best_us.midpoint(start_us));
    Some(limit_us.next_multiple_of(ROUND_US))
}

fn longest_outage_us(step: &Step, scenario: &Scenario, runs: u64) -> Option<Micros> {
    let mut step = step.clone();
    step.snapshot.session.scenario = scenario.clone();
    let submission = Submission::new(&step, scenario).ok()?;
    let outage_us = |run| match submission.world(run).verdicts.first()?.found {
        ObservedValue::Amount(us) => Some(us),
        _ => None,
    };
    (0..runs).filter_map(outage_us).max()
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::lesson::Lesson;
    use ha_lab_engine::player::Player;
    use ha_lab_engine::scenario::{Action, Target};
    use ha_lab_engine::snapshot::Snapshot;
    use ha_lab_sim::SimTime;
    use ha_lab_study::judge;

    use super::super::{ChallengeEdit, Draft, Edit};
    use super::*;

    #[test]
    #[ignore = "slow; ./dev ci runs it"]
    fn a_new_challenge_starts_unsolved_and_one_setting_solves_it_in_every_run() {
        let mut player = Player::new(Scenario::default());
        player.seek(SimTime::from_us(5_000_000));
        player.act(Action::MachineCrash { on: Target::Master }).unwrap();
        let crash = Lesson::parse(r#"{"lesson": 1, "steps": [{"moment": {"scenario": "crash"}}]}"#).unwrap();
        for snapshot in [Snapshot::of(&player), crash.steps[0].snapshot.clone()] {
            let mut draft = Draft::default();
            draft.add(snapshot);
            for edit in [ChallengeEdit::Toggle, ChallengeEdit::ToggleSetting("system".into())] {
                draft.edit(Edit::Challenge(0, edit));
            }
            let step = &draft.lesson.steps[0];
            let solves = |solution: &Scenario| {
                let submission = Submission::new(step, solution).unwrap();
                (0..judge::RUNS).all(|run| submission.world(run).holds())
            };
            let start = &step.snapshot.session.scenario;
            assert!(!solves(start));
            let timeouts = &quick_settings(start, Lang::En)[0].choices;
            assert!(timeouts.iter().any(|(_, solution)| solves(solution)), "{:?}", step.challenge);
        }
    }
}
