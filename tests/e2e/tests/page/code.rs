//! The editor of "Write your own failover".

use ha_lab_e2e::{DESKTOP, Lab};

const TAB: &str = "\u{e004}";
const ENTER: &str = "\u{e007}";
const ESCAPE: &str = "\u{e00c}";

#[test]
fn the_interpreter_arrives_only_for_the_levels_whose_editor_works_by_keyboard() {
    let lab = Lab::open_simple("?lang=en", DESKTOP);
    lab.get("course-open").click();
    lab.get("map-levels").wait();
    let has_interpreter =
        "return performance.getEntriesByType('resource').some(({ name }) => /[0-9a-f]{8}_code[.]wasm/.test(name))";
    assert_eq!(lab.browser.eval(has_interpreter), false);
    lab.get("map-levels").click();
    lab.fill("code-text", "fn on_tick() {");
    assert_eq!(lab.browser.eval(has_interpreter), true);
    lab.browser.press(&[ENTER, "1", ENTER, "}", ENTER, TAB]);
    // Enter confirms an input method's text, and starts no line.
    let composing = "return document.activeElement.dispatchEvent(
        new KeyboardEvent('keydown', { key: 'Enter', isComposing: true, bubbles: true, cancelable: true }))";
    assert_eq!(lab.browser.eval(composing), true);
    assert_eq!(lab.browser.eval("return document.activeElement.value"), "fn on_tick() {\n    1\n}\n    ");
    lab.browser.press(&[ESCAPE, TAB, ENTER]);
    lab.wait_until("the check has failed", || lab.get("code-verdict").text().contains("Level 1 failed in 5 of 5 runs"));
    lab.assert_accessible("a failed level");
    // The deepest program must not overflow the stack of WebAssembly.
    lab.fill("code-text", &format!("fn on_tick() {{ {} on_tick(); {} }}", "if true {".repeat(15), "}".repeat(15)));
    lab.get("code-check").click();
    lab.wait_until("the limit is reported", || lab.get("code-verdict").text().contains("nested more than"));
    lab.close();
}

#[test]
fn workers_find_the_run_that_the_command_finds() {
    let source = include_str!("../../../../assets/levels/8.rhai").replace("copies >= 2", "true");
    let lab = Lab::open_simple("?lang=en&failover=8", DESKTOP);
    for id in ["code-more", "code-reveal"] {
        lab.get(id).click();
    }
    lab.fill("code-text", &source);
    lab.get("code-search").click();
    lab.get("code-call").wait();
    let verdict = lab.get("code-verdict").text();
    assert!(verdict.contains("Run 12 broke it") && verdict.contains("promoted itself on line 62"), "{verdict}");
    lab.assert_accessible("a found run");
    lab.close();
}
