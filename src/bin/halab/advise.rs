//! `halab advise`: which designs fit what an engineer answers, as they turn out when they are played.

use std::io::{self, Write};
use std::process::ExitCode;
use std::thread;

use ha_lab_study::choose::{
    Design, FaultImpact, InjectedFault, LossTolerance, Product, Recommendation, Replication, Requirements, Shortfall,
    Verdict, sizings,
};
use ha_lab_text::evaluate::percent;
use ha_lab_text::{Lang, choose as say, numbers};
use ha_lab_theory::{Share, complement};
use lexopt::prelude::*;
use serde_json::{Value as Json, json};

use super::args::{Command, SHORTEST, Topic, count, duration_us, mean_us, text, usage, word};
use super::evaluate::objective;
use super::watch::{ended, watched};
use super::{Failure, products};

const EN: Lang = Lang::En;
/// Longest outage that can be accepted, in hours: a month.
const LONGEST_OUTAGE_HOURS: u64 = 720;

/// Options of `halab advise`.
#[derive(Debug, PartialEq)]
pub struct AdviseOptions {
    pub needs: Requirements,
    /// Only this design, as a scenario.
    pub scenario: Option<&'static Design>,
    /// The fault in that scenario.
    pub fault: InjectedFault,
    pub json: bool,
}

pub const ADVISE_HELP: &str = "\
halab advise [--loss nothing|seconds|any] [--outage 1m] [--slo 99.9%] [--on-call] [--zones N] [--machines N] [--has PRODUCT]
             [--mttf 2160h] [--mttr 1h] [--scenario DESIGN [--fault FAULT]] [--json]

Simulates designs with the timings of real systems: the master crashes, its zone fails, the network splits, two machines fail.
Prints up to three designs that meet your requirements, the nearest miss, and how fast a failover has to be for your objective.

  --loss WHAT    which acknowledged writes may be lost: nothing (default; not even in a double fault), the last seconds, or any
  --outage TIME  how long one failure may keep it down; default 1m
  --slo SHARE    the availability that a year should have; default 99.9%
  --on-call      somebody is on call, day and night
  --zones N      over how many zones it can be spread, 1 to 3; with more than one, the loss of one has to be survived. Default 1
  --machines N   how many machines it may take, 1 to 20; default 3
  --has PRODUCT  what you already run. With postgresql, mysql, redis or mongodb, only designs that it supports are tried.
                 An existing etcd (or Kubernetes) or zookeeper is used for Patroni's leader lock, never for your data
  --mttf, --mttr how long a machine is up, and how long its repair takes; default 2160h and 1h
  --scenario DESIGN
                 print this design as a scenario, for 'halab run -' and for the page
  --fault FAULT  the fault in that scenario: crash (default), zone, partition, standby-then-master or master-and-standby
  --json         print everything that was played as JSON
";

/// Reads the arguments of `halab advise`.
pub fn advise_options(parser: &mut lexopt::Parser) -> Result<Command, Failure> {
    let (mut needs, mut scenario, mut fault, mut json) = (Requirements::default(), None, None, false);
    while let Some(argument) = parser.next().map_err(usage)? {
        match argument {
            Short('h') | Long("help") => return Ok(Command::Help(Topic::Advise)),
            Long("loss") => {
                let words = [
                    ("nothing", LossTolerance::Nothing),
                    ("seconds", LossTolerance::Moment),
                    ("any", LossTolerance::Anything),
                ];
                needs.loss = word("--loss", parser, &words)?;
            }
            Long("outage") => {
                needs.outage_us = duration_us("--outage", &text(parser, "--outage")?, SHORTEST, LONGEST_OUTAGE_HOURS)?;
            }
            Long("slo") => needs.objective = objective(&text(parser, "--slo")?)?,
            Long("on-call") => needs.on_call = true,
            Long("zones") => needs.zones = count("--zones", &text(parser, "--zones")?, 1..=3, "")? as u8,
            Long("machines") => needs.machines = count("--machines", &text(parser, "--machines")?, 1..=20, "")? as u8,
            Long("has") => needs.has = Some(products::named("--has", &text(parser, "--has")?, &Product::ALL)?),
            Long("mttf") => needs.rates.mttf_us = mean_us("--mttf", parser, SHORTEST)? as f64,
            Long("mttr") => needs.rates.mttr_us = mean_us("--mttr", parser, SHORTEST)? as f64,
            Long("scenario") => scenario = Some(named(&text(parser, "--scenario")?)?),
            Long("fault") => fault = Some(word("--fault", parser, &InjectedFault::ALL)?),
            Long("json") => json = true,
            other => return Err(usage(other.unexpected())),
        }
    }
    if let Some(fault) = fault {
        check_fault(fault, scenario, &needs)?;
    }
    Ok(Command::Advise(Box::new(AdviseOptions { needs, scenario, fault: fault.unwrap_or(InjectedFault::Crash), json })))
}

fn check_fault(fault: InjectedFault, design: Option<&Design>, needs: &Requirements) -> Result<(), Failure> {
    let problem = match design {
        Some(design) if fault.applies_to(design, needs) => return Ok(()),
        None => "needs --scenario DESIGN".to_owned(),
        Some(_) if fault == InjectedFault::Zone => "needs --zones 2 or 3".to_owned(),
        Some(design) => format!("needs more nodes than the design '{}' has", design.name),
    };
    Err(Failure::Usage(format!("--fault: '{}' {problem}.", fault.name())))
}

fn named(name: &str) -> Result<&'static Design, Failure> {
    Design::named(&name.to_lowercase()).ok_or_else(|| {
        let names: Vec<_> = ha_lab_study::choose::DESIGNS.iter().map(|design| design.name).collect();
        Failure::Usage(format!("--scenario: found '{name}'; expected {}.", names.join(", ")))
    })
}

pub fn advise(options: &AdviseOptions, out: &mut impl Write) -> Result<ExitCode, Failure> {
    let needs = &options.needs;
    if let Some(design) = options.scenario {
        let mut scenario = design.scenario(needs, options.fault);
        (scenario.title, scenario.story) = (say::title(design), say::fault_story(options.fault));
        writeln!(out, "{}", scenario.to_json().trim_end())?;
        out.flush()?;
        return Ok(ExitCode::SUCCESS);
    }
    let threads = thread::available_parallelism().map_or(1, usize::from);
    let (choice, done, all) = watched("the runs", |progress| {
        (Recommendation::watched(needs, threads, progress), progress.done(), progress.all())
    });
    let Some(choice) = choice else { return Ok(ended(done, all, |runs| format!("{runs} runs"))) };
    if options.json {
        serde_json::to_writer_pretty(&mut *out, &to_json(&choice, needs)).map_err(io::Error::from)?;
        writeln!(out)?;
    } else {
        print(&choice, needs, out)?;
    }
    out.flush()?;
    Ok(ExitCode::SUCCESS)
}

fn to_json(choice: &Recommendation, needs: &Requirements) -> Json {
    let seen =
        |seen: FaultImpact| json!({ "outage_us": seen.outage_us, "lost_writes": seen.lost, "lost_us": seen.lost_us() });
    let names = |all: &[Verdict]| all.iter().map(|verdict| verdict.design.name).collect::<Vec<_>>();
    let double_fault = |(fault, worst): (InjectedFault, FaultImpact)| {
        let mut all = seen(worst);
        all["fault"] = json!(fault.name());
        all
    };
    json!({
        "engine_version": env!("CARGO_PKG_VERSION"),
        "fits": names(&choice.fits),
        "nearest_miss": choice.near.as_ref().map(|near| near.design.name),
        "played": choice.all.iter().map(|verdict| json!({
            "design": verdict.design.name,
            "machines": verdict.machines,
            "replication": replication_json(verdict.replication),
            "master_dies": seen(verdict.crash),
            "zone_fails": verdict.zone.map(seen),
            "network_splits": verdict.split.map(seen),
            "double_fault": verdict.double_fault.map(double_fault),
            "unavailability": verdict.availability.down,
            "lacks": verdict.lacks.iter().map(|lack| say::lack(EN, *lack, verdict)).collect::<Vec<_>>(),
            "weak_point": say::weak(EN, verdict.weak),
            "note": say::note(EN, verdict.design, needs),
        })).collect::<Vec<_>>(),
        "assumptions": [EN.choose().premises, EN.choose().year_explain],
        "backwards": sizings(needs.objective, needs.rates).iter().map(|way| json!({
            "copies": way.copies, "by_majority": way.by_majority, "longest_failover_s": way.failover_s,
        })).collect::<Vec<_>>(),
    })
}

fn replication_json(replication: Replication) -> Json {
    let after_us = replication.async_after_us();
    let fallback = replication.fallback.map(|_| if after_us.is_some() { "async" } else { "block" });
    json!({ "mode": replication.mode.name(), "fallback": fallback, "fallback_after_us": after_us })
}

fn print(choice: &Recommendation, needs: &Requirements, out: &mut impl Write) -> io::Result<()> {
    let t = EN.choose();
    if choice.fits.is_empty() {
        writeln!(out, "{}", t.none)?;
    } else {
        writeln!(out, "{}:", t.fits)?;
    }
    for verdict in &choice.fits {
        one(verdict, needs, out)?;
    }
    if let Some(near) = &choice.near {
        writeln!(out, "\n{}:", t.near)?;
        one(near, needs, out)?;
    }
    let objective = percent(EN, Share::but(complement(needs.objective)));
    let [mttf, mttr] = [needs.rates.mttf_us, needs.rates.mttr_us].map(|us| numbers::time(EN, us / 1e6));
    writeln!(out, "\nFor {objective}, with machines that are up for {mttf} and down for {mttr}, a failover may take:")?;
    for way in sizings(needs.objective, needs.rates) {
        let needed = if way.by_majority { t.majority } else { t.one_enough };
        writeln!(
            out,
            "  {} {:9} {:24}{}",
            way.copies,
            if way.copies == 1 { "copy" } else { "copies" },
            needed,
            say::way(EN, &way)
        )?;
    }
    writeln!(out, "\n{}\n\n{}", t.premises, t.year_explain)
}

fn one(verdict: &Verdict, needs: &Requirements, out: &mut impl Write) -> io::Result<()> {
    let t = EN.choose();
    writeln!(out, "\n  {}", say::design(EN, verdict.design))?;
    let mut rows = say::results(EN, verdict);
    rows.push((t.weak, say::weak(EN, verdict.weak)));
    rows.extend(say::note(EN, verdict.design, needs).map(|note| (t.note, note.to_owned())));
    rows.extend(verdict.lacks.iter().map(|lack| (t.lacks, say::lack(EN, *lack, verdict))));
    rows.push(("run it", command(verdict, needs)));
    rows.iter().try_for_each(|(label, value)| writeln!(out, "    {:20}{value}", label.to_lowercase()))
}

/// The command that runs a design: with the double fault if that rules it out, otherwise with a crash of the master.
fn command(verdict: &Verdict, needs: &Requirements) -> String {
    let has = Product::ALL.iter().find(|(_, product)| Some(*product) == needs.has);
    let has = has.map_or_else(String::new, |(name, _)| format!(" --has {name}"));
    let fault = verdict.double_fault.filter(|_| verdict.lacks.contains(&Shortfall::DoubleFault));
    let fault = fault.map_or_else(String::new, |(fault, _)| format!(" --fault {}", fault.name()));
    format!("halab advise{has} --scenario {}{fault} | halab run -", verdict.design.name)
}
