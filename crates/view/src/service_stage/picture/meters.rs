//! The mechanisms on a card, such as its workers, queue and circuit breaker, read from the machine's state.

use ha_lab_sim::{MachineId, Micros};
use ha_lab_systems::ha::Node;
use ha_lab_systems::ha::ingress::Keepalived;
use ha_lab_systems::ha::message::Timer;
use ha_lab_systems::ha::protection::{BreakerState, Guard};
use ha_lab_systems::ha::service::Hop;
use ha_lab_text::{mechanism as say, service_stage};

use super::marks::{Area, Marks};
use super::{Label, Source};
use crate::Rect;
use crate::figure::TextStyle;
use crate::service_stage::mechanism::{HEADER, Mechanism, ROW, per_row};

const PADDING: f64 = 8.0;
/// The number of cache entries that are drawn.
const CACHE_ENTRIES: usize = 20;
/// The waiting messages from which a data node has a backlog. Fewer come and go too quickly to read.
pub(super) const BACKLOG: usize = 8;

/// A mechanism as it is drawn. Positions are relative to its card.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Meter {
    /// Its bounds. The label is at the top.
    pub rect: Rect,
    /// What it is, and its state.
    pub label: Label,
    /// The label's color, as a CSS custom property.
    pub ink: &'static str,
    /// Its marks, from back to front.
    pub areas: Vec<Area>,
}

/// The state of a mechanism.
struct Reading {
    text: String,
    marks: Marks,
    /// Whether it rejects, delays or misdirects requests.
    is_alarming: bool,
}

/// Returns the color of whatever waits for a call on this hop.
fn hop_colour(hop: Hop) -> &'static str {
    match hop {
        Hop::Dependency => "--vote",
        Hop::Database => "--accent",
        _ => "--up",
    }
}

impl Source<'_> {
    /// Returns as many of a machine's mechanisms as its card has room for.
    pub(super) fn meters(&self, machine: MachineId, mechanisms: &[Mechanism], card: Rect) -> Vec<Meter> {
        let columns = per_row(card.w);
        let room = columns * ((card.h - HEADER + 0.5) / ROW) as usize;
        let w = (card.w - PADDING) / columns as f64 - PADDING;
        let meter = |(index, reading): (usize, Reading)| {
            let rect = Rect {
                x: PADDING + (index % columns) as f64 * (w + PADDING),
                y: HEADER - 3.0 + (index / columns) as f64 * ROW,
                w,
                h: ROW,
            };
            Meter {
                rect,
                label: self.label(&reading.text, w, TextStyle::plain(11.5, "")),
                ink: if reading.is_alarming { "--down" } else { "--muted" },
                areas: reading.marks.draw(Rect { y: rect.y + 16.0, h: 11.0, ..rect }),
            }
        };
        mechanisms
            .iter()
            .filter_map(|mechanism| self.read(machine, *mechanism))
            .take(room)
            .enumerate()
            .map(meter)
            .collect()
    }

    fn read(&self, machine: MachineId, mechanism: Mechanism) -> Option<Reading> {
        let (lang, node, state) = (self.lang, self.process(machine)?, self.world.machine(machine));
        let (config, now) = (self.world.config(), state.local(self.world.now()));
        let guard = |hop| node.guards().find(|(own, _)| *own == hop).map(|(_, guard)| guard);
        let (text, marks, is_alarming) = match mechanism {
            Mechanism::Workers => return self.workers(node),
            Mechanism::Bulkhead(hop) => return self.bulkhead(hop, guard(hop)?),
            Mechanism::ArpEntry => return self.arp_entry(node),
            Mechanism::Queue => {
                let worker = node.worker()?;
                let abandoned = worker.queued_for(now, self.callers_timeout_us());
                let groups = vec![(abandoned, "--edge"), (usize::from(worker.queued()) - abandoned, "--req")];
                (say::queue(lang, worker.queued(), worker.options().queue), Marks::Dots(groups), worker.overflows())
            }
            Mechanism::Bucket(hop) => {
                let (tokens, size) = match hop {
                    Some(hop) => guard(hop)?.bucket(now),
                    None => node.worker()?.bucket(now),
                }?;
                (
                    say::tokens(lang, tokens, size),
                    Marks::Slots(vec![(tokens as usize, "--warn-line")], size as usize),
                    tokens == 0,
                )
            }
            Mechanism::RetryBudget => {
                let (tokens, size) = (node.client()?.guard().tokens()?, config.clients.retry_budget?.burst);
                (
                    say::retry_budget(lang, tokens.left()),
                    Marks::Slots(vec![(tokens.left() as usize, "--p6")], size.into()),
                    tokens.is_spent(),
                )
            }
            Mechanism::Breaker(hop) => {
                let state = guard(hop)?.breaker()?.state();
                (say::breaker(lang, state).to_owned(), Marks::Switch(state), state != BreakerState::Closed)
            }
            Mechanism::VrrpPriority => {
                let peers = config.layout.entry_points().iter().filter_map(|peer| self.process(*peer)?.keepalived());
                let (own, highest) = (node.keepalived()?.priority(), peers.map(Keepalived::priority).max()?);
                (
                    say::priority(lang, own),
                    Marks::bar(own.into(), highest.into(), if own == highest { "--accent" } else { "--edge" }),
                    false,
                )
            }
            Mechanism::DnsEntry => {
                let (to, ttl_us) = (node.client()?.next_hop()?, config.ingress.as_ref()?.traffic_manager()?.ttl_us);
                let left_us = state.timers().iter().find(|armed| armed.timer == Timer::Ttl)?.deadline.since(now);
                (
                    say::dns_entry(lang, &self.names.name(lang, to), left_us),
                    Marks::bar(left_us, ttl_us, "--edge"),
                    self.process(to).is_none(),
                )
            }
            Mechanism::CacheEntries => {
                let (cache, options) = (node.cache()?, config.service.as_ref()?.cache?);
                let levels = cache.times_to_live(now).map(|left_us| (left_us as f64 / options.ttl_us as f64).min(1.0));
                let levels =
                    levels.chain(std::iter::repeat(0.0)).take(CACHE_ENTRIES.min(options.items.into())).collect();
                let entries = cache.entries(now);
                let expired = cache.times_to_live(now).count() - entries;
                (say::cache_entries(lang, entries, expired), Marks::Levels(levels, "--up"), expired > entries)
            }
            Mechanism::Latency => {
                let (calls, timeout_us) =
                    (self.counts.calls_to(&[machine]), config.service.as_ref()?.dependency?.call.timeout_us);
                let mean_us = (calls.response_us + calls.failed_us).checked_div(calls.served + calls.failed)?;
                (
                    say::call_time(lang, mean_us),
                    Marks::bar(mean_us, timeout_us, hop_colour(Hop::Dependency)),
                    2 * mean_us > timeout_us,
                )
            }
            Mechanism::Backlog => {
                let (rate, waiting) = (self.steady_calls(&|counts| counts.calls_to(&[machine])).0, state.waiting());
                let text =
                    if waiting < BACKLOG { service_stage::rate(lang, rate) } else { say::backlog(lang, rate, waiting) };
                (text, Marks::Dots(vec![(waiting, hop_colour(Hop::Database))]), waiting >= BACKLOG)
            }
        };
        Some(Reading { text, marks, is_alarming })
    }

    /// Returns the time after which nobody waits for an app server's answer.
    fn callers_timeout_us(&self) -> Micros {
        let config = self.world.config();
        config.load_balancers().map_or(Micros::MAX, |options| options.timeout_us).min(config.clients.timeout_us)
    }

    fn workers(&self, node: &Node) -> Option<Reading> {
        let worker = node.worker()?;
        let (busy, all) = (worker.busy(), worker.options().servers);
        let waiting = |hop| (node.app().map_or(0, |app| app.workers_waiting_on(hop)), hop_colour(hop));
        let mut groups = vec![waiting(Hop::Dependency), waiting(Hop::Database)];
        groups.push((usize::from(busy).saturating_sub(groups[0].0 + groups[1].0), "--up"));
        let text = say::workers(self.lang, busy, all, self.names);
        Some(Reading { text, marks: Marks::Slots(groups, all.into()), is_alarming: worker.queued() > u16::from(all) })
    }

    fn bulkhead(&self, hop: Hop, guard: &Guard) -> Option<Reading> {
        let (used, limit) = (guard.in_flight(), guard.policy().bulkhead?);
        let is_pool =
            hop == Hop::Database && self.world.config().service.as_ref()?.app.database.bulkhead != Some(limit);
        let text = if is_pool { say::connections } else { say::bulkhead }(self.lang, used, limit.calls);
        Some(Reading {
            text,
            marks: Marks::Slots(vec![(used.into(), hop_colour(hop))], limit.calls.into()),
            is_alarming: used >= limit.calls,
        })
    }

    fn arp_entry(&self, node: &Node) -> Option<Reading> {
        let to = node.client()?.next_hop()?;
        let is_stale = !self.holds_vip(to);
        let text = say::arp_entry(self.lang, &self.names.name(self.lang, to), is_stale);
        Some(Reading { text, marks: Marks::None, is_alarming: is_stale })
    }
}
