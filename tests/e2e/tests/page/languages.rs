//! Switching between English and Chinese.

use ha_lab_e2e::{DESKTOP, Lab};
use ha_lab_test_support::sampling::is_full_size;

fn has_chinese(text: &str) -> bool {
    text.chars().any(|letter| ('\u{4e00}'..='\u{9fff}').contains(&letter))
}

/// Checks the English page with the first value, and then the Chinese page with the second.
pub fn in_both<T>(lab: &Lab, [english, chinese]: [T; 2], check: impl Fn(T)) {
    check(english);
    lab.get("lang").click();
    lab.css("html[lang^='zh']").wait();
    check(chinese);
}

/// Like [`in_both`], but it checks the Chinese page only when tests run at full size.
pub fn in_sampled_languages<T>(lab: &Lab, [english, chinese]: [T; 2], check: impl Fn(T)) {
    if is_full_size() { in_both(lab, [english, chinese], check) } else { check(english) }
}

#[test]
fn the_language_changes_everywhere_and_is_remembered() {
    let lab = Lab::open("?lang=en", DESKTOP);
    lab.tab("log");
    let language = || lab.css("html").attribute("lang").unwrap_or_default();
    assert!(language().starts_with("en"));
    // The language switch names the other language, so it is left out.
    let page = || {
        let code = "const copy = document.body.cloneNode(true);
            copy.querySelectorAll(\"[data-testid='lang'], [lang], script, noscript\").forEach(e => e.remove());
            return copy.textContent;";
        lab.browser.eval(code).as_str().unwrap_or_default().to_owned()
    };
    assert!(!has_chinese(&page()), "no Chinese is left on the English page: {}", page());

    lab.get("lang").click();
    lab.wait_until("the page is Chinese", || language().starts_with("zh"));
    assert!(has_chinese(&lab.get("stage").text()));
    assert!(has_chinese(&lab.get("log").text()), "earlier log entries are translated too");
    assert!(lab.browser.eval("return document.title").as_str().is_some_and(has_chinese));

    lab.visit("");
    lab.wait_until("Chinese is remembered", || language().starts_with("zh"));
    lab.close();
}
