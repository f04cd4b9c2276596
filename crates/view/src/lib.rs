//! Layout and view models: the position, color, mark and label of everything on the page and in exported figures.
//!
//! This crate uses no browser APIs, and the same input always gives the same output. Lengths are in CSS pixels, with
//! the origin at the top left.
//!
//! ```
//! use ha_lab_systems::ha::Layout;
//! use ha_lab_view::{Density, StageLayout, RouterKind};
//!
//! // One master, two standbys, two client groups: full cards fit on a projector.
//! let stage = StageLayout::new(&Layout::new(3, false, 0, false, false, false, 2), RouterKind::Address, 896.0, 548.0);
//! assert_eq!(stage.density, Density::Full);
//! assert!(stage.places.iter().all(|place| place.rect.right() <= 896.0));
//! ```

pub mod actions;
#[doc(hidden)]
pub mod assumed;
pub mod blocks;
pub mod calculator;
#[doc(hidden)]
pub mod captions;
mod card;
mod card_text;
pub mod chart;
pub mod cluster;
mod cluster_form;
pub mod compare;
mod compat;
#[doc(hidden)]
pub mod database_stage;
pub mod diagnosis;
pub mod edit;
pub mod embed;
mod embed_code;
pub mod evaluate;
pub mod failed_requests;
pub mod figure;
pub mod file_name;
mod fixed;
pub mod form;
pub mod formula;
mod geometry;
pub mod guide;
pub mod import;
mod lease;
#[doc(hidden)]
pub mod legend;
pub mod lesson;
pub mod log_folding;
mod machines_form;
mod marks;
mod member;
pub mod messages;
mod metrics;
pub mod narration;
mod network;
mod node_state;
pub mod noise;
pub mod number_input;
mod objective;
mod outage_interval;
pub mod partition;
#[doc(hidden)]
pub mod pasted;
pub mod pool;
mod pool_form;
pub mod public_address;
pub mod qr;
mod quorum;
#[doc(hidden)]
pub mod rates;
pub mod review;
mod scaling;
pub mod scenario_text;
mod schedule_form;
pub mod schedule_marks;
pub mod selection;
mod service_form;
pub mod service_stage;
pub mod simple_card;
pub mod spacetime;
#[doc(hidden)]
pub mod spotlight;
mod stage_layout;
mod state_diagram;
mod state_machine;
mod status;
mod targets;
pub mod tier_facts;
mod timeline;
mod timeline_chart;
pub mod timeline_marks;
pub mod weak_spots;

pub use card::{CELLS, Cell, LogView, cells, ring, window};
pub use card_text::{Badge, CardFormatter, CardText, Flag, Icon, SLIM, Tone};
pub use compat::*;
pub use embed_code::embed_code;
pub use fixed::{Fixed, fixed, tenths, whole};
pub use geometry::{Path, Point, Rect};
pub use ha_lab_systems::ha::{Impact, about};
pub use marks::{Mark, Shape, Tint, is_crowded, mark, progress};
pub use metrics::{AlignedPhase, NineBox, PhasePart, aligned, focused_outage, nine_boxes, nines_of, parts};
pub use network::Network;
pub use node_state::{Health, NodeView, countdown, current_routes, is_probe_message, leading_log, nodes, only_node};
pub use objective::objective;
pub use outage_interval::{IntervalUnit, OutageInterval};
pub use quorum::{Quorum, configuration};
pub use scaling::{Zoom, fit_stage, scale_to_fill, scale_to_fit};
pub use stage_layout::{Area, AreaKind, Density, Hub, Link, Placement, RouterKind, StageLayout, StageOptions};
pub use state_diagram::{Arrow, ArrowLabel, Diagram, State, diagram, raft_diagram, zab_diagram};
pub use state_machine::StateMachine;
pub use status::{default_outage, fallback_share, main_outages, served_share, shows_nines};
pub use timeline::{Scale, Segment, Tick, spread};
pub use timeline_chart::{ChartKind, MarkLabel, TimelineChart, place_labels};
