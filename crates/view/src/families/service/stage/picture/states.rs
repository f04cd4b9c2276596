//! The line of state of a running machine in a tier.

use ha_lab_sim::MachineId;
use ha_lab_systems::ha::fencing::{Fencer, Operator};
use ha_lab_systems::ha::ingress::{Keepalived, VrrpState};
use ha_lab_systems::ha::pool::Backend;
use ha_lab_systems::ha::pool::inspect::{Pressure, load};
use ha_lab_systems::ha::protection::BreakerState;
use ha_lab_systems::ha::router::{Dns, Proxy};
use ha_lab_systems::ha::service::{Cache, Failure, Hop};
use ha_lab_systems::ha::storage::Storage;
use ha_lab_systems::ha::{Node, Part};
use ha_lab_systems::measure::{Degradation, Level};
use ha_lab_text::families::service::{pool, stage as say};
use ha_lab_text::results::status;
use ha_lab_text::stage::{mechanism, rates};
use ha_lab_text::{cuts_power, holds, machine_status, sentinel_believes, was_called};

use super::Source;
use super::meters::first_fitting;
use crate::export::figure::TextStyle;
use crate::families::cluster::cards as cluster;
use crate::stage::Card;
use crate::stage::card::parts::HEIGHTS;
use crate::stage::card::text::Tone;

/// A line, and the tone of its card.
type State = (String, Tone);

fn state(line: impl Into<String>, tone: Tone) -> State {
    (line.into(), tone)
}

impl Source<'_> {
    /// Says what a breaker that isn't closed does, or else its state if the card has no meter for that.
    fn breaker_line(&self, machine: MachineId, node: &Node, card: &Card) -> Option<String> {
        let mut breakers = node.guards().filter_map(|(_, guard)| guard.breaker());
        let breaker = breakers.find(|breaker| breaker.state() != BreakerState::Closed)?;
        let label = mechanism::breaker(self.lang, breaker.state());
        if card.reading() != label || card.rect.h < HEIGHTS[2] {
            return Some(label.to_owned());
        }
        let left_us = breaker.open_for_us(self.world.machine(machine).local(self.world.now()));
        let effects = [left_us, 0].map(|us| mechanism::breaker_effect(self.lang, breaker.state(), us));
        Some(first_fitting(&effects, self.stage.rect(machine).w - 14.0))
    }

    /// Says how many requests a machine's rate limit or load shedding turns away.
    fn rejection_line(&self, machine: MachineId) -> Option<String> {
        let is_protection = |why: &Failure| matches!(why, Failure::RateLimited | Failure::Shed);
        let (_, why, _) = self.counts.failures().find(|(at, why, _)| *at == machine && is_protection(why))?;
        let rate = crate::stage::rates::of_requests(self.player, &|counts| {
            counts.failures().find(|(at, other, _)| (*at, *other) == (machine, why)).map_or(0, |(.., count)| count)
        })?;
        Some(rates::rejects(self.lang, why, rate))
    }

    pub(super) fn holds_vip(&self, machine: MachineId) -> bool {
        crate::stage::card::checks::holds_vip(self.world, machine) == Some(true)
    }

    /// Says what most of an app server's workers wait for, if requests queue behind them and the card is wide enough.
    fn blocked_line(&self, machine: MachineId, node: &Node) -> Option<String> {
        let app = node.app()?;
        let workers = app.worker().options().servers;
        let hop = Hop::ALL.iter().find(|hop| 2 * app.workers_waiting_on(**hop) > usize::from(workers))?;
        let line = mechanism::waits_for(self.lang, *hop);
        let fits = super::fits(&line, self.stage.rect(machine).w - 14.0, TextStyle::plain(0.0, ""));
        (fits && app.worker().queued() > u16::from(workers)).then_some(line)
    }

    /// Returns the state of a machine that has a process, and is neither a data node nor a member. Trouble comes first.
    pub(super) fn running(&self, card: &Card, node: &Node) -> State {
        let (t, machine) = (self.lang.service_stage(), card.machine);
        let mut backends = self.as_backend(machine);
        // A pod's badge says why it isn't an endpoint.
        backends.retain(|backend| !backend.draining || !self.world.config().layout.is_pod(machine));
        let mechanism = (self.breaker_line(machine, node, card))
            .or_else(|| self.blocked_line(machine, node))
            .or_else(|| self.rejection_line(machine));
        let slow = self
            .call_time(machine)
            .filter(|time| time.is_slow())
            .map(|time| mechanism::call_time(self.lang, time.current_us));
        let trouble = [
            (mechanism.is_some(), mechanism.as_deref().unwrap_or_default()),
            (node.app().is_some_and(ha_lab_systems::ha::service::App::is_read_only), t.read_only),
            (node.cache().is_some_and(Cache::is_warming_up), t.warming_up),
            (!backends.is_empty() && backends.iter().all(|backend| backend.draining), t.drained),
            (!backends.is_empty() && !backends.iter().any(|backend| backend.is_in()), t.out_of_rotation),
            (slow.is_some(), slow.as_deref().unwrap_or_default()),
        ];
        let usual =
            node.keepalived().map_or_else(|| self.usual(machine, node), |keepalived| self.vrrp(machine, keepalived));
        trouble.iter().find(|(applies, _)| *applies).map_or(usual, |(_, line)| state(*line, Tone::Warn))
    }

    /// Returns a machine's state at each running load balancer that has it as a backend.
    fn as_backend(&self, machine: MachineId) -> Vec<&Backend> {
        let balancers = self.stage.places.iter().filter_map(|place| self.process(place.machine)?.balancer());
        balancers
            .filter_map(|balancer| balancer.backends().get(balancer.nodes().iter().position(|node| *node == machine)?))
            .collect()
    }

    fn vrrp(&self, machine: MachineId, keepalived: &Keepalived) -> State {
        let t = self.lang.service_stage();
        let is_rival = |other: &MachineId| *other != machine && self.holds_vip(*other);
        match keepalived.state() {
            VrrpState::Master if self.world.config().layout.entry_points().iter().any(is_rival) => {
                state(t.holds_vip, Tone::Warn)
            }
            VrrpState::Master => state(t.holds_vip, Tone::Master),
            VrrpState::Backup => state(t.backup, Tone::Standby),
            VrrpState::Fault => state(t.vrrp_fault, Tone::Warn),
        }
    }

    fn usual(&self, machine: MachineId, node: &Node) -> State {
        let (lang, names, config) = (self.lang, self.names, self.world.config());
        let (calls, idle) = (self.counts.calls_to(&[machine]), lang.service_stage().idle);
        let towards = |to: MachineId| format!("→ {}", names.name(lang, to));
        let line = match node {
            _ if node.client().is_some() => return self.client(machine),
            _ if node.balancer().is_some()
                && let Some(state) = self.pool_load(machine) =>
            {
                return state;
            }
            _ if let Some(balancer) = node.balancer()
                && balancer.nodes().iter().any(|node| config.layout.is_pod(*node)) =>
            {
                let used = balancer.backends().iter().filter(|backend| backend.is_in()).count();
                return state(
                    ha_lab_text::families::kubernetes::endpoints(lang, used),
                    if used == 0 { Tone::Warn } else { Tone::Standby },
                );
            }
            _ if let Some(balancer) = node.balancer() => {
                let (used, all) =
                    (balancer.backends().iter().filter(|backend| backend.is_in()).count(), balancer.nodes().len());
                return state(say::backends(lang, used, all), if used < all { Tone::Warn } else { Tone::Standby });
            }
            _ if node.cache().is_some()
                && (calls.misses > calls.served || calls.served > 0 && self.shows_numbers(machine)) =>
            {
                let tone = if calls.misses > calls.served { Tone::Warn } else { Tone::Standby };
                return state(say::hits(lang, calls.served, calls.served + calls.misses), tone);
            }
            _ if node.worker().is_some() => match calls.sent {
                _ if !self.shows_numbers(machine) || self.is_overloaded(machine) => String::new(),
                0 => idle.to_owned(),
                _ => say::rate(lang, self.rate_to(&[machine]).max(1)),
            },
            _ if let Some(proxy) = node.get::<Proxy>() => match proxy.target() {
                Some(to) => towards(to),
                None => return state(lang.texts().no_target, Tone::Warn),
            },
            _ if node.gateway().is_some() => {
                let owners = cluster::routes(self.world, machine).into_iter().filter_map(|(_, to)| to);
                format!("→ {}", names.list(lang, ha_lab_systems::sort::distinct(owners).into_iter()))
            }
            _ if let Some(dns) = node.get::<Dns>() => towards(dns.record().0),
            _ if let Some(sentinel) = node.sentinel() => {
                let tone = if sentinel.finds_down().0 { Tone::Suspects } else { Tone::Standby };
                return state(sentinel_believes(lang, sentinel, names), tone);
            }
            _ if let Some(fencer) = node.get::<Fencer>() => {
                let fenced = config.layout.data.iter().enumerate().filter(|(index, _)| fencer.is_at_work(*index));
                cuts_power(lang, fenced.map(|(_, id)| *id), names)
            }
            _ if let Some(operator) = node.get::<Operator>() => {
                was_called(lang, operator.calls().iter().map(|call| call.node), names)
            }
            _ if let Some(storage) = node.get::<Storage>() => holds(lang, storage.log().last_index(), None),
            _ if self.part(machine) == Part::Witness => lang.texts().witness.to_owned(),
            _ => machine_status(lang, self.world.machine(machine).status()).to_owned(),
        };
        state(line, Tone::Standby)
    }

    /// Says how busy a pool is, if it has no headroom or its balancer is selected.
    fn pool_load(&self, machine: MachineId) -> Option<State> {
        let load = load(self.world).filter(|load| load.workers > 0 && !self.world.config().is_service())?;
        let (is_calm, rect) = (load.pressure() == Pressure::Calm, self.stage.rect(machine));
        let whole = pool::load(self.lang, load);
        let first = whole.split([',', '，']).next().unwrap_or_default().to_owned();
        // The load after one more failure says nothing new about a pool that is overloaded.
        let skipped = usize::from(load.pressure() == Pressure::Over);
        let line =
            first_fitting(&[whole, first][skipped..], (rect.w - 14.0) * if rect.h < HEIGHTS[2] { 1.0 } else { 1.7 });
        (!is_calm || self.shows_numbers(machine)).then_some((line, if is_calm { Tone::Standby } else { Tone::Warn }))
    }

    /// Returns what the status says about a client group's requests.
    fn client(&self, machine: MachineId) -> State {
        let (lang, t, groups) = (self.lang, self.lang.service_stage(), &self.world.config().layout.clients);
        let Some(status) = self.status else { return state("", Tone::Standby) };
        let bit = 1 << groups.iter().position(|group| *group == machine).unwrap_or(0);
        let failing = match (status.level, status.degradation) {
            (Level::Up, _) => None,
            (Level::Down, _) => Some(t.all_fail.to_owned()),
            _ if groups.len() == 1 => Some(say::succeed(lang, status::whole_percent(status.share))),
            (_, Some(Degradation::ClientGroups(failing))) => (failing & bit != 0).then(|| t.requests_fail.to_owned()),
            _ => Some(t.some_fail.to_owned()),
        };
        // Fallbacks are counted for all clients together.
        match (failing, crate::results::status::fallback_share(self.player)) {
            (Some(line), _) => state(line, Tone::Warn),
            (None, Some(share)) => state(status::fallbacks(lang, share), Tone::Warn),
            _ => state(t.served, Tone::Standby),
        }
    }
}
