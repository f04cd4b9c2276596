//! The events of a Kubernetes cluster, and the pods that it ends with.

use std::io::{self, Write};

use ha_lab_engine::explain::{Condition, cluster_state};
use ha_lab_sim::{Event, MachineId, SimTime, Sink};
use ha_lab_systems::ha::kubernetes::{Note, Pod, inspect};
use ha_lab_systems::ha::{Ha, note};
use ha_lab_text::Lang;
use serde_json::{Value, json};

use crate::language::{lang, pick, tr};
use crate::output::row;
use crate::report::Report;
use crate::report::text::clock;

/// How many events are kept for JSON, and how many are printed as text.
const MAX_EVENTS: usize = 10_000;
const MAX_PRINTED: usize = 40;

/// The first events of a cluster.
#[derive(Default)]
pub struct ClusterEvents {
    kept: Vec<(SimTime, MachineId, Note)>,
    omitted: u64,
}

impl Sink<Ha> for ClusterEvents {
    fn event(&mut self, at: SimTime, _: u64, event: &Event<Ha>) {
        if let Event::Note { machine, note: note::Note::Kubernetes(note), .. } = *event {
            if self.kept.len() < MAX_EVENTS {
                self.kept.push((at, machine, note));
            } else {
                self.omitted += 1;
            }
        }
    }
}

impl Report<'_> {
    fn message(&self, lang: Lang, machine: MachineId, note: Note) -> String {
        ha_lab_text::event(lang, &Event::Note { machine, lane: 0, note: note.into() }, self.names)
    }

    pub fn kubernetes_json(&self) -> Option<Value> {
        let cluster = inspect::cluster(self.run.world())?;
        let event = |&(at, machine, note): &(SimTime, MachineId, Note)| {
            json!({
                "at_us": at.us(),
                "object": note.object().map_or_else(|| "app".to_owned(), |object| self.machine(object)),
                "reason": note.reason(),
                "message": self.message(Lang::En, machine, note),
            })
        };
        let pod = |pod: &Pod| {
            json!({
                "name": self.machine(pod.spec.machine),
                "node": pod.node.map(|node| self.machine(node)),
                "revision": cluster.revision_of(pod),
                "version": pod.spec.version,
                "ready": pod.is_healthy(),
                "terminating": pod.is_terminating,
                "restarts": pod.restarts,
            })
        };
        Some(json!({
            "events": self.cluster_events.kept.iter().map(event).collect::<Value>(),
            "progress_deadline_exceeded": cluster.is_past_deadline(),
            "events_omitted": self.cluster_events.omitted,
            "pods": cluster.pods.iter().map(pod).collect::<Value>(),
        }))
    }

    pub fn print_kubernetes(&self, out: &mut impl Write) -> io::Result<()> {
        let Some(cluster) = inspect::cluster(self.run.world()) else { return Ok(()) };
        writeln!(out)?;
        let is_routine = |note: &Note| {
            matches!(
                note,
                Note::Created { .. }
                    | Note::Started { .. }
                    | Note::Killing { .. }
                    | Note::Removed { .. }
                    | Note::PodReady { .. }
                    | Note::Scaled { .. }
            )
        };
        let mut events = self.cluster_events.kept.iter().filter(|(.., note)| !is_routine(note));
        for &(at, machine, note) in events.by_ref().take(MAX_PRINTED) {
            row(out, "Kubernetes", &format!("{} {}", clock(at), self.message(lang(), machine, note)))?;
        }
        if events.next().is_some() {
            row(out, "Kubernetes", pick("--json lists the later events", "之后的事件见 --json"))?;
        }
        let state = cluster_state(self.run.world()).map(|(state, fails)| Condition::Kubernetes(state, fails));
        let state = state.map_or_default(|state| ha_lab_text::condition(lang(), &state, self.names));
        if cluster.is_rolling_out {
            row(
                out,
                pick("unfinished", "未完成"),
                &tr!("The rollout hasn't finished. {state}", "滚动更新尚未完成。{state}"),
            )?;
        }
        for node in cluster.nodes.iter().filter(|node| node.is_draining).map(|node| self.name_of(node.machine)) {
            row(
                out,
                pick("unfinished", "未完成"),
                &tr!("The drain of {node} hasn't finished. {state}", "{node} 的排空尚未完成。{state}"),
            )?;
        }
        let t = lang().kubernetes();
        for pod in &cluster.pods {
            let state = match pod.node {
                None => t.pending,
                _ if pod.is_terminating => t.terminating,
                _ if pod.is_healthy() => t.ready,
                _ => t.not_ready,
            };
            let names = [pod.spec.machine].into_iter().chain(pod.node).map(|machine| self.names.name(lang(), machine));
            row(
                out,
                pick("pod", "Pod"),
                &format!("{}  v{}  {state}", names.collect::<Vec<_>>().join("  "), pod.spec.version),
            )?;
        }
        Ok(())
    }
}
