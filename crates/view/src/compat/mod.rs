//! Released code that the lab no longer uses, and the released names of what has been renamed. New code uses neither.
//!
//! A module that has kept its name has its own `compat` block.

pub mod caption;
mod narration;
pub mod service_stage;
mod summary;

pub use self::summary::summarize;

#[doc(hidden)]
#[deprecated = "use `StageLayout`"]
pub type Plan = crate::StageLayout;
#[doc(hidden)]
pub use crate::RouterKind as Way;
#[doc(hidden)]
#[deprecated = "use `Placement`"]
pub type Place = crate::Placement;
#[doc(hidden)]
#[deprecated = "use `CardText`"]
pub type Wording = crate::CardText;
#[doc(hidden)]
#[deprecated = "use `CardFormatter`"]
pub type Speaker<'a> = crate::CardFormatter<'a>;
#[doc(hidden)]
pub use crate::Icon as Sign;
#[doc(hidden)]
#[deprecated = "use `Segment`"]
pub type Piece = crate::Segment;
#[doc(hidden)]
#[deprecated = "use `AlignedPhase`"]
pub type Aligned = crate::AlignedPhase;
#[doc(hidden)]
pub use crate::Impact as Deed;
#[doc(hidden)]
pub use crate::IntervalUnit as Unit;
#[doc(hidden)]
pub use crate::OutageInterval as Once;
#[doc(hidden)]
pub use crate::current_routes as way_leads_to;
#[doc(hidden)]
pub use crate::focused_outage as foremost;
#[doc(hidden)]
pub use crate::is_probe_message as is_of_probe;
#[doc(hidden)]
pub use crate::scale_to_fill as filling;
#[doc(hidden)]
pub use crate::scale_to_fit as fitting;
#[doc(hidden)]
pub use crate::summarize as tale_of;

#[doc(hidden)]
#[deprecated = "use `actions`"]
pub mod acts {
    pub use crate::actions::*;
    pub type Act = ActionButton;
}

#[doc(hidden)]
#[deprecated = "use `selection`"]
pub mod chosen {
    pub use crate::selection::*;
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
    pub use crate::number_input::*;
    pub type Entry = NumberInput;
}

#[doc(hidden)]
#[deprecated = "use `file_name`"]
pub mod saved {
    pub use crate::file_name::*;
}
