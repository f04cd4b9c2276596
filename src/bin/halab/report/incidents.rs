//! The incidents of a run as text: one entry for each, with its faults, the page's caption as its reason, and its phases.

use std::io::{self, Write};

use ha_lab_engine::explain::{Outage, WaitSamples, oldest_write};
use ha_lab_engine::player::{Player, Session};
use ha_lab_sim::SimTime;
use ha_lab_systems::measure::{Degradation, Incident, ServiceIncident};
use ha_lab_text::caption::{Impact, Situation};
use ha_lab_text::{self as i18n, status};
use ha_lab_view::playback::narration::Narration;
use ha_lab_view::results::breakdown::Breakdown;

use super::text::clock;
use super::{Report, phases};
use crate::language::{lang, pick, tr};
use crate::output::row;

/// The captions need a replay, which gets this many events. That is several simulated hours of a database.
const REPLAY_EVENTS: u64 = 20_000_000;

impl Report<'_> {
    pub(super) fn print_incidents(&self, out: &mut impl Write) -> io::Result<()> {
        let main = ha_lab_view::results::status::main_outages(self.recorder, self.until);
        let session = Session { seed: self.seed, actions: self.actions.to_vec(), ..Session::of(self.scenario.clone()) };
        let (mut player, _) = session.resume();
        for incident in self.recorder.service_incidents(self.until) {
            let outages = main.iter().map(|index| &*self.recorder.incidents()[*index]);
            let outages: Vec<&Incident> = outages.filter(|outage| incident.includes(outage)).collect();
            let (started, what) = (clock(incident.started), status::incident(lang(), &incident));
            let open = if incident.ended.is_none() { pick(", still open", "，尚未结束") } else { "" };
            writeln!(out)?;
            row(out, pick("incident", "事故"), &format!("{started} {what}{open}"))?;
            self.print_faults(&outages, out)?;
            let in_cluster = self.in_cluster(&mut player, incident);
            let at = in_cluster.as_ref().map_or_else(|| self.typical_time(&incident, &outages), |(at, _)| *at);
            if let Some(reason) = self.reason(&mut player, at) {
                row(out, pick("reason", "原因"), &reason)?;
            }
            match in_cluster {
                Some((_, breakdown)) => row(out, pick("phases", "阶段"), &sum(&breakdown))?,
                None => outages.iter().try_for_each(|outage| self.print_phases(outage, out))?,
            }
        }
        Ok(())
    }

    fn print_faults(&self, outages: &[&Incident], out: &mut impl Write) -> io::Result<()> {
        let mut printed = Vec::new();
        for fault in outages.iter().flat_map(|outage| &outage.faults) {
            if !printed.contains(&fault) {
                let what = i18n::fault(lang(), fault.origin, &fault.fault, self.names);
                row(out, "", &format!("{} {what}", clock(fault.at)))?;
                printed.push(fault);
            }
        }
        Ok(())
    }

    /// Returns the end of an incident that is still open. Otherwise returns the middle of its longest phase, or of all of it.
    fn typical_time(&self, incident: &ServiceIncident, outages: &[&Incident]) -> SimTime {
        let Some(ended) = incident.ended else { return self.until };
        let mut longest = (0, incident.started.after(ended.since(incident.started) / 2));
        for outage in outages.iter().filter(|outage| outage.phases.repair_us == 0) {
            let mut start = outage.started;
            for (_, us) in phases(outage.phases) {
                longest = longest.max((us, start.after(us / 2)));
                start = start.after(us);
            }
        }
        longest.1.clamp(incident.started, ended)
    }

    /// Returns the start of the longest wait and all phases, if an incident is due to Kubernetes.
    fn in_cluster(&self, player: &mut Player, incident: ServiceIncident) -> Option<(SimTime, Breakdown)> {
        let until = incident.ended.unwrap_or(self.until);
        self.scenario.kubernetes().filter(|_| self.can_replay(until))?;
        player.seek(until);
        let (outage, mut known) =
            (Outage::of_incident(player, self.recorder, incident, self.until), WaitSamples::default());
        let periods = outage.cluster_periods(player, &mut known)?;
        let (from, ..) = periods.into_iter().max_by_key(|(from, until, _)| until.since(*from))?;
        Some((from, Breakdown::of_cluster_in(player, &outage, &mut known, lang())?))
    }

    fn can_replay(&self, at: SimTime) -> bool {
        u128::from(self.events) * u128::from(at.us()) <= u128::from(REPLAY_EVENTS) * u128::from(self.until.us())
    }

    fn reason(&self, player: &mut Player, at: SimTime) -> Option<String> {
        if !self.can_replay(at) {
            return Some(tr!("not determined this late in a long run", "运行太长，未分析此处的原因"));
        }
        player.seek(at);
        let mut caption = Narration::of(player).caption;
        (caption.impact, caption.lost) = (Impact::Unknown, 0);
        let degradation = player.metrics_recorder().status(player.now()).and_then(|status| status.degradation);
        let blocked = oldest_write(player.world()).filter(|_| degradation == Some(Degradation::ReadsOnly));
        let text = match caption.situation {
            Situation::Trouble(_) if let Some(write) = blocked => i18n::explain::waiting(lang(), &write, self.names),
            Situation::Healthy(..) | Situation::Running | Situation::Recovered(..) => {
                status::degradation(lang(), degradation?)
            }
            _ => caption.text(lang(), self.names),
        };
        Some(format!("{} {text}", clock(player.now())))
    }

    /// Prints the phases of an outage, unless it only waited for a repair.
    fn print_phases(&self, outage: &Incident, out: &mut impl Write) -> io::Result<()> {
        let times = self.recorder.phases(outage, self.until);
        if times.sum_us() == times.repair_us {
            return Ok(());
        }
        let breakdown = Breakdown::recorded(self.recorder, outage, self.until, lang());
        row(out, pick("phases", "阶段"), &(sum(&breakdown) + &self.shard_suffix(outage.shard)))
    }
}

/// Writes the phases as a sum.
fn sum(breakdown: &Breakdown) -> String {
    let phases = breakdown.phases.iter().filter(|phase| phase.us > 0);
    let parts = phases.map(|phase| format!("{} {}", phase.name.to_lowercase(), i18n::duration(lang(), phase.us)));
    parts.collect::<Vec<_>>().join(" + ")
}
