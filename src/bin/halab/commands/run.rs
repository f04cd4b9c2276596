//! `halab run`: runs one scenario with one seed.

use std::fs::File;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use ha_lab_engine::scenario::{Action, AppliedAction, Run, Scenario};
use ha_lab_sim::{Event, Fault, Micros, Origin, SimTime, Sink, TraceHash};
use ha_lab_study::Progress;
use ha_lab_study::predict::{Observed, Prediction};
use ha_lab_systems::ha::manager::{raft, zab};
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::ha::{Ha, script};
use ha_lab_systems::measure::MetricsRecorder;
use ha_lab_text::{self as i18n, Names};

use super::SCENARIO_HELP;
use crate::document::{Playback, Source, check_service};
use crate::error::Error;
use crate::families::{ClusterEvents, RaftNotes};
use crate::language::{lang, tr};
use crate::output::{write_json, write_reworded};
use crate::overrides::Overrides;
use crate::persistence::Replay;
use crate::prediction::PredictedVsObserved;
use crate::report::Report;
use crate::report::ejections::Ejections;
use crate::report::lag::Resyncs;
use crate::{progress, trace, values};

/// The most failed switchovers that are reported, and the most refused commands.
const MAX_NOT_DONE: usize = 64;

/// Run a scenario and print its metrics
///
/// The same scenario and seed give the same run, bit for bit. For a link, the manual actions that it contains are replayed.
#[derive(clap::Args)]
pub struct Args {
    #[arg(help = SCENARIO_HELP)]
    scenario: String,
    /// Random seed, from 0 to 9007199254740991 [default: the scenario's]
    #[arg(long, value_name = "N", value_parser = values::seed)]
    seed: Option<u64>,
    /// How long to run, in simulated time: 500ms, 30s, 10m, 2h, 1.5h [default: the scenario's `until`, or the time that
    /// a link points to]
    #[arg(long = "until", value_name = "TIME", value_parser = values::until_us)]
    until_us: Option<u64>,
    /// Write every event as JSON Lines: `t_us`, `seq`, `kind`, and the fields of that kind. With -, the trace goes to standard
    /// output and the metrics go to standard error
    #[arg(long, value_name = "FILE")]
    trace: Option<PathBuf>,
    /// Print the metrics as JSON
    #[arg(long)]
    json: bool,
    /// Explain the current or last incident: what caused it, what would repair it now, and what would have prevented
    /// it. The answers come from replaying the run with changes
    #[arg(long)]
    why: bool,
    #[command(flatten)]
    overrides: Overrides,
}

/// The consumers of the run's events.
struct Sinks {
    hash: TraceHash,
    recorder: MetricsRecorder,
    ejections: Ejections,
    trace: Option<trace::Writer>,
    cluster: ClusterEvents,
    raft: RaftNotes,
    resyncs: Resyncs,
    failed_switchovers: Vec<(SimTime, Event<Ha>)>,
    /// The time of the last operator's command.
    commanded_at: Option<SimTime>,
    refusals: Vec<(SimTime, Event<Ha>)>,
    events: u64,
}

impl Sink<Ha> for Sinks {
    fn answer(&mut self, machine: ha_lab_sim::MachineId, cause: u64, effects: &[ha_lab_sim::Output<Ha>]) {
        self.raft.answer(machine, cause, effects);
    }

    fn event(&mut self, at: SimTime, order: u64, event: &Event<Ha>) {
        self.hash.event(at, order, event);
        self.recorder.event(at, order, event);
        self.ejections.event(at, order, event);
        self.cluster.event(at, order, event);
        self.raft.event(at, order, event);
        self.resyncs.event(at, order, event);
        if matches!(event, Event::Note { note: Note::SwitchoverFailed { .. }, .. })
            && self.failed_switchovers.len() < MAX_NOT_DONE
        {
            self.failed_switchovers.push((at, *event));
        }
        if let Event::Note {
            note: Note::Raft(raft::Note::Refused { .. }) | Note::Zab(zab::Note::ReconfigRefused { .. }),
            ..
        } = event
            && self.commanded_at == Some(at)
            && self.refusals.len() < MAX_NOT_DONE
        {
            self.refusals.push((at, *event));
        }
        if let Event::Fault { fault: Fault::Command(..), .. } = event {
            self.commanded_at = Some(at);
        }
        self.events += 1;
        if let Some(trace) = &mut self.trace {
            trace.event(at, order, event);
        }
    }
}

/// Returns the writer for the path of `--trace`, if there is one.
fn trace_writer(path: Option<&Path>, scenario: &Scenario, run: &Run) -> Result<Option<trace::Writer>, Error> {
    let Some(path) = path else { return Ok(None) };
    // With names of its own, a server may be called "b" without being the second.
    let config = run.world().config();
    let names =
        if scenario.conventions().has_own_names { Names::in_scenario(scenario, config) } else { Names::of(config) };
    if path == Path::new("-") {
        return Ok(Some(trace::Writer::new(Box::new(crate::terminal::stdout()), names)));
    }
    let file = File::create(path).map_err(|error| Error::File(path.display().to_string(), error))?;
    Ok(Some(trace::Writer::new(Box::new(file), names)))
}

pub fn execute(args: &Args, out: &mut impl Write) -> Result<ExitCode, Error> {
    let traces_to_stdout = args.trace.as_deref() == Some(Path::new("-"));
    if traces_to_stdout && args.json {
        let message = "--trace - and --json both write to standard output; give --trace a file name.";
        return Err(Error::Usage(message.to_owned()));
    }
    let Playback { name, session, snapshot, preset_report, .. } =
        Source::read(&args.scenario)?.playback(&args.overrides)?;
    let scenario = session.scenario;
    if args.why {
        check_service(&name, &scenario)?;
    }
    let seed = args.seed.unwrap_or(session.seed);
    let end_us = snapshot.map_or(scenario.until_us, |(now, _)| now.us());
    let until = SimTime::from_us(args.until_us.unwrap_or(end_us));
    // A link's trace hash applies only to the same seed and the same end time.
    let is_same_seed = seed == session.seed;
    let expected_hash = snapshot.filter(|(now, _)| is_same_seed && *now == until).and_then(|(_, hash)| hash);
    let mut run = Run::new(&scenario, seed);
    let trace = trace_writer(args.trace.as_deref(), &scenario, &run)?;
    let recorder = MetricsRecorder::new(run.world().config());
    let mut sinks = Sinks {
        hash: TraceHash::new(seed),
        recorder,
        ejections: Ejections::new(run.layout()),
        trace,
        cluster: ClusterEvents::default(),
        raft: RaftNotes::of(&scenario),
        resyncs: Resyncs::default(),
        failed_switchovers: Vec::new(),
        commanded_at: None,
        refusals: Vec::new(),
        events: 0,
    };
    run.start(&mut sinks);
    let label = i18n::length(lang(), until.us());
    let (reached, applied) =
        progress::track(&label, |progress| advance(&mut run, until, &session.actions, &mut sinks, progress));
    let Sinks {
        hash, recorder, ejections, trace, cluster, raft, resyncs, failed_switchovers, refusals, events, ..
    } = sinks;
    trace.map_or(Ok(()), trace::Writer::finish).map_err(|error| match &args.trace {
        Some(path) if !traces_to_stdout => Error::File(path.display().to_string(), error),
        _ => Error::Output(error),
    })?;
    crate::script::print_output(run.world());
    crate::script::check_run(&name, run.world(), &recorder)?;
    let code = progress::finish(reached.us(), until.us(), |us| i18n::length(lang(), us));
    if reached == until && expected_hash.is_some_and(|expected_hash| expected_hash != hash.value()) {
        let warning = tr!(
            "{name} was made with another release; the same actions give a different run in this one",
            "{name} 由其他版本生成；同样的操作在此版本中结果不同"
        );
        eprintln!("halab: {warning}");
    }
    let until = reached;
    let recorder = &recorder;
    let replay = Replay { scenario: &scenario, seed, actions: &session.actions, until };
    let explains_loss = !args.json && recorder.losses().lost > 0;
    let remark =
        explains_loss.then(|| progress::track(&label, |progress| replay.appendonly_remark(progress))).flatten();
    let prediction = Prediction::usual(&scenario);
    let assumptions = prediction.premises_after(recorder.outages().iter().map(|outage| &**outage));
    let prediction = PredictedVsObserved::new(prediction, Observed::of(recorder, until), assumptions);
    // JSON uses the standard machine names, and text uses the scenario's own.
    let (config, values) = (run.world().config(), run.written_values());
    let names = if args.json { Names::of(config) } else { Names::in_scenario(&scenario, config).with_values(values) };
    let report = Report {
        name: &name,
        scenario: &scenario,
        run: &run,
        actions: &session.actions,
        applied: &applied,
        names: &names,
        seed,
        until,
        hash: hash.value(),
        events,
        recorder,
        ejections: &ejections,
        prediction: Prediction::covers(&scenario).then_some(&prediction),
        cluster_events: &cluster,
        raft_notes: &raft,
        resyncs: &resyncs,
        failed_switchovers: &failed_switchovers,
        refusals: &refusals,
        loss_remark: remark.as_deref(),
        asks_why: args.why,
    };
    report.check_raft_steps()?;
    if args.json {
        let mut json = report.json();
        preset_report.add_to(&mut json);
        write_json(out, &json)?;
    } else if traces_to_stdout {
        write_reworded(&mut crate::terminal::stderr(), &scenario, |out| report.print(out))?;
        preset_report.print_to_stderr()?;
    } else {
        write_reworded(out, &scenario, |out| report.print(out))?;
        preset_report.print(out)?;
    }
    Ok(code)
}

/// Advances the run one second at a time and replays the manual actions. Returns the time reached, which is before `until` if the
/// run was interrupted, and the actions that were applied.
fn advance(
    run: &mut Run,
    until: SimTime,
    actions: &[(SimTime, Action)],
    sinks: &mut Sinks,
    progress: &Progress,
) -> (SimTime, Vec<AppliedAction>) {
    const STEP_US: Micros = 1_000_000;
    progress.expect(until.us());
    let (mut reached, mut applied) = (SimTime::ZERO, Vec::new());
    let mut actions = actions.iter().peekable();
    loop {
        while let Some((at, action)) = actions.next_if(|(at, _)| *at <= reached) {
            run.run_and_list(*at, sinks, &mut applied);
            let hit = run.would_hit(Origin::Hand, action);
            // As on the page, an action that isn't possible in this run is skipped.
            applied.extend(run.act(action, sinks).ok().and(hit));
        }
        run.run_and_list(reached, sinks, &mut applied);
        progress.reach(reached.us());
        // For example, `head` has closed the pipe.
        let cannot_write = sinks.trace.as_ref().is_some_and(trace::Writer::has_failed);
        if reached >= until || progress.is_stopped() || cannot_write || script::error(run.world()).is_some() {
            return (reached, applied);
        }
        reached = until.min(reached.after(STEP_US));
    }
}
