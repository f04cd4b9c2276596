//! Runs the programs in `docs/library.md` as doc tests. With `examples`, they check that the documented API keeps working.
//!
#![doc = include_str!("../docs/library.md")]
