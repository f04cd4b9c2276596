//! A member as a ZooKeeper server. Zab itself is in `ha-lab-consensus`, and `session` has the clients' sessions.
//!
//! The JVM takes a while to exit. Its connections stay open meanwhile, so the election starts that much later.

pub mod session;

use ha_lab_sim::{Input, Micros, Outbox};

use crate::ha::config::Config;
use crate::ha::manager::member::Member;
use crate::ha::message::{Command, Timer};
use crate::ha::product::ProductKind;
use crate::ha::system::Ha;

/// How long the JVM waits for threads in native code (`VM_Exit::wait_for_threads_in_native_to_block`).
const EXIT_US: Micros = 300_000;

/// Whether the members run ZooKeeper.
pub fn runs(config: &Config) -> bool {
    config.runs(ProductKind::ZooKeeper)
}

/// Whether the JVM is exiting, and so takes this input away from the server.
pub(crate) fn is_jvm_exiting(server: &mut Member, input: &Input<Ha>, out: &mut Outbox<Ha>) -> bool {
    match input {
        _ if !runs(&server.config) => return false,
        Input::Command(Command::Stop) if !server.stopping => {
            server.stopping = true;
            out.set_timer(Timer::Shutdown, EXIT_US, EXIT_US);
        }
        Input::Timer(Timer::Shutdown) => out.exit(),
        _ => {}
    }
    server.stopping
}
