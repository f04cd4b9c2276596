//! Several masters, and a leaderless store.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{MistakeKind, read, to_yaml};
use ha_lab_sim::SimTime;
use ha_lab_systems::ha::multi_writer::{Key, store_of, values_of};
use ha_lab_systems::measure::OperationState::{self, Acknowledged, Failed, Lost, Served, Stale, Unknown};

const SPLIT: &str = "2s: cut A B, 4s: write x = 10 on A, 6s: write x = 20 on B, 8s: heal";
const ADDS: &str = "1s: add 100 to x on A, 2s: cut A B, 4s: add 10 to x on A, 6s: add 1 to x on B, 8s: heal";
const INSERTS: &str = "2s: cut A B, 4s: insert on A, 6s: insert on B, 8s: heal, 20s: insert on A";

struct Outcome(Player);

fn play(yaml: &str, seconds: u64) -> Outcome {
    let scenario = read(yaml).unwrap_or_else(|error| panic!("{yaml}: {error}"));
    assert_eq!(read(&to_yaml(&scenario)).unwrap(), scenario);
    let mut player = Player::new(scenario);
    player.seek(SimTime::from_us(seconds * 1_000_000));
    assert_eq!(player.run().skipped(), [], "{yaml}");
    Outcome(player)
}

fn run(settings: &str, events: &str) -> Outcome {
    play(&format!("database: {{product: {settings}}}\nevents: [{events}]"), 40)
}

impl Outcome {
    /// Returns each node's values of `x`.
    fn copies(&self) -> Vec<String> {
        let (world, labels) = (self.0.world(), self.0.written_values());
        let rule = world.config().multi_writer().unwrap().conflicts();
        let of_node = |node| values_of(store_of(world, node).unwrap().get(Key::X), rule);
        let label = |node| of_node(node).iter().map(|value| value.label(labels)).collect::<Vec<_>>().join("|");
        world.config().layout.data.iter().copied().map(label).collect()
    }

    /// Returns each node's rows as "ID=value", and whether its applier has stopped.
    fn rows(&self) -> Vec<(String, bool)> {
        let stores = self.0.run().layout().data.iter().map(|node| store_of(self.0.world(), *node).unwrap());
        let row =
            |(id, row): (u32, &ha_lab_systems::ha::multi_writer::Version)| format!("{id}={}", row.value.label(&[]));
        stores.map(|store| (store.rows().map(row).collect::<Vec<_>>().join(" "), store.duplicate().is_some())).collect()
    }

    fn states(&self) -> Vec<OperationState> {
        self.0.metrics_recorder().operations().iter().map(|operation| operation.state).collect()
    }

    fn agree(&self) -> bool {
        self.0.metrics_recorder().copies().unwrap().differ_since(self.0.now()).is_none()
    }
}

#[test]
fn each_rule_resolves_the_same_split_in_its_own_way() {
    for (rule, copies, first, agree) in [
        ("apply_on_arrival", ["20", "10"], Acknowledged, false),
        ("last_write_wins", ["20", "20"], Lost, true),
        ("keep_both", ["10|20", "10|20"], Acknowledged, true),
    ] {
        let outcome = run(&format!("multi-master, conflicts: {rule}"), SPLIT);
        assert_eq!(outcome.copies(), copies, "{rule}");
        assert_eq!((outcome.states(), outcome.agree()), (vec![first, Acknowledged], agree), "{rule}");
        assert_eq!(outcome.0.metrics().downtime_us, 0, "{rule}");
    }
}

#[test]
fn a_slow_clock_loses_the_later_write() {
    let outcome = run("multi-master", "1s: clock_jump A 30s, 4s: write x on A, 6s: write x on B, 8s: read x on B");
    assert_eq!(outcome.states(), [Acknowledged, Lost, Stale]);
}

/// The rows of MySQL are those of two real servers.
#[test]
fn additions_survive_only_as_a_counter_or_as_statements() {
    for (settings, copies) in [
        ("multi-master", ["101", "101"]),
        ("multi-master, conflicts: merge", ["111", "111"]),
        ("mysql-dual-master", ["101", "110"]),
        ("mysql-dual-master, binlog_format: statement", ["111", "111"]),
    ] {
        assert_eq!(run(settings, ADDS).copies(), copies, "{settings}");
    }
}

#[test]
fn a_duplicate_id_stops_the_appliers_until_it_is_skipped() {
    let rows = |settings, events: &str| run(&format!("mysql-dual-master{settings}"), events).rows();
    let both = |a: &str, b: &str, has_stopped| vec![(a.to_owned(), has_stopped), (b.to_owned(), has_stopped)];
    assert_eq!(rows("", INSERTS), both("1=1 2=3", "1=2", true));
    assert_eq!(rows("", &format!("{INSERTS}, 25s: skip on A, 25s: skip B")), both("1=1 2=3", "1=2 2=3", false));
    assert_eq!(rows(", replica_exec_mode: idempotent", INSERTS), both("1=2 2=3", "1=1 2=3", false));
    let offsets = ", auto_increment_increment: 2, auto_increment_offset: [1, 2]";
    assert_eq!(rows(offsets, INSERTS), both("1=1 2=2 3=3", "1=1 2=2 3=3", false));
}

#[test]
fn mysql_reconnects_after_its_pause_and_gives_up_after_its_attempts() {
    let events = "2s: process_crash A, 6s: restart A, 12s: write x on A";
    for (settings, on_b) in [
        ("source_connect_retry: 20s", "1"),
        ("source_connect_retry: 60s", "0"),
        ("source_retry_count: 1, source_connect_retry: 1s", "0"),
    ] {
        assert_eq!(run(&format!("mysql-dual-master, {settings}"), events).copies(), ["1", on_b], "{settings}");
    }
}

#[test]
fn a_lost_disk_loses_only_what_was_not_sent_and_the_master_copies_a_peer() {
    let events =
        "2s: write x on A, 4s: cut A B, 6s: write x on A, 8s: wipe_disk A, 9s: heal, 10s: restart A, 25s: write x on A";
    for rule in ["last_write_wins", "keep_both"] {
        let outcome = run(&format!("multi-master, conflicts: {rule}"), events);
        assert_eq!((outcome.states(), outcome.agree()), (vec![Acknowledged, Lost, Acknowledged], true), "{rule}");
        assert_eq!(outcome.copies(), ["3", "3"], "{rule}");
    }
}

#[test]
fn clients_go_to_the_next_master_and_return_to_their_own() {
    let outcome = run("multi-master", "2s: kill A, 10s: write x, 12s: restart A, 30s: write x");
    let nodes = outcome.0.metrics_recorder().operations().iter().map(|write| write.node.unwrap().index());
    assert_eq!(nodes.collect::<Vec<_>>(), [1, 0]);
}

#[test]
fn a_long_split_under_load_ends_with_equal_copies() {
    let yaml = "database: {product: multi-master, conflicts: keep_both}\nclients: {rate: 100/s}
events: [2s: cut A B, 80s: heal, 85s: load 0x]";
    let outcome = play(yaml, 90);
    assert!(outcome.0.metrics().writes.acked > 3_000);
    assert_eq!((outcome.agree(), outcome.0.metrics_recorder().lost()), (true, 0));
}

#[test]
fn a_read_is_stale_only_if_the_quorums_do_not_overlap() {
    let events = "2s: cut A C, 4s: write x on A, 5s: cut B C, 6s: read x on C";
    assert_eq!(
        run("leaderless, r: 1, w: 1", "2s: cut A C, 4s: write x on A, 6s: read x on C").states(),
        [Acknowledged, Stale]
    );
    assert_eq!(run("leaderless", events).states(), [Acknowledged, Failed]);
}

#[test]
fn a_failed_write_stays_and_each_kind_of_repair_spreads_it() {
    let events = "2s: cut A B, 2s: cut A C, 4s: write x on A, 8s: heal";
    let with_read = format!("{events}, 10s: read x on A");
    assert_eq!(run("leaderless", events).copies(), ["1", "0", "0"]);
    assert_eq!(run("leaderless", &with_read).states(), [Unknown, Served]);
    assert_eq!(run("leaderless", &with_read).copies(), ["1", "1", "1"]);
    assert_eq!(run("leaderless, read_repair: false", &with_read).copies(), ["1", "0", "0"]);
    assert_eq!(run("leaderless, anti_entropy: 20s", events).copies(), ["1", "1", "1"]);
}

#[test]
fn a_stand_in_makes_the_quorum_and_hands_the_write_over() {
    let events = "2s: cut A B, 2s: cut A C, 2s: cut D B, 2s: cut D C, 4s: write x on A, 6s: read x on B, 8s: heal";
    let outcome = run("leaderless, nodes: 4, sloppy: true, read_repair: false", events);
    assert_eq!(outcome.states(), [Acknowledged, Stale]);
    assert_eq!(outcome.copies(), ["1", "1", "1", "0"]);
}

#[test]
fn two_clients_of_one_node_conflict_until_one_has_read_both_values() {
    let events = "2s: write x on A, 4s: write x from clients2 on A";
    let copy = |events: &str| run("leaderless, conflicts: keep_both", events).copies().remove(2);
    assert_eq!(copy(events), "1|2");
    assert_eq!(copy(&format!("{events}, 6s: write x on B")), "3|2");
    assert_eq!(copy(&format!("{events}, 5s: read x, 6s: write x on B")), "3");
}

#[test]
fn each_system_serves_in_zones_and_behind_each_kind_of_front() {
    for product in ["multi-master", "mysql-dual-master", "leaderless"] {
        for around in [
            "router: proxy",
            "app: 2",
            "app: 2\ncache: 1",
            "zones: 2",
            "keepalived: on",
            "dns: on",
            "global_balancer: on",
        ] {
            let yaml = format!("database: {product}\n{around}\nevents: [2s: write x, 4s: kill A, 25s: read x]");
            assert_eq!(play(&yaml, 30).states(), [Acknowledged, Served], "{yaml}");
        }
    }
}

#[test]
fn mysql_reconnects_to_a_machine_that_has_crashed_only_after_its_timeout() {
    for fault in ["kill", "power_loss"] {
        let yaml = format!("database: mysql-dual-master\nevents: [10s: {fault} A, 30s: restart A, 40s: write x on A]");
        assert_eq!([65, 75].map(|seconds| play(&yaml, seconds).copies()), [["1", "0"], ["1", "1"]], "{fault}");
    }
}

fn behind_keepalived(product: &str, events: &str, seconds: u64) -> Outcome {
    play(&format!("database: {product}\nkeepalived: on\nevents: [{events}]"), seconds)
}

#[test]
fn only_the_holder_of_the_virtual_ip_gets_requests_that_name_no_node() {
    let outcome = behind_keepalived("multi-master", "2s: write x, 3s: write x on B, 5s: kill A, 12s: write x", 15);
    let nodes = outcome.0.metrics_recorder().operations().iter().map(|it| it.node.unwrap().index());
    assert_eq!((nodes.collect::<Vec<_>>(), outcome.states()), (vec![0, 1, 1], vec![Acknowledged; 3]));
}

#[test]
fn a_database_that_crashes_beside_keepalived_replicates_nothing_until_it_is_restarted() {
    let events = "2s: write x, 5s: kill mysqld on A, 10s: write x, 20s: restart A";
    for product in ["multi-master", "mysql-dual-master"] {
        assert_eq!(behind_keepalived(product, events, 19).copies(), ["1", "2"]);
        assert_eq!(behind_keepalived(product, events, 22).copies(), ["2", "2"]);
    }
    assert_eq!(behind_keepalived("leaderless", events, 19).copies(), ["1", "2", "2"]);
    // The other MySQL server was refused, and waits for source_connect_retry.
    let events = format!("{events}, 30s: write x on A");
    assert_eq!(behind_keepalived("mysql-dual-master", &events, 60).copies(), ["3", "2"]);
    assert_eq!(behind_keepalived("mysql-dual-master", &events, 70).copies(), ["3", "3"]);
}

#[test]
fn two_holders_of_the_virtual_ip_take_writes_that_conflict() {
    let events = "2s: partition A clients1 | B clients2, 10s: write x, 12s: write x from clients2, 15s: heal";
    assert_eq!(behind_keepalived("multi-master", events, 30).states(), [Lost, Acknowledged]);
}

#[test]
fn a_request_without_a_quorum_says_how_many_copies_answered() {
    let outcome = run("leaderless, w: 3", "2s: kill C, 4s: write x on A, 8s: read x on A");
    let quorums = outcome.0.metrics_recorder().operations().iter().map(|it| it.missed_quorum);
    assert_eq!(quorums.collect::<Vec<_>>(), [Some((2, 3)), None]);
}

#[test]
fn what_a_system_lacks_is_refused_with_the_reason() {
    for (yaml, reason) in [
        ("database: multi-master\nevents: [5s: promote B]", "no standby, promotion"),
        ("database: multi-master\nrouter: vip", "the key keepalived"),
        ("database: {product: leaderless, conflicts: keep_both}\nkeepalived: on", "without an ingress"),
        ("database: multi-master\nevents: [5s: insert on A]", "mysql-dual-master"),
        ("database: {product: multi-master, conflicts: merge}\nevents: [5s: write x]", "x is a counter"),
        ("database: {product: mysql-dual-master, nodes: 3}", "two nodes"),
        ("database: {product: leaderless, w: 4}", "at most 3"),
        ("database: {product: leaderless, sloppy: true}", "stand in"),
        ("database: leaderless\nevents: [5s: add 1 to x]", "add needs"),
        ("events: [5s: add 1 to x]", "add needs"),
    ] {
        let MistakeKind::Invalid(problem) = read(yaml).unwrap_err().mistakes.remove(0).kind else { panic!("{yaml}") };
        let message = problem.expected.to_string();
        assert!(message.contains(reason), "{yaml}: {message}");
    }
}
