//! Links for other people: the warning about a local address, and the public address.

use ha_lab_e2e::{DESKTOP, Lab};

#[test]
fn links_warn_about_a_local_address_until_a_public_one_is_set() {
    let lab = Lab::open("?scenario=crash&at=12s&lang=en", DESKTOP);
    let link = || lab.browser.eval("return document.querySelector('[data-testid=moment]').value").to_string();
    let says = |text: &str| lab.wait_until(text, || lab.get("public-address").text().contains(text));
    lab.get("moment-open").click();
    says("works only on this computer");
    lab.get("public-address-open").click();
    lab.get("public-address-field").type_text("example.org/lab :x");
    lab.get("public-address-save").click();
    says("Enter a web address");
    lab.assert_accessible("the form for the public address");
    assert!(link().contains(&lab.url()));

    lab.get("public-address-field").type_text(&"\u{E003}".repeat(3));
    lab.get("public-address-save").click();
    says("Links point to https://example.org/lab/");
    lab.visit("?lang=en");
    lab.get("moment-open").click();
    lab.get("code").wait();
    assert!(link().contains("https://example.org/lab/#m="), "{}", link());
    lab.close();
}

#[test]
fn a_link_is_copied_without_the_clipboard_api_that_plain_http_lacks() {
    let lab = Lab::open("?scenario=crash&at=12s&lang=en", DESKTOP);
    lab.browser.eval(
        "Object.defineProperty(navigator, 'clipboard', { value: undefined });
         addEventListener('copy', () => window.copied = document.activeElement.value)",
    );
    lab.get("moment-open").click();
    lab.get("moment-copy").click();
    let is_copied = "return window.copied === document.querySelector('[data-testid=moment]').value";
    lab.wait_until("the link is copied", || lab.browser.eval(is_copied) == true);
    lab.close();
}
