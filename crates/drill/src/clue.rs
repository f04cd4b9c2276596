//! Clues: conditions on the monitoring that tell a cause from all others.

use ha_lab_sim::MachineId;

use crate::file::Error;
use crate::simulation::Simulation;
use crate::{Drill, Group, Kind, Machine, Metric, Monitoring, Ticket};

/// The period over which a clue's metric is averaged.
const WINDOW_S: u32 = 5;

/// A condition such as `app-2 errors > 50`.
#[derive(Clone, Debug)]
pub struct Clue {
    pub machine: String,
    pub metric: Metric,
    pub(crate) is_above: bool,
    pub(crate) limit: u32,
    pub(crate) line: usize,
}

impl Clue {
    pub(crate) fn read(text: &str, line: usize) -> Result<Self, Error> {
        let parse = || {
            let [machine, name, sign @ ("<" | ">"), limit] = text.split_whitespace().collect::<Vec<_>>()[..] else {
                return None;
            };
            let (metric, _) = Metric::ALL.into_iter().find(|(_, known)| *known == name)?;
            Some(Self { machine: machine.to_owned(), metric, is_above: sign == ">", limit: limit.parse().ok()?, line })
        };
        parse().ok_or_else(|| {
            let names = Metric::ALL.map(|(_, name)| name).join(", ");
            error!(
                line,
                "Expected a clue such as “app-1 errors > 50”. The metrics are: {names}.",
                "线索应写成“app-1 errors > 50”这样的形式。可用的指标：{names}。"
            )
        })
    }

    pub(crate) fn value(&self, machine: &Machine, at_s: u32) -> Option<u32> {
        machine.series.mean(self.metric, at_s, WINDOW_S)
    }

    pub(crate) fn holds_on(&self, machine: &Machine, at_s: u32) -> bool {
        self.value(machine, at_s)
            .is_some_and(|value| if self.is_above { value > self.limit } else { value < self.limit })
    }
}

/// A kind's clues without the names of the machines, so that they can be tried on any system: for each machine, its function and clues.
pub(crate) struct Signature(Vec<(Group, Vec<Clue>)>);

/// The clue that keeps a signature from fitting an outage.
#[derive(Clone, Debug)]
pub(crate) struct Contradiction {
    pub group: Group,
    /// How many machines would have to show the same.
    pub count: usize,
    /// The clues about one machine, up to the first that doesn't hold.
    pub clues: Vec<Clue>,
    /// The machine that comes closest, and its value. There is none if the system has too few such machines.
    pub closest: Option<(MachineId, Option<u32>)>,
}

impl Signature {
    /// Returns the signature of a built-in kind.
    pub fn of(kind: &Kind) -> Option<Self> {
        let level = Kind::read(&kind.source).ok()?.levels[0];
        let drill = Drill::generate(&Ticket { kind: Some(kind.source.clone()), ..Ticket::new(0, level) }).ok()?;
        let about = |machine: &Machine| {
            (machine.group, drill.clues.iter().filter(|it| it.machine == machine.name).cloned().collect())
        };
        let simulation = Simulation::new(&drill, &drill.scenario);
        let machines = simulation.monitoring().machines.iter();
        Some(Self(machines.map(about).filter(|(_, clues): &(_, Vec<_>)| !clues.is_empty()).collect()))
    }

    /// Returns `None` if all clues hold for some choice of different machines.
    pub(crate) fn contradiction(&self, seen: &Monitoring, at_s: u32) -> Option<Contradiction> {
        self.best_after(&[], seen, at_s).1
    }

    /// Returns the lowest weight of failing clues for any choice of the remaining machines, and the first such clue.
    fn best_after(&self, chosen: &[MachineId], seen: &Monitoring, at_s: u32) -> (usize, Option<Contradiction>) {
        let Some((group, clues)) = self.0.get(chosen.len()) else { return (0, None) };
        let conditions = |clues: &[Clue]| clues.iter().map(|it| (it.metric, it.is_above, it.limit)).collect::<Vec<_>>();
        let count =
            self.0.iter().filter(|(other, same)| other == group && conditions(same) == conditions(clues)).count();
        let with = |machine: &Machine| {
            let (later_weight, later) = self.best_after(&[chosen, &[machine.id]].concat(), seen, at_s);
            let first = clues.iter().position(|clue| !clue.holds_on(machine, at_s));
            let own = first.map(|first| Contradiction {
                group: *group,
                count,
                clues: clues[..=first].to_vec(),
                closest: Some((machine.id, clues[first].value(machine, at_s))),
            });
            // A kind lists its main clue first.
            (first.map_or(0, |first| clues.len() - first) + later_weight, own.or(later))
        };
        let best = seen.group(*group).filter(|it| !chosen.contains(&it.id)).map(with).min_by_key(|(weight, _)| *weight);
        best.unwrap_or_else(|| {
            (clues.len(), Some(Contradiction { group: *group, count, clues: clues.clone(), closest: None }))
        })
    }
}
