//! A challenge in the lesson's card. Its hints and settings scroll with the text, and its goal and verdict stay in view.

use ha_lab_engine::lesson::Challenge;
use ha_lab_study::judge::{InvalidSolution, RUNS};
use ha_lab_text::lesson::challenge as i18n;
use ha_lab_text::playback::limit::first_in_runs;
use ha_lab_view::forms::settings::field_of;
use ha_lab_view::lesson::{Playback, either};
use ha_lab_view::text::judge::unfit;
use yew::{Callback, Html, html};

use super::challenge::{ChallengeMsg, OpenChallenge, is_solved};
use super::{Homework, Msg, hand_in};
use crate::core::{Lab, Link};
use crate::features::lessons::player::card::ChallengeView;
use crate::features::lessons::player::prose::with_terms;
use crate::features::lessons::player::{LessonPlayer, goal};
use crate::widgets::button::Button;
use crate::widgets::icons::Icon;
use crate::widgets::styles::{Styles, class_list};
use crate::widgets::{fields, progress};

const STYLE: &str = include_str!("../../../../../../assets/styles/challenge.css");

/// Returns the open challenge, and its goal and texts in the student's variant.
fn current(state: &Homework) -> Option<(&OpenChallenge, &Challenge)> {
    let open = state.challenge.as_ref()?;
    Some((open, open.step.challenge.as_ref()?))
}

/// Renders the open challenge for the lesson's card.
pub fn for_card<'a>(
    state: &'a Homework,
    player: &LessonPlayer,
    lab: &Lab,
    link: &Link<Msg>,
) -> Option<ChallengeView<'a>> {
    let (open, playback) = (state.challenge.as_ref()?, player.playback()?);
    Some(ChallengeView {
        step: &open.step,
        workspace: workspace(state, player, lab, playback, link),
        task: task(state, player, lab, playback, link),
        is_solved: is_solved(state, player, playback),
    })
}

/// Renders the hints, the solution once it has been found, and the settings.
fn workspace(state: &Homework, player: &LessonPlayer, lab: &Lab, playback: &Playback, link: &Link<Msg>) -> Html {
    let Some((open, challenge)) = current(state) else { return html! {} };
    let (w, link) = (lab.lang().challenge(), link.reform(Msg::Challenge));
    let revealed = open.attempt.hints.min(challenge.hints.len());
    let has_solution = !either(lab.lang(), &challenge.solution).is_empty();
    html! {
        <div class={class_list(&[("ch-work", true), ("editing", open.shows_settings)])} aria-live="off">
            <Styles css={fields::STYLES} />
            <Styles css={STYLE} />
            { hand_in::status(&state.session, player.is_package(), open, lab, playback, &link) }
            <ol>{ for challenge.hints[..revealed].iter().enumerate().map(|(index, hint)| html! {
                <li class="ch-note" id={(index + 1 == revealed).then_some("last-hint")} tabindex="-1"
                    data-testid={format!("hint-{}", index + 1)}>
                    <b>{ format!("{} {}/{}", w.hint, index + 1, challenge.hints.len()) }</b>{ with_terms(lab, hint, None) }
                </li>
            }) }</ol>
            if revealed < challenge.hints.len() && !open.has_passed() {
                { Button { test_id: "show-hint".into(), class: "text",
                    text: if revealed == 0 { w.first_hint } else { w.next_hint }, ..Button::default() }
                    .html(&link, ChallengeMsg::ShowHint) }
            }
            if has_solution && is_solved(state, player, playback) {
                <details class="ch-note ch-solution" id="solution" tabindex="-1" open={open.has_passed()} data-testid="solution">
                    <summary>{ w.solution }</summary>
                    { with_terms(lab, &challenge.solution, None) }
                    if open.has_passed() && state.session.scorm.is_none() { <p class="fine">{ w.share }</p> }
                </details>
            }
            { lab.reworded(settings(open, lab, &link)) }
        </div>
    }
}

fn settings(open: &OpenChallenge, lab: &Lab, link: &Callback<ChallengeMsg>) -> Html {
    let (w, step, draft) = (lab.lang().challenge(), &open.step, open.attempt.draft());
    let (groups, changes) = (open.attempt.fields(step, lab.lang()), link.reform(ChallengeMsg::Field));
    let is_changed = !open.attempt.is_valid() || *open.attempt.scenario() != step.snapshot.session.scenario;
    // The whole system has too many settings for one list.
    let is_broad = step.challenge.iter().flat_map(|challenge| &challenge.free).any(|path| path == "system");
    // Several tiers have options of the same name.
    let names_groups = groups.len() > 1 && step.snapshot.session.scenario.service.is_some();
    let rows = groups.iter().map(|(page, shown)| {
        let rows = fields::view(lab, shown, (draft.fields(), &draft.problems), open.open_item.as_deref(), &changes);
        let name = page.name(lab.lang().texts());
        let has_problem = draft.problems.iter().any(|problem| field_of(shown, &problem.path).is_some());
        if is_broad {
            html! { <details key={name}><summary>{ name }if has_problem { { fields::error_icon(lab) } }</summary>{ rows }</details> }
        } else {
            html! { <div key={name}>if names_groups { <h3 class="ch-group">{ name }</h3> }{ rows }</div> }
        }
    });
    html! {
        <section class="ch-settings" aria-label={w.change} data-testid="challenge-settings">
            <div class="ch-head">
                <h2 id="challenge-settings" tabindex="-1">{ w.change }</h2>
                { Button { test_id: "challenge-reset".into(), class: "quiet small-text", text: w.reset, disabled: !is_changed,
                    ..Button::default() }.html(link, ChallengeMsg::Reset) }
            </div>
            { for step.unknown_settings().into_iter().map(|name| html! {
                <p class="error" data-testid="unknown-setting">{ ha_lab_text::lesson::challenge::unknown_setting(lab.lang(), name) }</p>
            }) }
            { for rows }
        </section>
    }
}

/// Renders the goal, the verdict and the button that tests the attempt.
fn task(state: &Homework, player: &LessonPlayer, lab: &Lab, playback: &Playback, link: &Link<Msg>) -> Html {
    let Some((open, challenge)) = current(state) else { return html! {} };
    let (w, link) = (lab.lang().challenge(), link.reform(Msg::Challenge));
    let grading = open.grading.as_ref().and_then(|grading| grading.as_ref().ok());
    // After an error, the user can submit again.
    let error = grading.and_then(|grading| grading.pool.as_ref().err());
    let grading = grading.filter(|_| error.is_none());
    let finished = grading.filter(|grading| grading.finished == RUNS && !open.awaits_verdict());
    let verdicts = finished.map(|grading| grading.worst.as_ref().map_or(&[][..], |worst| worst.verdicts.as_slice()));
    let (obstacle, homework) = (obstacle(open, lab), lab.lang().homework());
    let (test_id, text, msg) = if !open.is_on_stage(lab) {
        ("challenge-return", w.back, ChallengeMsg::Return)
    } else if open.awaits_verdict() {
        ("verdict-now", lab.lang().lesson().skip, ChallengeMsg::SkipToVerdict)
    } else if finished.is_some() && !open.has_passed() {
        ("worst", w.worst, ChallengeMsg::ShowWorstRun)
    } else {
        ("judge", w.judge, ChallengeMsg::Grade)
    };
    let disabled = matches!(msg, ChallengeMsg::Grade) && (obstacle.is_some() || grading.is_some());
    html! {
        <div class={class_list(&[("ch-task", true), ("solved", open.has_passed())])}>
            <div class="ch-goal" role="group" aria-label={w.goal} data-testid="challenge">
                <h3>
                    { w.goal }
                    if open.has_passed() {
                        <span class="ch-solved">{ Icon::Check.html() }{ w.solved_before }</span>
                    } else if finished.is_none() && is_solved(state, player, playback) {
                        <span class="ch-solved earlier">{ w.solved_earlier }</span>
                    }
                </h3>
                { goal::view(lab, challenge, verdicts) }
            </div>
            if let Some(error) = error { { progress::error(lab, error) } }
            <div class="ch-judge">
                <div role="status">
                    if let Some(obstacle) = obstacle {
                        <p class="ch-unfit" data-testid="unfit">{ obstacle }</p>
                    } else if open.awaits_verdict() {
                        <p data-testid="judged">{ ha_lab_text::lesson::task::texts(lab.lang()).verdict_follows }</p>
                    } else {
                        <p data-testid="judged">{ finished.map(|grading| i18n::judged(lab.lang(), grading.failed, RUNS)) }</p>
                        if let Some(warning) = finished.and_then(|grading| first_in_runs(lab.lang(), &grading.limits)) {
                            <p class="fine">{ warning }</p>
                        }
                    }
                </div>
                if let Some(grading) = grading.filter(|grading| grading.finished < RUNS) {
                    { progress::bar(grading.finished, RUNS, ha_lab_text::results::compare::played(lab.lang(), grading.finished, RUNS)) }
                }
                { Button { test_id: "challenge-switch".into(), class: "ch-switch",
                    text: if open.shows_settings { homework.show_system } else { homework.show_settings }, ..Button::default() }
                    .html(&link, ChallengeMsg::ToggleSettings) }
                if open.author.is_none() {
                    { Button { test_id: "hand-in".into(), class: if open.has_passed() { "primary" } else { "" }, text: homework.hand_in,
                        disabled: !open.attempt.is_valid(), ..Button::default() }.html(&link, ChallengeMsg::HandIn) }
                }
                if !open.has_passed() || !open.is_on_stage(lab) {
                    { Button { test_id: test_id.into(), class: "primary", text, disabled, ..Button::default() }.html(&link, msg) }
                }
            </div>
        </div>
    }
}

/// Returns why the attempt can't be graded.
fn obstacle(open: &OpenChallenge, lab: &Lab) -> Option<String> {
    let (w, draft) = (lab.lang().challenge(), open.attempt.draft());
    if !open.is_on_stage(lab) {
        return Some(w.other_system.to_owned());
    }
    if !open.attempt.is_valid() {
        let groups = open.attempt.fields(&open.step, lab.lang());
        let is_at_field = draft
            .problems
            .iter()
            .any(|problem| groups.iter().any(|(_, shown)| field_of(shown, &problem.path).is_some()));
        let elsewhere = InvalidSolution::Invalid(ha_lab_engine::scenario::Problems(draft.problems.clone()));
        return Some(if is_at_field { w.invalid.to_owned() } else { unfit(lab.lang(), &elsewhere) });
    }
    Some(unfit(lab.lang(), open.grading.as_ref()?.as_ref().err()?))
}
