//! Views and helpers that several features share. They may use the core, but no feature.

pub mod added_nodes;
pub mod button;
pub mod charts;
pub mod dialog;
pub mod event_kind;
pub mod fields;
pub mod form;
pub mod header;
pub mod icons;
pub mod labels;
pub mod loading;
pub mod manual;
pub mod math;
pub mod notice;
pub mod number_field;
pub mod progress;
pub mod public_address;
pub mod qr_code;
pub mod search_field;
pub mod status;
pub mod styles;
pub mod symbols;
pub mod terms;
pub mod text;
pub mod weak_spots;
pub mod years;
