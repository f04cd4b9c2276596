//! "What is going on?": the explanation of the current state, and the code of a step.

use ha_lab_e2e::{DESKTOP, Lab};
use ha_lab_test_support::sampling::sample_every;

use crate::guide::explains;
use crate::languages::{in_both, in_sampled_languages};

#[test]
fn the_code_of_a_step_is_shown() {
    for language in sample_every(2, ["zh", "en"]) {
        let lab = Lab::open(&format!("?scenario=crash&at=20s&lang={language}"), DESKTOP);
        lab.get("explain-fold").click();
        lab.get("tab-node").click();
        // The lab is ready before it has reached that time.
        lab.wait_until("a standby has taken over", || lab.master_now().is_some_and(|now| now != "0"));
        let new = lab.master();
        lab.get(&format!("node-{new}")).click();
        lab.get("code").click();
        lab.wait_until("the code of the promotion is shown", || lab.get("code").text().contains("Note::BecameMaster"));
        lab.assert_accessible("an explained step");
        lab.shot(&format!("explain-{language}"));
        lab.close();
    }
}

#[test]
#[ignore = "slow; ./dev prove runs it"]
fn a_complete_explanation_is_not_cut_off() {
    let lab = Lab::open("?lang=en", DESKTOP);
    lab.get("explain-fold").click();
    for (query, ends) in [
        ("worker-crash&at=13s", ["succeed again", "写入恢复"]),
        ("majority-loss&at=25s", ["will not recover", "无法自行恢复"]),
        ("dns-long-ttl&at=19s", ["succeed again", "写入恢复"]),
    ] {
        lab.visit(&format!("?scenario={query}&lang=en"));
        in_both(&lab, ends, |end| {
            lab.wait_until("the explanation is complete", || lab.get("explain").text().contains(end));
            let hidden = lab
                .browser
                .eval("const all = document.querySelector('[data-testid=explain]'); return all.scrollHeight - all.clientHeight");
            // Some fonts reach a little below their line.
            assert!(hidden.as_u64().is_some_and(|pixels| pixels < 6), "{query}: {hidden} pixels are cut off");
        });
    }
    lab.close();
}

#[test]
#[ignore = "slow; ./dev prove runs it"]
fn expanding_the_tab_shows_a_members_state_diagram_and_reasons() {
    let lab = Lab::open("?scenario=leader-crash&at=11s&lang=en", DESKTOP);
    lab.wait_until("the start time is reached", || lab.clock() >= 11.0);
    lab.get("node-1").click();
    lab.get("tab-node").click();
    in_both(&lab, [(), ()], |()| {
        lab.get("tall").click();
        lab.get("responses").wait_gone();
        let below = "const bottom = (css) => document.querySelector(css).getBoundingClientRect().bottom;
            return Math.max(bottom('.tab .machine'), bottom('[data-testid=why-not]')) > bottom('.tab')";
        assert_eq!(lab.browser.eval(below), false);
        lab.assert_in_view(&["availability"]);
        lab.assert_accessible("a raised tab");
        lab.browser.press(&["N"]);
        lab.get("responses").wait();
    });
    lab.close();
}

#[test]
fn terms_are_explained_in_a_condition_the_explanation_and_a_prediction() {
    let lab = Lab::open("?scenario=crash&at=14s&lang=en", DESKTOP);
    lab.wait_until("the start time is reached", || lab.clock() >= 14.0);
    lab.get("explain-fold").click();
    in_sampled_languages(&lab, ["suspects", "怀疑"], |suspects| {
        lab.browser.eval(&format!(
            "[...document.querySelectorAll('[data-testid=log] > .log button')]
               .findLast(row => row.textContent.includes('{suspects}')).click()"
        ));
        lab.get("tab-node").click();
        lab.get("guard").wait();
        explains(&lab, "guard");
        explains(&lab, "explain");
        lab.get("tab-theory").click();
        explains(&lab, "theory");
        lab.assert_accessible("terms in a prediction");
        lab.get("tab-log").click();
    });
    lab.close();
}
