//! What a balancer is waiting for: to stop using a worker that fails, or to get one back.

use ha_lab_sim::MachineId;

use super::super::health::most_ejected;
use super::{Balancer, traffic_manager};
use crate::ha::ingress::Ingress;
use crate::ha::message::Timer;
use crate::ha::wait::{Goal, Query, Rule, Timeout, Wait};

/// Requests arrive at random, so a count of them gets this many times its mean time.
const ARRIVAL_MARGIN: u64 = 4;

impl Balancer {
    pub(super) fn wait_for_goal(&self, query: Query<'_>) -> Wait {
        match query.goal {
            Goal::Call(_) => self.guard.wait(query.with(Goal::Accept), |goal| self.wait_for_workers(query.with(goal))),
            Goal::Serve => self.guard.wait(query, |goal| self.wait_for_workers(query.with(goal))),
            Goal::Check { .. } => Wait::NOTHING.possible_if(self.in_use().next().is_some()),
            Goal::Delist(node) if self.in_use().any(|used| used == node) => self.wait_for_checks_to_fail(node, query),
            _ => Wait::NOTHING,
        }
    }

    /// Returns the workers that get new requests. A backup server, or one in a zone that is not preferred, gets them only if no other does.
    pub(in crate::ha) fn in_use(&self) -> impl Iterator<Item = MachineId> {
        let available = || (0..self.nodes.len()).filter(|index| self.sends_to(&self.backends[*index]));
        let is_best =
            move |index, client| available().all(|other| self.rank(client, index) <= self.rank(client, other));
        let clients = &self.config.layout.clients;
        available()
            .filter(move |index| clients.iter().any(|client| is_best(*index, *client)))
            .map(|index| self.nodes[index])
    }

    fn wait_for_workers(&self, query: Query<'_>) -> Wait {
        if self.in_use().next().is_none() {
            let own = (0..self.nodes.len()).map(|index| self.wait_for_return(index, query));
            let listed = self.endpoints.as_ref().map(|endpoints| endpoints.wait_for_any(&self.config, query));
            return Wait::any(own.chain(listed).chain([self.wait_for_ingress()]));
        }
        if query.goal == Goal::Serve {
            return Wait::answers(1, self.in_use(), Goal::Serve);
        }
        let shares =
            self.in_use().map(|node| Wait::any([self.wait_for_answer(node), self.wait_for_removal(node, query)]));
        Wait::each([Wait::Capacity.needed_if(self.are_all_full()), Wait::all(shares)])
    }

    fn wait_for_answer(&self, node: MachineId) -> Wait {
        Wait::each([Wait::Answer(node, Goal::Accept), Wait::RoundTrip(node, self.options.timeout_us)])
    }

    /// Returns what has to happen before a worker that fails its requests gets no more of them.
    fn wait_for_removal(&self, node: MachineId, query: Query<'_>) -> Wait {
        let others =
            self.nodes.iter().zip(&self.backends).filter(|(other, backend)| **other != node && !backend.draining);
        // Unless another worker takes the requests, they fail just the same.
        let replaced =
            Wait::any(others.map(|(other, _)| self.wait_for_answer(*other)).chain([self.wait_for_ingress_to_switch()]));
        let own = Wait::each([
            replaced,
            Wait::any([self.wait_for_checks_to_fail(node, query), self.wait_for_ejection(node)]),
        ]);
        let delisted = self.endpoints.as_ref().map(|endpoints| endpoints.wait_for_removal(node, &self.config, query));
        Wait::each([self.wait_for_answer(node).fails(), Wait::any([own].into_iter().chain(delisted))])
    }

    /// Returns the wait for a health check to pass, and the timer of the checks that change a worker's state.
    fn check_of(&self, node: MachineId, query: Query<'_>) -> Option<(Wait, Wait)> {
        let check = self.options.check?;
        let goal = if self.is_haproxy() && !check.deep { Goal::Connect } else { Goal::Check { deep: check.deep } };
        // A check that fails may take its whole timeout, or in HAProxy an interval to connect.
        let failure_us = check.timeout_us.max(if self.is_haproxy() { check.interval_us } else { 0 });
        let index = self.index_of(node)?;
        let backend = self.backends[index].checks;
        let (count, each_us) = if backend.is_up() { (check.fall, failure_us) } else { (check.rise, 0) };
        Some((
            Wait::each([Wait::Answer(node, goal), Wait::RoundTrip(node, check.timeout_us)]),
            query.checks(index, count.saturating_sub(backend.against()), check.interval_us, each_us),
        ))
    }

    fn wait_for_checks_to_fail(&self, node: MachineId, query: Query<'_>) -> Wait {
        let checks = self.check_of(node, query).filter(|_| !self.panic_mode);
        checks.map_or(Wait::NEVER, |(passed, counted)| Wait::each([passed.fails(), counted]))
    }

    fn wait_for_ejection(&self, node: MachineId) -> Wait {
        let ejected = self.backends.iter().filter(|backend| backend.outlier.is_out()).count();
        let ejection = self.options.ejection.filter(|ejection| ejected < most_ejected(self.backends.len(), *ejection));
        let failures = ejection.map(|ejection| ejection.failures).or(self.passive_check().map(|check| check.max_fails));
        let failures = failures.filter(|failures| *failures > 0 && !self.panic_mode);
        failures.zip(self.config.clients.mean_gap_us).map_or(Wait::NEVER, |(failures, gap_us)| {
            let arrivals_us = ARRIVAL_MARGIN * u64::from(failures) * self.in_use().count() as u64 * gap_us;
            // nginx doesn't count a request whose client has left.
            let counted = |timeout_us| {
                let is_counted = ejection.is_some() || timeout_us < self.config.clients.timeout_us;
                Wait::Timer(Timeout::Outlier, arrivals_us + timeout_us).possible_if(is_counted)
            };
            let unconnected = self.options.connect_timeout_us.map_or(Wait::NEVER, counted);
            let rejected = Wait::each([Wait::Answer(node, Goal::Reject), counted(0)]).possible_if(ejection.is_some());
            let unconnected = Wait::each([Wait::Answer(node, Goal::Connect).fails(), unconnected]);
            // A real product starts its response timeout once it is connected.
            let connected = Wait::Answer(node, Goal::Connect)
                .needed_if(self.options.product.is_some() && self.options.connect_timeout_us.is_some());
            let unanswered =
                Wait::each([connected, Wait::Answer(node, Goal::Reject).fails(), counted(self.options.timeout_us)]);
            Wait::any([rejected, unconnected, unanswered])
        })
    }

    /// Returns what has to happen before a worker gets requests again.
    fn wait_for_return(&self, index: usize, query: Query<'_>) -> Wait {
        let (node, backend) = (self.nodes[index], &self.backends[index]);
        if backend.draining {
            return Wait::Refusal(node, Rule::Drained).possible_if(self.endpoints.is_none());
        }
        let checks = self.check_of(node, query).filter(|_| !backend.checks.is_up());
        let ejection = query.timer(Timeout::Ejection, Timer::Ejection(index as u8));
        Wait::each([
            checks.map_or(Wait::NOTHING, |(passed, counted)| Wait::each([passed, counted])),
            // It is ejected again unless it serves its next requests.
            Wait::each([Wait::Answer(node, Goal::Serve), ejection]).needed_if(backend.outlier.is_out()),
        ])
    }

    /// Returns the wait for another entry point to have a worker, if the ingress can move the clients there.
    fn wait_for_ingress_to_switch(&self) -> Wait {
        let manager = self.config.ingress.as_ref().and_then(Ingress::traffic_manager);
        let is_checked =
            manager.is_some_and(|it| it.check.is_some()) && traffic_manager(&self.config, self.machine).is_none();
        let others = self.config.layout.entry_points().iter().filter(|other| **other != self.machine);
        Wait::any(others.map(|other| Wait::Progress(*other, Goal::Check { deep: false }))).possible_if(is_checked)
    }

    /// Returns what has to happen before the clients of a balancer without workers use another one.
    fn wait_for_ingress(&self) -> Wait {
        let Some(ingress) = self.config.layout.service.ingress else { return Wait::NEVER };
        let cached = match &self.config.ingress {
            Some(Ingress::Dns(dns)) => Wait::Timer(Timeout::Dns, dns.ttl_us),
            _ => Wait::NOTHING,
        };
        Wait::each([self.wait_for_ingress_to_switch(), Wait::Progress(ingress, Goal::Delist(self.machine)), cached])
    }
}
