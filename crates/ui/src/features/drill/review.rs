//! The parts of the debrief that judge the player: the answers, each action, safety, and what is still broken.

use ha_lab_drill::{Debrief, Entry, Risk, Verdict, text};
use ha_lab_text::Lang;
use yew::{Html, html};

use super::{lines, paragraph, section};

/// Renders the player's diagnosis with the evidence against it, unless it is right.
pub fn wrong_answer(debrief: &Debrief, lang: Lang) -> Option<Html> {
    let (drill, diagnosis) = (&debrief.drill, debrief.attempt.diagnosis.as_ref()?);
    if diagnosis.cause == drill.cause.id && drill.places.contains(&diagnosis.place) {
        return None;
    }
    let cause =
        drill.causes.iter().find(|cause| cause.id == diagnosis.cause).map_or("", |it| text::localized(lang, &it.text));
    let given = format!("{cause} ({})", text::place(lang, &debrief.player.monitoring, &diagnosis.place));
    let evidence = [text::review::against_cause(lang, debrief), text::review::against_place(lang, debrief)];
    let given = text::labelled(lang, text::page(lang).your_answer, &given);
    let content: Vec<Html> =
        [given].into_iter().chain(evidence.into_iter().flatten()).map(|it| paragraph("", &it)).collect();
    Some(html! { <div class="d-warning d-section" data-testid="drill-wrong">{ content }</div> })
}

pub fn actions(debrief: &Debrief, lang: Lang) -> Html {
    let (player, w) = (&debrief.player, text::page(lang));
    let item = |(index, entry): (usize, &Entry)| {
        let verdict = debrief.review.effects.get(index).map(|effect| &effect.verdict);
        let class = match verdict {
            Some(Verdict::Harmed | Verdict::Left(_)) => "d-verdict harmed",
            None | Some(Verdict::NoEffect) => "d-verdict",
            Some(_) => "d-verdict helped",
        };
        html! {
            <li>
                <span>{ text::clock(entry.done_s.min(player.monitoring.now_s()), 0) }</span>{ " " }
                <span>
                    <b>{ text::action(lang, &player.monitoring, &entry.order) }</b>{ " " }
                    if let Some(verdict) = verdict { <i {class}>{ text::review::verdict(lang, verdict) }</i>{ " " } }
                    { text::review::effect(lang, debrief, index) }
                </span>
            </li>
        }
    };
    let mut content = if player.journal.is_empty() {
        vec![paragraph("", w.took_no_action)]
    } else {
        let items: Vec<Html> = player.journal.iter().enumerate().map(item).collect();
        vec![html! { <ul class="d-lines">{ items }</ul> }, paragraph("fine", w.each_action_explain)]
    };
    content.extend(safety(debrief, lang));
    let broken = text::still_broken(lang, debrief).join(if lang == Lang::En { " " } else { "" });
    content.push(section("drill-broken", w.still_broken, vec![paragraph("", &broken)]));
    section("drill-effects", w.each_action, content)
}

fn safety(debrief: &Debrief, lang: Lang) -> Option<Html> {
    let (w, is_scored) = (text::page(lang), debrief.drill.ticket.scores_safety());
    let line = |risk: &Risk| {
        (
            if is_scored { format!("−{}", risk.points()) } else { "!".to_owned() },
            text::review::risk(lang, debrief, risk),
        )
    };
    let risks: Vec<_> = debrief.review.risks.iter().map(line).collect();
    let note = paragraph("fine", if is_scored { "" } else { w.not_scored });
    (!risks.is_empty()).then(|| section("drill-safety", w.safety, vec![lines(risks, ""), note]))
}
