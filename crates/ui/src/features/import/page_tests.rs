//! Tests of importing a configuration, on the whole page.

use super::Msg;
use crate::headless::Headless;

#[test]
fn the_number_of_sentinels_is_asked_for_and_changes_the_review() {
    const TOO_FEW: &str = "Two Sentinels can't fail over";
    let mut page = Headless::open_simple("?lang=en");
    page.paste("sentinel monitor m r1 6379 2\nsentinel down-after-milliseconds m 3000\n");
    page.wait_until("the review is done", |page| page.get("import-state").attribute("data-state") == Some("done"));
    assert!(!page.text("dialog").contains(TOO_FEW));
    assert_eq!(page.get("import-sentinels").first("option").text(), "2");
    page.send(Msg::Sentinels(2));
    page.wait_for("dialog", TOO_FEW);
}
