//! The experiments in `tests/measured/experiments`, and their scenarios.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Mutex;

use ha_lab_engine::scenario::{Scenario, Setup, Target, read};
use ha_lab_import::{File, Options, import};
use ha_lab_systems::ha::config::Decision;
use serde::Deserialize;
use serde_json::{Map, Value};

/// Configuration files and events, with the outcomes on the real program.
#[derive(Deserialize)]
pub struct Experiment {
    /// The product, the seed and a number, such as `patroni/1-07`.
    #[serde(skip)]
    pub name: String,
    pub product: String,
    /// What the generator has drawn. The lab doesn't get this.
    pub settings: Map<String, Value>,
    /// Times in milliseconds, and lines of the YAML form.
    pub events: Vec<(u64, String)>,
    pub until_ms: u64,
    pub client: Client,
    /// The settings of a product that has no importer.
    table: Option<Map<String, Value>>,
    files: BTreeMap<String, String>,
    #[serde(default)]
    pub runs: Vec<Observed>,
    /// The value of each write and read of `x` among the events, unless it failed.
    #[serde(default)]
    pub values: Vec<Option<u8>>,
}

#[derive(Deserialize)]
pub struct Client {
    pub every_ms: u64,
    pub timeout_ms: u64,
    /// The outcome is read from the requests of this last stretch.
    pub last_ms: u64,
    pub is_poisson: bool,
    reads: bool,
    /// Whether a second client reads, at the same interval.
    #[serde(default)]
    pub has_reader: bool,
}

/// What the clients saw in one run.
#[derive(Default, Deserialize)]
#[serde(default)]
pub struct Observed {
    pub primaries: Vec<usize>,
    pub lost: usize,
    /// A data store's writes, or a load balancer's requests.
    #[serde(flatten)]
    pub requests: Requests,
    pub reads: Option<Requests>,
    /// In an experiment on a lock: each contender that acquired it, with the time in milliseconds.
    pub holders: Option<Vec<(usize, u64)>>,
}

/// The results of one client's requests.
#[derive(Clone, Copy, Default, Deserialize)]
#[serde(default)]
pub struct Requests {
    pub resumes: bool,
    pub gap_ms: u64,
    pub failed: u64,
    pub sent: u64,
}

pub fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..")
}

/// Returns all experiments, sorted by name.
pub fn experiments() -> Vec<Experiment> {
    recordings("experiments")
}

/// Returns the recordings in a folder of `tests/measured`, sorted by name.
pub fn recordings(folder: &str) -> Vec<Experiment> {
    let list = |folder: PathBuf| fs::read_dir(folder).expect("a folder").map(|entry| entry.expect("an entry").path());
    let read = |path: PathBuf| {
        let experiment: Experiment = serde_json::from_slice(&fs::read(&path).expect("a file")).expect("an experiment");
        Experiment {
            name: format!("{}/{}", experiment.product, path.file_stem().expect("a name").display()),
            ..experiment
        }
    };
    let mut all: Vec<_> = list(root().join("tests/measured").join(folder)).flat_map(list).map(read).collect();
    all.sort_by(|first, second| first.name.cmp(&second.name));
    all
}

impl Experiment {
    /// Returns the manager, if this is an experiment on a lock.
    pub fn lock_manager(&self) -> Option<&str> {
        self.product.strip_suffix("-lock")
    }

    /// Returns the system of the files, with the harness's client and machines. The tests share it, because importing
    /// takes about as long as a run.
    pub fn scenario(&self) -> Result<Scenario, String> {
        static IMPORTED: Mutex<BTreeMap<String, Result<Scenario, String>>> = Mutex::new(BTreeMap::new());
        let imported = || IMPORTED.lock().expect("the lock is not poisoned");
        if let Some(known) = imported().get(&self.name) {
            return known.clone();
        }
        let scenario = self.import();
        imported().insert(self.name.clone(), scenario.clone());
        scenario
    }

    fn import(&self) -> Result<Scenario, String> {
        let mut scenario = if let Some(table) = &self.table {
            let settings: Vec<_> = table.iter().map(|(name, value)| format!("{name}: {value}")).collect();
            let text = format!(
                "database: {{product: {}, {}}}",
                self.lock_manager().unwrap_or(&self.product),
                settings.join(", ")
            );
            read(&text).map_err(|error| format!("{error:?}"))?
        } else {
            let files: Vec<_> = self.files.iter().map(|(name, text)| File::new(name, text)).collect();
            import(&files, &Options::default()).map_err(|error| format!("{error:?}"))?.scenario
        };
        let Client { every_ms, timeout_ms, is_poisson, reads, .. } = self.client;
        let clients = &mut scenario.clients;
        (clients.client_groups, clients.attempts, clients.timeout_us) = (1, 1, 1_000 * timeout_ms);
        clients.read_permille = if reads { 1_000 } else { 0 };
        // Probes don't count as replication lag, or as Redis's changes, so those limits need users who write at the same rate.
        let counts_writes = self.product == "patroni" || self.settings.contains_key("save");
        clients.mean_gap_us = (is_poisson || counts_writes).then_some(1_000 * every_ms);
        clients.probe_us = (!is_poisson).then_some(1_000 * every_ms);
        // A namespace doesn't boot, and the app servers do no work.
        scenario.machines.boot_us = 0;
        // No file says how long a crash recovery takes. This time is fitted to the logs of the harness's tiny database.
        if let Setup::MasterStandby(pair) = &mut scenario.system
            && let Decision::Manager(manager) = &mut pair.decision
            && let Some(agent) = &mut manager.agent
        {
            agent.restart_us = 250_000;
        }
        // Also fitted: a bare controller manager polls almost at once, whereas the lab allows for a container's restart.
        if self.product == "kubernetes-lock" {
            scenario.machines.start_us = 100_000;
        }
        if let Setup::Pool(pool) = &mut scenario.system {
            pool.worker.service_us = 1_000;
        }
        Ok(scenario)
    }
}

/// Returns the harness's position for a node of the scenario. The import moves Patroni's `nofailover` nodes to the end.
pub fn real_position(scenario: &Scenario, node: usize) -> usize {
    let named = scenario.machines.names.iter().find(|named| named.on == Target::Node(node as u8));
    named.and_then(|named| "ABCDE".find(named.name.strip_prefix("pg-")?)).unwrap_or(node)
}
