//! HAProxy's health checks (`tcpcheck.c`) and retries (`backend.c`), as a load balancer and as a database's proxy.
//!
//! A check first connects. The operating system accepts that even for a frozen process, which therefore passes a plain TCP
//! check. `timeout check` starts only then, so it doesn't apply to a dead machine.

use ha_lab_sim::{MachineId, Micros, Rng};

use crate::ha::Part;
use crate::ha::config::{Config, Router};
use crate::ha::message::Message;
use crate::ha::pool::{BalancerProduct, Candidate, Picker, Retries, Strategy};
use crate::ha::service::Failure;

/// The longest pause before a failed connection is retried on the same server.
const TURNAROUND_US: Micros = 1_000_000;

impl Config {
    /// Whether the database's proxies run HAProxy.
    pub fn has_haproxy_router(&self) -> bool {
        matches!(self.router, Router::Proxy(proxy) if proxy.haproxy || self.agent().is_some())
    }
}

/// Whether a machine runs HAProxy.
pub(in crate::ha) fn runs_on(config: &Config, machine: MachineId) -> bool {
    match config.layout.part(machine) {
        Part::Proxy(_) => config.has_haproxy_router(),
        Part::Balancer(_) | Part::LoadBalancer(_) => {
            config.load_balancers().is_some_and(|options| options.product == Some(BalancerProduct::Haproxy))
        }
        _ => false,
    }
}

/// Returns the acceptance of a check's connection. A running process answers a TCP check itself.
pub(in crate::ha) fn acceptance(
    config: &Config,
    from: MachineId,
    message: &Message,
    is_frozen: bool,
) -> Option<Message> {
    match *message {
        Message::Check { round, deep } if (deep || is_frozen) && runs_on(config, from) => {
            Some(Message::Accepted { round })
        }
        _ => None,
    }
}

/// Returns how long a check may take to connect. A `timeout check` that equals `inter` stands for none.
pub(in crate::ha) fn check_connect_us(
    inter_us: Micros,
    timeout_check_us: Micros,
    timeout_connect_us: Option<Micros>,
) -> Micros {
    timeout_connect_us.filter(|_| timeout_check_us != inter_us).map_or(inter_us, |connect_us| connect_us.min(inter_us))
}

/// Whether `retry-on` leaves this failure out. A connect timeout counts as `conn-failure`.
pub(in crate::ha) fn is_excepted(retries: Retries, why: Failure, has_connected: bool) -> bool {
    retries.excepts(if has_connected { why } else { Failure::Refused })
}

/// Returns the pause before a retry. There is one only after a refusal, and only if the server can't change.
pub(in crate::ha) fn turnaround_us(
    why: Failure,
    is_same_server: bool,
    timeout_connect_us: Option<Micros>,
) -> Option<Micros> {
    (why == Failure::Refused && is_same_server).then(|| timeout_connect_us.unwrap_or(TURNAROUND_US).min(TURNAROUND_US))
}

/// Picks the less loaded of two draws (`balance random`). Both may be the same server, so a frozen one still gets requests.
pub(in crate::ha) fn pick_at_random(candidates: &[Candidate], rng: &mut Rng) -> Option<u8> {
    let mut draw = || {
        let index = Picker::new(Strategy::Random, 0).pick(candidates, 0, rng)?;
        candidates.iter().find(|candidate| candidate.index == index)
    };
    Some(std::cmp::min_by_key(draw()?, draw()?, |candidate| candidate.active).index)
}
