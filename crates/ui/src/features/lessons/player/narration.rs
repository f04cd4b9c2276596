//! The lab's caption in a lesson. It narrates the run once that has left the moment which the step's text describes.

use ha_lab_text::unbroken;
use ha_lab_view::families::cluster::lock;
use ha_lab_view::lesson::Playback;
use yew::{Html, html};

use crate::core::Lab;

/// Whether the caption takes the place of the step's text.
pub fn replaces_text(lab: &Lab, playback: &Playback) -> bool {
    let has_left = lab.destination() > playback.step().snapshot.session.now;
    playback.is_playing_on()
        || has_left && playback.has_outcome()
        || playback.progress.attempt.is_some() && playback.step().turn.is_some()
}

/// Renders the caption of each run, if the step's text doesn't describe the playhead.
pub fn view(lab: &Lab, playback: &Playback) -> Option<Html> {
    let step = playback.step();
    let is_free_play =
        lab.player().now() > step.snapshot.session.now && step.challenge.is_none() && !playback.is_asking();
    // With all controls, the stage has the caption.
    if !(replaces_text(lab, playback) || is_free_play) || lab.shows_all_controls() && !lab.env().mode.is_projected() {
        return None;
    }
    // Such a stage has its own.
    if lab.has_own_stage() {
        return None;
    }
    let runs = std::iter::once(lab).chain(lab.twin().map(|twin| &twin.lab));
    let caption = |(index, run): (usize, &Lab)| {
        // A picture of a lock has no masters or shards, which the usual caption speaks of.
        let text = lock::caption(run.player(), run.plan(), lab.lang(), run.names())
            .unwrap_or_else(|| run.narration().caption.text(lab.lang(), run.names()));
        let text = if run.is_seeking() { String::new() } else { text };
        html! { <p>if lab.twin().is_some() { <b>{ format!("{}. ", index + 1) }</b> }{ unbroken(&text) }</p> }
    };
    Some(
        html! { <div class="l-caption" data-testid="lesson-caption" aria-live="off">{ for runs.enumerate().map(caption) }</div> },
    )
}
