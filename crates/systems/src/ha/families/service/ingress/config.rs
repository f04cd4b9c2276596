//! Options of the ingress, shared by the scenario format and the running processes.

use ha_lab_sim::Micros;
use serde::{Deserialize, Serialize};

use crate::ha::limits;
use crate::ha::options::{DAY, Field, HOUR, HasOptions, MS, SECOND, count, flag, length, ms, part, seconds};
use crate::ha::pool::{BalancerConfig, Check};

const ADVERT: Field = ms("advert_us", 10 * MS, 255 * SECOND);
const PREEMPT_DELAY: Field = seconds("preempt_delay_us", 0, 1_000 * SECOND);

/// How clients reach the first tier: the load balancers if there are any, and otherwise the app servers or the proxies.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum Ingress {
    /// A virtual IP, which keepalived moves with VRRP.
    Keepalived(Vrrp),
    /// A DNS name. Clients cache the answer until its TTL expires.
    Dns(TrafficManager),
    /// A global load balancer, through which every request passes.
    GlobalBalancer(TrafficManager),
}

impl HasOptions for Ingress {
    const OPTIONS: &'static [Field] =
        &[part::<Vrrp>("keepalived"), part::<TrafficManager>("dns"), part::<TrafficManager>("global_balancer")];
}

impl Ingress {
    /// Returns the options of DNS or the global balancer.
    pub fn traffic_manager(&self) -> Option<TrafficManager> {
        match self {
            Self::Keepalived(_) => None,
            Self::Dns(manager) | Self::GlobalBalancer(manager) => Some(*manager),
        }
    }

    /// Returns keepalived's options.
    pub fn vrrp(&self) -> Option<&Vrrp> {
        if let Self::Keepalived(vrrp) = self { Some(vrrp) } else { None }
    }

    pub(in crate::ha) fn has_machine(&self) -> bool {
        self.traffic_manager().is_some()
    }
}

/// keepalived's VRRP instance.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct Vrrp {
    /// The interval between the master's advertisements (`advert_int`).
    pub advert_us: Micros,
    /// How many advertisements a backup must miss before it takes over (`down_timer_adverts`). It also waits for VRRP's
    /// skew time, which is shorter for a higher priority.
    pub down_adverts: u8,
    /// The VRRP `priority` of each machine, in the order of the machines. By default, the first has 100, the second 95,
    /// the third 90, and so on.
    pub priorities: Vec<u8>,
    /// Whether a backup takes the virtual IP from a master of lower priority; `false` is `nopreempt`.
    pub preempt: bool,
    /// How long a backup accepts a master of lower priority (`preempt_delay`). After that, it ignores that master's
    /// advertisements, and so takes over.
    pub preempt_delay_us: Micros,
    /// The script with which keepalived checks the program on its machine, such as nginx. With `null`, there is no
    /// script, so the virtual IP doesn't move when only that program dies.
    pub track_script: Option<TrackScript>,
    /// Whether a master that hears a master of higher priority sends one last advertisement before it steps down
    /// (`vrrp_higher_prio_send_advert`). This makes the other master announce the virtual IP again.
    pub higher_prio_send_advert: bool,
    /// The interval at which the master repeats its gratuitous ARP (`garp_master_refresh`). With `null`, it sends
    /// gratuitous ARP only when it takes over.
    pub garp_refresh_us: Option<Micros>,
    /// How long an ARP entry for the virtual IP stays valid in the clients' network once it has been confirmed (Linux:
    /// `base_reachable_time`). The actual time is random, between 0.5 and 1.5 times this value.
    pub arp_timeout_us: Micros,
    /// Whether keepalived uses VRRP version 3 instead of version 2. If `advert_us` is below one second, it always uses version 3.
    pub version_3: bool,
    /// Separate settings for each machine, in the order of the machines. A machine that isn't listed uses the shared
    /// settings, and has `password` 0.
    pub instances: Vec<VrrpInstance>,
    /// Whether keepalived runs directly on the workers of a `pool`, which then has no load balancers. Other kinds of
    /// system ignore this field.
    pub on_servers: bool,
}

/// The VRRP settings of one machine. They override the shared settings of the same names.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct VrrpInstance {
    /// The interval between this machine's advertisements. In VRRP version 2, a machine drops advertisements whose
    /// interval differs from its own.
    pub advert_us: Micros,
    /// Whether the machine takes the virtual IP from a master of lower priority.
    pub preempt: bool,
    /// How long the machine waits before it takes the virtual IP from a master of lower priority.
    pub preempt_delay_us: Micros,
    /// Whether the machine runs the script in `track_script`.
    pub tracks_script: bool,
    /// A number that represents the machine's `auth_pass`. In VRRP version 2, a machine drops advertisements whose
    /// password differs from its own.
    pub password: u8,
}

/// The setting by which two machines differ, so that they drop each other's advertisements.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum VrrpMismatch {
    /// `auth_pass`.
    Password,
    /// `advert_int`.
    Interval,
}

impl Default for VrrpInstance {
    fn default() -> Self {
        Vrrp::default().instance(0)
    }
}

impl HasOptions for VrrpInstance {
    const OPTIONS: &'static [Field] =
        &[ADVERT, flag("preempt"), PREEMPT_DELAY, flag("tracks_script"), count("password", 0, 255)];
}

impl Default for Vrrp {
    fn default() -> Self {
        Self {
            advert_us: 1_000_000,
            down_adverts: 3,
            priorities: Vec::new(),
            preempt: true,
            preempt_delay_us: 0,
            track_script: Some(TrackScript::default()),
            higher_prio_send_advert: false,
            garp_refresh_us: None,
            arp_timeout_us: 30_000_000,
            version_3: false,
            instances: Vec::new(),
            on_servers: false,
        }
    }
}

impl HasOptions for Vrrp {
    const OPTIONS: &'static [Field] = &[
        ADVERT,
        count("down_adverts", 1, 100),
        length("priorities", limits::APPS),
        count("priorities[]", 1, 254),
        flag("preempt"),
        PREEMPT_DELAY,
        part::<TrackScript>("track_script"),
        flag("higher_prio_send_advert"),
        seconds("garp_refresh_us", SECOND, DAY).or_none(5_000_000),
        seconds("arp_timeout_us", MS, HOUR),
        flag("version_3"),
        length("instances", limits::APPS),
        part::<VrrpInstance>("instances[]"),
        flag("on_servers"),
    ];
}

impl Vrrp {
    /// Returns the settings of the machine at this position.
    pub fn instance(&self, position: usize) -> VrrpInstance {
        let Self { advert_us, preempt, preempt_delay_us, .. } = *self;
        let shared = VrrpInstance { advert_us, preempt, preempt_delay_us, tracks_script: true, password: 0 };
        self.instances.get(position).copied().unwrap_or(shared)
    }

    /// Returns why the machines at two positions drop each other's advertisements, if they do (`vrrp_check_packet`).
    pub fn mismatch(&self, first: usize, second: usize) -> Option<VrrpMismatch> {
        let [first, second] = [first, second].map(|position| self.instance(position));
        if self.is_version_3() {
            None
        } else if first.password != second.password {
            Some(VrrpMismatch::Password)
        } else {
            (first.advert_us != second.advert_us).then_some(VrrpMismatch::Interval)
        }
    }

    /// Returns the skew time of a backup with this priority, whose master advertises at this interval.
    pub fn skew_us(&self, priority: u8, advert_us: Micros) -> Micros {
        (256 - u64::from(priority)) * if self.is_version_3() { advert_us } else { SECOND.unsigned_abs() } / 256
    }

    fn is_version_3(&self) -> bool {
        self.version_3 || self.advert_us < SECOND.unsigned_abs()
    }

    /// Returns the configured priority of the machine at this position.
    pub fn priority(&self, position: usize) -> u8 {
        self.priorities.get(position).copied().unwrap_or(100 - 5 * position as u8)
    }

    /// Returns the position of the machine that is master when the run starts, among `count` machines.
    pub fn first_master(&self, count: usize) -> usize {
        (0..count).max_by_key(|position| self.priority(*position)).unwrap_or(0)
    }
}

/// A script (`vrrp_script`) that checks the program on keepalived's machine, such as nginx. It fails while that program is down.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct TrackScript {
    /// The interval between two runs of the script.
    pub interval_us: Micros,
    /// Consecutive failures before the script counts as failed.
    pub fall: u8,
    /// Consecutive successes before a failed script counts as successful again.
    pub rise: u8,
    /// How the script changes the machine's priority. A positive weight is added while the script succeeds, and a
    /// negative one while it fails. With 0, a failed script puts the machine into the FAULT state, in which it gives up
    /// the virtual IP.
    pub weight: i16,
}

/// keepalived's defaults.
impl Default for TrackScript {
    fn default() -> Self {
        Self { interval_us: 1_000_000, fall: 1, rise: 1, weight: 0 }
    }
}

impl HasOptions for TrackScript {
    const OPTIONS: &'static [Field] =
        &[seconds("interval_us", MS, HOUR), count("fall", 1, 100), count("rise", 1, 100), count("weight", -253, 253)];
}

/// Options of the DNS service or global load balancer that directs clients to healthy machines.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct TrafficManager {
    /// Which of the healthy machines gets a client's requests.
    pub steering: Steering,
    /// Health checks, which move traffic away from failed machines automatically. With `null`, only an operator can move traffic.
    pub check: Option<Check>,
    /// The time to live of a DNS answer. A global balancer doesn't use it.
    pub ttl_us: Micros,
}

impl Default for TrafficManager {
    fn default() -> Self {
        Self { steering: Steering::Nearest, check: Some(Check::default()), ttl_us: 10_000_000 }
    }
}

impl HasOptions for TrafficManager {
    const OPTIONS: &'static [Field] = &[part::<Check>("check"), seconds("ttl_us", MS, DAY)];
}

impl TrafficManager {
    /// Returns the options of the balancer that does the work. It leaves retries to the clients, and uses all
    /// machines when none is healthy, like Route 53.
    pub(in crate::ha) fn balancer(&self, timeout_us: Micros) -> BalancerConfig {
        BalancerConfig { check: self.check, retries: None, timeout_us, panic_permille: 1, ..BalancerConfig::default() }
    }
}

/// Which of the healthy machines gets a client's requests. If several qualify, they take turns.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Steering {
    /// Requests go to the healthy machines with the lowest latency from the client (active-active).
    Nearest,
    /// Requests go to the first region that has healthy machines (active-standby). If there is only one region, they go
    /// to the first zone that has healthy machines. Without zones, they go to the first healthy machine.
    Failover,
}
