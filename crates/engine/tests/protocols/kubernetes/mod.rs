//! A Deployment on Kubernetes: its controllers, kubelets and proxies, and what their rules cost the clients.

mod budgets;
mod control_plane;
mod endpoints;
mod experiments;
mod kubelet;
mod lab;
mod nodes;
mod random;
mod reports;
mod rollouts;
mod scheduler;
mod upstream;
mod yaml;
