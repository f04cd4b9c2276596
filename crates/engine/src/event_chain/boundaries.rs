//! Finds the events that start and end outages and split brains, which have no trace entries of their own.

use ha_lab_sim::{Event, SimTime, Sink};
use ha_lab_systems::ha::message::OpKind;
use ha_lab_systems::ha::note::{Note, Outcome};
use ha_lab_systems::ha::{Config, Ha};
use ha_lab_systems::measure::{ProbeOutage, SplitBrain};

use super::limits;
use crate::player::Player;

/// Returns the event number of an outage's first failed probe.
pub fn outage_began(player: &Player, outage: &ProbeOutage) -> Option<u64> {
    // A hanging probe may fail only after others have succeeded again.
    let last = outage.started.after(limits::NOTICE_US);
    first(player, outage.started, last, |config, event| is_probe_result(config, event, outage.shard, false))
}

/// Returns the event number of the successful probe that ended an outage.
pub fn outage_ended(player: &Player, outage: &ProbeOutage) -> Option<u64> {
    let ended = outage.ended?;
    first(player, ended, ended, |config, event| is_probe_result(config, event, outage.shard, true))
}

/// Returns the number of the event that started a split brain: the last one involving either node at that instant. If there is
/// none, a third node has started it, for example a standby that lets the old master acknowledge writes again.
pub fn split_brain_began(player: &Player, split: &SplitBrain) -> Option<u64> {
    let concerns = |event: &Event<Ha>| event.machine().is_some_and(|machine| split.nodes.contains(&machine));
    let key_events = player.key_events().iter().chain(player.key_events_ahead()).rev();
    let same_instant =
        key_events.skip_while(|record| record.at > split.from).take_while(|record| record.at == split.from);
    let record = same_instant.clone().find(|record| concerns(&record.event)).map(|record| record.order);
    record
        .or_else(|| first(player, split.from, split.from, |_, event| concerns(event)))
        .or_else(|| same_instant.map(|record| record.order).next())
        .or_else(|| first(player, split.from, split.from, |_, _| true))
}

fn is_probe_result(config: &Config, event: &Event<Ha>, shard: u8, served: bool) -> bool {
    let Event::Note { note: Note::Finished { id, kind, key, outcome, .. }, .. } = *event else { return false };
    let reads_only = config.clients.read_permille >= 1000;
    id.is_probe
        && (kind == OpKind::Read) == reads_only
        && config.shard_of(key) == shard
        && (outcome == Outcome::Done) == served
}

/// Returns the first matching event in a time range.
fn first(
    player: &Player,
    from: SimTime,
    last: SimTime,
    predicate: impl Fn(&Config, &Event<Ha>) -> bool,
) -> Option<u64> {
    let config = player.world().config();
    let mut search = Search { from, predicate: |event: &Event<Ha>| predicate(config, event), found: None };
    player.replay_until(from, (last, u64::MAX), &mut search, |search| search.found.is_some());
    search.found
}

struct Search<F> {
    from: SimTime,
    predicate: F,
    found: Option<u64>,
}

impl<F: Fn(&Event<Ha>) -> bool> Sink<Ha> for Search<F> {
    fn event(&mut self, at: SimTime, order: u64, event: &Event<Ha>) {
        if self.found.is_none() && at >= self.from && (self.predicate)(event) {
            self.found = Some(order);
        }
    }
}
