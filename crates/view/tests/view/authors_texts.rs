//! No edit of a scenario removes or changes what its author has written.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use ha_lab_engine::families::paper_raft::SafetyRule;
use ha_lab_engine::lesson::{Lesson, built_in_lessons};
use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::products::{product, products};
use ha_lab_engine::scenario::timings::timings;
use ha_lab_engine::scenario::{
    Action, Cue, EventButton, Scenario, Target, Text, Words, parse, preset, presets, read, set_key, to_value,
};
use ha_lab_sim::SimTime;
use ha_lab_systems::ha::service::Tier;
use ha_lab_test_support::sampling::{sample_every, sample_or};
use ha_lab_text::{Lang, Names};
use ha_lab_view::analysis::diagnosis::Advice;
use ha_lab_view::edit::build::{Step, TierPanel, tiers_to_add};
use ha_lab_view::edit::manager::switch_manager;
use ha_lab_view::edit::{Addition, Change, Edit, add_node, quick_settings, remove_node, rename};
use ha_lab_view::families::paper_raft::{LogsForm, toggle_by_hand, toggle_rule};
use ha_lab_view::forms::scenario_text::ScenarioText;
use ha_lab_view::forms::settings::{self, Control, Draft, Field, Page, change_list, toggled};
use ha_lab_view::results::compare::Suggestions;
use serde_json::{Value, json};

/// An edit, which returns the edited scenario unless it is refused.
type Attempt<'a> = Box<dyn Fn() -> Option<Scenario> + 'a>;
/// The edits of a scenario, each with the name of its kind.
type Attempts<'a> = Vec<(&'static str, Attempt<'a>)>;

/// The number of different names in [`attempts`].
const KINDS: usize = 36;

fn own(text: &str) -> Text {
    Text { en: text.into(), zh: format!("我的 {text}") }
}

/// Adds every kind of text to a scenario. None of them is about one machine, which an edit could remove.
fn with_texts(mut scenario: Scenario) -> Scenario {
    (scenario.title, scenario.story) = (own("Title"), own("Story"));
    scenario.captions.insert(0, Cue { say: Some(own("Caption")), ..Cue::default() });
    scenario.view.buttons = vec![EventButton { label: own("Button"), actions: vec![Action::Heal] }];
    scenario.view.plain = true;
    scenario.words = serde_json::from_value(json!({ "master": "boss" })).unwrap();
    scenario
}

fn texts(scenario: &Scenario) -> (&Text, &Text, Vec<&Option<Text>>, &[EventButton], bool, &Words) {
    let captions = scenario.captions.iter().map(|cue| &cue.say).collect();
    (&scenario.title, &scenario.story, captions, &scenario.view.buttons, scenario.view.plain, &scenario.words)
}

fn built_in(name: &str) -> Scenario {
    parse(preset(name).unwrap().json).unwrap()
}

fn scenarios_of_lessons() -> Vec<Scenario> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../assets/course");
    let names: BTreeSet<_> = fs::read_dir(&folder).unwrap().map(|file| file.unwrap().file_name()).collect();
    let chapters = names.iter().filter_map(|name| name.to_str()?.strip_suffix(".en.md")).map(|name| {
        let [en, zh] = ["en", "zh"].map(|lang| fs::read_to_string(folder.join(format!("{name}.{lang}.md"))).unwrap());
        Lesson::from_prose(&en, &zh).unwrap()
    });
    let lessons = built_in_lessons().iter().map(|lesson| Lesson::parse(lesson.json).unwrap()).chain(chapters);
    let mut all = Vec::new();
    for step in lessons.flat_map(|lesson| lesson.steps) {
        for scenario in step.beside.map(|beside| *beside).into_iter().chain([step.snapshot.session.scenario]) {
            if !all.contains(&scenario) {
                all.push(scenario);
            }
        }
    }
    all
}

fn edited(player: &Player, edit: Edit) -> Scenario {
    match edit.change {
        Change::Run(session) => session.scenario,
        Change::Names(names) => {
            let mut player = player.clone();
            player.rename(names);
            player.scenario().clone()
        }
    }
}

fn kind_of(step: &Step) -> &'static str {
    match step {
        Step::AddTier(_) => "add a tier",
        Step::AddBalancers(..) => "add balancers",
        Step::RemoveTier(_) => "remove a tier",
        Step::Database(_) => "choose a database",
        Step::Balancers(_) => "choose balancers",
        Step::Entry(_) => "choose an entry",
        Step::Router(_) => "choose a router",
        Step::AddMachine(..) => "add a machine",
        Step::RemoveMachine(_) => "remove a machine",
        Step::Move(..) => "move a machine",
        Step::AddZone => "add a zone",
        Step::RemoveZone(_) => "remove a zone",
        Step::NameZone(..) => "name a zone",
        Step::Configure(_) => "configure a tier",
        Step::SpreadOverZones => "spread over zones",
        Step::ReadReplicas(_) => "read from replicas",
    }
}

fn in_builder(player: &Player) -> Attempts<'_> {
    let (scenario, layout) = (player.scenario(), player.scenario().layout());
    if scenario.paper_raft().is_some() {
        return Vec::new();
    }
    let mut steps: Vec<_> = tiers_to_add(scenario, Lang::En).into_iter().map(|offer| offer.step).collect();
    steps.extend([Step::AddZone, Step::SpreadOverZones]);
    let tiers: BTreeSet<Tier> = layout.parts().into_iter().map(|(_, part)| layout.tier(part)).collect();
    for tier in tiers {
        let panel = TierPanel::of(scenario, tier, Lang::En);
        steps.push(Step::RemoveTier(tier));
        steps.extend(panel.pickers.into_iter().flat_map(|picker| picker.choices).filter_map(|(_, step)| step));
        steps.extend(panel.counters.into_iter().flat_map(|counter| [counter.fewer, counter.more]));
    }
    if !scenario.network.zones.is_empty() {
        let name = Step::NameZone(0, "north".into(), "eu".into());
        steps.extend([name, Step::RemoveZone(0), Step::Move(Target::ClientGroup(0), Some(0))]);
    }
    let attempt = |step: Step| -> (_, Attempt) {
        (kind_of(&step), Box::new(move || Some(edited(player, step.edit(player, Lang::En).ok()?))))
    };
    steps.into_iter().map(attempt).collect()
}

fn on_stage(player: &Player) -> Attempts<'_> {
    let (scenario, names) = (player.scenario(), || Names::of_player(player));
    let mut all: Attempts = Vec::new();
    if let Some(mut form) = LogsForm::of(scenario, &names()) {
        form.logs.pop();
        all.push(("edit logs", Box::new(move || form.apply(scenario, Lang::En).ok())));
        all.push(("by hand", Box::new(|| Some(toggle_by_hand(scenario)))));
        all.push(("safety rule", Box::new(|| Some(toggle_rule(scenario, SafetyRule::ALL[0])))));
        return all;
    }
    let mut add = |kind, edit: Option<Edit>| all.push((kind, Box::new(move || Some(edited(player, edit.clone()?)))));
    if let Ok(Addition::Edit(edit)) = add_node(player, &names(), Lang::En) {
        add("add a standby", Some(edit));
    }
    if let Some(first) = scenario.layout().data.first() {
        add("remove a node", remove_node(player, 0, &names(), Lang::En).ok());
        add("rename", rename(player, *first, "mine", Lang::En).ok().flatten());
    }
    add("switch the manager", switch_manager(player, Lang::En));
    for setting in quick_settings(scenario, Lang::En) {
        add("quick setting", setting.select(usize::from(setting.selected == 0), player, Lang::En));
    }
    all
}

/// Returns the name of a field's kind, and the pointers and values that its control can set.
fn changes_of(field: &Field, document: &Value) -> (&'static str, Vec<(String, Value)>) {
    let current = document.pointer(&field.pointer).unwrap();
    let set = |value: Value| (field.pointer.clone(), value);
    match &field.control {
        Control::Number(_) => ("number", current.as_u64().map(|number| set(json!(number + 1))).into_iter().collect()),
        Control::Flag => ("flag", vec![set(json!(current != true))]),
        Control::Text(_) => ("text", vec![set(json!("typed"))]),
        Control::Present(on) => ("switch", vec![set(if current.is_null() { on.clone() } else { Value::Null })]),
        Control::Choice(choices) => ("choice", choices.iter().map(|choice| set(choice.contents.clone())).collect()),
        Control::Set(..) => ("set", toggled(document, field, 0).into_iter().collect()),
        Control::List(_) | Control::Item(_) => ("list", change_list(document, field).into_iter().collect()),
    }
}

fn in_settings(player: &Player) -> Attempts<'_> {
    let scenario = player.scenario();
    let mut all: Attempts = Vec::new();
    let mut add = |kind, change: Box<dyn Fn(&mut Draft)>| {
        let attempt = move || {
            let mut draft = Draft::of(scenario);
            change(&mut draft);
            Some(edited(player, Edit::of_settings(player, draft.scenario()?, Lang::En)))
        };
        all.push((kind, Box::new(attempt)));
    };
    let document = Draft::of(scenario).document().clone();
    let is_about_texts =
        |field: &Field| ["/title", "/story", "/view/plain"].iter().any(|it| field.pointer.starts_with(it));
    let fields = Page::ALL.iter().flat_map(|page| settings::fields(&document, *page, Lang::En));
    for (kind, changes) in fields.filter(|field| !is_about_texts(field)).map(|field| changes_of(&field, &document)) {
        for (pointer, value) in changes {
            add(kind, Box::new(move |draft| draft.set(&pointer, value.clone())));
        }
    }
    for timing in timings() {
        add("timings", Box::new(|draft| draft.lay(timing)));
    }
    for product in products().iter().map(Some).chain([None]) {
        add("product", Box::new(move |draft| draft.choose_product(product)));
    }
    for field in Draft::of(scenario).product_fields(Lang::En) {
        add("product setting", Box::new(move |draft| draft.type_setting(&field.setting.name, field.text.clone())));
    }
    all
}

fn as_text(player: &Player) -> Attempts<'_> {
    let scenario = player.scenario();
    let typed = move || {
        let mut editor = ScenarioText::default();
        editor.follow(scenario);
        let kept: Vec<_> = editor.text().lines().filter(|line| !line.starts_with("seed:")).collect();
        editor.type_in(&format!("{}\nseed: 4711\n", kept.join("\n")));
        let typed = editor.apply(scenario).unwrap_or_else(|| panic!("{:?} in {}", editor.error(), editor.text()));
        Some(edited(player, Edit::typed(player, typed, Lang::En)))
    };
    let mut all: Attempts = vec![("text view", Box::new(typed))];
    let assignments = [
        ("database.nodes", "5"),
        ("database", "patroni"),
        ("app.nodes", "4"),
        ("load", "20/s"),
        ("clients.timeout", "3s"),
    ];
    for (keys, value) in assignments {
        let set = move || parse(&set_key(&to_value(scenario), keys, value).ok()?.0.to_string()).ok();
        all.push(("--set", Box::new(set)));
    }
    all
}

fn attempts(player: &Player) -> Attempts<'_> {
    [in_builder, on_stage, in_settings, as_text].into_iter().flat_map(|edits| edits(player)).collect()
}

/// Makes edits of every kind in each scenario, and returns the kinds that were accepted. A small sample takes one edit of a kind.
fn assert_texts_are_kept(scenarios: impl IntoIterator<Item = Scenario>) -> BTreeSet<&'static str> {
    let mut accepted = BTreeSet::new();
    for (index, plain) in scenarios.into_iter().enumerate() {
        let (name, player) = (plain.title.en.clone(), Player::new(with_texts(plain)));
        let all = attempts(&player);
        for kind in all.iter().map(|(kind, _)| *kind).collect::<BTreeSet<_>>() {
            let mut of_kind: Vec<_> = all.iter().filter(|(other, _)| *other == kind).collect();
            let first = index % of_kind.len();
            of_kind.rotate_left(first);
            for after in of_kind.into_iter().take(sample_or(1, usize::MAX)).filter_map(|(_, attempt)| attempt()) {
                assert_eq!(texts(&after), texts(player.scenario()), "{kind} in '{name}'");
                accepted.insert(kind);
            }
        }
    }
    accepted
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn every_kind_of_edit_keeps_the_texts_of_the_built_in_scenarios() {
    let accepted = assert_texts_are_kept(sample_every(4, presets()).map(|preset| parse(preset.json).unwrap()));
    assert_eq!(accepted.len(), KINDS, "{accepted:?}");
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn every_kind_of_edit_keeps_the_texts_of_the_lessons_scenarios() {
    let accepted = assert_texts_are_kept(sample_every(12, scenarios_of_lessons()));
    assert!(accepted.len() > KINDS / 2, "{accepted:?}");
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn suggested_changes_keep_the_texts() {
    let mut changes = 0;
    for (index, preset) in presets().iter().enumerate() {
        let mut player = Player::new(with_texts(parse(preset.json).unwrap()));
        // Advice replays the run many times.
        let gets_advice = index.is_multiple_of(sample_or(24, 1)) && !player.scenario().is_service();
        if gets_advice {
            player.seek(SimTime::from_us(player.scenario().until_us));
        }
        let Suggestions { behind_outage, others, .. } = Suggestions::of(&player, None, Lang::En);
        let offers = gets_advice.then(|| Advice::of(&player, Lang::En)).flatten().into_iter().flat_map(|it| it.offers);
        let behind_outage = behind_outage.into_iter().map(|(change, _)| change);
        for change in offers.map(|offer| offer.setting.alternative).chain(behind_outage).chain(others) {
            assert_eq!(texts(&change.scenario), texts(player.scenario()), "{} in {}", change.name, preset.name);
            changes += 1;
        }
    }
    assert!(changes > presets().len(), "{changes}");
}

#[test]
fn a_button_follows_its_machine_and_goes_with_it() {
    let kill = |node: u8| read(&format!("events: [1s: kill {}]", char::from(b'A' + node))).unwrap().faults.scheduled;
    let button = |label: &str, nodes: &[u8]| EventButton {
        label: own(label),
        actions: nodes.iter().map(|node| kill(*node).remove(0).action).collect(),
    };
    let mut scenario = built_in("crash");
    scenario.view.buttons = vec![button("A", &[0]), button("B", &[1]), button("B and C", &[1, 2])];
    let player = Player::new(scenario);
    let after = edited(&player, remove_node(&player, 1, &Names::of_player(&player), Lang::En).unwrap());
    assert_eq!(after.view.buttons, [button("A", &[0]), button("B and C", &[1])]);
}

#[test]
fn another_product_changes_only_the_speed_of_the_view() {
    let scenario = with_texts(built_in("crash"));
    let mut draft = Draft::of(&scenario);
    draft.choose_product(product("patroni"));
    let after = draft.scenario().unwrap();
    assert_eq!(texts(&after), texts(&scenario));
    assert!(scenario.view.eye_times && !after.view.eye_times);
}

#[test]
fn typing_keeps_a_built_in_description_as_long_as_it_is_true() {
    let scenario = built_in("split-brain");
    for (line, has_story) in [("words: {master: boss}", true), ("load: 77/s", false)] {
        let mut editor = ScenarioText::default();
        editor.follow(&scenario);
        let text = format!("{}{line}\n", editor.text());
        editor.type_in(&text);
        let after = editor.apply(&scenario).unwrap();
        assert_eq!((&after.title, after.story == scenario.story), (&scenario.title, has_story), "{line}");
        editor.follow(&after);
        assert_eq!(editor.text(), text);
    }
}
