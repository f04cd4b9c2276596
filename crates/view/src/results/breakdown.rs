//! The phases of an outage, as the page, the figure and the command line show them.

use ha_lab_engine::explain::{Outage, WaitSamples};
use ha_lab_engine::player::Player;
use ha_lab_sim::{Micros, SimTime};
use ha_lab_systems::measure::{Cause, Incident, MetricsRecorder};
use ha_lab_text::Lang;
use ha_lab_text::why::wait_label;

/// The colours of the phases, as CSS custom properties.
const COLOURS: [&str; 7] = ["--p0", "--p1", "--p2", "--p3", "--p4", "--p5", "--p6"];

/// One part of an outage.
#[derive(Clone, Debug)]
pub struct Phase {
    /// The same in both languages.
    pub id: &'static str,
    /// The label.
    pub name: String,
    /// Why it takes time, in one sentence.
    pub explain: String,
    /// A CSS custom property.
    pub colour: &'static str,
    /// The length, which may be 0.
    pub us: Micros,
}

/// An outage and its phases.
#[derive(Clone, Debug)]
pub struct Breakdown {
    /// The start.
    pub started: SimTime,
    /// The end, or the time up to which an ongoing outage is known.
    pub until: SimTime,
    /// Whether the outage hasn't ended yet.
    pub is_ongoing: bool,
    /// The kind of event that started it.
    pub cause: Cause,
    /// The time from the fault to the start, if there was any.
    pub notice_us: Option<Micros>,
    /// The phases in order. They add up to the outage.
    pub phases: Vec<Phase>,
}

impl Breakdown {
    /// Returns the seven phases of a recorded outage.
    pub fn recorded(recorder: &MetricsRecorder, outage: &Incident, until: SimTime, lang: Lang) -> Self {
        let (f, times) = (lang.figures(), recorder.phases(outage, until));
        let phases = [
            ("detect", f.detect, times.detect_us),
            ("decide", f.decide, times.decide_us),
            ("fence", f.fence, times.fence_us),
            ("promote", f.promote, times.promote_us),
            ("redirect", f.redirect, times.redirect_us),
            ("resume", f.resume, times.resume_us),
            ("repair", f.repair, times.repair_us),
        ];
        let phases = phases.into_iter().zip(COLOURS).map(|((id, label, us), colour)| Phase {
            id,
            name: label.name.into(),
            explain: label.explain.into(),
            colour,
            us,
        });
        Self {
            started: outage.started,
            until,
            is_ongoing: outage.open(),
            cause: outage.cause,
            notice_us: outage.notice_us().filter(|us| *us > 0),
            phases: phases.collect(),
        }
    }

    /// Returns what Kubernetes waited for in the current or last incident, if that was mostly due to Kubernetes.
    pub fn of_cluster(player: &Player, known: &mut WaitSamples, lang: Lang) -> Option<Self> {
        player.scenario().kubernetes()?;
        Self::of_cluster_in(player, &Outage::at_playhead(player, None)?, known, lang)
    }

    /// Returns the same for any outage. A wait that recurs, as in a rollout, is one phase.
    pub fn of_cluster_in(player: &Player, outage: &Outage, known: &mut WaitSamples, lang: Lang) -> Option<Self> {
        let mut phases: Vec<Phase> = Vec::new();
        for (from, until, wait) in outage.cluster_periods(player, known)? {
            let ([name, explain], us) = (wait_label(wait, lang), until.since(from));
            match phases.iter_mut().find(|phase| phase.name == name) {
                Some(phase) => phase.us += us,
                None => phases.push(Phase {
                    id: "kubernetes",
                    name,
                    explain,
                    colour: COLOURS[phases.len() % COLOURS.len()],
                    us,
                }),
            }
        }
        let Outage { started, until, is_ongoing, cause, .. } = *outage;
        Some(Self { started, until, is_ongoing, cause, notice_us: None, phases })
    }

    /// Returns the length of each phase.
    pub fn lengths(&self) -> Vec<Micros> {
        self.phases.iter().map(|phase| phase.us).collect()
    }
}
