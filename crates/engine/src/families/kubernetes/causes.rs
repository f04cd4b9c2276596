//! The causes of Kubernetes' events. Its controllers react to stored state, and report no reasons.

use ha_lab_sim::{Event, MachineId, Status};
use ha_lab_systems::ha::kubernetes::Note;
use ha_lab_systems::ha::message::Command;
use ha_lab_systems::ha::{self, note};

use crate::event_chain::walk::{Link, Walk};
use crate::event_chain::window::Replayed;

impl Walk<'_> {
    pub(crate) fn kubernetes_cause(&self, replayed: &Replayed, machine: MachineId, note: Note) -> Option<Link> {
        let before = replayed.record.order;
        let about = |object, matches| self.last_about(object, before, matches);
        let found = match note {
            Note::NodeNotReady { node } => return self.silence_cause(replayed, machine, &[node]),
            Note::Tainted { node, on: true } => about(node, |note| matches!(note, Note::NodeNotReady { .. })),
            Note::TaintEviction { node, .. } => about(node, |note| matches!(note, Note::Tainted { .. })),
            Note::Scheduled { pod, .. } => about(pod, |note| matches!(note, Note::Created { .. })),
            Note::Started { pod } => about(pod, |note| matches!(note, Note::Scheduled { .. })).max(self.stopped(
                pod,
                replayed.record.at,
                before,
            )),
            Note::PodReady { pod, on: true } => about(pod, |note| matches!(note, Note::Started { .. })),
            Note::Unhealthy { pod, .. } => {
                self.unrepaired_fault(&[], before).max(about(pod, |note| matches!(note, Note::Started { .. })))
            }
            Note::Killing { pod } => about(pod, |note| is_deletion(note) || matches!(note, Note::Unhealthy { .. })),
            Note::Endpoint { pod, .. } => about(pod, |note| is_deletion(note) || matches!(note, Note::PodReady { .. })),
            _ => None,
        };
        found.map(Link::did)
    }

    /// Returns the cause of a pod's change of status, if that is its kubelet or its node.
    pub(crate) fn pod_status_cause(&self, pod: MachineId, status: Status, before: u64) -> Option<u64> {
        let mut earlier = self.key_events(before);
        let cause = match status {
            Status::Starting => return self.last_about(pod, before, |note| matches!(note, Note::Started { .. })),
            Status::Down | Status::Frozen => earlier.find(|record| matches!(record.event, Event::Fault { .. })),
            Status::Crashed => earlier.find(|record| match record.event {
                Event::Note {
                    note: note::Note::Kubernetes(Note::Killing { pod: other } | Note::Started { pod: other }),
                    ..
                } => other == pod,
                Event::Fault { fault, .. } => fault.machine() == Some(pod),
                _ => false,
            }),
            Status::Up | Status::Booting => None,
        };
        cause.map(|record| record.order)
    }

    /// Returns the last matching note about a node or pod, or the command that deleted the pod.
    fn last_about(&self, object: MachineId, before: u64, matches: fn(Note) -> bool) -> Option<u64> {
        let deletion = Command::Kubernetes(ha::kubernetes::Command::DeletePod(object));
        let found = self.key_events(before).find(|record| match record.event {
            Event::Note { note: note::Note::Kubernetes(note), .. } => note.object() == Some(object) && matches(note),
            Event::Fault { fault: ha_lab_sim::Fault::Command(_, command), .. } => command == deletion,
            _ => false,
        });
        found.map(|record| record.order)
    }
}

fn is_deletion(note: Note) -> bool {
    matches!(note, Note::Deleted { .. } | Note::Evicted { .. } | Note::TaintEviction { .. })
}
