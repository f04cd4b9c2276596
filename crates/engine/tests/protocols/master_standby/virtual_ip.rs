//! Virtual IP: ownership, announcements, and how clients follow them.

use ha_lab_engine::scenario::timings::timings;
use ha_lab_engine::scenario::{Action, Decision, Fencing, ReplicationMode, Router, Stonith, Target, parse};
use ha_lab_sim::{Event, Fault, MachineId};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::message::{Brief, Detail, Kind};
use ha_lab_systems::ha::note::Note;

use super::fixture::{A, B, Builder, Observed, builder, crash};
use super::schedules::{MS, S};

/// A pair behind a virtual IP, whose standby decides alone.
fn pair(fencing: Fencing) -> Builder {
    builder().router(Router::Vip).with(|system| {
        system.standbys = 1;
        system.decision = Decision::Alone { canvass_us: 20 * MS };
        system.replication.mode = ReplicationMode::Async;
        system.fencing = fencing;
    })
}

fn sent(observed: &Observed, kind: Kind, sender: MachineId) -> Vec<(u64, Brief)> {
    let matching = |(at, event): &(u64, Event<Ha>)| match *event {
        Event::Sent { from, brief, .. } if from == sender && brief.kind == kind => Some((*at, brief)),
        _ => None,
    };
    observed.events.iter().filter_map(matching).collect()
}

#[test]
fn clients_write_to_the_owner_of_the_address_whatever_its_epoch() {
    // The nodes can't reach each other and fence each other in turn, so neither learns the other's epochs.
    let stonith = Stonith { delay_us: 200 * MS, stagger_us: 600 * MS, ..Stonith::default() };
    let pair = pair(Fencing { stonith: Some(stonith), lease: None, epochs: true });
    let cut = Action::Cut { from: Target::Node(0), to: Target::Node(1), both_ways: true };
    let observed = pair.at(2_000, cut).run(30_000);
    let mut led_terms = 0;
    for (from, master) in observed.promotions() {
        let is_power_cut =
            |event: &Event<Ha>| matches!(event, Event::Fault { fault: Fault::PowerLoss(m), .. } if *m == master);
        let until =
            observed.events.iter().find(|(at, event)| *at > from && is_power_cut(event)).map_or(30 * S, |(at, _)| *at);
        if until > from + 600 * MS {
            led_terms += 1;
            assert!(
                observed.writes_done(from / MS + 250, until / MS) > 0,
                "{master:?} is master from {from} to {until}"
            );
        }
    }
    assert!(led_terms > 6, "{:?}", observed.promotions());
}

#[test]
fn a_thawed_owner_does_not_announce_the_address() {
    let frozen = pair(Fencing { stonith: None, lease: None, epochs: false });
    let frozen = frozen.at(2_000, Action::Freeze { on: Target::Node(0) });
    let observed = frozen.at(4_000, Action::Thaw { on: Target::Node(0) }).run(8_000);
    let gratuitous = |sender| {
        sent(&observed, Kind::Announce, sender).iter().filter(|(_, brief)| brief.detail() != Detail::Asked).count()
    };
    let client_groups = observed.run.layout().clients.len();
    assert_eq!((gratuitous(A), gratuitous(B)), (0, 3 * client_groups), "only B has become its owner");
    // B has released the address, and A doesn't know that it ever lost it. Clients resolve it again only after a
    // timeout.
    let stepped_down = observed
        .first(|m, note| m == B && matches!(note, Note::SteppedDown { .. }))
        .expect("B yields to the higher rank");
    let back = |note: &Note| matches!(note, Note::Routed { to: A, .. });
    let back = observed
        .notes
        .iter()
        .find(|(at, _, note)| *at > 4 * S && back(note))
        .map(|(at, ..)| *at)
        .expect("clients return to A");
    assert!(back > stepped_down + 300 * MS, "{stepped_down} {back}: requests wait 400 ms for an answer");
}

#[test]
fn repeated_announcements_bring_clients_back_before_they_time_out() {
    let frozen = pair(Fencing { stonith: None, lease: None, epochs: false });
    let frozen = frozen.with(|system| system.announce_again_us = Some(2 * system.detection.heartbeat_us));
    let frozen = frozen.at(2_000, Action::Freeze { on: Target::Node(0) });
    let observed = frozen.at(4_000, Action::Thaw { on: Target::Node(0) }).run(8_000);
    let client_groups = observed.run.layout().clients.len();
    let announced: Vec<u64> =
        sent(&observed, Kind::Announce, A).iter().map(|(at, _)| *at).step_by(client_groups).collect();
    let interval_us = 2 * observed.run.world().config().nodes.detection.heartbeat_us;
    let before: Vec<u64> = announced.into_iter().filter(|at| *at < 2 * S).collect();
    assert!(before.len() > 4 && before.windows(2).all(|pair| pair[1] - pair[0] >= interval_us), "{before:?}");
    let back = observed.notes.iter().find(|(at, _, note)| *at > 4 * S && matches!(note, Note::Routed { to: A, .. }));
    assert!(back.is_some_and(|(at, ..)| *at < 4 * S + interval_us + 100 * MS), "{back:?}");
}

#[test]
fn keepalived_takes_the_address_back_unless_it_is_told_not_to() {
    let keepalived = timings().iter().find(|timing| timing.name == "keepalived").expect("a known preset");
    let scenario = parse(&keepalived.over(&serde_json::json!({ "version": 1 })).to_string()).expect("valid");
    let builder =
        Builder(scenario).at(2_000, crash(Target::Node(0))).at(10_000, Action::Restart { on: Target::Node(0) });
    let owners = |observed: &Observed| observed.promotions().into_iter().map(|(_, owner)| owner).collect::<Vec<_>>();
    let observed = builder.run(25_000);
    assert_eq!(owners(&observed), [A, B, A]);
    assert!(observed.writes_done(22_000, 25_000) > 0, "clients follow the address");
    let nopreempt = builder.with(|system| system.failback_after_us = None);
    assert_eq!(owners(&nopreempt.run(25_000)), [A, B]);
}
