//! A proxy's copy of the Service's endpoints, which lags behind the control plane's.

use std::rc::Rc;

use ha_lab_sim::{Input, LocalTime, MachineId, Outbox};

use super::{Cluster, Endpoint, Message, RECONNECT_US, Timer, options, set_timer};
use crate::ha::pool::{BalancerConfig, Strategy};
use crate::ha::wait::{Goal, Query, Timeout, Wait};
use crate::ha::{Config, Ha, message};

/// How many updates can wait for their delay. A further one replaces the last.
const PENDING_UPDATES: usize = 64;

/// Returns kube-proxy's rules as a load balancer's options: a random endpoint, and no checks, retries or timeout of its own.
pub(in crate::ha) fn kube_proxy(config: &Config) -> BalancerConfig {
    let timeout_us = config.clients.timeout_us;
    BalancerConfig { strategy: Strategy::Random, check: None, retries: None, timeout_us, ..BalancerConfig::default() }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(in crate::ha) struct EndpointWatch {
    /// `None` until a proxy that has restarted gets its first update.
    current: Option<Rc<[Endpoint]>>,
    /// The updates that have arrived, each with the time at which it takes effect.
    pending: Vec<(LocalTime, Rc<[Endpoint]>)>,
}

impl EndpointWatch {
    pub fn new(config: &Config, first: bool) -> Self {
        Self { current: first.then(|| Cluster::initial(config).endpoints(config).into()), pending: Vec::new() }
    }

    /// Returns a pod's node, if the pod is an endpoint.
    pub fn node_of(&self, pod: MachineId) -> Option<MachineId> {
        self.current.as_ref()?.iter().find(|endpoint| endpoint.pod == pod).map(|endpoint| endpoint.node)
    }

    /// Returns what has to happen before a pod that fails is no longer an endpoint, or works again.
    pub(crate) fn wait_for_removal(&self, pod: MachineId, config: &Config, query: Query<'_>) -> Wait {
        let is_removed = |endpoints: &[Endpoint]| endpoints.iter().all(|endpoint| endpoint.pod != pod);
        let restarted = self.node_of(pod).map_or(Wait::NEVER, |node| {
            Wait::each([Wait::Answer(node, Goal::Reply), Wait::Progress(node, Goal::Restart(pod))])
        });
        Wait::any([self.wait_for_update(is_removed, Goal::Delist(pod), config, query), restarted])
    }

    /// Returns what has to happen before there is a new endpoint.
    pub(crate) fn wait_for_any(&self, config: &Config, query: Query<'_>) -> Wait {
        let is_new = |endpoints: &[Endpoint]| endpoints.iter().any(|endpoint| self.node_of(endpoint.pod).is_none());
        self.wait_for_update(is_new, Goal::List, config, query)
    }

    /// Returns the wait for an update that `matches`: one that has arrived, or the one that follows the control plane's `goal`.
    fn wait_for_update(
        &self,
        matches: impl Fn(&[Endpoint]) -> bool,
        goal: Goal,
        config: &Config,
        query: Query<'_>,
    ) -> Wait {
        match self.pending.iter().find(|(_, endpoints)| matches(endpoints)) {
            Some((due, _)) => Wait::Timer(Timeout::Endpoints, due.since(query.now)),
            None => Wait::each([
                config
                    .layout
                    .service
                    .control_plane
                    .map_or(Wait::NEVER, |control_plane| Wait::Answer(control_plane, goal)),
                Wait::Timer(Timeout::Endpoints, RECONNECT_US + options(config).endpoint_delay_us),
            ]),
        }
    }

    /// Handles an input of the proxy, and returns whether an update has taken effect.
    pub fn step(&mut self, now: LocalTime, input: &Input<Ha>, config: &Config, out: &mut Outbox<Ha>) -> bool {
        let Some(control_plane) = config.layout.service.control_plane else { return false };
        match input {
            Input::Start | Input::Timer(message::Timer::Kubernetes(Timer::Reconnect(_))) if self.current.is_none() => {
                out.stream(control_plane, Message::Watch.into());
            }
            Input::Closed { peer, .. } if *peer == control_plane => {
                set_timer(out, Timer::Reconnect(*peer), RECONNECT_US);
            }
            Input::Message { body: message::Message::Kubernetes(Message::Endpoints(endpoints)), .. } => {
                let delay_us = options(config).endpoint_delay_us;
                if self.pending.is_empty() {
                    set_timer(out, Timer::Endpoints, delay_us);
                }
                self.pending.truncate(PENDING_UPDATES - 1);
                self.pending.push((now.after(delay_us), Rc::clone(endpoints)));
            }
            Input::Timer(message::Timer::Kubernetes(Timer::Endpoints)) => {
                self.current = Some(self.pending.remove(0).1);
                if let Some((due, _)) = self.pending.first() {
                    set_timer(out, Timer::Endpoints, due.since(now));
                }
                return true;
            }
            _ => {}
        }
        false
    }
}
