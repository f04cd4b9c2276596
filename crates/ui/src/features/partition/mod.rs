//! Network partitions and zones on the stage: their boxes, and making and healing a partition.
//!
//! The core's plan already has the machines on their sides. This feature draws what is around them.

mod areas;
mod chooser;
mod drag;

use ha_lab_sim::MachineId;
use ha_lab_view::drawing::geometry::Point;
use ha_lab_view::stage::partition::{split_action, split_by_line, suggestion};
use yew::{Html, html};

use self::drag::Drag;
use crate::browser;
use crate::core::{Dialog, Effect, Event, Feature, Key, Lab, Link, Shortcut, Slot, Slots};
use crate::widgets::button::Button;
use crate::widgets::icons::Icon;
use crate::widgets::styles::{Styles, class_list};

const STYLES: &str = include_str!("../../../../../assets/styles/partition.css");
/// How long the machines take to move to their sides. It must be longer than the transition in the style sheet.
const MOVE_MS: f64 = 700.0;

/// The sides and zones on the stage, and the controls for a partition.
#[derive(Default)]
pub struct Partition {
    /// The machines that the dialog has on the first side.
    first_side: Vec<MachineId>,
    /// Whether the dialog has paused the run.
    has_paused: bool,
    drag: Option<Drag>,
    /// The machines on each side when the runs were last laid out.
    sides: Vec<Vec<MachineId>>,
    /// The browser's time at which the machines started to move.
    moving_since_ms: Option<f64>,
}

#[derive(Clone)]
pub enum Msg {
    /// Opens the dialog.
    Choose,
    /// Moves a machine to the other side in the dialog.
    Move(MachineId),
    /// Makes the partition that the dialog shows.
    Split,
    Press(Drag),
    DragTo(Point),
    Release(Point),
    CancelDrag,
}

impl Partition {
    /// Returns the two sides that the dialog shows.
    fn chosen(&self, lab: &Lab) -> [Vec<MachineId>; 2] {
        let side = |is_first| lab.names().hosts().filter(|id| self.first_side.contains(id) == is_first).collect();
        [true, false].map(side)
    }

    /// Returns the effects of a line that has been drawn.
    fn cut_along(drag: &Drag, lab: &Lab) -> Vec<Effect> {
        let twin = lab.twin().map(|twin| &twin.lab);
        let (run, other) = match twin {
            Some(twin) if drag.is_on(twin) => (twin, Some(lab)),
            _ => (lab, twin),
        };
        match split_by_line(run.plan(), drag.from, drag.to) {
            Some(sides) => vec![split(run, &sides, other)],
            None => vec![Effect::Notify(lab.lang().partition().missed.into())],
        }
    }
}

/// Returns the effect that partitions a run, and the other run of a comparison with it.
fn split(run: &Lab, sides: &[Vec<MachineId>; 2], other: Option<&Lab>) -> Effect {
    let other = other.map(|other| &other.player().world().config().layout);
    Effect::Act(split_action(&run.player().world().config().layout, sides, other))
}

/// Whether the user of this window may inject faults.
fn has_controls(lab: &Lab) -> bool {
    lab.has_controls()
}

impl Feature for Partition {
    type Msg = Msg;

    fn update(&mut self, msg: Msg, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        match msg {
            Msg::Choose => {
                let current = lab.plan().sides().next().map(|side| side.machines.clone());
                self.first_side = current.unwrap_or_else(|| suggestion(lab.player().world()));
                return vec![Effect::Open(Dialog::Split)];
            }
            Msg::Move(machine) if self.first_side.contains(&machine) => self.first_side.retain(|id| *id != machine),
            Msg::Move(machine) => self.first_side.push(machine),
            Msg::Split => {
                let twin = lab.twin().map(|twin| &twin.lab);
                return vec![Effect::CloseDialog, split(lab, &self.chosen(lab), twin)];
            }
            Msg::Press(drag) => self.drag = Some(drag),
            Msg::DragTo(to) => self.drag = self.drag.take().map(|drag| drag.ending_at(to)),
            Msg::Release(to) => {
                let drag = self.drag.take().map(|drag| drag.ending_at(to)).filter(Drag::is_line);
                return drag.map_or_else(Vec::new, |drag| Self::cut_along(&drag, lab));
            }
            Msg::CancelDrag => self.drag = None,
        }
        Vec::new()
    }

    fn on_event(&mut self, event: &Event, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        match event {
            Event::LayoutChanged => {
                let runs = std::iter::once(&*lab).chain(lab.twin().map(|twin| &twin.lab));
                let sides: Vec<_> = runs.flat_map(|run| run.plan().sides()).map(|side| side.machines.clone()).collect();
                if sides != self.sides {
                    (self.sides, self.moving_since_ms) = (sides, Some(browser::now_ms()));
                }
            }
            Event::DialogChanged if lab.dialog() == Some(Dialog::Split) => {
                self.has_paused |= lab.pace().playing;
                lab.pause();
            }
            Event::DialogChanged if std::mem::take(&mut self.has_paused) => lab.play(),
            Event::RunReplaced => (self.drag, self.sides) = (None, Vec::new()),
            Event::Tick { .. } if self.moving_since_ms.is_some_and(|since| browser::now_ms() - since > MOVE_MS) => {
                self.moving_since_ms = None;
                lab.request_render();
            }
            _ => {}
        }
        Vec::new()
    }

    fn is_busy(&self, _: &Lab) -> bool {
        self.moving_since_ms.is_some()
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Option<Html> {
        let drag = self.drag.as_ref().filter(|drag| drag.is_on(lab));
        match slot {
            Slot::PictureGround => {
                let class = class_list(&[("ground", true), ("moving", self.moving_since_ms.is_some())]);
                Some(html! {
                    <div {class}>
                        <Styles css={STYLES} />
                        { areas::boxes(lab) }
                        if has_controls(lab) { { drag::surface(lab, drag.is_some(), link) } }
                    </div>
                })
            }
            Slot::PictureMarks => Some(html! {
                <>
                    { areas::headings(lab) }
                    if has_controls(lab) { { areas::heal_button(lab, &link.effects) } }
                    if let Some(drag) = drag { { drag.preview(lab) } }
                </>
            }),
            Slot::StageTools => {
                let t = lab.lang().partition();
                let (test_id, icon) = ("split-open".into(), Some(Icon::Scissors));
                let button =
                    Button { test_id, class: "quiet", icon, text: t.split, title: t.split_tip, ..Button::default() };
                Some(button.html(link, Msg::Choose))
            }
            Slot::Dialog(Dialog::Split) => Some(chooser::view(&self.chosen(lab), lab, link, slots)),
            _ => None,
        }
    }

    fn shortcut(&self, key: &Key, _: &Lab) -> Shortcut<Msg> {
        if self.drag.is_some() && key.name == "Escape" { Shortcut::Send(Msg::CancelDrag) } else { Shortcut::Unhandled }
    }
}

#[cfg(test)]
mod tests {
    use ha_lab_sim::SimTime;

    use super::*;

    #[test]
    fn the_suggested_split_isolates_the_master_until_it_is_undone() {
        let (mut lab, mut feature, link) = (Lab::with_builtin("crash"), Partition::default(), Link::noop());
        lab.seek_silently(SimTime::from_us(1_000_000));
        feature.update(Msg::Choose, &mut lab, &link);
        let Some(Effect::Act(action)) = feature.update(Msg::Split, &mut lab, &link).pop() else { panic!("no action") };
        lab.act(action);
        lab.refresh_plans();
        let sides: Vec<usize> = lab.plan().sides().map(|side| side.machines.len()).collect();
        assert_eq!(sides, [1, 5]);
        lab.undo();
        lab.refresh_plans();
        assert_eq!(lab.plan().sides().count(), 0);
    }

    #[test]
    fn the_run_waits_for_the_dialog() {
        let mut page = crate::headless::Headless::open_simple("?lang=en");
        page.click("split-open");
        assert!(!page.is_playing());
        page.click("split");
        assert!(page.is_playing());
    }
}
