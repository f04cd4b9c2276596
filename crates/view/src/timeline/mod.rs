//! The timeline below the stage: its scale, its chart and its marks.

pub(crate) mod chart;
pub mod marks;
pub(crate) mod scale;
pub mod schedule_marks;
