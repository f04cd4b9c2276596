//! Simulates the service's dependencies, and how the service behaves without them.

use super::{Cause, Chunk, Micros, NEVER, ServiceTimer};
use crate::dependency::Dependency;
use crate::distribution::ChunkRng;
use crate::model::SystemModel;

/// The state of one dependency during a chunk.
#[derive(Debug)]
pub(super) struct DependencyState<'a> {
    config: &'a Dependency,
    /// Whether each machine is up, and when that changes.
    machines: Vec<(bool, Micros)>,
    /// A bitmask of the machines in failed zones. Their own failures and repairs continue meanwhile.
    in_failed_zone: u32,
    leader: Option<usize>,
    failover: Micros,
    common_cause_timer: Micros,
    /// When the service can no longer continue without this dependency.
    grace_timer: Micros,
}

impl<'a> DependencyState<'a> {
    /// Creates the state for all of a model's dependencies, with no timers running.
    pub(super) fn all(model: &'a SystemModel) -> Vec<Self> {
        let initial_state = |config: &'a Dependency| Self {
            config,
            machines: vec![(true, NEVER); usize::from(config.nodes)],
            in_failed_zone: 0,
            leader: Some(0),
            failover: NEVER,
            common_cause_timer: NEVER,
            grace_timer: NEVER,
        };
        model.supports.iter().map(initial_state).collect()
    }

    fn begin(&mut self, now: Micros, rng: &mut ChunkRng) {
        for (_, timer) in &mut self.machines {
            *timer = now + rng.draw(&self.config.up);
        }
        self.next_common(now, rng);
    }

    fn next_common(&mut self, now: Micros, rng: &mut ChunkRng) {
        if let Some(distribution) = &self.config.common_cause {
            self.common_cause_timer = now + rng.draw(distribution);
        }
    }

    /// Returns when the earliest timer fires.
    pub(super) fn next(&self) -> Micros {
        let machines = self.machines.iter().map(|(_, timer)| *timer);
        machines.chain([self.failover, self.common_cause_timer, self.grace_timer]).min().unwrap_or(NEVER)
    }

    pub(super) fn is_available(&self) -> bool {
        self.leader.is_some()
    }

    /// Whether the dependency is in its initial state: all machines up, with a leader.
    pub(super) fn is_healthy(&self) -> bool {
        self.is_available() && self.up() == self.machines.len()
    }

    fn is_up(&self, machine: usize) -> bool {
        self.machines[machine].0 && self.in_failed_zone >> machine & 1 == 0
    }

    fn up(&self) -> usize {
        (0..self.machines.len()).filter(|machine| self.is_up(*machine)).count()
    }

    fn has_enough(&self) -> bool {
        self.up() >= usize::from(self.config.needed)
    }

    /// Fires the timer that is due. Returns true if the service has run out of time without the dependency.
    fn fire(&mut self, now: Micros, rng: &mut ChunkRng) -> bool {
        if self.grace_timer == now {
            self.grace_timer = NEVER;
            return true;
        }
        let (was_available, had_enough) = (self.is_available(), self.has_enough());
        if self.failover == now {
            self.lead();
        } else if self.common_cause_timer == now {
            for machine in self.machines.iter_mut().filter(|(up, _)| *up) {
                *machine = (false, now + rng.draw(&self.config.repair));
            }
            self.next_common(now, rng);
        } else if let Some(machine) = self.machines.iter_mut().find(|(_, timer)| *timer == now) {
            machine.0 = !machine.0;
            machine.1 = now + rng.draw(if machine.0 { &self.config.up } else { &self.config.repair });
        }
        self.settle((was_available, had_enough), now, rng);
        false
    }

    /// Takes the machines in failed zones down, and brings the others back.
    fn follow_zones(&mut self, is_zone_down: &[bool], now: Micros, rng: &mut ChunkRng) {
        let before = (self.is_available(), self.has_enough());
        let failed =
            (0..).zip(&self.config.zones).filter(|(_, zone)| zone.is_some_and(|zone| is_zone_down[usize::from(zone)]));
        self.in_failed_zone = failed.fold(0, |bits, (machine, _)| bits | 1_u32 << machine);
        self.settle(before, now, rng);
    }

    /// Updates the leader and the timers after machines have failed or returned.
    fn settle(&mut self, (was_available, had_enough): (bool, bool), now: Micros, rng: &mut ChunkRng) {
        let lost = self.leader.is_some_and(|leader| !self.is_up(leader));
        if lost || !self.has_enough() {
            self.leader = None;
        }
        if !self.has_enough() {
            self.failover = NEVER;
        } else if lost || !had_enough {
            self.failover = now + rng.draw(&self.config.takeover);
            if self.failover == now {
                self.lead();
            }
        }
        match (was_available, self.is_available()) {
            (true, false) => {
                self.grace_timer =
                    self.config.goes_on.as_ref().map_or(NEVER, |distribution| now + rng.draw(distribution));
            }
            (false, true) => self.grace_timer = NEVER,
            _ => {}
        }
    }

    /// Returns the cause of an outage that is due to this dependency.
    fn cause(&self) -> Cause {
        let working = self.machines.iter().filter(|(up, _)| *up).count();
        if !self.has_enough() && working >= self.config.needed.into() { Cause::Zone } else { self.config.what.cause() }
    }

    /// Makes the first running machine the leader.
    fn lead(&mut self) {
        self.failover = NEVER;
        self.leader = (0..self.machines.len()).find(|machine| self.is_up(*machine));
    }
}

impl Chunk<'_> {
    pub(super) fn start_dependencies(&mut self) {
        for dependency in &mut self.dependencies {
            dependency.begin(self.now, &mut self.rng);
        }
        self.update_dependency_timer();
    }

    fn update_dependency_timer(&mut self) {
        self.dependency_timer = self.dependencies.iter().map(DependencyState::next).min().unwrap_or(NEVER);
    }

    /// Returns the index of the dependency whose timer fires now.
    pub(super) fn due_dependency(&self) -> u8 {
        self.dependencies.iter().position(|dependency| dependency.next() == self.now).unwrap_or(0) as u8
    }

    #[cold]
    pub(super) fn dependency_timer(&mut self, number: usize) {
        let was_blocked = self.is_failover_blocked();
        let grace_expired = self.dependencies[number].fire(self.now, &mut self.rng);
        if grace_expired && self.leader.is_some() {
            self.depose();
            self.wait_for_manager();
        } else if was_blocked && !self.is_failover_blocked() {
            self.resume_failover();
        }
        self.update_dependency_timer();
    }

    /// Passes the failure or the return of a zone on to the dependencies.
    pub(super) fn move_dependencies_with_zones(&mut self) {
        if self.dependencies.is_empty() {
            return;
        }
        let (was_blocked, is_zone_down) = (self.is_failover_blocked(), self.zones_down().collect::<Vec<_>>());
        for dependency in &mut self.dependencies {
            dependency.follow_zones(&is_zone_down, self.now, &mut self.rng);
        }
        if was_blocked && !self.is_failover_blocked() {
            self.resume_failover();
        }
        self.update_dependency_timer();
    }

    /// Whether failover is blocked because a dependency that it needs is down.
    pub(super) fn is_failover_blocked(&self) -> bool {
        self.dependencies.iter().any(|dependency| dependency.config.goes_on.is_some() && !dependency.is_available())
    }

    /// Suspends the failover until the manager returns.
    pub(super) fn wait_for_manager(&mut self) {
        if self.running == ServiceTimer::Nothing {
            self.running = ServiceTimer::Restart;
        }
        self.service_timer = NEVER;
    }

    /// Restarts a suspended failover from the beginning, including failure detection.
    fn resume_failover(&mut self) {
        let Some(failover) = self.failover.filter(|_| self.service_timer == NEVER) else { return };
        match self.running {
            ServiceTimer::Automatic => self.start(ServiceTimer::Automatic, &failover.automatic),
            ServiceTimer::ByHand => self.start(ServiceTimer::ByHand, &failover.by_hand),
            ServiceTimer::Restart => {
                let restart = failover.restart.as_ref().unwrap_or(&failover.automatic);
                self.start(ServiceTimer::Restart, restart);
            }
            _ => {}
        }
    }

    /// Returns the cause if a failed dependency in series takes the service down.
    pub(super) fn missing_dependency(&self) -> Option<Cause> {
        let missing = self
            .dependencies
            .iter()
            .find(|dependency| dependency.config.goes_on.is_none() && !dependency.is_available());
        missing.map(DependencyState::cause)
    }

    /// Returns the cause if a failover is waiting for a dependency.
    pub(super) fn awaited_dependency(&self) -> Option<Cause> {
        let unavailable = self
            .dependencies
            .iter()
            .find(|dependency| dependency.config.goes_on.is_some() && !dependency.is_available());
        unavailable.filter(|_| self.service_timer == NEVER).map(DependencyState::cause)
    }

    /// Returns whether each dependency is up.
    pub(crate) fn dependencies_up(&self) -> impl Iterator<Item = bool> {
        self.dependencies.iter().map(DependencyState::is_available)
    }
}
