//! The stage: the drawn system.
//!
//! A [`StageLayout`](crate::stage::layout::StageLayout) places the machines: `layout` in bands for a database, and `service` in tiers for a
//! service or a pool. A [`Picture`] says what they show at the playhead, with the same [`Card`] and [`Wire`] for every system,
//! and [`View::traffic`] where the messages are. The page has one painter for these, and figures and clips have another.

pub mod assumed;
pub mod card;
pub mod causes;
mod database;
pub mod failed_requests;
pub mod layout;
pub mod legend;
mod links;
pub mod marks;
pub mod messages;
pub mod partition;
mod picture;
pub mod rates;
pub mod reduced;
pub mod spotlight;
mod subset;
mod traffic;
pub(crate) mod waiting;
pub(crate) mod wire;

pub use self::card::{Card, Control, Form, Gauge, Meter, Parts, Tag, TextBox};
pub use self::database::{LinkState, is_cut_at_far_end};
pub use self::links::WireLabel;
pub use self::picture::{FailureLabel, HubLabel, Picture, View};
pub use self::subset::Subset;
pub use self::traffic::{Paths, Traffic};
pub use self::wire::{Wire, WireState};
