//! What the inspector shows about a service's machines, and the table of its tiers.

use ha_lab_engine::player::Player;
use ha_lab_sim::{MachineId, Status};
use ha_lab_systems::ha::Node;
use ha_lab_systems::ha::ingress::Ingress;
use ha_lab_systems::ha::kubernetes::inspect::is_free_slot;
use ha_lab_systems::ha::pool::inspect::backend_status;
use ha_lab_systems::ha::protection::Guard;
use ha_lab_systems::ha::service::{Hop, Tier};
use ha_lab_systems::measure::{Calls, TierCounts};
use ha_lab_text::families::service::{pool, tier_facts as words};
use ha_lab_text::stage::tiers;
use ha_lab_text::{Lang, Names, count, duration, machine_status, ppm};

/// A variable's name and value.
pub type Fact = (&'static str, String);

/// The state of a machine in a service.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MachineFacts {
    /// The machine's own variables.
    pub own: Vec<Fact>,
    /// A heading and the variables for each kind of call that it makes.
    pub calls: Vec<(String, Vec<Fact>)>,
    /// A balancer's backends: name, status, and requests in flight.
    pub backends: Vec<[String; 3]>,
}

impl MachineFacts {
    /// Returns the state of a machine at the playhead. It is empty outside services. Without a process, only Kubernetes' records remain.
    pub fn of(player: &Player, machine: MachineId, names: &Names, lang: Lang) -> Self {
        let world = player.world();
        let recorded = crate::families::kubernetes::facts::facts(world, machine, names, lang);
        let Some(process) = world.machine(machine).process().filter(|_| world.config().is_service()) else {
            return Self { own: recorded, ..Self::default() };
        };
        let backends =
            process.balancer().into_iter().flat_map(|balancer| balancer.nodes().iter().zip(balancer.backends()));
        let backends = backends.enumerate().filter(|(_, (node, _))| !is_free_slot(world, **node)).map(
            |(index, (node, backend))| {
                let status = pool::standing(lang, backend_status(world, machine, index));
                [names.name(lang, *node), status, backend.active[0].to_string()]
            },
        );
        let calls =
            process.guards().map(|(hop, guard)| (words::calls_heading(lang, hop), guard_facts(hop, guard, lang)));
        Self {
            own: [recorded, own_facts(player, machine, process, names, lang)].concat(),
            calls: calls.collect(),
            backends: backends.collect(),
        }
    }
}

/// Returns the calls per second that `select` picks at the playhead, and their sum over the latest steady seconds.
pub(crate) fn steady_calls(player: &Player, select: &dyn Fn(&TierCounts) -> Calls) -> (u64, Calls) {
    let tiers = player.metrics_recorder().tiers();
    let calls = tiers.map_or_default(|tiers| tiers.steady_calls(player.now(), select).1);
    (crate::stage::rates::calls(player, &|counts| select(counts).sent), calls)
}

fn own_facts(player: &Player, machine: MachineId, process: &Node, names: &Names, lang: Lang) -> Vec<Fact> {
    let (t, world) = (words::texts(lang), player.world());
    let yes_or_no = |is_true: bool| if is_true { lang.texts().yes } else { lang.texts().no }.to_owned();
    let (_, calls) = steady_calls(player, &|counts| counts.calls_to(&[machine]));
    let mut facts = Vec::new();
    if let Some(keepalived) = process.keepalived() {
        let program = if keepalived.is_program_up() { Status::Up } else { Status::Crashed };
        facts.push((t.vrrp_state, words::vrrp_state(keepalived.state()).to_owned()));
        facts.push((t.vrrp_priority, keepalived.priority().to_string()));
        facts.push((t.program, machine_status(lang, program).to_owned()));
    }
    // A pool's machines have facts of their own.
    let is_in_pool = world.config().layout.is_pool() && world.config().layout.service.dependency != Some(machine);
    if !is_in_pool && (process.worker().is_some() || process.balancer().is_some()) {
        let layout = &world.config().layout;
        let rates = crate::stage::rates::by_machine(player, layout.tier(layout.part(machine)));
        facts.push((t.calls_per_second, count(crate::stage::rates::sum_of(&rates, &[machine]))));
        if let Some(worker) = process.worker() {
            facts.push((t.workers, format!("{} / {}", worker.busy(), worker.options().servers)));
            facts.push((t.queue, format!("{} / {}", worker.queued(), worker.options().queue)));
        }
    }
    if let Some(app) = process.app() {
        facts.extend(process.write_target(0).map(|to| (t.writes_to, names.name(lang, to))));
        let can_be_read_only =
            world.config().service.as_ref().and_then(|service| service.app.fallbacks.read_only_us).is_some();
        facts.extend(can_be_read_only.then(|| (t.read_only, yes_or_no(app.is_read_only()))));
    }
    if let Some(cache) = process.cache() {
        facts.push((t.entries, count(cache.entries(world.machine(machine).local(player.now())) as u64)));
        facts.push((t.hit_rate, hit_rate(calls, lang)));
        facts.extend(cache.is_warming_up().then(|| (t.warming_up, yes_or_no(true))));
    }
    let config = world.config();
    let has_one_front = config.ingress.is_some() || !config.layout.service.load_balancers.is_empty();
    let front = process.client().and_then(|client| client.next_hop().filter(|_| has_one_front));
    facts.extend(front.map(|to| (t.sends_to, names.name(lang, to))));
    facts
}

fn guard_facts(hop: Hop, guard: &Guard, lang: Lang) -> Vec<Fact> {
    let (t, bulkhead) = (words::texts(lang), guard.policy().bulkhead);
    let limit = bulkhead.map_or_else(String::new, |bulkhead| format!(" / {}", bulkhead.calls));
    let mut facts =
        vec![(if hop == Hop::Database { t.connections } else { t.in_flight }, format!("{}{limit}", guard.in_flight()))];
    facts.extend(bulkhead.filter(|bulkhead| bulkhead.wait_us > 0).map(|_| (t.waiting, guard.waiting().to_string())));
    facts.extend(guard.tokens().map(|tokens| (t.retry_budget, tokens.left().to_string())));
    facts
}

/// Formats a share as a whole percentage, or a dash if there is nothing to divide.
fn percent(part: u64, all: u64, lang: Lang) -> String {
    (100 * part + all / 2).checked_div(all).map_or_else(|| "–".to_owned(), |percent| ppm(lang, percent as u32 * 10_000))
}

fn hit_rate(calls: Calls, lang: Lang) -> String {
    percent(calls.served, calls.served + calls.misses, lang)
}

/// The fewest calls in a second whose missing answers are no coincidence.
const MIN_PENDING: u64 = 4;

/// One tier's current load, errors and latency, as its callers see them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TierRow {
    /// The tier's name, for a cache with its hit rate.
    pub name: String,
    /// The calls per second, the share that failed, and the mean latency of the others.
    pub values: [String; 3],
    /// Whether any call failed.
    pub has_errors: bool,
}

/// Returns a row for each tier that requests pass through. There are none outside services.
pub fn tier_rows(player: &Player, lang: Lang) -> Vec<TierRow> {
    let Some(traffic) = player.metrics_recorder().tiers() else { return Vec::new() };
    let (config, layout) = (player.world().config(), player.run().layout());
    let row = |tier: Tier| {
        let machines = match tier {
            Tier::Ingress if matches!(config.ingress, Some(Ingress::Dns(_))) => Vec::new(),
            Tier::Database if layout.is_pool() => Vec::new(),
            // Proxies don't report how their calls end, so the database is measured in front of them.
            Tier::Database if !layout.fronts().is_empty() => layout.fronts().to_vec(),
            _ => layout.machines_of(tier),
        };
        let (rate, calls) = steady_calls(player, &|counts| counts.calls_to(&machines));
        let name = tiers::heading(lang, tier, config);
        let latency = calls.mean_response_us().map_or_else(|| "–".to_owned(), |us| duration(lang, us));
        // A call counts as an error only when it ends, which may be after a long timeout.
        let last = traffic.last_second(player.now()).calls_to(&machines);
        let are_pending = last.failed == 0 && last.sent >= MIN_PENDING && 4 * (last.served + last.misses) < last.sent;
        let (errors, latency) = if are_pending {
            (words::texts(lang).pending.to_owned(), "–".to_owned())
        } else {
            (percent(calls.failed, calls.served + calls.misses + calls.failed, lang), latency)
        };
        (!machines.is_empty()).then(|| TierRow {
            name: if tier == Tier::Cache {
                words::with_hit_rate(lang, name, &hit_rate(calls, lang))
            } else {
                name.to_owned()
            },
            values: [count(rate), errors, latency],
            has_errors: calls.failed > 0 || are_pending,
        })
    };
    Tier::ALL.iter().copied().filter(|tier| !matches!(tier, Tier::Clients | Tier::Router)).filter_map(row).collect()
}
