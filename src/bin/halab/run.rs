//! `halab run`: a scenario from start to end.

use std::fs::File;
use std::io::{self, BufWriter, Write};
use std::process::ExitCode;

use ha_lab::ha::Ha;
use ha_lab::i18n::{self, Lang, Names};
use ha_lab::measure::Ledger;
use ha_lab::scenario::timings::timings;
use ha_lab::scenario::{self, Action, Run, Scenario};
use ha_lab::sim::{Event, Micros, SimTime, Sink, TraceHash};
use ha_lab::study::Progress;
use ha_lab::study::predict::{Observed, Prediction};

use super::args::RunOptions;
use super::opened::{Playing, playing, scenario_of};
use super::predict::{Beside, assumed};
use super::report::Report;
use super::watch::{ended, watched};
use super::{Failure, trace};

/// Reads a scenario: a file, a ready scenario's name, a link, or standard input. Gives its name too.
pub fn load(from: &str) -> Result<(Scenario, String), Failure> {
    playing(from).map(scenario_of)
}

/// Everything that listens to the run.
struct Listeners<'a> {
    hash: TraceHash,
    ledger: Ledger,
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

/// The scenario with the timings of a real system laid over it, if one is named.
pub fn with_timings(scenario: Scenario, name: Option<&str>) -> Result<Scenario, Failure> {
    let Some(name) = name else { return Ok(scenario) };
    let Some(timing) = timings().iter().find(|timing| timing.name == name) else {
        let names: Vec<&str> = timings().iter().map(|timing| timing.name.as_str()).collect();
        return Err(Failure::Usage(format!("--timings: found '{name}'; expected one of {}.", names.join(", "))));
    };
    let laid = scenario::to_text(&timing.over(&scenario::to_value(&scenario)));
    scenario::parse(&laid)
        .map_err(|problems| Failure::Scenario { name: format!("the scenario with {name} over it"), problems })
}

pub fn run(options: &RunOptions, out: &mut impl Write) -> Result<ExitCode, Failure> {
    let Playing { name, session, moment, .. } = playing(&options.scenario)?;
    let scenario = with_timings(session.scenario, options.timings.as_deref())?;
    let seed = options.seed.unwrap_or(session.seed);
    let end_us = moment.map_or(scenario.until_us, |(now, _)| now.us());
    let until = SimTime::from_us(options.until_us.unwrap_or(end_us));
    // Of the same run, the link knows how it was.
    let is_it = seed == session.seed && options.timings.is_none();
    let promised = moment.filter(|(now, _)| is_it && *now == until).and_then(|(_, hash)| hash);
    let mut run = Run::new(&scenario, seed);
    let names = Names::of(run.world().config());
    let trace = match &options.trace {
        None => None,
        Some(path) => {
            let file = File::create(path).map_err(|error| Failure::File(path.display().to_string(), error))?;
            Some(trace::Writer::new(BufWriter::new(file), &names))
        }
    };
    let ledger = Ledger::new(run.world().config());
    let mut listeners = Listeners { hash: TraceHash::new(seed), ledger, trace, events: 0 };
    run.start(&mut listeners);
    let what = i18n::length(Lang::En, until.us());
    let reached = watched(&what, |progress| run_watched(&mut run, until, &session.actions, &mut listeners, progress));
    let code = ended(reached.us(), until.us(), |us| i18n::length(Lang::En, us));
    if reached == until && promised.is_some_and(|hash| hash != listeners.hash.value()) {
        eprintln!("halab: another release made {name}: the same actions lead to another run in this one");
    }
    let until = reached;
    if let (Some(trace), Some(path)) = (listeners.trace, &options.trace) {
        trace.finish().map_err(|error| Failure::File(path.display().to_string(), error))?;
    }
    let ledger = &listeners.ledger;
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
        hash: listeners.hash.value(),
        events: listeners.events,
        ledger,
        beside: &beside,
    };
    if options.json {
        serde_json::to_writer_pretty(&mut *out, &report.json()).map_err(io::Error::from)?;
        writeln!(out)?;
    } else {
        report.print(out)?;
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
        if reached >= until || progress.is_stopped() {
            return reached;
        }
        reached = until.min(reached.after(STEP_US));
    }
}
