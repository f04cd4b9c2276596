//! The start and the stop of a Kafka broker (`BrokerServer.startup`, `KafkaBroker.shutdown`).
//!
//! 1. It starts no replica until a controller has told it how far the metadata log is committed
//!    (`MetadataLoader.stillNeedToCatchUp`).
//! 2. It serves no client until it has registered.
//! 3. It exits if it hasn't registered in time (`BrokerLifecycleManager.RegistrationTimeoutEvent`), or if its only log directory
//!    fails (`LogManager.handleLogDirFailure`).

use ha_lab_sim::{Input, Micros, Outbox};

use super::runs;
use crate::ha::config::Config;
use crate::ha::manager::registry::{self, Registrar};
use crate::ha::message::Timer;
use crate::ha::note::Note;
use crate::ha::system::Ha;
use crate::ha::wait::{Task, Timeout, Wait};

/// The default `initial.broker.registration.timeout.ms`.
const REGISTRATION_TIMEOUT_US: Micros = 60_000_000;
const REGISTRATION_TIMER: Timer = Timer::Registry(registry::Timer::Registration);
/// How long a broker waits for the controller to approve its shutdown.
const CONTROLLED_SHUTDOWN_US: Micros = 300_000_000;

/// The state that a worker has as a broker.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct Broker {
    is_starting: bool,
}

impl Broker {
    /// Keeps the registration timeout, and returns whether the broker exits because of this input.
    pub fn exits(&mut self, config: &Config, registrar: &Registrar, input: &Input<Ha>, out: &mut Outbox<Ha>) -> bool {
        if !runs(config) {
            return false;
        }
        let needs_session = registrar.has_joined() && registrar.lease_and_expiry().is_none();
        match input {
            Input::Start if needs_session => {
                self.is_starting = true;
                out.set_timer(REGISTRATION_TIMER, REGISTRATION_TIMEOUT_US, REGISTRATION_TIMEOUT_US);
            }
            Input::Timer(REGISTRATION_TIMER) if self.is_starting => {
                out.note(Note::Registry(registry::Note::RegistrationTimedOut { tried_us: REGISTRATION_TIMEOUT_US }));
                return true;
            }
            _ if self.is_starting && !needs_session => {
                self.is_starting = false;
                out.cancel_timer(REGISTRATION_TIMER);
            }
            _ => {}
        }
        let has_disk_failed = matches!(input, Input::WriteFailed(_));
        if has_disk_failed {
            out.note(Note::DiskFailed);
        }
        has_disk_failed
    }

    /// Whether this is a broker that hasn't registered since it started.
    pub fn is_starting(self) -> bool {
        self.is_starting
    }

    /// Whether this is a broker that no controller has answered since it started.
    pub(crate) fn lacks_metadata(self, registrar: &Registrar) -> bool {
        self.is_starting && registrar.map().revision() == 0
    }

    /// Returns what a broker waits for before it starts its replicas.
    pub(crate) fn wait_for_metadata(self, config: &Config, registrar: &Registrar) -> Wait {
        let reconnection = Wait::Timer(Timeout::Reconnection, registrar.round_us());
        Wait::each([config.manager_wait(Task::Renew), reconnection]).needed_if(self.lacks_metadata(registrar))
    }
}

/// Returns the time limit of a controlled shutdown, if the workers are brokers. A broker waits for no follower: it serves
/// until the controller has moved its partitions, which that does at once (`handleBrokerInControlledShutdown`).
pub(crate) fn controlled_shutdown_us(config: &Config) -> Option<Micros> {
    runs(config).then_some(CONTROLLED_SHUTDOWN_US)
}
