//! The stage's items in a machine's menu.

use ha_lab_engine::scenario::{Action, Target};
use ha_lab_sim::MachineId;
use ha_lab_systems::ha::Part;
use ha_lab_view::stage::Control;
use ha_lab_view::stage::card::node::Health;
use yew::{Callback, Html, html};

use super::card_buttons::{control_button, freeze_button, kill_button};
use crate::core::{Dialog, Effect, Lab};
use crate::widgets::button::Button;

pub fn items(lab: &Lab, machine: MachineId, effects: &Callback<Effect>) -> Html {
    let t = lab.lang().texts();
    let health = Health::of(lab.player().world().machine(machine).status());
    let item = |test_id: &str, text| Button { test_id: test_id.to_owned(), text, ..Button::default() };
    let has_kill_button = match lab.part(machine) {
        Part::Data(_) | Part::Member(_) => true,
        Part::Client(_) => false,
        Part::App(_) if lab.player().run().layout().is_pod(machine) => health != Health::Up,
        _ => lab.plan().service.is_some(),
    };
    let on = Target::of(&lab.player().world().config().layout, machine);
    let can_drain = (lab.plan().service.is_some() || lab.has_shards())
        && health == Health::Up
        && lab.player().run().can(&Action::Drain { on }).is_ok();
    let can_uncordon = matches!(on, Target::KubernetesNode(_)) && lab.player().run().can(&Action::Ready { on }).is_ok();
    html! {
        <>
            if !has_kill_button { { kill_button(lab, machine, health, true, effects) } }
            if on != Target::KubernetesService { { freeze_button(lab, machine, health, effects) } }
            if can_uncordon { { control_button(lab, machine, health, Control::Uncordon, effects) } }
            if can_drain { { control_button(lab, machine, health, Control::Drain, effects) } }
            { item("menu-faults", t.more_faults).html(effects, Effect::Open(Dialog::Faults(machine))) }
            if !lab.is_inspected(machine) { { item("menu-inspect", t.inspect).html(effects, Effect::Inspect(machine)) } }
        </>
    }
}
