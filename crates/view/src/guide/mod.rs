//! What helps visitors along: the words of the field, the ready scenarios by what people ask, and what comes next.

mod find;
mod glossary;
mod runs;
mod ways;

pub use find::Index;
pub use glossary::{Glossary, Mark, SYSTEMS, Sign, Term, signs};
pub use runs::{Observed, Runs, Shown, observe};
pub use ways::{Question, Way, minutes, next, questions, search, way};
