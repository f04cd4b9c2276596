//! Runs a copy of a run forward, and lists the requests that fail then.

use ha_lab_engine::explain::chain::Chain;
use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Action, Run};
use ha_lab_sim::{Event, MachineId, Micros, SimTime, Sink};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::ha::service::Hop;

use crate::naive::{Log, SECOND};

/// The period in which requests are counted.
pub const WINDOW_US: Micros = 4 * SECOND;

pub struct Trial {
    /// The copy, once all requests of the period have an outcome.
    pub run: Run,
    failed: Vec<Source>,
}

#[derive(Clone, Copy)]
struct Source {
    client: MachineId,
    key: u8,
}

/// A log that also has the source of each request.
struct Recorder {
    log: Log,
    sources: Vec<Source>,
}

impl Sink<Ha> for Recorder {
    fn event(&mut self, at: SimTime, order: u64, event: &Event<Ha>) {
        self.log.event(at, order, event);
        if let Event::Note { machine, note: Note::Issued { key, .. }, .. } = *event {
            self.sources.push(Source { client: machine, key });
        }
    }
}

impl Trial {
    /// Applies some actions at the playhead, and counts the requests of the period that starts `after_us` later.
    pub fn run(player: &Player, actions: &[Action], after_us: Micros) -> Self {
        let (mut run, clients, from) = (player.run().clone(), &player.scenario().clients, player.now().after(after_us));
        for action in actions {
            // An earlier action may have undone the same fault.
            let _ = run.act(action, &mut ());
        }
        run.run_until(from, &mut ());
        let mut recorder = Recorder { log: Log::new(player.scenario()), sources: Vec::new() };
        run.run_until(from.after(WINDOW_US + clients.timeout_us + 1), &mut (&mut recorder as &mut dyn Sink<Ha>));
        // Reads count if there are no writes, or if they take their own way.
        let counts_reads = clients.read_permille == 1_000 || clients.reads_anywhere;
        let Recorder { log, sources } = recorder;
        let sent = log.sent_in(0..from.us() + WINDOW_US).iter().zip(sources);
        let failed = sent.filter(|(request, _)| (counts_reads || !request.is_read) && log.is_bad(request));
        Self { run, failed: failed.map(|(_, source)| source).collect() }
    }

    /// Whether any request fails.
    pub fn fails(&self) -> bool {
        !self.failed.is_empty()
    }

    /// Whether a request of a chain fails: one for its shard and, if its caller is a client, from that client.
    pub fn fails_on(&self, chain: &Chain) -> bool {
        let config = self.run.world().config();
        self.failed.iter().any(|source| {
            (source.client == chain.caller || !config.layout.clients.contains(&chain.caller))
                && (chain.hop != Hop::Database || config.shard_of(source.key) == chain.shard)
        })
    }
}
