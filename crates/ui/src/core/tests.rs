//! Tests of the core: playback, undo, comparisons and snapshots.

use ha_lab_engine::scenario::{Action, Target};
use ha_lab_sim::SimTime;
use ha_lab_view::stage::LinkState;

use super::{Advance, Dialog, Effect, Excursion, Lab, MainView, Tab, builtin_index, builtin_scenarios};

const SECOND_US: u64 = 1_000_000;

fn at(seconds: u64) -> SimTime {
    SimTime::from_us(seconds * SECOND_US)
}

fn lab_at(seconds: u64) -> Lab {
    let mut lab = Lab::with_builtin("crash");
    lab.player.seek(at(seconds));
    lab
}

fn kill_master(lab: &mut Lab) {
    lab.act(Action::MachineCrash { on: Target::Master });
}

#[test]
fn playback_stops_at_the_limit_and_while_scrubbing() {
    let mut lab = lab_at(1);
    let limit = at(1).after(10_000);
    assert_eq!(lab.advance(50_000, Some(limit)), Advance::Played);
    assert_eq!(lab.player.now(), limit);

    lab.scrubbing = true;
    assert_eq!(lab.advance(50_000, None), Advance::None);
    assert_eq!(lab.player.now(), limit);
}

#[test]
fn one_undo_reverts_all_cuts_of_one_click() {
    let mut lab = Lab::with_builtin("worker-crash");
    lab.player.seek(at(1));
    let index = lab.plan.links.iter().position(|link| link.pairs.len() > 1).expect("a link that several pairs use");
    lab.toggle_link(index);
    assert!(lab.player.actions().len() > 1);
    assert_eq!(lab.link_state(&lab.plan.links[index]), LinkState::Cut);

    lab.undo();
    assert!(lab.player.actions().is_empty());
    lab.redo();
    assert_eq!(lab.link_state(&lab.plan.links[index]), LinkState::Cut);
}

#[test]
fn a_snapshot_restores_the_run_and_the_view() {
    let mut lab = lab_at(2);
    kill_master(&mut lab);
    lab.player.seek(at(4));
    lab.select(lab.player.world().config().layout.data[1]);
    lab.set_main_view(MainView::Spacetime);

    let mut other = Lab::with_builtin("split-brain");
    other.open_snapshot(lab.snapshot());
    assert_eq!(other.advance(0, None), Advance::Arrived);
    assert_eq!((other.player.now(), other.player.hash()), (at(4), lab.player.hash()));
    assert_eq!((other.selected, other.tab(), other.main_view), (lab.selected, Some(Tab::Machine), MainView::Spacetime));
    assert_eq!(other.notice(), None);
}

#[test]
fn a_snapshot_with_another_trace_is_reported() {
    let mut lab = lab_at(2);
    let mut snapshot = lab.snapshot();
    snapshot.hash = Some(lab.player.hash() ^ 1);
    lab.open_snapshot(snapshot);
    lab.advance(0, None);
    assert_eq!(lab.notice(), Some(lab.lang.texts().link_differs));
}

#[test]
fn replacing_the_run_closes_the_faults_of_its_machines() {
    let mut lab = Lab::with_builtin("worker-crash");
    lab.set_dialog(Some(Dialog::Faults(lab.plan.places.last().unwrap().machine)));
    lab.open_snapshot(lab_at(1).snapshot());
    assert_eq!(lab.dialog, None);
}

#[test]
fn undo_returns_from_several_excursions_to_the_first_run() {
    let mut lab = lab_at(3);
    let first = lab.player.scenario().clone();
    let scenario = builtin_scenarios()[builtin_index("split-brain").unwrap()].clone();
    for _ in 0..2 {
        lab.start_excursion(Excursion { scenario: scenario.clone(), at: at(1), outage: None });
    }
    lab.undo();
    assert_eq!((lab.player.scenario(), lab.destination()), (&first, at(3)));
    assert!(!lab.can_undo());
}

#[test]
fn the_twin_follows_the_actions_and_the_playhead() {
    let mut lab = lab_at(0);
    lab.compare_with(lab.player.scenario().clone());
    lab.player.seek(at(2));
    kill_master(&mut lab);
    lab.player.seek(at(3));
    lab.sync_twin();
    let twin = &lab.twin.as_ref().unwrap().lab;
    assert_eq!((twin.player.now(), twin.player.hash()), (at(3), lab.player.hash()));

    assert!(matches!(lab.translate_from_twin(Effect::ToggleLink(1)), Some(Effect::ToggleLink(1))));
    lab.keep_run(1);
    assert!(lab.twin.is_none());
    assert_eq!((lab.destination(), lab.player.actions().len()), (at(3), 1));
}

/// Returns a lab at 4 s, with a node that was added at 2 s.
fn lab_with_added_node() -> Lab {
    let mut lab = lab_at(2);
    lab.act(Action::AddNode);
    lab.player.seek(at(4));
    lab.after_seek();
    lab
}

#[test]
fn an_added_node_has_a_lane_and_can_be_selected_only_while_it_exists() {
    let mut diagram = ha_lab_view::inspector::spacetime::Spacetime::new(&lab_at(0).player, 800.0, 500.0);
    let mut lab = lab_with_added_node();
    let added = lab.player.run().layout().data[3];
    for (seconds, exists) in [(1, false), (3, true), (0, false)] {
        lab.seek(at(seconds));
        diagram.follow(&lab.player);
        lab.select(added);
        assert_eq!((diagram.lanes.machines.contains(&added), lab.selected == added), (exists, exists));
    }
}

#[test]
fn a_snapshot_selects_an_added_node() {
    let mut lab = lab_with_added_node();
    lab.select(lab.player.run().layout().data[3]);
    let mut other = lab_at(0);
    other.open_snapshot(lab.snapshot());
    assert_eq!((other.advance(0, None), other.selected), (Advance::Arrived, lab.selected));
}

#[test]
fn a_restart_keeps_an_added_node_and_moves_faults_to_redo() {
    let mut lab = lab_with_added_node();
    kill_master(&mut lab);
    lab.restart(None);
    assert_eq!((lab.player.actions(), lab.player.run().layout().data.len()), (&[(at(0), Action::AddNode)][..], 4));
    lab.redo();
    assert!(!lab.can_redo());
    lab.player.seek(at(9));
    assert_eq!((lab.player.run().layout().learners, lab.player.violation().is_none()), (0, true));
}
