//! The fields of the messages in a run, which the trace only summarizes.

use std::collections::VecDeque;

use ha_lab_sim::{Event, Fault, MachineId, Output};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::message::Message as AnyMessage;
use ha_lab_systems::ha::paper_raft::Message;

/// The messages in flight. A sink passes its calls on to this.
#[derive(Debug, Default)]
pub struct Bodies {
    /// The messages whose [`Event::Sent`] is still to come.
    outbox: VecDeque<Message>,
    /// Each message with its ID, sender and receiver, oldest first.
    flying: Vec<(u64, [MachineId; 2], Message)>,
}

impl Bodies {
    /// Takes the effects of a step.
    pub fn answer(&mut self, effects: &[Output<Ha>]) {
        self.outbox.extend(effects.iter().filter_map(|effect| match effect {
            Output::Datagram(_, AnyMessage::PaperRaft(message)) => Some(message.clone()),
            _ => None,
        }));
    }

    /// Takes an event, and returns the message that is sent, arrives or is lost in it.
    pub fn event(&mut self, event: &Event<Ha>) -> Option<Message> {
        match *event {
            Event::Sent { id, from, to, .. } => {
                let message = self.outbox.pop_front()?;
                self.flying.push((id, [from, to], message.clone()));
                Some(message)
            }
            Event::Arrived { id, .. } | Event::Lost { id, .. } => {
                Some(self.flying.remove(self.flying.iter().position(|flight| flight.0 == id)?).2)
            }
            Event::Fault { fault: Fault::Duplicate { from, to, position }, .. } => {
                let original = self.flying.iter().filter(|flight| flight.1 == [from, to]).nth(position.into())?;
                self.outbox.push_back(original.2.clone());
                None
            }
            _ => None,
        }
    }
}
