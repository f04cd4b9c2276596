//! Sharing a snapshot as a link, QR code, embed code, figure, GIF, printout or file, and naming machines.

use ha_lab_e2e::{DESKTOP, Lab};
use serde_json::json;

/// Captures downloads: the name and address of each link that a script clicks.
const SAVED: &str =
    "window.saved = []; HTMLAnchorElement.prototype.click = function () { saved.push([this.download, this.href]) }";

#[test]
fn a_snapshot_is_shared_as_a_qr_code_a_figure_and_a_printout() {
    let lab = Lab::open("?scenario=crash&at=12s&lang=en", DESKTOP);
    lab.get("moment-open").click();
    lab.get("code").wait();
    lab.assert_accessible("the share dialog");
    let loaded = "const image = document.querySelector(\"[data-testid='figure']\");
        return image.naturalWidth === 960 || image.naturalHeight === 600";
    for kind in ["anatomy", "diagram", "numbers", "spacetime", "stage"] {
        lab.get(&format!("figure-{kind}")).click();
        let name = || lab.get("save-svg").attribute("download").unwrap_or_default();
        lab.wait_until("the file is named after the figure", || name().contains(&format!("-crash-{kind}-12.000s.svg")));
        lab.wait_until("the image has loaded", || lab.browser.eval(loaded) == true);
        lab.shot(&format!("share-{kind}"));
    }
    lab.browser.eval(SAVED);
    lab.get("save-png").click();
    lab.wait_until("a PNG is saved", || lab.browser.eval("return saved.length") == 1);
    let size = "const image = new Image(); image.src = saved[0][1]; await image.decode(); \
                return [saved[0][0], image.naturalWidth, image.naturalHeight]";
    assert_eq!(lab.browser.eval_async(size), json!(["ha-lab-crash-stage-12.000s.png", 1920, 1200]));

    // The printout has the sheet and no controls.
    lab.browser.emulate_print(true);
    lab.wait_until("the sheet is there", || lab.get("sheet").is_shown());
    let buttons =
        "return [...document.querySelectorAll('button, a, input')].filter(one => one.checkVisibility()).length";
    assert_eq!(lab.browser.eval(buttons), 0);
    lab.shot("share-sheet");
    lab.browser.emulate_print(false);
    lab.close();
}

#[test]
#[ignore = "slow; ./dev prove runs it"]
fn a_stretch_of_the_run_is_saved_as_a_gif() {
    let lab = Lab::open("?scenario=crash&at=12s&lang=en", DESKTOP);
    lab.get("moment-open").click();
    lab.get("figure-clip").click();
    let expect = |text: &str| lab.wait_until(text, || lab.get("clip-status").text().contains(text));
    expect("960 × ");
    assert_eq!(lab.get("clip-from").attribute("placeholder").as_deref(), Some("7 s"));
    lab.assert_accessible("the export of a GIF");
    lab.browser.eval(SAVED);
    lab.get("clip-save").click();
    expect("Drawing");
    lab.get("clip-save").click();
    expect("960 × ");

    lab.get("clip-to").type_text("1");
    lab.get("clip-from").type_text("2");
    expect("must end after it starts");
    lab.get("clip-to").type_text("2.5");
    lab.get("clip-phones").click();
    expect("720 × ");
    lab.get("clip-save").click();
    expect("Saved the GIF");
    let files = "const image = new Image(); image.src = saved[0][1]; await image.decode(); \
                 return [saved.length, saved[0][0], image.naturalWidth]";
    assert_eq!(lab.browser.eval_async(files), json!([1, "ha-lab-crash-clip-2.000s.gif", 720]));
    lab.close();
}

#[test]
fn an_image_and_embed_code_are_copied() {
    let lab = Lab::open("?scenario=crash&at=12s&lang=en", DESKTOP);
    lab.get("moment-open").click();
    lab.browser.eval(SAVED);
    lab.browser.eval(
        "navigator.clipboard.writeText = async (text) => { window.text = text };
         navigator.clipboard.write = async ([item]) => { window.image = await createImageBitmap(await item.getType('image/png')) };
         window.preview = document.querySelector(\"[data-testid='figure']\")",
    );
    lab.wait_until("the figure has loaded", || lab.browser.eval("return preview.naturalWidth") == 960);
    lab.get("copy-image").click();
    lab.wait_until("the image is copied", || lab.get("image-status").text() == "Image copied.");
    assert_eq!(lab.browser.eval("return [image.width, saved.length]"), json!([1920, 0]));
    lab.browser.eval("navigator.clipboard.write = () => Promise.reject(new DOMException('denied'))");
    lab.get("copy-image").click();
    lab.wait_until("the image is downloaded instead", || lab.browser.eval("return saved.length") == 1);

    lab.get("copy-embed").click();
    lab.get("embed-code").wait();
    let code = lab.browser.eval("return text").to_string();
    assert!(code.contains(r#"/ha-lab.js\"></script>\n<ha-lab scenario=\"crash\" autoplay>"#), "{code}");
    lab.assert_accessible("the embed code");
    lab.close();
}

#[test]
fn the_browser_prints_the_system_instead_of_the_controls() {
    let lab = Lab::open("?scenario=crash&at=12s&lang=en", DESKTOP);
    lab.browser.eval("dispatchEvent(new Event('beforeprint'))");
    lab.browser.emulate_print(true);
    lab.wait_until("the sheet is there", || lab.get("sheet").is_shown());
    assert!(lab.get("sheet").text().contains("Proxy P1") && !lab.get("stage").is_shown());
    lab.browser.emulate_print(false);
    lab.browser.eval("dispatchEvent(new Event('afterprint'))");
    lab.get("sheet").wait_gone();
    lab.close();
}

#[test]
fn machines_can_be_named() {
    let lab = Lab::open("?lang=en", DESKTOP);
    lab.settings("Machines and network");
    lab.get("add/machines/names").click();
    crate::settings::set(&lab, "-machines-names-0-name", "<b>db</b>");
    lab.wait_until("the entry has the name", || lab.get("entry/machines/names/0").text().contains("<b>db</b>"));
    let master = lab.master();
    lab.wait_until("the stage shows the name", || lab.get(&format!("node-{master}")).text().contains("<b>db</b>"));
    lab.get(&format!("kill-{master}")).click();
    lab.tab("log");
    lab.wait_until("the log shows the name", || lab.get("log").text().contains("<b>db</b>"));
    lab.shot("named");
    lab.close();
}

#[test]
#[ignore = "slow; ./dev prove runs it"]
fn a_long_snapshot_has_a_qr_code_on_paper_and_can_be_saved_as_a_file() {
    let lab = Lab::open("?lang=en&at=1s", DESKTOP);
    let action = |n: u64| json!([n * 40_000 + n.pow(3) % 39_989, "heal"]);
    let snapshot = json!({
        "moment": 1, "of": "crash", "at": 14_000_000, "did": (1..280).map(action).collect::<Vec<_>>(),
        "with": { "of": "async-loss" },
    });
    super::links::follow(&lab, &super::links::packed(&lab.browser, &snapshot));
    let link = || lab.browser.eval("return location.hash");
    let before = link();
    lab.get("moment-open").click();
    assert!(lab.get("no-code").text().contains("Print it instead"));
    lab.shot("share-long");
    lab.browser.emulate_print(true);
    lab.css(".sheet .qr").wait();
    let square = "const code = document.querySelector('.sheet .qr');
                  return code.getBoundingClientRect().width / code.viewBox.baseVal.width * 25.4 / 96";
    assert!(lab.browser.eval(square).as_f64() > Some(0.49), "a square has half a millimetre");
    lab.browser.emulate_print(false);
    assert_eq!(lab.get("save-moment").attribute("download").as_deref(), Some("ha-lab-crash-moment-14.000s.json"));
    let text = "return await (await fetch(document.querySelector(\"[data-testid='save-moment']\").href)).text()";
    let text = lab.browser.eval_async(text).as_str().expect("a text").to_owned();

    lab.visit("?lang=en&scenario=single-node");
    lab.get("scenario-open").click();
    let open = |name: &str, text: &str| {
        let path = std::env::temp_dir().join(format!("ha-lab-{}-{name}.json", std::process::id()));
        std::fs::write(&path, text).expect("the file can be written");
        lab.get("file-input").type_text(&path.to_string_lossy());
    };
    open("half-a-moment", &text[..text.len() / 2]);
    assert!(lab.get("error-box").text().contains("not a valid snapshot"));
    open("moment", &text);
    lab.wait_until("actions, trace and the run beside it are the same", || link() == before);
    lab.close();
}

#[test]
fn copying_a_link_is_confirmed_only_if_it_succeeded() {
    let lab = Lab::open("?lang=en&scenario=crash&at=12s", DESKTOP);
    lab.get("moment-open").click();
    for (answer, expected) in [("reject(new DOMException('denied'))", "copy it manually"), ("resolve()", "Link copied")]
    {
        lab.browser.eval(&format!("navigator.clipboard.writeText = () => Promise.{answer}"));
        lab.get("moment-copy").click();
        let notice = "return document.querySelector('.notice')?.textContent ?? ''";
        lab.wait_until(expected, || lab.browser.eval(notice).to_string().contains(expected));
    }
    lab.close();
}
