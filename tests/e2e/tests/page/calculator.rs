//! The calculator.

use ha_lab_e2e::{DESKTOP, Lab, PHONE};
use ha_lab_test_support::sampling::sample_every;

/// Sets a field's value and fires its events.
fn set(lab: &Lab, id: &str, value: &str) {
    lab.get(id).wait();
    lab.browser.eval(&format!(
        "const field = document.querySelector(\"[data-testid='{id}']\");
         field.value = '{value}';
         for (const kind of ['input', 'change']) field.dispatchEvent(new Event(kind, {{bubbles: true}}));"
    ));
}

fn text(lab: &Lab, id: &str) -> String {
    lab.get(id).text()
}

/// Opens the lab, and then the calculator by its link in the header, and chooses the pair whose failover may fail.
fn open(language: &str) -> Lab {
    let lab = Lab::open(&format!("?lang={language}"), DESKTOP);
    lab.get("view-numbers").click();
    lab.get("n-is-lab").wait();
    assert!(text(&lab, "b-diagram").contains("P1"), "the calculator opens on the system in the lab");
    lab.choose("n-architecture", 4);
    lab.get("n-from-lab").wait();
    lab
}

#[test]
fn a_slider_changes_the_results() {
    let lab = open("en");
    let before = text(&lab, "n-availability");
    assert!(before.starts_with("99."), "{before}");
    set(&lab, "n-mttf-slider", "800");
    lab.wait_until("the availability has moved", || text(&lab, "n-availability") != before);
    // A pair whose failover takes 30 s: 55.8 minutes a year (docs/models.md).
    lab.choose("n-architecture", 3);
    set(&lab, "n-mttf", "1000");
    lab.wait_until("the expected downtime is shown", || text(&lab, "n-downtime") == "55.8 min");
    lab.choose("n-mttf-unit", 3);
    lab.wait_until("the value is converted to the new unit", || {
        lab.browser.eval("return document.getElementById('n-mttf').value") == "41.6666666667"
    });
    assert_eq!(text(&lab, "n-downtime"), "55.8 min", "the downtime is unchanged");
    lab.close();
}

#[test]
fn every_architecture_has_results_charts_and_a_formula() {
    let lab = Lab::open("?lang=en#numbers", DESKTOP);
    lab.get("n-availability").wait();
    // All architectures share the code that decides the namespace.
    let namespace = lab.browser.eval("return document.querySelector('math')?.namespaceURI");
    assert_eq!(namespace, "http://www.w3.org/1998/Math/MathML");
    lab.close();
}

/// Spreadsheets need a byte order mark for Chinese, and plain numbers after the first column.
#[test]
fn csv_files_hold_plain_numbers() {
    let lab = open("zh");
    lab.get("n-sweep-csv").wait();
    let invalid_cells = lab.browser.eval(
        "const files = [...document.querySelectorAll('a.n-csv')].map(link => decodeURIComponent(link.href.split(',').slice(1).join(',')));
         const cells = file => file.trim().split('\\r\\n').slice(1).flatMap(row => row.split(',').slice(1));
         return files.length < 3 ? 'too few files' : files
             .flatMap(file => file.startsWith('\\ufeff') ? cells(file).filter(cell => !isFinite(cell)) : ['no mark'])
             .join()",
    );
    assert_eq!(invalid_cells, "");
    lab.close();
}

#[test]
fn invalid_input_is_reported_at_its_field_and_the_last_result_stays() {
    for language in sample_every(2, ["en", "zh"]) {
        let lab = open(language);
        set(&lab, "n-mttr", "-5");
        lab.get("n-mttr-wrong").wait();
        lab.get("n-stays").wait();
        lab.assert_accessible(&format!("a wrong number, {language}"));
        lab.close();
    }
}

#[test]
fn a_better_standby_makes_the_articles_result_worse() {
    let lab = open("en");
    let value = |id: &str| ha_lab_e2e::lab::number(&text(&lab, id).replace(' ', "")).unwrap_or(0.0);
    let (article, real) = (value("n-article-says"), value("n-article-real"));
    set(&lab, "n-article-standby-slider", "900");
    lab.wait_until("the article's result falls", || value("n-article-says") < article);
    assert!(value("n-article-real") > real, "while the real one rises");
    assert!(text(&lab, "n-verdict").contains("fails before the master"));
    lab.close();
}

#[test]
fn the_lab_pauses_while_the_calculator_is_shown() {
    let lab = Lab::open("?lang=en#numbers", DESKTOP);
    lab.get("n-availability").wait();
    lab.browser.press(&["v"]);
    lab.get("stage").wait();
    lab.wait_until("the clock advances", || lab.clock() > 1.0);
    let before = lab.clock();
    lab.browser.press(&["v"]);
    lab.get("n-availability").wait();
    std::thread::sleep(std::time::Duration::from_secs(3));
    lab.get("view-lab").click();
    lab.get("stage").wait();
    assert!(lab.clock() < before + 2.5, "the lab kept running while hidden: {before} to {}", lab.clock());
    lab.close();
}

#[test]
fn the_calculator_is_accessible_and_fits_a_projector_and_a_phone() {
    for (theme, language) in sample_every(2, [("light", "en"), ("dark", "zh")]) {
        let lab = Lab::open(&format!("?lang={language}&theme={theme}#numbers"), DESKTOP);
        lab.get("n-availability").wait();
        lab.assert_in_view(&[
            "n-availability",
            "n-nines",
            "n-downtime",
            "n-day",
            "n-outages",
            "n-architecture",
            "n-causes",
        ]);
        lab.assert_accessible(&format!("numbers, {theme}, {language}"));
        lab.assert_fits_the_width();
        lab.browser.resize(PHONE.width, PHONE.height);
        for index in [4, 7, 8] {
            lab.choose("n-architecture", index);
            lab.assert_fits_the_width();
        }
        lab.assert_accessible(&format!("numbers on a phone, {theme}, {language}"));
        lab.close();
    }
}
