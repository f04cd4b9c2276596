//! Seeking, stepping, undo and redo.

use ha_lab_e2e::{DESKTOP, Lab};

#[test]
#[ignore = "./dev prove runs it; CI runs acting_before_a_fault_forks_the_run"]
fn the_timeline_seeks_to_before_the_fault_and_acting_there_forks() {
    let lab = Lab::open("?lang=en", DESKTOP);
    let first = lab.master();
    lab.wait_until("the clock has advanced", || lab.clock() > 3.0);
    lab.get(&format!("kill-{first}")).click();
    lab.wait_until("a standby is promoted", || lab.master_now().is_some_and(|now| now != first));
    lab.pause();

    lab.get("ribbon").drag(0.9, 0.02);
    lab.wait_until("the first master is back", || lab.master_now().as_deref() == Some(&*first));
    assert!(lab.clock() < 3.0, "the clock shows the past: {}", lab.clock());

    let other = lab.machines("[data-role='standby']").pop().expect("a standby");
    lab.get(&format!("kill-{other}")).click();
    lab.wait_until("the standby is down", || lab.machines("[data-state='down']") == [other.as_str()]);
    lab.get("play").click();
    let forked = lab.clock();
    lab.wait_until("the new branch runs", || lab.clock() > forked + 5.0);
    assert_eq!(lab.master(), first, "the old kill belongs to another branch now");
    lab.close();
}

#[test]
fn the_play_button_stays_one_element_while_the_speed_changes() {
    let lab = Lab::open("?lang=en", DESKTOP);
    lab.browser.eval("window.play = document.querySelector(\"[data-testid='play']\")");
    lab.get(&format!("kill-{}", lab.master())).click();
    let has_note = "return document.querySelector(\"[data-testid='speed-note']\") && play.dataset.testid";
    let mut button = serde_json::Value::Null;
    lab.wait_until("the run is slowed down", || {
        button = lab.browser.eval(has_note);
        !button.is_null()
    });
    assert_eq!(button, "play");
    lab.close();
}

#[test]
#[ignore = "./dev prove runs it; CI runs undo_takes_the_kill_back_and_redo_repeats_it"]
fn undo_takes_the_kill_back_and_redo_repeats_it() {
    let lab = Lab::open("?lang=en", DESKTOP);
    lab.pause();
    let master = lab.master();
    lab.get(&format!("kill-{master}")).click();
    lab.wait_until("the master is down", || lab.machines("[data-state='down']") == [master.as_str()]);
    lab.get("undo").click();
    lab.wait_until("the kill is undone", || lab.machines("[data-state='down']").is_empty());
    assert_eq!(lab.master(), master);
    lab.get("redo").click();
    lab.wait_until("the master is down again", || lab.machines("[data-state='down']") == [master.as_str()]);
    lab.close();
}

#[test]
#[ignore = "./dev prove runs it; CI runs every_step_reaches_an_event_that_the_page_shows_and_says_what_it_is"]
fn steps_go_forward_and_back_by_one_event() {
    let lab = Lab::open("?lang=en", DESKTOP);
    lab.wait_until("the clock has advanced", || lab.clock() > 1.0);
    lab.pause();
    // Several events can share a millisecond, which is the clock's resolution.
    let step_until = |button: &str, description: &str, has_arrived: &dyn Fn(f64) -> bool| {
        lab.wait_until(description, || {
            lab.get(button).click();
            has_arrived(lab.clock())
        });
        lab.clock()
    };
    let paused = lab.clock();
    let first = step_until("step-forward", "the next event comes", &|now| now > paused);
    let second = step_until("step-forward", "the event after it comes", &|now| now > first);
    step_until("step-back", "the first of the two is back", &|now| now <= first && now < second);
    step_until("step-back", "the time before both is back", &|now| now < first);
    lab.close();
}
