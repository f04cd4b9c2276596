//! Events that name a daemon or a signal: `kill postgres on A`, `stop keepalived on lb-1`, `kill -9 master`.
//!
//! Invariant: a daemon that the machine doesn't run on its own is refused, rather than read as the whole machine.
//! Stored files use `nginx` and `haproxy` for any machine's daemon, so those two get at most a warning.

use ha_lab_systems::ha::Layout;
use ha_lab_systems::ha::ingress::Ingress;
use ha_lab_systems::ha::shape::Decider;

use super::super::machines::ensemble_words;
use super::super::mistake::{MistakeKind, Unsupported};
use super::super::warning::WarningKind;
use super::Line;
use crate::scenario::products::product;
use crate::scenario::{Decision, Scenario, Setup, Target};

/// The words for whatever daemon a machine runs, besides keepalived.
const ANY_DAEMON: [&str; 3] = ["process", "service", "进程"];
/// The daemons that are read like [`ANY_DAEMON`].
const BALANCERS: [&str; 2] = ["nginx", "haproxy"];
/// The words for the daemon on a data node, and the products that have it. Without a product, all of them work.
const DATABASES: [(&[&str], &[&str]); 5] = [
    (&["postgres", "postgresql", "pg"], &["patroni"]),
    (&["mysql", "mysqld", "mariadb"], &["mha", "orchestrator", "mysql-group-replication"]),
    (&["redis", "redis-server"], &["redis-sentinel"]),
    (&["mongod", "mongodb", "mongo"], &["mongodb"]),
    (&["kafka"], &["kafka"]),
];
const ANY_DATABASE: [&str; 3] = ["database", "db", "数据库"];
/// The signals that `kill` takes, by number on Linux and by name, and their actions.
const SIGNALS: [(&str, &str, &str); 4] =
    [("9", "kill", "process_crash"), ("15", "term", "stop"), ("19", "stop", "freeze"), ("18", "cont", "thaw")];

/// What the machines of one scenario run.
pub(in super::super) struct Daemons {
    product: Option<&'static str>,
    /// The machines that run keepalived as a service's ingress, and the role of their master.
    keepalived: Vec<Target>,
    has_agent: bool,
    ensemble: Vec<&'static str>,
    members_hold_data: bool,
    /// Whether the nodes may be web servers: those of a pool, or of keepalived alone.
    has_web_nodes: bool,
    /// Whether keepalived runs on the data nodes, and tracks their database.
    tracks_database: bool,
}

impl Daemons {
    pub(in super::super) fn of(scenario: &Scenario, layout: &Layout) -> Self {
        let has_keepalived = scenario.ingress.as_ref().and_then(Ingress::vrrp).is_some();
        let keepalived =
            layout.entry_points().iter().filter(|_| has_keepalived).map(|machine| Target::of(layout, *machine));
        Self {
            product: scenario.product.as_deref().and_then(product).map(|product| product.name.as_str()),
            keepalived: keepalived.chain(has_keepalived.then_some(Target::VipHolder)).collect(),
            has_agent: matches!(&scenario.system, Setup::MasterStandby(options)
                if matches!(&options.decision, Decision::Manager(manager) if manager.agent.is_some())),
            ensemble: ensemble_words(scenario),
            members_hold_data: scenario.shape().decider == Decider::Members,
            has_web_nodes: layout.is_pool() || scenario.product.as_deref() == Some("keepalived"),
            tracks_database: has_keepalived && layout.is_data_an_entry && !layout.is_pool(),
        }
    }

    pub(in super::super) fn has_keepalived(&self) -> bool {
        !self.keepalived.is_empty()
    }

    /// Whether a target is a data node, by name or by role.
    pub(in crate::scenario::yaml) fn is_data(&self, target: Target) -> bool {
        matches!(target, Target::Node(_) | Target::Master | Target::Standby | Target::OldMaster)
            || target == Target::Leader && self.members_hold_data
    }

    /// Whether a machine's main daemon is certainly not nginx or HAProxy.
    fn runs_no_balancer(&self, target: Target) -> bool {
        self.is_data(target) && !self.has_web_nodes
            || matches!(target, Target::Member(_) | Target::Leader | Target::Sentinel(_) | Target::Cache(_))
    }

    fn runs(&self, daemon: &str, target: Target) -> bool {
        let is_data = self.is_data(target);
        let is_member = matches!(target, Target::Member(_) | Target::Leader) || is_data && self.members_hold_data;
        let is_database = |(words, products): &(&[&str], &[&str])| {
            (words.contains(&daemon) || ANY_DATABASE.contains(&daemon))
                && self.product.is_none_or(|product| products.contains(&product))
        };
        match daemon {
            "keepalived" => self.keepalived.contains(&target) || is_data && self.product == Some("keepalived"),
            "kubelet" => matches!(target, Target::KubernetesNode(_)),
            "patroni" => is_data && self.has_agent,
            "sentinel" | "redis-sentinel" => matches!(target, Target::Sentinel(_)),
            "redis" | "redis-server" | "memcached" if matches!(target, Target::Cache(_)) => true,
            "kafka" if is_member => self.product == Some("kafka"),
            _ if self.ensemble.contains(&daemon) => is_member,
            _ => is_data && DATABASES.iter().any(is_database),
        }
    }
}

impl Line<'_> {
    /// Removes `-9` from `kill -9 A`, and chooses the signal's action.
    pub(super) fn take_signal(&mut self) {
        let Some(word) = self.words.first().filter(|word| self.verb.0 == "kill" && !word.is_quoted) else { return };
        let typed = word.text.to_lowercase();
        let Some(signal) = typed.strip_prefix('-').map(|name| name.strip_prefix("sig").unwrap_or(name)) else { return };
        if let Some((.., action)) = SIGNALS.iter().find(|(number, name, _)| [number, name].contains(&&signal))
            && self.words.len() > 1
            && self.directory.find(&word.text).is_none()
        {
            self.verb.1 = action;
            self.words.remove(0);
        }
    }

    /// Removes `nginx on` from `kill nginx on lb-1`, and limits the action to that daemon.
    pub(super) fn take_daemon(&mut self) -> Result<(), MistakeKind> {
        let daemons = &self.directory.daemons;
        let daemon = match &self.words[..] {
            [daemon, on, ..] if on.is("on") && !daemon.is_quoted => daemon.text.to_lowercase(),
            _ => return Ok(()),
        };
        let is_balancer = BALANCERS.contains(&&*daemon);
        // keepalived can run beside any database.
        let is_tracked = (daemons.tracks_database || daemons.product == Some("keepalived"))
            && DATABASES.iter().flat_map(|(words, _)| *words).chain(&ANY_DATABASE).any(|word| *word == daemon);
        let is_any = is_balancer || is_tracked || ANY_DAEMON.contains(&&*daemon);
        if !is_any && self.directory.find("on").is_some() {
            return Ok(());
        }
        self.words.drain(..2);
        if is_balancer
            && let Some(other) =
                self.peek_names().unwrap_or_default().concat().iter().find(|it| daemons.runs_no_balancer(**it))
        {
            self.directory
                .warn(WarningKind::MainDaemon { daemon: daemon.clone(), machine: self.directory.name(*other) });
        }
        let mut is_under_agent = false;
        if !is_any {
            let machines = self.peek_names()?.concat();
            if let Some(machine) = machines.iter().find(|machine| !daemons.runs(&daemon, **machine)) {
                let (daemon, machine) = (ha_lab_typed::json::shorten(&daemon), self.directory.name(*machine));
                return Err(Unsupported::Daemon { daemon, machine }.into());
            }
            is_under_agent = daemons.has_agent && machines.iter().any(|machine| daemons.is_data(*machine));
        }
        let action = self.verb.1;
        self.verb.1 = match action {
            "machine_crash" | "process_crash" if is_any => "service_crash",
            "machine_crash" | "process_crash" if daemon == "patroni" => return Err(Unsupported::AgentCrash.into()),
            "machine_crash" | "process_crash" if is_under_agent => "database_crash",
            "machine_crash" | "process_crash" => "process_crash",
            // A graceful stop would end keepalived too.
            "stop" if is_any && self.peek_names()?.concat().iter().any(|it| daemons.keepalived.contains(it)) => {
                "service_crash"
            }
            "stop" if daemon == "kubelet" => "process_crash",
            "stop" if is_under_agent && daemon != "patroni" => return Err(Unsupported::StopUnderAgent.into()),
            "restart" if is_under_agent && daemon != "patroni" && self.verb.0 == "restart" => "database_restart",
            "stop" | "restart" => action,
            _ => return Err(self.usage()),
        };
        Ok(())
    }
}
