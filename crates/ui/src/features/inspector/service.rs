//! The inspector's sections for a machine of a service: its circuit breakers, its backends and its calls.

use ha_lab_text::families::service::tier_facts::{breaker_activity, breaker_heading, texts};
use ha_lab_view::families::service::tier_facts::MachineFacts;
use ha_lab_view::inspector::state_machine::StateMachine;
use yew::{Html, html};

use super::machine::{WIDTH, drawing, fact_list};
use crate::core::Lab;

/// Renders each circuit breaker of the selected machine as a state machine. Returns `None` if it has none.
pub fn breakers(lab: &Lab) -> Option<Html> {
    let machine = lab.player().world().machine(lab.selected());
    let breakers = machine.process()?.guards().filter_map(|(hop, guard)| Some((hop, guard.breaker()?)));
    let sections = breakers.enumerate().map(|(index, (hop, breaker))| {
        let states = StateMachine::of_breaker(lab.player(), lab.selected(), hop, breaker, WIDTH);
        let open_for_us = breaker.open_for_us(machine.local(lab.player().now()));
        html! {
            <div data-testid="breaker">
                <h2 class="sub">{ breaker_heading(lab.lang(), hop) }</h2>
                { drawing(lab, &states, index == 0) }
                <p class="fine">{ breaker_activity(lab.lang(), breaker, open_for_us) }</p>
            </div>
        }
    });
    let sections: Vec<Html> = sections.collect();
    (!sections.is_empty()).then(|| html! { <>{ for sections }</> })
}

pub fn tables(lab: &Lab, facts: &MachineFacts) -> Html {
    let t = texts(lab.lang());
    html! {
        <>
            if !facts.backends.is_empty() {
                <table class="table" data-testid="backends">
                    <thead><tr>
                        <th scope="col">{ t.backends }</th><th scope="col">{ lab.lang().texts().status }</th>
                        <th scope="col">{ t.in_flight }</th>
                    </tr></thead>
                    <tbody>
                        { for facts.backends.iter().map(|cells| html! {
                            <tr>{ for cells.iter().map(|cell| html! { <td>{ cell.clone() }</td> }) }</tr>
                        }) }
                    </tbody>
                </table>
            }
            { for facts.calls.iter().map(|(heading, facts)| html! {
                <><h2 class="sub">{ heading.clone() }</h2>{ fact_list(facts) }</>
            }) }
        </>
    }
}
