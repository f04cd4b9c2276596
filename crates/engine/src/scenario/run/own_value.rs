//! The actions that write and read the user's own value.

use ha_lab_sim::Fault;
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::message::Command;
use ha_lab_systems::ha::own_value::{MAX_REQUESTS, OwnRequest};

use super::{Action, ActionError, Run, Target};

impl Run {
    /// Returns the command that makes a client group send the next write or read.
    pub(super) fn own_request(
        &self,
        action: &Action,
        from: Option<Target>,
        on: Option<Target>,
    ) -> Result<Fault<Ha>, ActionError> {
        let (is_read, from) = (matches!(action, Action::Read { .. }), from.unwrap_or(Target::Site(0)));
        let sent = self.own_requests[usize::from(is_read)];
        if sent == MAX_REQUESTS {
            return Err(ActionError::TooManyOperations(MAX_REQUESTS));
        }
        if !matches!(from, Target::Site(_)) {
            return Err(ActionError::NotAClient(from));
        }
        let (is_delayed, node) =
            (matches!(action, Action::Write { delayed: true, .. }), on.map(|on| self.node(on)).transpose()?);
        let request = OwnRequest { number: sent + 1, is_read, is_delayed, node };
        Ok(Fault::Command(self.running(from, self.resolve(from)?)?, Command::Own(request)))
    }
}
