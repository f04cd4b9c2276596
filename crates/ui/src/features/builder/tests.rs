//! Tests of building on the stage.

use ha_lab_engine::scenario::{Action, Target};
use ha_lab_sim::{Domain, Rng};
use ha_lab_systems::ha::service::Tier;
use ha_lab_view::drawing::geometry::Point;
use ha_lab_view::edit::build::{Database, tiers_to_add};
use serde_json::json;

use super::*;

fn send(builder: &mut Builder, lab: &mut Lab, msg: Msg) {
    for effect in builder.update(msg, lab, &Link::noop()) {
        match effect {
            Effect::Edit(edit) => lab.edit(*edit),
            Effect::ToggleMenu(menu) if lab.menu() != Some(menu) => lab.toggle_menu(menu),
            _ => {}
        }
    }
    for event in lab.take_events() {
        builder.on_event(&event, lab, &Link::noop());
    }
}

fn started(template: Template) -> (Builder, Lab) {
    let (mut builder, mut lab) = (Builder::default(), Lab::with_builtin("crash"));
    send(&mut builder, &mut lab, Msg::Start(template));
    (builder, lab)
}

#[test]
fn undo_and_redo_restore_each_of_any_steps() {
    let state = |lab: &Lab| (lab.player().scenario().clone(), lab.player().actions().to_vec());
    for seed in 0..4 {
        let (mut builder, mut lab) = started(Template::OneMachine);
        let (mut states, mut rng) =
            (vec![state(&Lab::with_builtin("crash")), state(&lab)], Rng::keyed(seed, Domain::Step, 0, 0));
        for _ in 0..20 {
            let machine = lab.plan().places[rng.below(lab.plan().places.len() as u64) as usize].machine;
            let on = Target::of(lab.player().run().layout(), machine);
            let mut steps = vec![
                Step::AddZone,
                Step::AddMachine(on, None),
                Step::RemoveMachine(on),
                Step::Database(Database::None),
            ];
            steps.extend(
                tiers_to_add(lab.player().scenario(), lab.lang()).into_iter().step_by(3).map(|offer| offer.step),
            );
            match steps.get(rng.below(steps.len() as u64 + 1) as usize) {
                Some(step) if step.refusal(lab.player(), lab.lang()).is_some() => continue,
                Some(step) => send(&mut builder, &mut lab, Msg::Take(step.clone())),
                None if lab.player().actions().is_empty() => lab.act(Action::Freeze { on }),
                None => continue,
            }
            states.push(state(&lab));
        }
        for expected in states.iter().rev().skip(1) {
            lab.undo();
            assert_eq!(state(&lab), *expected, "seed {seed}");
        }
        assert!(!lab.can_undo());
        for expected in &states[1..] {
            lab.redo();
            assert_eq!(state(&lab), *expected, "seed {seed}");
        }
    }
}

#[test]
fn a_panel_applies_only_valid_values_and_stays_open() {
    let (mut builder, mut lab) = started(Template::WebService);
    lab.toggle_menu(Menu::Tier(Tier::Apps));
    let mut threads = |value| {
        builder.panel.get_or_init(|| Panel::of(&lab, Tier::Apps, false));
        send(&mut builder, &mut lab, Msg::Field(fields::Msg::Set("/service/app/worker/servers".into(), value)));
        send(&mut builder, &mut lab, Msg::Commit);
        (lab.player().scenario().service.as_ref().unwrap().app.worker.servers, lab.menu().is_some())
    };
    assert_eq!([json!(0), json!("many"), json!(4)].map(&mut threads), [(8, true), (8, true), (4, true)]);
}

#[test]
fn a_card_moves_only_if_it_is_dragged_to_another_zone() {
    let (mut builder, mut lab) = started(Template::EtcdCluster);
    send(&mut builder, &mut lab, Msg::Take(Step::AddZone));
    let mut drag_to = |zone: usize| {
        let share = |at: Point| Point::new(at.x / lab.plan().width, at.y / lab.plan().height);
        let from = share(lab.plan().rect(lab.player().run().layout().data[1]).centre());
        let to = share(lab.plan().service.as_ref().unwrap().zones[zone].rect.centre());
        for pointer in [Pointer::Down(from), Pointer::Move(to), Pointer::Up] {
            send(&mut builder, &mut lab, Msg::Pointer(pointer));
        }
        lab.player().scenario().network.zones[1].clone()
    };
    assert_eq!([0, 1].map(&mut drag_to), [vec![], vec![Target::Node(1)]]);
}
