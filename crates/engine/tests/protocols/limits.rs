//! The simulator's limits don't decide ordinary results, and a run that reaches one says so.

use std::collections::BTreeMap;

use ha_lab_engine::scenario::{Run, read};
use ha_lab_sim::{Event, SimTime, Sink};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::limits::Limit;
use ha_lab_systems::ha::message::RequestId;
use ha_lab_systems::ha::note::{Note, Outcome};
use ha_lab_systems::measure::MetricsRecorder;

const S: u64 = 1_000_000;

/// A user's request that has ended.
struct Request {
    issued_us: u64,
    took_us: u64,
    succeeded: bool,
}

/// What a run has produced.
struct Observed {
    recorder: MetricsRecorder,
    in_flight: BTreeMap<RequestId, SimTime>,
    requests: Vec<Request>,
    /// The number of events in each 30 s.
    events: [u64; 8],
    ejections: usize,
    step_downs: usize,
}

impl Sink<Ha> for Observed {
    fn event(&mut self, at: SimTime, order: u64, event: &Event<Ha>) {
        self.recorder.event(at, order, event);
        self.events[(at.us() / (30 * S)) as usize] += 1;
        let Event::Note { note, .. } = *event else { return };
        match note {
            Note::Issued { id, .. } => assert_eq!(self.in_flight.insert(id, at), None),
            Note::Finished { id, outcome, .. } => {
                let issued = self.in_flight.remove(&id).expect("a request ends once");
                let succeeded = outcome == Outcome::Done;
                let request = Request { issued_us: issued.us(), took_us: at.since(issued), succeeded };
                self.requests.extend((!id.is_probe).then_some(request));
            }
            Note::Ejected { .. } => self.ejections += 1,
            Note::SteppedDown { .. } => self.step_downs += 1,
            _ => {}
        }
    }
}

impl Observed {
    fn limits(&self) -> Vec<Limit> {
        self.recorder.reached_limits().iter().map(|reached| reached.limit).collect()
    }

    /// Returns the percentage of matching requests among those issued in these seconds.
    fn percent(&self, seconds: std::ops::Range<u64>, is_match: impl Fn(&Request) -> bool) -> usize {
        let issued = || self.requests.iter().filter(|request| seconds.contains(&(request.issued_us / S)));
        100 * issued().filter(|request| is_match(request)).count() / issued().count()
    }
}

fn run(yaml: &str, seconds: u64) -> Observed {
    let scenario = read(yaml).unwrap_or_else(|error| panic!("{error:?}"));
    let mut run = Run::new(&scenario, scenario.seed);
    let mut observed = Observed {
        recorder: MetricsRecorder::new(run.world().config()),
        in_flight: BTreeMap::new(),
        requests: Vec::new(),
        events: [0; 8],
        ejections: 0,
        step_downs: 0,
    };
    run.start(&mut observed);
    run.run_until(SimTime::from_us(seconds * S), &mut observed);
    observed
}

#[test]
fn one_dead_backend_of_four_delays_a_quarter_of_the_requests_however_many_wait() {
    let yaml =
        "load_balancers: {product: nginx}\napp: 4\nload: 200/s\nclients: {timeout: 30s}\nevents: [10s: kill app-1]";
    let observed = run(yaml, 100);
    assert_eq!(observed.limits(), []);
    for seconds in [10..20, 20..30] {
        assert!((74..=76).contains(&observed.percent(seconds, |request| request.succeeded && request.took_us < S)));
    }
}

/// Measured with nginx 1.31.1: with one of two servers stopped, and clients that wait for 2.5 s, every second request fails for
/// as long as it was watched, which was 100 s.
#[test]
fn nginx_never_ejects_a_backend_if_the_clients_give_up_first() {
    for fault in ["freeze", "kill"] {
        let pool = "pool: {product: nginx, nodes: 2}\nclients: {attempts: 1}\nload: 10/s";
        let observed = run(&format!("{pool}\nevents: [5s: {fault} A]"), 150);
        assert_eq!((observed.limits(), observed.ejections), (vec![], 0), "{fault}");
        for from in (10..130).step_by(20) {
            assert!((48..=52).contains(&observed.percent(from..from + 20, |request| request.succeeded)), "{fault}");
        }
    }
}

#[test]
fn each_request_to_a_dead_machine_waits_for_the_whole_connect_timeout() {
    for seconds in [2, 30, 60] {
        let pool = format!("pool: {{product: nginx, nodes: 4, proxy_connect_timeout: {seconds}s}}");
        let clients = "clients: {timeout: 120s, canary: null, read: 100%}\nload: 10/s";
        let observed = run(&format!("{pool}\n{clients}\nevents: [10s: kill A]"), 140);
        let after = || observed.requests.iter().filter(|request| request.issued_us > 10 * S);
        let waits: Vec<u64> = after().map(|request| request.took_us / S).filter(|waited| *waited > 0).collect();
        assert!(waits.len() as u64 >= 2 * seconds && waits.iter().all(|waited| *waited == seconds), "{waits:?}");
        assert!(after().all(|request| request.succeeded));
    }
}

#[test]
fn probes_find_an_outage_with_a_long_client_timeout() {
    let yaml = "database: 1\nrouter: discovery\nclients: {timeout: 60s}\nevents: [10s: hang A]";
    let observed = run(yaml, 80);
    assert_eq!(observed.limits(), []);
    assert_eq!(observed.recorder.outages()[0].started.us().div_ceil(S), 10);
}

#[test]
fn a_run_that_reaches_a_limit_records_it() {
    let waiting = "load: 1000/s\nrouter: discovery\nclients: {sites: 1, timeout: 60s, read: 0%}";
    let cases = [
        ("database: 1\nevents: [1s: hang A]", Limit::ClientRequests),
        ("database: 1\nevents: [1s: kill A]", Limit::ConnectionBuffer),
        ("database: {nodes: 3, write: 100us}\nevents: [1s: kill -9 B C]", Limit::UnacknowledgedRequests),
    ];
    for (system, limit) in cases {
        let observed = run(&format!("{system}\n{waiting}"), 10);
        let first = observed.recorder.reached_limits()[0];
        // 1,000 requests and at most 40 probes a second pile up from the fault on.
        let expected_us = S + limit.value() as u64 * 1_000;
        assert!(first.limit == limit && first.at.us().abs_diff(expected_us) < S, "{first:?}");
    }
}

#[test]
fn a_frozen_machine_that_drops_datagrams_has_reached_no_limit() {
    let observed = run("database: {nodes: 3, detection: {heartbeat: 10ms}}\nevents: [1s: freeze C]", 60);
    assert_eq!(observed.limits(), []);
}

/// The example of Bronson et al., "Metastable Failures in Distributed Systems", section 2.1.
#[test]
fn a_growing_backlog_at_the_database_costs_no_more_events_each_second() {
    let yaml = "
app: {nodes: 6, workers: 200, connections: 200, queue: 1000, service_time: 1ms, database: {timeout: 1s, attempts: 2, backoff: 0}}
database: {nodes: 1, read: 3333us, write: 3333us}
clients: {attempts: 1, timeout: 3s, read: 100%, canary: 1s}
load: 280/s
events: [10s: freeze A for 10s]";
    let observed = run(yaml, 90);
    assert_eq!(observed.percent(30..80, |request| request.succeeded), 0);
    let [first, second, third, ..] = observed.events;
    assert!(first + second < 1_000_000 && third < second + second / 10, "{:?}", observed.events);
}

#[test]
fn an_election_ends_although_the_heartbeat_is_shorter_than_the_round_trip() {
    for (heartbeat_ms, missed, network) in
        [(50, 40, "zones: 3\nlatency: 40ms"), (20, 100, "zones: 3\nlatency: 40ms"), (200, 3, "")]
    {
        let outage_us = |heartbeat_ms: u64, missed: u64| {
            let detection = format!("{{heartbeat: {heartbeat_ms}ms, limit: {{missed: {{heartbeats: {missed}}}}}}}");
            let yaml = format!("database: {{nodes: 3, detection: {detection}}}\n{network}\nevents: [10s: kill master]");
            let observed = run(&yaml, 30);
            assert_eq!(observed.recorder.failovers().len(), 1, "{yaml}");
            observed.recorder.failovers()[0].at.us() - 10 * S
        };
        // The same timeout, with a heartbeat that is longer than the round trip.
        let slower = outage_us(heartbeat_ms * missed / 2, 2);
        assert!(outage_us(heartbeat_ms, missed) < slower + heartbeat_ms * missed * 1_000 / 2);
    }
}

#[test]
fn an_election_ends_although_a_fault_makes_the_votes_late() {
    for fault in ["delay B C 1s", "slow_disk B C 400x"] {
        let observed = run(&format!("database: 3\nevents: [1s: {fault}, 10s: kill master]"), 40);
        assert_eq!(observed.recorder.failovers().len(), 1, "{fault}");
    }
}

#[test]
fn a_lease_is_renewed_although_a_round_trip_takes_many_heartbeats() {
    let detection = "{heartbeat: 10ms, limit: {missed: {heartbeats: 100}}}";
    let observed =
        run(&format!("database: {{nodes: 3, detection: {detection}, fencing: {{lease: {{length: 1s}}}}}}"), 10);
    assert_eq!((observed.step_downs, observed.recorder.outages().len()), (0, 0));
}

/// An arbiter keeps the primary in office, but nothing is committed without the secondary.
#[test]
fn a_commit_point_that_stands_still_reaches_a_limit_before_a_write_fails() {
    let database = "database: {product: mongodb, arbiters: 1, w: 1}";
    let observed = run(&format!("{database}\nload: 400/s\nclients: {{read: 0%}}\nevents: [1s: kill B]"), 25);
    assert_eq!(observed.limits(), [Limit::UncommittedEntries]);
    let reached_s = observed.recorder.reached_limits()[0].at.us() / S;
    assert_eq!(observed.percent(0..reached_s, |request| request.succeeded), 100);
    assert_eq!(observed.percent(reached_s + 1..25, |request| request.succeeded), 0);
}

#[test]
fn a_member_that_refuses_or_drops_requests_for_lack_of_room_records_it() {
    for (system, limit) in [
        ("database: zookeeper\nevents: [1s: kill B C]", Limit::OutstandingProposals),
        ("database: zookeeper\nevents: [1s: freeze C, 1s: slow_disk A B 1000x]", Limit::OutstandingProposals),
        ("database: {product: etcd, write: 100us}\nevents: [1s: slow_disk A B C 1000x]", Limit::HeldMessages),
    ] {
        for (load, expected) in [("1000/s", true), ("10/s", false)] {
            let observed = run(&format!("{system}\nload: {load}\nclients: {{read: 0%}}"), 8);
            assert_eq!(observed.limits().contains(&limit), expected, "{system} at {load}: {:?}", observed.limits());
        }
    }
}

#[test]
fn a_retry_that_is_older_than_the_owners_log_records_the_limit() {
    for (backoff, limits) in [("5s", &[Limit::RetainedEntries][..]), ("500ms", &[])] {
        let clients = format!("clients: {{read: 0%, backoff: {backoff}}}\nload: 2000/s");
        let observed = run(&format!("database: {{product: kafka, write: 100us}}\n{clients}\nevents: [1s: stop A]"), 8);
        assert_eq!(observed.limits(), limits, "{backoff}");
    }
}
