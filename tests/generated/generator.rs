//! Generates a valid scenario from a seed: a system, its tiers, its clients, its zones, and then its faults.
//!
//! Consecutive seeds take the systems in turn, so even a small sample has them all. A setting or an event that makes the
//! scenario invalid is left out. Several masters, lagging standbys and services on Kubernetes have their own ranges of seeds,
//! so that a seed that a test names keeps its scenario when a family is added.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::{Arc, Mutex, OnceLock};

use ha_lab_engine::scenario::Scenario;
use ha_lab_sim::{Domain, Rng};
use ha_lab_systems::ha::Part;
use ha_lab_systems::ha::inspect::short_name;
use ha_lab_test_support::sampling::{is_one_seed, seeds};

use crate::description::{Description, EVENT};
use crate::kubernetes;
use crate::options::{
    APP_CALLS, APPS, CACHE, CHANGES, Choice, DATABASES, DEPENDENCY, ENVIRONMENT, EVENTS, INGRESSES, LAG_EVENTS,
    LAGGING_DATABASES, LAN, LOAD_BALANCERS, MULTI_WRITER_EVENTS, MULTI_WRITERS, RANDOM_FAULTS, ROUTERS,
};

/// The seeds that generate several masters, or a leaderless store.
pub const MULTI_WRITER_SEEDS: Range<u64> = 300_000..LAG_SEEDS.start;

/// The seeds that generate standbys which fall behind.
pub const LAG_SEEDS: Range<u64> = 500_000..FIRST_KUBERNETES_SEED;

/// The seeds from this one on generate services on Kubernetes.
pub const FIRST_KUBERNETES_SEED: u64 = 1_000_000;

/// The number of seeds after which the systems repeat. A pool takes two turns with each load balancer, because it has no
/// other way into the sample.
pub const TURNS: usize = DATABASES.len() + 2 * LOAD_BALANCERS.len();

const ZONES: [&str; 3] = ["east", "north", "west"];

/// Returns `count` seeds of the first range, a third as many for services on Kubernetes, and a fifth as many each for lagging
/// standbys and for several masters. `HALAB_SEED` selects one of any range.
///
/// `HALAB_TIMES` doesn't multiply the last two, so that `known_failures.rs` can list all of them that fail.
pub fn seeds_of_every_system(count: u64) -> Vec<u64> {
    let first = seeds(count);
    let (on_kubernetes, few) = (first.clone().count() / 3, if is_one_seed() { 0 } else { count as usize / 5 });
    let others = LAG_SEEDS.take(few).chain(MULTI_WRITER_SEEDS.take(few));
    first.chain((FIRST_KUBERNETES_SEED..).take(on_kubernetes)).chain(others).collect()
}

/// Returns the table of a seed's data system. Consecutive seeds take the systems of their range in turn.
fn database_of(seed: u64) -> &'static [Choice] {
    let tables = match seed {
        _ if LAG_SEEDS.contains(&seed) => LAGGING_DATABASES,
        _ if MULTI_WRITER_SEEDS.contains(&seed) => MULTI_WRITERS,
        _ => DATABASES,
    };
    tables[seed as usize % tables.len()]
}

/// Returns the scenario of a seed.
pub fn generate(seed: u64) -> Description {
    static FAULTY: Cache = Cache::new();
    let generator = FAULTY.get(seed, || {
        let mut generator = healthy(seed);
        generator.faults();
        generator
    });
    generator.description
}

/// Returns a system with two rounds of scheduled faults, and enough requests to measure them.
pub fn generate_many_faults(seed: u64) -> Description {
    let mut generator = healthy(seed);
    generator.description.settings.retain(|(path, _)| path != "load");
    generator.description.set("load", "40/s");
    generator.faults();
    generator.faults();
    generator.description.settings.retain(|(path, _)| RANDOM_FAULTS.iter().all(|(_, random, _)| path != random));
    generator.description
}

/// Returns the scenario of a seed without its faults.
pub fn generate_healthy(seed: u64) -> Description {
    healthy(seed).description
}

/// Returns a data system without tiers or faults.
pub fn generate_database(seed: u64) -> Description {
    let mut generator = Generator::new(seed);
    generator.draw("database/", database_of(seed));
    generator.draw("", ROUTERS);
    generator.draw(
        "",
        &[(100, "load", "4/s | 20/s"), (40, "clients/sites", "2"), (15, "supervisor", "systemd | kubernetes")],
    );
    generator.description
}

/// Returns a pool or a service without faults, with enough requests to measure, and a network that loses none.
pub fn generate_service(seed: u64) -> Description {
    let mut generator = Generator::new(seed);
    if seed >= FIRST_KUBERNETES_SEED {
        generator.service_on_kubernetes(seed);
    } else {
        generator.system_with(seed, 100);
    }
    generator.description.settings.retain(|(path, _)| path != "load" && path != "network/loss");
    generator.description.set("load", "20/s");
    generator.description
}

fn healthy(seed: u64) -> Generator {
    static HEALTHY: Cache = Cache::new();
    HEALTHY.get(seed, || {
        let mut generator = Generator::new(seed);
        generator.system(seed);
        generator
    })
}

/// A finished generator for each seed. All rules try the same seeds, and generating a scenario takes longer than running it,
/// because it is read again after each addition.
struct Cache(Mutex<BTreeMap<u64, Arc<OnceLock<Generator>>>>);

impl Cache {
    const fn new() -> Self {
        Self(Mutex::new(BTreeMap::new()))
    }

    fn get(&self, seed: u64, generate: impl FnOnce() -> Generator) -> Generator {
        let entry = Arc::clone(self.0.lock().expect("the lock is not poisoned").entry(seed).or_default());
        entry.get_or_init(generate).clone()
    }
}

/// Returns each machine with the name that events use for it.
pub fn machines(scenario: &Scenario) -> Vec<(Part, String)> {
    let name = |part| match part {
        Part::Client(index) => format!("clients{}", index + 1),
        Part::Sentinel(index) => format!("sentinel{}", index + 1),
        _ => short_name(part),
    };
    scenario.layout().parts().into_iter().map(|(_, part)| (part, name(part))).collect()
}

#[derive(Clone)]
struct Generator {
    rng: Rng,
    /// The scenario so far, which is always valid.
    description: Description,
    until_s: u64,
    zones: &'static [&'static str],
    has_lag: bool,
}

impl Generator {
    fn new(seed: u64) -> Self {
        let mut rng = Rng::keyed(seed, Domain::Schedule, u64::MAX, 0);
        let until_s = rng.between(18, 32);
        let mut description = Description::default();
        description.set("seed", seed);
        description.set("until", format!("{until_s}s"));
        Self { rng, description, until_s, zones: &[], has_lag: false }
    }

    fn chance(&mut self, percent: u64) -> bool {
        self.rng.below(100) < percent
    }

    fn pick<T: Clone>(&mut self, items: &[T]) -> T {
        items[self.rng.below(items.len() as u64) as usize].clone()
    }

    /// Adds settings if the scenario stays valid, and returns whether it did.
    fn add(&mut self, settings: &[(String, String)]) -> bool {
        let mut changed = self.description.clone();
        for (path, value) in settings {
            changed.set(path, value);
        }
        let is_valid = changed.scenario().is_ok();
        if is_valid {
            self.description = changed;
        }
        is_valid
    }

    /// Draws the settings of a table, and adds as many as fit together.
    fn draw(&mut self, prefix: &str, choices: &[Choice]) {
        let (mut required, mut optional) = (Vec::new(), Vec::new());
        for (percent, path, values) in choices {
            if self.chance(*percent) {
                let value = self.pick(&values.split(" | ").collect::<Vec<_>>());
                if *percent == 100 { &mut required } else { &mut optional }
                    .push((format!("{prefix}{path}"), value.to_owned()));
            }
        }
        if !self.add(&[&required[..], &optional].concat()) && self.add(&required) {
            for setting in optional {
                self.add(&[setting]);
            }
        }
    }

    fn scenario(&self) -> Scenario {
        self.description.scenario().expect("only valid settings were added")
    }

    fn system(&mut self, seed: u64) {
        if seed >= FIRST_KUBERNETES_SEED {
            return self.service_on_kubernetes(seed);
        }
        if LAG_SEEDS.contains(&seed) {
            return self.lagging_system(seed);
        }
        self.system_with(seed, 45);
    }

    fn lagging_system(&mut self, seed: u64) {
        self.draw("database/", database_of(seed));
        self.draw("", &[(100, "router", "discovery"), (100, "load", "10/s | 20/s"), (50, "clients/sites", "1")]);
        self.draw("", &[(100, "clients/read", "50%"), (70, "clients/reads_anywhere", "true")]);
        self.has_lag = true;
    }

    /// Draws a system. A database has tiers in front of it with this probability.
    fn system_with(&mut self, seed: u64, tiers_percent: u64) {
        let turn = seed as usize % TURNS;
        let has_own_range = (MULTI_WRITER_SEEDS.start..FIRST_KUBERNETES_SEED).contains(&seed);
        let database = if has_own_range { Some(database_of(seed)) } else { DATABASES.get(turn).copied() };
        if let Some(database) = database {
            self.draw("database/", database);
            self.draw("", ROUTERS);
        }
        if database.is_none() || self.chance(tiers_percent) {
            if database.is_none() || self.chance(75) {
                let balancers =
                    database.map_or(LOAD_BALANCERS[turn % LOAD_BALANCERS.len()], |_| self.pick(LOAD_BALANCERS));
                self.draw("load_balancers/", balancers);
            }
            self.draw("", APPS);
            for (percent, tier) in [(100, APP_CALLS), (40, CACHE), (30, DEPENDENCY)] {
                if database.is_some() && self.chance(percent) {
                    self.draw("", tier);
                }
            }
            let ingress = self.pick(INGRESSES);
            self.draw("", ingress);
        } else if self.chance(60) {
            self.draw("", LAN);
        }
        // Without tiers, an ingress leads straight to such nodes.
        if MULTI_WRITER_SEEDS.contains(&seed) && !self.scenario().is_service() {
            let ingress = self.pick(INGRESSES);
            self.draw("", ingress);
        }
        self.draw("", ENVIRONMENT);
        if self.chance(30) {
            self.zones();
        }
    }

    fn service_on_kubernetes(&mut self, seed: u64) {
        let has_database = seed % 5 < 2;
        if has_database {
            let database = self.pick(DATABASES);
            self.draw("database/", database);
            self.draw("", ROUTERS);
        }
        self.draw("", kubernetes::CLUSTER);
        self.draw("", APPS);
        if self.chance(35) {
            let balancers = self.pick(LOAD_BALANCERS);
            self.draw("load_balancers/", balancers);
        }
        let ingress = self.pick(INGRESSES);
        for (percent, table) in [(100, APP_CALLS), (30, CACHE), (25, DEPENDENCY), (60, ingress), (100, ENVIRONMENT)] {
            if self.chance(percent) {
                self.draw("", table);
            }
        }
        if seed.is_multiple_of(3) {
            self.zones();
        }
        let rng = std::mem::replace(&mut self.rng, Rng::keyed(seed, Domain::Schedule, u64::MAX, 3));
        self.draw("", kubernetes::ROLLOUTS_AND_TAINTS);
        self.rng = rng;
    }

    /// Spreads the machines over zones: evenly, or at random with some left out.
    fn zones(&mut self) {
        let zones = &ZONES[..self.pick(&[2, 3])];
        let mut settings = Vec::new();
        if self.chance(50) {
            settings.push(("zones".to_owned(), format!("[{}]", zones.join(", "))));
        } else {
            let mut members = vec![Vec::new(); zones.len() + 1];
            let scenario = self.scenario();
            // A pod is in its node's zone.
            let has_zone =
                |part| scenario.kubernetes().is_none() || !matches!(part, Part::App(_) | Part::KubernetesService);
            for (_, name) in machines(&scenario).into_iter().filter(|(part, _)| has_zone(*part)) {
                members[self.rng.below(zones.len() as u64 + 1) as usize].push(name);
            }
            for (zone, members) in zones.iter().zip(members) {
                settings.push((format!("zones/{zone}/machines"), format!("[{}]", members.join(", "))));
                settings.push((format!("zones/{zone}/region"), self.pick(&["us", "us", "eu"]).to_owned()));
            }
        }
        if self.add(&settings) {
            self.zones = zones;
            self.draw("", &[(30, "latency/between_zones", "3ms | 20ms")]);
        }
    }

    fn faults(&mut self) {
        let scenario = self.scenario();
        let machines = machines(&scenario);
        let mut at_ms: Vec<u64> =
            (0..self.pick(&[1, 1, 2, 2, 3, 4])).map(|_| self.rng.between(2_000, self.until_s * 700)).collect();
        at_ms.sort_unstable();
        for at_ms in at_ms {
            loop {
                let events = if scenario.kubernetes().is_some() && self.chance(60) {
                    kubernetes::EVENTS
                } else if self.has_lag && self.chance(75) {
                    LAG_EVENTS
                } else if scenario.multi_writer().is_some() && self.chance(30) {
                    MULTI_WRITER_EVENTS
                } else {
                    EVENTS
                };
                let template = self.pick(events);
                let words: Vec<_> = template.split(' ').map(|word| self.fill(word, &machines)).collect();
                if self.add(&[(EVENT.to_owned(), format!("{at_ms}ms: {}", words.join(" ").trim_end()))]) {
                    break;
                }
            }
        }
        self.draw("", RANDOM_FAULTS);
        while self.chance(30) {
            let words: Vec<_> = self.pick(CHANGES).split(' ').map(|word| self.fill(word, &machines)).collect();
            let at_ms = self.rng.between(2_000, self.until_s * 700);
            self.add(&[(EVENT.to_owned(), format!("{at_ms}ms: {}", words.join(" ").trim_end()))]);
        }
    }

    /// Returns a word of an event's template, with a name or a duration in place of a placeholder.
    fn fill(&mut self, word: &str, machines: &[(Part, String)]) -> String {
        let names = |is_wanted: fn(&Part) -> bool| -> Vec<&str> {
            machines.iter().filter(|(part, _)| is_wanted(part)).map(|(_, name)| name.as_str()).collect()
        };
        let choices = match word {
            "MACHINE" => names(|_| true),
            "SERVER" => names(|part| !matches!(part, Part::Client(_) | Part::Operator)),
            "NODE" => names(|part| matches!(part, Part::Data(_))),
            "HOST" => names(|part| matches!(part, Part::KubernetesNode(_))),
            "POD" => names(|part| matches!(part, Part::App(_))),
            "ZONE" if !self.zones.is_empty() => self.zones.to_vec(),
            "FOR" => vec!["", "", "for 700ms", "for 3s", "for 8s"],
            _ => vec![word],
        };
        if choices.is_empty() { "no-such-machine" } else { self.pick(&choices) }.to_owned()
    }
}
