//! Tests of the causes of an event, on the whole page.

use crate::core::Effect;
use crate::headless::Headless;
use crate::widgets::event_kind::EventKind;

#[test]
fn a_promotion_leads_back_to_the_crash_in_both_languages() {
    for (lang, silence) in [("en", "No message has arrived from A since"), ("zh", "没有再收到 A 的消息")] {
        let mut page = Headless::open(&format!("?lang={lang}&scenario=crash&at=30s"));
        let promotion = page.lab().player().story().iter().rfind(|it| EventKind::of(&it.event).class() == "rise");
        page.apply(Effect::Highlight(Some(promotion.unwrap().order)));
        page.click("why");
        page.assert_says("because", silence);
        let first_cause = page.get("because").all(|it| it.has_class("led")).pop().unwrap();
        page.click_on(first_cause);
        assert_eq!(page.clock_ms(), 10_000);
    }
}
