//! What the caption and the cards say about standbys that are behind.

use ha_lab_engine::explain::Situation;
use ha_lab_engine::player::Player;
use ha_lab_sim::{Event, MachineId, Micros, Status, World};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::master_standby::{ApplyLag, DataNode};
use ha_lab_systems::ha::note::{LagNote, Note};
use ha_lab_text::Lang;
use ha_lab_text::playback::lag::{self as say, Lag};

use crate::stage::card::node::only_node;

/// The lag from which a standby that is applying is mentioned.
const NOTABLE_US: Micros = 1_000_000;
/// How long the caption reports a partial resync.
const RECENT_US: Micros = 6_000_000;

/// Returns a running data node, with the writes that it has left to apply.
fn node_on(world: &World<Ha>, id: MachineId) -> Option<(&DataNode, Option<ApplyLag>)> {
    let machine = Some(world.machine(id)).filter(|machine| machine.status() == Status::Up)?;
    let node = only_node(machine.process()?)?;
    Some((node, node.apply_lag(machine.local(world.now()))))
}

/// Whether a node waits for the operator's `reinit`.
pub(crate) fn needs_reinit(world: &World<Ha>, id: MachineId) -> bool {
    node_on(world, id).is_some_and(|(node, _)| node.needs_reinit())
}

/// Returns the line of a node's card, if it is replaying or notably behind.
pub(crate) fn line(world: &World<Ha>, id: MachineId, lang: Lang) -> Option<String> {
    let (node, lag) = node_on(world, id)?;
    if node.needs_reinit() {
        return Some(say::needs_reinit(lang)[0].to_owned());
    }
    let ApplyLag { writes, behind_us } = lag.filter(|_| !node.is_copying())?;
    if node.is_replaying() {
        return Some(say::replaying(lang, writes));
    }
    (behind_us >= NOTABLE_US || node.is_apply_paused())
        .then(|| say::applies_behind(lang, behind_us, node.is_apply_paused()))
}

/// Returns the most serious reason for which standbys are behind, unless the caption is about something more urgent.
pub(crate) fn news(player: &Player, situation: &Situation) -> Option<(Lag, Vec<MachineId>)> {
    let is_calm = matches!(situation, Situation::Healthy(..) | Situation::Running | Situation::Recovered(..));
    let nodes = player.run().layout().data.iter().copied().filter(|_| is_calm);
    let lags: Vec<(Lag, MachineId)> = nodes.filter_map(|id| Some((lag_of(player, id)?, id))).collect();
    let worst = lags.iter().map(|(lag, _)| *lag).min()?;
    Some((worst, lags.iter().filter(|(lag, _)| *lag == worst).map(|(_, id)| *id).collect()))
}

fn lag_of(player: &Player, id: MachineId) -> Option<Lag> {
    let (config, (node, lag)) = (player.world().config(), node_on(player.world(), id)?);
    let delay_us = config.nodes.apply.delay_us(config.layout.data_index(id)?);
    let is_large =
        || node.log().entries_after(node.applied_index()).find(|it| it.is_write()).is_some_and(|it| it.large_us() > 0);
    Some(match lag.map_or(0, |lag| lag.behind_us) {
        _ if node.as_master().is_some() => return None,
        _ if node.needs_reinit() => Lag::NeedsReinit,
        _ if node.is_copying() => return reason_for_copy(player, id),
        _ if node.is_apply_paused() => Lag::Paused,
        behind_us if behind_us > delay_us && is_large() => Lag::LargeWrite,
        behind_us if behind_us >= delay_us + NOTABLE_US => Lag::Applying,
        _ if delay_us > 0 => Lag::Delayed(delay_us),
        _ => {
            return (config.nodes.log_writes.is_some() && has_just_caught_up(player, id)).then_some(Lag::PartialResync);
        }
    })
}

/// Returns why a node is in a full resync, if the size of a log or of a buffer is the reason.
fn reason_for_copy(player: &Player, id: MachineId) -> Option<Lag> {
    let reason = player.key_events().iter().rev().find_map(|record| match record.event {
        Event::Note { machine, note, .. } if machine == id => match note {
            Note::Lag(LagNote::BufferOverflow { .. }) => Some(Some(Lag::ResyncLoop)),
            Note::Lag(LagNote::LogRemoved { .. }) => Some(Some(Lag::FullResync)),
            Note::Copied { .. } | Note::Follows { .. } => Some(None),
            _ => None,
        },
        _ => None,
    });
    reason.flatten()
}

fn has_just_caught_up(player: &Player, id: MachineId) -> bool {
    let mut recent = player.key_events().iter().rev().take_while(|record| player.now().since(record.at) < RECENT_US);
    recent.any(|record| {
        matches!(record.event, Event::Note { note: Note::Lag(LagNote::PartialResync { standby, .. }), .. } if standby == id)
    })
}
