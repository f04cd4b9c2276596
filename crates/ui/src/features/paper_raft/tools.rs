//! The controls below the servers, and the forms for the rules and the logs.

use ha_lab_engine::families::paper_raft::{PaperRaft, SafetyRule};
use ha_lab_engine::scenario::Action;
use ha_lab_text::families::paper_raft::board::{self as say, texts};
use ha_lab_text::text;
use ha_lab_view::families::paper_raft::{LogsForm, step_name};
use yew::{Html, InputEvent, SubmitEvent, html};

use super::{Msg, RaftStage, shows_sequence};
use crate::core::{Dialog, Effect, Lab, Link};
use crate::widgets::button::{Button, on};
use crate::widgets::form::input_value;

fn button<'a>(test_id: &str, text: &'a str) -> Button<'a> {
    Button { test_id: test_id.to_owned(), text, ..Button::default() }
}

pub fn row(stage: &RaftStage, raft: &PaperRaft, lab: &Lab, link: &Link<Msg>) -> Html {
    let (lang, player, t) = (lab.lang(), lab.player(), texts(lab.lang()));
    let next = player.next_step().filter(|_| raft.by_hand);
    let next = next.map(|(at, step)| (at, say::next_step(lang, &step_name(step, lab.names(), lang))));
    let can_go_back = if raft.by_hand { stage.way_back(lab).is_some() } else { lab.can_undo() };
    let undo = Button { disabled: !can_go_back, ..button("undo", t.undo) };
    let toggle = |test_id, text, is_on| Button { class: "text", pressed: Some(is_on), ..button(test_id, text) };
    let rules = say::rules_on(lang, SafetyRule::ALL.iter().filter(|rule| !raft.without.contains(rule)).count());
    let play = if lab.pace().playing { text!(lang, pause) } else { text!(lang, play) };
    html! {
        <div class="r-tools">
            if raft.by_hand {
                { undo.html(link, Msg::Back) }
            } else {
                { Button { class: "primary", ..button("play", play) }.html(&link.effects, Effect::TogglePlay) }
                { undo.html(&link.effects, Effect::Undo) }
            }
            if let Some((at, label)) = &next {
                { Button { class: "primary", ..button("next-step", label) }.html(link, Msg::Forward(*at)) }
            }
            if player.can(&Action::Heal).is_ok() {
                { button("heal", t.heal).html(&link.effects, Effect::Act(Action::Heal)) }
            }
            // A small frame has no dialogs, and keeps its scenario.
            if !lab.is_small_frame() {
                { button("split", t.split).html(&link.effects, Effect::Open(Dialog::Split)) }
                { toggle("show-sequence", t.sequence, shows_sequence(lab)).html(link, Msg::ToggleSequence) }
            }
            // A lesson's text is about its own logs and rules.
            if !lab.is_small_frame() && !lab.env().is_lesson {
                { toggle("edit-logs", t.edit_logs, stage.form.is_some()).html(link, Msg::ToggleForm) }
                { toggle("rules", &rules, lab.own_stage_view().shows_rules).html(link, Msg::ShowRules) }
                { toggle("by-hand", t.by_hand, raft.by_hand).html(link, Msg::ToggleByHand) }
            }
        </div>
    }
}

pub fn rules(raft: &PaperRaft, lab: &Lab, link: &Link<Msg>) -> Html {
    let rule = |(number, rule): (usize, SafetyRule)| {
        let [name, meaning] = say::safety_rule(lab.lang(), rule);
        html! {
            <label>
                <input type="checkbox" data-testid={format!("rule-{number}")} checked={!raft.without.contains(&rule)}
                    onclick={on(link, Msg::ToggleRule(rule))} />
                <span><b>{ name }</b>{ " " }{ meaning }</span>
            </label>
        }
    };
    html! {
        <section class="r-form r-rules">
            <p>{ texts(lab.lang()).rules_help }</p>
            { for SafetyRule::ALL.into_iter().enumerate().map(rule) }
            <div class="r-buttons r-apply">{ button("rules-close", text!(lab.lang(), close)).html(link, Msg::ShowRules) }</div>
        </section>
    }
}

pub fn logs_form(form: &LogsForm, error: Option<&str>, lab: &Lab, link: &Link<Msg>) -> Html {
    let (t, [can_add, can_remove]) = (texts(lab.lang()), form.can_resize());
    let log = |(server, (name, text)): (usize, &(String, String))| {
        let oninput = link.reform(move |event: InputEvent| Msg::TypeLog(server, input_value(&event)));
        html! {
            <label><b>{ name.clone() }</b>
                <input type="text" data-testid={format!("log-{name}")} autocomplete="off" placeholder={t.empty_log}
                    value={text.clone()} {oninput} />
            </label>
        }
    };
    let onsubmit = link.reform(|event: SubmitEvent| {
        event.prevent_default();
        Msg::ApplyForm
    });
    html! {
        <form class="r-form" data-testid="logs-form" {onsubmit}>
            <p>{ t.logs_help }</p>
            { for form.logs.iter().enumerate().map(log) }
            <div class="r-buttons">
                { Button { disabled: !can_add, ..button("add-server", t.add_server) }.html(link, Msg::AddServer) }
                { Button { disabled: !can_remove, ..button("remove-server", t.remove_server) }.html(link, Msg::RemoveServer) }
            </div>
            <label><b>{ t.term }</b>
                <input type="text" inputmode="numeric" autocomplete="off" placeholder={t.highest_term} value={form.term.clone()}
                    oninput={link.reform(|event: InputEvent| Msg::TypeTerm(input_value(&event)))} />
            </label>
            <label><b>{ t.leader }</b>
                <input type="text" autocomplete="off" placeholder={t.nobody} value={form.leader.clone()}
                    oninput={link.reform(|event: InputEvent| Msg::TypeLeader(input_value(&event)))} />
            </label>
            <div class="r-buttons r-apply">
                if let Some(error) = error { <p class="r-alarm" role="alert">{ error.to_owned() }</p> }
                <button type="submit" class="primary" data-testid="apply-logs">{ t.apply }</button>
                { button("cancel-logs", t.cancel).html(link, Msg::ToggleForm) }
            </div>
        </form>
    }
}
