//! Checks the reads of lagging standbys, and the timeline's brackets, against a plain list of the trace's events.

use std::collections::BTreeMap;

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Run, Scenario};
use ha_lab_sim::{Event, Fault, MachineId, Micros, Scope, SimTime, Sink};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::message::{Command, Kind, OpKind, Pos};
use ha_lab_systems::ha::note::{LagNote, Note, Outcome};
use ha_lab_test_support::sampling::{sample_or, seeds};
use ha_lab_text::Lang;
use ha_lab_view::timeline::brackets::{BracketKind, brackets};

use crate::description::{Description, EVENT};
use crate::generator::{LAG_SEEDS, generate, generate_healthy};
use crate::search::{Findings, check_seeds};

const APPLIED: &str = "a read sees no write beyond the node's applied position";
const EARLY: &str = "a read sees no write before the standby's delay and its time to apply";
const PAUSED: &str = "a read sees no write that was sent during the standby's pause";
const DATA_LOSS: &str = "the RPO bracket reaches from the oldest lost write to the fault";
const NO_LOSS: &str = "there is no RPO bracket without a lost write";
const RECOVERY: &str = "the RTO bracket reaches from the crash to the new master's first writes";
const REPLAY: &str = "a failover's replay lasts from its start to the promotion";

fn lag_seeds(count: u64) -> Vec<u64> {
    seeds(sample_or(20, count)).map(|seed| LAG_SEEDS.start + seed % LAG_SEEDS.start).collect()
}

#[test]
fn generated_reads_see_only_applied_writes() {
    check_seeds(&lag_seeds(300), generate, check_reads, &[APPLIED, EARLY, PAUSED]);
}

#[test]
fn generated_brackets_have_the_lengths_in_the_trace() {
    check_seeds(&lag_seeds(300), one_crash, check_brackets, &[DATA_LOSS, NO_LOSS, RECOVERY, REPLAY]);
}

/// Returns a lagging system whose master crashes. In half of them, it is first cut off from its standbys.
fn one_crash(seed: u64) -> Description {
    let mut description = generate_healthy(seed);
    // Clients that read anywhere keep trying the dead node, so their incident never ends.
    description.settings.retain(|(path, _)| path != "until" && path != "clients/reads_anywhere");
    description.set("until", "70s");
    let crash_ms = 5_000 + seed * 37 % 2_000;
    if seed.is_multiple_of(2) {
        let nodes = description.scenario().map_or(0, |scenario| scenario.layout().data.len());
        for standby in ["B", "C", "D"].iter().take(nodes - 1) {
            description.set(EVENT, format!("{}ms: cut A -> {standby}", crash_ms - 900));
        }
    }
    description.set(EVENT, format!("{crash_ms}ms: kill A"));
    description
}

/// A user's request that succeeded.
#[derive(Debug)]
struct Served {
    kind: OpKind,
    version: Pos,
    sent: SimTime,
    finished: SimTime,
    /// Each node that answered it, with the time.
    answers: Vec<(MachineId, SimTime)>,
}

#[derive(Default)]
struct Trace {
    served: Vec<Served>,
    notes: Vec<(SimTime, MachineId, Note)>,
    faults: Vec<(SimTime, Fault<Ha>)>,
    in_flight: BTreeMap<(MachineId, u32), Served>,
}

impl Sink<Ha> for Trace {
    fn event(&mut self, at: SimTime, _: u64, event: &Event<Ha>) {
        match *event {
            Event::Note { machine, note: Note::Issued { id, kind, .. }, .. } if !id.is_probe => {
                let request = Served { kind, version: Pos::default(), sent: at, finished: at, answers: Vec::new() };
                self.in_flight.insert((machine, id.ordinal), request);
            }
            Event::Sent { from, to, brief, .. } if brief.kind == Kind::Done && !brief.is_probe => {
                self.in_flight.entry((to, brief.number)).and_modify(|request| request.answers.push((from, at)));
            }
            Event::Note { machine, note: Note::Finished { id, outcome, version, .. }, .. } if !id.is_probe => {
                let request = self.in_flight.remove(&(machine, id.ordinal)).filter(|_| outcome == Outcome::Done);
                self.served.extend(request.map(|request| Served { version, finished: at, ..request }));
            }
            Event::Note { note: Note::Issued { .. } | Note::Finished { .. } | Note::Acknowledged { .. }, .. } => {}
            Event::Note { machine, note, .. } => self.notes.push((at, machine, note)),
            Event::Fault { fault, .. } => self.faults.push((at, fault)),
            _ => {}
        }
    }
}

impl Trace {
    fn of(scenario: &Scenario) -> Self {
        let (mut run, mut trace) = (Run::new(scenario, scenario.seed), Self::default());
        run.start(&mut trace);
        run.run_until(SimTime::from_us(scenario.until_us), &mut trace);
        trace
    }

    fn writes(&self) -> impl Iterator<Item = &Served> {
        self.served.iter().filter(|request| request.kind != OpKind::Read)
    }

    /// Returns a node's notes up to a time, the latest first.
    fn notes_until(&self, node: MachineId, until: SimTime) -> impl Iterator<Item = (SimTime, Note)> {
        let notes = self.notes.iter().rev().filter(move |(at, machine, _)| *machine == node && *at <= until);
        notes.map(|(at, _, note)| (*at, *note))
    }

    /// Returns when a node was paused, if nothing has happened to it since.
    fn pause(&self, node: MachineId, now: SimTime) -> Option<SimTime> {
        let latest = self.faults.iter().rfind(|(at, fault)| *at <= now && fault.scope() == Scope::Machine(node));
        latest.filter(|(_, fault)| *fault == Fault::Command(node, Command::PauseApply)).map(|(at, _)| *at)
    }
}

fn check_reads(description: &Description, scenario: &Scenario, findings: &mut Findings) {
    let (trace, run) = (Trace::of(scenario), Run::new(scenario, scenario.seed));
    let apply = &run.world().config().nodes.apply;
    let has_right_clocks = description.settings.iter().all(|(_, value)| !value.contains("clock_"));
    let written: BTreeMap<_, _> = trace.writes().map(|write| (write.version, write.sent)).collect();
    for read in trace.served.iter().filter(|request| request.kind == OpKind::Read) {
        let ([(node, at)], Some(&sent)) = (&read.answers[..], written.get(&read.version)) else { continue };
        let Some(index) = run.layout().data.iter().position(|id| id == node) else { continue };
        let details = || format!("{read:?} of a write that was sent at {sent:?}");
        let applied = trace.notes_until(*node, *at).find_map(|(_, note)| match note {
            Note::Lag(LagNote::Applied { index }) => Some(index),
            _ => None,
        });
        if let Some(applied) = applied.flatten() {
            findings.require(APPLIED, read.version.index <= applied, details);
        }
        // A master applies its writes at once, and a full resync copies them.
        let skips_applying = trace.notes_until(*node, *at).any(|(_, note)| {
            matches!(note, Note::BecameMaster { .. } | Note::Copied { .. } | Note::Lag(LagNote::Replaying { .. }))
        });
        if skips_applying {
            continue;
        }
        let least_us = apply.delay_us(index) + apply.write_us;
        if least_us > 0 && has_right_clocks {
            // A delay is counted in whole milliseconds, on clocks that drift.
            findings.require(EARLY, at.since(sent) + 5_000 >= least_us, details);
        }
        let has_ended = |since| {
            trace.notes_until(*node, *at).any(|(at, note)| at >= since && note == Note::Lag(LagNote::PauseEnded))
        };
        let is_taken = |since| trace.notes_until(*node, since).next().is_some_and(|(at, _)| at == since);
        if let Some(since) = trace.pause(*node, *at).filter(|since| is_taken(*since) && !has_ended(*since)) {
            findings.require(PAUSED, sent < since, details);
        }
    }
}

fn check_brackets(_: &Description, scenario: &Scenario, findings: &mut Findings) {
    let (trace, mut player) = (Trace::of(scenario), Player::new(scenario.clone()));
    player.seek(SimTime::from_us(scenario.until_us));
    let (recorder, Some(&(crash, _))) = (player.metrics_recorder(), trace.faults.last()) else { return };
    let mut promotions = trace.notes.iter().filter_map(|(at, node, note)| match note {
        Note::BecameMaster { epoch, base, .. } if *at > crash => Some((*at, *node, *epoch, *base)),
        _ => None,
    });
    let (Some((promoted, node, epoch, base)), None, [failover]) =
        (promotions.next(), promotions.next(), recorder.failovers())
    else {
        return;
    };
    let incident = recorder.service_incidents(player.now()).into_iter().rfind(|it| it.started <= promoted);
    let drawn = brackets(&player, incident, false, Lang::En);
    let span = |kind| drawn.iter().find(|bracket| bracket.kind == kind).map(|bracket| bracket.span);

    let lost = trace.writes().filter(|write| write.version.epoch < epoch && write.version.index > base.index);
    let lost: Vec<_> = lost.map(|write| write.finished).collect();
    let expected = lost.first().zip(lost.last()).map(|(first, last)| (*first, crash.max(*last)));
    let is_right = span(BracketKind::DataLoss) == expected
        && failover.data_loss_us == expected.map_or(0, |(from, until)| until.since(from));
    let rule = if lost.is_empty() { NO_LOSS } else { DATA_LOSS };
    findings.require(rule, is_right, || format!("{expected:?}: {drawn:?}, {failover:?}"));

    let notes = || trace.notes_until(node, promoted).take_while(|(at, _)| *at > crash);
    let began = notes().find(|(_, note)| matches!(note, Note::Lag(LagNote::Replaying { .. })));
    let ended = notes().find(|(_, note)| matches!(note, Note::Promoting { .. }));
    if let (Some((began, _)), Some((ended, _))) = (began, ended) {
        findings.require(REPLAY, failover.replay_us == ended.since(began), || format!("{began:?}, {failover:?}"));
    }

    // An incident that began before the crash, or that goes on after the failover, has other causes too.
    let first_write = trace.writes().find(|write| write.version.epoch >= epoch).map(|write| write.finished);
    let slack_us: Micros = scenario.clients.timeout_us;
    if let (Some((from, until)), Some(first_write)) = (span(BracketKind::Recovery), first_write)
        && run_is_healthy_around(&trace, crash, first_write)
    {
        let is_near = |a: SimTime, b: SimTime| a.us().abs_diff(b.us()) <= slack_us;
        let is_right = is_near(from, crash) && is_near(until, first_write) && until >= promoted;
        findings.require(RECOVERY, is_right, || format!("{crash:?} to {first_write:?}: {drawn:?}"));
    }
}

/// Whether writes succeeded in the second before the crash, and in each of the five after the first new one.
fn run_is_healthy_around(trace: &Trace, crash: SimTime, first_write: SimTime) -> bool {
    let has_write = |from_us| trace.writes().any(|write| (from_us..from_us + 1_000_000).contains(&write.sent.us()));
    has_write(crash.us() - 1_000_000) && (0..5).all(|second| has_write(first_write.us() + second * 1_000_000))
}
