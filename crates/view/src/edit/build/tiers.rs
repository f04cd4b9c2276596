//! Adding, removing and replacing tiers, with timeouts and capacities that fit together.
//!
//! A service without a database is a pool, so removing or adding the database converts one into the other.

use ha_lab_engine::scenario::products::{Product, product, products};
use ha_lab_engine::scenario::{
    Balancer, Class, Cluster, Latency, MasterStandby, Pool, Router, Scenario, Setup, SingleNode, Target, parse_lenient,
    to_value,
};
use ha_lab_sim::Micros;
use ha_lab_systems::ha::ingress::{Ingress, Vrrp};
use ha_lab_systems::ha::limits;
use ha_lab_systems::ha::service::ServiceConfig;
use ha_lab_text::edit::build as text;
use ha_lab_text::{Label, Lang};
use serde_json::json;

use super::super::nodes::pair;
use super::machines::{balancers, database_product};
use super::{Builder, Outcome};

/// The mean time between two requests of all clients together: 50 requests per second.
const REQUEST_GAP_US: Micros = 20_000;

/// Returns a machine that runs both the app and the database. It serves about 120 requests per second.
pub(super) fn whole_service() -> SingleNode {
    SingleNode { read_us: 8_000, write_us: 10_000, ..SingleNode::default() }
}

/// Returns a database server. It serves about 240 requests per second: more than two app servers, and less than three.
fn database_server() -> SingleNode {
    SingleNode { read_us: 4_000, write_us: 5_000, ..SingleNode::default() }
}

/// Gives a product's nodes the capacity of a [`database_server`], so that the load slider can overload every database.
fn on_database_servers(mut scenario: Scenario) -> Scenario {
    if let Setup::MasterStandby(MasterStandby { read_us, write_us, .. })
    | Setup::Cluster(Cluster { read_us, write_us, .. }) = &mut scenario.system
    {
        (*read_us, *write_us) = (database_server().read_us, database_server().write_us);
    }
    scenario
}

/// Takes the app's share of the work off data nodes that ran the [`whole_service`].
fn move_app_out(system: &mut Setup) {
    let (Setup::SingleNode(SingleNode { read_us, write_us, .. })
    | Setup::MasterStandby(MasterStandby { read_us, write_us, .. })) = system
    else {
        return;
    };
    let [whole, database] = [whole_service(), database_server()].map(|node| (node.read_us, node.write_us));
    if (*read_us, *write_us) == whole {
        (*read_us, *write_us) = database;
    }
}

/// A data system that you can choose.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Database {
    /// None: the app servers answer by themselves.
    None,
    /// One server.
    Single,
    /// A master, a standby and a witness, which fail over within seconds.
    Replicated,
    /// A typical deployment of a product.
    Product(&'static Product),
}

impl Database {
    /// Returns every choice.
    pub(super) fn all() -> Vec<Self> {
        // These two fail over like a database, but aren't one.
        let is_database = |product: &&Product| {
            !["keepalived", "kubernetes"].contains(&product.name.as_str()) && deployment(product).shape().stores_data
        };
        let products = products().iter().filter(is_database).map(Self::Product);
        [Self::Single, Self::Replicated].into_iter().chain(products).chain([Self::None]).collect()
    }

    /// Returns the choice that a scenario has, or `None` if it has a cluster that is no product.
    pub(super) fn of(scenario: &Scenario) -> Option<Self> {
        match (&scenario.system, database_product(scenario)) {
            (_, Some(product)) => Some(Self::Product(product)),
            (Setup::Pool(_) | Setup::Stateless(_), _) => Some(Self::None),
            (Setup::SingleNode(_), _) => Some(Self::Single),
            (Setup::MasterStandby(_), _) => Some(Self::Replicated),
            _ => None,
        }
    }

    pub(super) fn name(self, lang: Lang) -> &'static str {
        match self {
            Self::None => lang.build().no_database,
            Self::Single => lang.build().single_server,
            Self::Replicated => lang.build().replicated,
            Self::Product(product) => &product.title,
        }
    }
}

/// How clients reach the first tier.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Entry {
    /// By a list of its addresses.
    Direct,
    /// By a virtual IP.
    Keepalived,
    /// By a DNS name.
    Dns,
    /// Through a global balancer.
    GlobalBalancer,
}

impl Entry {
    pub(super) const ALL: [Self; 4] = [Self::Direct, Self::Keepalived, Self::Dns, Self::GlobalBalancer];

    pub(super) fn of(scenario: &Scenario) -> Self {
        match scenario.ingress {
            None => Self::Direct,
            Some(Ingress::Keepalived(_)) => Self::Keepalived,
            Some(Ingress::Dns(_)) => Self::Dns,
            Some(Ingress::GlobalBalancer(_)) => Self::GlobalBalancer,
        }
    }

    pub(super) fn label(self, lang: Lang) -> Label {
        let s = lang.service_options();
        match self {
            Self::Direct => s.no_ingress,
            Self::Keepalived => s.keepalived,
            Self::Dns => s.by_dns,
            Self::GlobalBalancer => s.global_balancer,
        }
    }
}

/// Returns the products that can be load balancers, nginx first.
pub(super) fn balancer_products() -> Vec<&'static Product> {
    ["nginx", "haproxy"].into_iter().filter_map(product).collect()
}

/// Whether the database has standbys with their own copy of the data, or can get one.
pub(super) fn can_have_read_replicas(scenario: &Scenario) -> bool {
    match scenario.system {
        Setup::SingleNode(_) => true,
        Setup::MasterStandby(_) => scenario.layout().storage.is_none(),
        _ => false,
    }
}

fn deployment(product: &Product) -> Scenario {
    parse_lenient(&product.deployment(product.typical_nodes()).unwrap_or_default())
}

/// Replaces slowed-down timings with those of a LAN, and a trickle of requests with a load that you can see on a chart.
pub(super) fn use_real_timings(scenario: &mut Scenario) {
    if std::mem::take(&mut scenario.view.eye_times) {
        scenario.network.between_nodes = Latency { lo_us: 200, hi_us: 500 };
        scenario.network.to_clients = Latency { lo_us: 5_000, hi_us: 10_000 };
    }
    let gap_us = REQUEST_GAP_US * u64::from(scenario.clients.client_groups);
    scenario.clients.mean_gap_us = Some(scenario.clients.mean_gap_us.map_or(gap_us, |own| own.min(gap_us)));
}

/// Returns a timeout of at least `least_us` that allows for several round trips between the most distant machines.
pub(super) fn timeout_us(scenario: &Scenario, least_us: Micros) -> Micros {
    let network = &scenario.network;
    let distance_us = network.geography.as_ref().map_or(0, |geography| geography.between_regions_us);
    least_us.max(6 * (network.between_nodes.hi_us + distance_us)).next_multiple_of(100_000)
}

impl Builder {
    /// Returns the service, after adding app servers or a database if either is missing.
    pub(crate) fn service(&mut self) -> &mut ServiceConfig {
        self.add_database();
        let scenario = self.scenario();
        if scenario.service.is_none() {
            move_app_out(&mut scenario.system);
            use_real_timings(scenario);
            let mut service = ServiceConfig::default();
            let app = &mut service.app;
            // The queue is short, so that a backlog from a database failover is gone at once.
            (app.nodes, app.worker.service_us, app.worker.servers, app.worker.queue) = (2, 80_000, 8, 16);
            app.database.timeout_us = timeout_us(scenario, 1_000_000);
            scenario.clients.timeout_us = scenario.clients.timeout_us.max(app.database.timeout_us * 5 / 2);
            scenario.service = Some(service);
        }
        scenario.service.get_or_insert_default()
    }

    pub(super) fn add_balancers(&mut self, product: &Product, entry: Entry) -> Outcome {
        if let Some(service) = &mut self.scenario().service {
            service.load_balancers.get_or_insert_default();
        } else if balancers(self.scenario()).is_none() {
            self.service().load_balancers = Some(Balancer::default());
        }
        self.set_balancer_product(product);
        self.set_entry(entry)
    }

    /// Gives the load balancers a product's defaults, except that they give up on a dead app server before the clients do.
    pub(super) fn set_balancer_product(&mut self, product: &Product) {
        let scenario = self.scenario();
        let seconds = |least_us| format!("{}s", timeout_us(scenario, least_us).div_ceil(1_000_000));
        let (connect, response) = (seconds(1_000_000), seconds(5_000_000));
        let settings: &[(&str, &str)] = match product.name.as_str() {
            "nginx" => &[("proxy_connect_timeout", &connect), ("proxy_read_timeout", &response)],
            _ => &[("timeout connect", &connect), ("timeout server", &response), ("option redispatch", "true")],
        };
        let (Some(table), Some(current)) = (product.in_service(), balancers(scenario)) else { return };
        let document = table.install(&json!({ "version": 1, "service": { "load_balancers": to_value(current) } }));
        let document = table.apply(&document, settings).map_or(document, |applied| applied.document);
        if let Some(installed) = parse_lenient(&document).service.and_then(|service| service.load_balancers) {
            *current = installed;
        }
        if scenario.layout().is_pool() {
            scenario.product = Some(product.name.clone());
        }
    }

    /// Sets the ingress, and adds the second machine that it needs to be of any use.
    pub(super) fn set_entry(&mut self, entry: Entry) -> Outcome {
        let scenario = self.scenario();
        let manager = scenario.ingress.as_ref().and_then(Ingress::traffic_manager).unwrap_or_default();
        scenario.ingress = match entry {
            Entry::Direct => None,
            Entry::Keepalived => Some(Ingress::Keepalived(Vrrp::default())),
            Entry::Dns => Some(Ingress::Dns(manager)),
            Entry::GlobalBalancer => Some(Ingress::GlobalBalancer(manager)),
        };
        let layout = scenario.layout();
        match layout.entry_points() {
            _ if entry == Entry::Direct => Ok(()),
            [] => Err(self.lang.build().needs_entry_points.to_owned()),
            [only] => self.add_machine(Target::of(&layout, *only), None),
            _ => Ok(()),
        }
    }

    pub(crate) fn set_database(&mut self, database: Database) -> Outcome {
        let generic = |system| Scenario { system, router: Router::Discovery, ..Scenario::default() };
        let new = match database {
            Database::None => return self.remove_database(),
            Database::Single => generic(Setup::SingleNode(database_server())),
            Database::Replicated => generic(Setup::MasterStandby(pair(&database_server()))),
            Database::Product(product) => on_database_servers(deployment(product)),
        };
        self.add_database();
        let scenario = self.scenario();
        if new.product.is_some() && scenario.view.eye_times {
            use_real_timings(scenario);
        }
        let had_replicas = scenario.has_read_replicas();
        let is_haproxy = matches!(scenario.router, Router::Proxy(proxy) if proxy.haproxy);
        if !is_haproxy || new.shape().has_balancers || new.config(0).has_haproxy_router() {
            scenario.router = new.router;
        }
        (scenario.system, scenario.product) = (new.system, new.product);
        (scenario.machines.sync_us, scenario.machines.jvm) = (new.machines.sync_us, new.machines.jvm);
        scenario.until_us = scenario.until_us.max(new.until_us);
        scenario.clients.reads_anywhere = false;
        scenario.machines.down.retain(|target| !matches!(target, Target::Node(_)));
        if had_replicas && database != Database::Single && can_have_read_replicas(scenario) {
            self.set_read_replicas(true)?;
        }
        Ok(())
    }

    /// Switches the read replicas on or off, and gives a single server its first one.
    pub(super) fn set_read_replicas(&mut self, is_on: bool) -> Outcome {
        if is_on && matches!(self.scenario().system, Setup::SingleNode(_)) {
            self.add_machine(Target::Node(0), None)?;
        }
        let scenario = self.scenario();
        scenario.set_read_replicas(is_on);
        // Only callers in zones check the replicas themselves. Others would keep sending reads to a dead one.
        if is_on && scenario.network.geography.is_none() && !matches!(scenario.router, Router::Proxy(_)) {
            scenario.router = Router::haproxy(2);
        }
        Ok(())
    }

    /// Turns a pool into a service with a single database server.
    fn add_database(&mut self) {
        let scenario = self.scenario();
        if matches!(scenario.system, Setup::Stateless(_)) {
            (scenario.system, scenario.router) = (Setup::SingleNode(database_server()), Router::Discovery);
        }
        let Setup::Pool(Pool { nodes, balancer, worker, dependency, skip_dependency }) = scenario.system.clone() else {
            return;
        };
        let mut service = ServiceConfig::default();
        let balancer = (!scenario.layout().is_direct_pool).then_some(balancer);
        (service.load_balancers, service.app.nodes, service.app.worker) = (balancer, nodes, worker);
        (service.dependency, service.app.fallbacks.skip_dependency) = (dependency, skip_dependency);
        service.app.database.timeout_us = timeout_us(scenario, 1_000_000);
        (scenario.system, scenario.service) = (Setup::SingleNode(SingleNode::default()), Some(service));
        (scenario.router, scenario.product) = (Router::Discovery, None);
        self.reclassify([(Class::Data, Class::Apps), (Class::Balancers, Class::LoadBalancers)]);
        self.renumber(&|target| match target {
            Target::Node(index) => Some(Target::App(index)),
            Target::Balancer(index) => Some(Target::LoadBalancer(index)),
            other => Some(other),
        });
    }

    /// Turns a service into a pool, which has no cache.
    fn remove_database(&mut self) -> Outcome {
        if !self.scenario().shape().stores_data {
            return Ok(());
        }
        if self.service().kubernetes.is_some() {
            self.make_stateless();
            return Ok(());
        }
        if self.service().load_balancers.is_none() {
            self.add_balancers(balancer_products()[0], Entry::of(&self.session.scenario))?;
        }
        let ServiceConfig { load_balancers, app, dependency, .. } = std::mem::take(self.service());
        if usize::from(app.nodes) > limits::POOL {
            return Err(text::most_without_database(self.lang, limits::POOL));
        }
        let scenario = self.scenario();
        let pool = Pool {
            nodes: app.nodes,
            balancer: load_balancers.unwrap_or_default(),
            worker: app.worker,
            dependency,
            skip_dependency: app.fallbacks.skip_dependency,
        };
        scenario.product = to_value(&pool.balancer)["product"].as_str().map(str::to_owned);
        (scenario.system, scenario.service, scenario.router) = (Setup::Pool(pool), None, Router::default());
        scenario.clients.reads_anywhere = false;
        scenario.faults.random.retain(|random| !matches!(random.on, Class::Data | Class::Balancers));
        self.reclassify([(Class::Apps, Class::Data), (Class::LoadBalancers, Class::Balancers)]);
        self.renumber(&|target| match target {
            Target::App(index) => Some(Target::Node(index)),
            Target::LoadBalancer(index) => Some(Target::Balancer(index)),
            Target::ClientGroup(_) | Target::Ingress | Target::Dependency => Some(target),
            _ => None,
        });
        Ok(())
    }

    /// Moves random failures from the first class of each pair to the second.
    fn reclassify(&mut self, pairs: [(Class, Class); 2]) {
        for random in &mut self.scenario().faults.random {
            random.on = pairs.iter().find(|(from, _)| *from == random.on).map_or(random.on, |(_, to)| *to);
        }
    }
}
