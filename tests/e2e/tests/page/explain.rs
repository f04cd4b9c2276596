//! "What is going on?": the explanation of the current state, and the code of a step.

use ha_lab_e2e::{DESKTOP, Lab};

use crate::guide::explains;
use crate::languages::in_both;

#[test]
fn a_moment_is_explained_in_both_languages() {
    let said = [
        ("en", "A is down, but B and C still believe A is the master.", "A is down."),
        ("zh", "A 已宕机，但 B、C 还把它当作主节点。", "A 已宕机。"),
    ];
    for (language, wrong, why_not) in said {
        let lab = Lab::open(&format!("?scenario=crash&at=11s&lang={language}"), DESKTOP);
        lab.wait_until("it says who is wrong", || lab.get("explain").text().contains(wrong));
        lab.get("tab-node").click();
        lab.wait_until("it says why A is not master", || lab.get("why-not").text().contains(why_not));

        lab.visit(&format!("?scenario=crash&at=20s&lang={language}"));
        lab.get("tab-node").click();
        // The lab is ready before it has reached that time.
        lab.wait_until("a standby has taken over", || lab.master_now().is_some_and(|now| now != "0"));
        let new = lab.master();
        lab.get(&format!("node-{new}")).click();
        lab.get("code").click();
        lab.wait_until("it shows the code that made it master", || {
            lab.get("code").text().contains("Note::BecameMaster")
        });
        lab.assert_accessible("an explained step");
        lab.shot(&format!("explain-{language}"));

        lab.get("explain-fold").click();
        lab.wait_until("it is folded", || {
            lab.get("explain-fold").attribute("aria-expanded").as_deref() == Some("false")
        });
        lab.close();
    }
}

#[test]
fn the_explanation_is_whole_on_a_crowded_stage() {
    let lab = Lab::start(DESKTOP);
    // The second scenario also shows an alarm, and the third a DNS server.
    for (moment, ends) in [
        ("worker-crash&at=13s", ["answered again", "恢复响应"]),
        ("majority-loss&at=25s", ["refuses", "认定"]),
        ("dns-long-ttl&at=19s", ["answered again", "恢复响应"]),
    ] {
        lab.visit(&format!("?scenario={moment}&lang=en"));
        in_both(&lab, ends, |end| {
            lab.wait_until("it is told to its end", || lab.get("explain").text().contains(end));
            let hidden = lab
                .browser
                .eval("const all = document.querySelector('.moment ul'); return all.scrollHeight - all.clientHeight");
            // Some fonts reach a little below their line.
            assert!(hidden.as_u64().is_some_and(|pixels| pixels < 6), "{moment}: {hidden} pixels are cut off");
        });
    }
    lab.close();
}

#[test]
fn expanding_the_tab_shows_a_members_state_diagram_and_reasons() {
    let lab = Lab::open("?scenario=leader-crash&at=11s&lang=en", DESKTOP);
    lab.wait_until("it is there", || lab.clock() >= 11.0);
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
    let said = [["which is down", "suspects", "3 heartbeats missed"], ["已宕机", "怀疑", "错过 3 次心跳"]];
    lab.wait_until("it is there", || lab.clock() >= 14.0);
    in_both(&lab, said, |[down, suspects, missed]| {
        lab.browser.eval(&format!(
            "[...document.querySelectorAll('[data-testid=log] > .log button')]
               .findLast(row => row.textContent.includes('{suspects}')).click()"
        ));
        lab.get("tab-node").click();
        lab.wait_until("the condition is named", || lab.get("guard").text().contains(missed));
        explains(&lab, "guard");
        explains(&lab, "explain");
        let sites = lab.machines("[data-role='client']");
        assert_eq!(sites.len(), 2);
        for (site, number) in sites.iter().zip([" 1 ", " 2 "]) {
            lab.get(&format!("node-{site}")).click();
            lab.wait_until("the site says what its own write waits for", || {
                let said = lab.get("why-waits").text().replace('\u{a0}', " ");
                said.contains(number) && said.contains(down)
            });
        }
        lab.get("tab-theory").click();
        explains(&lab, "theory");
        lab.assert_accessible("terms in a prediction");
        lab.get("tab-log").click();
    });
    lab.close();
}
