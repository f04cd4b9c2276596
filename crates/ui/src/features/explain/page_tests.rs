//! Tests of the explanation of the current state, on the whole page.

use crate::headless::Headless;

fn open(query: &str) -> Headless {
    let mut page = Headless::open(query);
    page.click("tab-why");
    page
}

#[test]
fn the_current_state_is_explained_in_both_languages() {
    for (lang, stale_view, why_not) in [
        ("en", "A is down, but B and C still believe A is the master.", "A is down."),
        ("zh", "A 已宕机，但 B、C 还把它当作主节点。", "A 已宕机。"),
    ] {
        let mut page = open(&format!("?scenario=crash&at=11s&lang={lang}"));
        page.assert_says("explain", stale_view);
        page.click("tab-node");
        page.assert_says("why-not", why_not);
    }
}

#[test]
fn the_explanation_ends_with_what_happens_next() {
    for (query, ends) in [
        ("crash&at=11s", ["succeed again", "写入恢复"]),
        ("majority-loss&at=25s", ["will not recover", "无法自行恢复"]),
    ] {
        let mut page = open(&format!("?scenario={query}&lang=en"));
        for end in ends {
            page.assert_says("explain", end);
            page.click("lang");
        }
    }
}
