//! The incidents of a run as text: one entry for each, with where and how requests failed, and its phases.

use std::io::{self, Write};

use ha_lab_engine::explain::{Incident, WaitSamples};
use ha_lab_engine::player::{Player, Session};
use ha_lab_sim::{Origin, SimTime};
use ha_lab_text as i18n;
use ha_lab_text::results::status;
use ha_lab_view::analysis::why::{main_period, where_and_how};
use ha_lab_view::results::breakdown::Breakdown;

use super::Report;
use super::text::clock;
use crate::language::{lang, pick, tr};
use crate::output::row;

/// The reasons need a replay, which gets this many events. That is several simulated hours of a database.
const REPLAY_EVENTS: u64 = 20_000_000;
/// The replay rarely seeks back, so its memory needn't grow with the run.
const REPLAY_CHECKPOINTS: usize = 48;

impl Report<'_> {
    /// Returns a player at the start of the run.
    pub(super) fn player(&self) -> Player {
        Session { seed: self.seed, actions: self.actions.to_vec(), ..Session::of(self.scenario.clone()) }.resume().0
    }

    pub(super) fn print_incidents(&self, out: &mut impl Write) -> io::Result<()> {
        let mut player = self.player();
        let until = self.recorder.measured_until().unwrap_or(self.until);
        for incident in self.recorder.measured_incidents(self.until) {
            let outage = Incident::of(self.recorder, incident, until);
            let (started, what) = (clock(incident.started), status::incident(lang(), &incident));
            let open = if outage.is_ongoing { pick(", still open", "，尚未结束") } else { "" };
            writeln!(out)?;
            row(out, pick("incident", "事故"), &format!("{started} {what}{open}"))?;
            // Other faults are listed as events.
            for fault in
                outage.probes.iter().flat_map(|probes| &probes.faults).filter(|fault| fault.origin == Origin::Random)
            {
                let what = i18n::fault(lang(), fault.origin, &fault.fault, self.names);
                row(out, pick("meanwhile", "同期故障"), &format!("{} {what}", clock(fault.at)))?;
            }
            let (reason, breakdown) = self.explain(&mut player, &outage);
            row(out, pick("reason", "原因"), &reason)?;
            if let Some(phases) = breakdown.as_ref().and_then(sum) {
                row(out, pick("phases", "阶段"), &phases)?;
            }
        }
        Ok(())
    }

    fn explain(&self, player: &mut Player, outage: &Incident) -> (String, Option<Breakdown>) {
        if !self.can_replay(outage.until) {
            let reason = tr!("not determined this late in a long run", "运行太长，未分析此处的原因");
            return (reason, None);
        }
        player.limit_checkpoints(REPLAY_CHECKPOINTS);
        // The end of an incident is recorded once its requests and probes have ended.
        player.seek(outage.until.after(2 * self.scenario.clients.timeout_us).min(self.until));
        let mut samples = WaitSamples::default();
        let periods = outage.periods(player, &mut samples);
        let (_, at) = main_period(outage, &periods);
        let breakdown = Breakdown::of(player, outage, &mut samples, lang());
        if !outage.is_ongoing || outage.until < self.until {
            player.seek(at);
        }
        (format!("{} {}", clock(player.now()), where_and_how(player, outage, lang())), Some(breakdown))
    }

    fn can_replay(&self, at: SimTime) -> bool {
        u128::from(self.events) * u128::from(at.us()) <= u128::from(REPLAY_EVENTS) * u128::from(self.until.us())
    }
}

fn lowercase_first(name: &str) -> String {
    let mut letters = name.chars();
    letters.next().into_iter().flat_map(char::to_lowercase).chain(letters).collect()
}

/// Writes the phases as a sum, unless they say no more than that the service waited.
fn sum(breakdown: &Breakdown) -> Option<String> {
    let phases = || breakdown.phases.iter().filter(|phase| phase.us > 0);
    let parts = phases().map(|phase| format!("{} {}", lowercase_first(&phase.name), i18n::duration(lang(), phase.us)));
    phases().any(|phase| phase.id != "repair").then(|| parts.collect::<Vec<_>>().join(" + "))
}
