//! The load balancer: accepts client requests, picks a worker for each, and monitors the workers' health.
//!
//! Its workers are those of a pool, or a service's app servers. As the [ingress](crate::ha::ingress), it has the service's
//! entry points as workers, and may answer DNS queries with its pick. For each worker it tracks active and passive
//! [`health`](super::health), draining, and the requests in flight. A worker gets new requests only if it is healthy,
//! not ejected and not draining. A worker that has just returned gets less than its share for a while (slow start).
//!
//! Invariants: a request is in flight at one worker at a time and, unless retries stay on the same worker or it is HAProxy, is tried at
//! most once on each. Every request is answered, if only by a timeout, unless its client has left. Retries stay within the
//! budget, and ejections within their limit.

mod backends;
mod choice;
mod endpoints;
mod passive_check;
mod requests;
mod wait;

use std::collections::VecDeque;
use std::rc::Rc;

use ha_lab_sim::{Input, LocalTime, MachineId, Micros, Outbox, Rng};
use passive_check::Fails;
use requests::Forwarded;

use super::budget::RetryTokens;
use super::config::BalancerConfig;
use super::health::{Checks, Outlier};
use super::strategy::Picker;
use crate::ha::config::Config;
use crate::ha::ingress::{Ingress, TrafficManager};
use crate::ha::inspect::Role;
use crate::ha::kubernetes::{EndpointWatch, kube_proxy};
use crate::ha::message::{Command, Message, Timer};
use crate::ha::parts::caller::Call;
use crate::ha::parts::link::Link;
use crate::ha::parts::shutdown::Stop;
use crate::ha::parts::slots::Slots;
use crate::ha::program::Program;
use crate::ha::protection::Guard;
use crate::ha::service::{Hop, Reporter};
use crate::ha::system::Ha;
use crate::ha::wait::{Query, Wait};

/// The load is measured over this many seconds.
pub const WINDOW: usize = 5;
/// The interval at which the load is sampled.
const LOAD_SAMPLE_US: Micros = 1_000_000;
/// A worker's minimum weight in slow start, in thousandths of its own (Envoy's `min_weight_percent` is 10%).
const MIN_WEIGHT_PERMILLE: u64 = 100;

/// A balancer.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Balancer {
    config: Rc<Config>,
    options: Rc<BalancerConfig>,
    machine: MachineId,
    /// The workers' machines.
    nodes: Vec<MachineId>,
    backends: Vec<Backend>,
    /// Separate pickers for user requests and for probes.
    pickers: [Picker; 2],
    slots: Slots<Forwarded>,
    /// The slots of the requests that wait because every worker has its maximum of connections.
    queue: VecDeque<usize>,
    guard: Guard,
    reporter: Reporter,
    /// User requests sent to workers, including retries, in each of the last seconds. `sending` counts the current one.
    sent: [u32; WINDOW],
    sending: u32,
    /// Retries since the start.
    retries: u32,
    /// Whether no worker has been available since a request last found none.
    no_worker_available: bool,
    /// Whether the balancer is in panic mode: so few workers are healthy that it uses all of them.
    panic_mode: bool,
    /// Which workers are endpoints, if they are pods.
    endpoints: Option<EndpointWatch>,
}

/// What a balancer knows of one worker.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Backend {
    /// The state of active health checks.
    pub checks: Checks,
    /// The state of passive outlier detection.
    pub outlier: Outlier,
    /// Whether the operator is draining the worker.
    pub draining: bool,
    /// User requests and probes in flight.
    pub active: [u16; 2],
    /// When the worker's slow start began. `None` once it gets its full share.
    warming_since: Option<LocalTime>,
    fails: Fails,
    link: Link,
}

impl Backend {
    /// Whether the worker is healthy, not ejected, and not draining.
    pub fn is_in(&self) -> bool {
        self.checks.is_up() && !self.outlier.is_out() && !self.draining
    }

    /// Whether the worker gets new requests. In panic mode, only draining excludes it.
    fn takes_requests(&self, panic_mode: bool) -> bool {
        self.is_in() || panic_mode && !self.draining
    }

    /// Returns the worker's current share of its full weight, in thousandths. It is below 1000 during slow start.
    pub fn share_permille(&self, now: LocalTime, slow_start_us: Micros) -> u32 {
        let Some(since) = self.warming_since else { return 1_000 };
        (now.since(since) * 1_000 / slow_start_us.max(1)).clamp(MIN_WEIGHT_PERMILLE, 1_000) as u32
    }
}

impl Balancer {
    #[inline(never)]
    pub(in crate::ha) fn new(config: Rc<Config>, machine: MachineId, first: bool) -> Self {
        let options = options_of(&config, machine);
        let nodes = workers_of(&config, machine).to_vec();
        let picker = Picker::new(options.strategy, nodes.len());
        let endpoints =
            nodes.iter().any(|node| config.layout.is_pod(*node)).then(|| EndpointWatch::new(&config, first));
        let backend = |node: &MachineId| Backend {
            draining: endpoints.as_ref().is_some_and(|endpoints| endpoints.node_of(*node).is_none()),
            ..Backend::default()
        };
        Self {
            machine,
            backends: nodes.iter().map(backend).collect(),
            endpoints,
            nodes,
            pickers: [picker.clone(), picker],
            slots: Slots::new(),
            queue: VecDeque::new(),
            guard: Guard::new(options.call_policy(), Hop::Backends),
            reporter: Reporter::new(&config),
            options: Rc::new(options),
            sent: [0; WINDOW],
            sending: 0,
            retries: 0,
            no_worker_available: false,
            panic_mode: false,
            config,
        }
    }

    /// Returns the workers' machines, in the order of [`backends`](Self::backends).
    pub fn nodes(&self) -> &[MachineId] {
        &self.nodes
    }

    fn index_of(&self, machine: MachineId) -> Option<usize> {
        self.nodes.iter().position(|node| *node == machine)
    }

    /// Returns the balancer's options.
    pub fn options(&self) -> &BalancerConfig {
        &self.options
    }

    /// Returns the balancer's overload protection.
    pub fn guard(&self) -> &Guard {
        &self.guard
    }

    /// Returns the state of each worker.
    pub fn backends(&self) -> &[Backend] {
        &self.backends
    }

    /// Whether the balancer is in panic mode, and sends requests to unhealthy workers too.
    pub fn panics(&self) -> bool {
        self.panic_mode
    }

    /// Whether a worker gets new requests.
    pub fn sends_to(&self, backend: &Backend) -> bool {
        backend.takes_requests(self.panic_mode)
    }

    /// Returns the retry budget, if there is one.
    pub fn tokens(&self) -> Option<RetryTokens> {
        self.guard.tokens()
    }

    /// Returns the number of user requests sent to workers in the last [`WINDOW`] seconds, including retries.
    pub fn sent_lately(&self) -> u32 {
        self.sent.iter().sum()
    }

    /// Returns the number of retries since the balancer started.
    pub fn retries(&self) -> u32 {
        self.retries
    }

    fn apply_options(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        let old = std::mem::replace(&mut self.options, Rc::new(options_of(&self.config, self.machine)));
        self.guard.set_policy(now, self.options.call_policy(), Hop::Backends, out);
        if old.check != self.options.check {
            self.restart_checks(out);
        }
        self.update_panic_mode(out);
    }

    fn message(&mut self, now: LocalTime, from: MachineId, body: &Message, out: &mut Outbox<Ha>) {
        match *body {
            Message::Request { id, attempt, op, deadline_us, .. } => {
                let deadline = self.guard.deadline(now, deadline_us.map(|left_us| now.after(left_us)));
                self.request(now, from, Call { attempt, deadline, ..Call::new(id, op) }, out);
            }
            Message::Response { id, attempt, answer, .. } => self.response(now, from, id, attempt, answer, out),
            Message::DnsQuery => {
                if let Some(node) = self.resolve(now, from) {
                    out.datagram(from, Message::DnsAnswer { node, epoch: 0 });
                }
            }
            // The ingress moves traffic away from a balancer that has no worker left.
            Message::Check { round, .. } => {
                let well = self.backends.iter().any(|backend| self.sends_to(backend));
                out.datagram(from, Message::CheckReply { round, master: false, epoch: 0, well });
            }
            Message::Accepted { round } => {
                if let Some(index) = self.index_of(from) {
                    self.check_connected(now, index, round, out);
                }
            }
            Message::CheckReply { round, well: healthy, .. } => {
                let Some(index) = self.index_of(from) else { return };
                if self.backends[index].checks.answered(round) {
                    out.cancel_timer(Timer::CheckTimeout(index as u8));
                    self.checked(now, index, healthy, out);
                }
            }
            _ => {}
        }
    }
}

impl Program for Balancer {
    fn step(&mut self, now: LocalTime, input: Input<Ha>, _: bool, _: &mut Rng, out: &mut Outbox<Ha>) {
        if self.endpoints.as_mut().is_some_and(|endpoints| endpoints.step(now, &input, &self.config, out)) {
            self.apply_endpoints(now, out);
        }
        match input {
            Input::Start => {
                for index in 0..self.backends.len() {
                    self.check(index, out);
                }
                out.set_timer(Timer::Tally, LOAD_SAMPLE_US, LOAD_SAMPLE_US);
            }
            Input::Timer(Timer::Check(index)) => self.check(usize::from(index), out),
            Input::Timer(Timer::CheckTimeout(index)) => {
                if self.backends[usize::from(index)].checks.missed() {
                    self.checked(now, usize::from(index), false, out);
                }
            }
            Input::Timer(Timer::Ejection(index)) => self.ejection_over(now, usize::from(index), out),
            Input::Timer(Timer::Tally) => self.sample_load(out),
            Input::Timer(Timer::Upstream(slot)) => self.timed_out(now, usize::from(slot), out),
            Input::Timer(Timer::Retry(slot)) => self.retry_after_delay(now, usize::from(slot), out),
            Input::Message { from, ref body, .. } => self.message(now, from, body, out),
            Input::Opened { peer } => {
                if let Some(index) = self.index_of(peer) {
                    self.backends[index].link.opened();
                }
            }
            Input::Closed { peer, reason } => self.closed(now, peer, reason, out),
            Input::Command(Command::Set(..)) => self.apply_options(now, out),
            Input::Command(Command::AddNode(node) | Command::AddApp(node)) => {
                if let Some(index) = self.index_of(node) {
                    self.check(index, out);
                    self.update_panic_mode(out);
                }
            }
            Input::Command(Command::Drain(node)) => self.drain(node, out),
            Input::Command(Command::Ready(node)) => self.ready(now, node, out),
            Input::Timer(_) | Input::Synced(_) | Input::WriteFailed(_) | Input::Command(_) => {}
        }
        self.send_admitted(now, out);
    }

    fn reconfigure(&mut self, config: Rc<Config>, now: LocalTime) {
        self.nodes = workers_of(&config, self.machine).to_vec();
        for index in self.backends.len()..self.nodes.len() {
            self.backends.push(Backend::default());
            self.begin_slow_start(now, index);
        }
        for picker in &mut self.pickers {
            picker.resize(self.backends.len());
        }
        self.config = config;
    }

    fn stop(&self) -> Stop {
        Stop::WhenIdle { is_idle: self.slots.is_empty() }
    }

    fn role(&self) -> Role {
        Role::Balancer
    }

    fn callees(&self) -> Vec<(Hop, Vec<MachineId>)> {
        vec![(Hop::Backends, self.in_use().collect())]
    }

    fn wait(&self, query: Query<'_>) -> Wait {
        self.wait_for_goal(query)
    }
}

fn options_of(config: &Config, machine: MachineId) -> BalancerConfig {
    match traffic_manager(config, machine) {
        Some(manager) => manager.balancer(config.clients.timeout_us),
        None => config.load_balancers().cloned().unwrap_or_else(|| kube_proxy(config)),
    }
}

/// Returns the options of DNS or the global balancer, if this machine is that.
fn traffic_manager(config: &Config, machine: MachineId) -> Option<TrafficManager> {
    config
        .ingress
        .as_ref()
        .and_then(Ingress::traffic_manager)
        .filter(|_| config.layout.service.ingress == Some(machine))
}

/// Returns the machines among which the balancer on `machine` picks.
fn workers_of(config: &Config, machine: MachineId) -> &[MachineId] {
    let layout = &config.layout;
    match config.service {
        _ if layout.service.ingress == Some(machine) => layout.entry_points(),
        Some(_) => &layout.service.apps,
        None => &layout.data,
    }
}
