//! When the events that captions wait for have happened.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Cue, Trigger};
use ha_lab_sim::{Event, Fault, Micros, SimTime};
use ha_lab_systems::ha::message::Command;
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::ha::{Ha, Impact};
use ha_lab_systems::sort;

/// The time without a failed request after which a service has recovered, although nothing has remedied its fault.
const LONG_PAUSE_US: Micros = 10_000_000;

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
        Trigger::Recovery => recoveries(player),
        _ => player
            .key_events()
            .iter()
            .filter(|record| of_event(&record.event) == Some(trigger))
            .map(|record| record.at)
            .collect(),
    }
}

/// Returns the times at which the service was known to be up again.
fn recoveries(player: &Player) -> Vec<SimTime> {
    let incidents = player.metrics_recorder().service_incidents(player.now());
    let recovery = |index: usize| {
        let at = confirmed_at(player, incidents[index].ended?);
        (at <= player.now() && incidents.get(index + 1).is_none_or(|next| next.started >= at)).then_some(at)
    };
    (0..incidents.len()).filter_map(recovery).collect()
}

/// Returns when the end of an incident is certain. A fault that fails only some requests leaves pauses between them by chance, so
/// it takes a remedy or a long pause.
fn confirmed_at(player: &Player, ended: SimTime) -> SimTime {
    let events = player.key_events();
    let fails_some = |event: &Event<Ha>| {
        matches!(
            event,
            Event::Fault {
                fault: Fault::Command(_, Command::Gray { .. } | Command::BadRelease) | Fault::Loss(_, _, 1..),
                ..
            }
        )
    };
    let is_remedy = |event: &Event<Ha>| match event {
        Event::Fault { fault, .. } => Impact::of(fault) != Impact::Harm,
        Event::Note { note: Note::BecameMaster { .. }, .. } => true,
        _ => of_event(event) == Some(Trigger::Ejection),
    };
    let Some(fault) = events.iter().rposition(|record| record.at <= ended && fails_some(&record.event)) else {
        return ended;
    };
    let remedy = events[fault..].iter().find(|record| is_remedy(&record.event));
    remedy.map_or(SimTime::NEVER, |record| record.at).clamp(ended, ended.after(LONG_PAUSE_US))
}

/// Returns the times at which a shard's last master was elected again, which the metrics don't count as failovers.
fn re_elections(player: &Player) -> impl Iterator<Item = SimTime> {
    let nodes = &player.run().layout().data;
    let mut last_by_shard = vec![None; player.world().config().shards().into()];
    player.key_events().iter().filter_map(move |record| {
        let Event::Note { machine, lane, note: Note::BecameMaster { epoch, .. } } = record.event else { return None };
        let last = last_by_shard.get_mut(usize::from(lane)).filter(|_| nodes.len() > 1 && nodes.contains(&machine))?;
        let (last_machine, last_epoch) = last.replace((machine, epoch))?;
        (last_machine == machine && last_epoch < epoch).then_some(record.at)
    })
}

fn of_event(event: &Event<Ha>) -> Option<Trigger> {
    match event {
        Event::Fault { fault: Fault::MachineCrash(_) | Fault::ProcessCrash(_) | Fault::PowerLoss(_), .. } => {
            Some(Trigger::Crash)
        }
        Event::Fault { fault: Fault::Restart(_), .. } => Some(Trigger::Restart),
        Event::Fault { fault: Fault::Partition(1..) | Fault::Cut(..) | Fault::CutBetween(..), .. } => {
            Some(Trigger::Partition)
        }
        Event::Fault {
            fault: Fault::Heal | Fault::Partition(0) | Fault::Mend(..) | Fault::MendBetween(..), ..
        } => Some(Trigger::Heal),
        Event::Note { note: Note::SteppedDown { .. }, .. } => Some(Trigger::Demotion),
        Event::Note { note: Note::Health { up: false, .. } | Note::Ejected { .. }, .. } => Some(Trigger::Ejection),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::scenario::read;

    use super::*;

    /// Returns the recoveries that are known at each second up to 25 s.
    fn recoveries_by_second(events: &str) -> Vec<Vec<SimTime>> {
        let system = "pool: {product: haproxy, nodes: 8}\nclients: {attempts: 1}\nload: 5/s";
        let mut player = Player::new(read(&format!("{system}\nevents: [{events}]")).unwrap());
        let at = |second: u64| {
            player.seek(SimTime::from_us(second * 1_000_000));
            times(&player, Trigger::Recovery)
        };
        (0..=25).map(at).collect()
    }

    #[test]
    fn a_pause_between_scattered_failures_is_no_recovery() {
        assert!(recoveries_by_second("10s: gray A").iter().all(Vec::is_empty));
        let repaired = recoveries_by_second("10s: gray A for 3s");
        assert!(repaired[12].is_empty());
        assert_eq!(repaired[25], [SimTime::from_us(13_000_000)]);
    }

    #[test]
    fn every_shard_that_its_owner_wins_again_is_a_promotion() {
        let yaml = "database: {type: cluster, data: {workers: {count: 2, shards: 2}}}
events: [2s: kill A B, 20s: restart A B]";
        let mut player = Player::new(read(yaml).unwrap());
        player.seek(SimTime::from_secs(1));
        assert_eq!(times(&player, Trigger::Promotion), []);
        player.seek(SimTime::from_secs(40));
        let nodes = &player.run().layout().data;
        let won = player.key_events().iter().filter(|record| record.at > SimTime::from_secs(1)).filter(|record| {
            matches!(record.event, Event::Note { machine, note: Note::BecameMaster { .. }, .. } if nodes.contains(&machine))
        });
        let won: Vec<SimTime> = won.map(|record| record.at).collect();
        assert!(player.metrics_recorder().failovers().len() < won.len(), "an owner has kept its shard");
        assert_eq!(times(&player, Trigger::Promotion), sort::distinct(won));
    }
}
