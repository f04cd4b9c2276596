//! Layout and view models: the position, color, mark and label of everything on the page and in exported figures.
//!
//! This crate uses no browser APIs, and the same input always gives the same output. Lengths are in CSS pixels, with
//! the origin at the top left.
//!
//! ```
//! use ha_lab_engine::scenario::Scenario;
//! use ha_lab_view::{Density, RouterKind, StageLayout};
//!
//! // The default scenario has a master and two standbys behind a proxy. Their full cards fit on a projector.
//! let (width, height) = (896.0, 548.0);
//! let stage = StageLayout::new(&Scenario::default().layout(), RouterKind::Proxy, width, height);
//! assert_eq!(stage.density, Density::Full);
//! assert!(stage.places.iter().all(|place| place.rect.right() <= width));
//! ```

mod analysis;
pub mod calculator;
mod compat;
#[doc(hidden)]
pub mod data;
mod drawing;
pub mod edit;
mod export;
mod forms;
pub mod guide;
mod inspector;
pub mod lesson;
mod playback;
mod results;
#[doc(hidden)]
pub mod stage;
mod timeline;

pub use analysis::diagnosis;
pub use analysis::review;
pub use calculator::blocks;
pub use calculator::evaluate;
pub use calculator::formula;
pub use compat::*;
pub use drawing::chart;
pub use drawing::fixed::{Fixed, fixed, tenths, whole};
pub use drawing::geometry::{Path, Point, Rect};
#[doc(hidden)]
pub use export::control;
pub use export::embed;
pub use export::embed_code::embed_code;
pub use export::figure;
pub use export::file_name;
pub use export::public_address;
pub use export::qr;
pub use forms::actions;
pub use forms::number_input;
pub use forms::outage_interval::{IntervalUnit, OutageInterval};
#[doc(hidden)]
pub use forms::pasted;
pub use forms::scenario_text;
pub use forms::settings as form;
pub use ha_lab_systems::ha::{Impact, about};
pub use inspector::log_folding;
pub use inspector::selection;
pub use inspector::spacetime;
pub use inspector::state_diagram::{Arrow, ArrowLabel, Diagram, State, diagram, raft_diagram, zab_diagram};
pub use inspector::state_machine::StateMachine;
pub use inspector::tier_facts;
#[doc(hidden)]
pub use playback::captions;
pub use playback::narration;
#[doc(hidden)]
pub use playback::{auto_speed, phases};
#[doc(hidden)]
pub use results::breakdown;
pub use results::compare;
pub use results::import;
pub use results::metrics::{AlignedPhase, NineBox, PhasePart, aligned, focused_outage, nine_boxes, nines_of, parts};
pub use results::noise;
pub use results::objective::objective;
pub use results::status::{default_outage, fallback_share, main_outages, served_share, shows_nines};
pub use results::weak_spots;
#[doc(hidden)]
pub use stage::assumed;
#[doc(inline)]
pub use stage::card::cluster;
#[doc(inline)]
pub use stage::card::log::{CELLS, Cell, LogView, cells, ring, window};
#[doc(inline)]
pub use stage::card::node::{
    Health, NodeView, countdown, current_routes, is_probe_message, leading_log, nodes, only_node,
};
#[doc(inline)]
pub use stage::card::pool;
#[doc(inline)]
pub use stage::card::quorum::{Quorum, configuration};
#[doc(inline)]
pub use stage::card::simple as simple_card;
#[doc(inline)]
pub use stage::card::text::{Badge, CardFormatter, CardText, Flag, Icon, SLIM, Tone};
#[doc(inline)]
pub use stage::failed_requests;
#[doc(inline)]
pub use stage::layout::network::Network;
#[doc(inline)]
pub use stage::layout::scaling::{Zoom, fit_stage, scale_to_fill, scale_to_fit};
#[doc(inline)]
pub use stage::layout::{Area, AreaKind, Density, Hub, Link, Placement, RouterKind, StageLayout, StageOptions};
#[doc(hidden)]
pub use stage::legend;
#[doc(inline)]
pub use stage::marks::{Mark, Shape, Tint, is_crowded, mark, progress};
#[doc(inline)]
pub use stage::messages;
#[doc(inline)]
pub use stage::partition;
#[doc(hidden)]
pub use stage::rates;
#[doc(hidden)]
pub use stage::spotlight;
pub use timeline::chart::{ChartKind, MarkLabel, TimelineChart, place_labels};
pub use timeline::marks as timeline_marks;
pub use timeline::scale::{Scale, Segment, Tick, spread};
pub use timeline::schedule_marks;
