//! Tests of what the text view stores.

use super::*;

const COMPOSE: &str = "services:\n  db:\n    image: postgres:16\n    environment:\n      POSTGRES_PASSWORD: hunter2\n";
const HELM: &str = "auth:\n  postgresPassword: \"hunter2\"\narchitecture: replication\n";
/// Nothing in this text says that it has a password.
const UNNAMED: &str = "db.example.org:5432:shop:app:hunter2";

fn opened(lab: &mut Lab) -> TextView {
    let mut view = TextView::default();
    view.start(lab, &Link::noop());
    lab.show_settings(Section::Text);
    view.on_event(&Event::PanelChanged, lab, &Link::noop());
    view
}

/// Appends a text at once, and then presses a key.
fn paste(view: &mut TextView, text: &str, lab: &mut Lab) {
    for inserted in [text, "\n"] {
        view.type_in(&format!("{}{inserted}", view.editor.text()), lab);
    }
}

fn stored() -> String {
    Store::Tab.get(TYPED).unwrap_or_default()
}

#[test]
fn a_pasted_or_opened_configuration_is_never_stored() {
    for configuration in [COMPOSE, HELM, UNNAMED] {
        let mut lab = Lab::with_builtin("crash");
        let mut view = opened(&mut lab);
        paste(&mut view, configuration, &mut lab);
        assert_eq!(stored(), "");
        view.editor.revert(&lab.player().as_scenario());
        view.editor.restore();
        paste(&mut view, "", &mut lab);
        assert_eq!(stored(), "");
        view.on_event(&Event::ScenarioTextOpened(configuration.into()), &mut lab, &Link::noop());
        paste(&mut view, "", &mut lab);
        assert_eq!(stored(), "");
    }
}

#[test]
fn a_typed_draft_with_a_mistake_survives_a_reload_without_its_passwords() {
    let mut lab = Lab::with_builtin("crash");
    let mut view = opened(&mut lab);
    paste(&mut view, "# from the wiki, where password=hunter2", &mut lab);
    assert!(stored().contains("# from the wiki") && !stored().contains("hunter2"), "{}", stored());
    for key in "evnets:\npassword: hunter2".chars() {
        view.type_in(&format!("{}{key}", view.editor.text()), &mut lab);
    }
    let mut reloaded = opened(&mut lab);
    reloaded.editor.restore();
    assert!(
        reloaded.editor.text().ends_with("evnets:\npassword: •••") && !stored().contains("hunter2"),
        "{}",
        stored()
    );
}

#[test]
fn a_configuration_in_the_description_reaches_neither_the_session_nor_a_link() {
    let mut lab = Lab::with_builtin("crash");
    let mut view = opened(&mut lab);
    view.type_in("story: |\n  ", &mut lab);
    paste(&mut view, &COMPOSE.replace('\n', "\n  "), &mut lab);
    assert_eq!(lab.notice(), Some(lab.lang().text_view().masked));
    let Some(Effect::Edit(edit)) = view.apply(&lab).into_iter().next() else { panic!("the text is valid") };
    lab.edit(*edit);
    for text in [lab.session().to_json(), lab.snapshot().to_text(), stored()] {
        assert!(text.contains("postgres:16") && !text.contains("hunter2"), "{text}");
    }
}

#[test]
fn what_an_earlier_release_stored_is_purged_unless_it_is_harmless() {
    for (old, kept) in [
        (COMPOSE, ""),
        (HELM, ""),
        ("title: Shop # password: hunter2\n", "title: Shop # password: •••\n"),
        ("title: Shop\nevnets:", "title: Shop\nevnets:"),
    ] {
        Store::Tab.set(TYPED, old);
        opened(&mut Lab::with_builtin("crash"));
        assert_eq!(stored(), kept);
    }
}

#[test]
fn every_built_in_scenario_is_pasted_and_stored_as_it_is() {
    for scenario in crate::core::builtin_scenarios() {
        let (text, mut lab) = (ha_lab_engine::scenario::to_yaml(scenario), Lab::with_builtin("crash"));
        let mut view = TextView::default();
        view.type_in(&text, &mut lab);
        assert_eq!((view.editor.text(), stored()), (&*text, text.clone()));
    }
}
