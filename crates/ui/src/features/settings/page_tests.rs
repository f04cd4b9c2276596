//! Tests of the Settings tab on the whole page.
