//! Which mechanism a lesson wants a card to show.

use ha_lab_text::{Lang, Names};

/// The identity of a gauge.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum GaugeKind {
    Workers,
    Queue,
    Bucket,
    Breaker,
    Bulkhead,
    ConnectionPool,
    RetryBudget,
    Retries,
    VrrpPriority,
    ArpEntry,
    DnsEntry,
    CacheEntries,
    Latency,
    UsualLatency,
    Backlog,
    Epoch,
}

/// The words by which a lesson's `subject` names each gauge. They are part of the lesson format, so they stay when a label changes.
const KEYWORDS: [(GaugeKind, &str); 16] = [
    (GaugeKind::Workers, "workers"),
    (GaugeKind::Queue, "queued"),
    (GaugeKind::Bucket, "tokens"),
    (GaugeKind::Breaker, "breaker closed half open"),
    (GaugeKind::Bulkhead, "bulkhead"),
    (GaugeKind::ConnectionPool, "db pool"),
    (GaugeKind::RetryBudget, "retry budget"),
    (GaugeKind::Retries, "s retries"),
    (GaugeKind::VrrpPriority, "priority"),
    (GaugeKind::ArpEntry, "stale arp"),
    (GaugeKind::DnsEntry, "stale cached dns s"),
    (GaugeKind::CacheEntries, "cached expired"),
    (GaugeKind::Latency, "ms s per call"),
    (GaugeKind::UsualLatency, "usually ms"),
    (GaugeKind::Backlog, "req s queued"),
    (GaugeKind::Epoch, "epoch"),
];

/// The gauges that a lesson asks for. The default is none in particular.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct GaugeChoice {
    kinds: Vec<GaugeKind>,
    /// The number of slots, which tells "8/8" from "50/50".
    capacity: Option<usize>,
}

impl GaugeChoice {
    /// Reads the words of a step's subject. A machine's name stands for the ARP or DNS entry that leads to it.
    pub fn parse(words: &str, names: &Names) -> Self {
        let words = words.trim().to_ascii_lowercase();
        if words.contains('→')
            || names.machines().any(|machine| names.name(Lang::En, machine).eq_ignore_ascii_case(&words))
        {
            return Self { kinds: vec![GaugeKind::ArpEntry, GaugeKind::DnsEntry], capacity: None };
        }
        let typed = words.split(|letter: char| !letter.is_ascii_alphabetic());
        let is_named =
            |keywords: &str| typed.clone().all(|word| keywords.split(' ').any(|keyword| keyword.starts_with(word)));
        let kinds =
            KEYWORDS.iter().filter(|(_, keywords)| !words.is_empty() && is_named(keywords)).map(|(kind, _)| *kind);
        let capacity = words.split_once('/').and_then(|(_, rest)| rest.split(' ').next()?.parse().ok());
        Self { kinds: kinds.collect(), capacity }
    }

    /// Whether it asks for a data node's epoch.
    pub(crate) fn wants_epoch(&self) -> bool {
        self.kinds == [GaugeKind::Epoch]
    }

    /// Whether it asks for a gauge of this kind and capacity.
    pub(super) fn matches(&self, kind: GaugeKind, capacity: Option<usize>) -> bool {
        self.kinds.contains(&kind) && self.capacity.zip(capacity).is_none_or(|(wanted, own)| wanted == own)
    }
}
