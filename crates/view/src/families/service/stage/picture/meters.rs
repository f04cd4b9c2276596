//! The mechanisms on a card, such as its workers, queue and circuit breaker, read from the machine's state.

use ha_lab_sim::{MachineId, Micros};
use ha_lab_systems::ha::action::USUAL;
use ha_lab_systems::ha::message::Timer;
use ha_lab_systems::ha::protection::{BreakerState, Guard};
use ha_lab_systems::ha::service::{Failure, Hop};
use ha_lab_systems::ha::{Node, Part};
use ha_lab_text::Lang;
use ha_lab_text::families::service::stage as service;
use ha_lab_text::stage::{mechanism as say, rates};

use super::Source;
use crate::export::figure::TextStyle;
use crate::families::service::stage::gauge_choice::GaugeKind;
use crate::families::service::stage::mechanism::Mechanism;
use crate::stage::card::marks::Marks;
use crate::stage::card::parts::PADDING;
use crate::stage::legend::{BUSY, SATURATED, queue_colours};
use crate::stage::marks::Tint;
use crate::stage::{Card, Gauge, Meter};

/// The number of cache entries that are drawn.
const CACHE_ENTRIES: usize = 20;
/// The waiting messages from which a data node has a backlog. Fewer come and go too quickly to read.
pub(super) const BACKLOG: usize = 8;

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
    /// Gives a card the mechanism that a lesson is about, or else the first that is in trouble, or else the first. The tooltip
    /// has them all.
    pub(super) fn add_meter(&self, card: &mut Card, mechanisms: &[Mechanism]) {
        let (machine, width) = (card.machine, card.rect.w - 2.0 * PADDING);
        let read = |mechanism: &Mechanism| Some((*mechanism, self.read(machine, *mechanism, width, self.lang)?));
        let all: Vec<_> = mechanisms.iter().filter_map(read).collect();
        let texts = all.iter().map(|(_, reading)| reading.text.as_str());
        card.detail = [card.detail.as_str()]
            .into_iter()
            .chain(texts)
            .filter(|text| !text.is_empty())
            .collect::<Vec<_>>()
            .join(" · ");
        let subject = all.iter().find(|(mechanism, reading)| self.is_subject(machine, *mechanism, reading));
        // The protection that is at work explains more than the queue does.
        let alarming =
            all.iter().filter(|(_, reading)| reading.is_alarming).min_by_key(|(mechanism, _)| match mechanism {
                Mechanism::Workers => 2,
                Mechanism::Queue => 1,
                _ => 0,
            });
        // An author who points at a server with a breaker means the breaker.
        let is_pointed_at = self.view.focus.iter().any(|(focus, _)| *focus == machine);
        let breaker = all.iter().find(|(mechanism, _)| is_pointed_at && matches!(mechanism, Mechanism::Breaker(_)));
        let Some((mechanism, reading)) = subject.or(alarming).or(breaker).or(all.first()) else { return };
        let has_text = reading.is_alarming
            || self.shows_numbers(machine)
            || *mechanism == Mechanism::Backlog && self.lacks_cache()
            || matches!(
                mechanism,
                Mechanism::Bucket(_) | Mechanism::Breaker(_) | Mechanism::RetryBudget | Mechanism::DnsEntry
            );
        card.gauge = Gauge::Meter(Meter {
            text: if has_text { reading.text.clone() } else { String::new() },
            ink: match mechanism {
                Mechanism::Retries => Tint::Retry.property(),
                _ if reading.is_alarming => "--warn",
                _ => "--muted",
            },
            is_subject: subject.is_some(),
            marks: reading.marks.clone(),
        });
    }

    fn is_subject(&self, machine: MachineId, mechanism: Mechanism, reading: &Reading) -> bool {
        let kind = match mechanism {
            Mechanism::Workers => GaugeKind::Workers,
            Mechanism::Queue => GaugeKind::Queue,
            Mechanism::Bucket(_) => GaugeKind::Bucket,
            Mechanism::Breaker(_) => GaugeKind::Breaker,
            Mechanism::Bulkhead(hop) if self.is_connection_pool(hop) => GaugeKind::ConnectionPool,
            Mechanism::Bulkhead(_) => GaugeKind::Bulkhead,
            Mechanism::RetryBudget => GaugeKind::RetryBudget,
            Mechanism::Retries => GaugeKind::Retries,
            Mechanism::VrrpPriority => GaugeKind::VrrpPriority,
            Mechanism::ArpEntry => GaugeKind::ArpEntry,
            Mechanism::DnsEntry => GaugeKind::DnsEntry,
            Mechanism::CacheEntries => GaugeKind::CacheEntries,
            Mechanism::Latency if reading.is_alarming => GaugeKind::UsualLatency,
            Mechanism::Latency => GaugeKind::Latency,
            Mechanism::Backlog => GaugeKind::Backlog,
        };
        let capacity = match (kind, &reading.marks, self.process(machine).and_then(Node::worker)) {
            (GaugeKind::Workers, _, Some(worker)) => Some(worker.options().servers.into()),
            (GaugeKind::Queue, _, Some(worker)) => Some(worker.options().queue.into()),
            // The number of a cache's entries varies.
            (GaugeKind::CacheEntries, ..) => None,
            (_, Marks::Slots(_, all), _) => Some(*all),
            _ => Some(0),
        };
        self.view.focus.iter().any(|(focus, choice)| *focus == machine && choice.matches(kind, capacity))
    }

    /// Whether it is the connection pool that limits the calls on a hop, and not a bulkhead.
    fn is_connection_pool(&self, hop: Hop) -> bool {
        let service = self.world.config().service.as_ref();
        hop == Hop::Database
            && service.is_some_and(|service| service.app.database.bulkhead != service.app.database_policy().bulkhead)
    }

    /// Whether a cache node is down, so that the database's load explains something.
    fn lacks_cache(&self) -> bool {
        self.world.config().layout.service.caches.iter().any(|cache| self.process(*cache).is_none())
    }

    /// Whether a machine has rejected a call for this reason in the last second.
    fn rejects(&self, machine: MachineId, reason: Failure) -> bool {
        self.counts.failures().any(|(at, why, _)| (at, why) == (machine, reason))
    }

    /// Says what a client group's retries add to the load.
    pub(super) fn retries(&self, machine: MachineId) -> Option<String> {
        crate::stage::rates::retries_of(self.player, machine).map(|rate| rates::retries(self.lang, rate))
    }

    fn read(&self, machine: MachineId, mechanism: Mechanism, max_width: f64, lang: Lang) -> Option<Reading> {
        let (node, state) = (self.process(machine)?, self.world.machine(machine));
        let (config, now) = (self.world.config(), state.local(self.world.now()));
        let guard = |hop| node.guards().find(|(own, _)| *own == hop).map(|(_, guard)| guard);
        let (text, marks, is_alarming) = match mechanism {
            Mechanism::Workers | Mechanism::Queue => return self.workers(machine, mechanism, lang),
            Mechanism::Bulkhead(hop) => return self.bulkhead(machine, hop, guard(hop)?, lang),
            Mechanism::ArpEntry => return self.arp_entry(node, lang),
            Mechanism::Retries => {
                (rates::retries(lang, crate::stage::rates::retries_of(self.player, machine)?), Marks::None, true)
            }
            Mechanism::Bucket(hop) => {
                let (tokens, size) = match hop {
                    Some(hop) => guard(hop)?.bucket(now),
                    None => node.worker()?.bucket(now),
                }?;
                (
                    say::tokens(lang, tokens, size),
                    Marks::Slots(vec![(tokens as usize, BUSY)], size as usize),
                    tokens == 0 || self.rejects(machine, Failure::RateLimited),
                )
            }
            Mechanism::RetryBudget => {
                let (tokens, size) = (node.client()?.guard().tokens()?, config.clients.retry_budget?.burst);
                (
                    say::retry_budget(lang, tokens.left()),
                    Marks::Slots(vec![(tokens.left() as usize, Tint::Retry.property())], size.into()),
                    tokens.is_spent(),
                )
            }
            Mechanism::Breaker(hop) => {
                let state = guard(hop)?.breaker()?.state();
                (say::breaker(lang, state).to_owned(), Marks::Switch(state), state != BreakerState::Closed)
            }
            Mechanism::VrrpPriority => {
                let keepalived = node.keepalived()?;
                (say::priority(lang, keepalived.priority()), Marks::None, !keepalived.is_program_up())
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
                (
                    text,
                    Marks::bar(time.current_us, timeout_us, if time.is_slow() { SATURATED } else { BUSY }),
                    time.is_slow(),
                )
            }
            Mechanism::Backlog => return self.backlog(machine, max_width, lang),
        };
        Some(Reading { text, marks, is_alarming })
    }

    /// Returns a data node's load and queue, unless it has neither.
    fn backlog(&self, machine: MachineId, max_width: f64, lang: Lang) -> Option<Reading> {
        let (rate, waiting) = (self.rate_to(&[machine]), self.world.machine(machine).waiting());
        let is_alarming = waiting >= BACKLOG;
        let text = if is_alarming {
            let queued = service::queued(lang, waiting.try_into().unwrap_or(u16::MAX));
            first_fitting(&[say::backlog(lang, rate, waiting), queued], max_width)
        } else {
            service::rate(lang, rate)
        };
        let marks = Marks::Queue(vec![if is_alarming { SATURATED } else { BUSY }; waiting.min(64)], 0);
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

    /// Returns a server's queue and workers, with the numbers of one of them.
    fn workers(&self, machine: MachineId, mechanism: Mechanism, lang: Lang) -> Option<Reading> {
        let (worker, is_alarming) = (self.process(machine)?.worker()?, self.is_overloaded(machine));
        let (busy, options) = (worker.busy(), worker.options());
        let queue = (options.queue > 0).then(|| Marks::Queue(queue_colours(self.world, machine), options.queue.into()));
        let slots =
            Marks::Slots(vec![(busy.into(), if is_alarming { SATURATED } else { BUSY })], options.servers.into());
        let text = match mechanism {
            Mechanism::Queue => say::queue(lang, worker.queued(), options.queue),
            _ => say::workers(lang, busy, options.servers, self.names),
        };
        Some(Reading { text, marks: Marks::Row(queue.into_iter().chain([slots]).collect()), is_alarming })
    }

    fn bulkhead(&self, machine: MachineId, hop: Hop, guard: &Guard, lang: Lang) -> Option<Reading> {
        let (used, limit) = (guard.in_flight(), guard.policy().bulkhead?);
        let is_pool = self.is_connection_pool(hop);
        let text = if is_pool { say::connections } else { say::bulkhead }(lang, used, limit.calls);
        let is_alarming = used >= limit.calls || !is_pool && self.rejects(machine, Failure::BulkheadFull);
        Some(Reading {
            text,
            marks: Marks::Slots(vec![(used.into(), if is_alarming { SATURATED } else { BUSY })], limit.calls.into()),
            is_alarming,
        })
    }

    fn arp_entry(&self, node: &Node, lang: Lang) -> Option<Reading> {
        let to = node.client()?.next_hop()?;
        let is_alarming = !self.holds_vip(to);
        let is_stale = is_alarming && self.world.config().layout.entry_points().iter().any(|id| self.holds_vip(*id));
        let text = say::arp_entry(lang, &self.names.name(lang, to), is_stale);
        Some(Reading { text, marks: Marks::None, is_alarming })
    }
}
