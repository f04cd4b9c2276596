//! `halab run`: a scenario from start to end.

use std::fs::File;
use std::io::{self, Write};
use std::path::Path;
use std::process::ExitCode;

use ha_lab_engine::scenario::{Action, Run};
use ha_lab_sim::{Event, Micros, SimTime, Sink, TraceHash};
use ha_lab_study::Progress;
use ha_lab_study::predict::{Observed, Prediction};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::measure::MetricsRecorder;
use ha_lab_text::{self as i18n, Lang, Names};

use super::args::RunOptions;
use super::opened::{Playing, Source};
use super::predict::{Beside, assumed};
use super::report::Report;
use super::watch::{ended, watched};
use super::{Failure, trace};

/// Everything that listens to the run.
struct Listeners<'a> {
    hash: TraceHash,
    ledger: MetricsRecorder,
    trace: Option<trace::Writer<'a>>,
    events: u64,
}

impl Sink<Ha> for Listeners<'_> {
    fn event(&mut self, at: SimTime, order: u64, event: &Event<Ha>) {
        self.hash.event(at, order, event);
        self.ledger.event(at, order, event);
        self.events += 1;
        if let Some(trace) = &mut self.trace {
            trace.event(at, order, event);
        }
    }
}

pub fn run(options: &RunOptions, out: &mut impl Write) -> Result<ExitCode, Failure> {
    let traces_to_stdout = options.trace.as_deref() == Some(Path::new("-"));
    if traces_to_stdout && options.json {
        let said = "--trace - and --json both write to standard output; give --trace a file name.";
        return Err(Failure::Usage(said.to_owned()));
    }
    let Playing { name, session, moment, replaced, .. } =
        Source::read(&options.scenario)?.playing(&options.overrides)?;
    let scenario = session.scenario;
    let seed = options.seed.unwrap_or(session.seed);
    let end_us = moment.map_or(scenario.until_us, |(now, _)| now.us());
    let until = SimTime::from_us(options.until_us.unwrap_or(end_us));
    // Of the same run, the link knows how it was.
    let is_it = seed == session.seed;
    let promised = moment.filter(|(now, _)| is_it && *now == until).and_then(|(_, hash)| hash);
    let mut run = Run::new(&scenario, seed);
    let names = Names::of(run.world().config());
    let trace = match &options.trace {
        None => None,
        Some(_) if traces_to_stdout => Some(trace::Writer::new(Box::new(io::stdout()), &names)),
        Some(path) => {
            let file = File::create(path).map_err(|error| Failure::File(path.display().to_string(), error))?;
            Some(trace::Writer::new(Box::new(file), &names))
        }
    };
    let ledger = MetricsRecorder::new(run.world().config());
    let mut listeners = Listeners { hash: TraceHash::new(seed), ledger, trace, events: 0 };
    run.start(&mut listeners);
    let what = i18n::length(Lang::En, until.us());
    let reached = watched(&what, |progress| run_watched(&mut run, until, &session.actions, &mut listeners, progress));
    let Listeners { hash, ledger, trace, events } = listeners;
    trace.map_or(Ok(()), trace::Writer::finish).map_err(|error| match &options.trace {
        Some(path) if !traces_to_stdout => Failure::File(path.display().to_string(), error),
        _ => Failure::Output(error),
    })?;
    let code = ended(reached.us(), until.us(), |us| i18n::length(Lang::En, us));
    if reached == until && promised.is_some_and(|promised| promised != hash.value()) {
        eprintln!("halab: another release made {name}: the same actions lead to another run in this one");
    }
    let until = reached;
    let ledger = &ledger;
    let prediction = Prediction::of(&scenario, assumed());
    let premises = prediction.premises_after(ledger.incidents().iter().map(|one| &**one));
    let beside = Beside::of(prediction, Observed::of(ledger, until), premises);
    // Programs find machines by the names that they always have.
    let own = Names::in_scenario(&scenario, run.world().config());
    let report = Report {
        name: &name,
        scenario: &scenario,
        run: &run,
        names: if options.json { &names } else { &own },
        seed,
        until,
        hash: hash.value(),
        events,
        ledger,
        beside: &beside,
    };
    if options.json {
        let mut json = report.json();
        replaced.add_to(&mut json);
        serde_json::to_writer_pretty(&mut *out, &json).map_err(io::Error::from)?;
        writeln!(out)?;
    } else if traces_to_stdout {
        report.print(&mut io::stderr())?;
        replaced.print_to_stderr()?;
    } else {
        report.print(out)?;
        replaced.print(out)?;
    }
    out.flush()?;
    Ok(code)
}

/// Runs on, second by second, with what was done by hand, until it is over or nobody waits any more; says how far it came.
fn run_watched(
    run: &mut Run,
    until: SimTime,
    actions: &[(SimTime, Action)],
    listeners: &mut Listeners,
    progress: &Progress,
) -> SimTime {
    const STEP_US: Micros = 1_000_000;
    progress.expect(until.us());
    let mut reached = SimTime::ZERO;
    let mut actions = actions.iter().peekable();
    loop {
        while let Some((at, action)) = actions.next_if(|(at, _)| *at <= reached) {
            run.run_until(*at, listeners);
            // What cannot be done in this course of events is passed over, as on the page.
            let _ = run.act(action, listeners);
        }
        run.run_until(reached, listeners);
        progress.reach(reached.us());
        // For example, `head` has closed the pipe.
        let cannot_write = listeners.trace.as_ref().is_some_and(trace::Writer::has_failed);
        if reached >= until || progress.is_stopped() || cannot_write {
            return reached;
        }
        reached = until.min(reached.after(STEP_US));
    }
}
