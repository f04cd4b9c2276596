//! The released paths at the root of the crate. Our own code names the module that defines an item.

#[doc(inline)]
pub use crate::analysis::diagnosis;
#[doc(inline)]
pub use crate::analysis::review;
#[doc(inline)]
pub use crate::calculator::blocks;
#[doc(inline)]
pub use crate::calculator::evaluate;
#[doc(inline)]
pub use crate::calculator::formula;
#[doc(inline)]
pub use crate::drawing::chart;
#[doc(inline)]
pub use crate::drawing::fixed::{Fixed, fixed, tenths, whole};
#[doc(inline)]
pub use crate::drawing::geometry::{Path, Point, Rect};
#[doc(hidden)]
pub use crate::export::control;
#[doc(inline)]
pub use crate::export::embed;
#[doc(inline)]
pub use crate::export::embed_code::embed_code;
#[doc(inline)]
pub use crate::export::figure;
#[doc(inline)]
pub use crate::export::file_name;
#[doc(inline)]
pub use crate::export::public_address;
#[doc(inline)]
pub use crate::export::qr;
#[doc(inline)]
pub use crate::forms::actions;
#[doc(inline)]
pub use crate::forms::number_input;
#[doc(inline)]
pub use crate::forms::outage_interval::{IntervalUnit, OutageInterval};
#[doc(hidden)]
pub use crate::forms::pasted;
#[doc(inline)]
pub use crate::forms::scenario_text;
#[doc(inline)]
pub use crate::forms::settings as form;
#[doc(inline)]
pub use crate::inspector::log_folding;
#[doc(inline)]
pub use crate::inspector::selection;
#[doc(inline)]
pub use crate::inspector::spacetime;
#[doc(inline)]
pub use crate::inspector::state_diagram::{Arrow, ArrowLabel, Diagram, State, diagram, raft_diagram, zab_diagram};
#[doc(inline)]
pub use crate::inspector::state_machine::StateMachine;
#[doc(inline)]
pub use crate::inspector::tier_facts;
#[doc(hidden)]
pub use crate::playback::captions;
#[doc(inline)]
pub use crate::playback::narration;
#[doc(hidden)]
pub use crate::playback::{auto_speed, phases};
#[doc(hidden)]
pub use crate::results::breakdown;
#[doc(inline)]
pub use crate::results::compare;
#[doc(inline)]
pub use crate::results::import;
#[doc(inline)]
pub use crate::results::metrics::{AlignedPhase, NineBox, PhasePart, aligned, nine_boxes, nines_of, parts};
#[doc(inline)]
pub use crate::results::noise;
#[doc(inline)]
pub use crate::results::objective::objective;
#[doc(inline)]
pub use crate::results::status::{fallback_share, served_share, shows_nines};
#[doc(inline)]
pub use crate::results::weak_spots;
#[doc(hidden)]
pub use crate::stage::assumed;
#[doc(inline)]
pub use crate::stage::card::cluster;
#[doc(inline)]
pub use crate::stage::card::log::{LogView, ring};
#[doc(inline)]
pub use crate::stage::card::node::{
    Health, NodeView, countdown, current_routes, is_probe_message, leading_log, nodes, only_node,
};
#[doc(inline)]
pub use crate::stage::card::pool;
#[doc(inline)]
pub use crate::stage::card::simple as simple_card;
#[doc(inline)]
pub use crate::stage::card::text::{Badge, CardFormatter, Flag, Icon, SLIM, Tone};
#[doc(inline)]
pub use crate::stage::failed_requests;
#[doc(inline)]
pub use crate::stage::layout::network::Network;
#[doc(inline)]
pub use crate::stage::layout::scaling::{Zoom, fit_stage};
#[doc(inline)]
pub use crate::stage::layout::{Area, AreaKind, Density, Hub, Link, Placement, RouterKind, StageLayout, StageOptions};
#[doc(hidden)]
pub use crate::stage::legend;
#[doc(inline)]
pub use crate::stage::marks::{Mark, Shape, Tint, is_crowded, mark, progress};
#[doc(inline)]
pub use crate::stage::messages;
#[doc(inline)]
pub use crate::stage::partition;
#[doc(hidden)]
pub use crate::stage::rates;
#[doc(hidden)]
pub use crate::stage::spotlight;
#[doc(inline)]
pub use crate::timeline::chart::{ChartKind, MarkLabel, TimelineChart, place_labels};
#[doc(inline)]
pub use crate::timeline::marks as timeline_marks;
#[doc(inline)]
pub use crate::timeline::scale::{Scale, Segment, Tick};
#[doc(inline)]
pub use crate::timeline::schedule_marks;
pub use ha_lab_engine::explain::{Quorum, configuration};
pub use ha_lab_systems::ha::{Impact, about};
