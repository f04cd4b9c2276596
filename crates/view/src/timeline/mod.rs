//! The timeline below the stage: its scale, its chart and its marks.

pub mod brackets;
pub mod chart;
pub mod marks;
pub mod scale;
pub mod schedule_marks;
