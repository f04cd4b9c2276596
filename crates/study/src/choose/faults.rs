//! The faults that are injected into every design.

use ha_lab_engine::scenario::{Action, Scheduled, Target};
use ha_lab_sim::Micros;

use super::{Design, Requirements};

/// A fault that is injected into a design.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum InjectedFault {
    /// The master is cut off from its standbys and crashes a second later, so the standbys lag behind.
    Crash,
    /// The zone of the master loses power.
    Zone,
    /// The network splits for a minute, with the master and a third of the clients on one side.
    Split,
    /// A standby crashes, later the master does, and then only the standby returns.
    StandbyThenMaster,
    /// One standby lags by a second when the master and another standby crash together. Only the standby returns.
    MasterAndStandby,
}

/// When the first fault is injected.
const AT_US: Micros = 15_000_000;
/// How far a standby lags behind when the master crashes.
const LAG_US: Micros = 1_000_000;
/// How long a partition lasts.
const PARTITION_US: Micros = 60_000_000;
/// When the master crashes in a double fault. By then every timeout of every design has expired.
const SECOND_CRASH_US: Micros = 60_000_000;
/// When the standby of a double fault returns.
const RETURN_US: Micros = 65_000_000;
/// How long after the last fault a run is judged at the earliest, because clients that hang notice an outage late.
const SETTLE_US: Micros = 25_000_000;

impl InjectedFault {
    /// All faults, with their names on the command line.
    pub const ALL: [(&'static str, Self); 5] = [
        ("crash", Self::Crash),
        ("zone", Self::Zone),
        ("partition", Self::Split),
        ("standby-then-master", Self::StandbyThenMaster),
        ("master-and-standby", Self::MasterAndStandby),
    ];

    /// The name on the command line and in JSON.
    pub fn name(self) -> &'static str {
        Self::ALL.iter().find(|(_, fault)| *fault == self).map_or("", |(name, _)| name)
    }

    /// Whether two machines fail.
    pub(super) fn is_double(self) -> bool {
        matches!(self, Self::StandbyThenMaster | Self::MasterAndStandby)
    }

    /// Whether the design has the zones or the nodes for this fault.
    pub fn applies_to(self, design: &Design, requirements: &Requirements) -> bool {
        match self {
            Self::Crash => true,
            Self::Zone => requirements.zones > 1,
            Self::Split | Self::StandbyThenMaster => design.nodes > 1,
            Self::MasterAndStandby => design.nodes > 2,
        }
    }

    /// The earliest time at which a run with this fault can be judged.
    pub(super) fn settled_us(self) -> Micros {
        let last_us = match self {
            Self::Crash | Self::Zone => AT_US,
            Self::Split => AT_US + PARTITION_US,
            Self::StandbyThenMaster | Self::MasterAndStandby => RETURN_US,
        };
        last_us + SETTLE_US
    }

    /// The actions that inject the fault into a design with this many nodes.
    pub(super) fn schedule(self, nodes: u8) -> Vec<Scheduled> {
        let (master, standby) = (Target::Node(0), Target::Node(1));
        let crash = |at_us, on| Scheduled::at(at_us, Action::MachineCrash { on });
        let lag = |to| Scheduled::at(AT_US - LAG_US, Action::Cut { from: master, to, both_ways: true });
        let heal = Scheduled::at(AT_US + 1, Action::Heal);
        let restart = |on| Scheduled::at(RETURN_US, Action::Restart { on });
        match self {
            Self::Crash => (1..nodes).map(Target::Node).map(lag).chain([crash(AT_US, master), heal]).collect(),
            Self::Zone => vec![Scheduled::at(AT_US, Action::ZoneDown { zone: 0 })],
            Self::Split => {
                let groups =
                    vec![vec![Target::ClientGroup(1), Target::ClientGroup(2)], vec![master, Target::ClientGroup(0)]];
                vec![
                    Scheduled::at(AT_US, Action::Partition { groups }),
                    Scheduled::at(AT_US + PARTITION_US, Action::Heal),
                ]
            }
            Self::StandbyThenMaster => vec![crash(AT_US, standby), crash(SECOND_CRASH_US, master), restart(standby)],
            Self::MasterAndStandby => {
                let other = Target::Node(nodes - 1);
                vec![lag(standby), crash(AT_US, master), crash(AT_US, other), heal, restart(other)]
            }
        }
    }
}
