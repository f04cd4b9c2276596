//! nginx and HAProxy, configured through their product tables.

use ha_lab_engine::scenario::products::product;
use ha_lab_engine::scenario::{Action, Pool, parse};
use ha_lab_systems::ha::message::OpKind;
use ha_lab_systems::ha::note::Note;
use serde_json::{Value, json};

use super::measured::median;
use super::{Builder, MS, Observed, S, crash, node, restart};

/// Returns three servers behind a product, with 30 reads per second that clients do not retry.
fn behind(name: &str, settings: &[(&str, &str)]) -> Builder {
    let product = product(name).unwrap();
    let mut document = product.apply(&product.deployment(3).unwrap(), settings).unwrap().document;
    document["system"]["pool"]["worker"] = json!({ "service_us": MS, "service": "fixed", "servers": 8, "queue": 100 });
    document["clients"] = json!({
        "sites": 1, "mean_gap_us": S / 30, "read_permille": 1000, "attempts": 1, "timeout_us": 10 * S, "canary_us": null,
    });
    Builder(parse(&document.to_string()).unwrap_or_else(|problems| panic!("{problems}")))
}

fn writes(mut builder: Builder) -> Builder {
    builder.0.clients.read_permille = 0;
    builder
}

fn failing(index: u8) -> Action {
    Action::Gray { on: node(index), hang: false }
}

impl Observed {
    /// Returns when each request that took over `limit_ms` was issued, in milliseconds.
    fn slower_than(&self, limit_ms: u64) -> Vec<u64> {
        let mut issued = Vec::new();
        let mut slow = Vec::new();
        for (at, _, note) in &self.notes {
            match note {
                Note::Issued { .. } => issued.push(at / MS),
                Note::Finished { id, .. } => {
                    slow.extend(Some(issued[id.ordinal as usize]).filter(|ms| at / MS - ms > limit_ms));
                }
                _ => {}
            }
        }
        slow
    }

    fn ejections(&self) -> usize {
        self.count(|note| matches!(note, Note::Ejected { .. }))
    }
}

/// `docs/contributing/fidelity.md` describes the measurement.
#[test]
fn a_frozen_server_delays_as_many_requests_for_as_long_as_measured() {
    let all: Value = serde_json::from_str(include_str!("../../../../../tests/measured/slow-requests.json")).unwrap();
    let haproxy = [
        ("balance", "roundrobin"),
        ("timeout server", "2s"),
        ("option httpchk", "true"),
        ("option redispatch", "true"),
        ("retry-on", "all-retryable-errors"),
    ];
    for (name, settings) in [("nginx", &[("proxy_read_timeout", "2s")][..]), ("haproxy", &haproxy)] {
        let simulate = |run: u64| {
            let fault_ms = 2_000 + 100 * run;
            let mut builder = behind(name, settings).at(fault_ms, Action::Freeze { on: node(0) });
            builder.0.seed = run;
            let observed = builder.run(fault_ms + 33_000);
            assert_eq!(observed.failed(OpKind::Read), 0, "{name}");
            let slow = observed.slower_than(900);
            (slow.len() as u64, slow.iter().max().unwrap() - fault_ms)
        };
        let (slow, last_slow_ms) = (0..20).map(simulate).unzip();
        for (series, simulated) in [("slow", median(slow)), ("last_slow_ms", median(last_slow_ms))] {
            let real = median(serde_json::from_value(all[format!("{name}_{series}")].clone()).unwrap());
            println!("{name}, {series}: measured {real}, simulated {simulated}");
            assert!(real.abs_diff(simulated) * 100 <= real * 15, "{name}, {series}: {real}, {simulated}");
        }
    }
}

#[test]
fn nginx_tries_a_failed_server_with_one_request_after_each_fail_timeout() {
    let observed =
        behind("nginx", &[]).at(5_500, Action::ProcessCrash { on: node(0) }).at(40_000, restart(0)).run(55_000);
    let sent = observed.sent.iter().filter(|(at, to)| to.index() == 0 && (5_500 * MS..49 * S).contains(at));
    assert_eq!(sent.map(|(at, _)| at / S).collect::<Vec<_>>(), [5, 16, 27, 38]);
    assert_eq!(observed.first(|note| matches!(note, Note::Reinstated { .. })).map(|at| at / S), Some(49));
    assert!(observed.shares(50_000, 55_000)[0] > 30 && observed.failed(OpKind::Read) == 0);
}

#[test]
fn nginx_ejects_after_max_fails_but_never_its_only_server() {
    let crashed = |builder: Builder| builder.at(1_000, Action::ProcessCrash { on: node(0) }).run(9_000);
    assert_eq!(crashed(behind("nginx", &[("max_fails", "3")])).shares(1_000, 9_000)[0], 3);
    assert_eq!(crashed(behind("nginx", &[("max_fails", "0")])).ejections(), 0);
    assert_eq!(crashed(behind("nginx", &[]).with(|pool| pool.nodes = 1)).ejections(), 0);
}

#[test]
fn nginx_passes_error_responses_on_unless_they_are_listed() {
    let by_default = behind("nginx", &[]).at(1_000, failing(0)).run(9_000);
    assert!(by_default.failed(OpKind::Read) > 50 && by_default.ejections() == 0);
    let listed = behind("nginx", &[("proxy_next_upstream", "error timeout http_503")]).at(1_000, failing(0)).run(9_000);
    assert_eq!((listed.failed(OpKind::Read), listed.ejections()), (0, 1));
}

#[test]
fn nginx_retries_a_timeout_only_if_it_is_listed_and_a_write_only_with_non_idempotent() {
    let frozen = |conditions| {
        behind("nginx", &[("proxy_read_timeout", "1s"), ("proxy_next_upstream", conditions)])
            .at(1_000, Action::Freeze { on: node(0) })
    };
    assert!(frozen("error").run(9_000).failed(OpKind::Read) > 0);
    assert!(writes(frozen("error timeout")).run(9_000).failed(OpKind::Write) > 0);
    assert_eq!(writes(frozen("error timeout non_idempotent")).run(9_000).failed(OpKind::Write), 0);
}

#[test]
fn a_connect_timeout_finds_a_dead_machine_but_spares_a_slow_server() {
    let haproxy = [("timeout connect", "300ms"), ("timeout server", "60s"), ("option redispatch", "true")];
    for (name, settings) in [("nginx", &[("proxy_connect_timeout", "300ms")][..]), ("haproxy", &haproxy)] {
        let dead = behind(name, settings).at(1_000, crash(0)).run(20_000);
        assert!(dead.failed(OpKind::Read) == 0 && dead.slower_than(320).is_empty(), "{name}");
        assert!(!dead.slower_than(250).is_empty(), "{name}");
        let slow =
            behind(name, settings).with(|pool| (pool.worker.service_us, pool.worker.servers) = (S, 100)).run(9_000);
        assert_eq!((slow.failed(OpKind::Read), slow.balancer(0).unwrap().retries()), (0, 0), "{name}");
    }
    assert!(behind("nginx", &[]).at(1_000, crash(0)).run(20_000).failed(OpKind::Read) > 0, "the default is 60 s");
}

#[test]
fn a_backup_server_gets_requests_only_while_the_others_are_out() {
    for name in ["nginx", "haproxy"] {
        let kill = |index| Action::ProcessCrash { on: node(index) };
        let observed = behind(name, &[("backup", "1")]).at(1_000, kill(0)).at(10_000, kill(1)).run(20_000);
        assert!(observed.shares(0, 10_000)[2] == 0 && observed.shares(17_000, 20_000)[2] > 50, "{name}");
    }
}

#[test]
fn at_the_connection_limit_haproxy_queues_and_nginx_fails() {
    let failed = |name, settings: &[(&str, &str)]| {
        let slow = |pool: &mut Pool| pool.worker.service_us = 80 * MS;
        let observed = behind(name, settings).with(slow).run_while(5_000, |observed| {
            assert!(observed.balancer(0).unwrap().backends().iter().all(|backend| backend.active[0] <= 1));
        });
        observed.failed(OpKind::Read)
    };
    assert_eq!(failed("haproxy", &[("maxconn", "1")]), 0);
    let after_timeout = failed("haproxy", &[("maxconn", "1"), ("timeout queue", "50ms")]);
    assert!(0 < after_timeout && after_timeout < failed("nginx", &[("max_conns", "1")]));
}

#[test]
fn limit_req_admits_its_rate_and_its_burst() {
    let (served, _) = behind("nginx", &[("limit_req", "10"), ("burst", "5")]).run(10_000).ended(0, 10_000);
    assert!((100..=106).contains(&served), "{served}");
}
