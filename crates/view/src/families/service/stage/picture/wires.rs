//! The links between machines, with a width that shows their measured traffic.

use ha_lab_sim::MachineId;
use ha_lab_systems::ha::ingress::Ingress;
use ha_lab_systems::ha::inspect::current_master;
use ha_lab_systems::ha::protection::{Breaker, BreakerState, Guard};
use ha_lab_systems::ha::service::Hop;
use ha_lab_systems::ha::{Node, Part};

use super::{Source, ZoneLink};
use crate::drawing::geometry::{Path, Point, Rect};
use crate::families::service::stage::ServiceStage;
use crate::stage::card::node::current_routes;
use crate::stage::layout::Link;
use crate::stage::waiting::WaitingLinks;
use crate::stage::wire::replication_state;
use crate::stage::{Wire, WireState};

/// The most idle links that are drawn. If there are more, none is. Those between zones never are.
const MAX_IDLE: usize = 14;
/// The length of the gap in a link that is cut, or whose breaker is open.
const GAP: f64 = 22.0;

/// Returns the share of a path at which a cut is drawn: between two zones, or else in its last bend.
pub(crate) fn barrier(service: &ServiceStage, path: &Path) -> f64 {
    let gaps = || service.zone_links.iter().filter_map(|link| link.gap);
    let is_in_gap = |share: &f64| {
        let at = path.at(*share).0;
        gaps().any(|gap| gap.overlaps(Rect::centred(at.x, at.y, 0.1, 0.1)))
    };
    let shares = (1..60).map(|step| f64::from(step) / 60.0);
    let inside: Vec<f64> = shares.skip_while(|share| !is_in_gap(share)).take_while(is_in_gap).collect();
    inside.get(inside.len() / 2).copied().unwrap_or_else(|| service.router.middle(path))
}

/// Returns the path data of a path with a gap at a share of its length.
fn with_gap(path: &Path, share: f64) -> String {
    let half = (GAP / 2.0 / path.length().max(1.0)).min(0.2);
    let part = |from: f64, to: f64| {
        let points: Vec<Point> = (0..=20).map(|step| path.at(from + (to - from) * f64::from(step) / 20.0).0).collect();
        Path::through(&points).d
    };
    part(0.0, share - half) + &part(share + half, 1.0)
}

impl Source<'_> {
    pub(super) fn wires(&self, zone_links: &[ZoneLink]) -> Vec<Wire> {
        let (routes, links) = (current_routes(self.world), &self.stage.links);
        let traffic: Vec<(WireState, u64)> = links.iter().map(|link| self.traffic(link, &routes)).collect();
        let zone = |machine| self.service.zones.iter().position(|zone| zone.machines.contains(&machine));
        let is_local = |link: &Link| zone(link.pairs[0].0).zip(zone(link.pairs[0].1)).is_none_or(|(a, b)| a == b);
        let count = |wanted| {
            let is_counted = |link: &Link| wanted != WireState::Idle || is_local(link);
            links.iter().zip(&traffic).filter(|(link, (state, _))| *state == wanted && is_counted(link)).count()
        };
        let are_few_idle = count(WireState::Idle) <= MAX_IDLE;
        let is_partitioned = !self.sides.is_empty() || zone_links.iter().any(|link| link.is_cut);
        let leads = |id: MachineId| self.process(id).is_some_and(|node| node.leads().or(node.masters()).is_some());
        let is_leaders = |link: &Link| link.pairs.iter().any(|(a, b)| leads(*a) || leads(*b));
        let waiting = WaitingLinks::of(self.player, self.waiting);
        let wire = |(index, (link, (usual, sent))): (usize, (&Link, &(WireState, u64)))| {
            let damage = self.damage(link);
            let handle = damage.filter(|_| !is_partitioned).map(|_| link.handle);
            let is_drawn = match usual {
                WireState::Peers if damage.is_none() && waiting.has(link) => true,
                WireState::Idle => are_few_idle && is_local(link) && !self.ends_at_standby(link),
                // The line between two zones shows that these are cut.
                WireState::Peers if damage.is_some() && is_partitioned && !is_local(link) => is_leaders(link),
                WireState::Peers => is_leaders(link) || !self.joins_followers(link),
                _ => true,
            };
            let state = damage.unwrap_or(match usual {
                WireState::Idle | WireState::Peers if self.has_dead_end(link) => WireState::Dead,
                WireState::Used | WireState::Peers if waiting.has(link) => WireState::Waiting,
                WireState::Used | WireState::Failing if self.is_overloaded(link.pairs[0].1) => WireState::Saturated,
                WireState::Peers => replication_state(self.world, link.pairs[0]).unwrap_or(WireState::Peers),
                other => *other,
            });
            let d = match state {
                WireState::Cut if is_partitioned => with_gap(&link.path, barrier(self.service, &link.path)),
                WireState::Cut | WireState::BreakerOpen => with_gap(&link.path, self.service.router.middle(&link.path)),
                _ => link.path.d.clone(),
            };
            // Callers that search for the master try every standby. At full width, those links would hide each other.
            let is_search = *usual == WireState::Failing && self.ends_at_standby(link);
            let width = if state == WireState::Waiting {
                WaitingLinks::WIDTH
            } else if is_search || matches!(usual, WireState::Idle | WireState::Peers) {
                1.3
            } else {
                1.8 + (*sent as f64).sqrt() / 4.0
            };
            (is_drawn || handle.is_some()).then_some(Wire {
                link: index,
                state,
                d,
                width: width.min(7.0),
                handle,
                heads: String::new(),
                label: None,
            })
        };
        let mut wires: Vec<Wire> = links.iter().zip(&traffic).enumerate().filter_map(wire).collect();
        // Where links share a lane, the one that carries requests is on top.
        ha_lab_systems::sort::by_key(&mut wires, |wire| {
            2 * traffic[wire.link].0 as u8 + u8::from(wire.state != WireState::Cut)
        });
        wires
    }

    fn has_dead_end(&self, link: &Link) -> bool {
        link.pairs.iter().all(|(from, to)| self.process(*from).is_none() || self.process(*to).is_none())
    }

    /// Whether a link is within a database that has a master, so that the master's links say more.
    fn joins_followers(&self, link: &Link) -> bool {
        matches!(self.part(link.pairs[0].0), Part::Data(_) | Part::Member(_)) && current_master(self.world).is_some()
    }

    fn ends_at_standby(&self, link: &Link) -> bool {
        let is_standby = |node: &Node| node.data_nodes().next().is_some() && node.masters().is_none();
        link.pairs.iter().all(|(_, to)| self.process(*to).is_some_and(is_standby))
    }

    fn damage(&self, link: &Link) -> Option<WireState> {
        let network = self.world.network();
        let works = |a, b| network.passes(a, b) && !network.link(a, b).is_impaired();
        if link.pairs.iter().all(|(a, b)| self.is_cut(*a, *b)) {
            return Some(WireState::Cut);
        }
        link.pairs.iter().any(|(a, b)| !works(*a, *b) || !works(*b, *a)).then_some(WireState::Impaired)
    }

    /// Returns the state of an intact link, and the calls that were sent on it in the last second.
    fn traffic(&self, link: &Link, routes: &[(MachineId, Option<MachineId>)]) -> (WireState, u64) {
        let (from, to) = link.pairs[0];
        let tier_of =
            |id| self.service.columns.iter().find(|column| column.machines.contains(&id)).map(|column| column.tier);
        let is_lookup = self.part(to) == Part::Dns
            || self.part(to) == Part::Ingress && matches!(self.world.config().ingress, Some(Ingress::Dns(_)));
        if tier_of(from) == tier_of(to) || is_lookup {
            return (WireState::Peers, 0);
        }
        let host = |machine| self.world.network().host(machine).unwrap_or(machine);
        let (mut sent, mut answered, mut failed) = (0, 0, 0);
        for (.., calls) in self.counts.links().filter(|(from, to, _)| link.pairs.contains(&(host(*from), host(*to)))) {
            (sent, answered, failed) =
                (sent + calls.sent, answered + calls.served + calls.misses, failed + calls.failed);
        }
        let hop = tier_of(to).and_then(|tier| tier.descriptor().side_hop).unwrap_or(Hop::Database);
        let is_route = |&(from, to): &(MachineId, MachineId)| {
            let next = self
                .process(from)
                .filter(|node| node.client().is_some() || node.app().is_some())
                .and_then(|node| node.write_target(0));
            next == Some(to) || routes.contains(&(from, Some(to)))
        };
        // Of the links to a database, only the one in use has the breaker.
        let is_guarded = |pair: &&(MachineId, MachineId)| {
            sent > 0 || is_route(pair) || hop != Hop::Database || matches!(self.part(pair.0), Part::LoadBalancer(_))
        };
        let breakers: Vec<BreakerState> =
            link.pairs.iter().filter(is_guarded).filter_map(|(from, _)| breaker(self.process(*from)?, hop)).collect();
        // Under a light load, many seconds pass without a call on a link.
        let is_light = self.counts.links().next().is_none() || !self.world.config().is_service();
        let is_used = sent > 0 || is_light && link.pairs.iter().any(is_route);
        let state = if !breakers.is_empty() && breakers.iter().all(|state| *state == BreakerState::Open) {
            WireState::BreakerOpen
        } else if breakers.iter().any(|state| *state != BreakerState::Closed) {
            WireState::BreakerHalfOpen
        } else if failed > answered || is_used && link.pairs.iter().all(|(_, to)| self.is_stopped(*to)) {
            WireState::Failing
        } else if is_used {
            WireState::Used
        } else {
            WireState::Idle
        };
        (state, sent)
    }

    pub(crate) fn part(&self, machine: MachineId) -> Part {
        match self.stage.places.get(machine.index()).filter(|place| place.machine == machine) {
            Some(place) => place.part,
            // Some machines are hidden.
            None => self.world.config().layout.part(machine),
        }
    }

    /// Whether nothing answers on a machine. A node's pods outlive its kubelet.
    fn is_stopped(&self, machine: MachineId) -> bool {
        let status = self.world.machine(machine).status();
        !if matches!(self.part(machine), Part::KubernetesNode(_)) { status.has_os() } else { status.has_process() }
    }
}

/// Returns the state of a caller's circuit breaker. Only an app server has one for each hop.
fn breaker(node: &Node, hop: Hop) -> Option<BreakerState> {
    let guard = match (node.app(), node.client()) {
        (Some(app), _) => app.guard(hop),
        (_, Some(client)) => Some(client.guard()),
        _ => node.balancer().map(ha_lab_systems::ha::pool::Balancer::guard),
    };
    guard.and_then(Guard::breaker).map(Breaker::state)
}
