//! Texts for what leaves the page: links, clips and embedded labs.

pub mod clip;
pub mod embed;
pub mod public_address;
pub mod saved_file;
pub(crate) mod share;
