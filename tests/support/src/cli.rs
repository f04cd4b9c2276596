//! Runs the built `halab`. Only the integration tests of the `ha-lab` package can use this.

use std::process::{Command, Output};

pub fn halab(arguments: &[&str]) -> Output {
    let program = std::env::var_os("CARGO_BIN_EXE_halab").expect("Cargo sets this for the integration tests of ha-lab");
    Command::new(program).args(arguments).output().expect("halab runs")
}

/// Asserts that `halab` succeeds, and returns its standard output.
#[track_caller]
pub fn prints(arguments: &[&str]) -> String {
    let output = halab(arguments);
    let stderr = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "halab {arguments:?} ended with {}: {stderr}", output.status);
    String::from_utf8(output.stdout).expect("UTF-8")
}

/// Asserts that `halab` exits with 2 and no standard output, and returns its standard error.
#[track_caller]
pub fn refuses(arguments: &[&str]) -> String {
    let output = halab(arguments);
    assert_eq!(output.status.code(), Some(2), "halab {arguments:?}");
    assert!(output.stdout.is_empty(), "nothing on the standard output");
    String::from_utf8(output.stderr).expect("UTF-8")
}
