//! The designs that the adviser compares: ordinary scenarios with the default timings of real systems.

use ha_lab_engine::scenario::timings::{Timing, set, timings};
use ha_lab_engine::scenario::{Router, Scenario, Setup, Target, parse, to_text};
use ha_lab_sim::Micros;
use serde_json::{Value, json};

use super::{InjectedFault, Requirements};

/// A product that the user already runs, or knows how to run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Product {
    /// PostgreSQL.
    Postgres,
    /// MySQL.
    MySql,
    /// Redis.
    Redis,
    /// `MongoDB`.
    MongoDb,
    /// etcd, or Kubernetes.
    Etcd,
    /// ZooKeeper.
    ZooKeeper,
}

impl Product {
    /// All products, with their names on the command line.
    pub const ALL: [(&'static str, Self); 6] = [
        ("postgresql", Self::Postgres),
        ("mysql", Self::MySql),
        ("redis", Self::Redis),
        ("mongodb", Self::MongoDb),
        ("etcd", Self::Etcd),
        ("zookeeper", Self::ZooKeeper),
    ];

    /// Whether it is meant for application data. The others are coordination services.
    fn is_database(self) -> bool {
        !matches!(self, Self::Etcd | Self::ZooKeeper)
    }
}

/// A design and the resources that it needs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Design {
    /// The name on the command line and in texts.
    pub name: &'static str,
    /// The name of the timing preset. HAProxy's preset sets only the routing.
    timing: &'static str,
    /// The `system` field of the scenario, as JSON.
    system: &'static str,
    /// The fields that are set after the timing preset has been applied.
    overrides: &'static [(&'static str, &'static str)],
    /// The number of machines that hold data or vote.
    pub nodes: u8,
    /// The number of additional machines for etcd, unless the user already runs a coordination service.
    manager: u8,
    /// Whether there is a witness, which only votes.
    witness: bool,
    /// Whether failover is manual, so that an operator has to be on call.
    pub by_hand: bool,
    /// The products that can replicate and fail over in this way.
    products: &'static [Product],
}

const CLUSTER: &str = r#"{"cluster": {"members": 3, "data": "through_the_log"}}"#;

/// The databases whose replicas can be promoted from outside. A `MongoDB` replica set always elects its own primary.
const PROMOTABLE: &[Product] = &[Product::Postgres, Product::MySql, Product::Redis];

const fn design(name: &'static str, timing: &'static str, system: &'static str, nodes: u8) -> Design {
    Design {
        name,
        timing,
        system,
        overrides: &[],
        nodes,
        manager: 0,
        witness: false,
        by_hand: false,
        products: PROMOTABLE,
    }
}

/// All designs, simplest first.
pub const DESIGNS: [Design; 13] = [
    Design {
        products: &[Product::Postgres, Product::MySql, Product::Redis, Product::MongoDb],
        ..design("single", "haproxy", r#"{"single_node": {}}"#, 1)
    },
    Design {
        by_hand: true,
        ..design(
            "operator",
            "haproxy",
            r#"{"master_standby": {"standbys": 1, "replication": {"mode": "async"},
                "decision": {"operator": {"reaction_lo_us": 300000000, "reaction_hi_us": 600000000}}}}"#,
            2,
        )
    },
    design("keepalived", "keepalived", r#"{"master_standby": {"standbys": 1}}"#, 2),
    Design {
        // Writes wait for the standby, which Redis cannot do.
        products: &[Product::Postgres, Product::MySql],
        ..design("pacemaker", "pacemaker-corosync", r#"{"master_standby": {"standbys": 1}}"#, 2)
    },
    Design {
        witness: true,
        // MySQL's semi-synchronous replication, with the default of `rpl_semi_sync_source_timeout`.
        products: &[Product::MySql],
        ..design(
            "witness",
            "haproxy",
            r#"{"master_standby": {"standbys": 1,
                "replication": {"mode": {"semi_sync": {"standbys": 1}}, "fallback": {"degrade": {"after_us": 10000000}}}}}"#,
            2,
        )
    },
    Design {
        products: &[Product::Redis],
        ..design("redis-sentinel", "redis-sentinel", r#"{"master_standby": {"standbys": 2}}"#, 3)
    },
    Design {
        manager: 3,
        products: &[Product::Postgres],
        ..design("patroni", "patroni", r#"{"master_standby": {"standbys": 1}}"#, 2)
    },
    Design {
        manager: 3,
        products: &[Product::Postgres],
        // Patroni's `synchronous_mode` records the synchronous standbys in etcd and promotes no other node.
        // `synchronous_mode_strict` blocks writes when none is left.
        overrides: &[("system.master_standby.replication", r#"{"mode": "sync", "fallback": "strict"}"#)],
        ..design("patroni-sync", "patroni", r#"{"master_standby": {"standbys": 2}}"#, 3)
    },
    Design {
        products: &[Product::MySql],
        // A transaction commits when a majority of the group has it, not all members.
        overrides: &[("system.master_standby.replication.mode", r#"{"semi_sync": {"standbys": 1}}"#)],
        ..design("group-replication", "mysql-group-replication", r#"{"master_standby": {"standbys": 2}}"#, 3)
    },
    Design { products: &[Product::MongoDb], ..design("mongodb", "mongodb", CLUSTER, 3) },
    Design { products: &[Product::Etcd], ..design("etcd", "etcd", CLUSTER, 3) },
    Design {
        products: &[Product::Etcd],
        overrides: &[("system.cluster.members", "5")],
        ..design("etcd-5", "etcd", CLUSTER, 5)
    },
    Design { products: &[Product::ZooKeeper], ..design("zookeeper", "zookeeper", CLUSTER, 3) },
];

/// The number of client groups, and the mean time between two writes of each.
pub(super) const CLIENT_GROUPS: u64 = 3;
pub(super) const GAP_US: Micros = 200_000;

impl Design {
    /// The design with this name.
    pub fn named(name: &str) -> Option<&'static Self> {
        DESIGNS.iter().find(|design| design.name == name)
    }

    /// Whether the design is an option for a user who already runs this product.
    pub(super) fn supports_product(&self, existing: Option<Product>) -> bool {
        match existing {
            None => true,
            Some(existing) if existing.is_database() => self.products.contains(&existing),
            // An existing etcd or ZooKeeper serves Kubernetes or Kafka. It can hold a lock, but not application data.
            Some(_) => self.products.iter().any(|product| product.is_database()),
        }
    }

    /// The product, if the design works with only one.
    pub fn product(&self) -> Option<Product> {
        if let [only] = self.products { Some(*only) } else { None }
    }

    /// Whether the design is built for the existing product, or keeps its leader lock in it.
    pub(super) fn uses_existing(&self, existing: Option<Product>) -> bool {
        existing.is_some() && self.product() == existing || self.reuses_manager(existing)
    }

    fn reuses_manager(&self, existing: Option<Product>) -> bool {
        self.manager > 0 && existing.is_some_and(|existing| !existing.is_database())
    }

    /// Returns the number of new machines that the design needs, without its proxies.
    pub fn machines(&self, existing: Option<Product>) -> u8 {
        let manager = if self.reuses_manager(existing) { 0 } else { self.manager };
        self.nodes + manager + u8::from(self.witness)
    }

    /// Returns the design as a scenario that injects `fault`.
    ///
    /// # Panics
    ///
    /// Panics if the design is not a valid scenario. A test checks every design.
    pub fn scenario(&self, requirements: &Requirements, fault: InjectedFault) -> Scenario {
        let read = |text: &str| -> Value { serde_json::from_str(text).expect("designs are written in JSON") };
        let start = json!({ "version": 1, "seed": 1, "system": read(self.system) });
        let mut document = preset(self.timing).over(&start);
        if self.reuses_manager(requirements.has) && requirements.has == Some(Product::ZooKeeper) {
            document = preset("zookeeper").over(&document);
        }
        if self.system == CLUSTER {
            document = set(&document, "router", json!("discovery"));
        }
        for (path, value) in self.overrides {
            document = set(&document, path, read(value));
        }
        document =
            set(&document, "clients", json!({ "sites": CLIENT_GROUPS, "mean_gap_us": GAP_US, "read_permille": 0 }));
        let mut scenario = parse(&to_text(&document)).unwrap_or_else(|problems| panic!("{}: {problems}", self.name));
        // A single proxy would make every design as unavailable as one machine.
        if let Router::Proxy(proxy) = &mut scenario.router {
            proxy.proxies = 2;
        }
        scenario.network.zones = self.zones(requirements.zones);
        scenario.faults.scheduled = fault.schedule(self.nodes);
        if fault.is_double()
            && let Setup::MasterStandby(pair) = &mut scenario.system
            && let Some(stonith) = &mut pair.fencing.stonith
        {
            // Otherwise fencing would revive the first machine before the second one fails.
            stonith.reboot = false;
        }
        scenario.until_us = if self.by_hand { 900_000_000 } else { 150_000_000 };
        scenario
    }

    /// Assigns the machines to `zones` zones, round-robin. The witness goes in the last zone, which has the fewest.
    fn zones(&self, zones: u8) -> Vec<Vec<Target>> {
        if zones < 2 {
            return Vec::new();
        }
        let mut by_zone = vec![Vec::new(); usize::from(zones)];
        let mut assign = |count: u8, target: fn(u8) -> Target| {
            for index in 0..count {
                by_zone[usize::from(index % zones)].push(target(index));
            }
        };
        assign(self.nodes, Target::Node);
        assign(self.manager, Target::Member);
        assign(if self.name == "redis-sentinel" { 3 } else { 0 }, Target::Sentinel);
        if self.witness {
            by_zone[usize::from(zones) - 1].push(Target::Witness);
        }
        by_zone
    }
}

fn preset(name: &str) -> &'static Timing {
    timings().iter().find(|timing| timing.name == name).expect("designs name existing presets")
}
