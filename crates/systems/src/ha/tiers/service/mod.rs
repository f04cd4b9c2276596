//! The tiers between the clients and a data system.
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
mod note;
mod placement;
mod popularity;
mod tier;

pub use app::App;
pub use cache::Cache;
pub use config::{AppConfig, CacheConfig, CacheStart, DependencyConfig, Fallbacks, Hashing, ServiceConfig};
pub(in crate::ha) use note::Reporter;
pub use note::{CallResult, Failure, FallbackKind, Note};
pub use placement::Placement;
pub(crate) use popularity::Popularity;
pub use tier::TierDescriptor;
pub use tier::{Hop, ServiceLayout, Tier};
