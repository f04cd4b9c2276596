//! The page that was in `site/` at compile time.

/// The gzip-compressed files by name. Empty in a build from a plain checkout.
pub static SITE: &[(&str, &[u8])] = include!(concat!(env!("OUT_DIR"), "/site.rs"));
