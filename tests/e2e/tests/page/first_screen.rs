//! The page without the side panel: its size, the caption, the menus, and the way to Details.

use ha_lab_browser::key;
use ha_lab_e2e::{DESKTOP, Lab, PHONE};
use ha_lab_test_support::sampling::sample_every;

use crate::lesson_layout::LAPTOP;

/// Returns the names of the controls in view that match a selector, sorted.
pub fn controls(lab: &Lab, filter: &str) -> Vec<String> {
    lab.get("availability").wait();
    let names = lab.browser.eval(&format!(
        "const isInView = (control) => {{
           const box = control.getBoundingClientRect(), tab = control.closest('.tab')?.getBoundingClientRect();
           return box.width > 1 && box.height > 1 && box.bottom > (tab?.top ?? 0) && box.top < (tab?.bottom ?? innerHeight);
         }};
         return [...document.querySelectorAll('a[href], button, select, input, summary, [role=button], [role=slider]')]
           .filter(control => control.matches({filter:?}) && isInView(control))
           .map(control => control.dataset.testid || control.id || control.ariaLabel || control.textContent).sort()"
));
    serde_json::from_value(names).expect("names")
}

/// Counts the controls while the run plays, and the words.
fn count_controls_and_words(lab: &Lab) -> [usize; 2] {
    if !lab.is_playing() {
        lab.get("play").click();
        lab.get("step-forward").wait_gone();
    }
    let controls = controls(lab, "*").len();
    // A busy machine would add a note about its speed.
    lab.pause();
    let words = lab.browser.eval(
        "const inView = (box) => box.width > 1 && box.height > 1 && box.bottom > 0 && box.top < innerHeight;
         let words = 0;
         for (const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT); texts.nextNode();) {
           const element = texts.currentNode.parentElement, select = element.closest('select');
           if (getComputedStyle(element).visibility === 'hidden') continue;
           if (select ? element.selected : inView(element.getBoundingClientRect()) && !element.closest('.sr')) {
             words += texts.currentNode.data.split(/\\s+/).filter(word => /[\\p{L}\\d]/u.test(word)).length;
           }
         }
         return words",
    );
    let words = serde_json::from_value(words).expect("a number");
    println!("{controls} controls, {words} words");
    [controls, words]
}

#[test]
fn a_service_has_few_controls_and_few_words_until_you_build() {
    let lab = Lab::open_simple("?lang=en&scenario=web-service&at=3s", LAPTOP);
    let [controls, words] = count_controls_and_words(&lab);
    assert!((20..=35).contains(&controls) && (50..=120).contains(&words), "{controls} controls, {words} words");
    lab.get("build-open").click();
    lab.get("build-done").wait();
    assert!(self::controls(&lab, "*").len() > controls + 10);
    lab.close();
}

#[test]
fn the_first_screen_has_few_controls_and_few_words() {
    let lab = Lab::open_simple("?lang=en", LAPTOP);
    let [controls, words] = count_controls_and_words(&lab);
    assert!((15..=25).contains(&controls) && (50..=100).contains(&words), "{controls} controls, {words} words");
    assert!(lab.get("tagline").text().starts_with("High availability"));
    lab.assert_accessible("the first screen");
    lab.close();
}

#[test]
fn the_caption_follows_a_failover_and_requests_fail_where_they_end() {
    for size in sample_every(2, [PHONE, DESKTOP]) {
        let lab = Lab::open_simple("?lang=en", size);
        lab.get("kill-0").click();
        lab.wait_until("the outcome is shown", || lab.get("caption").text().contains("took over"));
        assert_eq!(lab.browser.find_all("[data-testid='steps'] .done").len(), 5);

        lab.visit("?lang=en&scenario=crash&at=12.7s");
        lab.get("ballots").wait();
        assert_eq!(lab.css("[data-testid='steps'] [aria-current]").text(), "Elect");
        assert_eq!(lab.get("failed-0").text(), "timed out");
        lab.assert_in_view(&["caption", "steps", "ballots", "failed-0", "restart-0", "availability", "play"]);
        lab.assert_fits_the_width();
        lab.assert_accessible("an election");
        lab.close();
    }
}

#[test]
fn details_is_one_click_away_and_is_remembered() {
    let lab = Lab::open_simple("?lang=en", DESKTOP);
    assert!(!lab.get("metrics").is_shown());
    lab.get("details").click();
    lab.get("metrics").wait();
    lab.visit("?lang=en");
    lab.get("metrics").wait();
    lab.get("details").click();
    lab.get("metrics").wait_gone();
    lab.close();
}

#[test]
fn a_machines_menu_works_with_the_keyboard_and_leads_to_its_state() {
    let lab = Lab::open_simple("?lang=en", DESKTOP);
    let focused = || lab.browser.eval("return document.activeElement.id");
    lab.browser.eval("document.getElementById('name-1').focus()");
    lab.browser.press(&[key::ENTER]);
    lab.wait_until("the menu has the focus", || focused() == "menu");
    lab.assert_accessible("a machine's menu");
    lab.browser.press(&[key::ESCAPE]);
    lab.wait_until("the focus returns", || focused() == "name-1");

    lab.machine_menu("1", "freeze-1");
    lab.css("[data-testid='node-1'][data-state='frozen']").wait();
    lab.get("menu").wait_gone();
    lab.inspect("1");
    lab.close();
}

#[test]
fn names_of_sixteen_characters_are_never_cut_off() {
    let names = ["postgresql-node0", "WWWWMMMMWWWWMMMM", "华东一区订单数据库第二号同步备库"];
    let names: Vec<_> =
        (0..).zip(names).map(|(node, name)| serde_json::json!({ "on": { "node": node }, "name": name })).collect();
    let scenario = serde_json::json!({ "version": 1, "machines": { "names": names } });
    let lab = Lab::open_simple("?lang=en", DESKTOP);
    crate::files::open(&lab, "names.json", &scenario.to_string());
    lab.wait_until("the names are shown", || lab.get("node-0").text().contains("postgresql-node0"));
    for size in [DESKTOP, PHONE] {
        lab.browser.resize(size.width, size.height);
        for _ in ["closed", "open"] {
            lab.wait_until("every name is inside its card", || {
                lab.browser.eval(
                    "return [...document.querySelectorAll('.card')].every(card => {
                       const range = document.createRange(), box = card.getBoundingClientRect();
                       range.selectNodeContents(card.querySelector('.name span'));
                       const name = range.getBoundingClientRect(), kill = card.querySelector('.kill').getBoundingClientRect();
                       return name.left >= box.left && name.right <= box.right && name.bottom <= kill.top && kill.bottom <= box.bottom;
                     })",
                ) == true
            });
            lab.get("details").click();
        }
    }
    lab.close();
}
