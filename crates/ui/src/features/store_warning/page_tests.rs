//! Tests of the page with a full storage.

use crate::browser::store;
use crate::core::{Effect, Page};
use crate::headless::Headless;

#[test]
fn the_warning_stays_until_the_work_is_stored() {
    let mut page = Headless::open_simple("?lang=en");
    store::set_full(true);
    page.press("a");
    page.wait_ms(60_000);
    assert!(page.has("store-warning") && page.has("maker-not-stored"));
    store::set_full(false);
    page.hide();
    assert!(!page.has("store-warning") && !page.has("maker-not-stored"));
    page.reopen("?lang=en");
    page.press("a");
    assert_eq!(page.get("maker-steps").all(|it| it.tag() == "li").len(), 2);
}

#[test]
fn a_dismissed_warning_returns_only_for_other_work() {
    store::set_full(true);
    let mut page = Headless::open_simple("?lang=en");
    page.wait_for("store-warning", "full or disabled");
    page.click("store-dismiss");
    page.wait_ms(10_000);
    assert!(!page.has("store-warning"));
    page.apply(Effect::Navigate(Page::Drill));
    page.apply(Effect::ToggleTheme);
    assert!(page.has("store-warning"));
}
