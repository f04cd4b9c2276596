//! The first visit: killing the master shows a whole failover.

use ha_lab_browser::key;
use ha_lab_e2e::{DESKTOP, Lab, PHONE};
use ha_lab_test_support::sampling::sample_every;

#[test]
fn the_first_visit_shows_a_running_pair_with_clients() {
    let lab = Lab::open("?lang=en", DESKTOP);
    lab.get("stage").wait();
    lab.master();
    assert_eq!(lab.machines("[data-role='standby'][data-state='up']").len(), 2);
    assert!(lab.is_playing(), "the lab runs without a click");
    let before = lab.clock();
    lab.wait_until("the clock moves", || lab.clock() > before);
    lab.close();
}

#[test]
fn killing_the_master_shows_the_outage_and_the_failover() {
    let lab = Lab::open("?lang=en", DESKTOP);
    let master = lab.master();
    lab.get(&format!("kill-{master}")).click();

    lab.wait_until("the master is down", || !lab.machines("[data-state='down']").is_empty());
    assert_eq!(lab.machines("[data-state='down']"), [master.as_str()]);
    lab.wait_until("the availability falls", || lab.availability() < 100.0);
    lab.wait_until("a standby is promoted", || lab.master_now().is_some_and(|now| now != master));

    lab.get("incident-card").wait();
    lab.wait_until("the outage has ended", || {
        let phases = ["detect", "promote"].map(|phase| lab.get(&format!("phase-{phase}")).text());
        phases.iter().all(|text| text.chars().any(|letter| letter.is_ascii_digit()))
    });
    let worst = lab.availability();
    lab.wait_until("the availability recovers", || lab.availability() > worst);
    lab.tab("log");
    assert!(lab.get("log").text().lines().count() >= 3, "the log lists the events");
    lab.close();
}

#[test]
fn after_a_kill_the_availability_waits_for_the_probe() {
    let lab = Lab::open("?lang=en", DESKTOP);
    let master = lab.master();
    lab.wait_until("the probe has been answered", || lab.clock() > 2.0);
    assert!(!lab.get("watching").is_shown());
    lab.pause();
    lab.get(&format!("kill-{master}")).click();
    lab.get("watching").wait();
    lab.get("play").click();
    lab.wait_until("the availability falls", || lab.availability() < 100.0);
    lab.close();
}

#[test]
fn a_long_description_can_be_read_whole_on_every_screen() {
    for size in sample_every(2, [DESKTOP, PHONE]) {
        let lab = Lab::open_simple("?lang=en", size);
        lab.get("scenario-open").click();
        let words = |text: String| text.split_whitespace().map(str::to_owned).collect::<Vec<_>>();
        lab.get("scenario-search").type_text("no stale reads");
        let story = words(lab.css("[data-testid='preset-no-stale-reads'] > span:last-child").text());
        lab.get("preset-no-stale-reads").click();
        // The button moves with the caption during the first election, so a click can miss it.
        lab.wait_until("the dialog opens", || {
            let is_open = lab.browser.find("dialog").is_some();
            if !is_open {
                lab.get("story").click();
            }
            is_open
        });
        lab.wait_until("the whole description is shown", || {
            words(lab.get("dialog").text()).ends_with(&story[story.len() - 20..])
        });
        let before = lab.clock();
        lab.browser.eval_async("for (let frame = 0; frame < 20; frame++) await new Promise(requestAnimationFrame)");
        assert!(lab.clock() <= before, "the dialog pauses the lab");
        lab.browser.press(&[key::ESCAPE]);
        lab.wait_until("the dialog is closed", || lab.browser.find("dialog").is_none());
        let focused = lab.browser.eval("return document.activeElement.dataset.testid");
        assert_eq!(focused, "stage", "after a click, the focus returns to the stage");
        lab.wait_until("the clock advances", || lab.clock() > before + 0.1);
        lab.close();
    }
}

#[test]
fn a_split_brain_colours_the_timeline_the_availability_and_the_caption() {
    let lab = Lab::open("?lang=en&scenario=split-brain&at=20s", DESKTOP);
    lab.wait_until("the start time is reached", || lab.clock() >= 20.0);
    let red = "const sample = document.body.appendChild(document.createElement('i'));
        const is = (css, paint, red = '--down') => {
          sample.style.color = `var(${red})`;
          const wanted = getComputedStyle(sample).color;
          return [...document.querySelectorAll(css)].some(one => getComputedStyle(one)[paint].includes(wanted));
        };
        return [is('.ribbon .split:not(.ahead)', 'backgroundColor'), is('.big .number', 'color'),
          document.querySelector('.alarm') === null, /split brain/i.test(document.querySelector('.sentence').textContent)].join()";
    assert_eq!(lab.browser.eval(red), "true,true,true,true");
    lab.get("ribbon").drag(0.2, 0.05);
    lab.wait_until("nothing is red before the split brain", || lab.browser.eval(red) == "false,false,true,false");
    lab.close();
}
