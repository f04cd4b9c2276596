//! Tests of the list of the user's own systems.

use ha_lab_engine::scenario::read;
use ha_lab_view::edit::Edit;
use ha_lab_view::edit::build::{Step, Template};

use super::super::{FileOpener, Msg as MenuMsg, Scenarios};
use super::list::KEY;
use super::*;
use crate::browser::Store;
use crate::core::{Controls, Feature, Link, Mode};

/// A browser tab. All tabs of a test share their local storage.
struct Tab {
    lab: Lab,
    menu: Scenarios,
}

impl Tab {
    fn new() -> Self {
        Self { lab: Lab::with_builtin("crash"), menu: Scenarios::default() }
    }

    fn publish(&mut self, event: &Event) {
        self.menu.on_event(event, &mut self.lab, &Link::noop());
        for effect in FileOpener::default().on_event(event, &mut self.lab, &Link::noop()) {
            self.apply(effect);
        }
    }

    /// Applies an effect as the app does, and runs a frame.
    fn apply(&mut self, effect: Effect) {
        self.publish(&Event::Applying(Box::new(effect.clone())));
        match effect {
            Effect::Edit(edit) => self.lab.edit(*edit),
            Effect::Act(action) => self.lab.act(action),
            Effect::Undo => self.lab.undo(),
            Effect::Load(scenario) => self.lab.open_scenario(*scenario),
            Effect::OpenSnapshot(snapshot, _) => self.lab.open_shared(*snapshot),
            Effect::Publish(event) => self.publish(&event),
            _ => {}
        }
        self.lab.take_events().iter().for_each(|event| self.publish(event));
        self.publish(&Event::Applied);
        self.publish(&Event::Frame { played: false });
    }

    fn send(&mut self, msg: MenuMsg) {
        for effect in self.menu.update(msg, &mut self.lab, &Link::noop()) {
            self.apply(effect);
        }
    }

    fn start(&mut self, template: Template) {
        self.apply(Effect::Edit(Box::new(Edit::start_from(template.scenario(), Lang::En))));
    }

    fn take(&mut self, step: &Step) {
        self.apply(Effect::Edit(Box::new(step.edit(self.lab.player(), Lang::En).unwrap())));
    }

    fn paste(&mut self, title: &str) {
        self.apply(Effect::Publish(Event::TextPasted(format!("title: {title}").into())));
    }

    /// Opens the menu, and returns its systems.
    fn listed(&mut self) -> Vec<Scenario> {
        self.lab.set_dialog(Some(Dialog::Scenarios));
        self.publish(&Event::DialogChanged);
        self.lab.set_dialog(None);
        self.lab.take_events();
        self.menu.own.rows.iter().map(|row| row.system.session.scenario.clone()).collect()
    }

    fn titles(&mut self) -> Vec<String> {
        self.listed().into_iter().map(|scenario| scenario.title.en).collect()
    }

    fn scenario(&self) -> Scenario {
        self.lab.player().scenario().clone()
    }
}

#[test]
fn a_built_service_is_listed_once_in_a_later_tab_and_opens() {
    let mut tab = Tab::new();
    tab.start(Template::WebService);
    (0..3).for_each(|_| tab.take(&Step::AddZone));
    tab.apply(Effect::Undo);
    let service = tab.scenario();
    tab.start(Template::EtcdCluster);

    let mut later = Tab::new();
    assert_eq!(later.listed(), [tab.scenario(), service.clone()]);
    later.send(MenuMsg::Own(Msg::Open(1)));
    assert_eq!(later.scenario(), service);
}

#[test]
fn built_in_scenarios_and_other_peoples_links_are_not_listed() {
    let mut tab = Tab::new();
    tab.apply(Effect::Edit(Box::new(Edit::start_from(Lab::with_builtin("failsafe").session().scenario, Lang::En))));
    tab.apply(Effect::OpenSnapshot(Box::new(Lab::with_own_service().snapshot()), None));
    assert_eq!(tab.listed(), []);
}

#[test]
fn added_nodes_belong_to_the_system_and_faults_do_not() {
    let mut tab = Tab::new();
    tab.apply(Effect::Act(Action::MachineCrash { on: ha_lab_engine::scenario::Target::Node(1) }));
    assert_eq!(tab.listed(), []);
    (0..2).for_each(|_| tab.apply(Effect::Act(Action::AddNode)));
    tab.apply(Effect::Undo);

    let mut later = Tab::new();
    assert_eq!(later.listed().len(), 1);
    assert!(later.menu.own.rows[0].machines.contains('D'), "{}", later.menu.own.rows[0].machines);
    later.send(MenuMsg::Own(Msg::Open(0)));
    assert_eq!(later.lab.player().actions(), [(SimTime::ZERO, Action::AddNode)]);
}

#[test]
fn typing_changes_a_system_and_pasting_another_over_it_keeps_both() {
    let mut tab = Tab::new();
    tab.start(Template::WebService);
    let mut typed = |text: &str| {
        tab.apply(Effect::Edit(Box::new(Edit::typed(tab.lab.player(), read(text).unwrap(), Lang::En))));
        tab.listed().len()
    };
    let text = ha_lab_engine::scenario::to_yaml(&Template::WebService.scenario());
    assert_eq!(typed(&text.replace("A web service", "My shop")), 1);
    assert_eq!(typed(ha_lab_view::forms::scenario_text::EXAMPLE), 2);
}

#[test]
fn two_tabs_that_change_the_same_system_keep_both_versions() {
    let (mut first, mut second) = (Tab::new(), Tab::new());
    first.start(Template::WebService);
    second.listed();
    second.send(MenuMsg::Own(Msg::Open(0)));
    first.take(&Step::AddZone);
    second.take(&Step::AddMachine(ha_lab_engine::scenario::Target::App(0), None));
    first.take(&Step::AddZone);
    assert_eq!(Tab::new().listed(), [first.scenario(), second.scenario()]);
}

#[test]
fn a_removed_system_can_be_put_back() {
    let mut tab = Tab::new();
    tab.paste("One");
    tab.paste("Two");
    tab.listed();
    tab.send(MenuMsg::Own(Msg::ToggleRemoved(0)));
    assert_eq!(Tab::new().titles(), ["One"]);
    tab.send(MenuMsg::Own(Msg::ToggleRemoved(0)));
    assert_eq!(Tab::new().titles(), ["Two", "One"]);
}

#[test]
fn a_full_list_deletes_nothing_and_offers_the_new_systems_file() {
    let mut tab = Tab::new();
    (0..MAX_SYSTEMS).for_each(|number| tab.paste(&format!("System {number}")));
    assert!(tab.lab.notice_button().is_none());
    tab.paste("One more");
    assert!(tab.lab.notice().unwrap().starts_with("This system isn't stored"));
    assert!(matches!(tab.lab.notice_button(), Some((_, Effect::Download(name, _))) if name.contains("one-more")));
    assert_eq!(tab.titles()[0], "One more");
    let titles = Tab::new().titles();
    assert_eq!((titles.len(), &*titles[MAX_SYSTEMS - 1]), (MAX_SYSTEMS, "System 0"));
}

#[test]
fn a_full_storage_is_reported_once_for_each_system_and_loses_no_other() {
    let mut tab = Tab::new();
    tab.paste("Stored");
    store::set_full(true);
    let warning = Some(Lang::En.own_systems().cannot_store);
    tab.start(Template::WebService);
    assert_eq!(tab.lab.notice(), warning);
    tab.take(&Step::AddZone);
    assert_ne!(tab.lab.notice(), warning);
    assert_eq!(tab.listed()[0], tab.scenario());
    assert_eq!(tab.menu.own.rows.iter().map(|row| row.is_stored).collect::<Vec<_>>(), [false, true]);

    store::set_full(false);
    tab.take(&Step::AddZone);
    assert_eq!(Tab::new().listed(), tab.listed());
}

#[test]
fn a_refused_change_is_stored_in_place_of_its_earlier_version_when_there_is_room() {
    let mut tab = Tab::new();
    tab.start(Template::WebService);
    store::set_full(true);
    (0..2).for_each(|_| tab.take(&Step::AddZone));
    store::set_full(false);
    tab.publish(&Event::Saving);
    assert_eq!(Tab::new().listed(), [tab.scenario()]);
}

#[test]
fn an_embedded_lab_neither_writes_nor_shows_the_list() {
    Tab::new().paste("Mine");
    let stored = Store::Local.get(KEY);
    let mut embedded = Tab::new();
    embedded.lab.switch_mode(Mode::Embedded(Controls::All));
    embedded.start(Template::WebService);
    assert_eq!((embedded.listed(), Store::Local.get(KEY)), (vec![], stored));
}

#[test]
fn format_1_opens_and_keeps_an_entry_that_cannot_be_read() {
    let session = include_str!("../../../../../../tests/data/session.json");
    let entries =
        format!(r#"{{"changed_ms": 2, "session": {{"later": true}}}}, {{"changed_ms": 1, "session": {session}}}"#);
    Store::Local.set(KEY, &format!(r#"{{"version": 1, "systems": [{entries}]}}"#));
    let mut tab = Tab::new();
    tab.paste("New");
    assert_eq!(Tab::new().listed(), [tab.scenario(), Session::from_json(session).unwrap().scenario]);
    assert!(Store::Local.get(KEY).unwrap().contains(r#"{"later":true}"#));
}

#[test]
fn the_list_of_a_later_release_is_not_overwritten() {
    let later = r#"{"version": 2, "all": []}"#;
    Store::Local.set(KEY, later);
    let mut tab = Tab::new();
    tab.paste("New");
    assert_eq!(Store::Local.get(KEY).as_deref(), Some(later));
    assert_eq!(tab.lab.notice(), Some(Lang::En.own_systems().cannot_store));
}

#[test]
fn a_system_from_an_earlier_release_is_listed_once() {
    let scenario = read("title: Shop\napp: 4\ndatabase: 2").unwrap();
    let is_listed = || List::default().list().any(|(system, _)| system.session.scenario == scenario);
    Store::Local.set("session", &Session::of(scenario.clone()).to_json());
    let mut page = crate::headless::Headless::open_simple("?lang=en");
    assert!(is_listed());

    List::default().remove(&scenario);
    page.wait_ms(3_000);
    page.visit("?lang=en");
    assert!(*page.lab().player().scenario() == scenario && !is_listed());
}
