//! What the presenter has opened, in the form that is sent to the audience window.

use ha_lab_engine::lesson::{Panel, Step};
use serde::{Deserialize, Serialize};

use crate::families::OwnStageView;

/// The views of the run that the audience window renders from its own simulation.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Projection {
    /// The lesson step that this applies to.
    pub step: usize,
    /// The index of the selected machine.
    pub selected: usize,
    /// Whether the space-time diagram replaces the stage.
    pub is_diagram: bool,
    /// The highlighted event.
    pub event: Option<u64>,
    /// Whether the event's causes are listed.
    pub shows_causes: bool,
    /// The outage in the breakdown, if the presenter chose one.
    pub outage: Option<usize>,
    /// What a system's own stage shows.
    pub own_stage: OwnStageView,
    /// The names of the panels that the presenter has switched on or off.
    toggled: Vec<String>,
}

impl Projection {
    /// The panels that the presenter can switch on and off.
    pub const OPTIONAL: [Panel; 7] =
        [Panel::Status, Panel::Timeline, Panel::Outage, Panel::Writes, Panel::Metrics, Panel::Log, Panel::Node];

    /// Switches a panel on or off.
    pub fn toggle(&mut self, panel: Panel) {
        match self.toggled.iter().position(|name| name == panel.name()) {
            Some(index) => _ = self.toggled.remove(index),
            None => self.toggled.push(panel.name().to_owned()),
        }
    }

    /// Returns the panels that the audience sees: the step's, or the status without a lesson, with the presenter's changes.
    pub fn panels(&self, step: Option<&Step>) -> Vec<Panel> {
        let mut panels = step.map_or_else(|| vec![Panel::Status], Step::panels);
        for panel in Self::OPTIONAL.into_iter().filter(|panel| self.toggled.iter().any(|name| name == panel.name())) {
            match panels.iter().position(|shown| *shown == panel) {
                Some(index) => _ = panels.remove(index),
                None => panels.push(panel),
            }
        }
        panels
    }
}

/// A read-only copy of a part of the presenter's page, whose state is not in the simulation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mirror {
    /// What was copied.
    pub kind: MirrorKind,
    /// Its elements and texts, in document order.
    pub tokens: Vec<MirrorToken>,
}

impl Mirror {
    /// Creates a mirror.
    pub fn new(kind: MirrorKind, tokens: Vec<MirrorToken>) -> Self {
        Self { kind, tokens }
    }
}

/// The parts of a page that are mirrored.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum MirrorKind {
    /// A dialog or a glossary card.
    Dialog,
    /// The calculator's page.
    Page,
    /// The calculator in a lesson's step.
    Model,
    /// A tab of the side panel.
    Tab,
}

/// A piece of a [`Mirror`]. It is not HTML, so text can never turn into markup.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum MirrorToken {
    /// Starts an element with this tag and these attributes.
    Open(String, Vec<(String, String)>),
    /// A text node.
    Text(String),
    /// Ends the innermost element.
    Close,
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::lesson::SyncMessage;

    #[test]
    fn the_presenter_adds_and_removes_panels() {
        let mut projection = Projection::default();
        projection.toggle(Panel::Outage);
        assert_eq!(projection.panels(None), [Panel::Status, Panel::Outage]);
        projection.toggle(Panel::Status);
        projection.toggle(Panel::Outage);
        assert_eq!(projection.panels(None), []);
    }

    #[test]
    fn projections_and_mirrors_round_trip() {
        let open = MirrorToken::Open("p".into(), vec![("class".into(), "fine".into())]);
        let mirror = Mirror::new(MirrorKind::Dialog, vec![open, MirrorToken::Text("<b>".into()), MirrorToken::Close]);
        for message in
            [SyncMessage::Mirror(Some(mirror)), SyncMessage::Mirror(None), SyncMessage::Project(Projection::default())]
        {
            assert_eq!(SyncMessage::from_text(&message.to_text()), Some(message));
        }
    }
}
