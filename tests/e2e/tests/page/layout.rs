//! The layout on projectors, phones and zoomed windows.

use ha_lab_e2e::lab::number;
use ha_lab_e2e::{DESKTOP, Lab, PHONE, Size};
use ha_lab_test_support::sampling::sample_every;

use crate::languages::in_both;

#[test]
fn a_projector_shows_everything_without_scrolling() {
    for language in sample_every(2, ["en", "zh"]) {
        let lab = Lab::open(&format!("?lang={language}"), DESKTOP);
        let master = lab.master();
        lab.get(&format!("kill-{master}")).click();
        lab.get("incident-card").wait();
        lab.assert_fits_the_width();
        let outside = lab.browser.eval(
            "const ids = ['stage', 'availability', 'incident-card', 'play', 'clock', 'ribbon', 'undo', 'speed', 'lang', 'menu-open'];
             return ids.filter(id => {
               const e = document.querySelector(`[data-testid='${id}']`);
               if (!e) return true;
               const r = e.getBoundingClientRect();
               return r.top < 0 || r.left < 0 || r.bottom > innerHeight + 1 || r.right > innerWidth + 1 || r.width === 0;
             }).join(', ');",
        );
        assert_eq!(outside, "", "outside of 1280 × 720");
        lab.close();
    }
}

#[test]
#[ignore = "slow; ./dev prove runs it"]
fn a_zoomed_page_keeps_the_controls_and_the_metrics_visible() {
    let lab = Lab::open("?lang=en", DESKTOP);
    let master = lab.master();
    lab.pause();
    // 1280 × 720 at a zoom of 125, 150, 175 and 200%, and an embedded frame.
    for (width, height) in [(1024, 576), (853, 480), (731, 411), (640, 360), (800, 450)] {
        for _ in 0..2 {
            lab.browser.resize(width, height);
            lab.assert_fits_the_width();
            lab.assert_in_view(&["play", "step-back", "step-forward", "clock", "availability"]);
            lab.browser.eval("document.getElementById('stage').scrollTo(0, 9999); scrollTo(0, 9999)");
            lab.assert_in_view(&["play", "clock", "availability"]);
            lab.get("lang").click();
        }
    }
    lab.get(&format!("kill-{master}")).click();
    lab.get("play").click();
    lab.wait_until("a standby is promoted", || lab.master_now().is_some_and(|now| now != master));
    lab.assert_in_view(&["play", "clock", "availability"]);
    lab.close();
}

#[test]
fn a_phone_is_wide_enough() {
    for language in sample_every(2, ["en", "zh"]) {
        let lab = Lab::open(&format!("?lang={language}"), PHONE);
        let master = lab.master();
        lab.assert_fits_the_width();
        lab.get(&format!("kill-{master}")).click();
        lab.wait_until("a standby is promoted", || lab.master_now().is_some_and(|now| now != master));
        lab.assert_fits_the_width();
        lab.get("panel-close").click();
        lab.get("scenario-open").click();
        lab.get("picker-import").click();
        lab.get("import-example").click();
        lab.get("weak-spots-row").wait();
        lab.assert_in_view(&["import-run", "import-save", "close"]);
        let overflow = lab
            .browser
            .eval("const body = document.querySelector('dialog > .body'); return body.scrollWidth - body.clientWidth");
        assert_eq!(overflow, 0, "the review scrolls sideways");
        lab.close();
    }
}

#[test]
fn the_theme_can_be_switched_and_is_remembered() {
    let lab = Lab::open("?lang=en&theme=light", DESKTOP);
    let background = || lab.browser.eval("return getComputedStyle(document.body).backgroundColor");
    let light = background();
    lab.menu("theme");
    lab.wait_until("the page is dark", || background() != light);
    let dark = background();
    lab.visit("");
    lab.wait_until("dark is remembered", || background() == dark);
    lab.close();
}

/// Whether the top and bottom of an element are visible and not covered.
pub fn is_fully_visible(lab: &Lab, id: &str) -> bool {
    let code = format!(
        "const one = document.querySelector(\"[data-testid='{id}']\"), r = one.getBoundingClientRect();
         return [r.top + 3, r.bottom - 3].every(y => one.contains(document.elementFromPoint(r.x + r.width / 2, y)))"
    );
    lab.browser.eval(&code) == true
}

#[test]
#[ignore = "slow; ./dev prove runs it"]
fn a_short_phone_shows_the_kill_button_and_all_of_the_transport_without_scrolling() {
    let lab = Lab::open_simple("?lang=en", Size { width: 375, height: 635 });
    let kill = format!("kill-{}", lab.master());
    let ids = ["caption", &kill, "availability", "restart", "play", "speed", "ribbon"];
    for panel in ["closed", "open"] {
        in_both(&lab, ["en", "zh"], |language| {
            for id in ids {
                assert!(is_fully_visible(&lab, id), "{id}, {language}, with the panel {panel}");
            }
        });
        lab.get("lang").click();
        lab.get("details").click();
    }
    lab.close();
}

#[test]
fn a_phone_shows_the_caption_with_all_machines_and_has_the_whole_legend_in_help() {
    let lab = Lab::open_simple("?lang=en&scenario=worker-crash&at=11s", PHONE);
    in_both(&lab, ["is down", "已宕机"], |down| {
        lab.wait_until("the caption names the crash", || lab.get("caption").text().contains(down));
        assert!(is_fully_visible(&lab, "caption"));
        for machine in lab.machines("") {
            assert!(is_fully_visible(&lab, &format!("node-{machine}")), "machine {machine}");
        }
    });
    lab.get("lang").click();
    in_both(&lab, [(), ()], |()| {
        lab.menu("help");
        lab.get("symbols").wait();
        let visible = lab.browser.eval(
            "const legend = document.querySelector('[data-testid=symbols]');
             legend.scrollIntoView({ block: 'center' });
             return [...legend.children].filter(item => {
               const r = item.getBoundingClientRect(), y = r.y + r.height / 2;
               return [r.left + 2, r.right - 2].every(x => item.contains(document.elementFromPoint(x, y)));
             }).length",
        );
        assert_eq!(visible, 8, "no symbol is cut off or covered");
        lab.get("close").click();
        lab.get("dialog").wait_gone();
    });
    lab.close();
}

#[test]
fn the_panel_has_response_times_tabs_that_stay_and_no_nines_for_a_short_run() {
    let lab = Lab::open("?lang=en&scenario=crash&at=90s", DESKTOP);
    lab.wait_until("the start time is reached", || lab.clock() >= 90.0);
    let tabs = || {
        let positions = lab.browser.eval(
            "return [...document.querySelectorAll('[data-testid^=tab-]')]
               .map(tab => tab.getBoundingClientRect()).flatMap(r => [r.left, r.top])",
        );
        serde_json::from_value::<[f64; 10]>(positions).expect("five tabs")
    };
    in_both(&lab, [["write", "read"], ["写", "读"]], |kinds| {
        let part =
            |nth: usize, css: &str| lab.css(&format!("[data-testid='responses'] > :nth-child({nth}) {css}")).text();
        for (nth, kind) in (1..).zip(kinds) {
            let text = part(nth, "").to_lowercase();
            assert!(text.contains(kind) && text.replace(char::is_whitespace, "").contains("p99"), "{text}");
        }
        let [write, read] = [1, 2].map(|nth| number(&part(nth, "b")).expect("a median"));
        assert!(write > read && read > 0.0, "only a write waits for a standby: {write}, {read}");
        let before = tabs();
        for tab in ["why", "log", "node", "settings", "metrics"] {
            lab.tab(tab);
            let after = tabs();
            assert!(before.iter().zip(after).all(|(old, new)| (old - new).abs() < 1.0), "{tab}: {before:?}, {after:?}");
        }
    });
    assert!((90.0..99.0).contains(&lab.availability()), "{} %", lab.availability());
    lab.get("ribbon").drag(0.22, 0.22);
    lab.wait_until("the availability is lower just after the outage", || (70.0..90.0).contains(&lab.availability()));
    assert!(lab.browser.find(".nine").is_none());
    lab.close();
}
