//! How clients reach the service: through a virtual IP that keepalived moves, through DNS, or through a global balancer.
//!
//! Each leads to one of the [entry points](crate::ha::Layout::entry_points). [`Keepalived`] runs beside each of them. DNS and the
//! global balancer are a [`Balancer`](crate::ha::pool::Balancer) on a machine of its own, which answers queries or forwards requests.

mod config;
mod keepalived;

pub use config::{Ingress, Steering, TrackScript, TrafficManager, Vrrp, VrrpInstance, VrrpMismatch};
pub use keepalived::{Keepalived, VrrpState, VrrpTimer};
