//! Help for visitors: the glossary, the scenario catalog, the search, and the demo runs.

mod catalog;
mod demos;
mod glossary;
mod index;
pub mod site_search;
pub mod thumbnail;

pub use catalog::{CatalogEntry, Question, minutes, next, outline, questions};
pub use demos::{Demo, DemoResult, Demos, observe};
pub use glossary::TermContext;
pub use glossary::{Glossary, PictureCell, SYSTEMS, Term, TermMatch, signs};
pub(crate) use index::Index;
