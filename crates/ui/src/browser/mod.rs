//! Wrappers for browser APIs. Nothing here depends on the lab's state.

mod dom;
mod files;
pub mod images;
mod location;
pub mod own_origin;
pub mod pool;
pub mod scorm;
mod storage;
pub mod texts;
pub mod worker;

pub use dom::*;
pub use files::*;
pub use location::*;
pub use storage::Storage;
