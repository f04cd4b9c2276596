//! Clues: conditions on the monitoring that tell a cause from all others.

use ha_lab_sim::MachineId;

use crate::file::Error;
use crate::monitoring::{Group, Machine, Metric, Monitoring};

/// The period over which a clue's metric is averaged.
const WINDOW_S: u32 = 5;

/// A condition such as `app-2 errors > 50`.
#[derive(Clone, Debug)]
pub struct Clue {
    pub machine: String,
    pub metric: Metric,
    is_above: bool,
    limit: u32,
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
pub struct Signature(Vec<(Group, Vec<Clue>)>);

impl Signature {
    /// Groups the clues that were written for the system that `monitoring` shows.
    pub fn new(clues: &[Clue], monitoring: &Monitoring) -> Self {
        let about = |machine: &Machine| {
            (machine.group, clues.iter().filter(|it| it.machine == machine.name).cloned().collect())
        };
        Self(monitoring.machines.iter().map(about).filter(|(_, clues): &(_, Vec<_>)| !clues.is_empty()).collect())
    }

    /// Whether all clues hold, for some choice of different machines.
    pub fn fits(&self, seen: &Monitoring, at_s: u32) -> bool {
        self.fits_after(&[], seen, at_s)
    }

    fn fits_after(&self, chosen: &[MachineId], seen: &Monitoring, at_s: u32) -> bool {
        let Some((group, clues)) = self.0.get(chosen.len()) else { return true };
        seen.group(*group).filter(|machine| !chosen.contains(&machine.id)).any(|machine| {
            clues.iter().all(|clue| clue.holds_on(machine, at_s))
                && self.fits_after(&[chosen, &[machine.id]].concat(), seen, at_s)
        })
    }
}
