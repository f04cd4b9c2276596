//! Runs a cluster scenario, and answers queries about its trace.

use ha_lab_engine::scenario::{self, Action, Cluster, DataPath, Run, Scenario, Scheduled, Setup, Target, Workers};
use ha_lab_sim::{Event, MachineId, SimTime};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::manager::registry;
use ha_lab_systems::ha::message::Kind;
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::measure::{Metrics, MetricsRecorder};

use super::schedules::S;

pub struct Observed {
    replay: String,
    until: SimTime,
    pub recorder: MetricsRecorder,
    events: Vec<(SimTime, Event<Ha>)>,
}

pub fn built_in(name: &str) -> Scenario {
    let preset = scenario::preset(name).unwrap_or_else(|| panic!("there is no scenario {name}"));
    scenario::parse(preset.json).unwrap_or_else(|problems| panic!("{name}:\n{problems}"))
}

pub fn cluster(scenario: &mut Scenario) -> &mut Cluster {
    match &mut scenario.system {
        Setup::Cluster(cluster) => cluster,
        other => panic!("{other:?}"),
    }
}

pub fn workers(scenario: &mut Scenario) -> &mut Workers {
    match &mut cluster(scenario).data {
        DataPath::Workers(workers) => workers,
        other @ DataPath::ThroughTheLog => panic!("{other:?}"),
    }
}

pub fn simulate(scenario: &Scenario) -> Observed {
    let until = SimTime::from_us(scenario.until_us);
    let mut run = Run::new(scenario, scenario.seed);
    let mut sinks = (MetricsRecorder::new(run.world().config()), Vec::new());
    run.start(&mut sinks);
    run.run_until(until, &mut sinks);
    let (recorder, events) = sinks;
    let replay = format!("seed {}; halab run of\n{}", scenario.seed, scenario.to_json());
    Observed { replay, until, recorder, events }
}

/// Cuts one data node off from the manager at 10 s.
pub fn without_manager(node: u8) -> Vec<Scheduled> {
    let cut = |member| Action::Cut { from: Target::Node(node), to: Target::Member(member), both_ways: true };
    (0..3).map(|member| Scheduled::at(10 * S, cut(member))).collect()
}

pub fn m(index: usize) -> MachineId {
    MachineId::from_index(index)
}

impl Observed {
    pub fn metrics(&self) -> Metrics {
        self.recorder.strict_metrics(self.until)
    }

    pub fn notes(&self) -> impl Iterator<Item = (SimTime, MachineId, u8, Note)> + '_ {
        self.events.iter().filter_map(|(at, event)| match event {
            Event::Note { machine, lane, note } => Some((*at, *machine, *lane, *note)),
            _ => None,
        })
    }

    /// Returns the time of the first matching registry note.
    pub fn registry_note_at(&self, predicate: impl Fn(&registry::Note) -> bool) -> Option<SimTime> {
        let is_match = |note: &Note| matches!(note, Note::Registry(inner) if predicate(inner));
        self.notes().find(|(_, _, _, note)| is_match(note)).map(|(at, ..)| at)
    }

    pub fn count(&self, predicate: impl Fn(&Note) -> bool) -> usize {
        self.notes().filter(|(_, _, _, note)| predicate(note)).count()
    }

    /// Returns the machines that acknowledged writes to a shard in a time range, given in seconds.
    pub fn acknowledged(&self, shard: u8, from_s: u64, to_s: u64) -> Vec<MachineId> {
        let within = |at: SimTime| (from_s * S..to_s * S).contains(&at.us());
        let acks = self
            .notes()
            .filter(|(at, _, lane, note)| *lane == shard && within(*at) && matches!(note, Note::Acknowledged { .. }));
        acks.map(|(_, machine, ..)| machine).collect()
    }

    /// Counts the client reads that balancers sent to each worker.
    pub fn reads_by_worker(&self) -> [u32; 3] {
        let mut counts = [0; 3];
        for (_, event) in &self.events {
            if let Event::Sent { to, brief, .. } = event
                && brief.kind == Kind::ReadRequest
                && !brief.is_probe
                && let Some(count) = counts.get_mut(to.index())
            {
                *count += 1;
            }
        }
        counts
    }

    #[track_caller]
    pub fn holds(&self, condition: bool, expectation: &str) {
        assert!(condition, "{expectation}\n{:#?}\n{:#?}\n{}", self.metrics(), self.recorder.outages(), self.replay);
    }

    #[track_caller]
    pub fn assert_no_loss(&self) {
        let metrics = self.metrics();
        self.holds(metrics.writes.lost == 0 && metrics.writes.conflicting == 0, "no acknowledged write is lost");
        self.holds(metrics.split_brains == 0, "no split brain");
    }
}
