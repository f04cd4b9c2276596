//! Random faults in random services. Every request ends exactly once, a failed write has no effect, and nothing leaks.
//!
//! `HALAB_SEED=7 cargo test --test protocols service::random` replays one seed.

use std::collections::{BTreeMap, BTreeSet};

use ha_lab_engine::scenario::{Action, Run, Scenario, Target, parse};
use ha_lab_sim::{Domain, Event, MachineId, Rng, SimTime, Sink};
use ha_lab_systems::ha::client::Client;
use ha_lab_systems::ha::manager::LogRef;
use ha_lab_systems::ha::message::{OpKind, RequestId};
use ha_lab_systems::ha::note::{Note, Outcome};
use ha_lab_systems::ha::pool::Balancer;
use ha_lab_systems::ha::protection::Guard;
use ha_lab_systems::ha::service::Hop;
use ha_lab_systems::ha::{Ha, Node};
use ha_lab_test_support::sampling::{sample_or, seeds};
use serde_json::{Value, json};

const MS: u64 = 1_000;
const FAULTS: u64 = 16;
/// The longest that a request can take, with all its retries and the queues behind it.
const DRAIN_US: u64 = 40_000 * MS;

struct Draw(Rng);

impl Draw {
    fn number(&mut self, least: u64, most: u64) -> u64 {
        self.0.between(least, most)
    }

    fn flag(&mut self) -> bool {
        self.0.below(2) == 0
    }

    fn one_of<T: Clone>(&mut self, choices: &[T]) -> T {
        choices[self.0.below(choices.len() as u64) as usize].clone()
    }

    /// Returns an option that is on once in `times`.
    fn one_in(&mut self, times: u64, option: impl FnOnce(&mut Self) -> Value) -> Value {
        if self.0.below(times) == 0 { option(self) } else { Value::Null }
    }

    fn rate_limit(&mut self) -> Value {
        self.one_in(6, |draw| json!({"per_second": draw.number(5, 60), "burst": draw.number(0, 10)}))
    }

    fn budget(&mut self) -> Value {
        self.one_in(2, |draw| json!({"share_permille": draw.number(0, 500), "burst": draw.number(0, 10)}))
    }

    /// Returns the options that all callers have.
    fn protection(&mut self) -> Value {
        json!({
            "timeout_us": self.number(30, 800) * MS,
            "deadline_us": self.one_in(3, |draw| json!(draw.number(20, 1_500) * MS)),
            "circuit_breaker": self.one_in(3, |draw| json!({
                "window": draw.number(1, 12),
                "minimum_calls": draw.number(1, 12),
                "trial_calls": draw.number(1, 4),
                "open_us": draw.number(50, 1_000) * MS,
            })),
            "bulkhead": self.one_in(3, |draw| json!({"calls": draw.number(1, 10), "wait_us": draw.one_of(&[0, 200 * MS])})),
            "rate_limit": self.rate_limit(),
        })
    }

    fn policy(&mut self) -> Value {
        let retries = json!({
            "attempts": self.number(1, 3),
            "backoff_us": self.one_of(&[0, 50 * MS]),
            "full_jitter": self.flag(),
            "retry_budget": self.budget(),
        });
        with(self.protection(), &retries)
    }

    fn worker(&mut self) -> Value {
        json!({
            "service_us": self.number(1, 30) * MS,
            "servers": self.number(1, 12),
            "queue": self.number(0, 20),
            "rate_limit": self.rate_limit(),
            "shed_after_us": self.one_in(3, |draw| json!(draw.number(0, 300) * MS)),
        })
    }

    fn load_balancers(&mut self) -> Value {
        let retries = self.one_in(2, |draw| {
            json!({
                "most": draw.number(1, 2),
                "writes": draw.flag(),
                "budget": draw.budget(),
                "only_failed_connections": draw.flag(),
                "same_worker_after_us": draw.one_in(3, |_| json!(100 * MS)),
                "backoff_us": draw.one_of(&[0, 50 * MS]),
            })
        });
        let options = json!({
            "balancers": self.number(1, 2),
            "strategy": self.one_of(&["round_robin", "least_connections", "consistent_hash"]),
            "check": self.one_in(2, |draw| json!({"deep": draw.flag()})),
            "ejection": self.one_in(3, |_| json!({"base_us": 300 * MS})),
            "retries": retries,
        });
        with(self.protection(), &options)
    }

    fn cache(&mut self) -> Value {
        json!({
            "nodes": self.number(1, 3),
            "items": self.number(1, 30),
            "ttl_us": self.number(100, 3_000) * MS,
            "hashing": self.one_of(&["modulo", "consistent"]),
            "start": self.one_of(&["steady", "preloaded", "cold"]),
            "coalesce": self.flag(),
            "warm_up_items": self.one_of(&[0, 5]),
            "eject_us": self.one_of(&[0, 500 * MS]),
            "rate_limit": self.rate_limit(),
            "call": self.policy(),
        })
    }

    fn data_system(&mut self) -> Value {
        let detection = json!({"heartbeat_us": 200 * MS});
        let mode = self.one_of(&["async", "sync", "shared_storage"]);
        let pair = json!({"master_standby": {"detection": detection, "replication": {"mode": mode}}});
        let [proxy, discovery] = [json!({"proxy": {}}), json!("discovery")];
        let (system, router) = self.one_of(&[
            (json!({"single_node": {}}), discovery.clone()),
            (pair.clone(), discovery.clone()),
            (pair.clone(), proxy.clone()),
            (pair.clone(), json!("vip")),
            (pair, json!({"dns": {"ttl_us": 1_000 * MS}})),
            (json!({"master_standby": {"decision": {"manager": {}}}}), proxy.clone()),
            (json!({"master_standby": {"decision": {"sentinels": {"down_after_us": 1_000 * MS}}}}), discovery.clone()),
            (json!({"cluster": {"data": "through_the_log"}}), discovery.clone()),
            (json!({"cluster": {"manager": {"zookeeper": {}}, "data": "through_the_log"}}), discovery),
            (json!({"cluster": {"data": {"workers": {}}}}), proxy),
        ]);
        json!({"system": system, "router": router})
    }

    fn scenario(&mut self) -> Scenario {
        let fallbacks = json!({
            "stale_cache": self.flag(),
            "read_only_us": self.one_in(3, |_| json!(500 * MS)),
            "skip_dependency": self.flag(),
        });
        let app = json!({
            "nodes": self.number(1, 3),
            "worker": self.worker(),
            "connections": self.number(1, 10),
            "database": self.policy(),
            "fallbacks": fallbacks,
        });
        let service = json!({
            "load_balancers": self.one_in(2, Self::load_balancers),
            "app": app,
            "cache": self.one_in(2, Self::cache),
            "dependency": self.one_in(2, |draw| json!({"worker": draw.worker(), "call": draw.policy()})),
        });
        let clients = json!({
            "sites": self.number(1, 2),
            "mean_gap_us": self.number(20, 60) * MS,
            "canary_us": self.one_in(3, |_| json!(500 * MS)),
        });
        let latency = json!({"lo_us": 200, "hi_us": self.one_of(&[500, 20 * MS])});
        let ingresses = [Value::Null, json!({"keepalived": {}}), json!({"dns": {}}), json!({"global_balancer": {}})];
        let document = json!({
            "version": 1,
            "ingress": self.one_of(&ingresses),
            "service": service,
            "clients": with(self.policy(), &clients),
            "network": {"between_nodes": latency, "to_clients": latency},
        });
        let document = with(document, &self.data_system());
        parse(&document.to_string()).unwrap_or_else(|problems| panic!("{problems}\n{document}"))
    }

    /// Returns a fault or a repair. Client groups keep running, so that all their requests can end.
    fn action(&mut self, servers: &[Target]) -> Action {
        let (on, other) = (self.one_of(servers), self.one_of(&[servers, &[Target::ClientGroup(0)]].concat()));
        let actions = [
            Action::ProcessCrash { on },
            Action::MachineCrash { on },
            Action::ServiceCrash { on },
            Action::Stop { on },
            Action::Restart { on },
            Action::Freeze { on },
            Action::Thaw { on },
            Action::Slow { on, permille: 20_000 },
            Action::Gray { on, hang: self.flag() },
            Action::Recover { on },
            Action::Cut { from: on, to: other, both_ways: self.flag() },
            Action::Delay { between: (on, other), latency_us: 300_000, jitter_us: 0 },
            Action::Heal,
            Action::Load { permille: self.one_of(&[1_000, 3_000]) },
        ];
        self.one_of(&actions)
    }
}

fn with(mut options: Value, more: &Value) -> Value {
    super::merge(&mut options, more);
    options
}

/// The outcome of every request and probe, and the writes that a master has acknowledged.
#[derive(Default)]
struct Outcomes {
    open: BTreeMap<RequestId, SimTime>,
    served: u64,
    failed_writes: BTreeSet<RequestId>,
    acknowledged: BTreeSet<RequestId>,
    /// Requests that began or ended twice.
    repeated: Vec<RequestId>,
}

impl Sink<Ha> for Outcomes {
    fn event(&mut self, at: SimTime, _: u64, event: &Event<Ha>) {
        let Event::Note { note, .. } = *event else { return };
        match note {
            Note::Issued { id, .. } => self.repeated.extend(self.open.insert(id, at).map(|_| id)),
            Note::Finished { id, kind, outcome, .. } => {
                self.repeated.extend(self.open.remove(&id).is_none().then_some(id));
                self.served += u64::from(outcome == Outcome::Done && !id.is_probe);
                self.failed_writes.extend((kind == OpKind::Write && outcome == Outcome::Failed).then_some(id));
            }
            Note::Acknowledged { id, .. } => _ = self.acknowledged.insert(id),
            _ => {}
        }
    }
}

/// Returns the workers, queue slots and permits that user requests hold in a process.
fn held(node: &Node) -> u16 {
    let of_app = [Hop::Database, Hop::Cache, Hop::Dependency].map(|hop| node.app()?.guard(hop));
    let own = [node.client().map(Client::guard), node.balancer().map(Balancer::guard)];
    let permits = of_app.into_iter().chain(own).flatten().map(|guard: &Guard| guard.in_flight() + guard.waiting());
    let forwarded = node.balancer().into_iter().flat_map(Balancer::backends).map(|backend| backend.active[0]);
    permits.chain(forwarded).chain(node.worker().map(|worker| u16::from(worker.busy()) + worker.queued())).sum()
}

/// Runs one seed. Returns the number of requests that were served, and of the writes that failed.
fn check(seed: u64) -> (u64, usize) {
    let mut draw = Draw(Rng::keyed(seed, Domain::Step, 0, 0));
    let scenario = draw.scenario();
    let (mut run, mut outcomes, mut faults) = (Run::new(&scenario, seed), Outcomes::default(), Vec::new());
    run.start(&mut outcomes);
    let layout = run.layout().clone();
    let machines = layout.parts().into_iter().map(|(id, _)| id).filter(|id| !layout.clients.contains(id));
    let servers: Vec<Target> = machines.map(|id| Target::of(&layout, id)).collect();
    for _ in 0..FAULTS {
        run.run_until(run.now().after(draw.number(1, 1_000) * MS), &mut outcomes);
        let action = draw.action(&servers);
        // An action that doesn't apply to its machine is skipped.
        faults.extend(run.act(&action, &mut outcomes).ok().map(|()| (run.now(), action)));
    }
    let repairs = |on| {
        [Action::Thaw { on }, Action::Recover { on }, Action::Restart { on }, Action::Slow { on, permille: 1_000 }]
    };
    for repair in servers.iter().copied().flat_map(repairs).chain([Action::Heal]) {
        _ = run.act(&repair, &mut outcomes);
    }
    run.run_until(run.now().after(3_000 * MS), &mut outcomes);
    run.act(&Action::Load { permille: 0 }, &mut outcomes).unwrap();
    let stopped = run.now();
    run.run_until(stopped.after(DRAIN_US), &mut outcomes);

    let replay =
        || format!("HALAB_SEED={seed} cargo test --test protocols service::random\n{}\n{faults:?}", scenario.to_json());
    assert_eq!(outcomes.repeated, [], "a request began or ended twice\n{}", replay());
    assert_eq!(outcomes.open.iter().find(|(_, since)| **since <= stopped), None, "a request never ended\n{}", replay());
    let mut applied = outcomes.acknowledged;
    for (id, machine) in run.world().machines() {
        let Some(node) = machine.process() else { continue };
        assert_eq!(held(node), 0, "{:?} leaks\n{}", layout.part(id), replay());
        let logs = node.data_nodes().map(|data| LogRef::Data(data.log())).chain(node.log());
        applied.extend(logs.flat_map(LogRef::newest_first).filter_map(|(_, entry)| entry.request));
    }
    assert_eq!(applied.intersection(&outcomes.failed_writes).next(), None, "a failed write took effect\n{}", replay());
    // Probes hold slots too. An app server that shuts down exits only when it has none left.
    for on in layout.service.apps.iter().map(|app| Target::of(&layout, *app)) {
        _ = run.act(&Action::Stop { on }, &mut ());
    }
    run.run_until(run.now().after(DRAIN_US / 2), &mut ());
    let is_stuck = |app: &&MachineId| run.world().machine(**app).process().is_some();
    assert_eq!(layout.service.apps.iter().find(is_stuck), None, "a probe never ended\n{}", replay());
    (outcomes.served, outcomes.failed_writes.len())
}

#[test]
fn every_request_ends_exactly_once_and_frees_what_it_held() {
    let runs: Vec<_> = seeds(sample_or(60, 300)).map(check).collect();
    let mixed = runs.iter().filter(|(served, failed_writes)| *served > 20 && *failed_writes > 0).count();
    println!("{mixed} of {} runs have both served requests and failed writes", runs.len());
    assert!(runs.len() == 1 || 2 * mixed > runs.len(), "the runs exercise too little");
}
