//! On-call drills: generated outages with a hidden cause. `docs/guide/on-call.md` describes them.
//!
//! A [`Ticket`] determines a drill. The player works on a [`Shift`], which shows only its [`Monitoring`], and ends it with a
//! [`Debrief`], which shows everything.
//!
//! Invariants: a ticket and the player's orders determine every run and the score. Neither `Shift` nor `Monitoring` returns a fault,
//! the scenario or the world, so a view that has only those can't name the cause.
//!
//! Only the page and the command line use this crate. It is not part of the library API.
#![expect(missing_docs, reason = "an item has a comment only if its name doesn't say enough")]

/// Formats the English or Chinese template, which can name the variables in scope.
macro_rules! say {
    ($lang:expr, $en:literal, $zh:literal) => {
        match $lang {
            ha_lab_text::Lang::En => format!($en),
            ha_lab_text::Lang::Zh => format!($zh),
        }
    };
}

/// Picks the English or Chinese literal.
macro_rules! words {
    ($lang:expr, $en:literal, $zh:literal) => {
        match $lang {
            ha_lab_text::Lang::En => $en,
            ha_lab_text::Lang::Zh => $zh,
        }
    };
}

/// Returns an [`Error`] on a line, with its message in both languages.
macro_rules! error {
    ($line:expr, $en:literal, $zh:literal) => {
        $crate::Error { line: $line, message: ha_lab_engine::scenario::Text { en: format!($en), zh: format!($zh) } }
    };
}

mod advice;
mod catalog;
mod clue;
mod debrief;
mod exporter;
mod file;
mod generator;
mod hand_in;
mod journal;
mod kind;
mod leftover;
mod link;
mod metric;
mod monitoring;
mod order;
mod own_action;
mod review;
mod shift;
mod simulation;
pub mod text;
mod ticket;
mod verify;

pub use clue::Clue;
pub(crate) use clue::Contradiction;
pub(crate) use debrief::LOST_WRITE_WEIGHT;
pub use debrief::{Debrief, Outcome, REACTION_S, Score};
pub use file::Error;
pub use generator::{Choice, Drill};
pub use hand_in::{Attempt, Diagnosis, HandIn};
pub use journal::{Entry, Progress, Refusal};
pub use kind::{Kind, MAX_KIND_BYTES};
pub use leftover::Leftover;
pub use link::Address;
pub use metric::{Metric, Series};
pub(crate) use monitoring::OwnButton;
pub use monitoring::{Alert, Change, Check, Group, LogLine, Machine, Message, Monitoring, Pod, PodPhase};
pub use order::{Order, Verb};
pub use own_action::OwnAction;
pub use review::{Cost, Effect, Review, Risk, Verdict};
pub use shift::{LENGTH_S, Shift};
pub use simulation::Hazard;
pub use ticket::{GENERATOR, LEVELS, NEWEST_GENERATOR, Ticket};
pub use verify::verify;
