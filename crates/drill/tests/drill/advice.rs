//! A fairness check: following a debrief's advice never lowers the score.
//!
//! It reads the advice from the debrief's sentences, and plays the drill again as a player would.

use std::collections::BTreeSet;
use std::sync::Mutex;

use ha_lab_drill::text::{self, review};
use ha_lab_drill::{Attempt, Debrief, Drill, Hazard, Order, Risk, Shift, Ticket, Verb};
use ha_lab_test_support::sampling::{is_full_size, on_all_cores};
use ha_lab_text::Lang;

use crate::{newest, one_of_each_kind, ticket, with_orders};

/// Returns each piece of advice by its name, with the attempt that follows it.
fn advice(debrief: &Debrief) -> Vec<(&'static str, Attempt)> {
    let (player, mut all) = (&debrief.player, Vec::new());
    let replacing = |index: usize, orders: &[Order]| {
        let mut attempt = debrief.attempt.clone();
        let given_s = attempt.orders[index].0;
        attempt.orders.splice(index..=index, orders.iter().map(|order| (given_s, order.clone())));
        attempt
    };
    for (index, effect) in debrief.review.effects.iter().enumerate() {
        let (verdict, said) = (review::verdict(Lang::En, &effect.verdict), review::effect(Lang::En, debrief, index));
        if ["Did harm", "Did nothing"].contains(&verdict) && !said.contains("leaving it out would have cost") {
            all.push(("leave it out", replacing(index, &[])));
        }
        let is_named =
            |order: &&Order| said.contains(&format!("Use “{}”", text::action(Lang::En, &player.monitoring, order)));
        let named = debrief.drill.response.iter().find(is_named);
        assert_eq!(named.is_some(), said.contains("Use “"), "{said}");
        all.extend(named.map(|order| ("use another action", replacing(index, std::slice::from_ref(order)))));
    }
    for risk in &debrief.review.risks {
        let said = review::risk(Lang::En, debrief, risk);
        match risk {
            Risk::Needless(order) if said.contains("without need") => {
                let index = player.journal.iter().position(|entry| entry.order == *order).unwrap();
                all.push(("needless", replacing(index, &[])));
            }
            Risk::Unfenced { master, .. } if said.contains("Fence the old master first") => {
                let is_it =
                    |hazard: &Hazard| matches!(hazard, Hazard::Unfenced { master: other, .. } if other == master);
                let (index, _) = player.hazards.iter().find(|(_, hazard)| is_it(hazard)).unwrap();
                let orders = [Order::new(Verb::Fence, master), player.journal[*index].order.clone()];
                all.push(("fence first", replacing(*index, &orders)));
            }
            Risk::Unfenced { .. } if said.contains("needs no forced promotion") => {
                let orders = debrief.drill.response.iter().map(|order| (ha_lab_drill::REACTION_S, order.clone()));
                all.push((
                    "use the reference response",
                    Attempt { orders: orders.collect(), ..debrief.attempt.clone() },
                ));
            }
            _ => {}
        }
    }
    all
}

/// Returns responses with typical mistakes. A drill ignores the orders that it doesn't have.
fn mistakes(ticket: &Ticket) -> Vec<Vec<String>> {
    let response: Vec<String> = Drill::generate(ticket).unwrap().response.iter().map(Order::to_string).collect();
    let orders = |list: &str| list.split(", ").map(str::to_owned).collect::<Vec<_>>();
    let alone = ["promote db-1", "promote db-2", "fence db-1, promote db-2", "switchover db-1, switchover db-2"];
    let around = [orders("restart lb-2, switchover db-2"), response, orders("fence db-2")].concat();
    alone.map(orders).into_iter().chain([around]).collect()
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn following_any_advice_never_lowers_the_score() {
    let dead = newest("dead-master", 3);
    let mut cases = vec![
        (dead.ticket.clone(), vec![dead.response[1].to_string()]),
        (ticket(2, 9042, 3), vec!["promote db-1".to_owned()]),
        (ticket(1, 6011, 2), vec!["switchover db-2".to_owned()]),
        (ticket(2, 9042, 3), vec!["fence db-2".to_owned(), "promote db-1".to_owned()]),
    ];
    if is_full_size() {
        for ticket in [1, 2].map(one_of_each_kind).concat() {
            cases.extend(mistakes(&ticket).into_iter().map(|orders| (ticket.clone(), orders)));
        }
    }
    let (followed, failures) = (Mutex::new(BTreeSet::new()), Mutex::new(Vec::new()));
    on_all_cores(cases, |(ticket, orders)| {
        let debrief = with_orders(&ticket, &orders.iter().map(String::as_str).collect::<Vec<_>>()).finish(None);
        for (name, attempt) in advice(&debrief) {
            let [before, after] = [debrief.score(), Shift::resume(&attempt).unwrap().finish(None).score()];
            // The total stops at zero, which would hide a loss.
            if after.response + before.safety < before.response + after.safety {
                failures.lock().unwrap().push(format!("{ticket:?}, {orders:?}, {name}: {before:?} to {after:?}"));
            }
            followed.lock().unwrap().insert(name);
        }
    });
    assert_eq!(failures.into_inner().unwrap(), [""; 0]);
    let followed = followed.into_inner().unwrap();
    assert_eq!(followed.len(), 5, "only this advice was given: {followed:?}");
}
