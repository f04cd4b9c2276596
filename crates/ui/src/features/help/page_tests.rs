//! Tests of the version and the licences, on the whole page.

use crate::browser;
use crate::headless::Headless;

#[test]
fn the_menu_and_the_help_lead_to_the_licences_and_to_the_commit_if_it_is_known() {
    let mut page = Headless::open("?lang=en&details=0");
    let open = |page: &mut Headless, opener| {
        page.click(opener);
        page.click("about");
        page.wait_for("notices", "Mozilla Public License");
        let text = page.get("dialog").text();
        page.click("close");
        text.split_once("HA Lab is licensed").expect("the lab's own licence").0.to_owned()
    };
    let version = concat!("HA Lab ", env!("CARGO_PKG_VERSION"));
    let unknown = open(&mut page, "menu-open");
    assert!(unknown.contains(version) && !unknown.contains("commit"), "{unknown}");
    page = Headless::open("?lang=en");
    page.click("menu-open");
    browser::root().set_attribute("data-commit", "4c5baaf7").unwrap();
    assert!(open(&mut page, "help").contains(&format!("{version}, commit 4c5baaf7")));
}
