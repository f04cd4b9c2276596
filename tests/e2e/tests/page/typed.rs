//! Typed text and opened files: input is not lost, guessed or misread.

use std::fs;

use ha_lab_e2e::{DESKTOP, Lab};

/// Sets a field's text and fires its `input` event.
fn put(lab: &Lab, css: &str, text: &str) {
    lab.css(css).wait();
    lab.browser.eval(&format!(
        "const field = document.querySelector({css:?});
         field.value = {text:?};
         field.dispatchEvent(new Event('input', {{bubbles: true}}));"
    ));
}

fn value(lab: &Lab, css: &str) -> String {
    let value = lab.browser.eval(&format!("return document.querySelector({css:?}).value"));
    value.as_str().unwrap_or_default().to_owned()
}

/// The lab keeps running beside the text, and renders the page repeatedly.
#[test]
fn a_typed_scenario_survives_rendering_and_is_applied() {
    let lab = Lab::open("?lang=en", DESKTOP);
    lab.menu("text-open");
    for text in ["database: {nodes:", "database:\n\n  nodes:   5"] {
        put(&lab, "#scenario-text", text);
        let before = lab.clock();
        lab.wait_until("the clock has advanced", || lab.clock() > before + 1.0);
        assert_eq!(value(&lab, "#scenario-text"), text);
    }
    lab.wait_until("there are four standbys", || lab.machines("[data-role='standby']").len() == 4);
    lab.close();
}

#[test]
fn numbers_are_parsed_in_common_formats() {
    let lab = Lab::open("?lang=zh#numbers", DESKTOP);
    let (mttr, objective) = ("[data-testid='n-mttr']", "[data-testid='n-objective']");
    lab.get("n-availability").wait();
    put(&lab, mttr, "30 分钟");
    lab.wait_until("the value is read as half an hour", || lab.get("n-mttr-understood").text().contains("0.5"));
    assert_eq!(value(&lab, mttr), "30 分钟", "the field keeps the typed text");
    for text in ["99,9", "99.9%", "0.999", "９９．９"] {
        put(&lab, objective, text);
        lab.wait_until(text, || lab.get("n-allowed").text() == "43.2 分钟");
        put(&lab, objective, "99");
        lab.wait_until("another objective", || lab.get("n-allowed").text() != "43.2 分钟");
    }
    put(&lab, "[data-testid='n-mttf']", "1,500");
    lab.wait_until("both readings are offered", || {
        let error = lab.get("n-mttf-wrong").text();
        error.contains("1500") && error.contains("1.5")
    });
    lab.close();
}

fn open(lab: &Lab, name: &str, content: &[u8]) {
    let path = std::env::temp_dir().join(format!("ha-lab-{}-{name}", std::process::id()));
    fs::write(&path, content).expect("the file can be written");
    lab.get("scenario-open").click();
    lab.get("file-input").type_text(&path.to_string_lossy());
}

#[test]
fn a_file_opens_in_the_encoding_in_which_it_was_saved() {
    let lab = Lab::open("?lang=zh", DESKTOP);
    let scenario = |title: &str| format!("{{\"version\": 1, \"title\": {{\"zh\": \"{title}\", \"en\": \"\"}}}}");
    let is_open = |title: &str| lab.wait_until(title, || lab.css("body").text().contains(title));
    let utf_16: Vec<u8> = scenario("双字节").encode_utf16().flat_map(u16::to_le_bytes).collect();
    open(&lab, "utf-16.json", &utf_16);
    is_open("双字节");
    // 测试 in GBK.
    let (before, after) = (b"{\"version\": 1, \"title\": {\"en\": \"\", \"zh\": \"", b"\"}}");
    open(&lab, "gbk.json", &[&before[..], b"\xb2\xe2\xca\xd4", after].concat());
    is_open("已按 GBK 读取");
    is_open("测试");
    lab.close();
}

#[test]
fn an_unreadable_file_is_reported_with_the_reason() {
    let lab = Lab::open("?lang=zh", DESKTOP);
    for (name, content, expected) in [
        ("picture.json", &b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR"[..], "图片"),
        ("empty.json", b"", "空的"),
        ("comma.json", b"{\"version\":1,}", "第 1 行第 13 列"),
    ] {
        open(&lab, name, content);
        lab.wait_until(expected, || lab.get("error-box").text().contains(expected));
        lab.get("close").click();
        lab.get("error-box").wait_gone();
    }
    lab.close();
}
