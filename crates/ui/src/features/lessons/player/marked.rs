//! The events that a step keeps in the picture: an outline or an arrow on the stage, and a line for each below it.

use ha_lab_engine::lesson::{MarkedEvent, Step};
use ha_lab_sim::SimTime;
use ha_lab_view::drawing::fixed::whole;
use ha_lab_view::lesson::either;
use ha_lab_view::lesson::marked::{self, Among, Mark};
use ha_lab_view::stage::spotlight;
use yew::{Html, html};

use crate::core::Lab;
use crate::widgets::styles::{class_list, position_style};

/// The marked events that have happened by the playhead.
#[derive(Default)]
pub struct Marks {
    found: Vec<Mark>,
    /// What they were searched for. The search is too slow for every frame.
    inputs: Option<Inputs>,
}

#[derive(PartialEq)]
struct Inputs {
    marked: Vec<MarkedEvent>,
    step_at: SimTime,
    is_prediction: bool,
    branch: u32,
    key_events: usize,
    /// The times of the run and of the one beside it, while they are paused.
    paused_at: Option<(SimTime, Option<SimTime>)>,
}

impl Marks {
    /// Searches again if the step or the run has changed.
    pub fn follow(&mut self, lab: &mut Lab, step: Option<&Step>) {
        let (player, beside) = (lab.player(), lab.twin().map(|twin| twin.lab.player()));
        let step = step.filter(|step| !lab.is_seeking() && (!step.marked.is_empty() || step.forecast().is_some()));
        let is_paused = !lab.pace().playing;
        let inputs = step.map(|step| Inputs {
            marked: step.marked.clone(),
            step_at: step.snapshot.session.now,
            is_prediction: step.forecast().is_some() || step.answered_at.is_some(),
            branch: player.branch(),
            key_events: player.key_events().len(),
            paused_at: is_paused.then(|| (player.now(), beside.map(ha_lab_engine::player::Player::now))),
        });
        if inputs == self.inputs {
            return;
        }
        let among = if is_paused { Among::All } else { Among::KeyEvents };
        let found = step.map_or_default(|step| marked::of_step(player, beside, step, among));
        self.inputs = inputs;
        if found != self.found {
            self.found = found;
            lab.request_render();
        }
    }

    /// Renders the outlines and the arrows.
    pub fn overlay(&self, lab: &Lab) -> Option<Html> {
        let plan = lab.plan();
        let arrow = |mark: &Mark| {
            let (d, class) = (mark.arrow(plan)?, class_list(&[("failing", mark.has_failed)]));
            Some(html! { <g {class} data-testid="marked-message"><path d={d.clone()} /><path {d} /></g> })
        };
        let alone = self.found.iter().filter(|mark| mark.arrow(plan).is_none());
        let machines: Vec<_> = alone.flat_map(|mark| [mark.machine, mark.to]).flatten().collect();
        let outline = |rect| html! { <div class="l-subject l-marked" data-testid="marked-machine" style={position_style(rect)}></div> };
        (!self.found.is_empty()).then(|| {
            html! {
                <div class="l-spotlight" aria-hidden="true">
                    <>{ for spotlight::outlines(plan, &machines).into_iter().map(outline) }</>
                    <svg class="l-arrows" viewBox={format!("0 0 {} {}", whole(plan.width), whole(plan.height))}>
                        { for self.found.iter().filter_map(arrow) }
                    </svg>
                </div>
            }
        })
    }

    /// Renders the time and the label of each event.
    pub fn list(&self, lab: &Lab) -> Option<Html> {
        let item = |mark: &Mark| {
            html! {
                <li class={class_list(&[("failing", mark.has_failed)])}>
                    <time>{ ha_lab_text::sequence::time(lab.lang(), mark.at, 1) }</time>{ " " }{ either(lab.lang(), &mark.label) }
                </li>
            }
        };
        (!self.found.is_empty()).then(|| {
            html! {
                <section class="l-events" aria-label={lab.lang().lesson().marked_events}>
                    <ol data-testid="marked">{ for self.found.iter().map(item) }</ol>
                </section>
            }
        })
    }
}
