//! The settings that decide most about a failover, which the side panel shows first.

use ha_lab_text::Lang;
use serde_json::Value;

use super::{Field, Page, fields};

/// The ends of their JSON pointers, in the order in which they are shown.
const POINTERS: [&str; 15] = [
    "/node_monitor_grace_period_us",
    "/replication/mode",
    "/missed/heartbeats",
    "/down_after_us",
    "/claim/ttl_us",
    "/election_lo_us",
    "/election_ticks",
    "/members",
    "/cluster/reads",
    "/decision",
    "/fencing/epochs",
    "/balancer/strategy",
    "/balancer/check",
    "/balancer/ejection",
    "/router",
];

/// Returns the main fields of a scenario's document.
pub fn main_fields(document: &Value, lang: Lang) -> Vec<Field> {
    let all: Vec<Field> = Page::BEHAVIOR.iter().flat_map(|page| fields(document, *page, lang)).collect();
    let find = |end: &str| all.iter().find(|field| field.pointer.ends_with(end));
    POINTERS.into_iter().filter_map(find).map(|field| Field { inner: false, ..field.clone() }).collect()
}
