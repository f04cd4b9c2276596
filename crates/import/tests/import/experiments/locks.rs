//! Runs an experiment on a lock in the lab. The lock is the only shard, and its owner is the holder.

use ha_lab_engine::explain::{Committed, manager};
use ha_lab_engine::scenario::{Run, Scenario, Setup, read_event};
use ha_lab_sim::{Event, MachineId, SimTime, Sink};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::manager::registry;
use ha_lab_systems::ha::note::Note;

use super::recorded::{Experiment, Observed};

/// The workers that began to serve the shard, with the time.
#[derive(Default)]
struct Acquisitions {
    workers: Vec<MachineId>,
    /// Whether the manager has assigned the shard since the last one. A holder that resumes its session acquires nothing.
    is_assigned: bool,
    all: Vec<(MachineId, SimTime)>,
}

impl Sink<Ha> for Acquisitions {
    fn event(&mut self, at: SimTime, _: u64, event: &Event<Ha>) {
        match *event {
            Event::Note { note: Note::Registry(registry::Note::Revoked { .. }), .. } => self.is_assigned = true,
            Event::Note { machine, note: Note::BecameMaster { .. }, .. } if self.workers.contains(&machine) => {
                let is_another = self.all.last().is_none_or(|(holder, _)| *holder != machine);
                if std::mem::take(&mut self.is_assigned) || is_another {
                    self.all.push((machine, at));
                }
            }
            _ => {}
        }
    }
}

/// Runs the experiment from a cold start, so that the queue and the members that the contenders use vary with the seed, as
/// they do in the recordings. The machines then get the harness's names.
pub fn run(experiment: &Experiment, scenario: &Scenario, seed: u64) -> Observed {
    let mut scenario = scenario.clone();
    // Kubernetes' Lease has no queue, and A has it from the start.
    if let Setup::Cluster(cluster) = &mut scenario.system {
        cluster.cold_start = true;
    }
    scenario.clients.probe_us = None;
    let start_ms = 15_000 + seed * 7_417 % 12_000;
    let time = |ms: u64| SimTime::from_us(1_000 * (start_ms + ms));
    let mut run = Run::new(&scenario, seed);
    let layout = run.layout().clone();
    let mut log = Acquisitions { workers: layout.data.clone(), ..Acquisitions::default() };
    let mut sink: &mut dyn Sink<Ha> = &mut log;
    run.start(&mut sink);
    run.run_until(time(0), &mut sink);

    let record = Committed::of(run.world()).expect("the system has a manager").registry;
    let mut queue: Vec<_> = record.workers().map(|(worker, entry)| (entry.lease, usize::from(worker))).collect();
    queue.sort_unstable();
    let mut members = [0, 1, 2];
    members.sort_by_key(|member| Some(layout.members[*member]) != manager(run.world()));
    let in_lab = |word: &str| match word.as_bytes() {
        [letter @ b'A'..=b'E'] => char::from(b'A' + queue[usize::from(letter - b'A')].1 as u8).to_string(),
        [b'M', digit] => format!("M{}", members[usize::from(digit - b'1')] + 1),
        _ => word.to_owned(),
    };
    for (at_ms, line) in &experiment.events {
        run.run_until(time(*at_ms), &mut sink);
        let line = line.split(' ').map(in_lab).collect::<Vec<_>>().join(" ");
        for action in read_event(&line, &scenario).expect("the harness writes valid events") {
            let _ = run.act(&action, &mut sink);
        }
    }
    run.run_until(time(experiment.until_ms), &mut sink);
    let place = |machine| queue.iter().position(|(_, worker)| layout.data[*worker] == machine).expect("a contender");
    let later = log.all.iter().filter(|(_, at)| *at > time(0));
    let holders = later.map(|(machine, at)| (place(*machine), at.since(time(0)) / 1_000)).collect();
    Observed { holders: Some(holders), ..Observed::default() }
}
