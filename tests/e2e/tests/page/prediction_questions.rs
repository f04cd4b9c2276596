//! Prediction questions: the reader clicks a machine or draws a line, and the run gives the answer.

use ha_lab_browser::{Browser, key};
use ha_lab_e2e::{DESKTOP, Lab, PHONE};
use serde_json::json;

/// Waits for the run's answer, and returns it.
fn wait_for_answer(lab: &Lab) -> String {
    lab.wait_until("the run has the answer", || lab.browser.find("[data-testid='came'] .l-came").is_some());
    lab.get("came").text()
}

/// Drags the mouse through points, given as fractions of the field from its top left.
fn draw(browser: &Browser, points: &[(f64, f64)]) {
    let field = browser.eval(
        "const r = document.querySelector(\"[data-testid='curve-field']\").getBoundingClientRect();
         return [r.left, r.top, r.width, r.height]",
    );
    let side = |index: usize| field[index].as_f64().expect("a length");
    let move_to = |&(x, y): &(f64, f64)| {
        let [x, y] = [side(0) + x * side(2), side(1) + y * side(3)].map(|pixel| pixel as i64);
        json!({"type": "pointerMove", "duration": 30, "origin": "viewport", "x": x, "y": y})
    };
    let mut actions = vec![move_to(&points[0]), json!({"type": "pointerDown", "button": 0})];
    actions.extend(points[1..].iter().map(move_to));
    actions.push(json!({"type": "pointerUp", "button": 0}));
    let pointer = json!({"type": "pointer", "id": "mouse", "actions": actions});
    browser.command("POST", "/actions", &json!({ "actions": [pointer] })).expect("a mouse");
}

#[test]
fn the_next_leader_is_picked_on_the_stage_and_the_run_answers() {
    let lab = Lab::open("?lang=en&details=1&lesson=3-clusters&step=1", DESKTOP);
    lab.get("pick-2").wait();
    lab.assert_accessible("machines to choose from");
    lab.get("pick-2").click();
    lab.wait_until("the answer is recorded and the run continues", || lab.is_playing() && lab.get("chosen").is_shown());
    lab.get("lesson-next").click();
    let answer = wait_for_answer(&lab);
    let leaders = lab.machines("[data-role='leader'][data-state='up']");
    let [leader] = &leaders[..] else { panic!("expected one leader: {leaders:?}") };
    let name = char::from(b'A' + leader.parse::<u8>().expect("a number"));
    assert!(answer.contains(&format!("You picked C. In this run it was {name}.")), "{answer}");
    assert!(answer.contains("timeouts are random"), "{answer}");
    assert!((lab.clock() - 17.0).abs() < 0.001);
    lab.assert_accessible("an answer of the run");
    lab.browser.eval("window.isOld = true; location.reload()");
    lab.wait_until("a reload", || {
        lab.browser.eval("return !window.isOld && document.readyState === 'complete'") == true
    });
    assert_eq!(wait_for_answer(&lab), answer, "a reload does not ask again");
    assert!((lab.clock() - 17.0).abs() < 0.001);
    assert!(lab.get("marked").text().contains(&format!("{name} is leader")), "the promotion stays in the picture");
    lab.get("lesson-next").click();
    lab.wait_until("the next section", || lab.get("lesson-step").attribute("data-step").as_deref() == Some("2"));
    assert!((lab.clock() - 20.0).abs() < 0.001, "the run has played on to it");
    lab.close();
}

#[test]
fn a_choice_takes_the_place_of_a_cards_buttons() {
    let lab = Lab::open("?lang=en", DESKTOP);
    let question = r#"{"ask": {"en": "Who?"}, "forecast": "master", "until": "20s"}"#;
    let step = format!(r#"{{"moment": {{"scenario": "crash", "at": "3s"}}, "question": {question}}}"#);
    crate::files::open(&lab, "pick.json", &format!(r#"{{"lesson": 8, "steps": [{step}]}}"#));
    lab.get("pick-0").wait();
    let is_kill_shown =
        "return document.querySelector('[data-testid=kill-0]').checkVisibility({ visibilityProperty: true })";
    assert_eq!(lab.browser.eval(is_kill_shown), false);
    lab.get("pick-0").click();
    lab.wait_until("Kill is back", || lab.browser.eval(is_kill_shown) == true);
    lab.close();
}

#[test]
fn the_keyboard_picks_a_machine_and_the_answer_can_be_changed() {
    let lab = Lab::open("?lang=en&details=1&lesson=2-master-and-standbys&step=5", DESKTOP);
    lab.css("[data-testid='lesson-page'][data-ready='true']").wait();
    lab.browser.eval("document.querySelector(\"[data-testid='pick-0']\").focus()");
    lab.browser.press(&[key::RIGHT, key::ENTER]);
    lab.wait_until("the answer is recorded", || lab.get("chosen").is_shown());
    lab.browser.press(&[key::PAGE_DOWN]);
    assert!(wait_for_answer(&lab).contains("You picked B. In this run there was no master."));
    lab.get("answer-again").click();
    lab.get("pick-1").wait();
    // The buttons return before the run has been simulated again.
    lab.wait_until("the run is back at the question", || (lab.clock() - 11.5).abs() < 0.001);
    lab.get("choice-D").click();
    lab.get("lesson-next").click();
    assert!(wait_for_answer(&lab).contains("Correct: there was no master."));
    lab.close();
}

#[test]
fn a_line_is_drawn_and_the_run_draws_its_own_over_it() {
    let lab = Lab::open("?lang=en&details=1&lesson=1-availability", DESKTOP);
    lab.get("curve-field").wait();
    draw(&lab.browser, &[(0.02, 0.0), (0.15, 0.0), (0.17, 1.0), (0.31, 1.0), (0.33, 0.0), (0.6, 0.0)]);
    lab.wait_until("an outage is drawn", || !input(&lab, "outage-for").is_empty());
    assert_eq!((&*input(&lab, "outage-after"), &*input(&lab, "outage-for")), ("5", "5"));
    lab.assert_accessible("a line that is drawn");
    lab.get("lesson-next").click();
    lab.wait_until("the run draws", || lab.is_playing() && lab.get("real-curve").is_shown());
    lab.get("lesson-next").click();
    let answer = wait_for_answer(&lab);
    assert!(answer.contains("You expected an outage of 5 s. It lasted 1"), "{answer}");
    assert!(answer.contains("earlier than you drew"), "{answer}");
    lab.get("lang").click();
    lab.wait_until("the same in the other language", || {
        lab.get("came").text().contains("你预计会中断 5 秒，实际中断了")
    });
    lab.close();
}

#[test]
fn keys_and_numbers_draw_as_well() {
    let lab = Lab::open("?lang=en&lesson=2-master-and-standbys&step=12", PHONE);
    lab.get("curve-field").wait();
    lab.assert_fits_the_width();
    lab.browser.eval("document.querySelector(\"[data-testid='curve-field']\").focus()");
    let mut keys = vec![key::RIGHT; 4];
    keys.extend([key::UP; 10]);
    lab.browser.press(&keys);
    lab.wait_until("the drawn outage lasts 4 s", || input(&lab, "outage-for") == "4");
    lab.browser.eval("document.querySelector(\"[data-testid='outage-for']\").select()");
    lab.get("outage-for").type_text("9");
    lab.wait_until("the drawn outage lasts 9 s", || {
        lab.get("curve-field").attribute("aria-valuenow").as_deref() == Some("0") && input(&lab, "outage-for") == "9"
    });
    lab.get("lesson-next").click();
    lab.get("lesson-next").click();
    assert!(wait_for_answer(&lab).contains("You expected recovery after 9 s. It took 18"));
    lab.assert_fits_the_width();
    lab.close();
}

fn input(lab: &Lab, id: &str) -> String {
    let value = lab.browser.eval(&format!("return document.querySelector(\"[data-testid='{id}']\").value"));
    value.as_str().unwrap_or_default().to_owned()
}
