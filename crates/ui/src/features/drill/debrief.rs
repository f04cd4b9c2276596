//! The debrief: the score, what happened, the evidence, the runs and their replays, the postmortem and the hand-in.

use ha_lab_drill::{Address, Debrief, HandIn, LENGTH_S, Metric, Outcome, REACTION_S, Score, Ticket, text};
use ha_lab_engine::lesson::Student;
use ha_lab_engine::scenario::{Scenario, Scheduled};
use ha_lab_engine::snapshot::ComparedRun;
use ha_lab_sim::SimTime;
use ha_lab_text::Lang;
use yew::{Html, html};

use super::chart::Axis;
use super::lobby::{field, link_field};
use super::{Fields, HAND_IN, Msg, attempts, button, heading, lines, paragraph, review, row, section};
use crate::browser;
use crate::core::{Effect, Event, Lab, Link, request};

/// How long before the fault the charts and the replay begin.
const CHART_LEAD_S: u32 = 20;
const REPLAY_LEAD_S: u32 = 3;

/// The run that a replay shows beside the player's.
#[derive(Clone, Copy)]
pub enum Beside {
    None,
    NoResponse,
    Reference,
}

/// Returns the effect that opens the player's run in the lab.
pub fn replay(debrief: &Debrief, beside: Beside) -> Effect {
    let scenario = |outcome: &Outcome, name: fn(&text::PageTexts) -> &'static str| {
        let mut scenario: Scenario = outcome.scenario.clone();
        (scenario.title.en, scenario.title.zh) = (name(text::page(Lang::En)).into(), name(text::page(Lang::Zh)).into());
        scenario.story.clone_from(&debrief.drill.story);
        // The user's actions would apply to both sides of a comparison.
        let scheduled = |(at, action): &(SimTime, _)| Scheduled {
            at_us: Some(at.us()),
            between_us: None,
            action: Clone::clone(action),
        };
        scenario.faults.scheduled.extend(outcome.actions.iter().map(scheduled));
        scenario
    };
    let other = match beside {
        Beside::None => None,
        Beside::NoResponse => Some(scenario(&debrief.nothing, |w| w.nothing)),
        Beside::Reference => Some(scenario(&debrief.reference, |w| w.reference)),
    };
    let mut snapshot = request::start_of(debrief.player.scenario.seed, scenario(&debrief.player, |w| w.you));
    snapshot.session.now = SimTime::from_secs((debrief.drill.fault_s - REPLAY_LEAD_S).into());
    Effect::OpenSnapshot(Box::new(snapshot), other.map(|scenario| Box::new(ComparedRun { scenario, only: Vec::new() })))
}

pub fn view(
    debrief: &Debrief,
    author: Option<&(Student, Option<ha_lab_drill::Error>)>,
    fields: &Fields,
    cursor: Option<u32>,
    lab: &Lab,
    link: &Link<Msg>,
) -> Html {
    let (lang, w, alert_s) = (lab.lang(), text::page(lab.lang()), debrief.alert_s);
    let seconds = (debrief.drill.fault_s - CHART_LEAD_S).min(alert_s)..=alert_s + LENGTH_S;
    let axis = Axis { lang, seconds, alert_s, journal: &[], cursor, link };
    let title = author.map_or_else(
        || w.debrief.to_owned(),
        |(author, _)| text::labelled(lang, w.hand_in_of, &ha_lab_text::lesson::homework::student(lang, author)),
    );
    let markdown = text::postmortem(lang, debrief);
    let save = Effect::Download(
        format!("postmortem-{}.md", debrief.drill.ticket.number),
        browser::data_url("text/markdown", &markdown),
    );
    let postmortem = vec![
        html! { <details><summary>{ w.read_draft }</summary><pre>{ markdown }</pre></details> },
        row("d-buttons", vec![button("drill-postmortem-save", "", w.save_postmortem).html(&link.effects, save)]),
    ];
    // The next number has another cause, which a random one may not. It is never that of homework.
    let next = Ticket::newest(
        debrief.drill.ticket.number.wrapping_add(1) % attempts::FIRST_HOMEWORK,
        debrief.drill.ticket.level,
    );
    let is_homework = author.is_none() && attempts::is_homework(&debrief.drill.ticket);
    let mut buttons = Vec::new();
    if is_homework {
        buttons.push(button("drill-to-hand-in", "primary", lang.homework().hand_in).html(link, Msg::ShowHandIn));
    } else if author.is_none() {
        buttons.push(button("drill-again", "", w.play_again).html(link, Msg::PlayAgain));
    }
    let ends_course = author.is_none() && debrief.drill.ticket == Ticket::guided() && !lab.is_embedded();
    let next = button("drill-next", if is_homework || ends_course { "" } else { "primary" }, w.next)
        .html(link, Msg::Open(Address::Drill(next)));
    buttons.push(next);
    if ends_course {
        let summary = Effect::Publish(Event::LessonChosen(ha_lab_view::lesson::SUMMARY, 0));
        buttons.push(
            button("drill-to-summary", "primary", ha_lab_text::lesson::task::texts(lang).to_summary)
                .html(&link.effects, summary),
        );
    }
    let mut content = vec![
        row("d-top", vec![heading(&title), row("d-buttons", buttons)]),
        author
            .and_then(|(_, warning)| warning.as_ref())
            .map_or_default(|it| paragraph("d-cause", text::localized(lang, &it.message))),
        score(debrief, lang),
        story(debrief, lang),
        review::actions(debrief, lang),
        evidence(debrief, &axis),
        runs(debrief, &axis),
        prevention(debrief, &axis),
        section("drill-postmortem", w.postmortem, postmortem),
    ];
    content.extend(author.is_none().then(|| hand_in(debrief, fields, lab, link)));
    html! { <main class="d-page">{ row("d-debrief", content) }</main> }
}

fn score(debrief: &Debrief, lang: Lang) -> Html {
    let (score, full, w) = (debrief.score(), Score::FULL, text::page(lang));
    let part = |name: &str, points: u32, most: u32| (format!("{points} / {most}"), name.to_owned());
    let mut parts = vec![
        part(w.response, score.response, full.response),
        part(w.cause, score.cause, full.cause),
        part(w.place, score.place, full.place),
        part(w.prevention, score.prevention, full.prevention),
    ];
    parts.extend((score.hints > 0).then(|| (format!("−{}", score.hints), w.hints.to_owned())));
    parts.extend((score.safety > 0).then(|| (format!("−{}", score.safety), w.safety.to_owned())));
    let total =
        html! { <p class="d-total"><b data-testid="drill-score">{ score.total().to_string() }</b>{ " / 100" }</p> };
    section("drill-points", w.score, vec![total, lines(parts, "")])
}

fn story(debrief: &Debrief, lang: Lang) -> Html {
    let (Debrief { drill, attempt, player, .. }, w) = (debrief, text::page(lang));
    let answer = |cause: &str, place: &str| format!("{cause} ({})", text::place(lang, &player.monitoring, place));
    // Several places can be right.
    let named = attempt.diagnosis.as_ref().map(|it| &it.place).filter(|place| drill.places.contains(place));
    let mut content = vec![
        paragraph("d-cause", &answer(text::localized(lang, &drill.cause.text), named.unwrap_or(&drill.places[0]))),
        paragraph("", text::localized(lang, &drill.story)),
    ];
    content.extend(
        drill.defect.iter().map(|it| paragraph("", &text::labelled(lang, w.defect, text::localized(lang, it)))),
    );
    content.extend(review::wrong_answer(debrief, lang));
    let harmless = text::review::distractions(lang, debrief);
    content.extend((!harmless.is_empty()).then(|| section("drill-harmless", w.harmless, vec![lines(harmless, "")])));
    let href = drill.chapter.as_ref().map(|chapter| format!("?lesson={chapter}&lang={}", lang.tag()));
    content.extend(href.map(|href| html! { <p><a {href} data-testid="drill-chapter">{ w.chapter }</a></p> }));
    section("drill-story", w.what_happened, content)
}

fn evidence(Debrief { drill, alert_s, nothing, .. }: &Debrief, axis: &Axis) -> Html {
    let (lang, w, monitoring) = (axis.lang, text::page(axis.lang), &nothing.monitoring);
    let axis = Axis { seconds: *axis.seconds.start()..=alert_s + REACTION_S, ..axis.clone() };
    let charts = drill.clues.iter().filter_map(|clue| {
        let machine = monitoring.machine(&clue.machine)?;
        let title = format!("{} · {}", text::name(lang, monitoring, machine), text::metric(lang, clue.metric));
        Some(axis.chart(&title, &machine.series, clue.metric))
    });
    let content = vec![
        paragraph("", text::localized(lang, &drill.evidence)),
        row("d-charts", charts.collect()),
        paragraph("fine", w.evidence_explain),
    ];
    section("drill-evidence", w.evidence, content)
}

/// Renders a run's errors, harm and orders, above a button. If any run loses writes, each has a chart of them.
fn run(debrief: &Debrief, name: &str, outcome: &Outcome, axis: &Axis, button: Html) -> Html {
    let (lang, w, monitoring) = (axis.lang, text::page(axis.lang), &outcome.monitoring);
    let axis = Axis { journal: &outcome.journal, ..axis.clone() };
    let mut content = vec![paragraph("d-cause", name), axis.chart(w.final_errors, &monitoring.service, Metric::Errors)];
    if [&debrief.player, &debrief.nothing, &debrief.reference, outcome].iter().any(|run| run.lost_writes > 0) {
        let lost = |at_s: u32| outcome.lost_by_second.get(at_s as usize).copied();
        // Like the lag, this is a number of writes.
        content.push(axis.plot(
            w.lost_writes,
            Metric::Lag,
            &lost,
            &text::value(lang, Metric::Lag, lost(axis.shown_s())),
        ));
    }
    let orders =
        outcome.journal.iter().map(|it| (text::clock(it.done_s, 0), text::action(lang, monitoring, &it.order)));
    // With a changed design, the alert may never fire.
    let has_alert = monitoring.alert_at(debrief.alert_s).is_some();
    let time = if has_alert { text::review::time_to_mitigate(lang, debrief, outcome) } else { String::new() };
    content.extend([
        paragraph("", &text::harm(lang, outcome)),
        paragraph("fine", &time),
        lines(orders.collect(), ""),
        button,
    ]);
    row("d-run", content)
}

fn runs(debrief: &Debrief, axis: &Axis) -> Html {
    let (lang, w, link) = (axis.lang, text::page(axis.lang), axis.link);
    let runs = [
        (w.you, &debrief.player, "drill-replay", w.replay, Beside::None),
        (w.nothing, &debrief.nothing, "drill-replay-nothing", w.replay_beside, Beside::NoResponse),
        (w.reference, &debrief.reference, "drill-replay-reference", w.replay_beside, Beside::Reference),
    ];
    let runs = runs.map(|(name, outcome, test_id, label, beside)| {
        run(debrief, name, outcome, axis, button(test_id, "", label).html(link, Msg::Replay(beside)))
    });
    section("drill-runs", w.runs, vec![row("d-runs", runs.into()), paragraph("fine", &text::scoring(lang))])
}

fn prevention(debrief: &Debrief, axis: &Axis) -> Html {
    let (lang, w, best) = (axis.lang, text::page(axis.lang), debrief.best_prevention());
    let mut content = Vec::new();
    if let Some((choice, outcome)) = &debrief.prevented {
        let name = text::labelled(lang, w.your_change, text::localized(lang, &choice.text));
        content.push(run(debrief, &name, outcome, axis, Html::default()));
    }
    content.extend(text::review::prevention(lang, debrief).map(|result| paragraph("", &result)));
    if debrief.score().prevention == 0 {
        content.push(paragraph("d-warning", &text::labelled(lang, w.what_works, text::localized(lang, &best.text))));
    }
    section("drill-prevented", w.prevention, content)
}

fn hand_in(debrief: &Debrief, fields: &Fields, lab: &Lab, link: &Link<Msg>) -> Html {
    let (w, student) = (lab.lang().homework(), Student::new(&fields.name, &fields.student_number));
    let name = field("drill-name", w.name, &fields.name, Msg::Name, link);
    let number = field("drill-student", w.number, &fields.student_number, Msg::StudentNumber, link);
    let mut content = vec![paragraph("", w.hand_in_explain), row("d-buttons", vec![name, number])];
    if student.name.is_empty() {
        content.push(paragraph("fine", w.name_missing));
    } else {
        let hand_in = HandIn::new(student, debrief);
        let save = Effect::Download(hand_in.file_name(), browser::data_url("application/json", &hand_in.to_json()));
        content.push(row("d-buttons", vec![button("drill-hand-in-save", "primary", w.save).html(&link.effects, save)]));
        content.push(link_field("drill-hand-in", w.link, &Address::HandIn(Box::new(hand_in)), lab, link));
    }
    html! { <div id={HAND_IN}>{ section(HAND_IN, w.hand_in, content) }</div> }
}
