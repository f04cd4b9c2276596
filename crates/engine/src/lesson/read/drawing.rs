//! Parses the fields of version 6, which say what a step draws.

use ha_lab_sim::limits::MACHINES;
use serde::Serialize;

use super::{Node, Reader};
use crate::lesson::{CalculatorModel, StepFigure, limits, machines};
use crate::scenario::{Cards, Drawing, Expected, StagePart, Target, read_machines, to_value};
use crate::snapshot::Snapshot;

impl Reader {
    pub(super) fn drawing(&mut self, step: &Node, snapshot: &Snapshot) -> Drawing {
        let mut drawing = Drawing::default();
        for item in self.list_since(6, step, "hide", MACHINES) {
            drawing.hide.extend(self.machine_or_group(&item, snapshot));
        }
        drawing.hide = ha_lab_systems::sort::distinct(drawing.hide);
        for item in self.list_since(6, step, "hide_parts", StagePart::ALL.len()) {
            drawing.hide_parts.extend(self.one_of(&item, &StagePart::ALL));
        }
        let cards = self.field_since(6, step, "cards").and_then(|field| self.one_of(&field, &Cards::ALL));
        Drawing { cards: cards.unwrap_or_default(), ..drawing }
    }

    pub(super) fn list_since<'a>(&mut self, version: u64, step: &Node<'a>, field: &str, max: usize) -> Vec<Node<'a>> {
        self.field_since(version, step, field).map_or_default(|_| self.items(step, field, max))
    }

    fn one_of<T: Copy + Serialize>(&mut self, node: &Node, all: &[T]) -> Option<T> {
        let found = all.iter().copied().find(|each| to_value(each) == *node.value);
        if found.is_none() {
            let names = all.iter().filter_map(|each| Some(to_value(each).as_str()?.to_owned()));
            self.reject(node, Expected::OneOf(names.collect()));
        }
        found
    }

    /// Reads a machine's name, or a word of the YAML form such as `clients`. A role is refused, because it moves between machines.
    fn machine_or_group(&mut self, node: &Node, snapshot: &Snapshot) -> Vec<Target> {
        let (known, name) = (machines(snapshot), node.value.as_str().unwrap_or_default().trim());
        let is_own_name = known.iter().any(|(_, own)| own.eq_ignore_ascii_case(name));
        let is_known = |target: &Target| known.iter().any(|(own, _)| own == target);
        let group = read_machines(name, &snapshot.session.scenario);
        match group.filter(|group| !is_own_name && group.iter().all(is_known)) {
            Some(group) => group,
            None => self.machine(node, snapshot).into_iter().collect(),
        }
    }

    pub(super) fn figure(&mut self, node: &Node, snapshot: &Snapshot) -> Option<StepFigure> {
        const KINDS: [&str; 3] = ["majorities", "downtime", "uptime"];
        if !self.object(node, &KINDS) {
            return None;
        }
        let (least, most) = limits::FIGURE_ITEMS;
        let given: Vec<_> = KINDS.into_iter().filter_map(|kind| Some((kind, node.field(kind)?))).collect();
        let [(kind, list)] = &given[..] else {
            self.reject(node, Expected::OneOf(KINDS.map(str::to_owned).into()));
            return None;
        };
        if *kind == "uptime" {
            self.field_since(8, node, kind);
            self.require_service(list, snapshot);
            if list.value != true {
                self.reject(list, Expected::OneOf(vec!["true".into()]));
            }
            return Some(StepFigure::Uptime);
        }
        let items = self.items(node, kind, most);
        if items.len() < least && list.value.is_array() {
            self.missing(node, &format!("{kind}[{}]", items.len()));
        }
        Some(if *kind == KINDS[0] {
            let mut voters = Vec::new();
            for item in &items {
                match self.machine(item, snapshot) {
                    Some(voter) if voters.contains(&voter) => self.reject(item, Expected::Once),
                    voter => voters.extend(voter),
                }
            }
            StepFigure::Majorities(voters)
        } else {
            StepFigure::Downtime(items.iter().filter_map(|item| self.bar(item)).collect())
        })
    }

    fn bar(&mut self, node: &Node) -> Option<(crate::scenario::Text, CalculatorModel)> {
        if !self.object(node, &["label", "model"]) {
            return None;
        }
        let label = self.required_text(node, "label", limits::TITLE);
        let Some(model) = node.field("model") else {
            self.missing(node, "model");
            return None;
        };
        Some((label, CalculatorModel::read(model.value).map_err(|expected| self.reject(&model, expected)).ok()?))
    }
}
