//! Two runs side by side: the same seed, clients and actions, and one setting changed.
//!
//! The first run is the lab's own, with everything that can be done there. The other one is a lab that [follows](Beside::follow) it:
//! after every frame and every wish it is brought to the same actions and the same moment. So whatever moves or undoes the first
//! run does it to both, without knowing of the second.

mod choose;
mod side;
mod stages;
mod worlds;

pub use choose::{body as choose, foot, prepare as ask};
use ha_lab_engine::compare::{Difference, Parting};
use ha_lab_engine::moment;
use ha_lab_engine::player::{Player, Session};
use ha_lab_engine::scenario::{Action, Scenario};
use ha_lab_sim::SimTime;
use ha_lab_systems::ha::Part;
use ha_lab_systems::sort;
use ha_lab_text::Lang;
pub use side::view as panel;
pub use stages::{mark, view};
use worlds::Worlds;
use yew::{Html, html};

use super::app::{Ask, Msg};
use super::browser;
use super::lab::{Dialog, Lab};
use super::parts::Button;
use super::workers::Told;

/// Its style sheet.
pub const STYLE: &str = include_str!("../../../../assets/styles/compare.css");
/// Real time in one frame for finding the first difference.
const LOOK_MS: f64 = 3.0;
/// How much of the first run's past the other one has at once, in simulated time. More comes as one goes there.
const EXPLORED_US: u64 = 600_000_000;
/// How long before a difference one wants to be to see it come.
const BEFORE_US: u64 = 500_000;

/// The other run.
pub struct Beside {
    /// Its stage, and the run itself.
    pub lab: Lab,
    /// What could be done only there.
    only: Vec<(SimTime, Action)>,
    parting: Parting,
    /// Of which courses of events.
    of: Courses,
    worlds: Worlds,
    /// What tells the runs apart, in this language.
    headings: (Lang, [String; 2]),
}

/// What tells two courses of events from what they were before: seed, branch and number of actions.
type Courses = (u64, u32, usize, usize);

/// What can be wished for.
#[derive(Clone)]
pub enum Wish {
    /// This beside the present run.
    With(Box<Scenario>),
    /// The settings as they stand in their form.
    Draft,
    /// A ready scenario, by its place on the shelf.
    Ready(usize),
    /// Go on with this run alone.
    Keep(usize),
    /// Go to where the runs part.
    Parting,
    /// Something on the second stage.
    There(Box<Msg>),
    /// Play both in many worlds, or stop.
    Worlds(bool),
    /// A worker has said something.
    Told(Told),
}

impl Beside {
    /// The scenario beside the lab's run, with what was done by hand only there.
    pub fn new(lab: &Lab, moment::Beside { scenario, only }: moment::Beside) -> Self {
        let mut twin = lab.twin(Player::with_seed(scenario, lab.player.seed()));
        let of = courses(&lab.player, &only);
        let actions = together(lab.player.actions(), &only);
        twin.player.follow(lab.player.seed(), &actions, lab.player.explored().min(SimTime::from_us(EXPLORED_US)));
        let parting = parting(&lab.player, &twin.player);
        let headings = (lab.lang, stages::headings([lab, &twin]));
        Self { lab: twin, only, parting, of, worlds: Worlds::default(), headings }
    }

    /// As a link has it.
    pub fn written(&self) -> moment::Beside {
        moment::Beside { scenario: self.lab.player.scenario().clone(), only: self.only.clone() }
    }

    /// Comes to the same moment with the same actions, and looks a little further for the first difference.
    #[inline(never)]
    pub fn follow(&mut self, page: &Lab) {
        let leader = &page.player;
        self.lab.heed(page);
        let actions;
        let actions = if self.only.is_empty() {
            leader.actions()
        } else {
            actions = together(leader.actions(), &self.only);
            &actions
        };
        self.lab.player.follow(leader.seed(), actions, leader.now());
        let of = courses(leader, &self.only);
        if of != self.of {
            self.of = of;
            self.parting = parting(leader, &self.lab.player);
            self.worlds = Worlds::default();
        }
        if self.headings.0 != page.lang {
            self.headings = (page.lang, stages::headings([page, &self.lab]));
        }
        let start = browser::now_ms();
        let until = leader.explored().min(self.lab.player.explored());
        self.parting.look(until, || browser::now_ms() - start > LOOK_MS);
    }

    /// Does something in this run alone, if it can be done. What came later there belongs to another course of events.
    pub fn act_there(&mut self, now: SimTime, action: &Action) -> bool {
        let can = self.lab.player.can(action).is_ok();
        if can {
            self.only.retain(|(at, _)| *at <= now);
            self.only.push((now, action.clone()));
        }
        can
    }
}

fn courses(leader: &Player, only: &[(SimTime, Action)]) -> Courses {
    (leader.seed(), leader.branch(), leader.actions().len(), only.len())
}

fn parting(one: &Player, other: &Player) -> Parting {
    Parting::new([one.session(), Session { seed: one.seed(), ..other.session() }])
}

/// The actions of both lists, in order of time.
fn together(actions: &[(SimTime, Action)], only: &[(SimTime, Action)]) -> Vec<(SimTime, Action)> {
    let mut all = [actions, only].concat();
    sort::by_key(&mut all, |(at, _)| *at); // stable: at one instant, first what was done in both
    all
}

/// Both runs, and their names' places.
fn both(lab: &Lab) -> Option<([&Lab; 2], &Beside)> {
    lab.beside.as_deref().map(|beside| ([lab, &beside.lab], beside))
}

/// The first difference so far.
pub fn first(lab: &Lab) -> Option<Difference> {
    lab.beside.as_ref()?.parting.first()
}

/// Whether undo has something to take back that was done only in the other run.
pub fn can_undo(lab: &Lab) -> bool {
    lab.beside.as_ref().is_some_and(|beside| !beside.only.is_empty())
}

/// Takes back what was done only in the other run, if that came last.
#[inline(never)]
pub fn undo(lab: &mut Lab) -> bool {
    let last = lab.player.actions().last().map(|(at, _)| *at);
    let Some(beside) = &mut lab.beside else { return false };
    let is_last = beside.only.last().is_some_and(|(at, _)| last.is_none_or(|last| *at >= last));
    is_last && beside.only.pop().is_some()
}

/// The address may ask for a second run: a link was opened, or the page was loaded again.
#[inline(never)]
pub fn settle(lab: &mut Lab) {
    let Some(word) = Lab::word_in_address().filter(|_| lab.beside.is_none() && lab.embed.is_none()) else { return };
    if let Ok(Some(asked)) = moment::Beside::from_link(&word) {
        lab.beside = Some(Box::new(Beside::new(lab, asked)));
        lab.hint = false;
    }
}

/// Does it; tells whether the stages may have another size now.
#[inline(never)]
pub fn fulfil(lab: &mut Lab, wish: Wish, ask: &Ask) -> bool {
    match wish {
        Wish::With(scenario) => begin(lab, *scenario),
        Wish::Draft => {
            if let Some(scenario) = lab.draft.as_ref().and_then(ha_lab_view::form::Draft::scenario) {
                begin(lab, scenario);
            }
        }
        Wish::Ready(place) => {
            if let Some(scenario) = lab.shelf.get(place).cloned() {
                begin(lab, scenario);
            }
        }
        Wish::Keep(0) => lab.put_beside(None),
        Wish::Keep(_) => {
            if let Some(beside) = lab.beside.take() {
                // What cannot be done there was passed over, and does not go along.
                let alone = beside.lab.player.carry_over(beside.lab.player.scenario().clone());
                lab.take_over(alone.player);
            }
        }
        Wish::Parting => {
            if let Some(first) = first(lab) {
                lab.pace.playing = false;
                lab.go(SimTime::from_us(first.at.us().saturating_sub(BEFORE_US)));
            }
            return false;
        }
        Wish::There(msg) => {
            there(lab, *msg);
            return false;
        }
        Wish::Worlds(begins) => {
            if let Some(mut beside) = lab.beside.take() {
                if begins {
                    // Two stages that go on moving would take as much of the processor as the worlds.
                    lab.pace.playing = false;
                    beside.worlds.start([&lab.player, &beside.lab.player], ask);
                } else {
                    beside.worlds.stop();
                }
                lab.beside = Some(beside);
            }
            return false;
        }
        Wish::Told(told) => {
            if let Some(beside) = &mut lab.beside {
                beside.worlds.hear(told);
            }
            return false;
        }
    }
    true
}

/// Puts a scenario beside the present run, and plays both from the start.
fn begin(lab: &mut Lab, mut scenario: Scenario) {
    scenario.forget_story_of(lab.player.scenario());
    lab.dialog = None;
    lab.draft = None;
    // The diagram shows one run only.
    lab.spacetime = None;
    lab.dirty = true;
    let beside = Beside::new(lab, moment::Beside { scenario, only: Vec::new() });
    lab.put_beside(Some(Box::new(beside)));
    lab.go(SimTime::ZERO);
    lab.notice = None;
    lab.pace.playing = true;
}

/// Something on the second stage is meant for both: for the same machine, wherever it stands.
fn there(lab: &mut Lab, msg: Msg) {
    let Some(beside) = lab.beside.as_deref() else { return };
    let twin = |machine| lab.playing(beside.lab.part(machine));
    match msg {
        Msg::Act(action) => lab.act(action),
        Msg::Select(machine) => lab.selected = twin(machine).unwrap_or(lab.selected),
        Msg::Open(Dialog::Faults(machine)) => match twin(machine) {
            Some(machine) => lab.dialog = Some(Dialog::Faults(machine)),
            None => lab.say(lab.lang.compare().only_there),
        },
        Msg::Link(index) => {
            let ends = |lab: &Lab, link: &ha_lab_view::Link| -> [Option<Part>; 2] {
                [Some(lab.part(link.ends.0)), link.ends.1.map(|end| lab.part(end))]
            };
            let Some(wanted) = beside.lab.plan.links.get(index).map(|link| ends(&beside.lab, link)) else { return };
            match lab.plan.links.iter().position(|link| ends(lab, link) == wanted) {
                Some(here) => lab.toggle(here),
                None => toggle_there(lab, index),
            }
        }
        _ => {}
    }
}

/// A wire that only the second stage has.
fn toggle_there(lab: &mut Lab, index: usize) {
    let Some(beside) = &mut lab.beside else { return };
    let before = beside.lab.player.actions_done();
    beside.lab.toggle(index);
    let new = beside.lab.player.actions().get(before..).unwrap_or_default();
    beside.only.extend_from_slice(new);
    lab.save();
}

/// The way to another run beside this one.
#[inline(never)]
pub fn door(lab: &Lab, ask: &Ask) -> Html {
    if lab.class.as_ref().is_some_and(|class| class.pair.is_some()) {
        return html! {};
    }
    Button { test: "what-if".into(), text: lab.lang.compare().open, ..Button::default() }
        .html(ask, Msg::Open(Dialog::WhatIf))
}
