//! Each protection of a caller works on every hop, and each protection of a server in every tier.

use ha_lab_engine::scenario::{Action, Target};
use ha_lab_sim::{MachineId, Micros};
use ha_lab_systems::ha::note::Outcome;
use ha_lab_systems::ha::protection::BreakerState;
use ha_lab_systems::ha::service::{Failure, Hop, Note};
use serde_json::{Value, json};

use super::Lab;
use super::small::{Trace, small};

const MS: Micros = 1_000;
const HOPS: [Hop; 5] = [Hop::Service, Hop::Backends, Hop::Database, Hop::Cache, Hop::Dependency];

/// A service with a call policy on one hop.
struct Protected {
    lab: Lab,
    caller: Target,
    servers: Vec<Target>,
}

impl Protected {
    fn new(hop: Hop, policy: &Value) -> Self {
        let (changes, caller, servers) = match hop {
            Hop::Service => (json!({"clients": policy}), Target::ClientGroup(0), vec![Target::App(0)]),
            Hop::Backends => (
                json!({"service": {"load_balancers": as_balancer(policy), "app": {"nodes": 4}}}),
                Target::LoadBalancer(0),
                (0..4).map(Target::App).collect(),
            ),
            Hop::Database => (json!({"service": {"app": {"database": policy}}}), Target::App(0), vec![Target::Node(0)]),
            Hop::Cache => {
                (json!({"service": {"cache": {"call": policy, "eject_us": 0}}}), Target::App(0), vec![Target::Cache(0)])
            }
            Hop::Dependency => {
                let dependency = json!({"share_permille": 1_000, "worker": {"service_us": MS}, "call": policy});
                (json!({"service": {"dependency": dependency}}), Target::App(0), vec![Target::Dependency])
            }
        };
        Self { lab: small(&[changes]), caller, servers }
    }

    fn on_servers(mut self, action: impl Fn(Target) -> Action) -> Self {
        for on in &self.servers {
            self.lab.act(&action(*on));
        }
        self
    }

    fn failing(self) -> Self {
        self.on_servers(|on| Action::Gray { on, hang: false })
    }

    fn hanging(self) -> Self {
        self.on_servers(|on| Action::Gray { on, hang: true })
    }

    fn server_ids(&self) -> Vec<MachineId> {
        self.servers.iter().map(|server| self.lab.id(*server)).collect()
    }

    fn rejected(&self, why: Failure) -> usize {
        self.lab.failures(self.caller, why) as usize
    }
}

/// Returns a call policy in the options of a load balancer.
fn as_balancer(policy: &Value) -> Value {
    let mut balancer = json!({"check": null, "retries": null});
    for (name, value) in policy.as_object().unwrap() {
        match name.as_str() {
            "attempts" => balancer["retries"]["most"] = json!(value.as_u64().unwrap() - 1),
            "backoff_us" | "full_jitter" => balancer["retries"][name] = value.clone(),
            "retry_budget" => {}
            _ => balancer[name] = value.clone(),
        }
    }
    if policy.get("attempts").is_some() {
        balancer["retries"]["budget"] = policy["retry_budget"].clone();
    }
    balancer
}

/// Returns the shortest and the longest value, in whole milliseconds.
fn span_ms(values_us: impl Iterator<Item = Micros>) -> (u64, u64) {
    values_us.fold((u64::MAX, 0), |(least, most), us| (least.min(us / MS), most.max(us / MS)))
}

fn latencies_ms(trace: &Trace) -> (u64, u64) {
    span_ms(trace.requests().iter().map(|request| request.took_us))
}

#[test]
fn a_deadline_limits_all_attempts_together() {
    for hop in HOPS {
        for (deadline_us, attempts, took_ms) in [(None, 4, 800), (Some(500 * MS), 3, 500)] {
            let policy = json!({"timeout_us": 200 * MS, "attempts": 4, "backoff_us": 0, "deadline_us": deadline_us});
            let mut service = Protected::new(hop, &policy).hanging();
            let trace = service.lab.trace_to_the_end(1);
            assert!(trace.attempts(&service.server_ids()).iter().all(|times| times.len() == attempts), "{hop:?}");
            let (shortest, longest) = latencies_ms(&trace);
            assert!(shortest >= took_ms && longest <= took_ms + 5, "{hop:?}: {shortest} to {longest} ms");
        }
    }
}

#[test]
fn a_call_ends_at_once_if_its_backoff_would_outlast_the_deadline() {
    for hop in HOPS {
        let policy = json!({"attempts": 2, "backoff_us": 1_000 * MS, "deadline_us": 300 * MS});
        let (shortest, longest) = latencies_ms(&Protected::new(hop, &policy).failing().lab.trace_to_the_end(1));
        assert!(shortest <= longest && longest <= 5, "{hop:?}: {longest} ms");
    }
}

#[test]
fn the_clients_deadline_reaches_the_call_to_the_database() {
    let changes = json!({"clients": {"deadline_us": 300 * MS}, "service": {"load_balancers": {}}});
    let mut lab = small(&[changes]);
    let trace = lab.act(&Action::Gray { on: Target::Node(0), hang: true }).trace_to_the_end(1);
    let to_database = trace.service_notes().filter_map(|note| match note {
        Note::Called { to, took_us, .. } if to == lab.id(Target::Node(0)) => Some(took_us),
        _ => None,
    });
    assert_eq!(span_ms(to_database), (299, 299), "the deadline less the app server's service time");
}

#[test]
fn a_short_deadline_ejects_a_silent_cache_node_but_not_a_slow_one() {
    let ejections = |action: Action| {
        let cache = json!({"service_us": 8 * MS, "call": {"timeout_us": 500 * MS, "deadline_us": 5 * MS}});
        let trace = small(&[json!({"service": {"cache": cache}})]).act(&action).trace(2);
        trace.service_notes().filter(|note| matches!(note, Note::CacheEjected { on: true, .. })).count()
    };
    assert_eq!(ejections(Action::Load { permille: 1_000 }), 0);
    assert_eq!(ejections(Action::Freeze { on: Target::Cache(0) }), 1);
}

#[test]
fn backoff_doubles_and_jitter_spreads_it() {
    for hop in HOPS {
        for (full_jitter, from, to) in [(false, 100, 150), (true, 0, 100)] {
            let policy = json!({"attempts": 3, "backoff_us": 100 * MS, "full_jitter": full_jitter});
            let mut service = Protected::new(hop, &policy).failing();
            let attempts = service.lab.trace_to_the_end(3).attempts(&service.server_ids());
            for (retry, factor) in [(1, 1), (2, 2)] {
                let (least, most) = span_ms(attempts.iter().map(|times| times[retry].since(times[retry - 1])));
                let is_near = |found: u64, expected: u64| found.abs_diff(factor * expected) <= 10;
                assert!(is_near(least, from) && is_near(most, to), "{hop:?}, retry {retry}: {least} to {most} ms");
            }
        }
    }
}

#[test]
fn a_retry_budget_allows_its_burst_and_its_share() {
    for hop in HOPS {
        let policy = json!({"attempts": 4, "backoff_us": MS, "retry_budget": {"share_permille": 100, "burst": 5}});
        let mut service = Protected::new(hop, &policy).failing();
        let trace = service.lab.trace_to_the_end(4);
        let requests = trace.requests().len();
        let retries = trace.calls(&service.server_ids()) - requests;
        assert!((requests / 10 + 4..=requests / 10 + 5).contains(&retries), "{hop:?}: {retries} for {requests}");
    }
}

#[test]
fn a_breaker_stops_calls_to_a_failing_server_until_it_recovers() {
    let states = |trace: &Trace, hop: Hop| -> Vec<BreakerState> {
        let state =
            |note| if let Note::Breaker { hop: on, state, .. } = note { (on == hop).then_some(state) } else { None };
        trace.service_notes().filter_map(state).collect()
    };
    for hop in HOPS {
        let mut service = Protected::new(hop, &json!({"circuit_breaker": {"open_us": 3_000 * MS}})).failing();
        let trace = service.lab.trace(5);
        assert_eq!(states(&trace, hop), [BreakerState::Open, BreakerState::HalfOpen, BreakerState::Open], "{hop:?}");
        assert_eq!(trace.calls(&service.server_ids()), 5 + 3, "{hop:?}: the minimum and the trial calls");
        assert!(service.rejected(Failure::BreakerOpen) > 200, "{hop:?}");
        let mut service = service.on_servers(|on| Action::Recover { on });
        assert_eq!(states(&service.lab.trace(2), hop), [BreakerState::HalfOpen, BreakerState::Closed], "{hop:?}");
        let failed = service.lab.failed();
        assert_eq!(service.lab.wait(1).failed(), failed, "{hop:?}");
    }
}

#[test]
fn a_callers_rate_limit_passes_its_rate_and_its_burst() {
    for hop in HOPS {
        let mut service = Protected::new(hop, &json!({"rate_limit": {"per_second": 20, "burst": 5}}));
        let trace = service.lab.trace_to_the_end(5);
        let calls = trace.calls(&service.server_ids());
        assert!((100..=106).contains(&calls), "{hop:?}: {calls}");
        assert_eq!(calls + service.rejected(Failure::RateLimited), trace.requests().len(), "{hop:?}");
    }
}

#[test]
fn a_bulkhead_limits_concurrent_calls_and_their_wait() {
    for hop in HOPS {
        for wait_ms in [0, 100] {
            let policy = json!({"timeout_us": 1_000 * MS, "bulkhead": {"calls": 3, "wait_us": wait_ms * MS}});
            let mut service = Protected::new(hop, &policy).hanging();
            let trace = service.lab.trace_to_the_end(4);
            let mut sent = trace.attempts(&service.server_ids()).concat();
            sent.sort_unstable();
            assert!(sent.len() >= 12 && sent.windows(4).all(|four| four[3].since(four[0]) >= 1_000 * MS), "{hop:?}");
            assert_eq!(sent.len() + service.rejected(Failure::BulkheadFull), trace.requests().len(), "{hop:?}");
            assert!((wait_ms..=wait_ms + 3).contains(&latencies_ms(&trace).0), "{hop:?}");
        }
    }
}

#[test]
fn the_connection_pool_limits_the_calls_to_the_database() {
    let mut lab = small(&[json!({"service": {"app": {"connections": 4}}})]);
    lab.act(&Action::Gray { on: Target::Node(0), hang: true }).wait(1);
    let app = lab.node(Target::App(0)).app().unwrap();
    let pool = app.guard(Hop::Database).unwrap();
    assert!(pool.in_flight() == 4 && pool.waiting() > 20 && u16::from(app.worker().busy()) >= 4 + pool.waiting());
}

#[test]
fn a_servers_rate_limit_passes_its_rate_and_its_burst() {
    let limit = json!({"rate_limit": {"per_second": 20, "burst": 5}});
    for (server, service) in [
        (Target::App(0), json!({"app": {"worker": limit}})),
        (Target::Cache(0), json!({"cache": limit})),
        (Target::Dependency, json!({"dependency": {"share_permille": 1_000, "worker": limit}})),
    ] {
        let mut lab = small(&[json!({"service": service})]);
        let requests = lab.trace_to_the_end(5).requests().len() as u64;
        let admitted = requests - lab.failures(server, Failure::RateLimited);
        assert!((100..=106).contains(&admitted), "{server:?}: {admitted}");
    }
}

#[test]
fn shedding_or_a_deadline_keeps_an_overloaded_server_useful() {
    // The capacity is 25 requests per second, which is half of the load.
    let worker = |us: Option<Micros>| json!({"service_us": 40 * MS, "service": "fixed", "servers": 1, "queue": 100, "shed_after_us": us});
    for server in [Target::App(0), Target::Dependency] {
        let with_worker = |worker: Value| match server {
            Target::App(_) => json!({"service": {"app": {"worker": worker}}}),
            _ => json!({"service": {"dependency": {"share_permille": 1_000, "worker": worker}}}),
        };
        let run = |shed_after_us, deadline_us: Option<Micros>| {
            let clients = json!({"clients": {"timeout_us": 500 * MS, "deadline_us": deadline_us}});
            let mut lab = small(&[with_worker(worker(shed_after_us)), clients]);
            let requests = lab.wait(3).trace_to_the_end(4).requests();
            (requests.iter().filter(|request| request.outcome == Outcome::Done).count(), lab)
        };
        assert_eq!(run(None, None).0, 0, "{server:?} serves only requests that have timed out");
        let (served, lab) = run(Some(200 * MS), None);
        assert!(served >= 95 && lab.failures(server, Failure::Shed) > 100, "{server:?}: {served}");
        let (_, lab) = run(None, Some(500 * MS));
        assert!(lab.failures(server, Failure::DeadlinePassed) > 100, "{server:?}");
    }
}
