//! Released code that the lab no longer uses, and the released names of what has been renamed. `tests/tidy`
//! keeps our code from using either.
//!
//! A module that has kept its name has its own `compat` block.

pub mod caption;
pub(crate) mod card_text;
pub(crate) mod cards;
pub(crate) mod catalog;
mod flat;
mod layout;
mod outages;
mod outline;
pub mod service_stage;
mod summary;

pub use self::card_text::CardText;
pub use self::cards::{CELLS, Cell, cells, window};
pub use self::flat::*;
pub use self::layout::{scale_to_fill, scale_to_fit, spread};
pub use self::outages::{default_outage, main_outages};
pub use self::summary::{focused_outage, summarize};

#[doc(hidden)]
#[deprecated = "use `StageLayout`"]
pub type Plan = crate::stage::layout::StageLayout;
#[doc(hidden)]
pub use crate::stage::layout::RouterKind as Way;
#[doc(hidden)]
#[deprecated = "use `Placement`"]
pub type Place = crate::stage::layout::Placement;
#[doc(hidden)]
#[deprecated = "use `CardText`"]
pub type Wording = CardText;
#[doc(hidden)]
#[deprecated = "use `CardFormatter`"]
pub type Speaker<'a> = crate::stage::card::text::CardFormatter<'a>;
#[doc(hidden)]
pub use crate::stage::card::text::Icon as Sign;
#[doc(hidden)]
#[deprecated = "use `Segment`"]
pub type Piece = crate::timeline::scale::Segment;
#[doc(hidden)]
#[deprecated = "use `AlignedPhase`"]
pub type Aligned = crate::results::metrics::AlignedPhase;
#[doc(hidden)]
pub use self::focused_outage as foremost;
#[doc(hidden)]
pub use self::scale_to_fill as filling;
#[doc(hidden)]
pub use self::scale_to_fit as fitting;
#[doc(hidden)]
pub use crate::forms::outage_interval::IntervalUnit as Unit;
#[doc(hidden)]
pub use crate::forms::outage_interval::OutageInterval as Once;
#[doc(hidden)]
pub use crate::stage::card::node::current_routes as way_leads_to;
#[doc(hidden)]
pub use crate::stage::card::node::is_probe_message as is_of_probe;
#[doc(hidden)]
pub use crate::summarize as tale_of;
#[doc(hidden)]
pub use ha_lab_systems::ha::Impact as Deed;

#[doc(hidden)]
#[deprecated = "use `actions`"]
pub mod acts {
    pub use crate::forms::actions::*;
    pub type Act = ActionButton;
}

#[doc(hidden)]
#[deprecated = "use `selection`"]
pub mod chosen {
    pub use crate::inspector::selection::*;
}

#[doc(hidden)]
#[deprecated = "use `caption`"]
pub mod corner {
    pub use crate::caption::*;
}

#[doc(hidden)]
#[deprecated = "use `calculator`"]
pub mod desk {
    pub use crate::calculator::*;
    pub type Desk = Calculator;
    pub type Entry = FieldState;
}

#[doc(hidden)]
#[deprecated = "use `number_input`"]
pub mod entry {
    pub use crate::forms::number_input::*;
    pub type Entry = NumberInput;
}

#[doc(hidden)]
#[deprecated = "use `file_name`"]
pub mod saved {
    pub use crate::export::file_name::*;
}
