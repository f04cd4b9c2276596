//! Pools, and the tiers between the clients and a data system.
//!
//! ```text
//! clients → ingress → load balancers → app servers → router → data system
//!                                        ├→ cache (look-aside)
//!                                        └→ dependency
//! ```
//!
//! The order is fixed. A load balancer is the pool's [`Balancer`](crate::ha::pool::Balancer), and an [`App`] server, a [`Cache`]
//! node and the dependency are each built on the pool's [`Worker`](crate::ha::pool::Worker). A pool is the same service without a
//! data system.
//!
//! A request keeps its ID through all tiers, so lost writes and stale reads are traced to the client. Each tier that retries
//! multiplies the attempt number, which keeps the attempts of a request distinct at the data system.

mod app;
mod cache;
mod config;
pub mod ingress;
mod note;
mod placement;
pub mod pool;
mod popularity;
mod tier;

pub use app::App;
pub use cache::Cache;
pub use config::{AppConfig, CacheConfig, CacheStart, DependencyConfig, Fallbacks, Hashing, ServiceConfig};
pub(in crate::ha) use note::Reporter;
pub use note::{CallResult, Failure, FallbackKind, Note};
pub use placement::Placement;
pub(crate) use popularity::Popularity;
pub use tier::{Hop, ServiceLayout, Tier, TierDescriptor};

use std::rc::Rc;

use self::pool::{Balancer, Worker};
use super::{Boot, Processes, SystemKind};
use crate::ha::{Part, Program};

/// The balancers and the servers.
pub(super) struct Tiers;

impl Processes for Tiers {
    fn boot(&self, Boot { config, machine, durable, first }: Boot<'_>) -> Option<Box<dyn Program>> {
        let shared = Rc::clone(config);
        Some(match (config.layout.part(machine), &config.system) {
            (Part::Data(_), SystemKind::Pool(pool)) if pool.dependency.is_none() => {
                Box::new(Worker::new(config, pool.worker, Hop::Backends, durable))
            }
            (Part::Data(index), SystemKind::Pool(_)) | (Part::App(index), _) => {
                Box::new(App::new(shared, machine, index, durable))
            }
            (Part::Balancer(_) | Part::LoadBalancer(_) | Part::Ingress, _) => {
                Box::new(Balancer::new(shared, machine, first))
            }
            (Part::Cache(index), _) => Box::new(Cache::new(shared, machine, index, durable)),
            (Part::Dependency, _) => {
                let options = config.dependency().copied().unwrap_or_default();
                Box::new(Worker::new(config, options.worker, Hop::Dependency, durable))
            }
            _ => return None,
        })
    }
}
