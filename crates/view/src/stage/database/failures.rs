//! The labels that say why a database's requests fail.

use ha_lab_systems::ha::Part;
use ha_lab_systems::ha::inspect::current_master;
use ha_lab_text::stage::gist;

use super::Source;
use crate::drawing::geometry::{Point, Rect};
use crate::export::figure::{TextStyle, width};
use crate::stage::FailureLabel;
use crate::stage::failed_requests::{failed_requests, window_us};
use crate::stage::waiting::Waiting;

/// The height of a failure's label, with its margin.
const LABEL_HEIGHT: f64 = 26.0;
/// The width of a failure's label without its text.
const LABEL_PADDING: f64 = 21.0;

impl Source<'_> {
    /// Returns the labels that say why requests fail in a run that plays at this speed.
    pub(super) fn failures(&self, speed_permille: u32, waiting: Option<&Waiting>) -> Vec<FailureLabel> {
        let label = |(machine, failure)| {
            let rect = self.stage.rect(machine);
            // There is no room above the clients, or between a machine and the heading of its side or zone.
            let is_client = matches!(self.world.config().layout.part(machine), Part::Client(_));
            let mut areas = self.stage.areas.iter().filter(|area| area.machines.contains(&machine));
            let is_below = is_client || areas.any(|area| rect.y - area.rect.y < 1.5 * LABEL_HEIGHT);
            let y = if is_below { (rect.bottom() + LABEL_HEIGHT).min(self.stage.height) } else { rect.y };
            let at = Point::new(rect.centre().x, y);
            FailureLabel { machine, at, text: gist::failure(self.lang, failure, self.names) }
        };
        let mut failures = failed_requests(self.player, window_us(self.player, speed_permille));
        let has_clients = self.world.config().layout.clients.iter().any(|client| self.stage.has(*client));
        failures.retain(|(machine, _)| has_clients && self.stage.has(*machine));
        // The label would contradict the card of a node that has become master since.
        failures
            .retain(|(machine, why)| *why != gist::Failure::NotMaster || current_master(self.world) != Some(*machine));
        if waiting.is_some_and(|waiting| waiting.is_at_master(self.player)) {
            failures.retain(|(_, why)| *why != gist::Failure::NotMaster);
        }
        ha_lab_systems::sort::by_key(&mut failures, |(machine, _)| *machine);
        without_overlaps(failures.into_iter().map(label), self.stage.width)
    }
}

/// Keeps labels on the stage and apart. Neighbours with the same text share a label, and another text moves up.
fn without_overlaps(labels: impl Iterator<Item = FailureLabel>, stage_width: f64) -> Vec<FailureLabel> {
    let bounds = |FailureLabel { at, text, .. }: &FailureLabel| {
        Rect::centred(at.x, at.y, width(text, TextStyle::bold(12.5, "")) + LABEL_PADDING, LABEL_HEIGHT - 4.0)
    };
    let mut placed: Vec<FailureLabel> = Vec::new();
    for mut label in labels {
        let half = bounds(&label).w / 2.0;
        label.at.x = label.at.x.min(stage_width - half).max(half);
        match placed.iter_mut().find(|other| bounds(other).overlaps(bounds(&label))) {
            Some(other) if other.text == label.text => other.at.x = f64::midpoint(other.at.x, label.at.x),
            Some(other) => {
                label.at.y = other.at.y - bounds(other).h;
                placed.push(label);
            }
            None => placed.push(label),
        }
    }
    placed
}
