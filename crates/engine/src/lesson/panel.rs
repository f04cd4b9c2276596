//! The panels that a step shows beside the stage and its text.

use super::Step;
use crate::scenario::SequencePlace;

/// A part of the page that a step can ask for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Panel {
    /// The status of the service, its availability and its lost writes.
    Status,
    /// The chart of requests, with the playback controls.
    Timeline,
    /// The outage breakdown.
    Outage,
    /// Acknowledged, lost and conflicting writes, and stale reads.
    Writes,
    /// Downtime, failovers, MTTR and response times.
    Metrics,
    /// The event log.
    Log,
    /// The state diagram of the selected machine.
    Node,
    /// The space-time diagram, in place of the stage.
    Diagram,
    /// The calculator, in place of the stage.
    Calculator,
    /// The sequence figure, beside the stage.
    Sequence,
    /// The sequence figure, in place of the stage.
    SequenceAlone,
}

impl Panel {
    /// All panels, in the order of the documentation.
    pub const ALL: &[Self] = &[
        Self::Status,
        Self::Timeline,
        Self::Outage,
        Self::Writes,
        Self::Metrics,
        Self::Log,
        Self::Node,
        Self::Sequence,
        Self::SequenceAlone,
        Self::Diagram,
        Self::Calculator,
    ];

    /// Returns the name used in lesson files.
    pub fn name(self) -> &'static str {
        match self {
            Self::Status => "status",
            Self::Timeline => "timeline",
            Self::Outage => "outage",
            Self::Writes => "writes",
            Self::Metrics => "metrics",
            Self::Log => "log",
            Self::Node => "node",
            Self::Diagram => "diagram",
            Self::Calculator => "calculator",
            Self::Sequence => "sequence",
            Self::SequenceAlone => "sequence_alone",
        }
    }

    /// Returns the panel that an unknown name probably means: a typo, a prefix, or another word for it.
    pub(super) fn closest(name: &str) -> Option<Self> {
        const SYNONYMS: [(&str, Panel); 10] = [
            ("alone", Panel::SequenceAlone),
            ("only", Panel::SequenceAlone),
            ("availability", Panel::Status),
            ("chart", Panel::Timeline),
            ("breakdown", Panel::Outage),
            ("lost", Panel::Writes),
            ("event", Panel::Log),
            ("state", Panel::Node),
            ("machine", Panel::Node),
            ("space", Panel::Diagram),
        ];
        let name: String = name.trim().to_lowercase().chars().take(32).collect();
        let synonym = SYNONYMS.iter().find(|(word, _)| name.contains(word)).map(|(_, panel)| *panel);
        let is_close = |panel: &Self| {
            let known = panel.name();
            name.contains(known)
                || name.len() > 2 && known.starts_with(&name)
                || strsim::levenshtein(&name, known) <= known.len() / 3
        };
        synonym.or_else(|| Self::ALL.iter().copied().find(is_close))
    }
}

impl Step {
    /// Returns where the step shows the sequence figure, if it does.
    pub fn sequence(&self) -> Option<SequencePlace> {
        let panels = self.panels();
        let shows = |panel| panels.contains(&panel);
        shows(Panel::SequenceAlone)
            .then_some(SequencePlace::Alone)
            .or(shows(Panel::Sequence).then_some(SequencePlace::Beside))
    }

    /// Returns the panels to show: the declared ones, or a default that follows from the step's other fields.
    pub fn panels(&self) -> Vec<Panel> {
        if self.is_text_only {
            return Vec::new();
        }
        if !self.snapshot.session.scenario.shape().has_clients {
            let declared = self.show.iter().flatten().copied();
            return declared
                .filter(|panel| *panel == Panel::Sequence || *panel == Panel::SequenceAlone && self.task.is_none())
                .collect();
        }
        if let Some(declared) = self.show.clone().or_else(|| (!self.auto_panels).then(|| self.needed_panels())) {
            // A task needs the stage and the playback controls.
            let timeline = self.task.as_ref().map(|_| Panel::Timeline).filter(|panel| !declared.contains(panel));
            let is_shown = |panel: &Panel| self.task.is_none() || !panel.replaces_stage();
            return declared.iter().copied().filter(is_shown).chain(timeline).collect();
        }
        if self.calculator.is_some() {
            return vec![Panel::Calculator];
        }
        // The metrics of only one of two runs would mislead.
        if self.beside.is_some() {
            return vec![Panel::Timeline];
        }
        let view = &self.snapshot.shown;
        let has_selection = self.select.or(view.select).is_some();
        let mut panels = vec![Panel::Status, Panel::Timeline, if has_selection { Panel::Node } else { Panel::Outage }];
        panels.extend((view.view.as_deref() == Some("spacetime")).then_some(Panel::Diagram));
        panels
    }

    /// Returns the panels without which the step's other fields would be of no use.
    fn needed_panels(&self) -> Vec<Panel> {
        if self.calculator.is_some() {
            vec![Panel::Calculator]
        } else if self.challenge.is_some() {
            vec![Panel::Status, Panel::Timeline]
        } else {
            Vec::new()
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_step_shows_the_stage_alone_from_version_9_and_an_older_one_keeps_its_panels_when_saved() {
        let lesson = |version: u8| {
            let challenge = r#"{"challenge": {"goal": {"outages": 0}, "free": []}}"#;
            let steps = format!(r#"{{"moment": {{"scenario": "crash"}}}}, {{"show": ["log"]}}, {challenge}"#);
            crate::lesson::Lesson::parse(&format!(r#"{{"lesson": {version}, "steps": [{steps}]}}"#)).unwrap()
        };
        let panels = |steps: &[Step]| steps.iter().map(Step::panels).collect::<Vec<_>>();
        let (mut old, new) = (lesson(8), lesson(9));
        assert_eq!(panels(&new.steps), [vec![], vec![Panel::Log], vec![Panel::Status, Panel::Timeline]]);
        assert_eq!(old.steps[0].panels(), [Panel::Status, Panel::Timeline, Panel::Outage]);
        old.steps.extend(new.steps);
        assert_eq!(crate::lesson::Lesson::parse(&old.to_json()), Ok(old));
    }

    #[test]
    fn typos_and_synonyms_get_a_suggestion() {
        for (typed, meant) in [
            ("outgae", Some(Panel::Outage)),
            ("Timeline", Some(Panel::Timeline)),
            ("logs", Some(Panel::Log)),
            ("calc", Some(Panel::Calculator)),
            ("breakdown", Some(Panel::Outage)),
            ("space-time", Some(Panel::Diagram)),
            ("weather", None),
            ("", None),
        ] {
            assert_eq!(Panel::closest(typed), meant, "{typed}");
        }
    }
}
