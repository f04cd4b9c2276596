//! A teacher's own lesson: written on the page and opened from its link, or fetched from the same host.

use ha_lab_e2e::lab::page_folder;
use ha_lab_e2e::{DESKTOP, Lab, PHONE};
use ha_lab_serve::{Body, Server, folder};

#[test]
fn a_lesson_written_on_the_page_opens_from_its_link_in_a_fresh_browser() {
    let teacher = Lab::open_simple("?lang=en&scenario=crash&at=5s", DESKTOP);
    teacher.browser.press(&["a"]);
    teacher.wait_until("the cursor is in the text", || {
        teacher.browser.eval("return document.activeElement.id") == "maker-text-0-en"
    });
    teacher.assert_in_view(&["stage", "play", "maker-text-0-en", "lesson-add"]);
    teacher.get("maker-lesson-options").click();
    teacher.choose("maker-language", 2);
    teacher.get("maker-step-options").click();
    teacher.assert_accessible("the lesson editor");
    teacher.get("maker-text-0-zh").type_text("主节点即将宕机。");
    teacher.get("maker-notes-0-zh").type_text("先让学生投票");
    teacher.get("lesson-add").click();
    teacher.get("maker-asks-1").click();
    for (field, text) in
        [("ask-1", "谁来接管？"), ("choice-1-0", "备节点"), ("choice-1-1", "代理"), ("why-1-0", "它有数据")]
    {
        teacher.get(&format!("maker-{field}-zh")).type_text(text);
    }
    teacher.get("maker-right-1-0").click();
    teacher.get("maker-send").click();
    teacher.get("send-no-answers").click();
    teacher.assert_accessible("sending a lesson");
    let link = teacher.browser.eval("return document.querySelector('[data-testid=lesson-link]').value");
    assert!(link.to_string().contains("/?lang=zh#lesson="), "a Chinese lesson gets Chinese buttons: {link}");
    let link = link.as_str().and_then(|link| link.find('#').map(|at| link[at..].to_owned())).expect("a link");
    teacher.close();

    let student = Lab::open_simple(&format!("?lang=en{link}"), PHONE);
    student.wait_until("the only language is shown", || student.get("lesson-text").text() == "主节点即将宕机。");
    student.get("lesson-next").click();
    student.get("choice-A").click();
    student.get("answer-withheld").wait();
    assert!(student.browser.url().ends_with(&link), "the link stays in the address bar");
    student.visit(&format!("?lang=zh{link}"));
    student.get("answer-withheld").wait();
    student.visit(&format!("?lang=en{}", &link[..link.len() - 9]));
    assert!(student.get("lesson-error").text().contains("The link is incomplete"));
    student.close();
}

#[test]
fn workers_find_a_solution_to_a_new_challenge() {
    let teacher = Lab::open_simple("?lang=en&scenario=crash&at=5s", DESKTOP);
    teacher.browser.press(&["a"]);
    teacher.get("maker-challenge-0").click();
    teacher.css("[data-testid=maker-add-setting] [value$='missed.heartbeats']").click();
    assert!(teacher.get("challenge-solvable").text().contains("Missed heartbeats: 3 → "));
    teacher.get("lesson-add-text").click();
    teacher.get("maker-text-1-en").type_text("- Detect\n- Elect");
    teacher.get("maker-try").click();
    assert_eq!(teacher.css(".text-only li + li").text(), "Elect");
    teacher.assert_accessible("a text-only step");
    teacher.close();
}

#[test]
#[ignore = "slow; ./dev prove runs it"]
fn a_file_on_the_same_host_opens_and_other_addresses_name_their_cause() {
    let page = folder(page_folder());
    let server = Server::start(0, move |request| {
        let text = match request.path {
            "week/1.json" => {
                r#"{"lesson": 1, "steps": [{"moment": {"scenario": "crash"}, "text": {"en": "Week one"}}]}"#
            }
            "login.json" => "<!doctype html><title>Log in</title>",
            _ => return page(request),
        };
        Some(Body { bytes: text.as_bytes().to_vec().into(), is_gzip: false })
    })
    .expect("a port");
    let lab = Lab::start_simple(DESKTOP);
    for query in ["lesson=week/1.json", "lesson=week/1.json&embed&controls=all"] {
        lab.browser.goto(&format!("{}?lang=en&{query}", server.url()));
        assert_eq!(lab.get("lesson-text").text(), "Week one");
    }
    lab.browser.goto(&format!("{}?lang=en&embed&lesson=who-may-write", server.url()));
    lab.wait_until("a frame keeps the run of a built-in lesson", || {
        lab.browser.find("[data-testid=lesson-page][data-ready=true]").is_some()
    });
    assert!(lab.get("stage").text().contains("Virtual IP"));
    for (address, cause) in
        [("login.json", "a web page"), ("data:,1", "a file on this host"), ("week%5C1.json", "backslash")]
    {
        lab.browser.goto(&format!("{}?lang=en&lesson={address}", server.url()));
        assert!(lab.get("lesson-error").text().contains(cause), "{address}");
    }
    lab.close();
}
