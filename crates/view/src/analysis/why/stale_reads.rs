//! Replays a run to find the machines that answered its stale reads.

use std::collections::VecDeque;

use ha_lab_engine::causes::{pause, state_at};
use ha_lab_engine::player::Player;
use ha_lab_sim::{Event, MachineId, SimTime, Sink};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::message::Kind;
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::measure::MetricsRecorder;

/// The simulated time between two pauses.
const STEP_US: usize = 200_000;
/// The most answers that are remembered on their way to the clients.
const MAX_ANSWERS: usize = 1_024;

struct Counter {
    recorder: MetricsRecorder,
    /// The data nodes and cache nodes, each with its stale answers.
    stores: Vec<(MachineId, u64)>,
    /// The number of each request that one of them has answered, and its position in `stores`. The latest comes first.
    answers: VecDeque<(u32, usize)>,
}

impl Sink<Ha> for Counter {
    fn event(&mut self, at: SimTime, order: u64, event: &Event<Ha>) {
        let before = self.recorder.stale_reads();
        self.recorder.event(at, order, event);
        match *event {
            Event::Sent { from, brief, .. } if brief.kind == Kind::Done && !brief.is_probe => {
                if let Some(store) = self.stores.iter().position(|(store, _)| *store == from) {
                    self.answers.truncate(MAX_ANSWERS - 1);
                    self.answers.push_front((brief.number, store));
                }
            }
            Event::Note { note: Note::Finished { id, .. }, .. } if self.recorder.stale_reads() != before => {
                if let Some((_, store)) = self.answers.iter().find(|(number, _)| *number == id.ordinal) {
                    self.stores[*store].1 += 1;
                }
            }
            _ => {}
        }
    }
}

/// Returns the fewest machines that answered more than half of the stale reads up to the playhead.
pub(super) async fn main_sources(player: &Player) -> Vec<MachineId> {
    let layout = player.run().layout();
    let mut counter = Counter {
        recorder: state_at(player, SimTime::ZERO).await.metrics_recorder().clone(),
        stores: layout.data.iter().chain(&layout.service.caches).map(|store| (*store, 0)).collect(),
        answers: VecDeque::new(),
    };
    let mut replay = player.replay(SimTime::ZERO);
    for until in (0..player.now().us()).step_by(STEP_US).map(SimTime::from_us).chain([player.now()]) {
        replay.run_until(until, &mut counter);
        pause().await;
    }
    let (half, mut answered) = (counter.recorder.stale_reads().map_or(0, |(reads, _)| reads / 2), 0);
    ha_lab_systems::sort::by_key(&mut counter.stores, |(_, reads)| std::cmp::Reverse(*reads));
    let last = counter.stores.iter().position(|(_, reads)| {
        answered += reads;
        answered > half
    });
    counter.stores.iter().take(last.map_or(0, |last| last + 1)).map(|(store, _)| *store).collect()
}
