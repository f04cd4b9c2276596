//! Scenario options for a system's environment: routing, network and machines.

use ha_lab_sim::Micros;
use ha_lab_systems::ha::action::ZONES;
use ha_lab_systems::ha::config::{Dns, Proxy};
use ha_lab_systems::ha::manager::Jvm;
use ha_lab_systems::ha::options::{
    DAY, Field, HasOptions, MS, SECOND, Unit, is_off, length, ms, number, part, seconds,
};
use serde::{Deserialize, Serialize};

use super::action::Target;
use super::geography::Geography;
use super::supervisor::Supervisor;

/// How clients find the master.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum Router {
    /// Clients send their requests to a proxy, which finds the master with health checks.
    Proxy(Proxy),
    /// A virtual IP that the master holds and announces with gratuitous ARP.
    Vip,
    /// Clients look up the master in DNS, and cache the answer until its TTL expires.
    Dns(Dns),
    /// Clients have a list of all nodes and query them to find the master.
    Discovery,
}

/// Network settings.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct Network {
    /// One-way latency between two machines of the system.
    pub between_nodes: Latency,
    /// One-way latency between a client group and the system.
    pub to_clients: Latency,
    /// Packet loss, in parts per million. On a TCP connection, a lost packet is retransmitted, so the message is only delayed.
    pub loss_ppm: u32,
    /// The time after which an unresponsive connection is closed (TCP user timeout, RFC 5482).
    pub connection_timeout_us: Micros,
    /// Groups of machines that share a power supply and fail together on `zone_down`. List specific machines, not
    /// roles.
    pub zones: Vec<Vec<Target>>,
    /// The zones' names and regions, and the latencies between them. With `null`, a zone is only a group of machines
    /// that lose power together.
    pub geography: Option<Geography>,
}

/// A latency, drawn uniformly for each message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct Latency {
    /// The minimum latency.
    pub lo_us: Micros,
    /// The maximum latency.
    pub hi_us: Micros,
}

/// Machine settings.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct Machines {
    /// The time from power-on until the operating system is running.
    pub boot_us: Micros,
    /// The time the process takes to start once the operating system is running.
    pub start_us: Micros,
    /// How long one disk sync (fsync) takes.
    pub sync_us: Micros,
    /// Clocks with an offset or drift.
    pub clocks: Vec<ClockOf>,
    /// Machines that are down when the run starts.
    pub down: Vec<Target>,
    /// How long ZooKeeper's servers take for each step of a leader change.
    pub jvm: Jvm,
    /// Custom machine names. Other machines keep their default names, such as A.
    pub names: Vec<NameOf>,
    /// A supervisor, such as systemd, that restarts crashed processes. With `null`, a crashed process stays down until
    /// an action restarts it.
    pub supervisor: Option<Supervisor>,
    /// The machines that `halab import` added on an assumption, because none of the imported files mentions them. The
    /// page marks them, so that you can tell them from the machines in your files.
    pub assumed: Vec<Target>,
}

/// A custom name for one machine.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct NameOf {
    /// The machine to name. Must be a specific machine, not a role.
    pub on: Target,
    /// A unique name, such as `db-1`.
    pub name: String,
    /// Whether the name is for a data node that `add_node` adds during the run. Such a node doesn't have to exist at the start.
    #[serde(default, skip_serializing_if = "is_off")]
    pub added: bool,
}

/// Whether a name is non-empty and has no surrounding whitespace or invisible characters.
pub(crate) fn is_readable(name: &str) -> bool {
    // Invisible characters include zero-width spaces and bidirectional controls.
    let is_hidden = |ch: char| {
        ch.is_control()
            || matches!(ch, '\u{ad}' | '\u{200b}'..='\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2060}'..='\u{206f}' | '\u{feff}')
    };
    !name.is_empty() && name.trim() == name && !name.contains(is_hidden)
}

impl HasOptions for NameOf {
    const OPTIONS: &'static [Field] = &[length("name", 24)];
}

/// One machine's clock.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct ClockOf {
    /// The machine that has this clock. Must be a specific machine, not a role.
    pub on: Target,
    /// The time that the clock shows at the start of the run.
    #[serde(default)]
    pub offset_us: Micros,
    /// The clock's drift, in parts per billion. A positive value makes the clock run fast.
    #[serde(default)]
    pub rate_ppb: i64,
}

impl HasOptions for ClockOf {
    const OPTIONS: &'static [Field] =
        &[seconds("offset_us", 0, 365 * DAY), number("rate_ppb", -500_000_000, 500_000_000, Unit::Drift)];
}

impl Default for Router {
    fn default() -> Self {
        Self::Proxy(Proxy::default())
    }
}

impl HasOptions for Router {
    const OPTIONS: &'static [Field] = &[part::<Proxy>("proxy"), part::<Dns>("dns")];
}

impl Default for Network {
    fn default() -> Self {
        Self {
            between_nodes: Latency::default(),
            to_clients: Latency::default(),
            loss_ppm: 0,
            connection_timeout_us: 15_000_000,
            zones: Vec::new(),
            geography: None,
        }
    }
}

impl HasOptions for Network {
    const OPTIONS: &'static [Field] = &[
        part::<Latency>("between_nodes"),
        part::<Latency>("to_clients"),
        number("loss_ppm", 0, 1_000_000, Unit::Ppm),
        seconds("connection_timeout_us", MS, DAY),
        length("zones", ZONES),
        length("zones[]", 32),
        part::<Geography>("geography"),
    ];
}

impl Default for Latency {
    fn default() -> Self {
        Self { lo_us: 140_000, hi_us: 160_000 }
    }
}

impl HasOptions for Latency {
    const OPTIONS: &'static [Field] = &[ms("lo_us", 0, 60 * SECOND), ms("hi_us", 0, 60 * SECOND)];
}

impl Default for Machines {
    fn default() -> Self {
        Self {
            boot_us: 2_000_000,
            start_us: 1_000_000,
            sync_us: 5_000,
            clocks: Vec::new(),
            down: Vec::new(),
            jvm: Jvm::default(),
            names: Vec::new(),
            supervisor: None,
            assumed: Vec::new(),
        }
    }
}

impl HasOptions for Machines {
    const OPTIONS: &'static [Field] = &[
        ms("boot_us", 0, DAY),
        ms("start_us", 0, DAY),
        part::<Jvm>("jvm"),
        ms("sync_us", 0, 10 * SECOND),
        length("clocks", 32),
        part::<ClockOf>("clocks[]"),
        length("down", 32),
        length("assumed", 32),
        length("names", 32),
        part::<NameOf>("names[]"),
        part::<Supervisor>("supervisor"),
    ];
}

#[cfg(test)]
mod tests {
    use super::super::parse;

    #[test]
    fn machines_can_have_custom_names() {
        let named = |names: &str| format!(r#"{{"version": 1, "machines": {{"names": [{names}]}}}}"#);
        let entry = |index: u8, name: &str| format!(r#"{{"on": {{"node": {index}}}, "name": "{name}"}}"#);
        let scenario = parse(&named(&entry(0, "db-1"))).unwrap();
        assert_eq!(parse(&scenario.to_json()), Ok(scenario.clone()));
        let mut plain = scenario.clone();
        plain.machines.names.clear();
        assert_eq!(plain.config(1), scenario.config(1), "names don't affect the configuration");
        for (names, expected) in [
            (
                entry(0, "db-1") + "," + &entry(1, "DB-1"),
                "names[1].name: found \"DB-1\"; expected a name that no other",
            ),
            (entry(0, "b"), "names[0].name: found \"b\"; expected a name that no other machine has"),
            (entry(0, "db-1") + "," + &entry(0, "db-2"), "names[1].on: found "),
            (entry(0, " db"), "names[0].name: found \" db\"; expected a name such as db-1"),
            (entry(0, "a\\u202eb"), "names[0].name: found "),
            (entry(0, ""), "names[0].name: found \"\"; expected a name such as db-1"),
            (entry(0, "twenty-five-letters-it-is"), "expected at most 24 characters"),
            (entry(9, "db-1"), "names[0].on: found "),
            (r#"{"on": "master", "name": "db-1"}"#.to_owned(), "names[0].on: found "),
        ] {
            let message = parse(&named(&names)).unwrap_err().to_string();
            assert!(message.lines().count() == 1 && message.contains(expected), "{names}: {message}");
        }
    }
}
