//! Simulating years in Web Workers: identical results to the command line, stopping, and links to and from the lab.

use std::process::Command;
use std::{env, fs};

use ha_lab_e2e::{DESKTOP, Lab, PHONE};
use ha_lab_test_support::sampling::sample_every;

/// Types into a field.
fn set(lab: &Lab, id: &str, value: &str) {
    lab.get(id).wait();
    lab.browser.eval(&format!(
        "const field = document.querySelector(\"[data-testid='{id}']\");
         field.value = '{value}';
         field.dispatchEvent(new Event('input', {{bubbles: true}}));"
    ));
}

fn click(lab: &Lab, id: &str) {
    lab.get(id).wait();
    lab.browser.eval(&format!("document.querySelector(\"[data-testid='{id}']\").click()"));
}

/// Returns the study's results, from its JSON download.
fn results(lab: &Lab) -> String {
    let file = lab.browser.eval(
        "return decodeURIComponent(document.querySelector(\"[data-testid='y-json']\").href.split(',').slice(1).join(','))",
    );
    file.as_str().expect("a file").to_owned()
}

/// Returns the command line's results for the same system model, years and seed.
fn on_the_command_line(results: &str) -> String {
    let json: serde_json::Value = serde_json::from_str(results).expect("the results are JSON");
    let model = env::temp_dir().join(format!("ha-lab-plant-{}.json", std::process::id()));
    fs::write(&model, json["plant"].to_string()).expect("a file can be written");
    let halab = env::var("HALAB").expect("HALAB is the path of halab: run ./dev e2e");
    let run = Command::new(halab)
        .arg("years")
        .arg(&model)
        .args(["--years", &json["years"].to_string(), "--seed", &json["seed"].to_string(), "--json"])
        .output()
        .expect("halab runs");
    assert!(run.status.success(), "{}", String::from_utf8_lossy(&run.stderr));
    String::from_utf8(run.stdout).expect("text")
}

#[test]
fn years_in_workers_give_the_bytes_of_the_command_line() {
    let lab = Lab::open("?lang=en#numbers", DESKTOP);
    for cores in [8, 1] {
        lab.browser.eval(&format!(
            "Object.defineProperty(navigator, 'hardwareConcurrency', {{configurable: true, value: {cores}}})"
        ));
        lab.choose("y-amount", 2);
        set(&lab, "y-seed", "7");
        click(&lab, "y-run");
        lab.get("y-stop").wait();
        lab.get("y-done").wait();
        assert_eq!(lab.get("y-done").text(), "100,000 years simulated.");
        let downloaded = results(&lab);
        assert_eq!(downloaded, on_the_command_line(&downloaded), "{cores} workers");
    }
    assert!(lab.get("y-verdict").text().contains("in the interval"), "99.987 % is known exactly");
    lab.close();
}

#[test]
fn the_workers_program_is_fetched_when_it_is_first_used() {
    let lab = Lab::open("?lang=en#numbers", DESKTOP);
    let fetched = "return performance.getEntriesByType('resource').filter(e => e.name.includes('worker')).length";
    lab.get("y-run").wait();
    assert_eq!(lab.browser.eval(fetched), 0);
    lab.choose("y-amount", 0);
    click(&lab, "y-run");
    lab.get("y-done").wait();
    assert_eq!(lab.get("y-availability").text().chars().next(), Some('9'));
    lab.close();
}

#[test]
fn a_stopped_study_keeps_its_results() {
    let lab = Lab::open("?lang=en#numbers", DESKTOP);
    lab.choose("y-amount", 3);
    click(&lab, "y-run");
    lab.wait_until("the first results are shown", || lab.browser.find("[data-testid='y-availability']").is_some());
    click(&lab, "y-stop");
    lab.get("y-done").wait();
    let status = lab.get("y-done").text();
    assert!(status.starts_with("Stopped after ") && status.ends_with(" of 1,000,000 years."), "{status}");
    std::thread::sleep(std::time::Duration::from_millis(800));
    assert_eq!(lab.get("y-done").text(), status, "the workers have stopped");
    lab.get("y-json").wait();
    lab.close();
}

#[test]
fn a_missing_worker_is_reported() {
    let lab = Lab::open("?lang=en#numbers", DESKTOP);
    lab.browser.eval("document.querySelector(\"meta[name='ha-lab-worker']\").content = 'nowhere.js'");
    click(&lab, "y-run");
    lab.wait_until("the message is shown", || lab.get("y-trouble").text().contains("in the background"));
}

#[test]
fn from_the_lab_to_years_and_the_worst_outage_opens_in_the_lab() {
    let lab = Lab::open("?lang=en", DESKTOP);
    lab.wait_until("the clock advances", || lab.clock() > 3.0);
    lab.pause();
    let before = lab.clock();
    let title = lab.css("h1").text();
    click(&lab, "y-open");
    click(&lab, "y-run");
    lab.wait_until("the crashes are measured and the years are over", || {
        lab.browser.find("[data-testid='y-worst-open']").is_some()
    });
    assert!(lab.get("y-cost").text().contains("in 200 runs"), "{}", lab.get("y-cost").text());
    lab.assert_accessible("from the lab to years");
    click(&lab, "y-worst-open");
    lab.wait_until("the worst outage is open", || lab.css("h1").text().contains("worst outage in 1,000 years"));
    assert!(!lab.is_playing(), "the lab is paused just before the outage");
    click(&lab, "play");
    lab.wait_until("a machine is down", || !lab.machines("[data-state='down']").is_empty());
    click(&lab, "y-back");
    lab.wait_until("the previous session is restored", || lab.css("h1").text() == title && lab.clock() >= before);
    assert!(lab.clock() < before + 0.2, "the session resumes at the same time: {before}, {}", lab.clock());
    lab.close();
}

#[test]
fn years_are_accessible_and_fit_a_phone() {
    for (theme, language) in sample_every(2, [("dark", "en"), ("light", "zh")]) {
        let lab = Lab::open(&format!("?lang={language}&theme={theme}#numbers"), PHONE);
        lab.choose("y-amount", 2);
        click(&lab, "y-run");
        lab.get("y-done").wait();
        lab.assert_fits_the_width();
        lab.assert_accessible(&format!("years on a phone, {theme}, {language}"));
        lab.close();
    }
}
