//! How a pod answers its kubelet's probes.

use ha_lab_sim::{Input, LocalTime, MachineId, Outbox, Wire};

use super::App;
use crate::ha::kubernetes::ProbeTarget;
use crate::ha::message::{Message, Op, OpKind, RequestId};
use crate::ha::parts::caller::{Call, Ended};
use crate::ha::{GrayFailure, Ha, Program as _};

/// The owner of a probe's database call, which has no worker.
pub(super) const NO_WORKER: u16 = u16::MAX;
/// A probe's read is numbered from here, above the clients' requests and below the user's own.
const FIRST_ORDINAL: u32 = 1 << 31;
/// The bits of that number that hold the probe's round. The pod's machine is above them.
const ROUND_BITS: u32 = 25;

impl App {
    #[cold]
    pub(super) fn probe(&mut self, now: LocalTime, round: u32, target: ProbeTarget, out: &mut Outbox<Ha>) {
        let Some((pod, kubelet)) = self.pod else { return };
        match (target, self.worker.trouble(), &mut self.database) {
            // The operating system has answered a probe of the port.
            (ProbeTarget::Port, ..) | (_, GrayFailure::Hangs, _) => {}
            (ProbeTarget::Load, ..) => {
                let check =
                    Input::Message { from: kubelet, wire: Wire::Datagram, body: Message::Check { round, deep: true } };
                self.worker.advance(now, &check, false, out);
            }
            (ProbeTarget::Database, GrayFailure::None, Some(database)) => {
                let ordinal =
                    FIRST_ORDINAL | u32::from(pod.machine.number()) << ROUND_BITS | (round % (1 << ROUND_BITS));
                let op = Op { kind: OpKind::Read, key: self.config.first_probe_key() };
                database.call(
                    now,
                    Call { owner: NO_WORKER, ..Call::new(RequestId { client_group: 0, ordinal, is_probe: true }, op) },
                    out,
                );
            }
            (_, trouble, _) => reply(kubelet, round, trouble == GrayFailure::None, out),
        }
    }

    pub(super) fn probe_returned(&self, Ended { call, answer, .. }: Ended, out: &mut Outbox<Ha>) {
        if let Some((_, kubelet)) = self.pod {
            reply(kubelet, call.id.ordinal % (1 << ROUND_BITS), answer.is_success(), out);
        }
    }
}

fn reply(kubelet: MachineId, round: u32, well: bool, out: &mut Outbox<Ha>) {
    out.datagram(kubelet, Message::CheckReply { round, master: false, epoch: 0, well });
}
