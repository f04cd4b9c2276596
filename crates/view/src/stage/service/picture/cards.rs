//! The card of each machine: its name, one line about its state, and a gauge.

use ha_lab_sim::MachineId;
use ha_lab_systems::ha::action::USUAL;
use ha_lab_systems::ha::ingress::{Keepalived, VrrpState};
use ha_lab_systems::ha::pool::{Backend, Worker};
use ha_lab_systems::ha::protection::BreakerState;
use ha_lab_systems::ha::service::{Cache, Failure, Hop};
use ha_lab_systems::ha::{Node, NodeKind, Part};
use ha_lab_systems::measure::Level;
use ha_lab_text::{
    cuts_power, holds, mechanism, partition, rates, sentinel_believes, service_stage as say, status, was_called,
};

use super::meters::{BACKLOG, first_fitting};
use super::{Label, Meter, Source};
use crate::cluster::{self, WorkerStatus, member_view};
use crate::figure::TextStyle;
use crate::simple_card::{self, Ballots, SimpleCard};
use crate::stage::service::mechanism::Mechanism;
use crate::{CardFormatter, Density, Health, Rect, Tone, nodes};

/// A machine's card.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Card {
    /// The machine.
    pub machine: MachineId,
    /// Its bounds.
    pub rect: Rect,
    /// Its name.
    pub name: Label,
    /// Its state, in a few words.
    pub line: Label,
    /// More about its state, for a tooltip. It may be empty.
    pub detail: String,
    /// The color scheme.
    pub tone: Tone,
    /// Whether it runs. A machine whose service has crashed counts as down, although keepalived is still running.
    pub health: Health,
    /// Its role, for tests.
    pub role: &'static str,
    /// The bar along its bottom.
    pub gauge: Gauge,
    /// A tag on its lower edge, such as its side of a partition.
    pub tag: Option<String>,
    /// Why calls to it have just failed.
    pub failure: Option<String>,
    /// The mechanisms below its name and state.
    #[doc(hidden)]
    pub meters: Vec<Meter>,
}

/// The bar along the bottom of a card.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Gauge {
    /// Nothing.
    None,
    /// The filled share of a bar, and its color as a CSS custom property: busy workers, a queue or a timeout.
    Bar(f64, &'static str),
    /// The votes of a candidate.
    Votes(Ballots),
}

/// The part of a card that depends on the kind of machine.
#[derive(Clone)]
struct State {
    line: String,
    detail: String,
    tone: Tone,
    role: &'static str,
    gauge: Gauge,
    tag: Option<&'static str>,
}

fn state(line: impl Into<String>, tone: Tone) -> State {
    State { line: line.into(), detail: String::new(), tone, role: "", gauge: Gauge::None, tag: None }
}

impl Source<'_> {
    /// Returns all cards. If the network `is_split`, each is tagged with its side.
    pub(super) fn cards(&self, is_split: bool, speed_permille: u32) -> Vec<Card> {
        let (data, failures, lang) = (self.data_states(), self.failures(speed_permille), self.lang);
        let card = |(machine, mechanisms): (MachineId, &[Mechanism])| {
            let (part, rect, node) = (self.part(machine), self.stage.rect(machine), self.process(machine));
            let (mut health, meters) =
                (Health::of(self.world.machine(machine).status()), self.meters(machine, mechanisms, rect));
            let mut state = match (part, node) {
                (Part::Data(index), _) if !data.is_empty() => self.data_node(machine, data[usize::from(index)].clone()),
                (Part::Member(_), _) => self.member(machine),
                (_, Some(node)) => State { role: part.descriptor().role, ..self.running(machine, node, &meters) },
                (_, None) => State { role: part.descriptor().role, ..state("", Tone::Down) },
            };
            if let Some(badge) = self.formatter().not_running_badge(machine, health) {
                (state.line, state.tone, state.gauge) = (badge.word.to_owned(), badge.tone, Gauge::None);
            } else if node.and_then(Node::keepalived).is_some_and(|keepalived| !keepalived.is_program_up()) {
                (state.line, state.tone, health) =
                    (lang.service_stage().service_down.to_owned(), Tone::Down, Health::Down);
            }
            let has_vip = self.holds_vip(machine);
            let slowdown = Some(self.world.machine(machine).slow_permille())
                .filter(|permille| *permille > USUAL && node.is_some());
            let is_behind = slowdown.is_some() || self.world.machine(machine).waiting() >= BACKLOG;
            if is_behind && matches!(state.tone, Tone::Standby | Tone::Master) {
                state.tone = Tone::Warn;
            }
            if !meters.is_empty() && node.and_then(Node::worker).is_some() {
                state.gauge = Gauge::None;
            }
            let side = self.sides.iter().position(|side| side.contains(&machine)).filter(|_| is_split);
            let zone = self
                .service
                .zones
                .iter()
                .find(|zone| matches!(part, Part::Client(_)) && zone.machines.contains(&machine));
            let tag = (side.map(|side| partition::side(lang, side + 1)))
                .or_else(|| node.filter(|node| node.is_gray()).map(|_| lang.texts().gray.to_owned()))
                .or_else(|| slowdown.map(|permille| mechanism::slower(lang, permille)))
                .or_else(|| (has_vip && state.line != lang.service_stage().holds_vip).then(|| "VIP".to_owned()))
                .or_else(|| state.tag.map(str::to_owned))
                .or_else(|| self.retries_tag(machine))
                .or_else(|| zone.map(|zone| self.zone_name(zone.zone)));
            Card {
                machine,
                rect,
                name: self.label(&self.names.heading(lang, machine), rect.w - 34.0, TextStyle::bold(13.0, "")),
                line: self.label(&state.line, rect.w - 14.0, TextStyle::plain(11.5, "")),
                detail: state.detail,
                tone: state.tone,
                health,
                role: state.role,
                gauge: state.gauge,
                meters,
                tag,
                failure: failures
                    .iter()
                    .find(|(at, why)| *at == machine && *why != state.line)
                    .map(|(_, why)| why.clone()),
            }
        };
        self.service
            .columns
            .iter()
            .flat_map(|column| column.machines.iter().map(|machine| (*machine, &column.mechanisms[..])))
            .map(card)
            .collect()
    }

    /// Returns what the retries add to the load, for the card of the only client group.
    fn retries_tag(&self, machine: MachineId) -> Option<String> {
        let rate = (self.world.config().layout.clients == [machine]).then(|| crate::rates::retries(self.player))??;
        Some(rates::retries(self.lang, rate))
    }

    /// Says that a data node is overloaded, if it is. Its role stays if there is room.
    fn data_node(&self, machine: MachineId, mut state: State) -> State {
        if self.world.machine(machine).waiting() >= BACKLOG && matches!(state.tone, Tone::Master | Tone::Standby) {
            let (overloaded, has_peers) =
                (self.lang.service_stage().overloaded, self.world.config().layout.data.len() > 1);
            let long = if has_peers { format!("{}, {overloaded}", state.line) } else { overloaded.to_owned() };
            state.line = first_fitting(&[long, overloaded.to_owned()], self.stage.rect(machine).w - 14.0);
        }
        state
    }

    /// Says what a breaker that isn't closed does, or else its state if the card has no meter for that.
    fn breaker_line(&self, machine: MachineId, node: &Node, meters: &[Meter]) -> Option<String> {
        let mut breakers = node.guards().filter_map(|(_, guard)| guard.breaker());
        let breaker = breakers.find(|breaker| breaker.state() != BreakerState::Closed)?;
        let label = mechanism::breaker(self.lang, breaker.state());
        if !meters.iter().any(|meter| meter.label.text == label) {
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
        let rate = crate::rates::of_requests(self.player, &|counts| {
            counts.failures().find(|(at, other, _)| (*at, *other) == (machine, why)).map_or(0, |(.., count)| count)
        })?;
        Some(rates::rejects(self.lang, why, rate))
    }

    pub(super) fn holds_vip(&self, machine: MachineId) -> bool {
        self.process(machine)
            .and_then(Node::keepalived)
            .is_some_and(|keepalived| keepalived.state() == VrrpState::Master)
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

    fn formatter(&self) -> CardFormatter<'_> {
        CardFormatter { world: self.world, names: self.names, lang: self.lang, density: Density::Chip }
    }

    /// Returns the states of the data nodes, or nothing for the workers of a pool.
    fn data_states(&self) -> Vec<State> {
        let (config, formatter) = (self.world.config(), self.formatter());
        if !config.shape().has_roles() {
            return Vec::new();
        }
        if config.shards() > 1 {
            let worker = |worker: &cluster::WorkerView| {
                let text = formatter.holder(worker);
                let lists_shards = matches!(worker.standing, WorkerStatus::Owner | WorkerStatus::Holder)
                    && text.badge.tone != Tone::Warn;
                let line = if lists_shards { &text.line } else { text.badge.word };
                // On a narrow card, the shards' numbers matter more than the verb.
                let lines = [line, line.trim_start_matches("owns ")].map(str::to_owned);
                let line = first_fitting(&lines, self.stage.rect(worker.machine).w - 14.0);
                State { role: "holder", detail: text.line.clone(), ..state(line, text.badge.tone) }
            };
            return cluster::workers(self.world).iter().map(worker).collect();
        }
        let node = |node: &crate::NodeView| {
            let (text, simple) = (formatter.node(node), SimpleCard::of(self.player, node, self.lang, self.names));
            let colour = if simple.is_overdue { "--warn-line" } else { "--edge" };
            let timer = simple.has_timer.then(|| Gauge::Bar(simple_card::timer_fill(self.world, node.machine), colour));
            State {
                detail: simple.line,
                role: node.role_word(),
                gauge: simple.ballots.map(Gauge::Votes).or(timer).unwrap_or(Gauge::None),
                tag: text.flags.into_iter().flatten().last().map(|flag| flag.word),
                ..state(text.badge.word, text.badge.tone)
            }
        };
        nodes(self.player).iter().map(node).collect()
    }

    fn member(&self, machine: MachineId) -> State {
        let view = member_view(self.player, machine);
        let text = self.formatter().member(machine, &view, f64::INFINITY);
        State {
            role: if text.badge.tone == Tone::Master { "leader" } else { "member" },
            gauge: simple_card::ballots(self.player, machine, view.doing).map_or(Gauge::None, Gauge::Votes),
            detail: text.line,
            ..state(text.badge.word, text.badge.tone)
        }
    }

    /// Returns the state of a machine that has a process, and is neither a data node nor a member. Trouble comes first.
    fn running(&self, machine: MachineId, node: &Node, meters: &[Meter]) -> State {
        let (t, worker) = (self.lang.service_stage(), node.worker());
        let backends = self.as_backend(machine);
        let mechanism = (self.breaker_line(machine, node, meters))
            .or_else(|| self.blocked_line(machine, node))
            .or_else(|| self.rejection_line(machine));
        let slow = self
            .call_time(machine)
            .filter(|time| time.is_slow())
            .map(|time| mechanism::call_time(self.lang, time.current_us));
        let trouble = [
            (mechanism.is_some(), mechanism.as_deref().unwrap_or_default()),
            (worker.is_some_and(Worker::overflows), t.queue_full),
            (node.app().is_some_and(ha_lab_systems::ha::service::App::is_read_only), t.read_only),
            (node.cache().is_some_and(Cache::is_warming_up), t.warming_up),
            (!backends.is_empty() && backends.iter().all(|backend| backend.draining), t.drained),
            (!backends.is_empty() && !backends.iter().any(|backend| backend.is_in()), t.out_of_rotation),
            (slow.is_some(), slow.as_deref().unwrap_or_default()),
        ];
        let usual =
            node.keepalived().map_or_else(|| self.usual(machine, node), |keepalived| self.vrrp(machine, keepalived));
        let shown = trouble.iter().find(|(applies, _)| *applies).map_or(usual, |(_, line)| state(*line, Tone::Warn));
        let Some(worker) = worker.filter(|_| node.cache().is_none()) else { return shown };
        let (options, lang) = (worker.options(), self.lang);
        let gauge = match worker.queued() {
            0 => Gauge::Bar(f64::from(worker.busy()) / f64::from(options.servers.max(1)), "--up"),
            _ => Gauge::Bar(1.0, "--warn-line"),
        };
        let detail = [
            ha_lab_text::pool::busy(lang, worker.busy(), options.servers),
            ha_lab_text::pool::waiting(lang, worker.queued(), options.queue),
        ];
        State { gauge, detail: detail.join(" · "), ..shown }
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
        let line = match &node.kind {
            NodeKind::Client(_) => return self.client(machine),
            NodeKind::Balancer(balancer) => {
                let (used, all) =
                    (balancer.backends().iter().filter(|backend| backend.is_in()).count(), balancer.nodes().len());
                return state(say::backends(lang, used, all), if used < all { Tone::Warn } else { Tone::Standby });
            }
            NodeKind::Cache(_) if calls.served + calls.misses > 0 => {
                let tone = if calls.misses > calls.served { Tone::Warn } else { Tone::Standby };
                return state(say::hits(lang, calls.served, calls.served + calls.misses), tone);
            }
            NodeKind::App(_) | NodeKind::Worker(_) | NodeKind::Cache(_) => match node.worker() {
                // A short queue comes and goes too quickly to read.
                Some(worker) if worker.queued() > u16::from(worker.options().servers) => {
                    return state(say::queued(lang, worker.queued()), Tone::Warn);
                }
                _ if calls.sent == 0 => idle.to_owned(),
                _ => say::rate(lang, self.rate_to(&[machine]).max(1)),
            },
            NodeKind::Proxy(proxy) => match proxy.target() {
                Some(to) => towards(to),
                None => return state(lang.texts().no_target, Tone::Warn),
            },
            NodeKind::Gateway(_) => {
                let owners = cluster::routes(self.world, machine).into_iter().filter_map(|(_, to)| to);
                format!("→ {}", names.list(lang, ha_lab_systems::sort::distinct(owners).into_iter()))
            }
            NodeKind::Dns(dns) => towards(dns.record().0),
            NodeKind::Sentinel(sentinel) => {
                let tone = if sentinel.finds_down().0 { Tone::Suspects } else { Tone::Standby };
                let line = sentinel_believes(lang, sentinel, names);
                return State { detail: line.clone(), ..state(line, tone) };
            }
            NodeKind::Fencer(fencer) => {
                let fenced = config.layout.data.iter().enumerate().filter(|(index, _)| fencer.is_at_work(*index));
                cuts_power(lang, fenced.map(|(_, id)| *id), names)
            }
            NodeKind::Operator(operator) => was_called(lang, operator.calls().iter().map(|call| call.node), names),
            NodeKind::Storage(storage) => holds(lang, storage.log().last_index(), None),
            _ if self.part(machine) == Part::Witness => lang.texts().witness.to_owned(),
            _ => status(lang, self.world.machine(machine).status()).to_owned(),
        };
        state(line, Tone::Standby)
    }

    /// Returns how a client group's requests end. The only group has the numbers of the status.
    fn client(&self, machine: MachineId) -> State {
        let (lang, t, calls) = (self.lang, self.lang.service_stage(), self.counts.calls_from(&[machine]));
        let rejected: u64 = self.counts.failures().filter(|(at, ..)| *at == machine).map(|(.., count)| count).sum();
        let (failed, ended) = (calls.failed + rejected, calls.served + calls.failed + rejected);
        let status = self.player.metrics_recorder().status(self.player.now());
        let failing = match status.filter(|_| self.world.config().layout.clients.len() == 1) {
            Some(status) if status.level == Level::Up => None,
            Some(status) if status.level == Level::Down => Some(t.all_fail.to_owned()),
            Some(status) => Some(say::succeed(lang, status::whole_percent(status.share))),
            None => say::failing(lang, failed, ended).map(str::to_owned),
        };
        // Fallbacks are counted for all clients together.
        match (failing, crate::fallback_share(self.player)) {
            (Some(line), _) => state(line, Tone::Warn),
            (None, Some(share)) => state(status::fallbacks(lang, share), Tone::Busy),
            _ if ended > 0 => state(t.served, Tone::Standby),
            _ if calls.sent > 0 => state(t.no_response, Tone::Warn),
            _ => state(t.idle, Tone::Standby),
        }
    }
}
