//! Layout and view models: the position, color, mark and label of everything on the page and in exported figures.
//!
//! This crate uses no browser APIs, and the same input always gives the same output. Lengths are in CSS pixels, with
//! the origin at the top left.
//!
//! ```
//! use ha_lab_engine::scenario::Scenario;
//! use ha_lab_view::stage::layout::{Density, RouterKind, StageLayout};
//!
//! // The default scenario has a master and two standbys behind a proxy. Their full cards fit on a projector.
//! let (width, height) = (896.0, 548.0);
//! let stage = StageLayout::new(&Scenario::default().layout(), RouterKind::Proxy, width, height);
//! assert_eq!(stage.density, Density::Full);
//! assert!(stage.places.iter().all(|place| place.rect.right() <= width));
//! ```

pub mod analysis;
pub mod calculator;
pub mod data;
pub mod drawing;
pub mod edit;
pub mod export;
pub mod families;
pub mod forms;
pub mod guide;
pub mod inspector;
pub mod lesson;
pub mod playback;
pub mod results;
pub mod sequence;
pub mod stage;
pub mod text;
pub mod timeline;

pub use results::weak_spots;
