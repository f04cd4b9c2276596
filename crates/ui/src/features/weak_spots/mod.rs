//! "Find the weak spots": Web Workers try every single failure, a dialog lists the results, and the stage marks the weak spots.
//!
//! The search continues while the dialog is closed, and its results last until the system changes. A row opens as an excursion.

mod marks;
mod view;

use ha_lab_engine::scenario::{Action, Scenario};
use ha_lab_view::results::weak_spots;
use ha_lab_view::text::weak_spots::FaultTexts;
use yew::{Html, html};

use crate::browser::pool::PoolMessage;
use crate::core::{Dialog, Effect, Event, Excursion, Feature, Lab, Link, Slot, Slots, Tab};
use crate::widgets::added_nodes::with_note;
use crate::widgets::button::Button;
use crate::widgets::dialog;
use crate::widgets::icons::Icon;
use crate::widgets::weak_spots::{Search, styles, way_back};

#[derive(Default)]
pub struct WeakSpots {
    /// The search for the lab's system, once the user has started it.
    search: Option<Search>,
    /// The fault of the row that was opened last, and the scenario that replays it.
    opened: Option<(Action, Scenario)>,
    /// Whether the lab shows that scenario.
    is_replaying: bool,
}

#[derive(Clone)]
pub enum Msg {
    Start,
    Stop,
    /// Opens the run of this fault's row.
    Open(Action),
    /// Returns from a row's run to the table.
    Back,
    Worker(PoolMessage),
}

impl Feature for WeakSpots {
    type Msg = Msg;

    fn update(&mut self, msg: Msg, lab: &mut Lab, link: &Link<Msg>) -> Vec<Effect> {
        match (msg, &mut self.search) {
            (Msg::Start, search) => *search = Some(Search::start(lab.player().scenario(), &link.reform(Msg::Worker))),
            (Msg::Back, _) => return vec![Effect::EndExcursion, Effect::Dismiss, Effect::Open(Dialog::WeakSpots)],
            (Msg::Stop, Some(search)) => search.stop(),
            (Msg::Worker(message), Some(search)) => search.handle(message),
            (Msg::Open(fault), Some(search)) => {
                let Some(row) = search.row(&fault) else { return Vec::new() };
                let (scenario, at) = weak_spots::replay(row.worst(), lab.player().scenario());
                self.opened = Some((fault, scenario.clone()));
                return vec![
                    Effect::StartExcursion(Box::new(Excursion { scenario, at, outage: None })),
                    Effect::TogglePlay,
                ];
            }
            (_, None) => {}
        }
        Vec::new()
    }

    fn on_event(&mut self, event: &Event, lab: &mut Lab, link: &Link<Msg>) -> Vec<Effect> {
        match event {
            Event::DialogChanged if lab.dialog() == Some(Dialog::WeakSpots) && self.search.is_none() => {
                return self.update(Msg::Start, lab, link);
            }
            Event::RunReplaced => {
                let scenario = lab.player().scenario();
                self.search.take_if(|search| !weak_spots::is_same_system(&search.scenario, scenario));
                self.is_replaying = self.opened.as_ref().is_some_and(|(_, opened)| opened == scenario);
            }
            _ => {}
        }
        Vec::new()
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Option<Html> {
        // A lesson or a comparison has its own subject.
        if lab.is_stage_only() || lab.is_half() || lab.twin().is_some() || lab.env().is_lesson {
            return None;
        }
        let t = FaultTexts::of(lab.lang());
        let is_on_stage = self.search.is_some() || lab.is_building() && lab.plan().service.is_some();
        let button =
            |class, icon| Button { test_id: "weak-spots".into(), class, icon, text: t.find, ..Button::default() };
        let open = Effect::Open(Dialog::WeakSpots);
        match slot {
            Slot::StageTools if is_on_stage => {
                self.way_back(lab, link).or_else(|| Some(button("quiet", Some(Icon::Alert)).html(&link.effects, open)))
            }
            Slot::Toolbar if !is_on_stage => Some(button("", None).html(&link.effects, open)),
            Slot::Tab(Tab::Metrics) => {
                let button = Button { test_id: "metrics-weak-spots".into(), ..button("small-text", None) };
                Some(html! { <p class="door">{ button.html(&link.effects, open) }</p> })
            }
            Slot::PictureMarks => Some(html! { <>{ styles() }{ marks::view(self.search.as_ref()?, lab) }</> }),
            Slot::Dialog(Dialog::WeakSpots) => {
                let search = self.search.as_ref()?;
                let opened = self.opened.as_ref().map(|(fault, _)| fault);
                let (body, footer) = (view::body(search, opened, lab, link), view::footer(search, lab, link));
                let description = &with_note(lab, t.explain);
                let content = dialog::Content {
                    class: "ws-dialog",
                    title: t.title,
                    description,
                    body,
                    footer,
                    has_changes: false,
                };
                Some(content.html(lab, &link.effects, slots))
            }
            _ => None,
        }
    }

    fn is_frequent(msg: &Msg) -> bool {
        matches!(msg, Msg::Worker(_))
    }
}

impl WeakSpots {
    /// Renders the button that returns to the table, and the result of the row, while the lab shows its run.
    fn way_back(&self, lab: &Lab, link: &Link<Msg>) -> Option<Html> {
        let (fault, scenario) = self.opened.as_ref().filter(|_| self.is_replaying)?;
        let search = self.search.as_ref()?;
        let run = search.row(fault)?.runs().iter().find(|run| run.seed == scenario.seed)?;
        let result = ha_lab_view::text::weak_spots::outcome(lab.lang(), run);
        Some(way_back("weak-spots", FaultTexts::of(lab.lang()).back, result, link, Msg::Back))
    }
}
