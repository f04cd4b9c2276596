//! Tests of the block diagram editor.

use super::*;

fn mttf() -> Field {
    Field::Input(Input::Mttf)
}

#[test]
fn invalid_input_is_marked_and_keeps_the_last_result() {
    let mut editor = Editor::new(Lang::En);
    editor.look(vec![3]);
    let before = editor.answer.clone();
    for invalid in ["0", "-5", "many", "", "1e999", "inf", "1e-30"] {
        editor.type_in(mttf(), invalid.into());
        assert!(editor.entries[0].wrong.is_some() && !editor.is_good(), "'{invalid}'");
        assert_eq!(editor.answer, before, "'{invalid}'");
    }
    editor.type_in(mttf(), "20000".into());
    assert!(editor.is_good() && editor.answer.availability.down < before.availability.down);
    editor.look(vec![1]);
    editor.type_in(Field::Input(Input::Needed), "4".into());
    assert!(matches!(editor.entries[0].wrong, Some(ValidationError::Range { .. })), "four of three");
}

#[test]
fn an_incomplete_number_does_not_change_the_result() {
    let mut editor = Editor::new(Lang::En);
    editor.look(vec![3]);
    let (before, root) = (editor.answer.clone(), editor.root.clone());
    for text in ["1,", "1,0", "1,00"] {
        editor.type_in(mttf(), "1".into());
        assert_ne!(editor.answer, before, "the digit before the comma is a valid number");
        editor.type_in(mttf(), text.into());
        assert!(
            !editor.is_good() && editor.answer == before && editor.root == root,
            "'{text}' is an incomplete number"
        );
    }
    editor.type_in(mttf(), "1,000".into());
    assert!(editor.is_good() && editor.answer != before);
    editor.undo();
    assert_eq!(editor.root, root);
}

#[test]
fn invalid_input_follows_its_block() {
    let (needed, mut editor) = (Field::Input(Input::Needed), Editor::new(Lang::En));
    let text = |editor: &Editor| editor.entries[0].text.clone();
    editor.look(vec![3]);
    editor.type_in(mttf(), "-1".into());
    editor.look(vec![1]);
    assert!(!editor.is_good() && editor.is_wrong_at(&[3]) && !editor.is_wrong_at(&[1]));
    assert!(editor.says(Lang::En).is_some_and(|message| message.contains("Network")));
    editor.type_in(needed, "4".into());
    // Both drafts move with their blocks.
    editor.look(vec![0]);
    editor.act(&Edit::Remove);
    assert!(editor.is_wrong_at(&[2]) && editor.is_wrong_at(&[0]) && !editor.is_wrong_at(&[3]));
    editor.look(vec![2]);
    assert_eq!((text(&editor), editor.is_good()), ("-1".into(), false));
    editor.act(&Edit::Earlier);
    assert_eq!((editor.spot.clone(), text(&editor)), (vec![1], "-1".into()));
    // A copy gets the last valid value.
    editor.act(&Edit::Beside);
    assert!(editor.is_wrong_at(&[1, 0]) && !editor.is_wrong_at(&[1, 1]));
    editor.undo();
    editor.look(vec![1]);
    assert_eq!(text(&editor), "-1");
    editor.type_in(mttf(), "5000".into());
    // Four out of three is invalid, but four out of four is valid.
    editor.look(vec![0, 0]);
    editor.act(&Edit::Beside);
    assert!(editor.is_wrong_at(&[0]));
    editor.look(vec![0]);
    assert_eq!((text(&editor), editor.root.blocks()[0].needed()), ("4".into(), 4));
    assert!(editor.is_good() && editor.says(Lang::En).is_none());
}

#[test]
fn changing_the_kind_or_the_diagram_resets_the_fields() {
    let mut editor = Editor::new(Lang::En);
    editor.look(vec![3]);
    editor.type_in(mttf(), "0".into());
    editor.act(&Edit::Become(PartKind::Known));
    assert!(editor.is_good());
    editor.act(&Edit::Become(PartKind::Promised));
    assert!(editor.is_good() && editor.is() == Some(PartKind::Promised) && editor.entries.len() == 1);
    assert!(editor.answer.per_year().is_nan(), "the failure rate is unknown");
    editor.undo();
    editor.undo();
    assert!(editor.is_wrong_at(&[3]), "undo restores the invalid text");
    editor.begin_again(Example::Shop, Lang::En);
    assert!(editor.is_good());
}

#[test]
fn an_empty_diagram_is_an_error_and_keeps_the_last_result() {
    let mut editor = Editor::new(Lang::En);
    editor.look(vec![0]);
    let mut last = editor.answer.clone();
    while !editor.root.blocks().is_empty() {
        last = editor.answer.clone();
        editor.act(&Edit::Remove);
    }
    assert_eq!((editor.told.clone(), editor.is_good()), (Some(EditorError::Empty), false));
    assert_eq!(editor.answer, last);
    editor.act(&Edit::After("new".into()));
    assert!(editor.is_good() && editor.told.is_none());
    assert_eq!(editor.here().map(|block| block.name.as_str()), Some("new"));
}

#[test]
fn block_count_and_depth_are_limited() {
    let mut editor = Editor::new(Lang::En);
    editor.look(vec![3]);
    for _ in 0..limits::BLOCKS {
        editor.act(&Edit::Beside);
    }
    assert_eq!((editor.told.clone(), editor.root.count()), (Some(EditorError::TooMany), limits::BLOCKS));
    let mut editor = Editor::new(Lang::En);
    editor.look(vec![3]);
    for round in 0..2 * limits::BLOCK_DEPTH {
        if editor.told.is_none() {
            editor.act(&if round % 2 == 0 { Edit::Beside } else { Edit::After("x".into()) });
        }
    }
    assert_eq!((editor.told.clone(), editor.root.depth()), (Some(EditorError::TooDeep), limits::BLOCK_DEPTH));
    assert!(editor.is_good(), "nothing has changed");
}

#[test]
fn typing_in_a_field_is_one_undo_step() {
    let mut editor = Editor::new(Lang::En);
    let start = editor.root.clone();
    editor.look(vec![3]);
    for text in ["2", "20", "200"] {
        editor.type_in(mttf(), text.into());
    }
    editor.act(&Edit::Rename("W".into()));
    editor.act(&Edit::Rename("WAN".into()));
    editor.act(&Edit::Beside);
    let end = editor.root.clone();
    editor.undo();
    assert_eq!(editor.root.blocks()[3].name, "WAN");
    editor.undo();
    assert_eq!(editor.root.blocks()[3].name, "Network");
    editor.undo();
    assert_eq!((editor.root.clone(), editor.can_undo()), (start, (false, true)));
    assert!(editor.is_good());
    for _ in 0..3 {
        editor.redo();
    }
    assert_eq!((editor.root.clone(), editor.can_undo()), (end, (true, false)));
}

#[test]
fn an_example_is_translated_until_it_is_edited() {
    let mut editor = Editor::new(Lang::En);
    editor.speak(Lang::Zh);
    assert_eq!(editor.root, example(Lang::Zh));
    editor.look(vec![3]);
    editor.act(&Edit::Rename("WAN".into()));
    let named = editor.root.clone();
    editor.speak(Lang::En);
    assert_eq!(editor.root, named, "an edited diagram is not translated");
}

#[test]
fn a_file_round_trips_and_an_invalid_one_changes_nothing() {
    let mut editor = Editor::new(Lang::Zh);
    let (text, root) = (editor.written(), editor.root.clone());
    editor.look(vec![0]);
    editor.act(&Edit::Remove);
    let before = editor.root.clone();
    let invalid = text.replace("\"mttr_hours\": 0.5", "\"mttr_hours\": -1");
    let single = r#"{"family": "single", "params": {"model": "single", "mttf_hours": 1, "mttr_hours": 1}}"#;
    for bad in [Some("{"), Some(invalid.as_str()), Some(single), Some("[]"), None] {
        editor.open(bad);
        assert!(editor.file.is_some(), "{bad:?}");
        assert_eq!(editor.root, before);
    }
    editor.open(Some(&text));
    assert_eq!((editor.root.clone(), editor.file.clone()), (root, None));
    editor.undo();
    assert_eq!(editor.root, before);
}

#[test]
fn improving_the_weakest_block_improves_the_whole() {
    let editor = Editor::new(Lang::En);
    let better = editor.better.expect("there is a weakest block");
    let weakest = &editor.answer.blocks[editor.answer.weakest];
    assert!(better.down < editor.answer.availability.down && better.down > weakest.without.down);
}

#[test]
fn an_edited_diagram_restored_by_undo_is_not_an_example() {
    let mut editor = Editor::new(Lang::En);
    editor.look(vec![3]);
    editor.act(&Edit::Remove);
    let edited = editor.root.clone();
    editor.begin_again(Example::Zones, Lang::En);
    editor.speak(Lang::Zh);
    assert_eq!(editor.root, Example::Zones.block(Lang::Zh));
    editor.begin_again(Example::Shop, Lang::Zh);
    editor.undo();
    assert!(!editor.is_example(Example::Shop) && !editor.is_example(Example::Zones));
    editor.replace(edited.clone());
    editor.begin_again(Example::Shop, Lang::Zh);
    editor.undo();
    editor.speak(Lang::En);
    assert_eq!(editor.root, edited);
}

#[test]
fn changing_the_language_keeps_typed_text() {
    let mut editor = Editor::new(Lang::En);
    editor.look(vec![3]);
    editor.type_in(mttf(), "-1".into());
    editor.speak(Lang::Zh);
    assert_eq!((editor.entries[0].text.as_str(), editor.is_good()), ("-1", false));
}

/// Two of the three zones are enough, so the maintenance window causes most of the downtime.
#[test]
fn maintenance_is_the_weakest_block_of_the_zones_example() {
    let mut editor = Editor::new(Lang::En);
    editor.begin_again(Example::Zones, Lang::En);
    assert_eq!(editor.answer.blocks[editor.answer.weakest].name, "Maintenance");
    editor.act(&Edit::Remove);
    assert!(editor.answer.availability.nines() > 4.7, "{:?}", editor.answer.availability);
}
