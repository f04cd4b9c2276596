//! `halab advise`: simulates candidate designs, and recommends those that meet the user's requirements.

use std::io::{self, Write};
use std::process::ExitCode;

use ha_lab_study::choose::{
    DESIGNS, Design, FaultImpact, InjectedFault, LossTolerance, Product, Recommendation, Replication, Requirements,
    Shortfall, Verdict, sizings,
};
use ha_lab_text::calculator;
use ha_lab_theory::{Share, complement};
use ha_lab_view::text::choose as say;
use ha_lab_view::text::choose::ChooseTexts;
use ha_lab_view::text::evaluate::percent;
use serde_json::{Value as Json, json};

use crate::error::Error;
use crate::language::{lang, pick, tr};
use crate::output::{left, widest, write_json};
use crate::products::ProductParser;
use crate::progress;
use crate::values::{self, keywords};

/// The upper bound of `--outage`: a month.
const MAX_OUTAGE_HOURS: u64 = 720;
const LOSSES: [(&str, LossTolerance); 3] =
    [("nothing", LossTolerance::Nothing), ("seconds", LossTolerance::Moment), ("any", LossTolerance::Anything)];

/// Simulate candidate designs, and recommend those that meet your requirements
///
/// Simulates designs with the timings of real systems: the master crashes, its zone fails, the network splits, two machines fail.
/// Prints up to three designs that meet your requirements, the nearest miss, and how fast a failover has to be for your objective.
#[derive(clap::Args)]
pub struct Args {
    /// Which acknowledged writes you can afford to lose: none, even if two machines fail (nothing), those of the last
    /// few seconds (seconds), or any [default: nothing]
    #[arg(long, value_name = "WHAT", value_parser = keywords(LOSSES))]
    loss: Option<LossTolerance>,
    /// The longest outage that a single failure may cause [default: 1m]
    #[arg(long = "outage", value_name = "TIME", value_parser = parse_outage_us)]
    outage_us: Option<u64>,
    /// The availability objective over a year [default: 99.9%]
    #[arg(long, value_name = "SHARE", value_parser = values::slo)]
    slo: Option<f64>,
    /// Assume that an operator is on call around the clock
    #[arg(long)]
    on_call: bool,
    /// Number of zones that the design may use, from 1 to 3. With more than one, it has to survive the loss of a zone [default: 1]
    #[arg(long, value_name = "N", value_parser = |text: &str| values::integer(text, 1..=3))]
    zones: Option<u64>,
    /// Number of machines that the design may use, from 1 to 20 [default: 3]
    #[arg(long, value_name = "N", value_parser = |text: &str| values::integer(text, 1..=20))]
    machines: Option<u64>,
    /// A product that you already run. If it is a database, only designs for that database are tried. If it is etcd (as
    /// in Kubernetes) or ZooKeeper, designs use it for Patroni's leader lock, but never for your data
    #[arg(long, value_name = "PRODUCT", value_parser = ProductParser(Product::ALL.to_vec()))]
    has: Option<Product>,
    /// Mean time to failure of a machine [default: 1000h]
    #[arg(long = "mttf", value_name = "TIME", value_parser = values::mean_us)]
    mttf_us: Option<u64>,
    /// Mean time to repair a machine [default: 10h]
    #[arg(long = "mttr", value_name = "TIME", value_parser = values::mean_us)]
    mttr_us: Option<u64>,
    /// Print this design as a scenario, which you can pipe to 'halab run -' or open in the browser
    #[arg(long, value_name = "DESIGN", value_parser = keywords(DESIGNS.iter().map(|design| (design.name, design))))]
    scenario: Option<&'static Design>,
    /// The fault to inject in the scenario that --scenario prints [default: crash]
    #[arg(long, value_parser = keywords(InjectedFault::ALL), requires = "scenario")]
    fault: Option<InjectedFault>,
    /// Print the results of all simulated designs as JSON
    #[arg(long)]
    json: bool,
}

impl Args {
    /// Returns the requirements, with the adviser's defaults for those that weren't given.
    fn requirements(&self) -> Requirements {
        let mut requirements = Requirements::default();
        requirements.loss = self.loss.unwrap_or(requirements.loss);
        requirements.outage_us = self.outage_us.unwrap_or(requirements.outage_us);
        requirements.objective = self.slo.unwrap_or(requirements.objective);
        requirements.on_call |= self.on_call;
        requirements.zones = self.zones.map_or(requirements.zones, |zones| zones as u8);
        requirements.machines = self.machines.map_or(requirements.machines, |machines| machines as u8);
        requirements.has = self.has.or(requirements.has);
        requirements.rates.mttf_us = self.mttf_us.map_or(requirements.rates.mttf_us, |us| us as f64);
        requirements.rates.mttr_us = self.mttr_us.map_or(requirements.rates.mttr_us, |us| us as f64);
        requirements
    }
}

fn parse_outage_us(text: &str) -> Result<u64, String> {
    values::duration_us(text, values::ONE_MS, MAX_OUTAGE_HOURS)
}

/// Checks that the fault can be injected into the design.
fn check_fault(fault: InjectedFault, design: &Design, requirements: &Requirements) -> Result<(), Error> {
    let problem = match fault {
        _ if fault.applies_to(design, requirements) => return Ok(()),
        InjectedFault::Zone => tr!("needs --zones 2 or 3", "需要 --zones 2 或 3"),
        _ => tr!("needs more nodes than the design '{}' has", "需要的节点比方案 {} 的多", design.name),
    };
    Err(Error::Usage(tr!("--fault: '{}' {problem}.", "--fault：{} {problem}。", fault.name())))
}

pub fn execute(args: &Args, out: &mut impl Write) -> Result<ExitCode, Error> {
    let requirements = &args.requirements();
    if let Some(design) = args.scenario {
        if let Some(fault) = args.fault {
            check_fault(fault, design, requirements)?;
        }
        let fault = args.fault.unwrap_or(InjectedFault::Crash);
        let mut scenario = design.scenario(requirements, fault);
        (scenario.title, scenario.story) = (say::title(design), say::fault_story(fault));
        writeln!(out, "{}", scenario.to_json().trim_end())?;
        return Ok(ExitCode::SUCCESS);
    }
    let threads = progress::cores();
    let (recommendation, done, total) = progress::track(pick("the runs", "模拟各方案"), |progress| {
        (Recommendation::watched(requirements, threads, progress), progress.done(), progress.all())
    });
    let Some(recommendation) = recommendation else {
        return Ok(progress::finish(done, total, |runs| tr!("{runs} runs", "{runs} 次运行")));
    };
    if args.json {
        write_json(out, &to_json(&recommendation, requirements))?;
    } else {
        print(&recommendation, requirements, out)?;
    }
    Ok(ExitCode::SUCCESS)
}

fn to_json(recommendation: &Recommendation, requirements: &Requirements) -> Json {
    let outcome = |impact: FaultImpact| {
        let lost_us = impact.lost_us();
        json!({ "outage_us": impact.outage_us, "lost_writes": impact.lost, "lost_us": lost_us })
    };
    let names = |verdicts: &[Verdict]| verdicts.iter().map(|verdict| verdict.design.name).collect::<Vec<_>>();
    let double_fault = |(fault, worst): (InjectedFault, FaultImpact)| {
        let mut json = outcome(worst);
        json["fault"] = json!(fault.name());
        json
    };
    json!({
        "engine_version": env!("CARGO_PKG_VERSION"),
        "fits": names(&recommendation.fits),
        "nearest_miss": recommendation.near.as_ref().map(|near| near.design.name),
        "played": recommendation.all.iter().map(|verdict| json!({
            "design": verdict.design.name,
            "machines": verdict.machines,
            "replication": replication_json(verdict.replication),
            "master_dies": outcome(verdict.crash),
            "zone_fails": verdict.zone.map(outcome),
            "network_splits": verdict.split.map(outcome),
            "double_fault": verdict.double_fault.map(double_fault),
            "unavailability": verdict.availability.down,
            "lacks": verdict.lacks.iter().map(|shortfall| say::lack(lang(), *shortfall, verdict)).collect::<Vec<_>>(),
            "weak_point": say::weak(lang(), verdict.weak),
            "note": say::note(lang(), verdict.design, requirements),
        })).collect::<Vec<_>>(),
        "assumptions": [ChooseTexts::of(lang()).premises, ChooseTexts::of(lang()).year_explain],
        "backwards": sizings(requirements.objective, requirements.rates).iter().map(|sizing| json!({
            "copies": sizing.copies, "by_majority": sizing.by_majority, "longest_failover_s": sizing.failover_s,
        })).collect::<Vec<_>>(),
    })
}

fn replication_json(replication: Replication) -> Json {
    let after_us = replication.async_after_us();
    let fallback = replication.fallback.map(|_| if after_us.is_some() { "async" } else { "block" });
    json!({ "mode": replication.mode.name(), "fallback": fallback, "fallback_after_us": after_us })
}

fn print(recommendation: &Recommendation, requirements: &Requirements, out: &mut impl Write) -> io::Result<()> {
    let texts = ChooseTexts::of(lang());
    if recommendation.fits.is_empty() {
        writeln!(out, "{}", texts.none)?;
    } else {
        writeln!(out, "{}{}", texts.fits, pick(":", "："))?;
    }
    for verdict in &recommendation.fits {
        print_design(verdict, requirements, out)?;
    }
    if let Some(near) = &recommendation.near {
        writeln!(out, "\n{}{}", texts.near, pick(":", "："))?;
        print_design(near, requirements, out)?;
    }
    let objective = percent(lang(), Share::but(complement(requirements.objective)));
    let [mttf, mttr] =
        [requirements.rates.mttf_us, requirements.rates.mttr_us].map(|us| calculator::time(lang(), us / 1e6));
    let heading = tr!(
        "For {objective}, with machines that are up for {mttf} and down for {mttr}, a failover may take:",
        "机器的平均无故障时间为 {mttf}、平均修复时间为 {mttr}时，要达到 {objective}，故障转移允许的耗时："
    );
    writeln!(out, "\n{heading}")?;
    let width = (widest([texts.majority, texts.one_enough]) + 1).max(24);
    for sizing in sizings(requirements.objective, requirements.rates) {
        let needed = if sizing.by_majority { texts.majority } else { texts.one_enough };
        let noun = pick(if sizing.copies == 1 { "copy" } else { "copies" }, "个副本");
        writeln!(out, "  {} {} {}{}", sizing.copies, left(noun, 9), left(needed, width), say::way(lang(), &sizing))?;
    }
    writeln!(out, "\n{}\n\n{}", texts.premises, texts.year_explain)
}

fn print_design(verdict: &Verdict, requirements: &Requirements, out: &mut impl Write) -> io::Result<()> {
    let texts = ChooseTexts::of(lang());
    writeln!(out, "\n  {}", say::design(lang(), verdict.design))?;
    let mut rows = say::results(lang(), verdict);
    rows.push((texts.weak, say::weak(lang(), verdict.weak)));
    rows.extend(say::note(lang(), verdict.design, requirements).map(|note| (texts.note, note.to_owned())));
    rows.extend(verdict.lacks.iter().map(|shortfall| (texts.lacks, say::lack(lang(), *shortfall, verdict))));
    rows.push((pick("run it", "运行"), run_command(verdict, requirements)));
    let width = (widest(rows.iter().map(|(label, _)| label)) + 1).max(20);
    rows.iter().try_for_each(|(label, value)| writeln!(out, "    {}{value}", left(&label.to_lowercase(), width)))
}

/// The command that runs a design: with the double fault if that rules it out, otherwise with a crash of the master.
fn run_command(verdict: &Verdict, requirements: &Requirements) -> String {
    let has = Product::ALL.iter().find(|(_, product)| Some(*product) == requirements.has);
    let has = has.map_or_else(String::new, |(name, _)| format!(" --has {name}"));
    let fault = verdict.double_fault.filter(|_| verdict.lacks.contains(&Shortfall::DoubleFault));
    let fault = fault.map_or_else(String::new, |(fault, _)| format!(" --fault {}", fault.name()));
    format!("halab advise{has} --scenario {}{fault} | halab run -{}", verdict.design.name, pick("", " --lang zh"))
}
