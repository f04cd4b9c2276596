//! Puts machines on shared hosts. A host is a zone without latency, so that the review fails it as a whole.

use ha_lab_engine::scenario::{self, Action, Scenario, Target};
use serde_json::json;

use crate::{Import, ImportError, Note, Problem, ScopeNote};

/// Returns the servers, with the names that an operator can give for them.
fn servers(scenario: &Scenario) -> Vec<(Target, String)> {
    let layout = scenario.layout();
    let named = |on: Target| {
        let own = scenario.machines.names.iter().find(|named| named.on == on).map(|named| named.name.clone());
        let default = match on {
            Target::Member(index) => Some(format!("etcd{}", index + 1)),
            Target::Sentinel(index) => Some(format!("sentinel{}", index + 1)),
            _ => None,
        };
        Some((on, own.or(default)?))
    };
    // The clients get a name only if a server has taken theirs.
    let parts = layout.parts().into_iter().filter(|(_, part)| !matches!(part, ha_lab_systems::ha::Part::Client(_)));
    parts.filter_map(|(machine, _)| named(Target::of(&layout, machine))).collect()
}

/// Returns each load balancer with its own backends.
fn balancer_hosts(scenario: &Scenario) -> Vec<Vec<Target>> {
    let layout = scenario.layout();
    let balancers = layout.entry_points();
    let backends = if layout.service.apps.is_empty() { &layout.data } else { &layout.service.apps };
    let host = |(index, balancer)| {
        let own = backends.iter().skip(index).step_by(balancers.len());
        std::iter::once(balancer).chain(own).map(|machine| Target::of(&layout, *machine)).collect()
    };
    balancers.iter().enumerate().map(host).collect()
}

/// Places the machines that the user has named, and the load balancers if they have backends of their own.
pub(super) fn place(
    scenario: Scenario,
    named: &[Vec<String>],
    has_own_backends: bool,
) -> Result<Scenario, ImportError> {
    let mut hosts = if has_own_backends { balancer_hosts(&scenario) } else { Vec::new() };
    let servers = servers(&scenario);
    for names in named {
        let find = |name: &String| {
            let unknown =
                || Problem::NoSuchMachine(name.clone(), servers.iter().map(|(_, name)| name.clone()).collect());
            servers.iter().find(|(_, own)| own == name).map(|(on, _)| *on).ok_or_else(unknown)
        };
        let own: Vec<Target> = names.iter().map(find).collect::<Result<_, _>>()?;
        // Two lists with a machine in common are one host.
        let mut host: Vec<Target> =
            hosts.extract_if(.., |host| host.iter().any(|on| own.contains(on))).flatten().collect();
        for on in own {
            host.extend((!host.contains(&on)).then_some(on));
        }
        hosts.push(host);
    }
    if hosts.is_empty() {
        return Ok(scenario);
    }
    let zones: Vec<String> = (1..=hosts.len()).map(|number| format!("shared-host-{number}")).collect();
    let text = format!("{}zones: {}\nlatency: {{between_zones: 0ms}}\n", scenario::to_yaml(&scenario), json!(zones));
    let mut scenario = scenario::read(&text).map_err(Problem::Scenario)?;
    scenario.network.zones = hosts;
    Ok(scenario)
}

impl Import {
    /// Whether each load balancer has its backends on its own host.
    pub(crate) fn has_own_backends(&self) -> bool {
        self.notes.iter().any(|note| matches!(note, Note::Scope(ScopeNote::OwnBackends(_))))
    }

    /// Returns the crash of a backend on its load balancer's host as that of a process, whose port then refuses connections.
    pub(crate) fn on_its_host(&self, fault: &Action) -> Action {
        match *fault {
            Action::MachineCrash { on } if self.is_local_backend(on) => Action::ProcessCrash { on },
            _ => fault.clone(),
        }
    }

    fn is_local_backend(&self, machine: Target) -> bool {
        let index = match machine {
            Target::App(index) => index,
            Target::Node(index) if self.scenario.layout().is_pool() => index,
            _ => return false,
        };
        let balancer = self.parts.iter().find(|part| part.product.is_load_balancer() && part.serves.is_none());
        let host = balancer.and_then(|part| part.others.hosts.get(usize::from(index)));
        self.has_own_backends() || host.is_some_and(|host| crate::names::is_local(host))
    }

    /// Returns the names of the machines that [`Options::same_host`](crate::Options::same_host) can list.
    pub fn machine_names(&self) -> Vec<String> {
        servers(&self.scenario).into_iter().map(|(_, name)| name).collect()
    }
}
