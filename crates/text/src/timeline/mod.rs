//! Texts of the timeline below the stage.

pub(crate) mod marks;
