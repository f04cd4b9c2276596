//! The stage of the paper's Raft.

use ha_lab_e2e::Lab;

use crate::lesson_layout::{LAPTOP, PHONE};

#[test]
fn figure_7_fits_a_laptop_and_a_phone_and_its_steps_are_accessible() {
    for size in [LAPTOP, PHONE] {
        let lab = Lab::start_simple(size);
        lab.visit("?lang=en&scenario=raft-figure-7");
        // On a phone, the last server starts below the messages, which stay at the lower edge.
        lab.get("timer-f").wait();
        lab.browser.eval("document.querySelector('[data-testid=timer-f]').scrollIntoView({ block: 'center' })");
        for id in ["timer-f", "deliver-1", "select-0"] {
            lab.get(id).click();
        }
        lab.wait_until("a refuses", || lab.get("caption").text().contains("its last term, 6, is newer than 3"));
        if size.width == LAPTOP.width {
            lab.assert_in_view(&["caption", "server-L", "server-f", "undo", "deliver-all"]);
        }
        lab.assert_fits_the_width();
        lab.assert_accessible("the paper's Raft");
        lab.close();
    }
}

#[test]
fn a_task_of_the_chapter_is_done_by_hand() {
    let lab = Lab::start_simple(LAPTOP);
    lab.visit("?lang=zh&lesson=raft-log&step=6");
    for id in ["restart-S4", "timer-S2", "deliver-all"] {
        lab.get(id).click();
    }
    lab.wait_until("the goal is met", || lab.get("task-goal").attribute("data-met").as_deref() == Some("true"));
    lab.assert_accessible("a task by hand");
    lab.close();
}

#[test]
fn the_form_for_seven_logs_shows_its_button() {
    for size in [LAPTOP, PHONE] {
        let lab = Lab::start_simple(size);
        lab.visit("?lang=en&scenario=raft-figure-7");
        lab.get("edit-logs").wait();
        lab.browser.eval("document.querySelector('[data-testid=edit-logs]').scrollIntoView({ block: 'center' })");
        lab.get("edit-logs").click();
        lab.get("logs-form").wait();
        lab.assert_in_view(&["log-L", "apply-logs"]);
        lab.close();
    }
}

#[test]
fn a_task_on_a_phone_shows_several_messages_and_the_servers() {
    let lab = Lab::start_simple(PHONE);
    lab.visit("?lang=zh&lesson=raft-log&step=12");
    for id in ["timer-S1", "timer-S2"] {
        lab.get(id).wait().click();
    }
    lab.get("message-3").wait();
    let covered = "return ['deliver-0', 'deliver-1', 'deliver-2', 'timer-S3'].filter(id => {
        const button = document.querySelector(`[data-testid=${id}]`), { x, y, width, height } = button.getBoundingClientRect();
        return document.elementFromPoint(x + width / 2, y + height / 2) !== button;
    }).join()";
    assert_eq!(lab.browser.eval(covered), "");
    lab.close();
}
