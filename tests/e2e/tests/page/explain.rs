//! "What is going on?": the explanation of the current state, and the code of a step.

use ha_lab_e2e::{DESKTOP, Lab};

use crate::guide::explains;
use crate::languages::in_both;

#[test]
fn the_current_state_is_explained_in_both_languages() {
    let expected = [
        ("en", "A is down, but B and C still believe A is the master.", "A is down."),
        ("zh", "A 已宕机，但 B、C 还把它当作主节点。", "A 已宕机。"),
    ];
    for (language, misbelief, why_not) in expected {
        let lab = Lab::open(&format!("?scenario=crash&at=11s&lang={language}"), DESKTOP);
        lab.get("explain-fold").click();
        lab.wait_until("the explanation names the nodes with a stale view", || {
            lab.get("explain").text().contains(misbelief)
        });
        lab.get("tab-node").click();
        lab.wait_until("the inspector explains why A is not master", || lab.get("why-not").text().contains(why_not));

        lab.visit(&format!("?scenario=crash&at=20s&lang={language}"));
        lab.get("tab-node").click();
        // The lab is ready before it has reached that time.
        lab.wait_until("a standby has taken over", || lab.master_now().is_some_and(|now| now != "0"));
        let new = lab.master();
        lab.get(&format!("node-{new}")).click();
        lab.get("code").click();
        lab.wait_until("the code of the promotion is shown", || lab.get("code").text().contains("Note::BecameMaster"));
        lab.assert_accessible("an explained step");
        lab.shot(&format!("explain-{language}"));

        lab.get("explain-fold").click();
        lab.wait_until("the explanation is collapsed", || {
            lab.get("explain-fold").attribute("aria-expanded").as_deref() == Some("false")
        });
        lab.close();
    }
}

#[test]
fn the_explanation_ends_with_what_happens_next() {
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
fn every_client_group_says_why_it_waits_and_a_step_names_its_condition() {
    let lab = Lab::open("?scenario=crash&at=14s&lang=en", DESKTOP);
    let expected = [["which is down", "suspects", "3 heartbeats missed"], ["已宕机", "怀疑", "丢失 3 次心跳"]];
    lab.wait_until("the start time is reached", || lab.clock() >= 14.0);
    lab.get("explain-fold").click();
    in_both(&lab, expected, |[down, suspects, missed]| {
        lab.browser.eval(&format!(
            "[...document.querySelectorAll('[data-testid=log] > .log button')]
               .findLast(row => row.textContent.includes('{suspects}')).click()"
        ));
        lab.get("tab-node").click();
        lab.wait_until("the condition is named", || lab.get("guard").text().contains(missed));
        explains(&lab, "guard");
        explains(&lab, "explain");
        let groups = lab.machines("[data-role='client']");
        assert_eq!(groups.len(), 2);
        for (group, number) in groups.iter().zip([" 1 ", " 2 "]) {
            lab.get(&format!("node-{group}")).click();
            lab.wait_until("the client group shows what its write is waiting for", || {
                let reason = lab.get("why-waits").text().replace('\u{a0}', " ");
                reason.contains(number) && reason.contains(down)
            });
        }
        lab.get("tab-theory").click();
        explains(&lab, "theory");
        lab.assert_accessible("terms in a prediction");
        lab.get("tab-log").click();
    });
    lab.close();
}
