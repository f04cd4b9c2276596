//! The names that earlier releases exported.

pub use crate::{Diagnosis as Slip, NumberError as Unread, Quantity as Wanted, diagnose as slip};
