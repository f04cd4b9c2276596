//! The phases of an incident, as the page, the figure and the command line show them.

use ha_lab_engine::explain::{self, Incident, WaitSamples, totals};
use ha_lab_engine::player::Player;
use ha_lab_sim::{Micros, SimTime};
use ha_lab_systems::measure::Cause;
use ha_lab_text::Lang;
use ha_lab_text::analysis::why::wait_label;
use ha_lab_text::families::cluster::manager::{has_owners, step_of_shard};
use ha_lab_text::playback::caption::Step;

/// The colours of the phases, as CSS custom properties.
const COLOURS: [&str; 7] = ["--p0", "--p1", "--p2", "--p3", "--p4", "--p5", "--p6"];
/// The colour of the phase Replay, which other waits don't get.
const REPLAY_COLOUR: &str = "--cold";
/// The phases of a failover, in order.
const FAILOVER: [explain::WaitPhase; 8] = [
    explain::WaitPhase::Detection,
    explain::WaitPhase::Election,
    explain::WaitPhase::Fencing,
    explain::WaitPhase::Replay,
    explain::WaitPhase::Promotion,
    explain::WaitPhase::Redirection,
    explain::WaitPhase::FirstWrite,
    explain::WaitPhase::Repair,
];

/// One part of an outage.
#[derive(Clone, Debug)]
pub struct BreakdownPhase {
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
    /// The phases in order. They add up to the incident's length.
    pub phases: Vec<BreakdownPhase>,
}

impl Breakdown {
    /// Returns what the service waited for in an incident, in the order in which each wait first occurred.
    pub fn of(player: &Player, outage: &Incident, samples: &mut WaitSamples, lang: Lang) -> Self {
        let waits = totals(&outage.periods(player, samples));
        // Kubernetes has steps of its own with the same short names.
        let step_of = |wait| failover_phase(wait).filter(|_| player.scenario().kubernetes().is_none());
        let total = |step| waits.iter().filter(|(wait, _)| step_of(*wait) == Some(step)).map(|(_, us)| us).sum();
        let mut steps = failover_phases(lang, &total);
        for (phase, step) in steps.iter_mut().zip([Step::Detect, Step::Elect, Step::Fence, Step::Replay, Step::Promote])
        {
            if let Some([name, explain]) = step_of_shard(lang, step).filter(|_| has_owners(player.world().config())) {
                (phase.name, phase.explain) = (name.into(), explain.into());
            }
        }
        // "Repair" alone would read as a repair in progress.
        if let Some(repair) = steps.last_mut() {
            [repair.name, _] = wait_label(explain::WaitPhase::Repair, lang);
        }
        let is_free = |colour: &&str| steps.iter().all(|step| step.us == 0 || step.colour != *colour);
        let mut colours = COLOURS.into_iter().rev().filter(is_free).chain(["--down"]).cycle();
        let mut phases: Vec<BreakdownPhase> = Vec::new();
        for &(wait, us) in &waits {
            let step = step_of(wait).and_then(|step| FAILOVER.iter().position(|other| *other == step));
            let phase = step.and_then(|index| steps.get(index).cloned()).unwrap_or_else(|| {
                let [name, explain] = wait_label(wait, lang);
                BreakdownPhase { id: "other", name, explain, colour: colours.next().unwrap_or_default(), us }
            });
            match phases.iter_mut().find(|known| known.name == phase.name) {
                Some(known) if known.id == "other" => known.us += us,
                Some(_) => {}
                None => phases.push(phase),
            }
        }
        Self::new(outage, phases)
    }

    /// Returns the lengths of a failover's phases, and last that of all other waits, so that incidents can be aligned.
    pub fn columns(&self, lang: Lang) -> [BreakdownPhase; FAILOVER.len() + 1] {
        let named = failover_phases(lang, &|_| 0);
        let others = || self.phases.iter().filter(|phase| phase.id == "other");
        let name = others().map(|phase| phase.name.as_str()).collect::<Vec<_>>().join(" + ");
        let rest = BreakdownPhase {
            id: "other",
            name,
            explain: String::new(),
            colour: "--down",
            us: others().map(|it| it.us).sum(),
        };
        let column =
            |empty: &BreakdownPhase| self.phases.iter().find(|phase| phase.id == empty.id).unwrap_or(empty).clone();
        std::array::from_fn(|index| named.get(index).map_or_else(|| rest.clone(), column))
    }

    fn new(outage: &Incident, phases: Vec<BreakdownPhase>) -> Self {
        let Incident { started, until, is_ongoing, .. } = *outage;
        let notice_us =
            outage.probes.as_ref().and_then(|probes| Some(started.since(probes.fault_at?))).filter(|us| *us > 0);
        Self { started, until, is_ongoing, cause: outage.cause(), notice_us, phases }
    }

    /// Returns the cause, unless it is unknown.
    pub fn known_cause(&self) -> Option<Cause> {
        Some(self.cause).filter(|cause| *cause != Cause::Unknown)
    }

    /// Returns the length of each phase.
    pub fn lengths(&self) -> Vec<Micros> {
        self.phases.iter().map(|phase| phase.us).collect()
    }
}

/// Returns the phase of a failover under whose name a wait is shown.
fn failover_phase(wait: explain::WaitPhase) -> Option<explain::WaitPhase> {
    match wait {
        explain::WaitPhase::ElectionTimeout | explain::WaitPhase::LeaseExpiry => Some(explain::WaitPhase::Detection),
        explain::WaitPhase::RepeatedElections => Some(explain::WaitPhase::Election),
        explain::WaitPhase::Undetected => Some(explain::WaitPhase::Repair),
        _ => FAILOVER.contains(&wait).then_some(wait),
    }
}

/// Returns the phases of a failover.
pub(crate) fn failover_phases(lang: Lang, length_us: &dyn Fn(explain::WaitPhase) -> Micros) -> Vec<BreakdownPhase> {
    let f = lang.metric_labels();
    let labels = [
        ("detect", f.detect),
        ("decide", f.decide),
        ("fence", f.fence),
        ("replay", f.replay),
        ("promote", f.promote),
        ("redirect", f.redirect),
        ("resume", f.resume),
        ("repair", f.repair),
    ];
    let mut colours = COLOURS.to_vec();
    colours.insert(3, REPLAY_COLOUR);
    let phases = labels.into_iter().zip(FAILOVER).zip(colours).map(|(((id, label), wait), colour)| BreakdownPhase {
        id,
        name: label.name.into(),
        explain: label.explain.into(),
        colour,
        us: length_us(wait),
    });
    phases.collect()
}
