//! [`Ha`] names the types of all systems for the simulator, and answers its questions about them.

use std::rc::Rc;

use ha_lab_sim::limits::Buffer;
use ha_lab_sim::{Input, LocalTime, MachineId, Micros, System};

use super::Node;
use super::config::{Config, Part};
use super::families::{self, Boot};
use super::kubernetes::{self, ProbeTarget};
use super::limits::Limit;
use super::message::{Brief, Command, Message, Timer};
use super::note::Note;
use super::parts::durable::{Durable, Write};
use super::patroni::Call;

/// The lab's processes, as the simulator sees them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Ha;

impl System for Ha {
    type Config = Rc<Config>;
    type Process = Node;
    type Message = Message;
    type Brief = Brief;
    type Timer = Timer;
    type Command = Command;
    type Durable = Durable;
    type Write = Write;
    type Note = Note;

    fn boot(config: &Rc<Config>, machine: MachineId, durable: &Durable, first: bool) -> Node {
        Node::boot(Boot { config, machine, durable, first })
    }

    fn provision(config: &Rc<Config>, machine: MachineId) -> Durable {
        let mut disk = Durable { provisioned: true, ..Durable::default() };
        families::of_system(config).for_each(|family| family.provision(config, machine, &mut disk));
        disk
    }

    fn wipe(durable: &Durable) -> Durable {
        // A new disk makes a new member, which must never reuse an epoch of the one that it replaces.
        let Durable { epoch, backup, bad_release, shards, cluster, .. } = durable.clone();
        let shards = shards.iter().map(Self::wipe).collect();
        Durable { epoch, backup, bad_release, shards, cluster, ..Durable::default() }
    }

    fn lose_page_cache(durable: &mut Durable) {
        if let Some(flushed) = durable.flushed {
            durable.log.truncate(flushed);
        }
        durable.shards.iter_mut().for_each(Self::lose_page_cache);
    }

    fn write(durable: &mut Durable, write: Write) {
        durable.apply(write);
    }

    fn reconfigure(process: &mut Node, config: &Rc<Config>, now: LocalTime) {
        process.program.reconfigure(Rc::clone(config), now);
    }

    fn command_offline(durable: &mut Durable, command: &Command) {
        match command {
            // The release is rolled out to every disk, so a node that is down starts with it.
            Command::BadRelease => durable.bad_release = true,
            Command::Recover => (durable.bad_release, durable.crashes_at_start) = (false, false),
            // A member that is down learns of the alarm when it returns.
            Command::NoSpace(full) => durable.no_space = *full,
            _ => {}
        }
    }

    fn cost_us(process: &Node, input: &Input<Self>) -> Micros {
        if let Input::Message { body, .. } = input { process.cost_us(body) } else { 0 }
    }

    fn weighs(message: &Message) -> bool {
        !matches!(message, Message::Request { id, .. } if id.is_probe)
    }

    /// A health check opens a connection first. If nothing listens, it is refused and the check fails at once, as in
    /// HAProxy.
    fn refusal(message: &Message) -> Option<Message> {
        match *message {
            Message::Check { round, .. } | Message::Kubernetes(kubernetes::Message::Probe { round, .. }) => {
                Some(Message::CheckReply { round, master: false, epoch: 0, well: false })
            }
            Message::Patroni(Call::Request { round, .. }) => {
                Some(Message::Patroni(Call::Response { round, status: None }))
            }
            _ => None,
        }
    }

    fn acceptance(config: &Rc<Config>, from: MachineId, message: &Message, is_frozen: bool) -> Option<Message> {
        if let Message::Kubernetes(kubernetes::Message::Probe { round, target: ProbeTarget::Port }) = *message {
            return Some(Message::CheckReply { round, master: false, epoch: 0, well: true });
        }
        super::products::haproxy::acceptance(config, from, message, is_frozen)
    }

    fn host(durable: &Durable) -> Option<MachineId> {
        durable.pod.map(|(_, node)| node)
    }

    fn exit_notice() -> Option<Message> {
        Some(kubernetes::Message::Exited.into())
    }

    fn overflow(buffer: Buffer) -> Option<Note> {
        Some(Note::LimitReached(Limit::of_buffer(buffer)))
    }

    fn connect_timeout_us(config: &Rc<Config>, machine: MachineId) -> Option<Micros> {
        let timeout_us = config.load_balancers()?.connect_timeout_us;
        timeout_us.filter(|_| matches!(config.layout.part(machine), Part::Balancer(_) | Part::LoadBalancer(_)))
    }

    fn is_key_event(note: &Note) -> bool {
        note.is_key_event()
    }

    fn is_by_hand(config: &Rc<Config>) -> bool {
        config.is_by_hand()
    }

    fn is_turn(note: &Note) -> bool {
        note.is_turn()
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn an_event_fits_in_64_bytes() {
        let bytes = size_of::<ha_lab_sim::Event<super::Ha>>();
        assert!(bytes <= 64, "{bytes}");
    }
}
