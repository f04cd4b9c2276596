//! Pure geometry: what stands where at time t, with which colour, mark and label.
//!
//! Nothing here knows the browser. Lengths are CSS pixels, the origin is the top left corner of the picture,
//! and the same input always gives the same picture.
//!
//! ```
//! use ha_lab_systems::ha::Layout;
//! use ha_lab_view::{Density, Plan, Way};
//!
//! // One master, two standbys, two client sites: full cards fit on a projector.
//! let plan = Plan::new(&Layout::new(3, false, 0, false, false, false, 2), Way::Address, 896.0, 548.0);
//! assert_eq!(plan.density, Density::Full);
//! assert!(plan.places.iter().all(|place| place.rect.right() <= 896.0));
//! ```

pub mod acts;
pub mod blocks;
mod card;
pub mod chart;
pub mod chosen;
pub mod cluster;
mod cluster_form;
pub mod compare;
pub mod corner;
pub mod desk;
pub mod entry;
pub mod evaluate;
pub mod figure;
mod figures;
mod fitting;
mod fixed;
pub mod form;
pub mod formula;
pub mod guide;
pub mod lesson;
mod machine;
mod machines_form;
mod marks;
mod member;
mod network;
mod node_state;
mod objective;
mod outage_interval;
mod path;
mod plan;
pub mod pool;
mod pool_form;
pub mod qr;
mod quorum;
pub mod saved;
mod schedule_form;
pub mod spacetime;
mod states;
mod tale;
mod targets;
mod timeline;
mod wording;

pub use card::{CELLS, Cell, LogView, cells, ring, window};
pub use figures::{Aligned, NineBox, Part as PhasePart, aligned, foremost, nine_boxes, nines_of, parts};
pub use fitting::{filling, fitting};
pub use fixed::{Fixed, fixed, tenths, whole};
/// Its name in version 0.1.
pub use ha_lab_systems::ha::Impact as Deed;
pub use ha_lab_systems::ha::{Impact, about};
pub use machine::StateMachine;
pub use marks::{Mark, Shape, Tint, is_crowded, mark, progress};
pub use network::Network;
pub use node_state::{Health, NodeView, countdown, is_of_probe, leading_log, nodes, only_node, way_leads_to};
pub use objective::objective;
/// Its name in version 0.1.
pub use outage_interval::OutageInterval as Once;
pub use outage_interval::{OutageInterval, Unit};
pub use path::{Path, Point, Rect};
pub use plan::{Density, Link, Place, Plan, Way};
pub use quorum::{Quorum, configuration};
pub use states::{Arrow, Diagram, State, diagram, raft_diagram, zab_diagram};
pub use tale::tale_of;
pub use timeline::{Piece, Scale, Tick, spread};
pub use wording::{Badge, Flag, SLIM, Sign, Speaker, Tone, Wording};
