//! What linking the interpreter does to the code around it.

/// A second `Add` for `String` in any dependency would stop this from compiling, also for the library's users.
#[test]
fn linking_rhai_leaves_string_addition_as_it_is() {
    // The compiler only sees the implementations of the crates that are used.
    ha_lab_script::install();
    let other = String::from("b");
    assert_eq!(String::from("a") + &other, "ab");
}
