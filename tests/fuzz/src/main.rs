//! Imports any text, in which a null character separates files.
#![cfg_attr(feature = "libfuzzer", no_main)]

use ha_lab_import::{File, properties};

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| {
    let text = String::from_utf8_lossy(bytes);
    let files: Vec<File> =
        text.split('\0').enumerate().map(|(number, text)| File::new(number.to_string(), text)).collect();
    properties::check(&files);
});

#[cfg(not(feature = "libfuzzer"))]
fn main() {
    eprintln!("This binary needs libFuzzer: ./dev prove fuzz");
}
