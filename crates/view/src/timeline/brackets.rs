//! The timeline's two brackets. From the fault, one reaches back to the oldest acknowledged write that was lost (RPO), and one
//! forward to the recovery (RTO).

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::Objective;
use ha_lab_sim::SimTime;
use ha_lab_systems::measure::ServiceIncident;
use ha_lab_text::Lang;
use ha_lab_text::playback::lag::{self as say, Extent};

/// The space between two labels, in pixels.
const GAP: f64 = 4.0;

/// What a bracket measures.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BracketKind {
    /// The writes that were lost.
    DataLoss,
    /// The time until the service was up again.
    Recovery,
}

/// A stretch of the timeline with its label.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Bracket {
    /// What it measures.
    pub kind: BracketKind,
    /// Its start and its end.
    pub span: (SimTime, SimTime),
    /// Its full and its short label.
    pub labels: [String; 2],
}

impl Bracket {
    /// Returns its colour, as a CSS custom property.
    pub fn ink(&self) -> &'static str {
        if self.kind == BracketKind::DataLoss { "--down" } else { "--ink" }
    }
}

/// Returns the brackets of an incident at the playhead, in the order of time. They name the objectives if `has_objectives`.
pub fn brackets(player: &Player, incident: Option<ServiceIncident>, has_objectives: bool, lang: Lang) -> Vec<Bracket> {
    let (recorder, now) = (player.metrics_recorder(), player.now());
    let objective = has_objectives.then(|| &player.scenario().objective);
    let lost = recorder.lost_in(incident, now).filter(|lost| recorder.is_measured(lost.at)).map(|lost| Bracket {
        kind: BracketKind::DataLoss,
        span: (lost.from, lost.until),
        labels: say::data_lost(lang, lost, objective.map(Objective::rpo)),
    });
    let recovery = incident.filter(|incident| recorder.is_measured(incident.ended.unwrap_or(now))).map(|incident| {
        let extent = match incident.ended {
            None => Extent::SoFar,
            Some(_) if incident.failing_us() < incident.duration_us(now) => Extent::InAll,
            Some(_) => Extent::Whole,
        };
        Bracket {
            kind: BracketKind::Recovery,
            span: (incident.started, incident.ended.unwrap_or(now)),
            labels: say::recovery(lang, incident.length_us(), extent, objective.map(|objective| objective.rto_us)),
        }
    });
    lost.into_iter().chain(recovery).collect()
}

/// Returns the left edge and the text of each label, within `width` pixels. The labels meet at the fault if there is room. They
/// are short if that is needed, and left out if it isn't enough.
pub fn place_labels(
    brackets: &[Bracket],
    width: f64,
    x_of: impl Fn(SimTime) -> f64,
    width_of: impl Fn(&str) -> f64,
) -> Vec<(f64, &Bracket, &str)> {
    let Some(last) = brackets.last() else { return Vec::new() };
    let fault = x_of(if last.kind == BracketKind::Recovery { last.span.0 } else { last.span.1 });
    let total = |form: usize, kinds: &[BracketKind]| {
        let of_kinds = brackets.iter().filter(|bracket| kinds.contains(&bracket.kind));
        of_kinds.map(|bracket| width_of(&bracket.labels[form]) + GAP).sum::<f64>()
    };
    let all = |form| total(form, &[BracketKind::DataLoss, BracketKind::Recovery]);
    let start = |form| fault - total(form, &[BracketKind::DataLoss]) + GAP / 2.0;
    // A label that is pushed far aside would be read as that of another time.
    let is_in_place = |form| start(form) >= -all(form) / 4.0 && start(form) + all(form) * 0.75 <= width;
    let Some(form) = (0..2).find(|form| all(*form) <= width && (*form == 1 || is_in_place(*form))) else {
        return Vec::new();
    };
    let (mut left, mut placed) = (start(form).clamp(0.0, width - all(form)), Vec::new());
    for bracket in brackets {
        placed.push((left, bracket, bracket.labels[form].as_str()));
        left += width_of(&bracket.labels[form]) + GAP;
    }
    placed
}
