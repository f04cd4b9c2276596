//! Whatever the page saves, it opens again or names. Features whose files need their own messages test those in their `page_tests`.

use ha_lab_engine::lesson;
use ha_lab_engine::scenario::Text;

use super::opener;
use crate::browser::{self, fake};
use crate::core::{Effect, Page};
use crate::headless::Headless;

/// The name and the text of a file.
pub type SavedFile = (String, String);

impl Headless {
    /// Clicks a button or a link that saves a file, and returns the file.
    #[track_caller]
    pub fn save(&mut self, id: &str) -> SavedFile {
        let element = self.get(id);
        match element.attribute("download").zip(element.attribute("href")) {
            Some((name, url)) => browser::download(name, url),
            None => self.click_on(element),
        }
        fake::last_download()
    }

    /// Drops a file that isn't a product's configuration on the page.
    #[track_caller]
    pub fn drop_file(&mut self, (name, text): &SavedFile) {
        let content = Ok(text.clone());
        assert!(!opener::is_for_import(name, &content), "{name} is taken for a configuration");
        self.send(opener::Msg::Read(name.clone(), content));
    }

    /// Drops a file in a new tab on each of the pages, and checks what that shows.
    #[track_caller]
    pub fn drop_on_every_page(&mut self, file: &SavedFile, check: impl Fn(&mut Self)) {
        for start in [Page::Lab, Page::CALCULATOR, Page::Drill] {
            self.reopen(&format!("?lang=en{}", start.hash()));
            self.drop_file(file);
            check(self);
        }
    }

    /// Drops an exported file, and asserts that the page names it with these words.
    #[track_caller]
    pub fn assert_names(&mut self, file: &SavedFile, words: &str) {
        self.drop_file(file);
        self.assert_says("dialog", words);
        self.click("close");
    }
}

/// Returns a paused run in which the user has killed a standby.
fn own_run() -> Headless {
    let mut page = Headless::open_simple("?lang=en&scenario=split-brain&at=2s");
    page.click("kill-1");
    if page.is_playing() {
        page.click("play");
    }
    page
}

#[test]
fn a_scenario_opens_again_as_json_and_as_yaml() {
    for (path, id) in [(&["scenario-open"][..], "save"), (&["menu-open", "text-open"], "text-save")] {
        let mut page = own_run();
        let mut saved = page.lab().player().as_scenario();
        if id == "text-save" {
            // The text leaves a built-in description out.
            saved.story = Text::default();
        }
        for id in path {
            page.click(id);
        }
        let file = page.save(id);
        page.drop_on_every_page(&file, |page| {
            assert!(page.lab().page() == Page::Lab && !page.has("dialog"), "{id}");
            assert_eq!(*page.lab().player().scenario(), saved, "{id}");
        });
    }
}

#[test]
fn a_snapshot_opens_again_even_over_the_dialog_that_saved_it() {
    let mut page = own_run();
    page.press("y");
    let (file, at_ms) = (page.save("save-moment"), page.clock_ms());
    let check = |page: &mut Headless| {
        assert!(page.lab().page() == Page::Lab && !page.has("dialog"));
        assert_eq!((page.clock_ms(), page.down()), (at_ms, vec![1]));
    };
    page.drop_file(&file);
    check(&mut page);
    page.drop_on_every_page(&file, check);
}

#[test]
fn a_lesson_opens_from_every_page() {
    let file = ("lesson.json".to_owned(), lesson::built_in_lessons()[0].json.to_owned());
    Headless::open_simple("?lang=en").drop_on_every_page(&file, |page| {
        assert!(page.lab().page() == Page::Lab && page.has("lesson-text"));
        page.click("lesson-leave");
    });
}

#[test]
fn a_figure_and_its_mermaid_code_are_named() {
    let mut page = Headless::open_simple("?lang=en&scenario=crash&at=20s");
    page.press("y");
    let figure = page.save("save-svg");
    page.assert_names(&figure, "This file is an image.");
    let code = "sequenceDiagram\n    A->>B: heartbeat\n";
    page.assert_names(&("failover.mmd".into(), code.into()), "Mermaid");
    page.paste(code);
    page.assert_says("error-box", "Mermaid");
}

#[test]
fn pasted_text_does_not_leave_another_page() {
    let mut page = Headless::open_simple("?lang=en");
    page.apply(Effect::Navigate(Page::CALCULATOR));
    page.paste("scenario: split-brain");
    assert!(page.lab().page() == Page::CALCULATOR && !page.has("dialog"));
}
