//! Whether the reader can take the actions that a step's task needs.

use ha_lab_systems::ha::action::ANY;

use super::{LessonTask, Panel, Step};
use crate::scenario::{Action, Cards, Drawing, StagePart, Target};

/// A choice of the author's that would keep the reader from doing a task. The page overrides it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Obstacle {
    /// Minimal cards have no buttons.
    MinimalCards,
    /// The solution acts on a machine that isn't drawn.
    Hidden(Target),
    /// A panel takes the place of the stage.
    NoStage(Panel),
}

impl Panel {
    pub(super) fn replaces_stage(self) -> bool {
        matches!(self, Self::Diagram | Self::Calculator | Self::SequenceAlone)
    }
}

impl LessonTask {
    fn solution_actions(&self) -> impl Iterator<Item = &Action> {
        self.solution.iter().flat_map(|event| &event.actions)
    }

    /// Returns the solution's actions for which a lesson's picture has no control.
    pub fn actions_off_stage(&self) -> Vec<&Action> {
        let mut actions = Vec::new();
        for action in self.solution_actions() {
            let is_off_stage = action.is_operation() || action.adds_node() || matches!(action, Action::Set { .. });
            if is_off_stage && !actions.contains(&action) {
                actions.push(action);
            }
        }
        actions
    }
}

impl Step {
    /// Returns what stands between the reader and the step's task.
    pub fn obstacles(&self) -> Vec<Obstacle> {
        let Some(task) = &self.task else { return Vec::new() };
        let mut obstacles = Vec::from_iter((self.drawing.cards == Cards::Minimal).then_some(Obstacle::MinimalCards));
        // A click on one link cuts it for all machines behind it, so only actions on a single machine count.
        let machine = |action: &Action| match action.clone().row(ANY, ANY).targets.targets()[..] {
            [&mut target] if !action.is_operation() => Some(target),
            _ => None,
        };
        let hides_servers = self.drawing.hide_parts.contains(&StagePart::ManagerServers);
        for target in ha_lab_systems::sort::distinct(task.solution_actions().filter_map(machine)) {
            if self.drawing.hide.contains(&target) || hides_servers && matches!(target, Target::Member(_)) {
                obstacles.push(Obstacle::Hidden(target));
            }
        }
        let panels = self.show.iter().flatten().filter(|panel| panel.replaces_stage());
        obstacles.extend(panels.copied().map(Obstacle::NoStage));
        obstacles
    }

    /// Returns what the stage draws: the author's choice, with the buttons and the machines that the task needs.
    pub fn drawn(&self) -> Drawing {
        let mut drawing = self.drawing.clone();
        for obstacle in self.obstacles() {
            match obstacle {
                Obstacle::MinimalCards => drawing.cards = Cards::Full,
                Obstacle::Hidden(target) => {
                    drawing.hide.retain(|hidden| *hidden != target);
                    if matches!(target, Target::Member(_)) {
                        drawing.hide_parts.retain(|part| *part != StagePart::ManagerServers);
                    }
                }
                Obstacle::NoStage(_) => {}
            }
        }
        drawing
    }
}
