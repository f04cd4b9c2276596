//! The Evaluate and Choose pages.

use ha_lab_e2e::{DESKTOP, Lab, PHONE};
use ha_lab_test_support::sampling::sample_every;

fn write(lab: &Lab, list: &str) {
    lab.get("e-list").wait();
    lab.browser.eval(&format!(
        "const area = document.querySelector(\"[data-testid='e-list']\");
         area.value = {list:?};
         area.dispatchEvent(new Event('input', {{bubbles: true}}));"
    ));
}

#[test]
fn an_evaluation_is_accessible_and_fits_a_phone() {
    for language in sample_every(2, ["en", "zh"]) {
        let lab = Lab::open(&format!("?lang={language}#numbers"), DESKTOP);
        lab.get("part-evaluate").click();
        lab.get("e-try").click();
        lab.get("e-availability").wait();
        lab.assert_accessible(&format!("evaluation, {language}"));
        lab.assert_fits_the_width();
        lab.browser.resize(PHONE.width, PHONE.height);
        lab.assert_fits_the_width();
        lab.close();
    }
}

#[test]
fn an_ambiguous_date_is_queried_and_a_file_opens() {
    let lab = Lab::open("?lang=en#evaluate", DESKTOP);
    // The error budget and the alerts need only the objective.
    assert!(lab.get("e-allowed").wait().text().starts_with("43.2"));
    assert!(lab.get("e-alerts").text().contains("14.4"));
    write(&lab, "start,minutes\n05/03/2024,10\n");
    lab.get("e-refused").wait();
    assert_eq!(lab.get("e-order-0").text(), "2024-03-05");
    lab.get("e-order-0").click();
    lab.get("e-availability").wait();
    // A file in Latin-1, with a title line and semicolons.
    let path = std::env::temp_dir().join(format!("ha-lab-{}-incidents.csv", std::process::id()));
    std::fs::write(&path, b"Ausf\xe4lle\nBegan;Resolved;Cause\n05.03.2024 10:00;05.03.2024 11:00;<b>K\xfchlung</b>\n")
        .expect("a file");
    lab.get("e-file").type_text(&path.to_string_lossy());
    lab.wait_until("the file is evaluated", || lab.get("e-causes").text().contains("<b>Kühlung</b>"));
    write(&lab, "colour\nred\n");
    lab.wait_until("the missing columns are reported", || lab.get("e-refused").text().contains("names the columns"));
    lab.close();
}

#[test]
fn the_columns_in_use_are_shown_and_can_be_changed() {
    let lab = Lab::open("?lang=en#evaluate", DESKTOP);
    write(&lab, "start,end,resolved\n2025-03-04 10:00,2025-03-04 10:10,2025-03-04 10:40\n");
    lab.get("e-choice-1").click();
    assert!(lab.get("e-used").wait().text().contains("“resolved” (column 3)"));
    assert!(lab.get("e-down").text().starts_with("40"));
    lab.browser.eval(
        "const select = document.getElementById('e-column-end');
         select.selectedIndex = 2;
         select.dispatchEvent(new Event('change', {bubbles: true}));",
    );
    lab.wait_until("the other column is used", || lab.get("e-down").text().starts_with("10"));
    lab.assert_accessible("column controls");
    let workbook = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../data/incidents.xlsx");
    lab.get("e-file").type_text(&workbook.canonicalize().expect("the workbook exists").to_string_lossy());
    lab.get("e-choice-0").click();
    lab.wait_until("the sheet is evaluated", || lab.get("e-down").text().starts_with("35"));
    lab.close();
}

#[test]
fn the_adviser_starts_simulating() {
    let lab = Lab::open("?lang=en#choose", DESKTOP);
    lab.css("[data-testid='c-backwards'] .term").wait();
    lab.get("c-play").click();
    lab.wait_until("the simulation has started", || lab.browser.find(".c-result :is(progress, .c-fits)").is_some());
    lab.close();
}

#[test]
#[ignore = "slow; ./dev prove runs it"]
fn designs_are_simulated_before_they_are_proposed() {
    let lab = Lab::open("?lang=zh#choose", DESKTOP);
    lab.css("[data-testid='c-backwards'] .term").wait();
    lab.get("c-play").click();
    // On a busy machine, all designs together would exceed the timeout of one wait.
    let progress = || {
        let share = "const bar = document.querySelector('.c-result progress'); return bar ? bar.value / bar.max : 1";
        lab.browser.eval(share).as_f64().unwrap_or_default()
    };
    lab.wait_until("the simulation has started", || progress() < 1.0);
    for share in [0.25, 0.5, 0.75, 1.0] {
        lab.wait_until("the simulation makes progress", || progress() >= share);
    }
    lab.get("c-fits").wait();
    lab.get("c-near").wait();
    lab.assert_accessible("a choice");
    lab.assert_fits_the_width();
    lab.css("[data-testid='c-fits'] button").click();
    lab.get("stage").wait();
    lab.wait_until("the design is running", || lab.clock() > 0.2);
    lab.close();
}
