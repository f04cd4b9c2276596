//! The table of majorities and tolerated failures for each ensemble size, with the current size marked.

use ha_lab_engine::explain::Quorum;
use ha_lab_text::guide::now_up;
use ha_lab_view::families::cluster::cards::survives;
use yew::{Html, html};

use crate::core::Lab;
use crate::widgets::terms::terms;

const MAX_MEMBERS: usize = 7;

/// Renders the table, or nothing if the system has no quorum.
pub fn majorities(lab: &Lab) -> Html {
    let Some(quorum) = Quorum::of(lab.player().world()) else { return html! {} };
    let w = lab.lang().guide();
    let spare = quorum.up.checked_sub(quorum.needed());
    let line = |name: &'static str, number: fn(usize) -> usize| {
        html! {
            <tr>
                <th scope="row">{ terms(lab, name) }</th>
                { for (1..=MAX_MEMBERS).map(|voters| html! {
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
            <p class="fine" role="status">{ now_up(lab.lang(), quorum.up, quorum.voters, spare) }</p>
        </div>
    }
}
