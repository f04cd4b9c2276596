//! The phases of an incident, as the page, the figure and the command line show them.

use ha_lab_engine::explain::{Outage, Period, Wait, WaitSamples, totals};
use ha_lab_engine::player::Player;
use ha_lab_sim::{Micros, SimTime};
use ha_lab_systems::measure::{Cause, MetricsRecorder};
use ha_lab_text::Lang;
use ha_lab_text::analysis::why::wait_label;
use ha_lab_text::playback::caption::Step;
use ha_lab_text::stage::manager::{has_owners, step_of_shard};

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
    /// The end, or the present.
    pub until: SimTime,
    /// Whether the outage hasn't ended yet.
    pub is_ongoing: bool,
    /// The kind of event that started it. It is unknown if the probes had no outage.
    pub cause: Cause,
    /// The time from the fault to the start, if there was any.
    pub notice_us: Option<Micros>,
    /// The phases in order. They add up to the duration.
    pub phases: Vec<Phase>,
}

impl Breakdown {
    /// The number of phases that [`Self::timed`] returns.
    #[doc(hidden)]
    pub const TIMED_PHASES: usize = 8;

    /// Returns the phases of an incident. On Kubernetes, they are its waits. Otherwise there are none until the probes have an outage.
    #[doc(hidden)]
    pub fn of(player: &Player, outage: &Outage, samples: &mut WaitSamples, lang: Lang) -> Option<Self> {
        if player.scenario().kubernetes().is_none() {
            return outage.probes.is_some().then(|| {
                Self::named(player.metrics_recorder(), outage, player.now(), lang, has_owners(player.world().config()))
            });
        }
        Some(Self::of_waits(outage, &outage.periods(player, samples), lang))
    }

    /// Returns an incident's waits as its phases.
    #[doc(hidden)]
    pub fn of_waits(outage: &Outage, periods: &[Period], lang: Lang) -> Self {
        let waits = totals(periods).into_iter().zip(COLOURS.into_iter().cycle());
        let phases = waits.map(|((wait, us), colour)| {
            let [name, explain] = wait_label(wait, lang);
            Phase { id: "kubernetes", name, explain, colour, us }
        });
        Self::new(outage, phases.collect())
    }

    /// Returns the seven phases that the probes time, and the rest of the incident.
    #[doc(hidden)]
    pub fn timed(recorder: &MetricsRecorder, outage: &Outage, now: SimTime, lang: Lang) -> Self {
        Self::named(recorder, outage, now, lang, recorder.shards() > 1)
    }

    /// Like [`Self::timed`]. With `has_owners`, the phases have a cluster's names.
    fn named(recorder: &MetricsRecorder, outage: &Outage, now: SimTime, lang: Lang, has_owners: bool) -> Self {
        let periods = outage.phases(recorder, now);
        let total = |wait| periods.iter().filter(|period| period.wait == wait).map(|period| period.us).sum();
        let mut phases = failover_phases(lang, &|wait| total(Some(wait)));
        for (phase, step) in phases.iter_mut().zip([Step::Detect, Step::Elect, Step::Fence, Step::Promote]) {
            if let Some([name, explain]) = step_of_shard(lang, step).filter(|_| has_owners) {
                (phase.name, phase.explain) = (name.into(), explain.into());
            }
        }
        let [name, explain] = wait_label(Wait::Unknown, lang);
        Self::new(
            outage,
            phases
                .into_iter()
                .chain([Phase { id: "other", name, explain, colour: "--down", us: total(None) }])
                .collect(),
        )
    }

    fn new(outage: &Outage, phases: Vec<Phase>) -> Self {
        let Outage { started, until, is_ongoing, .. } = *outage;
        let notice_us =
            outage.probes.as_ref().and_then(|probes| Some(started.since(probes.fault_at?))).filter(|us| *us > 0);
        Self { started, until, is_ongoing, cause: outage.cause(), notice_us, phases }
    }

    /// Returns the cause, unless it is unknown.
    #[doc(hidden)]
    pub fn known_cause(&self) -> Option<Cause> {
        Some(self.cause).filter(|cause| *cause != Cause::Unknown)
    }

    /// Returns the length of each phase.
    pub fn lengths(&self) -> Vec<Micros> {
        self.phases.iter().map(|phase| phase.us).collect()
    }
}

/// Returns the seven phases that the probes time.
pub(crate) fn failover_phases(lang: Lang, length_us: &dyn Fn(Wait) -> Micros) -> Vec<Phase> {
    let f = lang.figures();
    let phases = [
        ("detect", f.detect, Wait::Detection),
        ("decide", f.decide, Wait::Election),
        ("fence", f.fence, Wait::Fencing),
        ("promote", f.promote, Wait::Promotion),
        ("redirect", f.redirect, Wait::Redirection),
        ("resume", f.resume, Wait::FirstWrite),
        ("repair", f.repair, Wait::Repair),
    ];
    let phases = phases.into_iter().zip(COLOURS).map(|((id, label, wait), colour)| Phase {
        id,
        name: label.name.into(),
        explain: label.explain.into(),
        colour,
        us: length_us(wait),
    });
    phases.collect()
}
