//! Writes a program's saved values and the labels of epochs, and holds later messages back until they are on the disk.

use std::collections::VecDeque;
use std::rc::Rc;

use ha_lab_sim::{Input, MachineId, Outbox, Ticket};

use super::Scripted;
use crate::ha::limits::{HELD_MESSAGES, Limit};
use crate::ha::message::Message;
use crate::ha::note::Note;
use crate::ha::script::Disk;
use crate::ha::{Ha, Write};

/// The most promotions whose labels are kept. An entry of an earlier one has the label 0.
const MAX_LABELS: usize = 256;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Saving {
    /// The last write, until it is on the disk.
    unsynced: Option<Ticket>,
    has_failed: bool,
    held: VecDeque<(Ticket, MachineId, Message)>,
}

impl Saving {
    pub fn is_idle(&self) -> bool {
        self.held.is_empty()
    }

    pub fn send(&mut self, to: MachineId, message: Message, out: &mut Outbox<Ha>) {
        match self.unsynced {
            _ if self.has_failed => {}
            _ if self.held.len() == HELD_MESSAGES => out.note(Note::LimitReached(Limit::HeldMessages)),
            Some(ticket) => self.held.push_back((ticket, to, message)),
            None => out.datagram(to, message),
        }
    }

    /// Sends the messages whose write has succeeded, and drops those whose write has failed.
    pub fn observe(&mut self, input: &Input<Ha>, out: &mut Outbox<Ha>) {
        match *input {
            Input::Synced(synced) => {
                self.unsynced.take_if(|ticket| *ticket <= synced);
                while let Some((_, to, message)) = self.held.pop_front_if(|(ticket, ..)| *ticket <= synced) {
                    out.datagram(to, message);
                }
            }
            Input::WriteFailed(failed) => {
                self.has_failed |= self.unsynced == Some(failed);
                self.held.retain(|(ticket, ..)| *ticket != failed);
            }
            _ => {}
        }
    }
}

impl Scripted {
    pub(super) fn save(&mut self, out: &mut Outbox<Ha>) {
        let disk = Disk { saved: Rc::clone(&self.memory.saved), labels: Rc::clone(&self.labels) };
        (self.saving.unsynced, self.saving.has_failed) = (Some(out.persist(Write::Script(Rc::new(disk)))), false);
    }

    pub(super) fn retry_save(&mut self, out: &mut Outbox<Ha>) {
        if self.saving.has_failed {
            self.save(out);
        }
    }

    /// Returns the program's epoch for an epoch of the engine. That of the first master is 0.
    pub(super) fn label(&self, epoch: u32) -> u32 {
        self.labels.iter().rfind(|(known, _)| *known == epoch).map_or(0, |(_, label)| *label)
    }

    pub(super) fn add_labels(&mut self, added: &[(u32, u32)], out: &mut Outbox<Ha>) {
        if added.iter().any(|pair| !self.labels.contains(pair)) {
            let all: Vec<_> = self.labels.iter().filter(|pair| !added.contains(pair)).chain(added).copied().collect();
            self.labels = all[all.len().saturating_sub(MAX_LABELS)..].into();
            self.save(out);
        }
    }
}
