//! Opening a lesson in Markdown together with its pictures, and showing them.

use std::fs;

use ha_lab_e2e::{DESKTOP, Lab};

const PICTURE: &str =
    r#"<svg xmlns="http://www.w3.org/2000/svg" width="900" height="300"><circle cx="150" cy="150" r="90"/></svg>"#;
const LESSON: &str = r#"# Zones

## Two zones

```lab
{"moment": {"scenario": "crash", "at": "9s"}}
```

![Two zones](img/two%20zones.svg)

![A map](https://pictures.invalid/map.png)
"#;

#[test]
fn markdown_and_its_pictures_open_together_and_survive_a_reload() {
    let folder = std::env::temp_dir().join(format!("ha-lab-{}-authoring", std::process::id()));
    fs::create_dir_all(&folder).expect("the folder can be made");
    let files = [("zones.en.md", LESSON), ("two zones.svg", PICTURE), ("added.svg", PICTURE)].map(|(name, content)| {
        fs::write(folder.join(name), content).expect("the file can be written");
        folder.join(name).to_string_lossy().into_owned()
    });
    let lab = Lab::open_simple("?lang=en", DESKTOP);
    lab.get("scenario-open").click();
    lab.get("file-input").type_text(&files[..2].join("\n"));
    lab.get("maker-text-0-en").wait();
    lab.get("maker-picture-0").type_text(&files[2]);
    lab.wait_until("the text has the picture", || {
        lab.browser
            .eval("return document.getElementById('maker-text-0-en').value")
            .as_str()
            .is_some_and(|it| it.ends_with("(added.svg)"))
    });
    lab.assert_accessible("the editor");

    lab.get("maker-try").click();
    lab.get("lesson-picture").wait();
    lab.browser.eval("window.isOld = true; location.reload()");
    let widths = || {
        lab.browser
            .eval("return !window.isOld && [...document.querySelectorAll('.l-picture img')].map(it => it.naturalWidth)")
    };
    lab.wait_until("both pictures are shown", || widths() == serde_json::json!([900, 900]));
    assert_eq!(lab.get("load-picture").text(), "Load the picture from pictures.invalid");
    assert!(lab.browser.find("img[src^='https:']").is_none(), "no other host is asked");
    lab.assert_fits_the_width();
    lab.assert_accessible("a step with pictures");
    lab.get("lesson-picture").click();
    lab.css(".l-enlarged:popover-open").click();
    lab.css(".l-enlarged:popover-open").wait_gone();
    lab.get("lesson-picture").click();
    lab.css(".l-enlarged:popover-open").wait();
    lab.browser.press(&["Escape"]);
    lab.css(".l-enlarged:popover-open").wait_gone();
    lab.close();
}
