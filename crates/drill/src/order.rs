//! The operator's orders: what they are called, how long they take, and the engine's actions that carry them out.

use std::fmt;

use ha_lab_engine::scenario::{Action, Run, Scenario, Target, read_event};
use ha_lab_systems::ha::kubernetes::inspect::cluster;
use serde::{Deserialize, Serialize};

use crate::file::Error;
use crate::monitoring::{Group, Monitoring};

/// How many app servers [`Verb::AddServers`] adds.
const ADDED_SERVERS: u8 = 3;
/// What precedes the name of a teacher's own action in a hand-in.
const OWN: &str = "own:";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verb {
    Restart,
    Drain,
    Undrain,
    RollBack,
    Switchover,
    Promote,
    Fence,
    FreeDisk,
    MoveTraffic,
    MoveTrafficBack,
    AddServers,
    ShedLoad,
    StopShedding,
    StopRetries,
    AllowRetries,
    LimitDependency,
    UnlimitDependency,
    Coalesce,
    StopCoalescing,
    DeletePod,
    UndoRollout,
    /// A teacher's own action.
    Own,
}

/// Each verb with its name in files, and the seconds that it takes.
const VERBS: [(Verb, &str, u32); 22] = [
    (Verb::Restart, "restart", 8),
    (Verb::Drain, "drain", 3),
    (Verb::Undrain, "undrain", 3),
    (Verb::RollBack, "roll_back", 12),
    (Verb::Switchover, "switchover", 5),
    (Verb::Promote, "promote", 5),
    (Verb::Fence, "fence", 3),
    (Verb::FreeDisk, "free_disk", 15),
    (Verb::MoveTraffic, "move_traffic", 5),
    (Verb::MoveTrafficBack, "move_traffic_back", 5),
    (Verb::AddServers, "add_servers", 20),
    (Verb::ShedLoad, "shed_load", 8),
    (Verb::StopShedding, "stop_shedding", 8),
    (Verb::StopRetries, "stop_retries", 8),
    (Verb::AllowRetries, "allow_retries", 8),
    (Verb::LimitDependency, "limit_dependency", 8),
    (Verb::UnlimitDependency, "unlimit_dependency", 8),
    (Verb::Coalesce, "coalesce", 8),
    (Verb::StopCoalescing, "stop_coalescing", 8),
    (Verb::DeletePod, "delete_pod", 3),
    (Verb::UndoRollout, "undo_rollout", 5),
    (Verb::Own, OWN, 1),
];

impl Verb {
    /// The protective settings, each with the verb that takes it back.
    pub(crate) const SETTINGS: [(Self, Self); 4] = [
        (Self::ShedLoad, Self::StopShedding),
        (Self::StopRetries, Self::AllowRetries),
        (Self::LimitDependency, Self::UnlimitDependency),
        (Self::Coalesce, Self::StopCoalescing),
    ];

    /// Returns the built-in verb with this name.
    pub(crate) fn named(name: &str) -> Option<Self> {
        VERBS.iter().find(|(verb, known, _)| *known == name && *verb != Self::Own).map(|(verb, ..)| *verb)
    }

    pub fn name(self) -> &'static str {
        VERBS[self as usize].1
    }

    pub fn takes_s(self) -> u32 {
        VERBS[self as usize].2
    }

    /// Returns the verbs that apply to such a machine.
    pub(crate) fn of(group: Group) -> &'static [Self] {
        match group {
            Group::App => &[Self::Drain, Self::Undrain, Self::Restart, Self::RollBack],
            Group::Database => &[Self::Restart, Self::Switchover, Self::Promote, Self::Fence, Self::FreeDisk],
            Group::Balancer => &[Self::Restart, Self::Fence],
            Group::Pod => &[Self::DeletePod],
            Group::Node => &[Self::Drain, Self::Undrain, Self::Restart, Self::Fence],
            Group::Clients | Group::Ingress => &[],
            _ => &[Self::Restart],
        }
    }
}

/// An order, written as `drain app-2`, `move_traffic west` or `shed_load`.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(into = "String", try_from = "String")]
pub struct Order {
    pub verb: Verb,
    /// The machine or zone, or nothing for an order to the whole service.
    pub on: String,
    /// With [`Verb::Own`], the name of the action.
    pub own: String,
}

impl Order {
    pub fn new(verb: Verb, on: &str) -> Self {
        Self { verb, on: on.to_owned(), own: String::new() }
    }

    /// Returns the order for a teacher's own action.
    pub fn own(name: &str, on: &str) -> Self {
        Self { own: name.to_owned(), ..Self::new(Verb::Own, on) }
    }

    pub fn read(text: &str, line: usize) -> Result<Self, Error> {
        let (name, on) = text.split_once(' ').unwrap_or((text, ""));
        if let Some(own) = name.strip_prefix(OWN) {
            return Ok(Self::own(own, on.trim()));
        }
        let verb = Verb::named(name).ok_or_else(|| {
            let names = VERBS.map(|(_, name, _)| name)[..Verb::Own as usize].join(", ");
            error!(
                line,
                "There is no action “{name}”. The actions are: {names}.", "没有“{name}”这个操作。可用的操作：{names}。"
            )
        })?;
        Ok(Self::new(verb, on.trim()))
    }

    /// Whether the system has what the order is for.
    pub(crate) fn is_possible(&self, monitoring: &Monitoring) -> bool {
        let has = |group| monitoring.group(group).next().is_some();
        match self.verb {
            Verb::Own => monitoring.own_button(self).is_some_and(|button| {
                let is_for = |group| monitoring.machine(&self.on).is_some_and(|machine| machine.group == group);
                Verb::named(&button.name).is_none() && button.group.map_or(self.on.is_empty(), is_for)
            }),
            Verb::UndoRollout => self.on.is_empty() && has(Group::Pod),
            Verb::MoveTraffic => has(Group::Ingress) && monitoring.zones.contains(&self.on),
            Verb::MoveTrafficBack => self.on.is_empty() && has(Group::Ingress) && !monitoring.zones.is_empty(),
            Verb::LimitDependency | Verb::UnlimitDependency => self.on.is_empty() && has(Group::Dependency),
            Verb::Coalesce | Verb::StopCoalescing => self.on.is_empty() && has(Group::Cache),
            Verb::AddServers | Verb::ShedLoad | Verb::StopShedding | Verb::StopRetries | Verb::AllowRetries => {
                self.on.is_empty()
            }
            verb => monitoring.machine(&self.on).is_some_and(|machine| Verb::of(machine.group).contains(&verb)),
        }
    }

    /// Returns the actions that are due `left_s` seconds before the order is complete.
    pub(crate) fn actions(&self, left_s: u32, run: &Run, scenario: &Scenario, monitoring: &Monitoring) -> Vec<Action> {
        let set = |setting: &str| read_event(&format!("set {setting}"), scenario).unwrap_or_default();
        let on = monitoring.machine(&self.on).map(|machine| Target::of(run.layout(), machine.id));
        let zone = monitoring.zones.iter().position(|zone| *zone == self.on).map(|zone| zone as u8);
        vec![match (self.verb, left_s, on) {
            (Verb::RollBack, 5, Some(on)) => Action::Recover { on },
            (Verb::Restart | Verb::RollBack, 4, Some(on)) => Action::ProcessCrash { on },
            (Verb::Restart | Verb::RollBack, 2, Some(on)) => Action::Restart { on },
            (_, 1.., _) => return Vec::new(),
            (Verb::Drain, _, Some(on)) => Action::Drain { on },
            (Verb::Undrain, _, Some(on)) => Action::Ready { on },
            (Verb::Switchover, _, to) => Action::Switchover { to },
            (Verb::Promote, _, Some(on)) => Action::Promote { on },
            (Verb::Fence, _, Some(on)) => Action::PowerLoss { on },
            (Verb::FreeDisk, _, Some(on)) => Action::DiskFull { on, full: false },
            (Verb::MoveTraffic | Verb::MoveTrafficBack, ..) => Action::MoveTraffic { zone },
            (Verb::DeletePod, _, Some(on)) => Action::DeletePod { on },
            (Verb::UndoRollout, ..) => Action::RollBack,
            (Verb::AddServers, ..) => {
                let servers = cluster(run.world()).map_or(run.layout().service.apps.len() as u8, |it| it.replicas);
                Action::Scale { apps: servers + ADDED_SERVERS }
            }
            (Verb::ShedLoad, ..) => return set("app.shed_after=200ms"),
            (Verb::StopShedding, ..) => return set("app.shed_after=off"),
            (Verb::StopRetries, ..) => return set("clients.attempts=1"),
            (Verb::AllowRetries, ..) => return set(&format!("clients.attempts={}", scenario.clients.attempts)),
            (Verb::LimitDependency, ..) => return set("dependency.bulkhead=1"),
            (Verb::UnlimitDependency, ..) => return set("dependency.bulkhead=off"),
            (Verb::Coalesce, ..) => return set("cache.coalesce=true"),
            (Verb::StopCoalescing, ..) => return set("cache.coalesce=false"),
            _ => return Vec::new(),
        }]
    }
}

impl fmt::Debug for Order {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut fields = f.debug_struct("Order");
        fields.field("verb", &self.verb).field("on", &self.on);
        if self.verb == Verb::Own {
            fields.field("own", &self.own);
        }
        fields.finish()
    }
}

impl fmt::Display for Order {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(format!("{}{} {}", self.verb.name(), self.own, self.on).trim_end())
    }
}

impl From<Order> for String {
    fn from(order: Order) -> Self {
        order.to_string()
    }
}

impl TryFrom<String> for Order {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        Self::read(&text, 0).map_err(|error| error.message.en)
    }
}
