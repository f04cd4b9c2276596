//! Calls to the other agents' REST API. A survey calls several at once, and ends with the last answer or a timeout.

use ha_lab_sim::{MachineId, Micros};

use super::{Awaited, Patroni, SECOND_US};
use crate::ha::manager::registry::Revision;
use crate::ha::message::{Message, Timer};
use crate::ha::vocabulary::node_set::indexes;

/// The timeout of `fetch_node_status`, and of each of the two attempts of `call_failsafe_member`.
pub const STATUS_TIMEOUT_US: Micros = 2 * SECOND_US;

/// A request or a response.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Call {
    /// `GET /patroni`, or `POST /failsafe`.
    Request {
        /// The number of the agent's round of requests.
        round: u32,
        /// Whether it is `POST /failsafe`.
        is_failsafe: bool,
    },
    /// It has no status if the connection was refused.
    Response {
        /// The request's round.
        round: u32,
        /// The state of the node's PostgreSQL, if the response has one.
        status: Option<Status>,
    },
}

/// The state of a node's PostgreSQL.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Status {
    /// It isn't running.
    Down,
    /// It is the primary.
    Primary,
    /// A replica whose log ends at this index.
    Replica(u32),
}

/// The decision that a survey prepares.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Purpose {
    /// Whether to take the lock that was last held under this token.
    Race(Revision),
    StartTimeout,
    Handover,
    Failsafe {
        is_retry: bool,
    },
}

/// The latest survey.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Survey {
    round: u32,
    pub asked: u8,
    /// The nodes that have neither answered nor refused, as a bit set.
    pub silent: u8,
    pub answers: Vec<(u8, Status)>,
}

impl Patroni<'_> {
    /// Calls the other agents among `nodes`, a bit set.
    pub(super) fn begin_survey(&mut self, purpose: Purpose, nodes: u8) {
        let (round, asked) = (self.agent.survey.round.wrapping_add(1), nodes & !(1 << self.agent.me));
        self.agent.survey = Survey { round, asked, silent: asked, answers: Vec::new() };
        let request = Call::Request { round, is_failsafe: matches!(purpose, Purpose::Failsafe { .. }) };
        for node in indexes(asked) {
            self.out.datagram(self.config.layout.data[usize::from(node)], Message::Patroni(request));
        }
        self.wait(Awaited::Survey(purpose), if asked == 0 { 0 } else { STATUS_TIMEOUT_US });
    }

    pub(super) fn on_call(&mut self, from: MachineId, call: Call) {
        match (call, self.config.layout.data_index(from)) {
            (Call::Request { round, is_failsafe }, _) => {
                if is_failsafe && self.status() != Status::Primary {
                    self.accept_failsafe_leader();
                }
                self.out.datagram(from, Message::Patroni(Call::Response { round, status: Some(self.status()) }));
            }
            (Call::Response { round, status }, Some(node)) => {
                let survey = &mut self.agent.survey;
                if matches!(self.agent.awaited, Some(Awaited::Survey(_)))
                    && round == survey.round
                    && survey.silent >> node & 1 == 1
                {
                    survey.silent &= !(1 << node);
                    survey.answers.extend(status.map(|status| (node as u8, status)));
                    if survey.silent == 0 {
                        self.out.cancel_timer(Timer::Agent);
                        self.end_wait();
                    }
                }
            }
            (Call::Response { .. }, None) => {}
        }
    }

    pub(super) fn status(&self) -> Status {
        if self.node.epoch_as_master().is_some() {
            Status::Primary
        } else if self.agent.is_serving() && self.node.voter().remembers && !self.node.is_outdated() {
            Status::Replica(self.node.log_end().index)
        } else {
            Status::Down
        }
    }

    pub(super) fn end_survey(&mut self, purpose: Purpose) {
        match purpose {
            Purpose::Race(token) => self.finish_race(token),
            Purpose::StartTimeout => self.fail_over_if_possible(),
            Purpose::Handover => self.hand_over_if_possible(),
            Purpose::Failsafe { is_retry } => self.finish_failsafe_check(is_retry),
        }
    }
}
