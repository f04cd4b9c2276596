//! Kubernetes: its rules, actions and YAML names, and what its cluster is doing.

pub(crate) mod actions;
pub(crate) mod causes;
pub(crate) mod explain;
pub(crate) mod rules;
pub(crate) mod stateless;
pub(crate) mod yaml;
