//! Finds the time of a failover's step, so that a click on the step can go there.

use ha_lab_engine::explain::{Incident, Period, WaitSamples};
use ha_lab_engine::player::Player;
use ha_lab_sim::Event;
use ha_lab_sim::SimTime;
use ha_lab_systems::ha::kubernetes::Note;
use ha_lab_systems::ha::note;
use ha_lab_text::playback::caption::Step;

use super::narration::step_of;

fn is_of_replacement(player: &Player, step: Step) -> bool {
    step >= Step::RemoveEndpoints
        || step == Step::Detect
            && player.scenario().kubernetes().is_some()
            && player.metrics_recorder().failovers().is_empty()
}

/// Whether the run has got as far as a step, if `current` is the one at the playhead. Unlike [`time_of`], this replays nothing.
pub fn is_reached(player: &Player, step: Step, current: Option<Step>) -> bool {
    if is_of_replacement(player, step) {
        return of_replacement(player, step).is_some();
    }
    Incident::last_explored(player)
        .is_some_and(|incident| !incident.is_ongoing || current.is_none_or(|current| step <= current))
}

/// Returns a time within a step of the latest incident up to the playhead, if the run has got that far. It replays the incident.
pub fn time_of(player: &Player, step: Step) -> Option<SimTime> {
    if is_of_replacement(player, step) {
        return of_replacement(player, step);
    }
    let incident = Incident::last_explored(player)?;
    let mut ahead = player.clone();
    ahead.seek(incident.until.after(player.scenario().clients.timeout_us).min(player.explored()));
    let periods = incident.periods(&ahead, &mut WaitSamples::default());
    let index =
        |period: &Period| step_of(period.wait).map(|own| if own == Step::Handover { Step::Detect } else { own });
    let wanted = if step == Step::Handover { Step::Detect } else { step };
    let longest = periods.iter().filter(|period| index(period) == Some(wanted)).max_by_key(|period| period.us);
    // A step that took no time is where the next one begins.
    let next = || periods.iter().find(|period| index(period) > Some(wanted)).map(|period| period.from);
    longest.map(|period| period.typical).or_else(next)
}

/// Returns a time within a step of the replacement of a failed node's pods.
fn of_replacement(player: &Player, step: Step) -> Option<SimTime> {
    let notes = || {
        player.key_events().iter().chain(player.key_events_ahead()).filter_map(|record| match record.event {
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
            assert!(is_reached(&player, step, Narration::of(&player).progress.unwrap().current));
            player.seek(time_of(&player, step).unwrap());
            assert_eq!(Narration::of(&player).progress.unwrap().current, Some(step));
        }
    }

    #[test]
    fn a_step_that_is_still_to_come_is_not_reached() {
        let mut player = Player::new(parse(preset("crash").unwrap().json).unwrap());
        player.seek(SimTime::from_us(12_000_000));
        let current = Narration::of(&player).progress.unwrap().current;
        assert_eq!([Step::Detect, Step::Promote].map(|step| is_reached(&player, step, current)), [true, false]);
    }
}
