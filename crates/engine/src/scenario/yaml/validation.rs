//! Validates a compiled document, and traces each problem back to the line that caused it.

use ha_lab_sim::limits::MACHINES;
use ha_lab_typed::json::{self, SyntaxErrorKind};
use ha_lab_typed::yaml::{self, Content, Node};
use ha_lab_typed::{Cause, Path, Step};

use super::compile::Compiler;
use super::groups::WrittenEvents;
use super::mistake::{Mistake, MistakeKind, ReadError, Wanted};
use super::replication::complete_replication;
use super::schema::{Type, type_of};
use super::units::{Unit, field_of, without_unit};
use super::warning::Warning;
use crate::scenario::{Actual, Expected, MAX_BYTES, Problem, Problems, Rule, Scenario, Target, parse};

/// Where a field of the document comes from.
pub(super) struct Source {
    pub(super) path: Path,
    pub(super) line: usize,
    /// The key as it was written, or the verb of an event.
    pub(super) key: String,
    /// The value as it was written.
    pub(super) found: String,
}

impl Source {
    /// Whether this is the field at `path`, or a short form that contains it.
    fn sets(&self, path: &Path) -> bool {
        self.path == *path || !self.path.0.is_empty() && path.0.starts_with(&self.path.0) && !self.is_collection()
    }

    /// Ranks sources by the steps that they share with `path`. A value beside it comes before the mapping around it.
    fn closeness(&self, path: &Path) -> (usize, bool, bool) {
        let shared = self.path.0.iter().zip(&path.0).take_while(|(a, b)| a == b).count();
        let further = self.path.0.len() - shared;
        (shared, shared > 0 && further == 1 && !self.is_collection(), further == 0)
    }

    fn is_collection(&self) -> bool {
        matches!(self.found.as_str(), "{…}" | "[…]")
    }
}

impl Compiler {
    /// Returns the scenario and its warnings, if it is valid.
    pub(super) fn finish(mut self) -> Result<(Scenario, Vec<Warning>), ReadError> {
        self.free_default_names();
        complete_replication(&mut self.document);
        let mut scenario = parse(&self.document.to_string())
            .map_err(|problems| ReadError::of(problems.0.into_iter().map(|problem| self.mistake(problem)).collect()))?;
        self.warn_of_surprises(&scenario);
        scenario.faults.written = WrittenEvents(self.written);
        Ok((scenario, self.warnings))
    }

    /// Returns the mistake that the machines don't fit into a world, at the largest tier.
    pub(super) fn too_many_machines(&self) -> Option<Mistake> {
        let found = Some(self.scenario().wanted_machines()).filter(|found| *found > MACHINES)?;
        let counts = self.sources.iter().filter(|source| matches!(field_of(&source.path), "nodes" | "balancers"));
        let line = counts.max_by_key(|source| source.found.parse::<usize>().ok()).map_or(1, |source| source.line);
        Some(Mistake { line, kind: MistakeKind::TooManyMachines { found, most: MACHINES } })
    }

    /// Returns the mistake that the attempts multiply to more than `most`, at the highest number of them.
    fn too_many_attempts(&self, most: usize) -> Mistake {
        let counts = self.sources.iter().filter(|source| matches!(field_of(&source.path), "attempts" | "most"));
        let line = counts.max_by_key(|source| source.found.parse::<usize>().ok()).map_or(1, |source| source.line);
        Mistake { line, kind: MistakeKind::TooManyAttempts { each: self.scenario().attempts_by_tier(), most } }
    }

    fn mistake(&self, mut problem: Problem) -> Mistake {
        match problem.expected {
            Expected::Rule(Rule::MostMachines { .. }) if let Some(mistake) = self.too_many_machines() => {
                return mistake;
            }
            Expected::Rule(Rule::MostAttempts { most }) => return self.too_many_attempts(most),
            _ => {}
        }
        let path = Path::of(&problem.path);
        let written = self.sources.iter().filter(|source| source.sets(&path)).max_by_key(|source| source.path.0.len());
        // A rule can fail at a field that has its default. The cause is then the nearest field that was written.
        let source = written.or_else(|| self.sources.iter().max_by_key(|source| source.closeness(&path)));
        let unit = Unit::of(field_of(&path));
        let value = path.get(&self.document);
        let number = problem.found.parse().ok();
        let (key, found) = match written {
            Some(source) => (source.key.clone(), source.found.clone()),
            None => (
                without_unit(field_of(&path)).to_owned(),
                number.map_or_else(|| problem.found.clone(), |number| unit.write(number)),
            ),
        };
        let machine = value.filter(|_| type_of(&path) == Type::Machine).and_then(|value| json::deserialize(value).ok());
        let wanted = |wanted| MistakeKind::value(&key, &found, wanted);
        let node = self.directory.name(Target::Node(0));
        let kind = match (&problem.expected, machine) {
            (Expected::Number { min, max }, _) => MistakeKind::range(&key, &found, &path, *min, *max),
            (Expected::Present, _) => {
                MistakeKind::value(field_of(&path.parent()), "", Wanted::Keys(without_unit(field_of(&path)).to_owned()))
            }
            (Expected::Rule(Rule::KeptAliveInTime { ttl_us }), _) => {
                wanted(Wanted::Below(unit.write(ttl_us.cast_signed())))
            }
            (Expected::Rule(Rule::Exists { .. }), Some(machine)) => {
                let name = self.directory.name(machine);
                self.directory.unknown(if name.is_empty() { &problem.found } else { &name })
            }
            (Expected::Rule(Rule::Exists { count: count @ 1.. }), None) => {
                MistakeKind::range(&key, &found, &path, 0, i64::try_from(count - 1).unwrap_or_default())
            }
            (Expected::Rule(Rule::Exists { .. }), None) if matches!(field_of(&path), "zone" | "between") => {
                MistakeKind::needs_zones(&found)
            }
            (Expected::Rule(Rule::NeedsTrafficManager), _) => MistakeKind::Needs(found.clone(), "dns: {ttl: 10s}"),
            (Expected::Rule(Rule::IngressNeedsEntryPoints), _) => MistakeKind::Needs(key.clone(), "load_balancers: 2"),
            (Expected::Rule(Rule::NeedsPool), _)
                if self.scenario().service.is_some_and(|service| service.load_balancers.is_none()) =>
            {
                MistakeKind::Needs(found.clone(), "load_balancers: 1")
            }
            (Expected::Rule(Rule::Place | Rule::NoRolesInAPool), _) => wanted(Wanted::FixedMachine(node)),
            (Expected::Rule(Rule::DataNode), _) => wanted(Wanted::DataNode(node)),
            (Expected::Rule(Rule::AServer), _) => wanted(Wanted::Member(
                self.directory.find("member1").map_or(node, |member| self.directory.name(member[0])),
            )),
            _ => {
                problem.path = key;
                if let Actual::Above(low, high) = problem.actual {
                    problem.actual = Actual::Literal(format!(
                        "{} > {}",
                        unit.write(low.cast_signed()),
                        unit.write(high.cast_signed())
                    ));
                } else if written.is_some_and(|source| !source.is_collection()) {
                    problem.actual = Actual::Literal(format!("\"{found}\""));
                }
                problem.found = problem.actual.to_string();
                MistakeKind::Invalid(Box::new(problem))
            }
        };
        Mistake { line: source.map_or(1, |source| source.line), kind }
    }
}

/// Finds the lines of a JSON document's problems. JSON is also YAML, so the YAML tree has them.
pub(super) fn in_json(text: &str, problems: Problems) -> ReadError {
    let tree = yaml::parse(&text.replace('\t', " "), MAX_BYTES);
    let mistake = |mut problem: Problem| {
        let line = match (&problem.expected, &tree) {
            (Expected::Syntax(error), _) if error.kind != SyntaxErrorKind::Mistake(Cause::Empty) => {
                problem.path.clear();
                error.position.line
            }
            (_, Ok(root)) => line_of(root, &Path::of(&problem.path).0),
            (_, Err(error)) => error.line,
        };
        Mistake { line, kind: MistakeKind::Invalid(Box::new(problem)) }
    };
    ReadError::of(problems.0.into_iter().map(mistake).collect())
}

/// Returns the line of the value at a path, or of the last value on the way to it.
fn line_of(node: &Node, steps: &[Step]) -> usize {
    let child = match (steps.first(), &node.content) {
        (Some(Step::Key(key)), _) => node.get(key),
        (Some(Step::Index(index)), Content::List(items)) => items.get(*index),
        _ => None,
    };
    child.map_or(node.line, |child| line_of(child, &steps[1..]))
}
