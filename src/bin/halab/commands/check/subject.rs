//! Checks a step's `subject`: at the step's moment, each of its machines has a card that shows the declared words.

use ha_lab_engine::lesson::{Panel, Step, Subject};
use ha_lab_study::Progress;
use ha_lab_view::lesson::subject::{STAGE_SIZES, texts_about};

use super::lint::Finding;
use crate::language::{pick, tr};

/// The kind of these findings. They fail the check in JSON lessons too.
pub const KIND: &str = "subject";

/// Checks the step with this number.
pub fn check(number: usize, step: &Step, progress: &Progress) -> Vec<Finding> {
    let finding = |(holds, message)| Finding { step: Some(number), kind: KIND, message, holds };
    if step.subject.is_empty() {
        return Vec::new();
    }
    if step.beside.is_some()
        || step.panels().iter().any(|panel| matches!(panel, Panel::Diagram | Panel::Calculator | Panel::SequenceAlone))
    {
        let message = tr!(
            "The subject can't be highlighted in a comparison, the diagram or the calculator.",
            "对比视图、时空图和计算器中无法高亮 \"subject\"。"
        );
        return vec![finding((false, message))];
    }
    let (mut player, now) = step.snapshot.session.clone().resume();
    player.play(now, || progress.is_stopped());
    let machines: Vec<_> = step.subject.iter().map(|subject| player.run().resolve(subject.machine).ok()).collect();
    let all: Vec<_> = machines
        .iter()
        .zip(&step.subject)
        .filter_map(|(machine, subject)| Some(((*machine)?, subject.shows.clone())))
        .collect();
    let [wide, narrow] = STAGE_SIZES.map(|size| texts_about(&player, &all, size, &step.drawn()));
    let names = step.machines();
    let check_one = |(subject, machine): (&Subject, &Option<_>)| {
        let name = names.iter().find(|(target, _)| *target == subject.machine).map_or("", |(_, name)| name);
        let cards = all.iter().position(|(own, _)| Some(*own) == *machine).map(|index| (&wide[index], &narrow[index]));
        let shows =
            |texts: &[String]| texts.iter().any(|text| text.to_lowercase().contains(&subject.shows.to_lowercase()));
        let (holds, found, place) = match cards {
            Some((wide, narrow)) if shows(wide) && !shows(narrow) => {
                (false, narrow.join(" · "), pick(" on a phone", "（手机上）"))
            }
            Some((wide, _)) => (shows(wide), wide.join(" · "), ""),
            None => (false, String::new(), ""),
        };
        let words = &subject.shows;
        let message = match (found.is_empty(), words.is_empty()) {
            (true, _) => tr!("{name} has no card on the stage{place}.", "系统图中没有 {name} 的卡片{place}。"),
            (_, true) => tr!("{name} is on the stage.", "{name} 在系统图中。"),
            _ => tr!("{name} shows “{words}”; found{place}: {found}", "{name} 显示“{words}”；实际{place}：{found}"),
        };
        finding((holds, message))
    };
    step.subject.iter().zip(&machines).map(check_one).collect()
}
