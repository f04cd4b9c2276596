//! When the events that captions wait for have happened.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Cue, Trigger};
use ha_lab_sim::{Event, Fault, Micros, SimTime};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::sort;

/// Returns the times up to the playhead at which the cue with this index has appeared because of its event.
pub fn appearances(player: &Player, index: usize) -> Vec<Micros> {
    let cues = &player.scenario().captions;
    let cue = &cues[index];
    let Some(trigger) = cue.on else { return Vec::new() };
    let takes_turns =
        |other: &&Cue| (other.on, other.at_us, other.say.is_some()) == (cue.on, cue.at_us, cue.say.is_some());
    let (before, later) =
        (cues[..index].iter().filter(takes_turns).count(), cues[index + 1..].iter().find(takes_turns));
    let mut times = times(player, trigger);
    times.dedup();
    times
        .into_iter()
        .map(SimTime::us)
        .filter(|us| *us >= cue.at_us)
        .skip(before)
        .take(later.map_or(usize::MAX, |_| 1))
        .collect()
}

fn times(player: &Player, trigger: Trigger) -> Vec<SimTime> {
    let recorder = player.metrics_recorder();
    let failovers = recorder.failovers().iter().filter(|failover| failover.from != Some(failover.to));
    match trigger {
        Trigger::Promotion => sort::distinct(failovers.map(|failover| failover.at).chain(re_elections(player))),
        Trigger::LostWrite if recorder.losses().lost == 0 => Vec::new(),
        Trigger::LostWrite => {
            recorder.failovers().iter().filter(|failover| failover.lost > 0).map(|failover| failover.at).collect()
        }
        Trigger::SplitBrain => recorder.split_brains().iter().map(|split| split.from).collect(),
        Trigger::StaleRead => recorder.stale_reads().map(|(_, last)| last).into_iter().collect(),
        Trigger::Outage => recorder.service_incidents(player.now()).iter().map(|incident| incident.started).collect(),
        Trigger::Recovery => {
            recorder.service_incidents(player.now()).iter().filter_map(|incident| incident.ended).collect()
        }
        _ => player
            .story()
            .iter()
            .filter(|record| of_event(&record.event) == Some(trigger))
            .map(|record| record.at)
            .collect(),
    }
}

/// Returns the times at which the last master was elected again, which the metrics don't count as failovers.
fn re_elections(player: &Player) -> impl Iterator<Item = SimTime> {
    let nodes = &player.run().layout().data;
    let has_elections = nodes.len() > 1 && player.metrics_recorder().shards() == 1;
    let mut last = None;
    player.story().iter().filter_map(move |record| {
        let Event::Note { note: Note::BecameMaster { epoch, .. }, .. } = record.event else { return None };
        let node = record.event.machine().filter(|node| has_elections && nodes.contains(node))?;
        let (last_node, last_epoch) = last.replace((node, epoch))?;
        (last_node == node && last_epoch < epoch).then_some(record.at)
    })
}

fn of_event(event: &Event<Ha>) -> Option<Trigger> {
    match event {
        Event::Fault { fault: Fault::MachineCrash(_) | Fault::ProcessCrash(_) | Fault::PowerLoss(_), .. } => {
            Some(Trigger::Crash)
        }
        Event::Fault { fault: Fault::Restart(_), .. } => Some(Trigger::Restart),
        Event::Fault { fault: Fault::Partition(_) | Fault::Cut(..) | Fault::CutBetween(..), .. } => {
            Some(Trigger::Partition)
        }
        Event::Fault { fault: Fault::Heal | Fault::Mend(..) | Fault::MendBetween(..), .. } => Some(Trigger::Heal),
        Event::Note { note: Note::SteppedDown { .. }, .. } => Some(Trigger::Demotion),
        _ => None,
    }
}
