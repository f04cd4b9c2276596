//! Finds the time of a failover's step, so that a click on the step can go there.

use ha_lab_engine::player::Player;
use ha_lab_sim::Event;
use ha_lab_sim::SimTime;
use ha_lab_systems::ha::kubernetes::Note;
use ha_lab_systems::ha::note;
use ha_lab_text::playback::caption::Step;

/// Returns the middle of a step in the latest outage up to the playhead, if the run has got that far.
pub fn time_of(player: &Player, step: Step) -> Option<SimTime> {
    if step >= Step::RemoveEndpoints
        || step == Step::Detect
            && player.scenario().kubernetes().is_some()
            && player.metrics_recorder().failovers().is_empty()
    {
        return of_replacement(player, step);
    }
    let recorder = player.explored_metrics_recorder();
    let outage = recorder.outages().iter().rfind(|outage| outage.started <= player.now())?;
    let phases = recorder.phases(outage, recorder.counted_until(outage, player.explored()));
    let lengths =
        [phases.detect_us, phases.decide_us, phases.fence_us, phases.promote_us, phases.redirect_us, phases.resume_us];
    let later = [Step::Elect, Step::Fence, Step::Promote, Step::Redirect, Step::Resume];
    let index = later.iter().position(|other| *other == step).map_or(0, |index| index + 1);
    lengths[index..]
        .iter()
        .any(|us| *us > 0)
        .then(|| outage.started.after(lengths[..index].iter().sum::<u64>() + lengths[index] / 2))
}

/// Returns a time within a step of the replacement of a failed node's pods.
fn of_replacement(player: &Player, step: Step) -> Option<SimTime> {
    let notes = || {
        player.story().iter().chain(player.story_ahead()).filter_map(|record| match record.event {
            Event::Note { note: note::Note::Kubernetes(note), .. } => Some((record.at, note)),
            _ => None,
        })
    };
    let (not_ready, _) = notes().rfind(|(_, note)| matches!(note, Note::NodeNotReady { .. }))?;
    let next =
        |matches: fn(&Note) -> bool| notes().find(|(at, note)| *at >= not_ready && matches(note)).map(|(at, _)| at);
    match step {
        Step::Detect => Some(SimTime::from_us(
            not_ready.us().saturating_sub(player.scenario().kubernetes()?.node_monitor_grace_period_us / 2),
        )),
        Step::RemoveEndpoints => Some(not_ready),
        Step::Evict => next(|note| matches!(note, Note::Endpoint { on: false, .. })),
        Step::Schedule => next(|note| matches!(note, Note::TaintEviction { .. })),
        _ => next(|note| matches!(note, Note::Started { .. })),
    }
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::scenario::{parse, preset};

    use super::*;
    use crate::playback::narration::Narration;

    #[test]
    fn the_caption_at_a_steps_time_has_that_step() {
        let mut player = Player::new(parse(preset("crash").unwrap().json).unwrap());
        player.seek(SimTime::from_us(18_000_000));
        for step in Narration::of(&player).progress.unwrap().steps {
            player.seek(time_of(&player, step).unwrap());
            assert_eq!(Narration::of(&player).progress.unwrap().current, Some(step));
        }
    }
}
