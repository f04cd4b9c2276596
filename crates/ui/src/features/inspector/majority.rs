//! Members, majority, losses survived: the table that every cluster is built by, with the ensemble that runs marked in it.

use ha_lab_text::guide::now_up;
use ha_lab_view::Quorum;
use ha_lab_view::cluster::survives;
use yew::{Html, html};

use crate::core::Lab;
use crate::widgets::terms::terms;

/// Ensembles have no more members.
const MOST: usize = 7;

/// The table; nothing where no majority decides.
pub fn majorities(lab: &Lab) -> Html {
    let Some(quorum) = Quorum::of(lab.player.world()) else { return html! {} };
    let w = lab.lang.guide();
    let more = quorum.up.checked_sub(quorum.needed());
    let line = |name: &'static str, number: fn(usize) -> usize| {
        html! {
            <tr>
                <th scope="row">{ terms(lab, name) }</th>
                { for (1..=MOST).map(|voters| html! {
                    <td aria-current={(voters == quorum.voters).then_some("true")}>{ number(voters) }</td>
                }) }
            </tr>
        }
    };
    html! {
        <div data-testid="majorities">
            <table class="table w-majorities"><tbody>
                { line(w.members, |voters| voters) }
                { line(w.majority, |voters| Quorum { voters, up: voters }.needed()) }
                { line(w.may_fail, |voters| survives(voters).0) }
            </tbody></table>
            <p class="fine" role="status">{ now_up(lab.lang, quorum.up, quorum.voters, more) }</p>
        </div>
    }
}
