//! The parts that several families share. Some also know their users: `durable` has the state of every kind
//! of process, and `route` a way to find each tier.
//!
//! | for | modules |
//! | --- | --- |
//! | deciding on a failover | `detector`, `voter`, `witness`, `lease`, `fencing`, `script`, `tie` |
//! | keeping data | `log`, `write_quorum`, `durable`, `storage`, `own_value` |
//! | sending and routing requests | `client`, `router` |
//! | calling another machine | `caller`, `route`, `link`, `slots`, `protection` |
//! | reacting to an action | `gray`, `shutdown`, `growth`, `early_timer` |

pub(super) mod caller;
pub mod client;
pub(super) mod detector;
pub(super) mod durable;
pub(super) mod early_timer;
pub mod fencing;
pub(super) mod gray;
pub(super) mod growth;
pub(super) mod lease;
pub(super) mod link;
pub(super) mod log;
pub mod own_value;
pub mod protection;
pub(super) mod route;
pub mod router;
pub mod script;
pub(super) mod shutdown;
pub(super) mod slots;
pub mod storage;
pub(super) mod tie;
pub(super) mod voter;
pub(super) mod witness;
pub(super) mod write_quorum;
