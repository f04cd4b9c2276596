//! What if: two runs side by side, with one setting changed.

use ha_lab_browser::key;
use ha_lab_e2e::{DESKTOP, Lab, PHONE};
use ha_lab_test_support::sampling::sample_every;

use crate::guide::explains;
use crate::languages::{in_both, in_sampled_languages};
use crate::settings::set;

/// Starts a comparison with the alternative of this name.
fn compare(lab: &Lab, name: &str) {
    lab.menu("what-if");
    lab.get("offer-0").wait();
    lab.browser.eval(&format!(
        "[...document.querySelectorAll(\"[data-testid^='offer-']\")]
           .find(offer => offer.querySelector('b').textContent === '{name}').click()"
    ));
    lab.get("run-2").wait();
}

fn is_down(lab: &Lab, run: usize, node: &str) -> bool {
    let css = format!("[data-testid='run-{run}'] [data-testid='node-{node}'][data-state='down']");
    lab.browser.find(&css).is_some()
}

fn seek(lab: &Lab, share: f64) {
    lab.pause();
    lab.get("ribbon").drag(share, share);
}

#[test]
fn a_comparison_started_from_the_diagram_shows_both_runs() {
    let lab = Lab::open("?lang=en&scenario=crash&at=12s", DESKTOP);
    lab.show_diagram();
    lab.get("st-search").wait();
    compare(&lab, "Epochs: Off");
    lab.assert_in_view(&["run-1", "run-2"]);
    lab.close();
}

#[test]
fn synchronous_replication_saves_what_asynchronous_loses() {
    for (lang, name) in sample_every(2, [("en", "Replication: Synchronous"), ("zh", "复制方式：同步")]) {
        let lab = Lab::open(&format!("?lang={lang}&scenario=async-loss&at=28s"), DESKTOP);
        compare(&lab, name);
        lab.get("parting").wait();
        lab.wait_until("the comparison opens on its result", || lab.clock() > 40.0);
        explains(&lab, "w-figures");
        explains(&lab, "tale-1");
        lab.assert_accessible("two runs side by side");
        lab.assert_fits_the_width();
        lab.assert_in_view(&["run-1", "run-2", "ribbon", "play"]);
        lab.close();
    }
}

#[test]
fn a_machine_that_is_killed_dies_in_both_runs() {
    let lab = Lab::open("?lang=en", DESKTOP);
    compare(&lab, "Replication: Asynchronous");
    lab.css("[data-testid='run-2'] [data-testid='kill-1']").click();
    lab.wait_until("the node is down in both runs", || is_down(&lab, 1, "1") && is_down(&lab, 2, "1"));
    lab.close();
}

#[test]
fn a_reload_the_back_button_and_a_link_keep_the_comparison() {
    let lab = Lab::open("?lang=en&scenario=crash&at=5s", DESKTOP);
    compare(&lab, "Replication: Asynchronous");
    seek(&lab, 0.3);
    let headings = lab.css(".x-runs").text();
    assert!(headings.contains("Asynchronous") && headings.contains("Semi-synchronous"));
    lab.get("moment-open").click();
    let link = lab.browser.eval("return document.querySelector(\"[data-testid='moment']\").value");
    let link = link.as_str().expect("a link").to_owned();
    lab.browser.press(&[key::ESCAPE]);
    lab.browser.eval("location.reload()");
    lab.get("run-2").wait();
    lab.browser.eval("history.back()");
    lab.get("run-2").wait_gone();
    lab.browser.eval("history.forward()");
    lab.get("run-2").wait();
    lab.close();

    let other = Lab::open(&format!("?lang=en{}", &link[link.find('#').expect("a fragment")..]), DESKTOP);
    other.get("run-2").wait();
    other.wait_until("the link's time is restored", || other.clock() > 1.0);
    other.close();
}

#[test]
fn a_hundred_seeds_run_in_the_background() {
    let lab = Lab::open("?lang=en&scenario=async-loss&at=5s", DESKTOP);
    compare(&lab, "Replication: Synchronous");
    // The table above the button grows while the runs play, so a click at the button's position could miss it.
    lab.get("worlds-start").wait();
    lab.browser.eval("document.querySelector('[data-testid=worlds-start]').click()");
    lab.get("spread-LostWrites").wait();
    lab.assert_accessible("many seeds");
    lab.close();
}

#[test]
fn on_a_phone_the_runs_are_stacked() {
    let lab = Lab::open("?lang=zh&scenario=async-loss&at=20s", PHONE);
    compare(&lab, "复制方式：同步");
    lab.assert_fits_the_width();
    let top = |run: usize| {
        let top = format!("return document.querySelector(\"[data-testid='run-{run}']\").getBoundingClientRect().top");
        lab.browser.eval(&top).as_f64().expect("a number")
    };
    assert!(top(2) > top(1) + 200.0);
    lab.assert_accessible("two runs on a phone");
    lab.close();
}

#[test]
fn the_outages_of_a_run_are_listed_with_aligned_phases() {
    let lab = Lab::open("?lang=en&scenario=planned-switchover&at=40s", DESKTOP);
    lab.get("compare-outages").click();
    lab.get("outages").wait();
    in_both(&lab, ["promote", "升主"], |promote| {
        let phases = lab.browser.eval(
            "return [...document.querySelectorAll(\"[data-testid='outages'] li\")]
           .map(outage => [...outage.querySelectorAll('i')]
             .map(phase => [phase.textContent.replace(/ [0-9].*/, ''), phase.style.left]))",
        );
        let outages = phases.as_array().expect("a list");
        assert_eq!(outages.len(), 2, "{phases}");
        let phases_of = |index: usize| outages[index].as_array().expect("its phases");
        let shared: Vec<_> = phases_of(0)
            .iter()
            .filter_map(|first| Some((first, phases_of(1).iter().find(|second| second[0] == first[0])?)))
            .collect();
        assert!(!shared.is_empty() && shared.iter().all(|(first, second)| first[1] == second[1]), "{phases}");
        assert!(phases.to_string().to_lowercase().contains(promote), "{phases}");
    });
    lab.assert_accessible("outages compared");
    lab.get("compare-outages").click();
    lab.get("outages").wait_gone();
    lab.close();
}

#[test]
fn a_run_can_be_compared_with_any_setting_or_built_in_scenario_of_its_system() {
    let lab = Lab::open("?lang=en&scenario=crash&at=2s", DESKTOP);
    let cards = |run: usize| lab.browser.find_all(&format!("[data-testid='run-{run}'] [data-role='standby']")).len();
    in_sampled_languages(&lab, ["The master crashes", "主节点崩溃"], |title| {
        lab.settings("System");
        lab.get("what-if-system-master_standby-standbys").click();
        lab.css(".trial").wait();
        set(&lab, "-system-master_standby-standbys", "4");
        lab.wait_until("only the second run has four standbys", || [cards(1), cards(2)] == [2, 4]);
        lab.get("compare-back").click();
        lab.get("run-2").wait_gone();

        lab.menu("what-if");
        lab.get("what-if-ready").wait();
        let other = lab.browser.eval("return document.querySelector('[data-testid=what-if-ready]').options[1].text");
        lab.choose("what-if-ready", 1);
        assert_eq!(other, lab.css("[data-testid='run-2'] h2").text());
        assert_eq!(title, lab.css("[data-testid='run-1'] h2").text());
        lab.get("compare-back").click();
        lab.get("run-2").wait_gone();
    });
    lab.close();
}
