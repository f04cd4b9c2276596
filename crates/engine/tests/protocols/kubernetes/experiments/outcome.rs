//! The outcome of an experiment in the format of the recordings, and how two outcomes differ.

use std::collections::{BTreeMap, BTreeSet};

use ha_lab_systems::ha::kubernetes::Note;
use serde::Deserialize;

use crate::kubernetes::lab::Lab;

/// The real controllers' own latency: about 60 ms for each step of a rollout, and 500 ms when parallel evictions
/// conflict. It is less than any timer of an experiment.
const TOLERANCE_MS: u64 = 800;
/// Events that are closer than this have no order, because the real controllers run in parallel.
const SIMULTANEOUS_MS: u64 = 100;

#[derive(Debug, Deserialize)]
pub struct Outcome {
    events: Vec<Event>,
    least_ready: u8,
    most_pods: u8,
    #[serde(rename = "final")]
    counts: Counts,
    final_pods: Vec<Pod>,
}

#[derive(Debug, Deserialize)]
struct Event {
    at_ms: u64,
    reason: String,
    #[serde(rename = "revision")]
    version: Option<u32>,
}

#[derive(Debug, PartialEq, Deserialize)]
struct Counts {
    pods: u8,
    ready: u8,
    unscheduled: u8,
    terminating: u8,
}

#[derive(Debug, Deserialize)]
struct Pod {
    node: Option<String>,
    terminating: bool,
}

/// What two outcomes can differ in. If their events differ, so do the order and the times.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Aspect {
    Counts,
    Spread,
    Events,
    Order,
    Times,
}

pub struct Comparison {
    pub differences: Vec<Aspect>,
    /// The largest distance between the times of an event, if the events are the same.
    pub error_ms: Option<u64>,
}

impl Outcome {
    pub fn simulate(mut lab: Lab) -> Self {
        lab.until(lab.scenario.until_us / 1_000_000);
        let pods = lab.cluster().pods.iter();
        Self {
            events: events(&lab.trace.notes),
            least_ready: lab.least_ready,
            most_pods: lab.most_pods,
            counts: Counts {
                pods: lab.cluster().count(|_| true),
                ready: lab.ready(),
                unscheduled: lab.unscheduled(),
                terminating: lab.terminating(),
            },
            final_pods: pods
                .map(|pod| Pod { node: pod.node.map(|id| id.number().to_string()), terminating: pod.is_terminating })
                .collect(),
        }
    }

    pub fn compare(&self, other: &Self) -> Comparison {
        let pairs = self.paired_times(other);
        let error_ms = pairs.iter().flatten().map(|(own, other)| own.abs_diff(*other)).max();
        let is_swapped = |a: &(u64, u64), b: &(u64, u64)| a.0 + SIMULTANEOUS_MS < b.0 && b.1 + SIMULTANEOUS_MS < a.1;
        let [own_counts, other_counts] = [self, other].map(|it| (it.least_ready, it.most_pods, &it.counts));
        let checks = [
            (Aspect::Counts, own_counts != other_counts),
            (Aspect::Spread, self.spread() != other.spread()),
            (Aspect::Events, pairs.is_none()),
            (Aspect::Order, pairs.is_none_or(|pairs| pairs.iter().any(|a| pairs.iter().any(|b| is_swapped(a, b))))),
            (Aspect::Times, error_ms.is_none_or(|ms| ms > TOLERANCE_MS)),
        ];
        let differences = checks.into_iter().filter_map(|(aspect, differs)| differs.then_some(aspect)).collect();
        Comparison { differences, error_ms }
    }

    /// Returns the times for each reason and version. Names are ignored, because Kubernetes breaks ties at random.
    pub fn times(&self) -> BTreeMap<(&str, Option<u32>), Vec<u64>> {
        let mut times: BTreeMap<_, Vec<u64>> = BTreeMap::new();
        for event in &self.events {
            times.entry((event.reason.as_str(), event.version)).or_default().push(event.at_ms);
        }
        times
    }

    /// Pairs the nth event of each kind with the other outcome's, if both have the same events.
    fn paired_times(&self, other: &Self) -> Option<Vec<(u64, u64)>> {
        let (own, other) = (self.times(), other.times());
        let is_same = own.keys().eq(other.keys()) && own.values().map(Vec::len).eq(other.values().map(Vec::len));
        is_same.then(|| own.into_values().flatten().zip(other.into_values().flatten()).collect())
    }

    /// Returns the numbers of pods on the nodes at the end, sorted.
    pub fn spread(&self) -> Vec<usize> {
        let nodes = || self.final_pods.iter().filter(|pod| !pod.terminating).filter_map(|pod| pod.node.as_ref());
        let distinct: BTreeSet<_> = nodes().collect();
        let mut counts: Vec<_> = distinct.iter().map(|node| nodes().filter(|other| other == node).count()).collect();
        counts.sort_unstable();
        counts
    }
}

/// Returns the events that the recorder would see in the API server.
fn events(notes: &[(u64, Note)]) -> Vec<Event> {
    let (mut versions, mut unschedulable, mut events) = (BTreeMap::new(), BTreeSet::new(), Vec::new());
    for &(at_ms, note) in notes {
        let (reasons, pod): (&[&str], _) = match note {
            Note::NodeNotReady { .. } | Note::NodeReady { .. } | Note::Tainted { .. } | Note::Drained { .. } => {
                (&[note.reason()], None)
            }
            Note::RolledOut { .. } => (&["RolloutComplete"], None),
            Note::Created { pod, version } => {
                versions.insert(pod, version);
                unschedulable.remove(&pod);
                (&["Created"], Some(pod))
            }
            Note::FailedScheduling { pod, .. } if unschedulable.insert(pod) => (&["FailedScheduling"], Some(pod)),
            Note::Scheduled { pod, .. } => (&["Scheduled"], Some(pod)),
            Note::PodReady { pod, on } => (if on { &["Ready"] } else { &["NotReady"] }, Some(pod)),
            Note::TaintEviction { pod, .. } => (&["TaintManagerEviction", "Terminating"], Some(pod)),
            Note::Evicted { pod, .. } => (&["Evicted", "Terminating"], Some(pod)),
            Note::EvictionRefused { pod, .. } => (&["EvictionRefused"], Some(pod)),
            Note::Deleted { pod } => (&["Terminating"], Some(pod)),
            Note::Removed { pod } => (&["Gone"], Some(pod)),
            _ => continue,
        };
        let version = pod.map(|pod| versions.get(&pod).copied().unwrap_or(1));
        events.extend(reasons.iter().map(|&reason| Event { at_ms, reason: reason.to_owned(), version }));
    }
    events
}
