//! The drills that the player has begun, and the causes that they have met.

use ha_lab_drill::{Address, Attempt, Ticket, text};
use ha_lab_text::Lang;
use yew::{Html, html};

use super::{Msg, attempts, button, paragraph, row, section};
use crate::core::Link;

/// Returns the names of the built-in kinds of the finished drills.
pub fn causes_met() -> Vec<&'static str> {
    let finished = attempts::list().into_iter().filter(|(_, score)| score.is_some());
    finished.filter_map(|(attempt, _)| Some(attempt.ticket.built_in_kind()?.name.as_str())).collect()
}

/// Says how many of a level's causes the player has met, and offers another. It is empty until they have met one.
pub fn progress(level: u8, met: &[&str], lang: Lang, link: &Link<Msg>) -> Html {
    let kinds = Ticket::newest(0, level).built_in_kinds();
    let count = kinds.iter().filter(|kind| met.contains(&kind.name.as_str())).count();
    let unmet = button(&format!("drill-unmet-{level}"), "d-unmet", text::page(lang).unmet_cause)
        .html(link, Msg::OpenUnmet(level));
    html! {
        if count > 0 {
            { paragraph("fine", &text::causes_met(lang, count, kinds.len())) }
            if count < kinds.len() { { unmet } }
        }
    }
}

/// Lists the drills that the player has begun.
pub fn view(lang: Lang, link: &Link<Msg>) -> Html {
    let w = text::page(lang);
    let entry = |(attempt, score): (Attempt, Option<u64>)| {
        let ticket = attempt.ticket;
        let mut state = score.map_or_else(|| w.unfinished.to_owned(), |score| format!("{score} / 100"));
        if attempts::is_homework(&ticket) {
            state = text::labelled(lang, w.homework, &state);
        }
        if let Some(kind) = ticket.built_in_kind().filter(|_| score.is_some()) {
            state = format!("{state} · {}", text::localized(lang, &kind.title));
        }
        let id = format!("drill-attempt-{}", ticket.number);
        let (title, address) = if ticket == Ticket::guided() {
            (w.guided_title.to_owned(), Address::Guided)
        } else {
            (text::title(lang, &ticket), Address::Drill(ticket))
        };
        row("d-attempt", vec![button(&id, "", &title).html(link, Msg::Open(address)), paragraph("", &state)])
    };
    let entries: Vec<Html> = attempts::list().into_iter().map(entry).collect();
    html! { if !entries.is_empty() { { section("drill-history", w.your_drills, entries) } } }
}
