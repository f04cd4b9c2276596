//! The incidents of a run as text: one entry for each, with its faults, the page's caption as its reason, and its phases.

use std::io::{self, Write};

use ha_lab_engine::explain::oldest_write;
use ha_lab_engine::player::{Player, Session};
use ha_lab_sim::SimTime;
use ha_lab_systems::measure::{Degradation, Incident, ServiceIncident};
use ha_lab_text::caption::{Impact, Situation};
use ha_lab_text::{self as i18n, status};
use ha_lab_view::narration::Narration;

use super::text::clock;
use super::{Report, phases};
use crate::language::{lang, pick, tr};
use crate::output::row;

/// The captions need a replay, which gets this many events. That is several simulated hours of a database.
const REPLAY_EVENTS: u64 = 20_000_000;

impl Report<'_> {
    pub(super) fn print_incidents(&self, out: &mut impl Write) -> io::Result<()> {
        let main = ha_lab_view::main_outages(self.recorder, self.until);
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
            if let Some(reason) = self.reason(&mut player, self.typical_time(&incident, &outages)) {
                row(out, pick("reason", "原因"), &reason)?;
            }
            outages.iter().try_for_each(|outage| self.print_phases(outage, out))?;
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

    fn reason(&self, player: &mut Player, at: SimTime) -> Option<String> {
        if u128::from(self.events) * u128::from(at.us()) > u128::from(REPLAY_EVENTS) * u128::from(self.until.us()) {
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
        let (f, times) = (lang().figures(), self.recorder.phases(outage, self.until));
        if times.sum_us() == times.repair_us {
            return Ok(());
        }
        let labels = [f.detect, f.decide, f.fence, f.promote, f.redirect, f.resume, f.repair];
        let parts = labels.into_iter().zip(phases(times)).filter(|(_, (_, us))| *us > 0);
        let parts: Vec<_> = parts
            .map(|(label, (_, us))| format!("{} {}", label.name.to_lowercase(), i18n::duration(lang(), us)))
            .collect();
        row(out, pick("phases", "阶段"), &(parts.join(" + ") + &self.shard_suffix(outage.shard)))
    }
}
