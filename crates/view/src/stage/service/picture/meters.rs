//! The mechanisms on a card, such as its workers, queue and circuit breaker, read from the machine's state.

use ha_lab_sim::{MachineId, Micros};
use ha_lab_systems::ha::action::USUAL;
use ha_lab_systems::ha::ingress::Keepalived;
use ha_lab_systems::ha::message::Timer;
use ha_lab_systems::ha::protection::{BreakerState, Guard};
use ha_lab_systems::ha::service::Hop;
use ha_lab_systems::ha::{Node, Part};
use ha_lab_text::{mechanism as say, service_stage};

use super::marks::{Area, Marks};
use super::{Label, Source};
use crate::Rect;
use crate::figure::TextStyle;
use crate::legend::{ABANDONED, BUSY, hop_colour};
use crate::stage::service::mechanism::{HEADER, Mechanism, TALL_ROW, per_row, room};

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

/// How long a server takes for a call.
#[derive(Clone, Copy)]
pub(super) struct CallTime {
    pub current_us: Micros,
    usual_us: Micros,
    is_slowed_down: bool,
}

impl CallTime {
    pub(super) fn is_slow(self) -> bool {
        // The margin is for the network, and for the random times of a few calls.
        self.is_slowed_down || self.current_us > 4 * self.usual_us + 100_000
    }
}

/// Returns the first of these texts that fits into a line of a card, or else the last.
pub(super) fn first_fitting(texts: &[String], max_width: f64) -> String {
    let fits = |text: &&String| super::fits(text, max_width, TextStyle::plain(0.0, ""));
    texts.iter().find(fits).or(texts.last()).cloned().unwrap_or_default()
}

impl Source<'_> {
    /// Returns as many of a machine's mechanisms as its card has room for.
    pub(super) fn meters(&self, machine: MachineId, mechanisms: &[Mechanism], card: Rect) -> Vec<Meter> {
        let columns = per_row(card.w);
        let row = ((card.h - HEADER) / mechanisms.len().min(room(card)).div_ceil(columns).max(1) as f64).min(TALL_ROW);
        let w = (card.w - PADDING) / columns as f64 - PADDING;
        let meter = |(index, reading): (usize, Reading)| {
            let rect = Rect {
                x: PADDING + (index % columns) as f64 * (w + PADDING),
                y: HEADER - 3.0 + (index / columns) as f64 * row,
                w,
                h: row,
            };
            Meter {
                rect,
                label: self.label(&reading.text, w, TextStyle::plain(11.5, "")),
                ink: if reading.is_alarming { "--down" } else { "--muted" },
                areas: reading.marks.draw(Rect { y: rect.y + 16.0, h: row - 20.0, ..rect }),
            }
        };
        mechanisms
            .iter()
            .filter_map(|mechanism| self.read(machine, *mechanism, w))
            .take(room(card))
            .enumerate()
            .map(meter)
            .collect()
    }

    fn read(&self, machine: MachineId, mechanism: Mechanism, max_width: f64) -> Option<Reading> {
        let (lang, node, state) = (self.lang, self.process(machine)?, self.world.machine(machine));
        let (config, now) = (self.world.config(), state.local(self.world.now()));
        let guard = |hop| node.guards().find(|(own, _)| *own == hop).map(|(_, guard)| guard);
        let (text, marks, is_alarming) = match mechanism {
            Mechanism::Workers => return self.workers(node),
            Mechanism::Bulkhead(hop) => return self.bulkhead(hop, guard(hop)?),
            Mechanism::ArpEntry => return self.arp_entry(node),
            Mechanism::Queue => {
                let worker = node.worker()?;
                let abandoned = crate::legend::abandoned(self.world, machine);
                let groups = vec![(abandoned, ABANDONED), (usize::from(worker.queued()) - abandoned, "--req")];
                (
                    say::queue(lang, worker.queued(), worker.options().queue),
                    Marks::Dots(groups, worker.options().queue.into()),
                    worker.overflows(),
                )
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
                let is_stale = self.process(to).is_none() || self.is_cut(machine, to);
                (
                    first_fitting(&say::dns_entry(lang, &self.names.name(lang, to), left_us, is_stale), max_width),
                    Marks::bar(left_us, ttl_us, if is_stale { "--down-line" } else { "--edge" }),
                    is_stale,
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
                let (time, timeout_us) = (self.call_time(machine)?, config.dependency()?.call.timeout_us);
                // The card's line has the time of a slow call.
                let text = if time.is_slow() { say::usual_time } else { say::call_time }(lang, time.usual_us);
                (text, Marks::bar(time.current_us, timeout_us, hop_colour(Hop::Dependency)), time.is_slow())
            }
            Mechanism::Backlog => return self.backlog(machine, max_width),
        };
        Some(Reading { text, marks, is_alarming })
    }

    /// Returns a data node's load and queue, unless it has neither.
    fn backlog(&self, machine: MachineId, max_width: f64) -> Option<Reading> {
        let (lang, rate, waiting) = (self.lang, self.rate_to(&[machine]), self.world.machine(machine).waiting());
        let is_alarming = waiting >= BACKLOG;
        let text = if is_alarming {
            let queued = service_stage::queued(lang, waiting.try_into().unwrap_or(u16::MAX));
            first_fitting(&[say::backlog(lang, rate, waiting), queued], max_width)
        } else {
            service_stage::rate(lang, rate)
        };
        let marks = Marks::Dots(vec![(waiting, hop_colour(Hop::Database))], 0);
        (rate > 0 || is_alarming).then_some(Reading { text, marks, is_alarming })
    }

    /// Returns a server's service time with its slowdown, which callers don't see if they time out or their breaker is open. For
    /// the dependency, it is the time that they have waited if that is longer.
    pub(super) fn call_time(&self, machine: MachineId) -> Option<CallTime> {
        let usual_us = self.process(machine)?.worker()?.options().service_us;
        let (permille, calls) = (self.world.machine(machine).slow_permille(), self.counts.calls_to(&[machine]));
        let waited_us = (calls.response_us + calls.failed_us).checked_div(calls.served + calls.failed);
        let waited_us = waited_us.filter(|_| self.part(machine) == Part::Dependency).unwrap_or(0);
        let current_us = (usual_us.saturating_mul(permille.into()) / u64::from(USUAL)).max(waited_us);
        Some(CallTime { current_us, usual_us, is_slowed_down: permille > USUAL })
    }

    fn workers(&self, node: &Node) -> Option<Reading> {
        let worker = node.worker()?;
        let (busy, all) = (worker.busy(), worker.options().servers);
        let waiting = |hop| (node.app().map_or(0, |app| app.workers_waiting_on(hop)), hop_colour(hop));
        let mut groups = vec![waiting(Hop::Dependency), waiting(Hop::Database)];
        groups.push((usize::from(busy).saturating_sub(groups[0].0 + groups[1].0), BUSY));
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
