//! The card of a pod. Its badge says what is true, and its line what Kubernetes makes of that.

use ha_lab_engine::explain::pod_serves;
use ha_lab_sim::Status;
use ha_lab_systems::ha::kubernetes::{Cluster, Container, ContainerState, Pod, ProbeKind, Timer, inspect};
use ha_lab_text::families::kubernetes as say;

use crate::export::figure::TextStyle;
use crate::families::service::stage::mechanism::Mechanism;
use crate::families::service::stage::picture::Source;
use crate::stage::card::text::{Badge, Icon, Tone};
use crate::stage::card::{Card, Gauge};

pub(crate) fn set_badge(card: &mut Card, word: &'static str, tone: Tone) {
    let sign = match tone {
        Tone::Standby => Icon::Check,
        Tone::Down => Icon::Cross,
        _ => Icon::Alert,
    };
    (card.badge, card.tone) = (Some(Badge { sign, word, tone }), tone);
}

impl Source<'_> {
    pub(crate) fn pod(&self, cluster: &Cluster, pod: &Pod, mechanisms: &[Mechanism], is_endpoint: bool) -> Card {
        let (t, machine, container) = (self.lang.kubernetes(), pod.spec.machine, inspect::container(self.world, pod));
        let mut card = Card { has_kill_button: false, role: "pod", ..self.server(machine, mechanisms) };
        let is_stopping = container.is_some_and(|container| container.state == ContainerState::Stopping);
        match self.world.machine(machine).status() {
            _ if !pod.has_started && container.is_none() => set_badge(&mut card, t.pending, Tone::Spare),
            Status::Down | Status::Booting | Status::Frozen => {}
            _ if pod.is_terminating => set_badge(&mut card, t.terminating, Tone::Spare),
            Status::Crashed => set_badge(&mut card, t.crashed, Tone::Down),
            Status::Starting => set_badge(&mut card, t.starting, Tone::Busy),
            Status::Up if is_stopping => set_badge(&mut card, t.restarting, Tone::Warn),
            Status::Up if !pod.is_healthy() => set_badge(&mut card, t.not_ready, Tone::Warn),
            Status::Up => {}
        }
        self.add_trouble(&mut card);
        if card.badge.is_none() {
            let tone = if pod_serves(self.world, machine) { card.tone } else { Tone::Warn };
            set_badge(&mut card, t.ready, tone);
        }
        let state = self.pod_state(cluster, pod, container, is_endpoint).unwrap_or_else(|| card.line.clone());
        let version = format!("v{}", pod.spec.version);
        card.detail = if state.is_empty() { version } else { format!("{version} · {state}") };
        let fits = state.is_empty()
            || crate::families::service::stage::picture::fits(
                &card.detail,
                card.rect.w - 14.0,
                TextStyle::plain(0.0, ""),
            );
        card.line = if fits { card.detail.clone() } else { state };
        if card.reading().is_empty() {
            card.gauge = Gauge::None;
        }
        card.tag = self.tag(&card, false);
        card
    }

    fn pod_state(
        &self,
        cluster: &Cluster,
        pod: &Pod,
        container: Option<&Container>,
        is_endpoint: bool,
    ) -> Option<String> {
        let (lang, t, machine, node) = (self.lang, self.lang.kubernetes(), pod.spec.machine, cluster.node(pod.node?)?);
        let (deployment, status) =
            (&self.world.config().kubernetes()?.deployment, self.world.machine(machine).status());
        let failing_probe =
            [ProbeKind::Liveness, ProbeKind::Startup, ProbeKind::Readiness].into_iter().find_map(|kind| {
                let container = container.filter(|container| container.failures(kind) > 0 && !pod.is_terminating)?;
                // A readiness probe is expected to fail while the app starts.
                let is_news = kind != ProbeKind::Readiness || container.was_ready;
                is_news.then_some(say::probe_failures(
                    lang,
                    kind,
                    container.failures(kind),
                    kind.of(deployment)?.failure_threshold,
                ))
            });
        let is_protected = node.is_draining
            && !pod.is_terminating
            && deployment.disruption_budget.is_some_and(|budget| !cluster.may_evict(budget, pod));
        Some(match () {
            () if let Some((us, _)) = inspect::time_left(self.world, node.machine, Timer::Restart(machine)) => {
                say::restart_in(lang, us)
            }
            () if let Some(line) = failing_probe => line,
            () if pod.is_healthy() && !pod_serves(self.world, machine) => t.listed_as_ready.to_owned(),
            () if is_endpoint && !pod.is_healthy() => t.gets_requests.to_owned(),
            () if !node.is_ready && status == Status::Up => t.still_running.to_owned(),
            () if !node.is_ready => if pod.is_terminating { t.evicted } else { t.not_replaced }.to_owned(),
            () if is_protected => t.protected.to_owned(),
            () => return (pod.restarts > 0).then(|| say::restarts(lang, pod.restarts)),
        })
    }
}
