//! Where and how a harm happened. It is read from the run's state and records, without a replay.

use std::mem::discriminant;

use ha_lab_engine::causes::Harm;
use ha_lab_engine::explain::chain::End;
use ha_lab_engine::explain::{
    Assessment, Belief, FailurePoint, Incident, Intervention, Obstacle, Reason, Situation, Wait, beliefs,
    is_outside_group, key_events, why_not_master,
};
use ha_lab_engine::player::Player;
use ha_lab_sim::{Event, Fault, Micros, SimTime};
use ha_lab_systems::ha::config::ReplicationMode;
use ha_lab_systems::ha::inspect::best_standby;
use ha_lab_systems::ha::message::Command;
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::ha::product::Hold;
use ha_lab_systems::ha::service::Hop;
use ha_lab_systems::ha::shape::Decider;
use ha_lab_systems::measure::{DataLoss, Operation, OperationState};
use ha_lab_text::analysis::why;
use ha_lab_text::analysis::why::account::{self as say, LostBy};
use ha_lab_text::playback::caption::{Caption, Impact};
use ha_lab_text::playback::explain;
use ha_lab_text::{Lang, Names};

/// How long before a loss the event may be that lost the writes.
const LOSS_US: Micros = 60_000_000;

pub(super) fn join(lang: Lang, sentences: impl IntoIterator<Item = String>) -> String {
    let sentences: Vec<_> = sentences.into_iter().filter(|sentence| !sentence.is_empty()).collect();
    sentences.join(if lang == Lang::En { " " } else { "" })
}

/// Returns the account of a harm. An outage has its own functions.
pub(super) fn of_harm(player: &Player, harm: &Harm, lang: Lang) -> String {
    let (names, operations) =
        (&Names::in_scenario(player.scenario(), player.world().config()), player.metrics_recorder().operations());
    match harm {
        Harm::LostWrites(loss, split) => {
            let by = split.map_or_else(|| lost_by(player, loss), |split| LostBy::SplitBrain(split.nodes));
            // After several losses, the user's write may belong to an earlier one.
            let earlier = player.metrics_recorder().losses().lost - loss.writes;
            let own = operations.iter().rfind(|write| earlier == 0 && write.state == OperationState::Lost);
            let rest = (earlier > 0).then(|| say::earlier_losses(lang, earlier));
            join(
                lang,
                [
                    say::lost_writes(lang, loss.writes, own.and_then(|write| write.value), by, names),
                    rest.unwrap_or_default(),
                ],
            )
        }
        Harm::SplitBrain(split) => {
            let (us, total_us) =
                (split.until.unwrap_or(player.now()).since(split.from), player.metrics().split_brain_us);
            let is_repeated = player.metrics_recorder().split_brains().iter().any(|other| other.from < split.from);
            let rest = is_repeated.then(|| say::last_of_split_brains(lang, total_us));
            join(lang, [why::split_brain(lang, split, us, names), rest.unwrap_or_default()])
        }
        Harm::Outage(_) => String::new(),
        Harm::StaleRead(read) => of_stale_read(read, operations, lang, names).unwrap_or_default(),
    }
}

fn of_stale_read(read: &Operation, operations: &[Operation], lang: Lang, names: &Names) -> Option<String> {
    let missed = operations.iter().rfind(|write| write.state.is_acknowledged() && write.ended <= Some(read.at))?;
    Some(say::stale_read(lang, read.node?, [read.value?, missed.value?], names))
}

fn lost_by(player: &Player, loss: &DataLoss) -> LostBy {
    let (config, failovers) = (player.world().config(), player.metrics_recorder().failovers());
    let is_async = config.nodes.replication.mode == ReplicationMode::Async
        && !matches!(config.shape().decider, Decider::Members | Decider::Script);
    let events = key_events(player, SimTime::from_us(loss.from.us().saturating_sub(LOSS_US)), loss.from);
    let restore = events.iter().rev().find_map(|record| match record.event {
        Event::Fault { fault: Fault::Command(node, Command::Restore), .. } => Some(node),
        _ => None,
    });
    let was_wiped = |node| {
        events
            .iter()
            .any(|record| matches!(record.event, Event::Fault { fault: Fault::WipeDisk(on), .. } if on == node))
    };
    // A program can let an older master go on, after the one that had the writes has gone.
    let has_gone = |node, since| {
        events.iter().filter(|record| config.is_scripted() && record.at > since).any(|record| match record.event {
            Event::Machine { machine, status, .. } => machine == node && !status.has_process(),
            Event::Note { machine, note: Note::SteppedDown { .. }, .. } => machine == node,
            _ => false,
        })
    };
    let last = events.iter().rev().find_map(|record| match record.event {
        Event::Fault { fault: Fault::WipeDisk(machine), .. } if record.at == loss.from => Some(LostBy::Disk(machine)),
        Event::Note { machine, note: Note::BecameMaster { .. }, .. } if config.layout.data.contains(&machine) => {
            Some(match () {
                () if has_gone(machine, record.at) => LostBy::Unknown,
                () if restore == Some(machine) => LostBy::Restore(machine),
                () if failovers.iter().any(|it| it.at == record.at && (it.lost > 0 || config.shards() == 1)) => {
                    LostBy::Failover(machine, is_async)
                }
                () if record.at == loss.from => config
                    .persistence()
                    .filter(|_| !was_wiped(machine))
                    .map_or(LostBy::Restart(machine), |options| LostBy::Unsaved(machine, options.appendonly)),
                () => LostBy::Unknown,
            })
        }
        _ => None,
    });
    last.unwrap_or(LostBy::Unknown)
}

/// What an outage's requests wait for.
#[derive(Default)]
pub(super) struct Waiting {
    pub(super) ends: Vec<End>,
    /// The lines of the chain.
    pub(super) lines: Vec<String>,
    /// What follows the lines, or takes their place.
    pub(super) rest: String,
}

impl Waiting {
    /// Describes an open outage.
    pub(super) fn now(player: &Player, incident: &Incident, lang: Lang) -> Self {
        let (names, assessment) =
            (&Names::in_scenario(player.scenario(), player.world().config()), Assessment::of(player));
        let Some(waiting) = Self::of_chain(player, &assessment, false, lang) else {
            return Self::without_lines(assessment, of_outage(player, incident, lang));
        };
        let name = match assessment.situation {
            // The chain has no words for a product's rule, or for what the wait does to the tiers in front.
            situation @ (Situation::Held(..)
            | Situation::Tiers(_)
            | Situation::Failing(Reason::NoBackend(..) | Reason::Pending { .. })) => {
                Caption::new(situation, Impact::Unknown, 0).text(lang, names)
            }
            _ => String::new(),
        };
        let command = Intervention::needed(player.world()).map(|it| say::command(lang, it, names));
        Self { rest: join(lang, [waiting.rest, name, command.unwrap_or_default()]), ..waiting }
    }

    /// Describes the longest phase of an outage that has ended. The playhead is in that phase.
    pub(super) fn then(player: &Player, incident: &Incident, longest: (Wait, Micros), lang: Lang) -> Self {
        let names = &Names::in_scenario(player.scenario(), player.world().config());
        let assessment = Assessment::during(player, incident);
        let Some(waiting) = Self::of_chain(player, &assessment, true, lang) else {
            let fate = assessment.point.map(|point| say::fate(lang, point, names));
            let rest = join(lang, [fate.unwrap_or_default(), say::longest_phase(lang, longest, names)]);
            return Self::without_lines(assessment, rest);
        };
        // The lines of the data system are long enough without the reason for their phase.
        let is_database = assessment.chain.is_some_and(|chain| chain.hop == Hop::Database);
        let phase = if is_database { say::was_longest_phase } else { say::longest_phase }(lang, longest, names);
        Self { rest: join(lang, [waiting.rest, phase]), ..waiting }
    }

    fn of_chain(player: &Player, assessment: &Assessment, is_over: bool, lang: Lang) -> Option<Self> {
        let (world, chain) = (player.world(), assessment.chain.as_ref().filter(|chain| chain.waits())?);
        let names = &Names::in_scenario(player.scenario(), world.config());
        let other =
            assessment.other_shards.iter().find(|other| other.needs != chain.needs && other.timer() != chain.timer());
        Some(Self {
            ends: chain.ends.clone(),
            lines: why::lines::of_chain(lang, chain, world, is_over, names),
            rest: other.map(|other| why::lines::of_other_shard(lang, other, world, is_over, names)).unwrap_or_default(),
        })
    }

    /// Requests that could be served can still be delayed by a fault or a load.
    fn without_lines(assessment: Assessment, rest: String) -> Self {
        Self { ends: assessment.chain.map(|chain| chain.ends).unwrap_or_default(), lines: Vec::new(), rest }
    }
}

/// Says where and why requests fail at the playhead, which is in this incident.
pub fn of_outage(player: &Player, incident: &Incident, lang: Lang) -> String {
    let (world, Assessment { situation, also, point, blocking, .. }) =
        (player.world(), Assessment::during(player, incident));
    let (config, names) = (world.config(), &Names::in_scenario(player.scenario(), world.config()));
    let (also, situation) = match blocking {
        Some(blocking)
            if matches!(situation, Situation::SplitBrain(_))
                || blocking != situation && matches!(blocking, Situation::Failing(_)) =>
        {
            (None, blocking)
        }
        _ => (also, situation),
    };
    // Of several machines with the same fault, both sentences name the same one.
    let situation = match situation {
        Situation::Mistaken(first) => {
            let is_alike = |other: &Belief| {
                discriminant(other) == discriminant(&first) && point.is_some_and(|it| it.fate.machine == other.about())
            };
            Situation::Mistaken(beliefs(world).into_iter().find(is_alike).unwrap_or(first))
        }
        other => other,
    };
    let says_fate = |point: &FailurePoint| match &situation {
        Situation::Mistaken(belief @ (Belief::Ask { .. } | Belief::Healthy { .. })) => {
            belief.about() == point.fate.machine
        }
        // Such a request moves from node to node, so the last one that refused it says nothing.
        Situation::NoMajority { .. } if config.shape().decider == Decider::Members => true,
        other => matches!(other, Situation::Failing(_)),
    };
    let fate = point.filter(|point| !says_fate(point)).map(|point| say::fate(lang, point, names));
    let obstacle = best_standby(world).and_then(|standby| Some((standby, why_not_master(world, standby)?)));
    let intervention = Intervention::needed(world);
    let detail = match (&situation, obstacle) {
        (Situation::Vacant(_) | Situation::LeaderRace | Situation::Campaign(_), Some((standby, why)))
            if !matches!(
                why,
                Obstacle::Asks { .. }
                    | Obstacle::Follows { .. }
                    | Obstacle::Sentinels { .. }
                    | Obstacle::Operator { .. }
                    | Obstacle::Manager { leaderless: false, .. }
            ) =>
        {
            explain::obstacle(lang, standby, &why, names)
        }
        (Situation::Failing(Reason::NoReplica(_, missing)), ..) if intervention.is_none() => {
            let outside = missing.iter().find(|id| is_outside_group(world, **id));
            let sentence =
                |id: &_| Caption::new(Situation::Held(*id, Hold::OutsideGroup), Impact::Unknown, 0).text(lang, names);
            outside.map(sentence).unwrap_or_default()
        }
        _ => String::new(),
    };
    let mut caption = Caption::new(situation, Impact::Unknown, 0);
    (caption.also, caption.intervention) = (also, intervention);
    join(lang, [fate.unwrap_or_default(), caption.text(lang, names), detail])
}
