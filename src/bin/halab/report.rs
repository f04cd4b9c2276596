//! The results of a single run, as JSON and as text.

use std::io::{self, Write};

use ha_lab_engine::scenario::{Objective, Run, Scenario};
use ha_lab_sim::{MachineId, Micros, SimTime};
use ha_lab_systems::measure::{
    Attainments, Cause, Failover, Incident, Metrics, MetricsRecorder, Phases, Reads, Remedy, Response, Share,
    SplitBrain, Writes,
};
use ha_lab_text::{self as i18n, Lang, Names};
use serde_json::{Value, json};

use crate::prediction::PredictedVsObserved;
use crate::trace::fault_json;
use crate::{objective, status};

const EN: Lang = Lang::En;

/// A finished run and its recorded metrics.
pub struct Report<'a> {
    pub name: &'a str,
    pub scenario: &'a Scenario,
    pub run: &'a Run,
    pub names: &'a Names,
    pub seed: u64,
    pub until: SimTime,
    pub hash: u64,
    pub events: u64,
    pub recorder: &'a MetricsRecorder,
    pub prediction: &'a PredictedVsObserved,
}

/// The phases of an outage with their names, in order. They add up to the outage, also while it is open.
fn phases(phases: Phases) -> [(&'static str, Micros); 7] {
    [
        ("detect", phases.detect_us),
        ("decide", phases.decide_us),
        ("fence", phases.fence_us),
        ("promote", phases.promote_us),
        ("redirect", phases.redirect_us),
        ("resume", phases.resume_us),
        ("repair", phases.repair_us),
    ]
}

fn cause(cause: Cause) -> &'static str {
    match cause {
        Cause::Fault => "fault",
        Cause::Planned => "planned",
        Cause::Overload => "overload",
        Cause::FalseAlarm => "false_alarm",
        Cause::Unknown => "unknown",
    }
}

/// Returns the JSON name of what ended an outage.
pub fn remedy(remedy: Remedy) -> &'static str {
    match remedy {
        Remedy::Failover => "failover",
        Remedy::Planned => "planned",
        Remedy::Repair => "repair",
    }
}

/// The outcomes of the writes, as JSON.
pub fn writes_json(writes: &Writes) -> Value {
    json!({
        "acked": writes.acked,
        "failed": writes.failed,
        "unknown": writes.unknown,
        "lost": writes.lost,
        "conflicting": writes.conflicting,
        "repeated": writes.repeated,
    })
}

/// The outcomes of the reads, as JSON.
pub fn reads_json(reads: &Reads) -> Value {
    json!({ "served": reads.served, "failed": reads.failed, "stale": reads.stale })
}

/// The latency of successful requests, as JSON.
pub fn latency_json(response: Option<Response>) -> Value {
    response.map_or(Value::Null, |response| json!({ "median": response.median_us, "p99": response.p99_us }))
}

/// The latency of successful requests, as text.
pub fn latency_text(response: Option<Response>) -> String {
    let time = |us| i18n::duration(EN, us);
    response.map_or("–".to_owned(), |latency| {
        format!("{}, 99 % within {}", time(latency.median_us), time(latency.p99_us))
    })
}

/// Returns the suffix that says how many of the lost writes conflict with those of another master.
pub fn conflicting(writes: u64) -> String {
    if writes == 0 { String::new() } else { format!(", {writes} of them conflicting") }
}

impl Report<'_> {
    fn machine(&self, machine: MachineId) -> String {
        self.names.identifier(machine)
    }

    pub fn json(&self) -> Value {
        let metrics = self.recorder.metrics(self.until);
        let share = |share: Option<Share>| share.map(Share::fraction);
        let availability = metrics.availability;
        let mut report = json!({
            "engine_version": env!("CARGO_PKG_VERSION"),
            "scenario": self.name,
            "title": self.scenario.title,
            "seed": self.seed,
            "until_us": self.until.us(),
            "trace_hash": format!("{:016x}", self.hash),
            "events": self.events,
            "availability": {
                "time": share(availability.time),
                "time_reads": share(availability.time_reads),
                "requests": share(availability.requests),
                "reads": share(availability.reads),
                "writes": share(availability.writes),
            },
            "status": status::status_json(self.recorder.status(self.until)),
            "run_availability": share(self.recorder.run_availability(self.until)),
            "service_incidents": status::incidents_json(self.recorder, self.until),
            "nines": metrics.nines(),
            "downtime_us": metrics.downtime_us,
            "downtime_reads_us": metrics.downtime_reads_us,
            "partial_us": metrics.partial_us,
            "incidents": self.recorder.incidents().iter().map(|incident| self.incident(incident)).collect::<Vec<_>>(),
            "failovers": self.recorder.failovers().iter().map(|failover| self.failover(failover)).collect::<Vec<_>>(),
            "split_brains": self.recorder.split_brains().iter().map(|split| self.split(split)).collect::<Vec<_>>(),
            "split_brain_us": metrics.split_brain_us,
            "writes": writes_json(&metrics.writes),
            "reads": reads_json(&metrics.reads),
            "response_us": {
                "writes": latency_json(metrics.write_response),
                "reads": latency_json(metrics.read_response),
            },
            "mttf_us": metrics.mttf_us,
            "mttr_us": metrics.mttr_us,
            "mttr_by_us": {
                "failover": metrics.mttr_by.failover_us,
                "planned": metrics.mttr_by.planned_us,
                "repair": metrics.mttr_by.repair_us,
            },
            "mttd_us": metrics.mttd_us,
            "achieved_recovery_us": metrics.achieved_recovery_us,
            "achieved_loss": metrics.achieved_loss,
            "objective": objective::run_json(&self.scenario.objective, self.attainments()),
            "predicted": self.prediction.json(),
            "nodes": self.nodes(&metrics),
            "skipped": self.run.skipped().iter().map(|skipped| json!({
                "at_us": skipped.at.us(),
                "action": skipped.action,
                "why": skipped.why.to_string(),
            })).collect::<Vec<_>>(),
        });
        if self.run.shape().is_managed() {
            report["shards"] = json!(self.recorder.shards());
            report["any_down_us"] = json!(metrics.any_down_us);
            report["stale_holders"] = json!(metrics.stale_holders);
            report["writes"]["by_stale_holders"] = json!(metrics.writes.by_stale_holders);
        }
        report
    }

    /// Adds the shard to a list entry, if there are several shards.
    fn with_shard(&self, shard: u8, mut entry: Value) -> Value {
        if self.recorder.shards() > 1 {
            entry["shard"] = json!(shard);
        }
        entry
    }

    /// Returns the suffix that names a shard in text, if there are several shards.
    fn shard_suffix(&self, shard: u8) -> String {
        if self.recorder.shards() > 1 { format!("; shard {}", shard + 1) } else { String::new() }
    }

    fn incident(&self, incident: &Incident) -> Value {
        let phases: serde_json::Map<_, _> = phases(self.recorder.phases(incident, self.until))
            .iter()
            .map(|(name, us)| ((*name).to_owned(), json!(us)))
            .collect();
        let faults: Vec<_> = incident
            .faults
            .iter()
            .map(|fault| {
                json!({
                    "at_us": fault.at.us(),
                    "origin": fault.origin,
                    "fault": fault_json(&fault.fault, self.names),
                })
            })
            .collect();
        let entry = json!({
            "cause": cause(incident.cause),
            "faults": faults,
            "fault_at_us": incident.fault_at.map(SimTime::us),
            "notice_us": incident.notice_us(),
            "started_us": incident.started.us(),
            "ended_us": incident.ended.map(SimTime::us),
            "outage_us": incident.outage_us(self.until),
            "ended_by": incident.remedy.map(remedy),
            "open": incident.open(),
            "promoted": incident.promoted.map(|(node, epoch)| json!({"node": self.machine(node), "epoch": epoch})),
            "phases_us": phases,
        });
        self.with_shard(incident.shard, entry)
    }

    fn failover(&self, failover: &Failover) -> Value {
        let entry = json!({
            "at_us": failover.at.us(),
            "epoch": failover.epoch,
            "from": failover.from.map(|node| self.machine(node)),
            "to": self.machine(failover.to),
            "planned": failover.planned,
            "incident": failover.outage,
            "lost": failover.lost,
        });
        self.with_shard(failover.shard, entry)
    }

    fn split(&self, split: &SplitBrain) -> Value {
        let entry = json!({
            "from_us": split.from.us(),
            "until_us": split.until.map(SimTime::us),
            "nodes": split.nodes.map(|node| self.machine(node)),
            "epochs": split.epochs,
        });
        self.with_shard(split.shard, entry)
    }

    fn nodes(&self, metrics: &Metrics) -> Value {
        let nodes = self.names.machines().zip(&metrics.per_node).map(|(machine, node)| {
            json!({
                "name": self.machine(machine),
                "up_us": node.up_us,
                "down_us": node.down_us,
                "failures": node.failures,
                "mttf_us": node.mttf_us,
                "mttr_us": node.mttr_us,
            })
        });
        nodes.collect()
    }

    pub fn print(&self, out: &mut impl Write) -> io::Result<()> {
        let metrics = self.recorder.metrics(self.until);
        let title = if self.scenario.title.en.is_empty() { self.name } else { &self.scenario.title.en };
        // A file must not be able to send escape sequences to the terminal.
        writeln!(out, "{}", title.replace(char::is_control, " "))?;
        writeln!(
            out,
            "seed {}, {} simulated, {} events, trace {:016x}",
            self.seed,
            i18n::length(EN, self.until.us()),
            i18n::count(self.events),
            self.hash
        )?;
        writeln!(out)?;
        status::print(self.recorder, self.scenario, &metrics, self.until, out)?;
        let writes = metrics.writes;
        writeln!(
            out,
            "writes        {} acknowledged, {} failed, {} unknown; {} lost{}",
            writes.acked,
            writes.failed,
            writes.unknown,
            writes.lost,
            conflicting(writes.conflicting),
        )?;
        if writes.repeated > 0 {
            writeln!(out, "              {} applied twice", writes.repeated)?;
        }
        if metrics.stale_holders > 0 {
            let (count, acked) = (metrics.stale_holders, writes.by_stale_holders);
            writeln!(out, "stale holders {count}; {acked} writes acknowledged by them")?;
        }
        let reads = metrics.reads;
        writeln!(out, "reads         {} served, {} failed; {} stale", reads.served, reads.failed, reads.stale)?;
        writeln!(
            out,
            "answers       writes {}; reads {}",
            latency_text(metrics.write_response),
            latency_text(metrics.read_response)
        )?;
        objective::print_run(&self.scenario.objective, self.attainments(), out)?;
        self.prediction.print(out)?;
        self.print_lists(out)
    }

    fn attainments(&self) -> Attainments {
        let Objective { availability_ppm, rto_us, rpo_writes } = self.scenario.objective;
        self.recorder.attainments(self.until, availability_ppm, rto_us, rpo_writes)
    }

    /// Prints the incidents in order, each with the breakdown of its main outages.
    fn print_incidents(&self, out: &mut impl Write) -> io::Result<()> {
        let outages = self.recorder.incidents();
        let mut main =
            ha_lab_view::main_outages(self.recorder, self.until).into_iter().map(|index| &outages[index]).peekable();
        for incident in self.recorder.service_incidents(self.until) {
            while let Some(outage) = main.next_if(|outage| outage.ended.is_some_and(|ended| ended <= incident.started))
            {
                writeln!(out)?;
                self.print_outage(outage, out)?;
            }
            let (started, what) = (i18n::clock_fine(incident.started.us()), i18n::status::incident(EN, &incident));
            let open = if incident.ended.is_none() { ", still open" } else { "" };
            writeln!(out, "\nincident      {started} {what}{open}")?;
            while let Some(outage) = main.next_if(|outage| incident.includes(outage)) {
                self.print_outage(outage, out)?;
            }
        }
        main.try_for_each(|outage| writeln!(out).and_then(|()| self.print_outage(outage, out)))
    }

    fn print_outage(&self, outage: &Incident, out: &mut impl Write) -> io::Result<()> {
        let clock = |at: SimTime| i18n::clock_fine(at.us());
        let time = |us| i18n::duration(EN, us);
        let open = if outage.open() { ", still open" } else { "" };
        writeln!(
            out,
            "outage        {} for {}{open}; cause: {}{}",
            clock(outage.started),
            time(outage.outage_us(self.until)),
            cause(outage.cause).replace('_', " "),
            self.shard_suffix(outage.shard)
        )?;
        for fault in &outage.faults {
            let description = i18n::fault(EN, fault.origin, &fault.fault, self.names);
            writeln!(out, "              {} {description}", clock(fault.at))?;
        }
        let parts: Vec<_> = phases(self.recorder.phases(outage, self.until))
            .iter()
            .filter(|(_, us)| *us > 0)
            .map(|(name, us)| format!("{name} {}", time(*us)))
            .collect();
        writeln!(out, "              {}", parts.join(" + "))
    }

    fn print_lists(&self, out: &mut impl Write) -> io::Result<()> {
        let clock = |at: SimTime| i18n::clock_fine(at.us());
        self.print_incidents(out)?;
        if !self.recorder.failovers().is_empty() {
            writeln!(out)?;
        }
        for failover in self.recorder.failovers() {
            let from = failover.from.map_or("–".to_owned(), |node| self.machine(node));
            let kind = if failover.planned { "switchover  " } else { "failover    " };
            writeln!(
                out,
                "{kind}  {} {from} → {} in epoch {}; {} acknowledged writes lost{}",
                clock(failover.at),
                self.machine(failover.to),
                failover.epoch,
                failover.lost,
                self.shard_suffix(failover.shard)
            )?;
        }
        for split in self.recorder.split_brains() {
            let until = split.until.map_or("the end".to_owned(), clock);
            let [a, b] = split.nodes.map(|node| self.machine(node));
            let shard = self.shard_suffix(split.shard);
            writeln!(out, "split brain   {} to {until}: {a} and {b}{shard}", clock(split.from))?;
        }
        for skipped in self.run.skipped() {
            let (action, why) =
                (i18n::action_among(EN, &skipped.action, self.names), i18n::unable_among(EN, &skipped.why, self.names));
            writeln!(out, "not done      {} {action}. {why}", clock(skipped.at))?;
        }
        Ok(())
    }
}
