//! Checks a step's `subject`: at the step's moment, each of its machines has a card that shows the declared words.

use ha_lab_engine::lesson::{Panel, Step, Subject};
use ha_lab_text::Lang;
use ha_lab_text::lesson::check as i18n;

use super::Results;
use crate::lesson::subject::{STAGE_SIZES, texts_about};

/// Checks each machine of the subject.
pub fn check(step: &Step, lang: Lang, stop: &dyn Fn() -> bool) -> Results {
    if step.subject.is_empty() {
        return Vec::new();
    }
    if step.beside.is_some()
        || step.panels().iter().any(|panel| matches!(panel, Panel::Diagram | Panel::Calculator | Panel::SequenceAlone))
    {
        return vec![(false, i18n::texts(lang).no_highlight.to_owned())];
    }
    let (mut player, now) = step.snapshot.session.clone().resume();
    player.play(now, stop);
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
        let (holds, found, is_on_phone) = match cards {
            Some((wide, narrow)) if shows(wide) && !shows(narrow) => (false, narrow.join(" · "), true),
            Some((wide, _)) => (shows(wide), wide.join(" · "), false),
            None => (false, String::new(), false),
        };
        (holds, i18n::subject(lang, name, &subject.shows, &found, is_on_phone))
    };
    step.subject.iter().zip(&machines).map(check_one).collect()
}
