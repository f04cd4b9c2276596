//! The route from a client group to a service's [entry points](crate::ha::Layout::entry_points).
//!
//! | ingress | the group sends to |
//! | --- | --- |
//! | none | one load balancer until it fails, and then the next; without load balancers, each app server in turn |
//! | DNS | the machine in its cached answer, even if that fails |

use std::rc::Rc;

use ha_lab_sim::{Input, LocalTime, MachineId, Outbox};

use super::Routing;
use crate::ha::config::Config;
use crate::ha::entry::{Op, RequestId};
use crate::ha::ingress::Ingress;
use crate::ha::message::{Message, Timer};
use crate::ha::note::Note;
use crate::ha::service;
use crate::ha::system::Ha;
use crate::ha::wait::{Goal, Query, Timeout, Wait};

/// A client group's route to a service.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(in crate::ha) struct FrontRoute {
    config: Rc<Config>,
    /// The entry point in use. `None` until DNS has answered.
    current: Option<MachineId>,
    /// The round-robin positions of user requests and of probes.
    turns: [usize; 2],
}

impl FrontRoute {
    #[inline(never)]
    pub fn new(config: Rc<Config>, machine: MachineId, client_group: u8) -> Self {
        let fronts = config.layout.entry_points();
        let nearest = || fronts[config.nearest(machine, fronts, client_group.into()) % fronts.len()];
        Self { current: config.ingress.is_none().then(nearest), turns: [client_group.into(); 2], config }
    }

    pub fn reconfigure(&mut self, config: Rc<Config>) {
        self.config = config;
    }

    pub fn next_hop(&self) -> Option<MachineId> {
        self.current
    }

    pub fn in_use(&self) -> Vec<MachineId> {
        if self.takes_turns() { self.config.layout.entry_points().into() } else { self.current.into_iter().collect() }
    }

    /// Returns what a request waits for: the entry point in use, or another one and the way to it.
    pub fn wait(&self, query: Query<'_>) -> Wait {
        let (fronts, answer) = (self.config.layout.entry_points(), |front| Wait::Answer(front, query.goal));
        if self.takes_turns() {
            return Wait::all(fronts.iter().copied().map(answer));
        }
        let switch = match self.config.layout.service.ingress {
            Some(dns) => Wait::each([
                Wait::Answer(dns, self.current.map_or(Goal::Reply, Goal::Delist)),
                query.timer(Timeout::Dns, Timer::Ttl),
            ]),
            // The request in flight may time out, and then one at each machine.
            None => Wait::Timer(Timeout::Request, (fronts.len() as u64 + 1) * self.config.clients.timeout_us),
        };
        let left = self.current.map_or(Wait::NOTHING, |current| Wait::Answer(current, Goal::Accept).fails());
        Wait::any(fronts.iter().map(|&front| {
            if self.current == Some(front) {
                answer(front)
            } else {
                Wait::each([left.clone(), answer(front), switch.clone()])
            }
        }))
    }

    fn takes_turns(&self) -> bool {
        self.config.ingress.is_none() && self.config.layout.service.load_balancers.is_empty()
    }

    fn switch_to(&mut self, to: MachineId, out: &mut Outbox<Ha>) {
        if self.current.replace(to) != Some(to) {
            out.note(Note::Service(service::Note::UsesFront { to }));
        }
    }

    /// Asks DNS, and again after the clients' timeout unless it answers. The old answer stays in use meanwhile.
    fn query(&self, out: &mut Outbox<Ha>) {
        if let Some(dns) = self.config.layout.service.ingress {
            out.datagram(dns, Message::DnsQuery);
            let timeout_us = self.config.clients.timeout_us;
            out.set_timer(Timer::Ttl, timeout_us, timeout_us);
        }
    }
}

impl Routing for FrontRoute {
    fn leads_to(&self, _: MachineId) -> bool {
        true
    }

    #[inline(never)]
    fn target(&mut self, _: LocalTime, id: RequestId, _: Op, _: &mut Outbox<Ha>) -> Option<MachineId> {
        if !self.takes_turns() {
            return self.current;
        }
        let (fronts, turn) = (self.config.layout.entry_points(), &mut self.turns[usize::from(id.is_probe)]);
        *turn = (*turn + 1) % fronts.len();
        Some(fronts[*turn])
    }

    #[inline(never)]
    fn step(&mut self, _: LocalTime, input: &Input<Ha>, _: bool, out: &mut Outbox<Ha>) -> bool {
        match (input, &self.config.ingress) {
            (Input::Start | Input::Timer(Timer::Ttl), _) => self.query(out),
            (&Input::Message { body: Message::DnsAnswer { node, .. }, .. }, Some(Ingress::Dns(dns))) => {
                // The groups' first answers have different ages.
                out.set_timer(Timer::Ttl, if self.current.is_none() { 1 } else { dns.ttl_us }, dns.ttl_us);
                self.switch_to(node, out);
                return true;
            }
            _ => {}
        }
        false
    }

    #[inline(never)]
    fn closed(&mut self, _: LocalTime, server: MachineId, out: &mut Outbox<Ha>) {
        if self.config.ingress.is_none() && self.current == Some(server) && !self.takes_turns() {
            let fronts = self.config.layout.entry_points();
            let position = fronts.iter().position(|front| *front == server).unwrap_or(0);
            self.switch_to(fronts[(position + 1) % fronts.len()], out);
        }
    }
}
