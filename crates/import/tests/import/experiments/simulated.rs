//! Runs an experiment in the lab, and observes it as `tools/fidelity/generated/observe.py` does.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use ha_lab_engine::scenario::{Action, Run, Scenario, read_event};
use ha_lab_sim::{Domain, Event, MachineId, Rng, SimTime, Sink};
use ha_lab_systems::ha::ingress::VrrpState;
use ha_lab_systems::ha::message::{Kind, OpKind, Pos};
use ha_lab_systems::ha::note::{Note, Outcome};
use ha_lab_systems::ha::{Ha, Node};
use ha_lab_systems::measure::MetricsRecorder;

use super::recorded::{Experiment, Observed, Requests, real_position};

/// The time within which the harness has cut a link.
const CUT_MS: u64 = 30;

/// An experiment that is ready to run.
pub struct Simulation<'a> {
    experiment: &'a Experiment,
    scenario: Scenario,
    actions: Vec<(u64, Action)>,
}

#[derive(Default)]
struct Log {
    nodes: Vec<MachineId>,
    /// Whether probes, and not users, play the part of the real client.
    observes_probes: bool,
    /// When each request was sent, in milliseconds.
    sent: BTreeMap<u32, u64>,
    /// The same for the read probes, which play the part of the reader.
    reads: BTreeMap<u32, u64>,
    /// When each successful request ended, and its position in the log.
    done: BTreeMap<u32, (u64, Pos)>,
    servers: BTreeMap<u32, MachineId>,
    /// The end of the log with which the master of each epoch began.
    bases: BTreeMap<u32, Pos>,
    masters: BTreeMap<u32, MachineId>,
}

impl Sink<Ha> for Log {
    fn event(&mut self, at: SimTime, _: u64, event: &Event<Ha>) {
        if let Event::Sent { from, brief, .. } = event
            && brief.kind == Kind::Done
        {
            self.servers.entry(brief.number).or_insert(*from);
        }
        let Event::Note { machine, note, .. } = event else { return };
        match *note {
            Note::Issued { id, .. } | Note::Finished { id, .. } if id.is_probe != self.observes_probes => {}
            Note::Issued { id, kind, .. } if !id.is_probe || kind == OpKind::Write => {
                self.sent.insert(id.ordinal, at.us() / 1_000);
            }
            Note::Issued { id, .. } => {
                self.reads.insert(id.ordinal, at.us() / 1_000);
            }
            Note::Finished { id, outcome: Outcome::Done, version, .. } => {
                self.done.insert(id.ordinal, (at.us() / 1_000, version));
            }

            Note::BecameMaster { epoch, base, .. } if self.nodes.contains(machine) => {
                self.bases.insert(epoch, base);
                self.masters.insert(epoch, *machine);
            }
            _ => {}
        }
    }
}

impl Log {
    /// Returns the results of the requests in `sent` that were sent during `run_ms`.
    fn results(&self, sent: &BTreeMap<u32, u64>, run_ms: Range<u64>, last_ms: u64) -> Requests {
        let sent: Vec<_> = sent.iter().filter(|(_, ms)| run_ms.contains(ms)).collect();
        let done: Vec<_> = sent.iter().filter_map(|(number, ms)| Some((**ms, self.done.get(number)?.0))).collect();
        let mut times: Vec<_> =
            done.iter().map(|(_, ms)| run_ms.end.min(*ms)).chain([run_ms.start, run_ms.end]).collect();
        times.sort_unstable();
        Requests {
            resumes: done.iter().any(|(sent_ms, _)| sent_ms + last_ms >= run_ms.end),
            gap_ms: times.windows(2).map(|pair| pair[1] - pair[0]).max().unwrap_or(0),
            failed: (sent.len() - done.len()) as u64,
            sent: sent.len() as u64,
        }
    }

    /// Returns the master that committed a request, or else the machine that served it.
    fn server(&self, number: u32) -> MachineId {
        *self.masters.get(&self.done[&number].1.epoch).unwrap_or(&self.servers[&number])
    }

    /// Whether the log of an epoch's master has a write.
    fn contains(&self, epoch: u32, write: Pos) -> bool {
        let inherits = |base: &Pos| base.epoch < epoch && write <= *base && self.contains(base.epoch, write);
        write.epoch == epoch || self.bases.get(&epoch).is_some_and(inherits)
    }
}

impl<'a> Simulation<'a> {
    pub fn of(experiment: &'a Experiment) -> Result<Self, String> {
        let scenario = experiment.scenario()?;
        let mut unnamed = scenario.clone();
        unnamed.machines.names.clear();
        let letters = ["A", "B", "C", "D", "E"];
        let in_lab = |word| {
            (0..5).find(|node| letters[real_position(&scenario, *node)] == word).map_or(word, |node| letters[node])
        };
        let mut actions = Vec::new();
        for (at_ms, line) in &experiment.events {
            let line = line.split(' ').map(in_lab).collect::<Vec<_>>().join(" ");
            let read = read_event(&line, &unnamed).map_err(|error| format!("{error:?}"))?;
            actions.extend(read.into_iter().map(|action| (*at_ms, action)));
        }
        Ok(Self { experiment, scenario, actions })
    }

    pub fn run(&self, seed: u64) -> Observed {
        if self.experiment.lock_manager().is_some() {
            return super::locks::run(self.experiment, &self.scenario, seed);
        }
        let Experiment { client, until_ms, .. } = self.experiment;
        // The events must not line up with the timers, which all start at 0.
        let start_ms = 12_000 + seed * 7_417 % 12_000;
        let time = |ms: u64| SimTime::from_us(1_000 * (start_ms + ms));
        let mut run = Run::new(&self.scenario, seed);
        let mut log = Log { nodes: run.layout().data.clone(), observes_probes: !client.is_poisson, ..Log::default() };
        let mut sink: &mut dyn Sink<Ha> = &mut log;
        run.start(&mut sink);
        for (at_ms, action) in self.actions_as_applied(seed) {
            run.run_until(time(at_ms), &mut sink);
            // The real program refuses some events too, such as a switchover without a primary.
            let _ = run.act(action, &mut sink);
        }
        run.run_until(time(until_ms + client.timeout_ms), &mut sink);

        let end_ms = start_ms + until_ms;
        let [requests, reads] = [&log.sent, &log.reads].map(|sent| log.results(sent, start_ms..end_ms, client.last_ms));
        log.sent.retain(|_, sent_ms| (start_ms..end_ms).contains(sent_ms));
        log.done.retain(|number, _| log.sent.contains_key(number));
        let last: Vec<_> = log.done.keys().filter(|number| log.sent[number] + client.last_ms >= end_ms).collect();
        let epoch = last.last().filter(|_| run.shape().stores_data).map(|number| log.done[number].1.epoch);
        Observed {
            primaries: self.primaries(&run, last.iter().map(|number| log.server(**number))),
            lost: epoch.map_or(0, |epoch| log.done.values().filter(|(_, write)| !log.contains(epoch, *write)).count()),
            requests,
            reads: client.has_reader.then_some(reads),
            holders: None,
        }
    }

    /// Returns the actions in the order of one run. The harness cuts each link with commands of its own, in parallel.
    fn actions_as_applied(&self, seed: u64) -> Vec<(u64, &Action)> {
        let mut rng = Rng::keyed(seed, Domain::Schedule, 0, 0);
        let mut delay_ms = |action: &Action| if matches!(action, Action::Cut { .. }) { rng.below(CUT_MS) } else { 0 };
        let mut actions: Vec<_> =
            self.actions.iter().map(|(at_ms, action)| (at_ms + delay_ms(action), action)).collect();
        actions.sort_by_key(|(at_ms, _)| *at_ms);
        actions
    }

    /// Returns the value of each write and read of `x`, unless it failed.
    pub fn values(&self, seed: u64) -> Vec<Option<u8>> {
        let time = |ms: u64| SimTime::from_us(1_000 * (10_000 + ms));
        let mut run = Run::new(&self.scenario, seed);
        let mut recorder = MetricsRecorder::new(run.world().config());
        let mut sink: &mut dyn Sink<Ha> = &mut recorder;
        run.start(&mut sink);
        for (at_ms, action) in &self.actions {
            run.run_until(time(*at_ms), &mut sink);
            run.act(action, &mut sink).unwrap();
        }
        run.run_until(run.now().after(2_000 * self.experiment.client.timeout_ms), &mut sink);
        recorder
            .operations()
            .iter()
            .map(|it| it.value.filter(|_| it.request.is_read || it.state.is_acknowledged()))
            .collect()
    }

    /// Returns the holders of the virtual IP if there is one, or else the nodes among `servers`.
    fn primaries(&self, run: &Run, servers: impl Iterator<Item = MachineId>) -> Vec<usize> {
        if self.scenario.ingress.is_some() {
            let machines = run.layout().entry_points();
            let vrrp = |position: usize| run.world().machine(machines[position]).process().and_then(Node::keepalived);
            return (0..machines.len())
                .filter(|at| vrrp(*at).is_some_and(|it| it.state() == VrrpState::Master))
                .collect();
        }
        let nodes = servers.filter_map(|server| run.layout().data_index(server));
        nodes.map(|node| real_position(&self.scenario, node)).collect::<BTreeSet<_>>().into_iter().collect()
    }
}
