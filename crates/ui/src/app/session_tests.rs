//! What comes back after a reload, and in a later visit.

use ha_lab_text::Lang;
use ha_lab_view::edit::Edit;

use super::headless::Headless;
use crate::core::Effect;

#[test]
fn undo_and_redo_take_the_same_steps_after_a_reload() {
    let mut page = Headless::open_simple("?lang=en");
    page.click("kill-0");
    page.click("kill-1");
    let original = page.lab().player().scenario().clone();
    let mut changed = original.clone();
    changed.clients.timeout_us *= 2;
    page.apply(Effect::Edit(Box::new(Edit::of_settings(page.lab().player(), changed, Lang::En))));
    let changed = page.lab().player().scenario().clone();
    for (button, scenario, actions) in
        [("undo", &original, 2), ("redo", &changed, 2), ("undo", &original, 2), ("undo", &original, 1)]
    {
        page.reload();
        page.apply(if button == "undo" { Effect::Undo } else { Effect::Redo });
        assert_eq!((page.lab().player().scenario(), page.lab().player().actions().len()), (scenario, actions));
    }
}

#[test]
fn a_later_visit_offers_to_continue_the_last_run_that_has_work() {
    let mut page = Headless::open_simple("?lang=en");
    page.reopen("?lang=en");
    assert!(page.lab().notice_button().is_none());
    page.click("kill-0");
    page.wait_ms(2_000);
    let run = page.lab().session();
    page.reopen("?lang=en&scenario=crash");
    assert!(page.lab().notice_button().is_none());
    page.reopen("?lang=en");
    assert!(page.lab().player().actions().is_empty());
    let (_, effect) = page.lab().notice_button().unwrap().clone();
    page.apply(effect);
    assert_eq!(page.lab().session(), run);
}
