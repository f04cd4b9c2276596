//! The sequence figure of the steps so far, in place of the servers or below them.

use ha_lab_text::Lang;
use ha_lab_text::families::paper_raft::board::texts;
use ha_lab_view::sequence::options;
use yew::{Html, html};

use super::Msg;
use crate::core::{Lab, Link};
use crate::widgets::sequence::{LaterRows, SequenceView};

/// The figure, with the branch, the number of events and the language that it is for.
#[derive(Default)]
pub struct Steps {
    version: Option<(u32, u64, Lang)>,
    figure: Option<SequenceView>,
}

impl Steps {
    /// Draws the figure again if the run has changed, and keeps its last row in view.
    pub fn refresh(&mut self, lab: &mut Lab) {
        let (player, lang) = (lab.player(), lab.lang());
        let version = Some((player.branch(), player.world().events(), lang));
        if std::mem::replace(&mut self.version, version) != version {
            let figure = ha_lab_view::families::own_sequence(player, &options(player, &lab.drawing()), lang);
            self.figure = figure.map(|figure| SequenceView::of_figure("raft-sequence", figure, self.figure.as_ref()));
            lab.request_render();
        } else if let Some(figure) = &mut self.figure {
            figure.measure(lab);
            figure.follow_playhead(lab, ".r-sequence");
        }
    }

    pub fn view(&self, lab: &Lab, link: &Link<Msg>) -> Html {
        let t = texts(lab.lang());
        html! {
            <section class="r-sequence" aria-label={t.sequence} tabindex="0" data-testid="sequence-box">
                if let Some(figure) = &self.figure {
                    { figure.view(lab, LaterRows::Shown, &link.map(Msg::Sequence)) }
                } else {
                    <p>{ t.no_sequence }</p>
                }
            </section>
        }
    }
}
