//! The picture of each step of a lesson, for a handout. The runs are simulated in slices, so that the page stays responsive.

use std::collections::VecDeque;

use ha_lab_engine::lesson::{Lesson, Panel, Step};
use ha_lab_engine::player::{Player, Session};
use ha_lab_engine::scenario::{Drawing, Text};
use ha_lab_sim::SimTime;
use ha_lab_text::Lang;

use crate::export::figure::{self, FigureOptions};

/// The width of an outage breakdown, which spans the page.
const BREAKDOWN_WIDTH: f64 = 960.0;

/// The pictures of a lesson's steps, as far as they have been drawn.
pub struct Pictures {
    options: FigureOptions,
    /// The SVG documents of each step. A comparison has two.
    drawn: Vec<Vec<String>>,
    /// The outage breakdown of each step that shows one.
    breakdowns: Vec<Option<String>>,
    /// The runs that are left to draw: the step, the run, and the step's panels and drawing.
    pending: VecDeque<(usize, Session, Vec<Panel>, Drawing)>,
    /// The player of the first pending run, and its target time.
    running: Option<(Player, SimTime)>,
}

impl Pictures {
    /// Starts drawing what each step shows: its stage, its space-time diagram or its block diagram.
    pub fn new(lesson: &Lesson, options: FigureOptions) -> Self {
        let (mut drawn, mut pending) = (vec![Vec::new(); lesson.steps.len()], VecDeque::new());
        for (index, step) in lesson.steps.iter().enumerate().filter(|(_, step)| !step.is_text_only) {
            let panels = step.panels();
            if let Some(model) = step.calculator.as_ref().filter(|_| panels.contains(&Panel::Calculator)) {
                drawn[index].push(figure::block_diagram(model.block(options.lang == Lang::Zh), &options));
            } else {
                pending.extend(runs(step).into_iter().map(|run| (index, run, panels.clone(), step.drawn())));
            }
        }
        Self { options, breakdowns: vec![None; drawn.len()], drawn, pending, running: None }
    }

    /// Draws more pictures, until all are done or `should_stop` returns true.
    pub fn advance(&mut self, should_stop: impl Fn() -> bool) {
        while let Some((step, session, panels, drawing)) = self.pending.front() {
            let (player, to) = self.running.get_or_insert_with(|| session.clone().resume());
            let reached = player.play(*to, &should_stop);
            // A violation that no fault explains stops the run for good.
            if reached >= *to || player.violation().is_some_and(|violation| violation.because.is_none()) {
                player.seek(reached);
                let is_alone = panels.contains(&Panel::SequenceAlone);
                self.drawn[*step].extend((!is_alone).then(|| match () {
                    () if panels.contains(&Panel::Diagram) => figure::spacetime(player, &self.options),
                    () if drawing.is_whole() => figure::stage(player, &self.options),
                    () => figure::stage_of_step(player, &self.options, drawing),
                }));
                if is_alone || panels.contains(&Panel::Sequence) {
                    let choices = crate::sequence::options(player, drawing);
                    self.drawn[*step].push(figure::sequence_of_run(player, &choices, &self.options));
                }
                if panels.contains(&Panel::Outage) && !player.metrics_recorder().outages().is_empty() {
                    let options = FigureOptions { width: BREAKDOWN_WIDTH, ..self.options.clone() };
                    self.breakdowns[*step].get_or_insert_with(|| figure::outage(player, &options));
                }
                self.running = None;
                self.pending.pop_front();
            }
            if should_stop() {
                return;
            }
        }
    }

    /// Whether all pictures have been drawn.
    pub fn is_done(&self) -> bool {
        self.pending.is_empty()
    }

    /// Returns a step's pictures so far.
    pub fn of(&self, step: usize) -> &[String] {
        self.drawn.get(step).map_or(&[], Vec::as_slice)
    }

    /// Returns the outage breakdown of a step that shows one, once it has been drawn.
    pub fn breakdown(&self, step: usize) -> Option<&str> {
        self.breakdowns.get(step)?.as_deref()
    }
}

/// Returns the runs that a step shows.
fn runs(step: &Step) -> Vec<Session> {
    let mut run = step.snapshot.session.clone();
    if let Some(beside) = &step.beside {
        let (player, now) = run.clone().resume();
        return vec![run, Session { now, ..player.carry_over((**beside).clone()).player.session() }];
    }
    // The scenario's title would give the answer away, and an empty one is replaced by a default.
    run.scenario.title = Text { en: " ".to_owned(), zh: String::new() };
    vec![run]
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::export::figure::Palette;

    #[test]
    fn each_step_is_drawn_at_its_time_without_the_scenarios_title() {
        let lesson = Lesson::parse(
            r#"{"lesson": 2, "steps": [{"moment": {"scenario": "crash", "at": "5s"}}, {"moment": {"at": "12s"}},
                {"beside": "split-brain"}, {"calculator": {"needed": 1, "parallel": [
                    {"name": "Disk", "mttf_hours": 99, "mttr_hours": 1}, {"name": "Tape", "mttf_hours": 9, "mttr_hours": 1}]}},
                {"moment": {"scenario": "crash", "at": "20s"}, "show": ["outage"]}]}"#,
        )
        .unwrap();
        let options = FigureOptions { lang: Lang::En, palette: Palette::default(), width: 640.0, height: 420.0 };
        let mut pictures = Pictures::new(&lesson, options);
        pictures.advance(|| true);
        assert!(!pictures.is_done());
        pictures.advance(|| false);
        assert_eq!([0, 1, 2, 3].map(|step| pictures.of(step).len()), [1, 1, 2, 1]);
        assert!(
            pictures.breakdown(0).is_none() && pictures.breakdown(4).unwrap().contains(Lang::En.texts().last_outage)
        );
        let title = &lesson.steps[0].snapshot.session.scenario.title.en;
        assert!(pictures.of(0)[0].contains("00:05.000") && !pictures.of(0)[0].contains(title));
        assert!(pictures.of(1)[0].contains("00:12.000") && pictures.of(2)[1].contains("00:12.000"));
        assert!(pictures.of(3)[0].contains(">Disk<") && pictures.of(3)[0].contains(">Tape<"));
    }
}
