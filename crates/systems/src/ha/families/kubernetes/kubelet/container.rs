//! The life of one pod's container, as its kubelet drives it: start, probes, restarts and termination.

use ha_lab_sim::{GuestOrder, Input, LocalTime, MachineId, Micros, Outbox};

use crate::ha::kubernetes::message::{Assigned, PodStatus};
use crate::ha::kubernetes::probe::Prober;
use crate::ha::kubernetes::{Deployment, Message, Note, PodSpec, ProbeKind, Timer, restart, set_timer};
use crate::ha::wait::{Goal, Query, Timeout, Wait};
use crate::ha::{Ha, Write, message};

/// The least time between SIGTERM and SIGKILL (`minimumGracePeriodInSeconds`).
const MIN_GRACE_US: Micros = 2_000_000;

/// A container.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Container {
    /// Its pod.
    pub spec: PodSpec,
    /// Its state.
    pub state: ContainerState,
    /// How often it has been restarted.
    pub restarts: u16,
    /// The probe whose failure stopped it last, unless it has exited by itself since.
    pub killed_by: Option<ProbeKind>,
    /// Whether any probe of the pod has ever passed.
    pub has_answered: bool,
    /// Whether its readiness probe has passed since it last started.
    pub was_ready: bool,
    node: MachineId,
    options: Deployment,
    is_deleted: bool,
    /// When it was last started; `None` if that was before the run.
    started: Option<LocalTime>,
    back_off: restart::BackOff,
    probers: [Prober; 3],
    probes_sent: u32,
}

/// The state of a container.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ContainerState {
    /// It has been started. The app may not be listening yet.
    Running,
    /// It is in its `preStop` hook or its grace period.
    Stopping,
    /// It waits for its restart (`CrashLoopBackOff`).
    BackOff,
    /// Its pod was deleted, and it has stopped.
    Terminated,
}

impl Container {
    fn new(spec: PodSpec, node: MachineId, options: Deployment, is_ready: bool) -> Self {
        Self {
            spec,
            state: ContainerState::Running,
            restarts: 0,
            killed_by: None,
            has_answered: is_ready,
            was_ready: is_ready,
            node,
            options,
            is_deleted: false,
            started: None,
            back_off: restart::BackOff::default(),
            probers: [Prober::new(is_ready); 3],
            probes_sent: 0,
        }
    }

    /// Returns a container that has been running and ready since before the run.
    pub(super) fn running(spec: PodSpec, node: MachineId, options: Deployment, out: &mut Outbox<Ha>) -> Self {
        for (kind, probe) in ProbeKind::ALL.into_iter().filter_map(|kind| Some((kind, kind.of(&options)?))) {
            out.set_timer(Timer::Probe(spec.machine, kind).into(), 0, probe.period_us);
        }
        Self::new(spec, node, options, true)
    }

    /// Takes on a pod that is new to this kubelet process.
    pub(super) fn admit(
        now: LocalTime,
        pod: Assigned,
        node: MachineId,
        options: Deployment,
        out: &mut Outbox<Ha>,
    ) -> Self {
        let mut container = Self { restarts: pod.restarts, ..Self::new(pod.spec, node, options, false) };
        if pod.is_deleted {
            container.state = ContainerState::BackOff;
            container.delete(out);
        } else if pod.has_started {
            container.adopt(now, pod.started_at, out);
        } else {
            container.start(now, out);
            container.schedule_probe(ProbeKind::Startup, out);
            container.schedule_probe(ProbeKind::Liveness, out);
        }
        container
    }

    /// Takes over a container from before the kubelet's restart. If that has exited meanwhile, it is restarted as usual.
    fn adopt(&mut self, now: LocalTime, started: Option<LocalTime>, out: &mut Outbox<Ha>) {
        self.started = started;
        self.reset_probes();
        out.order_guest(self.spec.machine, GuestOrder::Inspect);
        self.tick(now, ProbeKind::Startup, out);
        self.tick(now, ProbeKind::Readiness, out);
        self.schedule_probe(ProbeKind::Liveness, out);
    }

    /// Whether the kubelet considers it ready.
    pub fn is_ready(&self) -> bool {
        self.is_alive() && self.passes(ProbeKind::Startup) && self.passes(ProbeKind::Readiness)
    }

    /// Returns how many probes of a kind have failed in a row.
    pub fn failures(&self, kind: ProbeKind) -> u16 {
        self.probers[kind as usize].failures
    }

    fn is_alive(&self) -> bool {
        matches!(self.state, ContainerState::Running | ContainerState::Stopping)
    }

    fn passes(&self, kind: ProbeKind) -> bool {
        self.probers[kind as usize].passes
    }

    /// Returns what has to happen before it is ready, not ready, or restarted.
    pub(super) fn wait(&self, query: Query<'_>) -> Wait {
        let pod = self.spec.machine;
        let probes = |kind: ProbeKind, passes: bool| {
            let probe = kind.of(&self.options)?;
            let count = if passes {
                probe.success_threshold
            } else {
                probe.failure_threshold.saturating_sub(self.failures(kind)).max(1)
            };
            let delay_us = self.started.map_or(0, |started| started.after(probe.initial_delay_us).since(query.now));
            let counted =
                Wait::Timer(Timeout::Probe, delay_us + u64::from(count) * (probe.period_us + probe.timeout_us));
            let answer = Wait::Answer(pod, Goal::Probe(probe.depends_on));
            Some(Wait::each([if passes { answer } else { answer.fails() }, counted]))
        };
        let fail = |kind| probes(kind, false).unwrap_or(Wait::NEVER);
        let pass = |kind| probes(kind, true).filter(|_| !self.passes(kind)).unwrap_or(Wait::NOTHING);
        let killed = fail(if self.passes(ProbeKind::Startup) { ProbeKind::Liveness } else { ProbeKind::Startup });
        match (query.goal, self.state) {
            (Goal::Delist(_), _) if !self.is_ready() => Wait::NOTHING,
            (_, ContainerState::Terminated) => Wait::NOTHING,
            (_, ContainerState::Stopping) => query.timer(Timeout::Handover, Timer::Kill(pod).into()),
            (_, ContainerState::BackOff) => query.timer(Timeout::BackOff, Timer::Restart(pod).into()),
            (Goal::Delist(_), _) => Wait::any([fail(ProbeKind::Readiness), killed]),
            // A restart doesn't help against what the probe depends on.
            (Goal::Ready(_), _) => Wait::each([pass(ProbeKind::Startup), pass(ProbeKind::Readiness)]),
            _ => killed,
        }
    }

    pub(super) fn status(&self) -> PodStatus {
        let has_terminated = self.state == ContainerState::Terminated;
        PodStatus {
            uid: self.spec.uid,
            is_ready: self.is_ready(),
            restarts: self.restarts,
            started_at: self.started,
            has_terminated,
        }
    }

    /// Handles an input of the kubelet, if it concerns this container.
    pub(super) fn step(&mut self, now: LocalTime, input: &Input<Ha>, out: &mut Outbox<Ha>) {
        let own = self.spec.machine;
        match *input {
            Input::Message { from, body: message::Message::Kubernetes(Message::Exited), .. } if from == own => {
                self.exited(now, out);
            }
            Input::Message { from, body: message::Message::CheckReply { round, well, .. }, .. } if from == own => {
                if let Some(kind) =
                    ProbeKind::ALL.into_iter().find(|kind| self.probers[*kind as usize].awaits == Some(round))
                {
                    self.probed(now, kind, well, out);
                }
            }
            Input::Timer(message::Timer::Kubernetes(timer)) => match timer {
                Timer::Probe(pod, kind) if pod == own => self.tick(now, kind, out),
                Timer::ProbeTimeout(pod, kind) if pod == own => self.probed(now, kind, false, out),
                Timer::Restart(pod) if pod == own => {
                    self.restarts = self.restarts.saturating_add(1);
                    self.start(now, out);
                }
                Timer::Stop(pod) if pod == own => out.order_guest(own, GuestOrder::Signal(message::Command::Stop)),
                Timer::Kill(pod) if pod == own => out.order_guest(own, GuestOrder::Kill),
                _ => {}
            },
            _ => {}
        }
    }

    fn start(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        (self.state, self.started, self.was_ready) = (ContainerState::Running, Some(now), false);
        self.reset_probes();
        out.note(Note::Started { pod: self.spec.machine }.into());
        out.order_guest(self.spec.machine, GuestOrder::Start(Write::Pod(self.spec, self.node)));
        self.tick(now, ProbeKind::Readiness, out);
    }

    fn reset_probes(&mut self) {
        self.probers = ProbeKind::ALL.map(|kind| Prober::new(kind.of(&self.options).is_none()));
    }

    /// Probes now, and again after a period. Readiness also gets a tick when the container has started (`manualTriggerCh`).
    fn tick(&mut self, now: LocalTime, kind: ProbeKind, out: &mut Outbox<Ha>) {
        self.schedule_probe(kind, out);
        self.probe(now, kind, out);
    }

    fn schedule_probe(&self, kind: ProbeKind, out: &mut Outbox<Ha>) {
        if let Some(probe) = kind.of(&self.options) {
            set_timer(out, Timer::Probe(self.spec.machine, kind), probe.period_us);
        }
    }

    fn is_probed(&self, kind: ProbeKind) -> bool {
        let is_due = (kind == ProbeKind::Startup) != self.passes(ProbeKind::Startup);
        is_due && (self.state == ContainerState::Running || self.is_alive() && kind == ProbeKind::Readiness)
    }

    fn probe(&mut self, now: LocalTime, kind: ProbeKind, out: &mut Outbox<Ha>) {
        let Some(probe) = kind.of(&self.options).filter(|_| self.is_probed(kind)) else { return };
        let prober = &mut self.probers[kind as usize];
        prober.is_overdue = prober.awaits.is_some();
        if !prober.is_overdue && self.started.is_none_or(|started| now.since(started) >= probe.initial_delay_us) {
            self.probes_sent += 1;
            prober.awaits = Some(self.probes_sent);
            out.datagram(
                self.spec.machine,
                Message::Probe { round: self.probes_sent, target: probe.depends_on }.into(),
            );
            set_timer(out, Timer::ProbeTimeout(self.spec.machine, kind), probe.timeout_us);
        }
    }

    fn probed(&mut self, now: LocalTime, kind: ProbeKind, passed: bool, out: &mut Outbox<Ha>) {
        out.cancel_timer(Timer::ProbeTimeout(self.spec.machine, kind).into());
        let Some(probe) = kind.of(&self.options).filter(|_| self.is_probed(kind)) else { return };
        self.has_answered |= passed;
        if self.probers[kind as usize].record(passed, probe) {
            if !passed {
                out.note(
                    Note::Unhealthy { pod: self.spec.machine, probe: kind, failures: probe.failure_threshold }.into(),
                );
            }
            self.reached_threshold(now, kind, passed, out);
        }
        if self.probers[kind as usize].is_overdue {
            self.probe(now, kind, out);
        }
    }

    fn reached_threshold(&mut self, now: LocalTime, kind: ProbeKind, passed: bool, out: &mut Outbox<Ha>) {
        match (kind, passed) {
            (ProbeKind::Readiness, true) => self.was_ready = true,
            (ProbeKind::Startup, true) => self.tick(now, ProbeKind::Readiness, out),
            (ProbeKind::Startup | ProbeKind::Liveness, false) => {
                self.killed_by = Some(kind);
                self.stop(out);
            }
            _ => {}
        }
    }

    pub(super) fn delete(&mut self, out: &mut Outbox<Ha>) {
        self.is_deleted = true;
        match self.state {
            ContainerState::Running => self.stop(out),
            ContainerState::BackOff => {
                out.cancel_timer(Timer::Restart(self.spec.machine).into());
                out.order_guest(self.spec.machine, GuestOrder::Kill);
            }
            ContainerState::Stopping | ContainerState::Terminated => {}
        }
    }

    /// Runs the `preStop` hook, which uses up the grace period, and then sends SIGTERM and SIGKILL (`killContainer`).
    fn stop(&mut self, out: &mut Outbox<Ha>) {
        let Deployment { pre_stop_us, shutdown_delay_us, termination_grace_period_us: grace_us, .. } = self.options;
        let (pod, sigterm_us) = (self.spec.machine, pre_stop_us.min(grace_us));
        self.state = ContainerState::Stopping;
        out.note(Note::Killing { pod }.into());
        let (stop_us, kill_us) = (sigterm_us + shutdown_delay_us, grace_us.max(sigterm_us + MIN_GRACE_US));
        // Both at once would report two exits.
        if stop_us < kill_us {
            set_timer(out, Timer::Stop(pod), stop_us);
        }
        set_timer(out, Timer::Kill(pod), kill_us);
    }

    fn exited(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        let pod = self.spec.machine;
        for timer in [Timer::Stop(pod), Timer::Kill(pod)]
            .into_iter()
            .chain(ProbeKind::ALL.map(|kind| Timer::ProbeTimeout(pod, kind)))
        {
            out.cancel_timer(timer.into());
        }
        if self.is_deleted {
            self.state = ContainerState::Terminated;
            return;
        }
        self.killed_by = self.killed_by.filter(|_| self.state == ContainerState::Stopping);
        self.state = ContainerState::BackOff;
        let wait_us = |earlier| restart::back_off_us(earlier, restart::FIRST_BACK_OFF_US, restart::MAX_BACK_OFF_US);
        let for_us = self.back_off.exited(now.us(), self.killed_by.is_some(), wait_us);
        if for_us > 0 {
            out.note(Note::BackOff { pod, for_us }.into());
        }
        set_timer(out, Timer::Restart(pod), for_us);
    }
}
