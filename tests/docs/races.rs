//! Runs each product's symmetric races, checks who can win them, and generates `docs/contributing/races.md`.

use std::collections::BTreeMap;
use std::sync::Mutex;

use ha_lab_engine::scenario::{Run, read, read_event};
use ha_lab_sim::{Event, MachineId, SimTime, Sink, Status};
use ha_lab_systems::ha::ingress::VrrpState;
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::ha::{Ha, kubernetes, service};
use ha_lab_test_support::sampling::on_all_cores;
use ha_lab_text::{Lang, Names};

use crate::generated_page::assert_current;

const SEEDS: u64 = 100;
/// The earliest time of a race's first event.
const START_MS: u64 = 12_000;

const INTRODUCTION: &str = "\
When two machines are equally good successors, some products have a rule that picks one, and others leave it to chance. This page \
lists who wins such a race in the lab, beside what the product's source says. If a race has several winners, try several seeds \
before you conclude anything from who won.

Each race ran with the seeds 1 to 100, without traffic, so that all logs are equal. Unless the row says otherwise, there are three \
nodes, and A is the master. *Stopped* means an [orderly stop](../systems.md#orderly-stops). To try a race, save a scenario like this one, \
and run `halab run race.yaml --seed 2` with different seeds:

```yaml
database: etcd
load: 0
events: [15s: stop A]
```";

const OWN_RULES: &str = "\
## Where the lab has a fixed order

- In a master-standby system without a product, the standbys start their elections in the order of their names, half a heartbeat \
apart. The operator also prefers the first of two equal standbys.
- A cluster's manager has [its own rules](../systems.md#workers) for choosing a shard's owner.
- A `switchover` that names no node goes to the most up-to-date one, and among equals to the first. Patroni and Redis Sentinel \
leave that tie to chance.
- With the default seed, 1, the order of the machines breaks the ties of etcd's stop, of Patroni's switchover and synchronous \
standby, and of Kubernetes' pods and nodes. Other seeds draw them.
- Every run starts in the same state. A is the master, the others queue for a lock or become Patroni's synchronous standbys in the \
order of their names, and pods are placed on the nodes in turn. With `cold_start`, there is no master at first, \
and the nodes race for that role.
";

/// What a race is for.
#[derive(Clone, Copy)]
enum Prize {
    /// Being master at the end.
    Master,
    /// Holding keepalived's virtual IP at the end.
    VirtualIp,
    /// Being the only one of two nodes that isn't powered off.
    Survival,
    /// Getting the first new pod.
    NewPod,
    /// Being the first node that is tainted.
    Taint,
    /// Being the first pod that is deleted.
    Deletion,
}

struct Race {
    product: &'static str,
    description: &'static str,
    system: &'static str,
    /// Each event, and how many milliseconds after the first it comes.
    events: &'static [(u64, &'static str)],
    seconds: u64,
    prize: Prize,
    /// Who can win according to `source`, in alphabetical order.
    winners: &'static [&'static str],
    /// Who else can win, but seldom does.
    outsider: Option<&'static str>,
    source: &'static str,
}

const CRASH: Race = Race {
    product: "",
    description: "A's machine fails",
    system: "",
    events: &[(0, "kill A")],
    seconds: 45,
    prize: Prize::Master,
    winners: &["B", "C"],
    outsider: None,
    source: "",
};
const STOP: Race = Race { description: "A is stopped", events: &[(0, "stop A")], seconds: 20, ..CRASH };
const LEASE: Race = Race { product: "Kubernetes Lease", system: "database: kubernetes", seconds: 30, ..CRASH };
const PODS: Race = Race { product: "Kubernetes", system: "kubernetes: {nodes: 3}\napp: {replicas: 3}", ..STOP };

const RACES: &[Race] = &[
    Race {
        product: "etcd",
        system: "database: etcd",
        seconds: 15,
        source: "Either: election timeouts are random (Raft paper, §5.2).",
        ..CRASH
    },
    Race {
        product: "etcd",
        system: "database: etcd",
        source: "Either: the one that happened to connect first (`longestConnected`).",
        ..STOP
    },
    Race {
        product: "etcd",
        description: "B restarts, and then A is stopped",
        system: "database: etcd",
        events: &[(0, "kill -9 B"), (1_000, "restart B"), (8_000, "stop A")],
        winners: &["C"],
        source: "C, which has been connected longest.",
        ..STOP
    },
    Race {
        product: "hashicorp/raft",
        system: "database: hashicorp-raft",
        seconds: 15,
        source: "Either: election timeouts are random.",
        ..CRASH
    },
    Race {
        product: "hashicorp/raft",
        system: "database: hashicorp-raft",
        winners: &["B"],
        source: "A leadership transfer takes the first in the configuration (`pickServer`).",
        ..STOP
    },
    Race {
        product: "ZooKeeper",
        system: "database: zookeeper",
        winners: &["C"],
        source: "The highest server ID (`totalOrderPredicate`).",
        ..CRASH
    },
    Race {
        product: "MongoDB",
        system: "database: mongodb",
        source: "Either: each election timeout has a random offset (`replElectionTimeoutOffsetLimitFraction`).",
        ..CRASH
    },
    Race {
        product: "MongoDB",
        system: "database: mongodb",
        winners: &["B"],
        source: "The first in the configuration (`chooseElectionHandoffCandidate`).",
        ..STOP
    },
    Race {
        product: "Patroni",
        system: "database: {product: patroni, nodes: 3}",
        source: "Either: the first to create the leader key (`process_unhealthy_cluster`).",
        ..CRASH
    },
    Race { product: "Patroni", system: "database: {product: patroni, nodes: 3}", source: "The same.", ..STOP },
    Race {
        product: "Patroni",
        description: "a switchover without a candidate",
        system: "database: {product: patroni, nodes: 3}",
        events: &[(0, "switchover")],
        source: "Either: they race once A has released the key (`manual_failover_process_no_leader`).",
        ..STOP
    },
    Race {
        product: "Patroni",
        description: "of four nodes, the synchronous standby B fails, and later A",
        system: "database: {product: patroni, nodes: 4, synchronous_mode: on}",
        events: &[(0, "kill -9 B"), (25_000, "kill A")],
        seconds: 70,
        winners: &["C", "D"],
        source: "Either: B's replacement is the first in `pg_stat_replication` (`_ReplicaList`).",
        ..CRASH
    },
    Race {
        product: "Redis Sentinel",
        system: "database: {product: redis, nodes: 3}",
        source: "Either: the smallest run ID, which is random (`compareSlavesForPromotion`).",
        ..CRASH
    },
    Race {
        product: "MySQL Group Replication",
        system: "database: mysql-group-replication",
        winners: &["B"],
        source: "The lowest `server_uuid` (`sort_members_for_election`). The lab orders them by name.",
        ..CRASH
    },
    Race {
        product: "MySQL Group Replication",
        system: "database: mysql-group-replication",
        winners: &["B"],
        source: "The same.",
        ..STOP
    },
    Race {
        product: "MHA",
        system: "database: {product: mha, nodes: 3}",
        winners: &["B"],
        source: "The first in the configuration (`select_new_master`).",
        ..CRASH
    },
    Race {
        product: "orchestrator",
        system: "database: {product: orchestrator, nodes: 3}",
        seconds: 90,
        winners: &["B"],
        source: "Nothing in its comparison is random (`InstancesSorterByExec`), so the order of its list decides.",
        ..CRASH
    },
    Race {
        product: "Kafka",
        system: "database: kafka",
        seconds: 20,
        winners: &["B"],
        source: "The first in the partition's assignment (`electAnyLeader`).",
        ..CRASH
    },
    Race {
        product: "keepalived",
        description: "the holder L1 fails, and both backups have the same priority",
        system: "load_balancers: {product: haproxy, nodes: 3, keepalived: {priority: [150, 100, 100]}}\napp: 1",
        events: &[(0, "kill L1")],
        seconds: 10,
        prize: Prize::VirtualIp,
        winners: &["L3"],
        outsider: Some("L2"),
        source: "The highest address (`vrrp_state_master_rx`), which in the lab is the last machine's. The other wins only if its \
                 advertisement arrives before that machine's timer runs out.",
    },
    Race {
        product: "Pacemaker",
        description: "two nodes lose their link, and fence each other",
        system: "database: pacemaker-corosync",
        events: &[(0, "cut A B")],
        seconds: 20,
        prize: Prize::Survival,
        winners: &["A", "B", "nobody"],
        source: "Either: the slower node's fence agent dies with it. Nobody survives if both agents have sent their command.",
        ..CRASH
    },
    Race { source: "Either: the first whose poll finds the Lease expired (`tryAcquireOrRenew`).", ..LEASE },
    Race {
        description: "A crashes, and is restarted at once",
        events: &[(0, "kill -9 A"), (500, "restart A")],
        winners: &["A", "B", "C"],
        source: "Any: the new process is a candidate like the others.",
        ..LEASE
    },
    Race {
        description: "A is stopped, and releases the Lease",
        events: STOP.events,
        source: "Either: the first to poll.",
        ..LEASE
    },
    Race {
        description: "which node gets a fourth pod",
        events: &[(0, "scale app to 4")],
        seconds: 1,
        prize: Prize::NewPod,
        winners: &["node-1", "node-2", "node-3"],
        source: "Any: the scheduler draws among the best nodes (`selectHost`).",
        ..PODS
    },
    Race {
        description: "which pod is deleted in a scale-down",
        events: &[(0, "scale app to 2")],
        seconds: 1,
        prize: Prize::Deletion,
        winners: &["app-1", "app-2", "app-3"],
        source: "Any: pods of about the same age are ordered by their random UIDs (`ActivePodsWithRanks`).",
        ..PODS
    },
    Race {
        description: "which of two nodes that fail together is tainted first",
        events: &[(0, "kill node-1 node-2")],
        seconds: 60,
        prize: Prize::Taint,
        winners: &["node-1", "node-2"],
        source: "Either: `monitorNodeHealth` checks the nodes in parallel.",
        ..PODS
    },
];

/// Finds the winner in a run's trace.
struct Referee {
    prize: Prize,
    data_nodes: Vec<MachineId>,
    winner: Option<MachineId>,
}

impl Sink<Ha> for Referee {
    fn event(&mut self, at: SimTime, _: u64, event: &Event<Ha>) {
        if let (Prize::Survival, Event::Machine { machine, status: Status::Down, .. }) = (self.prize, event) {
            self.data_nodes.retain(|node| node != machine);
            self.winner = self.data_nodes.first().copied();
        }
        let Event::Note { machine, note, .. } = *event else { return };
        self.winner = match (self.prize, note) {
            _ if at.us() < 1_000 * START_MS => None,
            (Prize::Master, Note::BecameMaster { .. }) if self.data_nodes.contains(&machine) => Some(machine),
            (Prize::VirtualIp, Note::Service(service::Note::Vrrp { state, .. })) => match state {
                VrrpState::Master => self.winner.max(Some(machine)),
                _ => self.winner.filter(|holder| *holder != machine),
            },
            (Prize::NewPod, Note::Kubernetes(kubernetes::Note::Scheduled { node: first, .. }))
            | (Prize::Taint, Note::Kubernetes(kubernetes::Note::Tainted { node: first, on: true }))
            | (Prize::Deletion, Note::Kubernetes(kubernetes::Note::Deleted { pod: first })) => {
                self.winner.or(Some(first))
            }
            _ => self.winner,
        };
    }
}

impl Race {
    /// Returns how many runs each machine won.
    fn wins(&self) -> BTreeMap<String, u64> {
        let mut scenario = read(&format!("{}\nload: 0", self.system)).unwrap();
        scenario.clients.probe_us = None;
        let names = Names::in_scenario(&scenario, &scenario.config(1));
        let mut wins = BTreeMap::new();
        for seed in 1..=SEEDS {
            // The events must not line up with the timers, which all start at 0.
            let time = |ms: u64| SimTime::from_us(1_000 * (START_MS + seed * 7_417 % 12_000 + ms));
            let mut run = Run::new(&scenario, seed);
            let mut referee = Referee { prize: self.prize, data_nodes: run.layout().data.clone(), winner: None };
            let mut sink: &mut dyn Sink<Ha> = &mut referee;
            run.start(&mut sink);
            for (at_ms, line) in self.events {
                run.run_until(time(*at_ms), &mut sink);
                for action in read_event(line, &scenario).unwrap() {
                    run.act(&action, &mut sink).unwrap();
                }
            }
            run.run_until(time(1_000 * self.seconds), &mut sink);
            let winner = referee.winner.map_or("nobody".to_owned(), |machine| names.name(Lang::En, machine));
            *wins.entry(winner).or_default() += 1;
        }
        wins
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn each_race_has_the_winners_that_the_source_allows() {
    let results = Mutex::new(BTreeMap::new());
    on_all_cores(RACES.iter().enumerate(), |(index, race)| {
        let wins = race.wins();
        results.lock().unwrap().insert(index, wins);
    });
    let (mut rows, mut wrong) = (Vec::new(), Vec::new());
    for (race, wins) in RACES.iter().zip(results.into_inner().unwrap().into_values()) {
        let counts = wins.iter().map(|(name, count)| format!("{name}: {count}")).collect::<Vec<_>>().join(", ");
        let row = format!("| {} | {} | {counts} | {} |\n", race.product, race.description, race.source);
        let is_frequent = |name: &&String| wins[*name] >= SEEDS / 10;
        let (frequent, rare): (Vec<_>, Vec<_>) = wins.keys().partition(is_frequent);
        if frequent != race.winners || rare.iter().any(|name| Some(name.as_str()) != race.outsider) {
            wrong.push(row.clone());
        }
        rows.push(row);
    }
    assert!(wrong.is_empty(), "these races have other winners:\n{}", wrong.concat());
    let header =
        "| product | race | runs won in the lab, of 100 | winner in the real product |\n| --- | --- | --- | --- |\n";
    let body = format!("{INTRODUCTION}\n\n{header}{}\n{OWN_RULES}", rows.concat());
    assert_current("contributing/races", "Who wins a race", "tests/docs/races.rs", &body);
}
